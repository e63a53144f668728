"""Takes locks with the Python package, for the scenarios. ../actor.js has the protocol."""

from __future__ import annotations

import json
import os
import sys
from contextlib import suppress

import ddblock

SETTINGS = dict(os.environ)


class WorkFailed(Exception):
    pass


def say(line: str) -> None:
    os.write(1, f"{line}\n".encode())


def seconds(name: str) -> float | None:
    text = SETTINGS.get(name)
    return None if text is None else float("inf") if text == "forever" else int(text) / 1000


def open_store() -> ddblock.Store:
    options = {
        "owner": SETTINGS["owner"],
        "fail_closed": "fail_closed" in SETTINGS,
        "lease": seconds("lease"),
        "heartbeat": seconds("heartbeat"),
        "poll": seconds("poll"),
    }
    if "file" in SETTINGS:
        return ddblock.file(SETTINGS["file"], **options)
    key = SETTINGS.get("partition_key")
    return ddblock.dynamodb(SETTINGS["table"], partition_key=key, **options)


def try_commit(held: ddblock.Held | ddblock.HeldGroup, order: str) -> str:
    _, timeout_ms, request = order.split(" ", 2)
    items = json.loads(request)["TransactItems"]
    timeout = int(timeout_ms) / 1000
    try:
        if "asyncio" in SETTINGS:
            import asyncio  # This would slow down the start of every other actor.

            asyncio.run(held.commit_async(items, timeout=timeout))
        else:
            held.commit(items, timeout=timeout)
    except ddblock.Error as error:
        details = str(error)
        if isinstance(error, ddblock.ConditionFailed):
            details = json.dumps({"CancellationReasons": error.reasons})
        return f"{error.status} {int(error.retryable)} {type(error).__name__} {details}"
    return "OK 0 - "


def work(held: ddblock.Held | ddblock.HeldGroup, first: ddblock.Held) -> None:
    say(f"held {first.token or 0} {first.slot}")
    while (order := sys.stdin.readline().strip()).startswith("commit"):
        say(f"committed {try_commit(held, order)}")
    if order == "fail":
        raise WorkFailed
    if order != "release":
        sys.exit(0)


def hold(names: list[str]) -> None:
    store = open_store()
    options = {
        "timeout": seconds("wait"),
        "hard_timeout": seconds("hard_timeout"),
        "once_per": seconds("once_per"),
        "limit": int(SETTINGS.get("limit", 1)),
        "exclusive": "exclusive" in SETTINGS,
        "fair": "fair" in SETTINGS,
        "on_lost": lambda _: say("lost"),
    }
    if len(names) == 1:
        with store.lock(names[0], **options) as held:
            work(held, held)
    else:
        with store.lock_all(names, **options) as group:
            work(group, group[names[0]])


try:
    with suppress(WorkFailed):
        hold(sys.argv[1:])
    say("end OK 0 ")
except ddblock.Error as error:
    say(f"end {error.status} {int(error.retryable)} {error}")
