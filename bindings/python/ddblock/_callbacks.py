"""Chooses where a program's callbacks run: on_lost, and the handlers of the log.

on_this_loop() and on_new_thread() each return a Starter. Any thread may call that, and it does not
wait for the callback.
"""

from __future__ import annotations

import collections
import os
import sys
import threading
from contextlib import suppress
from typing import Callable

from . import _uwsgi
from ._futex import Futex, until
from ._loops import Asyncio, Function, Hub, current_hub, hub_class
from ._threads import Call, start_named_thread
from ._waiting import is_main_thread, run

Starter = Callable[[str, Function], None]
"""Starts a callback, given a name for its thread. Raises RuntimeError if no thread can start."""

_LOOP_CHECK = 0.05
"""How often, in seconds, a thread checks whether a loop has ended without running its callback."""

_LOOP_PAUSE_MAX = 1.0
"""A loop that stays stopped for this many seconds counts as ended, even if it is not closed."""


def on_this_loop() -> Starter:
    """Runs callbacks on the current asyncio loop, or on a new thread if that loop has ended."""
    loop = Asyncio().loop

    def start(name: str, function: Function) -> None:
        pending = [function]  # The thread that removes the function from this list calls it.
        taken = Futex()

        def take() -> bool:
            try:
                pending.pop()
            except IndexError:
                return False
            taken.wake()
            return True

        def call_once() -> None:
            if take():
                function()

        def call_if_the_loop_ends() -> None:
            stopped = 0.0
            while pending and not loop.is_closed() and stopped < _LOOP_PAUSE_MAX:
                run(until(taken, lambda: not pending, _LOOP_CHECK), greenlets=False)
                stopped = 0.0 if loop.is_running() else stopped + _LOOP_CHECK
            call_once()

        with suppress(RuntimeError):  # the loop is closed
            loop.call_soon_threadsafe(call_once)
        try:
            _start_real_thread(name, call_if_the_loop_ends)
        except RuntimeError:
            if not loop.is_running() and take():
                raise

    return start


def on_new_thread() -> Starter:
    """Runs each callback on a new thread.

    If this is called on the main thread under gevent or eventlet, the callbacks run in greenlets of
    that thread instead. Other threads cannot use greenlets for this: a greenlet runs only while its
    thread waits in the event loop (the hub), which the threads of a pool might never do.
    """
    if hub_class() is None or not is_main_thread() or (hub := current_hub()) is None:
        return _start_real_thread
    key = os.getpid(), hub.loop
    main = _main_hubs.get(key) or _MainHub(hub)
    return _main_hubs.setdefault(key, main).start if main.has_pipe else _start_real_thread


def call_and_report(function: Function) -> None:
    """Calls the function, and prints any exception instead of raising it, as threads do."""
    try:
        function()
    except SystemExit:
        pass
    except BaseException:
        sys.excepthook(*sys.exc_info())


def _start_real_thread(name: str, function: Function) -> None:
    call = _uwsgi.with_program_signals(function)
    if hub_class() is None:
        start_named_thread(name, call)
    else:
        Call(lambda: call_and_report(call)).start()


def _start_greenlet(name: str, function: Function) -> None:
    threading.Thread(target=function, name=name, daemon=True).start()


class _MainHub:
    """Lets other threads start greenlets on the main thread's hub. eventlet has no API for that."""

    def __init__(self, hub: Hub) -> None:
        self._hub = hub
        self._posted: collections.deque[tuple[str, Function]] = collections.deque()
        self._futex = Futex()
        self._listening = hub.listening(self._futex, self._spawn)
        self.has_pipe = self._listening.__enter__()

    def start(self, name: str, function: Function) -> None:
        self._posted.append((name, function))
        self._futex.wake()

    def _spawn(self) -> None:
        while self._posted:
            self._hub.spawn(_start_greenlet, *self._posted.popleft())


_main_hubs: dict[tuple[int, object], _MainHub] = {}  # by process id and loop
