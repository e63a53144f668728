/* fork-basic.test.js - each option of @tora-dev/dynamodb-lock-client once. fork-options.test.js has the details,
 * for which it needs version 3 of the SDK. */
"use strict";

const assert = require("assert");
const { once } = require("events");
const test = require("node:test");

const support = require("./support.js");
const { FailOpen } = require(support.PACKAGE);

const dynamodb = support.documentClient();
const OPEN = { dynamodb, lockTable: "locks", partitionKey: "id", leaseDurationMs: 60000, heartbeatPeriodMs: 200 };

test.before(() => support.createTable("locks"));

test("maximumDurationMs emits lockExpired, and the lock can still be released", async () =>
{
    const lock = await new FailOpen({ ...OPEN, maximumDurationMs: 500 }).acquireLock("limited");
    const [expired] = await once(lock, "lockExpired");

    assert.strictEqual(expired.maximumDurationMs, 500);
    await lock.release();
});

test("with errorOnHeartbeatFailure: false, a loss without a listener is only a warning", async () =>
{
    const lock = await new FailOpen({ ...OPEN, errorOnHeartbeatFailure: false }).acquireLock("tolerant");
    const warned = new Promise(resolve => process.on("warning", ({ message }) => message.includes("tolerant") && resolve()));

    await dynamodb.delete({ TableName: "locks", Key: { id: "tolerant" } }).promise();
    await warned;
    await assert.rejects(lock.release(), { code: "FailedToReleaseLock" });
});
