/* reads_test.js - commands that read several locks start those reads together, and report them in order. */
"use strict";

const assert = require("assert");
const { test } = require("node:test");

const { errorReply, tapTable } = require("../../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const OPTIONS = { skip: !ENDPOINT, timeout: 60000 };
const NEVER = new Promise(() => {});

const slots = count => Array.from({ length: count }, (_, i) => i === 0 ? "a" : `a/${i + 1}`);
const lines = (names, text) => names.map(name => `"${name}" ${text}\n`).join("");

/* Returns a function that runs a command on a new table. Its result also has the keys that the command has read and
 * written. The replies to the first reads come in waves of the given sizes, newest first, so the command hangs unless
 * it sends that many reads together. change(operation, key, pass) may replace a reply. */
async function open(t)
{
    let handle = (operation, parameters, send) => send(parameters);
    const ddblock = await tapTable(t, ENDPOINT, (...request) => handle(...request));

    async function run(line, waves = [], change = (operation, key, pass) => pass())
    {
        const seen = { reads: [], writes: [] };
        const held = [];
        const outer = handle;

        handle = async (operation, parameters, send) =>
        {
            const key = parameters.Key?.id.S;

            ({ GetItem: seen.reads, UpdateItem: seen.writes })[operation]?.push(key);
            const reply = await change(operation, key, () => send(parameters));

            if (operation === "GetItem" && waves.length > 0)
            {
                await new Promise(resolve =>
                {
                    if (held.unshift(resolve) === waves[0])
                    {
                        held.splice(0, waves.shift()).forEach(release => release());
                    }
                });
            }
            return reply;
        };
        const end = await ddblock(line);

        handle = outer;
        return { ...end, ...seen };
    }

    return run;
}

test("jobs reads 50 names in five round trips, and each only once", OPTIONS, async t =>
{
    const run = await open(t);
    const names = slots(50).sort();
    const { status, output, reads } = await run(`jobs --json ${names.join(" ")} a/7`, [1, 16, 16, 16, 1]);

    assert.equal(status, 1);
    assert.deepEqual(output.match(/(?<=")a.*(?=" has no recorded runs)/g), names);
    assert.deepEqual(reads.sort(), names);
});

test("a job that is not the first keeps its schedule", OPTIONS, async t =>
{
    const run = await open(t);

    assert.equal((await run("run --schedule *\t*\t*\t*\t* b -- true")).status, 0);
    assert.match((await run("jobs a b")).output, /\* \* \* \* \*/);
});

test("an error is reported once, for the first lock that has one", OPTIONS, async t =>
{
    const run = await open(t);
    const line = `jobs --json ${slots(50).join(" ")}`;
    const deny = () => errorReply("AccessDeniedException");
    const one = await run("jobs --json a", [], deny);

    assert.deepEqual(await run(line, [], deny), one);

    /* The command does not wait for the reads after the one that has failed. */
    const later = await run(line, [], (operation, key, pass) => key === "a" ? pass() : key < "a/2" ? deny() : NEVER);

    assert.equal(later.status, one.status);
    assert.equal(later.output, `ddblock: "a" has no recorded runs\n${one.output}`);
});

/* Reads that are sent together compete for a throttled table's capacity. Server errors are retried sooner than throttling. */
test("once a read has used up its tries, it and the rest are read one at a time", OPTIONS, async t =>
{
    const run = await open(t);
    const names = slots(20).sort();
    const fail = times => (operation, key, pass) =>
        (key === names[1] && times-- > 0 ? { ...errorReply("InternalServerError"), status: 500 } : pass());
    const { status, output, reads } = await run(`jobs --json ${names.join(" ")}`, [1, 16], fail(4));

    assert.equal(status, 1);
    assert.deepEqual(output.match(/(?<=")a.*(?=" has no recorded runs)/g), names);
    assert.deepEqual(reads.slice(1 + 16 + 3), names.slice(1));

    const outage = await run(`jobs --json ${names.join(" ")}`, [], fail(Infinity));

    assert.equal(outage.status, 69);
    assert.equal(outage.reads.filter(key => key === names[1]).length, 8);
});

test("pause of a plain lock takes six round trips, and names the lowest used slot", OPTIONS, async t =>
{
    const run = await open(t);

    await run("run a -- true");
    const { status, reads, writes } = await run("pause --for 1h a", [1, 16, 16, 16, 1]);

    assert.equal(status, 0);
    assert.equal(reads.length, 50);
    assert.deepEqual(writes, ["a"]);
    assert.equal((await run("run --also a/9 a/5 -- true")).status, 0);
    assert.match((await run("pause --for 1h a", [1, 16])).output, /nothing was paused.* slot "a\/5"/);
});

test("resume reads ahead, and ends the pauses in order, even if their time is over", OPTIONS, async t =>
{
    const run = await open(t);
    const age = reply => ({
        ...reply,
        body: String(reply.body).replace(/("lockAcquiredTimeUnixMs": ?\{"N": ?")\d+/, (_, start) => `${start}1000`)
    });

    await run("pause --create --for 1h --limit 50 a");
    const { output, reads, writes } = await run("resume --limit 50 a", [1, 16], async (_, key, pass) => age(await pass()));

    assert.equal(output, lines(slots(50), "is resumed"));
    assert.equal(reads.length, 50);
    assert.deepEqual(writes, slots(50));
});

test("resume does not fail because a slot has changed since it was read ahead", OPTIONS, async t =>
{
    const run = await open(t);

    await run("pause --create --for 1h --limit 4 a");
    const { status, output } = await run("resume --limit 4 a", [1, 3], async (operation, key, pass) =>
    {
        if (operation === "UpdateItem" && key === "a/2")
        {
            await run("resume a/3");
        }
        return pass();
    });

    assert.equal(status, 0);
    assert.equal(output, lines(slots(2), "is resumed") + lines(["a/3"], "is not paused") + lines(["a/4"], "is resumed"));
});

test("list --stale reads the holders again together, and drops those that have renewed", OPTIONS, async t =>
{
    const run = await open(t);
    const names = slots(20).sort();
    const item = (key, guid) =>
        ({ id: { S: key }, guid: { S: guid }, fencingToken: { N: "1" }, leaseDurationMs: { N: "100" } });
    /* a/5 has renewed before its first read, and a/7 before its second. */
    const readsLeft = { "a/5": 1, "a/7": 2 };
    const answer = (operation, key) => operation === "Scan"
        ? { Items: names.map(name => item(name, "old")) }
        : { Item: item(key, key in readsLeft && --readsLeft[key] <= 0 ? "new" : "old") };
    /* Timing decides how many locks are due together, so only the last pass has fixed waves. */
    const { output, reads } = await run("list --stale --names", [...Array(20).fill(1), 1, 16, 2],
        (operation, key) => ({ status: 200, body: JSON.stringify(answer(operation, key)) }));

    assert.deepEqual(output.trim().split("\n"), names.filter(name => !(name in readsLeft)));
    assert.equal(reads.length, 20 + 19);
});
