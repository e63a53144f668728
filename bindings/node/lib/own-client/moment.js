/* moment.js - measures the age of a lease by two clocks. performance.now() need not count the time for which the machine
 * is suspended (CLOCK_MONOTONIC in clock_gettime(2)), and the wall clock can be set back. */
"use strict";

const { now: unixNow } = Date;

class Moment
{
    #ms = performance.now();
    #unixMs = unixNow();
    #uptime = process.uptime();

    /** The time since then, by the clock that has advanced further. A date that a test fakes after this module has been
     * loaded does not count.
     * @returns {number} */
    get ageMs()
    {
        return Math.max(performance.now() - this.#ms, Date.now === unixNow ? unixNow() - this.#unixMs : 0);
    }

    /** The time since then, by a clock that fake timers leave alone.
     * @returns {number} */
    get realAgeMs()
    {
        return (process.uptime() - this.#uptime) * 1000;
    }
}

module.exports = { Moment };
