/* table.js - a simulated table, and the faulty network between it and each program. The table understands only the
 * conditions that the package sends, which bindings/node/test/conditions.test.js tries on an emulator. */
"use strict";

const assert = require("assert");

/** @typedef {import("./world.js").World} World */
/** @typedef {{ error?: Error & { code: string }, data?: object }} Answer */

/** @typedef {object} Exchange a request, as the checker sees it
 * @property {string} id the lock
 * @property {"read" | "acquisition" | "heartbeat" | "release"} kind
 * @property {string} fate a key of FATES
 * @property {number} sentMs
 * @property {Buffer} [guid] the one that a put writes
 * @property {boolean} [wasApplied]
 * @property {number} [answeredMs]
 * @property {boolean} [hasFailed] the program got an error
 * @property {number} [succeededMs] when the program got a reply without an error */

const TRAVEL_MS_MAX = 20;
const LATE_MS_MAX = 25000; /* two and a half leases */

/** @param {string} code @param {number} [statusCode] @returns {Answer} */
function failure(code, statusCode)
{
    return { error: Object.assign(new Error(code), { code, statusCode }) };
}

/* What can happen to a request. apply carries it out and returns the answer, reply passes an answer to the program, and
 * later calls a function after a long time. */
const FATES = {
    "no fault": ({ apply, reply }) => reply(apply()),
    "late request": ({ apply, reply, later }) => later(() => reply(apply())),
    "late reply": ({ apply, reply, later }) =>
    {
        const answer = apply();

        later(() => reply(answer));
    },
    "lost reply": ({ apply, reply }) =>
    {
        apply();
        reply(failure("ECONNRESET"));
    },
    "applied after its timeout": ({ apply, reply, later }) =>
    {
        reply(failure("TimeoutError"));
        later(apply);
    },
    "repeated by the SDK": ({ apply, reply }) =>
    {
        apply();
        const { error, data } = apply();
        const $metadata = { attempts: 2 };

        reply({ error: error && Object.assign(error, { $metadata }), data: data && { ...data, $metadata } });
    },
    "server error": ({ reply }) => reply(failure("InternalServerError", 500)),
    "throttled": ({ reply }) => reply(failure("ThrottlingException", 400)),
    "repeated by a proxy, and throttled": ({ apply, reply }) =>
    {
        apply();
        reply(failure("ThrottlingException", 400));
    },
    "conflict": ({ reply }) => reply(failure("TransactionConflictException", 400)),
    "hanging request": () => {},
    "hanging reply": ({ apply }) => apply()
};

/** @param {any} put a request of lib/formats/requests.js @returns {Exchange["kind"]} */
function kindOf({ Item, ConditionExpression })
{
    if (ConditionExpression.includes("attribute_not_exists"))
    {
        return "acquisition";
    }
    return Item.leaseDurationMs <= 2 ? "release" : "heartbeat";
}

/** Evaluates a request's condition, from its innermost parentheses outwards.
 * @param {any} request @param {any} item */
function isAllowed({ ConditionExpression, ExpressionAttributeValues: values }, item)
{
    const compare = (_, name, operator, value) => (operator === "=" ? item?.[name] === values[value] : item?.[name] > values[value]);
    const evaluate = text => text.split(" or ").some(terms => terms.split(" and ").every(term => term === "true"));
    let text = ConditionExpression.replace(/(\w+) ([=>]) (:\w+)/g, compare)
        .replace(/attribute_(not_)?exists\(#partitionKey\)/g, (_, not) => Boolean(not) === (item === undefined));

    while (text.includes("("))
    {
        text = text.replace(/\(([^()]*)\)/, (_, inner) => evaluate(inner));
    }
    return evaluate(text);
}

class Table
{
    items = new Map();
    #world;

    /** @param {World} world */
    constructor(world)
    {
        this.#world = world;
    }

    /** Returns the option "dynamodb" for a program, and records its requests.
     * @param {{ name: string, exchanges: Exchange[] }} program */
    connect(program)
    {
        return {
            get: ({ Key: { id } }, done) => this.#send(program, { id, kind: "read" }, () => ({ data: { Item: this.items.get(id) } }), done),
            put: (put, done) => this.#send(program, { id: put.Item.id, kind: kindOf(put), guid: put.Item.guid }, () => this.#write(put), done),
            delete: (request, done) => this.#send(program, { id: request.Key.id, kind: "release" }, () => this.#remove(request), done)
        };
    }

    /** @param {any} request @returns {Answer} */
    #remove(request)
    {
        const { id } = request.Key;

        assert(this.#world.failsClosed, "a fail-open lock must keep its item");
        if (!isAllowed(request, this.items.get(id)))
        {
            return failure("ConditionalCheckFailedException", 400);
        }
        this.#world.log(`the table deletes ${id}`);
        this.items.delete(id);
        return { data: {} };
    }

    /** Lets a job of another client hold a lock, and mark its run as done at some time during its lease.
     * @param {string} id @param {number} leaseDurationMs */
    startJob(id, leaseDurationMs)
    {
        const item = { id, owner: "job", guid: Buffer.alloc(64), fencingToken: 1, leaseDurationMs, begunUnixMs: 1 };

        this.#world.checker.itemWritten("acquisition", undefined, item);
        this.items.set(id, item);
        this.#world.clock.setTimeout(() =>
        {
            this.#world.log(`a job releases ${id}`);
            this.items.set(id, { ...item, leaseDurationMs: 1, doneUnixMs: 1 });
        }, this.#world.random() * leaseDurationMs);
    }

    /** @param {any} put @returns {Answer} */
    #write(put)
    {
        const { Item } = put;
        const before = this.items.get(Item.id);

        if (!isAllowed(put, before))
        {
            return failure("ConditionalCheckFailedException", 400);
        }
        this.#world.log(`the table applies ${Item.owner}'s ${kindOf(put)} of ${Item.id}, with token ${Item.fencingToken}`);
        this.#world.checker.itemWritten(kindOf(put), before, Item);
        this.items.set(Item.id, Item);
        return { data: {} };
    }

    /** @param {{ name: string, exchanges: Exchange[] }} program @param {Pick<Exchange, "id" | "kind" | "guid">} request
     * @param {() => Answer} carryOut @param {(error: any, data: any) => void} done */
    #send(program, { id, kind, guid }, carryOut, done)
    {
        const world = this.#world;
        const fate = world.fateOf(program);
        const exchange = { id, kind, guid, fate, sentMs: world.clock.nowMs };
        const within = (ms, run) => world.clock.setTimeout(run, world.random() * ms);
        const apply = () =>
        {
            const answer = carryOut();

            exchange.wasApplied ||= !answer.error;
            return answer;
        };
        const reply = ({ error, data }) => within(TRAVEL_MS_MAX, () =>
        {
            world.log(`${program.name}'s ${kind} of ${id} returns ${error?.code ?? "success"}`);
            exchange.succeededMs = error ? undefined : world.clock.nowMs;
            exchange.answeredMs = world.clock.nowMs;
            exchange.hasFailed = Boolean(error);
            done(error, data);
        });

        world.log(`${program.name} sends its ${kind} of ${id} (${fate})`);
        program.exchanges.push(exchange);
        within(TRAVEL_MS_MAX, () => FATES[fate]({ apply, reply, later: run => within(LATE_MS_MAX, run) }));
    }
}

module.exports = { FATES, Table };
