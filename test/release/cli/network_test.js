/* network_test.js - the tool on bad networks, over HTTPS and with the C library's own resolver.
 *
 *     node test/release/cli/network_test.js [PATTERN]
 *
 * The conditions mostly wait, so they run at the same time. The tool's timeouts leave some of them less than a second
 * to spare. So the test repeats a condition that failed while the machine stalled. */
"use strict";

const assert = require("assert");
const { execFileSync, spawn } = require("child_process");
const crypto = require("crypto");
const { once } = require("events");
const fs = require("fs");
const os = require("os");
const path = require("path");
const { test } = require("node:test");
const { setTimeout: sleep } = require("timers/promises");

const { BadNetwork, makeCertificates, whyNoNetwork } = require("../../cli/aws/bad-network");
const { unhurried, watch } = require("../../support/stalls");
const { DDBLOCK, ROOT } = require("../../support/tool");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const TABLE = `network-${crypto.randomUUID()}`;
const ENV = {
    PATH: process.env.PATH,
    LD_LIBRARY_PATH: process.env.LD_LIBRARY_PATH,
    ASAN_OPTIONS: "detect_leaks=0", /* libcurl leaves a lookup that hangs behind, as we ask it to */
    DDBLOCK_CONFIG: "/dev/null",
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_REGION: "us-east-1"
};
const HAS_IPV6 = os.networkInterfaces().lo?.some(({ address }) => address === "::1");
const BOTH = { fronts: ["old", "new"] };
const MOVED = { oldDead: true, fronts: ["new"] };
const FIRST_DEAD = { nameServers: 2, firstNameServerDead: true };
const SICK = { oldErrors: Infinity, fronts: ["new"] };
const NO_ANSWERS = { lostLookups: Infinity };
const EMPTY = { fronts: [] };
const MANY = "--wait 60s --limit 16 --exclusive";
const NO_NAMES = { failedLookups: Infinity };

/* These prepare a source of credentials, and return its variables. */
function staticKeys()
{
    return { AWS_ACCESS_KEY_ID: "test", AWS_SECRET_ACCESS_KEY: "test" };
}

function webIdentity(home)
{
    fs.writeFileSync(`${home}/token`, "test");
    return { AWS_ROLE_ARN: "arn:aws:iam::111122223333:role/job", AWS_WEB_IDENTITY_TOKEN_FILE: `${home}/token` };
}

function login(home, network, leftMs = -1000)
{
    fs.mkdirSync(`${home}/.aws/sso/cache`, { recursive: true });
    fs.writeFileSync(`${home}/.aws/config`, "[default]\nsso_session = s\nsso_account_id = 111122223333\nsso_role_name = job\n" +
        "[sso-session s]\nsso_region = us-east-1\nsso_start_url = https://keys.example.test\n");
    fs.writeFileSync(`${home}/.aws/sso/cache/${crypto.createHash("sha1").update("s").digest("hex")}.json`, JSON.stringify({
        accessToken: "old", expiresAt: new Date(Date.now() + leftMs).toISOString(), refreshToken: "test",
        clientId: "test", clientSecret: "test", registrationExpiresAt: "2100-01-01T00:00:00Z"
    }));
    return {};
}

function loginWithStalledRenewal(home, network)
{
    return { ...login(home, network, 3 * 60 * 1000), AWS_ENDPOINT_URL_SSO_OIDC: network.urlOf("old") };
}

/* The outage that docs/how-it-works.md promises for a job, less the time that this test needs to notice a heartbeat and to
 * end the outage. test/unit/cli/outages_test.c checks the whole table exactly, in simulated time. */
function promisedMs(lease)
{
    const page = fs.readFileSync(path.join(ROOT, "docs/how-it-works.md"), "utf8");

    return page.match(new RegExp(`^\\| ${lease},.* ([\\d.]+) s \\| [\\d.]+ s \\|$`, "m"))[1] * 1000 - 200;
}

/* "faults" are there from the start. "later" begin under the job, which then runs for a whole lease, or for "seconds".
 * "replies" says how many the fronts must have sent, by HTTP status. "after" is a message to wait for.
 * With "aged", the later faults begin only once the DNS answer has expired.
 * "alone" runs a condition after the others, because it needs many connections in a short time. A front accepts only one
 * in each turn of the event loop (https://github.com/libuv/libuv/pull/3696), and the others make those turns slow.
 * "standin" gives a condition its own bench/standin.c instead of the emulator. A lease of 5 s leaves a probe that goes back
 * 0.3 s for its reply. The shared emulator can take that long without counting as stalled. */
const CONDITIONS = {
    "an aged connection closes, and the name is gone": { aged: true, later: { connections: "closed", ...EMPTY } },
    "an aged connection closes, and lookups hang": { aged: true, later: { connections: "closed", ...NO_ANSWERS } },
    "the same with many locks": { aged: true, flags: MANY, later: { connections: "closed", ...NO_ANSWERS } },
    "an aged address moves, and a lookup is lost": { aged: true, later: { connections: "closed", ...MOVED, lostLookups: 1 } },
    "an aged address answers 404, and lookups fail for a moment": {
        aged: true, later: { connections: "closed", ...SICK, oldErrorStatus: 404, failedLookups: 4 }
    },
    "an aged address hangs, and lookups fail for a while": {
        aged: true, later: { connections: "closed", fronts: ["new"], oldHangs: true, failedLookups: 8 }
    },
    "the name gives another address, and lookups and replies get slow": {
        aged: true, later: { fronts: ["new"], lookupMs: 1200, replyMs: 1400 }
    },
    "the promised outage, with a lease of a minute": { lease: 60, later: { outageMs: promisedMs("1 min") } },
    "the address moves, and the first name server dies": { lease: 60, faults: { nameServers: 2 }, later: { ...MOVED, ...FIRST_DEAD } },
    "a container is stopped while a heartbeat tries to connect": { lease: 60, later: { down: true }, seconds: 28, stopped: true, status: 143 },
    "an outage of 20 s": { lease: 30, later: { down: true }, upAfterMs: 20000 },
    "one of two addresses returns from an outage": { lease: 30, faults: BOTH, later: { down: true, oldDead: true }, upAfterMs: 17000 },
    "the connection closes, and handshakes get slow": { lease: 30, later: { connections: "closed", handshakeMs: 2200 } },
    "the connection goes silent": { later: { connections: "silent" } },
    "the connection goes silent, and lookups fail": { later: { connections: "silent", ...NO_NAMES } },
    "the connection closes, and lookups fail": { later: { connections: "closed", ...NO_NAMES } },
    "connections break, and the name is gone": { later: { oldResets: 6, ...EMPTY } },
    "the same with IPv6": { faults: { ipv6: true }, later: { oldResets: 6, ...EMPTY } },
    "the same without TLS, where the last address is not used": { faults: { tls: false }, later: { oldResets: 6, ...EMPTY }, status: 76 },
    "connections of many locks break, and the name is gone": { alone: true, flags: MANY, later: { oldResets: 40, ...EMPTY } },
    "connections break, and lookups hang": { later: { oldResets: 4, ...NO_ANSWERS } },
    "an outage, after which lookups fail": { lease: 30, later: { down: true, ...NO_NAMES }, upAfterMs: 17000 },
    "an outage, after which lookups hang": { lease: 20, later: { down: true, ...NO_ANSWERS }, upAfterMs: 12500 },
    "such an outage with IPv6": { lease: 20, faults: { ipv6: true }, later: { down: true, ...NO_ANSWERS }, upAfterMs: 12500 },
    "the address moves, and a lookup is lost": { lease: 17, later: { ...MOVED, lostLookups: 1 } },
    "the name is gone, and its last address has a new owner": {
        later: { connections: "closed", oldStranger: true, ...EMPTY }, status: 76, replies: { 200: 1 }, says: /certificate.*last address/
    },
    "the address moves, and a lookup fails": { later: { ...MOVED, failedLookups: 2 } },
    "the address moves, and lookups get slow": { lease: 30, later: { ...MOVED, lookupMs: 3000 } },
    "the address moves": { later: MOVED },
    "one of two addresses dies": { faults: BOTH, later: { oldDead: true } },
    "the server answers 500, and its name moves": { later: SICK, replies: { 500: 2 } },
    "the server answers 500 for a while, and lookups fail": { lease: 20, later: { oldErrors: 4, ...NO_NAMES } },
    "the server answers 500 for a while, and handshakes get slow": { later: { oldErrors: 6, handshakeMs: 3000 } },
    "the same with a short lease": { lease: 5, standin: true, later: { oldErrors: 2, handshakeMs: 3000 } },
    "the server answers 500 for a while, and lookups hang": { later: { oldErrors: 3, ...NO_ANSWERS } },
    "a distant server answers 500, and its name moves": { faults: { handshakeMs: 1300 }, later: SICK },
    "the server answers 500, and its name moves to a distant one": { later: { ...SICK, handshakeMs: 1300 } },
    "the server answers 500, its name moves, and a lookup is lost": { lease: 15, later: { ...SICK, lostLookups: 1 } },
    "replies get slow": { later: { replyMs: 1500 } },
    "the promised outage, with the default lease": { later: { outageMs: promisedMs("10 s") } },
    "handshakes get slow before a fail-closed release": {
        flags: "--fail-closed", later: { connections: "closed", handshakeMs: 2200 }, seconds: 0, replies: { 200: 2 }
    },
    "a container is stopped in an outage": { lease: 60, later: { down: true }, seconds: 0, stopped: true, status: 143 },

    "a healthy network": { flags: "--no-wait" },
    "slow lookups": { faults: { lookupMs: 3000 } },
    "slow lookups, without waiting": { flags: "--no-wait", faults: { lookupMs: 3000 } },
    "a dead first name server": { faults: FIRST_DEAD },
    "a dead first name server, without waiting": { flags: "--no-wait", faults: FIRST_DEAD },
    "a dead first name server, with a lease that is over by then": { lease: 4, faults: FIRST_DEAD },
    "a dead first name server, with a lease that is nearly over by then": { lease: 7, faults: FIRST_DEAD, later: {} },
    "a job that is stopped before its first heartbeat does not start": {
        flags: "--verbose --wait 60s --lease 7s", faults: { handshakeMs: 5000, replyMs: 500 },
        after: /acquired/, stopped: true, status: 143, says: /^(?!.*the command runs)/s
    },
    "a dead first name server, fail-closed": { flags: "--fail-closed --wait 60s", faults: FIRST_DEAD },
    "a dead first name server, for a list": { command: `list --table ${TABLE}`, faults: FIRST_DEAD },
    "a dead first name server, for a new table": { command: `table create ${TABLE}-2`, faults: FIRST_DEAD },
    "a lost lookup": { flags: "--no-wait", faults: { lostLookups: 1 } },
    "two failed lookups": { flags: "--no-wait", faults: { failedLookups: 2 } },
    "slow handshakes": { flags: "--no-wait", faults: { handshakeMs: 2200 } },
    "a stalled handshake": { flags: "--no-wait", faults: { stalledHandshakes: 1 } },
    "one dead address of two": { flags: "--no-wait", faults: { ...BOTH, oldDead: true } },
    "no living address": { flags: "--no-wait", faults: { oldDead: true }, status: 69, says: /cannot reach table/ },

    "STS replies slowly": { keys: webIdentity, faults: { keysReplyMs: 6000 } },
    "STS has slow handshakes": { keys: webIdentity, faults: { keysHandshakeMs: 4000 } },
    "STS with a dead first name server": { keys: webIdentity, faults: FIRST_DEAD },
    "STS with a twentieth of a processor": { keys: webIdentity, starved: true },
    "STS cannot be reached": { keys: webIdentity, command: `list --table ${TABLE}`, faults: { down: true }, status: 69, says: /cannot reach https:..keys/ },
    "SSO with a dead first name server": { keys: login, faults: FIRST_DEAD },
    "a valid SSO login whose renewal stalls": { keys: loginWithStalledRenewal, flags: "--no-wait", faults: { fronts: ["new"], oldDead: true } }
};

async function startStandin(t)
{
    const child = spawn(process.env.DDBLOCK_STANDIN, { stdio: ["pipe", "pipe", "inherit"] });

    t.after(() => child.stdin.end());
    const [port] = await once(child.stdout, "data");

    return `http://127.0.0.1:${Number(port)}`;
}

async function starve(child)
{
    while (child.kill("SIGSTOP"))
    {
        await sleep(95);
        child.kill("SIGCONT");
        await sleep(5);
    }
}

async function play(network, condition)
{
    const { lease = 10, seconds = lease, flags = `--wait 60s --lease ${lease}s`, keys = staticKeys, later } = condition;
    const { command = `run --table ${TABLE} ${flags} ${crypto.randomUUID()} -- cat` } = condition;

    await network.open(condition.faults ?? {});
    const child = network.start([DDBLOCK, ...command.split(" ")], { ...ENV, ...keys(network.directory, network) });

    if (later)
    {
        child.stdin.write("the job runs\n");
        await Promise.race([once(child.stdout, "data"), child.ended]);
        await sleep(condition.aged ? 62000 : 0);
        network.change(later);
        if (condition.upAfterMs)
        {
            setTimeout(() => network.change({ down: false }), condition.upAfterMs).unref();
        }
        await Promise.race([sleep(seconds * 1000), child.ended]);
    }
    if (condition.after)
    {
        const said = new Promise(resolve => child.stderr.on("data", text => condition.after.test(text) && resolve()));

        await Promise.race([said, child.ended]);
    }
    if (condition.stopped) /* as by "docker stop" */
    {
        child.kill("SIGTERM");
        setTimeout(() => child.kill("SIGKILL"), 10000).unref();
    }
    else
    {
        child.stdin.destroy();
    }
    if (condition.starved)
    {
        await starve(child);
    }
    const { status, output } = await child.ended;
    const story = `status ${status}\n${output}${network.events.join("\n")}`;

    assert.equal(status, condition.status ?? 0, story);
    assert.match(output, condition.says ?? /^/, story);
    for (const [code, count] of Object.entries(condition.replies ?? {}))
    {
        assert.equal(network.events.filter(event => event.endsWith(`: ${code}`)).length, count, story);
    }
}

test("bad networks", { skip: whyNoNetwork(ENDPOINT), concurrency: true }, async t =>
{
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), "ddblock-network-"));
    const names = Object.keys(CONDITIONS).filter(name => name.match(process.argv[2]));
    const stalls = watch(ENDPOINT);

    t.after(() =>
    {
        stalls.stop();
        fs.rmSync(directory, { recursive: true });
    });
    makeCertificates(directory);
    execFileSync(DDBLOCK, ["table", "create", "--endpoint", ENDPOINT, TABLE], { env: { ...ENV, ...staticKeys(), HOME: directory } });
    const run = (name, index) => t.test(name, { skip: CONDITIONS[name].faults?.ipv6 && !HAS_IPV6 && "no IPv6" }, async each =>
    {
        const table = CONDITIONS[name].standin ? await startStandin(each) : ENDPOINT;

        await sleep(index * 500); /* so that the starts do not slow each other down */
        await unhurried(stalls, each, () =>
        {
            const network = new BadNetwork(table, directory, fs.mkdtempSync(`${directory}/home-`));

            return play(network, CONDITIONS[name]).finally(() => network.close());
        });
    });

    await Promise.all(names.filter(name => !CONDITIONS[name].alone).map(run));
    for (const name of names.filter(each => CONDITIONS[each].alone))
    {
        await run(name, 0);
    }
});
