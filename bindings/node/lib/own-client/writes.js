/* writes.js - a client's acquisitions and releases that are still waiting for their replies. A lock can look busy only
 * because of such a write, and a call with a timeout must then wait for it, or report the outage. */
"use strict";

const { inspect, types } = require("util");

/** @typedef {import("../acquisition/implementation.js").Settings} Settings */

/* SDK 3 has no timeout by default, so a reply may never come. After this time, a write no longer explains a busy lock. */
const OVERDUE_MS = 5000;

/** A table's key has only one type, so the text need not show it.
 * @type {(key: unknown) => string} */
function textOf(key)
{
    if (types.isUint8Array(key))
    {
        return Buffer.from(key).toString("hex");
    }
    return typeof key === "object" ? inspect(key) : String(key);
}

/** @type {(config: Settings) => string} */
function nameOf({ partitionID, sortID })
{
    return JSON.stringify([textOf(partitionID), textOf(sortID)]);
}

/** Writes or watches, by the name of their lock. A client can have thousands of calls under way.
 * @template {{ name: string }} T */
class ByLock
{
    /** @type {Map<string, Set<T>>} */
    #sets = new Map();

    /** @param {string} name @returns {Set<T> | undefined} */
    of(name)
    {
        return this.#sets.get(name);
    }

    /** @param {T} member */
    add(member)
    {
        this.#sets.set(member.name, (this.of(member.name) ?? new Set()).add(member));
    }

    /** @param {T} member */
    delete(member)
    {
        const set = this.of(member.name);

        if (set?.delete(member) && set.size === 0)
        {
            this.#sets.delete(member.name);
        }
    }
}

/* An acquisition or a release. If an acquisition succeeds too late, this also covers the release that undoes it. */
class Write
{
    isRelease = false;
    isUndo = false; /* the program never got the lock */
    #writes;
    #sentMs = performance.now();
    #hasEnded = false;
    /** @type {(() => void)[]} */
    #listeners = [];
    /** @type {NodeJS.Timeout | undefined} runs only while there are listeners */
    #timer;

    /** @param {Writes} writes @param {Settings} config @param {(Buffer | undefined)[]} guids */
    constructor(writes, config, guids)
    {
        this.#writes = writes;
        this.name = nameOf(config);
        this.config = config;
        this.guids = guids;
    }

    /** @returns {boolean} */
    get hasEnded()
    {
        return this.#hasEnded;
    }

    /** @returns {boolean} */
    get isOverdue()
    {
        return !this.#hasEnded && performance.now() - this.#sentMs >= OVERDUE_MS;
    }

    /** The release is a new request, so it counts even if the one before it was overdue.
     * @param {boolean} isUndo */
    beginRelease(isUndo)
    {
        this.isRelease = true;
        this.isUndo = isUndo;
        if (this.isOverdue)
        {
            this.#writes.announce(this);
        }
        this.#sentMs = performance.now();
    }

    end()
    {
        this.#hasEnded = true;
        this.#writes.open.delete(this);
        this.#tellListeners();
    }

    #tellListeners()
    {
        clearTimeout(this.#timer);
        this.#timer = undefined;
        this.#listeners.splice(0).forEach(listener => listener());
    }

    /** Resolves when the write has ended or is overdue.
     * @returns {Promise<void>} */
    async whenOver()
    {
        if (!this.#hasEnded && !this.isOverdue)
        {
            await new Promise(resolve =>
            {
                this.#listeners.push(() => resolve(undefined));
                this.#timer ??= this.#timeReply();
            });
        }
    }

    #timeReply()
    {
        const sentMs = this.#sentMs;

        return setTimeout(() =>
        {
            if (this.#sentMs !== sentMs) /* Its release has begun. */
            {
                this.#timer = this.#timeReply();
                return;
            }
            this.#sentMs = -Infinity; /* A timer can be early, and a test may have stopped the clock. */
            this.#tellListeners();
        }, sentMs + OVERDUE_MS - performance.now());
    }

    /** @param {{ guid?: unknown }} item */
    hasWritten({ guid })
    {
        return ArrayBuffer.isView(guid) && this.guids.some(own => own?.equals(/** @type {Uint8Array} */ (guid)));
    }
}

/* The writes of a client. */
class Writes
{
    /** @type {ByLock<Write>} */
    open = new ByLock();
    /** @type {ByLock<Watch>} */
    watches = new ByLock();

    /** @param {Settings} config @param {(Buffer | undefined)[]} guids those that the item may have until the write has ended */
    begin(config, ...guids)
    {
        const write = new Write(this, config, guids);

        this.announce(write);
        return write;
    }

    /** @param {Write} write */
    announce(write)
    {
        this.open.add(write);
        this.watches.of(write.name)?.forEach(watch => watch.note(write));
    }
}

/* Finds out for one acquisition whether the other calls' writes could be why its lock looks busy. */
class Watch
{
    /** @type {Write[] | undefined} those writes, while the lock looks busy */
    #suspects;
    /** @type {Write[]} */
    #overlapping = [];
    #writes;
    #config;

    /** @param {Writes} writes @param {Settings} config */
    constructor(writes, config)
    {
        this.#writes = writes;
        this.#config = config;
        this.name = nameOf(config);
    }

    /* Call this before a request whose answer may show that the lock is busy. Writes that have ended cannot affect it. */
    restart()
    {
        this.#overlapping = [];
        this.#writes.open.of(this.name)?.forEach(write => (write.isOverdue ? this.#writes.open.delete(write) : this.note(write)));
        this.#writes.watches.add(this);
    }

    stop()
    {
        this.#writes.watches.delete(this);
    }

    /** @param {Write} write a write of the same lock */
    note(write)
    {
        if (write.config !== this.#config)
        {
            this.#overlapping.push(write);
        }
    }

    /** Without the item, any of the writes could be the reason.
     * @param {object} [item] */
    sawBusy(item)
    {
        this.#suspects = this.#overlapping.filter(write => !write.isOverdue && (item === undefined || write.hasWritten(item)));
    }

    sawFree()
    {
        this.#suspects = undefined;
    }

    /** @returns {boolean} */
    get looksBusy()
    {
        return this.#suspects !== undefined;
    }

    /** @returns {boolean} */
    get hasSuspects()
    {
        return Boolean(this.#suspects?.length);
    }

    /** True if the lock looks busy, but perhaps no call has ever got it.
     * @returns {boolean} */
    get blamesOwnWrite()
    {
        return this.#suspects?.some(write => !write.isOverdue && (write.isUndo || !write.hasEnded)) ?? false;
    }

    /** Waits for the writes that could be the reason. Resolves to true if one of them may have freed the lock.
     * @returns {Promise<boolean>} */
    async settle()
    {
        const suspects = this.#suspects ?? [];

        await Promise.all(suspects.map(write => write.whenOver()));
        return suspects.some(write => write.isRelease);
    }
}

module.exports = { Watch, Write, Writes, nameOf };
