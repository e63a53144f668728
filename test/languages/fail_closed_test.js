/* fail_closed_test.js - every language waits for, releases and loses a fail-closed lock in the same way. */
"use strict";

const assert = require("assert");

const { scenario } = require("./stage.js");
const { errorReply } = require("../support/wiretap");

const CLOSED = { fail_closed: 1, lease: undefined, heartbeat: undefined, poll: undefined };

scenario("a busy fail-closed lock is free after work that fails", {}, async (stage, language, other) =>
{
    const holder = await stage.holder(other, CLOSED);
    const waiter = stage.start(language, { ...CLOSED, wait: "forever" });

    assert.match(await stage.start(language, { ...CLOSED, wait: 0 }).refused("NOT_ACQUIRED"), RegExp(holder.owner));
    assert.ok(!waiter.hasHeld);
    await holder.finish("fail");
    assert.equal((await waiter.held()).token, 0);
    await waiter.finish();
    assert.equal((await stage.show()).state, "free");
});

scenario("several fail-closed locks: all or none", { stores: ["file"] }, async (stage, language, other) =>
{
    const group = { ...CLOSED, locks: ["b", "a"], wait: 0 };
    const holder = await stage.holder(other, { ...CLOSED, locks: ["b"] });

    await stage.start(language, group).refused("NOT_ACQUIRED");
    await holder.finish();
    await stage.start(language, group).finish();
    assert.deepEqual([(await stage.show("a")).state, (await stage.show("b")).state], ["free", "free"]);
});

scenario("the fail-closed lock of a dead holder stays held until it is broken", { stores: ["file"] }, async (stage, language) =>
{
    await (await stage.holder("C", CLOSED)).kill();
    const waiter = stage.start(language, { ...CLOSED, wait: "forever" });

    await stage.start(language, { ...CLOSED, wait: 0 }).refused("NOT_ACQUIRED");
    assert.ok(!waiter.hasHeld);
    await stage.operate("break", "--yes", "lock");
    await waiter.finish();
});

scenario("the release of a broken fail-closed lock reports the loss, and spares the next holder", { stores: ["table"] },
    async (stage, language) =>
    {
        const holder = await stage.holder(language, CLOSED);

        await stage.operate("break", "--yes", "lock");
        const next = await stage.holder("C", CLOSED);

        await holder.finish("release", "LOST");
        await next.finish();
    });

scenario("a release whose retry finds the next holder does not suggest breaking the lock",
    { stores: ["table"], languages: ["tool", "C++", "Python"] }, async (stage, language) =>
    {
        let next;
        const proxy = await stage.through(async (operation, parameters, send) =>
        {
            const reply = await send(parameters);

            if (operation !== "DeleteItem" || next !== undefined)
            {
                return reply;
            }
            next = await stage.holder("C", CLOSED);
            return null;
        });
        const holder = stage.start(language, { ...CLOSED, ...proxy });

        await holder.finish("fail");
        assert.match(holder.errors, RegExp(`not confirmed.* taken by ${next.owner}`));
        assert.doesNotMatch(holder.errors, /broken/);
        await next.finish();
    });

scenario("nor does a retry that is refused without showing the item", { stores: ["table"], languages: ["tool"] },
    async (stage, language) =>
    {
        let releases = 0;
        const proxy = await stage.through(async (operation, parameters, send) =>
        {
            if (releases > 0 && operation === "GetItem")
            {
                return errorReply("AccessDeniedException");
            }
            const reply = await send(parameters);

            return operation === "DeleteItem" && ++releases === 1 ? null : reply;
        });
        const holder = stage.start(language, { ...CLOSED, ...proxy });

        await holder.finish("fail");
        assert.match(holder.errors, /not confirmed.* freed, or taken by somebody else/);
        assert.doesNotMatch(holder.errors, /broken/);
    });

scenario("a failed release after failed work is logged once", { stores: ["table"], languages: ["C++", "Python"] },
    async (stage, language) =>
    {
        const proxy = await stage.through((operation, parameters, send) =>
            (operation === "DeleteItem" ? errorReply("AccessDeniedException") : send(parameters)));
        const holder = stage.start(language, { ...CLOSED, ...proxy, locks: ["backup"] });

        await holder.finish("fail");
        assert.match(holder.errors, /^backup: release failed, so this fail-closed lock may stay held .*DeleteItem.*\n$/);
    });
