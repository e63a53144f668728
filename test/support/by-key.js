/* dynoxide-by-key.js PROGRAM PORT - gives each access key and Region a dynoxide of its own. */
"use strict";
const { spawn } = require("child_process");
const http = require("http");
const net = require("net");
const { answers } = require("./stalls.js");

const agent = new http.Agent({ keepAlive: true });
const ports = new Map();

async function start()
{
    const server = net.createServer();
    await new Promise(resolve => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address();
    await new Promise(resolve => server.close(resolve));
    const child = spawn("setpriv", ["--pdeathsig", "KILL", process.argv[2], "--host", "127.0.0.1", "--port", port],
        { stdio: "ignore" });
    while (!await answers(`http://127.0.0.1:${port}`))
    {
        if (child.exitCode !== null) { return start(); }
        await new Promise(resolve => setTimeout(resolve, 5));
    }
    return port;
}

http.createServer({ keepAliveTimeout: 0 }, async (request, response) =>
{
    const key = String(/Credential=([^/]*)\/[^/]*\/([^/]*)/.exec(request.headers.authorization)?.slice(1));
    if (!ports.has(key)) { ports.set(key, start()); }
    const { method, headers, url: path } = request;
    request.pipe(http.request({ host: "127.0.0.1", port: await ports.get(key), method, headers, path, agent },
        reply => reply.pipe(response.writeHead(reply.statusCode, reply.headers)))).on("error", () => response.destroy());
}).listen(Number(process.argv[3]), "127.0.0.1");
