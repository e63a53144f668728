/* jobs.test.js - scheduled jobs. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const support = require("./support.js");
const { using } = require("./twins.js");
const { FailOpen, memoryStore } = require(support.PACKAGE);

const dynamodb = support.documentClient();
const OPEN = { dynamodb, lockTable: "locks", partitionKey: "id", leaseDurationMs: 20000 };

test.before(() => support.createTable("locks"));

test("releaseDone fails if it comes too late to mark a job's run", async () =>
{
    const after = async (options, first) =>
    {
        const client = new FailOpen({ store: memoryStore(), leaseDurationMs: 20000 });
        const lock = await client.acquireLock("report", options);

        await first(client, lock);
        await lock.releaseDone();
    };
    const unmarked = { code: "LockLost", message: /not marked as done/ };

    await assert.rejects(after({ onceSlot: 1 }, client => client.close()), unmarked);
    await assert.rejects(after({ onceSlot: 1 }, (_, lock) => lock.release()), unmarked);
    await after({ onceSlot: 1 }, (_, lock) => lock.releaseDone());
    await after({}, client => client.close());
});

test("work is done once in a period", async () =>
{
    const client = new FailOpen(OPEN);
    const once = { oncePerMs: 600000, waitMs: 0 };

    await (await client.acquireLock("report", once)).release(); /* which has failed */
    await (await client.acquireLock("report", once)).releaseDone();
    await assert.rejects(client.acquireLock("report", once), { code: "AlreadyDone", retryable: false });
    await (await client.acquireLock("report")).release();
    const slot = await client.acquireLock("slots", { onceSlot: 7, atMostOnce: true });
    await new Promise(resolve => slot.release(resolve));
    await assert.rejects(client.acquireLock("slots", { onceSlot: 6, atMostOnce: true }), { code: "AlreadyDone" });
});

test("the runs of a job are recorded", async () =>
{
    const client = new FailOpen(OPEN);
    const lock = await client.acquireLock("recorded", { everyMs: 60000 });

    assert.throws(() => lock.setResult("died"), /setResult takes one of/);
    lock.setResult("timeout", 7);
    await lock.release();
    await (await client.acquireLock("recorded", { again: true })).releaseDone();
    const { job } = await client.showLock("recorded");

    assert.deepStrictEqual(job.runs.map(run => [run.result, run.exitStatus, run.again]),
        [["succeeded", undefined, true], ["timeout", 7, false]]);
    assert.strictEqual(job.overdueUnixMs, job.successUnixMs + 75000);
});

test("each result is recorded under its own name", async () =>
{
    const client = new FailOpen(OPEN);

    for (const result of ["failed", "timeout", "stopped", "lost"])
    {
        await client.withLock("results", { everyMs: 60000 }, lock => lock.setResult(result));
        assert.strictEqual((await client.showLock("results")).job.runs[0].result, result);
    }
});

test("the end of \"await using\" or of the client does not mark a run as done", async () =>
{
    const client = new FailOpen(OPEN);

    await using(await client.acquireLock("unmarked", { onceSlot: 1 }), () => {});
    await using(client, () => client.acquireLock("unmarked", { onceSlot: 1 }));
    assert.deepStrictEqual((await new FailOpen(OPEN).showLock("unmarked")).job.runs.map(run => run.result), ["failed", "failed"]);
});

support.mustEnd();
