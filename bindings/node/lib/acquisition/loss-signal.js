/* loss-signal.js - lock.signal, an AbortSignal that fires when the lock is lost. */
"use strict";

/* A timer does not count the time for which the machine is suspended, so the lease is looked at this often. */
const LOOK_MS = 1000;

class LossSignal
{
    /** @type {import("../base/errors.js").StatusError | undefined} a LockLost error, once the lock is lost */
    loss;
    #controller; /* created when the program first reads lock.signal */
    #leaseTimer;

    /** @returns {boolean} */
    get wasRead()
    {
        return this.#controller !== undefined;
    }

    /** @returns {AbortSignal} */
    get signal()
    {
        this.#controller ??= new AbortController();
        if (this.loss !== undefined)
        {
            this.#controller.abort(this.loss);
        }
        return this.#controller.signal;
    }

    /** Only the first loss counts.
     * @param {() => import("../base/errors.js").StatusError} makeLoss */
    fire(makeLoss)
    {
        this.loss ??= makeLoss();
        this.#controller?.abort(this.loss);
    }

    /** Calls expired when the lease ends. This timer is needed because own-client.js, like the npm package, may report
     * nothing while a heartbeat hangs.
     * @param {() => number} remainingMs Returns Infinity if there is no lease to watch any more.
     * @param {() => void} expired */
    timeLease(remainingMs, expired)
    {
        const ms = remainingMs();

        if (ms === 0)
        {
            expired();
        }
        else if (Number.isFinite(ms))
        {
            this.#leaseTimer = setTimeout(() => this.timeLease(remainingMs, expired), Math.min(ms, LOOK_MS));
            this.#leaseTimer.unref?.(); /* Fake timers may lack unref. */
        }
    }

    stopTimer()
    {
        clearTimeout(this.#leaseTimer);
    }
}

module.exports = { LossSignal };
