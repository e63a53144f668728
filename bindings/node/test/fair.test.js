/* fair.test.js - first come, first served. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const { assertPromise } = require("../../../test/support/promise.js");
const support = require("./support.js");
const { FailOpen } = require(support.PACKAGE);

function open()
{
    return new FailOpen({
        dynamodb: support.documentClient(), lockTable: "locks", partitionKey: "id", leaseDurationMs: 20000
    });
}

test.before(() => support.createTable("locks"));

test("waiters get the lock in the order of their arrival", async () =>
{
    const client = open();
    const held = await client.acquireLock("a");
    const turns = [];

    while (turns.length < 5)
    {
        turns.push(open().acquireLock("a", { fair: true, waitMs: Infinity })
            .then(lock => lock.release().then(() => lock.fencingToken)));
        while ((await client.showLock("a")).waiters !== turns.length)
        {
            await support.sleep(10);
        }
    }
    await held.release();
    const tokens = await Promise.all(turns);
    assertPromise(new Set(tokens).size === tokens.length, "a token was given out twice");
    assert.deepStrictEqual(tokens, [2, 3, 4, 5, 6]);
    await assert.rejects(client.acquireLock("a", { fair: true, limit: 2 }), /fair cannot be used: limit/);
});
