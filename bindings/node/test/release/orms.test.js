/* orms.test.js - commits the transactions of real ORMs, with and without the addon, and tries a current SDK 3. */
"use strict";

const assert = require("assert");
const { randomUUID } = require("crypto");
const fs = require("fs");
const { createRequire } = require("module");
const path = require("path");

const { testWithFront } = require("../commit-support.js");
const { testBesideSdk3 } = require("../plain-values.js");
const support = require("../support.js");

const load = createRequire(path.join(__dirname, "orms", "package.json"));
const { DynamoDB, TransactionCanceledException } = load("@aws-sdk/client-dynamodb");
const { marshall } = load("@aws-sdk/util-dynamodb");

const PAGE = fs.readFileSync(path.join(__dirname, "../../../../docs/node/recipes.md"), "utf8");

/* Each of these takes a client of the SDK. It returns the names that its row in the manual uses, the options of commit, a
 * read, and a function that builds an action on the condition that the order has this price. An update sets the price to 2. */
const ORMS = {
    ElectroDB(client)
    {
        const { Entity, Service } = load("electrodb");
        const orders = new Entity({
            model: { entity: "order", service: "shop", version: "1" },
            attributes: { code: { type: "string" }, price: { type: "number" }, tags: { type: "set", items: "string" } },
            indexes: { primary: { pk: { field: "id", composite: ["code"] } } }
        });
        const service = new Service({ orders }, { client, table: "data" });

        return {
            names: { service },
            options: { marshall },
            read: async code => (await orders.get({ code }).go()).data,
            build: (action, code, price) => service.transaction.write(entities =>
            {
                const chain = entities.orders[action]({ code });

                return [(action === "update" ? chain.set({ price: 2 }).add({ tags: ["a"] }) : chain)
                    .where((order, { eq }) => eq(order.price, price)).commit()];
            }).params().TransactItems
        };
    },

    "DynamoDB-Toolbox"(client)
    {
        const box = load("dynamodb-toolbox");
        const documentClient = load("@aws-sdk/lib-dynamodb").DynamoDBDocumentClient.from(client);
        const Order = new box.Entity({
            name: "Order",
            table: new box.Table({ name: "data", partitionKey: { name: "id", type: "string" }, documentClient }),
            schema: box.item({ code: box.string().key().savedAs("id"), price: box.number() })
        });
        const actions = {
            check: (code, condition) => Order.build(box.ConditionCheck).key({ code }).condition(condition),
            update: (code, condition) => Order.build(box.UpdateTransaction).item({ code, price: 2 }).options({ condition }),
            delete: (code, condition) => Order.build(box.DeleteTransaction).key({ code }).options({ condition })
        };

        return {
            names: { Order, PutTransaction: box.PutTransaction },
            options: { marshall },
            read: async code => (await Order.build(box.GetItemCommand).key({ code }).send()).Item,
            build: (action, code, price) => [actions[action](code, { attr: "price", eq: price }).params()]
        };
    },

    OneTable(client)
    {
        const { Table } = load("dynamodb-onetable");
        const Order = new Table({
            client, name: "data", partial: true,
            schema: {
                version: "0.0.1", indexes: { primary: { hash: "id" } },
                models: { Order: { id: { type: String, value: "order#${code}" }, code: { type: String }, price: { type: Number } } }
            }
        }).getModel("Order");

        return {
            names: { Order },
            read: code => Order.get({ code }),
            async build(action, code, price)
            {
                const transaction = {};

                await Order[action === "delete" ? "remove" : action]({ code, ...action === "update" && { price: 2 } },
                    { transaction, where: `\${price} = {${price}}`, stats: {} });
                return transaction.TransactItems;
            }
        };
    },

    Dynamoose(client)
    {
        const dynamoose = load("dynamoose");

        dynamoose.aws.ddb.set(client);
        const Order = dynamoose.model("data", { id: { type: String, map: "code" }, price: Number }, { create: false, waitForActive: false });
        const actions = {
            check: (id, condition) => Order.transaction.condition(id, condition),
            update: (id, condition) => Order.transaction.update({ id }, { price: 2 }, { condition }),
            delete: (id, condition) => Order.transaction.delete(id, { condition })
        };

        return {
            names: { Order },
            read: code => Order.get(code),
            build: async (action, code, price) => [await actions[action](code, new dynamoose.Condition("price").eq(price))]
        };
    }
};

const sdkFor = front => new DynamoDB({ ...front.config.dynamodb, credentials: { ...support.KEYS } });

function runCode(code, names)
{
    return new Function(...Object.keys(names), `return (async () => { ${code} })()`)(...Object.values(names));
}

function runRow(library, names)
{
    return runCode(PAGE.match(RegExp(`^\\| ${library} \\d+ \\| \`(.*)\` \\|$`, "m"))[1], names);
}

/* The fallback must find the same SDK as the ORMs. */
const bare = support.copyWithoutAddon();

fs.unlinkSync(path.join(bare, "node_modules"));
fs.symlinkSync(path.join(__dirname, "orms", "node_modules"), path.join(bare, "node_modules"));

for (const [way, { FailOpen, commit }] of [["with", require(support.PACKAGE)], ["without", require(bare)]])
{
    for (const [library, open] of Object.entries(ORMS))
    {
        testWithFront(`${library}, ${way} the addon: every action is applied, and only if its condition holds`, front =>
        {
            const dynamodb = sdkFor(front);
            const { names, options, read, build } = open(dynamodb);
            const code = randomUUID();

            return new FailOpen({ ...front.config, dynamodb }).withLock("a", async lock =>
            {
                await runRow(library, { ...names, commit, lock, marshall, order: { code, price: 1 } });
                for (const [action, before, after] of [["check", 1, 1], ["update", 1, 2], ["delete", 2, undefined]])
                {
                    await assert.rejects(commit(lock, await build(action, code, 99), options), TransactionCanceledException);
                    await commit(lock, await build(action, code, before), options);
                    assert.strictEqual((await read(code))?.price, after);
                }
            });
        });
    }
}

testWithFront("the page's read with ElectroDB finds an order or none, and throws after a conflict", async front =>
{
    const { service } = ORMS.ElectroDB(sdkFor(front)).names;
    const read = code => runCode(`${PAGE.match(/^const \{ canceled[^`]*/m)[0]} return order;`, { service, code });
    const body = JSON.stringify({ __type: "TransactionCanceledException", CancellationReasons: [{ Code: "TransactionConflict" }] });
    const order = { code: randomUUID(), price: 1 };

    assert.strictEqual(await read(order.code), null);
    await service.entities.orders.create(order).go();
    assert.deepStrictEqual(await read(order.code), order);
    front.faults.set(undefined, () => ({ status: 400, body }));
    await assert.rejects(read(order.code), { name: "TransactionCanceledException", message: "the read was cancelled" });
});

testWithFront("a set of ElectroDB on SDK 2 needs that SDK's marshall", async front =>
{
    const { names, read } = ORMS.ElectroDB(support.documentClient(front.config.dynamodb.endpoint));
    const order = { code: randomUUID(), price: 1, tags: ["a"] };
    const given = { ...names, commit: require(support.PACKAGE).commit, lock: await front.client.acquireLock("a"), order };

    await assert.rejects(runRow("ElectroDB", { ...given, marshall }), /tags .*Converter\.marshall/);
    await runRow("ElectroDB", { ...given, marshall: support.sdk2().DynamoDB.Converter.marshall });
    assert.deepStrictEqual(await read(order.code), order);
});

testBesideSdk3(load);

testWithFront("instanceof holds after a bundler has renamed the SDK's class", async (front, t) =>
{
    const rename = value => Object.defineProperty(TransactionCanceledException, "name", { value });
    const items = [{ Delete: { TableName: "data", Key: { id: { S: "absent" } }, ConditionExpression: "attribute_exists(id)" } }];

    rename("t");
    t.after(() => rename("TransactionCanceledException"));
    await assert.rejects(require(support.PACKAGE).commit(await front.client.acquireLock("a"), items), TransactionCanceledException);
});

support.mustEnd();
