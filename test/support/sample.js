/* sample.js - how much a long test tries, and which part. common.bash and environment.h have the same. */
"use strict";

/* 1 for each change, and 4 before a release. */
const ROUNDS = Number(process.env.DDBLOCK_TEST_ROUNDS || 1);

/* scripts/lib/run_tests.sh draws a new one for each run, and prints it. */
const SEED = Number(process.env.DDBLOCK_TEST_SEED || 0);

module.exports = { ROUNDS, SEED };
