/* bad_day_test.js - runs each recipe beside a second copy, through each event. The work must never overlap, it must resume
 * without a person, and unfinished work must never look like success.
 *
 *     node test/support/emulators.js build/log node test/faults/recipes/bad_day_test.js [RECIPE…] [EVENT…]
 *
 * The names are those in recipes.js and events.js. Without names, one round has only the event "kill", and leaves out the
 * recipes that need another compiler. More rounds have everything. */
"use strict";

const assert = require("assert");
const { spawnSync } = require("child_process");
const fs = require("fs");
const os = require("os");
const path = require("path");
const test = require("node:test");

const { assertPromise } = require("../../support/promise");
const { ROUNDS } = require("../../support/sample");
const { install } = require("./build");
const { Day, ENDPOINT } = require("./day");
const { EVENTS } = require("./events");
const { RECIPES } = require("./recipes");

/* Days mostly wait for leases to end. */
const AT_ONCE = 16;

const IS_SAMPLE = ROUNDS === 1 && process.argv.length === 2;

/** @param {Day} day @param {string} event */
async function play(day, event)
{
    await day.tool("table create locks");
    const holder = await day.startCopy();

    await day.until("the first copy works", () => holder.noted("works") || holder.hasEnded);
    assert(!holder.hasEnded, "the first copy has ended before the event");
    const waiter = await day.startCopy();

    await day.until("the second copy waits", () => waiter.wasAnswered || waiter.hasEnded || waiter.output.includes("waiting"));
    const next = await EVENTS[event](day, holder, waiter);
    const lines = day.journal.length;

    /* A copy that should have stopped has time to show that it has not. */
    await day.until("the work goes on", () => day.journal.length >= lines + 4);
    day.touch("finish");
    await day.until("all copies end", () => day.copies.every(copy => copy.hasEnded));
    assert(next.noted("finishes") && next.hasSucceeded, `copy ${next.name} has not succeeded`);
    if (event === "term-waiting" && !day.recipe.isStartedAgain)
    {
        assert(day.copies.at(-1).hasSucceeded, "the waiter's replacement has not succeeded");
    }
    if (event.startsWith("outage"))
    {
        assert.strictEqual(holder.hasSucceeded, Boolean(day.recipe.campaigns),
            "after a loss, a leader must lead again, and any other recipe must fail");
    }
}

/** @param {Day} day @param {string} event */
function checkPromises(day, event)
{
    const { overlaps, campaigns, skipsIfDone } = day.recipe;
    const mayOverlap = overlaps?.some(({ events }) => events.test(event));

    day.readJournal();
    for (const copy of day.copies.filter(copy => copy.hasSucceeded && !copy.noted("finishes")))
    {
        const maySkip = skipsIfDone && day.copies.some(other => other.noted("finishes"));

        assertPromise((maySkip && !copy.noted("begins")) || (campaigns && copy.wasSignalled),
            `copy ${copy.name} has succeeded with its work unfinished`);
    }
    if (!mayOverlap)
    {
        const index = day.overlap();
        const message = `${day.journal[index]} after another copy has begun`;

        /* A copy that gets no CPU as its lease ends cannot stop in time. Any other overlap proves a fault. */
        assertPromise(index < 0 || (index >= day.earlyJournal.length && day.stalledBefore(index)), message);
        assert(index < 0, `${message}, but it had stalled`);
    }
    assert.doesNotMatch(day.describe(), /Sanitizer|runtime error:/);
}

/** @param {Day} day @param {string} event */
async function run(day, event)
{
    try
    {
        /* A broken promise is reported even if something else has failed first. */
        await play(day, event).finally(() => checkPromises(day, event));
    }
    catch (error)
    {
        assert.fail(`${error.message}\n${day.describe()}`);
    }
    finally
    {
        day.end();
    }
}

/** Returns the names that the command line has, or undefined if it has none. @param {object} table */
function chosen(table)
{
    const names = process.argv.slice(2).filter(name => name in table);

    return names.length > 0 ? names : undefined;
}

test("a bad day", { concurrency: AT_ONCE, skip: !ENDPOINT && "DDBLOCK_TEST_DYNAMODB_ENDPOINT is not set" }, async t =>
{
    const known = Object.keys({ ...RECIPES, ...EVENTS });
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), "recipes-"));
    const days = [];

    t.after(() => fs.rmSync(directory, { recursive: true, maxRetries: 3 }));
    assert(process.argv.slice(2).every(name => known.includes(name)), `the recipes and events are: ${known.join(" ")}`);
    for (const name of chosen(RECIPES) ?? Object.keys(RECIPES))
    {
        const recipe = RECIPES[name];
        const programs = path.join(directory, name);
        const isMissing = recipe.needs && spawnSync("sh", ["-c", `command -v ${recipe.needs}`]).status !== 0;
        const events = (chosen(EVENTS) ?? Object.keys(EVENTS))
            .filter(event => !IS_SAMPLE || (event === "kill" && !recipe.needs))
            .filter(event => !["break", "term-twice"].includes(event) || recipe.campaigns)
            .filter(event => event !== "restart-in-outage" || recipe.restartsInOutage)
            .filter(event => recipe.events?.includes(event) ?? !(recipe.usesFile && event.startsWith("outage")));
        let installed;

        for (const event of events)
        {
            days.push(t.test(`${name} ${event}`, { skip: isMissing && `${recipe.needs} is not installed` }, async () =>
            {
                await (installed ??= install(recipe.build(), programs));
                await run(new Day(recipe, programs), event);
            }));
        }
    }
    assert(days.length > 0, "these recipes do not have these events");
    await Promise.all(days);
});
