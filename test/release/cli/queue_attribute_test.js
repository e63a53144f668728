/* queue_attribute_test.js - what the queue costs in a table, and what happens if its attribute cannot be used. */
"use strict";

const assert = require("assert");
const { test } = require("node:test");

const { errorReply, tapTable } = require("../../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const options = { skip: !ENDPOINT };

test("a free lock that nobody waits for takes two writes and no read", options, async t =>
{
    const operations = [];
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
    {
        operations.push(operation);
        return send(parameters);
    });

    for (const state of ["new", "released"])
    {
        operations.length = 0;
        assert.equal((await ddblock("run --fair --lease 10m a -- true")).status, 0);
        assert.deepEqual(operations, ["UpdateItem", "UpdateItem"], state);
    }
});

/* No emulator checks the attributes of a write, so the proxy stands in for a policy with dynamodb:Attributes. */
for (const [policy, message] of [["omits", "is not authorized"], ["denies", "with an explicit deny"]])
{
    test(`a policy that ${policy} the attribute refuses only --fair, and the error names it`, options, async t =>
    {
        const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
            (/waiters/.test(JSON.stringify(parameters)) ? errorReply("AccessDeniedException", message) : send(parameters)));
        const fair = await ddblock("run --fair a -- echo ran");

        assert.equal(fair.status, 69);
        assert.match(fair.output, /"waiters" for the queue/);
        assert.deepEqual(await ddblock("run a -- echo ran"), { status: 0, output: "ran\n" });
        assert.match((await ddblock("list")).output, /^a +free +1 /m);
    });
}

test("an attribute waiters that is not a queue stops only --fair, and stays as it is", options, async t =>
{
    let planted;
    let kept;
    const ddblock = await tapTable(t, ENDPOINT, async (operation, parameters, send) =>
    {
        if (parameters.ExpressionAttributeValues?.[":owner"]?.S === "planter")
        {
            parameters.UpdateExpression = parameters.UpdateExpression.replace("SET ", "SET waiters = :planted, ");
            parameters.ExpressionAttributeValues[":planted"] = planted;
        }
        const reply = await send(parameters);

        kept = operation === "GetItem" ? JSON.parse(reply.body).Item.waiters : kept;
        return reply;
    });
    const tooMany = Array.from({ length: 33 }, (_, i) => String(i + 1));

    for (planted of [{ S: "alice" }, { SS: ["1"] }, { NS: ["0"] }, { NS: ["1.5"] }, { NS: [String(2 ** 53)] }, { NS: tooMany }])
    {
        assert.equal((await ddblock("run --owner planter a -- true")).status, 0);
        const fair = await ddblock("run --fair a -- echo ran");

        assert.equal(fair.status, 78, fair.output);
        assert.match(fair.output, /^ddblock: .*its attribute waiters is not a set of up to 32/);
        assert.match((await ddblock("show a")).output, /^state +free/m);
        assert.deepEqual(new Set(Object.values(kept).flat()), new Set(Object.values(planted).flat()));
    }
});

/* Version 0.1.0 worked on these tables. */
for (const key of ["waiters", "jobRun", "jobRunBefore", "jobRuns", "jobToken", "nextTokenStep"])
{
    test(`a table whose key is named ${key} continues to work`, options, async t =>
    {
        const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) => send(parameters), key);

        for (const line of ["raise --above 50 a", "run --forget 1d a -- true", "raise --above 9000000000000 b",
            "run --once-per 1h c -- true", "reset --yes c"])
        {
            const { status, output } = await ddblock(line);

            assert.equal(status, 0, `${line}: ${output}`);
        }
        assert.match((await ddblock("list")).output, /^a +free .*^b +free +9000000000000 .*^c +free +1 /ms);
        const fair = await ddblock("run --fair d -- echo ran");

        assert.match(fair.output, key === "waiters" ? /a key of the table has the name .* waiters\n$/ : /^ran\n$/);
    });
}
