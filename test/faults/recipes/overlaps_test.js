/* overlaps_test.js - the manual admits each overlap that bad_day_test.js allows a recipe. */
"use strict";

const assert = require("assert");
const test = require("node:test");

const { read } = require("./build");
const { RECIPES } = require("./recipes");

for (const [name, { overlaps = [] }] of Object.entries(RECIPES))
{
    for (const { events, page, says } of overlaps)
    {
        test(`${name} ${events.source}`, () =>
        {
            assert(read(page).replace(/\s+/g, " ").includes(says), `${page} must admit the overlap with "${says}"`);
        });
    }
}
