/* sdk.js - a fake of SDK 3's class DynamoDB, through which a simulated program reaches the table. Its answers have the
 * $metadata by which the package tells a real SDK from a mock. */
"use strict";

const { promisify } = require("util");

/** @type {(object: object | undefined, convert: (value: any) => unknown) => object | undefined} */
function mapValues(object, convert)
{
    return object && Object.fromEntries(Object.entries(object).map(([name, value]) => [name, convert(value)]));
}

const plain = ({ S, B, N }) => S ?? B ?? Number(N);
const typed = value => ({ string: { S: value }, number: { N: String(value) } })[typeof value] ?? { B: value };

class Sdk
{
    config = { region() {} };

    /** @param {object} client has get, put and delete */
    constructor(client)
    {
        this.client = client;
    }

    /** An abort does not stop a request that is on its way.
     * @param {string} method @param {any} input */
    async call(method, input)
    {
        const parts = ["Key", "Item", "ExpressionAttributeValues"].map(name => [name, mapValues(input[name], plain)]);
        const { Item, $metadata } = await promisify(this.client[method])({ ...input, ...Object.fromEntries(parts) }).catch(error =>
        {
            error.$metadata ??= { attempts: 1 };
            throw error;
        });

        return { Item: mapValues(Item, typed), $metadata: { httpStatusCode: 200, attempts: 1, ...$metadata } };
    }

    getItem(input)
    {
        return this.call("get", input);
    }

    putItem(input)
    {
        return this.call("put", input);
    }

    deleteItem(input)
    {
        return this.call("delete", input);
    }
}

module.exports = { Sdk };
