/* table.js - a simulated table, and the faulty network between it and each program. The table does not evaluate the text
 * of a condition: bindings/node/test/conditions.test.js tries that on an emulator. */
"use strict";

/** @typedef {import("./world.js").World} World */
/** @typedef {{ error?: Error & { code: string }, data?: object }} Answer */

/** @typedef {object} Exchange a request, as the checker sees it
 * @property {string} id the lock
 * @property {"read" | "acquisition" | "heartbeat" | "release"} kind
 * @property {string} fate a key of FATES
 * @property {number} sentMs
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

        reply({ error: error && Object.assign(error, { $metadata: { attempts: 2 } }), data });
    },
    "server error": ({ reply }) => reply(failure("InternalServerError", 500)),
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

/** Evaluates a put's condition, in which each value must equal the attribute of the same name.
 * @param {any} put @param {any} item */
function isAllowed(put, item)
{
    const values = Object.entries(put.ExpressionAttributeValues ?? {});

    if (item === undefined)
    {
        return kindOf(put) === "acquisition";
    }
    return values.length > 0 && values.every(([name, value]) => item[name.slice(1)] === value);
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
            get: ({ Key: { id } }, done) => this.#send(program, id, "read", () => ({ data: { Item: this.items.get(id) } }), done),
            put: (put, done) => this.#send(program, put.Item.id, kindOf(put), () => this.#write(put), done),
            delete: () => { throw new Error("a fail-open lock must keep its item"); }
        };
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

    /** @param {{ name: string, exchanges: Exchange[] }} program @param {string} id @param {Exchange["kind"]} kind
     * @param {() => Answer} carryOut @param {(error: any, data: any) => void} done */
    #send(program, id, kind, carryOut, done)
    {
        const world = this.#world;
        const fate = world.random() < world.faultChance ? world.pick(world.faults) : "no fault";
        const exchange = { id, kind, fate, sentMs: world.clock.nowMs };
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
