/* waiting_test.js - what a waiter of the program's own client makes of dead holders and of its client's own writes, on virtual
 * time. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const { Clock } = require("./clock.js");
const { START_UNIX_MS, loadPackage } = require("./package.js");

const LEASE_MS = 6000;
const REPLY_MS = 5;

const host = { clock: new Clock(), random: () => 0.5 };
const { FailClosed, FailOpen } = loadPackage(host);

/* A client on a new clock. Its table is a mock that applies every put, after putMs. */
class Scenario
{
    clock = new Clock();
    /** @type {Record<string, any>} */
    items = {};
    putMs = REPLY_MS;

    /** @param {number} [leaseDurationMs] @param {object} [options] */
    constructor(leaseDurationMs = LEASE_MS, options = {})
    {
        const dynamodb = this.dynamodb = {
            get: ({ Key }, done) => done(null, { Item: this.items[Key.id] }),
            put: ({ Item }, done) => this.clock.setTimeout(() =>
            {
                this.items[Item.id] = Item;
                done();
            }, this.putMs),
            delete: assert.fail
        };

        host.clock = this.clock;
        this.client = new FailOpen({ dynamodb, lockTable: "locks", partitionKey: "id", leaseDurationMs, owner: "us", ...options });
    }

    /** Without silentMs, the holder writes no timestamp.
     * @param {string} id @param {number} leaseDurationMs @param {number} [silentMs] */
    putHolder(id, leaseDurationMs, silentMs)
    {
        this.items[id] = {
            id, owner: "other", guid: Buffer.of(1), fencingToken: 7, leaseDurationMs,
            ...silentMs !== undefined && { lockAcquiredTimeUnixMs: START_UNIX_MS + this.clock.nowMs - silentMs }
        };
    }

    /** Resolves to the lock or the error that the call has after that time, or to undefined.
     * @param {Promise<any>} call @param {number} ms */
    async outcome(call, ms)
    {
        let outcome;

        void call.catch(error => error).then(result => { outcome = result; });
        await this.clock.pass(ms);
        return outcome;
    }

    /** @param {number} ms */
    tryOnce(ms)
    {
        return this.outcome(this.client.acquireLock("a", { waitMs: 0 }), ms);
    }
}

test("a lease of over a minute is waited for after two leases of silence", async () =>
{
    const scenario = new Scenario();
    const longMs = 65000;

    scenario.putHolder("a", longMs, longMs + 1000);
    assert.strictEqual((await scenario.tryOnce(10)).code, "FailedToAcquireLock");
    scenario.putHolder("a", longMs, 2 * longMs + 1000);
    assert.strictEqual((await scenario.tryOnce(longMs + 100)).fencingToken, 8);
});

test("a holder without a timestamp gets no extra wait, and the error says why", async () =>
{
    const scenario = new Scenario();

    scenario.putHolder("a", LEASE_MS);
    assert.match((await scenario.tryOnce(10)).originalError.message, /writes no timestamp/);
    scenario.putHolder("a", LEASE_MS, 0);
    assert.strictEqual((await scenario.tryOnce(10)).originalError, undefined);
});

test("after a refused takeover, a waiter watches for another lease, even if the item looks the same", async () =>
{
    const scenario = new Scenario();
    let tries = 0;

    scenario.putHolder("a", LEASE_MS);
    scenario.dynamodb.put = (_, done) => done({ code: "ConditionalCheckFailedException" }, tries++);
    await scenario.outcome(scenario.client.acquireLock("a", { waitMs: 2.5 * LEASE_MS }), 3 * LEASE_MS);
    assert.strictEqual(tries, 2);
});

test("a try gets the lock after its client's background release", async () =>
{
    const scenario = new Scenario();

    void (await scenario.tryOnce(10)).release();
    assert.strictEqual((await scenario.tryOnce(100)).fencingToken, 2);
});

test("a try is refused if others of its client keep getting the lock first", async () =>
{
    const scenario = new Scenario();
    const { dynamodb } = scenario;
    const { put } = dynamodb;
    const first = await scenario.tryOnce(10);
    let tries = 0;

    /* Before each of the try's writes arrives, another call has taken the lock, and has begun to release it. */
    dynamodb.put = (request, done) =>
    {
        if (request.Item.leaseDurationMs === 1)
        {
            put(request, done);
            return;
        }
        const { put: overtaken } = dynamodb;

        tries++;
        dynamodb.put = put;
        void scenario.client.acquireLock("a").then(other =>
        {
            dynamodb.put = overtaken;
            void other.release();
            done(Object.assign(new Error("refused"), { code: "ConditionalCheckFailedException" }));
        });
    };
    void first.release();
    assert.strictEqual((await scenario.tryOnce(100))?.status, "NOT_ACQUIRED");
    assert.strictEqual(tries, 1);
});

test("a try waits until a release has had no reply for 5 s, and then reports what it reads", async () =>
{
    const scenario = new Scenario(60000);
    const lock = await scenario.tryOnce(10);

    scenario.putMs = 50000;
    void lock.release();
    const trying = scenario.client.acquireLock("a", { waitMs: 0 });

    assert.strictEqual(await scenario.outcome(trying, 4900), undefined);
    assert.strictEqual((await scenario.outcome(trying, 200)).status, "NOT_ACQUIRED");
});

test("a try that has waited 5 s for a write and the release that undoes it reports the outage", async () =>
{
    const scenario = new Scenario(60000);

    scenario.putMs = 4000;
    await scenario.outcome(scenario.client.acquireLock("a", { hardTimeoutMs: 500 }), 1000);
    scenario.dynamodb.put = ({ Item }, done) => Item.leaseDurationMs === 1 || done({ code: "ConditionalCheckFailedException" });
    assert.strictEqual((await scenario.tryOnce(5100)).status, "UNAVAILABLE");
});

test("a try waits for the release that undoes a write, however late that write's reply was", async () =>
{
    const scenario = new Scenario(60000);

    scenario.putMs = 20000;
    assert.strictEqual((await scenario.outcome(scenario.client.acquireLock("a", { hardTimeoutMs: 500 }), 1000)).status, "UNAVAILABLE");
    scenario.putHolder("a", 60000, 0);
    await scenario.tryOnce(6000);
    await scenario.tryOnce(10);
    scenario.putMs = 1000;
    await scenario.clock.pass(13500);
    assert.strictEqual((await scenario.tryOnce(2000)).fencingToken, 2);
});

test("a try waits only for the writes of its own lock", async () =>
{
    const scenario = new Scenario();
    const { dynamodb } = scenario;
    const client = new FailClosed({ dynamodb, lockTable: "locks", partitionKey: "id", sortKey: "sort", acquirePeriodMs: 1000 });
    const statusOf = async (id, sort) => (await scenario.outcome(client.acquireLock({ id, sort }, { waitMs: 0 }), 100))?.status;

    dynamodb.put = () => {};
    void client.acquireLock({ id: Buffer.of(254), sort: 1 });
    await scenario.clock.pass(10);
    dynamodb.put = (_, done) => done(Object.assign(new Error("refused"), { code: "ConditionalCheckFailedException" }));
    assert.strictEqual(await statusOf(Buffer.of(255), 1), "NOT_ACQUIRED");
    assert.strictEqual(await statusOf(Buffer.of(254), 2), "NOT_ACQUIRED");
    assert.strictEqual(await statusOf(Buffer.of(254), 1), undefined);
});

test("a lock that was given back is taken at once, and a release ends that", async () =>
{
    const scenario = new Scenario();

    scenario.putHolder("a", 2);
    const lock = await scenario.outcome(scenario.client.acquireLock("a", { waitMs: 0, takeOverWaitMs: 0 }), 10);

    await scenario.outcome(lock.release(), 10);
    assert.strictEqual(scenario.items.a.leaseDurationMs, 1);
});

test("a group that fails gives back only what it has taken over", async () =>
{
    const scenario = new Scenario();

    scenario.putHolder("a", 1000, 5000);
    scenario.putHolder("b", 2);
    scenario.putHolder("c", 1);
    scenario.putHolder("d", 60000, 0);
    assert.strictEqual((await scenario.outcome(scenario.client.acquireLocks([..."abcd"], { waitMs: 0 }), 2000)).id, "d");
    assert.deepStrictEqual([..."abc"].map(id => [scenario.items[id].fencingToken, scenario.items[id].leaseDurationMs]),
        [[8, 2], [8, 2], [8, 1]]);
});

test("a group that has reached the program releases its takeover as usual", async () =>
{
    const scenario = new Scenario();

    scenario.putHolder("a", 2);
    await scenario.outcome(scenario.client.acquireLocks(["a"]), 100);
    await scenario.outcome(scenario.client.close(), 100);
    assert.deepStrictEqual([scenario.items.a.fencingToken, scenario.items.a.leaseDurationMs], [8, 1]);
});

test("close() gives back what a waiting group has taken over", async () =>
{
    const scenario = new Scenario();

    scenario.putHolder("a", 2);
    scenario.putHolder("b", 60000, 0);
    await scenario.outcome(scenario.client.acquireLocks(["a", "b"], { waitMs: 30000 }), 100);
    await scenario.outcome(scenario.client.close(), 100);
    assert.deepStrictEqual([scenario.items.a.fencingToken, scenario.items.a.leaseDurationMs], [8, 2]);
});

for (const [call, ...parameters] of [["withLock", "a", assert.fail], ["acquireLocks", ["a"]]])
{
    test(`${call} gives a takeover back if close() comes just after the reply`, async () =>
    {
        const scenario = new Scenario(LEASE_MS, { heartbeatPeriodMs: 0 });
        const { put } = scenario.dynamodb;

        scenario.putHolder("a", 2);
        scenario.dynamodb.put = (request, done) => put(request, () =>
        {
            done();
            void scenario.client.close();
        });
        assert.strictEqual((await scenario.outcome(scenario.client[call](...parameters), 100)).code, "LockLost");
        assert.deepStrictEqual([scenario.items.a.fencingToken, scenario.items.a.leaseDurationMs], [8, 2]);
    });
}

test("a takeover whose reply comes after the hard timeout is given back", async () =>
{
    const scenario = new Scenario();

    scenario.putHolder("a", 2);
    scenario.putMs = 800;
    assert.strictEqual((await scenario.outcome(scenario.client.acquireLock("a", { hardTimeoutMs: 500 }), 3000)).status, "UNAVAILABLE");
    assert.deepStrictEqual([scenario.items.a.fencingToken, scenario.items.a.leaseDurationMs], [8, 2]);
});

test("a lease of 2 ms becomes 3 ms", async () =>
{
    const scenario = new Scenario(2);

    await scenario.tryOnce(10);
    assert.strictEqual(scenario.items.a.leaseDurationMs, 3);
});
