/* in-turn.js - limits how many calls of this thread show, list or break locks through the addon at the same time. */
"use strict";

const { descriptorLimit } = require("../pool/descriptors.js");

/* A list or a break occupies a thread, so a program that breaks hundreds of locks must not make all calls at once. */
const THREADS_MAX = 2;

/* A show occupies a socket. Most of a store's 128 must stay free for heartbeats. Each store also keeps the sockets of its last
 * burst, so the descriptors must suffice for many tables and worker threads, and for the program. */
const SHOWS_MAX = 50;
const DESCRIPTORS_FOR_A_SHOW = 128;

/** Returns a function that runs an action as soon as fewer than atOnceMax() others are under way.
 * @param {() => number} atOnceMax @returns {<T>(action: () => T | Promise<T>) => Promise<T>} */
function turns(atOnceMax)
{
    let underWay = 0;
    const waiting = [];

    return async action =>
    {
        if (underWay >= atOnceMax())
        {
            await new Promise(resolve => waiting.push(resolve));
        }
        else
        {
            underWay++;
        }
        try
        {
            return await action();
        }
        finally
        {
            if (waiting.length > 0)
            {
                waiting.shift()(); /* The next waiting call starts in place of this one, so underWay stays the same. */
            }
            else
            {
                underWay--;
            }
        }
    };
}

const inTurn = turns(() => THREADS_MAX);
const showInTurn = turns(() => Math.min(SHOWS_MAX, Math.ceil(descriptorLimit() / DESCRIPTORS_FOR_A_SHOW)));

module.exports = { inTurn, showInTurn };
