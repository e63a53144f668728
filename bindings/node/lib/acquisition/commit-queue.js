/* commit-queue.js - the commits of one lock that have not settled, and the rule that a job with such a commit is not done. */
"use strict";

const { commitError } = require("../base/errors.js");

const TOO_EARLY = {
    withLock: "the work of withLock has returned before its commit",
    releaseDone: "the run is not marked as done, because releaseDone came before the end of a commit"
};

class CommitQueue
{
    #pending = 0;
    #last = Promise.resolve();
    #answeredMs = 0;

    /* A commit is pending from its call until it settles, even if it is refused and never gets a turn. */
    enter()
    {
        this.#pending++;
    }

    leave()
    {
        this.#pending--;
    }

    get hasSeveral()
    {
        return this.#pending > 1;
    }

    /* The promise that the next commit waits for. */
    get last()
    {
        return this.#last;
    }

    /** @param {Promise<void>} outcome */
    append(outcome)
    {
        this.#last = outcome;
    }

    /* When a commit last got through, which means that it was applied or its condition failed. */
    get answeredMs()
    {
        return this.#answeredMs;
    }

    /** @param {number} nowMs */
    noteAnswer(nowMs)
    {
        this.#answeredMs = nowMs;
    }

    /** A release stops a pending commit, so the work is not done while there is one. Returns the error for that, or undefined.
     * @param {keyof TOO_EARLY} caller */
    whyNotDone(caller)
    {
        return this.#pending > 0 ? commitError("IN_DOUBT", `${TOO_EARLY[caller]}, which may not be applied: await the commit`) : undefined;
    }
}

module.exports = { CommitQueue };
