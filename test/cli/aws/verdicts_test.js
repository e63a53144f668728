/* verdicts_test.js - "doctor" and "table check" agree with "run". A proxy plays IAM policies and replicas. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const { test } = require("node:test");

const { errorReply, tap } = require("../../support/wiretap");
const { KEYS, attributesOf } = require("./policy");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const ONLY_FAIL_OPEN = /denies UpdateItem on a test item\. Only fail-open locks, the default kind, need/;

/* Creates a table with these options. In the result, "denies" is the policy, and "description" is added to the reply
 * to DescribeTable. */
async function createTable(t, keys = [])
{
    const name = `verdicts-${crypto.randomUUID()}`;
    const table = { denies: () => false, description: undefined };
    const { ddblock } = await tap(t, ENDPOINT, async (operation, parameters, send) =>
    {
        if (table.denies(operation, parameters))
        {
            return errorReply("AccessDeniedException");
        }
        const reply = await send(parameters);

        return operation !== "DescribeTable" || table.description === undefined ? reply
            : { status: 200, body: JSON.stringify({ Table: { ...JSON.parse(reply.body).Table, ...table.description } }) };
    });

    Object.assign(table, {
        async expect(expected, ...words)
        {
            const line = words.join(" ").replace("TABLE", name);
            const { status, output } = await ddblock(line).ended;

            assert.equal(status, expected, `ddblock ${line}: ${output}`);
            return output;
        },
        doctor: (expected, ...options) => table.expect(expected, "doctor --table TABLE", ...options),
        check: (expected, ...options) => table.expect(expected, "table check", ...options, "TABLE")
    });
    await table.expect(0, "table create", ...keys, "TABLE");
    return table;
}

test("a policy passes if and only if it allows the attributes of an acquisition", { skip: !ENDPOINT }, async t =>
{
    const table = await createTable(t);
    const needed = new Set();

    table.denies = (operation, parameters) =>
    {
        attributesOf(parameters).forEach(attribute => needed.add(attribute));
        return false;
    };
    await table.expect(0, "run --table TABLE a -- true");
    assert.ok(needed.has("expiresUnix"));
    table.denies = (operation, parameters) => attributesOf(parameters).some(attribute => !needed.has(attribute));
    await table.doctor(0);
    await table.check(0);
    for (const missing of [...needed].filter(attribute => !KEYS.includes(attribute)))
    {
        table.denies = (operation, parameters) => attributesOf(parameters).includes(missing);
        for (const output of [await table.doctor(69), await table.check(69)])
        {
            assert.match(output, ONLY_FAIL_OPEN);
            assert.match(output, new RegExp(`dynamodb:Attributes, it must allow .*\\b${missing}\\b`));
        }
    }
});

test("a key that is named expiresUnix is not updated", { skip: !ENDPOINT }, async t =>
{
    const key = "--partition-key expiresUnix";
    const table = await createTable(t, [key]);

    /* DynamoDB rejects such an update before it evaluates the condition, but emulators need not. */
    table.denies = (operation, parameters) => /expiresUnix/.test(parameters.UpdateExpression);
    await table.doctor(0, key);
});

test("a role for fail-closed locks learns that only fail-open locks need UpdateItem", { skip: !ENDPOINT }, async t =>
{
    const table = await createTable(t);

    table.denies = operation => operation === "UpdateItem";
    await table.expect(0, "run --table TABLE --fail-closed a -- true");
    assert.match(await table.doctor(69), ONLY_FAIL_OPEN);
    assert.match(await table.check(69), ONLY_FAIL_OPEN);
    table.denies = operation => operation === "GetItem";
    assert.doesNotMatch(await table.doctor(69), /fail-open/);
});

test("a policy must allow the return values of an acquisition", { skip: !ENDPOINT }, async t =>
{
    const table = await createTable(t);

    for (const value of ["UPDATED_NEW", "ALL_OLD"])
    {
        table.denies = (operation, parameters) => Object.values(parameters).includes(value);
        await table.expect(69, "run --table TABLE a -- true");
        for (const output of [await table.doctor(69), await table.check(69)])
        {
            assert.match(output, new RegExp(`dynamodb:ReturnValues must allow .*${value}`));
        }
    }
});

test("a type that is not the table's fails, even if it is only the default", { skip: !ENDPOINT }, async t =>
{
    const table = await createTable(t, ["--partition-key id:N --sort-key part:B"]);

    for (const keys of ["--sort-key part:B", "--partition-key id:N --sort-key part:S"])
    {
        assert.match(await table.doctor(78, keys), /BAD +keys: .* "id" \(N\) and the sort key "part" \(B\)/);
        assert.deepEqual((await table.check(78, keys)).match(/^\w+: keys/gm), ["wrong: keys"]);
    }
    assert.match(await table.doctor(0, "--partition-key id:N --sort-key part:B"), /keys: as in the options, of type N and B\n/);
});

test("without DescribeTable, keys of the given types pass", { skip: !ENDPOINT }, async t =>
{
    for (const keys of ["--partition-key id:N", "--partition-key id:B", "--sort-key part:N"])
    {
        const table = await createTable(t, [keys]);

        table.denies = operation => operation === "DescribeTable";
        assert.doesNotMatch(await table.doctor(0, keys), /keys: /);
        await table.check(0, keys);
        await table.doctor(78, keys.slice(0, -":N".length));
    }
});

test("without DescribeTable, a wrong type for a string key fails", { skip: !ENDPOINT }, async t =>
{
    const table = await createTable(t);

    table.denies = operation => operation === "DescribeTable";
    await table.doctor(78, "--partition-key id:N");
    await table.check(78, "--partition-key id:N");
});

test("the first problem decides the exit status, whatever the later stages find", { skip: !ENDPOINT }, async t =>
{
    const table = await createTable(t);

    /* Reading a lock and trying locks would both succeed in this table. */
    table.description = { Replicas: [{ RegionName: "eu-west-1" }], MultiRegionConsistency: "EVENTUAL" };
    assert.match(await table.check(78), /^wrong: replicas: .* two holders/m);
    assert.doesNotMatch(await table.doctor(78, "--try-locks"), /trial: /);
    table.denies = operation => operation === "UpdateItem";
    assert.match(await table.check(78), /^wrong: replicas: .*^wrong: permission: /ms);
    assert.match(await table.doctor(78), /BAD +replicas: .*BAD +permission: /s);
});
