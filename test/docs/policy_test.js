/* policy_test.js - the manual's commands work under the policy of docs/cron-on-aws.md. No emulator has IAM, so a proxy
 * denies the actions that the policy lacks. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const path = require("path");
const { test } = require("node:test");

const { ROOT } = require("../support/tool");
const { errorReply, tapTable } = require("../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const PAGE = fs.readFileSync(path.join(ROOT, "docs/cron-on-aws.md"), "utf8");
const ACTIONS = JSON.parse(/```json([^`]*)/.exec(PAGE)[1]).Statement.flatMap(statement => statement.Action);
const COMMANDS = ["run --schedule @yearly job -- true", "jobs", "jobs --overdue job", "show job", "list --stale",
    "list --held --prefix job", "pause --for 1h job", "resume job", "break --yes job", "raise --above 9",
    "reset --yes job", "doctor"];

test("the commands work, and doctor is brief", { skip: !ENDPOINT && "DDBLOCK_TEST_DYNAMODB_ENDPOINT is not set" }, async t =>
{
    const ddblock = await tapTable(t, ENDPOINT, (operation, parameters, send) =>
        (operation === "CreateTable" || ACTIONS.includes(`dynamodb:${operation}`)
            ? send(parameters) : errorReply("AccessDeniedException")));

    for (const command of COMMANDS)
    {
        const { status, output } = await ddblock(command);

        assert.strictEqual(status, 0, `${command}: ${output}`);
    }
    const notes = (await ddblock("doctor")).output.match(/^note (?!connection|run).*/gm);

    assert.strictEqual(notes.length, 4); /* legacy replicas, fences, and the two actions of fail-closed locks */
    assert.deepStrictEqual(notes.filter(note => note.length > 90), []);
});
