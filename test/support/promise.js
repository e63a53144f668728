/* promise.js - for checks that no slowness of the machine can make fail. Such a failure is never repeated. */
"use strict";

const assert = require("assert");

const BROKEN_PROMISE = "BROKEN PROMISE"; /* scripts/lib/run_tests.sh looks for it */

/** @param {boolean} isKept @param {string} otherwise what has happened if it is not */
function assertPromise(isKept, otherwise)
{
    assert.ok(isKept, `${BROKEN_PROMISE}: ${otherwise}`);
}

module.exports = { BROKEN_PROMISE, assertPromise };
