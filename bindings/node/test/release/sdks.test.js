/* sdks.test.js - commits without the addon, with old and new releases of the SDKs, and in real bundles. */
"use strict";

const assert = require("assert");
const { execFileSync } = require("child_process");
const fs = require("fs");
const { createRequire } = require("module");
const path = require("path");

const { buildSync } = require("esbuild");

const { bareClients, testSdk2, testSdk3 } = require("../sdk-cases.js");
const support = require("../support.js");

const requireOld = createRequire(path.join(__dirname, "sdks", "package.json"));
const copy = support.copyWithoutAddon();
const entry = path.join(copy, "entry.js");

function withEsbuild(outfile, options)
{
    assert.deepStrictEqual(buildSync({ entryPoints: [entry], outfile, bundle: true, platform: "node", ...options }).warnings, []);
}

function withWebpack(file)
{
    const config = { mode: "none", target: "node", entry, output: { path: copy, filename: path.basename(file), libraryTarget: "commonjs2" } };

    execFileSync(process.execPath, ["-e", `require("webpack")(${JSON.stringify(config)}, (error, stats) => {
        if (error || stats.hasErrors()) throw error ?? stats.toString("errors-only");
    });`], { cwd: __dirname });
}

const BUILDS = {
    "no bundle": file => fs.copyFileSync(entry, file),
    "esbuild": withEsbuild,
    "esbuild, minified": file => withEsbuild(file, { minify: true }),
    "esbuild, with an external SDK": file => withEsbuild(file, { external: ["@aws-sdk/*"] }),
    "webpack": withWebpack
};

/* The current SDK 3 is installed beside the ORMs. */
fs.unlinkSync(path.join(copy, "node_modules"));
fs.symlinkSync(path.join(__dirname, "orms", "node_modules"), path.join(copy, "node_modules"));
fs.writeFileSync(entry, 'module.exports = [require("./lib"), require("@aws-sdk/client-dynamodb"), require("@aws-sdk/lib-dynamodb")];');

testSdk2("SDK 2.1000", require(copy), requireOld("sdk-2.1000/clients/dynamodb"));
testSdk3("SDK 3.1", require(copy), requireOld("sdk-3.1").DynamoDB);
testSdk3("SDK 3.300", require(copy), requireOld("sdk-3.300").DynamoDB);

for (const [name, build] of Object.entries(BUILDS))
{
    const file = path.join(copy, `${name}.js`);

    build(file);
    const [ddblock, sdk, documents] = require(file);

    testSdk3(`the current SDK 3, ${name}`, ddblock, sdk.DynamoDB, bareClients(sdk, documents));
}

support.mustEnd();
