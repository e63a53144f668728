/* sightings.js - keeps what a store has seen of other holders after it is suspended or garbage-collected. Without that,
 * a client that tries a lock now and then might never observe a dead holder for a whole lease, and so never take over. */
"use strict";

const { loadAddon } = require("../native.js");

/* The library remembers as many locks (src/engine/loop/sightings.c). */
const LOCKS_MAX = 16384;

/* A store may be replaced after every garbage collection, and restoring a sighting takes several system calls on the
 * event loop. So only this many outlive a collection. */
const RECENT_LOCKS_MAX = 1024;

/* Returns the ids of a lock's slots. */
function slotsOf([partition, sort], limit)
{
    return Array.from({ length: Math.max(limit, 1) }, (_, i) =>
    {
        if (i === 0)
        {
            return [partition, sort];
        }
        const name = loadAddon().slotName(sort ?? partition, i + 1);
        return sort === undefined ? [name, undefined] : [partition, name];
    });
}

/* Returns the id and the exported sighting of each slot in which the store has seen something. */
function seenBy(store, id, limit)
{
    return slotsOf(id, limit).map(slot => [...slot, loadAddon().exportSighting(store, ...slot)])
        .filter(([, , text]) => text !== undefined);
}

class Sightings
{
    #missed = new Map(); /* the locks that an acquisition did not get, oldest first */

    /* Notes that an acquisition with these options has failed. It may also have observed the locks in next. The
     * sightings are copied at once, because a store is collected without notice. */
    add(store, id, { limit = 1, next })
    {
        const key = JSON.stringify([id, limit]);

        this.#missed.delete(key);
        if (this.#missed.size >= LOCKS_MAX)
        {
            this.#missed.delete(this.#missed.keys().next().value);
        }
        this.#missed.set(key, { id, limit, seen: seenBy(store, id, limit) });
        for (let i = 0; i < next.length; i += 2)
        {
            this.add(store, next.slice(i, i + 2), { next: [] });
        }
    }

    keepRecent()
    {
        this.#missed = new Map([...this.#missed].slice(-RECENT_LOCKS_MAX));
    }

    save(store)
    {
        this.#missed.forEach(lock => { lock.seen = seenBy(store, lock.id, lock.limit); });
    }

    restore(store)
    {
        this.#missed.forEach(({ seen }) => seen.forEach(sighting => loadAddon().importSighting(store, ...sighting)));
    }
}

module.exports = { Sightings };
