/* worker.js - workers of a queue: messages of one group are handled in their order, by one worker at a time. */
"use strict";

const AWS = require("aws-sdk");
const { FailOpen } = require("dynamodb-lock-client");

const queue = [["red", 1], ["blue", 1], ["red", 2], ["blue", 2]];
const handled = { red: [], blue: [] };
const held = new Map(); /* by the lock's id */

const client = new FailOpen({
    dynamodb: new AWS.DynamoDB.DocumentClient(), lockTable: "sorted", partitionKey: "id", sortKey: "sort",
    leaseDurationMs: 1000, retryCount: 1000, trustLocalTime: true
});

function withGroup(group, work)
{
    return new Promise((resolve, reject) => client.acquireLock({ id: "queue", sort: group }, (error, lock) =>
    {
        if (error)
        {
            reject(error);
            return;
        }
        const id = lock._guid.toString("hex");
        held.set(id, group);
        work().then(() => lock.release(failure =>
        {
            held.delete(id);
            (failure ? reject : resolve)(failure);
        }), reject);
    }));
}

async function work()
{
    while (queue.length > 0)
    {
        const [group] = queue[0];
        await withGroup(group, async () =>
        {
            const next = queue.findIndex(([name]) => name === group);
            if (next >= 0)
            {
                handled[group].push(queue.splice(next, 1)[0][1]);
            }
        });
    }
}

Promise.all([work(), work()]).then(() => console.log(JSON.stringify(handled), held.size));
