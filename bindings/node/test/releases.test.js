/* releases.test.js - a release that fails: the program can repeat it, and always hears of it if the lock fails closed. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const support = require("./support.js");
const { errorReply } = require(`${support.ROOT}/test/support/wiretap.js`);
const { acquire, inEachWay, release, testBesideOriginal, testEachWay, using } = require("./twins.js");

const DENIED = "AccessDeniedException";
const always = () => true;
const never = () => false;
const deletes = operation => operation === "DeleteItem";

const warnings = [];

process.on("warning", ({ message }) => warnings.push(message));

/* Returns the ids of the locks in this way's table that a warning has called unreleased. */
function warnedOf(way)
{
    return warnings.filter(text => text.includes(way.table.lockTable))
        .map(text => text.match(/^the fail-closed lock '(\w+)' in \S+ could not be released/)?.[1]).sort();
}

/* Returns the lock "a" after its release was denied, with its client and its proxy, which now lets requests pass. */
async function afterFailedRelease(way, t, kind = "failClosed")
{
    const front = await way.front(t);
    const client = way[kind]({ dynamodb: way.connect(front.endpoint, { maxRetries: 0 }) });
    const lock = await acquire(client, "a");

    front.denies = always;
    assert.strictEqual(await release(lock), DENIED);
    assert(await way.isHeld("a"));
    front.denies = never;
    return { client, front, lock };
}

/* The library keeps sending deletes of its own after a failed release, but only a repeat reads the lock. */
function repeatsIn(way, front)
{
    return front.sent.filter(operation => operation === (way.hasLibrary ? "GetItem" : "DeleteItem")).length;
}

/* Without the addon, an SDK client also sends the deletes of sweep.js, which look like repeats and can come at any time. A
 * wrapper's release is repeated by the same code, and its count is exact. */
function assertRepeats(way, front, expected)
{
    const count = repeatsIn(way, front);
    const isSwept = !way.hasLibrary && way.connect !== support.wrapper;

    assert(isSwept ? count >= expected : count === expected, `${count} repeats instead of ${expected}`);
}

testBesideOriginal("a fail-closed release can be repeated until it succeeds", async (way, t) =>
{
    const { front, lock } = await afterFailedRelease(way, t);

    for (const denies of [always, deletes])
    {
        front.denies = denies;
        assert.strictEqual(await release(lock), DENIED);
    }
    front.denies = never;
    assert.strictEqual(await release(lock), undefined);
    assert.strictEqual(await way.item("a"), undefined);
    assert.deepStrictEqual(warnedOf(way), []);
});

const OUTAGES = {
    "is throttled": errorReply("ThrottlingException"),
    "gets a server error": { ...errorReply("InternalServerError"), status: 500 },
    "gets no reply": null
};

support.together("a repeated release fails in an outage", Object.assign({}, ...Object.entries(OUTAGES).flatMap(([how, denial]) =>
    Object.entries({ "every request": always, "its delete": deletes }).map(([what, denies]) => inEachWay(`${what} ${how}`, async (way, t) =>
    {
        const { front, lock } = await afterFailedRelease(way, t);

        Object.assign(front, { denies, denial });
        await assert.rejects(lock.release(), { code: /Throttling|InternalServerError|NetworkingError|TimeoutError|ECONNRESET/ });
        assert(await way.isHeld("a"));
        front.denies = never;
        await lock.release();
        assert.strictEqual(await way.item("a"), undefined);
    })))));

for (const [state, change] of Object.entries({
    "gone": way => way.remove("a"),
    "held by somebody else": way => way.usurp("a", { fencingToken: undefined, leaseDurationMs: undefined, guid: Buffer.alloc(64) }),
    "fail-open": way => way.usurp("a")
}))
{
    testBesideOriginal(`a repeat leaves a lock alone that is now ${state}`, async (way, t) =>
    {
        const { lock } = await afterFailedRelease(way, t);

        await change(way);
        const before = await way.item("a");

        assert.strictEqual(await release(lock), way.isOriginal ? "FailedToReleaseLock" : undefined);
        assert.deepStrictEqual(await way.item("a"), before);
    });
}

testEachWay("a repeat spares a holder that comes just before its delete", async (way, t) =>
{
    const { front, lock } = await afterFailedRelease(way, t);

    front.denies = operation => deletes(operation) && way.usurp("a").then(never);
    await lock.release();
    assert.strictEqual((await way.item("a")).owner, "usurper");
});

testBesideOriginal("a fail-open release is repeated, except with the addon", async (way, t) =>
{
    const { lock } = await afterFailedRelease(way, t, "failOpen");

    assert.strictEqual(await release(lock), way.hasLibrary ? DENIED : undefined);
    assert.strictEqual(await way.isHeld("a"), way.hasLibrary);
});

testEachWay("only release() repeats, also after close(), and not after a success", async (way, t) =>
{
    const { client, front, lock } = await afterFailedRelease(way, t);
    const before = repeatsIn(way, front);

    await assert.rejects(lock.releaseDone(), { code: DENIED });
    await using(lock, () => {});
    await client.close();
    assertRepeats(way, front, before);
    await Promise.all([lock.release(), lock.release()]);
    await lock.release();
    assertRepeats(way, front, before + 1);
    assert.deepStrictEqual([await way.item("a"), warnedOf(way)], [undefined, []]);
});

testEachWay("withLock does not repeat a release that its work has given up", async (way, t) =>
{
    const front = await way.front(t);

    await assert.rejects(way.failClosed({ dynamodb: front.dynamodb }).withLock("a", lock =>
    {
        front.denies = always;
        return lock.release();
    }), { code: DENIED });
    assertRepeats(way, front, way.hasLibrary ? 0 : 1);
    assert.deepStrictEqual(warnedOf(way), []);
});

testEachWay("close() waits for a repeated release", async (way, t) =>
{
    const { client, lock } = await afterFailedRelease(way, t);
    const order = [];

    lock.release(error => order.push(error ?? "released"));
    await client.close();
    assert.deepStrictEqual([order, await way.item("a")], [["released"], undefined]);
});

testEachWay("withLock after an exception and a group's roll-back call release(), which may be wrapped", async (way, t) =>
{
    const front = await way.front(t);
    const client = way.failClosed({ dynamodb: front.dynamodb });
    const { prototype } = way.ddblock.Lock;
    const original = prototype.release;
    const wrapped = [];

    /* The cases of the other ways run meanwhile, so this wraps the locks of this table only, and is never removed. */
    prototype.release = function(...all)
    {
        if (this._config.lockTable !== way.table.lockTable)
        {
            return original.apply(this, all);
        }
        wrapped.push(this._config.partitionID);
        return Promise.resolve().then(() => original.apply(this, all));
    };
    await way.failClosed().acquireLock("c");
    front.denies = deletes;
    await assert.rejects(client.withLock("a", () => Promise.reject(new Error("the work failed"))), /the work failed/);
    await assert.rejects(client.acquireLocks(["b", "c"], { waitMs: 0 }), { status: "IN_DOUBT" });
    assert.deepStrictEqual([wrapped, warnedOf(way)], [["a", "b"], ["a", "b"]]);
});

testEachWay("a program can repeat a release that failed in withLock after an exception", async (way, t) =>
{
    const front = await way.front(t);
    let kept;

    front.denies = deletes;
    await assert.rejects(way.failClosed({ dynamodb: front.dynamodb }).withLock("a", lock =>
    {
        kept = lock;
        throw new Error("the work failed");
    }), /the work failed/);
    front.denies = never;
    await kept.release();
    assert.strictEqual(await way.item("a"), undefined);
});

testEachWay("after a loss, a second release sends nothing", async (way, t) =>
{
    const front = await way.front(t);
    const broken = await way.failClosed({ dynamodb: front.dynamodb }).acquireLock("a");
    const expired = await way.failOpen({ dynamodb: front.dynamodb, leaseDurationMs: 1000 }).acquireLock("b", { waitMs: 60000 });

    await way.remove("a");
    assert.strictEqual(await release(broken), "FailedToReleaseLock");
    await new Promise(resolve => (expired.held ? expired.on("lost", resolve) : resolve()));
    front.denies = always;
    const code = await release(expired);

    front.sent.length = 0;
    assert.deepStrictEqual([await release(broken), await release(expired), front.sent], ["FailedToReleaseLock", code, []]);
});

/* Calls release, which must fail, until a timer has fired. */
async function assertTimersRun(lock)
{
    const endMs = performance.now() + 20000;
    let hasFired = false;

    setTimeout(() => (hasFired = true), 5);
    while (!hasFired)
    {
        assert(await release(lock));
        assert(performance.now() < endMs, "the timer is starved");
    }
}

testBesideOriginal("a loop of failing releases lets timers run", async way =>
{
    const lock = await acquire(way.failClosed(), "a");

    await way.remove("a");
    await release(lock);
    await assertTimersRun(lock);
});

for (const [how, fail] of Object.entries({ answers: (error, done) => done(error), throws: error => { throw error; } }))
{
    test(`a release is repeated through a mock that ${how} at once, and lets timers run`, async () =>
    {
        const { FailClosed } = require(support.PACKAGE);
        const dynamodb = { get() {}, put: (_, done) => done(), delete: (_, done) => fail({ code: "Boom" }, done) };
        const lock = await new FailClosed({ dynamodb, lockTable: "locks", partitionKey: "id", acquirePeriodMs: 1 }).acquireLock("a");

        await assert.rejects(lock.release(), { code: "Boom" });
        await assertTimersRun(lock);
        dynamodb.delete = (_, done) => done();
        await lock.release();
    });
}

test("a wait whose last attempt is in doubt ends as busy, and warns", async () =>
{
    const { FailClosed } = require(support.PACKAGE);
    const codes = ["ConditionalCheckFailedException", "ECONNRESET"];
    const dynamodb = { get() {}, put: (_, done) => done({ code: codes.shift() }), delete() {} };
    const client = new FailClosed({ dynamodb, lockTable: "doubted", partitionKey: "id", acquirePeriodMs: 60000 });

    await assert.rejects(client.acquireLock("a", { waitMs: 1000 }), { code: "FailedToAcquireLock" });
    await support.eventually(() => warnings.some(text => /may have acquired the fail-closed lock .* in doubted/.test(text)));
});

/* Each of these releases locks without a call that could report the failure, and returns the ids that need a warning.
 * deny() makes the releases fail. */
const IMPLICIT = {
    async "withLock that close() has stopped"(way, client, deny)
    {
        await assert.rejects(client.withLock("a", () => { deny(); client.close(); }), { code: "LockLost" });
        return ["a"];
    },
    async "withLock after an exception"(way, client, deny)
    {
        const failure = new Error("the work failed");

        await assert.rejects(client.withLock("a", () => Promise.reject(failure, deny())), error => error === failure);
        return ["a"];
    },
    async "a group that is not acquired"(way, client, deny)
    {
        await way.failClosed().acquireLock("b");
        deny();
        await assert.rejects(client.acquireLocks(["a", "b"], { waitMs: 0 }),
            { status: "IN_DOUBT", retryable: false, message: /until they are broken: 'a'\)$/ });
        return ["a"];
    },
    async "the end of a group, which throws only one error"(way, client, deny)
    {
        await assert.rejects(using(await client.acquireLocks(["a", "b", "c"]), deny), { code: DENIED });
        return ["b", "c"];
    }
};

for (const [name, play] of Object.entries(IMPLICIT))
{
    testEachWay(`a failed fail-closed release causes a warning: ${name}`, async (way, t) =>
    {
        const front = await way.front(t);
        const ids = await play(way, way.failClosed({ dynamodb: front.dynamodb }), () => (front.denies = deletes));

        assert.deepStrictEqual(warnedOf(way), ids);
    });
}

/** Holds a lock while the work runs, and then releases it without a call that could report a failure.
 * @param {any} client @param {string} id @param {() => unknown} work */
function failUnder(client, id, work)
{
    return assert.rejects(client.withLock(id, async () => Promise.reject(new Error("the work failed"), await work())), /the work failed/);
}

testEachWay("a lock that was broken also causes a warning, but a success or a fail-open lock does not", async (way, t) =>
{
    const front = await way.front(t);

    await way.failOpen({ dynamodb: front.dynamodb }).acquireLock("open");
    await failUnder(way.failClosed(), "held", () => {});
    await failUnder(way.failClosed(), "broken", () => way.remove("broken"));
    front.denies = always;
    await way.close();
    assert.deepStrictEqual(warnedOf(way), ["broken"]);
});

testEachWay("no warning suggests breaking a lock whose release has met the next holder", async (way, t) =>
{
    const front = await way.front(t);
    const client = way.failClosed({ dynamodb: front.dynamodb });
    let tries = 0;

    front.denies = async operation =>
    {
        if (deletes(operation) && ++tries === 2)
        {
            await way.failClosed({ owner: "next" }).acquireLock("a");
        }
    };
    front.dropsReply = operation => deletes(operation) && tries === 1;
    await failUnder(client, "a", () => {});
    const said = warnings.filter(text => text.includes(way.table.lockTable)).join();

    /* The errors of a wrapper do not show that its SDK has retried. */
    assert.match(said, way.hasLibrary ? /was not confirmed: .*next/
        : way.connect === support.wrapper ? /had been broken/ : /was not confirmed, but the lock is now free or has another holder/);
    assert.doesNotMatch(said, /ddblock break/);
});

testEachWay("a cancelled wait warns if it has acquired the lock and cannot release it", async (way, t) =>
{
    const front = await way.front(t);
    const stop = new AbortController();
    const id = way.table.lockTable;

    front.denies = operation => deletes(operation) || stop.abort();
    await assert.rejects(way.failClosed({ dynamodb: front.dynamodb }).acquireLock(id, { signal: stop.signal }), { name: "AbortError" });
    await support.eventually(() => warnings.some(text => text.includes(`'${id}'`) && text.includes("ddblock break")));
    assert(await way.isHeld(id));
});

testEachWay("an exit names each fail-closed lock whose release is not confirmed", async (way, t) =>
{
    const front = await way.front(t);

    front.denies = (operation, { Key }) => deletes(operation) && Key.id.S !== "released";
    const { out, code } = await way.run(`
        const client = new ddblock.FailClosed({ ...table, dynamodb: connect("${front.endpoint}"), acquirePeriodMs: 1 });
        const [denied, released, late] = await client.acquireLocks(["denied", "released", "late", "held"]);

        await client.withLock("earlier", () => Promise.reject(new Error())).catch(() => {});
        process.on("exit", () => late.release(() => {}));
        denied.release(() => {});
        released.release(() => {});
        process.exit(0);`);
    const named = [...out.matchAll(/DdblockWarning: .*fail-closed lock '(\w+)'/g)].map(([, id]) => id);

    /* The addon waits a second for replies, which a busy machine can miss. */
    assert.deepStrictEqual([code, named.filter(id => id !== "released")], [0, ["earlier", "denied", "late"]], out);
    assert(named.includes("released") || !await way.isHeld("released"), out);
});

testEachWay("an exit names each fail-closed lock that close() has left held, once", async way =>
{
    const { out, code } = await way.run(`
        const open = () => new ddblock.FailClosed({ ...table, dynamodb: connect(), acquirePeriodMs: 1 });
        const [awaited, hurried, late] = [open(), open(), open()];

        await Promise.all([awaited.acquireLock("awaited"), hurried.acquireLock("hurried"), late.acquireLock("late")]);
        await awaited.close();
        process.on("exit", () => late.close());
        await hurried.withLock("block", () =>
        {
            hurried.close();
            process.exit(0);
        });`);
    const named = [...out.matchAll(/DdblockWarning: the client is closed, .* lock '(\w+)'/g)].map(([, id]) => id);

    assert.deepStrictEqual([code, named], [0, ["awaited", "hurried", "block", "late"]], out);
});

test("an exit does not warn of a release that the addon completes, but a worker's exit cannot wait for that", async () =>
{
    const program = `
        const { FailClosed, memoryStore } = require(process.env.DDBLOCK_NODE_PACKAGE);
        new FailClosed({ store: memoryStore(), acquirePeriodMs: 1 }).acquireLock("a", (error, lock) =>
        {
            lock.release();
            process.exit(0);
        });`;
    const [main, worker] = await Promise.all([program, `new worker_threads.Worker(${JSON.stringify(program)}, { eval: true })`]
        .map(text => support.run(text)));

    assert.deepStrictEqual(main, { out: "", code: 0 });
    assert.match(worker.out, /exiting before the release of the fail-closed lock 'a' was confirmed/);
});

support.mustEnd();

test("with the addon, an exit warns if a write without a reply may still acquire a fail-closed lock", async t =>
{
    const [play] = Object.values(inEachWay("", async way =>
    {
        const front = await way.front(t);

        front.dropsReply = () => front.sent.length === 1;
        const { out } = await way.run(`
            const client = new ddblock.FailClosed({ ...table, dynamodb: connect("${front.endpoint}"), acquirePeriodMs: 1 });

            await client.withLock("a", () => {});`);

        assert.match(out, /DdblockWarning: .*without a reply may still acquire a fail-closed lock.*ddblock break/);
        assert(front.sent.filter(deletes).length >= 2, front.sent.join());
    }));

    await play(t);
});
