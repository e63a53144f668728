/* methods.test.js - an SDK client whose methods the program has replaced either gets the requests, or is refused. */
"use strict";

const assert = require("assert");
const { promisify } = require("util");
const { DynamoDB, DynamoDBClient } = require("@aws-sdk/client-dynamodb");
const { DynamoDBDocument } = require("@aws-sdk/lib-dynamodb");

const support = require("./support.js");
const { acquire, release, testBesideOriginal, testEachWay } = require("./twins.js");

const { DocumentClient } = support.sdk2().DynamoDB;

const place = () => ({ endpoint: support.ENDPOINT, region: "us-east-1", credentials: { ...support.KEYS } });
const prefixed = (request, member) => ({ ...request, [member]: { ...request[member], id: `tenant#${request[member].id}` } });

class Tenant extends DocumentClient
{
    get(request, done) { return super.get(prefixed(request, "Key"), done); }
    put(request, done) { return super.put(prefixed(request, "Item"), done); }
    delete(request, done) { return super.delete(prefixed(request, "Key"), done); }
}

/* It would write a lock, and never call back. */
class Logged extends DynamoDBDocument
{
    async put(input) { return super.put(input); }
}

/** Checks that every kind of call is refused because of that method, and that none has written the lock.
 * @type {(way: any, client: any, name: string) => Promise<void>} */
async function assertRefused(way, client, name)
{
    const refusal = { status: "INVALID", message: new RegExp(`^the method ${name} of "dynamodb" is mocked.*memoryStore`) };

    assert.match((await new Promise(resolve => client.acquireLock("a", resolve))).message, refusal.message);
    await assert.rejects(client.withLock("a", assert.fail), refusal);
    await assert.rejects(client.acquireLocks(["a"]), refusal);
    await assert.rejects(client.showLock("a"), refusal);
    await assert.rejects(client.createTable({ ifNotExists: true }), refusal);
    assert.strictEqual(await way.item("a"), undefined);
}

testBesideOriginal("a subclass of SDK 2's DocumentClient gets the requests", async way =>
{
    for (const open of [way.failClosed, way.failOpen])
    {
        const lock = await acquire(open.call(way, { dynamodb: new Tenant(support.place()) }), "a");

        assert.deepStrictEqual([await way.isHeld("tenant#a"), await way.isHeld("a")], [true, false]);
        assert.deepStrictEqual([await release(lock), await way.isHeld("tenant#a")], [undefined, false]);
    }
});

testBesideOriginal("a later mock of SDK 2's DocumentClient gets the requests until it is restored", async (way, t) =>
{
    const dynamodb = support.documentClient();
    const client = way.failClosed({ dynamodb });
    const mocks = ["put", "delete"].map(name => t.mock.method(dynamodb, name, (_, done) => done()).mock);
    const lock = await acquire(client, "a");

    assert.deepStrictEqual([await way.isHeld("a"), await release(lock)], [false, undefined]);
    assert.deepStrictEqual(mocks.map(mock => mock.callCount()), [1, 1]);
    mocks.forEach(mock => mock.restore());
    await acquire(client, "a");
    assert(await way.isHeld("a"));
    if (way.ddblock === require(support.PACKAGE))
    {
        assert.strictEqual((await client.listLocks()).length, 1);
    }
});

testEachWay("a spy on putItem of SDK 2 gets the requests, also behind a DocumentClient", async (way, t) =>
{
    for (const choose of [documents => documents, documents => documents.service])
    {
        const documents = support.documentClient();
        const client = way.failClosed({ dynamodb: choose(documents) });
        const { mock } = t.mock.method(documents.service, "putItem");

        await client.withLock("a", async () => assert(await way.isHeld("a")));
        assert.strictEqual(mock.callCount(), 1);
    }
});

testEachWay("the replaced methods of SDK 2 may return a promise", async way =>
{
    const dynamodb = support.documentClient().service;

    ["getItem", "putItem", "deleteItem"].forEach(name => { dynamodb[name] = promisify(dynamodb[name]); });
    await way.failClosed({ dynamodb }).withLock("a", async () => assert(await way.isHeld("a")));
    assert(!await way.isHeld("a"));
});

testEachWay("a hard timeout ends a call through a mock of SDK 2 whose read cannot be aborted", async way =>
{
    const dynamodb = support.documentClient().service;
    let answer;

    dynamodb.getItem = () => ({ promise: () => new Promise(resolve => { answer = resolve; }) });
    await assert.rejects(way.failOpen({ dynamodb }).acquireLock("a", { hardTimeoutMs: 300 }), { status: "UNAVAILABLE" });
    answer?.({}); /* close() waits for it. */
});

testEachWay("an option that only the library obeys is refused once a mock gets the requests", async (way, t) =>
{
    if (way.hasLibrary)
    {
        const dynamodb = support.documentClient();
        const client = way.failOpen({ dynamodb, forgetMs: 86400000 });

        t.mock.method(dynamodb, "put");
        await assert.rejects(client.acquireLock("a"), { status: "INVALID", message: /^forgetMs needs/ });
    }
});

testEachWay("a subclass or a later mock of SDK 3's DynamoDBDocument is refused", async (way, t) =>
{
    const dynamodb = DynamoDBDocument.from(new DynamoDBClient(place()));
    const client = way.failClosed({ dynamodb });

    await assertRefused(way, way.failClosed({ dynamodb: new Logged(new DynamoDBClient(place())) }), "put");
    t.mock.method(dynamodb, "get", async () => ({}));
    await assertRefused(way, client, "get");
});

for (const [name, Client] of [["send", DynamoDBClient], ["putItem", DynamoDB]])
{
    testEachWay(`a spy on ${name} of SDK 3 is called without the addon, and refused with it until it is restored`, async (way, t) =>
    {
        const dynamodb = new Client(place());
        const before = way.failClosed({ dynamodb });
        const { mock } = t.mock.method(dynamodb, name);

        for (const client of [before, way.failClosed({ dynamodb })])
        {
            await (way.path === support.PACKAGE ? assertRefused(way, client, name) : client.withLock("a", () => {}));
        }
        assert.strictEqual(mock.callCount() > 0, way.path !== support.PACKAGE);
        mock.restore();
        await before.withLock("a", async () => assert(await way.isHeld("a")));
    });
}

testEachWay("tracers that wrap send or add middleware are not refused", async way =>
{
    class Traced extends DynamoDBClient
    {
        send(...given) { return super.send(...given); }
    }
    const wrapped = new DynamoDBClient(place());
    const withMiddleware = new DynamoDB(place());

    wrapped.send = wrapped.send.bind(wrapped);
    withMiddleware.middlewareStack.add(next => args => next(args));
    for (const dynamodb of [new Traced(place()), wrapped, withMiddleware])
    {
        await way.failClosed({ dynamodb }).withLock("a", async () => assert(await way.isHeld("a")));
    }
});

testEachWay("a lock is released in the table, with a warning, if a mock comes after its acquisition", async way =>
{
    const { out, code } = await way.run(`
        const dynamodb = support.documentClient();
        const lock = await new ddblock.FailClosed({ ...table, dynamodb, acquirePeriodMs: 1 }).acquireLock("a");

        dynamodb.delete = assert.fail;
        await lock.release();`);

    assert.deepStrictEqual([code, await way.isHeld("a")], [0, false], out);
    assert.match(out, /DdblockWarning: a lock does not call the method delete .* still reach the table/);
});

support.mustEnd();
