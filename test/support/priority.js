/* priority.js - lets a suite that relays its programs' requests run before those programs. A network does not compete with
 * its users for a processor, but a relay does, and among busy tests its replies can be a lease late. */
"use strict";

const { execFileSync } = require("child_process");
const os = require("os");

const NICENESS = -10; /* that of the emulators */

/** Raises the priority of this process, but not of its children: SCHED_RESET_ON_FORK in sched(7). */
function raiseOwnPriority()
{
    try
    {
        execFileSync("chrt", ["--reset-on-fork", "--other", "--pid", "0", String(process.pid)], { stdio: "pipe" });
        os.setPriority(NICENESS);
    }
    catch (error)
    {
        console.error(`# The priority stays as it is, so a busy machine may delay requests: ${error.message}`);
    }
}

module.exports = { raiseOwnPriority };
