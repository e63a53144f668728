/* fenced_examples_test.js - the examples that commit, on the main emulator: with roles,
 * and through freezes, kills, lost replies and outages. */
"use strict";

const assert = require("assert");
const { once } = require("events");
const http = require("http");
const path = require("path");
const { describe, it } = require("node:test");
const { setTimeout: sleep } = require("timers/promises");
const { isDeepStrictEqual } = require("util");

const { assertPromise } = require("../support/promise");
const { BUILD, ROOT, start } = require("../support/tool");
const { errorReply } = require("../support/wiretap");
const { newAccount, passOn } = require("./example_account");

const MAIN = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const KEYS = { AccessKeyId: "ASIAEXAMPLE", SecretAccessKey: "made-up", Token: "session" };
const ROLES = {
    EC2: url => ({ AWS_EC2_METADATA_SERVICE_ENDPOINT: url, AWS_EC2_METADATA_DISABLED: "false" }),
    ECS: url => ({ AWS_CONTAINER_CREDENTIALS_FULL_URI: `${url}/role` })
};

const FIRST_STOCK = 10;
const ODD_NAMES = ['"}],"x":[{"', "back\\slash\\", "it's%s%n", "Grüße🔒"];
const UNANSWERED = /cannot write the answer: .*\nstopped: .* from line 1\n/;
/* Python makes this pipe, since those of Node.js are sockets. */
const FULL_PIPE = "r, w = os.pipe(); os.set_inheritable(r, True); os.write(w, bytes(fcntl.fcntl(w, fcntl.F_GETPIPE_SZ)))";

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

/* Starts a copy of the service with these lines, and leaves its input open. */
function serve(shop, ...lines)
{
    const service = shop.start("stock");

    lines.flatMap(line => [line, "\n"]).forEach(part => service.stdin.write(part));
    return service;
}

/* Ends the input, and returns the answers. A slow machine may add attempts, which then find their own receipts. */
async function finish(service, expectedStatus = 0)
{
    service.stdin.end();
    await expectEnd(service, expectedStatus, /^/);
    return service.log.split("\n").filter(line => /^\S+: (already |reserved|declined|refused)/.test(line));
}

/* Checks that each product lacks exactly what its receipts have reserved, and returns what is left of each. */
async function stockOf(shop)
{
    const items = await shop.scan();
    const left = Object.fromEntries(items.filter(item => item.left).map(item => [item.id.S.replace("product#", ""), Number(item.left.N)]));
    const expected = {};

    for (const { product, count, reserved } of items.filter(item => item.product))
    {
        expected[product.S] = (expected[product.S] ?? FIRST_STOCK) - (reserved.BOOL ? Number(count.N) : 0);
    }
    assertPromise(isDeepStrictEqual(left, expected), `the stock is ${JSON.stringify(left)}, not ${JSON.stringify(expected)}`);
    return left;
}

describe("stock", { skip: !MAIN, concurrency: 4 }, () =>
{
    it("applies each order once with two copies, through a freeze and a kill", async t =>
    {
        const shop = await newAccount(t, "stock");
        const orders = ODD_NAMES.flatMap((product, p) => ODD_NAMES.map(id => `${id}${p} ${product} ${p + 1}`));
        const frozen = serve(shop, ...orders);
        const late = await catchCommit(shop);

        frozen.kill("SIGSTOP");
        const killed = serve(shop, ...orders);
        const timely = await catchCommit(shop);
        const refusal = await late.send(); /* There is no receipt yet, so only the fence can stop it. */

        assert.deepEqual(await stockOf(shop), {});
        late.answer(refusal);
        assert.equal((await timely.send()).status, 200);
        killed.kill("SIGKILL");
        timely.answer(null);
        frozen.kill("SIGCONT");
        const answers = await Promise.all([finish(frozen), finish(serve(shop, ...orders.reverse()))]);
        const outcomes = answers.map(lines => lines.map(line => line.replace("already ", "")).sort());
        const news = answers.flat().filter(line => !line.includes("already "));

        assert.equal(answers[0][0], `${ODD_NAMES[0]}0: already reserved`);
        assert.equal(outcomes[0].length, orders.length);
        assert.deepEqual(outcomes[0], outcomes[1]);
        assertPromise(new Set(news).size === news.length, `an order was served twice: ${news}`);
        assert.deepEqual(await stockOf(shop), Object.fromEntries([6, 2, 1, 2].map((left, p) => [ODD_NAMES[p], left])));
    });

    for (const role of Object.keys(ROLES))
    {
        it(`reserves with a role on ${role}`, async t =>
        {
            const shop = await newAccount(t, "stock");

            await useRole(t, shop, role);
            assert.match(String(await finish(serve(shop, "1 tea 3"))), /^1: (already )?reserved$/);
        });
    }

    for (const applied of [true, false])
    {
        it(`settles a doubt about a commit that was ${applied ? "applied" : "not applied"}`, async t =>
        {
            const shop = await newAccount(t, "stock");
            const service = serve(shop, "1 tea 3");
            const commit = await catchCommit(shop);

            /* The retries are denied, which leaves the doubt, until the service reads again. */
            shop.handle = (operation, parameters, send) =>
            {
                if (operation === "TransactGetItems")
                {
                    shop.handle = passOn;
                }
                return operation === "TransactWriteItems" ? errorReply("AccessDeniedException") : send();
            };
            if (applied)
            {
                assert.equal((await commit.send()).status, 200);
            }
            commit.answer(null);
            assert.match(String(await finish(service)), applied ? /^1: already reserved$/ : /^1: (already )?reserved$/);
            assert.match(service.log, /1: no answer yet: .*may have been applied/);
            assert.deepEqual(await stockOf(shop), { tea: 7 });
        });
    }

    it("repeats an order's first answer, and refuses another order with its id", async t =>
    {
        const shop = await newAccount(t, "stock");
        const answers = await finish(serve(shop, "1 tea 10", "2 tea 1", "1 tea 10", "2 tea 1", "1 tea 9", "1 milk 10"));

        assert.deepEqual(answers.slice(2), ["1: already reserved", "2: already declined",
            ...Array(2).fill("1: refused, since another order has this id")]);
        assert.deepEqual(await stockOf(shop), { tea: 0 });
    });

    it("refuses an order whose id is used between its read and its commit", async t =>
    {
        const shop = await newAccount(t, "stock");
        const service = serve(shop, "1 tea 3");
        const commit = await catchCommit(shop);

        await finish(serve(shop, "1 milk 3"));
        commit.answer(await commit.send());
        assert.deepEqual(await finish(service), ["1: refused, since another order has this id"]);
        assert.deepEqual(await stockOf(shop), { milk: 7 });
    });

    it("says why it skips each malformed line", async t =>
    {
        const shop = await newAccount(t, "stock");
        const faults = [
            ...["-1", "0", "1.9", "1e1", "1,000", "4294967297", "9".repeat(30), "two"].map(count => [`1 tea ${count}`, "whole number"]),
            ...["1", "1 tea", "1 green tea 2", "1,tea,2"].map(line => [line, "ORDER PRODUCT COUNT"]),
            [`${"1".repeat(994)} tea 2`, "too long"],
            ["1 tea 2\r2 tea 2", "not with CR"],
            ["1 tea 2\0 3", "UTF-8"],
            [Buffer.from("1 tea 2", "utf16le"), "UTF-8"],
            [Buffer.from("1 café 2", "latin1"), "UTF-8"]
        ];
        const service = serve(shop, ...faults.map(([line]) => line), `${"1".repeat(993)} tea 2`);

        assert.equal((await finish(service, 1)).length, 1);
        faults.forEach(([, reason], i) => assert.match(service.log, new RegExp(`^line ${i + 1} is skipped: .*${reason}`, "m")));
        assert.deepEqual(await stockOf(shop), { tea: 8 });
    });

    it("accepts a byte-order mark, tabs, CRLF, blank lines, and a last line without a newline", async t =>
    {
        const shop = await newAccount(t, "stock");
        const service = serve(shop, "\uFEFF1 tea 2\r", "", " \t\r", " 1\ttea  2 ");

        service.stdin.write("2 tea 3");
        assert.equal((await finish(service))[1], "1: already reserved");
        assert.deepEqual(await stockOf(shop), { tea: 5 });
    });

    it("fails if it cannot read its orders, or if its table is missing", async t =>
    {
        const shop = await newAccount(t, "other");

        await expectEnd(start("sh", ["-c", '"$0" </', path.join(BUILD, "examples/example_stock")], { env: shop.env }), 1, /cannot read the orders/);
        await expectEnd(serve(shop, "1 tea 1"), 1, /1: no answer yet: .*is missing.*\nstopped: .* from line 1\n/);
    });

    it("ends on SIGTERM without serving half a line", async t =>
    {
        const shop = await newAccount(t, "stock");
        const service = serve(shop, "1 tea 1");

        service.stdin.write("2 tea 1");
        await untilLogged(service, /reserved/);
        service.kill();
        await expectEnd(service, 0, /stopped: .* from line 2\n/);
        assert.deepEqual(await stockOf(shop), { tea: 9 });
    });

    for (const [name, prelude, isTerminated, pattern] of [
        ["a full disk", "os.dup2(os.open('/dev/full', os.O_WRONLY), 1)", false, UNANSWERED],
        ["a reader that has gone", "os.dup2(os.pipe()[1], 1); signal.signal(signal.SIGPIPE, signal.SIG_DFL)", false, UNANSWERED],
        ["SIGTERM with a slow reader", `${FULL_PIPE}; os.dup2(w, 1)`, true, UNANSWERED],
        ["SIGTERM with a slow reader of its log", `${FULL_PIPE}; os.dup2(w, 2)`, true, /^/]
    ])
    {
        it(`loses no output in silence after ${name}`, async t =>
        {
            const shop = await newAccount(t, "stock");
            const script = `import fcntl, os, signal, sys; ${prelude}; os.execv(sys.argv[1], sys.argv[1:])`;
            const service = start("python3", ["-c", script, path.join(BUILD, "examples/example_stock")], { env: shop.env, stdio: "pipe" });

            t.after(() => service.kill("SIGKILL"));
            service.stdin.write("1 tea 1\n");
            const commit = await catchCommit(shop);

            commit.answer(await commit.send());
            if (isTerminated)
            {
                service.kill();
            }
            await expectEnd(service, 1, pattern);
        });
    }

    it("waits in the lock's queue, and ends on SIGTERM there", async t =>
    {
        const shop = await newAccount(t, "stock");

        await shop.ddblock("pause --table locks --create --for 1h lock#tea");
        const service = serve(shop, "1 tea 1");

        await new Promise(queued => shop.handle = (operation, parameters, send) =>
            send().finally(() => JSON.stringify(parameters).includes('"NS"') && queued()));
        service.kill();
        await expectEnd(service, 0, /stopped: .* from line 1\n/);
    });

    it("ends on SIGTERM while DynamoDB is silent", async t =>
    {
        const shop = await newAccount(t, "stock");
        const service = serve(shop, "1 tea 1");

        await catchCommit(shop);
        shop.handle = () => service.ended.then(() => null);
        const began = Date.now();

        service.kill();
        await expectEnd(service, 0, /stopped: .* from line 1\n/);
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
