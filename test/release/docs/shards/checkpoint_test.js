/* checkpoint_test.js - the work of examples/shards applies each record exactly once, whatever happens to the workers. */
"use strict";

const assert = require("assert");
const { test } = require("node:test");
const { setTimeout: sleep } = require("timers/promises");

const { assertPromise } = require("../../../support/promise");
const { start } = require("../../../support/tool");
const { EXAMPLE, Fleet, NEEDS_EMULATOR } = require("../../../docs/shards/fleet");

const SHARDS = 4;
const LEASE_MS = 3000;

/* Records whose amounts are the powers of three. A balance's digits in base 3 then say how often each was applied. */
class Streams
{
    /** @param {Fleet} fleet */
    constructor(fleet)
    {
        this.fleet = fleet;
        this.count = 0;
    }

    put(id, amount)
    {
        return this.fleet.sendDirectly("PutItem", { TableName: this.fleet.table, Item: { id: { S: id }, amount } });
    }

    /** Adds this many records to each shard. */
    async add(count)
    {
        for (const end = this.count + count; this.count < end; this.count++)
        {
            for (let shard = 0; shard < SHARDS; shard++)
            {
                await this.put(`record#${shard}#${this.count}`, { N: String(3 ** this.count) });
            }
        }
    }

    /** Waits until the shard has applied all records, and checks its balance at every look. */
    async awaitShard(shard)
    {
        const request = { TableName: this.fleet.table, Key: { id: { S: `checkpoint#${shard}` } }, ConsistentRead: true };
        let applied = 0;

        await this.fleet.until(`record ${this.count} of shard ${shard}`, async () =>
        {
            const { Item: item } = await this.fleet.sendDirectly("GetItem", request);
            const times = item === undefined ? "" : Number(item.balance.N).toString(3);

            applied = Number(item?.applied.N ?? 0);
            assertPromise(times === "1".repeat(applied), `shard ${shard} has applied its ${applied} records ${times} times`);
            return applied >= this.count;
        });
        assertPromise(applied === this.count, `shard ${shard} has applied ${applied} of ${this.count} records`);
    }

    async awaitAll()
    {
        for (let shard = 0; shard < SHARDS; shard++)
        {
            await this.awaitShard(shard);
        }
    }
}

/** Keeps back the next commit of a shard, with all its repeats. Resolves to a function that sends it to the table.
 * @param {Fleet} fleet @param {number} shard */
function catchCommit(fleet, shard)
{
    return new Promise(resolve =>
    {
        let token = null;

        fleet.intercept = (operation, parameters, send) =>
        {
            if (operation === "TransactWriteItems" && parameters.TransactItems[0].Update.Key.id.S === `checkpoint#${shard}`)
            {
                token ??= parameters.ClientRequestToken;
            }
            if (token === null || parameters.ClientRequestToken !== token)
            {
                return undefined;
            }
            resolve(() => send(parameters));
            return sleep(20000, null, { ref: false });
        };
    });
}

/** @param {Fleet} fleet @param {number} shard */
function holderOf(fleet, shard)
{
    const tokenOf = worker => Number([...worker.log.matchAll(`working on shard ${shard} with token (\\d+)`)].at(-1)?.[1] ?? 0);

    return fleet.workers.reduce((newest, worker) => tokenOf(worker) > tokenOf(newest) ? worker : newest);
}

test("no record is lost or applied twice when workers are killed or suspended in a commit", NEEDS_EMULATOR, async t =>
{
    const fleet = await Fleet.create(t, SHARDS, LEASE_MS);
    const streams = new Streams(fleet);

    for (let count = 0; count < 3; count++)
    {
        fleet.join({ program: EXAMPLE });
    }
    await streams.add(4);
    await streams.awaitAll();
    await fleet.until("work for each worker", () => fleet.workers.every(worker => worker.log.includes("working on")));

    /* The table applies a dead worker's commit. */
    let caught = catchCommit(fleet, 0);

    await streams.add(3);
    let deliver = await caught;

    await fleet.end(holderOf(fleet, 0), "SIGKILL");
    await deliver();
    await streams.awaitAll();

    /* A suspended worker's commit comes when the shard has a new holder. */
    caught = catchCommit(fleet, 1);
    await streams.add(3);
    deliver = await caught;
    const suspended = holderOf(fleet, 1);

    suspended.kill("SIGSTOP");
    await fleet.until("a new holder", () => holderOf(fleet, 1) !== suspended);
    await streams.awaitAll();
    const reasons = JSON.parse((await deliver()).body).CancellationReasons;

    assertPromise(reasons?.[1]?.Code === "ConditionalCheckFailed", "the fence of a late commit was not refused");
    fleet.intercept = null;
    suspended.kill("SIGCONT");
    await streams.add(3);
    await streams.awaitAll();
    await fleet.finish();
});

test("a commit in doubt counts once, even if it is applied after the checkpoint was loaded again", NEEDS_EMULATOR, async t =>
{
    const fleet = await Fleet.create(t, SHARDS, 2 * LEASE_MS);
    const streams = new Streams(fleet);
    const worker = fleet.join({ program: EXAMPLE });
    const caught = catchCommit(fleet, 2);

    await streams.add(2);
    const deliver = await caught;

    await streams.awaitAll();
    assert.match(worker.log, /shard 2, at record 0: TransactWriteItems may have been applied/);
    await deliver();
    await streams.awaitAll();
    await fleet.finish();
});

test("a bad record stops only its shard, and a missing table of data ends the worker", NEEDS_EMULATOR, async t =>
{
    const fleet = await Fleet.create(t, SHARDS, LEASE_MS);
    const streams = new Streams(fleet);
    const { status, output } = await start(EXAMPLE, [fleet.table, "no-such-table", "4", "3000"], { env: fleet.env }).ended;

    assert.match(output, /a table in the request is missing/);
    assert.strictEqual(status, 1);

    await streams.add(2);
    await streams.put("record#0#1", { S: "three" });
    const worker = fleet.join({ program: EXAMPLE });

    await fleet.until("a report", () => worker.log.includes("shard 0, at record 1: "));
    await streams.awaitShard(1);
    await streams.put("record#0#1", { N: "3" });
    await streams.awaitAll();
    await fleet.finish();
});
