/* assumptions_test.js - what ddblock assumes of DynamoDB without a public record of it, and the clauses that no other
 * suite of scripts/test-on-aws sends. On an emulator, it shows only that the emulator agrees. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const { test } = require("node:test");

const { forward } = require("../../support/faults");
const { assertPromise } = require("../../support/promise");
const { tap } = require("../../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const options = { skip: !ENDPOINT };
const TableName = `assumptions-${crypto.randomUUID()}`;
const REFUSED = "ConditionalCheckFailedException";
const VALUES = { ":one": { N: "1" }, ":two": { N: "2" }, ":text": { S: "text" }, ":list": { L: [{ S: "text" }] } };
const TOKEN = "-- printenv DDBLOCK_FENCING_TOKEN";
let created;

/* Returns the reply's JSON, with the error's name or "ok" in "code". */
async function ask(operation, parameters)
{
    const headers = {
        "content-type": "application/x-amz-json-1.0",
        "x-amz-target": `DynamoDB_20120810.${operation}`,
        "x-amz-date": "20260101T000000Z",
        authorization: "AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=0"
    };
    const reply = JSON.parse((await forward(new URL(ENDPOINT), { method: "POST", url: "/", headers }, JSON.stringify(parameters))).body);

    return { ...reply, code: reply.__type?.split("#").pop() ?? "ok" };
}

/* Gives a case its own item. All share one table, which has TTL on. "handle" is that of tap(). */
async function newItem(t, handle = (operation, parameters, send) => send(parameters))
{
    const id = crypto.randomUUID();
    const item = { TableName, Key: { id: { S: id } } };
    const { ddblock } = await tap(t, ENDPOINT, handle);
    const { status, output } = await (created ??= ddblock(`table create --forget ${TableName}`).ended);

    assert.equal(status, 0, output);
    return {
        item,
        ddblock: line => ddblock(line.replace("LOCK", `--table ${TableName} ${id}`)).ended,
        read: async () => (await ask("GetItem", { ...item, ConsistentRead: true })).Item,
        update: (UpdateExpression, ConditionExpression) => ask("UpdateItem", {
            ...item, UpdateExpression, ConditionExpression, ReturnValues: "UPDATED_NEW",
            ExpressionAttributeValues: Object.fromEntries(
                `${UpdateExpression} ${ConditionExpression}`.match(/:\w+/g).map(name => [name, VALUES[name]]))
        })
    };
}

test("NOT of a comparison is true for a missing attribute or another type", options, async t =>
{
    const { update } = await newItem(t);

    await update("SET n = :one, s = :text");
    for (const [name, code] of [["gone", "ok"], ["s", "ok"], ["n", REFUSED]])
    {
        assert.equal((await update("SET a = :one", `NOT ${name} BETWEEN :one AND :two`)).code, code, name);
        assert.equal((await update("SET a = :one", `NOT ${name} >= :one`)).code, code, name);
    }
});

test("NOT binds before AND, and AND before OR", options, async t =>
{
    const { update } = await newItem(t);

    assert.equal((await update("SET a = :one", "attribute_not_exists(id) OR b = :one AND c = :one")).code, "ok");
    assert.equal((await update("SET a = :one", "NOT b = :one AND c = :one")).code, REFUSED);
});

test("a function may stand on both sides of +", options, async t =>
{
    const { update } = await newItem(t);
    const sum = "SET a = if_not_exists(a, :two) + if_not_exists(b, :one) REMOVE b";

    assert.deepEqual((await update(sum)).Attributes, { a: { N: "3" } });
    await update("SET b = :two");
    assert.deepEqual((await update(sum)).Attributes, { a: { N: "5" } });
});

test("UPDATED_NEW has a value that if_not_exists left unchanged", options, async t =>
{
    const { update } = await newItem(t);

    await update("SET a = :list");
    assert.deepEqual((await update("SET a = if_not_exists(a, :one), b = :one")).Attributes, { a: VALUES[":list"], b: VALUES[":one"] });
});

test("a false condition wins over an update that cannot be computed", options, async t =>
{
    const { update } = await newItem(t);

    await update("SET a = :text");
    assert.equal((await update("SET a = if_not_exists(a, :one) + :one", "a BETWEEN :one AND :two")).code, REFUSED);
});

test("the attribute for TTL may be a list", options, async t =>
{
    const { update } = await newItem(t);

    assert.equal((await update("SET expiresUnix = :list")).code, "ok");
});

test("of simultaneous conditional writes, only one is applied", options, async t =>
{
    const { read, update } = await newItem(t);
    const replies = await Promise.all(Array.from({ length: 20 }, () => update("ADD a :one", "attribute_not_exists(a)")));
    const codes = replies.map(reply => reply.code).filter(code => code !== REFUSED);

    assertPromise(codes.filter(code => code === "ok").length <= 1 && (await read()).a.N === "1", `several were applied: ${codes}`);
    assert.deepEqual(codes, ["ok"]);
});

test("a write that meets a transaction is either applied, or refused as a conflict", options, async t =>
{
    const { item, read, update } = await newItem(t);
    const TransactItems = [{ ConditionCheck: { ...item, ConditionExpression: "attribute_exists(a)" } }];
    const codes = [(await update("ADD a :one")).code];

    while (codes.length < 100 && codes.at(-1) === "ok")
    {
        codes.push((await Promise.all([ask("TransactWriteItems", { TransactItems }), update("ADD a :one")]))[1].code);
    }
    assert.match(codes.at(-1), /^(ok|TransactionConflictException)$/);
    assert.equal((await read()).a.N, codes.filter(code => code === "ok").length);
    if (codes.at(-1) === "ok" && process.env.DDBLOCK_TEST_EMULATOR === "relay") /* emulators have no conflicts */
    {
        t.skip("no conflict arose");
    }
});

/* Returns a function that sends one transaction, always with the same token. It adds 1 to the data if "held" is 1. */
function repeatableCommit(lock, data)
{
    const request = {
        ClientRequestToken: crypto.randomUUID(),
        TransactItems: [
            { Update: { ...data.item, UpdateExpression: "ADD a :one", ExpressionAttributeValues: { ":one": VALUES[":one"] } } },
            { ConditionCheck: { ...lock.item, ConditionExpression: "held = :one", ExpressionAttributeValues: { ":one": VALUES[":one"] } } }
        ]
    };

    return () => ask("TransactWriteItems", request);
}

const reasonsOf = reply => reply.CancellationReasons?.map(reason => reason.Code).join() ?? reply.code;

test("a committed transaction succeeds again with its token, although its fence has become false", options, async t =>
{
    const [lock, data] = [await newItem(t), await newItem(t)];
    const commit = repeatableCommit(lock, data);

    await lock.update("SET held = :one");
    assert.equal(reasonsOf(await commit()), "ok");
    assert.equal((await lock.update("SET held = :two")).code, "ok");
    assert.equal(reasonsOf(await commit()), "ok");
    assert.equal((await data.read()).a.N, "1");
});

test("a cancelled transaction is evaluated again with its token", options, async t =>
{
    const [lock, data] = [await newItem(t), await newItem(t)];
    const commit = repeatableCommit(lock, data);

    assert.equal(reasonsOf(await commit()), "None,ConditionalCheckFailed");
    assert.equal(reasonsOf(await commit()), "None,ConditionalCheckFailed");
    await lock.update("SET held = :one");
    assert.equal(reasonsOf(await commit()), "ok");
    assert.equal((await data.read()).a.N, "1");
});

/* This is why the commits of a lock run one at a time. If AWS never shows a conflict, they need not. */
test("transactions that only check the same item can conflict", options, async t =>
{
    const lock = await newItem(t);
    const items = await Promise.all(Array.from({ length: 8 }, () => newItem(t)));
    const refusals = [];

    await lock.update("SET held = :one");
    for (let round = 0; round < 10 && refusals.length === 0; round++)
    {
        const replies = await Promise.all(items.map(data => repeatableCommit(lock, data)()));

        refusals.push(...replies.map(reasonsOf).filter(reasons => reasons !== "ok"));
    }
    assert.deepEqual(refusals.filter(reasons => reasons !== "None,TransactionConflict"), []);
    if (refusals.length === 0 && process.env.DDBLOCK_TEST_EMULATOR === "relay")
    {
        t.skip("no two checks conflicted, so commits might run in parallel");
    }
});

test("the messages about wrong keys are recognised", options, async t =>
{
    const { ddblock } = await newItem(t);

    for (const line of ["run KEY LOCK -- true", "run --fail-closed KEY LOCK -- true", "show KEY LOCK"])
    {
        const { status, output } = await ddblock(line.replace("KEY", "--partition-key other"));

        assert.equal(status, 78, output);
    }
});

test("a job runs again after a failure, and takes over from a dead run", options, async t =>
{
    let dies = false;
    const { ddblock } = await newItem(t, (operation, parameters, send) =>
        (dies && parameters.UpdateExpression?.startsWith("SET leaseDurationMs") ? { status: 200, body: "{}" } : send(parameters)));
    const job = "run --quiet --lease 5s --wait 1m --once-per 1d LOCK";

    assert.equal((await ddblock(`${job} -- false`)).status, 1);
    dies = true; /* the table never gets its release */
    assert.match((await ddblock(`${job} ${TOKEN}`)).output, /^2$/m);
    dies = false;
    assert.match((await ddblock(`${job} ${TOKEN}`)).output, /^3$/m);
    assert.equal((await ddblock(`${job} ${TOKEN}`)).output, "");
    assert.deepEqual(JSON.parse((await ddblock("jobs --json LOCK")).output).runs.map(run => run.result), ["succeeded", "died", "failed"]);
});

test("a failed run uses up its slot with --at-most-once", options, async t =>
{
    const { ddblock } = await newItem(t);

    assert.equal((await ddblock("run --slot 1 --at-most-once LOCK -- false")).status, 1);
    assert.equal((await ddblock(`run --slot 1 LOCK ${TOKEN}`)).output, "");
});

test("after raise, --forget catches up with the clock", options, async t =>
{
    const now = Date.now() - 60000; /* DynamoDB's clock counts, which may be behind */

    for (const above of [5, now - 3600000])
    {
        const { ddblock } = await newItem(t);

        assert.equal((await ddblock(`raise --above ${above} LOCK`)).status, 0);
        const { output } = await ddblock(`run --forget 30d --data d LOCK ${TOKEN}`);

        assert.ok(Number(output) > now, output);
    }
});
