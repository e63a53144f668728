/* support.js - what the tests of the drop-in share.
 *
 * $DDBLOCK_NODE_PACKAGE is the built package; the emulator is $DDBLOCK_TEST_DYNAMODB_ENDPOINT. */
"use strict";

const assert = require("assert");
const { spawn, spawnSync } = require("child_process");
const crypto = require("crypto");
const fs = require("fs");
const http = require("http");
const os = require("os");
const path = require("path");
const readline = require("readline");
const test = require("node:test");

const { SECRET_KEY } = require("./secret-watch.js");

const ROOT = path.join(__dirname, "..", "..", "..");
const MODULES = path.join(ROOT, "test/support/npm/node_modules");

require("../../../test/support/environment.js").useTestEnvironment();
process.env.AWS_SDK_JS_SUPPRESS_MAINTENANCE_MODE_MESSAGE = "1";

const PACKAGE = process.env.DDBLOCK_NODE_PACKAGE;
const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;

if (!/^http:\/\/(127\.0\.0\.1|localhost):\d+/.test(ENDPOINT))
{
    /* Without an endpoint the SDKs, and we, would turn to AWS itself. */
    throw new Error("DDBLOCK_TEST_DYNAMODB_ENDPOINT must be an emulator on this machine: see test/support/emulators.js");
}

/* Connections that are kept alive, of the SDKs and of the emulator, end in five seconds. */
const END_MS_MAX = 20000;

/* A test gives up waiting after this time, which allows for a busy machine. */
const PATIENCE_MS = 60000;

/* The emulator keeps the tables of each access key apart: nobody meets ours. */
const KEYS = {
    accessKeyId: process.env.NODE_TEST_KEY ?? `NODE${crypto.randomBytes(8).toString("hex")}`,
    secretAccessKey: SECRET_KEY
};

/* SDK 2 with DynamoDB alone, loaded at its first use: all of it takes most of a second in each process. */
function sdk2()
{
    require(path.join(MODULES, "aws-sdk", "clients", "dynamodb"));
    return require(path.join(MODULES, "aws-sdk", "global"));
}

/* Plain options for "dynamodb". */
function place(endpoint = ENDPOINT)
{
    return { endpoint, region: "us-east-1", ...KEYS };
}

function documentClient(endpoint = ENDPOINT, settings = {})
{
    const { DynamoDB } = sdk2();

    return new DynamoDB.DocumentClient({ ...place(endpoint), ...settings });
}

/* An object of the program's own around an SDK client. The package sends its requests through this, not the library. */
function wrapper(endpoint = ENDPOINT, settings = {})
{
    const sdk = documentClient(endpoint, settings);

    return { get: sdk.get.bind(sdk), put: sdk.put.bind(sdk), delete: sdk.delete.bind(sdk) };
}

/* Makes a table; types is "S", "NS", …: of the partition key and the sort key. */
async function createTable(name, types = "S", keyNames = ["id", "sort"])
{
    const keys = keyNames.slice(0, types.length);

    await documentClient().service.createTable({
        TableName: name,
        AttributeDefinitions: keys.map((AttributeName, i) =>
            ({ AttributeName, AttributeType: types[i] })),
        KeySchema: keys.map((AttributeName, i) =>
            ({ AttributeName, KeyType: i === 0 ? "HASH" : "RANGE" })),
        BillingMode: "PAY_PER_REQUEST"
    }).promise();
    return name;
}

function dropTable(TableName)
{
    return documentClient().service.deleteTable({ TableName }).promise();
}

function item(table, Key)
{
    return documentClient().get({ TableName: table, Key, ConsistentRead: true }).promise()
        .then(({ Item }) => Item);
}

/* Returns the path of a copy of the package without the addon, beside the program's SDK. It is removed after the tests. */
function copyWithoutAddon()
{
    const copy = fs.mkdtempSync(path.join(os.tmpdir(), "ddblock-node-"));

    for (const name of ["lib", "package.json", "install.js"])
    {
        fs.cpSync(path.join(PACKAGE, name), path.join(copy, name), { recursive: true });
    }
    fs.symlinkSync(path.join(__dirname, "node_modules"), path.join(copy, "node_modules"));
    test.after(() => fs.rmSync(copy, { recursive: true }));
    return copy;
}

/* Runs a program of the test's, as text; resolves to what it printed and how it ended. */
function run(program, { args = [], env = {}, descriptors } = {})
{
    return new Promise(resolve =>
    {
        const limited = descriptors === undefined ? [] : ["sh", "-c", `ulimit -n ${descriptors} && exec "$@"`, "sh"];
        const [command, ...words] = [...limited, process.execPath, ...args, "-e", program];
        const child = spawn(command, words, {
            env: { ...process.env, NODE_TEST_KEY: KEYS.accessKeyId, SUPPORT: __filename, ...env }
        });
        let out = "";
        child.stdout.on("data", data => (out += data));
        child.stderr.on("data", data => (out += data));
        child.on("close", (code, signal) => resolve({ out, code: signal ?? code }));
    });
}

/* Runs jest on files of the directory jest, all in one process, sees that so many tests pass, and returns what it printed.
 * What they import as dynamodb-lock-client is the package that is given. */
function runJest(files, count, { imported = PACKAGE, flags = [] } = {})
{
    const config = {
        testMatch: files.map(name => `**/${name}.jest.js`),
        moduleNameMapper: { "^dynamodb-lock-client$": imported },
        transform: {} /* Babel has nothing to do here, and takes seconds for it */
    };
    const { status, output } = spawnSync(process.execPath, [
        path.join(__dirname, "node_modules", "jest", "bin", "jest.js"), "--runInBand", ...flags,
        "--forceExit", /* the npm package's tests leave locks with heartbeats behind, whichever package they import */
        "--rootDir", path.join(__dirname, "jest"), "--config", JSON.stringify(config)
    ], { encoding: "utf8" });

    assert.strictEqual(status, 0, output.join(""));
    assert.match(output.join(""), new RegExp(`Tests: +${count} passed, ${count} total`));
    return output.join("");
}

/* A proxy in front of the emulator; see test/support/fault-proxy.js for what it can be told. */
async function startProxy()
{
    const child = spawn(process.execPath,
        [path.join(ROOT, "test", "support", "fault-proxy.js"), ENDPOINT],
        { stdio: ["pipe", "pipe", "inherit"] });
    const lines = readline.createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    const port = (await lines.next()).value;

    return {
        endpoint: `http://127.0.0.1:${port}`,
        async tell(command)
        {
            child.stdin.write(`${command}\n`);
            return (await lines.next()).value;
        },
        stop: () => child.kill()
    };
}

/* A server that never answers. */
async function startSilent()
{
    const server = http.createServer(() => {});
    await new Promise(resolve => server.listen(0, "127.0.0.1", resolve));

    return {
        endpoint: `http://127.0.0.1:${server.address().port}`,
        stop()
        {
            server.closeAllConnections?.(); /* of later Nodes; the clients end them, too */
            server.close();
        }
    };
}

/* Tests that spend their time waiting, run at once; by their names. */
function together(name, tests)
{
    test(name, { concurrency: true }, t => Promise.all(
        Object.entries(tests).map(([part, run]) => t.test(part, run))));
}

/* The last line of a file of tests: a process that does not end by itself, soon after its last test,
 * has failed. */
function mustEnd()
{
    test.after(() => setTimeout(() =>
    {
        console.error("something that a test left behind keeps the process");
        process.exit(1);
    }, END_MS_MAX).unref());
}

function sleep(ms)
{
    return new Promise(resolve => setTimeout(resolve, ms));
}

/* Polls until the condition, which may be async, is true. */
async function eventually(condition)
{
    const endMs = performance.now() + PATIENCE_MS;

    while (!await condition())
    {
        assert(performance.now() < endMs, `this never came true: ${condition}`);
        await sleep(20);
    }
}

/* The options of an acquisition that must not hang. */
function patiently()
{
    return { signal: AbortSignal.timeout(PATIENCE_MS) };
}

/** Returns a holder or a LockInfo without the time of the acquisition, so that a test can compare the rest.
 * @type {(holder: object) => object} */
function timeless({ heldSinceUnixMs: _, ...rest })
{
    return rest;
}

/** Returns a check for assert.rejects. It is like the expected object, but compares the holder without that time.
 * @type {(expected: { holder: object }) => (error: any) => true} */
function withHolder({ holder, ...expected })
{
    return error =>
    {
        assert.deepStrictEqual(timeless(error.holder), holder);
        Object.entries(expected).forEach(([name, value]) => assert.strictEqual(error[name], value, name));
        return true;
    };
}

module.exports = {
    ENDPOINT, KEYS, MODULES, PACKAGE, ROOT,
    copyWithoutAddon, createTable, documentClient, dropTable, eventually, item, mustEnd, patiently, place, run, runJest,
    sdk2, sleep, startProxy, startSilent, timeless, together, withHolder, wrapper
};
