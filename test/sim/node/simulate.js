/* simulate.js - runs the simulator from the command line.
 *
 *     node test/sim/node/simulate.js SEED          prints the history of one world
 *     node test/sim/node/simulate.js FIRST LAST    names the seeds that break a promise */
"use strict";

const { simulate } = require("./world.js");

/** @param {number} first @param {number} last */
async function main(first, last = first)
{
    let failures = 0;

    if (!Number.isInteger(first) || !Number.isInteger(last) || last < first)
    {
        console.error("usage: simulate.js SEED | FIRST LAST");
        process.exit(2);
    }
    for await (const { seed, history, checker } of simulate(first, last))
    {
        if (first === last)
        {
            console.log(history.join("\n"));
        }
        checker.broken.forEach(promise => console.log(`seed ${seed} breaks: ${promise}`));
        failures += Number(checker.broken.size > 0);
    }
    console.log(`${failures} of ${last - first + 1} seeds broke a promise`);
    process.exitCode = Number(failures > 0);
}

main(...process.argv.slice(2).map(Number));
