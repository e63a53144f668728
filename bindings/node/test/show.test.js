/* show.test.js - what a lock shows to those who do not ask for it. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const path = require("path");
const test = require("node:test");

const support = require("./support.js");
const { tap } = require(`${support.ROOT}/test/support/wiretap.js`);
const { testEachWay } = require("./twins.js");
const { FailClosed, FailOpen } = require(support.PACKAGE);
const { descriptorLimit } = require("../lib/pool/descriptors.js");

const { DynamoDB } = require(path.join(__dirname, "node_modules", "@aws-sdk", "client-dynamodb"));

const dynamodb = support.documentClient();
const FULL_RATE = { skip: descriptorLimit() < 6400 && "optional: needs a limit of 6,400 open files" };

function open(more)
{
    return new FailOpen({
        dynamodb, lockTable: "locks", partitionKey: "id", leaseDurationMs: 20000, owner: "me", ...more
    });
}

test.before(() => support.createTable("locks"));

test("from the first holder to the last", async () =>
{
    const [client, other] = [open(), open({ owner: "other" })];

    assert.deepStrictEqual(await other.showLock("leader"), { owner: "", held: false });
    const before = Date.now();
    const lock = await client.acquireLock("leader", { data: "http://10.0.0.5:8080/ä" });
    const { writtenUnixMs, heldSinceUnixMs, ...shown } = await other.showLock("leader");
    assert(writtenUnixMs >= before && writtenUnixMs <= Date.now());
    assert(heldSinceUnixMs >= before && heldSinceUnixMs <= Date.now());
    assert.strictEqual(JSON.parse(JSON.stringify(await other.showLock("leader"))).heldSinceUnixMs, heldSinceUnixMs);
    assert.deepStrictEqual(shown, {
        owner: "me", data: "http://10.0.0.5:8080/ä", held: true, fencingToken: 1, leaseDurationMs: 20000
    });
    await lock.release();
    const free = await other.showLock("leader");
    assert(free.writtenUnixMs >= writtenUnixMs);
    assert.deepStrictEqual(free, { owner: "me", held: false, fencingToken: 1, writtenUnixMs: free.writtenUnixMs });
    await (await client.acquireLock("leader", { onceSlot: 7 })).releaseDone();
    const { begunUnixMs, doneUnixMs, doneSlot } = await other.showLock("leader");
    assert(begunUnixMs >= before && doneUnixMs >= before);
    assert.strictEqual(doneSlot, 7);
});

test("keys of all types, and a lock that fails closed", async () =>
{
    for (const [types, id, sort] of [["NB", 1.5, Buffer.from([0, 255])], ["BN", new Uint8Array([7]), 2n], ["SS", "a", "b"]])
    {
        const lockTable = await support.createTable(`sorted-${types}`, types);
        const client = new FailClosed({
            dynamodb, lockTable, partitionKey: "id", sortKey: "sort", acquirePeriodMs: 100, owner: "me"
        });
        const lock = await client.acquireLock({ id, sort });

        assert.deepStrictEqual(support.timeless(await client.showLock({ id, sort })), { owner: "me", held: true });
        await lock.release();
        assert.strictEqual((await client.showLock({ id, sort })).held, false);
        await assert.rejects(client.showLock(id), /missing required sortKey/);
    }
});

testEachWay("the marks of a job are shown, but not the data of an earlier holder", async way =>
{
    const marks = { begunUnixMs: 3000, doneUnixMs: 2000, doneSlot: 7 };

    await way.usurp("a", { ...marks, data: Buffer.from("stale"), dataToken: 4 });
    const { held, data, begunUnixMs, doneUnixMs, doneSlot } = await way.failOpen().showLock("a");
    assert.deepStrictEqual({ held, data, begunUnixMs, doneUnixMs, doneSlot }, { held: true, data: undefined, ...marks });
});

test("a break that fails is not taken for a change of the lock", async () =>
{
    await open().withLock("unbroken", async () =>
        assert.rejects(open({ lockTable: "none" }).breakLock("unbroken", await open().showLock("unbroken")), { status: "NO_TABLE" }));
});

test("an item that is no lock", async () =>
{
    await dynamodb.put({ TableName: "locks", Item: { id: "user 5", name: "Ada" } }).promise();
    const { held, defect } = await open().showLock("user 5");

    assert.strictEqual(held, false);
    assert.match(defect, /another program's record/);
});

testEachWay("another client's lock is left alone, and its table's keys still work", async way =>
{
    const Item = { key: "report", ownerName: "host", leaseDuration: "20000", recordVersionNumber: "0b5c" };
    const warning = /awslabs.*give ddblock a table of its own/;

    await way.useTable("S", ["key"]);
    await dynamodb.put({ TableName: way.table.lockTable, Item }).promise();
    await assert.rejects(way.failOpen().acquireLock("report"), way.hasLibrary ? warning : Error);
    assert.deepStrictEqual(await way.item("report"), Item);
    await (await way.failOpen().acquireLock("ours")).release();
    if (way.hasLibrary)
    {
        assert.match((await way.failOpen().showLock("report")).defect, warning);
        await assert.rejects(way.failOpen({ partitionKey: "id" }).acquireLock("report"), warning);
    }
});

/* libuv's, which read files; by default there are four for all workers
 * (https://nodejs.org/api/cli.html#uv_threadpool_sizesize). */
test("credentials in a file that the only thread for files must read", async () =>
{
    const { out } = await support.run(`
        const fs = require("fs");
        const support = require(process.env.SUPPORT);
        const { FailOpen } = require(support.PACKAGE);
        const credentials = async () => {
            await fs.promises.readFile(process.env.SUPPORT);
            return support.KEYS;
        };
        const client = new FailOpen({
            dynamodb: { endpoint: support.ENDPOINT, region: "us-east-1", credentials },
            lockTable: "locks", partitionKey: "id", leaseDurationMs: 20000
        });
        client.showLock("nobody's").then(console.log, console.log);`, { env: { UV_THREADPOOL_SIZE: "1" } });

    assert.strictEqual(out, "{ owner: '', held: false }\n");
});

test("many at once", async () =>
{
    const client = open();
    const lock = await client.acquireLock("17");
    const shown = await Promise.all(Array.from({ length: 200 }, (_, i) => client.showLock(`${i}`)));

    assert.deepStrictEqual(shown.flatMap(({ held }, i) => (held ? [i] : [])), [17]);
    await lock.release();
});

/* The table answers nothing until it has 50 reads. At that rate, 1,000 calls take 20 round trips. */
test("50 reads are in flight at once, and each lock is read once", FULL_RATE, async t =>
{
    const ids = Array.from({ length: 50 }, (_, i) => `${i}`);
    const read = [];
    let answer;
    const reply = new Promise(resolve => { answer = () => resolve({ status: 200, body: "{}" }); });
    const { env } = await tap(t, support.ENDPOINT, (operation, { Key }) =>
    {
        if (read.push(Key.id.S) === ids.length)
        {
            answer();
        }
        return reply;
    });
    const client = open({ dynamodb: support.documentClient(env.AWS_ENDPOINT_URL_DYNAMODB) });

    await Promise.all(ids.map(id => client.showLock(id))).finally(answer).finally(() => client.close());
    assert.deepStrictEqual(read.sort(), ids.sort());
});

test("a burst of hanging reads leaves connections for the locks", FULL_RATE, async t =>
{
    let reads = 0;
    const { env } = await tap(t, support.ENDPOINT, (operation, parameters, send) =>
    {
        return operation === "GetItem" && parameters.Key.id.S === "hangs" ? new Promise(() => reads++) : send(parameters);
    });
    const client = open({ dynamodb: support.documentClient(env.AWS_ENDPOINT_URL_DYNAMODB) });
    const shows = Promise.allSettled(Array.from({ length: 200 }, () => client.showLock("hangs")));

    await support.eventually(() => reads >= 50);
    await (await client.acquireLock("beside the burst")).release();
    const readsBeside = reads;

    await client.close();
    await shows;
    assert.ok(readsBeside < 128, `${readsBeside} reads`);
});

/* A store keeps the sockets of a burst, and one that holds a lock is never disconnected. */
test("bursts on twenty stores leave half of Lambda's descriptors to the program", async t =>
{
    const { env } = await tap(t, support.ENDPOINT, (operation, parameters, send) =>
        (operation === "GetItem" ? support.sleep(10).then(() => ({ status: 200, body: "{}" })) : send(parameters)));
    const { out, code } = await support.run(`
        const fs = require("fs");
        const support = require(process.env.SUPPORT);
        const { FailOpen } = require(support.PACKAGE);
        (async () => {
            for (let i = 0; i < 20; i++) {
                const dynamodb = support.place(process.env.TAP);
                const client = new FailOpen({ dynamodb, lockTable: "locks", partitionKey: "id", leaseDurationMs: 600000 });
                await client.acquireLock("beside burst " + i);
                await Promise.all(Array.from({ length: 60 }, () => client.showLock("a")));
            }
            console.log(fs.readdirSync("/proc/self/fd").length);
            process.exit();
        })();
    `, { env: { TAP: env.AWS_ENDPOINT_URL_DYNAMODB }, descriptors: 1024 });

    assert.strictEqual(code, 0, out);
    assert.ok(Number(out) < 512, `${out} descriptors`);
});

test("pending reads keep the process alive until their client is closed", async () =>
{
    const silent = await support.startSilent();
    const { out, code } = await support.run(`
        const support = require(process.env.SUPPORT);
        const client = new (require(support.PACKAGE).FailOpen)({
            dynamodb: support.place(process.env.SILENT), lockTable: "locks", partitionKey: "id", leaseDurationMs: 20000
        });
        Promise.allSettled(Array.from({ length: 200 }, () => client.showLock("a")))
            .then(all => console.log(...new Set(all.map(({ reason }) => reason.code))));
        setTimeout(() => client.close(), 200).unref();
        setTimeout(() => process.exit(1), 10000).unref(); // The library would give up after 15 s.
    `, { env: { SILENT: silent.endpoint } });

    silent.stop();
    assert.deepStrictEqual({ out, code }, { out: "RequestAbortedError\n", code: 0 });
});

test("what cannot be shown", async () =>
{
    const client = open();

    await assert.rejects(client.showLock(), { code: "ValidationException", message: /must be a string, a number/ });
    await assert.rejects(client.showLock({ name: "a" }), { code: "ValidationException" });
    await assert.rejects(client.showLock(""), { code: "ValidationException" });
    await assert.rejects(client.showLock(5), { code: "ValidationException", statusCode: 400 });
    await assert.rejects(open({ lockTable: "none" }).showLock("a"), { code: "ResourceNotFoundException" });
    await client.close();
    await assert.rejects(client.showLock("a"), { code: "RequestAbortedError" });
});

test("a table that does not answer holds nothing up, and closing the client ends the wait", async () =>
{
    const silent = await support.startSilent();
    const nowhere = new DynamoDB({ region: () => new Promise(() => {}) });

    for (const client of [open({ dynamodb: support.documentClient(silent.endpoint) }), open({ dynamodb: nowhere })])
    {
        const shown = Promise.allSettled(Array.from({ length: 10 }, () => client.showLock("a")));

        await support.sleep(100);
        await fs.promises.readFile(__filename);
        await client.close();
        assert((await shown).every(({ reason }) => reason.code === "RequestAbortedError"));
    }
    silent.stop();
    assert.strictEqual((await open().showLock("a")).held, false);
});

support.mustEnd();
