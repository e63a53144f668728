/* refusals_test.js - errors that AWS returns and no emulator does, so the proxy stands in for them. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const { test } = require("node:test");

const { errorReply, tap, tapTable } = require("../../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const OPTIONS = { skip: !ENDPOINT };
const NO_TABLE = errorReply("ResourceNotFoundException");

const isOnItems = operation => /Item$|^Scan$|^Query$/.test(operation);
const description = Table => ({ status: 200, body: JSON.stringify({ Table }) });

test("a disabled KMS key is a denial that names the key", OPTIONS, async t =>
{
    const disabled = errorReply("ValidationException", "KMS key disabled error: key/locks-7 is disabled.");
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
        isOnItems(operation) ? disabled : send(parameters));

    for (const line of ["run --service a -- true", "run --once-per 1h a -- true", "show a", "list", "doctor"])
    {
        const { status, output } = await ddblock(line);

        assert.equal(status, 69, output);
        assert.match(output, /its KMS key cannot be used.*key\/locks-7/);
        assert.doesNotMatch(output, /policy|"Allow"/);
    }
});

test("any other ValidationException keeps the status 64", OPTIONS, async t =>
{
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
        isOnItems(operation) ? errorReply("ValidationException", "Nothing to do with KMS at all") : send(parameters));

    assert.equal((await ddblock("run a -- true")).status, 64);
});

test("a denied tag asks for TagResource, and a denied table for CreateTable", OPTIONS, async t =>
{
    for (const action of ["TagResource", "CreateTable"])
    {
        const denial = errorReply("AccessDeniedException", `User: ann is not authorized to perform: dynamodb:${action} on it`);
        const { ddblock } = await tap(t, ENDPOINT, (operation, parameters, send) =>
            operation === "CreateTable" ? denial : send(parameters));
        const { status, output } = await ddblock(`table create --tag team=a ${crypto.randomUUID()}`).ended;

        assert.equal(status, 69, output);
        assert.match(output, new RegExp(`"Action":"dynamodb:${action}"`));
    }
});

test("a request that arrives unsigned is not blamed on a policy", OPTIONS, async t =>
{
    const { ddblock } = await tap(t, ENDPOINT, () => errorReply("MissingAuthenticationTokenException"));
    const { status, output } = await ddblock("run --table locks a -- true").ended;

    assert.equal(status, 69, output);
    assert.match(output, /arrived without a signature.*Authorization header/);
    assert.doesNotMatch(output, /"Allow"/);
});

test("doctor does not advise creating a table that is being created", OPTIONS, async t =>
{
    const creating = description({ TableStatus: "CREATING", KeySchema: [{ AttributeName: "id", KeyType: "HASH" }] });
    const { ddblock } = await tap(t, ENDPOINT, operation => operation === "DescribeTable" ? creating : NO_TABLE);
    const { status, output } = await ddblock("doctor --table locks").ended;

    assert.equal(status, 69, output);
    assert.match(output, /UpdateItem cannot be tested until the table is active/);
    assert.doesNotMatch(output, /permission:.*there is no table/);
});

test("a table that is being deleted is recognised without its keys", OPTIONS, async t =>
{
    const replies = {
        DescribeTable: description({ TableStatus: "DELETING" }),
        CreateTable: errorReply("ResourceInUseException")
    };
    const { ddblock } = await tap(t, ENDPOINT, operation => replies[operation] ?? NO_TABLE);
    const statuses = { "run --table locks a -- true": 78, "doctor --table locks": 78, "table create --if-not-exists locks": 69 };

    for (const [line, expected] of Object.entries(statuses))
    {
        const { status, output } = await ddblock(line).ended;

        assert.equal(status, expected, output);
        assert.match(output, /being deleted/);
        assert.doesNotMatch(output, /partition key/);
    }
});
