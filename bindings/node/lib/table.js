/* table.js - creates the lock table. */
"use strict";

const { errorOf, needsLibrary } = require("./base/errors.js");
const { KINDS, checkNames, checkOption, pick } = require("./options/options.js");

const keyType = { must: "\"S\", \"N\" or \"B\"", isValid: value => ["S", "N", "B"].includes(value) };

const OPTIONS = {
    ifNotExists: KINDS.flag,
    partitionType: keyType,
    sortType: keyType,
    timeoutMs: KINDS.duration,
    deletionProtection: KINDS.flag,
    pointInTimeRecovery: KINDS.flag,
    forget: KINDS.flag
};

/* The options that the addon copies into ddblock_table_options. */
const FIELDS = Object.keys(OPTIONS);

async function createTable(library, config, options)
{
    if (library === undefined)
    {
        throw needsLibrary("createTable");
    }
    checkNames(options, FIELDS, "createTable");
    FIELDS.filter(name => options[name] !== undefined).forEach(name => checkOption(name, options[name], OPTIONS));
    if (config.store !== undefined)
    {
        return; /* A lock file and a memory store need no table. */
    }
    if (config.sortKey === undefined && options.sortType !== undefined)
    {
        throw errorOf("INVALID", "sortType needs a client with a sortKey");
    }
    /* The value of a ddblock_key_type is the character code of its letter. */
    await library.createTable({
        ...pick(options, FIELDS),
        partitionType: options.partitionType?.charCodeAt(0),
        sortType: config.sortKey && (options.sortType ?? "S").charCodeAt(0)
    });
}

module.exports = { FIELDS, createTable };
