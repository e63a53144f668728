/* lookups_test.js - what DNS lookups that hang cost a program, and what it can do meanwhile. It uses the release build. */
"use strict";

const assert = require("assert");
const { execFileSync } = require("child_process");
const crypto = require("crypto");
const { once } = require("events");
const fs = require("fs");
const os = require("os");
const path = require("path");
const { test } = require("node:test");
const { setTimeout: sleep } = require("timers/promises");

const { BadNetwork, makeCertificates, whyNoNetwork } = require("../../cli/aws/bad-network");
const { RELEASE_BUILD, ROOT } = require("../../support/tool");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const TABLE = `lookups-${crypto.randomUUID()}`;
const ENV = {
    PATH: process.env.PATH,
    PYTHONPATH: `${RELEASE_BUILD}/bindings/python`,
    DDBLOCK_CONFIG: "/dev/null",
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_REGION: "us-east-1",
    AWS_ACCESS_KEY_ID: "test",
    AWS_SECRET_ACCESS_KEY: "test"
};

/* It goes on asking for locks once its own are lost, as a service would. */
const SERVICE = `
import concurrent.futures, contextlib, ddblock
store = ddblock.dynamodb("${TABLE}", lease=10)
with concurrent.futures.ThreadPoolExecutor(10) as pool:
    locks = list(pool.map(lambda i: store.lock(f"shard-{i}", timeout=60).acquire(), range(500)))
print("ready", flush=True)
while True:
    with contextlib.suppress(ddblock.Error), store.lock("more", timeout=1):
        pass`;

const IDLER = `
import contextlib, ddblock
store = ddblock.dynamodb("${TABLE}")
with contextlib.suppress(ddblock.Error):
    store.lock("idle", timeout=0).acquire()
input()`;

const FORKER = `
import ddblock, os, sys
with ddblock.dynamodb("${TABLE}").lock("parent", timeout=60):
    if os.fork() == 0:
        with ddblock.dynamodb("${TABLE}").lock("child", timeout=60):
            sys.exit(0)
    assert os.wait()[1] == 0`;

const PLUGIN = `
#include <ddblock/ddblock.h>
#include <stdlib.h>
static ddblock_store *store;
void close_store(void)
{
    ddblock_store_close(store);
    store = NULL;
}
int work(void)
{
    ddblock_dynamodb_options options;
    ddblock_id id = ddblock_id_string("plugin");
    ddblock_client *client = NULL;
    ddblock_lock *lock = NULL;
    int failed;

    ddblock_dynamodb_options_init(&options);
    options.lock_table = "${TABLE}";
    failed = ddblock_store_open_dynamodb(&options, &store, NULL) || ddblock_client_open(store, NULL, &client, NULL) ||
             ddblock_acquire(client, &id, NULL, &lock, NULL) || ddblock_release(lock, NULL);
    ddblock_client_close(client);
    atexit(close_store); /* as for a static object in C++ */
    return failed;
}`;

const pluginHost = (closes, shared) => `
import _ctypes, ctypes, os, time
plugin = ctypes.CDLL("./plugin.so")
assert plugin.work() == 0
${closes ? "plugin.close_store()" : ""}
_ctypes.dlclose(plugin._handle)
loaded = "plugin.so" in open("/proc/self/maps").read()
${shared ? "assert not loaded" : ""}
while len(os.listdir("/proc/self/task")) > ${closes ? "1" : "1 + loaded"}:  # an open store has a thread
    time.sleep(0.05)`;

async function openNetwork(t, directory, faults)
{
    const network = new BadNetwork(ENDPOINT, directory, fs.mkdtempSync(`${directory}/home-`));

    t.after(() => network.close());
    await network.open(faults);
    return network;
}

async function expectSuccess(network, program)
{
    const { status, output } = await network.start(["python3", "-c", program], ENV).ended;

    assert.equal(status, 0, output);
}

/* The outage outlasts both the leases and the 10 s after which glibc gives up a lookup. */
async function measureOutage(t, network)
{
    const child = network.start(["python3", "-c", SERVICE], ENV);
    const most = { fd: 0, task: 0 };

    t.after(() => child.kill("SIGKILL"));
    await Promise.race([once(child.stdout, "data"), child.ended.then(({ output }) => assert.fail(output))]);
    network.change({ down: true });
    for (const end = performance.now() + 16000; performance.now() < end; await sleep(50))
    {
        if (child.exitCode !== null || child.signalCode !== null)
        {
            assert.fail(`the service ended with ${child.exitCode ?? child.signalCode}: ${(await child.ended).output.slice(-2000)}`);
        }
        for (const kind in most)
        {
            most[kind] = Math.max(most[kind], fs.readdirSync(`/proc/${child.pid}/${kind}`).length);
        }
    }
    return most;
}

test("lookups", { skip: whyNoNetwork(ENDPOINT) || (!fs.existsSync(`${RELEASE_BUILD}/src/libddblock.a`) && "no release build") }, async t =>
{
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), "ddblock-lookups-"));

    t.after(() => fs.rmSync(directory, { recursive: true }));
    makeCertificates(directory);
    execFileSync(`${RELEASE_BUILD}/cli/ddblock`, ["table", "create", "--endpoint", ENDPOINT, TABLE], { env: { ...ENV, HOME: directory } });

    await t.test("an outage costs 500 locks at most 200 descriptors and 16 threads", async each =>
    {
        const network = await openNetwork(each, directory, {});
        const { fd, task } = await measureOutage(each, network);

        each.diagnostic(`${fd} descriptors, ${task} threads`);
        assert.match(network.events.join("\n"), /"down":true.*name server/s);
        assert.ok(fd <= 200 && task <= 16, `${fd} descriptors, ${task} threads`);
    });

    /* With one attempt, the call ends as soon as its first lookup fails. */
    await t.test("a failed lookup is repeated although no request is under way", async each =>
    {
        const network = await openNetwork(each, directory, { fronts: [] });
        const child = network.start(["python3", "-c", IDLER], { ...ENV, AWS_MAX_ATTEMPTS: "1" });

        each.after(() => child.kill("SIGKILL"));
        for (const end = performance.now() + 60000; network.events.filter(event => event.endsWith("example.test A")).length < 4; await sleep(50))
        {
            assert.ok(performance.now() < end, network.events.join("\n"));
        }
    });

    /* From here on, a second lookup answers, and the lost one hangs for four more seconds. */
    await t.test("a program forks and exits during a lookup", async each =>
        expectSuccess(await openNetwork(each, directory, { lostLookups: 1 }), FORKER));

    for (const [name, closes, shared] of [
        ["a plugin with the static library survives dlclose during a lookup", true, false],
        ["so does one whose destructor closes the store", false, false],
        ["a plugin with the shared library is really unloaded", false, true]
    ])
    {
        await t.test(name, async each =>
        {
            const network = await openNetwork(each, directory, { lostLookups: 1 });

            fs.writeFileSync(`${network.directory}/plugin.c`, PLUGIN);
            execFileSync("cc", ["-shared", "-fPIC", `-I${ROOT}/include`, "plugin.c", `${RELEASE_BUILD}/src/libddblock.${shared ? "so" : "a"}`,
                `-Wl,-rpath,${RELEASE_BUILD}/src`, "-lcurl", "-lssl", "-lcrypto", "-lsqlite3",
                "-o", "plugin.so"], { cwd: network.directory });
            await expectSuccess(network, pluginHost(closes, shared));
        });
    }
});
