/* deadline.js - the moment at which hardTimeoutMs ends. All locks of one acquireLocks share it. */
"use strict";

const { TIMER_MS_MAX } = require("../base/async.js");
const { errorOf } = require("../base/errors.js");

/* As in the library, waiting ends early by a tenth of the hard timeout, but at most by this, to leave time for a reply. */
const LAST_REPLY_MS_MAX = 250;

class Deadline
{
    #timeoutMs;
    #atMs;

    /** @param {number} timeoutMs */
    constructor(timeoutMs)
    {
        this.#timeoutMs = timeoutMs;
        this.#atMs = performance.now() + timeoutMs;
    }

    /** @returns {number} */
    get leftMs()
    {
        return this.#atMs - performance.now();
    }

    /** How much longer the acquisition may wait for a holder.
     * @returns {number} */
    get waitMs()
    {
        return Math.max(0, this.leftMs - Math.min(this.#timeoutMs / 10, LAST_REPLY_MS_MAX));
    }

    /** Returns the error for a call that has run out of time.
     * @param {string} cause */
    errorFor(cause)
    {
        return errorOf("UNAVAILABLE", `the lock was not acquired within hardTimeoutMs (${this.#timeoutMs}): ${cause}`);
    }

    /* Throws if it is too late to begin an acquisition. */
    check()
    {
        if (this.leftMs <= 0)
        {
            throw this.errorFor("no time was left to ask for it");
        }
    }

    /** Calls back at the deadline. Returns a function that cancels the timer.
     * @param {() => void} callback @returns {() => void} */
    whenPassed(callback)
    {
        let timer;
        const schedule = () =>
        {
            const ms = Math.max(0, Math.floor(this.leftMs));

            timer = setTimeout(ms > TIMER_MS_MAX ? schedule : callback, Math.min(ms, TIMER_MS_MAX));
        };

        schedule();
        return () => clearTimeout(timer);
    }
}

/** Waits for a promise that is never rejected, but not beyond the deadline, if there is one.
 * @param {Deadline | undefined} deadline @param {Promise<unknown>} promise */
async function waitWithin(deadline, promise)
{
    if (deadline === undefined)
    {
        await promise;
    }
    else if (deadline.leftMs >= 1) /* No timer is shorter. */
    {
        let cancel = () => {};

        await Promise.race([promise, new Promise(resolve => { cancel = deadline.whenPassed(() => resolve(undefined)); })]);
        cancel();
    }
}

/** Returns the deadline of a call that begins now, or undefined if it has none.
 * @param {{ hardTimeoutMs?: number }} options */
function deadlineOf({ hardTimeoutMs = Infinity })
{
    return hardTimeoutMs === Infinity ? undefined : new Deadline(hardTimeoutMs);
}

module.exports = { Deadline, deadlineOf, waitWithin };
