/* with_conflicts.js - runs a command whose first transactions collide: node with_conflicts.js COUNT COMMAND…
 *
 * No emulator can be made to report a conflict, so a proxy fakes the reply, after the API reference for
 * TransactionCanceledException. The last line of the output says how many transactions were sent. */
"use strict";

const env = { ...process.env }; /* The modules below change it. */

const { start } = require("../support/tool");
const { tap } = require("../support/wiretap");

const CONFLICT = {
    status: 400,
    body: JSON.stringify({
        __type: "com.amazonaws.dynamodb.v20120810#TransactionCanceledException",
        Message: "from the test's proxy",
        CancellationReasons: [{ Code: "TransactionConflict" }, { Code: "None" }]
    })
};

async function main(count, program, ...words)
{
    const untilExit = { after: () => undefined };
    let sent = 0;
    const proxy = await tap(untilExit, env.AWS_ENDPOINT_URL_DYNAMODB, (operation, parameters, send) =>
    {
        if (operation !== "TransactWriteItems")
        {
            return send(parameters);
        }
        sent++;
        return sent <= Number(count) ? CONFLICT : send(parameters);
    });

    env.AWS_ENDPOINT_URL_DYNAMODB = proxy.env.AWS_ENDPOINT_URL_DYNAMODB;
    const { status, output } = await start(program, words, { env }).ended;

    process.stdout.write(`${output}${sent} transactions\n`, () => process.exit(status ?? 128));
}

main(...process.argv.slice(2));
