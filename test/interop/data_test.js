/* data_test.js - data of a holder, and locks that may be forgotten, beside the npm package. It writes
 * whole items, and so removes both. */
"use strict";

const assert = require("assert");
const { test } = require("node:test");
const sides = require("./sides.js");

const THEIRS = { config: { leaseDurationMs: 3000, heartbeatPeriodMs: 500 } };

function shown(where, lock)
{
    return sides.tool(where, ["show", "--data", "--table", where.table, lock.text]);
}

/* Runs a command under the lock; what it prints. */
async function run(where, lock, options, ...command)
{
    const { status, out, err } = await sides.tool(where,
        ["run", "--table", where.table, ...options, lock.text, "--", ...command]);

    assert.equal(status, 0, err);
    return out;
}

function token(where, lock, ...options)
{
    return run(where, lock, options, "sh", "-c", "echo \"$DDBLOCK_FENCING_TOKEN\"").then(Number);
}

async function playData(where, lock)
{
    await run(where, lock, ["--data", "ours"], "true");
    const other = sides.theirs(where, lock, "npm", THEIRS);
    assert.equal(await other.held, 2);
    assert.equal((await shown(where, lock)).status, 75); /* held, but not by us */
    const { out } = await sides.tool(where, ["show", "--json", "--table", where.table, lock.text]);
    assert.equal(JSON.parse(out).held_since_unix_ms, undefined);
    await other.release();
    assert.equal((await sides.readItem(where, lock)).data, undefined);
}

async function playForgetting(where, lock)
{
    const first = await token(where, lock, "--forget", "30d");
    assert(Math.abs(first - Date.now()) < 600000);
    assert((await sides.readItem(where, lock)).expiresUnix !== undefined);

    /* As long as it was the last to use the lock, the lock stays. */
    const other = sides.theirs(where, lock, "npm", THEIRS);
    assert.equal(await other.held, first + 1);
    await other.release();
    assert.equal((await sides.readItem(where, lock)).expiresUnix, undefined);
    assert.equal(await token(where, lock, "--forget", "30d"), first + 2);

    /* What docs/protocol.md warns of: TTL deletes the item, and it begins at 1. */
    await where.dynamodb.deleteItem({ TableName: where.table, Key: lock.key }).promise();
    const late = sides.theirs(where, lock, "npm", THEIRS);
    assert.equal(await late.held, 1);
    await late.release();
    assert.equal(await token(where, lock, "--forget", "30d"), 2);
    assert.equal((await sides.readItem(where, lock)).expiresUnix, undefined);
}

test("data and forgotten locks, and the npm package", sides.options(2), async t =>
{
    let number = 0;

    for (const [emulator, endpoint] of sides.emulators())
    {
        const where = await sides.makeTable(endpoint, "S", "");
        await sides.subtest(t, where, `${emulator}: data`, () => playData(where, sides.name({ S: `data-${number++}` })));
        await sides.subtest(t, where, `${emulator}: forgetting`,
            () => playForgetting(where, sides.name({ S: `order-${number++}` })));
    }
    await sides.endAll();
});
