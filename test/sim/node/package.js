/* package.js - loads a private copy of the package for Node.js from its sources, on virtual time. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const path = require("path");
const vm = require("vm");

const { ROOT } = require("../../support/tool.js");

const LIB = path.join(ROOT, "bindings", "node", "lib");
const START_UNIX_MS = Date.UTC(2030, 0);

/** @typedef {object} Host
 * @property {import("./clock.js").Clock} clock
 * @property {() => number} random
 * @property {number} [wallAheadMs] how far the wall clock has jumped
 * @property {string[]} [warnings] gets those of the package
 * @property {boolean} [isStopped] both clocks are frozen, although timers fire */
/** @typedef {{ file: string, from: string, to: string }} Change replaces a text that occurs once in a file of lib/ */

/** Returns what the package sees instead of Node's globals.
 * @param {Host} host */
function globalsOf(host)
{
    const now = () => (host.isStopped ? 0 : host.clock.nowMs);

    return {
        setTimeout: (run, ms) => host.clock.setTimeout(run, ms),
        clearTimeout: timer => host.clock.clearTimeout(timer),
        performance: { now },
        Date: { now: () => START_UNIX_MS + Math.ceil(now()) + (host.wallAheadMs ?? 0) },
        Math: Object.create(Math, { random: { value: () => host.random() } }),
        process: Object.create(process, {
            emitWarning: { value: text => host.warnings?.push(text) },
            on: { value: () => {} }, /* A simulated program never exits. */
            platform: { value: "darwin" } /* It loads no addon. */
        })
    };
}

/** Returns what the package sees instead of lib/base/real-time.js.
 * @param {Host} host */
function realTimeOf(host)
{
    return {
        nextEvent: () => Promise.resolve(),
        startTimer(run, ms)
        {
            const timer = host.clock.setTimeout(run, ms);

            return () => host.clock.clearTimeout(timer);
        }
    };
}

/** @param {string} file its path in lib/ @param {Change} [change] */
function sourceOf(file, change)
{
    const source = fs.readFileSync(path.join(LIB, file), "utf8");

    if (change?.file !== file)
    {
        return source;
    }
    const parts = source.split(change.from);

    assert.strictEqual(parts.length, 2, `${change.file} must contain this exactly once: ${change.from}`);
    return parts.join(change.to);
}

/** Returns the package's exports. It reads the host's members at each use, so they may be replaced.
 * @param {Host} host @param {Change} [change] */
function loadPackage(host, change)
{
    const globals = globalsOf(host);
    const modules = new Map([[path.join(LIB, "base/real-time.js"), { exports: realTimeOf(host) }]]);

    function load(directory, name)
    {
        if (name === "timers" || name === "perf_hooks")
        {
            return globals;
        }
        if (!name.startsWith("."))
        {
            return require(name);
        }
        const file = path.join(directory, name);

        if (file.endsWith(".json"))
        {
            return require(file);
        }
        if (!modules.has(file))
        {
            const __dirname = path.dirname(file);
            const scope = { ...globals, __dirname, module: { exports: {} }, require: other => load(__dirname, other) };
            /* In a function of its own, a module may declare a name that the scope has too. */
            const body = `(() => {${sourceOf(path.relative(LIB, file), change)}})();`;

            modules.set(file, scope.module);
            vm.compileFunction(body, Object.keys(scope), { filename: file })(...Object.values(scope));
        }
        return modules.get(file).exports;
    }

    return load(LIB, "./index.js");
}

module.exports = { START_UNIX_MS, loadPackage };
