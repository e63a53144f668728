/* fair_test.js - a queue beside the npm package, which ignores it and removes it with each write. */
"use strict";

const assert = require("assert");
const { test } = require("node:test");
const { Gate } = require("./peers.js");
const sides = require("./sides.js");
const { assertPromise } = require("../support/promise.js");

const NOISE_MS = 60000;

/* No lease ends during a test. */
const LEASE_MS = 600000;

/* Resolves to the sorted queue numbers, once there are this many. */
async function queueOf(where, lock, length)
{
    for (const end = Date.now() + NOISE_MS; Date.now() < end; await sides.sleep(20))
    {
        const numbers = (await sides.readItem(where, lock)).waiters?.NS ?? [];

        if (numbers.length === length)
        {
            return numbers.sort();
        }
    }
    throw new Error(`the queue never had ${length} waiters`);
}

async function rejoinAfterHeartbeat(where)
{
    const lock = sides.name({ S: "heartbeat" });
    const gate = new Gate();
    const [acquisition, first, second] = [1, 2, 3].map(() => gate.hold("request", () => true));
    const holder = sides.theirs(where, lock, "npm", { gate, config: { leaseDurationMs: LEASE_MS, heartbeatPeriodMs: 50 } });

    await acquisition.held;
    await acquisition.pass();
    await first.held;
    const waiters = [1, 2, 3].map(() => sides.ours(where, lock, ["--fair"]));
    const numbers = await queueOf(where, lock, 3);

    assert.equal(await first.pass(), null, "joining does not disturb the holder");
    assert.deepEqual(await queueOf(where, lock, 3), numbers);
    await second.held;
    assertPromise(waiters.every(waiter => !waiter.has), "two have the lock");
    await second.pass();
    await holder.release();
    for (const token of [2, 3, 4])
    {
        const next = await Promise.race(waiters.map(waiter => waiter.held.then(() => waiter)));

        waiters.splice(waiters.indexOf(next), 1);
        assert.equal(await next.held, token);
        assertPromise(waiters.every(waiter => !waiter.has), "two have the lock");
        await next.release();
    }
}

async function passedByThePackage(where)
{
    const lock = sides.name({ S: "passed" });
    const holder = sides.ours(where, lock, ["--fair", "--lease", `${LEASE_MS}ms`]);

    await holder.held;
    const waiter = sides.ours(where, lock, ["--fair"]);
    const numbers = await queueOf(where, lock, 1);

    waiter.child.kill("SIGSTOP");
    await holder.release();
    const theirs = sides.theirs(where, lock, "npm", { config: { leaseDurationMs: LEASE_MS } });

    assert.equal(await theirs.held, 2);
    await queueOf(where, lock, 0);
    waiter.child.kill("SIGCONT");
    assert.deepEqual(await queueOf(where, lock, 1), numbers);
    assertPromise(!waiter.has, "two have the lock");
    await theirs.release();
    assert.equal(await waiter.held, 3);
    await waiter.release();
}

test("a queue beside the npm package", sides.options(4), async t =>
{
    await Promise.all(sides.emulators().map(async ([emulator, endpoint]) =>
    {
        const where = await sides.makeTable(endpoint, "S");

        await Promise.all([
            t.test(`${emulator}: waiters join again after its heartbeat, and all get the lock`, () => rejoinAfterHeartbeat(where)),
            t.test(`${emulator}: it passes the queue, which then waits for it`, () => passedByThePackage(where))
        ]);
    }));
    await sides.endAll();
});
