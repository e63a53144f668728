"""The part of a hard timeout, or a read's timeout, that passes before the library gets the call."""

from __future__ import annotations

import math
import threading
from typing import Callable

from . import _native as native
from ._connection import connecting
from ._errors import error_of
from ._futex import now


def connect_in_time(
    connect: Callable[[], None], timeout_ms: int, label: str, option: str = "hard_timeout"
) -> int:
    """Calls `connect`, and returns how many milliseconds of the timeout `option` are left.

    Raises Error, with `label` before its message, if none are left. Another thread may hold the
    mutex of connecting() for a long time, to open a lock file or to import boto3, so the wait for
    that mutex is limited too.
    """
    began, seconds = now(), timeout_ms / 1000
    timeout = option.replace("_", " ")
    if timeout_ms <= 0:
        cause = f"the {timeout} has already passed: {option}= is {seconds:g} s"
        raise error_of(native.UNAVAILABLE, f"{label}: {cause}")
    mutex = connecting()
    acquired: list[bool] = []
    try:
        # No Python code runs between acquire() and the storing of its result, so KeyboardInterrupt
        # cannot leave the mutex held.
        acquired += map(mutex.acquire, [True], [min(seconds, threading.TIMEOUT_MAX)])
        if acquired == [True]:
            connect()
    finally:
        if acquired == [True]:
            mutex.release()
    left_ms = timeout_ms - math.floor((now() - began) * 1000)
    if acquired == [True] and left_ms > 0:
        return left_ms
    cause = (
        "before the store was ready"
        if acquired == [True]
        else "while another thread was opening a store, forking or preparing its first commit"
    )
    message = f"{label}: the {timeout} of {seconds:g} s passed {cause}, so nothing was sent"
    raise error_of(native.UNAVAILABLE, message)
