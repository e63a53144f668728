/* world.js - one run of the simulator: three programs contend for two locks of one kind, under faults drawn from a seed. */
"use strict";

const { Checker } = require("./checker.js");
const { Clock } = require("./clock.js");
const { loadPackage } = require("./package.js");
const { Program } = require("./program.js");
const { FATES, Table } = require("./table.js");

/* This is longer than the longest wait, work and release together. */
const DURATION_MS = 300000;

/* A world of fail-closed locks lasts this much longer, for their sweeps. */
const SWEEP_MS = 600000;

/* In some worlds, every request of one program meets a fault for a while. */
const OUTAGE_CHANCE = 0.4;
const OUTAGE_MS_MAX = 20000;

const FAIL_CLOSED_CHANCE = 0.15;

/* In some other worlds, a job holds a lock at first. */
const JOB_CHANCE = 0.2;
const JOB_LEASE_MS = 10000;

/* The other worlds have only one kind of fault, which then often strikes twice. */
const ALL_FAULTS_CHANCE = 0.2;

class World
{
    clock = new Clock();
    table = new Table(this);
    checker = new Checker(this);
    history = [];
    #state;

    /** @param {number} seed */
    constructor(seed)
    {
        const fates = Object.keys(FATES);

        this.seed = seed;
        this.#state = Math.imul(seed, 0x2545f491);
        this.faults = this.random() < ALL_FAULTS_CHANCE ? fates : [this.pick(fates)];
        this.faultChance = this.pick([0.1, 0.3]); /* for each request */
        this.failsClosed = this.random() < FAIL_CLOSED_CHANCE;
        this.programs = ["P", "Q", "R"].map(name => new Program(this, name));
        this.outage = this.random() < OUTAGE_CHANCE && !this.faults.includes("conflict")
            ? { program: this.programs[0], startMs: this.random() * OUTAGE_MS_MAX, ms: this.random() * OUTAGE_MS_MAX } : undefined;
    }

    /** Draws the fate of a request that the program sends now.
     * @param {object} program */
    fateOf(program)
    {
        const { outage, clock: { nowMs } } = this;
        const isCutOff = outage?.program === program && nowMs >= outage.startMs && nowMs < outage.startMs + outage.ms;

        return isCutOff || this.random() < this.faultChance ? this.pick(this.faults) : "no fault";
    }

    /* Like Math.random, but from the seed: it scrambles the bits of a counter. */
    random()
    {
        this.#state = (this.#state + 0x9e3779b9) | 0;
        const bits = [16, 13, 16].reduce((x, shift) => Math.imul(x ^ (x >>> shift), 0x85ebca6b), this.#state);

        return (bits >>> 0) / 2 ** 32;
    }

    /** @template T @param {T[]} choices @returns {T} */
    pick(choices)
    {
        return choices[Math.floor(this.random() * choices.length)];
    }

    /** @param {string} text */
    log(text)
    {
        this.history.push(`${Math.round(this.clock.nowMs)} ms: ${text}`);
    }

    /** @param {any} ddblock the package under test, which must use this world's clock */
    async run({ FailClosed, FailOpen })
    {
        if (!this.failsClosed && this.random() < JOB_CHANCE)
        {
            this.table.startJob("a", JOB_LEASE_MS);
        }
        this.programs.forEach(program => program.run(this.failsClosed ? FailClosed : FailOpen));
        try
        {
            await this.clock.pass(DURATION_MS + (this.failsClosed ? SWEEP_MS : 0), () => this.checker.timerFired());
            this.checker.worldEnded();
        }
        catch (error)
        {
            this.checker.crashed(error);
        }
    }
}

/** Runs the world of each seed, and yields it when it has ended.
 * @param {number} first @param {number} last @param {import("./package.js").Change} [mutant] */
async function* simulate(first, last, mutant)
{
    const host = {};
    const ddblock = loadPackage(host, mutant);

    for (let seed = first; seed <= last; seed++)
    {
        const world = new World(seed);

        host.clock = world.clock;
        host.random = () => world.random();
        await world.run(ddblock);
        yield world;
    }
}

module.exports = { simulate };
