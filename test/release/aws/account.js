/* account.js - requests to the caller's own DynamoDB, and the removal of a run's tables. */
"use strict";

const { spawn } = require("child_process");
const { once } = require("events");
const fs = require("fs");
const http = require("http");
const https = require("https");
const readline = require("readline");
const { buffer } = require("stream/consumers");
const { setTimeout: sleep } = require("timers/promises");
const tls = require("tls");

const REQUEST_MS_MAX = 20000; /* no test waits that long for a reply */
const DELETION_MS_MAX = 300000; /* a second for each table that a run may create */

/* The errors that src/store/dynamodb/fault.c blames on the credentials. */
const REFUSAL = /"__type": ?"[^"]*(ExpiredToken|UnrecognizedClient|InvalidClientTokenId)/;

/* The pause before each repetition of a refused request. Together they outlast the time that the signer lets pass
 * before it asks its source again (src/aws/credentials/refresh.c). */
const PAUSES_MS = [0, 1000, 2000, 3000, 4000];

class CredentialsRefused extends Error {}

/* Whether a configured endpoint is DynamoDB's own. That of a VPC is always configured (DynamoDB's Developer Guide,
 * "AWS PrivateLink for DynamoDB"). The domains are those of src/wire/arn.c. */
function isAwsEndpoint(url, region)
{
    const { protocol, hostname } = new URL(url);
    const [service, ...domain] = hostname.split(`.${region}.`);

    return protocol === "https:" && domain.length === 1 &&
        /^(vpce-[\w-]+\.)?(dynamodb(-fips)?|\d{12}\.ddb)$/.test(service) &&
        /^(vpce\.)?(amazonaws\.com|api\.aws|(amazonaws|api\.amazonwebservices)\.(com\.cn|eu))$/.test(domain[0]);
}

class Account
{
    /* The signer keeps the terminal, where a credential_process may ask for a code. It ends with its input. */
    constructor(program)
    {
        this.refusals = 0;
        this.signer = spawn(program, { stdio: ["pipe", "pipe", "inherit"] });
        this.signer.stdin.on("error", () => {});
        this.lines = readline.createInterface(this.signer.stdout)[Symbol.asyncIterator]();
    }

    /* Repeats a request only if its credentials were refused, since it then had no effect. Any other repetition would
     * be a fault that no test has asked for. */
    async send(operation, body)
    {
        for (let repetitions = 0; ; repetitions++)
        {
            const reply = await this.sendOnce(operation, body);

            if (reply.status === 200 || !REFUSAL.test(reply.body))
            {
                return reply;
            }
            this.refusals++;
            if (repetitions === PAUSES_MS.length)
            {
                throw new CredentialsRefused(`the credentials are refused, and their source has no valid ones: ${reply.body}`);
            }
            await sleep(PAUSES_MS[repetitions]);
            this.signer.stdin.write("refused\n");
        }
    }

    async sendOnce(operation, body)
    {
        this.signer.stdin.write(`${operation} ${body}\n`);
        const line = (await this.lines.next()).value ?? "the signer has ended";

        if (!line.startsWith("\t"))
        {
            throw new Error(line);
        }
        const [, url, owner, region, caFile, ...headers] = line.split("\t");
        const protocol = url.startsWith("http:") ? http : https;

        /* The Region "local" has an endpoint of its own, without TLS. */
        const isAws = owner === "aws" ? protocol === https : isAwsEndpoint(url, region);

        this.place = isAws ? "AWS" : "a custom endpoint (NOT AWS)";
        this.region = region;
        this.agent ??= new protocol.Agent({ keepAlive: true, scheduling: "fifo" }); /* all connections stay warm */
        this.trust ??= tls.createSecureContext(caFile ? { ca: fs.readFileSync(caFile) } : {});
        const [reply] = await once(protocol.request(url, {
            method: "POST",
            headers: Object.fromEntries(headers.map(header => header.split(": "))),
            agent: this.agent,
            secureContext: this.trust,
            signal: AbortSignal.timeout(REQUEST_MS_MAX)
        }).on("error", () => {}).end(body), "response");

        return { status: reply.statusCode, headers: reply.headers, body: await buffer(reply) };
    }

    /* Returns the reply's JSON, which has __type if it is an error. */
    async ask(operation, parameters)
    {
        return JSON.parse((await this.send(operation, JSON.stringify(parameters))).body);
    }

    async tables(prefix, ExclusiveStartTableName)
    {
        const reply = await this.ask("ListTables", { ExclusiveStartTableName });

        if (reply.__type)
        {
            throw new Error(`the tables cannot be listed: ${JSON.stringify(reply)}`);
        }
        const rest = reply.LastEvaluatedTableName ? await this.tables(prefix, reply.LastEvaluatedTableName) : [];

        return [...reply.TableNames.filter(name => name.startsWith(prefix)), ...rest];
    }

    /* Throws unless each request of deleteTables is permitted. */
    async checkDeletion(prefix)
    {
        const TableName = `${prefix}none`;

        for (const reply of [await this.ask("DeleteTable", { TableName }), await this.unprotect(TableName)])
        {
            if (!/ResourceNotFoundException/.test(reply.__type))
            {
                throw new Error(`no table was created, since it could not be deleted: ${JSON.stringify(reply)}`);
            }
        }
        await this.tables(prefix);
    }

    unprotect(TableName)
    {
        return this.ask("UpdateTable", { TableName, DeletionProtectionEnabled: false });
    }

    /* Deletes until no table is listed, and returns whether it got there. A table refuses while it is being created or
     * updated (DynamoDB's API Reference, "DeleteTable"). */
    async deleteTables(prefix)
    {
        for (const end = Date.now() + DELETION_MS_MAX; Date.now() < end;)
        {
            await sleep(2000); /* also at first, so that the newest table is listed */
            try
            {
                const names = await this.tables(prefix);

                if (names.length === 0)
                {
                    return true;
                }
                for (const TableName of names)
                {
                    if (/ValidationException/.test((await this.ask("DeleteTable", { TableName })).__type))
                    {
                        await this.unprotect(TableName);
                    }
                }
            }
            catch (error)
            {
                console.error(error.message);
                if (error instanceof CredentialsRefused)
                {
                    return false;
                }
            }
        }
        return false;
    }
}

module.exports = { Account, CredentialsRefused, isAwsEndpoint };
