/* events.js - what can happen to a recipe. Each event begins with one copy at work, and a second one that waits or has
 * skipped. It returns the copy that is at work afterwards. */
"use strict";

const assert = require("assert");

const { sleep } = require("../../support/faults");

/** @typedef {import("./day").Day} Day */
/** @typedef {import("./day").Copy} Copy */

/** Waits until the work begins again, and returns the copy that does it. Only a recipe that relies on its next start
 * gets one.
 * @param {Day} day @param {Copy} holder @returns {Promise<Copy>} */
function resumption(day, holder)
{
    const from = day.journal.length;
    let nextStart = 0;

    return day.until("the work resumes", async () =>
    {
        const line = day.journal.slice(from).find(line => line.endsWith(" begins"));

        if (line === undefined && day.recipe.isStartedAgain && performance.now() > nextStart &&
            day.copies.every(copy => copy === holder || copy.hasEnded))
        {
            nextStart = performance.now() + day.leaseMs / 2;
            await day.startCopy();
        }
        return day.copies.find(copy => line === `${copy.name} begins`);
    });
}

/** @type {Record<string, (day: Day, holder: Copy, waiter: Copy) => Promise<Copy>>} */
const EVENTS = {
    /* The waiter takes over, and is killed too. That leaves only a new copy, which has seen nothing. */
    async kill(day, holder)
    {
        holder.kill("SIGKILL");
        const next = await resumption(day, holder);

        if (next !== day.copies[1])
        {
            return next;
        }
        next.kill("SIGKILL");
        await day.startCopy();
        return resumption(day, next);
    },

    /* Nobody reaches the table for longer than a lease. */
    async outage(day, holder, waiter)
    {
        holder.fault = waiter.fault = "reset";
        await sleep(day.leaseMs + 2000);
        holder.fault = waiter.fault = "none";
        return resumption(day, holder);
    },

    /* Only the holder's requests vanish. The waiter has seen its last heartbeat arrive, and takes over as early as it can. */
    async "outage-of-holder"(day, holder)
    {
        holder.wasAnswered = false;
        await day.until("the holder sends a heartbeat", () => holder.wasAnswered);
        holder.fault = "stall";
        const next = await resumption(day, holder);

        holder.fault = "none";
        return next;
    },

    /* The holder gives up its work, but then its release gets through. */
    async "outage-until-release"(day, holder)
    {
        holder.fault = "reset";
        holder.faultEndsAtRelease = true;
        const next = await resumption(day, holder);

        holder.fault = "none";
        return next;
    },

    async "term-holding"(day, holder)
    {
        holder.kill("SIGTERM");
        const next = await resumption(day, holder);

        await day.until("the holder ends", () => holder.hasEnded);
        assert(holder.hasReleased || day.recipe.diesOfSigterm || day.recipe.usesFile, "the lock was left to expire");
        return next;
    },

    /* Only for leaders. The second signal comes while the work is stopping. */
    async "term-twice"(day, holder)
    {
        holder.kill("SIGTERM");
        await sleep(250); /* Signals that are pending together count as one. */
        const next = await EVENTS["term-holding"](day, holder);

        assert(holder.noted("stops") && holder.hasSucceeded, "the second signal has cut the stop short");
        return next;
    },

    async "term-waiting"(day, holder, waiter)
    {
        waiter.kill("SIGTERM");
        await day.until("the waiter ends", () => waiter.hasEnded);
        await day.startCopy();
        return holder;
    },

    /* SIGTERM reaches a holder, a waiter and a copy whose first request is in doubt, while the table is silent. Their
     * successor starts before the outage is over. */
    async "restart-in-outage"(day, holder, waiter)
    {
        const newcomer = await day.startCopy("stall");

        await day.until("the third copy asks", () => newcomer.requests > 0);
        holder.fault = waiter.fault = "stall";
        day.copies.forEach(copy => copy.kill("SIGTERM"));
        const signalled = performance.now();

        await day.until("the copies end", () => day.copies.every(copy => copy.hasEnded));
        const tookMs = Math.round(performance.now() - signalled);

        console.log(`the copies ended ${tookMs} ms after SIGTERM`);
        assert(tookMs < 10000, "Docker would have killed a copy");
        const next = await day.startCopy("reset");

        await day.until("the successor outlasts the usual four tries", () => next.requests > 6 || next.hasEnded);
        await day.until("the successor warns", () => next.output.includes("ddblock: ") || next.hasEnded);
        assert(!next.hasEnded && !next.hasReleased, "the successor has given up");
        next.fault = "none";
        return resumption(day, holder);
    },

    /* Only for leaders, which get no warning of this loss. The waiter leaves first, because a break lets it overlap. */
    async break(day, holder, waiter)
    {
        waiter.kill("SIGTERM");
        await day.until("the waiter ends", () => waiter.hasEnded);
        await day.tool("break --yes --table locks leader");
        const next = await resumption(day, holder);

        assert.strictEqual((await day.tool("show --table locks --data leader")).trim(), holder.name);
        return next;
    },

    async failure(day, holder)
    {
        day.touch(`${holder.name}/fail`);
        const next = await resumption(day, holder);

        await day.until("the holder ends", () => holder.hasEnded);
        assert(holder.hasReleased || day.recipe.usesFile, "the lock was left to expire");
        return next;
    }
};

module.exports = { EVENTS };
