/* mutants_test.js - the simulator finds each bug that is planted in the program's own client. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const { MUTANTS } = require("./mutants.js");
const { PROMISES } = require("./promises.js");
const { simulate } = require("./world.js");

const SEEDS = 2000;

/* A long silence counts as a hang. */
const SEEDS_PER_LINE = 100;

test("every promise has a planted bug", () =>
{
    assert.deepStrictEqual(new Set(MUTANTS.map(mutant => mutant.breaks)), new Set(Object.values(PROMISES)));
});

for (const mutant of MUTANTS)
{
    test(`a planted bug is found: ${mutant.name}`, async t =>
    {
        const first = mutant.seed ?? 1;

        for await (const { seed, checker } of simulate(first, first + SEEDS - 1, mutant))
        {
            if (checker.broken.has(mutant.breaks))
            {
                t.diagnostic(`by seed ${seed}`);
                return;
            }
            if (seed % SEEDS_PER_LINE === 0)
            {
                console.log(`# ${mutant.name}: not found by seed ${seed}`);
            }
        }
        assert.fail(`no seed breaks: ${mutant.breaks}`);
    });
}
