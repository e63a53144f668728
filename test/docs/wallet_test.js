/* wallet_test.js - examples/http/wallet.c on the main emulator: its requests, and two copies of it on a bad day. */
"use strict";

const assert = require("assert");
const { once } = require("events");
const fs = require("fs");
const path = require("path");
const test = require("node:test");
const { setTimeout: sleep } = require("timers/promises");

const { assertPromise } = require("../support/promise");
const { BUILD, DDBLOCK, start } = require("../support/tool");
const { newAccount, passOn } = require("./example_account");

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

    copy.fetch = (method, target) => fetch(url + target, { method });
    copy.ask = async (method, target) =>
    {
        const began = performance.now();
        const answer = await copy.fetch(method, target)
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

    await until(async () => !/^(409|503|none)/.test(answer = await copies[tries++ % copies.length].ask(method, target)));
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
            const [id, cents] = [`${client}-${i}`, client === 0 ? -25 : client];
            const target = `/pay?wallet=shared&id=${id}&cents=${cents}`;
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
        const receipt = items.get(`payment#shared#${id}`);

        assert.match(answer, cents > 0 ? /^200 accepted$/ : /^(200 accepted|402 declined)$/);
        assertPromise(receipt?.cents.N === String(cents) && receipt.accepted.BOOL === answer.startsWith("200"),
            `payment ${id} got "${answer}", but its receipt is ${JSON.stringify(receipt)}`);
        balance += receipt.accepted.BOOL ? cents : 0;
    }
    const stored = Number(items.get("wallet#shared").cents.N);

    assertPromise(stored === balance && stored >= 0, `the balance is ${stored}, but the payments add up to ${balance}`);
    assert.equal(items.size, answers.size + 1);
}

it("pays once, and refuses malformed requests without sending anything", async t =>
{
    const account = await newAccount(t, "wallets");
    const copy = await startCopy(t, account);
    const pay = query => insist([copy], "POST", `/pay?${query}`);
    const longest = "w".repeat(64);

    assert.equal(await pay("wallet=a&id=1&cents=-3"), "402 declined");
    assert.equal(await pay("wallet=a&id=2&cents=10"), "200 accepted");
    assert.equal(await pay("wallet=a&id=2&cents=10"), "200 accepted");
    assert.equal(await pay("wallet=a&id=1&cents=-3"), "402 declined");
    assert.equal(await pay("wallet=a&id=2&cents=11"), "400 another payment has this id");
    assert.equal(await pay("wallet=a&id=3&cents=1000000000000"), "402 declined");
    assert.equal(await pay(`wallet=${longest}&id=${longest}&cents=1`), "200 accepted");
    assert.equal(await insist([copy], "GET", "/balance?wallet=a"), "200 10");
    assert.equal(await insist([copy], "GET", "/balance?wallet=b"), "200 0");
    assert.equal(await insist([copy], "GET", "/holder?wallet=b"), "200 free");

    account.handle = hang;
    for (const name of ["", `${longest}w`, "a%23b", "a%00b", "%22%7D", "%3Cb%3E", "%FF", "a%0Ab"])
    {
        assert.match(await copy.ask("POST", `/pay?wallet=${name}&id=4&cents=1`), /^400 a wallet or an id must/);
        assert.match(await copy.ask("POST", `/pay?wallet=a&id=${name}&cents=1`), /^400 a wallet or an id must/);
    }
    for (const cents of ["", "&cents", "&cents=-", "&cents=1.5", "&cents=1%00", "&cents=1000000000001", `&cents=-${"9".repeat(30)}`])
    {
        assert.match(await copy.ask("POST", `/pay?wallet=a&id=4${cents}`), /^400 cents must/);
    }
    assert.match(await copy.ask("GET", "/pay?wallet=a&id=4&cents=1"), /^405/);
    assert.match(await copy.ask("POST", "/balance?wallet=a"), /^405/);
    assert.match(await copy.ask("GET", "/other"), /^404/);
    assert.match(await copy.ask("GET", "/balance"), /^400/);
});

it("queues behind a holder, and shows its name as plain text", async t =>
{
    const account = await newAccount(t, "wallets");
    const copy = await startCopy(t, account);
    const holder = start(DDBLOCK, "run --table locks --owner <b>bob</b> wallet#a -- sleep infinity".split(" "), { env: account.env });
    let hasQueued = false;

    t.after(() => holder.kill("SIGTERM"));
    await until(async () => await copy.ask("GET", "/holder?wallet=a") === "200 held by <b>bob</b>");
    account.handle = (operation, parameters, send) =>
    {
        hasQueued ||= JSON.stringify(parameters).includes("waiters");
        return send();
    };
    await until(async () => await copy.ask("POST", "/pay?wallet=a&id=1&cents=1") === "409 the wallet is busy; try again");
    assert.ok(hasQueued);
    const { headers } = await copy.fetch("GET", "/holder?wallet=a");

    assert.equal(headers.get("content-type"), "text/plain; charset=utf-8");
    assert.equal(headers.get("x-content-type-options"), "nosniff");
    holder.kill("SIGTERM");
    await holder.ended;
});

it("two copies keep the balance through a hang, lost replies and a kill", async t =>
{
    const account = await newAccount(t, "wallets");
    const copies = [await startCopy(t, account), await startCopy(t, account)];
    const clients = startClients(copies);

    t.after(() => clients.isEnding = true);
    await clients.progress(8);

    await hangFrom(account, "TransactWriteItems");
    const answers = await Promise.all(copies.flatMap(copy => [copy.ask("POST", "/pay?wallet=other&id=1&cents=1"),
        copy.ask("GET", "/balance?wallet=shared"), copy.ask("GET", "/holder?wallet=shared")]));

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
    const holder = await insist(copies, "GET", "/holder?wallet=shared");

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
        answer = copy.ask("POST", "/pay?wallet=a&id=1&cents=1");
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
