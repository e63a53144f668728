/* idle.js - bounds the descriptors and threads of objects that are not in use.
 *
 * A program may make a client for each request and drop it. The garbage collector knows nothing of descriptors, and
 * frees such clients too late. So only the most recently used objects stay open. The others are suspended, which means
 * that they close what they have, and open it again at their next use. */
"use strict";

class IdleList
{
    #sizeMax;
    #members = new Set(); /* weak references, oldest first, so that a member can still be collected */
    #references = new WeakMap();

    constructor(sizeMax)
    {
        this.#sizeMax = sizeMax;
    }

    get size()
    {
        return this.#members.size;
    }

    /** @returns {any[]} */
    members()
    {
        return [...this.#members].map(reference => reference.deref()).filter(Boolean);
    }

    /**
     * Returns how many members pass the test.
     * @param {(member: any) => boolean} test
     * @returns {number}
     */
    count(test)
    {
        return this.members().filter(test).length;
    }

    has(member)
    {
        return this.#members.has(this.#references.get(member));
    }

    /* Adds an object with a method suspend(), or makes it the newest member. */
    add(member)
    {
        if (!this.#references.has(member))
        {
            this.#references.set(member, new WeakRef(member));
        }
        this.delete(member);
        this.#members.add(this.#references.get(member));
        this.shrinkTo(this.#sizeMax);
    }

    delete(member)
    {
        this.#members.delete(this.#references.get(member));
    }

    /* Suspends and removes the oldest members. */
    shrinkTo(size)
    {
        while (this.#members.size > size)
        {
            const [oldest] = this.#members;

            this.#members.delete(oldest);
            oldest.deref()?.suspend();
        }
    }
}

module.exports = { IdleList };
