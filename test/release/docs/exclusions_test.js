/* exclusions_test.js - the table in ddblock-run(1) of the options that exclude or need each other is complete and
 * true: every option and every pair of options is given to the tool. */
"use strict";

const assert = require("assert");
const { spawnSync } = require("child_process");
const fs = require("fs");
const path = require("path");
const { test } = require("node:test");

const { DDBLOCK, ROOT } = require("../../support/tool");

const PAGE = path.join(ROOT, "man/ddblock-run.1");
const VALUES = { forget: "30d", lease: "10s", "on-lost": "kill", "metrics-file": "/tmp/job.prom", schedule: "@daily",
    DURATION: "1s", N: "2" };

/* The text below the table has this exception. */
const isLifted = (a, b, names) => a === "limit" && b === "fair" && names.includes("exclusive");

/* No command is given, so the tool ends when it has checked the options. A thousand leak checks would take long. */
function run(...words)
{
    return spawnSync(DDBLOCK, ["run", ...words],
        { encoding: "utf8", env: { ...process.env, ASAN_OPTIONS: "detect_leaks=0" } });
}

/* The words that give each option, by its name. */
function optionsOfHelp()
{
    const lines = run("--help").stdout.matchAll(/^ {2}(?:-., | {4})--([a-z-]+)(?: (\S+))?/gm);

    return new Map([...lines].filter(([, name]) => name !== "help").map(([, name, argument]) =>
        [name, argument === undefined ? [`--${name}`] : [`--${name}`, VALUES[name] ?? VALUES[argument] ?? "x"]]));
}

/* For each option, the options of which it needs one, and those that it excludes. */
function tableOfPage()
{
    const text = /^\.Sh OPTIONS THAT EXCLUDE EACH OTHER$(.*?)^\.El$/ms.exec(fs.readFileSync(PAGE, "utf8"))[1];
    const table = new Map();
    let row;

    for (const line of text.split("\n").filter(each => /^\.It (Fl|Ta) /.test(each)))
    {
        const [[name], needs, excludes] = line.split(" Ta").map(cell => cell.match(/(?<= -)[a-z-]+/g) ?? []);

        row = name === undefined ? row : table.set(name, { needs: [], excludes: [] }).get(name);
        row.needs.push(...needs ?? []);
        row.excludes.push(...excludes ?? []);
    }
    return table;
}

const options = optionsOfHelp();
const table = tableOfPage();

function unmetNeeds(names)
{
    return names.map(name => table.get(name)?.needs ?? [])
        .filter(needs => needs.length > 0 && !needs.some(need => names.includes(need)));
}

function pageRefuses(names)
{
    return unmetNeeds(names).length > 0 ||
        names.some(a => table.get(a)?.excludes.some(b => names.includes(b) && !isLifted(a, b, names)));
}

function toolRefuses(names)
{
    const place = names.includes("file") || names.includes("table") ? [] : ["--table", "locks"];
    const { status, stderr } = run(...place, ...names.flatMap(name => options.get(name)), "lock");

    assert.strictEqual(status, 64, stderr);
    return !stderr.includes("which command?");
}

const disagreements = cases => cases.filter(names => pageRefuses(names) !== toolRefuses(names));

test("the table names only options that exist", () =>
{
    const named = [...table].flatMap(([name, { needs, excludes }]) => [name, ...needs, ...excludes]);

    assert.ok(options.size > 40 && table.size > 10);
    assert.deepStrictEqual(named.filter(name => !options.has(name)), []);
});

test("an option alone is refused if the table says that it needs another", () =>
{
    assert.deepStrictEqual(disagreements([...options.keys()].map(name => [name])), []);
});

test("two options, with what they need, are refused if the table says so", () =>
{
    const names = [...options.keys()];
    const pairs = names.flatMap((a, i) => names.slice(i + 1).map(b => [a, b]));
    const withNeeds = pair => [...new Set([...pair, ...unmetNeeds(pair).map(needs => needs[0])])];

    assert.deepStrictEqual(disagreements(pairs.map(withNeeds)), []);
});
