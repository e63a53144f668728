/* program.js - a simulated program, which takes its locks in one of four ways, works, and releases them. */
"use strict";

const { Sdk } = require("./sdk.js");

/** @typedef {object} Hold a lock that a program has been given
 * @property {Program} program
 * @property {string} id
 * @property {any} lock
 * @property {"working" | "releasing" | "ended"} stage
 * @property {boolean} [wasTold] the program has heard of the loss
 * @property {boolean} [isAtRisk] by the events "at-risk" and "renewed"
 * @property {number} [expiresMs] when the lease ends, as the lock said last
 * @property {number} [replacedMs] when another program acquired the lock during the work */

const LEASE_MS = 10000;
const ENSURED_MS = 8000;
const ENSURE_CHANCE = 0.3;

/* The shortest can end during any request, and the longest allows a takeover. */
const HARD_TIMEOUTS_MS = [0, 30, 1000, 2.5 * LEASE_MS];
const HARD_TIMEOUT_CHANCE = 0.4;

const STYLES = [
    { call: "acquireLock", hearsBy: "lost" },
    { call: "acquireLock", hearsBy: "signal" },
    { call: "acquireLocks", hearsBy: "lost" },
    { call: "withLock", hearsBy: "signal" }
];

class Program
{
    /** @type {import("./table.js").Exchange[]} */
    exchanges = [];
    /** @type {Hold[]} */
    holds = [];
    hasEnded = false;
    hasHardTimeout = false;
    dueMs = Infinity; /* when the current call must have its result */
    failedMs = Infinity; /* when the last call failed to get its locks */
    #world;

    /** @param {import("./world.js").World} world @param {string} name */
    constructor(world, name)
    {
        this.#world = world;
        this.name = name;
        this.style = world.pick(STYLES);
        this.hasSdk = world.failsClosed || world.pick([true, false]); /* The others pass their own object. */
        this.options = world.failsClosed ? { acquirePeriodMs: world.pick([400, 3000]) } : {
            leaseDurationMs: LEASE_MS,
            heartbeatPeriodMs: world.pick([1000, 3000, 4500]),
            errorOnHeartbeatFailure: world.pick([true, false]),
            trustLocalTime: world.pick([true, false]),
            maxHoldMs: world.pick([0, 0, 0, 5000])
        };
    }

    /** @param {any} Client the class under test */
    async run(Client)
    {
        const world = this.#world;
        const dynamodb = this.hasSdk ? new Sdk(world.table.connect(this)) : world.table.connect(this);
        const client = new Client({ dynamodb, lockTable: "locks", partitionKey: "id", owner: this.name, ...this.options });
        const waitMs = world.pick([0, 5000, 60000, this.hasSdk ? undefined : 60000]);
        const abortMs = world.pick([3000, 90000, 90000]);
        const hardTimeoutMs = world.random() < HARD_TIMEOUT_CHANCE ? world.random() * world.pick(HARD_TIMEOUTS_MS) : undefined;
        const id = world.pick(["a", "a", "b"]);
        const stop = new AbortController();

        this.hasHardTimeout = hardTimeoutMs !== undefined;
        await this.#spendUpTo(LEASE_MS);
        world.log(`${this.name} starts: ${JSON.stringify({ hasSdk: this.hasSdk, ...this.style, ...this.options, waitMs, abortMs, hardTimeoutMs })}`);
        world.clock.setTimeout(() => stop.abort(), abortMs);

        /* A second call can meet the first one's requests, which are still in flight. */
        for (let calls = hardTimeoutMs === undefined ? 1 : 2; calls > 0 && this.holds.length === 0; calls--)
        {
            this.dueMs = world.clock.nowMs + (hardTimeoutMs ?? Infinity);
            this.failedMs = Infinity;
            await this.#call(client, id, { waitMs, hardTimeoutMs, signal: stop.signal }).catch(error =>
            {
                this.#hasResult();
                this.failedMs = this.holds.length === 0 ? world.clock.nowMs : Infinity;
                this.#failed(error);
            });
        }
        this.hasEnded = true;
    }

    #hasResult()
    {
        this.#world.checker.checkTime(this);
        this.dueMs = Infinity;
    }

    /** @param {any} client @param {string} id @param {object} wait */
    async #call(client, id, wait)
    {
        if (this.style.call === "withLock")
        {
            this.#world.checker.released(await client.withLock(id, wait, lock => this.#work(lock, id)));
        }
        else if (this.style.call === "acquireLock")
        {
            await this.#workAndRelease(await client.acquireLock(id, wait), id);
        }
        else
        {
            const [a, b] = await client.acquireLocks(["a", "b"], wait);

            await Promise.all([this.#workAndRelease(a, "a"), this.#workAndRelease(b, "b")]);
        }
    }

    /** @param {any} lock @param {string} id */
    async #workAndRelease(lock, id)
    {
        const hold = await this.#work(lock, id);

        await lock.release().then(() => this.#world.checker.released(hold), error => this.#failed(error));
        hold.stage = "ended";
    }

    /** The work goes on after a loss, so that the checker sees what the lock does then.
     * @param {any} lock @param {string} id @returns {Promise<Hold>} */
    async #work(lock, id)
    {
        const world = this.#world;
        const hold = { program: this, id, lock, stage: "working" };
        const halfMs = world.failsClosed ? LEASE_MS / 5 : 2 * LEASE_MS; /* Short work lets a late write come after the release. */

        world.log(`${this.name} starts to work under ${id}`);
        this.#hasResult();
        this.holds.push(hold);
        world.checker.workStarted(hold);
        this.#listen(hold);
        await this.#spendUpTo(halfMs);
        if (world.random() < ENSURE_CHANCE)
        {
            world.log(`${this.name} calls ensure for ${id}`);
            lock.ensure(ENSURED_MS).then(() => world.checker.ensured(hold, ENSURED_MS), error => this.#failed(error));
        }
        await this.#spendUpTo(halfMs);
        world.log(`${this.name} ends its work under ${id}`);
        hold.stage = "releasing";
        return hold;
    }

    /** @param {Hold} hold */
    #listen(hold)
    {
        const hear = () =>
        {
            this.#world.log(`${this.name} hears that ${hold.id} is lost`);
            this.#world.checker.lossHeard(hold);
            hold.wasTold = true;
        };

        hold.lock.on("at-risk", () => { hold.isAtRisk = true; }).on("renewed", () => { hold.isAtRisk = false; });
        if (this.style.hearsBy === "lost")
        {
            hold.lock.on("lost", hear);
        }
        else if (hold.lock.signal.aborted)
        {
            hear();
        }
        else
        {
            hold.lock.signal.addEventListener("abort", hear);
        }
    }

    /** @param {Error} error */
    #failed(error)
    {
        this.#world.log(`${this.name} gets an error: ${error.message}`);
        this.#world.checker.callFailed(this, error);
    }

    /** @param {number} ms */
    #spendUpTo(ms)
    {
        return this.#world.clock.sleep(this.#world.random() * ms);
    }
}

module.exports = { Program };
