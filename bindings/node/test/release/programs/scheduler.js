/* scheduler.js - three machines start the same job every night; it runs on one of them. */
"use strict";

const AWS = require("aws-sdk");
const LockClient = require("dynamodb-lock-client");

const dynamodb = new AWS.DynamoDB.DocumentClient();
let refused = 0;
let othersAreRefused;
const job = new Promise(resolve => (othersAreRefused = resolve)); /* it takes longer than the others try */

function startOn(machine)
{
    const client = new LockClient.FailOpen({
        dynamodb,
        lockTable: "locks",
        partitionKey: "id",
        leaseDurationMs: 3000,
        heartbeatPeriodMs: 500,
        owner: machine,
        retryCount: 0
    });

    client.acquireLock("nightly-report", (error, lock) =>
    {
        if (error && error.code === "FailedToAcquireLock")
        {
            refused++;
            console.log("runs elsewhere");
            if (refused === 2)
            {
                othersAreRefused();
            }
            return;
        }
        if (error)
        {
            throw error;
        }
        lock.on("error", failure => console.error("heartbeat:", failure.message));
        job.then(() => lock.release(failure => console.log("report written", failure || "")));
    });
}

["a", "b", "c"].forEach(startOn);
