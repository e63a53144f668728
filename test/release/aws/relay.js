/* relay.js - stands in for the main emulator, and passes requests on to DynamoDB. It puts a prefix before each
 * table's name, and changes no other byte of a request's body. */
"use strict";

const { once } = require("events");
const http = require("http");
const { text } = require("stream/consumers");
const { answer } = require("../../support/faults");
const { CredentialsRefused } = require("./account");

/* These name their tables only in TableName or GlobalTableName. */
const OPERATIONS = ["GetItem", "PutItem", "UpdateItem", "DeleteItem", "Query", "Scan", "TransactWriteItems",
    "CreateTable", "DescribeTable", "DescribeGlobalTable", "DescribeTimeToLive", "UpdateTimeToLive"];

/* Others, such as provisioned capacity, could cost money without any request. */
const TABLE_SETTINGS = ["TableName", "AttributeDefinitions", "KeySchema", "GlobalSecondaryIndexes", "BillingMode", "Tags",
    "DeletionProtectionEnabled"];

function isAllowed(operation, body, prefix)
{
    const parameters = JSON.parse(body);
    const parts = operation === "TransactWriteItems" ? parameters.TransactItems.flatMap(Object.values) : [parameters];

    return OPERATIONS.includes(operation) && !body.includes("\n") && /* the signer reads lines */
        (operation !== "CreateTable" || Object.keys(parameters).every(name => TABLE_SETTINGS.includes(name))) &&
        parts.every(part => new RegExp(`^${prefix}[\\w.-]+$`).test(part.TableName ?? part.GlobalTableName));
}

function reply(status, json)
{
    return { status, headers: {}, body: Buffer.from(JSON.stringify(json)) };
}

/* Returns its endpoint, its count of requests, and a promise for each CreateTable. At a limit, or without valid
 * credentials, it aborts the controller "run", after which it passes nothing on. */
async function startRelay(account, prefix, limits, run)
{
    const relay = { requests: 0, creations: [] };

    async function pass(operation, original)
    {
        const body = original.replace(/"(Global)?TableName": ?"/g, `$&${prefix}`);

        if (operation === "ListTables") /* stalls.js only measures the round trip with it */
        {
            await pass("DescribeTable", '{"TableName":"none"}');
            return reply(200, { TableNames: [] });
        }
        if (operation === "CreateTable" && relay.creations.length >= limits.tables)
        {
            run.abort("the limit on tables");
        }
        if (relay.requests >= limits.requests)
        {
            run.abort("the limit on requests");
        }
        if (run.signal.aborted || !isAllowed(operation, body, prefix))
        {
            return reply(400, { __type: "AccessDeniedException", message: `the relay refuses this ${operation}` });
        }
        const sent = account.send(operation, body);

        relay.requests += Math.ceil(body.length / 1024); /* a large one counts for each KB, as on the bill */
        if (operation === "CreateTable")
        {
            relay.creations.push(sent);
        }
        const got = await sent;

        if (got.body.includes(prefix))
        {
            got.body = Buffer.from(String(got.body).replaceAll(prefix, ""));
            delete got.headers["x-amz-crc32"];
        }
        return got;
    }

    const server = http.createServer({ keepAliveTimeout: 0 }, async (request, response) =>
    {
        try
        {
            answer(response, await pass(request.headers["x-amz-target"].split(".").pop(), await text(request)));
        }
        catch (error)
        {
            if (!run.signal.aborted)
            {
                console.error(`relay: ${error.message}`);
            }
            if (error instanceof CredentialsRefused)
            {
                run.abort("expired or invalid credentials");
            }
            response.destroy();
        }
    });

    await once(server.listen(0, "127.0.0.1"), "listening");
    relay.endpoint = `http://127.0.0.1:${server.address().port}`;
    return relay;
}

module.exports = { startRelay };
