/* hard_timeout_test.js - a hard timeout ends an acquisition in the same way in every language that has one. The
 * simulator checks the times. Here a call that ignored its hard timeout would never end, or would get another result. */
"use strict";

const assert = require("assert");

const { LANGUAGES } = require("./actor.js");
const { scenario } = require("./stage.js");

const languages = LANGUAGES.filter(language => language !== "tool");
const ON_TABLE = { languages, stores: ["table"] };

/* Long enough for a few requests on a busy machine, and shorter than the wait for a reply. */
const HARD = { hard_timeout: 4000 };
const CLOSED = { fail_closed: 1, lease: undefined, heartbeat: undefined, poll: undefined };

/* Returns the option for an actor whose chosen requests are applied, but are never answered. */
function withoutReplies(stage, isChosen)
{
    return stage.through(async (operation, parameters, send) =>
    {
        const reply = await send(parameters);

        return isChosen(operation) ? new Promise(() => {}) : reply;
    });
}

scenario("a busy lock, semaphore, writer, queue and group name the holder", { languages }, async (stage, language) =>
{
    const holder = await stage.holder("C", { limit: 2, exclusive: 1 });
    const ways = [{}, { limit: 2 }, { limit: 2, exclusive: 1 }, { fair: 1 }, { locks: [`a-${language}`, "lock"] }];

    for (const message of await Promise.all(ways.map(way => stage.start(language, { ...HARD, ...way }).refused("NOT_ACQUIRED"))))
    {
        assert.match(message, RegExp(holder.owner));
    }
    assert.equal((await stage.show(`a-${language}`)).state, "free");
    await holder.finish();
    await stage.start(language, { ...HARD, once_per: 3600000 }).finish();
});

scenario("a hard timeout of 0 has passed", ON_TABLE, async (stage, language) =>
{
    let requests = 0;
    const proxy = await withoutReplies(stage, () => ++requests);

    await stage.start(language, { hard_timeout: 0, ...proxy }).refused("UNAVAILABLE");
    assert.equal(requests, 0);
});

scenario("the error names a fail-closed lock whose reply was lost, and the exit frees it", ON_TABLE, async (stage, language) =>
{
    const proxy = await withoutReplies(stage, operation => operation === "PutItem");

    assert.match(await stage.start(language, { ...HARD, ...CLOSED, ...proxy }).refused("UNAVAILABLE"), /may have acquired/);
    if (language !== "Node.js") /* which waits only a second at exit */
    {
        assert.equal((await stage.show()).state, "free");
    }
});

scenario("the error says that a group's fail-closed lock may stay held", ON_TABLE, async (stage, language) =>
{
    let releases = 0;
    const proxy = await withoutReplies(stage, operation => operation === "DeleteItem" && ++releases <= 2);

    await stage.holder("C", CLOSED);
    const waiter = stage.start(language, { ...HARD, ...CLOSED, ...proxy, wait: 0, locks: ["a", "lock"] });

    assert.match(await waiter.refused("NOT_ACQUIRED"), /may have acquired.*fail-closed/);
});
