/* pending-call.js - a program's call to acquire a lock, until it has its result. */
"use strict";

const { errorOf } = require("../base/errors.js");

/** @typedef {import("./deadline.js").Deadline} Deadline */

class PendingCall
{
    /** @type {Function | undefined} */
    #callback;
    #signal;
    #aborted;
    #stopTimer;

    /** @param {Function} callback @param {{ signal?: AbortSignal, deadline?: Deadline }} limits
     * @param {() => void} aborted @param {(deadline: Deadline) => void} missed Is called if there is no result by the deadline. */
    constructor(callback, { signal, deadline }, aborted, missed)
    {
        this.deadline = deadline;
        this.#callback = callback;
        this.#signal = signal;
        this.#aborted = aborted;
        signal?.addEventListener("abort", aborted);
        this.#stopTimer = deadline?.whenPassed(() => missed(deadline));
    }

    /** @returns {boolean} */
    get isOpen()
    {
        return this.#callback !== undefined;
    }

    /** Ends the call without a result. Returns its callback, unless it had ended before. */
    drop()
    {
        const callback = this.#callback;

        this.#signal?.removeEventListener("abort", this.#aborted);
        this.#stopTimer?.();
        this.#callback = this.#stopTimer = undefined;
        return callback;
    }

    /** @param {object} lock */
    succeed(lock)
    {
        this.drop()?.(undefined, lock);
    }

    /** Returns what the program gets for an error. Without an error, the call was ended by its signal or by close().
     * @param {unknown} error */
    reasonFor(error)
    {
        return this.#signal?.aborted ? this.#signal.reason : error ?? errorOf("CANCELLED", "the client was closed");
    }

    /** @param {unknown} error */
    fail(error)
    {
        this.drop()?.(this.reasonFor(error));
    }
}

module.exports = { PendingCall };
