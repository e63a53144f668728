/* commit-plain.test.js - commits with the option marshall, and items in the shapes of ORMs. orms.test.js runs the real ones. */
"use strict";

const assert = require("assert");
const { inspect } = require("util");
const vm = require("vm");

const { codeOf, testWithFront } = require("./commit-support.js");
const { assertSentAlike, testBesideSdk3 } = require("./plain-values.js");
const support = require("./support.js");

const { NumberValueImpl: NumberValue, marshall } = require("@aws-sdk/util-dynamodb");
const { commit } = require(support.PACKAGE);

const HALF_EMOJI = "secret 😀".slice(0, -1);

const put = (Item, more) => ({ Put: { TableName: "data", Item, ...more } });
const withInstances = item => marshall(item, { convertClassInstanceToMap: true });
const bySdk2 = item => support.sdk2().DynamoDB.Converter.marshall(item);
const toMaps = item => marshall(item, { convertClassInstanceToMap: true, removeUndefinedValues: true });

/* Returns a second copy of a module, as npm installs when two packages need different versions. */
function secondCopyOf(name)
{
    const file = require.resolve(name);
    const first = require.cache[file];

    delete require.cache[file];
    const second = require(name);

    require.cache[file] = first;
    return second;
}

testBesideSdk3(require);

for (const convertEmptyValues of [false, true])
{
    testWithFront(`plain values are sent as by the DocumentClient of SDK 2, with convertEmptyValues ${convertEmptyValues}`, front =>
    {
        const { Converter, DocumentClient } = support.sdk2().DynamoDB;
        const sdk = new DocumentClient({ ...front.config.dynamodb, convertEmptyValues });

        return assertSentAlike(front, TransactItems => sdk.transactWrite({ TransactItems }).promise(),
            convertEmptyValues ? item => Converter.marshall(item, { convertEmptyValues }) : Converter.marshall,
            { createSet: sdk.createSet([1, 2]), ArrayBuffer: Uint8Array.of(1).buffer });
    });
}

testWithFront("every kind of buffer is stored as its bytes", async front =>
{
    const lock = await front.client.acquireLock("a");
    const { buffer } = Uint8Array.of(1, 2, 3, 4, 5, 6, 7, 8);

    for (const value of [buffer, ...[DataView, Uint8ClampedArray, Int16Array, Float32Array, BigInt64Array].map(View => new View(buffer))])
    {
        await commit(lock, [put({ id: "bytes", value, set: new Set([value]) })], { marshall });
        const stored = await support.item("data", { id: "bytes" });

        assert.deepStrictEqual([stored.value, ...stored.set.values], Array(2).fill(Buffer.from(buffer)));
    }
});

testWithFront("items in the shapes of ORMs are applied, and keep their conditions", async front =>
{
    const lock = await front.client.acquireLock("a");
    const once = { ConditionExpression: "attribute_not_exists(id)" };
    const ofOneTable = { ReturnValues: "NONE", ReturnConsumedCapacity: "TOTAL", ReturnItemCollectionMetrics: "SIZE" };

    for (const [item, options] of [
        [{ ...put({ id: "ElectroDB" }, once), [Symbol("commit")]() {} }, { marshall }],
        [{ ToolboxItem: { created: new Date() }, ...put({ id: "Toolbox" }, once) }, { marshall }],
        [put({ id: { S: "OneTable" } }, { ...once, ...ofOneTable })]
    ])
    {
        await commit(lock, [item], options);
        assert.strictEqual(await codeOf(commit(lock, [item], options)), "TransactionCanceledException");
    }
    assert.doesNotMatch(JSON.stringify(front.transactions), /ToolboxItem|Return/);
});

/* Each kind of container that marshall enters: a function that puts a value into it, and the step that it adds to a path.
 * Where there is no step, an error may name only the container, or count only the elements that are sent. */
const CONTAINERS = {
    array: [a => [1, a, 2], "[1]"],
    "array with a function": [a => [() => {}, a]],
    "sparse array": [a => Object.assign([], { 3: a })],
    object: [a => ({ first: 1, a, last: 2 }), ".a"],
    "object without a prototype": [a => Object.assign(Object.create(null), { a }), ".a"],
    "object that inherits": [a => Object.create({ a })],
    "object with a getter": [a => ({ get a() { return a; } }), ".a"],
    Proxy: [a => new Proxy({ a }, {}), ".a"],
    Map: [a => new Map([["first", 1], ["a", a]]), ".a"],
    "Map with numbers as keys": [a => new Map([[1, a]]), ".1"],
    "array of another realm": [vm.runInNewContext("a => [a]"), "[0]"],
    "object of another realm": [vm.runInNewContext("a => ({ a })"), ".a"],
    "Map of another realm": [vm.runInNewContext("a => new Map([['a', a]])"), ".a"]
};

/* SDK 3 enters these only with convertClassInstanceToMap. */
const INSTANCES = {
    instance: [a => new class { a = a; }(), ".a"],
    "instance with a tag": [a => new class { a = a; [Symbol.toStringTag] = "Line"; }()],
    Error: [a => Object.assign(new Error("secret"), { a })]
};

/* SDK 2 enters no Map, but stores it as an empty map. */
function containersFor(form)
{
    return Object.entries({ ...CONTAINERS, ...form !== marshall && INSTANCES })
        .filter(([name]) => form !== bySdk2 || !name.startsWith("Map"));
}

/* The message must match, and the error must not show the value. */
function assertRefused(lock, item, options, message)
{
    return assert.rejects(commit(lock, [item], options), error =>
    {
        assert.match(error.message, message);
        assert.doesNotMatch(inspect(error), /secret/);
        return error.code === "ValidationException";
    }, `an error should match ${message}`);
}

/* Returns rows of a value, the pattern of what follows its path in the error, and the forms of marshall that refuse it. */
function wrongValues()
{
    const both = [marshall, withInstances];
    const all = [...both, bySdk2];
    const { Converter } = support.sdk2().DynamoDB;
    const foreign = secondCopyOf("@aws-sdk/util-dynamodb").NumberValueImpl.from("250");
    const deep = Array(33).fill().reduce(a => ({ a }), 1);

    return [
        [undefined, " must be a value that marshall can convert, not undefined.*removeUndefinedValues", both],
        ...[NaN, Infinity, 2 ** 60].map(number => [number, " must .*not this number.*finite", both]),
        [Symbol("secret"), " must .*not this symbol", both],
        [new Date(), " must .*not this Date.*toISOString", [marshall]],
        [new URL("file:///secret"), " must .*not this URL.*marshallOptions", [marshall]],
        [Promise.resolve(), " must .*not this Promise. Await it first", [marshall]],
        [new Blob(["secret"]), " must be a Buffer.*not Blob", both],
        [HALF_EMOJI, " must be valid Unicode", all],
        [{ [HALF_EMOJI]: 1 }, " must be valid Unicode", all],
        [deep, "(.a)+ is nested more than 32", all],
        [foreign, " .*copy of @aws-sdk/util-dynamodb", both],
        [new Set(["secret"]), " must be a typed value", [bySdk2]],
        ...[{ N: "250" }, { SS: ["secret"] }].map(typed => [Converter.output(typed, { wrapNumbers: true }), " .*Converter.marshall", both]),
        ...[[], [undefined], [1, NaN], [new Date()]].map(elements => [new Set(elements), " must .*not this Set.*at least one", both]),
        [new Set(["a", HALF_EMOJI]), ".1. must be valid Unicode", both],
        [new Set([Buffer.of(1), new Blob(["secret"])]), ".1. must be a Buffer.*not Blob", both],
        [new Set([foreign]), " .*copy of @aws-sdk/util-dynamodb", both]
    ];
}

testWithFront("wrong plain values are refused unsent in every container, with their path and a remedy", async front =>
{
    const lock = await front.client.acquireLock("a");

    for (const [value, rest, forms] of wrongValues())
    {
        for (const form of forms)
        {
            for (const [name, [wrap, step]] of containersFor(form))
            {
                const inside = step === undefined ? "" : step.repeat(2).replace(/[.[\]]/g, "\\$&") + rest;

                await assertRefused(lock, put({ id: "secret", [name]: wrap(wrap(value)) }), { marshall: form },
                    RegExp(`^(each key in )?items.0..Put.Item.${name}${inside}`));
            }
        }
    }
    assert.deepStrictEqual(front.transactions, []);
});

testWithFront("a wrong item or marshall is refused unsent", async front =>
{
    const lock = await front.client.acquireLock("a");
    const cycle = {};

    cycle.self = cycle;
    await assertRefused(lock, put({ cycle }), { marshall }, /Item.cycle(.self)+ is nested .*contains itself/);
    await assertRefused(lock, put(new Map()), { marshall }, /Item must be an object, not Map/);
    await assertRefused(lock, put({}, { ConditonExpression: "secret" }), { marshall }, /unknown member "ConditonExpression"/);
    for (const wrong of [true, null, () => undefined, async item => marshall(item), item => item, JSON.stringify])
    {
        await assertRefused(lock, put({ id: "secret" }), { marshall: wrong }, /marshall must be a function|Pass the SDK's marshall/);
    }
    assert.deepStrictEqual(front.transactions, []);
});

testWithFront("a number or set of another SDK is refused unsent, and the remedy stores it", async front =>
{
    const lock = await front.client.acquireLock("a");
    const { Converter } = support.sdk2().DynamoDB;
    const other = secondCopyOf("@aws-sdk/util-dynamodb");
    const ofSdk2 = [item => Converter.unmarshall(item, { wrapNumbers: true }), Converter.marshall, "Converter.marshall"];
    const ofCopy = [item => other.unmarshall(item, { wrapNumbers: true }), other.marshall, "copy of @aws-sdk/util-dynamodb"];

    for (const value of [251, 251n])
    {
        const changed = Object.assign(other.NumberValueImpl.from("250"), { value });

        await assert.rejects(commit(lock, [put({ id: "a", changed })], { marshall: toMaps }), /copy of @aws-sdk\/util-dynamodb/);
    }
    for (const [typed, unmarshall, itsMarshall, remedy] of [
        [{ N: "250" }, ...ofSdk2], [{ SS: ["green"] }, ...ofSdk2], [{ NS: ["250"] }, ...ofSdk2],
        [{ N: "250" }, ...ofCopy], [{ NS: ["250"] }, ...ofCopy]
    ])
    {
        const { value } = unmarshall({ value: typed });
        const update = { TableName: "data", Key: { id: "a" }, UpdateExpression: "SET a = :v" };

        for (const [item, path] of [
            [put({ id: "a", value }), "Put.Item.value"],
            [put({ id: "a", lines: [() => {}, {}, { value }] }), "Put.Item.lines[2].value"],
            [put({ id: "a", prices: new Map([[1, [value]]]) }), "Put.Item.prices.1[0]"],
            [{ Update: { ...update, ExpressionAttributeValues: { ":v": value } } }, "Update.ExpressionAttributeValues.:v"],
            [{ Delete: { TableName: "data", Key: { id: value } } }, "Delete.Key.id"]
        ])
        {
            for (const wrong of [marshall, toMaps])
            {
                await assert.rejects(commit(lock, [item], { marshall: wrong }), ({ code, message }) =>
                {
                    assert(message.startsWith(`items[0].${path} `) && message.includes(remedy) && !/250|green/.test(message), message);
                    return code === "ValidationException";
                });
            }
        }
        await assert.rejects(commit(lock, [put({ list: [undefined, { value }] })], { marshall: toMaps }), /list\[1\]\.value /);
        assert.deepStrictEqual(front.transactions, []);
        await commit(lock, [put({ id: "a", value })], { marshall: itsMarshall });
        assert.deepStrictEqual(front.transactions.splice(0)[0][0].Put.Item.value, typed);
    }
});

testWithFront("what only resembles an SDK's value, or is converted by the program, is stored", async front =>
{
    const lock = await front.client.acquireLock("a");
    const viaJson = item => marshall(JSON.parse(JSON.stringify(item)));
    const ofSdk2 = support.sdk2().DynamoDB.Converter.output({ N: "250" }, { wrapNumbers: true });
    const entity = { price: ofSdk2, toJSON: () => ({ price: 250 }) };
    const replacing = convert => item => marshall(item.id ? { ...item, value: convert(item.value) } : item);

    entity.self = entity;
    for (const [value, convert, typed] of [
        [new class NumberValue { value = "250"; }(), toMaps, { M: { value: { S: "250" } } }],
        [{ value: "250" }, marshall, { M: { value: { S: "250" } } }],
        [new Proxy({ a: "b" }, {}), marshall, { M: { a: { S: "b" } } }],
        [ofSdk2, replacing(each => ({ decimal: each.value })), { M: { decimal: { S: "250" } } }],
        [ofSdk2, replacing(each => ({ value: String(each), unit: "kg" })), { M: { value: { S: "250" }, unit: { S: "kg" } } }],
        [{ wrapperName: "Set" }, marshall, { M: { wrapperName: { S: "Set" } } }],
        [NumberValue.from("250"), toMaps, { N: "250" }],
        [entity, viaJson, { M: { price: { N: "250" } } }],
        [[undefined, {}, ofSdk2], viaJson, { L: [{ NULL: true }, { M: {} }, { N: "250" }] }],
        [[undefined, NumberValue.from("250"), {}], toMaps, { L: [{ N: "250" }, { M: {} }] }]
    ])
    {
        await commit(lock, [put({ id: "a", value })], { marshall: convert });
        assert.deepStrictEqual(front.transactions.at(-1)[0].Put.Item.value, typed);
    }
});

support.mustEnd();
