/* several.test.js - several locks at once, or none of them. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const test = require("node:test");

const support = require("./support.js");
const { FailOpen, memoryStore } = require(support.PACKAGE);

/* Each has a store of its own, as in another process. */
function open(more)
{
    return new FailOpen({
        dynamodb: support.documentClient(), lockTable: "locks", partitionKey: "id", leaseDurationMs: 20000, ...more
    });
}

async function isFree(id)
{
    const item = await support.item("locks", { id });

    return item === undefined || item.leaseDurationMs === 1;
}

/* Until an acquisition of that client has asked for a lock that somebody else has. */
async function waits(client)
{
    while (!/^ddblock_requests_refused_total [1-9]/m.test(client.metrics))
    {
        await support.sleep(10);
    }
}

test.before(() => support.createTable("locks"));

test("all, in the order of their ids, or none", async () =>
{
    const client = open();
    const held = await open({ owner: "other" }).acquireLock("b");

    await assert.rejects(client.acquireLocks(["c", "b", "a"], { waitMs: 100 }),
        { code: "FailedToAcquireLock", id: "b", holder: { owner: "other" } });
    assert(await isFree("a") && await isFree("c"));
    await held.release();
    const locks = await client.acquireLocks(["c", "b", "a"], { data: "batch" });
    assert.deepStrictEqual(locks.map(lock => [lock.held, lock.fencingToken]), [[true, 1], [true, 2], [true, 2]]);
    assert.deepStrictEqual(locks.map(lock => lock.listenerCount("lost")), [0, 0, 0]);
    await locks[0].release();
    assert(await isFree("c") && !await isFree("a"));
    await client.close();
});

test("they are acquired in the same order by all; a signal ends the wait", async () =>
{
    const held = await open().acquireLock("first");
    const client = open();
    const controller = new AbortController();
    const reason = new Error("enough");
    const waiting = assert.rejects(client.acquireLocks(["second", "first"], { waitMs: Infinity, signal: controller.signal }),
        error => error === reason && error.id === undefined);

    await waits(client);
    assert(await isFree("second"));
    controller.abort(reason);
    await waiting;
    await held.release();
    await assert.rejects(client.acquireLocks(["first"], { signal: controller.signal }), reason);
});

test("one is lost while another is waited for", async () =>
{
    const held = await open().acquireLock("z");
    const client = open({ heartbeatPeriodMs: 200 });
    const waiting = assert.rejects(client.acquireLocks(["y", "z"], { waitMs: Infinity }), { code: "LockLost", id: "y" });

    await waits(client);
    await support.documentClient().delete({ TableName: "locks", Key: { id: "y" } }).promise();
    await waiting;
    await held.release();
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
    const { compareIds } = require(`${support.PACKAGE}/lib/order.js`);
    const numbers = ["-1", "0", "1.5e-7", "1", "1.5", "1.5e+40", "10", "1e+21", "1000000000000000000001", "1e-8", "2"];
    const keys = [Buffer.from([0]), Buffer.from([255]), ...numbers.map(number => ({ number })), "", "a", "\uffff", "😀"];
    const ids = keys.flatMap(key => [[key, undefined], [key, "a"], [key, "b"]]);
    const header = fs.readFileSync(`${support.ROOT}/include/ddblock/lock.h`, "utf8");

    assert.deepStrictEqual([...ids].reverse().sort(compareIds), ids);
    assert.match(header, /^#define DDBLOCK_GROUP_MAX 50$/m);
});

test("what is refused", async () =>
{
    const client = open();

    for (const [ids, options, message] of [
        [[], {}, /1 to 50 ids/],
        ["ab", {}, /1 to 50 ids/],
        [Array.from({ length: 51 }, (_, i) => `${i}`), {}, /1 to 50 ids/],
        [["a", "b", { id: "a" }], {}, /asked for twice/],
        [["a", undefined], {}, /must be a string, a number or a Buffer/],
        [["a"], { oncePerMs: 1000 }, /for a single lock/],
        [["a"], { waitMs: -1 }, /waitMs must be/]
    ])
    {
        await assert.rejects(client.acquireLocks(ids, options), { code: "ValidationException", message });
    }
    for (const call of [options => client.acquireLocks(["a"], options), options => client.acquireLock("a", options)])
    {
        await assert.rejects(call({ signal: new AbortController() }), { name: "TypeError", message: /must be an AbortSignal/ });
    }
    assert.match(client.metrics, /^ddblock_acquisitions_total 0$/m);
});

support.mustEnd();
