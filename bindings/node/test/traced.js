/* traced.js - the cases for a client of SDK 2 whose methods a monitoring agent has wrapped. commit-fallback.test.js runs them
 * with an imitation, and hosts.test.js with New Relic's agent. */
"use strict";

const assert = require("assert");

const { PATIENT, add, testWithFront } = require("./commit-support.js");
const support = require("./support.js");

/* Each of these returns a replacement for a method. They all call it, so that a lock can be acquired without the addon too. */
const MOCKS = {
    "node:test": (original, t) => t.mock.fn(original),
    "Jest": original => require("jest-mock").fn(original),
    "like sinon's": original => Object.assign(calling(original), { isSinonProxy: true }),
    "hand-written": calling,
    "hand-written, with .original": original => Object.assign(calling(original), { original })
};

function calling(original)
{
    return function(...given)
    {
        return original.apply(this, given);
    };
}

/* ways maps "with" and "without" to a copy of the package. trace(service) lets the agent wrap a new DynamoDB client. */
function testTraced(title, ways, trace)
{
    function connect(front)
    {
        const documents = support.documentClient(front.config.dynamodb.endpoint);

        trace(documents.service);
        assert(Object.hasOwn(documents.service, "putItem"), "the agent has not wrapped the client");
        return documents;
    }

    for (const [way, { FailOpen, commit }] of Object.entries(ways))
    {
        const commitWith = (front, dynamodb, name, config) =>
            new FailOpen({ ...front.config, dynamodb, ...config }).withLock("a", lock => commit(lock, add(name), PATIENT));

        testWithFront(`${title}, ${way} the addon: a client commits, and no warning calls it a mock`, async (front, t) =>
        {
            const warn = t.mock.method(process, "emitWarning");

            await commitWith(front, connect(front), "documents");
            await commitWith(front, connect(front).service, "service");
            assert.deepStrictEqual(front.applied, ["documents", "service"]);
            assert.doesNotMatch(warn.mock.calls.map(call => call.arguments[0]).join(), /does not call/);
        });

        testWithFront(`${title}, ${way} the addon: mocks above and below the wrapper are refused`, async (front, t) =>
        {
            const prototype = Object.getPrototypeOf(connect(front).service);
            const refused = (dynamodb, name) =>
                assert.rejects(commitWith(front, dynamodb, name, { heartbeatPeriodMs: 0 }), { message: /mocked/ }, name);

            for (const [name, mock] of Object.entries(MOCKS))
            {
                const { service } = connect(front);

                await refused(Object.assign(service, { putItem: mock(service.putItem, t) }), name);
            }
            t.mock.method(prototype, "putItem");
            await refused(connect(front).service, "on the prototype");
            assert.deepStrictEqual(front.sent, []);
        });
    }
}

/* Wraps the methods as New Relic's agent does. */
function imitateAgent(service)
{
    for (const name of ["getItem", "putItem", "deleteItem"])
    {
        service[name] = Object.assign(calling(service[name]), { [Symbol("original")]: service[name] });
    }
}

module.exports = { imitateAgent, testTraced };
