/* id.js - a lock's id in the form that the addon takes. */
"use strict";

const { isUint8Array } = require("util").types;

const { errorOf } = require("../base/errors.js");

/* Converts a partition key or sort key to the form that the addon takes. */
function keyOf(value, name)
{
    if (typeof value === "string" || Buffer.isBuffer(value))
    {
        return value;
    }
    if (isUint8Array(value))
    {
        return Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    }
    if (typeof value === "bigint" || Number.isFinite(value))
    {
        return { number: String(value) };
    }
    throw errorOf("INVALID", `the ${name} of the lock's id must be a string, a number or a Buffer`);
}

/** Returns the id in a lock's _config, in the form that the addon takes.
 * @param {import("../acquisition/implementation.js").Settings} config */
function idOf({ partitionID, sortKey, sortID })
{
    return [keyOf(partitionID, "partition key"), sortKey === undefined ? undefined : keyOf(sortID, "sort key")];
}

module.exports = { idOf, keyOf };
