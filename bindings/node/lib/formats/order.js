/* order.js - the order in which several locks are acquired. It is the order of ddblock_id_compare in the C library,
 * which never changes. This copy is needed when there is no addon. */
"use strict";

/* Writes a number as src/wire/decimal.c does: in full from 10^-7 to below 10^38, and otherwise like 1.5E+40. */
function canonical(text)
{
    const [, sign, whole, fraction = "", exponent = "0"] = /^(-?)(\d+)(?:\.(\d+))?(?:e(.+))?$/.exec(text) ?? [];
    const digits = (whole + fraction).replace(/0+$/, "");
    const point = whole.length + Number(exponent);

    if (point > 38 || point < -6)
    {
        return `${sign}${digits.replace(/^(.)(?=.)/, "$1.")}E${point > 0 ? "+" : ""}${point - 1}`;
    }
    if (exponent === "0")
    {
        return text;
    }
    return sign + (point > 0 ? digits.padEnd(point, "0") : `0.${"0".repeat(-point)}${digits}`);
}

/* Keys are ordered by the letter of their type, and then by their bytes. */
function bytesOf(key)
{
    if (Buffer.isBuffer(key))
    {
        return Buffer.concat([Buffer.from("B"), key]);
    }
    if (key === undefined)
    {
        return Buffer.alloc(0);
    }
    return Buffer.from(typeof key === "string" ? `S${key}` : `N${canonical(key.number)}`);
}

/* a and b are [partition, sort], as idOf returns them. */
function compareIds(a, b)
{
    return Buffer.compare(bytesOf(a[0]), bytesOf(b[0])) || Buffer.compare(bytesOf(a[1]), bytesOf(b[1]));
}

module.exports = { compareIds };
