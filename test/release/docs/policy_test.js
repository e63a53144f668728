/* policy_test.js - tries the policy templates and the manual's IAM statements on ministack, which enforces them. Each
 * allows its features, and they fail without it.
 *
 * ministack 1.5.33 does not know dynamodb:LeadingKeys, dynamodb:ReturnValues or the attributes of a write
 * (dynamodb_service_context in ministack/core/iam_actions.py), so aws/permissions_test.js judges those by itself. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const path = require("path");
const { after, before, describe, it, test } = require("node:test");

const { RELEASE_BUILD, ROOT } = require("../../support/tool");
const { CONDITIONS, LISTS, WITHOUT_ADDON, attributesFor, read, rows, words } = require("../../cli/aws/policy");
const { closeAccount, openAccount } = require("./iam_account");

const TOOL = path.join(RELEASE_BUILD, "cli/ddblock");

const example = name => path.join(RELEASE_BUILD, `examples/example_${name}`);

/* Returns the output of a program, and throws it if the program fails. */
async function outputOf(child)
{
    const { status, output } = await child.ended;

    assert.equal(status, 0, output);
    return output;
}

/* The same for a program that must be ended once it has printed this. */
async function untilPrinted(child, pattern)
{
    let printed = "";

    for (const stream of [child.stdout, child.stderr])
    {
        stream.on("data", chunk => pattern.test(printed += chunk) && child.kill("SIGKILL"));
    }
    const { status, output } = await child.ended;

    assert.notEqual(status, 0, "the program has ended by itself, as if all were well");
    assert.ok(pattern.test(output), output);
}

/* Runs these commands of the tool, and returns their output. */
async function ddblock(user, ...lines)
{
    let output = "";

    for (const line of lines)
    {
        output += await outputOf(user.start(TOOL, line.split(" ")));
    }
    return output;
}

/* The features. Each throws if it does not work. */

async function failOpen(user)
{
    await ddblock(user, "run --schedule @yearly job -- true", "show job", "jobs --overdue job", "pause --for 1h job", "resume job",
        "reset --yes job", "raise --above 9 job", "acquire --hold-file hold --heartbeat 0 --lease 1h held",
        "status --hold-file hold", "release --hold-file hold", "pause --for 1h job");
    await untilPrinted(user.start(TOOL, ["watch", "job"]), /"job" is paused/);
    await ddblock(user, "break --yes job");
}

function failClosed(user)
{
    return ddblock(user, "acquire --fail-closed --hold-file hold a", "show a", "status --hold-file hold", "release --hold-file hold",
        "run --fail-closed a -- true", "acquire --fail-closed --hold-file hold a", "break --yes a");
}

async function withoutAddon(user)
{
    for (const kind of ["FailOpen", "FailClosed"])
    {
        await outputOf(user.start(process.execPath, ["-e", WITHOUT_ADDON, kind, "locks"]));
    }
}

async function lists(user)
{
    await ddblock(user, "run --every 1h job -- true", "list --stale", "list --held --prefix job", "jobs", "raise --above 9",
        "pause --for 1h job");
    await untilPrinted(user.start(TOOL, ["watch"]), /"job" is paused/);
}

function listOfPartition(user)
{
    const program = `new (require(process.argv[1]).FailOpen)({
        dynamodb: { endpoint: process.env.AWS_ENDPOINT_URL_DYNAMODB }, lockTable: "locks", partitionKey: "id", leaseDurationMs: 60000
    }).listLocks({ partition: "a" })`;

    return outputOf(user.start(process.execPath, ["-e", program, path.join(RELEASE_BUILD, "bindings/node")]));
}

async function commit(user)
{
    const output = await outputOf(user.start("sh", ["-c", 'echo 1 tea 1 | "$0"', example("stock")]));

    assert.match(output, /^1: (already )?reserved$/m);
}

async function payment(user)
{
    await user.reset("locks", "wallets");
    assert.equal(await outputOf(user.start(example("pay"), ["alice/1/500"])), "accepted\n");
}

/* Without a permission of its own, doctor succeeds, and says what it could not check. */
async function doctor(user)
{
    const output = await ddblock(user, "doctor", "table check locks");

    assert.ok(!/without dynamodb:Describe(Table|TimeToLive)/.test(output), output);
}

async function legacyReplicas(user)
{
    const output = await ddblock(user, "doctor");

    assert.ok(/^ok +replicas/m.test(output), output);
}

async function createTable(user)
{
    await user.reset();
    await ddblock(user, "table create --tag a=b --forget --point-in-time-recovery locks");
}

function metric(user)
{
    return user.connect("cloudwatch").putMetricData({ Namespace: "ddblock", MetricData: [{ MetricName: "report", Value: 0 }] }).promise();
}

/* The statements */

const actionsOf = statements => statements.flatMap(statement => statement.Action);
const onTable = (table, ...actions) =>
    ({ Effect: "Allow", Action: actions.map(name => `dynamodb:${name}`), Resource: `arn:aws:dynamodb:*:*:table/${table}` });

function statementsIn(file)
{
    const blocks = file.endsWith(".json") ? [read(file)] : [...read(file).matchAll(/```json([^`]*)/g)].map(match => match[1]);

    return blocks.filter(text => text.includes('"Effect"')).map(text => JSON.parse(text)).flatMap(json => json.Statement ?? json);
}

/* ministack knows neither the ARN of a global table nor the key cloudwatch:namespace, so it would deny what those two
 * statements allow. Only their actions are tried. */
function forMinistack(statement)
{
    const { Effect, Action } = statement;

    return /^(dynamodb:DescribeGlobalTable|cloudwatch:PutMetricData)$/.test(Action) ? { Effect, Action, Resource: "*" } : statement;
}

const ADMIN = statementsIn("templates/iam-admin.json");
const CRON = statementsIn("docs/shell/cron.md");
const DATA = onTable("stock", "GetItem", "PutItem");

/* aws/permissions_test.js and templates.bats check that docs/operations/aws.md and the tool have the same statements. */
const named = (...ids) => ADMIN.filter(({ Sid }) => ids.includes(Sid));
const OPEN = named("LocksThatFailOpen");
const CLOSED = named("LocksThatFailClosed");

/* Each row has the statements to try, the features that they allow, and what else those features need. */
const BY_ACTION = {
    LocksThatFailOpen: [OPEN, [failOpen]],
    LocksThatFailClosed: [CLOSED, [failClosed]],
    ListAndWatch: [named("ListAndWatch"), [lists, listOfPartition], OPEN],
    Fences: [named("Fences"), [commit], [...OPEN, DATA]],
    Doctor: [named("Doctor"), [doctor], OPEN],
    DoctorGlobalTable: [named("DoctorGlobalTable"), [legacyReplicas], named("LocksThatFailOpen", "Doctor")],
    CreateTable: [named("CreateTable"), [createTable], named("Doctor")],
    "the data of a commit": [[DATA], [commit], named("LocksThatFailOpen", "Fences")],
    "c/service.md": [statementsIn("docs/c/service.md"), [payment]],
    "aws.md": [statementsIn("docs/operations/aws.md"), [failOpen]],
    "cron.md, locks": [[CRON[0]], [failOpen]],
    "cron.md, lists and doctor": [[CRON[1]], [doctor, lists], [CRON[0]]],
    "cron.md, alarm": [[CRON[2]], [metric]]
};

/* ministack does not ask for the first when a new table has tags. Without the second, "table create" turns recovery on
 * even if it is on already. */
const DISPENSABLE = ["dynamodb:TagResource", "dynamodb:DescribeContinuousBackups"];

/* These are made of the statements above, so they are taken away as a whole. */
const TEMPLATES = {
    "iam-fail-open.json": [[failOpen]],
    "iam-fail-closed.json": [[failClosed, withoutAddon]],
    "iam-doctor.json": [[doctor, legacyReplicas], OPEN],
    "iam-admin.json": [[failOpen, failClosed, lists, listOfPartition, commit, doctor, legacyReplicas, createTable], [DATA]]
};

async function attempt(user, statements, features)
{
    await user.allow(statements.map(forMinistack));
    for (const feature of features)
    {
        await user.reset("locks", "stock");
        await feature(user);
    }
}

/* The failure must name one of the missing actions. */
function expectDenial(user, statements, features, missing)
{
    const message = new RegExp(missing.map(action => action.split(":")[1]).join("|"));

    return assert.rejects(attempt(user, statements, features), { message }, `a denial of ${missing}`);
}

function without(statements, action)
{
    return statements.map(statement => ({ ...statement, Action: actionsOf([statement]).filter(other => other !== action) }))
        .filter(statement => statement.Action.length > 0);
}

test("every template and every statement of the manual has a row", () =>
{
    const filesIn = directory => fs.readdirSync(path.join(ROOT, directory));
    const folders = filesIn("docs").map(name => `docs/${name}`)
        .filter(name => name !== "docs/reference" && fs.statSync(path.join(ROOT, name)).isDirectory());
    const pages = [".", "docs", ...folders, "bindings/node", "bindings/python"].flatMap(directory =>
        filesIn(directory).filter(name => name.endsWith(".md")).map(name => `${directory}/${name}`));
    const tried = Object.values(BY_ACTION).flatMap(([statements]) => statements).map(one => JSON.stringify(one));

    assert.deepEqual(pages.flatMap(statementsIn).filter(one => !tried.includes(JSON.stringify(one))), []);
    assert.deepEqual(rows("Statement").map(([id]) => words(id)[0]).filter(id => !(id in BY_ACTION)), []);
    assert.deepEqual(filesIn("templates").filter(name => name.startsWith("iam-")).sort(), Object.keys(TEMPLATES).sort());
});

describe("on ministack", () =>
{
    let user;

    before(async () => user = await openAccount());
    after(closeAccount);

    for (const [name, [statements, features, others = []]] of Object.entries(BY_ACTION))
    {
        it(`${name}: its features work, and need each of its actions`, async () =>
        {
            await attempt(user, [...others, ...statements], features);
            for (const action of actionsOf(statements).filter(one => !DISPENSABLE.includes(one)))
            {
                await expectDenial(user, [...others, ...without(statements, action)], features, [action]);
            }
        });
    }

    for (const [name, [features, others = []]] of Object.entries(TEMPLATES))
    {
        it(`${name}: its features work, and fail without it`, async () =>
        {
            const statements = statementsIn(`templates/${name}`);

            await attempt(user, [...others, ...statements], features);
            await expectDenial(user, others, features, actionsOf(statements));
        });
    }

    it("the policy that the tool prints allows only its own table and Region", async () =>
    {
        const printed = async place => JSON.parse(await ddblock(user, `table template iam ${place}`)).Statement;

        await attempt(user, [...await printed("--region eu-west-1 locks"), DATA], [commit]);
        for (const place of ["--region eu-west-1 others", "--region eu-west-2 locks"])
        {
            await expectDenial(user, [...await printed(place), DATA], [commit], actionsOf(OPEN));
        }
    });

    it("reads work with the values of dynamodb:Select and dynamodb:Attributes in ddblock-table(1)", async () =>
    {
        const selects = words(CONDITIONS.find(([key]) => key.includes("dynamodb:Select"))[1]);
        const reads = () => ddblock(user, "show a", "list");
        const restricted = (values, attributes) => named("LocksThatFailOpen", "ListAndWatch").map(statement => ({
            ...statement,
            Condition: { StringEquals: { "dynamodb:Select": values }, "ForAllValues:StringEquals": { "dynamodb:Attributes": attributes } }
        }));

        await attempt(user, restricted(selects, attributesFor([LISTS])), [reads]);
        await expectDenial(user, restricted(selects, attributesFor([])), [reads], ["dynamodb:Scan"]);
        await expectDenial(user, restricted(["ALL_ATTRIBUTES"], attributesFor([LISTS])), [reads], ["dynamodb:Scan"]);
        await assert.rejects(attempt(user, restricted(["SPECIFIC_ATTRIBUTES"], attributesFor([LISTS])), [reads]),
            /dynamodb:Select must allow ALL_ATTRIBUTES/);
    });

    it("doctor is brief under the policy of cron.md", async () =>
    {
        await user.allow(CRON);
        await user.reset("locks");
        const notes = (await ddblock(user, "doctor")).match(/^note (?!connection|run).*/gm);

        assert.strictEqual(notes.length, 4); /* legacy replicas, fences, and the two actions of fail-closed locks */
        assert.deepStrictEqual(notes.filter(note => note.length > 90), []);
    });
});
