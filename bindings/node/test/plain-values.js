/* plain-values.js - compares a commit of plain values with the same transaction of an SDK's own document client. */
"use strict";

const assert = require("assert");
const vm = require("vm");

const { PATIENT, testWithFront } = require("./commit-support.js");
const support = require("./support.js");

const { commit } = require(support.PACKAGE);

class Line
{
    count = 1;
    total = () => 2;
}

/* Whether an SDK takes each of these depends on its version and options. */
const VALUES = {
    text: " \"\\\0é😀", "empty text": "", zero: 0, "negative zero": -0, fraction: 0.1 + 0.2, tiny: 1e-100, unsafe: 2 ** 60, NaN,
    BigInt: 10n ** 30n, true: true, false: false, null: null, undefined, function: () => 1, Date: new Date(0),
    Buffer: Buffer.from("pooled"), "empty Buffer": Buffer.of(), "part of a Uint8Array": Uint8Array.of(1, 2, 255).subarray(1),
    list: [1, ["a", {}], []], map: { a: { b: [null] } }, Map: new Map([["a", 1]]), instance: new Line(),
    "undefined in a map": { a: undefined }, "no prototype": Object.assign(Object.create(null), { a: 1 }),
    "another realm": vm.runInNewContext("({ a: [1] })"),
    "like a typed string": { S: "text" }, "like a typed map": { M: { a: { N: "1" } } }, "like typed bytes": { B: "AAAA" }
};

/* SDK 2 knows none of these. For a Set, it sends a value without a type, which commit refuses unsent. */
const VALUES_OF_SDK3 = {
    strings: new Set(["a", "b"]), numbers: new Set([1, 2.5]), buffers: new Set([Buffer.of(1)]), "empty set": new Set(),
    "undefined in a list": [undefined, 1], symbol: Symbol("a")
};

/* Returns a transaction that has the value in every place. An attribute M could be mistaken for marshall's wrapping. */
function itemsWith(value)
{
    const common = { TableName: "data", ConditionExpression: "a = :v", ExpressionAttributeValues: { ":v": value, ":w": 1 } };
    const Key = { id: "a", sort: value };

    return [
        { Put: { ...common, Item: Object.assign(new Line(), { M: value }) } },
        { Put: { ...common, Item: { M: { value } } } },
        { Update: { ...common, Key, UpdateExpression: "SET #a = :v", ExpressionAttributeNames: { "#a": "a" } } },
        { Delete: { ...common, Key } },
        { ConditionCheck: { ...common, Key } }
    ];
}

/* Asserts that commit sends what send(items) does, or that both refuse. */
async function assertSentAlike(front, send, marshall, moreValues)
{
    const lock = await front.client.acquireLock("a");
    const sentBy = promise => promise.then(() => front.transactions.at(-1), () => []);
    let accepted = 0;

    front.faults.set(undefined, () => ({ status: 200, body: "{}" })); /* No table could accept all of these. */
    for (const [name, value] of Object.entries({ ...VALUES, ...moreValues }))
    {
        const ours = (await sentBy(commit(lock, itemsWith(value), { ...PATIENT, marshall }))).slice(0, -1);

        assert.deepStrictEqual({ [name]: ours }, { [name]: await sentBy(send(itemsWith(value))) });
        accepted += Math.sign(ours.length);
    }
    assert(accepted > 20, `only ${accepted} values were accepted`);
}

/* Registers the cases for the release of SDK 3 that this require function finds. */
function testBesideSdk3(load)
{
    const [{ DynamoDB, TransactionCanceledException }, { DynamoDBDocument, NumberValue }, { marshall }] =
        ["client", "lib", "util"].map(name => load(`@aws-sdk/${name}-dynamodb`));

    for (const option of ["", "removeUndefinedValues", "convertEmptyValues", "convertClassInstanceToMap", "allowImpreciseNumbers"])
    {
        testWithFront(`plain values are sent as by the document client of SDK 3, with ${option || "no option"}`, front =>
        {
            const marshallOptions = option ? { [option]: true } : {};
            const sdk = DynamoDBDocument.from(new DynamoDB({ ...front.config.dynamodb, credentials: { ...support.KEYS } }), { marshallOptions });

            return assertSentAlike(front, TransactItems => sdk.transactWrite({ TransactItems }),
                option ? item => marshall(item, marshallOptions) : marshall,
                { ...VALUES_OF_SDK3, NumberValue: NumberValue.from("1.00000000000000000001") });
        });
    }

    testWithFront("only a failed condition is an instance of the SDK's TransactionCanceledException", async front =>
    {
        const lock = await front.client.acquireLock("a");
        const items = [{ Delete: { TableName: "data", Key: { id: "absent" }, ConditionExpression: "attribute_exists(id)" } }];

        await assert.rejects(commit(lock, items, { marshall }), TransactionCanceledException);
        await front.breakLock("a");
        await assert.rejects(commit(lock, items, { marshall }),
            error => error.code === "LockLost" && !(error instanceof TransactionCanceledException));
    });
}

module.exports = { assertSentAlike, testBesideSdk3 };
