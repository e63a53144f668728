/* conflicts.js - repeats a request that has collided with a transaction, such as one that checks the lock's fence.
 * DynamoDB has not carried out such a request (Developer Guide, "Transaction conflict handling in DynamoDB"), and the
 * SDKs do not retry it. */
"use strict";

/* A test's fake timers, which may never be advanced, replace the global setTimeout. */
const { setTimeout } = require("timers");

const { isConflict } = require("./failures.js");

/* A transaction ends within milliseconds, so a request is repeated soon, as by the library (pace_conflict). */
const PAUSE_MS_MIN = 10;
const PAUSE_MS_MAX = 40;

/* This allows about a hundred tries. If all of them collide, the transactions leave no gap, and the program should hear
 * of that. */
const REPEAT_MS_MAX = 4000;

/** Sends a request, and sends it again after each conflict, for a bounded time.
 * @param {(answered: (error: any, data?: any) => void) => void} send Makes one try.
 * @param {(error: any, data?: any) => void} done Gets the answer to the last try.
 * @param {{ limitMs?: number, isWanted?: () => boolean }} [bounds] No try begins after limitMs, or once isWanted
 * returns false. */
function sendThroughConflicts(send, done, { limitMs = Infinity, isWanted = () => true } = {})
{
    const startMs = performance.now();
    let pausedMs = 0; /* ends the repeats even if a fake clock is frozen */

    const leftMs = () => Math.min(limitMs, REPEAT_MS_MAX) - Math.max(performance.now() - startMs, pausedMs);

    function answered(error, data)
    {
        if (!error || !isConflict(error))
        {
            done(error, data);
            return;
        }
        const pauseMs = PAUSE_MS_MIN + Math.random() * (PAUSE_MS_MAX - PAUSE_MS_MIN);

        if (pauseMs >= leftMs())
        {
            done(error);
            return;
        }
        pausedMs += pauseMs;
        setTimeout(() => (leftMs() > 0 && isWanted() ? send(answered) : done(error)), pauseMs);
    }

    send(answered);
}

module.exports = { sendThroughConflicts };
