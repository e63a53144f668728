/* iam_account.js - an account on a ministack of its own, which enforces IAM policies and checks signatures. */
"use strict";

const fs = require("fs");
const os = require("os");
const path = require("path");

const { ROOT, start } = require("../../support/tool");
const { startMinistack, stopEmulators } = require("../../support/emulators");
const { bareEnvironment } = require("../../support/environment");

process.env.AWS_SDK_JS_SUPPRESS_MAINTENANCE_MODE_MESSAGE = "1";

/* The account and the Region of the manual's examples. */
const ACCOUNT = "111122223333";
const REGION = "eu-west-1";
const ROOT_KEYS = { AccessKeyId: "test", SecretAccessKey: "test" };
const UserName = "program";

const TABLE = {
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    BillingMode: "PAY_PER_REQUEST"
};

function connect(service, endpoint, keys)
{
    const Client = require(path.join(ROOT, "test/support/npm/node_modules/aws-sdk/clients", service));

    return new Client({ endpoint, region: REGION, accessKeyId: keys.AccessKeyId, secretAccessKey: keys.SecretAccessKey });
}

async function replaceTables(dynamodb, names)
{
    for (const TableName of (await dynamodb.listTables().promise()).TableNames)
    {
        await dynamodb.deleteTable({ TableName }).promise();
    }
    for (const TableName of names)
    {
        await dynamodb.createTable({ TableName, ...TABLE }).promise();
    }
}

/* Opens the account, and returns its one user. */
async function openAccount()
{
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), "ddblock-iam-"));
    const endpoint = await startMinistack(directory, { AUTH: "true", SERVICES: "dynamodb,iam,cloudwatch", MINISTACK_ACCOUNT_ID: ACCOUNT });
    const iam = connect("iam", endpoint, ROOT_KEYS);
    const dynamodb = connect("dynamodb", endpoint, ROOT_KEYS);

    await iam.createUser({ UserName }).promise();
    const { AccessKey: keys } = await iam.createAccessKey({ UserName }).promise();
    const env = {
        ...bareEnvironment(),
        AWS_ACCESS_KEY_ID: keys.AccessKeyId,
        AWS_SECRET_ACCESS_KEY: keys.SecretAccessKey,
        AWS_REGION: REGION,
        AWS_ENDPOINT_URL_DYNAMODB: endpoint,
        DDBLOCK_TABLE: "locks"
    };
    let cwd = directory;

    return {
        /* Replaces the user's policy. */
        async allow(Statement)
        {
            /* A policy cannot be empty. */
            const harmless = { Effect: "Allow", Action: "sts:GetCallerIdentity", Resource: "*" };
            const PolicyDocument = JSON.stringify({ Version: "2012-10-17", Statement: [harmless, ...Statement] });

            await iam.putUserPolicy({ UserName, PolicyName: "policy", PolicyDocument }).promise();
        },

        /* Starts afresh, with only these tables, which are empty. Returns the new working directory. */
        async reset(...tables)
        {
            cwd = fs.mkdtempSync(path.join(directory, "work-"));
            await replaceTables(dynamodb, tables);
            return cwd;
        },

        start: (program, words) => start(program, words, { env, cwd }),
        connect: service => connect(service, endpoint, keys)
    };
}

module.exports = { closeAccount: stopEmulators, openAccount };
