/* host.js - runs a recipe in JavaScript, and outlives it. ../day.js describes the work. */
"use strict";

const fs = require("fs");
const { setTimeout: sleep } = require("timers/promises");

function note(what)
{
    fs.appendFileSync("../journal", `${process.env.COPY} ${what}\n`);
}

async function steps(check)
{
    check();
    note("begins");
    while (!fs.existsSync("../finish"))
    {
        check();
        if (fs.existsSync("fail"))
        {
            throw new Error("the work fails");
        }
        note("works");
        await sleep(250);
    }
    note("finishes");
}

globalThis.work = async (check = () => {}) =>
{
    await sleep(1000); /* A check has no margin, so the last holder may still be in its last step. */
    await steps(check);
};

globalThis.serve = (lock, signal) =>
{
    let stopBy = 0;

    return steps(() =>
    {
        if (!signal.aborted)
        {
            stopBy = performance.now() + 1500;
        }
        else if (performance.now() > stopBy)
        {
            note("stops");
            signal.throwIfAborted();
        }
    });
};

process.on("uncaughtException", error =>
{
    console.error(error);
    process.exitCode = 1;
});
process.once("beforeExit", () =>
{
    note(process.exitCode ? "fails" : "succeeds");
    setInterval(() => {}, 60000);
});
process.argv.splice(1, 1);
import(process.argv[1]);
