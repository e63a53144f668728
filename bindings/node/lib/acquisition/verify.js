/* verify.js - the heartbeat of a fail-closed lock under withLock: a read that shows whether somebody has broken it. A lock
 * from acquireLock has none, because programs for the npm package keep such locks for ever, and drop their objects. */
"use strict";

const { clearTimeout, setTimeout } = require("timers"); /* These stay real if a test fakes the global timers. */

/* This is VERIFY_PERIOD_MS of the C library. */
const VERIFY_PERIOD_MS = 5000;

/* The reads run one at a time. With the addon, each occupies a thread of Node's pool, so in an outage they would otherwise
 * hold up the program's files and name lookups. */
let lastRead = Promise.resolve();

/** Reads the lock periodically, without keeping the process alive. A loss arrives as the lock's event.
 * @param {import("./acquisition.js").Acquisition} acquisition
 * @returns {() => void} Drops the timer. */
function verifyWhileHeld(acquisition)
{
    /** @type {NodeJS.Timeout} */
    let timer;

    function schedule()
    {
        if (acquisition.isHeld)
        {
            timer = setTimeout(read, VERIFY_PERIOD_MS).unref();
        }
    }

    function read()
    {
        lastRead = lastRead.then(() => acquisition.ensure(0)).then(schedule, schedule);
    }

    schedule();
    return () => clearTimeout(timer);
}

module.exports = { verifyWhileHeld };
