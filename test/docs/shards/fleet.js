/* fleet.js - workers of examples/shards on a table of their own, the network between them, and a resource that
 * checks their tokens. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const { once } = require("events");
const fs = require("fs");
const os = require("os");
const path = require("path");
const { setTimeout: sleep } = require("timers/promises");

const { assertPromise } = require("../../support/promise");
const { BUILD, start } = require("../../support/tool");
const { errorReply, tap } = require("../../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const NEEDS_EMULATOR = { skip: ENDPOINT === undefined && "there is no emulator" };
const EXAMPLE = path.join(BUILD, "examples/example_shards");
const RECORDING = path.join(BUILD, "examples/shards_recording");

/* All that a worker may send, as its README says. */
const OPERATIONS = ["GetItem", "UpdateItem", "TransactGetItems", "TransactWriteItems"];

/* The slowest recovery takes three leases of 10 s. One that needed a lease for each shard would take over 400 s. */
const WAIT_MS_MAX = 100000;

/* Applies the lines of recording_work.c in their order, and refuses a write whose token is too low. */
class Resource
{
    /** @param {string} file */
    constructor(file)
    {
        this.descriptor = fs.openSync(file, "w+");
        this.rest = "";
        this.highest = new Map(); /* for each shard, the write with the highest token */
        this.writers = new Map(); /* for each shard, the pid of the last writer since forgetWriters */
        this.moves = 0;
        this.refused = []; /* the pids of refused writes */
    }

    catchUp()
    {
        const lines = (this.rest + fs.readFileSync(this.descriptor, "utf8")).split("\n");

        this.rest = lines.pop();
        for (const [pid, shard, token] of lines.map(line => line.split(" ").map(Number)))
        {
            const highest = this.highest.get(shard) ?? { pid, token };

            assertPromise(token !== highest.token || pid === highest.pid, `two workers have token ${token} of shard ${shard}`);
            if (token < highest.token)
            {
                this.refused.push(pid);
                continue;
            }
            this.moves += token > highest.token ? 1 : 0;
            this.highest.set(shard, { pid, token });
            this.writers.set(shard, pid);
        }
    }

    forgetWriters()
    {
        this.catchUp();
        this.writers.clear();
    }

    /** How many shards the worker was the last to write to.
     * @param {{pid: number}} worker */
    shareOf(worker)
    {
        return [...this.writers.values()].filter(pid => pid === worker.pid).length;
    }
}

/** How many shards the worker has worked on without a work_stop since.
 * @param {{log: string}} worker */
function openShards(worker)
{
    const count = pattern => worker.log.match(pattern)?.length ?? 0;

    return count(/^working on shard/gm) - count(/^stopped working on shard/gm);
}

class Fleet
{
    /** Creates the table. What is left running is killed at the end of the test t.
     * @param {import("node:test").TestContext} t @param {number} shards @param {number} leaseMs */
    static async create(t, shards, leaseMs)
    {
        const fleet = new Fleet(t, shards, leaseMs);

        t.after(() => fleet.workers.forEach(worker => worker.kill("SIGKILL")));
        const { env, ddblock } = await tap(t, ENDPOINT, (...request) => fleet.carry(...request));
        const { status, output } = await ddblock(`table create ${fleet.table}`).ended;

        assert.strictEqual(status, 0, output);
        fleet.env = { ...process.env, ...env };
        fleet.requests = {};
        return fleet;
    }

    constructor(t, shards, leaseMs)
    {
        Object.assign(this, { t, shards, leaseMs });
        this.table = `shards-${crypto.randomUUID()}`;
        this.directory = fs.mkdtempSync(path.join(os.tmpdir(), "shards-"));
        this.resource = new Resource(path.join(this.directory, "writes"));
        this.workers = []; /* those that should be running */
        this.stalled = []; /* a pid for each step that the test may have interrupted */
        this.requests = {}; /* how many of each operation */
        this.network = "up"; /* or "silent", or "throttled" for writes */
        this.intercept = null; /* like carry, but it returns undefined for a request that it leaves alone */
    }

    async carry(operation, parameters, send)
    {
        this.requests[operation] = (this.requests[operation] ?? 0) + 1;
        this.lastSend = send;
        if (this.network === "silent")
        {
            await sleep(20000, null, { ref: false }); /* The client gives up sooner. */
            return null;
        }
        if (this.network === "throttled" && !operation.includes("Get"))
        {
            return errorReply("com.amazonaws.dynamodb.v20120810#ThrottlingException");
        }
        return this.intercept?.(operation, parameters, send) ?? send(parameters).catch(() => null);
    }

    /** Sends a request of the test's own, with the credentials of the last one that passed.
     * @param {string} operation @param {object} parameters */
    async sendDirectly(operation, parameters)
    {
        const reply = await this.lastSend(parameters, operation);

        assert.strictEqual(reply.status, 200, String(reply.body));
        return JSON.parse(reply.body);
    }

    /* Lets later workers talk to the emulator directly. On a busy machine, this process cannot carry the bursts of
     * requests when many shards move. */
    bypassNetwork()
    {
        this.env.AWS_ENDPOINT_URL_DYNAMODB = ENDPOINT;
    }

    /** Starts a worker. Its member "log" is what it has printed so far. */
    join({ shards = this.shards, program = RECORDING } = {})
    {
        /* In our process group, a stopped worker would get SIGHUP if the shell that started the tests exited: see _exit(2). */
        const options = { env: this.env, cwd: this.directory, detached: true };
        const worker = start(program, [this.table, this.table, String(shards), String(this.leaseMs)], options);

        worker.log = "";
        worker.stderr.on("data", chunk => worker.log += chunk);
        this.workers.push(worker);
        return worker;
    }

    /** Ends a worker. After SIGTERM, it must succeed within Docker's ten seconds.
     * @param {"SIGTERM" | "SIGKILL"} signal */
    async end(worker, signal)
    {
        const exit = once(worker, "close", { signal: AbortSignal.timeout(10000) });

        assert.ok(worker.kill(signal), `a worker has ended early:\n${worker.log}`);
        assert.deepStrictEqual(await exit, signal === "SIGTERM" ? [0, null] : [null, signal], worker.log);
        assert.ok(signal === "SIGKILL" || openShards(worker) === 0, `a shard was left open:\n${worker.log}`);
        this.workers = this.workers.filter(other => other !== worker);
    }

    /** Waits until the condition holds, and returns how many milliseconds that took.
     * @param {string} what @param {() => boolean | Promise<boolean>} holds */
    async until(what, holds)
    {
        const began = performance.now();

        for (this.resource.catchUp(); !await holds(); this.resource.catchUp())
        {
            const ended = this.workers.some(worker => worker.exitCode !== null || worker.signalCode !== null);

            if (ended || performance.now() - began > WAIT_MS_MAX)
            {
                const states = this.workers.map(worker =>
                    `worker ${worker.pid}: ${this.resource.shareOf(worker)} shards, status ${worker.exitCode}, ` +
                    `signal ${worker.signalCode}\n${worker.log.slice(-2000)}`);

                assert.fail(`${what} did not happen\n${states.join("\n")}`);
            }
            await sleep(50);
        }
        return performance.now() - began;
    }

    /** Waits until these workers work on all shards in even shares, and prints how long that took.
     * @param {string} after */
    async even(after, workers = this.workers, shards = this.shards)
    {
        this.resource.forgetWriters();
        const ms = await this.until(`even work after ${after}`, () =>
        {
            const shares = workers.map(worker => this.resource.shareOf(worker));

            return shares.reduce((sum, share) => sum + share) === shards && Math.max(...shares) - Math.min(...shares) <= 1;
        });

        this.t.diagnostic(`even ${(ms / 1000).toFixed(1)} s after ${after}`);
    }

    /** Ends all workers, and checks what must hold after anything. Only a step that the test interrupted may be late. */
    async finish()
    {
        await Promise.all(this.workers.map(worker => this.end(worker, "SIGTERM")));
        this.resource.catchUp();
        for (const pid of this.resource.refused)
        {
            assertPromise(this.stalled.includes(pid), `worker ${pid} wrote to a shard after its successor`);
            this.stalled.splice(this.stalled.indexOf(pid), 1);
        }
        assert.deepStrictEqual(Object.keys(this.requests).filter(name => !OPERATIONS.includes(name)), []);
        fs.rmSync(this.directory, { recursive: true });
    }
}

module.exports = { EXAMPLE, Fleet, NEEDS_EMULATOR, openShards };
