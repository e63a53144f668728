/* scenarios_test.js - when a lock of the program's own client is lost, and when it must be kept, on virtual time. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const { Clock } = require("./clock.js");
const { loadPackage } = require("./package.js");

const LEASE_MS = 6000;
const PERIOD_MS = 2000;
const THROWN = { message: "the SDK client is closed" };
const TOLERANT = { errorOnHeartbeatFailure: false };

const host = { clock: new Clock(), random: () => 0.5 };
const { FailClosed, FailOpen, Lock } = loadPackage(host);

/* A client on a new clock. Its table is a mock, in which only the lock "busy" is held. */
class Scenario
{
    clock = new Clock();
    puts = [];
    losses = []; /* the times of the "lost" events */
    replyMs = 5; /* how long a put takes */
    failure; /* the error that a put gets */
    isClosed = false; /* a put throws */

    /** @param {object} [options] of the client */
    constructor(options)
    {
        const dynamodb = {
            get: ({ Key }, done) => done(null, Key.id === "busy" ? { Item: { fencingToken: 1, leaseDurationMs: 600000 } } : {}),
            put: (request, done) =>
            {
                assert(!this.isClosed, THROWN.message);
                this.puts.push(request);
                this.clock.setTimeout(() => done(this.failure), this.replyMs);
            },
            delete: assert.fail
        };

        host.clock = this.clock;
        this.client = new FailOpen({
            dynamodb, lockTable: "locks", partitionKey: "id", leaseDurationMs: LEASE_MS, heartbeatPeriodMs: PERIOD_MS, ...options
        });
    }

    /** @param {object} [options] of the acquisition */
    async acquire(options = {})
    {
        const acquiring = this.client.acquireLock("a", options);

        await this.clock.pass(this.replyMs);
        return acquiring;
    }

    /** @param {import("events").EventEmitter} lock */
    listenTo(lock)
    {
        return lock.on("lost", () => this.losses.push(this.clock.nowMs));
    }

    /** Lets the table answer promptly again, and checks that the lock is still held much later.
     * @param {{ held: boolean }} lock */
    async assertKept(lock)
    {
        this.replyMs = 5;
        this.failure = undefined;
        await this.clock.pass(3 * LEASE_MS);
        assert.deepStrictEqual(this.losses, []);
        assert(lock.held);
    }
}

test("withLock starts no work if the reply comes after the lease, and releases the lock", async () =>
{
    const s = new Scenario();

    s.replyMs = LEASE_MS + 1;
    const working = s.client.withLock("a", () => assert.fail("the work has started"));

    await Promise.all([assert.rejects(working, { code: "LockLost", id: "a" }), s.clock.pass(3 * LEASE_MS)]);
    assert.deepStrictEqual(s.puts.map(put => put.Item.leaseDurationMs), [LEASE_MS, 1]);
});

test("acquireLock yields a lock whose lease is shorter than a put", async () =>
{
    const s = new Scenario({ leaseDurationMs: 2, heartbeatPeriodMs: 0 });

    assert.strictEqual((await s.acquire({ waitMs: 3000 })).fencingToken, 1);
    assert.strictEqual(s.puts.length, 1);
});

test("a listener hears of a hanging heartbeat when the lease ends, and so does ensure", async () =>
{
    const s = new Scenario();
    const lock = s.listenTo(await s.acquire());

    s.replyMs = Infinity;
    await s.clock.pass(LEASE_MS - 100);
    assert.deepStrictEqual(s.losses, []);
    const ensuring = assert.rejects(lock.ensure(1000), { code: "LockLost" });

    await s.clock.pass(100);
    assert.strictEqual(s.losses.length, 1);
    assert(s.losses[0] <= LEASE_MS);
    await ensuring;
});

test("a reply after the loss does not revive the lock, but its guid serves the release", async () =>
{
    const s = new Scenario();
    const lock = s.listenTo(await s.acquire());

    s.replyMs = LEASE_MS - 1000;
    await s.clock.pass(3 * LEASE_MS);
    assert.deepStrictEqual([s.losses.length, s.puts.length, lock.remainingMs], [1, 2, 0]);
    await Promise.all([lock.release(), s.clock.pass(s.replyMs)]);
    assert.strictEqual(s.puts[2].ExpressionAttributeValues[":guid"], s.puts[1].Item.guid);
});

for (const succeeds of [true, false])
{
    test(`a heartbeat that ${succeeds ? "succeeds" : "fails"} after the loss and the release leaves the lock free`, async () =>
    {
        const s = new Scenario();
        const lock = s.listenTo(await s.acquire());

        s.replyMs = 2 * LEASE_MS;
        await s.clock.pass(LEASE_MS);
        s.replyMs = 5;
        await Promise.all([lock.release(), s.clock.pass(s.replyMs)]);
        s.failure = succeeds ? undefined : new Error("refused");
        await s.clock.pass(3 * LEASE_MS);
        const [, heartbeat, , ...later] = s.puts;

        assert.deepStrictEqual(later.map(put => [put.Item.leaseDurationMs, put.ExpressionAttributeValues[":guid"]]),
            succeeds ? [[1, heartbeat.Item.guid]] : []);
    });
}

test("that heartbeat crashes no program that has closed its client after the release", async () =>
{
    const s = new Scenario();
    const lock = s.listenTo(await s.acquire());

    s.replyMs = 2 * LEASE_MS;
    await s.clock.pass(LEASE_MS);
    s.replyMs = 5;
    await Promise.all([lock.release(), s.clock.pass(s.replyMs)]);
    s.isClosed = true;
    await assert.doesNotReject(s.clock.pass(3 * LEASE_MS));
});

test("acquireLocks fails if a heartbeat of its first lock hangs", async () =>
{
    const s = new Scenario();
    let failure;

    s.client.acquireLocks(["a", "busy"], { waitMs: Infinity }).catch(error => (failure = error));
    s.replyMs = Infinity;
    await s.clock.pass(PERIOD_MS + 100);
    s.replyMs = 5;
    await s.clock.pass(LEASE_MS);
    assert.deepStrictEqual([failure?.code, failure?.id], ["LockLost", "a"]);
});

for (const hadListener of [false, true])
{
    test(`a late heartbeat keeps a lock that ${hadListener ? "no longer has a" : "has no"} listener`, async () =>
    {
        const s = new Scenario();
        const lock = await s.acquire();

        if (hadListener)
        {
            s.listenTo(lock);
        }
        s.replyMs = 2 * LEASE_MS;
        await s.clock.pass(PERIOD_MS);
        lock.removeAllListeners("lost");
        await s.assertKept(lock);
    });
}

for (const [when, startMs] of [["between heartbeats", PERIOD_MS / 2], ["during a heartbeat", PERIOD_MS]])
{
    test(`a lock survives an event loop that is blocked ${when}`, async () =>
    {
        const s = new Scenario();
        const lock = s.listenTo(await s.acquire());

        s.replyMs = 200;
        await s.clock.pass(startMs);
        s.clock.nowMs += 2 * LEASE_MS;
        await s.clock.pass(s.replyMs);
        await s.assertKept(lock);
    });
}

test("a lock that is made from another's _config survives a slow first heartbeat", async () =>
{
    const s = new Scenario({ heartbeatPeriodMs: 0 });
    const lock = s.listenTo(new Lock({ ...(await s.acquire())._config, heartbeatPeriodMs: 500 }));

    s.replyMs = 3000;
    await s.clock.pass(500);
    await s.assertKept(lock);
});

test("a lock survives if its watchdog is touched again within the lease", async () =>
{
    const s = new Scenario({ watchdogMs: 1500 });
    const lock = s.listenTo(await s.acquire());

    await s.clock.pass(LEASE_MS - 1000);
    assert.strictEqual(s.puts.length, 1);
    lock.touch();
    await s.clock.pass(PERIOD_MS);
    assert.deepStrictEqual(s.losses, []);
    assert(lock.held);
});

test("a lock whose heartbeats are withheld is lost when its lease ends", async () =>
{
    const s = new Scenario({ heartbeatPeriodMs: 2500, maxHoldMs: 1000 });

    s.listenTo(await s.acquire());
    await s.clock.pass(2 * LEASE_MS);
    assert.deepStrictEqual(s.losses, [LEASE_MS]);
});

for (const [when, startMs] of [["between heartbeats", PERIOD_MS / 2], ["during a heartbeat", PERIOD_MS + 100]])
{
    test(`a lease ends if the machine is suspended ${when}`, async t =>
    {
        const s = new Scenario();
        const lock = await s.acquire();
        const { signal } = lock;

        t.after(() => { host.wallAheadMs = 0; });
        s.replyMs = 200;
        await s.clock.pass(startMs);
        host.wallAheadMs = LEASE_MS;
        assert.deepStrictEqual([lock.held, lock.remainingMs], [false, 0]);
        await s.clock.pass(1000);
        assert.deepStrictEqual([lock.held, signal.aborted], [false, true]);
    });
}

test("a wall clock that is set back does not prolong a lease", async t =>
{
    const s = new Scenario({ heartbeatPeriodMs: 0 });
    const lock = await s.acquire();

    t.after(() => { host.wallAheadMs = 0; });
    host.wallAheadMs = -LEASE_MS;
    await s.clock.pass(1000);
    assert.strictEqual(lock.remainingMs, LEASE_MS - 1005);
});

test("a tolerant lock leaves time to stop in an outage", async () =>
{
    const s = new Scenario({ ...TOLERANT, heartbeatPeriodMs: LEASE_MS / 2 });

    s.listenTo(await s.acquire());
    s.failure = { code: "InternalServerError", statusCode: 500 };
    await s.clock.pass(LEASE_MS - 2000);
    assert.strictEqual(s.losses.length, 1);
});

test("a tolerant lock outlasts ten lost replies", async () =>
{
    const s = new Scenario({ ...TOLERANT, leaseDurationMs: 60000 });
    const lock = s.listenTo(await s.acquire());

    s.failure = { code: "ECONNRESET" };
    await s.clock.pass(10.5 * PERIOD_MS);
    await s.assertKept(lock);
    /* Each heartbeat was applied, so the next one must expect its guid. */
    assert.deepStrictEqual(s.puts.slice(1).map(put => put.ExpressionAttributeValues[":guid"]),
        s.puts.slice(0, -1).map(put => put.Item.guid));
});

for (const [heartbeatPeriodMs, replyMs] of [[100, 1], [30, 60]])
{
    test(`a lease of 100 ms is not lost with a period of ${heartbeatPeriodMs} ms and replies after ${replyMs} ms`, async () =>
    {
        const s = new Scenario({ leaseDurationMs: 100, heartbeatPeriodMs });

        s.replyMs = replyMs;
        s.listenTo(await s.acquire());
        await s.clock.pass(3000);
        assert.deepStrictEqual(s.losses, []);
    });
}

const BUSY = { code: "ConditionalCheckFailedException" };
const THROTTLED = { code: "ProvisionedThroughputExceededException" };

/** Waits for a busy fail-closed lock. Returns the times of the attempts, and the code and time of the failure.
 * @param {object} options of the call @param {number} acquirePeriodMs
 * @param {{ laterPuts?: object, readsUntilMs?: number }} table gives the error of all puts but the first, and the time from
 * which reads fail */
async function waitForBusy(options, acquirePeriodMs, { laterPuts = BUSY, readsUntilMs = Infinity })
{
    const clock = host.clock = new Clock();
    const seen = { times: [] };
    const dynamodb = {
        get: (_, done) => (clock.nowMs < readsUntilMs ? done(null, { Item: {} }) : done(THROTTLED)),
        put: (_, done) => done(seen.times.push(clock.nowMs) === 1 ? BUSY : laterPuts),
        delete: assert.fail
    };

    new FailClosed({ dynamodb, lockTable: "locks", partitionKey: "id", acquirePeriodMs })
        .acquireLock("a", options, ({ code }) => Object.assign(seen, { code, endMs: clock.nowMs }));
    await clock.pass(100000);
    return seen;
}

/* Each row has the options of the call, the client's period, the table's faults, the times of the attempts, and the time
 * of the refusal. */
for (const [options, acquirePeriodMs, table, times, endMs] of [
    [{ waitMs: 400 }, 500, {}, [0, 300], 400],
    [{ waitMs: 400 }, 400, {}, [0, 300], 400],
    [{ waitMs: 1000 }, 400, {}, [0, 400, 800, 950], 1000],
    [{ waitMs: 4000 }, 60000, {}, [0], 4000],
    [{ waitMs: 4000 }, 60000, { readsUntilMs: 0 }, [0, 3000], 4000],
    [{ waitMs: 4000 }, 60000, { readsUntilMs: 300, laterPuts: THROTTLED }, [0, 3000], 4000],
    [{ waitMs: 400 }, 500, { laterPuts: THROTTLED }, [0, 300], 400],
    [{ waitMs: 40 }, 500, { laterPuts: { code: "TransactionConflictException", statusCode: 400 } }, [0, 30], 40],
    [{ waitMs: 0 }, 400, {}, [0], 0],
    [{}, 400, {}, [0, 400], 400]
])
{
    test(`a fail-closed wait with ${JSON.stringify({ ...options, acquirePeriodMs, ...table })} tries at ${times}`, async () =>
    {
        assert.deepStrictEqual(await waitForBusy(options, acquirePeriodMs, table), { times, code: "FailedToAcquireLock", endMs });
    });
}

test("a fail-closed wait ends with the error of an attempt that is not its last", async () =>
{
    assert.deepStrictEqual(await waitForBusy({ waitMs: 1000 }, 400, { laterPuts: THROTTLED }),
        { times: [0, 400], code: THROTTLED.code, endMs: 400 });
});

test("a fail-closed lock from new Lock is held, and ensure sends nothing", async () =>
{
    const dynamodb = { get: assert.fail, put: assert.fail, delete: (_, done) => done() };
    const lock = new Lock({ dynamodb, lockTable: "locks", partitionKey: "id", partitionID: "a", guid: Buffer.alloc(64), type: FailClosed });

    await lock.ensure(1000);
    assert.deepStrictEqual([lock.held, lock.remainingMs, lock.signal.aborted], [true, Infinity, false]);
    await lock.release();
    assert.deepStrictEqual([lock.held, lock.remainingMs], [false, 0]);
});

/* Each of these makes the client's put throw at another point. */
const THROWS = {
    async "in acquireLock"(s)
    {
        s.isClosed = true;
        assert.throws(() => s.client.acquireLock("a", () => assert.fail("the exception replaces the callback")), THROWN);
    },
    async "in a takeover"(s)
    {
        s.isClosed = true;
        s.client.acquireLock("busy", () => {});
        await assert.rejects(s.clock.pass(600000), THROWN);
    },
    async "in a heartbeat"(s)
    {
        await s.acquire();
        s.isClosed = true;
        await assert.rejects(s.clock.pass(PERIOD_MS), THROWN);
    },
    async "in the release of a cancelled wait"(s)
    {
        const stop = new AbortController();

        s.client.acquireLock("a", { signal: stop.signal }, () => {});
        stop.abort();
        s.isClosed = true;
        await assert.rejects(s.clock.pass(s.replyMs), THROWN);
    },
    async "in a release that is repeated after a conflict"(s)
    {
        const lock = await s.acquire();

        s.failure = { code: "TransactionConflictException", statusCode: 400 };
        lock.release(() => {});
        s.isClosed = true;
        await assert.rejects(s.clock.pass(PERIOD_MS), THROWN);
    },
    async "in close() itself"(s)
    {
        await s.acquire();
        s.isClosed = true;
    }
};

for (const [when, provoke] of Object.entries(THROWS))
{
    test(`close() resolves if the client has thrown ${when}`, async () =>
    {
        const s = new Scenario();

        await provoke(s);
        assert.strictEqual(await Promise.race([s.client.close(), s.clock.pass(LEASE_MS).then(() => "pending")]), undefined);
    });
}
