/* migrate.js - every instance of a service migrates the database when it starts; each migration runs once. */
"use strict";

const AWS = require("aws-sdk");
const LockClient = require("dynamodb-lock-client");

const MIGRATIONS = ["create users", "add index"];
const done = []; /* the table of the migrations that were applied */

class MigrationLock extends LockClient.FailClosed
{
    constructor()
    {
        super({
            dynamodb: new AWS.DynamoDB.DocumentClient(), lockTable: "locks", partitionKey: "id",
            acquirePeriodMs: 50, retryCount: 1000
        });
    }

    around(work)
    {
        return new Promise((resolve, reject) => this.acquireLock("migrations", async (error, lock) =>
        {
            if (error)
            {
                reject(error);
                return;
            }
            await work();
            lock.release(failure => (failure ? reject(failure) : resolve()));
        }));
    }
}

async function start()
{
    await new MigrationLock().around(async () =>
    {
        for (const migration of MIGRATIONS.filter(name => !done.includes(name)))
        {
            await new Promise(resolve => setTimeout(resolve, 50));
            done.push(migration);
            console.log(migration);
        }
    });
}

Promise.all([start(), start(), start()]).then(() => console.log("up to date"));
