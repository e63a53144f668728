/* lambda.js - a function that may be invoked again before it has ended; the client lives between invocations. */
"use strict";

const { promisify } = require("util");

const AWS = require("aws-sdk");
const { FailClosed } = require("dynamodb-lock-client");

const client = new FailClosed({
    dynamodb: new AWS.DynamoDB.DocumentClient(), lockTable: "locks", partitionKey: "id",
    acquirePeriodMs: 20, retryCount: 0
});
const acquireLock = promisify(client.acquireLock).bind(client);

exports.handler = async event =>
{
    let lock;

    try
    {
        lock = await acquireLock(event.order);
    }
    catch (error)
    {
        return { statusCode: error.code === "FailedToAcquireLock" ? 409 : 500 };
    }
    try
    {
        await new Promise(resolve => setTimeout(resolve, event.workMs));
        return { statusCode: 200 };
    }
    finally
    {
        await promisify(lock.release.bind(lock))();
    }
};

/* What Lambda does. */
(async () =>
{
    const first = exports.handler({ order: "order 1", workMs: 1500 });
    await new Promise(resolve => setTimeout(resolve, 700));
    const second = await exports.handler({ order: "order 1", workMs: 0 });
    console.log(second.statusCode, (await first).statusCode);
    console.log((await exports.handler({ order: "order 1", workMs: 0 })).statusCode);
})();
