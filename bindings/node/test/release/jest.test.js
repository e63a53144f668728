/* jest.test.js - a program's tests under jest, with its fake timers and its search for open handles, and where
 * their locks go under jest and vitest. */
"use strict";

const assert = require("assert");
const { execFile } = require("child_process");
const fs = require("fs");
const path = require("path");
const test = require("node:test");
const { promisify } = require("util");

const support = require("../support.js");
const { startPlaces } = require("../places.js");

const flags = ["--detectOpenHandles"];

test("with fake timers every call ends, and leaves no open handle", () =>
{
    assert.doesNotMatch(support.runJest(["fake-timers"], 3, { flags }), /open handle/);
});

test("a lock that keeps the process alive is an open handle", () =>
{
    assert.match(support.runJest(["forgotten"], 1, { flags }), /following 1 open handle.*ddblock/s);
});

const ROOT = path.join(__dirname, "../jest");
const FILES = ["**/environment.jest.js"];

/* These return the arguments of Node.js. support.runJest would block the servers of this process. */
function jest()
{
    return ["node_modules/jest/bin/jest.js", "--rootDir", ROOT, "--config", JSON.stringify({ testMatch: FILES, transform: {} })];
}

function vitest(pool)
{
    return directory =>
    {
        const config = path.join(directory, "vitest.config.mjs");

        fs.writeFileSync(config, `export default ${JSON.stringify({ test: { include: FILES, globals: true, pool } })}`);
        return ["node_modules/vitest/vitest.mjs", "run", "--no-cache", "--root", ROOT, "--config", config];
    };
}

/* Runs environment.jest.js in a developer's shell, and resolves to what it printed. */
async function runWith(runner, shell, settings)
{
    const { stdout, stderr } = await promisify(execFile)(process.execPath, runner(shell.HOME),
        { cwd: path.dirname(ROOT), env: { ...shell, SETTINGS: JSON.stringify(settings) } });

    return stdout + stderr;
}

const KEYS = { AWS_ACCESS_KEY_ID: "own", AWS_SECRET_ACCESS_KEY: "made-up" };
const WITH_COPIES = { jest, "vitest's threads": vitest("threads") };

for (const [name, runner] of Object.entries({ ...WITH_COPIES, "vitest's forks": vitest("forks") }))
{
    test(`under ${name}, the table, locks and commits are at the test's endpoint`, async t =>
    {
        const { shell, testUrl, seen } = await startPlaces(t, support.ENDPOINT);
        const output = await runWith(runner, shell, { ...KEYS, AWS_REGION: "eu-west-1", AWS_ENDPOINT_URL_DYNAMODB: testUrl });

        assert.strictEqual(seen(), "test own eu-west-1");
        assert.doesNotMatch(output, /DdblockWarning/);
    });
}

for (const [name, runner] of Object.entries(WITH_COPIES))
{
    test(`under ${name}, keys without an endpoint sign the requests of the locks too`, async t =>
    {
        const { shell, seen } = await startPlaces(t, support.ENDPOINT);

        await runWith(runner, shell, KEYS);
        assert.strictEqual(seen(), "prod own us-west-2");
    });
}
