/* holder.js - takes the lock of holder.c with the npm package dynamodb-lock-client: node holder.js
 *
 * A line on standard input releases the lock. This program uses no code of ddblock. */
"use strict";

const { once } = require("events");
const { promisify } = require("util");
const { DocumentClient } = require("aws-sdk/clients/dynamodb");
const { FailOpen } = require("dynamodb-lock-client");

async function main()
{
    const client = new FailOpen({
        dynamodb: new DocumentClient({ endpoint: process.env.AWS_ENDPOINT_URL_DYNAMODB }),
        lockTable: "my-locks",
        partitionKey: "mylocks",
        heartbeatPeriodMs: 2000,
        leaseDurationMs: 6000,
        retryCount: 10
    });

    console.log("asks for the lock");
    const lock = await promisify(client.acquireLock).call(client, "report");

    console.log(`holds the lock with token ${lock.fencingToken}`);
    await once(process.stdin, "readable");
    process.stdin.destroy();
    await promisify(lock.release).call(lock);
    console.log("has released the lock");
}

main();
