/* faults_test.js - when a real SDK client repeats a request, loses a lock and sweeps one, on virtual time. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const { Clock } = require("./clock.js");
const { loadPackage } = require("./package.js");

const LEASE_MS = 12000;
const PERIOD_MS = 4000;
const TABLE = { lockTable: "locks", partitionKey: "id" };

/* What can become of an attempt. */
const succeeds = async () => ({ $metadata: { httpStatusCode: 200, attempts: 1 } });
const fails = (name, httpStatusCode) => () => Promise.reject(Object.assign(new Error(name), { name, $metadata: { httpStatusCode, attempts: 1 } }));
const dropped = fails("TimeoutError");
const refused = fails("ConditionalCheckFailedException", 400);
const throttled = fails("ThrottlingException", 400);
const denied = fails("AccessDeniedException", 400);
const silent = () => new Promise(() => {});

/* A package of its own, and a fake of SDK 3 that records its attempts. Each pause is as long as it can be. */
class Scene
{
    clock = new Clock();
    warnings = [];
    events = [];
    attempts = [];
    /** The fates of each operation's next attempts. The last one is repeated. */
    fates = { get: [succeeds], put: [succeeds], delete: [succeeds] };

    /** @param {Partial<Scene["fates"]>} [fates] */
    constructor(fates)
    {
        const attempt = (method, input, options) =>
        {
            this.attempts.push({ method, input, ms: this.clock.nowMs, signal: options?.abortSignal });
            return (this.fates[method].length > 1 ? this.fates[method].shift() : this.fates[method][0])();
        };

        Object.assign(this.fates, fates);
        this.ddblock = loadPackage({ clock: this.clock, random: () => 1, warnings: this.warnings });
        this.dynamodb = Object.create({
            config: { region() {} },
            ...Object.fromEntries(["get", "put", "delete"].map(method => [`${method}Item`, (...values) => attempt(method, ...values)]))
        });
    }

    failOpen(options)
    {
        return new this.ddblock.FailOpen({ ...TABLE, dynamodb: this.dynamodb, leaseDurationMs: LEASE_MS, heartbeatPeriodMs: PERIOD_MS, ...options });
    }

    failClosed(options)
    {
        return new this.ddblock.FailClosed({ ...TABLE, dynamodb: this.dynamodb, acquirePeriodMs: 1000, ...options });
    }

    /* Acquires a fail-open lock at the time 0, and records its events. Its heartbeats have these fates. */
    async hold(fates, options)
    {
        const lock = await this.failOpen(options).acquireLock("a");

        ["at-risk", "renewed", "error"].forEach(name => lock.on(name, () => this.events.push(`${name} ${this.clock.nowMs}`)));
        this.fates.put = fates;
        this.attempts.length = 0;
        return lock;
    }

    /* Lets time pass, and returns how and when the call has ended. */
    async outcomeOf(call, ms = 60000)
    {
        let outcome;

        call.then(() => "OK", error => error.code ?? error.name).then(text => { outcome = `${text} ${this.clock.nowMs}`; });
        await this.clock.pass(ms);
        return outcome;
    }

    slow(ms)
    {
        return () => this.clock.sleep(ms).then(succeeds);
    }

    timesOf(method)
    {
        return this.attempts.filter(attempt => attempt.method === method).map(attempt => attempt.ms);
    }

    get stuckLocks()
    {
        return this.warnings.filter(text => text.includes("ddblock break")).length;
    }
}

const mockError = () => Promise.reject(Object.assign(new Error(), { name: "InternalServerError", $metadata: { httpStatusCode: 500 } }));
const REPEATS_MS = [0, 50, 150, 350, 750, 1550, 2550, 3550];

for (const [name, [method, fates, options, outcome, times]] of Object.entries({
    "a lost reply is repeated for 4 s": ["get", [dropped], {}, "TimeoutError 3550", REPEATS_MS],
    "so is a server error": ["put", [fails("InternalServerError", 500)], {}, "InternalServerError 3550", REPEATS_MS],
    "a throttled write is repeated": ["put", [throttled, succeeds], {}, "OK 50", [0, 50]],
    "a throttled read is not": ["get", [throttled], {}, "ThrottlingException 0", [0]],
    "wrong keys fail at once": ["get", [fails("UnrecognizedClientException", 400)], {}, "UnrecognizedClientException 0", [0]],
    "so does a closed port": ["get", [fails("ECONNREFUSED")], {}, "ECONNREFUSED 0", [0]],
    "so does a hand-written mock": ["get", [mockError], {}, "InternalServerError 0", [0]],
    "a silent request is repeated": ["get", [silent, succeeds], {}, "OK 3000", [0, 3000]],
    "silence ends a call after 30 s": ["get", [silent], {}, "TimeoutError 30000", Array.from({ length: 10 }, (_, i) => 3000 * i)],
    "or 10 s after its wait": ["put", [silent], { waitMs: 1000 }, "TimeoutError 11000", [0, 3000, 6000, 9000]],
    "a hard timeout ends the repeats": ["put", [silent], { hardTimeoutMs: 4000 }, "NetworkingError 4000", [0, 3000]]
}))
{
    test(name, async () =>
    {
        const s = new Scene({ [method]: fates });

        assert.strictEqual(await s.outcomeOf(s.failOpen({ heartbeatPeriodMs: 0 }).acquireLock("a", options)), outcome);
        assert.deepStrictEqual(s.timesOf(method), times);
        assert(!s.clock.hasTimers);
    });
}

test("the first and the latest attempt stay in flight, until there is a result", async () =>
{
    const s = new Scene({ get: [silent] });
    const aborted = () => s.attempts.map(attempt => attempt.signal.aborted);

    await s.outcomeOf(s.failOpen().acquireLock("a"), 9000);
    assert.deepStrictEqual(aborted(), [false, true, true, false]);
    await s.clock.pass(30000);
    assert(aborted().every(Boolean));
});

test("on a slow table, only the first slow request is sent twice, and the lock is kept", async () =>
{
    const s = new Scene();
    const lock = await s.hold([s.slow(3500)]);

    await s.clock.pass(10 * LEASE_MS);
    assert.strictEqual(s.attempts.length - new Set(s.attempts.map(({ input }) => input.Item.guid.B)).size, 1);
    assert(lock.held);
});

test("forty locks send no more requests to a saturated table than they must, and are all kept", async () =>
{
    const s = new Scene();
    const client = s.failOpen({ leaseDurationMs: 10000, heartbeatPeriodMs: 3000 });
    let freeMs = 0;

    s.fates.get = s.fates.put = [() => s.slow((freeMs = Math.max(freeMs, s.clock.nowMs) + 100) - s.clock.nowMs)()];
    const locks = Promise.all(Array.from({ length: 40 }, (_, i) => client.acquireLock(`lock ${i}`)));

    await s.clock.pass(30000);
    const guids = s.attempts.flatMap(({ input }) => input.Item?.guid.B ?? []);

    assert((await locks).every(lock => lock.held));
    assert.strictEqual(new Set(guids).size, guids.length);
});

for (const [name, fate] of Object.entries({ dropped, throttled, denied, silent }))
{
    test(`a heartbeat that is ${name} for good puts the lock at risk, and loses it with the lease`, async () =>
    {
        const s = new Scene();

        await s.hold([fate]);
        await s.clock.pass(2 * LEASE_MS);
        assert.deepStrictEqual(s.events, ["at-risk 8050", `error ${LEASE_MS}`]);
        assert(!s.clock.hasTimers);
    });
}

test("a late success renews the lease from the first attempt, so the next heartbeat comes at once", async () =>
{
    const s = new Scene();

    await s.hold([silent, silent, succeeds]);
    await s.clock.pass(LEASE_MS);
    assert.deepStrictEqual([s.events, s.timesOf("put")], [["at-risk 8050", "renewed 10000"], [4000, 7000, 10000, 10050]]);
});

test("a refused heartbeat loses the lock at once", async () =>
{
    const s = new Scene();

    await s.hold([dropped, refused]);
    await s.clock.pass(LEASE_MS);
    assert.deepStrictEqual(s.events, ["error 4050"]);
});

test("a lease that has lapsed in a frozen process is renewed, although the first attempt hangs", async () =>
{
    const s = new Scene();
    const lock = await s.hold([silent, succeeds]);

    s.clock.nowMs += 2 * LEASE_MS;
    await s.clock.pass(LEASE_MS);
    assert.deepStrictEqual([s.events.map(event => event.split(" ")[0]), lock.held], [["at-risk", "renewed"], true]);
});

for (const [name, fates, events] of [
    ["is renewed by a later attempt", [dropped, dropped, dropped, succeeds], ["at-risk", "renewed"]],
    ["is lost after 5 s of failures", [dropped], ["at-risk", "error"]]
])
{
    test(`a lease that lapses in a process that is frozen during a heartbeat ${name}`, async () =>
    {
        const s = new Scene();

        await s.hold(fates);
        await s.clock.pass(PERIOD_MS);
        s.clock.nowMs += 2 * LEASE_MS;
        await s.clock.pass(5000);
        assert.deepStrictEqual(s.events.map(event => event.split(" ")[0]), events);
    });
}

for (const [name, fate, lostMs] of [["throttled", throttled, 4000], ["dropped", dropped, 8000]])
{
    test(`a tolerant lock whose heartbeats are ${name} leaves time to stop, but withLock keeps it`, async () =>
    {
        const [s, block] = [new Scene(), new Scene({ put: [succeeds, fate] })];
        const lock = await s.hold([fate], { errorOnHeartbeatFailure: false, leaseDurationMs: LEASE_MS - 100 });
        const lossOf = each => new Promise(resolve => each.on("lost", resolve));

        assert.strictEqual(await s.outcomeOf(lossOf(lock)), `OK ${lostMs}`);
        block.failOpen({ errorOnHeartbeatFailure: false }).withLock("a", each => lossOf(each).then(() => block.events.push(block.clock.nowMs)))
            .catch(() => {});
        await block.clock.pass(2 * LEASE_MS);
        assert.deepStrictEqual(block.events, [LEASE_MS]);
    });
}

test("a release waits a second for a hanging heartbeat, and then names both guids", async () =>
{
    const s = new Scene();
    const lock = await s.hold([silent, succeeds]);

    await s.clock.pass(PERIOD_MS);
    assert.strictEqual(await s.outcomeOf(lock.release()), "OK 5000");
    const [heartbeat, release] = s.attempts.map(attempt => attempt.input);

    assert.deepStrictEqual([":guid", ":next"].map(name => release.ExpressionAttributeValues[name]),
        [heartbeat.ExpressionAttributeValues[":guid"], heartbeat.Item.guid]);
});

test("a fail-closed release succeeds if its second attempt overtakes the first, whose refusal is answered sooner", async () =>
{
    const s = new Scene();

    s.fates.delete = [() => s.clock.sleep(3100).then(refused), s.slow(200)];
    assert.strictEqual(await s.outcomeOf(s.failClosed().withLock("a", () => {})), "OK 3100");
});

const SWEEP_MS = [1, 3, 7, 15, 31, 63, 127, 191, 255, 319].map(seconds => 1000 * seconds);
const from = (startMs, times) => [startMs, ...times.map(ms => startMs + ms)];

/* Each row has the fates of a fail-closed withLock, its outcome, the times of its deletes, and the number of warnings. */
for (const [name, [fates, outcome, times, stuckLocks]] of Object.entries({
    "a healthy lock is deleted once": [{}, "OK 0", [0], 0],
    "so is one after a throttled attempt": [{ put: [throttled, succeeds] }, "OK 50", [50], 0],
    "a lock is swept for five minutes after a lost reply": [{ put: [dropped, succeeds] }, "OK 50", from(50, SWEEP_MS), 0],
    "a failed acquisition is swept too": [{ put: [dropped], delete: [refused] }, "TimeoutError 3550", from(3550, SWEEP_MS), 0],
    "it warns if its first delete fails": [{ put: [dropped], delete: [dropped, refused] }, "TimeoutError 3550", from(3550, SWEEP_MS), 1],
    "a failed release is swept until it is answered":
        [{ delete: [denied, denied, succeeds] }, "AccessDeniedException 0", [0, 1000, 3000], 0],
    "a repeated release succeeds if the lock is gone, even if its first read is throttled":
        [{ delete: [dropped, refused], get: [throttled, succeeds] }, "OK 150", [0, 50, 150], 0],
    "a hand-written mock is not swept": [{ put: [mockError] }, "InternalServerError 0", [], 1]
}))
{
    test(name, async () =>
    {
        const s = new Scene(fates);

        assert.strictEqual(await s.outcomeOf(s.failClosed().withLock("a", () => {}), 400000), outcome);
        assert.deepStrictEqual([s.timesOf("delete"), s.stuckLocks, s.clock.hasTimers], [times, stuckLocks, false]);
    });
}
