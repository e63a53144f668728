/* stalls_test.js - which failures stalls.js plays again. The stalls are made up. */
"use strict";

const assert = require("assert");
const { test } = require("node:test");

const { assertPromise } = require("../../support/promise.js");
const { unhurried } = require("../../support/stalls.js");

/** Plays a test that fails only the first time, and returns what was noted.
 * @param {boolean} hasStalled @param {() => void} fail */
async function playFailingOnce(hasStalled, fail)
{
    const notes = [];
    let plays = 0;

    await unhurried({ since: () => hasStalled }, { name: "a row", diagnostic: note => notes.push(note) },
        () => plays++ === 0 && fail());
    return notes;
}

test("a failure is played again only after a stall, and is named", async () =>
{
    assert.match((await playFailingOnce(true, () => assert.fail("late"))).join(), /^REPEATED a row.*late$/);
    await assert.rejects(playFailingOnce(false, () => assert.fail("late")), { message: "late" });
});

test("a stall excuses neither a broken promise nor a sanitizer's report", async () =>
{
    await assert.rejects(playFailingOnce(true, () => assertPromise(false, "two have the lock")), /two have the lock/);
    await assert.rejects(playFailingOnce(true, () => assert.fail("==7==ERROR: AddressSanitizer: heap-use-after-free")), /heap-use/);
    await assert.rejects(playFailingOnce(true, () => assert.fail("a.c:2:9: runtime error: signed integer overflow")), /overflow/);
});
