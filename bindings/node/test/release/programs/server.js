/* server.js - an Express server whose requests for one account come one after the other. */
"use strict";

const http = require("http");

const AWS = require("aws-sdk");
const express = require("express");
const DynamoDBLockClient = require("dynamodb-lock-client");

const accounts = { anna: 100 };
const locks = new DynamoDBLockClient.FailOpen({
    dynamodb: new AWS.DynamoDB.DocumentClient(), lockTable: "locks", partitionKey: "id",
    leaseDurationMs: 1000, heartbeatPeriodMs: 200, retryCount: 200, trustLocalTime: true
});

/* Holds the account's lock until the response is sent. */
function oneAtATime(request, response, next)
{
    locks.acquireLock(`account/${request.params.name}`, (error, lock) =>
    {
        if (error)
        {
            next(error);
            return;
        }
        response.on("finish", () => lock.release(failure => failure && console.error(failure)));
        next();
    });
}

const app = express();
app.post("/accounts/:name/withdraw/:amount", oneAtATime, (request, response) =>
{
    const { name, amount } = request.params;
    const balance = accounts[name]; /* read, … */

    setTimeout(() =>
    {
        accounts[name] = balance - amount; /* … and written later */
        response.json({ balance: accounts[name] });
    }, 50);
});

const server = app.listen(0, "127.0.0.1", async () =>
{
    const { port } = server.address();
    const withdraw = () => new Promise((resolve, reject) =>
        http.request({ port, host: "127.0.0.1", method: "POST", path: "/accounts/anna/withdraw/10", agent: false },
            response => response.resume().on("end", () => resolve(response.statusCode))).on("error", reject).end());

    console.log((await Promise.all([withdraw(), withdraw(), withdraw()])).join(" "));
    console.log("balance", accounts.anna);
    server.close();
});
