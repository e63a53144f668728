/* items.js - converts between the items of a commit and DynamoDB's JSON.
 *
 * Each converter takes a value and its path, such as items[0].Put.Item, and returns what is sent. An error names the path,
 * but never the value, which may be secret. As in the SDK's types, a member that is undefined counts as absent. */
"use strict";

const { isAnyArrayBuffer, isMap, isSet } = require("util").types;

const { mapValues } = require("./attributes.js");
const { errorOf } = require("../base/errors.js");

/** @typedef {(value: any, path: string) => unknown} Converter */

/* DynamoDB nests attributes up to 32 levels deep (Developer Guide, "Constraints in Amazon DynamoDB"). The bound also ends
 * the conversion of a value that contains itself. */
const NESTING_MAX = 32;

/* The converters for the content of each type. Maps and lists also get the converter for their elements. */
const TYPES = {
    S: textOf, N: textOf, B: base64Of, BOOL: booleanOf, NULL: booleanOf, M: recordOf, L: listOf,
    SS: (set, path) => listOf(set, path, textOf),
    NS: (set, path) => listOf(set, path, textOf),
    BS: (set, path) => listOf(set, path, base64Of)
};

/* The members of each action, with their converters (API reference, TransactWriteItem). */
const REQUIRED = {
    ConditionCheck: { ConditionExpression: textOf, Key: valuesOf, TableName: textOf },
    Delete: { Key: valuesOf, TableName: textOf },
    Put: { Item: valuesOf, TableName: textOf },
    Update: { Key: valuesOf, TableName: textOf, UpdateExpression: textOf }
};
const OPTIONAL = {
    ConditionExpression: textOf,
    ExpressionAttributeNames: (names, path) => recordOf(names, path, textOf),
    ExpressionAttributeValues: valuesOf,
    ReturnValuesOnConditionCheckFailure: textOf
};

/* DynamoDB-Toolbox adds the first of these to an item, and OneTable the others to an action. None affects what is
 * written, and the SDK drops them too. */
const IGNORED = ["ToolboxItem", "ReturnValues", "ReturnConsumedCapacity", "ReturnItemCollectionMetrics"];

/* What to do about each kind of value that SDK 3 refuses (convertToAttr in @aws-sdk/util-dynamodb). Its own advice for a
 * Date, convertClassInstanceToMap, would store an empty map. */
const PLAIN_REMEDIES = new Map([
    ["undefined", "Leave it out, or pass { marshall: item => marshall(item, { removeUndefinedValues: true }) }"],
    ["number", "Use a finite number, or a BigInt if it is beyond Number.MAX_SAFE_INTEGER"],
    ["Date", "Use its toISOString() or getTime()"],
    ["Set", "A set needs at least one element, and can have only strings, only numbers or only buffers"]
]);
const PLAIN_REMEDY = "Use plain data, or pass your DocumentClient's options: { marshall: item => marshall(item, marshallOptions) }";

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

/** Returns the name of a value's type or class.
 * @type {(value: unknown) => string} */
function kindOf(value)
{
    if (value === null)
    {
        return "null";
    }
    return typeof value === "object" ? Object.getPrototypeOf(value)?.constructor?.name || "Object" : typeof value;
}

/** @type {(path: string, wanted: string, value: any, remedy: string, found?: string) => Error} */
function wrongValue(path, wanted, value, remedy, found = kindOf(value))
{
    const advice = typeof value?.then === "function" ? "Await it first" : remedy;

    return errorOf("INVALID", `${path} must be ${wanted}, not ${found}. ${advice}`);
}

/** @type {(path: string, depth: number) => void} */
function checkDepth(path, depth)
{
    if (depth > NESTING_MAX)
    {
        throw errorOf("INVALID", `${path} is nested more than ${NESTING_MAX} levels deep, or contains itself. Store it as a JSON string`);
    }
}

/** @type {Converter} */
function textOf(value, path)
{
    if (typeof value !== "string")
    {
        throw wrongValue(path, "a string", value, "Pass text; for a number, use String(x)");
    }
    if (/\p{Surrogate}/u.test(value)) /* With the flag u, a pair is one character, and does not match. */
    {
        throw wrongValue(path, "valid Unicode", value, "Cut text between characters, or store it as bytes",
            "a string with a lone surrogate, such as half an emoji");
    }
    return value;
}

/** @type {Converter} */
function booleanOf(value, path)
{
    if (typeof value !== "boolean")
    {
        throw wrongValue(path, "a boolean", value, "Use true or false for BOOL, and true for NULL");
    }
    return value;
}

/** A string is refused, since SDK 3.810 takes it as text, and 3.1189 as base64. A Blob cannot be read at once.
 * @type {Converter} */
function base64Of(value, path)
{
    const view = isAnyArrayBuffer(value) ? new Uint8Array(value) : value;

    if (!ArrayBuffer.isView(view))
    {
        throw wrongValue(path, "a Buffer, a typed array or an ArrayBuffer", value,
            "Pass binary data; for a string, use Buffer.from(x, encoding), and for a Blob, await x.arrayBuffer()");
    }
    return Buffer.from(view.buffer, view.byteOffset, view.byteLength).toString("base64");
}

/** @type {(list: unknown, path: string, convert: Converter) => unknown[]} */
function listOf(list, path, convert)
{
    if (!Array.isArray(list))
    {
        throw wrongValue(path, "an array", list, "Put the elements in one; for a set, use Array.from(x)");
    }
    return Array.from(list, (element, i) => convert(element, `${path}[${i}]`));
}

/** @type {(record: unknown, path: string, convert: Converter) => object} */
function recordOf(record, path, convert)
{
    if (!isRecord(record))
    {
        throw wrongValue(path, "an object", record, "Give each value a name; for a Map, use Object.fromEntries(x)");
    }
    return mapValues(record, (value, name) => convert(value, `${path}.${textOf(name, `each key in ${path}`)}`));
}

/** If marshall has made the typed value, the paths leave out the types, since the program's own value has none.
 * @type {(typed: any, path: string, isMarshalled: boolean, depth?: number) => object} */
function attributeOf(typed, path, isMarshalled, depth = 0)
{
    const names = isRecord(typed) ? namesIn(typed) : [];
    const [type] = names;

    if (names.length !== 1 || !Object.hasOwn(TYPES, type))
    {
        const remedy = isMarshalled ? "Pass the SDK's marshall, and leave out values that it does not convert"
            : "If all your values are plain, as for a DocumentClient, import marshall from @aws-sdk/util-dynamodb, " +
                "and call commit(lock, items, { marshall })";
        const keys = names.length === 1 ? "another key" : `${names.length} keys`;

        throw wrongValue(path, 'a typed value, such as { S: "text" } or { N: "1" }', typed, remedy,
            isRecord(typed) ? `an object with ${keys}` : kindOf(typed));
    }
    const contentPath = isMarshalled ? path : `${path}.${type}`;

    checkDepth(contentPath, depth);
    return { [type]: TYPES[type](typed[type], contentPath, (each, inner) => attributeOf(each, inner, isMarshalled, depth + 1)) };
}

/** Returns the remedy if the value is a NumberValue of either SDK, or a set of SDK 2. Only the SDK that made such a value
 * knows it, and of SDK 3 only the same copy (convertToAttr in @aws-sdk/util-dynamodb). Bundlers rename these classes, so they
 * are recognised by their members (NumberValue in that package; set.js and numberValue.js in aws-sdk/lib/dynamodb).
 * @type {(value: any) => string | undefined} */
function remedyForSdkValue(value)
{
    const member = name => value?.[name];

    if (["NumberValue", "Set"].includes(member("wrapperName")) && typeof member("toJSON") === "function")
    {
        return "It comes from SDK 2, so pass { marshall: AWS.DynamoDB.Converter.marshall }";
    }
    if (typeof member("toAttributeValue") === "function" && typeof member("toBigInt") === "function" &&
        ["string", "number", "bigint"].includes(typeof member("value")))
    {
        return "Pass the marshall of the copy of @aws-sdk/util-dynamodb that made it. If \"npm ls @aws-sdk/util-dynamodb\" " +
            "shows two versions, install the one that lib-dynamodb uses";
    }
    return undefined;
}

/** Throws if marshall has made a map of an SDK's number or set, as another SDK's does with convertClassInstanceToMap.
 * A map with members that the value lacks is the program's own conversion. typed is what has become of the plain value.
 * @type {(plain: any, typed: any, path: string) => void} */
function checkSdkValues(plain, typed, path)
{
    if (typed?.M !== undefined)
    {
        const remedy = remedyForSdkValue(plain);
        const members = isMap(plain) ? Object.fromEntries(plain) : plain;

        if (remedy !== undefined && Object.keys(typed.M).every(name => plain[name] !== undefined))
        {
            throw errorOf("INVALID", `${path} is an SDK's number or set, which this marshall would store as a map. ${remedy}`);
        }
        Object.entries(typed.M).forEach(([name, each]) => checkSdkValues(members?.[name], each, `${path}.${name}`));
    }
    else if (typed?.L !== undefined && Array.isArray(plain))
    {
        /* If the list is shorter, SDK 3 has left these elements out (convertToListAttr in @aws-sdk/util-dynamodb). */
        const isLeftOut = i => typed.L.length < plain.length && ["undefined", "function"].includes(typeof plain[i]);

        [...plain.keys()].filter(i => !isLeftOut(i)).forEach((i, place) => checkSdkValues(plain[i], typed.L[place], `${path}[${i}]`));
    }
}

/** Throws an error that names the innermost part of a value that marshall has refused. The SDK's own error is not passed
 * on, since it has no path, and may quote the value.
 * @type {(value: any, path: string, marshall: Function, depth?: number) => never} */
function refusePlain(value, path, marshall, depth = 0)
{
    const isList = Array.isArray(value);
    const [sample] = isSet(value) ? value : [value]; /* SDK 3 judges a Set by its first element. */
    const sdkRemedy = remedyForSdkValue(sample);
    const parts = isMap(value) ? value : Object.entries(isList || (isRecord(value) && sdkRemedy === undefined) ? value : {});

    for (const [name, part] of parts)
    {
        try
        {
            marshall({ [String(name)]: part });
        }
        catch
        {
            const inner = isList ? `${path}[${name}]` : `${path}.${String(name)}`;

            checkDepth(inner, depth);
            refusePlain(part, inner, marshall, depth + 1);
        }
    }
    const kind = kindOf(value);
    const remedy = sdkRemedy ?? PLAIN_REMEDIES.get(kind) ?? PLAIN_REMEDY;

    throw wrongValue(path, "a value that marshall can convert", value, remedy, value === undefined ? kind : `this ${kind}`);
}

/** @type {(values: unknown, path: string, marshall: Function) => object} */
function marshalled(values, path, marshall)
{
    /* Unlike marshall, a DocumentClient takes an instance of any class here, and skips its undefined members. */
    const plain = recordOf(values, path, value => value);
    let typed;

    try
    {
        /* With convertTopLevelContainer, marshall returns { M: attributes }. A DocumentClient sets that option in the
         * program's own marshallOptions at its first request (DynamoDBDocumentClientCommand in @aws-sdk/lib-dynamodb). */
        typed = marshall({})?.M === undefined ? marshall(plain) : marshall(plain).M;
    }
    catch
    {
        refusePlain(plain, path, marshall);
    }
    if (!isRecord(typed))
    {
        throw errorOf("INVALID", `marshall must return an object for ${path}, not ${kindOf(typed)}. Pass the SDK's marshall`);
    }
    return typed;
}

/** Converts an Item, a Key or ExpressionAttributeValues, whose values are plain if the program has passed marshall.
 * @type {(values: unknown, path: string, marshall?: Function) => object} */
function valuesOf(values, path, marshall)
{
    const typed = marshall === undefined ? values : marshalled(values, path, marshall);
    const attributes = recordOf(typed, path, (each, inner) => attributeOf(each, inner, marshall !== undefined));

    if (marshall !== undefined)
    {
        checkSdkValues(values, { M: attributes }, path);
    }
    return attributes;
}

/** @param {object} record */
function membersIn(record)
{
    return namesIn(record).filter(name => !IGNORED.includes(name));
}

/** A condition must never be dropped. So unknown members are refused, and known ones are read even if they are inherited.
 * @type {(members: object, path: string, required: object, marshall?: Function) => object} */
function membersOf(members, path, required, marshall)
{
    const converters = { ...required, ...OPTIONAL };
    const unknown = membersIn(members).find(name => !Object.hasOwn(converters, name));
    const missing = Object.keys(required).filter(name => members[name] === undefined);

    if (unknown !== undefined)
    {
        throw errorOf("INVALID", `${path} has the unknown member ${JSON.stringify(unknown)}. ` +
            `The members are ${Object.keys(converters).sort().join(", ")}`);
    }
    if (missing.length > 0)
    {
        throw errorOf("INVALID", `${path} lacks ${missing.join(" and ")}. It needs ${Object.keys(required).join(", ")}`);
    }
    return mapValues(converters, (convert, name) =>
        (members[name] === undefined ? undefined : convert(members[name], `${path}.${name}`, marshall)));
}

/** @type {(item: any, path: string, marshall?: Function) => object} */
function itemOf(item, path, marshall)
{
    const oneAction = "one action, such as { Put: { ... } }";
    const remedy = "Give each action an item of its own, and put its members inside the action";

    if (!isRecord(item))
    {
        throw wrongValue(path, `an object with ${oneAction}`, item, remedy);
    }
    const names = membersIn(item);
    const [action] = names;

    if (names.length !== 1)
    {
        throw errorOf("INVALID", `${path} must be an object with ${oneAction}, but it has ${names.join(", ") || "none"}. ${remedy}`);
    }
    if (!isRecord(item[action]))
    {
        throw wrongValue(`${path}.${action}`, "an object", item[action], `Each item has ${oneAction}`);
    }
    if (!Object.hasOwn(REQUIRED, action))
    {
        throw errorOf("INVALID", `${path} has the unknown action ${JSON.stringify(action)}. ` +
            `The actions are ${Object.keys(REQUIRED).join(", ")}`);
    }
    return { [action]: membersOf(item[action], `${path}.${action}`, REQUIRED[action], marshall) };
}

/** Returns the JSON of a request for TransactWriteItems.
 * @type {(items: unknown, marshall?: Function) => string} */
function requestOf(items, marshall)
{
    if (!Array.isArray(items))
    {
        throw wrongValue("items", "the array of TransactItems", items, "Pass only the array, such as [{ Put: { ... } }]");
    }
    if (items.length === 0)
    {
        throw errorOf("INVALID", "items must not be empty. Pass at least one item");
    }
    return JSON.stringify({ TransactItems: listOf(items, "items", (item, path) => itemOf(item, path, marshall)) });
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

module.exports = { isRecord, reasonsOf, requestOf, reviveBinary };
