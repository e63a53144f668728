/* expired_keys_test.js - a waiter's keys expire while their source has an outage. The emulators accept any keys, so
 * the proxy refuses the old ones, and a stand-in on loopback plays each source. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const { once } = require("events");
const fs = require("fs");
const http = require("http");
const os = require("os");
const path = require("path");
const { describe, it } = require("node:test");
const { setTimeout: sleep } = require("timers/promises");

const { errorReply, tap } = require("../../support/wiretap");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const FUTURE = "2126-01-01T00:00:00Z";
const KEYS = JSON.stringify({ AccessKeyId: "test", SecretAccessKey: "test", Token: "t", Expiration: FUTURE });
const START_URL = "https://start.invalid";

/* The keys outlast the least time between two requests to their source (FORCE_MS_MIN in refresh.c). */
const KEYS_LIFE_MS = 5500;

function write(home, name, text)
{
    const file = path.join(home, name);

    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.writeFileSync(file, text);
    return file;
}

/* For each source: the variables that select it, and its reply to a path. */
const SOURCES = {
    "STS": {
        select: (url, home) => ({
            AWS_ENDPOINT_URL_STS: url,
            AWS_ROLE_ARN: "arn:aws:iam::111122223333:role/standby",
            AWS_WEB_IDENTITY_TOKEN_FILE: write(home, "token", "t")
        }),
        reply: () => "<Credentials><AccessKeyId>test</AccessKeyId><SecretAccessKey>test</SecretAccessKey>" +
            `<SessionToken>t</SessionToken><Expiration>${FUTURE}</Expiration></Credentials>`
    },
    "SSO": {
        select: (url, home) =>
        {
            const hash = crypto.createHash("sha1").update(START_URL).digest("hex");
            const profile = `[default]\nsso_start_url = ${START_URL}\nsso_region = eu-west-1\n` +
                "sso_account_id = 111122223333\nsso_role_name = standby\n";

            write(home, `.aws/sso/cache/${hash}.json`, JSON.stringify({ accessToken: "t", expiresAt: FUTURE }));
            return { AWS_ENDPOINT_URL_SSO: url, AWS_CONFIG_FILE: write(home, "config", profile) };
        },
        reply: () => JSON.stringify({
            roleCredentials: { accessKeyId: "test", secretAccessKey: "test", sessionToken: "t", expiration: Date.parse(FUTURE) }
        })
    },
    "the container's service": {
        select: url => ({ AWS_CONTAINER_CREDENTIALS_FULL_URI: url }),
        reply: () => KEYS
    },
    "the instance's service": {
        select: url => ({ AWS_EC2_METADATA_SERVICE_ENDPOINT: url, AWS_EC2_METADATA_DISABLED: "false" }),
        reply: target => target.endsWith("/standby") ? KEYS : "standby"
    }
};

/* A source whose outage is an HTTP status, "silence" or "a closed port". Its keys are valid until an outage begins,
 * and again once it has been asked afterwards. */
class Source
{
    outage = null;
    keysAreValid = false;

    constructor(reply)
    {
        this.server = http.createServer((request, response) =>
        {
            if (this.outage === null)
            {
                this.keysAreValid = true;
                response.end(reply(request.url));
            }
            else if (typeof this.outage === "number")
            {
                response.writeHead(this.outage).end();
            }
        });
    }

    /* Other tests use 127.0.0.1, so they cannot take the port while it is closed. */
    async start()
    {
        this.outage = null;
        if (!this.server.listening)
        {
            await once(this.server.listen(this.port ?? 0, "127.0.0.77"), "listening");
            this.port = this.server.address().port;
        }
        return `http://127.0.0.77:${this.port}`;
    }

    fail(outage)
    {
        this.outage = outage;
        this.keysAreValid = false;
        if (outage === "a closed port")
        {
            this.server.close();
            this.server.closeAllConnections();
        }
    }
}

/* Starts a standby behind a pause. The outage begins when its keys expire. */
async function startStandby(t, name, outage, options, paused = "a")
{
    const table = `keys-${crypto.randomUUID()}`;
    const home = fs.mkdtempSync(path.join(os.tmpdir(), "keys-"));
    const source = new Source(SOURCES[name].reply);
    const direct = await tap(t, ENDPOINT, (operation, parameters, send) => send(parameters));
    let expiry;
    const { env, ddblock } = await tap(t, ENDPOINT, (operation, parameters, send) =>
    {
        expiry ??= sleep(KEYS_LIFE_MS).then(() => source.fail(outage));
        return source.keysAreValid ? send(parameters) : errorReply("ExpiredTokenException");
    });

    await direct.ddblock(`table create ${table}`).ended;
    assert.equal((await direct.ddblock(`pause --table ${table} --create --for 1h ${paused}`).ended).status, 0);
    const standby = ddblock(`run ${options} --table ${table} a -- echo leads`, {
        env: { ...env, AWS_ACCESS_KEY_ID: "", AWS_SECRET_ACCESS_KEY: "", HOME: home, ...SOURCES[name].select(await source.start(), home) }
    });

    t.after(() =>
    {
        standby.kill("SIGKILL");
        source.fail("a closed port");
        fs.rmSync(home, { recursive: true });
    });
    return { source, standby, resume: () => direct.ddblock(`resume --table ${table} ${paused}`).ended };
}

/* Every standby polls through this process and one emulator. With all of them at once on a busy machine, a release can
 * wait there for longer than the eight seconds that the tool gives it (RELEASE_MS_MAX in cli/lock/release.c). */
describe("a wait whose keys have expired", { skip: !ENDPOINT, concurrency: 6 }, () =>
{
    for (const name of Object.keys(SOURCES))
    {
        for (const outage of [503, "silence", "a closed port"])
        {
            it(`outlasts ${outage} from ${name}, and says so once`, async t =>
            {
                const { source, standby, resume } = await startStandby(t, name, outage, "--quiet");

                await Promise.race([once(standby.stderr, "data"), standby.ended]);
                await source.start();
                await resume();
                const { status, output } = await standby.ended;

                assert.equal(status, 0, output);
                assert.match(output, /^[^\n]*; still trying\nleads\n$/);
            });
        }

        it(`ends if ${name} refuses the role`, async t =>
        {
            const { standby } = await startStandby(t, name, 403, "--quiet");
            const { status, output } = await standby.ended;

            assert.equal(status, 69, output);
            assert.match(output, /have expired/);
        });
    }

    it("reports the failure at its timeout, although it last saw the lock busy", async t =>
    {
        const { standby } = await startStandby(t, "STS", 503, "--wait 25s");
        const { status, output } = await standby.ended;

        assert.equal(status, 69, output);
        assert.match(output, /still trying/);
        assert.equal(output.match(/no new credentials/g).length, 1, output);
    });

    it("is not called busy if its time ends while the source is still being asked", async t =>
    {
        const options = "--quiet --conflict-exit-code 0 --wait 12s --lease 5m --heartbeat 1s --also b";
        const { standby } = await startStandby(t, "STS", "silence", options, "b");
        const { status, output } = await standby.ended;

        assert.equal(status, 69, output);
    });

    it("reports a loss if they stay expired for the lease of its first lock", async t =>
    {
        const { standby } = await startStandby(t, "STS", 503, "--quiet --also b", "b");
        const { status, output } = await standby.ended;

        assert.equal(status, 76, output);
    });

    it("says so also if it is a writer that has its first slot", async t =>
    {
        const { standby } = await startStandby(t, "STS", 503, "--quiet --limit 2 --exclusive --lease 5m", "a/2");
        const [warning] = await once(standby.stderr, "data", { signal: AbortSignal.timeout(60000) });

        assert.match(String(warning), /still trying/);
    });
});
