/* exclusive.test.js - readers and a writer. */
"use strict";

const assert = require("assert");
const { once } = require("events");
const test = require("node:test");

const support = require("./support.js");
const { FailOpen } = require(support.PACKAGE);

const READ = { limit: 3, waitMs: 0 };
const WRITE = { ...READ, exclusive: true };

function open(t)
{
    const client = new FailOpen({
        dynamodb: support.documentClient(), lockTable: "locks", partitionKey: "id", leaseDurationMs: 60000,
        heartbeatPeriodMs: 3000 /* Breaking a lock takes two requests between heartbeats. */
    });

    t.after(() => client.close());
    return client;
}

async function heldSlots(client, id)
{
    const slots = await Promise.all([id, `${id}/2`, `${id}/3`].map(slot => client.showLock(slot)));

    return slots.filter(slot => slot.held).length;
}

test.before(() => support.createTable("locks"));

test("a writer has no single fence", async t =>
{
    await open(t).withLock("fenced", WRITE, lock => assert.throws(() => lock.fence(), { status: "INVALID", message: /use commit/ }));
});

test("a writer waits for the readers, and has a token for each slot", async t =>
{
    const client = open(t);
    const reader = await client.acquireLock("a", READ);
    const { slot, fencingToken } = reader;

    await assert.rejects(client.acquireLock("a", WRITE), { status: "NOT_ACQUIRED" });
    const waiting = client.acquireLock("a", { ...WRITE, waitMs: Infinity });
    await reader.release();
    const writer = await waiting;

    await assert.rejects(client.acquireLock("a", READ), { status: "NOT_ACQUIRED" });
    assert.strictEqual(reader.slotTokens, undefined);
    assert.strictEqual(writer.slotTokens.length, 3);
    assert.strictEqual(writer.slotTokens[0], writer.fencingToken);
    assert.ok(writer.slotTokens[slot - 1] > fencingToken);
    await writer.release();
    assert.strictEqual(await heldSlots(client, "a"), 0);
    await assert.rejects(client.acquireLock("a", { exclusive: true }), /exclusive needs the limit/);
});

test("the end of a process leaves all slots to expire, like any other lock", async t =>
{
    const { code } = await support.run(`
        const support = require(process.env.SUPPORT);
        const { FailOpen } = require(support.PACKAGE);

        new FailOpen({
            dynamodb: support.documentClient(), lockTable: "locks", partitionKey: "id", leaseDurationMs: 60000
        }).acquireLock("exit", ${JSON.stringify(WRITE)}).then(() => process.exit(3));`);

    assert.strictEqual(code, 3);
    assert.strictEqual(await heldSlots(open(t), "exit"), 3);
});

test("an abort releases the slots that were taken", async t =>
{
    const client = open(t);
    const stop = new AbortController();

    await client.acquireLock("b/3");
    const waiting = client.acquireLock("b", { ...WRITE, waitMs: Infinity, signal: stop.signal });
    while (await heldSlots(client, "b") < 3)
    {
        await support.sleep(10);
    }
    stop.abort();
    await assert.rejects(waiting, { name: "AbortError" });
    while (await heldSlots(client, "b") > 1)
    {
        await support.sleep(10);
    }
});

test("the loss of one slot is the loss of the lock", async t =>
{
    const client = open(t);
    const writer = await client.acquireLock("c", WRITE);
    const lost = once(writer.signal, "abort");

    writer.on("error", () => {});
    while (await client.breakLock("c/2", await client.showLock("c/2")).then(() => false, () => true))
    {
        await support.sleep(10); /* a heartbeat came in between */
    }
    await lost;
    assert.match(writer.signal.reason.message, /slot 2/);
    assert.strictEqual(writer.held, false);
});
