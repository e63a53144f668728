/* policy.js - what docs/table.md allows a command, and which attributes IAM sees in a request. */
"use strict";

const fs = require("fs");
const path = require("path");

const ROOT = path.join(__dirname, "../..");
const WHERE = "docs/table.md";
const KEYS = ["id", "part"];
const [OPEN, CLOSED, LISTS, JOBS] = ["fail-open locks", "fail-closed locks", "lists", "the outcomes of jobs"];

const read = name => fs.readFileSync(path.join(ROOT, name), "utf8");
const words = cell => cell.replaceAll("`", "").split(", ");

/* The rows of the page's table that has this first heading, as arrays of cells. */
function rows(heading)
{
    const table = read(WHERE).split("\n\n").find(block => block.startsWith(`| ${heading} |`));

    return table.trim().split("\n").slice(2).map(row => row.slice(2, -2).split(" | "));
}

/* The actions and attributes that a reader of the page would allow for this command line. */
function allowedFor(line, phrases)
{
    const [command, ...options] = line.split(" ").map(word => `\`${word}\``);
    const hasAny = (cell, these) => these.some(one => cell.includes(one));
    const actions = rows("statement").filter(([, use]) =>
        hasAny(use, phrases) && (use.includes(command) || hasAny(command, ["table", "doctor"])));
    const attributes = rows("named by").filter(([use]) => hasAny(use, ["every lock", command, ...options, ...phrases]));

    return [...KEYS, ...[...actions, ...attributes].flatMap(row => words(row.at(-1)))];
}

/* The words of an expression that are not placeholders, keywords or functions. */
function namedIn(expression)
{
    return expression.match(/(?<![\w#:])[a-z]\w*\b(?!\()/g) ?? [];
}

function attributesOf(parameters)
{
    return [
        ...Object.keys({ ...parameters.Item, ...parameters.Key }),
        ...Object.values(parameters.ExpressionAttributeNames ?? {}),
        ...Object.keys(parameters).filter(name => name.endsWith("Expression")).flatMap(name => namedIn(parameters[name]))
    ];
}

module.exports = { CLOSED, JOBS, KEYS, LISTS, OPEN, ROOT, WHERE, allowedFor, attributesOf, namedIn, read, rows, words };
