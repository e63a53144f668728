/* moving_test.js - moves from the real clients for Python and Java, as docs/comparison.md says.
 *
 * The workers are in moving/. Their argument says which locks they take: "old", "both" or "new". A worker prints "idle",
 * and waits for a line. Then it acquires, prints its token or 0, and holds its locks until the next line. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const fs = require("fs");
const os = require("os");
const path = require("path");
const readline = require("readline");
const { describe, test } = require("node:test");
const { setTimeout: sleep } = require("timers/promises");

const { block, edit, install, read } = require("../../faults/recipes/build");
const { bareEnvironment } = require("../../support/environment");
const { DDBLOCK, RELEASE_BUILD, ROOT, start } = require("../../support/tool");

const PAGE = "examples/moving/README.md";
const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const PYTHON = `${ROOT}/build/venv/bench/bin/python`;
const CLASSES = `.:${ROOT}/build/java-client/*`;
const PROGRAM = block(PAGE, "both_locks");
const WORK_MS = 300;

/** @typedef {{ keys: string[], sort: string[], lockedOut: RegExp, build: import("../../faults/recipes/build").Build }} Client */
/** @typedef {{ cwd: string, env: NodeJS.ProcessEnv }} Place */

/** @type {Record<string, Client>} */
const CLIENTS = {
    Python: {
        keys: ["--partition-key", "lock_key", "--sort-key", "sort_key"],
        sort: ["--sort", "-"],
        lockedOut: /UNKNOWN - 'owner_name'/,
        build: {
            files: {
                "page.py": edit(PROGRAM, [/^with both_locks[^]*/m, ""], ["lease=10", "lease=6"],
                    ["(\"dynamodb\")", "$&, lease_duration=timedelta(seconds=6), heartbeat_period=timedelta(seconds=1)"]),
                start: `exec '${PYTHON}' '${__dirname}/moving/worker.py' "$1"`
            }
        }
    },
    Java: {
        keys: ["--partition-key", "key"],
        sort: [],
        lockedOut: /NullPointerException/,
        build: {
            files: {
                "Report.java": block("docs/shell/go-and-java.md", "class Report"),
                "Worker.java": edit(read("test/release/hosts/moving/Worker.java"), ["// THE PAGE'S LINES", block(PAGE, "LockItem")]),
                start: `exec java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -cp '${CLASSES}' Worker "$1"`
            },
            compile: `javac -J-XX:TieredStopAtLevel=1 -proc:none -cp '${CLASSES}' Report.java Worker.java`
        }
    }
};

/** Runs a program that must succeed, and returns its output.
 * @param {Place} place @param {string} program @param {...string} words @returns {Promise<string>} */
async function run(place, program, ...words)
{
    const { status, output } = await start(program, words, place).ended;

    assert.strictEqual(status, 0, output);
    return output;
}

/** Builds the worker, and creates both tables. The emulator has separate tables for each access key.
 * @param {test.TestContext} t @param {Client} client @returns {Promise<Place>} */
async function prepare(t, client)
{
    const cwd = path.join(os.tmpdir(), `moving-${crypto.randomUUID()}`);
    const env = {
        ...bareEnvironment(),
        PATH: `${cwd}:${process.env.PATH}`,
        PYTHONPATH: `${RELEASE_BUILD}/bindings/python`,
        AWS_ACCESS_KEY_ID: String(crypto.randomInt(1e11, 1e12)),
        AWS_DEFAULT_REGION: process.env.AWS_REGION,
        AWS_ENDPOINT_URL: ENDPOINT
    };

    t.after(() => fs.rmSync(cwd, { recursive: true }));
    await install(client.build, cwd);
    await run({ cwd, env }, DDBLOCK, "table", "create", "locks");
    await run({ cwd, env }, DDBLOCK, "table", "create", ...client.keys, "DynamoDBLockTable");
    return { cwd, env };
}

/** @param {test.TestContext} t @param {Place} place @param {string} locks */
async function startWorker(t, place, locks)
{
    const child = start("./start", [locks], { ...place, stdio: "pipe" });
    const lines = readline.createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    const nextLine = async () => (await lines.next()).value ?? assert.fail((await child.ended).output);
    const proceed = () =>
    {
        child.stdin.write("\n");
        return nextLine();
    };
    const kill = () => child.kill("SIGKILL");

    t.after(kill);
    assert.strictEqual(await nextLine(), "idle");
    return { locks, acquire: async () => Number(await proceed()), release: proceed, kill };
}

/** Lets all workers ask for the lock at once, and checks that they work in turn.
 * @param {Awaited<ReturnType<typeof startWorker>>[]} workers @param {number[]} tokens Those so far. */
async function contend(workers, tokens)
{
    let holder = "";

    await Promise.all(workers.map(async worker =>
    {
        const token = await worker.acquire();

        assert.strictEqual(holder, "", `two workers overlap: ${holder} and ${worker.locks}`);
        holder = worker.locks;
        if (worker.locks !== "old")
        {
            assert(token > Math.max(0, ...tokens), `the token ${token} came after ${tokens}`);
            tokens.push(token);
        }
        await sleep(WORK_MS);
        holder = "";
        await worker.release();
    }));
}

/** Replaces three workers one by one, forward and back. In each deployment, one is killed while it holds its locks.
 * @param {test.TestContext} t @param {Place} place */
async function deploy(t, place)
{
    const workers = await Promise.all([1, 2, 3].map(() => startWorker(t, place, "old")));
    /** @type {number[]} */
    const tokens = [];

    for (const locks of ["both", "new", "both", "old"])
    {
        for (const [i, replaced] of workers.entries())
        {
            workers[i] = await startWorker(t, place, locks);
            if (i === 1)
            {
                await contend([...workers, replaced], tokens); // by now, a worker of each kind has warmed up
                tokens.push(await replaced.acquire());
            }
            replaced.kill();
            await contend(workers, tokens);
        }
    }
}

/** Checks what the page says about a run on the old table, and its cure.
 * @param {test.TestContext} t @param {Place} place @param {Client} client */
async function tryOldTable(t, place, client)
{
    const table = ["--table", "DynamoDBLockTable", ...client.keys];

    await run(place, DDBLOCK, "run", ...table, ...client.sort, "report", "--", "true");
    await assert.rejects((await startWorker(t, place, "old")).acquire(), client.lockedOut);
    assert.match(await run(place, DDBLOCK, "list", ...table), /report.* free +1 /);
    await run(place, PYTHON, "-c", `import boto3
table = boto3.resource("dynamodb").Table("DynamoDBLockTable")
table.delete_item(Key={key["AttributeName"]: value for key, value in zip(table.key_schema, ["report", "-"])})`);
    const worker = await startWorker(t, place, "old");

    await worker.acquire();
    assert.match(await run(place, DDBLOCK, "show", ...table, ...client.sort, "report"), /written by (awslabs|python_)/);
    await worker.release();
}

describe("moving from another client", { concurrency: true, skip: !ENDPOINT && "there is no emulator" }, () =>
{
    for (const [language, client] of Object.entries(CLIENTS))
    {
        test(`${language}: a trial on the old table, and a rolling deployment with kills`, async t =>
        {
            const place = await prepare(t, client);

            await tryOldTable(t, place, client);
            await deploy(t, place);
        });
    }

    test("Python: the program reports a lost lock, which nested blocks would hide", async t =>
    {
        const output = await run(await prepare(t, CLIENTS.Python), PYTHON, "-c", `${PROGRAM}
def lose(held):
    locks.break_lock(locks.show("report"))
    held.commit([{"Put": {"TableName": "locks", "Item": {"id": {"S": "result"}}}}])

try:
    with both_locks("report") as held:
        lose(held)
except ddblock.LockLost:
    print("reported")
with old_client.acquire_lock("report"), locks.lock("report") as held:
    lose(held)
print("hidden")`);

        assert.match(output, /^token 1$[^]*^reported$[^]*^hidden$/m);
    });
});
