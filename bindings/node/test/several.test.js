/* several.test.js - several locks at once, or none of them. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const test = require("node:test");

const support = require("./support.js");
const { LEASE_MS, testEachWay } = require("./twins.js");
const { FailOpen, memoryStore } = require(support.PACKAGE);

/* Each has a store of its own, as in another process. */
function open(more)
{
    return new FailOpen({
        dynamodb: support.documentClient(), lockTable: "locks", partitionKey: "id", leaseDurationMs: 20000, ...more
    });
}

test.before(() => support.createTable("locks"));

testEachWay("all, in the order of their ids, or none", async way =>
{
    const client = way.failOpen();
    const held = await way.failOpen({ owner: "other" }).acquireLock("b");

    await assert.rejects(client.acquireLocks(["c", "b", "a"], { waitMs: 100 }),
        support.withHolder({ code: "FailedToAcquireLock", id: "b", holder: { owner: "other" } }));
    assert(!await way.isHeld("a") && !await way.isHeld("c"));
    await held.release();
    const locks = await client.acquireLocks(["c", "b", "a"], { data: "batch" });
    assert.deepStrictEqual(locks.map(lock => [lock.held, lock.fencingToken]), [[true, 1], [true, 2], [true, 2]]);
    assert.deepStrictEqual(locks.map(lock => lock.listenerCount("lost")), [0, 0, 0]);
    for (const id of ["a", "b", "c"])
    {
        assert.strictEqual((await client.showLock(id)).data, way.hasLibrary ? "batch" : undefined);
    }
    await locks[0].release();
    assert(!await way.isHeld("c") && await way.isHeld("a"));
    await client.close();
});

for (const kind of ["failOpen", "failClosed"])
{
    testEachWay(`${kind}: they are acquired in the same order by all; a signal ends the wait`, async way =>
    {
        const held = await way[kind]().acquireLock("first");
        const client = way[kind]();
        const controller = new AbortController();
        const reason = new Error("enough");
        const waiting = assert.rejects(client.acquireLocks(["second", "first", "early"], { waitMs: Infinity, signal: controller.signal }),
            error => error === reason && error.id === undefined);

        await support.eventually(() => way.isHeld("early"));
        controller.abort(reason);
        await waiting;
        assert.strictEqual(await way.item("second"), undefined);
        assert(!await way.isHeld("early"));
        await held.release();
        await assert.rejects(client.acquireLocks(["first"], { signal: controller.signal }), reason);
    });
}

testEachWay("one is lost while another is waited for", async way =>
{
    const held = await way.failOpen().acquireLock("z");
    const client = way.failOpen({ heartbeatPeriodMs: 200 });
    const code = way.hasLibrary ? "LockLost" : "ConditionalCheckFailedException"; /* as in the event "lost" */
    const waiting = assert.rejects(client.acquireLocks(["y", "z"], { waitMs: 60000 }), { code, id: "y" });

    await support.eventually(() => way.isHeld("y"));
    await way.remove("y");
    await waiting;
    await held.release();
});

testEachWay("a takeover whose lease ends during the wait is given back", async way =>
{
    await way.usurp("y", { leaseDurationMs: 2 });
    await way.usurp("z");
    const client = way.failOpen({ leaseDurationMs: 2000 });

    await assert.rejects(client.acquireLocks(["y", "z"], { waitMs: 60000 }), { code: "LockLost", id: "y" });
    await support.eventually(async () => (await way.item("y")).leaseDurationMs !== 2000);
    assert.strictEqual((await way.item("y")).leaseDurationMs, 2);
});

test("an exit gives a takeover back if the program has not heard of it", async () =>
{
    const Item = { id: "unheard", fencingToken: 7, guid: Buffer.from("of the dead"), leaseDurationMs: 2 };

    await support.documentClient().put({ TableName: "locks", Item }).promise();
    const ended = await support.run(`
        const { FailOpen } = require(${JSON.stringify(support.PACKAGE)});
        const dynamodb = ${JSON.stringify(support.place())};
        const client = new FailOpen({ dynamodb, lockTable: "locks", partitionKey: "id", leaseDurationMs: ${LEASE_MS} });

        client.showLock("unheard").then(() => /* The library has its credentials, and needs the event loop no more. */
        {
            client.acquireLock("unheard");
            while (!/^ddblock_locks_held.* 1$/m.test(client.metrics))
            {
                Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
            }
            process.exit(0);
        });`);

    assert.deepStrictEqual(ended, { out: "", code: 0 });
    await support.eventually(async () => (await support.item("locks", { id: "unheard" })).leaseDurationMs !== LEASE_MS);
    const { fencingToken, leaseDurationMs } = await support.item("locks", { id: "unheard" });

    assert.deepStrictEqual([fencingToken, leaseDurationMs], [8, 2]);
});

testEachWay("waitMs is for all of them together", async (way, t) =>
{
    const client = way.failOpen();

    await way.failOpen().acquireLock("b");
    const now = t.mock.method(performance, "now", () => -LEASE_MS / 2); /* The first lock uses up the time. */
    const waiting = client.acquireLocks(["a", "b"], { waitMs: LEASE_MS / 2, ...support.patiently() });

    now.mock.restore();
    await assert.rejects(waiting, { code: "FailedToAcquireLock", id: "b" });
});

test("those of a dead holder come together, not a lease after another", async () =>
{
    const ids = ["r", "p", "q"];
    const client = open();

    for (const id of ids)
    {
        const Item = { id, fencingToken: 7, guid: Buffer.from("of the dead"), leaseDurationMs: 4000 };
        await support.documentClient().put({ TableName: "locks", Item }).promise();
    }
    const began = performance.now();
    const locks = await client.acquireLocks(ids, { waitMs: Infinity });
    assert(performance.now() - began < 12000); /* three leases */
    assert.deepStrictEqual(locks.map(lock => lock.fencingToken), [8, 8, 8]);
    await client.close();
});

test("the watchdog waits too", async () =>
{
    const store = memoryStore(); /* A busy emulator may be too slow for such a short lease. */
    const held = await new FailOpen({ store, leaseDurationMs: 20000 }).acquireLock("n");
    const waiting = new FailOpen({ store, leaseDurationMs: 4000, heartbeatPeriodMs: 500, watchdogMs: 1000 })
        .acquireLocks(["m", "n"], { waitMs: Infinity });

    await support.sleep(7000); /* without it, the first would be lost after five seconds */
    await held.release();
    await Promise.all((await waiting).map(lock => lock.release()));
});

test("the order and the maximum are the library's", () =>
{
    const { compareIds } = require(`${support.PACKAGE}/lib/formats/order.js`);
    const numbers = ["-1", "0", "1.5e-7", "1", "1.5", "1.5e+40", "10", "1e+21", "1000000000000000000001", "1e-8", "2"];
    const keys = [Buffer.from([0]), Buffer.from([255]), ...numbers.map(number => ({ number })), "", "a", "\uffff", "😀"];
    const ids = keys.flatMap(key => [[key, undefined], [key, "a"], [key, "b"]]);
    const header = fs.readFileSync(`${support.ROOT}/include/ddblock/lock.h`, "utf8");

    assert.deepStrictEqual([...ids].reverse().sort(compareIds), ids);
    assert.match(header, /^#define DDBLOCK_GROUP_MAX 50$/m);
});

testEachWay("what is refused", async way =>
{
    const client = way.failOpen();

    for (const [ids, message] of [
        [[], /1 to 50 ids/],
        ["ab", /1 to 50 ids/],
        [Array.from({ length: 51 }, (_, i) => `${i}`), /1 to 50 ids/],
        [["a", "b", { id: "a" }], /asked for twice/],
        [["a", undefined], /must be a string, a number or a Buffer/]
    ])
    {
        await assert.rejects(client.acquireLocks(ids), { code: "ValidationException", message });
    }
    assert.strictEqual(await way.item("a"), undefined);
});

test("a group fails if its first lease has ended when the program hears of its last lock", async () =>
{
    const store = memoryStore();
    const busy = await new FailOpen({ store, leaseDurationMs: 60000 }).acquireLock("b");
    const client = new FailOpen({ store, leaseDurationMs: 1000, pollPeriodMs: 10 });
    const failed = assert.rejects(client.acquireLocks(["a", "b"], { waitMs: 60000 }), { code: "LockLost" });

    await support.sleep(500); /* This makes the second lease outlast the first. */
    const released = busy.release();

    while (!/^ddblock_lost_total.* [1-9]$/m.test(client.metrics))
    {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
    }
    await Promise.all([failed, released]);
});

support.mustEnd();
