/* certificate.js - self-signed certificates for the servers of tests. */
"use strict";

const { execFileSync } = require("child_process");
const fs = require("fs");
const os = require("os");
const path = require("path");

/** @type {string[]} */
const directories = [];

process.on("exit", () => directories.forEach(directory => fs.rmSync(directory, { recursive: true, force: true })));

/**
 * Returns a new certificate together with its key, as text and in a file that lasts until the process exits.
 * @param {string} [hosts] as for make_certificate.sh
 * @param {string} [subject]
 * @returns {{ pem: string, file: string }}
 */
function makeCertificate(hosts = "IP:127.0.0.1", subject = "server")
{
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), "certificate-"));
    const base = path.join(directory, subject);

    directories.push(directory);
    /* The script must not inherit the sanitizer in LD_PRELOAD. */
    execFileSync(path.join(__dirname, "make_certificate.sh"), [base, hosts], { env: { PATH: process.env.PATH } });
    return { pem: fs.readFileSync(`${base}.pem`, "utf8"), file: `${base}.pem` };
}

module.exports = { makeCertificate };
