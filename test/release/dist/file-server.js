/* file-server.js - serves the files of a release over HTTPS on loopback, and prints its port.
 *
 *     node file-server.js PEM PATH DIRECTORY
 *
 * As on GitHub, a request for PATH/NAME is redirected to an address that does not end in the file's name. */
"use strict";

const fs = require("fs");
const https = require("https");

const [pemFile, prefix, directory] = process.argv.slice(2);
const pem = fs.readFileSync(pemFile);
const replies = new Map();

fs.readdirSync(directory).forEach((name, number) =>
{
    const location = `/assets/${number}`;
    const headers = { "content-type": "application/octet-stream", "content-disposition": `attachment; filename=${name}` };

    replies.set(`${prefix}/${name}`, { status: 302, headers: { location } });
    replies.set(location, { status: 200, headers, body: fs.readFileSync(`${directory}/${name}`) });
});

const server = https.createServer({ key: pem, cert: pem }, (request, response) =>
{
    const { status, headers, body } = replies.get(request.url) ?? { status: 404 };

    response.writeHead(status, headers).end(body);
});

server.listen(0, "127.0.0.1", () => console.log(String(server.address().port)));
