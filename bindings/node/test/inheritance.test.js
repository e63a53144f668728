/* inheritance.test.js - inherited options, subclasses, and the type of a Lock that a program constructs. */
"use strict";

const assert = require("assert");
const { randomUUID } = require("crypto");
const test = require("node:test");
const { inherits } = require("util");

const support = require("./support.js");
const { LEASE_MS, acquire, release, testBesideOriginal, testEachWay } = require("./twins.js");

/* Each of these returns an object that has the options, but no enumerable property of its own.
 * dynamodb-lock-client's validator needs the setters, and the Proxy's prototype. */
const DISGUISES = {
    "inherited options": options => Object.create(options),
    "getters": options => Object.create(Object.defineProperties({},
        Object.fromEntries(Object.entries(options).map(([name, value]) => [name, { get: () => value, set() {} }])))),
    "a Proxy's options": options => new Proxy(Object.create(options), { has: () => false })
};

/* Returns what new Lock needs to release the lock "a". */
function handOver(way, lock, more)
{
    return {
        ...way.table, dynamodb: support.documentClient(), partitionID: "a", owner: "heir", guid: lock._guid,
        fencingToken: lock.fencingToken, ...more
    };
}

for (const [name, disguise] of Object.entries(DISGUISES))
{
    testBesideOriginal(`${name} count for FailOpen`, async way =>
    {
        const id = { id: "a", sort: "b" };

        await way.useTable("SS");
        const lock = await acquire(new way.ddblock.FailOpen(disguise({
            ...way.table, dynamodb: way.connect(), owner: "me", leaseDurationMs: LEASE_MS, heartbeatPeriodMs: 50, trustLocalTime: true
        })), id);
        const first = await way.item(id);
        const failed = new Promise(resolve => lock.on("error", resolve));

        try
        {
            assert.deepStrictEqual([first.owner, first.leaseDurationMs, first.lockAcquiredTimeUnixMs > 0], ["me", LEASE_MS, true]);
            await support.eventually(async () => !first.guid.equals((await way.item(id)).guid));
            await way.usurp("a", id);
            await failed;
        }
        finally
        {
            await release(lock);
        }
    });

    testBesideOriginal(`${name} count for FailClosed, except those of FailOpen`, async way =>
    {
        const lock = await acquire(new way.ddblock.FailClosed(disguise({
            ...way.table, dynamodb: way.connect(), owner: "me", acquirePeriodMs: 1,
            leaseDurationMs: 2 ** 53, heartbeatPeriodMs: 1, trustLocalTime: true, maxHoldMs: "wrong"
        })), "a");

        assert.deepStrictEqual(await way.item("a"), { id: "a", owner: "me", guid: lock._guid });
        assert.strictEqual(lock.heartbeatTimeout, undefined);
        assert.deepStrictEqual([await release(lock), await way.item("a")], [undefined, undefined]);
    });

    testBesideOriginal(`${name} count for new Lock`, async way =>
    {
        const first = await acquire(way.failOpen(), "a");
        const lock = new way.ddblock.Lock(disguise(handOver(way, first, { type: way.ddblock.FailOpen, leaseDurationMs: LEASE_MS })));

        assert.deepStrictEqual([lock._config.partitionID, lock._config.leaseDurationMs], ["a", LEASE_MS]);
        assert(way.isOriginal || lock.fence().ConditionCheck.Key.id === "a");
        assert.deepStrictEqual([await release(lock), await way.isHeld("a")], [undefined, false]);
    });
}

for (const [name, disguise] of Object.entries(DISGUISES))
{
    test(`${name} count for createTable and for an acquisition`, async () =>
    {
        const { FailOpen } = require(support.PACKAGE);
        const client = new FailOpen({ dynamodb: support.place(), lockTable: randomUUID(), partitionKey: "id", leaseDurationMs: LEASE_MS });

        await client.createTable();
        await client.createTable(disguise({ ifNotExists: true }));
        await client.withLock("a", disguise({ onceSlot: 1 }), () => {});
        await assert.rejects(client.acquireLock("a", disguise({ onceSlot: 1 })), { code: "AlreadyDone" });
    });
}

testEachWay("an acquisition fails if a Proxy cannot supply one of its options", async way =>
{
    const options = new Proxy({}, { get: (_, name) => (name === "waitMs" ? assert.fail("no budget") : undefined) });

    await assert.rejects(way.failOpen().withLock("a", options, () => {}), /no budget/);
});

testBesideOriginal("new Lock with the type FailOpen keeps the item and its token, even without a lease", async way =>
{
    const first = await acquire(way.failOpen(), "a");

    assert.strictEqual(await release(new way.ddblock.Lock(handOver(way, first, { type: way.ddblock.FailOpen }))), undefined);
    assert.strictEqual((await acquire(way.failOpen(), "a")).fencingToken, 2);
});

testBesideOriginal("new Lock with the type FailClosed deletes the item, even with a lease", async way =>
{
    const config = handOver(way, await acquire(way.failClosed(), "a"), { type: way.ddblock.FailClosed, leaseDurationMs: LEASE_MS });

    assert.deepStrictEqual([await release(new way.ddblock.Lock(config)), await way.item("a")], [undefined, undefined]);
});

testEachWay("with any other type, the lease decides", async way =>
{
    for (const type of [undefined, require(`${support.MODULES}/dynamodb-lock-client`).FailOpen])
    {
        await new way.ddblock.Lock(handOver(way, await way.failOpen().acquireLock("a"), { type, leaseDurationMs: LEASE_MS })).release();
        assert.strictEqual((await way.item("a")).leaseDurationMs, 1);
        await way.remove("a");
        await new way.ddblock.Lock(handOver(way, await way.failClosed().acquireLock("a"), { type })).release();
        assert.strictEqual(await way.item("a"), undefined);
    }
});

/* Each of these returns a subclass. */
const STYLES = {
    "util.inherits"(Base)
    {
        function Derived(config)
        {
            Base.call(this, config);
        }

        inherits(Derived, Base);
        return Derived;
    },
    "TypeScript's ES5"(Base)
    {
        const ts = require("typescript");
        const source = "class Derived extends Base { constructor(config) { super(config); this.isDerived = true; } }";

        return new Function("Base", `"use strict"; ${ts.transpile(source, { target: "ES5" })}; return Derived;`)(Base);
    },
    "class": Base => class extends Base {}
};

for (const [style, extend] of Object.entries(STYLES))
{
    testBesideOriginal(`subclasses made with ${style}`, async way =>
    {
        for (const [kind, options] of [["FailClosed", { acquirePeriodMs: 1 }], ["FailOpen", { leaseDurationMs: LEASE_MS }]])
        {
            const [Client, Lock] = [way.ddblock[kind], way.ddblock.Lock].map(extend);
            const client = new Client({ ...way.table, dynamodb: way.connect(), ...options });
            const first = await acquire(client, "a");
            const lock = new Lock(handOver(way, first, { type: way.ddblock[kind] }));

            assert.deepStrictEqual([client.constructor, lock.constructor, first.constructor], [Client, Lock, way.ddblock.Lock]);
            assert(client instanceof way.ddblock[kind] && lock instanceof way.ddblock.Lock);
            assert.deepStrictEqual([await release(lock), await way.isHeld("a")], [undefined, false]);
        }
    });
}

testBesideOriginal("a subclass of Lock can make fencingToken an accessor", async way =>
{
    class Labelled extends way.ddblock.Lock
    {
        get fencingToken()
        {
            return `token ${this.token}`;
        }

        set fencingToken(token)
        {
            this.token = token;
        }
    }

    assert.strictEqual(new Labelled({ fencingToken: 7 }).fencingToken, "token 7");
});

support.mustEnd();
