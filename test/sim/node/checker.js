/* checker.js - checks the promises against what the table and the programs see. */
"use strict";

const { LIMITS } = require("./limits.js");
const { OVERDUE_MS, PROMISES } = require("./promises.js");

/** @typedef {import("./program.js").Hold} Hold */
/** @typedef {import("./program.js").Program} Program */
/** @typedef {Partial<Hold> & { program: Program, nowMs?: number, guid?: Buffer }} Subject what a promise is about: a program,
 * or one of its locks */

const HARMLESS_FATES = ["no fault", "conflict"];

/* A loss can come this much before the end of the lease (lib/own-client/ticker.js). */
const TICK_MS = 50;

/* Any other error of a call comes from a request. */
const ANSWERS = ["FailedToAcquireLock", "FailedToReleaseLock", "LockLost", "HeartbeatWithheld"];

class Checker
{
    broken = new Set(); /* promises */
    limitsMet = new Set(); /* the names of the limits that have excused something */
    #acquisitions = []; /* the items that they wrote */
    #world;

    /** @param {import("./world.js").World} world */
    constructor(world)
    {
        this.#world = world;
    }

    /** @param {string} promise @param {boolean} isKept @param {Subject} [subject] */
    #check(promise, isKept, subject)
    {
        if (isKept || this.broken.has(promise))
        {
            return;
        }
        const limit = LIMITS.find(({ promises, applies }) => promises.includes(promise) && applies({ ...subject, nowMs: this.#world.clock.nowMs }));

        if (limit === undefined)
        {
            this.#world.log(`NOT KEPT${subject ? ` for ${subject.program.name}` : ""}: ${promise}`);
            this.broken.add(promise);
        }
        else
        {
            this.limitsMet.add(limit.name);
        }
    }

    /** @param {string} kind of the request @param {any} before @param {any} after */
    itemWritten(kind, before, after)
    {
        const step = after.fencingToken - (before?.fencingToken ?? 0);
        const program = this.#world.programs.find(({ name }) => name === after.owner);
        const isRepeat = program?.hasSdk && before?.guid === after.guid && step === 0;

        this.#check(PROMISES.tokensRise, this.#world.failsClosed || step === (kind === "acquisition" && !isRepeat ? 1 : 0));
        this.#check(PROMISES.marksStay, !program?.hasSdk || after.doneUnixMs === before?.doneUnixMs);
        if (kind === "acquisition")
        {
            this.#acquisitions.push(after);
        }
    }

    /** @param {Hold} hold */
    workStarted(hold)
    {
        this.#check(PROMISES.startsHeld, hold.lock.held, hold);
    }

    /** @param {Hold} hold @param {number} ms */
    ensured(hold, ms)
    {
        this.#check(PROMISES.ensureIsTrue, hold.lock.remainingMs >= ms, hold);
    }

    /** @param {Hold} hold */
    lossHeard(hold)
    {
        const { options, exchanges } = hold.program;
        const hasCause = options.maxHoldMs > 0 || exchanges.some(({ fate }) => !HARMLESS_FATES.includes(fate));

        this.#check(PROMISES.toldOnce, !hold.wasTold && hold.stage === "working", hold);
        this.#check(PROMISES.noNeedlessLoss, hasCause, hold);
        if (hold.program.hasSdk && options.errorOnHeartbeatFailure && options.maxHoldMs === 0 && hold.replacedMs === undefined)
        {
            const isInTime = hold.expiresMs >= this.#world.clock.nowMs - TICK_MS && hold.program.style.hearsBy === "lost";

            this.#check(PROMISES.keptToTheEnd, !(hold.expiresMs > this.#world.clock.nowMs + TICK_MS + 1), hold);
            this.#check(PROMISES.riskFirst, hold.isAtRisk || !isInTime, hold);
        }
    }

    /** @param {Hold} hold */
    released(hold)
    {
        this.#check(PROMISES.successIsTrue, hold.replacedMs === undefined, hold);
    }

    /** @param {Program} program @param {any} error */
    callFailed(program, { code, status, id })
    {
        this.#check(PROMISES.noStrayError, code !== undefined && status !== "INVALID", { program });
        if (program.hasSdk && !program.hasHardTimeout && typeof code === "string" && !ANSWERS.includes(code))
        {
            const faulty = program.exchanges.filter(({ fate }) => fate !== "no fault");

            this.#check(PROMISES.oneFaultIsHidden, faulty.length > 1 || (faulty[0].kind === "read" && faulty[0].fate.endsWith("throttled")), { program });
        }
        if (code === "FailedToAcquireLock")
        {
            const hadOther = this.#acquisitions.some(item => item.id === id && item.owner !== program.name);

            this.#check(PROMISES.busyIsTrue, hadOther, { program, id });
        }
    }

    /** No timer is shorter than a millisecond.
     * @param {Program} program */
    checkTime(program)
    {
        this.#check(PROMISES.onTime, this.#world.clock.nowMs <= program.dueMs + 1, { program });
    }

    /** @param {Program} program */
    #checkCleanUp(program)
    {
        const { exchanges, failedMs } = program;
        const allowed = this.#world.failsClosed ? ["release", "read"] : ["release"]; /* A read confirms a repeated delete. */

        this.#check(PROMISES.onlyUndoes, exchanges.every(({ kind, sentMs }) => allowed.includes(kind) || sentMs <= failedMs), { program });
        for (const { id, succeededMs } of exchanges.filter(each => each.kind === "acquisition" && each.succeededMs > failedMs))
        {
            const isFreed = exchanges.some(each => each.kind === "release" && each.id === id && each.sentMs === succeededMs);

            this.#check(PROMISES.lateLockFreed, isFreed, { program, id });
        }
    }

    /** @param {Error} error one that would have ended the process */
    crashed(error)
    {
        this.#world.log(error.stack);
        this.#check(PROMISES.noStrayError, false);
    }

    timerFired()
    {
        for (const { holds } of this.#world.programs)
        {
            holds.filter(hold => hold.stage === "working").forEach(hold => this.#checkHold(hold));
        }
    }

    /** @param {Hold} hold */
    #checkHold(hold)
    {
        const { clock, table } = this.#world;
        const { name, options, style } = hold.program;

        this.#check(PROMISES.staysLost, !hold.wasTold || !hold.lock.held, hold);
        hold.expiresMs = hold.lock.held ? clock.nowMs + hold.lock.remainingMs : hold.expiresMs;
        if (hold.program.hasSdk && style.hearsBy === "lost")
        {
            this.#check(PROMISES.lostAtTheEnd, hold.wasTold || !(clock.nowMs > hold.expiresMs + OVERDUE_MS + TICK_MS), hold);
        }
        if (table.items.get(hold.id)?.owner === name)
        {
            return;
        }
        hold.replacedMs ??= clock.nowMs;
        this.#check(PROMISES.oneHolder, !hold.lock.held, hold);
        if (style.hearsBy === "signal")
        {
            this.#check(PROMISES.signalInTime, hold.wasTold, hold);
            return;
        }
        const lateMs = Math.floor(clock.nowMs - hold.replacedMs);

        this.#check(PROMISES.lostInTime, hold.wasTold, hold);
        this.#check(PROMISES.lostAtLast, hold.wasTold || lateMs <= options.heartbeatPeriodMs + OVERDUE_MS, hold);
    }

    worldEnded()
    {
        const stuck = this.#world.programs.filter(program => !program.hasEnded);

        for (const program of this.#world.programs)
        {
            this.checkTime(program);
            this.#checkCleanUp(program);
        }
        for (const program of stuck)
        {
            this.#check(PROMISES.callsEnd, false, program.holds.find(hold => hold.stage !== "ended") ?? { program });
        }
        for (const { id, owner, guid } of this.#world.failsClosed ? this.#world.table.items.values() : [])
        {
            this.#check(PROMISES.notStranded, false, { program: this.#world.programs.find(({ name }) => name === owner), id, guid });
        }
        this.#check(PROMISES.noTimerLeft, stuck.length > 0 || !this.#world.clock.hasTimers);
    }
}

module.exports = { Checker };
