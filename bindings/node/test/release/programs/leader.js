/* leader.js - whoever has the lock leads; when a leader steps down, the next one follows with a higher term. */
"use strict";

const { EventEmitter, once } = require("events");

const AWS = require("aws-sdk");
const { FailOpen } = require("dynamodb-lock-client");

class Candidate extends EventEmitter
{
    constructor(name)
    {
        super();
        this.name = name;
        this.client = new FailOpen({
            dynamodb: new AWS.DynamoDB.DocumentClient(), lockTable: "locks", partitionKey: "id",
            leaseDurationMs: 2000, heartbeatPeriodMs: 400, retryCount: 100
        });
    }

    campaign()
    {
        this.client.acquireLock("leader", (error, lock) =>
        {
            if (error)
            {
                this.emit("error", error);
                return;
            }
            this.lock = lock;
            lock.once("error", () => this.emit("deposed"));
            this.emit("elected", lock.fencingToken);
        });
    }

    stepDown()
    {
        return new Promise((resolve, reject) =>
            this.lock.release(error => (error ? reject(error) : resolve())));
    }
}

(async () =>
{
    const [first, second] = ["first", "second"].map(name => new Candidate(name));

    first.campaign();
    console.log(`first leads in term ${(await once(first, "elected"))[0]}`);
    const next = once(second, "elected");
    second.campaign();
    await first.stepDown();
    console.log(`second leads in term ${(await next)[0]}`);
    await second.stepDown();
})();
