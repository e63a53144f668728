/* permissions_test.js - compares the permissions and attributes that the manual lists with the
 * policy templates, and with the requests that ddblock sends to the main emulator. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const os = require("os");
const path = require("path");
const { test } = require("node:test");
const { setTimeout } = require("timers/promises");

const { bareEnvironment } = require("../../support/environment");
const { BUILD, DDBLOCK, ROOT, start } = require("../../support/tool");
const { errorReply, tap, tapTable } = require("../../support/wiretap");
const {
    ATTRIBUTES_BY_USE, CLOSED, CONDITIONS, JOBS, KEYS, LISTS, OPEN, WHERE, WITHOUT_ADDON,
    allowedFor, attributesFor, attributesOf, namedIn, read, rows, words
} = require("./policy");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const TABLE = `permissions-${process.pid}-${Date.now()}`;
const PLACE = `--table ${TABLE} --sort-key part`;
const LOCK = `${PLACE} --sort x`;
const HOLD_FILE = path.join(os.tmpdir(), `${TABLE}.hold`);
const HOLD = `--hold-file ${HOLD_FILE}`;

/* What users do, in this order. A row of the page applies to a command line if it names the command or one
 * of its options, or has one of these phrases. */
const USES = [
    [["`table create`", "`table check`"], [
        `table create --sort-key part --tag a=b --forget ${TABLE}`,
        `table create --sort-key part --if-not-exists --point-in-time-recovery ${TABLE}`]],
    [["`table check`", "the same", OPEN, CLOSED], [`table check --sort-key part ${TABLE}`]],
    [[OPEN, JOBS], [
        `run ${LOCK} --data text --forget 2d --slot 1 --at-most-once a -- true`,
        `run ${LOCK} --lease 5s --heartbeat 100ms --once-per 1h b -- sleep 0.3`,
        `run ${LOCK} --again b -- true`,
        `run ${LOCK} --every 1h c -- true`]],
    [[OPEN], [
        `run ${LOCK} --limit 2 --exclusive g -- true`,
        `run ${LOCK} --also f g -- true`,
        `acquire ${LOCK} ${HOLD} --heartbeat 0 --lease 1h e`,
        `status ${HOLD}`,
        `run ${LOCK} --fair --wait 1s --conflict-exit-code 0 e -- true`,
        `release ${HOLD}`,
        `pause ${LOCK} --for 1h --reason why b`,
        `resume ${LOCK} b`,
        `pause ${LOCK} --for 1h b`,
        `break ${LOCK} --yes b`,
        `jobs ${LOCK} b`,
        `watch ${LOCK} b`,
        `reset ${LOCK} --yes b`,
        `raise ${LOCK} --above 10 c`,
        `show ${LOCK} c`]],
    [[CLOSED], [
        `run ${LOCK} --fail-closed d -- true`,
        `acquire ${LOCK} ${HOLD} --fail-closed d`,
        `status ${HOLD}`,
        `release ${HOLD}`,
        `acquire ${LOCK} ${HOLD} --fail-closed d`,
        `show ${LOCK} d`,
        `break ${LOCK} --yes d`]],
    [[LISTS], [`list ${PLACE}`, `jobs ${PLACE}`, `watch ${PLACE}`]],
    [[LISTS, OPEN], [`raise ${PLACE} --above 20`]],
    [["`doctor`", "the same", OPEN, CLOSED, LISTS], [`doctor --try-locks ${PLACE}`]]
];

const without = (these, those) => [...new Set(these)].filter(one => ![...those].includes(one)).sort();

const STATEMENTS = Object.fromEntries(rows("Statement").map(([id, , actions]) => [words(id)[0], words(actions)]));
const ATTRIBUTES = ATTRIBUTES_BY_USE.flatMap(([, names]) => words(names));

/* The values of the condition keys that IAM sees in a request. */
function conditionsOf({ action, parameters })
{
    if (["GetItem", "Scan"].includes(action))
    {
        return [`dynamodb:Select ${parameters.ProjectionExpression ? "SPECIFIC" : "ALL"}_ATTRIBUTES`];
    }
    return [parameters.ReturnValues ?? "NONE", parameters.ReturnValuesOnConditionCheckFailure ?? "NONE"]
        .map(value => `dynamodb:ReturnValues ${value}`);
}

/* Runs a command to its end; "watch" until it has read the locks. */
async function perform(proxy, line, hasSent)
{
    const child = proxy.ddblock(line);

    if (line.startsWith("watch"))
    {
        while (!hasSent() && child.exitCode === null)
        {
            await setTimeout(20);
        }
        child.kill("SIGKILL");
    }
    const { status, output } = await child.ended;

    assert.ok(!status, `ddblock ${line}: ${output}`);
}

function expectListed(attributes, source)
{
    const missing = without(attributes, [...KEYS, ...ATTRIBUTES]);

    assert.ok(missing.length === 0, `${source} names the attributes ${missing.join(", ")}. A policy with ` +
        `dynamodb:Attributes would deny that: add them to the list of attributes in ${WHERE}`);
}

/* Starts a proxy that appends { action, parameters } to sent for each permission that IAM checks. */
function record(t, sent)
{
    return tap(t, ENDPOINT, (operation, parameters, send) =>
    {
        if (operation === "TransactWriteItems")
        {
            sent.push({ action: "ConditionCheckItem", parameters: parameters.TransactItems.at(-1).ConditionCheck });
        }
        else
        {
            sent.push({ action: operation, parameters });
        }
        if (parameters.Tags)
        {
            sent.push({ action: "TagResource", parameters });
        }
        /* The main emulator has no backups. */
        return operation === "UpdateContinuousBackups" ? { status: 200, body: "{}" } : send(parameters);
    });
}

/* The tool sends no fences, but this example does. */
async function sendFence({ env, ddblock })
{
    await ddblock(`table create ${TABLE}-fence`).ended;
    await ddblock(`table create ${TABLE}-data`).ended;
    await start(path.join(BUILD, "examples/example_late_commit"), [`${TABLE}-fence`, `${TABLE}-data`], { env }).ended;
}

test("the page lists exactly the actions and attributes that are sent", { skip: !ENDPOINT }, async t =>
{
    const sent = [];
    const proxy = await record(t, sent);

    t.after(() => fs.rmSync(HOLD_FILE, { force: true }));
    for (const [phrases, lines] of USES)
    {
        for (const line of lines)
        {
            const before = sent.length;

            await perform(proxy, line, () => sent.length > before);
            const needed = sent.slice(before).flatMap(one => [one.action, ...attributesOf(one.parameters)]);

            assert.deepEqual(without(needed, allowedFor(line, phrases)), [], `what "ddblock ${line}" needs, but ${WHERE} ` +
                "does not list for it. An action also goes into cli/commands/table_template.c and templates/iam-*.json");
        }
    }
    assert.deepEqual(without(sent.flatMap(conditionsOf), []),
        CONDITIONS.flatMap(([key, values]) => words(values).map(value => `${words(key)[0]} ${value}`)).sort());
    await sendFence(proxy);
    const attributes = sent.flatMap(one => attributesOf(one.parameters));
    const listed = Object.values(STATEMENTS).flat();

    expectListed(attributes, "A request");
    assert.deepEqual(without(sent.map(one => one.action), listed), [], `actions that ${WHERE} lacks`);
    /* Only the library's lists send a Query. */
    assert.deepEqual(without([...ATTRIBUTES, ...listed], [...attributes, ...sent.map(one => one.action), "Query"]), [],
        `${WHERE} lists something that no request has: remove it, or add a command that sends it to USES in ${__filename}`);
});

test("that test uses every command", async () =>
{
    const { output } = await start(DDBLOCK, ["--help"], { env: bareEnvironment() }).ended;
    const commands = [...output.matchAll(/^ {2}([a-z]+) {2}/gm)].map(match => match[1]);

    assert.ok(commands.includes("run"), output);
    assert.deepEqual(without(commands, USES.flatMap(([, lines]) => lines.map(line => line.split(" ")[0]))), []);
});

test("the manual lists what Node.js needs without the addon", { skip: !ENDPOINT }, async t =>
{
    const sent = [];
    const { env, ddblock } = await record(t, sent);
    const table = `${TABLE}-node`;
    const actions = rows("Statement").filter(([, use]) => use.includes("without the native addon")).flatMap(row => words(row.at(-1)));

    async function actionsOf(kind, phrase)
    {
        sent.length = 0;
        const { status, output } = await start(process.execPath, ["-e", WITHOUT_ADDON, kind, table], { env }).ended;
        const needed = sent.flatMap(one => [one.action, ...attributesOf(one.parameters)]);

        assert.equal(status, 0, output);
        assert.deepEqual(without(needed, [...actions, ...attributesFor([phrase])]), [],
            `what ${kind} needs without the addon, but ${WHERE} does not list for it`);
        return sent.map(one => one.action);
    }

    await ddblock(`table create ${table}`).ended;
    assert.deepEqual(without(await actionsOf("FailClosed", CLOSED), STATEMENTS.LocksThatFailClosed), []);
    assert.deepEqual(without(await actionsOf("FailOpen", OPEN), STATEMENTS.LocksThatFailOpen), ["PutItem"]);
    assert.match(read("bindings/node/README.md").split("## Without the addon")[1], /`dynamodb:PutItem`/);
});

/* The proxy plays a condition of AWS's example that ministack does not know. */
test("a denial names the condition that may be its cause", { skip: !ENDPOINT }, async t =>
{
    const denied = "dynamodb:ReturnValues ALL_NEW";
    const ddblock = await tapTable(t, ENDPOINT, (action, parameters, send) =>
        conditionsOf({ action, parameters }).includes(denied) ? errorReply("AccessDeniedException") : send(parameters));

    await ddblock(`acquire ${HOLD} --heartbeat 0 --lease 1h a`);
    t.after(() => fs.rmSync(HOLD_FILE, { force: true }));
    assert.match((await ddblock("run --fair --wait 20s a -- true")).output, /dynamodb:ReturnValues must allow ALL_NEW/);
});

test("under dynamodb:LeadingKeys, following the advice satisfies doctor and table check", { skip: !ENDPOINT }, async t =>
{
    const table = `${TABLE}-prefix`;
    let prefix = "billing-";
    const { ddblock } = await tap(t, ENDPOINT, (operation, parameters, send) =>
        operation === "Scan" || (parameters.Key ?? parameters.Item)?.id.S.startsWith(prefix) === false ?
            errorReply("AccessDeniedException") : send(parameters));

    await ddblock(`table create ${table}`).ended;
    [, prefix] = /LeadingKeys.*? add "(.*?)\*"/.exec((await ddblock(`table check ${table}`).ended).output);
    for (const line of [`table check ${table}`, `doctor --table ${table}`])
    {
        const { status, output } = await ddblock(line).ended;

        assert.equal(status, 0, `ddblock ${line}: ${output}`);
    }
});

/* No emulator checks the attributes of a write, so the proxy plays a policy from before the queue. */
test("a policy without \"waiters\" denies --fair at once, and nothing else", { skip: !ENDPOINT }, async t =>
{
    const { ddblock } = await tap(t, ENDPOINT, (operation, parameters, send) =>
        attributesOf(parameters).includes("waiters") ? errorReply("AccessDeniedException") : send(parameters));
    const place = `--table ${TABLE}-old`;

    await ddblock(`table create ${TABLE}-old`).ended;
    const fair = await ddblock(`run ${place} --fair a -- true`).ended;

    assert.notEqual(fair.status, 0);
    assert.match(fair.output, /if it lists attributes, "waiters" for the queue/);
    for (const line of [`run ${place} a -- true`, `show ${place} a`, `list ${place}`])
    {
        const { status, output } = await ddblock(line).ended;

        assert.equal(status, 0, `ddblock ${line}: ${output}`);
    }
    assert.doesNotMatch((await ddblock(`doctor ${place}`).ended).output, /denie/);
});

/* This finds the attributes of a new feature that USES does not cover yet. */
test("the page lists every attribute in the store's expressions", () =>
{
    const directory = "src/store/dynamodb";
    const found = [];

    for (const name of fs.readdirSync(path.join(ROOT, directory)).filter(file => file.endsWith(".c")))
    {
        const code = read(`${directory}/${name}`).replace(/\/\*.*?\*\//gs, "");
        const strings = (code.match(/"(\\.|[^"\\\n])*"/g) ?? []).map(text => text.slice(1, -1));
        const attributes = [
            ...strings.filter(text => / :[a-z]|attribute_\w+\(|REMOVE |^(, #?\w+)+$/.test(text)).flatMap(namedIn),
            ...[...code.matchAll(/"(?:#\w+|Item)",\s*"(\w+)"/g)].map(match => match[1])
        ];

        expectListed(attributes, `${directory}/${name}`);
        found.push(...attributes);
    }
    assert.ok(found.includes("fencingToken") && found.includes("owner"), "the expressions have moved");
});

test("the templates have the page's statements", async () =>
{
    const actionsOf = policy => Object.fromEntries(JSON.parse(policy).Statement.map(
        ({ Sid, Action }) => [Sid, Action.map(action => action.replace("dynamodb:", ""))]));
    const printed = await start(DDBLOCK, ["table", "template", "iam", "locks"], { env: bareEnvironment() }).ended;

    assert.deepEqual(actionsOf(read("templates/iam-admin.json")), STATEMENTS);
    assert.deepEqual({ ...actionsOf(printed.output), CreateTable: STATEMENTS.CreateTable }, STATEMENTS);
});

test("doctor names a global table by its name, also if the table has an ARN", async t =>
{
    const names = [];
    const description = { TableStatus: "ACTIVE", KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
        AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }] };
    /* The emulators do not know ARNs, so this proxy answers by itself. */
    const { ddblock } = await tap(t, null, (operation, parameters) =>
    {
        names.push(parameters.GlobalTableName);
        return { status: 200, body: JSON.stringify({ Table: description, Items: [] }) };
    });

    await ddblock("doctor --table arn:aws:dynamodb:us-east-1:111122223333:table/locks").ended;
    assert.deepEqual(names.filter(Boolean), ["locks"]);
});
