/* verifier.js - reads a fail-closed lock through the program's own client, to find out whether somebody has broken it. The
 * rules are those of src/core/verify.c. */
"use strict";

const { clearTimeout, setTimeout } = require("timers"); /* These stay real if a test fakes the global timers. */
const { isDeepStrictEqual } = require("util");
const { isUint8Array } = require("util").types;

const { soon } = require("../base/async.js");
const { errorOf, warnOnce } = require("../base/errors.js");
const { isForbidden } = require("./failures.js");
const { holderOf } = require("./item.js");
const { read } = require("./poll.js");

const REPLY_MS_MAX = 5000;

/* This is VERIFY_PERIOD_MS of the C library. */
const VERIFY_PERIOD_MS = 5000;

/* The delay after a failed read doubles from the first of these to the second. */
const BACKOFF_MS_FIRST = 10000;
const BACKOFF_MS_MAX = 60000;

/** @type {(a: unknown, b: unknown) => boolean} */
function isSameGuid(a, b)
{
    return isUint8Array(a) && isUint8Array(b) ? Buffer.compare(a, b) === 0 : isDeepStrictEqual(a, b);
}

/** @param {any} item is not the holder's own */
function lossOf(item)
{
    if (item === undefined)
    {
        return errorOf("LOST", "the item of the lock was deleted");
    }
    const holder = holderOf(item);

    return Object.assign(errorOf("LOST", `the lock was taken by ${holder.owner || "unknown"}`), { holder });
}

class Verifier
{
    #config;
    #lose;
    #resumeMs = -Infinity; /* no read is sent before this time, on the clock of performance.now() */
    #backoffMs = 0;
    /** @type {NodeJS.Timeout | undefined} */
    #nextRead;
    /** @type {Set<() => void>} ends each read that is under way, without its reply */
    #cancels = new Set();

    /** @param {import("../acquisition/implementation.js").Settings} config @param {(error: Error) => void} lose is called at most once */
    constructor(config, lose)
    {
        this.#config = config;
        this.#lose = lose;
    }

    /** Resolves once the lock was read, or at once if the read is left out. A read that fails changes nothing.
     * @returns {Promise<void>} */
    async verify()
    {
        if (performance.now() >= this.#resumeMs)
        {
            await new Promise(resolve => this.#read(() => resolve(undefined)));
        }
    }

    /* Reads the lock periodically until stop() is called. The timer does not keep the process alive. */
    watch()
    {
        if (this.#resumeMs < Infinity)
        {
            this.#nextRead = setTimeout(() => this.verify().then(() => this.watch()), VERIFY_PERIOD_MS);
            this.#nextRead.unref?.(); /* Fake timers may lack unref. */
        }
    }

    /* Ends the reads, also those that are under way, which would otherwise keep the process alive. */
    stop()
    {
        this.#resumeMs = Infinity;
        clearTimeout(this.#nextRead);
        this.#cancels.forEach(cancel => cancel());
    }

    /** @param {() => void} done */
    #read(done)
    {
        const reading = new AbortController();
        /** @type {NodeJS.Timeout | undefined} */
        let timer = undefined;
        const cancel = () =>
        {
            clearTimeout(timer);
            this.#cancels.delete(cancel);
            reading.abort();
            done();
        };
        /** @type {(error: any, reply?: any) => void} */
        const answered = (error, reply) =>
        {
            if (this.#cancels.has(cancel))
            {
                cancel();
                this.#saw(error, reply);
            }
        };

        timer = setTimeout(() => answered(new Error("no reply")), REPLY_MS_MAX);
        this.#cancels.add(cancel);
        try
        {
            read(this.#config, reading.signal, (error, reply) => soon(() => answered(error, reply)));
        }
        catch (error)
        {
            answered(error); /* The mock of a fail-closed client need not have a method get. */
        }
    }

    /** @param {any} error @param {{ Item?: any }} [reply] */
    #saw(error, reply)
    {
        if (error && isForbidden(error))
        {
            this.stop();
            warnOnce(`a holder will not notice if its fail-closed lock is broken, because it may not read the lock: ${error.message}`);
        }
        else if (error || !reply)
        {
            this.#backoffMs = Math.min(2 * this.#backoffMs || BACKOFF_MS_FIRST, BACKOFF_MS_MAX);
            this.#resumeMs = performance.now() + this.#backoffMs;
        }
        else if (isSameGuid(reply.Item?.guid, this.#config.guid))
        {
            this.#backoffMs = 0;
        }
        else
        {
            this.stop();
            this.#lose(lossOf(reply.Item ?? undefined));
        }
    }
}

module.exports = { Verifier };
