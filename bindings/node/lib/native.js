/* native.js - loads the addon: once for each copy of this file. jest makes a copy for every test file,
 * and so does a second ddblock in node_modules; each has its own clients and events. */
"use strict";

const fs = require("fs");
const path = require("path");
const { isMainThread } = require("worker_threads");

const { setRetryable } = require("./errors.js");

/* Actions for the end of the process, of all copies in it: one listener, since Node warns of
 * more than ten. */
const AT_EXIT = Symbol.for("ddblock.atExit");

let addon;

/* The addon that was compiled here, or else the one that a release brings. This is a function because a bundle in the
 * form of an ES module has no __dirname. */
function addonFile()
{
    const compiled = path.join(__dirname, "..", "build", "ddblock.node");
    const prebuilt = path.join(__dirname, "..", "prebuilt", `linux-${process.arch}.node`);

    return !fs.existsSync(compiled) && fs.existsSync(prebuilt) ? prebuilt : compiled;
}

function atExit(callback)
{
    if (process[AT_EXIT] === undefined)
    {
        Object.defineProperty(process, AT_EXIT, { value: new Set() });
        process.on("exit", () => process[AT_EXIT].forEach(end => end()));
    }
    process[AT_EXIT].add(callback);
}

function unloadable(reason, cause)
{
    return Object.assign(new Error(`${reason}\n` +
        "Without the addon, \"dynamodb\" must be a client of the AWS SDK, and there is no lock file or memory store."
    ), { code: "ERR_DLOPEN_FAILED", reason, cause });
}

function load()
{
    const loaded = { exports: {} };

    if (process.platform !== "linux")
    {
        throw unloadable("ddblock's addon is for Linux only");
    }
    /* Bun would load it, and abort at the first of libuv's functions (https://github.com/oven-sh/bun/issues/18546). */
    if (process.versions.bun !== undefined)
    {
        throw unloadable("ddblock's addon needs Node.js: it uses libuv's event loop, which Bun does not have");
    }
    try
    {
        /* Not by require: that gives every copy the same addon, and bundlers would look into it. */
        process.dlopen(loaded, addonFile());
    }
    catch (error)
    {
        throw unloadable(
            `ddblock cannot load its addon: ${error.message}\n` +
            "- If npm did not run its install script: npm rebuild ddblock\n" +
            `- If it comes from a Lambda layer: use the layer for this architecture, ${process.arch}\n` +
            "- If the program is bundled: an addon cannot be part of a bundle. Leave ddblock out of it " +
            "(esbuild: --external:ddblock; webpack: externals: { ddblock: \"commonjs ddblock\" }) and " +
            "ship node_modules/ddblock beside it", error);
    }
    setRetryable(loaded.exports.retryableStatuses());
    loaded.exports.start((carrier, ...event) => carrier.take(...event));
    /* Held locks stay held in the table, as when the process dies, but no request to it is under way
     * while the process is being torn down. The addon notices the end of a worker by itself. */
    if (isMainThread)
    {
        atExit(loaded.exports.end);
    }
    return loaded.exports;
}

/* Loaded at the first use, so that unit tests with a mock run where no addon is. */
function loadAddon()
{
    return (addon ??= load());
}

module.exports = { loadAddon };
