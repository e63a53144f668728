/* troubled_table.js - a table whose replies troubleshooting_test.js can fake, and the programs that it runs on it. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const { once } = require("events");
const path = require("path");
const { setTimeout } = require("timers/promises");

const { Actor } = require("../../languages/actor");
const { makeCertificate } = require("../../support/certificate");
const { BUILD, DDBLOCK, RELEASE_BUILD, ROOT, start } = require("../../support/tool");
const { tap } = require("../../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;

const wordsOf = line => line.match(/'.*?'|\S+/g).map(word => word.replaceAll("'", ""));

const commitSays = async (words, env) => (await start(path.join(BUILD, "examples/docs_commit"), words, { env }).ended).output;

/* A new table behind a proxy. While "refusal" is set, the proxy answers with what that function returns, if anything. */
async function newTable(t, endpoint = ENDPOINT)
{
    const name = `trouble-${crypto.randomUUID()}`;
    const table = { name };
    const { env } = await tap(t, endpoint, async (_, parameters, send) => await table.refusal?.(parameters) ?? send(parameters));

    table.key = env.AWS_ACCESS_KEY_ID;
    table.start = (line, variables) =>
        start(DDBLOCK, wordsOf(line), { env: { ...env, DDBLOCK_TABLE: name, ...variables }, stdio: "pipe" });
    table.says = async (line, variables) => (await table.start(line, variables).ended).output;
    table.runs = async options => assert.match(await table.says(`run ${options} job -- echo ran`), /^ran$/m);
    /* Starts a job that runs until its standard input is closed. */
    table.hold = async (options, command = "cat") =>
    {
        const holder = table.start(`run ${options} job -- ${command}`);

        t.after(() => holder.kill());
        holder.stdin.write("started\n");
        await once(holder.stdout, "data");
        return holder;
    };
    table.crash = async options =>
    {
        const holder = await table.hold(options);

        holder.kill("SIGKILL");
        await holder.ended;
    };
    /* Starts a C program whose table stops working once it has the lock. */
    table.cutOffProgram = async options =>
    {
        const program = new Actor(t, "C", ["job"], { ...env, table: name, lease: 6000, ...options });

        await program.held();
        table.refusal = () => ({ status: 500, body: "{}" });
        return program;
    };
    table.python = async source => (await start(path.join(ROOT, "build/venv/test/bin/python"), ["-c", source, name],
        { env: { ...env, PYTHONPATH: path.join(RELEASE_BUILD, "bindings/python") } }).ended).output;
    table.commit = json => commitSays([name, json], env);
    /* Commits a valid Put, but with these changes. */
    table.put = changes =>
        table.commit(JSON.stringify({ TransactItems: [{ Put: { TableName: name, Item: { id: { S: "data" } }, ...changes } }] }));
    /* Commits that Put, and gives its attempts these replies. */
    table.putWithReplies = (...replies) =>
    {
        table.refusal = parameters => parameters.TransactItems && replies.shift();
        return table.put();
    };
    /* Repeats a command until its output matches. */
    table.saysSoon = async (line, pattern) =>
    {
        let output;

        while (!pattern.test(output = await table.says(line)))
        {
            await setTimeout(200, null, { signal: t.signal });
        }
        return output;
    };
    await table.says(`table create ${name}`);
    return table;
}

/* Returns the log of a job that ignores SIGTERM, and whose table stops working. */
async function outage(table)
{
    const holder = await table.hold("--lease 5s", "env --ignore-signal=TERM cat");

    table.refusal = () => ({ status: 500, body: "{}" });
    const { status, output } = await holder.ended;

    assert.strictEqual(status, 76);
    return output;
}

/* Starts a TLS front for the emulator, with a self-signed certificate. Returns its endpoint and that certificate's file. */
async function startPrivateFront(t)
{
    const caFile = makeCertificate().file;
    const keys = JSON.stringify({ test: { secret: "test" } });
    const front = start(process.execPath, [path.join(ROOT, "test/support/signature-front.js"), ENDPOINT, keys, caFile], { stdio: "pipe" });

    t.after(() => front.kill());
    return { endpoint: `https://127.0.0.1:${Number(await once(front.stdout, "data"))}`, caFile };
}

module.exports = { ENDPOINT, commitSays, newTable, outage, startPrivateFront };
