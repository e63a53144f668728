/* once_test.js - a job that is needed once in a period, on a lock that the other client uses as well. It
 * writes whole items, and so removes the marks: the job may run again, and nobody is robbed. */
"use strict";

const assert = require("assert");
const { test } = require("node:test");
const sides = require("./sides.js");

const THEIRS = { config: { leaseDurationMs: 20000, heartbeatPeriodMs: 500 } };

function once(where, lock, ...options)
{
    return sides.tool(where, ["run", "--once-per", "1h", "--table", where.table, ...options, lock.text, "--",
        "echo", "ran"]);
}

async function expectRun(running, output)
{
    const { status, out, err } = await running;

    assert.equal(status, 0, err);
    assert.equal(out, output);
}

async function play(where, lock)
{
    const first = sides.theirs(where, lock, "npm", THEIRS);

    /* It keeps a run from beginning, and its release lets it begin. */
    assert.equal(await first.held, 1);
    assert.equal((await once(where, lock, "--no-wait")).status, 75);
    const waiting = once(where, lock);
    await first.release();
    await expectRun(waiting, "ran\n");
    await expectRun(once(where, lock), "");

    const item = await sides.readItem(where, lock);
    assert.ok(["jobRun", "jobRunBefore", "jobRuns", "jobToken"].every(name => name in item));

    /* Its acquisition counts on from our token, and removes the marks. */
    const second = sides.theirs(where, lock, "npm", THEIRS);
    assert.equal(await second.held, 3);
    await second.release();
    assert.equal((await sides.readItem(where, lock)).doneUnixMs, undefined);
    await expectRun(once(where, lock), "ran\n");

    /* The outcomes went with the marks, and start afresh. */
    const { out } = await sides.tool(where, ["jobs", "--json", "--table", where.table, lock.text]);
    assert.deepEqual(JSON.parse(out).runs.map(run => run.result), ["succeeded"]);
}

test("a job that is needed once, and the npm package", sides.options(2), async t =>
{
    let number = 0;

    for (const [emulator, endpoint] of sides.emulators())
    {
        const where = await sides.makeTable(endpoint, "S", "");
        await sides.subtest(t, where, emulator, () => play(where, sides.name({ S: `job-${number++}` })));
    }
    await sides.endAll();
});
