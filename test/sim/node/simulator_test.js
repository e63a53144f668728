/* simulator_test.js - the program's own client keeps its promises in simulated worlds. One round draws a sample of the
 * seeds that four rounds run. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const { ROUNDS, SEED } = require("../../support/sample.js");
const { LIMITS } = require("./limits.js");
const { testSeeds } = require("./seeds.js");
const { simulate } = require("./world.js");

const SAMPLE = 300;
const SEEDS_PER_ROUND = 500;
const FULL = 4 * SEEDS_PER_ROUND;

const count = ROUNDS === 1 ? SAMPLE : ROUNDS * SEEDS_PER_ROUND;
const limitsMet = testSeeds(ROUNDS === 1 ? 1 + SEED % (FULL - SAMPLE + 1) : 1, count);

/* Some exemptions are too rare for fewer seeds. */
if (count >= FULL)
{
    test("these seeds need every exemption", () =>
    {
        assert.deepStrictEqual(LIMITS.map(limit => limit.name).filter(name => !limitsMet.has(name)), []);
    });
}

test("a seed has the same history alone as after others", async () =>
{
    const histories = [];

    for await (const { history } of simulate(1, 5))
    {
        histories.push(history);
    }
    assert.deepStrictEqual((await simulate(5, 5).next()).value.history, histories.at(-1));
});
