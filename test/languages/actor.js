/* actor.js - a process that takes locks in one of the five languages, through its program in drivers/.
 *
 * A driver gets the names of its locks as arguments, and its options in the environment: file or table,
 * partition_key, owner, fail_closed, limit, exclusive, fair, keep_trying (C and C++), and in milliseconds lease,
 * heartbeat, poll, once_per, hard_timeout (not the tool) and wait, which may also be "forever". An option that is
 * missing has the language's default. A driver prints
 *
 *     held TOKEN SLOT                  when it has the locks
 *     lost                             when it learns that it has lost the first; the tool ends instead
 *     end STATUS RETRYABLE MESSAGE     last; the tool has its exit status and standard error instead
 *
 * While it holds the locks, it reads one order: release (the work has succeeded), fail, or exit (without a release).
 * With the option ensure, the C driver then asks for that many milliseconds, and ends with the result of that call.
 *
 * Before that order, a library's driver takes any number of "commit TIMEOUT_MS JSON", and answers each with
 *
 *     committed STATUS RETRYABLE KIND DETAILS
 *
 * KIND is the error's class in Python and its code in Node.js. DETAILS is its message, or JSON with CancellationReasons if
 * a condition has failed. With the option asyncio, Python calls commit_async. */
"use strict";

const assert = require("assert");
const { spawn } = require("child_process");
const { EventEmitter, once } = require("events");
const fs = require("fs");
const path = require("path");
const readline = require("readline");

const { BUILD, DDBLOCK, RELEASE_BUILD, ROOT } = require("../support/tool");

const DRIVERS = {
    tool: [path.join(__dirname, "drivers/driver.sh")],
    C: [path.join(BUILD, "test/languages_c")],
    "C++": [path.join(BUILD, "test/languages_cpp")],
    Python: [path.join(ROOT, "build/venv/test/bin/python"), "-S", path.join(__dirname, "drivers/driver.py")],
    "Node.js": [process.execPath, path.join(__dirname, "drivers/driver.js")]
};

/* Only the scenarios of commits have this column, since it lacks many other features. */
const FALLBACK = "Node.js without the addon";
const FALLBACK_DRIVER = [process.execPath, path.join(__dirname, "drivers/driver.js"), "--fallback"];

const ENVIRONMENT = {
    DDBLOCK,
    DDBLOCK_NODE_PACKAGE: path.join(RELEASE_BUILD, "bindings/node"),
    PYTHONPATH: path.join(RELEASE_BUILD, "bindings/python")
};

/* The class of each status, from the header. */
const CLASSES = Object.fromEntries([...fs.readFileSync(path.join(ROOT, "include/ddblock/status.h"), "utf8")
    .matchAll(/^ +X\((\w+), \d+, (\w+), /gm)].map(([, name, kind]) => [name, kind]));

const EXIT_STATUSES = {
    OK: 0, DONE: 0, INVALID: 64, NOT_ACQUIRED: 75, LOST: 76,
    UNAVAILABLE: 69, THROTTLED: 69, DENIED: 69, CROWDED: 69, IN_DOUBT: 69,
    NO_CREDENTIALS: 78, NO_TABLE: 78, WRONG_SCHEMA: 78, WRONG_KIND: 78, BAD_ITEM: 78
};

const running = new Set();

process.on("exit", () => running.forEach(child => child.kill("SIGKILL")));
process.on("SIGTERM", () => process.exit(143));

class Actor
{
    #child;
    #lines = [];
    #errors = "";
    #events = new EventEmitter();
    #closed = false;

    /* The process is killed at the end of the test t. */
    constructor(t, language, names, options)
    {
        const [program, ...words] = language === FALLBACK ? FALLBACK_DRIVER : DRIVERS[language];
        const child = spawn(program, [...words, ...names], { env: { ...ENVIRONMENT, ...options } });

        this.language = language;
        this.owner = options.owner;
        this.#child = child;
        running.add(child);
        t.after(() => child.kill("SIGKILL"));
        child.stdin.on("error", () => {}); /* the tool ends by itself after a loss */
        child.stderr.on("data", chunk => this.#errors += chunk);
        readline.createInterface({ input: child.stdout }).on("line", line =>
        {
            this.#lines.push(line);
            this.#events.emit("change");
        });
        child.on("close", () =>
        {
            running.delete(child);
            this.#closed = true;
            this.#events.emit("change");
        });
    }

    get hasHeld()
    {
        return this.#line("held") !== undefined;
    }

    /* What it has written to standard error so far. */
    get errors()
    {
        return this.#errors;
    }

    /* Waits until it has the locks. */
    async held()
    {
        const [, token, slot] = (await this.#said("held")).split(" ").map(Number);

        return { token, slot };
    }

    async lost()
    {
        await (this.language === "tool" ? this.#until(() => this.#closed) : this.#said("lost"));
    }

    /* Commits under all its locks, and returns the outcome. */
    async commit(TransactItems, timeoutMs)
    {
        this.#child.stdin.write(`commit ${timeoutMs} ${JSON.stringify({ TransactItems })}\n`);
        const line = await this.#said("committed");
        const [, status, retryable, kind, ...words] = line.split(" ");

        this.#lines.splice(this.#lines.indexOf(line), 1);
        return { status, retryable: retryable === "1", kind, details: words.join(" ") };
    }

    /* Gives an order, and waits for the end with that status. Except in the tool, "A|B" accepts either. */
    async finish(order = "release", status = "OK")
    {
        await this.held();
        this.#child.stdin.write(`${order}\n`);
        await this.#until(() => this.#closed);
        return this.#check(status, order === "fail" ? 1 : EXIT_STATUSES[status]);
    }

    /* Waits for the end with that status, before any lock was held. Returns the message. */
    async refused(status)
    {
        await this.#until(() => this.#closed || this.hasHeld);
        assert.ok(!this.hasHeld, `${this.language} holds the lock, instead of ${status}`);
        return this.#check(status, EXIT_STATUSES[status]);
    }

    async exit()
    {
        this.#child.stdin.write("exit\n");
        await this.#until(() => this.#closed);
        assert.equal(this.#child.exitCode, 0, this.#story());
    }

    async kill()
    {
        this.#child.kill("SIGKILL");
        this.#child.stdin.end();
        await this.#until(() => this.#closed);
    }

    #check(status, exitStatus)
    {
        const isTool = this.language === "tool";

        assert.equal(this.#child.exitCode, isTool ? exitStatus : 0, this.#story());
        if (isTool)
        {
            return this.#errors;
        }
        const [, name, retryable, ...words] = this.#line("end").split(" ");

        assert.ok(status.split("|").includes(name), `not ${status}: ${this.#story()}`);
        /* C has only the status, and no error of its own for a release. */
        const hasWorked = this.hasHeld && this.language !== "C";

        assert.equal(retryable === "1", CLASSES[name] === "RETRY" && !hasWorked, `retryable: ${this.#story()}`);
        return words.join(" ");
    }

    #line(word)
    {
        return this.#lines.find(line => line.startsWith(word));
    }

    #story()
    {
        return `${this.language} said: ${this.#lines.join("; ")}\n${this.#errors}`;
    }

    async #said(word)
    {
        await this.#until(() => this.#closed || this.#line(word));
        return this.#line(word) ?? assert.fail(`no "${word}": ${this.#story()}`);
    }

    async #until(condition)
    {
        while (!condition())
        {
            await once(this.#events, "change");
        }
    }
}

module.exports = { Actor, CLASSES, FALLBACK, LANGUAGES: Object.keys(DRIVERS) };
