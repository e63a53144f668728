/* denied_release_test.js - what the tool does if the table denies a release. The emulator accepts any keys, so a proxy
 * denies the requests. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const os = require("os");
const path = require("path");
const { describe, it } = require("node:test");
const { setTimeout: sleep } = require("timers/promises");

const { errorReply, tap } = require("../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const STAYS = /"deploy" may stay locked until it is broken/;

/* A new table, whose next table.denials requests of that operation are denied. */
async function newTable(t, denied = "DeleteItem")
{
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), "denied-"));
    const name = path.basename(directory);
    const table = { denials: 0 };
    const { ddblock } = await tap(t, ENDPOINT, (operation, parameters, send) =>
        operation === denied && table.denials-- > 0 ? errorReply("AccessDeniedException") : send(parameters));

    t.after(() => fs.rmSync(directory, { recursive: true }));
    table.tool = line => ddblock(line.replace("TABLE", name), { cwd: directory }).ended;
    table.log = () => fs.readFileSync(path.join(directory, "log"), "utf8");
    table.isFree = async () => /free \(/.test((await table.tool("show --table TABLE deploy")).output);
    await table.tool("table create TABLE");
    return table;
}

describe("a denied release", { concurrency: true, skip: ENDPOINT === undefined && "no emulator" }, () =>
{
    it("is repeated through a new store by the background process of a lock without heartbeats", async t =>
    {
        const table = await newTable(t, "UpdateItem");
        const status = () => table.tool("status --json --hold-file hold");

        await table.tool("acquire --hold-file hold --log-file log --table TABLE --max-hold 1h --heartbeat 0 --lease 1h deploy");
        table.denials = 1;
        process.kill(JSON.parse((await status()).output).holder_pid, "SIGTERM");
        while ((await status()).output.includes("holder_pid"))
        {
            await sleep(100);
        }
        assert.strictEqual((await status()).status, 75);
        assert(await table.isFree());
        assert.doesNotMatch(table.log(), /may stay/);
    });

    it("leaves a hold file that can still release a fail-closed lock", async t =>
    {
        const table = await newTable(t);

        await table.tool("acquire --hold-file hold --table TABLE --fail-closed deploy");
        table.denials = Infinity;
        assert.match((await table.tool("release --hold-file hold")).output, STAYS);
        assert.strictEqual((await table.tool("status --hold-file hold")).status, 76);
        table.denials = 0;
        assert.strictEqual((await table.tool("release --hold-file hold")).status, 0);
        assert(await table.isFree());
    });

    for (const [line, expected] of [
        ["run --table TABLE --fail-closed --quiet deploy -- false", 1],
        ["run --table TABLE --fail-closed --quiet --also deploy other -- true", 0],
        ["acquire --table TABLE --fail-closed --quiet --hold-file missing/hold deploy", 73]])
    {
        it(`is reported by ${line}`, async t =>
        {
            const table = await newTable(t);

            table.denials = Infinity;
            const { status, output } = await table.tool(line);

            assert.strictEqual(status, expected, output);
            assert.match(output, STAYS);
        });
    }
});
