/* set-ups.test.js - runs one program with dynamodb-lock-client and with the drop-in, in the set-ups that
 * docs/reference/node.md lists. */
"use strict";

const assert = require("assert");
const { execFile, execFileSync, spawn, spawnSync } = require("child_process");
const { once } = require("events");
const fs = require("fs");
const net = require("net");
const os = require("os");
const path = require("path");
const test = require("node:test");
const tls = require("tls");

const { makeCertificate } = require("../../../../test/support/certificate.js");
const support = require("../support.js");

const ORIGINAL = path.join(support.MODULES, "dynamodb-lock-client");
const HANDLERS = path.join(__dirname, "handlers.js");
const CALLS = Number(process.env.NODE_TEST_CALLS ?? 200);
const WORKS = /^done/m;
const UNTRUSTED = /self.signed/;

/* This is true of Debian's Node.js, but not of that from nodejs.org. */
const PREFERS_OPENSSL = /--use-openssl-ca[^-]*\(default\)/.test(execFileSync(process.execPath, ["--help"], { encoding: "utf8" }));

/* Commands for a mount namespace. A slim image has no CA file, and nowhere to write one. */
const SLIM = "for d in /etc/ssl /etc/pki; do [ ! -d $d ] || mount -t tmpfs -o ro none $d || exit; done && " +
    "mount --bind -o ro /tmp /tmp";
const SYSTEM_CA_FILE = execFileSync(path.join(support.ROOT, "test/support/system_ca_file.sh"), { encoding: "utf8" }).trim();
const systemWith = file => `mount --bind ${file} ${SYSTEM_CA_FILE}`;
const noMounts = spawnSync("unshare", ["-rm", "sh", "-c", SLIM]).status !== 0 && "needs root: no mount namespace to test with";

const dir = fs.mkdtempSync(path.join(os.tmpdir(), "ddblock-"));
const openssl = words => execFileSync("openssl", words.split(" "), { cwd: dir, stdio: "ignore" });
const [good, other] = ["good", "other"].map(name =>
{
    const { pem } = makeCertificate("IP:127.0.0.1,IP:127.0.0.2", name);

    fs.writeFileSync(path.join(dir, name), pem);
    return pem;
});
const EXTRA = { NODE_EXTRA_CA_CERTS: "good" };
const ports = {};
const stops = [];

async function startFront(options)
{
    const server = tls.createServer({ key: good, cert: good, noDelay: true, ...options }, socket =>
    {
        const emulator = net.connect({ port: new URL(support.ENDPOINT).port, host: "127.0.0.1", noDelay: true });

        socket.on("end", () => emulator.unref()).on("close", () => emulator.destroy()).unref(); /* ministack lingers */
        socket.on("error", () => emulator.destroy()).pipe(emulator.on("error", () => socket.destroy())).pipe(socket);
    }).listen(0, "127.0.0.1");

    stops.push(() => server.close());
    await once(server, "listening");
    return server.address().port;
}

async function startTunnel(...args)
{
    const child = spawn(process.execPath, [path.join(support.ROOT, "test", "support", "tunnel.js"), ...args], { cwd: dir });

    stops.push(() => child.kill());
    return Number(await once(child.stdout, "data"));
}

test.before(async () =>
{
    fs.mkdirSync(path.join(dir, "hashed"));
    openssl("x509 -in good -out hashed/good.pem");
    openssl("rehash hashed");
    fs.writeFileSync(path.join(dir, "empty"), "");
    fs.writeFileSync(path.join(dir, "damaged"),
        `\ufeff${good.replaceAll("\n", "\r\n")}-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n`);
    ports.front = await startFront();
    ports.mutual = await startFront({ requestCert: true, ca: other });
    ports.proxy = await startTunnel();
    ports.tlsProxy = await startTunnel("good");
    await support.createTable("locks");
});

test.after(() =>
{
    stops.forEach(stop => stop());
    fs.rmSync(dir, { recursive: true });
});

/* Runs Node.js with Lambda's limit on descriptors, and checks its output and its status. */
async function expect(outcome, args, { mounts, env, flags = [], descriptors = 1024 })
{
    const [command, ...words] = [...mounts ? ["unshare", "-rm"] : [], "sh", "-c",
        `${mounts ?? "true"} && ulimit -n ${descriptors} && exec "$@"`, "sh", process.execPath, ...flags, ...args];
    const options = { cwd: dir, env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined, NODE_TEST_KEY: support.KEYS.accessKeyId, ...env } };
    const [error, out, warnings] = await new Promise(resolve => execFile(command, words, options, (...all) => resolve(all)));

    assert.match(out, outcome, out + warnings);
    assert.strictEqual(error === null, outcome === WORKS, out + warnings);
    return { out, warnings };
}

/* setUp is a function because the ports are not known yet. */
function compare(name, setUp, { theirs = WORKS, ours = theirs, check } = {})
{
    test(name, { skip: setUp().mounts !== undefined && noMounts }, async t =>
    {
        const { host = "127.0.0.1", port = ports.front, ...settings } = setUp();
        const argsFor = (used, more) => [HANDLERS, used, JSON.stringify({ endpoint: `https://${host}:${port}`, ...settings, ...more })];

        await expect(theirs, argsFor(ORIGINAL, { calls: Math.min(settings.calls ?? 1, 10) }), settings);
        const result = await expect(ours, argsFor(support.PACKAGE), settings);

        t.diagnostic(result.out.trim());
        check?.(result);
    });
}

compare("an unknown certificate", () => ({ env: { NODE_EXTRA_CA_CERTS: "other" } }), { theirs: UNTRUSTED });
compare("a slim image, and an unknown certificate", () => ({ mounts: SLIM }), { theirs: UNTRUSTED });
compare("a slim image, and a wrong host name", () => ({ mounts: SLIM, env: EXTRA, host: "localhost" }), { theirs: /match/ });
compare("a slim image, and NODE_EXTRA_CA_CERTS", () => ({ mounts: SLIM, env: EXTRA }));
compare("NODE_EXTRA_CA_CERTS with a BOM, CRLF and damage", () => ({ env: { NODE_EXTRA_CA_CERTS: "damaged" } }));
compare("the system's file stays trusted", () => ({ mounts: systemWith("good"), agent: { ca: other }, env: { NODE_EXTRA_CA_CERTS: "missing" } }),
    { theirs: UNTRUSTED, ours: WORKS });
compare("a named CA file decides alone", () => ({ env: { ...EXTRA, AWS_CA_BUNDLE: "other" } }), { ours: /self.signed.*add its CA to that file/ });
compare("an agent's ca", () => ({ agent: { ca: [other, good] } }));
compare("--use-openssl-ca with a file", () => ({ flags: ["--use-openssl-ca"], env: { SSL_CERT_FILE: "good" } }));
compare("--use-openssl-ca with a directory", () => ({ env: { NODE_OPTIONS: "--use-openssl-ca", SSL_CERT_DIR: "hashed" } }));
compare("SSL_CERT_FILE without a flag", () => ({ env: { SSL_CERT_FILE: "good" } }),
    { theirs: PREFERS_OPENSSL ? WORKS : UNTRUSTED, ours: /self.signed.*NODE_EXTRA_CA_CERTS/ });
compare("no verification", () => ({ agent: { rejectUnauthorized: false } }), { ours: /NODE_EXTRA_CA_CERTS.*always verifies/ });
compare("a client certificate", () => ({ port: ports.mutual, agent: { ca: good, cert: other, key: other } }), { ours: /get, put and delete/ });

/* Nothing listens on 127.0.0.2, but the proxies connect to 127.0.0.1 whatever they are asked for. */
const behindProxy = env => ({ host: "127.0.0.2", proxyPort: ports.proxy, env: { ...EXTRA, no_proxy: "", NO_PROXY: "", ...env } });

compare("a proxy agent", behindProxy,
    { ours: /cannot reach.*https_proxy/, check: ({ warnings }) => assert.match(warnings, /DdblockWarning.*https_proxy/) });
compare("a proxy agent, and a direct route", () => ({ ...behindProxy(), host: "127.0.0.1" }));
compare("a proxy agent, and https_proxy", () => behindProxy({ https_proxy: `http://127.0.0.1:${ports.proxy}` }));
compare("a proxy with TLS in a slim image", () => ({ ...behindProxy({ https_proxy: `https://127.0.0.1:${ports.tlsProxy}` }), mounts: SLIM }));
compare("a proxy with an unknown certificate",
    () => behindProxy({ https_proxy: `https://127.0.0.1:${ports.tlsProxy}`, NODE_EXTRA_CA_CERTS: "other", AWS_CA_BUNDLE: "good" }),
    { theirs: UNTRUSTED, ours: /the proxy, add its CA to NODE_EXTRA_CA_CERTS/ });
compare("a proxy with TLS that the system trusts",
    () => ({
        ...behindProxy({ https_proxy: `https://127.0.0.1:${ports.tlsProxy}`, NODE_EXTRA_CA_CERTS: "other" }),
        mounts: systemWith("good"),
        flags: ["--use-bundled-ca"] /* Debian's Node.js would trust the system's file itself. */
    }),
    { theirs: UNTRUSTED, ours: WORKS });
compare("a proxy that only the environment names", () => ({ env: behindProxy({ https_proxy: `http://127.0.0.2:${ports.proxy}` }).env }),
    { ours: /no_proxy/ });

function check({ out })
{
    const [descriptors, threads] = out.match(/\d+/g).map(Number);

    assert(descriptors < 100 && threads < 30, out);
}

compare("a client for each request, dropped", () => ({ endpoint: support.ENDPOINT, calls: CALLS }), { check });
compare("a client for each request, closed", () => ({ endpoint: support.ENDPOINT, calls: CALLS, closes: true }), { check });
compare("a lock client for each request", () => ({ endpoint: support.ENDPOINT, calls: CALLS, sharesSdk: true }), { check });
compare("a hundred requests at once", () => ({ env: EXTRA, calls: 200, atOnce: 100 }), { check });
compare("more requests at once than descriptors allow", () => ({ endpoint: support.ENDPOINT, atOnce: 30, descriptors: 128 }), { ours: /create it once/ });
compare("workers", () => ({ env: EXTRA, copies: "workers", calls: 20, descriptors: 256 }));
compare("cluster", () => ({ env: EXTRA, copies: "cluster", calls: 20, descriptors: 128 }));

/* Returns the arguments for a program that creates, uses and inspects a table. */
function administer(prelude)
{
    return ["-e", `
        let dynamodb = ${JSON.stringify(support.place(`https://127.0.0.1:${ports.front}`))};
        const good = require("fs").readFileSync("hashed/good.pem");
        ${prelude}
        const client = new (require(${JSON.stringify(support.PACKAGE)}).FailOpen)({ dynamodb, lockTable: "made", partitionKey: "id", leaseDurationMs: 60000 });
        client.createTable({ ifNotExists: true }).then(() => client.withLock("a", () => client.listLocks()))
            .then(() => console.log("done"), error => { console.log(error.message); process.exit(1); });`];
}

test("Node's roots count only if the system has none", { skip: noMounts }, async () =>
{
    /* No real root signs a test's certificate, so this fakes the list, by appending ours to the real one. */
    const args = administer(`
        const Module = require("module"), { _load } = Module;
        const rootCertificates = [...require("tls").rootCertificates, String(good)];
        Module._load = (name, ...more) => name === "tls" ? { rootCertificates } : _load(name, ...more);`);

    await expect(WORKS, args, { mounts: SLIM });
    await expect(WORKS, args, { mounts: systemWith("empty") });
    await expect(UNTRUSTED, args, { mounts: systemWith("other") });
    await expect(UNTRUSTED, args, { mounts: SLIM, env: { AWS_CA_BUNDLE: "other" } });
});

test("the ca of an agent of SDK 3", () => expect(WORKS, administer(`
    const { DynamoDB } = require(${JSON.stringify(require.resolve("@aws-sdk/client-dynamodb"))});
    dynamodb = new DynamoDB({ ...dynamodb, credentials: dynamodb, requestHandler: { httpsAgent: { ca: good } } });`), {}));

test("as in Node.js, it is too late to set NODE_EXTRA_CA_CERTS in the program", () =>
    expect(UNTRUSTED, administer("process.env.NODE_EXTRA_CA_CERTS = 'good';"), {}));

test("changing NODE_OPTIONS for child processes does not change what is trusted", async () =>
{
    const env = { SSL_CERT_DIR: "hashed" };

    await expect(UNTRUSTED, administer("process.env.NODE_OPTIONS = '--use-openssl-ca';"), { env });
    await expect(WORKS, administer("delete process.env.NODE_OPTIONS;"), { env: { ...env, NODE_OPTIONS: "--use-openssl-ca" } });
});

/* Such a build ignores the variables in some processes, such as those with capabilities or a --use-bundled-ca that the
 * package cannot see. If the package assumed the build's default, it would trust more than Node.js does. */
test("even a build like Debian's needs --use-openssl-ca for SSL_CERT_FILE and SSL_CERT_DIR", async () =>
{
    /* The tests have only one Node.js, so this fakes the description of its build. */
    const debian = administer(`Object.defineProperty(process, "config",
        { value: { ...process.config, target_defaults: { defines: ["NODE_OPENSSL_CERT_STORE"] } } });`);
    const env = { SSL_CERT_FILE: "good", SSL_CERT_DIR: "hashed" };

    await expect(UNTRUSTED, debian, { env });
    await expect(WORKS, debian, { env, flags: ["--use-openssl-ca"] });
});

support.mustEnd();
