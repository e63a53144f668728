/* mixed.js - three processes with the library, two with the npm package, and one that writes items
 * as its fork for the AWS SDK v3 does contend for twenty locks, without any faults. So the judge can
 * also demand progress: see progress.js. */
"use strict";

const { performance } = require("perf_hooks");

const { sleep } = require("../../../support/faults");
const { watch } = require("../../../support/stalls");
const { holder } = require("../actors");

const LOCKS = Array.from({ length: 20 }, (_, i) => `lock-${i}`);

const CLIENTS = { "ours-1": "ours", "ours-2": "ours", "ours-3": "ours", "npm-1": "npm",
    "npm-2": "npm", "npm-v3": "v3" };

const acquiredBy = pattern => ({ kind, who }) => kind === "acquired" && pattern.test(who);
const NEEDS = {
    "an acquisition with the library": acquiredBy(/^ours/),
    "an acquisition with the npm package": acquiredBy(/^npm-\d/),
    "an acquisition with its fork": acquiredBy(/^npm-v3/)
};

function cast(setting)
{
    return Object.entries(CLIENTS).map(([name, client]) =>
        ({ name, commandFor: holder(client, "roam", LOCKS, setting) }));
}

/* Records when the machine or the emulator stalls, which excuses a lack of progress. */
async function play(run, isOver)
{
    const stalls = watch(run.emulator);

    while (!isOver())
    {
        const since = performance.now();
        await sleep(500);
        if (stalls.since(since))
        {
            run.history.add({ kind: "stall", at: run.history.now() });
        }
    }
    stalls.stop();
}

/* After SIGTERM our processes exit normally, so LeakSanitizer checks them. */
module.exports = { locks: LOCKS, lease_ms: 6000, faults: [], cast, play, endSignal: "SIGTERM",
    needs: NEEDS };
