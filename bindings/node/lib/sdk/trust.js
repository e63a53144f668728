/* trust.js - finds the CA certificates that Node.js trusts, so that the library connects wherever the SDK does. */
"use strict";

const fs = require("fs");
const path = require("path");

const CERTIFICATE = /-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----[^-]*-----END [A-Z\d ]+-----/g;

/* Relative file names in the environment must not follow a later chdir. */
const START_DIRECTORY = attempt(() => process.cwd()) ?? "/";

/* Parsing is slow, and a program may make an agent with the same certificates for each request. So the verdicts are
 * remembered, for several times as many certificates as a system has. */
const VERDICTS_MAX = 1000;
const verdicts = new Map();

/* CA files often repeat Node's roots, with other line breaks. Those need no parsing. */
let unwrappedRoots;

function isRoot(certificate)
{
    const unwrap = text => text.replace(/(?<=[^-\n])\n(?=[^-\n])/g, "");

    unwrappedRoots ??= new Set(require("tls").rootCertificates.map(unwrap));
    return unwrappedRoots.has(unwrap(certificate));
}

function isIntact(certificate)
{
    if (!verdicts.has(certificate))
    {
        if (verdicts.size === VERDICTS_MAX)
        {
            verdicts.clear();
        }
        const { X509Certificate } = require("crypto"); /* Loading it takes milliseconds, and few programs get here. */

        verdicts.set(certificate, isRoot(certificate) || attempt(() => new X509Certificate(certificate)) !== undefined);
    }
    return verdicts.get(certificate);
}

/* Returns undefined if the action throws. Node.js carries on after a missing or damaged CA file, and so must we. It has
 * already warned about that of NODE_EXTRA_CA_CERTS. */
function attempt(action)
{
    try
    {
        return action();
    }
    catch
    {
        return undefined;
    }
}

/* Returns the intact certificates in these strings and buffers. A damaged one would make OpenSSL refuse them all. */
function certificatesIn(texts)
{
    return texts.flatMap(text => attempt(() => Buffer.from(text).toString().match(CERTIFICATE)) ?? []).filter(isIntact);
}

/* Node.js reads its variables only when it starts (https://nodejs.org/api/cli.html#node_extra_ca_certsfile). The program
 * may have changed process.env since, and a worker may have been given another. */
function startEnvironment()
{
    return attempt(() => Object.fromEntries(fs.readFileSync("/proc/self/environ", "utf8").split("\0")
        .map(variable => variable.split(/=(.*)/s)))) ?? process.env;
}

/* Returns the files that the environment names for --use-openssl-ca. In a directory, OpenSSL reads only files that are
 * named after a hash: X509_LOOKUP_hash_dir(3). */
function opensslFiles(env)
{
    const inDirectory = directory => (attempt(() => fs.readdirSync(directory)) ?? [])
        .filter(name => /^[\da-f]{8}\.\d+$/.test(name)).map(name => path.join(directory, name));

    return [env.SSL_CERT_FILE, ...env.SSL_CERT_DIR?.split(":").flatMap(inDirectory) ?? []];
}

/* Returns Node's own roots, and the other certificates that it trusts by default. From Node.js 22.15 on,
 * getCACertificates also reports those of --use-system-ca, but not those of --use-openssl-ca
 * (https://github.com/nodejs/node/issues/64258). */
function findDefaults()
{
    /** @type {{rootCertificates: readonly string[], getCACertificates?: () => string[]}} */
    const tls = require("tls"); /* Programs that use only a lock file need not load this module. */
    const roots = new Set(tls.rootCertificates);
    const env = startEnvironment();
    const flags = process.execArgv.filter(word => word.startsWith("--")).join(" "); /* not the program of -e */
    /* What --env-file has set is only in process.env. */
    const options = env.NODE_OPTIONS ?? (flags.includes("--env-file") ? process.env.NODE_OPTIONS : "");
    const usesOpenssl = /--use[-_]openssl[-_]ca/.test(`${options} ${flags}`);
    const files = [env.NODE_EXTRA_CA_CERTS, ...usesOpenssl ? opensslFiles(env) : []];
    const texts = files.map(file => file && attempt(() => fs.readFileSync(path.resolve(START_DIRECTORY, file))));

    return {
        roots: usesOpenssl ? undefined : [...roots].join("\n"),
        others: [...certificatesIn(texts), ...tls.getCACertificates?.().filter(one => !roots.has(one)) ?? []]
    };
}

let defaults;

/* Returns the library's options for certificates. ca is the option of that name of the SDK client's agent. */
function trustOptions(ca)
{
    defaults ??= findDefaults();
    return { caExtra: [...defaults.others, ...certificatesIn([ca ?? []].flat())].join("\n"), caFallback: defaults.roots };
}

module.exports = { trustOptions };
