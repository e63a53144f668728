/* holders_test.js - programs in C commit with a container's role, by name over HTTPS. The emulators have no roles and no
 * conflicts, so a front plays those parts. DDBLOCK_TEST_ROUNDS repeats the faults. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const { once } = require("events");
const http = require("http");
const https = require("https");
const path = require("path");
const { describe, it } = require("node:test");

const { makeCertificate } = require("../../support/certificate");
const { bareEnvironment } = require("../../support/environment");
const { answer, forward, perform, readBody, sleep } = require("../../support/faults");
const { assertPromise } = require("../../support/promise");
const { BUILD, DDBLOCK, start } = require("../../support/tool");
const { errorReply } = require("../../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const COMMIT = "TransactWriteItems";

async function listen(t, server)
{
    await once(server.listen(0, "127.0.0.1"), "listening");
    t.after(() => server.close());
    return server.address().port;
}

/* A table, a role and its holders. handle({ operation, parameters, send, response }) gets each request with valid keys. */
class Account
{
    table = `holders-${crypto.randomUUID()}`;
    sessionToken = "first";
    holders = [];
    handle = async ({ send, response }) => answer(response, await send());

    async open(t)
    {
        const { pem, file } = makeCertificate("DNS:localhost");
        const role = http.createServer((request, response) => response.end(JSON.stringify(
            { AccessKeyId: "test", SecretAccessKey: "test", Token: this.sessionToken, Expiration: "2126-01-01T00:00:00Z" })));
        const front = https.createServer({ key: pem, cert: pem },
            (request, response) => this.serve(request, response).catch(() => response.destroy()));

        this.env = {
            ...bareEnvironment(),
            AWS_ACCESS_KEY_ID: undefined,
            AWS_SECRET_ACCESS_KEY: undefined,
            AWS_CONTAINER_CREDENTIALS_FULL_URI: `http://127.0.0.1:${await listen(t, role)}`,
            AWS_ENDPOINT_URL_DYNAMODB: `https://localhost:${await listen(t, front)}`,
            AWS_CA_BUNDLE: file
        };
        t.after(() => this.killHolders());
        const { status, output } = await start(DDBLOCK, ["table", "create", this.table], { env: this.env }).ended;

        assert.strictEqual(status, 0, output);
        return this;
    }

    async serve(request, response)
    {
        const body = await readBody(request);

        if (request.headers["x-amz-security-token"] !== this.sessionToken)
        {
            answer(response, errorReply("ExpiredTokenException"));
            return;
        }
        this.lastHeaders = request.headers;
        await this.handle({
            operation: request.headers["x-amz-target"].split(".")[1],
            parameters: JSON.parse(body),
            send: () => forward(new URL(ENDPOINT), request, body),
            response
        });
    }

    startHolder(mode)
    {
        this.holders.push(start(path.join(BUILD, "test/exchange_holder"), [this.table, mode], { env: this.env }));
    }

    /* Returns the results of all their commits. */
    async killHolders()
    {
        this.holders.forEach(holder => holder.kill("SIGKILL"));
        const ends = await Promise.all(this.holders.map(holder => holder.ended));

        return ends.flatMap(({ output }) => output.split("\n")).filter(line => line !== "");
    }

    async readSum()
    {
        const body = JSON.stringify({ TableName: this.table, Key: { id: { S: "sum" } }, ConsistentRead: true });
        const headers = { ...this.lastHeaders, "x-amz-target": "DynamoDB_20120810.GetItem", "content-length": body.length };
        const { Item } = JSON.parse((await forward(new URL(ENDPOINT), { method: "POST", url: "/", headers }, body)).body);

        return { counter: Number(Item.n.N), commits: Number(Item.commits.N) };
    }
}

describe("holders with a role", { skip: !ENDPOINT && "there is no emulator", concurrency: true }, () =>
{
    it("add to one counter through freezes, kills, lost replies and expired keys", async t =>
    {
        const rounds = Number(process.env.DDBLOCK_TEST_ROUNDS ?? 1);
        const account = await new Account().open(t);
        const pass = account.handle;
        const nextCommit = () => new Promise(resolve =>
        {
            account.handle = call =>
            {
                if (call.operation !== COMMIT)
                {
                    return pass(call);
                }
                account.handle = pass;
                return resolve({ ...call, pid: Number(call.parameters.TransactItems[0].Update.ExpressionAttributeValues[":pid"].N) });
            };
        });
        const awaitSuccess = async (exceptPid = 0) =>
        {
            for (let done = false; !done;)
            {
                const { send, response, pid } = await nextCommit();
                const reply = await send();

                answer(response, reply);
                done = reply.status === 200 && pid !== exceptPid;
            }
        };

        [1, 2, 3].forEach(() => account.startHolder("count"));
        for (let round = 0; round < rounds; round++)
        {
            for (const [fault, argument] of [["drop-reply"], ["reset"], ["half-close"], ["late", 100], ["double-late", 100], ["apply", 500]])
            {
                const { send, response } = await nextCommit();

                await perform(fault, argument, response, send, () => undefined);
                await awaitSuccess();
            }
            for (const signal of ["SIGSTOP", "SIGKILL"])
            {
                const stale = await nextCommit();

                process.kill(stale.pid, signal);
                await awaitSuccess(stale.pid);
                await pass(stale);
                if (signal === "SIGSTOP")
                {
                    process.kill(stale.pid, "SIGCONT");
                }
            }
            account.startHolder("count");
            account.sessionToken = `round-${round}`;
            await awaitSuccess();
        }
        const results = await account.killHolders();
        const count = name => results.filter(result => result === name).length;
        const { counter, commits } = await account.readSum();
        const summary = `counter ${counter}, applied ${commits}, OK ${count("OK")}, LOST ${count("LOST")}, IN_DOUBT ${count("IN_DOUBT")}`;

        t.diagnostic(summary);
        assertPromise(counter === commits, `a write was stale or repeated: ${summary}`);
        assertPromise(count("OK") <= counter && counter <= count("OK") + count("IN_DOUBT") + account.holders.length,
            `a result was untrue: ${summary}`);
        assert.strictEqual(count("OK") + count("LOST") + count("IN_DOUBT"), results.length, results.join(" "));
    });

    it("commit one at a time, and leave gaps for heartbeats", async t =>
    {
        const GAP_MS = 200; // a transaction keeps the lock's item busy for so long afterwards
        const account = await new Account().open(t);
        const pass = account.handle;
        const seen = { running: 0, mostAtOnce: 0, conflicts: 0, heartbeats: 0, busyUntil: 0 };

        account.handle = async call =>
        {
            if (call.operation === COMMIT)
            {
                seen.mostAtOnce = Math.max(seen.mostAtOnce, ++seen.running);
                await sleep(100);
                const reply = await call.send();

                seen.running--;
                seen.busyUntil = Date.now() + GAP_MS;
                answer(call.response, reply);
            }
            else if (seen.running > 0 || Date.now() < seen.busyUntil)
            {
                seen.conflicts++;
                answer(call.response, errorReply("TransactionConflictException"));
            }
            else
            {
                seen.heartbeats += seen.conflicts > 0 ? 1 : 0;
                await pass(call);
            }
        };
        account.startHolder("crowd");
        while (seen.heartbeats < 2 && account.holders[0].exitCode === null)
        {
            await sleep(50);
        }
        assert.deepStrictEqual([...new Set(await account.killHolders())], ["OK"]);
        assert.strictEqual(seen.mostAtOnce, 1);
    });
});
