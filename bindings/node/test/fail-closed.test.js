/* fail-closed.test.js - what the calls and options do with a fail-closed lock, where other files try a fail-open one. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const os = require("os");
const path = require("path");
const test = require("node:test");

const support = require("./support.js");
const { acquire, release, testBesideOriginal, testEachWay } = require("./twins.js");
const { FailClosed, Lock, fileStore, memoryStore } = require(support.PACKAGE);
const { tap } = require(`${support.ROOT}/test/support/wiretap.js`);

const BUSY = { code: "FailedToAcquireLock", message: "Failed to acquire lock." };
const INVALID = { status: "INVALID" };

testEachWay("a wait that is shorter than acquirePeriodMs tries once more, even if it may not read the lock", async (way, t) =>
{
    const front = await way.front(t);
    const held = await way.failClosed().acquireLock("a");

    front.denies = operation => operation === "GetItem";
    front.dropsReply = () => void held.release();
    await way.failClosed({ dynamodb: front.dynamodb, acquirePeriodMs: 600000 }).acquireLock("a", { waitMs: 3000 });
});

testEachWay("a wait of 0 tries once, and a group's wait tries every lock", async (way, t) =>
{
    const front = await way.front(t);
    const client = way.failClosed({ dynamodb: front.dynamodb, acquirePeriodMs: 600000 });

    await client.acquireLocks(["a", "b"], { waitMs: 1 });
    await way.failClosed().acquireLock("c");
    await assert.rejects(client.acquireLock("c", { waitMs: 0 }), BUSY);
    assert.strictEqual(front.sent.filter(operation => operation === "PutItem").length, 3);
});

testEachWay("takeOverWaitMs has no effect, whatever its value", async way =>
{
    const holder = way.failClosed();

    for (const takeOverWaitMs of [0, 2 ** 31, Number.MAX_SAFE_INTEGER, Infinity])
    {
        await holder.withLock("a", { takeOverWaitMs }, () =>
            assert.rejects(way.failClosed().acquireLock("a", { waitMs: 0, takeOverWaitMs, ...support.patiently() }), BUSY));
    }
});

testBesideOriginal("_guid is the stored guid after a busy attempt, and after the release", async (way, t) =>
{
    const front = await way.front(t);
    const held = await acquire(way.failClosed(), "a");

    front.dropsReply = () => void release(held);
    const lock = await acquire(way.failClosed({ dynamodb: front.dynamodb, retryCount: 10000 }), "a");
    const { guid } = await way.item("a");

    assert.deepStrictEqual([lock._guid, lock._config.guid, lock._released], [guid, guid, false]);
    await release(lock);
    assert.deepStrictEqual([lock._guid, lock._released], [guid, true]);
});

testBesideOriginal("_guid is the stored guid after a write that was retried, and lets another Lock release it", async (way, t) =>
{
    let requests = 0;
    const { env } = await tap(t, support.ENDPOINT,
        (operation, parameters, send) => (++requests === 1 ? { status: 500, body: "{}" } : send(parameters)));
    const lock = await acquire(way.failClosed({ dynamodb: way.connect(env.AWS_ENDPOINT_URL_DYNAMODB) }), "a");

    assert.deepStrictEqual(lock._guid, (await way.item("a")).guid);
    assert.strictEqual(await release(new way.ddblock.Lock({ ...lock._config, dynamodb: support.documentClient() })), undefined);
    assert.strictEqual(await way.item("a"), undefined);
});

test("_guid follows a heartbeat that was in flight at the release", async () =>
{
    const puts = [];
    const lock = new Lock({
        dynamodb: { put: ({ Item }, done) => puts.push({ Item, done }) }, lockTable: "locks", partitionKey: "id", partitionID: "a",
        guid: Buffer.from("first"), fencingToken: 1, leaseDurationMs: 600000, heartbeatPeriodMs: 1
    });

    await support.eventually(() => puts.length === 1);
    lock.release(() => {});
    puts[0].done();
    puts[1].done();
    assert.deepStrictEqual(lock._guid, puts[1].Item.guid);
});

testEachWay("the members of a held lock", async (way, t) =>
{
    const front = await way.front(t);
    const client = way.failClosed({ dynamodb: front.dynamodb, owner: "me" });
    const lock = await client.acquireLock("a");

    assert.deepStrictEqual([lock.held, lock.remainingMs, lock.slot, lock.slotTokens, lock.fencingToken, lock.signal.aborted],
        [true, Infinity, 1, undefined, undefined, false]);
    lock.touch();
    lock.setResult("failed");
    await lock.ensure(2 ** 40);
    if (way.hasLibrary)
    {
        assert.throws(() => lock.setData("address"), INVALID);
        assert.match(client.metrics, /^ddblock_locks_held 1$/m);
    }
    assert.deepStrictEqual(front.sent, ["PutItem", "GetItem"]);
    await lock.releaseDone();
    await assert.rejects(lock.ensure(1), { code: "LockLost", id: "a" });
    assert.deepStrictEqual([lock.held, lock.remainingMs, await way.item("a")], [false, 0, undefined]);
});

testEachWay("the options that need a fail-open lock are refused, or ignored without the library", async way =>
{
    const client = way.failClosed();

    for (const options of [{ exclusive: true }, { fair: true }, { oncePerMs: 1000 }, { onceSlot: 1 }, { everyMs: 1000 }, { again: true }])
    {
        await assert.rejects(client.acquireLock("a", options), INVALID);
    }
    for (const options of [{ limit: 2 }, { data: "address" }, { atMostOnce: true }])
    {
        assert.strictEqual(await client.withLock("a", options, () => "ran").catch(error => error.status), way.hasLibrary ? "INVALID" : "ran");
    }
    await client.withLock("a", { limit: 1, data: "", exclusive: false, fair: false, atMostOnce: false, again: false }, () => {});
});

testEachWay("the id of a repeated release can have a number and bytes", async (way, t) =>
{
    const id = { id: 7, sort: Buffer.of(0, 255) };
    const front = await way.front(t);

    await way.useTable("NB");
    const lock = await way.failClosed({ dynamodb: front.dynamodb }).acquireLock(id);

    front.denies = () => true;
    await assert.rejects(lock.release(), { code: "AccessDeniedException" });
    front.denies = () => false;
    await lock.release();
    assert.strictEqual(await way.item(id), undefined);
});

test("in memory and in a file, a lock is waited for, listed and released, and a broken one fails its release", async t =>
{
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), "ddblock-node-"));

    t.after(() => fs.rmSync(directory, { recursive: true }));
    for (const store of [memoryStore(), fileStore(path.join(directory, "locks"))])
    {
        const [client, other] = ["me", "other"].map(owner => new FailClosed({ store, owner, acquirePeriodMs: 10 }));
        const first = await client.acquireLock("a");

        await client.createTable();
        await assert.rejects(other.acquireLock("a"), support.withHolder({ ...BUSY, holder: { owner: "me" } }));
        const [second] = await Promise.all([other.acquireLock("a", { waitMs: 60000 }), first.release()]);
        const [info] = await client.listLocks();

        assert.deepStrictEqual([info.id, info.owner, info.held], ["a", "other", true]);
        await client.breakLock("a", info);
        await assert.rejects(second.release(), { code: "FailedToReleaseLock" });
        await Promise.all([client.close(), other.close()]);
    }
    const file = path.join(directory, "left");

    await support.run(`
        const { FailClosed, fileStore } = require(process.env.DDBLOCK_NODE_PACKAGE);
        new FailClosed({ store: fileStore(process.env.FILE), acquirePeriodMs: 1 }).acquireLock("a");`, { env: { FILE: file } });
    await assert.rejects(new FailClosed({ store: fileStore(file), acquirePeriodMs: 1 }).acquireLock("a"), BUSY, "an exit has freed the lock");
});

support.mustEnd();
