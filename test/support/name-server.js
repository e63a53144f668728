/* name-server.js - a DNS server that gives the answers which a test asks for.
 *
 *     node test/support/name-server.js RULE…
 *
 * Listens on port 53, the only port that /etc/resolv.conf knows, of a free loopback address, which it prints. A rule is
 * PATTERN=ANSWER or PATTERN=ANSWER,DELAY_MS. The first one whose regular expression matches "NAME A" or "NAME AAAA"
 * counts; without one, there is no such name. The answer is a key of CODES, or "silent". Only "found" has an address,
 * which is 127.0.0.1, and "alias" has only a CNAME (RFC 1035, section 4). */
"use strict";

const { randomInt } = require("crypto");
const dgram = require("dgram");
const { once } = require("events");

const BIND_ATTEMPTS = 10; /* no address is free if another server listens on all of them */
const HEADER_SIZE = 12;
const TYPE_A = 1;
const TYPE_CNAME = 5;
const TYPE_AAAA = 28;
const CODES = { found: 0, nodata: 0, alias: 0, servfail: 2, nxdomain: 3, notimp: 4, refused: 5 };

/* The name ends with an empty label; its type and class follow. */
function readQuestion(query)
{
    const labels = [];
    let at = HEADER_SIZE;

    for (; query[at] !== 0; at += query[at] + 1)
    {
        labels.push(query.toString("latin1", at + 1, at + 1 + query[at]));
    }
    return { name: labels.join("."), isA: query.readUInt16BE(at + 1) === TYPE_A, bytes: query.subarray(HEADER_SIZE, at + 5) };
}

/* For the question's name, in the class IN, valid for 60 s. */
function record(type, data)
{
    return Buffer.from([0xc0, HEADER_SIZE, 0, type, 0, 1, 0, 0, 0, 60, 0, data.length, ...data]);
}

async function bindToFreeAddress(socket)
{
    for (let attempt = 1; ; attempt++)
    {
        try
        {
            await once(socket.bind(53, `127.${randomInt(1, 255)}.${randomInt(256)}.53`), "listening");
            return;
        }
        catch (error)
        {
            if (error.code !== "EADDRINUSE" || attempt === BIND_ATTEMPTS)
            {
                throw error;
            }
        }
    }
}

/* Starts a server, and returns its socket. decide("NAME A") returns { answer, delayMs, addresses }. The only address of
 * IPv6 that it knows is ::1. */
async function serveNames(decide)
{
    const server = dgram.createSocket("udp4");
    let closed = false;

    server.on("close", () => closed = true);
    server.on("message", (query, from) =>
    {
        const { name, isA, bytes } = readQuestion(query);
        const { answer = "nxdomain", delayMs = 0, addresses = ["127.0.0.1"] } = decide(`${name} ${isA ? "A" : "AAAA"}`);
        const records = {
            found: addresses.filter(each => isA === (each !== "::1"))
                .map(each => (isA ? record(TYPE_A, each.split(".").map(Number)) : record(TYPE_AAAA, [...Buffer.alloc(15), 1]))),
            alias: [record(TYPE_CNAME, Buffer.from("\x05other\0"))]
        }[answer] || [];
        const header = Buffer.from([query[0], query[1], 0x81, 0x80 | CODES[answer], 0, 1, 0, records.length, 0, 0, 0, 0]);

        if (answer !== "silent")
        {
            setTimeout(() => closed || server.send(Buffer.concat([header, bytes, ...records]), from.port, from.address), delayMs);
        }
    });
    await bindToFreeAddress(server);
    return server;
}

if (require.main === module)
{
    const rules = process.argv.slice(2).map(rule => rule.split(/[=,]/));

    serveNames(question =>
    {
        const [, answer, delayMs] = rules.find(([pattern]) => question.match(pattern)) ?? [];

        return { answer, delayMs };
    }).then(server => console.log(server.address().address));
}

module.exports = { serveNames };
