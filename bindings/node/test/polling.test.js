/* polling.test.js - how a waiter looks for a release through the program's own client. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const support = require("./support.js");
const { FailClosed, FailOpen } = require(support.PACKAGE);
const { assertPromise } = require(`${support.ROOT}/test/support/promise.js`);

const TABLE = { lockTable: "locks", partitionKey: "id" };
const HELD = { owner: "other", guid: "held", fencingToken: 7, leaseDurationMs: 5000 };
const REFUSED = { code: "ConditionalCheckFailedException" };

test.before(() => support.createTable("locks"));

for (const [Kind, config] of [[FailOpen, { leaseDurationMs: 600000, heartbeatPeriodMs: 0 }], [FailClosed, { acquirePeriodMs: 600000 }]])
{
    test(`${Kind.name}: each of 20 contenders gets the lock`, async () =>
    {
        const sdk = support.documentClient();
        const dynamodb = { get: sdk.get.bind(sdk), put: sdk.put.bind(sdk), delete: sdk.delete.bind(sdk) };
        let holders = 0;
        let turns = 0;

        await Promise.all(Array.from({ length: 20 }, () =>
            new Kind({ ...TABLE, ...config, dynamodb }).withLock(Kind.name, { waitMs: 60000 }, async lock =>
            {
                assertPromise(++holders === 1, "two holders");
                assertPromise(Kind === FailClosed || lock.fencingToken === ++turns, "a wrong token");
                await support.sleep(10);
                holders--;
            })));
    });
}

/* Runs an acquisition for six seconds of fake time. itemAt(ms) answers the reads, and only the take-over of HELD
 * succeeds. Resolves to the times of the requests, and to the error's code or the token. */
async function waitFor(t, options, itemAt)
{
    const result = { gets: [], puts: [] };
    const timers = new Set();
    let nowMs = 0;
    const dynamodb = {
        get: (_, done) => done(null, { Item: itemAt(nowMs) }, result.gets.push(nowMs)),
        put: (request, done) => done(request.ExpressionAttributeValues?.[":guid"] === HELD.guid ? null : REFUSED, result.puts.push(nowMs)),
        delete: assert.fail
    };

    t.mock.method(performance, "now", () => nowMs);
    t.mock.method(globalThis, "clearTimeout", timer => timers.delete(timer));
    t.mock.method(globalThis, "setTimeout", (run, ms) =>
    {
        const timer = { run, dueMs: nowMs + ms };

        timers.add(timer);
        return timer;
    });
    new FailOpen({ ...TABLE, dynamodb, leaseDurationMs: 60000 })
        .acquireLock("a", options, (error, lock) => (result.outcome = error?.code ?? lock.fencingToken));
    for (; nowMs < 6000; nowMs += 10)
    {
        for (const timer of timers)
        {
            if (timer.dueMs <= nowMs)
            {
                timers.delete(timer);
                timer.run();
            }
        }
        await new Promise(setImmediate);
    }
    return result;
}

test("without waitMs, there is no poll", async t =>
{
    assert.deepStrictEqual(await waitFor(t, {}, () => HELD), { gets: [0], puts: [5000], outcome: 8 });
});

test("polls come at least twice a second, and end with the wait", async t =>
{
    const { gets, ...rest } = await waitFor(t, { waitMs: 4000 }, () => HELD);

    assert(gets.every((ms, i) => ms <= 4000 && (gets[i + 1] ?? 4000) - ms <= 500), gets.join());
    assert.deepStrictEqual(rest, { puts: [], outcome: "FailedToAcquireLock" });
});

for (const [name, later] of Object.entries({ "a dead holder": () => HELD, "a deleted item": () => undefined, "reads that throw": assert.fail }))
{
    test(`a take-over keeps its time with ${name}`, async t =>
    {
        const { puts, outcome } = await waitFor(t, { waitMs: Infinity }, ms => (ms === 0 ? HELD : later()));

        assert.deepStrictEqual([puts, outcome], [[5000], 8]);
    });
}

test("polls pause after one has failed", async t =>
{
    let failures = 0;

    await waitFor(t, { waitMs: 4000 }, ms => (ms === 0 ? HELD : assert.fail(`failure ${++failures}`)));
    assert.strictEqual(failures, 1);
});

test("losing the race for a released lock does not move the end of the pause", async t =>
{
    const released = { ...HELD, guid: "released", leaseDurationMs: 1 };
    const { puts } = await waitFor(t, { waitMs: Infinity }, ms => (ms > 1000 && ms < 2000 ? released : HELD));

    assert(puts[0] < 2000);
    assert.deepStrictEqual(puts.filter(ms => ms >= 2000), [5000]);
});

test("a wait that is cancelled during a poll does not take the lock", async t =>
{
    const stop = new AbortController();
    const { puts, outcome } = await waitFor(t, { waitMs: Infinity, signal: stop.signal },
        ms => (ms === 0 ? HELD : (stop.abort({ code: "stopped" }), { ...HELD, leaseDurationMs: 1 })));

    assert.deepStrictEqual([puts, outcome], [[], "stopped"]);
});

support.mustEnd();
