/* hard-timeout.test.js - hardTimeoutMs against an emulator. A reply is held back until the call has ended, so a call that
 * waited for it would fail by its status, not by a measured time. test/sim/node has the exact times without the addon. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const os = require("os");
const path = require("path");
const test = require("node:test");

const { DynamoDB } = require("@aws-sdk/client-dynamodb");

const support = require("./support.js");
const { tap } = require(`${support.ROOT}/test/support/wiretap.js`);
const { FORMS, LEASE_MS, inEachWay, testEachForm, testEachWay } = require("./twins.js");
const { FailOpen, fileStore, memoryStore } = require(support.PACKAGE);

/* On a busy machine, a few requests must still fit into it. The library would give up on a request after 5 s. */
const HARD = { hardTimeoutMs: 3000 };
const MAY_STAY_HELD = /may have acquired .*fail-closed lock/;

/** Returns a proxy's endpoint. It applies every request, but holds back the replies for which holds(operation) is true
 * until thaw() is called.
 * @param {import("node:test").TestContext} t @param {(operation: string) => boolean} holds */
async function freezer(t, holds)
{
    let thaw;
    const thawed = new Promise(resolve => { thaw = resolve; });
    const { env } = await tap(t, support.ENDPOINT, async (operation, parameters, send) =>
    {
        const reply = await send(parameters);

        return holds(operation) ? thawed.then(() => reply) : reply;
    });

    return { endpoint: env.AWS_ENDPOINT_URL_DYNAMODB, thaw };
}

testEachForm("a free lock is acquired, and a busy one names its holder", async (way, hold) =>
{
    assert.strictEqual(await hold(way.failOpen(), { hardTimeoutMs: 60000 }, lock => lock.fencingToken), 1);
    await way.usurp("b");
    await assert.rejects(hold(way.failOpen(), HARD, assert.fail), { code: "FailedToAcquireLock", holder: { owner: "usurper" } });
});

testEachWay("a call that has no time left, or a wrong option, sends nothing", async (way, t) =>
{
    const { dynamodb, sent } = await way.front(t);
    const client = way.failOpen({ dynamodb });

    for (const hold of Object.values(FORMS))
    {
        for (const hardTimeoutMs of [0, -1, -Infinity])
        {
            await assert.rejects(hold(client, { hardTimeoutMs }, assert.fail),
                { status: "UNAVAILABLE", retryable: true, message: new RegExp(`hardTimeoutMs \\(${hardTimeoutMs}\\)`) });
        }
        for (const options of [{ hardTimeoutMs: NaN }, { hardTimeoutMs: "1" }, { hardTimeout: 1 }, { ...HARD, atMostOnce: true }])
        {
            await assert.rejects(hold(client, options, assert.fail), { status: "INVALID", message: /hardTimeoutMs/ });
        }
    }
    assert.deepStrictEqual(sent, []);
});

for (const kind of ["failOpen", "failClosed"])
{
    testEachWay(`${kind}: a late reply is an outage, also for a concurrent call, and the lock is freed afterwards`, async (way, t) =>
    {
        let writes = 0;
        const { endpoint, thaw } = await freezer(t, operation => operation !== "GetItem" && ++writes === 1);
        const client = way[kind]({ dynamodb: way.connect(endpoint) });
        const first = client.acquireLock("a", HARD).catch(error => error);

        await support.eventually(() => writes > 0);
        const errors = await Promise.all([first, client.acquireLock("a", { hardTimeoutMs: 1000 }).catch(error => error)]).finally(thaw);

        assert.deepStrictEqual(errors.map(error => error.status), ["UNAVAILABLE", "UNAVAILABLE"], errors.join("\n"));
        assert.strictEqual(MAY_STAY_HELD.test(errors[0].message), kind === "failClosed", errors[0].message);
        await support.eventually(async () => !await way.isHeld("a"));
    });
}

testEachWay("the error for a busy fail-closed lock says if a later write without a reply may have acquired it", async (way, t) =>
{
    let writes = 0;
    const { endpoint, thaw } = await freezer(t, operation => operation !== "GetItem" && ++writes > 1);

    await way.failClosed().acquireLock("a");
    await assert.rejects(way.failClosed({ dynamodb: way.connect(endpoint) }).acquireLock("a", HARD).finally(thaw),
        { code: "FailedToAcquireLock", message: MAY_STAY_HELD });
});

testEachWay("a signal's reason comes by the hard timeout, and close() waits for the clean-up", async (way, t) =>
{
    const stop = new AbortController();
    const { endpoint, thaw } = await freezer(t, operation => operation !== "GetItem" && (stop.abort("stopped"), true));
    const client = way.failOpen({ dynamodb: way.connect(endpoint) });

    assert.strictEqual(await client.acquireLock("a", { ...HARD, signal: stop.signal }).catch(error => error), "stopped");
    assert(await way.isHeld("a"));
    const closed = client.close();

    thaw();
    await closed;
    assert(!await way.isHeld("a"));
});

for (const ending of ["", "await client.close(); process.exit();"])
{
    testEachWay(`a late reply leaves no fail-closed lock if the program ends with "${ending}"`, async (way, t) =>
    {
        let thawing;
        /* The reply comes later than an exit would wait for it. */
        const { endpoint, thaw } = await freezer(t, () => (thawing ??= support.sleep(3300).then(thaw), true));
        const { out, code } = await way.run(`
            const client = new ddblock.FailClosed({ ...table, dynamodb: connect("${endpoint}"), acquirePeriodMs: 10 });

            console.log(await client.acquireLock("a", { hardTimeoutMs: 1000 }).catch(error => error.status));
            ${ending}`);

        assert.deepStrictEqual([code, /^UNAVAILABLE$/m.test(out), await way.isHeld("a")], [0, true, false], out);
        assert.doesNotMatch(out, /is exiting/);
    });
}

testEachWay("a group does not wait for its releases, and names the fail-closed locks that may stay held", async (way, t) =>
{
    const { endpoint, thaw } = await freezer(t, operation => operation === "DeleteItem");

    await way.failClosed().acquireLock("b");
    await assert.rejects(way.failClosed({ dynamodb: way.connect(endpoint) }).acquireLocks(["a", "b"], { ...HARD, waitMs: 0 }).finally(thaw),
        { code: "FailedToAcquireLock", id: "b", message: /may stay held until they are broken: 'a'\)$/ });
});

support.together("a dead holder", inEachWay("a wait of 0 takes over if the lease fits into the hard timeout", async way =>
{
    const dead = { leaseDurationMs: 2000, lockAcquiredTimeUnixMs: 1 };

    await Promise.all([way.usurp("a", dead), way.usurp("b", dead)]);
    await assert.rejects(way.waiter().acquireLock("a", { waitMs: 0, hardTimeoutMs: 2000 }), error => /hardTimeoutMs/.test(error.originalError.message));
    assert.strictEqual((await way.waiter().acquireLock("b", { waitMs: 0, hardTimeoutMs: 60000 })).fencingToken, 6);
}));

testEachWay("a read without a reply does not keep the process after the hard timeout", async way =>
{
    const silent = await support.startSilent();
    /* Nothing can abort the read of a wrapper, so that program exits by itself. */
    const { out, code } = await way.run(`
        const client = new ddblock.FailOpen({ ...table, dynamodb: connect("${silent.endpoint}"), leaseDurationMs: ${LEASE_MS} });

        setTimeout(() => process.exit(9), 30000).unref();
        console.log(await client.acquireLock("a", { hardTimeoutMs: 500 }).catch(error => error.status));
        if (connect === support.wrapper) process.exit();`).finally(silent.stop);

    assert.deepStrictEqual([code, /^UNAVAILABLE$/m.test(out)], [0, true], out);
});

test("a store that is cleaning up is not closed on the event loop to make room for others", async t =>
{
    const { endpoint, thaw } = await freezer(t, () => true);
    const config = { lockTable: await support.createTable("displaced"), partitionKey: "id", leaseDurationMs: LEASE_MS };
    const client = new FailOpen({ ...config, dynamodb: support.place(endpoint) });

    await assert.rejects(client.acquireLock("a", { hardTimeoutMs: 500 }), { status: "UNAVAILABLE" });
    const startMs = performance.now();
    const closed = client.close();

    await support.sleep(0);
    Array.from({ length: 8 }, () => new FailOpen({ ...config, dynamodb: support.place() }));
    const blockedMs = performance.now() - startMs;

    thaw();
    await closed;
    assert(blockedMs < 4000, `${blockedMs} ms`);
    await support.eventually(async () => (await support.item("displaced", { id: "a" }))?.leaseDurationMs === 1);
});

test("the time covers an SDK client that is slow to find its region, and nothing is sent afterwards", async t =>
{
    let found;
    const region = new Promise(resolve => { found = resolve; });
    const { endpoint } = await freezer(t, () => false);
    const dynamodb = new DynamoDB({ endpoint, credentials: support.KEYS, region: () => region });
    const client = new FailOpen({ dynamodb, lockTable: await support.createTable("slow-region"), partitionKey: "id", leaseDurationMs: LEASE_MS });

    await assert.rejects(client.acquireLock("a", { hardTimeoutMs: 50 }), { status: "UNAVAILABLE", message: /region and endpoint/ });
    found("us-east-1");
    assert.strictEqual(await client.withLock("a", { waitMs: 60000 }, lock => lock.fencingToken), 1);
});

test("it works with semaphores, writers, fair queues, jobs and data, in a lock file and in memory", async t =>
{
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), "ddblock-node-"));

    t.after(() => fs.rmSync(directory, { recursive: true }));
    await Promise.all([memoryStore(), fileStore(path.join(directory, "locks"))].flatMap(store =>
        [{ limit: 2 }, { limit: 2, exclusive: true }, { fair: true }, { oncePerMs: 3600000 }, { data: "text" }].map(async (options, id) =>
        {
            const [alice, bob] = ["alice", "bob"].map(owner => new FailOpen({ store, owner, leaseDurationMs: LEASE_MS }));

            await alice.acquireLock(`${id}`, { ...options, exclusive: options.limit > 1, hardTimeoutMs: 60000 });
            await assert.rejects(bob.acquireLock(`${id}`, { ...options, ...HARD }), error => error.holder?.owner === "alice");
            await alice.close();
            await bob.withLock(`${id}`, { ...options, hardTimeoutMs: 60000 }, () => {});
        })));
});

support.mustEnd();
