/* poll.js - looks for the release of a lock through the program's own client, while own-client.js waits. */
"use strict";

const { soon } = require("./life.js");
const requests = require("./requests.js");

/* The period doubles from the first of these to the second, so a short hold is noticed soon, and a long one costs
 * few reads. */
const POLL_MS_MIN = 50;
const POLL_MS_MAX = 500;

/* The release of a fail-open lock keeps its item. If somebody has deleted that, the holder may still be working. */
function isReleased(config, item)
{
    return config.leaseDurationMs === undefined ? item === undefined : item?.leaseDurationMs === requests.RELEASED_LEASE_MS;
}

/* Resolves to the reply, or to undefined if the read fails or throws. That must not end the wait: the IAM policy or the
 * mock of a fail-closed client need not allow reads. */
function look(config)
{
    return new Promise(resolve => config.dynamodb.get(requests.look(config), (error, data) => resolve(error ? undefined : data)))
        .catch(() => undefined);
}

/** Reads the lock until it has been released.
 * @param {object} config As in requests.js.
 * @param {(item: any) => void} found Gets the item of the released lock, if it has one.
 * @returns {() => void} Stops the polling, even during a read. */
function pollForRelease(config, found)
{
    let isStopped = false;
    let timer;

    /* Each pause is shortened at random, so that waiters do not all find the lock free at once. */
    function schedule(periodMs, spentMs)
    {
        timer = setTimeout(() => poll(periodMs), Math.max(0, periodMs * (1 + Math.random()) / 2 - spentMs));
    }

    async function poll(periodMs)
    {
        const sentMs = performance.now();
        const reply = await look(config);

        if (reply && isReleased(config, reply.Item))
        {
            soon(() => isStopped || found(reply.Item));
        }
        else if (!isStopped)
        {
            schedule(Math.min(2 * periodMs, POLL_MS_MAX), performance.now() - sentMs);
        }
    }

    schedule(POLL_MS_MIN, 0);
    return () =>
    {
        isStopped = true;
        clearTimeout(timer);
    };
}

module.exports = { POLL_MS_MAX, pollForRelease };
