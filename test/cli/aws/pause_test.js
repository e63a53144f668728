/* pause_test.js - "ddblock pause --limit" when the renewal of its first slot fails, and
 * "ddblock pause" when it cannot read a further slot. */
"use strict";

const assert = require("assert");
const { test } = require("node:test");
const { setTimeout } = require("timers/promises");

const { errorReply, tapTable } = require("../../support/wiretap");
const { attributesOf } = require("./policy");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;

/* The second slot takes a second, so the first must be renewed. The first of those renewals are
 * answered with the given replies. Returns the command's end, and the renewals that were passed on. */
async function pause(t, replies)
{
    const renewals = [];
    const ddblock = await tapTable(t, ENDPOINT, async (operation, parameters, send) =>
    {
        const isRenewal = parameters.ConditionExpression?.includes("guid IN");

        if (parameters.Key?.id.S === "a/2" && !isRenewal)
        {
            await setTimeout(1000);
        }
        if (parameters.Key?.id.S === "a" && isRenewal)
        {
            if (replies.length > 0)
            {
                return replies.shift();
            }
            renewals.push(parameters);
        }
        return send(parameters);
    });

    return { ...await ddblock("pause --create --for 1h --limit 2 a"), renewals };
}

for (const [fault, reply] of Object.entries({
    "is throttled": errorReply("ThrottlingException"),
    "meets a server error": { status: 500, body: "{}" }
}))
{
    test(`a renewal that ${fault} is repeated, and names no data`, { skip: !ENDPOINT }, async t =>
    {
        const { status, output, renewals } = await pause(t, [reply]);

        assert.equal(status, 0, output);
        assert.equal(renewals.length, 1);
        assert.doesNotMatch(attributesOf(renewals[0]).join(), /data/);
    });
}

test("a denied renewal is reported for its slot", { skip: !ENDPOINT }, async t =>
{
    const { status, output } = await pause(t, Array(1000).fill(errorReply("AccessDeniedException")));

    assert.equal(status, 69);
    assert.match(output, /"a": the pause is not confirmed: it may end in 35\d\d s/);
    assert.doesNotMatch(output, /"a" is paused/);
    assert.match(output, /"a\/2" is paused for 1 h/);
});

test("without --limit, a failed read of a slot prevents the pause, unless it is denied", { skip: !ENDPOINT }, async t =>
{
    let reply = errorReply("ResourceNotFoundException");
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
        parameters.Key?.id.S === "a/3" ? reply : send(parameters));

    assert.equal((await ddblock("pause --create --for 1h a")).status, 69);
    assert.equal((await ddblock("run --no-wait a -- true")).status, 0);
    reply = errorReply("AccessDeniedException");
    assert.equal((await ddblock("pause --for 1h a")).status, 0);
});
