/* world.js - one run of the simulator: three programs contend for two locks, under faults drawn from a seed. */
"use strict";

const { Checker } = require("./checker.js");
const { Clock } = require("./clock.js");
const { loadPackage } = require("./package.js");
const { Program } = require("./program.js");
const { FATES, Table } = require("./table.js");

/* This is longer than the longest wait, work and release together. */
const DURATION_MS = 300000;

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
        this.programs = ["P", "Q", "R"].map(name => new Program(this, name));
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

    /** @param {any} FailOpen the class under test, which must use this world's clock */
    async run(FailOpen)
    {
        this.programs.forEach(program => program.run(FailOpen));
        try
        {
            await this.clock.pass(DURATION_MS, () => this.checker.timerFired());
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
    const { FailOpen } = loadPackage(host, mutant);

    for (let seed = first; seed <= last; seed++)
    {
        const world = new World(seed);

        host.clock = world.clock;
        host.random = () => world.random();
        await world.run(FailOpen);
        yield world;
    }
}

module.exports = { simulate };
