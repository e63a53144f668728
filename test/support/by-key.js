/* by-key.js - a front that gives each access key and Region an emulator of its own. Tests that use the manual's
 * table "locks" keep apart by their keys, and dynoxide has only one set of tables. */
"use strict";

const { once } = require("events");
const http = require("http");
const { pipeline } = require("stream");

/* Returns the front's endpoint. startOne(number) starts an emulator, and returns its endpoint. */
async function frontByKey(startOne)
{
    const agent = new http.Agent({ keepAlive: true });
    const endpoints = new Map();

    async function forward(request, response)
    {
        const { method, headers, url: path } = request;
        const key = String(/Credential=([^/]*)\/[^/]*\/([^/]*)/.exec(headers.authorization)?.slice(1));

        if (!endpoints.has(key))
        {
            endpoints.set(key, startOne(endpoints.size));
        }
        const onward = http.request(await endpoints.get(key), { method, headers, path, agent });

        onward.on("error", () => response.destroy());
        onward.on("response", reply => pipeline(reply, response.writeHead(reply.statusCode, reply.headers), () => {}));
        pipeline(request, onward, () => {});
    }

    /* No idle connection is closed, since that could cross a request. */
    const server = http.createServer({ keepAliveTimeout: 0, requestTimeout: 0 }, (request, response) =>
        forward(request, response).catch(error => response.writeHead(500).end(error.message)));

    await once(server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${server.address().port}`;
}

module.exports = { frontByKey };
