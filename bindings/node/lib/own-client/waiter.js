/* waiter.js - acquires a lock through the program's own client, and waits for it if it is busy. own-client.js then holds
 * and releases it. */
"use strict";

const { inspect } = require("util");

const { TIMER_MS_MAX } = require("../async.js");
const { errorOf, refusalOf, warn, warnOnce } = require("../errors.js");
const { failsClosed } = require("../implementation.js");
const requests = require("../requests.js");
const { isInDoubt, isRefused } = require("./failures.js");
const { holderOf, looksDead, restOfLease } = require("./item.js");
const { POLL_MS_MAX, pollForRelease } = require("./poll.js");
const { sendRequest } = require("./request.js");

/* This is DDBLOCK_TAKE_OVER_WAIT_MS of the C library. */
const TAKE_OVER_WAIT_MS = 60000;

/** @typedef {object} Terms How long to wait. If waitMs is given, it limits the wait instead of retryCount.
 * @property {number} retryCount
 * @property {number} [acquirePeriodMs]
 * @property {number} [waitMs]
 * @property {number} [takeOverWaitMs] */

/** @typedef {object} Outcomes A waiter calls one of these.
 * @property {(sentMs: number) => void} acquired Gets the time of the write. It is called even after cancel().
 * @property {(error: unknown) => void} failed */

class Waiter
{
    #config;
    #outcomes;
    #acquirePeriodMs;
    #retries; /* the number of retries left */
    #waitMs;
    #endMs;   /* the end of the wait, on the clock of performance.now() */
    #pausedMs = 0; /* the sum of a fail-closed wait's pauses, which ends it even if a test fakes only the timers */
    #hadLastTry = false;
    #takeOverWaitMs;
    #holder;  /* the holder at the last read */
    #pause;   /* a timer before the next attempt */
    #endTimer; /* see #nextPeriodMs */
    #isOver = false; /* that timer has fired */
    #polls;   /* whether it looks for a release during a pause */
    #pollsWork = false; /* the latest poll that has ended was successful */
    #stopPolling;
    #isSending = false;
    #mayBeStuck = false; /* a failed request may have written this fail-closed lock */
    #isCancelled = false;

    /** The waiter writes the guid of config, and sets its fencingToken.
     * @param {import("../implementation.js").Settings} config @param {Terms} terms @param {Outcomes} outcomes */
    constructor(config, { retryCount, acquirePeriodMs = 0, waitMs, takeOverWaitMs = TAKE_OVER_WAIT_MS }, outcomes)
    {
        this.#config = config;
        this.#outcomes = outcomes;
        this.#acquirePeriodMs = acquirePeriodMs;
        this.#takeOverWaitMs = takeOverWaitMs;
        this.#polls = waitMs !== undefined && (!this.#failsClosed || acquirePeriodMs > POLL_MS_MAX);
        this.#retries = waitMs === undefined ? retryCount : Infinity;
        this.#waitMs = waitMs ?? Infinity;
        this.#endMs = performance.now() + this.#waitMs;
    }

    /** @returns {boolean} */
    get #failsClosed()
    {
        return failsClosed(this.#config);
    }

    /** @returns {number} */
    get #leftMs()
    {
        return this.#isOver ? 0 : Math.min(this.#endMs - performance.now(), this.#waitMs - this.#pausedMs);
    }

    /* The arguments are those of sendRequest. A conflict is not repeated after cancel(). */
    #send(call, done, limitMs = this.#config.leaseDurationMs)
    {
        this.#isSending = true;
        sendRequest(answered => call((error, data) =>
        {
            this.#mayBeStuck ||= this.#failsClosed && Boolean(error) && isInDoubt(error);
            answered(error, data);
        }), (error, data, sentMs) =>
        {
            this.#isSending = false;
            done(error, data, sentMs);
        }, { limitMs, isWanted: () => !this.#isCancelled, threw: () => { this.#isSending = false; } });
    }

    /* Tries to acquire the lock, and retries as long as retryCount or waitMs allows. */
    start()
    {
        if (this.#failsClosed)
        {
            this.#take();
            return;
        }
        this.#send(answered => this.#config.dynamodb.get(requests.look(this.#config), answered), (error, data) =>
        {
            const item = data?.Item;

            if (error || this.#isCancelled)
            {
                this.#fail(error);
                return;
            }
            this.#holder = item?.leaseDurationMs > requests.RELEASED_LEASE_MS ? holderOf(item) : undefined;
            this.#config.fencingToken = item === undefined ? 1 : item.fencingToken + 1;
            if (item === undefined)
            {
                this.#take();
                return;
            }
            this.#after(restOfLease(item, this.#config.trustLocalTime), () => this.#take(item),
                looksDead(item) ? this.#takeOverWaitMs : 0);
        });
    }

    /* Ends the wait. If a request is in flight, its callback does that. */
    cancel()
    {
        this.#isCancelled = true;
        if (!this.#isSending)
        {
            this.#fail();
        }
    }

    /* Schedules the function next in ms milliseconds. If that time is more than extraMs past the end of the wait, the
     * acquisition fails at that end instead. */
    #after(ms, next, extraMs = 0)
    {
        if (ms > requests.RELEASED_LEASE_MS && this.#leftMs + extraMs < ms)
        {
            this.#refuseAtEnd();
            return;
        }
        this.#wait(Math.min(ms, TIMER_MS_MAX), ms > TIMER_MS_MAX ? () => this.start() : next);
    }

    #refuseAtEnd()
    {
        if (this.#isOver)
        {
            this.#refuse();
            return;
        }
        this.#wait(Math.max(0, this.#leftMs), () => this.#refuse());
    }

    /* Calls next in ms milliseconds, unless a poll gets the lock first. Polling never brings that time forward. */
    #wait(ms, next)
    {
        if (this.#polls && ms > requests.RELEASED_LEASE_MS)
        {
            const dueMs = performance.now() + ms;

            this.#stopPolling = pollForRelease(this.#config, item =>
            {
                this.#stopPause();
                if (item !== undefined)
                {
                    this.#config.fencingToken = item.fencingToken + 1;
                }
                this.#take(item, () => this.#wait(Math.max(0, Math.ceil(dueMs - performance.now())), next));
            }, succeeded => { this.#pollsWork = succeeded; });
        }
        this.#pause = setTimeout(() =>
        {
            this.#pause = undefined;
            this.#pausedMs += this.#failsClosed ? ms : 0;
            this.#stopPause();
            next();
        }, ms);
    }

    #stopPause()
    {
        if (this.#pause !== undefined) /* See Ticker.stop for why it must not be undefined. */
        {
            clearTimeout(this.#pause);
        }
        this.#stopPolling?.();
        this.#pause = this.#stopPolling = undefined;
    }

    #stopTimers()
    {
        this.#stopPause();
        if (this.#endTimer !== undefined)
        {
            clearTimeout(this.#endTimer);
            this.#endTimer = undefined;
        }
    }

    /* If this attempt has interrupted a pause and another waiter is faster, waitOn continues that pause.
     * The last try of a fail-closed wait is an extra, so its failure leaves the lock busy, and it is not repeated after the
     * end of the wait. */
    #take(before, waitOn)
    {
        const config = this.#config;
        const isLastTry = this.#hadLastTry && waitOn === undefined;

        this.#send(answered => config.dynamodb.put(requests.acquire(config, config.guid, before), answered), (error, _, sentMs) =>
        {
            if (!error)
            {
                this.#stopTimers();
                this.#outcomes.acquired(sentMs);
            }
            else if (isLastTry && !isRefused(error) && !this.#isCancelled)
            {
                this.#refuseAtEnd();
            }
            else
            {
                this.#refused(error, waitOn);
            }
        }, isLastTry ? this.#leftMs : undefined);
    }

    #refused(error, waitOn)
    {
        if (!isRefused(error))
        {
            this.#fail(error);
        }
        else if (this.#isCancelled)
        {
            this.#fail();
        }
        else if (waitOn !== undefined && !this.#isOver)
        {
            waitOn();
        }
        else if (this.#retries-- <= 0 || this.#leftMs <= 0)
        {
            this.#refuse(error);
        }
        else if (this.#failsClosed)
        {
            this.#after(this.#nextPeriodMs(), () => (this.#hadLastTry && this.#pollsWork ? this.#refuseAtEnd() : this.#take()));
        }
        else
        {
            this.start();
        }
    }

    /** Returns the pause before the next attempt on a fail-closed lock. As in the library, a wait that would sleep until its
     * end tries once more, early enough for the reply to arrive in time. That write is skipped if polls work, since they
     * would find a free lock.
     *
     * The timer for the end starts now, because a test's fake timers may jump past the last try and the end at once.
     * @returns {number} */
    #nextPeriodMs()
    {
        const leftMs = this.#leftMs;

        if (this.#hadLastTry || leftMs > this.#acquirePeriodMs)
        {
            return this.#acquirePeriodMs;
        }
        this.#hadLastTry = true;
        if (leftMs >= 2 && leftMs <= TIMER_MS_MAX) /* With less, it could overtake the last try. */
        {
            this.#endTimer = setTimeout(() => this.#reachEnd(), leftMs);
        }
        return Math.floor(leftMs * 3 / 4);
    }

    #reachEnd()
    {
        this.#endTimer = undefined;
        this.#isOver = true;
        if (!this.#isSending)
        {
            this.#refuse();
        }
    }

    #refuse(cause)
    {
        this.#fail(Object.assign(refusalOf("acquire", cause), this.#holder && { holder: this.#holder }));
    }

    /* Unlike the library, this reports a lock that may be stuck in a warning. Programs for the npm package expect their own
     * client's error, unchanged. */
    #fail(error)
    {
        const config = this.#config;

        this.#stopTimers();
        if (this.#mayBeStuck)
        {
            warn(`a failed request may have acquired the fail-closed lock ${inspect(requests.keyOf(config))} ` +
                `in ${config.lockTable}. If it stays held by ${config.owner} while nothing uses it, free it with "ddblock break"`);
        }
        if (error && Number.isNaN(config.fencingToken))
        {
            warnOnce(`an item in ${config.lockTable} has no fencingToken, so it is a fail-closed lock or another program's ` +
                "item. If another lock client uses this table, give ddblock a table of its own");
        }
        this.#outcomes.failed(error ?? errorOf("CANCELLED", "the acquisition was given up"));
    }
}

module.exports = { Waiter };
