/* name_server_test.js - the name servers of tests that run at the same time do not get in each other's way. */
"use strict";

const assert = require("assert");
const { test } = require("node:test");

const { serveNames } = require("../support/name-server");

/* With this many, about six first draw an address that is taken. They still fit into 1,024 descriptors. */
const SERVERS = 900;

test("each server gets its own address", { skip: process.getuid() !== 0 && "only root may listen on port 53" }, async t =>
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
