/* types.ts - what a program in TypeScript may write, and what it may not: each line after a mark
 * that an error is expected must be one that the compiler refuses. */
import { promisify } from "util";

import { FailClosed, FailOpen, Lock, LockError, fileStore } from "ddblock";
import { DynamoDB } from "@aws-sdk/client-dynamodb";

const open = new FailOpen({
    dynamodb: { region: "us-east-1", credentials: async () => ({ accessKeyId: "a", secretAccessKey: "b" }) },
    lockTable: "locks",
    partitionKey: "id",
    leaseDurationMs: 1e4
});
const closed: FailClosed = FailClosed({
    dynamodb: new DynamoDB({}),
    lockTable: "locks",
    partitionKey: "id",
    acquirePeriodMs: 1e3
});

open.acquireLock("a", (error, lock) =>
{
    if (error)
    {
        const code: string = error.code;
        return console.log(code);
    }
    const token: number = lock.fencingToken;
    lock.on("error", (failure: LockError) => console.log(failure.status, token));
    lock.release(failure => console.log(failure?.message));
});

new FailOpen({ store: fileStore("locks"), leaseDurationMs: 1e4, maximumDurationMs: 6e4, errorOnHeartbeatFailure: false })
    .acquireLock("a", (_, lock) => lock.on("lockExpired", expiry =>
    {
        console.log(expiry.partitionID, expiry.sortID, expiry.elapsedMs - expiry.maximumDurationMs);
        // @ts-expect-error: this event has no error
        console.log(expiry.message);
    }));

async function work(): Promise<void>
{
    const lock: Lock = await closed.acquireLock({ id: 1n, sort: Buffer.from("b") },
        { signal: AbortSignal.timeout(1000), waitMs: Infinity });
    lock.on("at-risk", error => console.log(error.message)).on("renewed", () => lock.touch());
    await lock.ensure(500);
    const left: number = lock.remainingMs;
    await lock.release();
    console.log(left, open.metrics.length);
    await open.close();

    const acquire = promisify(closed.acquireLock.bind(closed));
    await acquire({ id: "a", sort: 1 });
    await (await open.acquireLock("a", { oncePerMs: 1000, atMostOnce: true })).releaseDone();
    const precise = await open.acquireLock("a", { data: "http://10.0.0.5" });
    precise.setData("");
    precise.on("lost", error => console.log(error.holder?.data?.length, error.holder?.heldSinceUnixMs?.toFixed(), error.id));
    const [first] = await open.acquireLocks(["a", { id: "b" }],
        { waitMs: 1000, limit: 2, exclusive: true, fair: false });
    await first?.release();
    const { held, owner, data, writtenUnixMs } = await closed.showLock({ id: 1n, sort: "b" }, { timeoutMs: 500 });
    console.log(held, owner.length, data?.length, new Date(writtenUnixMs ?? 0));
    await using scoped = await open.acquireLock("a");
    await using several = await open.acquireLocks(["b", "c"], { hardTimeoutMs: 1000 });
    const token: number = await open.withLock("d", { waitMs: 0 }, async ({ signal, fencingToken }) =>
        signal.aborted ? several.length : fencingToken);
    await new DynamoDB({}).transactWriteItems({ TransactItems: [scoped.fence({ marshalled: true })] });
    // @ts-expect-error: the result is that of the work
    const text: string = await open.withLock("d", () => token);
    const local = new FailOpen({ store: fileStore("locks"), leaseDurationMs: 1e4 });
    for (const info of await local.listLocks({ prefix: "a", timeoutMs: 500 }))
    {
        await local.breakLock(info.id, info);
    }
    await open.createTable({ ifNotExists: true, partitionType: "N" });
    // @ts-expect-error: a path is not a store
    new FailOpen({ store: "locks", leaseDurationMs: 1e4 });
    // @ts-expect-error: how much is needed must be said
    await precise.ensure();
    // @ts-expect-error: a step is no text
    const next: string = precise.remainingMs;
    // @ts-expect-error: a property that the error of an event has not
    precise.on("lost", error => console.log(error.reason, next));
    // @ts-expect-error: no id
    await open.acquireLock(true);
    // @ts-expect-error: data is text
    precise.setData({ address: "10.0.0.5" });
    // @ts-expect-error: a lock that fails closed has no token
    const shown: number = (await open.showLock("a")).fencingToken;
    // @ts-expect-error: several ids are an array
    await open.acquireLocks("a", "b", shown);
    // @ts-expect-error: one lock keeps what is done
    await open.acquireLocks(["a", "b"], { oncePerMs: 1000 });
    // @ts-expect-error: a signal is an AbortSignal
    await open.acquireLock("a", { signal: 5 });
}

// @ts-expect-error: a lease is needed
FailOpen({ dynamodb: {}, lockTable: "locks", partitionKey: "id" });
// @ts-expect-error: a region is a string
FailOpen({ dynamodb: { region: 5 }, lockTable: "locks", partitionKey: "id", leaseDurationMs: 1e4 });
// @ts-expect-error: an option of the other kind
FailClosed({ dynamodb: {}, lockTable: "l", partitionKey: "id", acquirePeriodMs: 1, leaseDurationMs: 1 });
// @ts-expect-error: locks are made by acquireLock
new Lock();

void work();
