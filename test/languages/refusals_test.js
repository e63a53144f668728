/* refusals_test.js - Python and Node.js refuse a commit's wrong items in the same words, apart from each language's nouns. */
"use strict";

const assert = require("assert");
const { execFileSync } = require("child_process");
const test = require("node:test");

const { requestOf } = require("../../bindings/node/lib/formats/items.js");
const { RELEASE_BUILD } = require("../support/tool");

const HALF_AN_EMOJI = "secret 😀".slice(0, -1);

const put = (v, more) => [{ Put: { TableName: "data", Item: { v }, ...more } }];
const nested = depth => (depth === 0 ? { S: "" } : { L: [nested(depth - 1)] });

/* Each case has the items, and a part of the message. */
const CASES = [
    [{}, "items must be the array of TransactItems, not Object"],
    [[], "items must not be empty"],
    [[[]], "items[0] must be an object with one action"],
    [[{}], "but it has none"],
    [[{ Put: {}, ConditionExpression: "secret" }], "but it has Put, ConditionExpression"],
    [[{ Get: {} }], 'items[0] has the unknown action "Get"'],
    [[{ Put: null }], "items[0].Put must be an object, not null"],
    [[{ Put: {} }], "Put lacks Item and TableName"],
    [[{ Delete: {} }], "Delete lacks Key and TableName"],
    [[{ Update: { TableName: "data" } }], "Update lacks Key and UpdateExpression"],
    [[{ ConditionCheck: { TableName: "data", Key: {} } }], "ConditionCheck lacks ConditionExpression"],
    [put({ S: "" }, { Condition: "secret" }), 'Put has the unknown member "Condition"'],
    [put({ S: "" }, { TableName: null }), "TableName must be a string, not null"],
    [put("secret"), "Item.v must be a typed value"],
    [put({ name: "secret" }), "not an object with another key"],
    [put({ S: "secret", N: "1" }), "not an object with 2 keys"],
    [put({ N: 1 }), "v.N must be a string, not number"],
    [put({ B: 1 }), "v.B must be a Buffer"],
    [put({ BOOL: "secret" }), "v.BOOL must be a boolean, not string"],
    [put({ L: "secret" }), "v.L must be an array, not string"],
    [put({ M: [] }), "v.M must be an object, not Array"],
    [put({ SS: ["secret", 1] }), "v.SS[1] must be a string"],
    [put({ S: HALF_AN_EMOJI }), "v.S must be valid Unicode"],
    [put({ SS: ["\ude00"] }), "v.SS[0] must be valid Unicode"],
    [put({ M: { [HALF_AN_EMOJI]: { S: "" } } }), "each key in items[0].Put.Item.v.M must be valid Unicode"],
    [put(nested(33)), "is nested more than 32 levels deep"]
];

/* What Node.js says, and what Python says in its place. */
const NOUNS = [
    ["String(x)", "str(x)"], ["Array.from", "list"], ["a Map, use Object.fromEntries", "pairs, use dict"],
    [/Pass binary data; .*/g, "For a Binary, use bytes(x); for base64, base64.b64decode(x); for text, x.encode()"],
    ["true", "True"], ["false", "False"],
    ["a Buffer, a typed array or an ArrayBuffer", "bytes"], ["an object", "a dict"], ["an array", "a list"], [/array/gi, "list"],
    ["Object", "dict"], ["null", "None"], ["not string", "not str"], ["not number", "not int"], ["boolean", "bool"],
    [/a DocumentClient.*/g, "boto3.resource, pass plain=True"], [/\{ (\w+):/g, '{"$1":'], ["{ ", "{"], [" }", "}"]
];

const PYTHON = `
import json, sys
from ddblock import _items

for items, _ in json.load(sys.stdin):
    try:
        print(_items.request_of(items, _items.members_of))
    except (TypeError, ValueError) as error:
        print(error)
`;

test("both packages refuse wrong items alike, name a remedy, and show no value", () =>
{
    const env = { ...process.env, PYTHONPATH: `${RELEASE_BUILD}/bindings/python` };
    const inPython = execFileSync("python3", ["-c", PYTHON], { env, input: JSON.stringify(CASES), encoding: "utf8" }).split("\n");

    CASES.forEach(([items, part], i) => assert.throws(() => requestOf(items), ({ message }) =>
    {
        assert.strictEqual(NOUNS.reduce((text, [ours, theirs]) => text.replaceAll(ours, theirs), message), inPython[i]);
        assert.match(message, /\. [A-Z]/, `no second sentence gives a remedy: ${message}`);
        return message.includes(part) && !message.includes("secret");
    }));
});
