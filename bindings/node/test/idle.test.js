/* idle.test.js - what a client keeps while many others come and go. */
"use strict";

const assert = require("assert");
const { once } = require("events");
const http = require("http");
const test = require("node:test");

const support = require("./support.js");
const { FailClosed, FailOpen } = require(support.PACKAGE);

const TABLE = { lockTable: "locks", partitionKey: "id" };

function open(config)
{
    return new FailOpen({ ...TABLE, dynamodb: support.place(), leaseDurationMs: 60000, ...config });
}

/* Makes enough clients to suspend all idle ones. */
function crowd()
{
    Array.from({ length: 40 }, () => open());
}

test.before(() => support.createTable("locks"));

test("a client is reopened only once, and its metrics continue", async () =>
{
    let openings = 0;
    const keys = { ...support.KEYS, expiration: Date.now() + 290000 }; /* too soon for a reopened store to keep them */
    const client = open({ dynamodb: { ...support.place(), credentials: () => (openings++, keys) } });
    const use = () => client.withLock("counted", () => {});

    await use();
    await use();
    assert.strictEqual(openings, 1);
    const { metrics } = client;
    crowd();
    assert.strictEqual(client.metrics, metrics);
    assert.strictEqual((await client.showLock("counted")).fencingToken, 2);
    crowd();
    await use();
    assert.strictEqual(openings, 2);
    assert.match(client.metrics, /^ddblock_acquisitions_total 3$/m);
});

test("held locks, waits and inspections go on", async () =>
{
    const lock = await open({ heartbeatPeriodMs: 50 }).acquireLock("busy");
    const waiting = open({ pollPeriodMs: 20 }).withLock("busy", { waitMs: Infinity }, next => next.fencingToken);
    const shown = open().showLock("busy");

    await new Promise(setImmediate);
    crowd();
    assert((await shown).held);
    for (const guid = lock._guid; guid.equals(lock._guid);)
    {
        await support.sleep(20);
    }
    await lock.release();
    assert.strictEqual(await waiting, 2);
});

/* The emulator has separate tables for each key. */
test("a reopened client has the credentials of its own environment", async () =>
{
    const [ours, theirs] = [support.KEYS.accessKeyId, `${support.KEYS.accessKeyId}X`].map(AWS_ACCESS_KEY_ID =>
    {
        Object.assign(process.env, { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY: "made-up" });
        return open({ dynamodb: { endpoint: support.ENDPOINT, region: "us-east-1" } });
    });

    crowd();
    await ours.withLock("own", () => {});
    await assert.rejects(theirs.acquireLock("own"), { status: "NO_TABLE" });
});

/* The emulator accepts any key, so a fake table refuses the wrong ones. */
test("a reopened client keeps its credentials until they are refused", async t =>
{
    let accepted = "FIRST";
    const signers = [];
    const server = http.createServer((request, reply) =>
    {
        signers.push(/Credential=(\w+)/.exec(request.headers.authorization)[1]);
        reply.writeHead(signers.at(-1) === accepted ? 200 : 400, { connection: "close" });
        reply.end(JSON.stringify(reply.statusCode === 200 ? {} : { __type: "com.amazon.coral.service#ExpiredTokenException" }));
    }).listen(0, "127.0.0.1");

    t.after(() => server.close());
    await once(server, "listening");
    const credentials = { ...support.KEYS, accessKeyId: accepted };
    const client = open({ dynamodb: { ...support.place(`http://127.0.0.1:${server.address().port}`), credentials } });

    await client.showLock("own");
    credentials.accessKeyId = "SECOND";
    crowd();
    await client.showLock("own");
    accepted = "SECOND";
    await client.showLock("own");
    assert.deepStrictEqual(signers, ["FIRST", "FIRST", "FIRST", "SECOND"]);
});

test("a reopened client remembers for how long it has seen a dead holder", async () =>
{
    const options = { limit: 2, waitMs: 0, takeOverWaitMs: 0 };
    const live = await open().acquireLock("dead");
    const client = open();
    const Item = { id: require(`${support.PACKAGE}/lib/native.js`).loadAddon().slotName("dead", 2), owner: "dead", guid: Buffer.alloc(64), fencingToken: 7, leaseDurationMs: 2000 };

    await support.documentClient().put({ TableName: "locks", Item }).promise();
    await assert.rejects(client.acquireLock("dead", options), { code: "FailedToAcquireLock" });
    crowd();
    await support.sleep(Item.leaseDurationMs * 1.1);
    assert.strictEqual(await client.withLock("dead", options, lock => lock.fencingToken), 8);
    await live.release();
});

test("it forgets only the oldest of too many locks that it did not get", async () =>
{
    const options = { waitMs: 0, takeOverWaitMs: 0 };
    const client = open();
    const busy = await client.acquireLock("busy");
    const Item = { id: "long dead", owner: "dead", guid: Buffer.alloc(64), fencingToken: 7, leaseDurationMs: 500 };

    await support.documentClient().put({ TableName: "locks", Item }).promise();
    for (let group = 0; group < 350; group++) /* The store is full after 335 groups. */
    {
        const ids = group === 300 ? [Item.id] : ["busy", ...Array.from({ length: 49 }, (_, i) => `order ${group} ${i}`)];

        await assert.rejects(client.acquireLocks(ids, options), { code: "FailedToAcquireLock" });
    }
    await busy.release();
    crowd();
    await support.sleep(Item.leaseDurationMs * 1.1);
    assert.strictEqual(await client.withLock(Item.id, options, lock => lock.fencingToken), 8);
});

test("the clean-up after a lost reply outlives its client", { timeout: 120000 }, async t =>
{
    const proxy = await support.startProxy();
    const client = new FailClosed({ ...TABLE, dynamodb: support.place(proxy.endpoint), acquirePeriodMs: 100 });

    t.after(proxy.stop);
    await proxy.tell("on PutItem 1 drop-reply");
    const Item = await client.withLock("ghost", () => support.item("locks", { id: "ghost" }));
    await client.close();
    crowd();
    await support.documentClient().put({ TableName: "locks", Item }).promise(); /* The request arrives once more. */
    while (!t.signal.aborted && await support.item("locks", { id: "ghost" }) !== undefined)
    {
        await support.sleep(100);
    }
});

test("after a garbage collection, a new client remembers a dead holder, and has the current keys", async () =>
{
    const Item = { id: "collected", owner: "dead", guid: Buffer.alloc(64), fencingToken: 7, leaseDurationMs: 2000 };

    await support.documentClient().put({ TableName: "locks", Item }).promise();
    const { out } = await support.run(`
        const { PACKAGE, place, sleep } = require(process.env.SUPPORT);
        const dynamodb = place();
        const attempt = () => new (require(PACKAGE).FailOpen)({ ...${JSON.stringify(TABLE)}, dynamodb, leaseDurationMs: 60000 })
            .withLock("collected", { waitMs: 0, takeOverWaitMs: 0 }, () => console.log("taken")).catch(error => console.log(error.status));
        const collect = ms => sleep(ms).then(() => gc());

        attempt().then(() => collect(2200)).then(attempt).then(() => collect(100)).then(() =>
        {
            dynamodb.accessKeyId += "X";
            return attempt();
        });`, { args: ["--expose-gc"] });

    assert.strictEqual(out, "NOT_ACQUIRED\ntaken\nNO_TABLE\n");
});

support.mustEnd();
