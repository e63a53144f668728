/* secret-watch.js - fails a test if a warning shows a secret. support.js loads this into every test of the package, so a
 * warning is checked by whichever test provokes it. */
"use strict";

const assert = require("assert");
const { inspect } = require("util");

/* All of the tests' keys have this secret. */
const SECRET_KEY = "made-up";

/* A guid is a secret, because it is enough to release the lock. A printed configuration contains one, and maybe AWS keys. */
const PRINTED_CONFIG = /\b(guid|lockTable|secretAccessKey|sessionToken)\W{0,2}: /;

/** Searches what console.log would print of an error or a warning.
 * @param {any} error @param {Buffer[]} [guids] */
function assertNoSecret(error, guids = [])
{
    const text = inspect(error, { depth: null, maxStringLength: null });
    const starts = guids.map(guid => guid.subarray(0, 12));
    const secrets = [SECRET_KEY, ...starts.flatMap(start => [start.toString("hex"), start.toString("base64"), inspect(start).slice(0, -1)])];

    assert(!secrets.some(secret => text.includes(secret)) && !PRINTED_CONFIG.test(text), `this shows a secret: ${text}`);
}

process.on("warning", warning => warning.name === "DdblockWarning" && assertNoSecret(warning));

module.exports = { SECRET_KEY, assertNoSecret };
