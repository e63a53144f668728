/* lease.test.js - withLock renews its lock by default, and no call gives the program a lock that has expired. */
"use strict";

const assert = require("assert");
const { once } = require("events");

const support = require("./support.js");
const { FORMS, inEachWay } = require("./twins.js");
const { errorReply, tap } = require(`${support.ROOT}/test/support/wiretap.js`);

/* A holder must survive on this lease even if it misses a heartbeat on a busy machine. */
const SHORT_MS = 12000;

/** Like inEachWay, but only with a client of the SDK.
 * @param {string} name @param {(way: any, t: import("node:test").TestContext) => Promise<void>} play */
function withSdk(name, play)
{
    return Object.fromEntries(Object.entries(inEachWay(name, play)).filter(([title]) => !title.endsWith("wrapper")));
}

/** Returns a client whose SDK repeats nothing. Its first heartbeat meets the fault, which resolves to the reply.
 * @param {any} way @param {import("node:test").TestContext} t @param {(send: () => Promise<object>) => Promise<object>} fault */
async function clientWithFault(way, t, fault)
{
    const counts = { writes: 0, answered: 0 };
    const { env } = await tap(t, support.ENDPOINT, async (operation, parameters, send) =>
    {
        const isWrite = operation !== "GetItem";
        const reply = await (isWrite && ++counts.writes === 2 ? fault(() => send(parameters)) : send(parameters));

        counts.answered += Number(isWrite);
        return reply;
    });
    const dynamodb = new (support.sdk2().DynamoDB.DocumentClient)({ ...support.place(env.AWS_ENDPOINT_URL_DYNAMODB), maxRetries: 0 });

    return { counts, client: way.failOpen({ dynamodb, leaseDurationMs: SHORT_MS }) };
}

const FAULTS = {
    "is throttled": async () => errorReply("ProvisionedThroughputExceededException"),
    "loses its reply": send => send().then(() => null)
};

support.together("heartbeats", {
    ...withSdk("withLock has them by default, and acquireLock does not", async way =>
    {
        const client = way.failOpen({ leaseDurationMs: SHORT_MS });

        await client.withLock("renewed", async lock =>
        {
            await once(await client.acquireLock("fixed"), "lost");
            assert(lock.held);
        });
    }),
    ...inEachWay("withLock has none if the period is 0", async way =>
    {
        await assert.rejects(way.failOpen({ leaseDurationMs: 1000, heartbeatPeriodMs: 0 })
            .withLock("a", ({ signal }) => support.eventually(() => signal.aborted)), { code: "LockLost" });
    }),
    ...withSdk("one commit covers locks with and without them", async way =>
    {
        const client = way.failOpen();
        const items = [{ Put: { TableName: way.table.lockTable, Item: { id: { S: "data" } } } }];

        await client.withLock("a", async lock => way.ddblock.commit([lock, await client.acquireLock("b")], items));
        assert(await way.item("data"));
    }),
    "withLock needs a period if the program passes its own object": async () =>
    {
        const dynamodb = { get: assert.fail, put: assert.fail, delete: assert.fail };
        const client = new (require(support.PACKAGE).FailOpen)({ dynamodb, lockTable: "locks", partitionKey: "id", leaseDurationMs: 1000 });

        await assert.rejects(client.withLock("a", assert.fail), { status: "INVALID", message: /withLock needs heartbeatPeriodMs/ });
    },
    ...withSdk("withLock needs a period if a method of the SDK client is replaced", async way =>
    {
        const dynamodb = Object.assign(new (support.sdk2().DynamoDB)(support.place(support.ENDPOINT)), { putItem: assert.fail });

        await assert.rejects(way.failOpen({ dynamodb }).withLock("a", assert.fail), { status: "INVALID", message: /needs heartbeatPeriodMs/ });
    }),
    ...withSdk("a very long lease does not overflow their timer", async way =>
    {
        const client = way.failOpen({ leaseDurationMs: way.hasLibrary ? 2 ** 31 - 1 : Number.MAX_SAFE_INTEGER });

        await client.withLock("a", async lock =>
        {
            const guid = lock._guid;

            await support.sleep(300);
            assert.deepStrictEqual(lock._guid, guid);
        });
    }),
    ...Object.assign({}, ...Object.entries(FAULTS).flatMap(([what, fault]) => [
        withSdk(`withLock keeps its lock if one ${what}`, async (way, t) =>
        {
            const { client, counts } = await clientWithFault(way, t, fault);

            await client.withLock("a", ({ signal }) => support.eventually(() => signal.aborted || counts.answered > 3));
        }),
        withSdk(`withLock releases its lock right after one ${what}`, async (way, t) =>
        {
            const { client, counts } = await clientWithFault(way, t, fault);

            await client.withLock("a", () => support.eventually(() => counts.answered > 1));
            assert(!await way.isHeld("a"));
        })
    ]))
});

/** Blocks the event loop until the library has lost a lock of this client.
 * @param {{ metrics: string }} client */
function blockUntilLost(client)
{
    const endMs = performance.now() + 60000;

    while (!/^ddblock_lost_total.* [1-9]$/m.test(client.metrics))
    {
        assert(performance.now() < endMs, client.metrics);
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
    }
}

support.together("a lease that ends before the program gets the lock",
    Object.assign({}, ...Object.entries(FORMS).map(([form, hold]) => ({
        async [`fails ${form} if the event loop was blocked`]()
        {
            const { FailOpen, memoryStore } = require(support.PACKAGE);
            const client = new FailOpen({ store: memoryStore(), leaseDurationMs: 200, heartbeatPeriodMs: 0 });
            const outcome = hold(client, { waitMs: 60000 }, () => assert.fail("the work has started"));

            blockUntilLost(client);
            await assert.rejects(outcome, { code: "LockLost", message: "the lease ended before the program got the lock" });
        }
    }))));

support.together("no call yields an expired lock", {
    ...inEachWay("after a late reply", async (way, t) =>
    {
        let writes = 0;
        const { env } = await tap(t, support.ENDPOINT, (operation, parameters, send) => send(parameters)
            .finally(() => operation !== "GetItem" && ++writes === 1 && support.sleep(1100)));
        const client = way.failOpen({ dynamodb: way.connect(env.AWS_ENDPOINT_URL_DYNAMODB), leaseDurationMs: 1000 });
        const outcome = await client.acquireLock("a").catch(error => error);

        /* The library takes the lock again. */
        assert(way.hasLibrary ? outcome.held || outcome instanceof Error : outcome.code === "LockLost", String(outcome));
    }),
    ...inEachWay("nor does ensure succeed without a finite time", async way =>
    {
        const lock = await way.failOpen().acquireLock("a");

        for (const ms of [undefined, NaN, Infinity, 1e300, "1"])
        {
            await assert.rejects(lock.ensure(ms), { status: "INVALID", message: /finite number/ });
        }
    })
});

support.mustEnd();
