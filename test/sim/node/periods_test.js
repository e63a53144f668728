/* periods_test.js - the periodic requests of the program's own client keep the intervals that the manual states. The
 * clock is virtual, and fires each timer at the time that was asked for. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const { Clock } = require("./clock.js");
const { loadPackage } = require("./package.js");

const HOUR_MS = 3600000;
const TABLE = { lockTable: "locks", partitionKey: "id" };
const HELD = { Item: { guid: "theirs", fencingToken: 1, leaseDurationMs: HOUR_MS } };

const host = { clock: new Clock(), random: () => 0.5 };
const { FailOpen } = loadPackage(host);

/** Returns the times between the reads of a waiter, during its first two minutes.
 * @param {number} random what Math.random returns @param {Error} [failure] of every read but the first */
async function pausesOfWaiter(random, failure)
{
    const clock = new Clock();
    const times = [];
    const dynamodb = {
        get: (request, done) => done(times.push(clock.nowMs) > 1 ? failure : null, HELD),
        put: assert.fail,
        delete: assert.fail
    };

    Object.assign(host, { clock, random: () => random });
    const waiting = new FailOpen({ ...TABLE, dynamodb, leaseDurationMs: HOUR_MS }).acquireLock("a", { waitMs: 120000 });

    await Promise.all([assert.rejects(waiting, { code: "FailedToAcquireLock" }), clock.pass(121000)]);
    return times.slice(1).map((ms, i) => ms - times[i]);
}

/* docs/reference/node.md, "Waiting for a lock". */
test("a waiter polls at least twice a second, and about three times on average", async () =>
{
    const average = await pausesOfWaiter(0.5);

    assert.strictEqual(Math.round(average.length / 120), 3);
    assert(Math.max(...await pausesOfWaiter(1)) <= 500);
});

test("after each failed poll, the next one follows within 30 s, but not at once", async () =>
{
    for (const random of [0, 1])
    {
        const [, ...pauses] = await pausesOfWaiter(random, new Error("throttled"));

        assert(pauses.length >= 3 && pauses.every(ms => ms >= 10000 && ms <= 30000), pauses.join());
    }
});

test("a holder sends a heartbeat in every heartbeatPeriodMs", async () =>
{
    for (const heartbeatPeriodMs of [100, 3000, 20000])
    {
        const clock = new Clock();
        const times = [];
        const dynamodb = {
            get: (request, done) => done(null, {}),
            put: (request, done) => done(null, times.push(clock.nowMs)),
            delete: assert.fail
        };

        host.clock = clock;
        await Promise.all([
            new FailOpen({ ...TABLE, dynamodb, leaseDurationMs: HOUR_MS, heartbeatPeriodMs }).acquireLock("a"),
            clock.pass(5.5 * heartbeatPeriodMs)
        ]);
        assert.deepStrictEqual(times.map(ms => ms / heartbeatPeriodMs), [0, 1, 2, 3, 4, 5]);
    }
});
