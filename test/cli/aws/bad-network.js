/* bad-network.js - two name servers and HTTPS fronts of an emulator, on loopback, with faults that a test switches on.
 *
 * The table's name leads to the fronts "old" and "new". A third front is a fake of STS and SSO, which no emulator has.
 * It needs root, for port 53 and to give each program its own /etc/resolv.conf in a mount namespace. */
"use strict";

const { execFileSync } = require("child_process");
const { randomInt } = require("crypto");
const { once } = require("events");
const fs = require("fs");
const http = require("http");
const https = require("https");
const net = require("net");
const path = require("path");
const { setTimeout: sleep } = require("timers/promises");

const { makeCertificate } = require("../../support/certificate");
const { forward, readBody } = require("../../support/faults");
const { serveNames } = require("../../support/name-server");
const { start } = require("../../support/tool");

const HEALTHY = {
    fronts: ["old"], /* what the table's name leads to */
    ipv6: false, /* the old front is at ::1; this cannot change later */
    tls: true, /* nor can this, which switches all fronts to plain HTTP */
    nameServers: 1,
    firstNameServerDead: false,
    lookupMs: 0,
    lostLookups: 0, /* so many get no answer */
    failedLookups: 0, /* so many get SERVFAIL */
    stalledHandshakes: 0, /* so many never end */
    handshakeMs: 0,
    replyMs: 0,
    keysHandshakeMs: 0, /* these two are for STS and SSO */
    keysReplyMs: 0,
    oldDead: false, /* the old front drops all packets */
    oldErrors: 0, /* it answers so many requests with an error */
    oldErrorStatus: 500,
    oldHangs: false, /* it reads requests, and never answers */
    oldResets: 0, /* it closes the connection instead of answering so many requests */
    oldStranger: false, /* it has a trusted certificate for another name */
    down: false, /* all packets are dropped, including lookups */
    outageMs: 0 /* the next request is lost, and the network is down for so long from then on */
};

/* Makes the kernel drop or pass all packets for these sockets, with a filter of one instruction that returns how many
 * bytes to keep: socket(7), SO_ATTACH_FILTER. Node.js cannot set that option, so Perl does. */
function dropPackets(sockets, drop)
{
    const descriptors = sockets.map(socket => socket._handle?.fd).filter(fd => fd >= 0);
    const program = `
        my ($SOL_SOCKET, $SO_ATTACH_FILTER, $BPF_RET) = (1, 26, 6);
        my $filter = pack("S x2 L", $BPF_RET, ${drop ? 0 : 0xffffffff});
        for my $fd (3 .. ${2 + descriptors.length}) {
            open(my $socket, "<&=", $fd) or die $!;
            setsockopt($socket, $SOL_SOCKET, $SO_ATTACH_FILTER, pack("S x![P] P", 1, $filter)) or die $!;
        }`;

    if (descriptors.length > 0)
    {
        execFileSync("perl", ["-e", program], { stdio: ["ignore", "ignore", "inherit", ...descriptors] });
    }
}

function keysReply(url)
{
    const end = new Date(Date.now() + 3600 * 1000);

    if (url === "/token")
    {
        return JSON.stringify({ accessToken: "test", expiresIn: 3600 });
    }
    if (url.startsWith("/federation/"))
    {
        return JSON.stringify({ roleCredentials: { accessKeyId: "test", secretAccessKey: "test", sessionToken: "test", expiration: +end } });
    }
    return "<Result><Credentials><AccessKeyId>test</AccessKeyId><SecretAccessKey>test</SecretAccessKey>" +
        `<SessionToken>test</SessionToken><Expiration>${end.toISOString()}</Expiration></Credentials></Result>`;
}

/* Returns why tests with a BadNetwork must be skipped, or false. */
function whyNoNetwork(emulator)
{
    try
    {
        execFileSync("unshare", ["--mount", "true"], { stdio: "ignore" });
    }
    catch
    {
        return "needs root: no mount namespace to test with";
    }
    return emulator ? false : "no DynamoDB to test with";
}

/* Writes example.pem and stranger.pem, each with a key and a certificate for *.NAME.test, and both into trusted.pem. */
function makeCertificates(directory)
{
    for (const name of ["example", "stranger"])
    {
        const { pem } = makeCertificate(`DNS:*.${name}.test`, name);

        fs.writeFileSync(`${directory}/${name}.pem`, pem);
        fs.appendFileSync(`${directory}/trusted.pem`, pem);
    }
}

class BadNetwork
{
    faults = { ...HEALTHY };
    events = []; /* what the servers saw, to explain a failure */
    #began = performance.now();
    #prefix = `127.${randomInt(1, 255)}.${randomInt(256)}`;
    #port = 0;
    #fronts = {};
    #nameServers = [];
    #dropping = new Set();

    /* "certificates" is the directory of makeCertificates(). The other directory is the programs' home. */
    constructor(emulator, certificates, directory)
    {
        Object.assign(this, { emulator: new URL(emulator), certificates, directory });
    }

    async open(faults)
    {
        for (const [index, name] of ["old", "new", "keys"].entries())
        {
            await this.#openFront(name, faults.ipv6 && name === "old" ? "::1" : `${this.#prefix}.${index + 1}`);
        }
        this.change(faults);
        for (let index = 0; index < this.faults.nameServers; index++)
        {
            const server = await serveNames(question => this.#lookUp(index, question));

            this.#nameServers.push(server);
            fs.appendFileSync(path.join(this.directory, "resolv.conf"), `nameserver ${server.address().address}\n`);
        }
    }

    close()
    {
        this.change({ connections: "closed" });
        Object.values(this.#fronts).forEach(front => front.listener.close());
        this.#nameServers.forEach(server => server.close());
    }

    /* Sets members of HEALTHY. "connections" affects only those that are open now: they are "closed" or go "silent". */
    change({ connections, ...faults })
    {
        const dropping = new Set();

        Object.assign(this.faults, faults);
        for (const [name, { listener, sockets }] of Object.entries(this.#fronts))
        {
            const dead = this.faults.down || (name === "old" && this.faults.oldDead);

            if (connections === "closed")
            {
                sockets.forEach(socket => socket.destroy());
            }
            if (dead || connections === "silent")
            {
                sockets.forEach(socket => dropping.add(socket));
            }
            if (dead)
            {
                dropping.add(listener);
            }
        }
        dropPackets([...this.#dropping].filter(socket => !dropping.has(socket)), false);
        dropPackets([...dropping].filter(socket => !this.#dropping.has(socket)), true);
        this.#dropping = dropping;
        this.#note(JSON.stringify({ connections, ...faults }));
    }

    urlOf(front)
    {
        return `https://${this.#fronts[front].address}:${this.#port}`;
    }

    /* Starts a program in this network, as start() of tool.js does. */
    start(words, env)
    {
        return start("unshare", ["--mount", "sh", "-c", 'mount --bind resolv.conf /etc/resolv.conf && exec "$@"', "sh", ...words], {
            cwd: this.directory,
            stdio: "pipe",
            timeout: 180 * 1000,
            killSignal: "SIGKILL",
            env: {
                HOME: this.directory,
                AWS_CA_BUNDLE: `${this.certificates}/trusted.pem`,
                AWS_ENDPOINT_URL: `https://keys.example.test:${this.#port}`,
                AWS_ENDPOINT_URL_DYNAMODB: `${this.faults.tls ? "https" : "http"}://table.example.test:${this.#port}`,
                ...env
            }
        });
    }

    #note(event)
    {
        this.events.push(`${Math.round(performance.now() - this.#began)} ms: ${event}`);
    }

    #lookUp(server, question)
    {
        const faults = this.faults;
        const isA = question.endsWith(" A");
        const fronts = question.startsWith("keys.") ? ["keys"] : faults.fronts;

        this.#note(`name server ${server}: ${question}`);
        if (faults.down || (server === 0 && faults.firstNameServerDead) || (isA && faults.lostLookups-- > 0))
        {
            return { answer: "silent" };
        }
        return {
            answer: isA && faults.failedLookups-- > 0 ? "servfail" : "found",
            delayMs: faults.lookupMs,
            addresses: fronts.map(name => this.#fronts[name].address)
        };
    }

    #createServer(name)
    {
        const pem = fs.readFileSync(`${this.certificates}/${name === "old" && this.faults.oldStranger ? "stranger" : "example"}.pem`);
        const server = (this.faults.tls ? https : http).createServer({ cert: pem, key: pem }, (request, response) =>
            this.#answer(name, request, response).catch(() => response.destroy()));

        server.keepAliveTimeout = 0;
        return server;
    }

    async #openFront(name, address)
    {
        const sockets = [];
        const listener = net.createServer({ pauseOnConnect: true, noDelay: true }, async socket =>
        {
            this.#note(`${name}: connection`);
            sockets.push(socket.on("error", () => socket.destroy()));
            await sleep(name === "keys" ? this.faults.keysHandshakeMs : this.faults.handshakeMs);
            if (this.faults.stalledHandshakes-- <= 0 && !socket.destroyed)
            {
                this.#createServer(name).emit("connection", this.faults.tls ? socket : socket.resume());
            }
        });

        this.#fronts[name] = { address, listener, sockets };
        await once(listener.listen(this.#port, address), "listening");
        this.#port = listener.address().port;
    }

    async #answer(name, request, response)
    {
        const body = await readBody(request);
        let reply;

        if (this.faults.outageMs > 0)
        {
            setTimeout(() => this.change({ down: false }), this.faults.outageMs).unref();
            this.change({ down: true, outageMs: 0 });
            return;
        }
        if (name === "old" && this.faults.oldHangs)
        {
            return;
        }
        if (name === "old" && this.faults.oldResets-- > 0)
        {
            response.destroy();
            return;
        }
        if (name === "keys")
        {
            reply = { status: 200, body: keysReply(request.url) };
        }
        else if (name === "old" && this.faults.oldErrors-- > 0)
        {
            reply = { status: this.faults.oldErrorStatus, body: '{"__type":"InternalServerError"}' };
        }
        else
        {
            reply = await forward(this.emulator, request, body);
        }
        await sleep(name === "keys" ? this.faults.keysReplyMs : this.faults.replyMs);
        this.#note(`${name}: ${reply.status}`);
        response.writeHead(reply.status).end(reply.body);
    }
}

module.exports = { BadNetwork, makeCertificates, whyNoNetwork };
