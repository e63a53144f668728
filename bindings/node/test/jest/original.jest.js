/* original.jest.js - the npm package's own tests, all 25, on the drop-in: only what they import is changed. */
"use strict";

const path = require("path");

const NPM_PACKAGE = path.join(__dirname, "../../../../test/support/npm/node_modules/dynamodb-lock-client");

jest.doMock(path.join(NPM_PACKAGE, "index.js"), () => require(process.env.DDBLOCK_NODE_PACKAGE));
require(path.join(NPM_PACKAGE, "index.test.js"));
