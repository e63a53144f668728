/* seeds.js - turns the simulator's seeds into cases. */
"use strict";

const test = require("node:test");

const { assertPromise } = require("../../support/promise.js");
const { simulate } = require("./world.js");

/* A case prints nothing until it ends, and a long silence counts as a hang. So each has only a few CPU seconds of work. */
const SEEDS_PER_CASE = 100;

/** Adds cases which check that these seeds keep every promise.
 * @param {number} from
 * @param {number} count a multiple of SEEDS_PER_CASE
 * @returns {Set<string>} the exemptions that they needed, once they have run */
function testSeeds(from, count)
{
    const limitsMet = new Set();

    for (let first = from; first < from + count; first += SEEDS_PER_CASE)
    {
        const last = first + SEEDS_PER_CASE - 1;

        test(`seeds ${first} to ${last} keep every promise`, async () =>
        {
            for await (const { seed, checker } of simulate(first, last))
            {
                assertPromise(checker.broken.size === 0,
                    `${[...checker.broken].join("; ")}. Run: node test/sim/node/simulate.js ${seed}`);
                checker.limitsMet.forEach(name => limitsMet.add(name));
            }
        });
    }
    return limitsMet;
}

module.exports = { testSeeds };
