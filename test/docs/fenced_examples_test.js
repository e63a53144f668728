/* fenced_examples_test.js - examples/fenced_service.c on the README's emulator, and examples/read_and_commit.c on the main
 * one: with roles and the manual's permissions, and through late writes, lost replies and outages. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const { once } = require("events");
const fs = require("fs");
const http = require("http");
const path = require("path");
const { describe, it } = require("node:test");
const { setTimeout: sleep } = require("timers/promises");

const { BUILD, ROOT, start } = require("../support/tool");
const { errorReply, tap } = require("../support/wiretap");

const DYNALITE = process.env.DDBLOCK_TEST_DYNALITE_ENDPOINT;
const MAIN = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const KEYS = { AccessKeyId: "ASIAEXAMPLE", SecretAccessKey: "made-up", Token: "session" };
const ROLES = {
    EC2: url => ({ AWS_EC2_METADATA_SERVICE_ENDPOINT: url, AWS_EC2_METADATA_DISABLED: "false" }),
    ECS: url => ({ AWS_CONTAINER_CREDENTIALS_FULL_URI: `${url}/role` })
};

const read = file => fs.readFileSync(path.join(ROOT, file), "utf8");
const passOn = (operation, parameters, send) => send();

/* Gives a case its own tables "locks" and "reports". The case may replace "handle", whose send() takes no arguments. */
async function newAccount(t, endpoint)
{
    const prefix = `fenced-${crypto.randomUUID()}-`;
    const renamed = parameters => JSON.parse(JSON.stringify(parameters, (key, value) => (key === "TableName" ? prefix + value : value)));
    const account = { handle: passOn };
    const proxy = await tap(t, endpoint, (operation, parameters, send) =>
        account.handle(operation, parameters, () => send(renamed(parameters))));

    account.env = proxy.env;
    account.ddblock = async line =>
    {
        const { status, output } = await proxy.ddblock(line).ended;

        assert.equal(status, 0, output);
    };
    account.start = (name, ...words) =>
    {
        const child = start(path.join(BUILD, `examples/example_${name}`), words, { env: account.env });

        child.log = "";
        child.stderr.on("data", chunk => child.log += chunk);
        t.after(() => child.kill("SIGKILL"));
        return child;
    };
    await Promise.all(["locks", "reports"].map(table => account.ddblock(`table create ${table}`)));
    return account;
}

/* From now on, the examples have no keys in their environment, and only the role's signatures are accepted. */
async function useRole(t, account, role)
{
    const credentials = JSON.stringify({ ...KEYS, Code: "Success", Expiration: new Date(Date.now() + 3600000) });
    const source = http.createServer((request, response) => response.end(request.url.endsWith("/role") ? credentials : "role"));
    const known = { [KEYS.AccessKeyId]: { secret: KEYS.SecretAccessKey, token: KEYS.Token } };
    const front = start(process.execPath,
        [path.join(ROOT, "test/support/signature-front.js"), account.env.AWS_ENDPOINT_URL_DYNAMODB, JSON.stringify(known)],
        { stdio: "pipe" });

    t.after(() => front.stdin.end());
    t.after(() => source.close());
    const [port] = await once(front.stdout, "data");

    await once(source.listen(0, "127.0.0.1"), "listening");
    account.env = {
        ...account.env,
        ...ROLES[role](`http://127.0.0.1:${source.address().port}`),
        AWS_ACCESS_KEY_ID: undefined,
        AWS_SECRET_ACCESS_KEY: undefined,
        AWS_ENDPOINT_URL_DYNAMODB: `http://127.0.0.1:${Number(port)}`
    };
}

/* No emulator has IAM, so the proxy denies all but these statements for the locks, and these actions for the data. */
function allowOnly(account, statements, dataActions)
{
    const allowed = { locks: statements.flatMap(statement => statement.Action), reports: dataActions.map(name => `dynamodb:${name}`) };

    account.handle = (operation, parameters, send) =>
    {
        const parts = parameters.TransactItems?.flatMap(Object.entries).map(([kind, part]) => [`${kind}Item`, part]) ??
            [[operation, parameters]];

        return parts.every(([action, part]) => allowed[part.TableName].includes(`dynamodb:${action}`))
            ? send() : errorReply("AccessDeniedException");
    };
}

const LOCK_POLICY = JSON.parse(read("templates/iam-fail-open.json")).Statement;

/* Holds back the next write to the data. Resolves to its send(), and a function that gives the example its reply. */
function catchWrite(account)
{
    return new Promise(caught =>
    {
        account.handle = (operation, parameters, send) =>
        {
            if (operation !== "TransactWriteItems" && parameters.TableName !== "reports")
            {
                return send();
            }
            account.handle = passOn;
            return new Promise(answer => caught({ send, answer }));
        };
    });
}

async function untilLogged(child, pattern)
{
    const deadline = Date.now() + 60000;

    while (!pattern.test(child.log))
    {
        assert.ok(child.exitCode === null && Date.now() < deadline, `expected ${pattern} in: ${child.log}`);
        await sleep(20);
    }
}

async function expectEnd(child, expected, pattern)
{
    const { status, output } = await child.ended;

    assert.equal(status, expected, output);
    assert.match(output, pattern);
}

async function stop(service)
{
    service.kill();
    await expectEnd(service, 0, /^leading/m);
}

describe("fenced_service", { skip: !DYNALITE }, () =>
{
    for (const role of Object.keys(ROLES))
    {
        it(`writes with a role on ${role}`, async t =>
        {
            const account = await newAccount(t, DYNALITE);

            await useRole(t, account, role);
            allowOnly(account, LOCK_POLICY, ["UpdateItem"]);
            const service = account.start("fenced_service");

            await untilLogged(service, /wrote step 1/);
            await stop(service);
        });
    }

    it("fails if it may not write", async t =>
    {
        const account = await newAccount(t, DYNALITE);

        allowOnly(account, LOCK_POLICY, []);
        await expectEnd(account.start("fenced_service"), 1, /^write: .*AccessDenied/m);
    });

    it("has its late write refused, stands by, and leads again", async t =>
    {
        const account = await newAccount(t, DYNALITE);
        const first = account.start("fenced_service");
        const late = await catchWrite(account);

        await account.ddblock("break --yes --table locks status");
        first.kill("SIGSTOP");
        const second = account.start("fenced_service");

        await untilLogged(second, /wrote step 1/);
        const reply = await late.send();

        late.answer(reply);
        assert.match(String(reply.body), /ConditionalCheckFailed/);
        first.kill("SIGCONT");
        await stop(second);
        await untilLogged(first, /leading with token [3-9].*wrote step 1/s);
        await stop(first);
    });

    it("repeats a write that is in doubt, which cannot undo a later step", async t =>
    {
        const account = await newAccount(t, DYNALITE);
        const service = account.start("fenced_service");
        const write = await catchWrite(account);

        assert.equal((await write.send()).status, 200);
        write.answer(null);
        await untilLogged(service, /write: .*wrote step 1.*wrote step 2/s);
        assert.match(String((await write.send()).body), /ConditionalCheckFailed/);
        await stop(service);
    });

    it("fails if the item has a higher token than the lock", async t =>
    {
        const account = await newAccount(t, DYNALITE);

        account.handle = (operation, parameters, send) =>
        {
            if (parameters.TableName === "reports")
            {
                parameters.ExpressionAttributeValues[":token"].N = "7";
                account.handle = passOn;
            }
            return send();
        };
        await expectEnd(account.start("fenced_service"), 1, /write refused.*the lock was not lost/s);
    });

    it("ends on SIGTERM while DynamoDB is silent", async t =>
    {
        const account = await newAccount(t, DYNALITE);
        const service = account.start("fenced_service");

        await catchWrite(account);
        account.handle = () => service.ended.then(() => null);
        const began = Date.now();

        await stop(service);
        t.diagnostic(`it took ${Date.now() - began} ms`);
        assert.ok(Date.now() - began < 20000);
    });
});

describe("read_and_commit", { skip: !MAIN }, () =>
{
    it("keeps any text, and the titles of simultaneous runs", async t =>
    {
        const account = await newAccount(t, MAIN);
        const titles = ['"}], "x": [{"', "back\\slash\t%s", "Grüße 🔒"];

        await Promise.all(titles.map(title => expectEnd(account.start("read_and_commit", title), 0, /^1\. /m)));
        const { output } = await account.start("read_and_commit", titles[0]).ended;

        assert.deepEqual(output.trim().split("\n").map(line => line.slice("1. ".length)).sort(), titles.sort());
    });

    it("needs the statement of fencing.md", async t =>
    {
        const account = await newAccount(t, MAIN);
        const statement = JSON.parse(/^\{"Effect".*/m.exec(read("docs/fencing.md"))[0]);

        allowOnly(account, LOCK_POLICY, ["GetItem", "UpdateItem"]);
        await expectEnd(account.start("read_and_commit", "title"), 1, /^DENIED/);
        allowOnly(account, [...LOCK_POLICY, statement], ["GetItem", "UpdateItem"]);
        await expectEnd(account.start("read_and_commit", "title"), 0, /^1\. title\n$/);
    });

    for (const applied of [true, false])
    {
        it(`settles a doubt about a commit that was ${applied ? "applied" : "not applied"}`, async t =>
        {
            const account = await newAccount(t, MAIN);
            const example = account.start("read_and_commit", "title");
            const commit = await catchWrite(account);

            /* The retries are denied, which leaves the doubt, until the example reads again. */
            account.handle = (operation, parameters, send) =>
            {
                if (operation === "TransactGetItems")
                {
                    account.handle = passOn;
                }
                return operation === "TransactWriteItems" ? errorReply("AccessDeniedException") : send();
            };
            if (applied)
            {
                assert.equal((await commit.send()).status, 200);
            }
            commit.answer(null);
            await expectEnd(example, 0, /^IN_DOUBT/m);
            await expectEnd(account.start("read_and_commit", "next"), 0, /^1\. title\n2\. next\n$/);
        });
    }
});
