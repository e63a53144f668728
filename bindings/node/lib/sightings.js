/* sightings.js - keeps what a store has seen of other holders while it is suspended. Without that, a client that tries a
 * lock now and then might never observe a dead holder for a whole lease, and so never take over. */
"use strict";

const { loadAddon } = require("./native.js");

/* The library remembers as many locks (src/engine/loop/sightings.c). */
const LOCKS_MAX = 16384;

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

class Sightings
{
    #missed = new Map(); /* the locks that an acquisition did not get, oldest first */
    #saved = [];

    /* Notes that an acquisition with these options has failed. It may also have observed the locks in next. */
    add(id, { limit = 1, next })
    {
        const key = JSON.stringify([id, limit]);

        this.#missed.delete(key);
        if (this.#missed.size >= LOCKS_MAX)
        {
            this.#missed.delete(this.#missed.keys().next().value);
        }
        this.#missed.set(key, { id, limit });
        for (let i = 0; i < next.length; i += 2)
        {
            this.add(next.slice(i, i + 2), { next: [] });
        }
    }

    save(store)
    {
        this.#saved = [...this.#missed.values()].flatMap(({ id, limit }) => slotsOf(id, limit))
            .map(id => [...id, loadAddon().exportSighting(store, ...id)]);
    }

    restore(store)
    {
        this.#saved.splice(0).forEach(sighting => loadAddon().importSighting(store, ...sighting));
    }
}

module.exports = { Sightings };
