/* fallback.test.js - the package without its addon. macOS and Windows are only pretended, by process.platform. */
"use strict";

const assert = require("assert");
const path = require("path");
const test = require("node:test");
const vm = require("vm");

const sdk3 = require("@aws-sdk/client-dynamodb");

const { errorReply, tap } = require("../../../test/support/wiretap.js");
const support = require("./support.js");

const copy = support.copyWithoutAddon();
const bare = require(copy);
const full = require(support.PACKAGE);

const TABLE = { lockTable: "locks", partitionKey: "id", sortKey: "sort" };
const PLACE = { endpoint: support.ENDPOINT, region: "us-east-1", credentials: { ...support.KEYS } };
const CONFLICT = errorReply("TransactionConflictException");
const NO_ITEM = { status: 200, body: "{}" };
const BUSY = { code: "FailedToAcquireLock" };
const warnings = [];

process.on("warning", ({ name, message }) => name === "DdblockWarning" && warnings.push(message));
test.before(() => support.createTable("locks", "SN"));

for (const [name, dynamodb] of Object.entries({
    "DocumentClient of SDK 2": support.documentClient(),
    "DynamoDB of SDK 2": support.documentClient().service,
    "DynamoDB of SDK 3": new sdk3.DynamoDB(PLACE),
    "DynamoDBClient of SDK 3": new sdk3.DynamoDBClient(PLACE)
}))
{
    test(`${name} shares locks with the library`, async () =>
    {
        const [id, second, closedId] = [0, 1, 2].map(sort => ({ id: name, sort }));
        const client = new bare.FailOpen({ ...TABLE, dynamodb, leaseDurationMs: 20000, owner: "bare" });
        const library = new full.FailOpen({ ...TABLE, dynamodb, leaseDurationMs: 20000 });

        await library.withLock(id, { data: "address" }, async () =>
        {
            await assert.rejects(client.acquireLock(id, { waitMs: 0 }), BUSY);
            assert.strictEqual((await client.showLock(id)).data, "address");
        });
        const locks = await client.acquireLocks([second, id]);
        assert.deepStrictEqual(locks.map(lock => lock.fencingToken), [1, 2]);
        await assert.rejects(library.acquireLock(id, { waitMs: 0 }), { holder: { owner: "bare" } });
        await support.documentClient().transactWrite({ TransactItems: [locks[1].fence()] }).promise();
        await library.breakLock(second, await library.showLock(second));
        await assert.rejects(locks[0].release(), { code: "FailedToReleaseLock" });
        await locks[1].release();
        assert.strictEqual(await library.withLock(id, { waitMs: 0 }, lock => lock.fencingToken), 3);

        await new bare.FailClosed({ ...TABLE, dynamodb, acquirePeriodMs: 1 }).withLock(closedId, async () =>
            assert((await library.showLock(closedId)).held));
        assert.strictEqual(await support.item("locks", closedId), undefined);
        for (const call of [client.acquireLock(id, { oncePerMs: 1000 }), client.listLocks(), client.breakLock(id), client.createTable()])
        {
            await assert.rejects(call, { message: /^\w+ needs ddblock's addon for Linux, which is not loaded/ });
        }
    });
}

test("with and without the addon, a holder has the time of its acquisition if the library wrote it", async () =>
{
    const id = { id: "since", sort: 0 };
    const config = { ...TABLE, dynamodb: new sdk3.DynamoDB(PLACE), leaseDurationMs: 60000 };
    const readers = [new full.FailOpen(config), new bare.FailOpen(config)];
    const shown = () => Promise.all(readers.map(async reader => ({ ...await reader.showLock(id) }).heldSinceUnixMs));
    const expectNone = async () => assert.deepStrictEqual(await shown(), [undefined, undefined]);
    const before = Date.now();

    await new full.FailOpen(config).withLock(id, async () =>
    {
        const [{ heldSinceUnixMs: since }] = await readers[0].listLocks({ partition: id.id });

        assert(since >= before && since <= Date.now());
        assert.deepStrictEqual(await shown(), [since, since]);
        for (const reader of readers)
        {
            await assert.rejects(reader.acquireLock(id, { waitMs: 0 }), ({ holder }) => holder.heldSinceUnixMs === since);
        }
    });
    await expectNone();
    await readers[1].withLock(id, expectNone);
    await new full.FailOpen({ ...config, owner: "ddblock-pause:me", heartbeatPeriodMs: 0 }).withLock(id, expectNone);
});

test("a bigint names the same lock as with the addon", async () =>
{
    const config = { ...TABLE, dynamodb: new sdk3.DynamoDB(PLACE), leaseDurationMs: 60000 };
    const id = { id: "bigint", sort: 2n ** 60n + 1n };

    await new full.FailOpen(config).withLock(id, () => assert.rejects(new bare.FailOpen(config).acquireLock(id, { waitMs: 0 }), BUSY));
});

/* That is how jsdom makes Node's buffers look. hosts.test.js has the real jsdom. */
test("bytes from another realm are bytes, with and without the addon", async t =>
{
    const config = { lockTable: await support.createTable("bytes", "B"), partitionKey: "id", dynamodb: new sdk3.DynamoDB(PLACE), leaseDurationMs: 60000 };
    const [library, fallback] = [new full.FailOpen(config), new bare.FailOpen(config)];
    const { Uint8Array: own } = globalThis;
    const id = own.of(1, 2);

    t.after(() => { globalThis.Uint8Array = own; });
    globalThis.Uint8Array = vm.runInNewContext("Uint8Array");
    await library.withLock(id, async () =>
    {
        await assert.rejects(fallback.acquireLock(id, { waitMs: 0 }), ({ holder }) => holder.heldSinceUnixMs > 0);
        assert.strictEqual((await library.listLocks({ prefix: Buffer.of(1) })).length, 1);
    });
    assert.strictEqual(await fallback.withLock(Buffer.from(id), lock => lock.fencingToken), 2);
});

test("a call with waitMs outwaits a dead holder, and names a live one", async () =>
{
    const id = { id: "dead", sort: 0 };
    const open = (leaseDurationMs, owner) => new bare.FailOpen({ ...TABLE, dynamodb: new sdk3.DynamoDB(PLACE), leaseDurationMs, owner });
    const dead = await open(1000, "dead").acquireLock(id);

    await support.sleep(dead.remainingMs + 10);
    await assert.rejects(open(60000).acquireLock(id, { waitMs: 0, takeOverWaitMs: 0 }), { holder: { owner: "dead" } });
    assert.strictEqual((await open(60000, "alive").acquireLock(id, { waitMs: 0 })).fencingToken, 2);
    await assert.rejects(open(60000).acquireLock(id, { waitMs: 0 }),
        { message: "Failed to acquire lock.", holder: { owner: "alive" } });
});

test("it has said once what is lacking, and what cannot work is an error", () =>
{
    assert.strictEqual(warnings.length, 1);
    assert.match(warnings[0], /npm rebuild ddblock.*Heartbeats need a free event loop/s);
    assert.throws(() => new bare.FailOpen({ ...TABLE, dynamodb: PLACE, leaseDurationMs: 2 }), /must be a client of the AWS SDK/);
    assert.throws(() => bare.memoryStore(), /no lock file or memory store/);
});

test("a message asks for a client of the SDK only if that would help", async () =>
{
    const config = { ...TABLE, leaseDurationMs: 60000 };

    await assert.rejects(new full.FailOpen({ ...config, dynamodb: support.wrapper() }).createTable(), /needs a client of the AWS SDK/);
    new bare.FailOpen({ ...config, dynamodb: new sdk3.DynamoDB(PLACE), pollPeriodMs: 1 });
    await new Promise(setImmediate);
    assert.match(warnings.at(-1), /^pollPeriodMs is ignored.*It needs ddblock's addon/);
});

for (const [name, make] of Object.entries({
    "SDK 2": (endpoint, tries) => new (support.sdk2().DynamoDB)({ ...support.place(endpoint), maxRetries: tries - 1 }),
    "SDK 3": (endpoint, tries) => new sdk3.DynamoDB({ ...PLACE, endpoint, maxAttempts: tries })
}))
{
    test(`${name}: an acquisition that fails after a lost reply frees its fail-closed lock, without a warning`, async t =>
    {
        const { env } = await tap(t, support.ENDPOINT, async (operation, parameters, send) =>
        {
            const reply = await send(parameters);

            return operation === "PutItem" ? null : reply;
        });
        const id = { id: name, sort: 0 };

        warnings.length = 0;
        await assert.rejects(new bare.FailClosed({ ...TABLE, dynamodb: make(env.AWS_ENDPOINT_URL_DYNAMODB, 1), acquirePeriodMs: 1 })
            .acquireLock(id), /socket hang up|ECONNRESET/);
        assert.strictEqual(await support.item("locks", id), undefined);
        assert.deepStrictEqual(warnings, []);
    });

    test(`${name}: a write that is applied after the release is swept, but a throttled one causes no sweep`, async t =>
    {
        const deletes = [];
        const tried = new Map();
        const { env } = await tap(t, support.ENDPOINT, (operation, parameters, send) =>
        {
            const sort = Number((parameters.Key ?? parameters.Item).sort.N);

            if (operation === "PutItem" && !tried.has(sort))
            {
                tried.set(sort, () => send(parameters));
                return [errorReply("ThrottlingException"), null][sort];
            }
            deletes.push(...operation === "DeleteItem" ? [sort] : []);
            return send(parameters);
        });
        const client = new bare.FailClosed({ ...TABLE, dynamodb: make(env.AWS_ENDPOINT_URL_DYNAMODB, 2), acquirePeriodMs: 1 });
        const [throttled, late] = [0, 1].map(sort => ({ id: `late write of ${name}`, sort }));

        await client.withLock(throttled, () => {});
        await client.withLock(late, () => {});
        assert.strictEqual((await tried.get(1)()).status, 200);
        await support.eventually(async () => await support.item("locks", late) === undefined);
        assert.deepStrictEqual(deletes.filter(sort => sort === 0), [0]);
    });

    test(`${name}: a release succeeds if a late write brings the lock back before its repeated delete is checked`, async t =>
    {
        const id = { id: `revival of ${name}`, sort: 0 };
        const counts = { GetItem: 0, PutItem: 0, DeleteItem: 0 };
        let put;
        const { env } = await tap(t, support.ENDPOINT, async (operation, parameters, send) =>
        {
            const reply = await send(parameters);
            const step = `${operation} ${++counts[operation]}`;

            put ??= operation === "PutItem" ? () => send(parameters) : undefined;
            if (step === "DeleteItem 2")
            {
                await put();
            }
            return step === "DeleteItem 1" ? null : reply;
        });
        const client = new bare.FailClosed({ ...TABLE, dynamodb: make(env.AWS_ENDPOINT_URL_DYNAMODB, 2), acquirePeriodMs: 1 });

        await client.withLock(id, () => {});
        assert.strictEqual(await support.item("locks", id), undefined);
    });

    test(`${name}: a client reads once before its first fail-closed write, and so finds that the table lacks its sort key`, async t =>
    {
        const sent = [];
        let denial = null;
        const { env } = await tap(t, support.ENDPOINT, (operation, parameters, send) =>
            (sent.push(operation[0]) && operation === "GetItem" && denial) || send(parameters));
        const lockTable = await support.createTable(`unsorted-${name.at(-1)}`);

        async function lockTwice(table)
        {
            const client = new bare.FailClosed({ ...table, dynamodb: make(env.AWS_ENDPOINT_URL_DYNAMODB, 1), acquirePeriodMs: 1 });
            const once = () => client.withLock({ id: `key of ${name}`, sort: 0 }, () => "worked").catch(error => error.name);

            return [await once(), await once(), sent.splice(0).join("")];
        }

        assert.deepStrictEqual(await lockTwice({ ...TABLE, lockTable }), ["ValidationException", "ValidationException", "GG"]);
        assert.deepStrictEqual(await lockTwice({ lockTable, partitionKey: "id" }), ["worked", "worked", "PDPD"]);
        assert.deepStrictEqual(await lockTwice(TABLE), ["worked", "worked", "GPDPD"]);
        denial = errorReply("AccessDeniedException");
        assert.deepStrictEqual(await lockTwice(TABLE), ["worked", "worked", "GPDPD"]);
    });

    test(`${name}: a write that is refused for an unchanged item is not repeated`, async () =>
    {
        const dynamodb = make(support.ENDPOINT, 1);
        const id = `malformed for ${name}`;
        const Item = { id: { S: id }, sort: { N: "0" }, guid: { S: "x" }, fencingToken: { N: "1.00000000000000000001" }, leaseDurationMs: { N: "2" } };

        await new sdk3.DynamoDB(PLACE).putItem({ TableName: "locks", Item });
        await assert.rejects(new bare.FailOpen({ ...TABLE, dynamodb, leaseDurationMs: 60000 })
            .acquireLock({ id, sort: 0 }, { waitMs: Infinity, ...support.patiently() }), { status: "INVALID", message: /malformed/ });
    });

    test(`${name}: an error with the HTTP status 200 acquires no lock, and commits nothing`, async t =>
    {
        const { env } = await tap(t, support.ENDPOINT, async (operation, parameters, send) => ({ ...await send(parameters), status: 200 }));
        const config = { ...TABLE, dynamodb: make(env.AWS_ENDPOINT_URL_DYNAMODB, 1) };
        const client = new bare.FailClosed({ ...config, acquirePeriodMs: 1 });
        const [id, openId] = [0, 1].map(sort => ({ id: `gateway of ${name}`, sort }));
        const Put = { TableName: "locks", Item: { id: { S: id.id }, sort: { N: "2" } }, ConditionExpression: "attribute_exists(id)" };

        await client.withLock(id, () => assert.rejects(client.acquireLock(id), { code: "GarbledReply" }));
        await new bare.FailOpen({ ...config, leaseDurationMs: 60000 })
            .withLock(openId, lock => assert.rejects(bare.commit(lock, [{ Put }], { timeoutMs: 1000 }), { code: "CommitInDoubt" }));
    });

    test(`${name}: a plain lock keeps the marks and the history of a job`, async () =>
    {
        const id = { id: `job of ${name}`, sort: 0 };
        const config = { ...TABLE, dynamodb: make(support.ENDPOINT, 1), leaseDurationMs: 60000 };
        const runJob = () => new full.FailOpen(config).withLock(id, { oncePerMs: 86400000, waitMs: 0 }, () => {});
        const jobAttributes = async () => Object.entries(await support.item("locks", id)).filter(([key]) => /^(job|done|begun)/.test(key)).sort();

        await runJob();
        const before = await jobAttributes();

        await new bare.FailOpen({ ...config, heartbeatPeriodMs: 1 }).withLock(id, lock =>
        {
            const { _guid: first } = lock;

            return support.eventually(() => lock._guid !== first);
        });
        assert(before.some(([, value]) => Array.isArray(value)));
        assert.deepStrictEqual(await jobAttributes(), before);
        await assert.rejects(runJob(), { code: "AlreadyDone" });
    });

    test(`${name}: every write that the SDK repeats after a lost reply succeeds`, async t =>
    {
        let writes = 0;
        const { env } = await tap(t, support.ENDPOINT, async (operation, parameters, send) =>
        {
            const reply = await send(parameters);

            return operation !== "GetItem" && ++writes % 2 === 1 ? null : reply;
        });
        const config = { ...TABLE, dynamodb: make(env.AWS_ENDPOINT_URL_DYNAMODB, 2) };
        const [id, closedId] = [0, 1].map(sort => ({ id: `lost replies of ${name}`, sort }));
        const lock = await new bare.FailOpen({ ...config, leaseDurationMs: 60000, heartbeatPeriodMs: 1 }).acquireLock(id);

        await support.eventually(() => writes > 4);
        await lock.release();
        await new bare.FailClosed({ ...config, acquirePeriodMs: 1, retryCount: 0 }).withLock(closedId, () => {});
        assert.strictEqual((await support.item("locks", id)).leaseDurationMs, 1);
        assert.strictEqual(await support.item("locks", closedId), undefined);
    });

    test(`${name}: a request that the server has given up may have left a fail-closed lock`, async t =>
    {
        await Promise.all([[408, "RequestTimeoutException"], [408, "Unknown"], [429, "Unknown"], [400, "RequestAbortedException"]].map(async ([status, code]) =>
        {
            const { env } = await tap(t, null, operation => (operation === "GetItem" ? NO_ITEM : { ...errorReply(code), status }));
            const id = `${name} ${status} ${code}`;

            await assert.rejects(new bare.FailClosed({ ...TABLE, dynamodb: make(env.AWS_ENDPOINT_URL_DYNAMODB, 1), acquirePeriodMs: 1 })
                .acquireLock({ id, sort: 0 }), { name: code });
            await new Promise(setImmediate);
            assert.match(warnings.join(), new RegExp(`may have acquired .*${id}.*ddblock break`));
        }));
    });

    /* The emulators never answer with a conflict, so a proxy does. */
    test(`${name}: every request is repeated after a conflict with a transaction`, async t =>
    {
        const passed = [];
        let count = 0;
        const { env } = await tap(t, support.ENDPOINT, (operation, parameters, send) =>
        {
            if (++count % 3 !== 0)
            {
                return CONFLICT;
            }
            passed.push(operation);
            return send(parameters);
        });
        const config = { ...TABLE, dynamodb: make(env.AWS_ENDPOINT_URL_DYNAMODB, 1) };
        const [id, closedId] = [0, 1].map(sort => ({ id: `conflicts of ${name}`, sort }));
        const client = new bare.FailOpen({ ...config, leaseDurationMs: 60000 });

        await client.withLock(id, async lock =>
        {
            assert((await client.showLock(id)).held);
            await support.sleep(2000);
            await lock.ensure(58001);
        });
        await new bare.FailClosed({ ...config, acquirePeriodMs: 1 }).withLock(closedId, () => {});
        assert.deepStrictEqual(passed, ["GetItem", "PutItem", "GetItem", "PutItem", "PutItem", "GetItem", "PutItem", "DeleteItem"]);
        assert.strictEqual((await support.item("locks", id)).leaseDurationMs, 1);
        assert.strictEqual(await support.item("locks", closedId), undefined);
    });

    test(`${name}: a conflict does not hide that an earlier try may have left a fail-closed lock`, async t =>
    {
        const replies = [{ ...errorReply("InternalServerError"), status: 500 }, CONFLICT, errorReply("ConditionalCheckFailedException")];
        const { env } = await tap(t, null, operation => (operation === "GetItem" ? NO_ITEM : replies.shift() ?? errorReply("AccessDeniedException")));
        const dynamodb = make(env.AWS_ENDPOINT_URL_DYNAMODB, 2);

        warnings.length = 0;
        await assert.rejects(new bare.FailClosed({ ...TABLE, dynamodb, acquirePeriodMs: 1, retryCount: 0 })
            .acquireLock({ id: name, sort: 0 }), BUSY);
        await new Promise(setImmediate);
        assert.match(warnings.join(), /may have acquired .*ddblock break/);
    });

    test(`${name}: the end of a wait aborts a poll that has no reply`, { timeout: 30000 }, async t =>
    {
        const stop = new AbortController();
        let closed;
        const server = require("http").createServer((request, reply) =>
        {
            if (request.resume().headers["x-amz-target"].endsWith("PutItem"))
            {
                reply.writeHead(400).end('{"__type":"ConditionalCheckFailedException"}');
                return;
            }
            closed = new Promise(resolve => reply.on("close", resolve));
            stop.abort();
        });

        t.after(() => server.close());
        t.after(() => server.closeAllConnections());
        await new Promise(resolve => server.listen(0, "127.0.0.1", resolve));
        const dynamodb = make(`http://127.0.0.1:${server.address().port}`, 3);

        await assert.rejects(new bare.FailClosed({ ...TABLE, sortKey: undefined, dynamodb, acquirePeriodMs: 60000 })
            .acquireLock(name, { waitMs: Infinity, signal: stop.signal }), { name: "AbortError" });
        await closed;
    });
}

test("a hand-written mock of an SDK client gets no read to check its sort key", async () =>
{
    const sent = [];
    const send = async input => { sent.push(input.Item ? "put" : input.ConditionExpression ? "delete" : "get"); return {}; };

    for (const dynamodb of [
        Object.assign(new sdk3.DynamoDBClient(PLACE), { send: ({ input }) => send(input) }),
        Object.assign(new (support.sdk2().DynamoDB)(PLACE), { makeRequest: (_, input) => ({ promise: () => send(input) }) })
    ])
    {
        await (await new bare.FailClosed({ ...TABLE, dynamodb, acquirePeriodMs: 1 }).acquireLock({ id: "a", sort: 0 })).release();
        assert.deepStrictEqual(sent.splice(0), ["put", "delete"]);
    }
});

test("a sweep does not keep the process alive", async t =>
{
    let puts = 0;
    const { env } = await tap(t, support.ENDPOINT, (operation, parameters, send) => (operation === "PutItem" && ++puts === 1 ? null : send(parameters)));
    const { code, out } = await support.run(`
        const dynamodb = require(process.env.SUPPORT).documentClient("${env.AWS_ENDPOINT_URL_DYNAMODB}");

        new (require(process.env.COPY).FailClosed)({ ...${JSON.stringify(TABLE)}, dynamodb, acquirePeriodMs: 1 })
            .withLock({ id: "exit", sort: 0 }, () => {});`, { env: { COPY: copy } });

    assert.deepStrictEqual([code, puts, out.includes("ddblock break")], [0, 2, false]);
});

for (const platform of ["darwin", "win32"])
{
    test(`as on ${platform}: it installs, sends heartbeats, and does not hide a loss`, async () =>
    {
        const pretend = `Object.defineProperty(process, "platform", { value: "${platform}" });`;
        const env = { COPY: copy, SDK: require.resolve("@aws-sdk/client-dynamodb") };

        assert.strictEqual((await support.run(`${pretend} require(process.env.COPY + "/install.js")`, { env })).code, 0);
        const { out, code } = await support.run(`
            const support = require(process.env.SUPPORT);
            const dynamodb = new (require(process.env.SDK).DynamoDB)(${JSON.stringify(PLACE)});
            const Key = { id: "${platform}", sort: 0 };
            ${pretend}
            new (require(process.env.COPY).FailOpen)({ ...${JSON.stringify(TABLE)}, dynamodb,
                leaseDurationMs: 20000, heartbeatPeriodMs: 50 }).acquireLock(Key).then(async lock =>
            {
                for (const first = lock._guid; lock._guid === first;) await support.sleep(10);
                await support.documentClient().delete({ TableName: "locks", Key }).promise();
            });`, { env });

        assert.match(out, /addon is for Linux only.*ConditionalCheckFailedException/s);
        assert.strictEqual(code, 1);
    });
}

test("another client's item is left alone, with the advice to use another table", async () =>
{
    const id = { id: "foreign", sort: 0 };
    const Item = { ...id, lockedBy: "web1" };
    const client = new bare.FailOpen({ ...TABLE, dynamodb: new sdk3.DynamoDB(PLACE), leaseDurationMs: 20000 });
    const isAdvised = () => warnings.some(warning => warning.includes("a table of its own"));

    await support.documentClient().put({ TableName: "locks", Item }).promise();
    assert(!isAdvised());
    await assert.rejects(client.acquireLock(id), { name: /^(Validation|Serialization)Exception$/ });
    assert.deepStrictEqual(await support.item("locks", id), Item);
    assert(isAdvised());
});

test("npm is not told to refuse other systems", () =>
{
    for (const directory of [support.ROOT, support.PACKAGE])
    {
        assert.strictEqual(require(path.join(directory, "package.json")).os, undefined);
    }
});

support.mustEnd();
