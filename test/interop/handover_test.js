/* handover_test.js - our tool and the npm package on one lock, with each of the package's features once. Nothing here
 * has to happen quickly. matrix_test.js has all the combinations, and checks their times. */
"use strict";

const assert = require("assert");
const { test } = require("node:test");

const sides = require("./sides.js");
const { assertPromise } = require("../support/promise.js");

const HOUR_MS = 3600000;
const OPEN = { ours: ["--lease", "1h"], theirs: { config: { leaseDurationMs: HOUR_MS, owner: "npm" } } };
const CLOSED = {
    ours: ["--fail-closed", "--acquire-period", "100ms"],
    theirs: { failClosed: true, config: { acquirePeriodMs: 100, retryCount: 1200, owner: "npm" } }
};

async function newLock(partition, sort)
{
    const types = [partition, sort].map(key => key ? Object.keys(key)[0] : "");

    return [await sides.makeTable(process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT, ...types), sides.name(partition, sort)];
}

/* The lock goes from the package to us, and back. Returns the three tokens. */
async function takeTurns(lock, kind)
{
    const first = sides.theirs(...lock, "npm", kind.theirs);

    await first.held;
    await assert.rejects(sides.ours(...lock, [...kind.ours, "--no-wait"]).held, /ended with 75: .*held by npm/s);
    const second = sides.ours(...lock, kind.ours);

    await first.release();
    await second.held;
    await second.release();
    const third = sides.theirs(...lock, "npm", kind.theirs);

    await third.held;
    await third.release();
    return Promise.all([first.held, second.held, third.held]);
}

const CASES = {
    "a fail-open lock has rising tokens, with every type of key": async () =>
    {
        for (const keys of [[{ S: "lock" }], [{ N: "7" }, { B: "/w==" }], [{ B: "AP+A" }, { S: "part" }]])
        {
            assert.deepEqual(await takeTurns(await newLock(...keys), OPEN), [1, 2, 3]);
        }
    },
    "a fail-closed lock has one holder, and leaves no item": async () =>
    {
        const lock = await newLock({ S: "lock" });
        const holder = sides.ours(...lock, CLOSED.ours);
        const impatient = { failClosed: true, config: { acquirePeriodMs: 100, retryCount: 1 } };

        await holder.held;
        await assert.rejects(sides.theirs(...lock, "npm", impatient).held, /Failed to acquire/);
        await holder.release();
        await takeTurns(lock, CLOSED);
        assert.equal(await sides.readItem(...lock), undefined);
    },
    "the package respects our heartbeats, and takes over when we die": async () =>
    {
        const lock = await newLock({ S: "lock" });
        const holder = sides.ours(...lock, ["--lease", "10s", "--heartbeat", "500ms", "--trust-local-time"]);
        const config = { leaseDurationMs: HOUR_MS, trustLocalTime: true };

        await holder.held;
        await assert.rejects(sides.theirs(...lock, "npm", { config: { ...config, retryCount: 0 } }).held, /Failed to acquire/);
        await holder.kill();
        assert.equal(await sides.theirs(...lock, "npm", { config }).held, 2);
    },
    "we take over a lease after the package has died, and its heartbeat notices a broken lock": async () =>
    {
        const [where, name] = await newLock({ S: "lock" });
        const began = performance.now();
        const dead = sides.theirProcess(where, name, "npm", { config: { leaseDurationMs: 3000 } });

        await dead.held;
        await dead.kill();
        const heir = sides.ours(where, name, OPEN.ours);

        assert.equal(await heir.held, 2);
        assertPromise(performance.now() - began >= 3000, "the lock was taken within its lease");
        await heir.release();
        const last = sides.theirs(where, name, "npm", { config: { leaseDurationMs: HOUR_MS, heartbeatPeriodMs: 8000 } });

        await last.held;
        assert.equal((await sides.tool(where, ["break", "--yes", "--table", where.table, name.text])).status, 0);
        while (last.lost() === "")
        {
            await sides.sleep(100);
        }
    }
};

test("handing over", sides.options(4), async t =>
{
    await Promise.all(Object.entries(CASES).map(([title, play]) => t.test(title, play)));
    await sides.endAll();
});
