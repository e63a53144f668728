/* job_attributes_test.js - what the outcomes of jobs cost in a table, and what happens if they cannot be written. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const { test } = require("node:test");

const { errorReply, tap, tapTable } = require("../../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const options = { skip: !ENDPOINT };

/* By the DynamoDB guide, "Item sizes and formats"; numbers are counted generously. */
function sizeOf({ S, N, B, L })
{
    if (L !== undefined)
    {
        return L.reduce((sum, element) => sum + 1 + sizeOf(element), 3);
    }
    return B !== undefined ? Buffer.from(B, "base64").length : Buffer.byteLength(S ?? N);
}

test("a run takes two requests, and its item one write unit", options, async t =>
{
    const sizes = [];
    const ddblock = await tapTable(t, ENDPOINT, async (operation, parameters, send) =>
    {
        const reply = await send(parameters);

        if (!operation.endsWith("Table"))
        {
            const { Item } = JSON.parse((await send({ TableName: parameters.TableName, Key: parameters.Key, ConsistentRead: true }, "GetItem")).body);

            sizes.push(Object.entries(Item).reduce((sum, [name, value]) => sum + name.length + sizeOf(value), 0));
        }
        return reply;
    });

    for (let slot = 1; slot <= 9; slot++)
    {
        await ddblock(`run --lease 1m --slot ${slot} --every 1d --owner ${"h".repeat(60)} nightly-report -- true`);
    }
    t.diagnostic(`sizes of the item: ${sizes}`);
    assert.equal(sizes.length, 18);
    assert.ok(Math.max(...sizes) < 1024 && sizes[17] < sizes[11] + 20, String(sizes));
});

/* A command line is split at spaces, so the fields get tabs. */
const schedule = expression => `--schedule ${expression.replaceAll(" ", "\t")}`;

test("a job with a schedule fits one write unit as well", options, async t =>
{
    const sizes = [];
    const ddblock = await tapTable(t, ENDPOINT, async (operation, parameters, send) =>
    {
        const reply = await send(parameters);

        if (operation === "UpdateItem")
        {
            const { Item } = JSON.parse((await send({ TableName: parameters.TableName, Key: parameters.Key, ConsistentRead: true }, "GetItem")).body);

            sizes.push(Object.entries(Item).reduce((sum, [name, value]) => sum + name.length + sizeOf(value), 0));
        }
        return reply;
    });

    for (let i = 1; i <= 9; i++) /* a run that fails can be repeated at once */
    {
        await ddblock(`run ${schedule("CRON_TZ=America/New_York 0 3 * * 1-5")} --overdue-after 2h ` +
            "--owner ddblock@0.5.0_deploy@ip-10-20-130-240.ec2.internal[123456] nightly-report -- false");
    }
    t.diagnostic(`sizes of the item: ${sizes}`);
    assert.equal(sizes.length, 18);
    assert.ok(Math.max(...sizes) <= 1024, String(sizes));
});

/* Every start in these tests is late, except in the first hour of a year. */
const isNewYear = Date.now() - Date.UTC(new Date().getUTCFullYear()) < 3600000;
const whenLate = { skip: !ENDPOINT || (isNewYear && "optional: no start is late in the first hour of a year") };
const YEARLY = schedule("CRON_TZ=UTC 0 0 1 1 *");
const MOVED = schedule("CRON_TZ=UTC 30 0 1 1 *");

test("a skipped start makes one request", whenLate, async t =>
{
    let requests = 0;
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
    {
        requests++;
        return send(parameters);
    });

    await ddblock(`run ${YEARLY} a -- true`);
    for (const start of [YEARLY, `${YEARLY} --at-most-once`, `${MOVED} --at-most-once`])
    {
        requests = 0;
        assert.match((await ddblock(`run ${start} a -- echo ran`)).output, /^ddblock: "a": skipped the run for .*\n$/);
        assert.equal(requests, 1);
    }
});

test("a changed schedule repeats no run of --at-most-once if the item cannot be read first", whenLate, async t =>
{
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
        (operation === "GetItem" ? errorReply("AccessDeniedException") : send(parameters)));

    await ddblock(`run ${YEARLY} --at-most-once a -- true`);
    const { status, output } = await ddblock(`run ${MOVED} --at-most-once a -- echo ran`);

    assert.equal(status, 75);
    assert.match(output, /^ddblock: .* could not be read, .* --again .*\n$/);
});

test("a signal during that read does not use up the attempt of --at-most-once", whenLate, async t =>
{
    const table = `tap-${crypto.randomUUID()}`;
    const line = `run --table ${table} ${YEARLY} --at-most-once a -- echo ran`;
    let onRead = () => {};
    const { ddblock } = await tap(t, ENDPOINT, (operation, parameters, send) =>
    {
        if (operation === "GetItem")
        {
            onRead();
        }
        return send(parameters);
    });

    await ddblock(`table create ${table}`).ended;
    const first = ddblock(line);

    onRead = () => first.kill("SIGTERM");
    assert.equal((await first.ended).status, 143);
    assert.deepEqual(await ddblock(line).ended, { status: 0, output: "ran\n" });
});

test("a start notices another schedule although the reply to its acquisition is lost", whenLate, async t =>
{
    let writes = 0;
    const ddblock = await tapTable(t, ENDPOINT, async (operation, parameters, send) =>
    {
        const reply = await send(parameters);

        return operation === "UpdateItem" && ++writes === 3 ? { status: 500, body: "{}" } : reply;
    });

    await ddblock(`run ${YEARLY} a -- true`);
    assert.match((await ddblock(`run ${MOVED} a -- true`)).output, /A lock takes one schedule/);
});

test("--forget lets a plain lock expire, but not a job's that a plain run took last", options, async t =>
{
    let denies = false;
    let expiry;
    const ddblock = await tapTable(t, ENDPOINT, async (operation, parameters, send) =>
    {
        if (denies && /jobRun/.test(JSON.stringify(parameters)))
        {
            return errorReply("AccessDeniedException");
        }
        const reply = await send(parameters);
        const { TableName, Key } = parameters;

        expiry = Key && JSON.parse((await send({ TableName, Key, ConsistentRead: true }, "GetItem")).body).Item?.expiresUnix?.N;
        return reply;
    });
    const expires = async line =>
    {
        const { status, output } = await ddblock(`run --forget 30d ${line} -- true`);

        assert.deepEqual([status, output], [0, ""]);
        return expiry !== undefined;
    };

    assert.ok(await expires("plain"));
    assert.ok(await expires("--schedule @daily job"));
    assert.ok(!await expires("job"));
    assert.ok(!await expires("--schedule @daily --overdue-after 30d patient"));
    denies = true;
    assert.ok(await expires("plain"));
});

test("a plain run releases a job's lock although an index allows only numbers in expiresUnix", options, async t =>
{
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
    {
        if (operation === "CreateTable")
        {
            parameters.AttributeDefinitions.push({ AttributeName: "expiresUnix", AttributeType: "N" });
            parameters.GlobalSecondaryIndexes = [{
                IndexName: "by-expiry",
                KeySchema: [{ AttributeName: "expiresUnix", KeyType: "HASH" }],
                Projection: { ProjectionType: "KEYS_ONLY" }
            }];
        }
        return send(parameters);
    });

    for (const line of ["--schedule @daily job", "job", "--no-wait job"])
    {
        assert.deepEqual(await ddblock(`run --forget 30d ${line} -- true`), { status: 0, output: "" });
    }
});

/* No emulator checks the attributes of a write, so the proxy stands in for a policy with dynamodb:Attributes. */
test("locks and marks work, with one warning, if a policy denies the attributes", options, async t =>
{
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
        (/jobRun|jobToken/.test(JSON.stringify(parameters)) ? errorReply("AccessDeniedException") : send(parameters)));
    const first = await ddblock("run --once-per 1h a -- echo ran");
    const listed = await ddblock("jobs");

    assert.equal(first.status, 0);
    assert.match(first.output, /^ran$/m);
    assert.equal(first.output.match(/jobRuns/g).length, 1);
    assert.doesNotMatch((await ddblock("run --once-per 1h a -- echo ran")).output, /^ran$/m);
    assert.match(listed.output, /must allow the attributes jobRun/);
    assert.match(listed.output, /^a +ok /m);
    assert.equal((await ddblock("reset --yes a")).status, 0);
    assert.match((await ddblock("run --once-per 1h a -- echo ran")).output, /^ran$/m);
});

test("reset fails if a policy keeps it from forgetting the outcomes", options, async t =>
{
    let denies = false;
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
        (denies && /jobRun/.test(JSON.stringify(parameters)) ? errorReply("AccessDeniedException") : send(parameters)));

    await ddblock("run --once-per 1h a -- true");
    denies = true;
    const { status, output } = await ddblock("reset --yes a");

    assert.equal(status, 69);
    assert.match(output, /periods and run numbers are forgotten, but not the outcomes/);
    assert.doesNotMatch(output, /is reset/);
});

test("a job with a schedule runs once if a policy denies the attributes", options, async t =>
{
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
        (/jobRun|jobToken/.test(JSON.stringify(parameters)) ? errorReply("AccessDeniedException") : send(parameters)));
    const failed = await ddblock("run --schedule @yearly a -- false");
    const repeated = await ddblock("run --schedule @yearly a -- echo ran");
    const skipped = await ddblock("run --schedule @yearly a -- echo ran");

    assert.deepEqual([failed.status, repeated.status, skipped.status], [1, 0, 0]);
    assert.match(repeated.output, /^ran$/m);
    assert.equal(repeated.output.match(/jobRuns/g).length, 1);
    assert.doesNotMatch(skipped.output, /^ran$/m);
    assert.match((await ddblock("run --schedule @yearly --again a -- echo ran")).output, /^ran$/m);
});

test("a blocked run does not take the lock if its outcome cannot be recorded", options, async t =>
{
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
        (/jobRun|jobToken/.test(JSON.stringify(parameters)) ? errorReply("AccessDeniedException") : send(parameters)));

    await ddblock("run --slot 1798241669 a -- true");
    assert.match((await ddblock("run --slot 20270103 a -- true")).output, /skipped run number/);
    assert.equal(JSON.parse((await ddblock("show --json a")).output).token, 1);
});

/* AWS does not say whether UPDATED_NEW includes an attribute whose value has stayed the same. */
test("tokens and marks work if a reply leaves out the unchanged runs", options, async t =>
{
    const ddblock = await tapTable(t, ENDPOINT, async (operation, parameters, send) =>
    {
        const reply = await send(parameters);
        const body = JSON.parse(reply.body);

        delete body.Attributes?.jobRuns;
        return body.Attributes ? { status: reply.status, body: JSON.stringify(body) } : reply;
    });
    const outputs = [];

    for (const slot of [1, 2, 2])
    {
        outputs.push((await ddblock(`run --slot ${slot} a -- printenv DDBLOCK_FENCING_TOKEN`)).output);
    }
    assert.deepEqual(outputs, ["1\n", "2\n", ""]);
    assert.deepEqual(JSON.parse((await ddblock("jobs --json a")).output).runs.map(run => run.result), ["succeeded"]);
});

test("the item stays small if no run records its end", options, async t =>
{
    const sizes = [];
    const ddblock = await tapTable(t, ENDPOINT, async (operation, parameters, send) =>
    {
        if (parameters.UpdateExpression?.startsWith("SET leaseDurationMs"))
        {
            const { TableName, Key } = parameters;
            const { Item } = JSON.parse((await send({ TableName, Key, ConsistentRead: true }, "GetItem")).body);

            sizes.push(["jobRun", "jobRunBefore", "jobRuns"].reduce((sum, name) => sum + Item[name].L.length, 0));
            /* A release that knows nothing of the job, as after an export or a break. */
            return send({
                TableName, Key,
                UpdateExpression: "SET leaseDurationMs = :released",
                ExpressionAttributeValues: { ":released": { N: "1" } },
            });
        }
        return send(parameters);
    });

    for (let i = 1; i <= 5; i++)
    {
        await ddblock(`run --every 1h --owner web${i} a -- true`);
    }
    const { runs } = JSON.parse((await ddblock("jobs --json a")).output);

    assert.deepEqual(sizes, [2, 3, 3, 3, 3]);
    assert.deepEqual(runs.map(run => `${run.host} ${run.result}`), ["web5 lost", "web4 lost", "web1 lost"]);
});

test("a lost reply records a run once", options, async t =>
{
    let writes = 0;
    const ddblock = await tapTable(t, ENDPOINT, async (operation, parameters, send) =>
    {
        const reply = await send(parameters);

        return operation === "UpdateItem" && ++writes % 2 === 1 ? { status: 500, body: "{}" } : reply;
    });

    await ddblock("run --every 1h a -- false");
    const { runs } = JSON.parse((await ddblock("jobs --json a")).output);

    assert.equal(writes, 4);
    assert.deepEqual(runs.map(run => [run.result, run.exit_status]), [["failed", 1]]);
});

test("an attribute jobRuns of another type does not stop the job", options, async t =>
{
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
    {
        if (parameters.ExpressionAttributeValues?.[":owner"]?.S === "other")
        {
            parameters.UpdateExpression = parameters.UpdateExpression.replace("SET ", "SET jobRuns = :owner, ");
        }
        return send(parameters);
    });

    await ddblock("run --owner other a -- true");
    const { status, output } = await ddblock("run --every 1h a -- true");

    assert.equal(status, 0);
    assert.equal(output, "");
    assert.match((await ddblock("jobs")).output, /^a +ok /m);
});
