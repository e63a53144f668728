/* simulator_full_test.js - the program's own client keeps its promises in many simulated worlds, and planted bugs break them. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const { LIMITS } = require("./limits.js");
const { MUTANTS } = require("./mutants.js");
const { testSeeds } = require("./seeds.js");
const { simulate } = require("./world.js");

const SEEDS = 2000;

const limitsMet = testSeeds(SEEDS);

test("these seeds need every exemption", () =>
{
    assert.deepStrictEqual(LIMITS.map(limit => limit.name).filter(name => !limitsMet.has(name)), []);
});

for (const mutant of MUTANTS)
{
    test(`a planted bug is found: ${mutant.name}`, async t =>
    {
        for await (const { seed, checker } of simulate(1, SEEDS, mutant))
        {
            if (checker.broken.has(mutant.breaks))
            {
                t.diagnostic(`by seed ${seed}`);
                return;
            }
        }
        assert.fail(`no seed breaks: ${mutant.breaks}`);
    });
}
