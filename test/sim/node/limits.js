/* limits.js - the only exemptions from the checker's promises. Each is a limit that the manual states. */
"use strict";

const { OVERDUE_MS, PROMISES } = require("./promises.js");

/** @typedef {import("./checker.js").Subject} Subject */

/* A timer of the virtual clock can miss its time by a rounding error. */
const UNANSWERED_MS = 5000 - 1;
const LATE_REPLY_MS = 10000 - 1;

/** @param {Subject} subject */
function exchangesOf({ program, id })
{
    return program.exchanges.filter(exchange => id === undefined || exchange.id === id);
}

/** Returns the last write that the program knows to have succeeded.
 * @param {Subject} subject */
function lastSuccess(subject)
{
    return exchangesOf(subject).findLast(({ kind, succeededMs }) => kind !== "read" && succeededMs !== undefined);
}

/** True if that write's reply came so late that the next heartbeat cannot become overdue within the lease.
 * @param {Subject} subject */
function hadLateReply(subject)
{
    const { leaseDurationMs, heartbeatPeriodMs } = subject.program.options;
    const { sentMs, succeededMs } = lastSuccess(subject);

    return succeededMs + heartbeatPeriodMs + OVERDUE_MS > sentMs + leaseDurationMs;
}

/** True if a request hangs that a call waits for. After "lost", the release must not wait for a heartbeat.
 * @param {Subject} subject */
function awaitsHangingRequest(subject)
{
    const hasEmittedLost = subject.wasTold && subject.program.style.hearsBy === "lost";

    return exchangesOf(subject).some(({ kind, fate }) => fate.startsWith("hanging") && (kind === "release" || !hasEmittedLost));
}

/** @type {{ name: string, promises: string[], applies: (subject: Subject) => boolean }[]} */
const LIMITS = [
    {
        name: "a write that has no reply after 5 s can make its lock seem busy",
        promises: [PROMISES.busyIsTrue],
        applies: subject => exchangesOf(subject).some(({ kind, sentMs, answeredMs = subject.nowMs }) =>
            kind !== "read" && answeredMs - sentMs >= UNANSWERED_MS)
    },
    {
        name: "after a late reply, acquireLock and acquireLocks can yield an expired lock",
        promises: [PROMISES.startsHeld],
        applies: hold => hold.program.style.call !== "withLock" && hadLateReply(hold)
    },
    {
        name: "after a late reply, lost waits until the next heartbeat fails or has hung for a second",
        promises: [PROMISES.lostInTime, PROMISES.lostAtTheEnd],
        applies: hadLateReply
    },
    {
        name: "a late heartbeat can revive a lock whose signal has fired",
        promises: [PROMISES.staysLost],
        applies: hold => hold.program.style.hearsBy === "signal" && exchangesOf(hold).some(({ fate }) => fate.startsWith("late"))
    },
    {
        name: "with an own object, a hanging request holds up a release, and a call in spite of waitMs and the abort signal",
        promises: [PROMISES.callsEnd],
        applies: subject => !subject.program.hasSdk && awaitsHangingRequest(subject)
    },
    {
        name: "if the program's own object repeats an acquisition that was applied, the lock seems busy",
        promises: [PROMISES.busyIsTrue],
        applies: subject => !subject.program.hasSdk && exchangesOf(subject).some(({ kind, fate, wasApplied }) =>
            kind === "acquisition" && fate === "repeated by the SDK" && wasApplied)
    },
    {
        name: "an SDK client gives up an attempt if another one is refused, or if it has no reply 10 s after the wait",
        promises: [PROMISES.lateLockFreed],
        applies: subject => subject.program.hasSdk && (exchangesOf(subject).filter(({ kind }) => kind === "acquisition").length > 1 ||
            exchangesOf(subject).some(({ sentMs, answeredMs }) => answeredMs - sentMs >= LATE_REPLY_MS))
    },
    {
        name: "if a proxy repeats an acquisition, and the call ends while it is throttled, a fail-closed lock stays held",
        promises: [PROMISES.notStranded],
        applies: subject => exchangesOf(subject).findLast(({ guid, fate }) => guid === subject.guid && fate !== "conflict").fate.endsWith("throttled")
    },
    {
        name: "a lock is not freed if its acquisition was applied but has failed, or if its release fails",
        promises: [PROMISES.busyIsTrue],
        applies: subject => exchangesOf(subject).some(({ kind, hasFailed, wasApplied }) =>
            hasFailed && (kind === "acquisition" ? wasApplied : kind === "release"))
    }
];

module.exports = { LIMITS };
