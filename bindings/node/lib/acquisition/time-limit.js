/* time-limit.js - emits the event "lockExpired" when a lock has been held for maximumDurationMs. The option and the
 * event's fields are those of @tora-dev/dynamodb-lock-client 0.7.13 (its README, "client.acquireLock").
 *
 * This file does not stop the heartbeats. The code that sends them treats the option as maxHoldMs. */
"use strict";

const { TIMER_MS_MAX } = require("../base/async.js");

class TimeLimit
{
    wasHeard = false; /* the event has reached a listener */
    #config;
    #emit;
    #startMs = performance.now();
    #timer;
    #isStopped = false;

    /** Starts the timer, which does not keep the process alive.
     * @param {{ partitionID: unknown, sortID?: unknown, maximumDurationMs: number }} config
     * @param {(event: string, value: object) => boolean} emit */
    constructor(config, emit)
    {
        this.#config = config;
        this.#emit = emit;
        this.#schedule();
    }

    /** @returns {number} */
    get #elapsedMs()
    {
        return Math.ceil(performance.now() - this.#startMs);
    }

    /** @returns {boolean} */
    get isOver()
    {
        return this.#elapsedMs > this.#config.maximumDurationMs;
    }

    #schedule()
    {
        const leftMs = Math.max(0, this.#config.maximumDurationMs - this.#elapsedMs);

        this.#timer = setTimeout(() => (this.isOver ? this.emitIfDue() : this.#schedule()), Math.min(leftMs + 1, TIMER_MS_MAX));
        this.#timer.unref?.(); /* Fake timers may lack unref. */
    }

    /* Emits the event if the time is over, but only once, and never after stop(). */
    emitIfDue()
    {
        if (this.isOver && !this.#isStopped)
        {
            const { partitionID, sortID, maximumDurationMs } = this.#config;

            this.stop();
            this.wasHeard = this.#emit("lockExpired", { partitionID, sortID, maximumDurationMs, elapsedMs: this.#elapsedMs });
        }
    }

    stop()
    {
        this.#isStopped = true;
        clearTimeout(this.#timer);
    }
}

module.exports = { TimeLimit };
