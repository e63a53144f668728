#!/usr/bin/env node
/* command.js - runs a command while it holds a lock: node command.js deploy -- echo done */
"use strict";

const { spawn } = require("child_process");

const AWS = require("aws-sdk");
const { FailOpen } = require("dynamodb-lock-client");

const [name, , command, ...rest] = process.argv.slice(2).length > 0 ? process.argv.slice(2)
    : ["deploy", "--", process.execPath, "-e", "console.log('token', process.env.TOKEN); process.exitCode = 3"];

const client = FailOpen({
    dynamodb: new AWS.DynamoDB.DocumentClient(), lockTable: "locks", partitionKey: "id",
    leaseDurationMs: 10000, heartbeatPeriodMs: 1000
});

client.acquireLock(name, (error, lock) =>
{
    if (error)
    {
        console.error(JSON.stringify(error));
        process.exitCode = 75;
        return;
    }
    const child = spawn(command, rest, { stdio: "inherit", env: { ...process.env, TOKEN: lock.fencingToken } });
    lock.on("error", () => child.kill());
    child.on("exit", code => lock.release(() =>
    {
        console.log("ended with", code);
        process.exitCode = code;
    }));
});
