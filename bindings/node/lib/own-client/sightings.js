/* sightings.js - what a client has seen of other holders, so that several short calls can together watch a dead holder for
 * a whole lease (docs/protocol.md). Only the monotonic clock counts here, because a waiter must never take over early. */
"use strict";

const { createHash } = require("crypto");

const { nameOf } = require("./writes.js");

/* The library remembers as many locks (src/engine/loop/sightings.c). */
const LOCKS_MAX = 16384;

/** Every heartbeat changes this. It is a hash, because an item may be large.
 * @type {(item: any) => string} */
function versionOf({ guid, fencingToken, leaseDurationMs })
{
    return createHash("sha256").update(`${fencingToken} ${leaseDurationMs} `)
        .update(ArrayBuffer.isView(guid) ? /** @type {Uint8Array} */ (guid) : String(guid)).digest("base64");
}

class Sightings
{
    /** @type {Map<string, { version: string, sinceMs: number }>} by lock, with the least recently read one first */
    #seen = new Map();
    /** @type {WeakSet<object>} the config of each call that has read its lock */
    #readers = new WeakSet();

    /** Notes the item of a lock that was just read, and returns for how long the client has seen it unchanged. That counts
     * only at a call's first read. A later one follows a refused takeover, which must not be repeated without a pause if the
     * item only looks unchanged, as it may through a cache or a mock.
     * @param {import("../acquisition/implementation.js").Settings} config @param {any} [heldItem] is undefined if the lock is free
     * @returns {number} */
    note(config, heldItem)
    {
        const name = nameOf(config);
        const last = this.#seen.get(name);
        const isFirstRead = !this.#readers.has(config);

        this.#readers.add(config);
        this.#seen.delete(name);
        if (heldItem === undefined)
        {
            return 0;
        }
        const version = versionOf(heldItem);
        const nowMs = performance.now();
        const sinceMs = last?.version === version ? last.sinceMs : nowMs;

        if (this.#seen.set(name, { version, sinceMs }).size > LOCKS_MAX)
        {
            this.#seen.delete(String(this.#seen.keys().next().value));
        }
        return isFirstRead ? Math.floor(nowMs - sinceMs) : 0;
    }
}

module.exports = { Sightings };
