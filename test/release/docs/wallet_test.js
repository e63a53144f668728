/* wallet_test.js - examples/wallet/service.c on the main emulator: its requests, and two copies of it on a bad day. */
"use strict";

const assert = require("assert");
const { once } = require("events");
const fs = require("fs");
const path = require("path");
const test = require("node:test");
const { setTimeout: sleep } = require("timers/promises");

const { assertPromise } = require("../../support/promise");
const { BUILD, DDBLOCK, start } = require("../../support/tool");
const { errorReply } = require("../../support/wiretap");
const { newAccount, passOn } = require("../../docs/example_account");

/* The budget is 1 s. In a hang, a call without a limit would take at least 4 s. */
const ANSWER_MS_MAX = 3000;
const STOP_MS_MAX = 10000;

const CAN_RUN = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT && fs.existsSync(path.join(BUILD, "examples/example_wallet"));

const it = (name, body) => test(name, { skip: !CAN_RUN && "it needs an emulator and libmicrohttpd" }, body);
const hang = () => new Promise(() => {});

/* Starts a copy. Its ask() returns the status and the text of a response, or "none". */
async function startCopy(t, account)
{
    const copy = account.start("wallet", "0");
    let slowestMs = 0;

    await until(() => /listening on port \d+\n/.test(copy.log));
    const url = `http://127.0.0.1:${/port (\d+)/.exec(copy.log)[1]}`;

    copy.ask = async (method, target) =>
    {
        const began = performance.now();
        const answer = await fetch(url + target, { method })
            .then(async response => `${response.status} ${(await response.text()).trimEnd()}`).catch(() => "none");
        const tookMs = Math.round(performance.now() - began);

        slowestMs = Math.max(slowestMs, tookMs);
        assert.ok(tookMs < ANSWER_MS_MAX, `${target} took ${tookMs} ms`);
        return answer;
    };
    t.after(() => console.log(`a copy's slowest answer took ${slowestMs} ms`));
    return copy;
}

async function until(isReady)
{
    for (const end = performance.now() + 60000; !await isReady(); await sleep(10))
    {
        assert.ok(performance.now() < end, `waited in vain for ${isReady}`);
    }
}

/* Repeats a request, as a client must, until one of the copies gives a final answer. */
async function insist(copies, method, target)
{
    let tries = 0;
    let answer;

    await until(async () => !/^(503|none)/.test(answer = await copies[tries++ % copies.length].ask(method, target)));
    return answer;
}

/* Applies the fault to the next request of that operation. Resolves once the request has come. */
function atNext(account, wanted, fault)
{
    return new Promise(resolve =>
    {
        account.handle = (operation, parameters, send) =>
        {
            if (operation !== wanted)
            {
                return send();
            }
            account.handle = passOn;
            resolve();
            return fault(send);
        };
    });
}

/* Makes all requests hang, from the next one of that operation on. */
function hangFrom(account, operation)
{
    return atNext(account, operation, () => (account.handle = hang)());
}

/* Four clients make payments to one wallet. Each is sent twice, so that both copies see it. */
function startClients(copies)
{
    const clients = { answers: new Map(), isEnding: false };
    const run = async (client, order) =>
    {
        for (let i = 0; !clients.isEnding; i++)
        {
            const [id, cents] = [i * 4 + client, client === 0 ? -25 : client];
            const target = `/shared/${id}/${cents}`;
            const answer = await insist(order, "POST", target);
            const again = await insist([...order].reverse(), "POST", target);

            assertPromise(answer === again, `payment ${id} got "${answer}", and then "${again}"`);
            clients.answers.set(id, { answer, cents });
        }
    };

    clients.done = Promise.all([0, 1, 2, 3].map(client => run(client, client % 2 ? copies : [...copies].reverse())));
    clients.progress = (count, goal = clients.answers.size + count) =>
        Promise.race([clients.done, until(() => clients.answers.size >= goal)]);
    return clients;
}

async function checkData(account, answers)
{
    const items = new Map((await account.scan()).map(item => [item.id.S, item]));
    let balance = 0;

    for (const [id, { answer, cents }] of answers)
    {
        const receipt = items.get(`receipt#shared#${id}`);

        assert.match(answer, cents > 0 ? /^200 accepted$/ : /^(200 accepted|402 declined)$/);
        assertPromise(receipt?.cents.N === String(cents) && receipt.answer.S === answer.slice(4),
            `payment ${id} got "${answer}", but its receipt is ${JSON.stringify(receipt)}`);
        balance += receipt.answer.S === "accepted" ? cents : 0;
    }
    const stored = Number(items.get("wallet#shared").balance.N);

    assertPromise(stored === balance && stored >= 0, `the balance is ${stored}, but the payments add up to ${balance}`);
    assert.equal(items.size, answers.size + 1);
}

it("pays once, and refuses malformed requests without sending anything", async t =>
{
    const account = await newAccount(t, "wallets");
    const copy = await startCopy(t, account);
    const pay = payment => insist([copy], "POST", `/${payment}`);
    const longest = "w".repeat(32);
    let requests = 0;

    assert.equal(await pay("a/1/-3"), "402 declined");
    assert.equal(await pay("a/2/10"), "200 accepted");
    assert.equal(await pay("a/2/10"), "200 accepted");
    assert.equal(await pay("a/1/-3"), "402 declined");
    assert.equal(await pay("a/2/11"), "422 another payment has this id");
    assert.equal(await pay(`${longest}/999999999/999999999`), "200 accepted");
    assert.deepEqual(Object.fromEntries((await account.scan()).filter(item => item.balance).map(item => [item.id.S, item.balance.N])),
        { "wallet#a": "10", [`wallet#${longest}`]: "999999999" });

    account.handle = (operation, parameters, send) =>
    {
        requests += JSON.stringify(parameters).includes("wallet#b");
        return send();
    };
    const malformed = [
        ...["", `b${longest}`, "b%23c", "b%00c", "b%22%7D", "%3Cb%3E", "b%FF", "b%0Ac"].map(wallet => `/${wallet}/4/1`),
        ...["", "-", "x", "1.5", "%201", "1%00", "1000000000", `-${"9".repeat(30)}`].flatMap(number => [`/b/${number}/1`, `/b/4/${number}`]),
        "/", "/b", "/b/4", "/b/4/1/"
    ];

    for (const target of malformed)
    {
        assert.equal(await copy.ask("POST", target), "400 use POST /WALLET/ID/CENTS", target);
    }
    assert.match(await copy.ask("GET", "/b/4/1"), /^400/);
    assert.equal(requests, 0);
});

it("queues behind a holder, and tells only its log about a holder or a denial", async t =>
{
    const account = await newAccount(t, "wallets");
    const copy = await startCopy(t, account);
    const holder = start(DDBLOCK, "run --table locks --owner bob wallet#a -- sleep infinity".split(" "), { env: account.env });
    let hasQueued = false;

    t.after(() => holder.kill("SIGTERM"));
    await until(async () => (await account.ddblock("list --table locks")).includes("bob"));
    account.handle = (operation, parameters, send) =>
    {
        hasQueued ||= JSON.stringify(parameters).includes("waiters");
        return send();
    };
    await until(async () =>
    {
        assert.equal(await copy.ask("POST", "/a/1/1"), "503 try again");
        return hasQueued && /wallet#a: .*held by bob/.test(copy.log);
    });
    assert.equal(await insist([copy], "POST", "/b/1/1"), "200 accepted");
    holder.kill("SIGTERM");
    await holder.ended;

    account.handle = (operation, parameters, send) => (operation === "TransactGetItems" ? errorReply("AccessDeniedException") : send());
    assert.equal(await insist([copy], "POST", "/c/1/1"), "500 see the log");
    await until(() => /wallet#c: .*TransactGetItems/.test(copy.log));
});

it("two copies keep the balance through a hang, lost replies and a kill", async t =>
{
    const account = await newAccount(t, "wallets");
    const copies = [await startCopy(t, account), await startCopy(t, account)];
    const clients = startClients(copies);

    t.after(() => clients.isEnding = true);
    await clients.progress(8);

    await hangFrom(account, "TransactWriteItems");
    const answers = await Promise.all(copies.map(copy => copy.ask("POST", "/other/1/1")));

    answers.forEach(answer => assert.match(answer, /^503/));
    account.handle = passOn;
    await clients.progress(4);

    /* The first commit is repeated after its connection breaks, and the second ends in doubt. */
    await atNext(account, "TransactWriteItems", send => send().then(() => null));
    await atNext(account, "UpdateItem", send => send().then(() => null));
    await clients.progress(4);
    await atNext(account, "TransactWriteItems", send => send().then(hang));
    await clients.progress(4);

    /* The holder dies with a commit on its way, which arrives after the other copy has taken over. */
    let sendLate;

    await atNext(account, "TransactWriteItems", send =>
    {
        sendLate = send;
        return hang();
    });
    const holder = await account.ddblock("show --table locks wallet#shared");

    (copies.find(copy => holder.includes(`[${copy.pid}]`)) ?? copies[0]).kill("SIGKILL");
    await clients.progress(8);
    clients.isEnding = true;
    await clients.done;
    await sendLate();
    await checkData(account, clients.answers);
});

it("after SIGTERM in an outage, it answers its open requests and stops in time", async t =>
{
    const account = await newAccount(t, "wallets");
    const copy = await startCopy(t, account);
    const closed = once(copy, "close");
    let hasHung = false;
    let answer;
    const hung = hangFrom(account, "TransactGetItems").then(() => hasHung = true);

    await until(async () =>
    {
        answer = copy.ask("POST", "/a/1/1");
        await Promise.race([hung, answer]);
        return hasHung;
    });
    const began = performance.now();

    copy.kill("SIGTERM");
    assert.match(await answer, /^503/);
    assert.deepEqual(await closed, [0, null]);
    const tookMs = Math.round(performance.now() - began);

    console.log(`it stopped after ${tookMs} ms`);
    assert.ok(tookMs < STOP_MS_MAX);
});
