/* hard_timeout_test.js - when a call with hardTimeoutMs ends through the program's own client, and which cause it names, on
 * virtual time. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const { Clock } = require("./clock.js");
const { loadPackage } = require("./package.js");

const HARD = { hardTimeoutMs: 1000 };
const LEASE_MS = 4000;
const REPLY_MS = 10;
const MAY_STAY_HELD = /may have acquired .*fail-closed lock/;

const host = { clock: new Clock(), random: () => 0.5 };
const { FailClosed, FailOpen } = loadPackage(host);

/* A table in which every request is applied at once. Only its reply takes time. */
class Table
{
    clock = host.clock = new Clock();
    items = new Map();
    sent = []; /* the methods that were called */
    /** @type {(method: string, id: string) => number} */
    replyMs = () => REPLY_MS;
    failure; /* replaces the reply to a put */

    /** @param {boolean} failsClosed @param {object} [options] of the client */
    constructor(failsClosed, options)
    {
        const dynamodb = {
            get: ({ Key: { id } }, done) => this.#reply("get", id, done, undefined, { Item: this.items.get(id) }),
            put: (put, done) => this.#reply("put", put.Item.id, done, this.#write(put.Item.id, put, put.Item) ?? this.failure),
            delete: (request, done) => this.#reply("delete", request.Key.id, done, this.#write(request.Key.id, request))
        };
        const config = { dynamodb, lockTable: "locks", partitionKey: "id", owner: "me", ...options };

        this.failsClosed = failsClosed;
        this.client = failsClosed ? new FailClosed({ acquirePeriodMs: 200, ...config })
            : new FailOpen({ leaseDurationMs: LEASE_MS, heartbeatPeriodMs: 0, ...config });
    }

    /** Returns an error if the condition fails.
     * @param {string} id @param {any} request @param {object} [item] */
    #write(id, request, item)
    {
        if (this.items.get(id)?.guid !== request.ExpressionAttributeValues?.[":guid"])
        {
            return { code: "ConditionalCheckFailedException" };
        }
        this.items.set(id, item);
        return undefined;
    }

    /** @param {string} method @param {string} id @param {Function} done @param {unknown} [error] @param {object} [data] */
    #reply(method, id, done, error, data)
    {
        this.sent.push(method);
        this.clock.setTimeout(() => done(error, data), this.replyMs(method, id));
    }

    /** @param {string} id @param {object} [more] */
    giveToAlice(id, more)
    {
        this.items.set(id, { id, owner: "alice", guid: Buffer.alloc(64), ...!this.failsClosed && { fencingToken: 1, leaseDurationMs: LEASE_MS }, ...more });
    }

    /** @param {string} id */
    isHeld(id)
    {
        return this.items.get(id) !== undefined && this.items.get(id).leaseDurationMs !== 1;
    }

    /** Lets ms pass, and returns the outcome of a call that has just begun, and how long it took.
     * @param {Promise<unknown>} call @param {number} ms @returns {Promise<{ status?: string, tookMs?: number, error?: any }>} */
    async outcomeOf(call, ms = 1000)
    {
        const startMs = this.clock.nowMs;
        const outcome = {};

        call.then(() => ({ status: "OK" }), error => ({ status: error.status, error }))
            .then(result => Object.assign(outcome, result, { tookMs: this.clock.nowMs - startMs }));
        await this.clock.pass(ms);
        return { ...outcome };
    }

    /** @param {object} options @param {number} [ms] */
    acquire(options = HARD, ms = undefined)
    {
        return this.outcomeOf(this.client.acquireLock("a", options), ms);
    }
}

for (const [kind, failsClosed] of [["fail-open", false], ["fail-closed", true]])
{
    test(`${kind}: a busy lock is refused a tenth early, at most by 250 ms, or when a shorter wait ends`, async () =>
    {
        for (const [options, expectedMs] of [[HARD, 900], [{ hardTimeoutMs: 3000 }, 2750], [{ ...HARD, waitMs: 500 }, 500],
            [{ ...HARD, waitMs: Infinity }, 900]])
        {
            const table = new Table(failsClosed, failsClosed ? { acquirePeriodMs: 1000 } : {});

            table.giveToAlice("a");
            const { status, tookMs, error } = await table.acquire(options, 3000);

            assert.deepStrictEqual([status, tookMs, error.holder?.owner], ["NOT_ACQUIRED", expectedMs, "alice"]);
        }
    });

    test(`${kind}: a late reply is an outage, also for the next calls, and then the lock is freed`, async () =>
    {
        const table = new Table(failsClosed);

        table.replyMs = () => (table.sent.at(-1) === "put" && table.sent.indexOf("put") === table.sent.length - 1 ? 3500 : REPLY_MS);
        const first = await table.acquire();

        assert.deepStrictEqual([first.status, first.tookMs, MAY_STAY_HELD.test(first.error.message)], ["UNAVAILABLE", 1000, failsClosed]);
        for (const options of [HARD, { ...HARD, waitMs: 0 }])
        {
            const { status, error } = await table.acquire(options);

            assert.strictEqual(status, "UNAVAILABLE");
            assert.match(error.message, /an earlier call of this client/);
        }
        assert.strictEqual((await table.acquire({ ...HARD, waitMs: 0 })).status, "OK");
    });

    test(`${kind}: after 5 s, a write without a reply does not explain a busy lock, but its reply is still undone`, async () =>
    {
        const table = new Table(failsClosed, failsClosed ? {} : { leaseDurationMs: 60000 });
        const once = { ...HARD, waitMs: 0 };

        table.replyMs = method => (method === "get" ? REPLY_MS : 20000);
        assert.strictEqual((await table.acquire(HARD, 3000)).status, "UNAVAILABLE");
        table.replyMs = () => REPLY_MS;
        assert.strictEqual((await table.acquire(once)).status, "UNAVAILABLE");
        const { status, tookMs } = await table.acquire({ hardTimeoutMs: 9000, waitMs: 0 }, 9000);

        assert.deepStrictEqual([status, Math.round(tookMs / 1000)], ["NOT_ACQUIRED", 1]);
        assert.deepStrictEqual([(await table.acquire(once)).status, table.isHeld("a")], ["NOT_ACQUIRED", true]);
        await table.clock.pass(7000);
        assert.deepStrictEqual([table.isHeld("a"), table.clock.hasTimers], [false, false]);
    });

    test(`${kind}: concurrent calls say that a lock is busy if it is`, async () =>
    {
        for (const [isFree, waitMs] of [[true, 0], [true, undefined], [false, 0], [false, undefined]])
        {
            const table = new Table(failsClosed);

            if (!isFree)
            {
                table.giveToAlice("a");
            }
            const calls = [1, 2, 3].map(() => table.client.acquireLock("a", { ...HARD, waitMs }).then(() => "OK", error => error.status));

            await table.clock.pass(1000);
            assert.deepStrictEqual(await Promise.all(calls), [isFree ? "OK" : "NOT_ACQUIRED", "NOT_ACQUIRED", "NOT_ACQUIRED"]);
        }
    });

    test(`${kind}: a group has one hard timeout, and does not wait for its releases`, async () =>
    {
        const table = new Table(failsClosed);

        table.giveToAlice("b");
        table.replyMs = (_, id) => (id === "b" ? REPLY_MS : table.clock.nowMs < 500 ? 200 : 5000);
        const { status, tookMs, error } = await table.outcomeOf(table.client.acquireLocks(["a", "b"], HARD));

        assert.deepStrictEqual([status, tookMs, error.id, table.isHeld("a")], ["NOT_ACQUIRED", 1000, "b", false]);
        assert.strictEqual(/may stay held until they are broken: 'a'/.test(error.message), failsClosed);
        await table.clock.pass(5000); /* Otherwise the package would warn of the release when this process exits. */
    });

    test(`${kind}: a signal or close() ends the call by its hard timeout, although a write hangs`, async () =>
    {
        for (const closes of [false, true])
        {
            const table = new Table(failsClosed);
            const stop = new AbortController();

            table.replyMs = method => (method === "get" ? REPLY_MS : 2000);
            table.clock.setTimeout(() => (closes ? table.client.close() : stop.abort({ status: "mine" })), 100);
            const { status, tookMs } = await table.acquire({ ...HARD, signal: stop.signal }, 3000);

            assert.deepStrictEqual([status, tookMs, table.isHeld("a")], [closes ? "CANCELLED" : "mine", 1000, false]);
        }
    });

    test(`${kind}: an error says if its request may have left a fail-closed lock held, but only with the option`, async () =>
    {
        for (const options of [HARD, {}, { hardTimeoutMs: Infinity }])
        {
            const table = new Table(failsClosed);

            table.failure = Object.assign(new Error("socket hang up"), { code: "ECONNRESET" });
            const { error } = await table.acquire(options);

            assert.deepStrictEqual([error.code, MAY_STAY_HELD.test(error.message)], ["ECONNRESET", failsClosed && options === HARD]);
        }
    });

    test(`${kind}: an acquired lock outlasts its hard timeout, even the longest`, async () =>
    {
        for (const hardTimeoutMs of [100, 2 ** 40])
        {
            const table = new Table(failsClosed);

            assert.deepStrictEqual([(await table.acquire({ hardTimeoutMs })).status, table.isHeld("a")], ["OK", true]);
            await table.clock.pass(LEASE_MS);
            assert(!table.clock.hasTimers);
        }
    });
}

test("a dead holder's lock is taken over if that fits, and otherwise the error says what to raise", async () =>
{
    const table = new Table(false);

    table.giveToAlice("a", { lockAcquiredTimeUnixMs: 1 });
    const { tookMs, error } = await table.acquire({ hardTimeoutMs: LEASE_MS, waitMs: 0 }, LEASE_MS);

    assert(tookMs < 2 * REPLY_MS);
    assert.match(error.originalError.message, /looks dead.* 4000 ms .*call again, or raise hardTimeoutMs/);
    table.giveToAlice("a", { lockAcquiredTimeUnixMs: 1, fencingToken: 2 });
    assert.deepStrictEqual(await table.acquire({ hardTimeoutMs: LEASE_MS + 1000, waitMs: 0 }, 2 * LEASE_MS),
        { status: "OK", tookMs: LEASE_MS + 2 * REPLY_MS });
});

test("repeated short calls take over from a dead holder after a lease, but never from a live one", async () =>
{
    for (const options of [HARD, { waitMs: 0, takeOverWaitMs: 0 }])
    {
        const table = new Table(false);
        const statuses = [];

        for (let second = 0; second < 15; second++)
        {
            if (second % 3 === 0 && second <= 9)
            {
                table.giveToAlice("a", { guid: Buffer.alloc(64, second), leaseDurationMs: 4500 });
            }
            host.wallAheadMs = second * LEASE_MS; /* A wall clock that jumps must not shorten the watch. */
            statuses.push((await table.acquire(options)).status);
        }
        host.wallAheadMs = 0;
        assert.strictEqual(statuses.indexOf("OK"), options === HARD ? 13 : 14);
    }
});

test("what a client has seen counts only for the same lock, and not for a call of the npm package", async () =>
{
    const table = new Table(false);

    ["a", "b"].forEach(id => table.giveToAlice(id));
    await table.acquire(HARD, 2 * LEASE_MS);
    assert.strictEqual((await table.outcomeOf(table.client.acquireLock("b", HARD))).status, "NOT_ACQUIRED");
    assert.deepStrictEqual(await table.acquire({}, 2 * LEASE_MS), { status: "OK", tookMs: LEASE_MS + 2 * REPLY_MS });
});

test("a takeover without a reply is an outage", async () =>
{
    const table = new Table(false);

    table.giveToAlice("a");
    table.replyMs = method => (method === "get" ? REPLY_MS : Infinity);
    assert.strictEqual((await table.acquire({ hardTimeoutMs: 5000 }, 5000)).status, "UNAVAILABLE");
});

test("if an outage begins while a fail-closed lock is busy, the error names both, and says that the lock may stay held", async () =>
{
    const table = new Table(true);

    table.giveToAlice("a");
    table.replyMs = () => (table.sent.length === 1 ? REPLY_MS : Infinity);
    const { status, tookMs, error } = await table.acquire();

    assert.deepStrictEqual([status, tookMs, error.originalError?.status], ["NOT_ACQUIRED", 1000, "UNAVAILABLE"]);
    assert.match(error.message, MAY_STAY_HELD);
});

test("a lock is not busy while a failed group waits for a heartbeat before it can release that lock", async () =>
{
    const table = new Table(false, { heartbeatPeriodMs: 500 });

    table.giveToAlice("b");
    table.replyMs = method => (method === "put" && table.clock.nowMs > 500 ? 2000 : REPLY_MS);
    assert.strictEqual((await table.outcomeOf(table.client.acquireLocks(["a", "b"], HARD))).status, "NOT_ACQUIRED");
    assert.strictEqual((await table.acquire()).status, "UNAVAILABLE");
    table.replyMs = () => REPLY_MS;
    assert.strictEqual((await table.acquire({ ...HARD, waitMs: 0 })).status, "OK");
});

test("nor is it busy while the heartbeat of a group's lost lock has no reply", async () =>
{
    const table = new Table(false, { heartbeatPeriodMs: 500 });

    table.giveToAlice("b", { leaseDurationMs: 60000 });
    table.replyMs = method => (method === "put" && table.clock.nowMs > 500 && table.clock.nowMs < 1000 ? 6000 : REPLY_MS);
    assert.strictEqual((await table.outcomeOf(table.client.acquireLocks(["a", "b"], { hardTimeoutMs: 5000 }), 5000)).status, "LOST");
    assert.strictEqual((await table.acquire()).status, "UNAVAILABLE");
    assert.strictEqual((await table.acquire({ ...HARD, waitMs: 0 })).status, "OK");
});

test("nor is it busy if an earlier call's lock came and went during a slow read", async () =>
{
    const table = new Table(false);

    /* The requests are the first call's read, the second's read, and then the first's acquisition and release. */
    table.replyMs = () => [REPLY_MS, 400, 100][table.sent.length - 1] ?? REPLY_MS;
    table.client.acquireLock("a", { hardTimeoutMs: 50 }, () => {});
    assert.strictEqual((await table.acquire({ ...HARD, waitMs: 0 })).status, "OK");
});

test("conflicts that last until the hard timeout are named as the cause", async () =>
{
    const conflict = { code: "TransactionConflictException", statusCode: 400 };
    const table = new Table(false, { dynamodb: { get: (_, done) => done(conflict), put: assert.fail, delete: assert.fail } });

    assert.strictEqual((await table.acquire()).error, conflict);
});

test("withLock does not wait beyond the hard timeout to release a lock that came after its lease", async () =>
{
    const table = new Table(false);

    table.replyMs = method => (method === "get" ? REPLY_MS : LEASE_MS + 1);
    const { status, tookMs } = await table.outcomeOf(table.client.withLock("a", { hardTimeoutMs: 5000 }, assert.fail), 10000);

    assert.deepStrictEqual([status, tookMs], ["LOST", 5000]);
});
