/* commands.js - runs each command that sets up or repairs a table again and again, with a fault at its
 * first, second, … request. A run must report nothing that the table does not have, and must not keep
 * quiet about a change. If it fails, repeating the command must finish the work.
 *
 * With one round, each fault meets only every fourth request. The seed decides which.
 *
 * The proxy also denies whatever docs/operations/aws.md does not list for the
 * command. commands.bats starts this file. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const os = require("os");
const path = require("path");
const fs = require("fs");
const { describe, test } = require("node:test");
const { setTimeout } = require("timers/promises");

const { CLOSED, JOBS, LISTS, OPEN, allowedFor, attributesOf } = require("../cli/aws/policy");
const { ROUNDS, SEED } = require("../support/sample");
const { errorReply, tap } = require("../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const HOUR_MS = 3600 * 1000;
const STEP = Math.ceil(4 / ROUNDS);

/* A pause may lack half a second (cli/lock/pausing.c), so a longer delay forces a renewal. */
const SLACK_MS = 500;
const DELAY_MS = 700;

const DOUBT = /may (or may not )?have been|not confirmed/;

/* Sends a request to the emulator itself. Returns its answer, or undefined after an error. */
async function ask(operation, parameters)
{
    const reply = await fetch(ENDPOINT, {
        method: "POST",
        headers: {
            "Content-Type": "application/x-amz-json-1.0",
            "X-Amz-Target": `DynamoDB_20120810.${operation}`,
            Authorization: "AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/dynamodb/aws4_request"
        },
        body: JSON.stringify(parameters)
    });
    const answer = await reply.json();

    return reply.ok ? answer : undefined;
}

/* The table's items by their names; undefined if there is no table. */
async function itemsOf(TableName)
{
    const answer = await ask("Scan", { TableName, ConsistentRead: true });

    return answer && Object.fromEntries(answer.Items.map(item => [item.id.S, item]));
}

/* Returns the name of a new table with these items, or of a missing one. */
async function newTable(items)
{
    const TableName = `commands-${crypto.randomUUID()}`;

    if (items !== undefined)
    {
        assert.ok(await ask("CreateTable", { TableName, BillingMode: "PAY_PER_REQUEST",
            KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
            AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }] }));
        await Promise.all(Object.values(items).map(Item => ask("PutItem", { TableName, Item })));
    }
    return TableName;
}

const failure = { status: 500, body: "{}" };
const lose = send => send().then(() => null);

/* What happens to the chosen request, and with "denies" to all later ones. With one try, the retries
 * do not hide the fault. */
const PASSING = [
    { name: "throttled", at: () => errorReply("ThrottlingException") },
    { name: "failed", at: () => failure },
    { name: "without its reply", at: lose }
];
const FAULTS = [
    ...PASSING.map(fault => ({ ...fault, passes: true })),
    ...PASSING.map(fault => ({ ...fault, name: `${fault.name}, with one try`, env: { AWS_MAX_ATTEMPTS: "1" } })),
    { name: "and the rest denied", at: () => errorReply("AccessDeniedException"), denies: true },
    { name: "without its reply, and the rest denied", at: lose, denies: true },
    { name: "followed by SIGKILL", at: (send, child) => send().then(() => child.kill("SIGKILL")).then(() => null) }
];

/* A part of a command's work: isDone(run) reads the table, and isClaimed(run) the command's output. */
const says = pattern => ({ output }) => pattern.test(output);
const number = attribute => Number(attribute?.N);
const isFree = item => item === undefined || number(item.leaseDurationMs) === 1;

const SETUP = [
    { isDone: ({ items }) => items !== undefined, isClaimed: says(/is active|exists, but/) },
    {
        isDone: async ({ table }) => (await ask("DescribeTimeToLive", { TableName: table }))
            ?.TimeToLiveDescription.TimeToLiveStatus === "ENABLED",
        isClaimed: says(/is active(?!, TTL)/)
    },
    {
        isDone: async ({ table }) => (await ask("DescribeContinuousBackups", { TableName: table }))
            ?.ContinuousBackupsDescription.PointInTimeRecoveryDescription.PointInTimeRecoveryStatus === "ENABLED",
        isClaimed: says(/is active$/m)
    }
];
const paused = name => ({
    isDone: ({ items, delayedUntil = 0 }) => number(items[name]?.leaseDurationMs) === HOUR_MS &&
        number(items[name].lockAcquiredTimeUnixMs) >= delayedUntil - SLACK_MS,
    isClaimed: says(new RegExp(`^"${name}" is paused for`, "m"))
});
const freed = (name, claim) => ({
    isDone: ({ items }) => isFree(items[name]),
    isClaimed: says(claim)
});
const raised = count => ({
    isDone: ({ items }) => Object.values(items).filter(item => number(item.fencingToken) >= 100).length >= count,
    isClaimed: ({ output }) => Number(/^(\d+) locks? continue/m.exec(output)?.[1]) >= count
});

const CREATE = "table create --forget --point-in-time-recovery --tag a=b";
const TABLE = ["`table create`", "`table check`"];
const DOCTOR = ["the same", OPEN, CLOSED];
const USED = ["run a -- true", "run a/2 -- true"];

/* "before" has the commands that fill the table; without it there is no table. "rows" has the phrases
 * of the rows in docs/operations/aws.md that apply besides those with the command or its options. */
const SCENARIOS = [
    { line: "pause --for 1h --limit 2 a", before: USED, delays: "a/2", parts: [paused("a"), paused("a/2")] },
    { line: CREATE, again: `${CREATE} --if-not-exists`, rows: TABLE, parts: SETUP },
    { line: `${CREATE} --if-not-exists`, rows: TABLE, parts: SETUP },
    { line: `${CREATE} --if-not-exists`, before: [], rows: TABLE, parts: SETUP.slice(1) },
    { line: "table check", before: USED, rows: ["`table check`", ...DOCTOR], parts: [] },
    { line: "doctor", before: USED, rows: ["`doctor`", LISTS, ...DOCTOR], parts: [] },
    /* Without --limit, each of 49 more reads would get every fault. test/cli/aws/pause_test.js fails one of them. */
    { line: "pause --for 1h --limit 1 --reason why a", before: ["pause --create --for 2h a"], parts: [paused("a")] },
    {
        line: "resume --limit 2 a",
        before: ["pause --create --for 1h --limit 2 a"],
        parts: ["a", "a/2"].map(name => freed(name, new RegExp(`"${name}" is (resumed|not paused)`)))
    },
    { line: "raise --above 100 a b", before: ["run a -- true"], parts: [raised(1), raised(2)] },
    { line: "raise --above 100", before: USED, rows: [OPEN, LISTS], parts: [raised(1), raised(2)] },
    {
        line: "reset --yes a",
        before: ["run --once-per 1h a -- true"],
        rows: [OPEN, JOBS],
        parts: [{ isDone: ({ items }) => !items.a.doneUnixMs && !items.a.jobRuns, isClaimed: says(/is reset/) }]
    },
    {
        line: "reset --delete --yes a",
        before: ["run a -- true"],
        rows: [OPEN, CLOSED],
        parts: [{ isDone: ({ items }) => !items.a, isClaimed: says(/"a" is deleted|nothing to delete/) }]
    },
    {
        line: "break --yes a",
        before: ["acquire --heartbeat 0 --lease 1h a"],
        parts: [freed("a", /broke the lock "a"|"a" is free/)]
    },
    {
        line: "break --yes a",
        before: ["acquire --fail-closed a"],
        rows: [CLOSED],
        parts: [freed("a", /broke the lock "a"|"a" is free/)]
    }
];

const onTable = (line, table) => line.startsWith("table") ? `${line} ${table}` : line.replace(/^\w+/, `$& --table ${table}`);

/* Runs a command with the fault at its nth request. Returns its status and output, the table's items,
 * and the number of requests. */
async function perform(scenario, line, table, fault = {}, nth = Infinity)
{
    const allowed = allowedFor(line, scenario.rows ?? [OPEN]);
    const run = { table, sent: 0, unlisted: [] };
    let close;
    let child = null;
    const { ddblock, env } = await tap({ after: done => close = done }, ENDPOINT, async (operation, parameters, send) =>
    {
        const index = ++run.sent;
        const action = operation === "TransactWriteItems" ? "ConditionCheckItem" : operation;
        const unlisted = [action, ...attributesOf(parameters)].filter(name => !allowed.includes(name));

        run.unlisted.push(...unlisted);
        run.faulted = index === nth ? operation : run.faulted;
        if (operation === "UpdateItem" && parameters.Key.id.S === scenario.delays && !run.delayedUntil)
        {
            await setTimeout(DELAY_MS);
            run.delayedUntil = Date.now();
        }
        if (unlisted.length > 0 || (fault.denies && index > nth))
        {
            return errorReply("AccessDeniedException");
        }
        return index === nth ? fault.at(() => send(parameters), child) : send(parameters);
    });

    child = ddblock(onTable(line, table), { env: { ...env, ...fault.env } });
    Object.assign(run, await child.ended, { items: await itemsOf(table) });
    close();
    return run;
}

/* A command without parts only reads. */
async function judge(scenario, run, items, mustSucceed, where)
{
    const expect = (holds, what) => assert.ok(holds, `${where}: ${what}. Status ${run.status}:\n${run.output}`);

    expect(run.unlisted.length === 0, `the manual does not list ${run.unlisted}`);
    expect(run.status === 0 || !mustSucceed, "it failed");
    expect([0, 69, null].includes(run.status), "the status is not that of a store's failure");
    for (const [index, part] of scenario.parts.entries())
    {
        const [done, claimed] = [await part.isDone(run), part.isClaimed(run)];

        expect(done || !claimed, `it claims part ${index + 1}, which is not done`);
        expect(claimed || run.status !== 0, `it succeeded without part ${index + 1}`);
        expect(claimed || !done || run.status === null || DOUBT.test(run.output), `it is silent about part ${index + 1}`);
    }
    if (scenario.parts.length === 0)
    {
        assert.deepEqual(run.items, items, where);
    }
}

async function prepare(t, { before })
{
    const table = await newTable(before && {});
    const { ddblock, env } = await tap(t, ENDPOINT, (operation, parameters, send) => send(parameters));

    env.DDBLOCK_HOLD_FILE = path.join(os.tmpdir(), `${table}.hold`);
    for (const line of before ?? [])
    {
        const { status, output } = await ddblock(onTable(line, table)).ended;

        fs.rmSync(env.DDBLOCK_HOLD_FILE, { force: true });
        assert.equal(status, 0, output);
    }
    return itemsOf(table);
}

/* Returns the number of runs that met the fault. Neighbouring faults begin at different requests, so that every request
 * meets some of them. */
async function torture(scenario, items, fault)
{
    for (let count = 0, nth = 1 + (SEED + FAULTS.indexOf(fault)) % STEP; ; count++, nth += STEP)
    {
        const where = `request ${nth} ${fault.name}`;
        const run = await perform(scenario, scenario.line, await newTable(items), fault, nth);

        await judge(scenario, run, items, fault.passes || run.sent < nth, where);
        if (run.sent < nth)
        {
            assert.ok(run.sent >= 2, `it sent ${run.sent} requests`);
            return count;
        }
        /* doctor does not need the permission to scan. */
        if (scenario.parts.length === 0 && !fault.passes && run.status !== null && !(fault.denies && run.faulted === "Scan"))
        {
            assert.match(run.output, /throttled the request|HTTP 500|denie[sd]|without dynamodb:|127\.0\.0\.1:\d+[^,\d]/, `${where} is not reported`);
        }
        if (scenario.parts.length === 0 && fault.env && run.faulted === "DescribeTimeToLive")
        {
            assert.equal(run.status, 69, `${where} hides the table's TTL`);
        }
        if (run.status !== 0 && scenario.parts.length > 0)
        {
            const again = await perform(scenario, scenario.again ?? scenario.line, run.table);

            await judge(scenario, again, items, true, `the repetition after ${where}`);
        }
    }
}

/* Two at a time, since the first mostly waits for renewals that never succeed. */
describe("with each request failing in turn", { concurrency: 2 }, () =>
{
    for (const scenario of SCENARIOS)
    {
        test(`ddblock ${scenario.line}`, async t =>
        {
            const items = await prepare(t, scenario);
            const counts = await Promise.all(FAULTS.map(fault => torture(scenario, items, fault)));

            t.diagnostic(`${counts.reduce((sum, count) => sum + count)} runs with a fault`);
        });
    }
});

test("of eight machines that create a table at once, all succeed", async () =>
{
    const scenario = SCENARIOS.find(({ line, before }) => line.endsWith("--if-not-exists") && !before);
    const table = await newTable();

    for (const run of await Promise.all(Array.from({ length: 8 }, () => perform(scenario, scenario.line, table))))
    {
        await judge(scenario, run, undefined, true, "one of them");
    }
});

test("a table can be named by its ARN", async t =>
{
    const { TableArn } = (await ask("DescribeTable", { TableName: await newTable({}) })).Table;
    const { ddblock } = await tap(t, ENDPOINT, (operation, parameters, send) => send(parameters));

    for (const line of ["table create --if-not-exists --forget", "table check", "run a -- true", "pause --for 1h a",
        "resume a", "raise --above 100", "doctor"])
    {
        const { status, output } = await ddblock(onTable(line, TableArn)).ended;

        assert.equal(status, 0, `ddblock ${line}: ${output}`);
    }
    assert.equal(number((await itemsOf(TableArn)).a.fencingToken), 100);
});
