/* progress.js - the judge's rules that work gets done, for the profiles whose faults allow that. */
"use strict";

const { clientOf } = require("./acquisitions");

/* How long a lock may be idle beyond what the protocol allows, since the machine does other things. */
const NOISE_MS = 2000;

/* How long a lock may be idle while these processes wait: a lease and a poll. The npm package needs
 * two leases, because a release that crosses a heartbeat changes nothing, and its waiters may sleep
 * for a lease before they see that. */
function idleLimit(client, lease_ms)
{
    const poll_ms = Math.min(Math.max(lease_ms / 40, 20), 5000); /* our default */

    return (client === "npm" ? 2 : 1) * lease_ms + poll_ms + NOISE_MS;
}

/* A lock that nobody holds is acquired soon by one of its waiters. */
function judgeIdleLock(lock, records, run, complain)
{
    const waiters = new Map();
    const holders = new Set();
    let freeSince = 0;

    for (const record of records.filter(each => each.lock === lock || each.kind === "phase"))
    {
        const { kind, at } = record;
        const key = `${record.who} ${record.number}`;
        const overdue = holders.size > 0 ? undefined : [...waiters.values()].find(wait =>
            at - Math.max(freeSince, wait.at) > idleLimit(clientOf(wait.who), run.lease_ms));

        if (overdue !== undefined)
        {
            complain("a free lock is acquired soon", at, `${lock}: idle for ` +
                `${(at - Math.max(freeSince, overdue.at)).toFixed(0)} ms while ${overdue.who} waited`);
            freeSince = at; /* so that it is reported once */
        }
        if (kind === "wait")
        {
            waiters.set(key, record);
        }
        else if (kind === "acquired")
        {
            waiters.delete(key);
            holders.add(key);
        }
        else if (kind === "failed")
        {
            waiters.delete(key);
        }
        else if (kind === "release")
        {
            holders.delete(key);
            freeSince = at;
        }
    }
}

/* Without faults, everybody gets a lock, keeps it and releases it. A lack of progress is excused for
 * three leases after the machine has stalled. lateNpm has the npm package's acquisitions that
 * outlasted their lease. */
function judgeWithoutFaults({ run, records, lateNpm, figures }, violate)
{
    const end = records.findIndex(({ kind, name }) => kind === "phase" && name === "end");
    const played = records.slice(0, end + 1);
    const stalls = records.filter(({ kind }) => kind === "stall");
    const complain = (rule, at, text) =>
    {
        if (stalls.some(stall => stall.at > at - 3 * run.lease_ms && stall.at < at + NOISE_MS))
        {
            figures.excused++;
            return;
        }
        violate(rule, at, text, { maybeSlow: true });
    };

    for (const { kind, at, who, lock, status } of played)
    {
        if (kind === "failed" || (kind === "released" && status !== "OK"))
        {
            complain("without faults, every call succeeds", at, `${lock}: ${who}, ${status}`);
        }
        if (kind === "ended")
        {
            violate("without faults, no process ends", at, who, { maybeSlow: true });
        }
    }
    for (const { lock, who, until } of lateNpm)
    {
        complain("without faults, the npm package keeps its lock", until, `${lock}: ${who}`);
    }
    run.locks.forEach(lock => judgeIdleLock(lock, played, run, complain));
}

/* Each scheduled time of the fleet has one success, and a start after it costs one request. */
function judgeSchedule(records, violate)
{
    const successes = records.filter(({ kind }) => kind === "succeeded");
    /* A success is rightly repeated if its server was too slow to record it. */
    const wasRecorded = ({ who }) => records.some(each => each.who === who && each.op === "release") &&
        records.some(each => each.who === who && each.kind === "ended" && each.code === 0);

    for (const { at, scheduled_s, late_requests } of records.filter(({ kind }) => kind === "scheduled"))
    {
        const time = new Date(scheduled_s * 1000).toISOString();
        const runs = successes.filter(({ scheduled }) => Date.parse(scheduled) / 1000 === scheduled_s);

        if (runs.length !== 1)
        {
            violate("each scheduled time has one success", at, `${time}: ${runs.length}`,
                { maybeSlow: !runs.slice(0, -1).some(wasRecorded) });
        }
        else if (late_requests !== 1)
        {
            violate("a start that is skipped makes one request", at, `${time}: ${late_requests}`,
                { maybeSlow: true });
        }
    }
}

module.exports = { judgeSchedule, judgeWithoutFaults };
