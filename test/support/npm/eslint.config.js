/* eslint.config.js - what scripts/lint asks of our JavaScript. Layout is not its business. */
"use strict";

const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
    { ignores: ["build*/", "**/node_modules/"] },
    js.configs.recommended,
    {
        linterOptions: { reportUnusedDisableDirectives: "error" },
        languageOptions: { sourceType: "commonjs", globals: globals.node },
        rules: {
            "array-callback-return": "error",
            "consistent-return": "error",
            curly: "error",
            eqeqeq: "error",
            "no-restricted-syntax": ["error", {
                selector: "CallExpression:matches([callee.name=/^(rejects|throws)$/], [callee.property.name=/^(rejects|throws)$/])" +
                    ":matches([arguments.length=1], [arguments.1.value=type(string)], [arguments.1.type='TemplateLiteral'])",
                message: "Name the expected error, or any failure passes, even the test's own timeout."
            }],
            "no-throw-literal": "error",
            "no-unused-expressions": "error",
            "no-unused-vars": ["error", { ignoreRestSiblings: true }],
            "no-use-before-define": ["error", { functions: false }],
            "no-var": "error",
            "object-shorthand": "error",
            "prefer-const": "error",
            "prefer-promise-reject-errors": "error",
            strict: ["error", "global"]
        }
    },
    { files: ["**/*.mjs"], languageOptions: { sourceType: "module" } },
    { files: ["**/jest/*.js"], languageOptions: { globals: globals.jest } }
];
