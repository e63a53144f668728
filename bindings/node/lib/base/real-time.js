/* real-time.js - the waits of a commit or a failed release, which must end even in a test that fakes the timers.
 *
 * node:test and sinon also replace the functions of the module "timers" (mock_timers.js in Node.js, and install in
 * @sinonjs/fake-timers). If they do so before this package is loaded, it never sees the real ones. */
"use strict";

const { setImmediate } = require("timers");
const { MessageChannel } = require("worker_threads");

/** Like setTimeout, but returns a function that cancels the timer.
 * @type {(callback: () => void, ms: number) => () => void} */
function startTimer(callback, ms)
{
    const cell = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
    const { port1 } = new MessageChannel();

    /* Atomics.waitAsync does not keep the process alive, but this port does. In Deno, it does so only with a listener. */
    port1.on("message", () => {});
    port1.ref();
    Promise.resolve(Atomics.waitAsync(cell, 0, 0, ms).value).then(result =>
    {
        port1.close();
        if (result === "timed-out")
        {
            callback();
        }
    });
    return () => { Atomics.notify(cell, 0); };
}

async function nextMessage()
{
    const { port1, port2 } = new MessageChannel();

    port2.postMessage(undefined);
    await new Promise(resolve => port1.once("message", resolve));
    port1.close();
}

/** Resolves after all the promises that need no further event have settled, and at the latest with the next immediate.
 * @returns {Promise<void>} */
function nextEvent()
{
    return Promise.any([new Promise(resolve => setImmediate(resolve)), nextMessage()]);
}

module.exports = { nextEvent, startTimer };
