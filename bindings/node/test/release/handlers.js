/* handlers.js PACKAGE SETTINGS - a service that makes a DocumentClient and a lock client for each request. It uses only
 * what dynamodb-lock-client has, unless the settings (JSON) ask for more. It prints the most descriptors and threads that
 * it had between requests, or its first error. */
"use strict";

const cluster = require("cluster");
const { randomUUID } = require("crypto");
const { once } = require("events");
const fs = require("fs");
const http = require("http");
const https = require("https");
const tls = require("tls");
const { promisify } = require("util");
const { Worker, isMainThread } = require("worker_threads");

const support = require("../support.js");

const { FailOpen } = require(process.argv[2]);
const { endpoint, agent, proxyPort, calls = 1, atOnce = 1, copies, closes, sharesSdk } = JSON.parse(process.argv[3]);

/* A stand-in for the packages that tunnel through a proxy. */
class HttpsProxyAgent extends https.Agent
{
    createConnection(options, callback)
    {
        http.request({ host: "127.0.0.1", port: proxyPort, method: "CONNECT", path: `${options.host}:${options.port}` })
            .on("connect", (reply, socket) => callback(null, tls.connect({ ...options, socket }))).end();
    }
}

function documentClient()
{
    const httpOptions = { agent: proxyPort ? new HttpsProxyAgent() : agent && new https.Agent(agent) };

    return new (support.sdk2().DynamoDB.DocumentClient)({ ...support.place(endpoint), httpOptions, maxRetries: 0 });
}

const shared = sharesSdk && documentClient();
const clients = []; /* Keeping them means that the garbage collector cannot help. */

/* Resolves to a function that ends the request. */
async function begin()
{
    const client = new FailOpen({ dynamodb: shared || documentClient(), lockTable: "locks", partitionKey: "id", leaseDurationMs: 120000 });
    const lock = await promisify(client.acquireLock).call(client, randomUUID());

    clients.push(client);
    return () => promisify(lock.release).call(lock).then(() => closes && client.close?.());
}

async function serve()
{
    const most = { fd: 0, task: 0 };

    for (let call = 0; call < calls; call += atOnce)
    {
        const ends = await Promise.all(Array.from({ length: atOnce }, begin));

        await Promise.all(ends.map(end => end()));
        Object.keys(most).forEach(what => (most[what] = Math.max(most[what], fs.readdirSync(`/proc/self/${what}`).length)));
    }
    console.log(`done, with at most ${most.fd} descriptors and ${most.task} threads`);
    cluster.worker?.disconnect();
}

async function startCopies()
{
    const start = () => (copies === "cluster" ? cluster.fork() : new Worker(__filename, { argv: process.argv.slice(2) }));

    process.exitCode = Number((await Promise.all([start(), start()].map(copy => once(copy, "exit")))).some(([code]) => code !== 0));
}

(copies && isMainThread && cluster.isPrimary ? startCopies() : serve()).catch(error =>
{
    console.log(error.message);
    process.exit(1);
});
