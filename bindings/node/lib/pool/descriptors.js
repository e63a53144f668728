/* descriptors.js - how many file descriptors the process may have, and how many are free. Node.js has no getrlimit, so
 * both come from proc(5). */
"use strict";

const fs = require("fs");

/* This is Linux's default, and Lambda's limit. */
const USUAL_LIMIT = 1024;

/** @type {number | undefined} */
let limit;

/** @returns {number} */
function descriptorLimit()
{
    try
    {
        return (limit ??= Number(/^Max open files +(\d+)/m.exec(fs.readFileSync("/proc/self/limits", "utf8"))?.[1] ?? USUAL_LIMIT));
    }
    catch
    {
        return USUAL_LIMIT;
    }
}

/** @returns {number} 0 if they cannot be counted, since counting needs a descriptor too. */
function freeDescriptors()
{
    try
    {
        return descriptorLimit() - fs.readdirSync("/proc/self/fd").length;
    }
    catch
    {
        return 0;
    }
}

module.exports = { descriptorLimit, freeDescriptors };
