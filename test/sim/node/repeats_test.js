/* repeats_test.js - what becomes of a write that the SDK has repeated, on virtual time. bindings/node/test/conditions.test.js
 * tries the conditions on an emulator, and fallback.test.js tries real SDKs. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const test = require("node:test");

const { Clock } = require("./clock.js");
const { loadPackage } = require("./package.js");

const LEASE_MS = 6000;
const TABLE = { lockTable: "locks", partitionKey: "id" };
const REFUSED = "ConditionalCheckFailedException";

const host = { clock: new Clock(), random: () => 0.5 };
const { FailClosed, FailOpen } = loadPackage(host);

/** Returns a write that fails after that many tries of the SDK, and ms milliseconds.
 * @param {string} name @param {number} attempts */
function fails(name, attempts, ms = 1)
{
    return () => host.clock.sleep(ms).then(() => Promise.reject(Object.assign(new Error(name), { name, $metadata: { httpStatusCode: 400, attempts } })));
}

/* As much of SDK 3's class DynamoDB as a lock uses. */
class Sdk
{
    config = { region() {} };
    /** @type {(() => Promise<object>)[]} the next writes; the later ones succeed */
    fates = [];
    /** @type {() => object} */
    read = () => ({});

    constructor()
    {
        host.clock = new Clock();
    }

    async getItem()
    {
        return this.read();
    }

    async putItem()
    {
        return this.fates.shift()?.() ?? {};
    }

    async deleteItem()
    {
        return this.fates.shift()?.() ?? {};
    }
}

/** Resolves to the result of a call or the code of its error, after that time.
 * @param {Promise<any>} call @param {number} ms */
async function outcomeOf(call, ms)
{
    return (await Promise.all([call.catch(error => error.code), host.clock.pass(ms)]))[0];
}

test("a lease counts from the first try that may have been applied", async () =>
{
    for (const [attempts, countsFirst] of [[2, true], [1, false]])
    {
        const dynamodb = new Sdk();

        dynamodb.fates = [fails("TransactionConflictException", attempts, 2000)];
        const lock = await outcomeOf(new FailOpen({ ...TABLE, dynamodb, leaseDurationMs: LEASE_MS }).acquireLock("a"), 3000);

        assert.strictEqual(lock.remainingMs, LEASE_MS - (countsFirst ? 3000 : 975));
    }
});

test("a refused release of a fail-open lock has succeeded only if it was repeated within the lease", async () =>
{
    for (const [attempts, ms, expected] of [[2, 100, undefined], [1, 100, "FailedToReleaseLock"], [2, LEASE_MS, "FailedToReleaseLock"]])
    {
        const dynamodb = new Sdk();
        const lock = await new FailOpen({ ...TABLE, dynamodb, leaseDurationMs: LEASE_MS }).acquireLock("a");

        dynamodb.fates = [fails(REFUSED, attempts, ms)];
        assert.strictEqual(await outcomeOf(lock.release(), ms), expected);
    }
});

test("a refused release of a fail-closed lock has succeeded only if it was repeated, and the item is gone", async () =>
{
    for (const [attempts, read, expected] of [
        [2, () => ({}), undefined],
        [1, () => ({}), "FailedToReleaseLock"],
        [2, () => ({ Item: { owner: { S: "next" } } }), "FailedToReleaseLock"],
        [2, fails("AccessDeniedException", 1), "FailedToReleaseLock"]
    ])
    {
        const dynamodb = new Sdk();
        const lock = await new FailClosed({ ...TABLE, dynamodb, acquirePeriodMs: 100 }).acquireLock("a");

        Object.assign(dynamodb, { fates: [fails(REFUSED, attempts)], read });
        assert.strictEqual(await outcomeOf(lock.release(), 100), expected);
    }
});

test("an SDK client's guids differ and have 64 bytes, even if the random bytes are the same", async t =>
{
    const client = new FailOpen({ ...TABLE, dynamodb: new Sdk(), leaseDurationMs: LEASE_MS });

    t.mock.method(crypto, "randomBytes", size => Buffer.alloc(size));
    const [first, second] = [await client.acquireLock("a"), await client.acquireLock("a")];

    assert.notDeepStrictEqual(first._guid, second._guid);
    assert.strictEqual(first._guid.length, 64);
});
