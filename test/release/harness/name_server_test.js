/* name_server_test.js - the name servers of tests that run at the same time do not get in each other's way. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const { test } = require("node:test");

const { serveNames } = require("../../support/name-server");

/* With this many, about six first draw an address that is taken. They still fit into 1,024 descriptors. */
const SERVERS = 900;

/* CAP_NET_BIND_SERVICE is bit 10 (<linux/capability.h>). */
const capabilities = BigInt(`0x${/^CapEff:\t(.*)/m.exec(fs.readFileSync("/proc/self/status", "utf8"))[1]}`);
const skip = (capabilities >> 10n & 1n) === 0n && "needs root: it needs the capability CAP_NET_BIND_SERVICE";

test("each server gets its own address", { skip }, async t =>
{
    const addresses = new Set();

    for (let count = 0; count < SERVERS; count++)
    {
        const server = await serveNames(() => ({}));

        t.after(() => server.close());
        addresses.add(server.address().address);
    }
    assert.equal(addresses.size, SERVERS);
});
