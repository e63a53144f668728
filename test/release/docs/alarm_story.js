/* alarm_story.js - plays a story of several days with the real tool, and asks promtool which alarms fire during it,
 * and what the dashboard shows.
 *
 * The story has a clock of its own, in minutes, which only pass() moves. Meanwhile this file stands in for
 * node_exporter: it scrapes the files that the tool wrote, and adds the series "up" and "node_textfile_scrape_error".
 * It changes only the values that count time, to put them on the story's clock. */
"use strict";

const assert = require("assert");
const crypto = require("crypto");
const fs = require("fs");
const os = require("os");
const path = require("path");
const { setTimeout: sleep } = require("timers/promises");

const { DDBLOCK, ROOT, start } = require("../../support/tool");
const { tap } = require("../../support/wiretap");

const RULES = path.join(ROOT, "templates/alarms.yml");
const PROMTOOL = [...process.env.PATH.split(":"), path.join(ROOT, "build/tools/usr/bin")]
    .map(directory => path.join(directory, "promtool")).find(file => fs.existsSync(file));

/* The panels that can turn red. Each names the alarm that it follows in its description. */
const PANELS = require("../../../templates/grafana-dashboard.json").panels
    .filter(panel => panel.fieldConfig.defaults.thresholds)
    .map(({ title, description, targets, fieldConfig }) => ({
        title,
        alarm: /Ddblock\w+/.exec(description)[0],
        query: targets[0].expr,
        isInstant: targets[0].instant,
        red: fieldConfig.defaults.thresholds.steps.find(step => step.color === "red").value
    }));

/* The minutes between scrapes, and between evaluations of the rules. The shortest range in a rule needs two samples. */
const STEP = 2;

/* The samples in the text of a metrics file, or undefined if it has another format. */
function parse(text)
{
    const samples = text.split("\n").filter(line => /^[^#]/.test(line))
        .map(line => /^(\w+)(?:\{(.*)\})? (\S+)$/.exec(line));

    return samples.includes(null) ? undefined : samples.map(([, name, labels = "", value]) => ({ name, labels, value }));
}

class Story
{
    minute = 0;
    down = new Set(); /* the machines that cannot be scraped */
    tables = new Map(); /* the label "table" that Prometheus gives a machine, if any */
    refusal;          /* a function that may return the table's reply to a request, in place of the emulator */
    env;
    #directory;
    #running = new Map(); /* the processes that are alive, by the path of their metrics file */
    #series = new Map();  /* the values of each series, by step */
    #firstSeen = new Map(); /* the minute at which each timestamp first appeared in its file */
    #checks = [];

    static async begin(t, endpoint)
    {
        const story = new Story();
        const { env } = await tap(t, endpoint, (operation, parameters, send) => story.refusal?.() ?? send(parameters));

        story.#directory = fs.mkdtempSync(path.join(os.tmpdir(), "alarms-"));
        story.env = { ...env, XDG_STATE_HOME: story.#directory };
        t.after(async () =>
        {
            await Promise.all([...story.#running.values()].map(child => child.kill() && child.ended));
            fs.rmSync(story.#directory, { recursive: true });
        });
        await story.newTable();
        return story;
    }

    async newTable()
    {
        this.env.DDBLOCK_TABLE = `alarms-${crypto.randomUUID()}`;
        await this.tool(["table", "create", this.env.DDBLOCK_TABLE]);
    }

    /* The path of a file in the directory that a machine's node_exporter reads. */
    file(machine, name = "")
    {
        fs.mkdirSync(path.join(this.#directory, "machines", machine), { recursive: true });
        return path.join(this.#directory, "machines", machine, name);
    }

    async tool(words, expected = 0)
    {
        const { status, output } = await start(DDBLOCK, words, { env: this.env }).ended;

        assert.strictEqual(status, expected, output);
    }

    /* Starts "ddblock run" on a machine. The lock and the metrics file are both called name. */
    start(machine, name, options, script)
    {
        const file = this.file(machine, `${name}.prom`);
        const child = start(DDBLOCK, ["run", "--metrics-file", file, ...options, name, "--", "sh", "-c", script], { env: this.env });

        this.#running.set(file, child);
        child.ended = child.ended.finally(() => this.#running.delete(file));
        child.shows = async gauge =>
        {
            while (!fs.existsSync(file) || !new RegExp(`^${gauge}.* 1$`, "m").test(fs.readFileSync(file, "utf8")))
            {
                assert.ok(this.#running.has(file), `the run has ended without ${gauge}`);
                await sleep(50);
            }
            return child;
        };
        return child;
    }

    async run(machine, name, options = [], script = "true", expected = 0)
    {
        const { status, output } = await this.start(machine, name, options, script).ended;

        assert.strictEqual(status, expected, output);
    }

    #add(name, labels, machine, valueAt, minutes)
    {
        const table = this.tables.has(machine) ? `table="${this.tables.get(machine)}",` : "";
        const key = `${name}{job="node",instance="${machine}",${table}${labels}}`;
        const values = this.#series.get(key) ?? [];

        for (let minute = this.minute; minute < this.minute + minutes; minute += STEP)
        {
            values[minute / STEP] = valueAt(minute);
        }
        this.#series.set(key, values);
    }

    #minuteOf(file, { name, labels, value })
    {
        const key = [file, name, labels, value].join();

        this.#firstSeen.set(key, this.#firstSeen.get(key) ?? this.minute);
        return this.#firstSeen.get(key);
    }

    /* Returns a sample's value as a function of the minute. A process that is alive keeps rewriting its file. */
    #valueOf(file, samples, sample)
    {
        const find = name => samples.find(other => other.name === name);
        const isRunning = this.#running.has(file);

        if (sample.name.endsWith("_timestamp_seconds"))
        {
            const written = this.#minuteOf(file, sample);

            return minute => 60 * (isRunning && sample.name.includes("update") ? minute : written);
        }
        if (isRunning && sample.name === `ddblock_run_${find("ddblock_locks_held").value === "1" ? "hold" : "wait"}_seconds`)
        {
            const started = this.#minuteOf(file, find("ddblock_run_start_timestamp_seconds"));

            return minute => 60 * (minute - started);
        }
        return () => sample.value;
    }

    #scrape(machine, minutes)
    {
        const files = fs.readdirSync(this.file(machine)).filter(name => name.endsWith(".prom"));
        let errors = 0;

        for (const file of files.map(name => this.file(machine, name)))
        {
            const samples = parse(fs.readFileSync(file, "utf8"));

            errors += Number(samples === undefined);
            samples?.forEach(sample =>
                this.#add(sample.name, sample.labels, machine, this.#valueOf(file, samples, sample), minutes));
        }
        this.#add("node_textfile_scrape_error", "", machine, () => Math.min(errors, 1), minutes);
    }

    /* Lets time pass. At its end exactly these alarms must fire; without a list, any may. A panel must then
     * be red exactly where its alarm fires or is pending. */
    pass(minutes, alarms)
    {
        for (const machine of fs.readdirSync(path.join(this.#directory, "machines")))
        {
            this.#add("up", "", machine, () => Number(!this.down.has(machine)), minutes);
            if (!this.down.has(machine))
            {
                this.#scrape(machine, minutes);
            }
        }
        this.minute += minutes;
        if (alarms !== undefined)
        {
            this.#expect('ALERTS{alertstate="firing"}', alarms);
        }
        for (const { alarm, query, red } of PANELS)
        {
            const [shown, raised] = [`(${query}) >= ${red}`, `ALERTS{alertname="${alarm}"}`];
            const unless = "unless ignoring (alertname, alertstate, severity)";

            this.#check(`(${shown} ${unless} ${raised}) or (${raised} ${unless} ${shown})`, []);
        }
    }

    /** The panel with this title must now show that many green values.
     * @param {string} title @param {number} count */
    showsGreen(title, count)
    {
        const { query, red, isInstant } = PANELS.find(panel => panel.title === title);

        assert.ok(isInstant, "a range query would keep showing series that have ended");
        this.#check(`count((${query}) < ${red})`, [{ labels: "{}", value: count }]);
    }

    /* No other alarm may have fired at any time so far. */
    onlyEver(alarms)
    {
        this.#expect(`count_over_time(ALERTS{alertstate="firing"}[${this.minute}m])`, alarms);
    }

    #expect(selector, alarms)
    {
        this.#check(`group by (alertname) (${selector})`,
            alarms.map(alarm => ({ labels: `{alertname="Ddblock${alarm}"}`, value: 1 })));
    }

    /** @param {string} expr @param {{labels: string, value: number}[]} samples */
    #check(expr, samples)
    {
        this.#checks.push({ expr, eval_time: `${this.minute - STEP}m`, exp_samples: samples });
    }

    /* Has promtool check all that the story expects. Series that no rule names are left out, for speed. */
    async judge()
    {
        const file = path.join(this.#directory, "test.json");
        const named = new Set(fs.readFileSync(RULES, "utf8").match(/\w+/g));
        const series = [...this.#series].filter(([key]) => named.has(key.split("{")[0])).map(([key, values]) =>
        ({
            series: key,
            /* Prometheus marks a series as stale at the first scrape that lacks it. */
            values: [...Array.from(values, (value, i) => value ?? (values[i - 1] === undefined ? "_" : "stale")), "stale"].join(" ")
        }));

        fs.writeFileSync(file, JSON.stringify({
            rule_files: [RULES],
            evaluation_interval: `${STEP}m`,
            tests: [{ interval: `${STEP}m`, input_series: series, promql_expr_test: this.#checks }]
        }));
        const { status, output } = await start(PROMTOOL, ["test", "rules", file]).ended;
        assert.strictEqual(status, 0, output);
    }
}

module.exports = { PROMTOOL, RULES, Story };
