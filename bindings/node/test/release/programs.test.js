/* programs.test.js - programs as people write them for dynamodb-lock-client, run with that package and with the
 * drop-in: they print the same. jest/orders.jest.js does the same under Jest, with a mocked dynamodb. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const fs = require("fs");
const path = require("path");
const test = require("node:test");

const support = require("../support.js");

const NPM_PACKAGE = path.join(support.MODULES, "dynamodb-lock-client");
const PRELOAD = path.join(__dirname, "../preload.js");
const DIR = path.join(__dirname, "programs");
const EXPECTED = {
    "command.js": { out: "token 1\nended with 3\n", code: 3 },
    "lambda.js": { out: "409 200\n200\n", code: 0 },
    "leader.js": { out: "first leads in term 1\nsecond leads in term 2\n", code: 0 },
    "migrate.js": { out: "create users\nadd index\nup to date\n", code: 0 },
    "scheduler.js": { out: "runs elsewhere\nruns elsewhere\nreport written \n", code: 0 },
    "server.js": { out: "200 200 200\nbalance 70\n", code: 0 },
    "worker.js": { out: "{\"red\":[1,2],\"blue\":[1,2]} 0\n", code: 0 }
};

function runWith(name, PROGRAM_IMPORTS)
{
    return support.run(`
        const support = require(process.env.SUPPORT);
        Promise.all([support.createTable("locks"), support.createTable("sorted", "SS")])
            .then(() => require(${JSON.stringify(path.join(DIR, name))}));`, {
        args: ["-r", PRELOAD],
        env: { PROGRAM_IMPORTS, NODE_TEST_KEY: `RUN${crypto.randomBytes(8).toString("hex")}` }
    });
}

for (const name of fs.readdirSync(DIR))
{
    test(name, async () =>
    {
        const [npmPackage, dropIn] = await Promise.all([NPM_PACKAGE, support.PACKAGE].map(imported => runWith(name, imported)));

        assert.deepStrictEqual({ npmPackage, dropIn }, { npmPackage: EXPECTED[name], dropIn: EXPECTED[name] });
    });
}

test("jest/orders.jest.js, with either", () =>
{
    support.runJest(["orders"], 3, { imported: NPM_PACKAGE });
    support.runJest(["orders"], 3);
});

support.mustEnd();
