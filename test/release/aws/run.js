/* run.js - the work of scripts/test-on-aws, which checks the arguments: --run SUITES PATTERN, or --clean PREFIX.
 * SUITES has a name on each line. */
"use strict";

const { spawn, spawnSync } = require("child_process");
const crypto = require("crypto");
const { once } = require("events");
const fs = require("fs");
const { isolated } = require("../../support/environment");
const { Account } = require("./account");
const { startRelay } = require("./relay");

const BUILD = "build/release";
const RESULTS = "build/log/live/results.txt";

/* Enough to repeat several suites. scripts/test-on-aws states them too. */
const LIMITS = { tables: 300, requests: 150000, minutes: 30 };

/* The one suite that bypasses the relay, and the title of each of its cases. */
const DIRECT_SUITE = "live_requests";
const DIRECT_CASES = { large: "A request above 1 MiB", tags: "Adding and removing a tag" };

const account = new Account(`${BUILD}/test/live_signer`);
const run = new AbortController();

/* Returns whether the program succeeded. If it is detached, a stop ends its whole process group. */
async function succeeds(program, words, options)
{
    if (run.signal.aborted)
    {
        return false;
    }
    const child = spawn(program, words, { ...options, stdio: ["pipe", "inherit", "inherit"] });

    run.signal.onabort = () => process.kill(options.detached ? -child.pid : child.pid, "SIGTERM");
    const [status] = await once(child, "exit").finally(() => run.signal.onabort = null);

    return status === 0;
}

/* Runs a program without the relay, and without the tool's settings, since they could name another account. It keeps
 * the terminal, where a credential_process may ask for a code. */
function runDirectly(program, ...words)
{
    const kept = Object.entries(process.env).filter(([name]) => !name.startsWith("DDBLOCK_"));
    const { DDBLOCK_CONFIG, XDG_STATE_HOME } = isolated(process.env);

    return succeeds(`${BUILD}/${program}`, words, { env: { ...Object.fromEntries(kept), DDBLOCK_CONFIG, XDG_STATE_HOME } });
}

async function checkDirectly(title, ...command)
{
    const passed = await runDirectly(...command);

    return { passed, text: `${title}: ${passed ? "passed" : "did not pass"}` };
}

/* The suites get made-up keys, as they always do. */
async function checkThroughRelay(endpoint, suites)
{
    const env = { ...isolated(process.env), DDBLOCK_TEST_EMULATOR: "relay", DDBLOCK_TEST_DYNAMODB_ENDPOINT: endpoint };

    ["ISOLATED", "DYNALITE_ENDPOINT", "JUDGE_SKIPS"].forEach(name => delete env[`DDBLOCK_TEST_${name}`]);
    const passed = await succeeds("test/release/aws/suites.sh", [`^(${suites.join("|")})$`, RESULTS], { env, detached: true });

    return { passed, text: fs.existsSync(RESULTS) ? fs.readFileSync(RESULTS, "utf8").trim() : "No suite ran." };
}

/* Returns whether all passed, and the lines for the verdict. */
async function runTests(table, endpoint, suites)
{
    const relayed = suites.filter(name => name !== DIRECT_SUITE);

    fs.rmSync(RESULTS, { force: true });
    if (!await runDirectly("cli/ddblock", "table", "create", "--forget", table))
    {
        return [false, "No test ran, since the first table could not be set up."];
    }
    const checks = [await checkDirectly("doctor --try-locks", "cli/ddblock", "doctor", "--try-locks", "--table", table)];

    if (suites.includes(DIRECT_SUITE))
    {
        for (const [name, title] of Object.entries(DIRECT_CASES))
        {
            checks.push(await checkDirectly(title, `test/${DIRECT_SUITE}`, name, table));
        }
    }
    if (relayed.length > 0)
    {
        checks.push(await checkThroughRelay(endpoint, relayed));
    }
    return [checks.every(check => check.passed), ...checks.map(check => check.text)];
}

/* Whatever would end this process ends only the tests, so that the tables are deleted. */
function stopInsteadOfEnding()
{
    ["SIGINT", "SIGQUIT", "SIGTERM", "SIGHUP"].forEach(signal => process.on(signal, () => run.abort(signal)));
    [process.stdout, process.stderr].forEach(stream => stream.on("error", () => run.abort("a closed output")));
    process.on("uncaughtException", stopForError);
}

function stopForError(error)
{
    console.error(error);
    run.abort("an error of the script");
    return [false];
}

/* Leaves out the endpoint's name, which may contain the account's id. */
function describeRun(pattern)
{
    const commit = spawnSync("git", ["describe", "--always", "--dirty", "--exclude=*"], { encoding: "utf8" }).stdout?.trim();
    const word = process.env.DDBLOCK_TEST_CASE;

    return [`Commit: ${commit || "unknown"}`, `Date: ${new Date().toUTCString()}`, `Region: ${account.region}`,
        `Selected: ${pattern ? `only the suites that match ${pattern}` : "all suites"}${word ? `, only the cases with "${word}"` : ""}`];
}

function describeRefusals()
{
    return account.refusals > 0 ? [`Refusals of the credentials, which can make tests fail: ${account.refusals}`] : [];
}

function describeTables(prefix, cleaned)
{
    return cleaned ? "No table is left." :
        `TABLES MAY BE LEFT in ${account.region}, named ${prefix}*. The --clean command above deletes them.`;
}

function quoteForShell(word)
{
    return /^[\w./:-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/* It stays out of the verdict, since the name of a profile or an endpoint may contain the account's id. */
function cleanCommand(prefix)
{
    const env = { ...process.env, AWS_REGION: account.region };
    const settings = ["AWS_PROFILE", "AWS_REGION", "AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_DYNAMODB"]
        .filter(name => env[name])
        .map(name => `${name}=${quoteForShell(env[name])}`);

    return `${settings.join(" ")} scripts/test-on-aws --clean ${prefix}`;
}

async function deleteTables(prefix)
{
    const cleaned = await account.deleteTables(prefix);

    if (!cleaned)
    {
        console.log(`==> The clean-up gave up. To try again: ${cleanCommand(prefix)}`);
    }
    return cleaned;
}

async function clean(prefix)
{
    const found = await account.tables(prefix);

    console.log(`==> Tables to delete on ${account.place} in ${account.region}: ${found.length}`);
    const cleaned = await deleteTables(prefix);

    console.log(cleaned && found.length === 0 ?
        "None was found here. If the run used another account or Region, its tables may still be there." :
        describeTables(prefix, cleaned));
    return cleaned;
}

async function test(suites, pattern)
{
    const prefix = `ddblock-test-${crypto.randomBytes(6).toString("hex")}-`;

    await account.checkDeletion(prefix);
    stopInsteadOfEnding();
    setTimeout(() => run.abort("the limit on time"), LIMITS.minutes * 60000);
    console.log(`==> Testing on ${account.place}. If this is killed: ${cleanCommand(prefix)}`);

    const description = describeRun(pattern);
    const relay = await startRelay(account, prefix, LIMITS, run);
    const [passed, ...results] = await runTests(`${prefix}direct`, relay.endpoint, suites.split("\n")).catch(stopForError);
    const outcome = run.signal.aborted ? `STOPPED by ${run.signal.reason}` : passed ? "PASSED" : "FAILED";

    run.abort();
    console.log("==> Deleting the tables");
    await Promise.allSettled(relay.creations);
    const cleaned = await deleteTables(prefix);

    console.log([`\n==> Verdict: ${outcome} on ${account.place}`, ...description, ...results, ...describeRefusals(),
        `The suites used ${relay.creations.length} tables and ${relay.requests} requests. The run took ${Math.round(process.uptime())} s.`,
        describeTables(prefix, cleaned)].join("\n"));
    return outcome === "PASSED" && cleaned;
}

({ "--run": test, "--clean": clean })[process.argv[2]](...process.argv.slice(3))
    .catch(error => console.error(`test-on-aws: ${error.message}`))
    .then(ok => process.exit(ok ? 0 : 1));
