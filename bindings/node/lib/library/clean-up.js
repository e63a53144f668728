/* clean-up.js - keeps the process alive while the library undoes an acquisition that has missed its hard timeout. If the
 * process ended first, a late reply would leave the lock held. */
"use strict";

const { startTimer } = require("../base/real-time.js");
const { loadAddon } = require("../native.js");
const { checkSweeps } = require("../pool/connection.js");

/* The library has no event for the end of a clean-up, so we look for it this often. In an outage it can take minutes. */
const CHECK_MS = 100;
const WAIT_MS_MAX = 5000;

/* The clean-ups of one client. They share a timer, because in an outage every call may leave one. */
class CleanUp
{
    /** @type {Promise<void> | undefined} resolves when there is nothing left to wait for */
    ended;
    /** @type {Map<object, number>} the addon's stores, each with the time that is left for it */
    #leftMs = new Map();

    /** Call this when an acquisition with a hard timeout has failed.
     * @param {object} store */
    watch(store)
    {
        if (loadAddon().isSweeping(store))
        {
            this.#leftMs.set(store, WAIT_MS_MAX);
            this.ended ??= this.#poll();
        }
    }

    async #poll()
    {
        while (this.#leftMs.size > 0)
        {
            await new Promise(resolve => startTimer(() => resolve(undefined), CHECK_MS));
            this.#leftMs = new Map([...this.#leftMs].filter(([store, ms]) => ms > CHECK_MS && loadAddon().isSweeping(store))
                .map(([store, ms]) => [store, ms - CHECK_MS]));
        }
        checkSweeps();
        this.ended = undefined;
    }
}

module.exports = { CleanUp };
