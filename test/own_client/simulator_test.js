/* simulator_test.js - the program's own client keeps its promises in simulated worlds, and planted bugs break them. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const { assertPromise } = require("../support/promise.js");
const { LIMITS } = require("./limits.js");
const { MUTANTS } = require("./mutants.js");
const { PROMISES } = require("./promises.js");
const { simulate } = require("./world.js");

const SEEDS = 2000;

test(`${SEEDS} seeds keep every promise, and need every exemption`, async () =>
{
    const unmet = new Set(LIMITS.map(limit => limit.name));

    for await (const { seed, checker } of simulate(1, SEEDS))
    {
        assertPromise(checker.broken.size === 0, `${[...checker.broken].join("; ")}. Run: node test/own_client/simulate.js ${seed}`);
        checker.limitsMet.forEach(name => unmet.delete(name));
    }
    assert.deepStrictEqual([...unmet], []);
});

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
