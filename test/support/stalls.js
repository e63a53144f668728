/* stalls.js - notices when the machine or an emulator on it stalls, so that a test that depends on
 * time can distinguish its own failures from the machine's. */
"use strict";

const http = require("http");
const { performance } = require("perf_hooks");

const { BROKEN_PROMISE } = require("./promise.js");

const PROVEN_FAULT = new RegExp(`${BROKEN_PROMISE}|Sanitizer:|: runtime error: `);
const PERIOD_MS = 100;
const LATE_MS = 500; /* usual are ten */
const TRIES_MAX = 3;

/* True if a DynamoDB answers there: ListTables with any signature, which no emulator checks. */
function answers(endpoint)
{
    return new Promise(resolve =>
    {
        const request = http.request(endpoint, {
            method: "POST",
            timeout: 5000,
            headers: {
                "Content-Type": "application/x-amz-json-1.0",
                "X-Amz-Target": "DynamoDB_20120810.ListTables",
                "X-Amz-Date": "20260101T000000Z",
                Authorization: "AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/" +
                    "dynamodb/aws4_request, SignedHeaders=host, Signature=0"
            }
        }, reply =>
        {
            reply.resume();
            reply.on("end", () => resolve(reply.statusCode === 200));
            reply.on("error", () => resolve(false));
        });
        request.on("timeout", () => request.destroy());
        request.on("error", () => resolve(false));
        request.end('{"Limit":1}');
    });
}

/* Sends small requests to the emulator all the time, until stop(). since(when) returns whether an
 * answer or a timer has been late since then (performance.now()). */
function watch(endpoint)
{
    let begun = performance.now();
    let last = -Infinity;
    let stopped = false;
    const late = () => performance.now() - begun > PERIOD_MS + LATE_MS;

    (async () =>
    {
        while (!stopped)
        {
            begun = performance.now();
            const failed = !await answers(endpoint);
            await new Promise(resolve => setTimeout(resolve, PERIOD_MS));
            if (failed || late())
            {
                last = performance.now();
            }
        }
    })();
    return {
        since: when => last >= when || late(),
        stop: () => { stopped = true; }
    };
}

/* Runs a test that needs a machine that does not stall. After a stall, a failure is played again,
 * unless it is a broken promise or a sanitizer's report. */
async function unhurried(stalls, t, play)
{
    for (let tries = 1; ; tries++)
    {
        const begun = performance.now();
        try
        {
            return await play();
        }
        catch (error)
        {
            if (tries === TRIES_MAX || !stalls.since(begun) || PROVEN_FAULT.test(error.message))
            {
                throw error;
            }
            t.diagnostic(`REPEATED ${t.name}, as the machine stood still: ${error.message}`);
        }
    }
}

module.exports = { answers, watch, unhurried };
