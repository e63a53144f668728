/* treatment.test.js - which values each option takes, and what becomes of it without the library or in a group. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const support = require("./support.js");
const { FORMS, testEachWay } = require("./twins.js");
const { FailOpen, memoryStore } = require(support.PACKAGE);

const DURATION = { value: 1000, wrong: [-1, NaN, "1", null] };
const COUNT = { value: 1000, wrong: [-1, 1.5, Infinity, "1", null] };
const POSITIVE = { value: 60000, wrong: [0, ...COUNT.wrong] };
const FLAG = { value: true, off: false, wrong: [1, "false", null] };
const KEY_TYPE = { wrong: ["string", "s", 83] };

/* withoutLibrary is "works", "warns" or "refused". The value off is always accepted in silence. needs has the options
 * without which the library refuses this one. */
const ACQUISITION = {
    waitMs: { ...DURATION, withoutLibrary: "works" },
    takeOverWaitMs: { ...DURATION, withoutLibrary: "works" },
    hardTimeoutMs: { value: 60000, off: Infinity, wrong: [NaN, "1", null], withoutLibrary: "works" },
    limit: { value: 2, off: 1, wrong: [1.5, "2", null], withoutLibrary: "warns" },
    data: { value: "address", off: "", wrong: [5, {}, null], withoutLibrary: "warns" },
    exclusive: { ...FLAG, withoutLibrary: "refused", needs: { limit: 2 } },
    fair: { ...FLAG, withoutLibrary: "refused" },
    oncePerMs: { ...POSITIVE, withoutLibrary: "refused", isJob: true, skipsRepeat: true },
    onceSlot: { ...POSITIVE, withoutLibrary: "refused", isJob: true, skipsRepeat: true },
    atMostOnce: { ...FLAG, withoutLibrary: "warns", needs: { onceSlot: 1 }, isJob: true, skipsRepeat: true },
    everyMs: { ...POSITIVE, withoutLibrary: "refused", isJob: true },
    again: { ...FLAG, withoutLibrary: "refused", isJob: true }
};

/* kinds names the classes that take the option, if that is not FailOpen alone. */
const BOTH = ["failOpen", "failClosed"];
const CLIENT = {
    owner: { value: "me", wrong: ["", 5], withoutLibrary: "works", kinds: BOTH },
    retryCount: { ...COUNT, withoutLibrary: "works", kinds: BOTH },
    acquirePeriodMs: { ...COUNT, wrong: [undefined, ...COUNT.wrong], withoutLibrary: "works", kinds: ["failClosed"] },
    leaseDurationMs: { ...COUNT, wrong: [undefined, ...COUNT.wrong], withoutLibrary: "works" },
    heartbeatPeriodMs: { ...COUNT, withoutLibrary: "works" },
    trustLocalTime: { ...FLAG, withoutLibrary: "works" },
    pollPeriodMs: { ...POSITIVE, withoutLibrary: "warns" },
    maxHoldMs: { ...COUNT, withoutLibrary: "works", needs: { heartbeatPeriodMs: 100 } },
    watchdogMs: { ...COUNT, withoutLibrary: "works", needs: { heartbeatPeriodMs: 100 } },
    settleMs: { ...COUNT, off: 0, withoutLibrary: "refused" },
    forgetMs: { ...COUNT, value: 30 * 86400000, off: 0, withoutLibrary: "refused" }
};

/* stores.test.js checks the tables that these create. */
const TABLE = {
    ifNotExists: FLAG,
    partitionType: KEY_TYPE,
    sortType: KEY_TYPE,
    timeoutMs: DURATION,
    deletionProtection: FLAG,
    pointInTimeRecovery: FLAG,
    forget: FLAG
};

const inMemory = () => new FailOpen({ store: memoryStore(), leaseDurationMs: 600000 });
const invalid = text => ({ status: "INVALID", message: new RegExp(text) });

/* Checks which options an action warns of before it returns, and returns its result. Since it awaits nothing, it cannot
 * see the warnings of the other ways. */
function expectIgnored(expected, action)
{
    const { mock } = test.mock.method(process, "emitWarning", () => {});

    try
    {
        const result = action();

        assert.deepStrictEqual(mock.calls.flatMap(call => call.arguments[0].match(/^\w+(?= is ignored)/) ?? []), expected);
        return result;
    }
    finally
    {
        mock.restore();
    }
}

test("every option has a row", () =>
{
    for (const [file, rows] of Object.entries({ "options/options": ACQUISITION, "options/config": CLIENT, table: TABLE }))
    {
        const { FIELDS } = require(`${support.PACKAGE}/lib/${file}.js`);

        assert.deepStrictEqual(new Set(Object.keys(rows)), new Set(FIELDS.filter(name => name !== "kind")));
    }
});

for (const [name, { value, off, wrong, withoutLibrary, needs, isJob = false, skipsRepeat }] of Object.entries(ACQUISITION))
{
    testEachWay(`${name} of an acquisition`, async way =>
    {
        const client = way.failOpen();
        const treatment = way.hasLibrary ? "works" : withoutLibrary;
        const options = { [name]: value, ...way.hasLibrary && needs };

        for (const hold of Object.values(FORMS))
        {
            for (const other of wrong)
            {
                await assert.rejects(hold(client, { [name]: other }, assert.fail), invalid(`^${name} must be`));
            }
            if (treatment === "refused")
            {
                await assert.rejects(hold(client, options, assert.fail), invalid(`^${name} needs .* addon`));
            }
        }
        await expectIgnored([], () => client.acquireLocks(["off"], { [name]: off }));
        if (treatment !== "refused")
        {
            await expectIgnored(treatment === "warns" ? [name] : [], () => client.acquireLock("on", options));
        }
    });

    test(`${name} ${isJob ? "belongs to a job, which takes only one lock" : "does not make a job"}`, async () =>
    {
        const client = inMemory();
        const options = { [name]: value, ...needs };

        await client.withLock("a", options, () => {});
        assert.strictEqual((await client.showLock("a")).job?.runs[0].result, isJob ? "succeeded" : undefined);
        assert.strictEqual(await client.withLock("a", options, () => "ran").catch(error => error.code), skipsRepeat ? "AlreadyDone" : "ran");
        if (isJob)
        {
            await assert.rejects(client.acquireLocks(["b", "c"], options), invalid("for a single lock"));
        }
        await client.close();
    });
}

for (const [name, { value, off, wrong, withoutLibrary, needs, kinds = ["failOpen"] }] of Object.entries(CLIENT))
{
    testEachWay(`${name} of a client`, way =>
    {
        for (const kind of BOTH.filter(other => !kinds.includes(other)))
        {
            assert.throws(() => way[kind]({ [name]: value }), invalid(`"${name}" is not allowed`));
        }
        for (const kind of kinds)
        {
            wrong.forEach(other => assert.throws(() => way[kind]({ [name]: other }), invalid(`^"${name}" `)));
            if (off !== undefined)
            {
                expectIgnored([], () => way[kind]({ [name]: off }));
            }
            const create = () => way[kind]({ [name]: value, ...needs });

            if (!way.hasLibrary && withoutLibrary === "refused")
            {
                assert.throws(create, invalid(`^${name} needs .* addon`));
            }
            else
            {
                expectIgnored(!way.hasLibrary && withoutLibrary === "warns" ? [name] : [], create);
            }
        }
    });
}

testEachWay("no key has the name of a lock's attribute", way =>
{
    for (const name of ["fencingToken", "leaseDurationMs", "lockAcquiredTimeUnixMs", "owner", "guid"])
    {
        for (const key of ["partitionKey", "sortKey"])
        {
            BOTH.forEach(kind => assert.throws(() => way[kind]({ [key]: name }), invalid(`"${key}" contains an invalid value`)));
        }
    }
});

test("the options of createTable", async () =>
{
    const client = inMemory();

    for (const [name, { wrong }] of Object.entries(TABLE))
    {
        for (const value of wrong)
        {
            await assert.rejects(client.createTable({ [name]: value }), invalid(`^${name} must be`));
        }
    }
    await assert.rejects(client.createTable({ deletion_protection: true }), invalid("is not an option of createTable"));
});

testEachWay("a method that needs the library works, or says so", async way =>
{
    const client = way.failOpen();
    const lock = await client.acquireLock("a");

    for (const method of ["setData", "setResult"])
    {
        expectIgnored(way.hasLibrary ? [] : [method], () => lock[method]("failed"));
    }
    await way.usurp("b");
    const calls = { listLocks: [], breakLock: ["b", await client.showLock("b")], createTable: [{ ifNotExists: true }] };
    for (const [method, parameters] of Object.entries(calls))
    {
        const call = client[method](...parameters);

        await (way.hasLibrary ? call : assert.rejects(call, invalid(`^${method} needs .* addon`)));
    }
});

support.mustEnd();
