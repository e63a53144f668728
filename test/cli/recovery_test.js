/* recovery_test.js - the tool's ways to carry on after a failure, each with every status that should trigger it. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const os = require("os");
const path = require("path");
const { describe, it } = require("node:test");

const { errorReply, tap } = require("../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const OPTIONS = { concurrency: true, skip: ENDPOINT === undefined && "no emulator" };

/* A reply for each status that a table can cause. */
const TEMPORARY = {
    THROTTLED: errorReply("ThrottlingException"),
    UNAVAILABLE: { status: 500, body: "{}" }
};
const PERMANENT = {
    DENIED: errorReply("AccessDeniedException"),
    NO_TABLE: errorReply("ResourceNotFoundException"),
    WRONG_SCHEMA: errorReply("ValidationException", "The provided key element does not match the schema"),
    INVALID: errorReply("ValidationException")
};

/* Creates a table. If table.fault(operation) returns a reply, the request gets that instead of the table's. */
async function newTable(t)
{
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), "recovery-"));
    const name = path.basename(directory);
    const table = { directory, fault: undefined };
    const { ddblock, env } = await tap(t, ENDPOINT, (operation, parameters, send) => table.fault?.(operation) ?? send(parameters));

    t.after(() => fs.rmSync(directory, { recursive: true }));
    table.start = (line, more) =>
    {
        const child = ddblock(line.replace("TABLE", name), { cwd: directory, env: { ...env, ...more } });

        t.after(() => child.kill("SIGKILL"));
        return child;
    };
    table.expect = async (expected, line, more) =>
    {
        const { status, output } = await table.start(line, more).ended;

        assert.strictEqual(status, expected, `ddblock ${line}: ${output}`);
        return output;
    };
    await table.expect(0, "table create TABLE");
    return table;
}

/* Resolves when the stream has shown this text, and rejects if the program ends first. */
function shown(child, stream, text)
{
    return new Promise((resolve, reject) =>
    {
        child[stream].on("data", chunk => String(chunk).includes(text) && resolve());
        child.ended.then(({ output }) => reject(new Error(`it has ended: ${output}`)));
    });
}

describe("release tries its own credentials after those of the acquisition", OPTIONS, () =>
{
    for (const [status, reply] of Object.entries(PERMANENT))
    {
        it(`have met ${status}`, async t =>
        {
            const table = await newTable(t);
            let deletes = 0;

            await table.expect(0, "acquire --table TABLE --fail-closed --hold-file hold a");
            /* The library may describe the table to explain the error, and must not find it healthy. The
             * first attempt sends two deletes: the release, and a last one as it closes its store. */
            table.fault = operation => (operation === "DescribeTable" || deletes++ < 2 ? reply : undefined);
            await table.expect(0, "release --hold-file hold", { AWS_SHARED_CREDENTIALS_FILE: path.join(table.directory, "other") });
            table.fault = undefined;
            assert.strictEqual(await table.expect(0, "list --table TABLE --names"), "");
        });
    }
});

describe("watch", OPTIONS, () =>
{
    for (const [status, reply] of Object.entries({ ...TEMPORARY, ...PERMANENT }))
    {
        /* A permanent error is survived only after the first read. */
        it(`carries on after ${status}`, async t =>
        {
            const table = await newTable(t);

            await table.expect(0, "acquire --table TABLE --fail-closed --hold-file hold a");
            table.fault = () => TEMPORARY[status];
            const watch = table.start("watch --table TABLE --period 100ms", { AWS_MAX_ATTEMPTS: "1" });
            const complained = shown(watch, "stderr", "ddblock: ");

            if (status in PERMANENT)
            {
                await shown(watch, "stdout", "\"a\" is held");
                table.fault = () => reply;
            }
            await complained;
            const recovered = shown(watch, "stdout", "\"b\" ");

            table.fault = undefined;
            await Promise.all([recovered, table.expect(0, "acquire --table TABLE --fail-closed --hold-file other b")]);
        });
    }

    for (const [status, reply] of Object.entries(PERMANENT))
    {
        it(`ends if its first read meets ${status}`, async t =>
        {
            const table = await newTable(t);

            table.fault = () => reply;
            await table.expect({ DENIED: 69, INVALID: 64 }[status] ?? 78, "watch --table TABLE");
        });
    }
});
