/* driver.js - takes locks with the Node.js package, for the scenarios. ../actor.js has the protocol. */
"use strict";

const readline = require("readline");
const { commit, FailClosed, FailOpen, fileStore } = require(process.env.DDBLOCK_NODE_PACKAGE);

const { env } = process;
const isFallback = process.argv[2] === "--fallback";
const WORK_FAILED = new Error("the work has failed");

/* { option: variable } becomes { option: value }, for the variables that are set. */
function given(variables, convert = text => (text === "forever" ? Infinity : Number(text)))
{
    return Object.fromEntries(Object.entries(variables)
        .filter(([, name]) => name in env).map(([option, name]) => [option, convert(env[name])]));
}

/* Returns a client of the SDK, and pretends to be on a system without the addon. */
function prepareFallback()
{
    const { DynamoDB } = require("../../../bindings/node/test/node_modules/@aws-sdk/client-dynamodb");

    Object.defineProperty(process, "platform", { value: "darwin" });
    return new DynamoDB({ endpoint: env.AWS_ENDPOINT_URL_DYNAMODB });
}

function openClient()
{
    const place = env.file ? { store: fileStore(env.file) } : { dynamodb: isFallback ? prepareFallback() : {}, lockTable: env.table };
    const config = { ...place, partitionKey: env.partition_key, owner: env.owner };

    return env.fail_closed
        ? new FailClosed({ ...config, acquirePeriodMs: 1000 })
        : new FailOpen({ ...config, ...given({ leaseDurationMs: "lease", heartbeatPeriodMs: "heartbeat", pollPeriodMs: "poll" }) });
}

async function tryCommit(locks, order)
{
    const [, timeoutMs, json] = /^commit (\d+) (.*)/.exec(order);

    try
    {
        await commit(locks, JSON.parse(json).TransactItems, { timeoutMs: Number(timeoutMs) });
        return "OK 0 - ";
    }
    catch (error)
    {
        const { status, retryable, code, message, CancellationReasons } = error;

        return `${status} ${Number(retryable)} ${code} ${CancellationReasons ? JSON.stringify({ CancellationReasons }) : message}`;
    }
}

/* Makes the commits that are ordered, and returns the first other order. */
async function lastOrder(locks)
{
    for await (const order of readline.createInterface({ input: process.stdin }))
    {
        if (!order.startsWith("commit"))
        {
            return order;
        }
        console.log(`committed ${await tryCommit(locks, order)}`);
    }
    return "exit";
}

/* Takes a lock, or an array of locks. */
async function work(locks)
{
    const [lock] = [locks].flat();

    lock.on("lost", () => console.log("lost"));
    console.log(`held ${lock.fencingToken ?? 0} ${lock.slot}`);
    const order = await lastOrder(locks);

    process.stdin.destroy();
    if (order === "fail")
    {
        throw WORK_FAILED;
    }
    if (order === "exit")
    {
        process.exit(0);
    }
}

async function hold(names)
{
    const client = openClient();
    const options = {
        ...given({ waitMs: "wait", hardTimeoutMs: "hard_timeout", oncePerMs: "once_per", limit: "limit" }),
        ...given({ exclusive: "exclusive", fair: "fair" }, Boolean)
    };

    if (names.length === 1)
    {
        await client.withLock(names[0], options, work);
        return;
    }
    const locks = await client.acquireLocks(names, options);

    await work(locks);
    await Promise.all(locks.map(lock => lock.release()));
}

/* A refusal has the npm package's fixed message. The error that caused it names the holder. Only with a hard timeout
 * can a warning follow that fixed message. */
function explanation(error)
{
    const cause = (error.originalError ?? error).message;

    return process.env.hard_timeout ? `${cause}: ${error.message}` : cause;
}

hold(process.argv.slice(isFallback ? 3 : 2)).catch(error => (error === WORK_FAILED ? undefined : error)).then(error =>
    console.log(error ? `end ${error.status} ${Number(error.retryable)} ${explanation(error)}` : "end OK 0 "));
