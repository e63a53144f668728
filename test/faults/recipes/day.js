/* day.js - several copies of one recipe, each with its own empty home and its own proxy to one table.
 *
 * The copies append lines such as "a works" to one journal, which therefore has their true order. The work is the same in
 * every language (hosts/). It notes "begins", then "works" four times a second, and "finishes" once there is a file
 * ../finish. It fails if there is a file "fail". Asked to stop, it works on for 1.5 s, and a leader in a program then
 * notes "stops". That time counts from its last step before the request, so that a busy machine does not make it
 * overrun its grace.
 *
 * A copy's outcome is its exit status. A library's host does not exit, and notes "succeeds" or "fails" instead. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const { once } = require("events");
const fs = require("fs");
const http = require("http");
const path = require("path");

const { forward, perform, readBody, sleep } = require("../../support/faults");
const { DDBLOCK, start } = require("../../support/tool");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;

/* A copy has stalled if it falls this far behind even half of its usual pace. */
const STALL_MS = 1000;
const SLOW_STEP_MS = 500;

class Copy
{
    /** @type {"none" | "stall" | "reset"} What happens to its requests; see support/faults.js. */
    fault = "none";
    faultEndsAtRelease = false;
    requests = 0;
    wasAnswered = false;
    hasReleased = false;
    wasSignalled = false;
    output = "";

    /** @param {Day} day @param {string} name */
    constructor(day, name)
    {
        this.day = day;
        this.name = name;
        this.home = path.join(day.directory, name);
        this.proxy = http.createServer({ keepAliveTimeout: 0 },
            (request, response) => this.relay(request, response).catch(() => request.socket.destroy()));
    }

    async start()
    {
        fs.mkdirSync(this.home);
        for (const file of fs.readdirSync(this.day.programs))
        {
            fs.symlinkSync(path.join(this.day.programs, file), path.join(this.home, file));
        }
        await once(this.proxy.listen(0, "127.0.0.1"), "listening");
        const env = {
            ...this.day.env,
            HOME: this.home,
            TMPDIR: this.home,
            COPY: this.name,
            ADDRESS: this.name,
            AWS_ENDPOINT_URL_DYNAMODB: `http://127.0.0.1:${this.proxy.address().port}`
        };

        this.child = start("./start", [], { cwd: this.home, env, detached: true });
        this.child.stderr.on("data", text => this.output += text);
    }

    /** @param {http.IncomingMessage} request @param {http.ServerResponse} response */
    async relay(request, response)
    {
        const body = await readBody(request);

        this.requests++;
        if (body.includes("SET leaseDurationMs = :released"))
        {
            this.hasReleased = true;
            this.fault = this.faultEndsAtRelease ? "none" : this.fault;
        }
        await perform(this.fault, 0, response, () => forward(new URL(ENDPOINT), request, body));
        this.wasAnswered = true;
    }

    /** @param {NodeJS.Signals} signal */
    kill(signal)
    {
        this.wasSignalled = this.child.kill(signal);
        if (signal === "SIGKILL" && this.day.recipe.isContainer)
        {
            this.killAll();
        }
    }

    /* Some of its processes are orphans in sessions of their own, so they are recognised by their directory. */
    killAll()
    {
        for (const pid of fs.readdirSync("/proc").filter(Number))
        {
            try
            {
                if (fs.readlinkSync(`/proc/${pid}/cwd`) === this.home)
                {
                    process.kill(Number(pid), "SIGKILL");
                }
            }
            catch
            {
                /* It has ended, or belongs to another user. */
            }
        }
    }

    /** @param {string} what @returns {boolean} */
    noted(what)
    {
        return this.day.journal.includes(`${this.name} ${what}`);
    }

    get hasSucceeded()
    {
        return this.child.exitCode === 0 || this.noted("succeeds");
    }

    get hasEnded()
    {
        return this.child.exitCode !== null || this.child.signalCode !== null || this.hasSucceeded || this.noted("fails");
    }
}

class Day
{
    /** @type {Copy[]} */
    copies = [];
    /** @type {string[]} */
    journal = [];
    /** @type {string[]} The part of the journal that was written before any lease could run out. */
    earlyJournal = [];
    /** @type {{at: number, lines: number}[]} When the journal was read, and how long it was. */
    readings = [];

    /** @param {import("./recipes").Recipe} recipe @param {string} programs The directory in which it was built. */
    constructor(recipe, programs)
    {
        this.recipe = recipe;
        this.programs = programs;
        this.leaseMs = recipe.leaseMs ?? 10000;
        this.directory = fs.realpathSync(fs.mkdtempSync(`${programs}-`));
        /* Hardly more than under cron. The main emulator keeps the tables of different access keys apart. */
        this.env = {
            PATH: `${programs}:${process.env.PATH}`,
            HOME: this.directory,
            ASAN_OPTIONS: process.env.ASAN_OPTIONS,
            LSAN_OPTIONS: process.env.LSAN_OPTIONS,
            UBSAN_OPTIONS: process.env.UBSAN_OPTIONS,
            DDBLOCK_CONFIG: "/dev/null",
            AWS_EC2_METADATA_DISABLED: "true",
            AWS_ENDPOINT_URL_DYNAMODB: ENDPOINT,
            AWS_ACCESS_KEY_ID: `RECIPES${crypto.randomBytes(8).toString("hex")}`,
            AWS_SECRET_ACCESS_KEY: "made-up",
            ...recipe.env
        };
        this.touch("journal");
    }

    /** Runs the tool, and returns its output. @param {string} line @returns {Promise<string>} */
    async tool(line)
    {
        const { status, output } = await start(DDBLOCK, line.split(" "), { env: this.env }).ended;

        assert.strictEqual(status, 0, output);
        return output;
    }

    /** @param {string} file */
    touch(file)
    {
        fs.writeFileSync(path.join(this.directory, file), "");
    }

    /** @param {Copy["fault"]} [fault] @returns {Promise<Copy>} */
    async startCopy(fault = "none")
    {
        const copy = new Copy(this, String.fromCharCode("a".charCodeAt(0) + this.copies.length));

        /* The tool gives a lock up a little before its lease ends. */
        this.earlyUntil ??= performance.now() + 0.9 * this.leaseMs;
        copy.fault = fault;
        await copy.start();
        this.copies.push(copy);
        return copy;
    }

    readJournal()
    {
        this.journal = fs.readFileSync(path.join(this.directory, "journal"), "utf8").split("\n").slice(0, -1);
        this.readings.push({ at: performance.now(), lines: this.journal.length });
        if (performance.now() < this.earlyUntil)
        {
            this.earlyJournal = this.journal;
        }
    }

    /** Waits until the condition returns something, and returns that.
     * @template T @param {string} what @param {() => T | Promise<T>} condition @returns {Promise<T>} */
    async until(what, condition)
    {
        const deadline = performance.now() + 3 * this.leaseMs + 60000;

        for (;;)
        {
            this.readJournal();
            const result = await condition();

            if (result)
            {
                return result;
            }
            assert(performance.now() < deadline, `waited in vain until ${what}`);
            await sleep(250);
        }
    }

    /** Returns the index of the first line of a copy that works after another has begun, or -1.
     * @returns {number} */
    overlap()
    {
        let holder;

        return this.journal.findIndex(line =>
        {
            const [name, what] = line.split(" ");

            holder = what === "begins" ? name : holder;
            return what === "works" && name !== holder;
        });
    }

    /** True if the copy that wrote this line stalled during the lease before it. Steps are counted between readings, so
     * a late reading alone does not look like a stall. @param {number} index @returns {boolean} */
    stalledBefore(index)
    {
        const step = this.journal[index];
        const begin = this.journal.lastIndexOf(step.replace("works", "begins"), index);
        const end = this.readings.find(({ lines }) => lines > index);
        const readings = this.readings.filter(({ at, lines }) => lines > begin && at <= end.at);
        let behindMs = 0;

        return readings.slice(1).some(({ at, lines }, i) =>
        {
            const steps = this.journal.slice(readings[i].lines, lines).filter(line => line === step).length;

            behindMs = Math.max(0, behindMs + at - readings[i].at - steps * SLOW_STEP_MS);
            return behindMs > STALL_MS && at > end.at - this.leaseMs;
        });
    }

    /** @returns {string} */
    describe()
    {
        return [
            `journal: ${this.journal.filter((line, i) => line !== this.journal[i - 1]).join(", ")}`,
            ...this.copies.map(({ name, child, output }) =>
                `copy ${name} (${child.exitCode ?? child.signalCode ?? "running"}):\n${output}`)
        ].join("\n");
    }

    end()
    {
        for (const copy of this.copies)
        {
            copy.killAll();
            copy.proxy.close(); /* returns nothing in Debian 12's Node.js */
            copy.proxy.closeAllConnections();
        }
    }
}

module.exports = { Copy, Day, ENDPOINT };
