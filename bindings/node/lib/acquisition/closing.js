/* closing.js - what a client's close() does with each of its acquisitions. It never releases a lock under which we know
 * that work is running, nor a fail-closed one under which it may be. */
"use strict";

const { startTimer } = require("../base/real-time.js");
const { failsClosed } = require("./implementation.js");
const { warnIfLeftHeld } = require("./release-warnings.js");

/** @typedef {import("./acquisition.js").Acquisition} Acquisition */

/* close() cannot wait for a block without a limit, because the block may be what calls it. */
const BLOCK_WAIT_MS = 3000;

/** @param {Acquisition} acquisition @returns {Promise<unknown>} */
function endOf(acquisition)
{
    return new Promise(resolve => acquisition.whenEnded(resolve));
}

/** @param {Acquisition} acquisition */
async function release(acquisition)
{
    acquisition.stopWork();
    try
    {
        await new Promise(resolve => acquisition.release(resolve, { isUnheard: true }));
    }
    catch (error)
    {
        if (error !== await endOf(acquisition)) /* If the program's own client has thrown, that counts as a failed release. */
        {
            throw error;
        }
    }
}

/** Stopping the heartbeats lets the lock expire and the process end, even if the work never does.
 * @param {Acquisition} acquisition */
async function leaveToBlock(acquisition)
{
    let cancel = () => {};

    acquisition.stopWork();
    await Promise.race([endOf(acquisition), new Promise(resolve => { cancel = startTimer(() => resolve(undefined), BLOCK_WAIT_MS); })]);
    cancel();
    if (acquisition.letGo)
    {
        await endOf(acquisition);
        return;
    }
    acquisition.impl.stopHeartbeats();
}

/** @param {Acquisition} acquisition @returns {Promise<void>} */
function closeAcquisition(acquisition)
{
    const { keeper, letGo, state, impl } = acquisition;

    if (keeper === "block" && state !== "waiting" && !letGo)
    {
        const waiting = leaveToBlock(acquisition);

        return failsClosed(impl.config) ? warnIfLeftHeld(acquisition, waiting) : waiting;
    }
    if (keeper === "program" && state === "held" && failsClosed(impl.config))
    {
        return warnIfLeftHeld(acquisition);
    }
    return release(acquisition);
}

module.exports = { closeAcquisition };
