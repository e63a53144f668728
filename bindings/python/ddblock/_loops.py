"""Event loops: how asyncio, gevent and eventlet learn that a futex has changed."""

from __future__ import annotations

import ctypes
import io
import math
import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any, Callable

from . import _native as native
from ._errors import check_errno
from ._futex import Futex
from ._native import lib

Function = Callable[[], object]

_PIPE_BUF = 4096

_POLL_PERIOD = 0.01
"""How many seconds a greenlet sleeps between checks if its hub cannot have a wakeup pipe."""


class Loop:
    """The event loop of the calling thread. Only that thread may use it."""

    loop: Any

    def watch(self, fd: int, readable: Function) -> Function:
        """Calls `readable` whenever the descriptor has data. Returns a function that stops this."""
        raise NotImplementedError

    @contextmanager
    def listening(self, futex: Futex, listener: Function) -> Iterator[bool]:
        """Calls the listener on the loop whenever the futex may have changed.

        Yields False if that is impossible, because no descriptor is free or the loop cannot watch
        one. Qt's loop, for example, has no add_reader().
        """
        key = os.getpid(), id(self.loop)
        wakeup_pipe = _wakeup_pipes.get(key)
        if wakeup_pipe is None:
            # Each kind of loop raises a different exception if it cannot watch a descriptor.
            with suppress(Exception):
                wakeup_pipe = _wakeup_pipes.setdefault(key, _WakeupPipe(self))
        if wakeup_pipe is None:
            yield False
            return
        listeners = wakeup_pipe.listeners.setdefault(futex.address, [])
        listeners.append(listener)
        try:
            yield True
        finally:
            listeners.remove(listener)
            if not listeners:
                del wakeup_pipe.listeners[futex.address]
            if not wakeup_pipe.listeners:
                _wakeup_pipes.pop(key).close()


class _WakeupPipe:
    """A pipe that receives the address of each futex that changes. A loop's waiters share one."""

    def __init__(self, loop: Loop) -> None:
        self.listeners: dict[int, list[Function]] = {}  # by the addresses of their futexes
        self._pid = os.getpid()
        self._pointer, fd = ctypes.c_void_p(), ctypes.c_int()
        check_errno(lib.ddblock_python_pipe_open(self._pointer, fd), "open a pipe")
        # Unlike eventlet's os.read(), FileIO does not wait for data.
        self._pipe = io.FileIO(fd.value, closefd=False)
        self._loop = loop.loop  # This reference keeps another loop from getting the same id().
        try:
            self._unwatch = [loop.watch(fd.value, self._read)]
        except BaseException:
            lib.ddblock_python_pipe_close(self._pointer)
            raise

    def _read(self) -> None:
        # A hub survives a fork, but the child must not read from its parent's pipe.
        if self._pid != os.getpid():
            self._unwatch.pop()()
            return
        addresses = self._pipe.readall() or b""
        # A pipe with this much in it may have overflowed, so every listener is called.
        changed = self.listeners if len(addresses) >= _PIPE_BUF else memoryview(addresses).cast("P")
        for address in list(changed):
            for listener in self.listeners.get(address, []).copy():
                listener()

    def close(self) -> None:
        if self._unwatch:
            self._unwatch.pop()()
        lib.ddblock_python_pipe_close(self._pointer)


_wakeup_pipes: dict[tuple[int, int], _WakeupPipe] = {}  # by the ids of process and loop


def running_loop() -> Any:
    """Returns this thread's running asyncio loop, or None.

    get_running_loop() raises RuntimeError instead, and catching that could swallow a program's time
    limit. asyncio exports the function that is used here: see __all__ in Lib/asyncio/events.py.
    """
    # The function may be missing while another thread is still importing asyncio.
    get_loop = getattr(sys.modules.get("asyncio"), "_get_running_loop", None)
    return get_loop() if get_loop else None


def call_on_loop(loop: Any, function: Function) -> bool:
    """Has an asyncio loop call the function. Returns False if the loop is closed."""
    try:
        loop.call_soon_threadsafe(function)
    except RuntimeError:
        if not loop.is_closed():
            raise  # This may be a program's time limit.
        return False
    return True


class Asyncio(Loop):
    def __init__(self) -> None:
        # asyncio is imported late, because that takes longer than all the rest of a short program.
        import asyncio

        self.loop = asyncio.get_running_loop()

    def watch(self, fd: int, readable: Function) -> Function:
        self.loop.add_reader(fd, readable)
        return lambda: self.loop.remove_reader(fd)

    async def sleep(self, futex: Futex, seen: int, seconds: float) -> None:
        woken = sys.modules["asyncio"].Event()
        timer = self.loop.call_later(seconds, woken.set) if seconds < math.inf else None
        try:
            with self.listening(futex, woken.set) as has_pipe:
                if not has_pipe:
                    await self._sleep_without_pipe(futex, seen, woken)
                elif futex.word.value == seen:
                    await woken.wait()
        finally:
            if timer is not None:
                timer.cancel()

    async def _sleep_without_pipe(self, futex: Futex, seen: int, woken: Any) -> None:
        """Has the connection's worker wake the task. That needs no descriptor and no timer."""

        def wake() -> None:
            if futex.word.value != seen:
                call_on_loop(self.loop, woken.set)

        if not futex.has(native.FUTEX_REPORT_CHANGES):
            futex.wake(native.FUTEX_REPORT_CHANGES)
        futex.listeners.append(wake)
        try:
            if futex.word.value == seen:
                await woken.wait()
        finally:
            futex.listeners.remove(wake)


class Hub(Loop):
    """The event loop of gevent or eventlet. Both libraries call their loop a hub."""

    greenlet: object  # the one that runs the loop

    def sleep(self, futex: Futex, seen: int, seconds: float) -> None:
        raise NotImplementedError

    def spawn(self, function: Callable[..., object], *arguments: object) -> None:
        raise NotImplementedError


class _Gevent(Hub):
    def __init__(self) -> None:
        self._gevent = sys.modules["gevent"]
        self.greenlet = hub = self._gevent.get_hub()
        self.loop = hub.loop

    def watch(self, fd: int, readable: Function) -> Function:
        # 1 means READ. With ref=False, gevent.wait() does not wait for this watcher.
        watcher = self.loop.io(fd, 1, ref=False)
        watcher.start(readable)
        return lambda: (watcher.stop(), watcher.close())

    def sleep(self, futex: Futex, seen: int, seconds: float) -> None:
        woken = sys.modules["gevent.event"].Event()
        with self.listening(futex, woken.set) as has_pipe:
            if futex.word.value == seen:
                woken.wait(seconds if has_pipe else min(seconds, _POLL_PERIOD))

    def spawn(self, function: Callable[..., object], *arguments: object) -> None:
        self._gevent.spawn(function, *arguments)


class _Eventlet(Hub):
    def __init__(self) -> None:
        self._eventlet = sys.modules["eventlet"]
        self.loop = self._eventlet.hubs.get_hub()
        self.greenlet = self.loop.greenlet

    def watch(self, fd: int, readable: Function) -> Function:
        hub = self.loop
        # The hub may still have listeners for an earlier descriptor with this number.
        hub.mark_as_reopened(fd)
        listener = hub.add(hub.READ, fd, lambda _: readable(), lambda _: None, lambda: None)
        return lambda: hub.remove(listener)

    def sleep(self, futex: Futex, seen: int, seconds: float) -> None:
        woken = self._eventlet.Event()
        with self.listening(futex, lambda: woken.ready() or woken.send()) as has_pipe:
            if futex.word.value == seen:
                woken.wait(seconds if has_pipe else min(seconds, _POLL_PERIOD))

    def spawn(self, function: Callable[..., object], *arguments: object) -> None:
        self._eventlet.spawn_n(function, *arguments)


def current_hub() -> Hub | None:
    """Returns this thread's gevent or eventlet hub.

    Returns None if neither library has patched the standard library, or if creating the hub fails.
    """
    if kind := hub_class():
        with suppress(OSError, SystemError):
            return kind()
    return None


def is_in_hub() -> bool:
    """Whether the caller runs in the hub's own greenlet, which cannot yield to the others.

    See switch_out() in gevent/_greenlet_primitives.py. A signal handler runs there if all other
    greenlets are waiting.
    """
    hub = current_hub()
    return hub is not None and hub.greenlet is sys.modules["greenlet"].getcurrent()


def hub_class() -> type[Hub] | None:
    """Returns the class for gevent or eventlet, if either has patched the standard library."""
    gevent = getattr(sys.modules.get("gevent.monkey"), "is_module_patched", None)
    if gevent and any(map(gevent, ("socket", "threading", "time"))):
        return _Gevent
    eventlet = getattr(sys.modules.get("eventlet.patcher"), "is_monkey_patched", None)
    if eventlet and any(map(eventlet, ("socket", "thread", "time"))):
        return _Eventlet
    return None
