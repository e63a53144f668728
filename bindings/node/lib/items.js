/* items.js - converts between the typed values of the SDK's DynamoDB client and DynamoDB's JSON.
 *
 * Each converter takes a value and its path, such as items[0].Put.Item, and returns what is sent. An error names the path,
 * but never the value, which may be secret. As in the SDK's types, a member that is undefined counts as absent. */
"use strict";

const { mapValues } = require("./attributes.js");
const { errorOf } = require("./errors.js");

/* DynamoDB nests attributes up to 32 levels deep (Developer Guide, "Constraints in Amazon DynamoDB"). The bound also ends
 * the conversion of a value that contains itself. */
const NESTING_MAX = 32;

const SCALAR_TYPES = new Map([["S", "string"], ["N", "string"], ["BOOL", "boolean"], ["NULL", "boolean"]]);
const SET_ELEMENTS = new Map([["SS", "S"], ["NS", "N"], ["BS", "B"]]);

const COMMON_MEMBERS = {
    TableName: textOf,
    ConditionExpression: textOf,
    ExpressionAttributeNames: (names, path) => recordOf(names, path, textOf),
    ExpressionAttributeValues: valuesOf,
    ReturnValuesOnConditionCheckFailure: textOf
};

/* The members of each action, with their converters (API reference, TransactWriteItem). */
const ACTIONS = {
    ConditionCheck: { Key: valuesOf, ...COMMON_MEMBERS },
    Delete: { Key: valuesOf, ...COMMON_MEMBERS },
    Put: { Item: valuesOf, ...COMMON_MEMBERS },
    Update: { Key: valuesOf, UpdateExpression: textOf, ...COMMON_MEMBERS }
};

/* DynamoDB-Toolbox adds the first of these to an item, and OneTable the others to an action. None affects what is
 * written, and the SDK drops them too. */
const IGNORED = ["ToolboxItem", "ReturnValues", "ReturnConsumedCapacity", "ReturnItemCollectionMetrics"];

/** False for objects such as a Map or a Date, which would look empty.
 * @param {unknown} value */
function isRecord(value)
{
    return Object.prototype.toString.call(value) === "[object Object]";
}

/** @param {object} record */
function namesIn(record)
{
    return Object.keys(record).filter(name => record[name] !== undefined);
}

/** Returns the name of a record's only member, or "" for anything else.
 * @param {any} value */
function onlyName(value)
{
    const names = isRecord(value) ? namesIn(value) : [];

    return names.length === 1 ? names[0] : "";
}

/** @type {(value: unknown, path: string) => string} */
function textOf(value, path)
{
    if (typeof value !== "string")
    {
        throw errorOf("INVALID", `${path} must be a string`);
    }
    return value;
}

/** @type {(record: unknown, path: string, convert: (value: unknown, path: string) => unknown) => object} */
function recordOf(record, path, convert)
{
    if (!isRecord(record))
    {
        throw errorOf("INVALID", `${path} must be a plain object`);
    }
    return mapValues(record, (value, name) => convert(value, `${path}.${name}`));
}

/** @type {(type: string, value: unknown, path: string) => unknown} */
function scalarOf(type, value, path)
{
    if (typeof value === SCALAR_TYPES.get(type))
    {
        return value;
    }
    /* A string is refused, since SDK 3.810 takes it as text, and 3.1189 as base64. */
    if (type === "B" && ArrayBuffer.isView(value))
    {
        return Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("base64");
    }
    throw errorOf("INVALID", `${path} must be a typed value, such as { S: "text" }, { N: "1" } or { B: buffer }; ` +
        "for plain values, pass marshall() of @aws-sdk/util-dynamodb as an option: commit(lock, items, { marshall })");
}

/** @type {(typed: any, path: string, depth: number) => object} */
function attributeOf(typed, path, depth)
{
    const type = onlyName(typed);
    const value = typed?.[type];
    const elementType = SET_ELEMENTS.get(type);

    if (depth > NESTING_MAX)
    {
        throw errorOf("INVALID", `${path} is nested more than ${NESTING_MAX} levels deep`);
    }
    if (type === "M")
    {
        return { M: attributesOf(value, `${path}.M`, depth + 1) };
    }
    if (type === "L" && Array.isArray(value))
    {
        return { L: Array.from(value, (element, i) => attributeOf(element, `${path}.L[${i}]`, depth + 1)) };
    }
    if (elementType !== undefined && Array.isArray(value))
    {
        return { [type]: Array.from(value, element => scalarOf(elementType, element, path)) };
    }
    return { [type]: scalarOf(type, value, path) };
}

/** @type {(attributes: unknown, path: string, depth?: number) => object} */
function attributesOf(attributes, path, depth = 0)
{
    return recordOf(attributes, path, (typed, inner) => attributeOf(typed, inner, depth));
}

/** Converts an Item, a Key or ExpressionAttributeValues, whose values are plain if the program has passed marshall.
 * @type {(values: unknown, path: string, marshall?: Function) => object} */
function valuesOf(values, path, marshall)
{
    if (marshall === undefined)
    {
        return attributesOf(values, path);
    }
    /* Unlike marshall, a DocumentClient takes an instance of any class here, and skips its undefined members. */
    const plain = recordOf(values, path, value => value);

    try
    {
        /* With convertTopLevelContainer, marshall returns { M: attributes }. A DocumentClient sets that option in the
         * program's own marshallOptions at its first request (DynamoDBDocumentClientCommand in @aws-sdk/lib-dynamodb). */
        return attributesOf(marshall({}).M === undefined ? marshall(plain) : marshall(plain).M, path);
    }
    catch (cause)
    {
        throw Object.assign(errorOf("INVALID", `marshall cannot convert ${path}: see this error's cause. ` +
            "To give it options, pass { marshall: item => marshall(item, marshallOptions) }"), { cause });
    }
}

/** @param {object} record */
function membersIn(record)
{
    return namesIn(record).filter(name => !IGNORED.includes(name));
}

/** A condition must never be dropped. So unknown members are refused, and known ones are read even if they are inherited.
 * @type {(members: object, path: string, converters: object, marshall?: Function) => object} */
function membersOf(members, path, converters, marshall)
{
    const unknown = membersIn(members).find(name => !Object.hasOwn(converters, name));

    if (unknown !== undefined)
    {
        throw errorOf("INVALID", `${JSON.stringify(unknown)} is not a member of ${path}. ` +
            `The members are ${Object.keys(converters).join(", ")}`);
    }
    return mapValues(converters, (convert, name) =>
        (members[name] === undefined ? undefined : convert(members[name], `${path}.${name}`, marshall)));
}

/** @type {(item: any, path: string, marshall?: Function) => object} */
function itemOf(item, path, marshall)
{
    const names = isRecord(item) ? membersIn(item) : [];
    const [action] = names;

    if (names.length !== 1 || !Object.hasOwn(ACTIONS, action) || !isRecord(item[action]))
    {
        throw errorOf("INVALID", `${path} must have exactly one of ${Object.keys(ACTIONS).join(", ")}, as in { Put: { ... } }` +
            (names.length > 1 ? `, and nothing else, but it has ${names.join(", ")}` : ""));
    }
    return { [action]: membersOf(item[action], `${path}.${action}`, ACTIONS[action], marshall) };
}

/** Returns the JSON of a request for TransactWriteItems.
 * @type {(items: unknown, marshall?: Function) => string} */
function requestOf(items, marshall)
{
    if (!Array.isArray(items) || items.length === 0)
    {
        throw errorOf("INVALID", "commit takes the array of TransactItems, with at least one item");
    }
    return JSON.stringify({ TransactItems: Array.from(items, (item, i) => itemOf(item, `items[${i}]`, marshall)) });
}

/** An attribute may be called B or BS too, but then its value is a record.
 * @type {(name: string, value: unknown) => unknown} */
function reviveBinary(name, value)
{
    if (name === "BS" && Array.isArray(value))
    {
        return value.map(element => reviveBinary("B", element));
    }
    return name === "B" && typeof value === "string" ? Buffer.from(value, "base64") : value;
}

/** Returns the CancellationReasons in the JSON of a reply.
 * @type {(reply: string) => object[]} */
function reasonsOf(reply)
{
    return JSON.parse(reply, reviveBinary).CancellationReasons ?? [];
}

/** Returns DynamoDB's JSON for what an SDK has read.
 * @param {object} reply */
function jsonOf(reply)
{
    /* The value that a replacer gets has already been through a Buffer's toJSON. */
    return JSON.stringify(reply, function(name, value)
    {
        return ArrayBuffer.isView(this[name]) ? scalarOf("B", this[name], name) : value;
    });
}

module.exports = { isRecord, jsonOf, reasonsOf, requestOf, reviveBinary };
