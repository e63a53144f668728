/* limit_test.js - at most three at a time: six of ours that know the limit, one of ours that does not,
 * and one of the npm package. */
"use strict";

const assert = require("assert");
const { test } = require("node:test");
const sides = require("./sides.js");
const { assertPromise } = require("../support/promise.js");

const LIMIT = 3;
const CLIENTS = 8;
const HANDOVERS = 12;
const LEASE_MS = 40000;
const POLL_MS = 1000;
const NOISE_MS = 1000;
const START_MS = 120000; /* for eight processes to start where the machine is busy */

/* Client 0 is of the package, client 1 knows of no limit. */
function begin(where, lock, client)
{
    if (client === 0)
    {
        return sides.theirs(where, lock, "npm", {
            config: { leaseDurationMs: LEASE_MS, heartbeatPeriodMs: 3000, retryCount: 1000 }
        });
    }
    return sides.ours(where, lock, ["--json-log", "--lease", `${LEASE_MS}ms`, "--poll", `${POLL_MS}ms`,
        ...(client === 1 ? [] : ["--limit", String(LIMIT)])]);
}

/* Returns the time of the release. */
async function release(side)
{
    await side.release();
    return side.told ? Date.parse((await side.told("released")).time) : Date.now();
}

async function play(where, t)
{
    const lock = sides.name({ S: `limited ${Math.random()}` });
    const holders = new Map(); /* by slot */
    const clients = [];
    const waits = [];
    let wake = () => {};
    let failure = null;

    function start(client)
    {
        const side = begin(where, lock, client);
        clients[client] = side;
        side.held.then(async () =>
        {
            const event = client === 0 ? {} : await side.told("acquired");
            const slot = event.slot || 1;
            side.taken = event.time ? Date.parse(event.time) : Date.now();
            assertPromise(!holders.has(slot), `two have slot ${slot}`);
            assertPromise(slot <= LIMIT, `slot ${slot} is beyond the limit`);
            holders.set(slot, client);
            wake(side);
        }).catch(error =>
        {
            failure ??= error; /* also while nobody waits in next() */
            wake();
        });
    }

    async function next()
    {
        assert.ifError(failure);
        const side = await sides.within(START_MS, "a slot", new Promise(resolve => { wake = resolve; }));
        assert.ifError(failure);
        return side;
    }

    for (let client = 0; client < CLIENTS; client++)
    {
        start(client);
    }
    while (holders.size < LIMIT)
    {
        await next();
    }
    await sides.sleep(2 * POLL_MS); /* a fourth would have come */
    for (let i = 0; i < HANDOVERS; i++)
    {
        assert.equal(holders.size, LIMIT);
        const [slot, client] = [...holders][i % LIMIT];
        holders.delete(slot);
        const [following, free] = await Promise.all([next(), release(clients[client])]);
        waits.push(following.taken - free);
        start(client);
    }
    assert.ifError(failure);
    t.diagnostic(`free slots were taken after ${waits.join(", ")} ms`);
    assert.ok(Math.max(...waits) <= 1.25 * POLL_MS + NOISE_MS);
    for (const side of clients)
    {
        await (side.child ? side.kill() : side.has && side.release());
    }
}

test("at most three at a time", sides.options(2), async t =>
{
    await Promise.all(sides.emulators().map(async ([emulator, endpoint]) =>
    {
        const where = await sides.makeTable(endpoint, "S");
        await sides.subtest(t, where, emulator, own => play(where, own));
    }));
    await sides.endAll();
});
