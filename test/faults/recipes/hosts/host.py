"""Runs a recipe in Python, and outlives it. ../day.js describes the work."""

import asyncio
import os
import runpy
import signal
import sys
import time
import traceback
from collections.abc import Callable


def note(what: str) -> None:
    with open("../journal", "a") as journal:
        journal.write(f"{os.environ['COPY']} {what}\n")


def step() -> None:
    if os.path.exists("fail"):
        raise RuntimeError("the work fails")
    note("works")


def work(check: Callable[[], None] = lambda: None) -> None:
    time.sleep(1)  # A check has no margin, so the last holder may still be in its last step.
    check()
    note("begins")
    while not os.path.exists("../finish"):
        check()
        step()
        time.sleep(0.25)
    note("finishes")


async def serve(held: object) -> None:
    note("begins")
    try:
        while not os.path.exists("../finish"):
            stop_by = time.monotonic() + 1.5
            step()
            await asyncio.sleep(0.25)
    except asyncio.CancelledError:
        while time.monotonic() < stop_by:
            step()
            await asyncio.sleep(0.25)
        note("stops")
        raise
    note("finishes")


del sys.argv[0]
try:
    runpy.run_path(sys.argv[0], {"work": work, "serve": serve})
    note("succeeds")
except BaseException:
    traceback.print_exc()
    note("fails")
signal.pause()
