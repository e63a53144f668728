/* stubs_test.js - users' unit tests keep working if they replace Node's timers, clock or random bytes. */
"use strict";

const assert = require("assert");
const { execFileSync } = require("child_process");
const path = require("path");
const test = require("node:test");

const { ROOT } = require("../../support/tool.js");

/* In Node.js 18, the clearTimeout of mock.timers can remove the wrong timer (#clearTimer in its mock_timers.js). */
const CLEARS_MOCK_TIMERS = { skip: parseInt(process.versions.node, 10) < 20 && "optional: needs the mock timers of Node.js 20" };

/* open loads the package only when it is called, so a program chooses whether its stubs come first. */
const PRELUDE = `
    const { mock } = require("node:test");
    const succeed = (_, done) => Promise.resolve().then(() => done(null, {}));
    const load = () => require(${JSON.stringify(path.join(ROOT, "bindings", "node"))});
    const open = (methods, options) => new (load().FailOpen)({
        dynamodb: { get: succeed, put: succeed, delete: succeed, ...methods },
        lockTable: "locks", partitionKey: "id", leaseDurationMs: 10000, ...options
    });
    let nowMs = 0;

    function useFakeTimers()
    {
        mock.timers.enable();
        performance.now = () => nowMs;
    }

    function jump(ms)
    {
        for (const endMs = nowMs + ms; nowMs < endMs;)
        {
            nowMs += 10;
            mock.timers.tick(10);
        }
    }`;

/** Runs the body of an async function in a new process, which must end by itself.
 * @param {string} body @param {string} expected its output */
function assertPrints(body, expected)
{
    const words = ["--no-warnings", "-e", `${PRELUDE} (async () => { ${body} })();`];

    assert.strictEqual(execFileSync(process.execPath, words, { encoding: "utf8", timeout: 60000 }), expected);
}

test("a jump past a dead holder's lease yields the lock after one put", () => assertPrints(`
    const Item = { fencingToken: 1, leaseDurationMs: 10000, guid: Buffer.alloc(64), owner: "dead" };
    const put = mock.fn(succeed);
    const client = open({ get: (_, done) => done(null, { Item }), put });

    useFakeTimers();
    const acquiring = client.acquireLock("a", { waitMs: 30000 });

    jump(60000);
    console.log((await acquiring).fencingToken, put.mock.callCount());`, "2 1\n"));

test("a fake date does not end a lease", () => assertPrints(`
    const lock = await open().acquireLock("a");
    const unixMs = Date.now();

    Date.now = () => unixMs + 3600000;
    console.log(lock.held);`, "true\n"));

test("real time does not end a lease under fake timers and a fake date", () => assertPrints(`
    load();
    Date.now = () => 0;
    Object.defineProperty(performance, "now", { value: () => 0 }); /* Node.js 18 ignores an assignment. */
    const lock = await open({}, { leaseDurationMs: 5 }).acquireLock("a");

    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
    console.log(lock.held);`, "true\n"));

for (const [when, first] of [["before", ""], ["after", "open();"]])
{
    test(`a jump loses no lock if the fake timers come ${when} the package`, CLEARS_MOCK_TIMERS, () => assertPrints(`
        ${first}
        useFakeTimers();
        const put = mock.fn(succeed);
        const lock = await open({ put }, { heartbeatPeriodMs: 1000 }).acquireLock("a");

        lock.on("lost", () => console.log("lost"));
        jump(60000);
        await lock.release();
        console.log(put.mock.callCount());`, "3\n"));
}

for (const [acquirePeriodMs, stepMs] of [[20000, 250], [20000, 10000], [500, 125]])
{
    test(`mock timers in steps of ${stepMs} ms end a fail-closed wait with a period of ${acquirePeriodMs} ms on time`,
        CLEARS_MOCK_TIMERS, () => assertPrints(`
        const put = (_, done) => Promise.resolve().then(() => done({ code: "ConditionalCheckFailedException" }));
        const dynamodb = { get: (_, done) => done(null, { Item: {} }), put, delete: succeed };
        const client = new (load().FailClosed)({ dynamodb, lockTable: "locks", partitionKey: "id", acquirePeriodMs: ${acquirePeriodMs} });
        const { setImmediate } = globalThis;
        let code;

        mock.timers.enable();
        client.acquireLock("a", { waitMs: 10000 }, error => { code = error.code; });
        await new Promise(setImmediate);
        for (let ms = 0; ms < 10000; ms += ${stepMs})
        {
            mock.timers.tick(${stepMs});
            await new Promise(setImmediate);
        }
        console.log(code);`, "FailedToAcquireLock\n"));
}

/* Each stub of setTimeout ignores the delay. The second part runs once the wait has begun. */
const HURRIED_TIMERS = {
    "fires without delay": ["callback => realSetTimeout(callback, 0)", ""],
    "fires at once": ["callback => callback()", ""],
    "fires in a microtask": ["callback => Promise.resolve().then(callback)", ""],
    "has only its first callback called": ["callback => timers.push(callback)", "timers[0]();"]
};

for (const [how, [stub, drive]] of Object.entries(HURRIED_TIMERS))
{
    test(`a fail-closed wait makes its last try if setTimeout ${how}`, () => assertPrints(`
        const realSetTimeout = setTimeout;
        const timers = [];
        let puts = 0;
        const put = (_, done) => done(++puts === 1 ? { code: "ConditionalCheckFailedException" } : null);
        const dynamodb = { get: succeed, put, delete: succeed };
        const client = new (load().FailClosed)({ dynamodb, lockTable: "locks", partitionKey: "id", acquirePeriodMs: 500 });

        globalThis.setTimeout = ${stub};
        globalThis.clearTimeout = () => {};
        client.acquireLock("a", { waitMs: 500 }, error => console.log(error?.code ?? "acquired", puts));
        await new Promise(setImmediate);
        ${drive}`, "acquired 2\n"));
}

test("each call of a captured timer's callback sends a heartbeat, as in the npm package", () => assertPrints(`
    const put = mock.fn(succeed);
    const timers = [];

    globalThis.setTimeout = callback => timers.push(callback);
    globalThis.clearTimeout = () => {};
    const lock = await open({ put }, { heartbeatPeriodMs: 1000 }).acquireLock("a");

    for (let beats = 0; beats < 2; beats++)
    {
        timers[0]();
        await new Promise(setImmediate);
    }
    console.log(put.mock.callCount());
    await lock.release();`, "3\n"));

test("fake timers that stand still for longer than the lease lose no lock", () => assertPrints(`
    const client = open({}, { leaseDurationMs: 100, heartbeatPeriodMs: 30 });
    const slept = new Promise(resolve => setTimeout(resolve, 1500));

    mock.timers.enable();
    (await client.acquireLock("a")).on("lost", () => console.log("lost"));
    await slept;
    console.log("slept");`, "slept\n"));

test("a heartbeat that is never answered does not keep the process", () => assertPrints(`
    const put = (request, done) => (request.ExpressionAttributeValues ? console.log("heartbeat") : done());
    const lock = await open({ put }, { heartbeatPeriodMs: 30 }).acquireLock("a");

    lock.on("lost", () => console.log("lost"));`, "heartbeat\n"));

test("withLock runs its work if the clock returns nothing", () => assertPrints(`
    performance.now = () => {};
    console.log(await open({}, { heartbeatPeriodMs: 0 }).withLock("a", () => "worked"));`, "worked\n"));

/* If they were equal, the delete of a refused waiter would free the holder's lock. */
test("two acquisitions write different guids even if randomBytes and the clocks are constant", () => assertPrints(`
    require("crypto").randomBytes = size => Buffer.alloc(size, 7);
    process.hrtime.bigint = () => 1n;
    Date.now = () => 1;
    const guids = [];
    const client = open({ put: ({ Item }) => guids.push(Item.guid) === 2 && console.log(guids[0].equals(guids[1])) });

    client.acquireLock("a");
    client.acquireLock("b");`, "false\n"));

/* Each copy loads the package anew, so their counters are equal, like those of processes from one memory snapshot. */
for (const difference of ["process.hrtime.bigint = () => 2n", "Date.now = () => 2", "Object.defineProperty(process, 'pid', { value: 0 })"])
{
    test(`copies that draw the same random bytes write different guids after ${difference}`, () => assertPrints(`
        require("crypto").randomBytes = size => Buffer.alloc(size, 7);
        process.hrtime.bigint = () => 1n;
        Date.now = () => 1;
        const firstGuid = () => new Promise(resolve =>
        {
            Object.keys(require.cache).forEach(file => delete require.cache[file]);
            open({ put: ({ Item }) => resolve(Item.guid) }).acquireLock("a");
        });
        const first = await firstGuid();

        console.log(first.equals(await firstGuid()));
        ${difference};
        console.log(first.equals(await firstGuid()));`, "true\nfalse\n"));
}

test("a fail-closed withLock works with fake timers that are numbers, as in Node.js 18", () => assertPrints(`
    require("timers").setTimeout = () => 1;
    const dynamodb = { get: succeed, put: succeed, delete: succeed };
    const client = new (load().FailClosed)({ dynamodb, lockTable: "locks", partitionKey: "id", acquirePeriodMs: 10 });

    console.log(await client.withLock("a", () => "done"));`, "done\n"));
