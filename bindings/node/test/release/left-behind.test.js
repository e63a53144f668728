/* left-behind.test.js - what is left of terminated workers once the library has given up on their table. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const support = require("../support.js");

test("workers that end while the table does not answer leave no thread or descriptor behind", async () =>
{
    const server = await support.startSilent();
    const { out, code } = await support.run(`
        const fs = require("fs");
        const { Worker } = require("worker_threads");
        const support = require(process.env.SUPPORT);
        const work = \`
            const support = require(process.env.SUPPORT);
            const client = new (require(support.PACKAGE).FailOpen)({
                dynamodb: { ...support.place(process.env.SILENT), credentials: async () => support.KEYS },
                lockTable: "locks", partitionKey: "id", leaseDurationMs: 60000
            });
            client.acquireLock("never");
            client.showLock("never");
            setTimeout(() => require("worker_threads").parentPort.postMessage("waits"), 300);\`;
        const count = () => ["task", "fd"].map(what => fs.readdirSync("/proc/self/" + what).length);
        const run = async () => {
            const worker = new Worker(work, { eval: true });
            await new Promise(resolve => worker.once("message", resolve));
            await worker.terminate();
        };
        (async () => {
            await fs.promises.stat("."); // Node's own threads are there from now on
            const before = count();
            await Promise.all([run(), run(), run()]);
            while (count().some((some, i) => some > before[i])) {
                await support.sleep(100); // the library gives up on a table after ten seconds
            }
            console.log("as before");
        })();`, { env: { SILENT: server.endpoint } });
    server.stop();
    assert.deepStrictEqual({ out, code }, { out: "as before\n", code: 0 });
});

support.mustEnd();
