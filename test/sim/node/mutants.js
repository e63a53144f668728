/* mutants.js - the planted bugs that the simulator must find, each by the promise that it breaks. */
"use strict";

const { PROMISES } = require("./promises.js");

/** The search for a rare bug begins at its "seed", which has found it before. That only saves time.
 * @type {(import("./package.js").Change & { name: string, breaks: string, seed?: number })[]} */
const MUTANTS = [
    {
        name: "a takeover keeps the token",
        breaks: PROMISES.tokensRise,
        file: "own-client/waiter.js",
        from: "? 1 : item.fencingToken + 1",
        to: "? 1 : item.fencingToken"
    },
    {
        name: "withLock works under an expired lock",
        seed: 60,
        breaks: PROMISES.startsHeld,
        file: "lock.js",
        from: "if (lock.remainingMs === 0)",
        to: "if (false)"
    },
    {
        name: "the lease counts from the reply",
        seed: 60,
        breaks: PROMISES.oneHolder,
        file: "own-client/own-client.js",
        from: "this.#leaseStart = sent;",
        to: "this.#leaseStart = new sent.constructor();"
    },
    {
        name: "a waiter takes over after half a lease",
        breaks: PROMISES.oneHolder,
        file: "own-client/item.js",
        from: "Math.max(0, lease - ",
        to: "Math.max(0, lease / 2 - "
    },
    {
        name: "a heartbeat keeps the guid",
        breaks: PROMISES.oneHolder,
        file: "own-client/own-client.js",
        from: "newGuid()",
        to: "this.guid"
    },
    {
        name: "the signal does not watch the lease",
        seed: 45,
        breaks: PROMISES.signalInTime,
        file: "acquisition/acquisition.js",
        from: "!this.impl.reportsExpiry",
        to: "false"
    },
    {
        name: "a hanging heartbeat goes unnoticed",
        seed: 93,
        breaks: PROMISES.lostInTime,
        file: "own-client/own-client.js",
        from: "this.#ticker.start();",
        to: ""
    },
    {
        name: "withheld heartbeats never end in a loss",
        breaks: PROMISES.lostAtLast,
        file: "own-client/own-client.js",
        from: "else if (this.remainingMs > 0)",
        to: "else if (true)"
    },
    {
        name: "a late refusal is a second loss",
        seed: 389,
        breaks: PROMISES.toldOnce,
        file: "own-client/own-client.js",
        from: "if (!this.isRenewing) /*",
        to: "if (!this.isRenewing && !error) /*"
    },
    {
        name: "heartbeats go on after a loss",
        breaks: PROMISES.staysLost,
        file: "acquisition/acquisition.js",
        from: "this.#state = \"lost\";",
        to: "this.impl.resume();"
    },
    {
        name: "a conflict is not repeated",
        breaks: PROMISES.noNeedlessLoss,
        file: "own-client/request.js",
        from: "return isConflict(error) || ",
        to: "return "
    },
    {
        name: "a failing heartbeat is repeated beyond the lease",
        seed: 58,
        breaks: PROMISES.lostAtTheEnd,
        file: "own-client/heartbeat.js",
        from: "lock.remainingMs < TICK_MS && ",
        to: "false && "
    },
    {
        name: "a failing heartbeat is not repeated",
        breaks: PROMISES.keptToTheEnd,
        file: "own-client/heartbeat.js",
        from: "() => Infinity",
        to: "() => 0"
    },
    {
        name: "a failing heartbeat gives no warning",
        seed: 58,
        breaks: PROMISES.riskFirst,
        file: "own-client/heartbeat.js",
        from: "config.leaseDurationMs / 3",
        to: "0"
    },
    {
        name: "a lost reply is not repeated",
        breaks: PROMISES.oneFaultIsHidden,
        file: "own-client/request.js",
        from: "(isUnanswered(error) || ",
        to: "("
    },
    {
        name: "a throttled write is not repeated",
        seed: 100,
        breaks: PROMISES.oneFaultIsHidden,
        file: "own-client/request.js",
        from: "this.#method !== \"get\"",
        to: "false"
    },
    {
        name: "a silent request is not repeated",
        breaks: PROMISES.oneFaultIsHidden,
        file: "own-client/request.js",
        from: "this.#isWanted && restMs() < 1",
        to: "false"
    },
    {
        name: "a write forgets a job's marks",
        breaks: PROMISES.marksStay,
        file: "own-client/waiter.js",
        from: "config[JOB] = before?.[JOB];",
        to: ""
    },
    {
        name: "a takeover writes the marks from before its wait",
        seed: 156,
        breaks: PROMISES.marksStay,
        file: "own-client/waiter.js",
        from: "{ ...now, guid: item.guid, fencingToken: item.fencingToken }",
        to: "{ ...item, leaseDurationMs: now.leaseDurationMs }"
    },
    {
        name: "a failed acquisition is not swept",
        breaks: PROMISES.notStranded,
        file: "own-client/sweep.js",
        from: "sweep(config, true);",
        to: ""
    },
    {
        name: "a late write after a release is not swept",
        breaks: PROMISES.notStranded,
        file: "own-client/own-client.js",
        from: "(hasFailed || this.#hasGhost)",
        to: "hasFailed"
    },
    {
        name: "a sweep ends before a late write",
        breaks: PROMISES.notStranded,
        file: "own-client/sweep.js",
        from: "(isFreed && !state.hasGhost)",
        to: "isFreed"
    },
    {
        name: "a sweep never ends",
        breaks: PROMISES.noTimerLeft,
        file: "own-client/sweep.js",
        from: "state.round === ROUNDS.at(-1)",
        to: "false"
    },
    {
        name: "ensure is content with any heartbeat",
        seed: 58,
        breaks: PROMISES.ensureIsTrue,
        file: "own-client/own-client.js",
        from: "isHeld && this.remainingMs < ms;",
        to: "tries === 0 && this.remainingMs < ms;"
    },
    {
        name: "a refused release counts as a success",
        seed: 74,
        breaks: PROMISES.successIsTrue,
        file: "own-client/own-client.js",
        from: "refusalOf(\"release\", error)",
        to: "undefined"
    },
    {
        name: "any failure counts as a refusal",
        breaks: PROMISES.busyIsTrue,
        file: "own-client/waiter.js",
        from: "if (!isRefused(error))",
        to: "if (false)"
    },
    {
        name: "an earlier call's unanswered write makes the lock busy",
        seed: 125,
        breaks: PROMISES.busyIsTrue,
        file: "own-client/writes.js",
        from: "write.isUndo || !write.hasEnded",
        to: "false"
    },
    {
        name: "a hard timeout waits for the reply",
        breaks: PROMISES.onTime,
        file: "acquisition/acquisition.js",
        from: "if (error !== undefined)",
        to: "if (false)"
    },
    {
        name: "acquireLocks waits for its releases beyond the hard timeout",
        seed: 47,
        breaks: PROMISES.onTime,
        file: "lock-all.js",
        from: "waitWithin(deadline, ",
        to: "waitWithin(undefined, "
    },
    {
        name: "each lock of a group gets the whole hard timeout",
        breaks: PROMISES.onTime,
        file: "lock-all.js",
        from: "{ next, deadline })\n",
        to: "{ next })\n"
    },
    {
        name: "a late read is followed by a write",
        breaks: PROMISES.onlyUndoes,
        file: "own-client/waiter.js",
        from: "!isHarmless(error)) || this.#isCancelled)",
        to: "!isHarmless(error)))"
    },
    {
        name: "a lock that comes too late is kept",
        seed: 47,
        breaks: PROMISES.lateLockFreed,
        file: "own-client/own-client.js",
        from: "this.#giveBack(this.#released, this.#released, write);",
        to: ""
    },
    {
        name: "a loss that was heard is an error too",
        breaks: PROMISES.noStrayError,
        file: "acquisition/acquisition.js",
        from: "this.#lock.listenerCount(\"error\") > 0",
        to: "true"
    },
    {
        name: "an aborted pause never calls back",
        breaks: PROMISES.callsEnd,
        file: "own-client/waiter.js",
        from: "this.#watch?.stop();\n        if (this.#isSending)",
        to: "this.#watch?.stop(); this.#isSending = true; this.#stopPause(); if (this.#isSending)"
    },
    {
        name: "the polling outlives the wait",
        breaks: PROMISES.noTimerLeft,
        file: "own-client/poll.js",
        from: "else if (!isStopped)",
        to: "if (true)"
    }
];

module.exports = { MUTANTS };
