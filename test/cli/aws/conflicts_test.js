/* conflicts_test.js - writes that collide with transactions, or with another Region. The emulators run one
 * request at a time and never report that, so the proxy does. */
"use strict";

const assert = require("assert");
const { test } = require("node:test");

const { errorReply, tapTable } = require("../../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const CONFLICT = errorReply("TransactionConflictException", "Transaction is ongoing for the item");

const isHeartbeat = parameters => parameters.UpdateExpression?.startsWith("SET guid");

/* Backing off as in an outage would leave time for fewer than 30 tries in a lease. */
test("a job keeps its lock although each write collides 40 times, at a bounded rate", { skip: !ENDPOINT }, async t =>
{
    const times = [];
    let heartbeats = 0;
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
    {
        if (operation === "UpdateItem" && times.push(performance.now()) % 41 !== 0)
        {
            return CONFLICT;
        }
        heartbeats += isHeartbeat(parameters) ? 1 : 0;
        return send(parameters);
    });
    const { status, output } = await ddblock("run --no-wait --lease 20s --heartbeat 1s a -- sleep 4");

    assert.equal(status, 0, output);
    assert.ok(heartbeats > 0);
    assert.match((await ddblock("show a")).output, /free \(released\)/);
    assert.ok(times[40] - times[0] > 30 * 10, `40 repetitions took ${times[40] - times[0]} ms`);
});

test("a lock that is lost to conflicts names them", { skip: !ENDPOINT }, async t =>
{
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
        isHeartbeat(parameters) ? CONFLICT : send(parameters));
    const { status, output } = await ddblock("run --lease 3s a -- sleep infinity");

    assert.equal(status, 76);
    assert.match(output, /keeps colliding with transactions/);
});

test("a lasting conflict with another Region neither prolongs a wait nor floods the table", { skip: !ENDPOINT }, async t =>
{
    let times = [];
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
        operation === "UpdateItem" && times.push(performance.now()) ? errorReply("ReplicatedWriteConflictException") : send(parameters));

    for (const [option, writesMax] of [["--no-wait", 4], ["--wait 2s", 8]])
    {
        times = [];
        const { status, output } = await ddblock(`run ${option} a -- true`);
        const tookMs = Math.round(times.at(-1) - times[0]);

        t.diagnostic(`${option}: ${times.length} writes in ${tookMs} ms`);
        assert.equal(status, 69, output);
        assert.ok(times.length <= writesMax && tookMs < 6000);
    }
});
