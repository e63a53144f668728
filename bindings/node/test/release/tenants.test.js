/* tenants.test.js - services with many clients, under a limit on descriptors. Each runs in a process of its own. */
"use strict";

const assert = require("assert");
const { once } = require("events");
const http = require("http");
const test = require("node:test");

const support = require("../support.js");

/* Each client has its own store, and gets its credentials from STS, which takes the most descriptors. */
const PRELUDE = `
    const assert = require("assert"), fs = require("fs");
    const { PACKAGE, sleep } = require(process.env.SUPPORT);
    const { FailClosed, FailOpen, commit } = require(PACKAGE);
    const open = () => new FailClosed({ dynamodb: {}, lockTable: "locks", partitionKey: "id", acquirePeriodMs: 1000 });
    const openLeased = () => new FailOpen({ dynamodb: {}, lockTable: "locks", partitionKey: "id", leaseDurationMs: 60000 });
    const write = client => client.withLock("write", lock => commit(lock, [{ Put: { TableName: "rows", Item: { id: { S: "row" } } } }]));
    const many = (length, make) => Array.from({ length }, make);
    const descriptors = () => fs.readdirSync("/proc/self/fd").length;
    const occupy = count => many(count, () => fs.openSync("/dev/null"));
    async function serve(clients, ...ids)
    {
        for (const id of ids)
            for (const client of clients)
                await client.withLock(id, () => {});
    }`;

function stsReply()
{
    return "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>a</AccessKeyId>" +
        "<SecretAccessKey>b</SecretAccessKey><SessionToken>c</SessionToken>" +
        `<Expiration>${new Date(Date.now() + 3600000).toISOString()}</Expiration>` +
        "</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>";
}

/* Runs a program against a stand-in for STS and the table. statusOf(id) gives the HTTP status for each request to the
 * table, or undefined for no reply. Resolves to the output and the events: "connection", or the id of a request. */
async function service(t, descriptors, program, statusOf = () => 200)
{
    const events = [];
    const server = http.createServer((request, reply) =>
    {
        let body = "";

        request.on("data", data => (body += data)).on("end", () =>
        {
            if (request.headers["x-amz-target"] === undefined)
            {
                reply.end(stsReply());
                return;
            }
            const { TransactItems, Item = TransactItems?.[0].Put.Item, Key = Item } = JSON.parse(body);
            const status = statusOf(Key.id.S);

            events.push(Key.id.S);
            if (status !== undefined)
            {
                reply.writeHead(status).end(JSON.stringify({ Attributes: { fencingToken: { N: "1" } } }));
            }
        });
    }).on("connection", () => events.push("connection")).listen(0, "127.0.0.1");

    server.keepAliveTimeout = 0;
    t.after(() => server.close());
    await once(server, "listening");
    const url = `http://127.0.0.1:${server.address().port}`;
    const env = {
        AWS_ENDPOINT_URL_DYNAMODB: url, AWS_ENDPOINT_URL_STS: url, AWS_REGION: "us-east-1", AWS_EC2_METADATA_DISABLED: "true",
        AWS_ACCESS_KEY_ID: undefined, AWS_SECRET_ACCESS_KEY: undefined, AWS_CONFIG_FILE: "/nonexistent",
        AWS_ROLE_ARN: "arn:aws:iam::123456789012:role/shop", AWS_WEB_IDENTITY_TOKEN_FILE: __filename
    };
    const { out, code } = await support.run(`${PRELUDE} (async () => { ${program} })();`, { env, descriptors });

    assert.strictEqual(code, 0, out);
    out.match(/^(open|the slowest).*/gm)?.forEach(line => t.diagnostic(line));
    return { out, events };
}

function connectionsAfter(id, events)
{
    return events.slice(events.lastIndexOf(id)).filter(event => event === "connection").length;
}

test("60 clients keep their connections and credentials with 1,024 descriptors", async t =>
{
    const { events } = await service(t, 1024, "await serve(many(60, open), 'cold', 'cold', 'warm'); console.log('open:', descriptors());");

    assert.strictEqual(connectionsAfter("cold", events), 0);
});

test("100 clients keep their connections once they have reconnected twice", async t =>
{
    const { events } = await service(t, 4096, "await serve(many(100, open), 'cold', 'cold', 'cold', 'warm');");

    assert.strictEqual(connectionsAfter("cold", events), 0);
});

/* The requests' clients stay referenced, so that the garbage collector cannot help. */
test("clients for requests with two locks neither pile up nor displace long-lived ones", async t =>
{
    const { events } = await service(t, 4096, `
        const threads = () => fs.readdirSync("/proc/self/task").length, before = threads();
        const tenants = many(5, open), requests = [];
        while (requests.length < 240)
        {
            if (requests.length % 80 === 0) await serve(tenants, "tenant");
            requests.push(...many(20, open));
            await serve(requests.slice(-20), "cart", "stock");
        }
        await serve(tenants, "warm");
        console.log("open:", threads() - before, "threads for", requests.length, "requests");
        assert(threads() - before < 2 * 110);`);

    assert.strictEqual(connectionsAfter("stock", events), 0);
});

test("long-lived clients make room for a burst, and are then kept again", async t =>
{
    const { events } = await service(t, 1024, `
        const clients = many(60, open);
        await serve(clients, "cold", "cold");
        const locks = [];
        while (locks.length < 90) locks.push(await open().acquireLock("burst"));
        await Promise.all(locks.map(lock => lock.release()));
        await serve(clients, "cold", "warm");`);

    assert.strictEqual(connectionsAfter("cold", events), 0);
});

test("more clients than fit all work, and leave descriptors to the program", t => service(t, 1024, `
    const clients = many(100, open);
    await serve(clients, "a", "a");
    for (const client of clients)
    {
        await serve([client], "a");
        occupy(300).forEach(fd => fs.closeSync(fd));
    }`));

test("clients that begin to commit still leave descriptors to the program", t => service(t, 512, `
    const clients = many(36, openLeased);
    await serve(clients, "a", "a");
    const before = descriptors();
    for (const client of [...clients, ...clients])
    {
        await write(client);
        assert(descriptors() < before + 80, descriptors() + " are open, after " + before);
    }`));

test("a commit counts only for its own client, and only until that is disconnected", async t =>
{
    const { events } = await service(t, 512, `
        const clients = many(28, openLeased);
        for (const client of clients) await write(client);
        await serve(clients, "cold", "cold");
        await write(clients[0]);
        await serve(clients, "warm");`);

    assert.strictEqual(connectionsAfter("write", events), 0);
});

test("idle clients give way if the program needs more descriptors later", t => service(t, 512, `
    const clients = many(40, open);
    await serve(clients, "a", "a");
    occupy(500 - descriptors());
    await sleep(1100);
    await serve(clients.slice(-1), "a");
    occupy(100);`));

/* Each lock meets one server error, and is then acquired and released. The sweeps of one get no reply, so closing its
 * store in the event loop would block that for seconds. */
test("only the newest clients clean up after lost replies, and ending the others does not block", async t =>
{
    const counts = new Map();
    const { out } = await service(t, 512, `
        let blockedMs = 0;
        for (let i = 0; i < 70; i++)
        {
            const lock = await open().acquireLock("order " + i), startMs = performance.now();
            await lock.release();
            blockedMs = Math.max(blockedMs, performance.now() - startMs);
            if (i === 31) console.error("32 are sweeping");
            if (i === 61) await sleep(1000);
        }
        console.log("the slowest release took", Math.round(blockedMs), "ms");
        assert(blockedMs < 1500);`,
    id =>
    {
        const count = counts.get(id) ?? 0;

        counts.set(id, count + 1);
        return id === "order 30" && count > 2 ? undefined : count === 0 ? 500 : 200;
    });

    assert.match(out, /32 are sweeping.*DdblockWarning.*a fail-closed lock may stay held/s);
});

test("a lack of descriptors is reported as that, and can be retried", t => service(t, 256, `
    await open().acquireLock("a");
    const used = occupy(257 - descriptors());
    assert.throws(open, { retryable: true, message: /descriptor/ });
    used.forEach(fd => fs.closeSync(fd));
    await serve([open()], "b");`));

support.mustEnd();
