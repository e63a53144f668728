/* fork-options.test.js - maximumDurationMs and errorOnHeartbeatFailure, the options of @tora-dev/dynamodb-lock-client,
 * with and without the addon. */
"use strict";

const assert = require("assert");
const { randomUUID } = require("crypto");
const { once } = require("events");
const test = require("node:test");

const sdk3 = require("@aws-sdk/client-dynamodb");

const support = require("./support.js");
const { FailClosed, FailOpen, Lock } = require(support.PACKAGE);

const PACKAGES = { "with the addon": support.PACKAGE, "without the addon": support.copyWithoutAddon() };
const TABLE = { lockTable: "locks", partitionKey: "id", sortKey: "sort" };
const OPEN = { ...TABLE, leaseDurationMs: 10000, heartbeatPeriodMs: 500 };
const LIMIT = { maximumDurationMs: 1200 };
const TOLERANT = { errorOnHeartbeatFailure: false };

const table = support.documentClient();
const warnings = [];

process.on("warning", ({ name, message }) => warnings.push(`${name}: ${message}`));
test.before(() => support.createTable("locks", "SN"));

async function until(condition)
{
    while (!condition())
    {
        await support.sleep(50);
    }
}

/* Acquires a new lock and listens to these events. seen() returns those that came, and "warning" for each warning. */
async function holdWith(path, options, events, endpoint = support.ENDPOINT)
{
    const dynamodb = new sdk3.DynamoDB({ endpoint, region: "us-east-1", credentials: { ...support.KEYS } });
    const client = new (require(path).FailOpen)({ ...OPEN, dynamodb, ...options });
    const key = { id: randomUUID(), sort: 7 };
    const lock = await client.acquireLock(key);
    const emitted = [];
    const seen = () => [...emitted, ...warnings.filter(text => text.includes(key.id)).map(() => "warning")];

    events.forEach(event => lock.on(event, () => emitted.push(event)));
    return { key, lock, seen, remove: () => table.delete({ TableName: "locks", Key: key }).promise() };
}

/* Waits for the loss without listening to it, and checks what the program has been told. */
async function assertLoss({ key, lock, seen }, expected)
{
    await until(() => !lock.held && lock.heartbeatTimeout === undefined && seen().length >= expected.length);
    await assert.rejects(lock.release(), { code: "FailedToReleaseLock", id: key });
    await new Promise(setImmediate);
    assert.deepStrictEqual(seen(), expected);
}

/* Checks that the heartbeats keep a lock for longer than a lease. */
async function assertKept({ lock, seen })
{
    await support.sleep(OPEN.leaseDurationMs + 1000);
    assert(lock.held);
    await lock.release();
    assert.deepStrictEqual(seen(), []);
}

function casesOfTheLimit(hold)
{
    return {
        "lockExpired comes while the lock is held, and replaces the error": async () =>
        {
            const held = await hold({ ...LIMIT, errorOnHeartbeatFailure: true }, ["lockExpired", "error"]);
            const [{ elapsedMs, ...fields }] = await once(held.lock, "lockExpired");

            assert.deepStrictEqual(fields, { partitionID: held.key.id, sortID: 7, ...LIMIT });
            assert(Number.isInteger(elapsedMs) && elapsedMs > LIMIT.maximumDurationMs && held.lock.held, `${elapsedMs} ms`);
            await assertLoss(held, ["lockExpired"]);
        },
        "an unheard limit causes a warning": async () => assertLoss(await hold(LIMIT, []), ["warning"]),
        "a release at lockExpired succeeds": async () =>
        {
            const { lock } = await hold(LIMIT, []);

            await once(lock, "lockExpired");
            await lock.release();
        },
        "a release cancels lockExpired": async () =>
        {
            const { lock, seen } = await hold(LIMIT, ["lockExpired"]);

            await lock.release();
            await support.sleep(2 * LIMIT.maximumDurationMs);
            assert.deepStrictEqual(seen(), []);
        },
        "a loss before the limit is an error, and cancels lockExpired": async () =>
        {
            const held = await hold({ maximumDurationMs: 10000 }, ["lockExpired", "error"]);

            await held.remove();
            await support.sleep(11000);
            await assertLoss(held, ["error"]);
        },
        "0 is no limit": async () => assertKept(await hold({ maximumDurationMs: 0 }, ["lockExpired"])),
        "a limit may be too long for a timer": async () =>
        {
            await assertKept(await hold({ maximumDurationMs: 2 ** 32 }, ["lockExpired"]));
            assert.doesNotMatch(warnings.join(), /TimeoutOverflowWarning/);
        },
        "a lock without heartbeats has no limit": async () =>
        {
            const { seen } = await hold({ ...LIMIT, heartbeatPeriodMs: 0 }, ["lockExpired", "lost"]);

            await until(() => seen().length > 0);
            assert.deepStrictEqual(seen(), ["lost"]);
        },
        "maxHoldMs ends with an error": async () =>
        {
            const { seen } = await hold({ maxHoldMs: 1200 }, ["lockExpired", "error"]);

            await until(() => seen().length > 0);
            assert.deepStrictEqual(seen(), ["error"]);
        }
    };
}

function casesOfFailures(hold)
{
    const removed = (options, events, expected) => async () =>
    {
        const held = await hold(options, events);

        await held.remove();
        await assertLoss(held, expected);
    };
    const underFault = (fault, check) => async t =>
    {
        const proxy = await support.startProxy();

        t.after(proxy.stop);
        const held = await hold(TOLERANT, ["lost"], proxy.endpoint);

        await proxy.tell(fault);
        await check(held);
        assert(await proxy.tell("faults") > 0);
    };

    return {
        "false: an unheard loss causes a warning": removed(TOLERANT, [], ["warning"]),
        "false: a listener for error hears nothing": removed(TOLERANT, ["error"], ["warning"]),
        "false: a listener for lost prevents the warning": removed(TOLERANT, ["lost", "error"], ["lost"]),
        "true: a loss is an error": removed({ errorOnHeartbeatFailure: true }, ["error"], ["error"]),
        "absent: a loss is an error": removed({}, ["error"], ["error"]),
        "false: a lost reply does not lose the lock": underFault("on * 1 drop-reply", assertKept),
        "false: an outage loses the lock": underFault("on * 1+ reset", ({ seen }) => until(() => seen().includes("lost")))
    };
}

for (const [name, path] of Object.entries(PACKAGES))
{
    const hold = (...values) => holdWith(path, ...values);

    support.together(name, { ...casesOfTheLimit(hold), ...casesOfFailures(hold) });
}

test("an event loop that is blocked past the limit and the lease causes no error", async () =>
{
    const program = next => support.run(`
        const { FailOpen, memoryStore } = require(${JSON.stringify(support.PACKAGE)});

        new FailOpen({ store: memoryStore(), leaseDurationMs: 1000, heartbeatPeriodMs: 200, maximumDurationMs: 100 })
            .acquireLock("a", (_, lock) =>
            {
                const release = () => lock.release(error => console.log(error.code));

                lock.on("lockExpired", () => console.log("lockExpired"));
                Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2000);
                ${next};
            });`);
    const [waiting, releasing] = await Promise.all([program("lock.on('lost', release)"), program("release()")]);

    assert.deepStrictEqual(waiting, { out: "lockExpired\nFailedToReleaseLock\n", code: 0 });
    assert.strictEqual(releasing.code, 0, releasing.out);
    assert.match(releasing.out, /FailedToReleaseLock/);
});

test("a lock that is made from another's _config has the limit too", async () =>
{
    const first = await new FailOpen({ ...OPEN, ...LIMIT, dynamodb: table, owner: "first", heartbeatPeriodMs: 0 })
        .acquireLock({ id: "passed on", sort: 1 });
    const lock = new Lock({ ...first._config, heartbeatPeriodMs: 10000 });

    assert.strictEqual((await once(lock, "lockExpired"))[0].partitionID, "passed on");
    await lock.release();
});

test("wrong values and combinations are refused", () =>
{
    const open = options => () => new FailOpen({ ...OPEN, dynamodb: table, ...options });

    assert.throws(open({ maximumDurationMs: -1 }), /"maximumDurationMs" must be larger than or equal to 0/);
    assert.throws(open({ errorOnHeartbeatFailure: 0 }), /"errorOnHeartbeatFailure" must be a boolean/);
    assert.throws(open({ ...LIMIT, maxHoldMs: 1 }), /"maximumDurationMs" is not allowed with "maxHoldMs"/);
    assert.throws(() => new FailClosed({ ...TABLE, dynamodb: table, acquirePeriodMs: 1, ...LIMIT, ...TOLERANT }),
        /"maximumDurationMs" is not allowed. "errorOnHeartbeatFailure" is not allowed/);
});

support.mustEnd();
