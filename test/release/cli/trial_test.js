/* trial_test.js - "ddblock doctor --try-locks" on both emulators and in a file, and behind proxies
 * that play a server whose conditions are broken. */
"use strict";

const assert = require("assert");
const { once } = require("events");
const fs = require("fs");
const net = require("net");
const os = require("os");
const path = require("path");
const { pipeline } = require("stream");
const { describe, test } = require("node:test");

const { sleep } = require("../../support/faults");
const { bareEnvironment } = require("../../support/environment");
const { DDBLOCK, start } = require("../../support/tool");
const { errorReply, tap, tapTable } = require("../../support/wiretap");

const LOCAL = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const DYNALITE = process.env.DDBLOCK_TEST_DYNALITE_ENDPOINT;
const ALL_GOOD = /ok +trial: .*\nok +contention: .*\nok +take-over: .*\nok +late write: .*\nok +clean-up: .*\n$/;
let tables = 0;

const pass = (operation, parameters, send) => send(parameters);
const isWrite = (parameters, pattern) => pattern.test(parameters.UpdateExpression ?? "");
const ACQUIRE = /^SET fencingToken = if_not_exists/;
const RELEASE = /^SET leaseDurationMs = :released, lock/;

/* The same write with a condition that always holds. It still uses all its placeholders. */
function unconditional(parameters)
{
    return { ...parameters, ConditionExpression: `${parameters.ConditionExpression} OR attribute_not_exists(nothing)` };
}

/* Runs the trial on a table that has one lock of the user's, and checks that only that is left. */
async function trial(t, endpoint, handle, keys = "--partition-key id", lock = "mine")
{
    const table = `trial-${process.pid}-${Date.now()}-${tables++}`;
    const direct = await tap(t, endpoint, pass);
    const list = () => direct.ddblock(`list --json --table ${table} ${keys}`).ended;
    let doctor = null;
    const proxy = await tap(t, endpoint, (...request) => handle(...request, doctor));

    await direct.ddblock(`table create ${keys} ${table}`).ended;
    await direct.ddblock(`run --table ${table} ${keys} ${lock} -- true`).ended;
    const before = await list();

    doctor = proxy.ddblock(`doctor --try-locks --table ${table} ${keys}`, { detached: true });
    const result = await doctor.ended;

    assert.equal(before.output.match(/"owner"/g).length, 1, before.output);
    assert.deepEqual(await list(), before, result.output);
    return result;
}

/* Returns the URL of a relay to the endpoint, on which each new connection first waits, as if for its handshakes. */
async function slowToConnect(t, endpoint, delayMs)
{
    const { hostname, port } = new URL(endpoint);
    const relay = net.createServer({ pauseOnConnect: true, noDelay: true }, async client =>
    {
        await sleep(delayMs);
        pipeline(client, net.connect({ host: hostname, port, noDelay: true }), client, () => client.destroy());
    });

    await once(relay.listen(0, "127.0.0.1"), "listening");
    t.after(() => relay.close());
    return `http://127.0.0.1:${relay.address().port}`;
}

function expect({ status, output }, expectedStatus, pattern)
{
    assert.match(output, pattern);
    assert.equal(status, expectedStatus, output);
}

describe("in a table", { skip: !LOCAL || !DYNALITE, concurrency: 3 }, () =>
{
    test("The main emulator keeps the promises", async t => expect(await trial(t, LOCAL, pass), 0, ALL_GOOD));

    test("so does dynalite, with keys that are not strings", async t =>
        expect(await trial(t, DYNALITE, pass, "--partition-key n:N --sort-key b:B", "--sort AA== 1"), 0, ALL_GOOD));

    test("so does a distant table, whose handshakes take longer than a request for the short lease may", async t =>
    {
        const ddblock = await tapTable(t, LOCAL, pass);

        expect(await ddblock(`doctor --try-locks --endpoint ${await slowToConnect(t, LOCAL, 1200)}`), 0, ALL_GOOD);
    });

    test("a server that ignores conditions gives the lock to several", async t =>
        expect(await trial(t, LOCAL, (operation, parameters, send) =>
            send(isWrite(parameters, /^SET/) ? unconditional(parameters) : parameters)),
        78, /BAD +contention: 4 processes held the lock at once.*\nok +clean-up/));

    test("so does one that checks the condition first and writes later", async t =>
        expect(await trial(t, LOCAL, async (operation, parameters, send) =>
        {
            if (isWrite(parameters, ACQUIRE))
            {
                const { Item } = JSON.parse((await send(
                    { TableName: parameters.TableName, Key: parameters.Key, ConsistentRead: true }, "GetItem")).body);

                await sleep(50);
                return Item?.leaseDurationMs.N > 1 ? errorReply("ConditionalCheckFailedException") : send(unconditional(parameters));
            }
            return send(parameters);
        }), 78, /BAD +contention: [234] processes held the lock at once/));

    test("a server that lets a waiter in too early", async t =>
    {
        let previousLease;

        expect(await trial(t, LOCAL, async (operation, parameters, send) =>
        {
            if (!isWrite(parameters, ACQUIRE))
            {
                return send(parameters);
            }
            const early = previousLease === "2000";

            previousLease = parameters.ExpressionAttributeValues[":lease"].N;
            return send(early ? unconditional(parameters) : parameters);
        }), 78, /BAD +take-over: a waiter got the lock before/);
    });

    for (const [write, pattern] of [["heartbeat", /^SET guid/], ["release", RELEASE]])
    {
        test(`a server that accepts a late ${write}`, async t =>
            expect(await trial(t, LOCAL, (operation, parameters, send) =>
                send(isWrite(parameters, pattern) ? unconditional(parameters) : parameters)),
            78, new RegExp(`BAD +late write: the ${write} of a former holder was accepted`)));
    }

    /* A trial has hundreds of requests, most of them alike, so it is not repeated for each. One run
     * fails a sample of the contention's requests, and after that the first try of every write and of
     * some reads. */
    for (const [fault, reply] of [
        ["is throttled", () => errorReply("ThrottlingException")],
        ["fails", () => ({ status: 500, body: "{}" })],
        ["loses its reply", send => send().then(() => null)]])
    {
        test(`the verdict is the same if a first try ${fault}`, async t =>
        {
            const retried = new Set();
            let contended = true;
            let sent = 0;

            expect(await trial(t, LOCAL, (operation, parameters, send) =>
            {
                /* A retry has a new guid, except that of a release. */
                const kind = isWrite(parameters, RELEASE) ? parameters.ExpressionAttributeValues[":mine0"].B :
                    `${operation} ${parameters.UpdateExpression}`;

                contended &&= parameters.ExpressionAttributeValues?.[":lease"]?.N !== "2000";
                const period = contended ? 47 : operation === "GetItem" ? 10 : 1;

                if (retried.delete(kind) || ++sent % period !== 0)
                {
                    return send(parameters);
                }
                retried.add(kind);
                return reply(() => send(parameters));
            }), 0, ALL_GOOD);
        });
    }

    test("without the permission to clean up, it writes nothing", async t =>
        expect(await trial(t, LOCAL, (operation, parameters, send) =>
            operation === "DeleteItem" ? errorReply("AccessDeniedException") : send(parameters)),
        69, /BAD +trial: DynamoDB denies DeleteItem.*\n$/));

    test("it cleans up after a release that failed", async t =>
        expect(await trial(t, LOCAL, (operation, parameters, send) =>
            isWrite(parameters, /:released, lock/) ? errorReply("ValidationException") : send(parameters)),
        78, /BAD +contention: .*\nok +clean-up/));

    /* DeleteItem is allowed until the trial has begun, since it tests that permission first. */
    for (const [name, breaks, status, pattern] of [
        ["a failed clean-up fails a trial that has passed", /^$/, 69, /ok +late write: .*\nBAD +clean-up/],
        ["an unsafe server outranks a failed clean-up", /^SET/, 78, /BAD +contention: .*\nBAD +clean-up/]])
    {
        test(name, async t =>
        {
            let hasBegun = false;
            const ddblock = await tapTable(t, LOCAL, (operation, parameters, send) =>
            {
                hasBegun ||= isWrite(parameters, ACQUIRE);
                if (operation === "DeleteItem" && hasBegun)
                {
                    return errorReply("AccessDeniedException");
                }
                return send(operation === "UpdateItem" && isWrite(parameters, breaks) ? unconditional(parameters) : parameters);
            });

            expect(await ddblock("doctor --try-locks"), status, pattern);
        });
    }

    for (const [step, lease] of [["contention", "120000"], ["take-over", "2000"]])
    {
        test(`it cleans up after Ctrl-C during the ${step}`, async t =>
            expect(await trial(t, LOCAL, async (operation, parameters, send, doctor) =>
            {
                if (parameters.ExpressionAttributeValues?.[":lease"]?.N === lease)
                {
                    process.kill(-doctor.pid, "SIGINT"); /* to the group, as a terminal does */
                    await sleep(100); /* the write arrives after the signal */
                }
                return send(parameters);
            }), 130, step === "contention" ? /trial: .*\nok +clean-up.*\n$/ : /contention: .*\nok +clean-up.*\n$/));
    }
});

for (const signal of [null, "SIGTERM"])
{
    test(`beside a lock file it leaves nothing, ${signal ? "also when it is ended" : "and keeps the promises"}`, async t =>
    {
        const directory = fs.mkdtempSync(path.join(os.tmpdir(), "trial-"));
        const doctor = start(DDBLOCK, ["doctor", "--try-locks", "--file", "locks"],
            { cwd: directory, env: bareEnvironment() });

        t.after(() => fs.rmSync(directory, { recursive: true }));
        doctor.stdout.on("data", text => signal && text.includes("contention:") && doctor.kill(signal));
        expect(await doctor.ended, signal ? 143 : 0, signal ? /ok +clean-up/ : ALL_GOOD);
        assert.deepEqual(fs.readdirSync(directory), []);
    });
}
