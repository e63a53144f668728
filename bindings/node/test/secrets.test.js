/* secrets.test.js - no error or warning shows a secret, whichever form the client's configuration has, and whatever
 * becomes of a lock. */
"use strict";

const assert = require("assert");
const test = require("node:test");
const { inspect } = require("util");

const { DynamoDB, DynamoDBClient } = require("@aws-sdk/client-dynamodb");
const { DynamoDBDocument } = require("@aws-sdk/lib-dynamodb");

const watch = require("./secret-watch.js");
const support = require("./support.js");
const { testEachWay } = require("./twins.js");
const { errorReply, tap } = require(`${support.ROOT}/test/support/wiretap.js`);

const MARK = "MARKED";
const KEYS = { accessKeyId: "AKIDSECRETS", secretAccessKey: `${MARK}-key`, sessionToken: `${MARK}-token` };
const PACKAGES = { "with the addon": support.PACKAGE, "without the addon": support.copyWithoutAddon() };

/* Each returns the option "dynamodb" for a place, which has a region and an endpoint. */
const FORMS = {
    "plain keys": place => ({ ...place, ...KEYS }),
    "an object of credentials": place => ({ ...place, credentials: KEYS }),
    "a function for credentials": place => ({ ...place, credentials: async () => KEYS }),
    "credentials without a key id": place => ({ ...place, credentials: { ...KEYS, accessKeyId: undefined } }),
    "credentials that are a string": place => ({ ...place, credentials: KEYS.secretAccessKey }),
    "misspelt keys": place => ({ ...place, ...KEYS, secretKey: KEYS.secretAccessKey, credential: KEYS }),
    "keys in a setting of the SDK": place => ({ ...place, ...KEYS, httpOptions: { proxy: `http://me:${MARK}@proxy` } }),
    "keys in place of the region": place => ({ ...place, ...KEYS, region: KEYS }),
    "a password in the endpoint": place => ({ ...place, ...KEYS, endpoint: place.endpoint.replace("//", `//me:${MARK}@`) }),
    "a function in place of a client": place => Object.assign(() => {}, place, KEYS),
    "half a client": place => ({ ...place, ...KEYS, get() {} }),
    "a DynamoDB of SDK 2": place => new (support.sdk2().DynamoDB)({ ...place, ...KEYS }),
    "a DocumentClient of SDK 2": place => new (support.sdk2().DynamoDB.DocumentClient)({ ...place, ...KEYS }),
    "a client of SDK 3": place => new DynamoDBClient({ ...place, credentials: { ...KEYS } }),
    "a document client of SDK 3": place => DynamoDBDocument.from(new DynamoDB({ ...place, credentials: { ...KEYS } }))
};

/* Each gets the class of the client and a configuration that is right apart from "dynamodb". */
const USES = {
    "a denied acquisition": (Kind, config) => new Kind(config).acquireLock("a"),
    "a denied read": (Kind, config) => new Kind(config).showLock("a"),
    "a wrong option": (Kind, config) => new Kind({ ...config, lockTable: 5 }),
    "\"dynamodb\" under another name": (Kind, { dynamodb, ...config }) => new Kind({ ...config, dynamoDB: dynamodb }),
    "\"dynamodb\" as the owner": (Kind, config) => new Kind({ ...config, owner: config.dynamodb }),
    "\"dynamodb\" as the store": (Kind, { dynamodb, ...config }) => new Kind({ ...config, store: dynamodb }),
    "keys beside \"dynamodb\"": (Kind, config) => new Kind({ ...config, ...KEYS }),
    "the configuration as the options of a call": (Kind, config) => new Kind(config).acquireLock("a", config)
};

const warnings = [];

process.on("warning", warning => warnings.push(warning));

/* Searches what console.log would print. An SDK's own error, which is passed on, has the request in a hidden property. */
function assertNoSecret(error, where)
{
    assert(!inspect(error, { depth: null, maxStringLength: null }).includes(MARK), `${where}: ${error.message}`);
}

for (const [how, path] of Object.entries(PACKAGES))
{
    test(`errors and warnings have no secret, ${how}`, async t =>
    {
        const { FailClosed, FailOpen } = require(path);
        const { env } = await tap(t, null, () => errorReply("AccessDeniedException"));
        const place = { region: "us-east-1", endpoint: env.AWS_ENDPOINT_URL_DYNAMODB };

        process.env.AWS_ENDPOINT_URL_DYNAMODB = place.endpoint; /* in case a form's own endpoint is overlooked */
        for (const [form, make] of Object.entries(FORMS))
        {
            const table = { dynamodb: make(place), lockTable: "locks", partitionKey: "id" };

            for (const [use, play] of Object.entries(USES))
            {
                for (const [Kind, config] of [[FailOpen, { leaseDurationMs: 60000 }], [FailClosed, { acquirePeriodMs: 10 }]])
                {
                    await assert.rejects(async () => play(Kind, { ...table, ...config }), error =>
                    {
                        assertNoSecret(error, `${form}, ${use}`);
                        return true;
                    });
                }
            }
        }
        await new Promise(setImmediate);
        assert(warnings.length > 0);
        warnings.splice(0).forEach(warning => assertNoSecret(warning, "a warning"));
    });
}

const ITEMS = [{ Put: { TableName: "data", Item: { id: { S: "x" } } } }];

/* Each gets a client, its lock "a" and the package. The lock has another holder, and the table may deny every request. */
const LATER_USES = [
    client => client.acquireLock("a", { waitMs: 0 }),
    client => client.acquireLock("a", { hardTimeoutMs: 0 }),
    client => client.acquireLocks(["b", "a"], { waitMs: 0 }),
    client => client.listLocks(),
    client => client.breakLock("a", {}),
    (client, lock) => lock.ensure(Number.MAX_SAFE_INTEGER),
    (client, lock, { commit }) => commit([lock], ITEMS, { timeoutMs: 200 }),
    (client, lock) => lock.fence(),
    (client, lock) => lock.release(),
    (client, lock) => lock.release(),
    (client, lock) => lock.ensure(1),
    client => client.close(),
    client => client.acquireLock("a")
];

for (const kind of ["failOpen", "failClosed"])
{
    for (const isDenied of [true, false])
    {
        testEachWay(`the errors of a ${kind} lock that is ${isDenied ? "denied" : "taken"} show neither a key nor its guid`, async (way, t) =>
        {
            const front = await way.front(t);
            const client = way[kind]({ dynamodb: front.dynamodb });
            const lock = await client.acquireLock("a");
            const guids = [(await way.item("a")).guid];
            const errors = [];

            lock.on("lost", error => errors.push(error));
            front.denies = () => isDenied;
            await way.usurp("a", kind === "failClosed" && { fencingToken: undefined, leaseDurationMs: undefined });
            guids.push((await way.item("a")).guid);
            for (const use of LATER_USES)
            {
                await Promise.resolve().then(() => use(client, lock, way.ddblock)).catch(error => errors.push(error));
            }
            assert(errors.length >= LATER_USES.length / 2 && !errors.some(error => error instanceof TypeError), inspect(errors));
            [...errors, ...warnings].forEach(error => watch.assertNoSecret(error, guids));
        });
    }
}

support.mustEnd();
