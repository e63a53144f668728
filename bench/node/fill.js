/* fill.js - fills the table "locks" of a local engine with released locks.
 *
 *     node bench/node/fill.js ENDPOINT FIRST LAST
 *
 * The locks are named lock-FIRST to lock-LAST. Region and credentials come from the environment. */
"use strict";

const crypto = require("crypto");
const path = require("path");

process.env.AWS_SDK_JS_SUPPRESS_MAINTENANCE_MODE_MESSAGE = "1";
process.env.AWS_NODEJS_CONNECTION_REUSE_ENABLED = "1";
const AWS = require(path.join(__dirname, "..", "..", "test", "npm", "node_modules", "aws-sdk"));

/* The most that one request takes (DynamoDB API Reference, "BatchWriteItem"). */
const BATCH = 25;

/** @param {number} number */
function putReleased(number)
{
    const Item = {
        id: { S: `lock-${number}` },
        guid: { B: crypto.randomBytes(64) },
        fencingToken: { N: "1" },
        leaseDurationMs: { N: "1" },
        owner: { S: "bench" }
    };

    return { PutRequest: { Item } };
}

/**
 * @param {string} endpoint
 * @param {number} first
 * @param {number} last
 */
async function fill(endpoint, first, last)
{
    const dynamodb = new AWS.DynamoDB({ endpoint, paramValidation: false });

    for (let next = first; next <= last; next += BATCH)
    {
        let locks = Array.from({ length: Math.min(BATCH, last - next + 1) }, (_, i) => putReleased(next + i));
        while (locks !== undefined)
        {
            locks = (await dynamodb.batchWriteItem({ RequestItems: { locks } }).promise()).UnprocessedItems.locks;
        }
    }
}

if (process.argv.length !== 5)
{
    console.error("usage: node fill.js ENDPOINT FIRST LAST");
    process.exit(64);
}
fill(process.argv[2], Number(process.argv[3]), Number(process.argv[4]));
