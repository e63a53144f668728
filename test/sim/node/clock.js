/* clock.js - virtual time, which jumps from one timer to the next. */
"use strict";

/** @typedef {{ dueMs: number, run: () => void }} Timer */

/* Resolves when all promises that need no timer have settled. */
function settle()
{
    return new Promise(setImmediate);
}

class Clock
{
    /* Adding to this is like blocking the event loop: the timers that it passes fire late. */
    nowMs = 0;

    /** @type {Timer[]} in the order in which they will fire */
    #timers = [];

    /** @param {() => void} run @param {number} ms @returns {Timer} */
    setTimeout(run, ms)
    {
        const timer = { dueMs: this.nowMs + Math.max(1, ms), run };

        this.#timers.splice(this.#timers.findLastIndex(other => other.dueMs <= timer.dueMs) + 1, 0, timer);
        return timer;
    }

    /** @param {Timer | undefined} timer */
    clearTimeout(timer)
    {
        this.#timers = this.#timers.filter(other => other !== timer);
    }

    /** @param {number} ms @returns {Promise<void>} */
    sleep(ms)
    {
        return new Promise(resolve => this.setTimeout(resolve, ms));
    }

    get hasTimers()
    {
        return this.#timers.length > 0;
    }

    /** Lets time pass, and fires the timers that become due.
     * @param {number} ms @param {() => void} afterEachTimer */
    async pass(ms, afterEachTimer = () => {})
    {
        const endMs = this.nowMs + ms;

        await settle();
        while (this.hasTimers && this.#timers[0].dueMs <= endMs)
        {
            const { dueMs, run } = this.#timers.shift();

            this.nowMs = Math.max(this.nowMs, dueMs);
            run();
            await settle();
            afterEachTimer();
        }
        this.nowMs = endMs;
    }
}

module.exports = { Clock };
