/* fenced_examples_test.js - the examples that commit, on the main emulator: with roles,
 * and through freezes, kills, lost replies and outages. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const { once } = require("events");
const fs = require("fs");
const http = require("http");
const os = require("os");
const path = require("path");
const { describe, it } = require("node:test");
const { setTimeout: sleep } = require("timers/promises");

const { BUILD, ROOT, start } = require("../support/tool");
const { errorReply, tap } = require("../support/wiretap");

const MAIN = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const TABLES_KEY = "AKIDEXAMPLE"; /* The emulator keeps tables by access key, and signature-front.js forwards with this one. */
const KEYS = { AccessKeyId: "ASIAEXAMPLE", SecretAccessKey: "made-up", Token: "session" };
const ROLES = {
    EC2: url => ({ AWS_EC2_METADATA_SERVICE_ENDPOINT: url, AWS_EC2_METADATA_DISABLED: "false" }),
    ECS: url => ({ AWS_CONTAINER_CREDENTIALS_FULL_URI: `${url}/role` })
};

const ORDER = '{"id": "2", "from": "alice", "to": "bob", "cents": 7}';
/** @type {Record<string, (file: string, oldLine: string, newLine: string) => void>} The new line is the shorter one. */
const WAYS_TO_SAVE = {
    "replaced by a rename": (file, oldLine, newLine) =>
    {
        fs.writeFileSync(`${file}.new`, oldLine + newLine);
        fs.renameSync(`${file}.new`, file);
    },
    "emptied first": (file, oldLine, newLine) => fs.writeFileSync(file, newLine),
    "overwritten with more": (file, oldLine, newLine) => fs.writeFileSync(file, newLine + oldLine, { flag: "r+" }),
    "overwritten with as much": (file, oldLine, newLine) => fs.writeFileSync(file, newLine.padStart(oldLine.length), { flag: "r+" })
};

const passOn = (operation, parameters, send) => send();

/* Gives a case its own tables for locks and data. The case may replace "handle", whose send() takes no arguments. */
async function newAccount(t, dataTable)
{
    const prefix = `fenced-${crypto.randomUUID()}-`;
    const renamed = parameters => JSON.parse(JSON.stringify(parameters, (key, value) => (key === "TableName" ? prefix + value : value)));
    const account = { handle: passOn };
    const proxy = await tap(t, MAIN, (operation, parameters, send) =>
        account.handle(operation, parameters, () => send(renamed(parameters))));

    account.env = { ...proxy.env, AWS_ACCESS_KEY_ID: TABLES_KEY, AWS_REGION: undefined, AWS_DEFAULT_REGION: undefined };
    account.scan = async () =>
    {
        const { output } = await start("curl", ["-sS", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:dynamodb",
            "-u", `${TABLES_KEY}:test`, "-H", "X-Amz-Target: DynamoDB_20120810.Scan", "-H", "Content-Type: application/x-amz-json-1.0",
            "-d", JSON.stringify({ TableName: prefix + dataTable }), `${MAIN}/`]).ended;

        return JSON.parse(output).Items;
    };
    account.ddblock = async line =>
    {
        const { status, output } = await proxy.ddblock(line, { env: account.env }).ended;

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
    await Promise.all(["locks", dataTable].map(table => account.ddblock(`table create ${table}`)));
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
        AWS_REGION: "us-east-1",
        AWS_ACCESS_KEY_ID: undefined,
        AWS_SECRET_ACCESS_KEY: undefined,
        AWS_ENDPOINT_URL_DYNAMODB: `http://127.0.0.1:${Number(port)}`
    };
}

/* Holds back the next commit. Resolves to its send(), and a function that gives the example its reply. */
function catchCommit(account)
{
    return new Promise(caught =>
    {
        account.handle = (operation, parameters, send) =>
        {
            if (operation !== "TransactWriteItems")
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

/* An account with a file of orders, of which the first gives Alice 500 cents. */
async function newBank(t)
{
    const bank = await newAccount(t, "ledger");
    const file = path.join(os.tmpdir(), `orders-${crypto.randomUUID()}`);

    bank.file = file;
    bank.append = text => fs.appendFileSync(file, text);
    bank.order = (id, from, to, cents) => bank.append(`${JSON.stringify({ id, from, to, cents })}\n`);
    bank.serve = () => bank.start("payment_service", file);
    bank.expectBalances = async expected =>
    {
        const accounts = (await bank.scan()).filter(item => item.balance);

        assert.deepEqual(Object.fromEntries(accounts.map(item => [item.id.S.replace("account#", ""), Number(item.balance.N)])), expected);
    };
    bank.order("1", "bank", "alice", 500);
    t.after(() => fs.rmSync(file));
    return bank;
}

describe("payment_service", { skip: !MAIN, concurrency: 4 }, () =>
{
    for (const role of Object.keys(ROLES))
    {
        it(`pays with a role on ${role}`, async t =>
        {
            const bank = await newBank(t);

            await useRole(t, bank, role);
            const service = bank.serve();

            await untilLogged(service, /order 1: (already )?paid/);
            await stop(service);
        });
    }

    it("has the late commit of a frozen leader refused, which stands by and leads again", async t =>
    {
        const bank = await newBank(t);
        const first = bank.serve();
        const late = await catchCommit(bank);

        first.kill("SIGSTOP");
        const second = bank.serve();
        const timely = await catchCommit(bank);
        const reply = await late.send(); /* There is no receipt yet, so only the fence can stop it. */

        await bank.expectBalances({});
        late.answer(reply);
        timely.answer(await timely.send());
        first.kill("SIGCONT");
        await untilLogged(first, /^release: /m);
        await stop(second);
        await untilLogged(first, /leading with token [3-9].*order 1: already paid/s);
        await stop(first);
        await bank.expectBalances({ bank: -500, alice: 500 });
    });

    it("does not pay again after a leader is killed before its reply", async t =>
    {
        const bank = await newBank(t);
        const first = bank.serve();
        const commit = await catchCommit(bank);
        const second = bank.serve();

        assert.equal((await commit.send()).status, 200);
        first.kill("SIGKILL");
        commit.answer(null);
        bank.order("2", "alice", "bob", 500);
        await untilLogged(second, /order 1: already paid.*order 2: (already )?paid/s);
        await stop(second);
        await bank.expectBalances({ bank: -500, alice: 0, bob: 500 });
    });

    for (const applied of [true, false])
    {
        it(`repeats a commit in doubt that was ${applied ? "applied" : "not applied"}`, async t =>
        {
            const bank = await newBank(t);
            const service = bank.serve();

            bank.handle = async (operation, parameters, send) =>
            {
                const lost = operation === "TransactWriteItems" && !service.log.includes("may have been applied");
                const reply = lost && !applied ? null : await send();

                return lost ? null : reply;
            };
            await untilLogged(service, applied ? /order 1: already paid/ : /order 1: (already )?paid/);
            await stop(service);
            await bank.expectBalances({ bank: -500, alice: 500 });
        });
    }

    it("never pays a declined order, and tells a paid one even without funds", async t =>
    {
        const bank = await newBank(t);
        const service = bank.serve();

        bank.order("2", "alice", "bob", 501);
        bank.order("3", "bank", "alice", 100);
        bank.order("2", "alice", "bob", 501);
        bank.order("4", "alice", "bob", 600);
        bank.order("4", "alice", "bob", 600);
        bank.order("5", "nobody", "bob", 1);
        await untilLogged(service, /2: already declined.*4: already paid.*5: (already )?declined/s);
        await stop(service);
        await bank.expectBalances({ bank: -600, alice: 0, bob: 600 });
    });

    it("refuses another order with a used id", async t =>
    {
        const bank = await newBank(t);
        const service = bank.serve();

        bank.order("1", "carol", "alice", 500);
        bank.order("1", "bank", "carol", 500);
        bank.order("1", "bank", "alice", 501);
        bank.order("1", "bank", "alice", 500);
        await untilLogged(service, /(order 1: refused, its id was used for 500 cents from bank to alice\n.*){3}1: already paid/s);
        await stop(service);
        await bank.expectBalances({ bank: -500, alice: 500 });
    });

    it("does not pay again if a receipt has only the result, as those of 0.13.0 do", async t =>
    {
        const bank = await newBank(t);

        bank.handle = (operation, parameters, send) =>
        {
            ["from", "to", "cents"].forEach(name => delete parameters.TransactItems?.[0].Put.Item[name]);
            return send();
        };
        bank.order("1", "bank", "alice", 500);
        const service = bank.serve();

        await untilLogged(service, /order 1: skipped, its id has a receipt without details/);
        await stop(service);
        await bank.expectBalances({ bank: -500, alice: 500 });
    });

    it("says why each invalid line is invalid", async t =>
    {
        const bank = await newBank(t);
        const faults = [
            ...["-1", "0", "7.0", '"7"'].map(cents => [ORDER.replace("7", cents), "whole number above 0"]),
            ...['"2"', '"alice"', '"bob"'].map(text => [ORDER.replace(text, "2"), "strings in quotes"]),
            ...['"2"', '"alice"', '"bob"'].map(text => [ORDER.replace(text, '""'), "must not be empty"]),
            [`[${ORDER}]`, "must be an object"],
            [ORDER.replace("bob", "alice"), "must differ"],
            [ORDER.replace("2", "2".repeat(3000)), "too long"],
            [ORDER.replace("}", ', "cents": 8}'), "duplicate"],
            [ORDER + ORDER, "expected near"],
            [`${ORDER}\0${ORDER}`, "UTF-8"],
            [Buffer.from(ORDER, "utf16le"), "UTF-8"],
            [Buffer.from(ORDER.replace("bob", "zoë"), "latin1"), "UTF-8"],
            ["not JSON", "expected near 'not'"]
        ];

        faults.flatMap(([line]) => [line, "\n"]).forEach(bank.append);
        const service = bank.serve();

        await untilLogged(service, /'not'/);
        await stop(service);
        faults.forEach(([, reason], i) => assert.match(service.log, new RegExp(`^line ${i + 2} is invalid: .*${reason}`, "m")));
        await bank.expectBalances({ bank: -500, alice: 500 });
    });

    it("accepts a byte-order mark, CRLF, blank lines, any name, and a last line in pieces without a newline", async t =>
    {
        const bank = await newBank(t);
        const name = '"}], \\ %s Grüße';

        bank.append(`\uFEFF${ORDER}\r\n\r\n \t\n{"id": "3", "from": "alice", `);
        const service = bank.serve();

        await untilLogged(service, /line 5 is invalid or unfinished/);
        bank.append(`"to": ${JSON.stringify(name)}, "cents": 3}`);
        await untilLogged(service, /order 3: (already )?paid/);
        await stop(service);
        assert.equal(service.log.match(/^line/gm).length, 1);
        await bank.expectBalances({ bank: -500, alice: 490, bob: 7, [name]: 3 });
    });

    for (const [way, save] of Object.entries(WAYS_TO_SAVE))
    {
        it(`finds a new order in a file that is ${way}`, async t =>
        {
            const bank = await newBank(t);
            const service = bank.serve();

            await untilLogged(service, /order 1: (already )?paid/);
            save(bank.file, fs.readFileSync(bank.file, "utf8"), `${JSON.stringify(JSON.parse(ORDER))}\n`);
            await untilLogged(service, /(was replaced|have changed).*order 2: (already )?paid/s);
            await stop(service);
            await bank.expectBalances({ bank: -500, alice: 493, bob: 7 });
        });
    }

    it("finishes a rotated file before it turns to the new one", async t =>
    {
        const bank = await newBank(t);
        const service = bank.serve();
        const commit = await catchCommit(bank);

        bank.order("2", "alice", "bob", 7);
        fs.rmSync(bank.file);
        bank.order("3", "bob", "carol", 7);
        commit.answer(await commit.send());
        await untilLogged(service, /was replaced.*order 3: /s);
        await stop(service);
        await bank.expectBalances({ bank: -500, alice: 493, bob: 0, carol: 7 });
    });

    it("fails if it cannot read its orders", async t =>
    {
        const bank = await newBank(t);

        await expectEnd(bank.start("payment_service", "/nonexistent"), 1, /No such file/);
        await expectEnd(bank.start("payment_service", ROOT), 1, /cannot read the orders/);
        fs.truncateSync(bank.file, 16 << 20);
        await expectEnd(bank.serve(), 1, /cannot read the orders: File too large/);
    });

    it("ends on SIGTERM while DynamoDB is silent", async t =>
    {
        const bank = await newBank(t);
        const service = bank.serve();

        await catchCommit(bank);
        bank.handle = () => service.ended.then(() => null);
        const began = Date.now();

        await stop(service);
        t.diagnostic(`it took ${Date.now() - began} ms`);
        assert.ok(Date.now() - began < 20000);
    });
});

describe("late_commit", { skip: !MAIN }, () =>
{
    it("has its last write refused by the fence in the table", async t =>
    {
        const account = await newAccount(t, "reports");
        let reasons;

        account.handle = async (operation, parameters, send) =>
        {
            const reply = await send();

            if (operation === "TransactWriteItems")
            {
                reasons = JSON.parse(reply.body).CancellationReasons?.map(reason => reason.Code);
            }
            return reply;
        };
        await expectEnd(account.start("late_commit", "locks", "reports"), 0, /refused by the table/);
        assert.deepEqual(reasons, ["None", "ConditionalCheckFailed"]);
        assert.deepEqual((await account.scan()).map(item => item.by.S), ["second"]);
    });
});

describe("read_and_commit", { skip: !MAIN }, () =>
{
    it("keeps any text, and the titles of simultaneous runs", async t =>
    {
        const account = await newAccount(t, "reports");
        const titles = ['"}], "x": [{"', "back\\slash\t%s", "Grüße 🔒"];

        await Promise.all(titles.map(title => expectEnd(account.start("read_and_commit", title), 0, /^1\. /m)));
        const { output } = await account.start("read_and_commit", titles[0]).ended;

        assert.deepEqual(output.trim().split("\n").map(line => line.slice("1. ".length)).sort(), titles.sort());
    });

    for (const applied of [true, false])
    {
        it(`settles a doubt about a commit that was ${applied ? "applied" : "not applied"}`, async t =>
        {
            const account = await newAccount(t, "reports");
            const example = account.start("read_and_commit", "title");
            const commit = await catchCommit(account);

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
