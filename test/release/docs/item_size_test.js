/* item_size_test.js - measures a lock's item after every write of the tool, and compares the largest with ddblock-capacity(7). */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const { describe, test } = require("node:test");

const { excerpt } = require("../../faults/recipes/build");
const { DDBLOCK, start, wallClockAhead } = require("../../support/tool");
const { tap } = require("../../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const DAY_S = 86400;
/* The runs begin at noon on a 1 July, so that neither the time of day nor a change of the clocks affects their texts. */
const FIRST_RUN_S = Math.round((Date.UTC(new Date().getFullYear() + 1, 6, 1, 12) - Date.now()) / 1000);
const [KEY, OWNER, DATA] = ["job", "o".repeat(31), "data"]; /* A run records at most 31 bytes of its owner. */
/* The page rounds up, and allows for the longer numbers of real tokens, waits and durations. */
const ROUNDING = 1.2;

const SUCCEED = ["true"];
const FAIL = ["false"];
const LOSE = [DDBLOCK, "break", "--yes", KEY];
const HEALTHY = Array(7).fill(SUCCEED);
/* Alternating results keep each run's intervals, and the last seven fill all eight places (docs/protocol.md, "Outcomes of jobs"). */
const TROUBLED = [FAIL, SUCCEED, FAIL, SUCCEED, LOSE, SUCCEED, ...Array(5).fill(FAIL), LOSE, LOSE];

/* Each row of the page, with its options, and the commands that run for each of its columns. */
const ROWS = {
    "a plain lock": { options: [], columns: [[SUCCEED], [FAIL, LOSE]] },
    "`--forget`": { options: ["--forget", "30d"], columns: [[SUCCEED], [FAIL, LOSE]] },
    "`--once-per`": { options: ["--once-per", "1d"], columns: [HEALTHY, TROUBLED] },
    "`--schedule`": { options: ["--schedule", "CRON_TZ=Europe/Berlin 0 3 * * *"], columns: [HEALTHY, TROUBLED] }
};

/** @param {number[]} numbers */
const sum = numbers => numbers.reduce((a, b) => a + b, 0);

/** The rules are those of "DynamoDB item sizes and formats", in the developer guide.
 * @param {{ S?: string, B?: string, N?: string, L?: any[] }} value @returns {number} */
function sizeOf({ S, B, N, L })
{
    if (L)
    {
        return 3 + L.length + sum(L.map(sizeOf));
    }
    if (N)
    {
        return 1 + Math.ceil(N.replace(/0+$/, "").length / 2);
    }
    return B ? Buffer.byteLength(B, "base64") : Buffer.byteLength(S);
}

/** Creates a table. Returns a function that runs one command a day there, and returns the item's largest size meanwhile.
 * @param {import("node:test").TestContext} t @param {string[]} options
 * @returns {Promise<(commands: string[][]) => Promise<number>>} */
async function measuredTable(t, options)
{
    let largest = 0;
    let runs = 0;
    const { env, ddblock } = await tap(t, ENDPOINT, async (operation, parameters, send) =>
    {
        const reply = await send(parameters);

        if (operation === "UpdateItem")
        {
            const { body } = await send({ TableName: parameters.TableName, Key: parameters.Key, ConsistentRead: true }, "GetItem");

            largest = Math.max(largest, sum(Object.entries(JSON.parse(body).Item).map(([name, value]) => name.length + sizeOf(value))));
        }
        return reply;
    });

    env.DDBLOCK_TABLE = `size-${crypto.randomUUID()}`;
    await ddblock(`table create ${env.DDBLOCK_TABLE}`).ended;
    return async commands =>
    {
        largest = 0;
        for (const command of commands)
        {
            const words = ["run", "--lease", "1m", "--owner", OWNER, "--data", DATA, ...options, KEY, "--", ...command];
            const clock = wallClockAhead(FIRST_RUN_S + DAY_S * runs++);
            const { status, output } = await start(DDBLOCK, words, { env: { ...env, ...clock } }).ended;

            assert.strictEqual(status, command === LOSE ? 76 : Number(command === FAIL), output);
        }
        return largest;
    };
}

describe("an item has the size that the page says", { skip: !ENDPOINT && "DDBLOCK_TEST_DYNAMODB_ENDPOINT is not set" }, () =>
{
    for (const [row, { options, columns }] of Object.entries(ROWS))
    {
        test(row, async t =>
        {
            const largestDuring = await measuredTable(t, options);
            const cells = excerpt("docs/reference/ddblock-capacity.7.md", RegExp(`(?<=^\\| ${row} \\|).*`, "m"));
            const stated = cells.replaceAll(",", "").split("|").map(Number);

            for (const [column, commands] of columns.entries())
            {
                const measured = await largestDuring(commands) - (KEY + OWNER + DATA).length;

                t.diagnostic(`${measured} bytes`);
                assert(measured <= stated[column] && stated[column] <= measured * ROUNDING, `${measured} bytes, not ${stated[column]}`);
            }
        });
    }
});
