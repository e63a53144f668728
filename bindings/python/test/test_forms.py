"""What is true in every form: plain and async, one lock and a group, block and decorator."""

import asyncio
import contextlib
import functools
import gc
import pickle
import queue
import threading
from collections.abc import AsyncIterator
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest
from forms import Form, describe, finish, member
from support import PATIENCE, break_lock, eventually

import ddblock
from ddblock import Store

one_and_group = pytest.mark.parametrize("is_group", [False, True], ids=["one", "group"])
plain_and_async = pytest.mark.parametrize("suffix", ["", "_async"], ids=["plain", "async"])


def held_names(store: Store) -> set[ddblock.Name]:
    return {info.name for info in store.list() if info.held}


def never(_: object) -> None:
    raise AssertionError("the work has run")


def fail(_: object) -> None:
    raise KeyError


def assert_not_held(held: Any) -> None:
    one = member(held)
    assert held.remaining == 0
    assert one.wait_lost(PATIENCE)
    asyncio.run(asyncio.wait_for(one.lost(), PATIENCE))
    for step in (held.check, lambda: one.ensure(0), lambda: one.set_data("late")):
        with pytest.raises(ddblock.LockLost):
            step()


def test_the_lock_is_held_only_during_the_work(memory: Store, hold: Form) -> None:
    def work(held: Any) -> Any:
        held.check()
        assert 600 - PATIENCE < held.remaining <= 600
        assert held_names(memory) == set("amz" if hold.is_group else "m")
        return held

    for token in (1, 2):
        held = hold(memory, work)
        assert member(held).token == token
        assert_not_held(held)
        assert not held_names(memory)
    with pytest.raises(RuntimeError, match="only in a function"):
        ddblock.current_lock()


def test_each_type_of_name_is_a_lock_of_its_own(memory: Store, hold: Form) -> None:
    keys = ["7", b"7", 7, 0, 10**30 + 1, Decimal("7.5"), "Ä ", "ä", b"{\0\xff}"]
    for name in (*keys, ("7", "8"), ("8", "7"), ("7", 0), (7, b"8")):
        names, held = hold(memory, lambda held: (held_names(memory), held), name)
        assert names - {"a", "z"} == {name}
        assert (member(held, name).name, member(held, name).token) == (name, 1)


def test_the_work_waits_for_a_busy_lock(memory: Store, hold: Form) -> None:
    theirs = memory.lock("m").acquire()
    with pytest.raises(ddblock.NotAcquired, match="'m'"):
        hold(memory, never, timeout=0)
    assert held_names(memory) == {"m"}
    threading.Timer(0.02, theirs.release).start()
    assert member(hold(memory, lambda held: held)).token == 2


def test_a_heartbeat_finds_a_loss(hold: Form) -> None:
    told: queue.Queue[ddblock.Held] = queue.Queue()

    def work(held: Any) -> None:
        assert not member(held).wait_lost(0)
        break_lock(store, "m")
        assert told.get(timeout=PATIENCE) is member(held)
        assert_not_held(held)

    with ddblock.memory(lease=600, heartbeat=0.03) as store:
        with pytest.raises(ddblock.LockLost, match="'m'"):
            hold(store, work, on_lost=told.put)
        assert not held_names(store)
    assert told.empty()


@pytest.mark.parametrize("fail_closed", [False, True])
def test_only_the_release_finds_a_loss(hold: Form, fail_closed: bool) -> None:
    told: queue.Queue[ddblock.Held] = queue.Queue()
    with ddblock.memory(fail_closed=fail_closed) as store:
        with pytest.raises(ddblock.LockLost, match="'m'"):
            hold(store, lambda _: break_lock(store, "m"), on_lost=told.put)
        assert not held_names(store)
        assert told.get(timeout=PATIENCE).name == "m"
    assert told.empty()


def test_an_exception_releases_and_is_not_hidden_by_a_loss(memory: Store, hold: Form) -> None:
    for work in (fail, lambda _: fail(break_lock(memory, "m"))):
        with pytest.raises(KeyError):
            hold(memory, work)
        assert not held_names(memory)


@plain_and_async
@pytest.mark.parametrize("is_lost", [False, True], ids=["held", "lost"])
def test_after_a_release_the_end_does_nothing(
    memory: Store, hold: Form, suffix: str, is_lost: bool
) -> None:
    """The work releases all that it holds, or one lock of a group, and handles any error."""

    def work(names_left: set[str], held: Any) -> str:
        release = getattr(member(held) if names_left else held, f"release{suffix}")
        if is_lost:
            break_lock(memory, "m")
        with pytest.raises(ddblock.LockLost, match="'m'") if is_lost else contextlib.nullcontext():
            finish(release())
        assert held_names(memory) == names_left
        successor.enter_context(memory.lock("m").acquire())
        finish(release())
        return "result"

    for names_left in (set(), {"a", "z"}) if hold.is_group else (set(),):
        with contextlib.ExitStack() as successor:
            assert hold(memory, functools.partial(work, names_left)) == "result"
            assert held_names(memory) == {"m"}


@pytest.mark.parametrize(
    ("option", "value", "runs_once"),
    [
        ("once_per", 3600, True),
        ("run_number", 7, True),
        ("every", 60, False),
        ("again", True, False),
    ],
)
def test_only_work_that_returns_is_done(
    memory: Store, hold_one: Form, option: str, value: object, runs_once: bool
) -> None:
    class Interrupt(BaseException):
        """Like KeyboardInterrupt and CancelledError, this is not an Exception."""

    def interrupted(_: object) -> None:
        raise Interrupt

    for work, kind in ((fail, KeyError), (interrupted, Interrupt)):
        with pytest.raises(kind):
            hold_one(memory, work, **{option: value})
    hold_one(memory, member, **{option: value})
    assert [run.result for run in memory.show("m").job.runs] == ["succeeded", "failed", "failed"]
    with pytest.raises(ddblock.AlreadyDone) if runs_once else contextlib.nullcontext():
        hold_one(memory, member, **{option: value})


@plain_and_async
def test_a_release_marks_a_run_only_if_it_is_told_to(memory: Store, suffix: str) -> None:
    attempt = getattr(memory.lock("m", once_per=3600), f"try_acquire{suffix}")
    for options in ({}, {"done": False}, {"done": True}):
        finish(getattr(finish(attempt()), f"release{suffix}")(**options))
    assert finish(attempt()) is None


@one_and_group
@plain_and_async
def test_a_try_hides_only_that_the_lock_is_busy(memory: Store, is_group: bool, suffix: str) -> None:
    def attempt(store: Store) -> Any:
        return finish(getattr(describe(store, "m", is_group), f"try_acquire{suffix}")())

    with attempt(memory):
        assert attempt(memory) is None
    with ddblock.dynamodb("python_missing") as missing, pytest.raises(ddblock.Error) as raised:
        attempt(missing)
    assert (raised.value.status, raised.value.retryable) == ("NO_TABLE", False)
    assert "create_table()" in str(raised.value)


@one_and_group
def test_only_touch_keeps_the_heartbeats_going(is_group: bool) -> None:
    with ddblock.memory(lease=600, heartbeat=0.02, watchdog=0.1) as store:
        held = describe(store, "m", is_group).acquire()
        eventually(lambda: held.remaining < 599)  # The heartbeats have stopped.
        written = {info.name: info.written for info in store.list()}

        def all_are_renewed() -> bool:
            held.touch()
            return all(info.written > written[info.name] for info in store.list())

        eventually(all_are_renewed)


@one_and_group
def test_only_an_endless_wait_for_oneself_is_a_deadlock(memory: Store, is_group: bool) -> None:
    one, lock = memory.lock("m"), describe(memory, "m", is_group)

    async def nest(outer: Any, inner: Any) -> None:
        async with outer, inner:
            pass

    for outer, inner, kind in (
        (one, lock, ddblock.Deadlock),
        (lock, one, ddblock.Deadlock),
        (lock, memory.lock("m", timeout=0), ddblock.NotAcquired),
    ):
        with pytest.raises(kind):
            asyncio.run(asyncio.wait_for(nest(outer, inner), PATIENCE))
        with outer, pytest.raises(kind), inner:
            pass


@one_and_group
def test_a_block_never_ends_another_of_the_same_lock(memory: Store, is_group: bool) -> None:
    lock = describe(memory, "m", is_group, limit=3)
    with ThreadPoolExecutor(1) as other, ThreadPoolExecutor(1) as stranger, lock as outer:
        with lock.acquire() as inner:
            theirs = other.submit(lock.__enter__).result()
        assert [held.remaining > 0 for held in (outer, inner, theirs)] == [True, False, True]
        for leave in (lock.__exit__, lambda kind: finish(lock.__aexit__(kind))):
            with pytest.raises(RuntimeError, match="that entered it"):
                stranger.submit(leave, None).result()
        theirs.check()
        other.submit(lock.__exit__, None).result()
        assert [held.remaining > 0 for held in (outer, theirs)] == [True, False]


@one_and_group
def test_a_thread_or_task_may_be_in_only_one_block_of_a_lock(memory: Store, is_group: bool) -> None:
    lock = describe(memory, "m", is_group, limit=2)
    advice = r"lock\.acquire\(\)"

    async def main() -> None:
        async with contextlib.AsyncExitStack() as older, contextlib.AsyncExitStack() as newer:
            await older.enter_async_context(lock)
            with pytest.raises(RuntimeError, match=advice):
                await newer.enter_async_context(lock)

    with contextlib.ExitStack() as older, contextlib.ExitStack() as newer:
        old = older.enter_context(lock)
        with pytest.raises(RuntimeError, match=advice):
            newer.enter_context(lock)
        asyncio.run(main())
        new = newer.enter_context(lock.acquire())
        older.close()
        assert [held.remaining > 0 for held in (old, new)] == [False, True]
        older.enter_context(lock)
    assert not held_names(memory)


@one_and_group
def test_tasks_and_async_generators_end_their_own_blocks(memory: Store, is_group: bool) -> None:
    lock = describe(memory, "m", is_group, limit=2)

    async def dependency() -> AsyncIterator[Any]:
        async with lock as held:
            yield held

    async def in_generators() -> list[bool]:
        generators = [dependency(), dependency()]
        holders = [await each.__anext__() for each in generators]
        await generators[0].aclose()
        return [held.remaining > 0 for held in holders]

    async def stay(entered: asyncio.Future[Any]) -> None:
        async with lock as held:
            entered.set_result(held)
            await asyncio.sleep(PATIENCE)

    async def in_tasks() -> list[bool]:
        entered = asyncio.get_running_loop().create_future()
        async with lock as early:
            task = asyncio.create_task(stay(entered))
            late = await entered
        task.cancel()
        return [held.remaining > 0 for held in (early, late)]

    assert asyncio.run(in_tasks()) == [False, True]
    assert asyncio.run(in_generators()) == [False, True]


@pytest.mark.parametrize("end", ["close", "block", "failed block"])
def test_the_end_of_a_store_releases_the_locks_of_every_thread(
    locks: Store, others: Store, end: str
) -> None:
    done = threading.Event()

    def stay(name: str) -> None:
        locks.lock(name).acquire()
        locks.lock_all([f"{name} 1", f"{name} 2"]).acquire()
        acquired.wait()
        done.wait(PATIENCE)

    acquired = threading.Barrier(3, timeout=PATIENCE)
    for name in ("daemon", "ordinary"):
        threading.Thread(target=stay, args=[name], daemon=name == "daemon").start()
    locks.lock("main").acquire()
    acquired.wait()
    if end == "close":
        locks.close()
    elif end == "block":
        with locks:
            pass
    else:
        with pytest.raises(KeyError), locks:
            raise KeyError
    done.set()
    assert [info.kind for info in others.list()] == 7 * ["released"]


@one_and_group
def test_a_held_lock_keeps_its_store(is_group: bool) -> None:
    with describe(ddblock.memory(lease=600), "m", is_group).acquire() as held:
        gc.collect()
        assert not member(held).wait_lost(0.02)


def record_loss(directory: Path, held: ddblock.Held) -> None:
    (directory / str(held.name)).touch()


@one_and_group
def test_a_pickled_lock_keeps_its_names_and_on_lost(
    others: Store, tmp_path: Path, is_group: bool
) -> None:
    lock = describe(others, "m", is_group, on_lost=functools.partial(record_loss, tmp_path))
    held = pickle.loads(pickle.dumps(lock)).acquire()
    assert held_names(others) == set("amz" if is_group else "m")
    with pytest.raises(ddblock.LockLost), held:
        break_lock(others, "m")
    eventually((tmp_path / "m").exists)
