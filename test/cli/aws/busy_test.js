/* busy_test.js - a wait that ends on a failed request is "busy" only if the lock was when last seen. The emulators
 * never run out of capacity, so the proxy throttles. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const { once } = require("events");
const { describe, it } = require("node:test");

const { errorReply, tap } = require("../../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const THROTTLED = errorReply("ProvisionedThroughputExceededException");

/* Creates a table, and holds its lock "a". Returns the arguments that name the lock, and a function that releases it. */
async function hold(t)
{
    const table = `busy-${crypto.randomUUID()}`;
    const lock = `--table ${table} --lease 1m a`;
    const { ddblock } = await tap(t, ENDPOINT, (operation, parameters, send) => send(parameters));

    await ddblock(`table create ${table}`).ended;
    const holder = ddblock(`run ${lock} -- cat`, { stdio: "pipe" });
    const release = () =>
    {
        holder.stdin.end();
        return holder.ended;
    };

    t.after(() => holder.kill("SIGKILL"));
    holder.stdin.write("held\n");
    await once(holder.stdout, "data");
    return { lock, release };
}

/* Runs a waiter whose first write to "a" is answered, after which the holder releases. All other writes fail. */
async function waitForReleasedLock(t, options, failure)
{
    const { lock, release } = await hold(t);
    let writes = 0;
    const { ddblock } = await tap(t, ENDPOINT, async (operation, parameters, send) =>
    {
        if (operation !== "GetItem" && (parameters.Key.id.S !== "a" || ++writes > 1))
        {
            return failure;
        }
        const reply = await send(parameters);

        if (operation !== "GetItem")
        {
            await release();
        }
        return reply;
    });

    return ddblock(`run ${options} --wait 6s --poll 100ms --conflict-exit-code 0 ${lock} -- true`).ended;
}

describe("a waiter", { skip: !ENDPOINT, concurrency: true }, () =>
{
    for (const options of ["--quiet", "--once-per 1h", "--limit 2", "--limit 2 --exclusive", "--also b"])
    {
        it(`reports throttling on a lock that is not busy, with ${options}`, async t =>
        {
            const { status, output } = await waitForReleasedLock(t, options, THROTTLED);

            assert.equal(status, 69, output);
            assert.match(output, /throttled/);
        });
    }

    for (const [name, failure] of [["HTTP 503", { status: 503, body: "" }], ["a closed connection", null]])
    {
        it(`reports ${name} on a free lock`, async t =>
        {
            const { status, output } = await waitForReleasedLock(t, "--quiet", failure);

            assert.equal(status, 69, output);
        });
    }

    it("reports a busy lock to a writer if one slot is held, although a free one fails first", async t =>
    {
        const table = `busy-${crypto.randomUUID()}`;
        const held = { guid: { S: "g" }, owner: { S: "ann" }, fencingToken: { N: "1" }, leaseDurationMs: { N: "600000" } };
        const refusal = { status: 400, body: JSON.stringify({ __type: "ConditionalCheckFailedException", Item: held }) };
        const asked = new Set();
        /* Slots 2 and 3 are held at first. Then slot 2 is free but cannot be written, and slot 3 gets no reply. */
        const { ddblock } = await tap(t, ENDPOINT, (operation, parameters, send) =>
        {
            const slot = parameters.Key?.id.S.match(/\d$/)?.[0];

            if (slot === undefined)
            {
                return send(parameters);
            }
            if (operation === "UpdateItem" && !asked.has(slot))
            {
                asked.add(slot);
                return refusal;
            }
            if (slot === "3")
            {
                return new Promise(() => {});
            }
            return operation === "GetItem" ? send(parameters) : errorReply("ReplicatedWriteConflictException");
        });

        await ddblock(`table create ${table}`).ended;
        const line = `run --table ${table} --limit 3 --exclusive --lease 1m --wait 8s --poll 100ms a -- true`;
        const { status, output } = await ddblock(line).ended;

        assert.equal(status, 75, output);
        assert.match(output, /slot 3: the lock is held by ann/);
    });

    it("reports a busy lock if it last saw a holder", async t =>
    {
        const { lock } = await hold(t);
        let polls = 0;
        const { ddblock } = await tap(t, ENDPOINT, (operation, parameters, send) =>
            operation === "GetItem" && ++polls > 1 ? THROTTLED : send(parameters));
        const { status, output } = await ddblock(`run --wait 20s --poll 100ms ${lock} -- true`).ended;

        assert.equal(status, 75, output);
        assert.match(output, /the lock is held by .*the last request failed.*throttled/);
    });
});
