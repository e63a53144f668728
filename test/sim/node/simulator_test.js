/* simulator_test.js - the program's own client keeps its promises in a sample of simulated worlds. simulator_full_test.js
 * has more seeds, and finds the planted bugs. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const { MUTANTS } = require("./mutants.js");
const { sourceOf } = require("./package.js");
const { PROMISES } = require("./promises.js");
const { testSeeds } = require("./seeds.js");
const { simulate } = require("./world.js");

testSeeds(300);

test("a seed has the same history alone as after others", async () =>
{
    const histories = [];

    for await (const { history } of simulate(1, 5))
    {
        histories.push(history);
    }
    assert.deepStrictEqual((await simulate(5, 5).next()).value.history, histories.at(-1));
});

test("every promise has a planted bug", () =>
{
    assert.deepStrictEqual(new Set(MUTANTS.map(mutant => mutant.breaks)), new Set(Object.values(PROMISES)));
});

test("every bug can be planted in today's sources", () =>
{
    MUTANTS.forEach(mutant => sourceOf(mutant.file, mutant));
});
