/* capacity_test.js - counts the requests of an hour's wait in Node.js without the addon, and compares them with
 * ddblock-capacity(7). The clock is simulated, and a mock stands in for a table whose lock is always busy.
 * simulated_capacity_test.c has the page's other rows. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const path = require("path");
const { test } = require("node:test");
const { setImmediate } = require("timers/promises");

const { ROOT } = require("../../support/tool");

const HOUR_MS = 3600000;
const ITEM = { id: "busy", owner: "ann", guid: Buffer.alloc(64), fencingToken: 1, leaseDurationMs: 10000 };
const REFUSAL = Object.assign(new Error("renewed meanwhile"), { code: "ConditionalCheckFailedException" });

/* Replaces the timers and the clock. Returns a function that runs the next timer. */
function simulateTime(t)
{
    const timers = new Set();
    let nowMs = 0;

    t.mock.method(performance, "now", () => nowMs);
    t.mock.method(globalThis, "clearTimeout", timer => timers.delete(timer));
    t.mock.method(globalThis, "setTimeout", (run, ms) =>
    {
        const timer = { run, atMs: nowMs + ms };

        timers.add(timer);
        return timer;
    });
    return () =>
    {
        const [next] = [...timers].sort((a, b) => a.atMs - b.atMs);

        timers.delete(next);
        nowMs = next.atMs;
        next.run();
    };
}

test("a waiter without the addon costs what the page says", async t =>
{
    const runNextTimer = simulateTime(t);
    const { FailOpen } = require(path.join(ROOT, "bindings/node"));
    let reads = 0;
    let writes = 0;
    const dynamodb = {
        get(request, reply)
        {
            reads += request.ConsistentRead ? 1 : 0.5;
            reply(undefined, { Item: ITEM });
        },
        put(_, reply)
        {
            writes++;
            reply(REFUSAL);
        },
        delete: assert.fail
    };

    new FailOpen({ dynamodb, lockTable: "locks", partitionKey: "id", leaseDurationMs: 10000 })
        .acquireLock("busy", { waitMs: Infinity }, assert.fail);
    while (performance.now() < HOUR_MS)
    {
        await setImmediate();
        runNextTimer();
    }

    const row = /^\| Node\.js .*/m.exec(fs.readFileSync(path.join(ROOT, "docs/reference/ddblock-capacity.7.md"), "utf8"))[0];
    const stated = row.split("|").slice(2).map(cell => Number(cell.replace(/[\\$,]/g, "")));
    const dollars = (reads * 0.125 + writes * 0.625) * 730 / 1e6;

    t.diagnostic(`${reads} read units, ${writes} write units`);
    for (const [column, counted] of [reads, writes, dollars].entries())
    {
        assert(Math.abs(counted / stated[column] - 1) < 0.05, `counted ${counted}, but the page says ${stated[column]}`);
    }
});
