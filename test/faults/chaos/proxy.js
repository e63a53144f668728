/* proxy.js - the bad network of test/faults/chaos/chaos.sh: each process reaches the emulator by a port of its
 * own, and its requests meet faults that are drawn from the seed. */
"use strict";

const http = require("http");

const { forward, perform, readBody } = require("../../support/faults");
const { describe } = require("./table");

/* The name by which the report counts a fault. */
function nameOf(drawn)
{
    return drawn.argument === undefined ? drawn.fault : `${drawn.fault} ${drawn.argument}`;
}

class Proxy
{
    /* faults is a list of [weight, { fault, argument }], as in support/faults.js. In place of the
     * argument, from and to give the range of a delay, in leases. */
    constructor({ emulator, table, history, random, lease_ms, faults })
    {
        Object.assign(this, { emulator: new URL(emulator), table, history, random, lease_ms, faults });
        this.probability = 0; /* that a request meets a fault */
        this.servers = [];
    }

    /* Opens a port for one process; resolves to { port, requests, who, cutOff }. The owner sets the
     * last two: the process that uses it, and whether nothing gets through. */
    open(name)
    {
        const way = { who: name, cutOff: false, requests: 0, random: this.random.fork(name) };
        const server = http.createServer((request, response) =>
            this.serve(way, request, response));

        server.keepAliveTimeout = 0; /* no idle connection is closed under a client */
        this.servers.push(server);
        return new Promise(resolve => server.listen(0, "127.0.0.1", () =>
        {
            way.port = server.address().port;
            resolve(way);
        }));
    }

    draw(way)
    {
        if (way.cutOff)
        {
            return way.random.pick([{ fault: "reset" }, { fault: "stall" }]);
        }
        if (!way.random.chance(this.probability))
        {
            return null;
        }
        const drawn = way.random.draw(this.faults);
        return drawn.from === undefined ? drawn
            : { ...drawn, argument_ms: this.lease_ms * way.random.between(drawn.from, drawn.to) };
    }

    async serve(way, request, response)
    {
        const who = way.who;

        way.requests++;
        try
        {
            const body = await readBody(request);
            const about = describe(request, body);
            const drawn = this.draw(way);
            let deliveries = 0;
            const toEmulator = () =>
                this.deliver(who, request, body, about, drawn, deliveries++);

            if (drawn === null)
            {
                await perform("none", 0, response, toEmulator);
                return;
            }
            if (!way.cutOff) /* that is recorded as one */
            {
                this.history.add({ kind: "fault", at: this.history.now(), who,
                    lock: about.lock, fault: nameOf(drawn) });
            }
            await perform(drawn.fault, drawn.argument_ms || drawn.argument, response, toEmulator,
                () => null);
        }
        catch
        {
            request.socket.destroy(); /* the emulator is gone or the client is */
        }
    }

    async deliver(who, request, body, about, drawn, deliveries)
    {
        const send = () => forward(this.emulator, request, body);

        if (!about.isWrite || about.lock === null)
        {
            return send();
        }
        const { reply, change } = await this.table.carryOut(about.lock, send,
            () => this.history.now());
        if (change !== null)
        {
            const isGhost = deliveries > 0 || (drawn !== null && drawn.fault === "late");
            this.history.add({ kind: "write", who, ghost: isGhost, ...change });
        }
        return reply;
    }

    close()
    {
        for (const server of this.servers)
        {
            server.close();
            server.closeAllConnections();
        }
    }
}

module.exports = { Proxy };
