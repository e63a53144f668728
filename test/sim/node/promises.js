/* promises.js - what the simulator expects of the program's own client. */
"use strict";

/* How long a heartbeat may hang before the end of the lease counts as a loss. */
const OVERDUE_MS = 1000;

const PROMISES = {
    tokensRise: "each acquisition raises the token by one, and nothing else changes it",
    startsHeld: "a lock is held when the program gets it",
    oneHolder: "held is false once there is a second holder",
    signalInTime: "the signal fires before there is a second holder",
    lostInTime: "lost comes before there is a second holder",
    lostAtLast: "lost comes at most a heartbeat period and a second after a second holder",
    toldOnce: "a loss is reported once, and not after the release has begun",
    staysLost: "a lock stays lost",
    noNeedlessLoss: "no lock is lost on a good network",
    keptToTheEnd: "with an SDK client, a lock that emits errors is not lost before its lease ends",
    lostAtTheEnd: "with an SDK client, lost comes at most a second after the lease ends",
    riskFirst: "with an SDK client, at-risk comes before the loss by a failing heartbeat",
    oneFaultIsHidden: "with an SDK client, one fault other than a throttled read fails no call without a hard timeout",
    marksStay: "with an SDK client, a write keeps a job's marks",
    notStranded: "a fail-closed lock is free in the end",
    ensureIsTrue: "after ensure, that much of the lease is left",
    successIsTrue: "a release or withLock succeeds only if there was no second holder",
    busyIsTrue: "a lock is busy only if another program has had it",
    onTime: "a call with a hard timeout has its result in time",
    onlyUndoes: "after a failed call, only releases are sent",
    lateLockFreed: "a lock that is acquired after its call has failed is released",
    noStrayError: "nothing throws but a call, and its error has a fitting code",
    callsEnd: "every wait and every release ends",
    noTimerLeft: "no timer is left when all programs have ended"
};

module.exports = { OVERDUE_MS, PROMISES };
