/* policy.js - what the manual allows a command, and which attributes IAM sees in a request. */
"use strict";

const fs = require("fs");
const path = require("path");

const { ROOT } = require("../../support/tool");

const WHERE = "docs/operations/aws.md or ddblock-table(1)";
const KEYS = ["id", "part"];
const [OPEN, CLOSED, LISTS, JOBS] = ["fail-open locks", "fail-closed locks", "lists", "the outcomes of jobs"];

const read = name => fs.readFileSync(path.join(ROOT, name), "utf8");
const words = cell => cell.replaceAll("`", "").split(", ");

/* The rows of the page's table that has this first heading, as arrays of cells. */
function rows(heading)
{
    const table = read("docs/operations/aws.md").split("\n\n").find(block => block.startsWith(`| ${heading} |`));

    return table.trim().split("\n").slice(2).map(row => row.slice(2, -2).split(" | "));
}

/* The first list below this heading of ddblock-table(1), as pairs of a term and its first sentence. */
function entries(heading)
{
    const section = read("docs/reference/ddblock-table.1.md").split(`# ${heading}\n`)[1];
    const list = section.split("\n\n").find(block => block.startsWith("- ")).replaceAll("\n  ", " ");

    return [...list.matchAll(/^- \*\*(.*)\*\*: ([^.]*)/gm)].map(match => match.slice(1));
}

const ATTRIBUTES_BY_USE = entries("Policies that restrict attributes");
const CONDITIONS = entries("Requests for a whole item");

const hasAny = (cell, these) => these.some(one => cell.includes(one));

/* The attributes that a reader of the page would allow for the uses that have one of these phrases. */
function attributesFor(phrases)
{
    return [...KEYS, ...ATTRIBUTES_BY_USE.filter(([use]) => hasAny(use, ["every lock", ...phrases])).flatMap(([, names]) => words(names))];
}

/* The actions and attributes that a reader of the page would allow for this command line. */
function allowedFor(line, phrases)
{
    const [command, ...options] = line.split(" ").map(word => `\`${word}\``);
    const actions = rows("Statement").filter(([, use]) =>
        hasAny(use, phrases) && (use.includes(command) || hasAny(command, ["table", "doctor"])));

    return [...actions.flatMap(row => words(row.at(-1))), ...attributesFor([command, ...options, ...phrases])];
}

/* The words of an expression that are not placeholders, keywords or functions. */
function namedIn(expression)
{
    return expression.match(/(?<![\w#:])(?!(and|or)\b)[a-z]\w*\b(?!\()/g) ?? [];
}

function attributesOf(parameters)
{
    return [
        ...Object.keys({ ...parameters.Item, ...parameters.Key }),
        ...Object.values(parameters.ExpressionAttributeNames ?? {}),
        ...Object.keys(parameters).filter(name => name.endsWith("Expression")).flatMap(name => namedIn(parameters[name]))
    ];
}

/* A Node.js program that cannot load the addon. It acquires, renews, shows, awaits and releases one lock. */
const WITHOUT_ADDON = `
    process.dlopen = () => { throw new Error("as in a bundle"); };
    const [kind, lockTable] = process.argv.slice(1);
    const DynamoDB = require("${ROOT}/test/support/npm/node_modules/aws-sdk/clients/dynamodb");
    const client = new (require("${ROOT}/bindings/node")[kind])({
        dynamodb: new DynamoDB({ endpoint: process.env.AWS_ENDPOINT_URL_DYNAMODB }),
        lockTable,
        partitionKey: "id",
        ...kind === "FailOpen" ? { leaseDurationMs: 60000, heartbeatPeriodMs: 50 } : { acquirePeriodMs: 1000 }
    });

    client.withLock(kind, async () =>
    {
        await client.showLock(kind);
        await require("assert").rejects(client.acquireLock(kind, { waitMs: 300 }), { code: "FailedToAcquireLock" });
    });`;

module.exports = {
    ATTRIBUTES_BY_USE, CLOSED, CONDITIONS, JOBS, KEYS, LISTS, OPEN, WHERE, WITHOUT_ADDON,
    allowedFor, attributesFor, attributesOf, namedIn, read, rows, words
};
