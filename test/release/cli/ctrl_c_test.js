/* ctrl_c_test.js - after ^C, a caller runs its next step under a lock exactly if it does so without one.
 *
 * Each caller runs each command at a terminal of script(1), first bare and then under "ddblock run". */
"use strict";

const assert = require("assert");
const fs = require("fs");
const os = require("os");
const path = require("path");
const { test } = require("node:test");

const { DDBLOCK, start } = require("../../support/tool");

const CTRL_C = "\x03";
const STEPS = "./first; ./next";
const CALLERS = {
    "bash": { line: `bash -c '${STEPS}'` },
    "dash": { line: `dash -c '${STEPS}'` },
    "zsh": { line: `zsh -fc '${STEPS}'` },
    "make": { line: "make --ignore-errors" },
    "xargs": { line: "xargs --max-args 1 --arg-file steps env" },
    "Python": { line: "python3 -Sc 'from subprocess import call; call(\"./first\"); call(\"./next\")'" },
    "bash, with two locks": { line: `bash -c '${STEPS}'`, locks: ["outer", "inner"] },
    "dash, with two locks": { line: `dash -c '${STEPS}'`, locks: ["outer", "inner"] },
    "dash, in a pipeline": { line: "dash -c './first | cat; ./next'", only: /^(dies|exits)/ },
    /* An interactive bash leaves these signals ignored inside $(…). */
    "dash, without job control signals": { line: `env --ignore-signal=TSTP,TTIN,TTOU dash -c '${STEPS}'` }
};

/* Under timeout(1), SIGINT comes twice: from the terminal and from timeout. Perl's own exit removes the handler, so the
 * second one could kill it. The work also ends when its file is gone, since a bare command can outlive its caller. */
const WORK = `use POSIX "_exit";
    $SIG{INT} = sub { _exit $ARGV[0] } if @ARGV;
    syswrite STDERR, "ready>";
    sleep 1 while -e "work";`;

/* Each of the keys is typed after another "ready>". The manual states the limit: the caller does not get that ^C.
 * With bareMisses, ^C does not reach the bare command, so the test ends its work after the key has been echoed. */
const COMMANDS = {
    "dies of it": { line: "perl work", keys: [CTRL_C] },
    "exits with 130": { line: "perl work 130", keys: [CTRL_C] },
    "exits with 130, and ignores ^Z": { line: "env --ignore-signal=TSTP,TTOU perl work 130", keys: [CTRL_C] },
    "exits with 130 from a trap": { line: "bash -c 'trap \"exit 130\" INT; perl work; :'", keys: [CTRL_C] },
    "exits with 130 under timeout": { line: "timeout 60 perl work 130", keys: [CTRL_C], bareMisses: true },
    "exits with 130 without ^C": { line: "dash -c 'exit 130'", keys: [] },
    "gets SIGINT from timeout": { line: "timeout --preserve-status --signal INT 0.5 sleep infinity", keys: [] },
    "is an interactive bash": { line: "env 'PS1=ready>' bash --norc", keys: [CTRL_C, "exit 130\n"] },
    "is an interactive dash": { line: "env 'PS1=ready>' dash -i", keys: [CTRL_C, "exit 130\n"] },
    "is an interactive dash with a trap": { line: "env 'PS1=ready>' dash -i", keys: [CTRL_C, "trap : QUIT; exit 130\n"] },
    "is an interactive zsh": { line: "env 'PS1=ready>' zsh -f", keys: [CTRL_C, "exit 130\n"] },
    "catches it and succeeds": { line: "perl work 0", keys: [CTRL_C], limit: true },
    "catches it and fails": { line: "perl work 1", keys: [CTRL_C], limit: true }
};

/* The id, name and state of each process that works in this directory. */
function processesIn(directory)
{
    return fs.readdirSync("/proc").flatMap(pid =>
    {
        try
        {
            return fs.readlinkSync(`/proc/${pid}/cwd`) === directory ? [fs.readFileSync(`/proc/${pid}/stat`, "utf8")] : [];
        }
        catch
        {
            return [];
        }
    });
}

async function goesOn(caller, command, locks)
{
    const directory = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "ddblock-ctrl-c-")));
    const files = {
        first: `#!/bin/sh\nexec ${locks.map(name => `"$DDBLOCK" run --file locks ${name} -- `).join("")}${command.line}\n`,
        next: "#!/bin/sh\necho went on\n",
        work: WORK,
        steps: "./first ./next\n",
        Makefile: "all:\n\t./first\n\t./next\n"
    };
    const keys = [...command.keys];
    let screen = "";

    Object.entries(files).forEach(([name, text]) => fs.writeFileSync(path.join(directory, name), text, { mode: 0o755 }));
    const terminal = start("script", ["--quiet", "--command", `exec env --default-signal ${caller.line}`, "/dev/null"], {
        cwd: directory,
        stdio: "pipe",
        timeout: 60000,
        killSignal: "SIGKILL",
        env: { ...process.env, DDBLOCK, SHELL: "/bin/sh", TERM: "dumb", HISTFILE: "/dev/null" }
    });
    /* A shell can miss a ^C between its prompt and its read, so a key waits until all processes sleep. */
    const typist = setInterval(() =>
    {
        if (keys.length > 0 && screen.includes("ready>") && !processesIn(directory).some(stat => /\) [RD] /.test(stat)))
        {
            screen = "";
            terminal.stdin.write(keys.shift());
        }
    }, 200);

    terminal.stdout.on("data", text =>
    {
        screen += text;
        if (command.bareMisses && locks.length === 0 && screen.includes("^C"))
        {
            fs.rmSync(path.join(directory, "work"), { force: true });
        }
    });
    const { status, output } = await terminal.ended;

    clearInterval(typist);
    assert.ok(status !== null && keys.length === 0, output);
    fs.rmSync(directory, { recursive: true, maxRetries: 5 });
    return output.includes("went on");
}

test("^C", { concurrency: 4 }, t => Promise.all(Object.entries(CALLERS).flatMap(([who, caller]) =>
    Object.entries(COMMANDS).filter(([what]) => what.match(caller.only)).map(([what, command]) =>
        t.test(`${who}: the command ${what}`, async () =>
        {
            const expected = command.limit ?? await goesOn(caller, command, []);

            assert.equal(await goesOn(caller, command, caller.locks ?? ["job"]), expected);
        })))));
