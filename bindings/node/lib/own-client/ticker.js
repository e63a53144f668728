/* ticker.js - counts time in short ticks, and so leaves out the time for which the event loop was blocked. */
"use strict";

/* A test's fake timers, which may jump far ahead, replace the global functions. */
const { clearTimeout, setTimeout } = require("timers");

const { soon } = require("../base/async.js");

const TICK_MS = 50;

/* A ticker does not keep the process alive. */
class Ticker
{
    #onTick;
    #timer;

    /** @param {(countedMs: number) => void} onTick Gets the time that has been counted since the start. */
    constructor(onTick)
    {
        this.#onTick = onTick;
    }

    /* Does nothing if the ticker is already running. */
    start()
    {
        if (this.#timer === undefined)
        {
            this.#schedule(TICK_MS);
        }
    }

    stop()
    {
        clearTimeout(this.#timer);
        this.#timer = undefined;
    }

    /** Even this timer may be a fake one, so soon lets a mock's promise settle before the tick counts.
     * @param {number} countedMs */
    #schedule(countedMs)
    {
        const timer = setTimeout(() => soon(() =>
        {
            if (this.#timer === timer)
            {
                this.#schedule(countedMs + TICK_MS);
                this.#onTick(countedMs);
            }
        }), TICK_MS);

        timer.unref?.(); /* Fake timers may lack unref. */
        this.#timer = timer;
    }
}

module.exports = { TICK_MS, Ticker };
