/* request.js - sends one of a lock's requests through the program's own client. */
"use strict";

const { sendThroughConflicts } = require("./conflicts.js");
const { isInDoubt } = require("./failures.js");
const { Moment } = require("./moment.js");

/** Sends a request, and repeats it after conflicts.
 * @param {(answered: (error: any, data?: any) => void) => void} call Makes one try. It must build a new request each time,
 * since that may contain the time.
 * @param {(error: any, data: any, sent: Moment) => void} done Gets the answer to the last try, and when the first try was
 * sent that may have been applied.
 * @param {{ limitMs?: number, isWanted?: () => boolean, threw?: (error: any) => void }} options threw is called if the client
 * throws instead of answering, and the exception then goes on. The others are those of sendThroughConflicts. */
function sendRequest(call, done, { limitMs, isWanted, threw })
{
    let sent;
    let mayBeApplied = false;

    function tryOnce(answered)
    {
        let isAnswered = false; /* A mock may answer at once, so an exception can also come from the program's callback. */

        sent = mayBeApplied ? sent : new Moment();
        try
        {
            call((error, data) =>
            {
                isAnswered = true;
                mayBeApplied ||= Boolean(error) && isInDoubt(error);
                answered(error, data);
            });
        }
        catch (error)
        {
            if (!isAnswered)
            {
                threw?.(error);
            }
            throw error;
        }
    }

    sendThroughConflicts(tryOnce, (error, data) => done(error, data, sent), { limitMs, isWanted });
}

module.exports = { sendRequest };
