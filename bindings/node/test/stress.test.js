/* stress.test.js - runs stress.js with one seed after another: each process must exit with 0 and print nothing.
 * One round draws one seed of those that four rounds run.
 * $STRESS_SEEDS is a range such as 7-7, to repeat a failure or to search for longer. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const os = require("os");
const path = require("path");
const test = require("node:test");

const { ROUNDS, SEED } = require("../../../test/support/sample.js");
const support = require("./support.js");

const SEEDS_PER_ROUND = 8;
const DRAWN = 1 + SEED % (4 * SEEDS_PER_ROUND);
const [FIRST, LAST] = process.env.STRESS_SEEDS?.split("-").map(Number) ??
    (ROUNDS === 1 ? [DRAWN, DRAWN] : [1, ROUNDS * SEEDS_PER_ROUND]);

test.before(() => support.createTable("locks"));

for (let seed = FIRST; seed <= LAST; seed++)
{
    test(`seed ${seed}`, async () =>
    {
        const directory = fs.mkdtempSync(path.join(os.tmpdir(), "ddblock-node-"));
        const silent = await support.startSilent();
        /* A worker's end waits for its inspections, which wait for this server. */
        const timer = setTimeout(silent.stop, 2000);
        const ran = await support.run(`require(${JSON.stringify(path.join(__dirname, "stress.js"))})`, {
            args: ["--expose-gc"],
            env: { STRESS: JSON.stringify({ seed, place: support.place(), silent: silent.endpoint, directory }) }
        });

        clearTimeout(timer);
        silent.stop();
        fs.rmSync(directory, { recursive: true });
        assert.deepStrictEqual(ran, { out: "", code: 0 });
    });
}

support.mustEnd();
