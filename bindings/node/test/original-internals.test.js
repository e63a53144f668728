/* original-internals.test.js - what programs use of the npm package though its README does not promise it. */
"use strict";

const assert = require("assert");
const { AsyncLocalStorage } = require("async_hooks");
const path = require("path");
const test = require("node:test");
const { inspect } = require("util");

const support = require("./support.js");
const { FailClosed, FailOpen, LockClient } = require(support.PACKAGE);
const { placeOf } = require(path.join(support.PACKAGE, "lib", "sdk", "place.js"));
const { DynamoDB } = require(path.join(__dirname, "node_modules", "@aws-sdk", "client-dynamodb"));

const TABLE = { dynamodb: support.documentClient(), lockTable: "locks", partitionKey: "id" };
const OPEN = { ...TABLE, leaseDurationMs: 20000 };

test.before(() => support.createTable("locks"));

test("_guid is the lock's id, and the guid in the table", async () =>
{
    const lock = await new FailOpen(OPEN).acquireLock("id");
    const id = lock._guid.toString("hex");

    assert.strictEqual((await support.item("locks", { id: "id" })).guid.toString("hex"), id);
    await lock.release();
    assert.strictEqual(lock._guid.toString("hex"), id);
    assert.strictEqual(lock._config.partitionID, "id");
});

test("whoever logs a lock does not give its guid away", async () =>
{
    const lock = await new FailOpen(OPEN).acquireLock("secret");
    const guid = lock._guid;
    const logged = inspect(lock, { depth: Infinity }) + JSON.stringify(lock);

    for (const form of [inspect(guid), guid.toString("hex"), guid.toString("base64"), JSON.stringify(guid)])
    {
        assert(!logged.includes(form), logged);
    }
    await lock.release();
});

test("a program may read _retryCount, and give a lock a signal of its own", async () =>
{
    assert.deepStrictEqual([undefined, 0].map(retryCount => new FailOpen({ ...OPEN, retryCount })._retryCount), [1, 0]);
    await new FailOpen(OPEN).withLock("signal", lock => assert.strictEqual(Object.assign(lock, { signal: "mine" }).signal, "mine"));
});

test("errors are logged as JSON", async () =>
{
    const lock = await new FailClosed({ ...TABLE, acquirePeriodMs: 1 }).acquireLock("logged");
    const refused = await new FailClosed({ ...TABLE, acquirePeriodMs: 1 }).acquireLock("logged").catch(error => error);
    const missing = await new FailOpen({ ...OPEN, lockTable: "none" }).acquireLock("a").catch(error => error);

    assert.strictEqual(JSON.parse(JSON.stringify(refused)).message, "Failed to acquire lock.");
    assert.match(JSON.parse(JSON.stringify(refused)).originalError.message, /held by/);
    assert.strictEqual(`${refused}`, "Error: Failed to acquire lock.");
    const { name, code, statusCode, message } = missing;
    assert.deepStrictEqual({ name, code, statusCode },
        { name: "ResourceNotFoundException", code: "ResourceNotFoundException", statusCode: 400 });
    assert.strictEqual(JSON.parse(JSON.stringify(missing)).message, message);
    await lock.release();
});

test("clients and locks behind a Proxy, or as a prototype", async () =>
{
    const client = new FailOpen(OPEN);

    for (const disguised of [Object.create(client), new Proxy(client, {}), Object.create(new Proxy(client, {}))])
    {
        assert(disguised instanceof FailOpen && disguised instanceof LockClient);
        const lock = new Proxy(await disguised.acquireLock("disguised"), {});
        assert(lock.held && lock.remainingMs > 0);
        await lock.ensure(1);
        await lock.release();
    }
});

test("an endpoint that is set after the client was made", async () =>
{
    const silent = await support.startSilent();
    const dynamodb = support.documentClient(silent.endpoint);
    const client = new FailOpen({ ...OPEN, dynamodb });

    dynamodb.service.setEndpoint(support.ENDPOINT);
    const lock = await client.acquireLock("set later");
    dynamodb.service.setEndpoint(silent.endpoint); /* held locks stay where they are */
    await lock.release();
    assert.strictEqual((await support.item("locks", { id: "set later" })).leaseDurationMs, 1);
    await client.close();
    silent.stop();
});

test("AsyncLocalStorage in callbacks and events", async () =>
{
    const storage = new AsyncLocalStorage();
    const client = new FailOpen({ ...OPEN, heartbeatPeriodMs: 200 });
    const seen = await storage.run("request 1", () => new Promise(resolve =>
    {
        const stores = [];
        client.acquireLock("stored", (error, lock) =>
        {
            stores.push(storage.getStore());
            lock.on("error", () =>
            {
                stores.push(storage.getStore());
                storage.run("request 2", () => lock.release(() => resolve([...stores, storage.getStore()])));
            });
            void OPEN.dynamodb.delete({ TableName: "locks", Key: { id: "stored" } }).promise();
        });
    }));

    assert.deepStrictEqual(seen, ["request 1", "request 1", "request 2"]);
});

test("the endpoints that the switches of SDK 3 lead to", async () =>
{
    for (const [options, endpoint] of [
        [{}, undefined], /* the library finds it */
        [{ useFipsEndpoint: true }, "https://dynamodb-fips.eu-west-1.amazonaws.com/"],
        [{ useDualstackEndpoint: true }, "https://dynamodb.eu-west-1.api.aws/"],
        [{ endpoint: "http://localhost:8000/x" }, "http://localhost:8000/x"]
    ])
    {
        const place = await placeOf(new DynamoDB({ region: "eu-west-1", ...options }));
        assert.strictEqual(place.endpoint, endpoint);
        assert.strictEqual(place.region, "eu-west-1");
    }
});

support.mustEnd();
