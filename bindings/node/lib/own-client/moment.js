/* moment.js - measures the age of a lease by two clocks. performance.now() need not count the time for which the machine
 * is suspended (CLOCK_MONOTONIC in clock_gettime(2)), and the wall clock can be set back. */
"use strict";

const { now: unixNow } = Date;

class Moment
{
    #ms = performance.now();
    #unixMs = unixNow();

    /** The time since then, by the clock that has advanced further. While a test fakes the date, only its timers count.
     * @returns {number} */
    get ageMs()
    {
        return Math.max(performance.now() - this.#ms, Date.now === unixNow ? unixNow() - this.#unixMs : 0);
    }
}

module.exports = { Moment };
