/* items_test.js - items that other clients have written, or could have, and what ours makes of
 * them: what "show" says, and whether a try acquires the lock. */
"use strict";

const assert = require("assert");
const { test } = require("node:test");
const { expectOurs } = require("./items.js");
const sides = require("./sides.js");

const AT_ONCE = 8;
const GUID = { B: Buffer.alloc(64, 7) };
const FREE = {
    fencingToken: { N: "5" }, leaseDurationMs: { N: "1" }, owner: { S: "somebody" }, guid: GUID
};
const HELD = { ...FREE, leaseDurationMs: { N: "60000" } };

function without(item, attribute)
{
    const rest = { ...item };

    delete rest[attribute];
    return rest;
}

/* The item, how it is read and, if a try acquires it, with which token. */
const ITEMS = [
    ["released", FREE, "free", 6],
    ["held", HELD, "held"],
    ["released, with a number in another form", { ...FREE, leaseDurationMs: { N: "1.0" } }, "free", 6],
    ["held, with a lease in another form", { ...HELD, leaseDurationMs: { N: "6E4" } }, "held"],
    ["released, with a token in another form", { ...FREE, fencingToken: { N: "0.5e1" } }, "free", 6],
    ["a lease of 0, as the package allows", { ...FREE, leaseDurationMs: { N: "0" } }, "free", 6],
    ["a lease below 0", { ...FREE, leaseDurationMs: { N: "-7" } }, "free", 6],
    ["a lease of 2, which is free after a death", { ...FREE, leaseDurationMs: { N: "2" } }, "free", 6],
    ["a lease of 3", { ...FREE, leaseDurationMs: { N: "3" } }, "held"],
    ["a lease of 2^31", { ...FREE, leaseDurationMs: { N: "2147483648" } }, "held"],
    ["a lease of 2^53", { ...FREE, leaseDurationMs: { N: "9007199254740992" } }, "no lock"],
    ["a lease that is not whole", { ...FREE, leaseDurationMs: { N: "1500.5" } }, "no lock"],
    ["a lease that is text", { ...FREE, leaseDurationMs: { S: "60000" } }, "no lock"],
    ["no lease", without(FREE, "leaseDurationMs"), "no lock"],
    ["a token that is text", { ...HELD, fencingToken: { S: "5" } }, "no lock"],
    ["a token that is not whole", { ...HELD, fencingToken: { N: "5.5" } }, "no lock"],
    ["a token of 0", { ...HELD, fencingToken: { N: "0" } }, "no lock"],
    ["a token of 2^53", { ...HELD, fencingToken: { N: "9007199254740992" } }, "no lock"],
    ["no token", without(HELD, "fencingToken"), "fail-closed"],
    ["nothing but the key", {}, "no lock"],
    ["another program's record", { name: { S: "Anna" } }, "no lock"],
    ["a guid of one byte", { ...HELD, guid: { B: Buffer.from([1]) } }, "held"],
    ["a guid of 128 bytes", { ...HELD, guid: { B: Buffer.alloc(128, 1) } }, "held"],
    ["a guid of 129 bytes", { ...HELD, guid: { B: Buffer.alloc(129, 1) } }, "no lock"],
    ["a guid that is text, as the fork's", { ...HELD, guid: { S: "A".repeat(88) } }, "held"],
    ["a guid that is a number", { ...HELD, guid: { N: "7" } }, "held"],
    ["a guid that is a truth", { ...HELD, guid: { BOOL: true } }, "no lock"],
    ["no guid", without(HELD, "guid"), "no lock"],
    ["no owner", without(HELD, "owner"), "held"],
    ["an owner that is a number", { ...HELD, owner: { N: "7" } }, "held"],
    ["an owner of 2000 letters", { ...HELD, owner: { S: "a".repeat(2000) } }, "held"],
    ["an odd time", { ...HELD, lockAcquiredTimeUnixMs: { S: "yesterday" } }, "held"],
    ["a time before 1970", { ...HELD, lockAcquiredTimeUnixMs: { N: "-1" } }, "held"],
    ["released, with an odd time", { ...FREE, lockAcquiredTimeUnixMs: { S: "yesterday" } }, "free", 6]
];

/* Those whose lease runs out, to be taken over, whatever their guid. */
const TAKEN_OVER = [
    ["a guid of 64 bytes", GUID],
    ["a guid of one byte", { B: Buffer.from([1]) }],
    ["a guid of 128 bytes", { B: Buffer.alloc(128, 1) }],
    ["a guid that is text, as the fork's", { S: `${"A".repeat(86)}==` }],
    ["a guid that is text beyond ASCII", { S: "ä€𝄞\"\\" }],
    ["a guid that is a number", { N: "123456789012345678901234567890.5" }]
].map(([what, guid]) =>
    [`the lease over, ${what}`, { ...HELD, guid, leaseDurationMs: { N: "700" } }]);

const EXIT = { held: 75, "no lock": 78, "fail-closed": 78 };

function put(where, lock, item)
{
    return where.dynamodb.putItem({
        TableName: where.table, Item: { ...lock.key, ...item, theirs: { S: "kept" } }
    }).promise();
}

async function run(where, lock, ...options)
{
    return sides.tool(where, ["run", "--table", where.table, ...options, lock.text, "--",
        "sh", "-c", "echo \"$DDBLOCK_FENCING_TOKEN\""]);
}

async function showState(where, lock)
{
    const shown = await sides.tool(where, ["show", "--json", "--table", where.table, lock.text]);
    return JSON.parse(shown.out).state;
}

async function play(where, lock, item, state, token)
{
    await put(where, lock, item);
    const before = await sides.readItem(where, lock);
    assert.equal(await showState(where, lock), state);
    const tried = await run(where, lock, "--no-wait");
    const after = await sides.readItem(where, lock);
    if (state !== "free")
    {
        assert.equal(tried.status, EXIT[state], tried.err);
        assert.deepEqual(after, before);
        if (state === "no lock")
        {
            const broken = await sides.tool(where, ["break", "--yes", "--table", where.table, lock.text]);
            assert.equal(broken.status, 78, broken.err);
            assert.deepEqual(await sides.readItem(where, lock), before);
        }
        return;
    }
    assert.equal(tried.status, 0, tried.err);
    assert.equal(tried.out, `${token}\n`);
    assert.equal(after.theirs.S, "kept");
    expectOurs(after, {}, 1, token);
}

async function playTakeOver(where, lock, item)
{
    await put(where, lock, item);
    const taken = await run(where, lock, "--wait", "30s");
    assert.equal(taken.status, 0, taken.err);
    assert.equal(taken.out, "6\n");
    expectOurs(await sides.readItem(where, lock), {}, 1, 6);
}

const STRANGERS = {
    "written by awslabs' lock client": {
        ownerName: { S: "host-1" }, leaseDuration: { S: "20000" }, recordVersionNumber: { S: "0b5c" }
    },
    "written by Go's dynamolock": {
        ownerName: { S: "host-1" }, leaseDuration: { S: "20s" }, recordVersionNumber: { S: "17:ab" }
    },
    "it has no guid": { name: { S: "Anna" } },
    "it has no owner": { name: { S: "Anna" }, guid: { S: "a-17" } },
    "its guid does not have 64 bytes": { owner: { S: "Anna" }, guid: { S: "7d444840-9dc0-11d1-b245-5ffdce74fad2" } }
};

async function playStranger(endpoint, defect)
{
    const where = await sides.makeTable(endpoint, "S", "");
    const lock = sides.name({ S: "u1" });

    await put(where, lock, STRANGERS[defect]);
    const before = await sides.readItem(where, lock);
    const tried = await run(where, lock, "--no-wait", "--fail-closed");
    assert.equal(tried.status, 75, `as for the package, it is in the way: ${tried.err}`);
    assert.match(tried.err, new RegExp(defect));
    assert.equal((await sides.tool(where, ["break", "--yes", "--table", where.table, lock.text])).status, 78);
    assert.deepEqual(await sides.readItem(where, lock), before);
    const shown = await sides.tool(where, ["show", "--table", where.table, lock.text]);
    assert.match(shown.out, new RegExp(defect));
    const listed = await sides.tool(where, ["list", "--json", "--table", where.table]);
    assert.match(JSON.parse(listed.out).defect, new RegExp(defect));
    const examined = await sides.tool(where, ["doctor", "--table", where.table]);
    assert.match(examined.out, new RegExp(`records: "u1"( is not a lock)?: .*${defect}`));
}

async function playRaise(endpoint)
{
    const where = await sides.makeTable(endpoint, "S", "");
    const lock = sides.name({ S: "raised" });
    const raise = above => sides.tool(where, ["raise", "--above", above, "--table", where.table, lock.text]);

    assert.equal((await raise("1000")).status, 0);
    const holder = sides.theirs(where, lock, "npm",
        { config: { leaseDurationMs: 20000, heartbeatPeriodMs: 300, retryCount: 1 } });
    assert.equal(await sides.within(30000, "the package", holder.held), 1001);
    assert.equal((await raise("5000")).status, 75, "it writes its own token with each heartbeat");
    await holder.release();
    assert.equal((await raise("5000")).status, 0);
    const ours = await run(where, lock, "--no-wait");
    assert.equal(ours.out, "5001\n");
}

test("what others wrote", sides.options(AT_ONCE), async t =>
{
    const tests = [];
    let number = 0;

    for (const [emulator, endpoint] of sides.emulators())
    {
        const where = await sides.makeTable(endpoint, "S", "");
        const lock = () => sides.name({ S: `lock-${number++}` });
        for (const [what, item, state, token] of ITEMS)
        {
            tests.push(sides.subtest(t, where, `${emulator}: ${what}`, () =>
                play(where, lock(), item, state, token)));
        }
        tests.push(sides.subtest(t, where, `${emulator}: tokens that were raised`, () =>
            playRaise(endpoint)));
        for (const defect of Object.keys(STRANGERS))
        {
            tests.push(sides.subtest(t, where, `${emulator}: ${defect}`, () =>
                playStranger(endpoint, defect)));
        }
        for (const [what, item] of TAKEN_OVER)
        {
            tests.push(sides.subtest(t, where, `${emulator}: ${what}`, () =>
                playTakeOver(where, lock(), item)));
        }
    }
    await Promise.all(tests);
    await sides.endAll();
});
