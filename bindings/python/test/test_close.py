"""Store.close() while a block is still running."""

import asyncio
import contextlib
import queue
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable

import pytest
from forms import Form, describe, member
from front import Front, Request
from support import PATIENCE, Python, eventually

import ddblock
from ddblock import Store

one_and_group = pytest.mark.parametrize("is_group", [False, True], ids=["one", "group"])


@pytest.fixture
def short_grace(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("ddblock._closing._GRACE", 0.02)


@pytest.fixture
def long_grace(monkeypatch: pytest.MonkeyPatch) -> None:
    """A close() that waits in vain then takes longer than any test waits for it."""
    monkeypatch.setattr("ddblock._closing._GRACE", 2 * PATIENCE)
    monkeypatch.setattr("ddblock._closing.CLOSE_TIMEOUT", 4 * PATIENCE)


@contextlib.contextmanager
def lost_at_end(lock: Any, cause: str = "the store was closed") -> Iterator[Any]:
    """A block whose end must raise LockLost, and whose work must not."""
    with contextlib.ExitStack() as stack:
        yield stack.enter_context(lock)
        with pytest.raises(ddblock.LockLost, match=cause):
            stack.close()


def held_names(store: Store) -> set[ddblock.Name]:
    return {info.name for info in store.list() if info.held}


@pytest.mark.usefixtures("short_grace")
@pytest.mark.parametrize("fail_closed", [False, True])
def test_the_work_is_told_to_stop_and_its_end_releases(
    hold: Form, fail_closed: bool, caplog: pytest.LogCaptureFixture
) -> None:
    told: queue.Queue[ddblock.Held] = queue.Queue()
    names = set("amz" if hold.is_group else "m")

    def work(held: Any) -> None:
        store.close()
        assert member(held).wait_lost(0)
        assert held.remaining == 0
        assert {told.get(timeout=PATIENCE).name for _ in names} == names
        with pytest.raises(ddblock.LockLost, match="the store was closed"):
            held.check()
        assert store.lock("m").try_acquire() is None
        assert held_names(store) == names

    with ddblock.memory(fail_closed=fail_closed, owner="us") as store:
        with pytest.raises(ddblock.LockLost, match="the store was closed"):
            hold(store, work, on_lost=told.put)
        assert not held_names(store)
        assert told.empty()
    warned = [line for line in caplog.messages if "'us' holds this fail-closed lock" in line]
    assert len(warned) == (len(names) if fail_closed else 0)


@pytest.mark.usefixtures("long_grace")
@pytest.mark.parametrize("has_threads", [True, False])
def test_other_locks_and_waiters_end_at_once(
    locks: Store, others: Store, has_threads: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    bare = locks.lock_all(["bare 1", "bare 2"]).acquire()
    with others.lock("busy"), ThreadPoolExecutor() as pool:
        kinds = locks.lock("busy"), locks.lock_all(["a", "busy", "z"])
        waiters = [pool.submit(lock.__enter__) for lock in kinds]
        eventually(lambda: others.show("a").held and len(bare._handles[0].connection.handles) == 6)

        def work() -> None:
            with locks.lock("block"), monkeypatch.context() as patch:
                patch.setattr("ddblock._threads._joined", not has_threads)
                locks.close()
                patch.undo()
                assert held_names(others) == {"block", "busy"}

        assert isinstance(pool.submit(work).exception(PATIENCE), ddblock.LockLost)
        assert {str(each.exception(PATIENCE)) for each in waiters} == {"the store was closed"}
    with pytest.raises(ddblock.LockLost, match="the store was closed"):
        bare.release()


@pytest.mark.usefixtures("long_grace")
@one_and_group
def test_close_waits_for_the_block_of_another_thread(
    locks: Store, others: Store, is_group: bool
) -> None:
    with ThreadPoolExecutor() as pool:
        with lost_at_end(describe(locks, "m", is_group)) as held:
            closing = pool.submit(locks.close)
            assert member(held).wait_lost(PATIENCE)
            written = others.show("m").written
            eventually(lambda: others.show("m").written > written)  # The heartbeats go on.
            assert not closing.done()
        closing.result(PATIENCE)
    assert member(held)._handle.connection.worker.call.is_done
    assert not held_names(others)


@pytest.mark.usefixtures("long_grace")
def test_close_on_a_thread_waits_for_a_task(locks: Store, others: Store) -> None:
    async def lead(began: asyncio.Event) -> None:
        async with locks.lock("a") as held:
            began.set()
            await held.lost()

    async def main() -> None:
        leader = asyncio.create_task(lead(began := asyncio.Event()))
        await began.wait()
        await asyncio.wait_for(asyncio.to_thread(locks.close), PATIENCE)
        assert not held_names(others)
        with pytest.raises(ddblock.LockLost):
            await leader

    asyncio.run(main())


@pytest.mark.usefixtures("short_grace")
@pytest.mark.parametrize("options", [{}, {"limit": 2, "exclusive": True}], ids=["plain", "writer"])
def test_a_block_that_never_ends_loses_its_lock(options: dict[str, Any]) -> None:
    with ddblock.memory(lease=2, poll=0.02) as store, ThreadPoolExecutor() as pool:
        lock = store.lock("a", **options)
        with lost_at_end(lock):
            pool.submit(store.close).result(PATIENCE)
            successor = lock.acquire(timeout=PATIENCE)
        assert successor.taken_over_from
        assert store.show("a").token == successor.token


@pytest.mark.usefixtures("long_grace")
def test_close_succeeds_if_a_block_ends_before_the_other_locks_are_released(
    memory: Store, monkeypatch: pytest.MonkeyPatch
) -> None:
    with ThreadPoolExecutor() as pool:
        with lost_at_end(memory.lock("a")) as held:
            started = threading.Event()  # The thread that would release them never gets to run.
            monkeypatch.setattr("ddblock._threads.Call.start", lambda _: started.set())
            closing = pool.submit(memory.close)
            assert started.wait(PATIENCE)
        closing.result(PATIENCE)
    assert held._handle.connection.worker.call.is_done


def test_a_run_is_not_done_and_its_end_closes_the_store(locks: Store, others: Store) -> None:
    with lost_at_end(locks.lock("a", once_per=3600)) as held:
        locks.close()
        with pytest.raises(ddblock.LockLost, match="the store was closed"):
            held.commit([{"Delete": {"TableName": "rows", "Key": {"id": {"S": "a"}}}}])
    shown = others.show("a")
    assert (shown.held, shown.done) == (False, None)
    eventually(lambda: held._handle.connection.worker.call.is_done)


def test_a_release_in_the_block_does_not_mark_the_run(locks: Store, others: Store) -> None:
    with locks.lock("a", once_per=3600) as held:
        locks.close()
        with pytest.raises(ddblock.LockLost, match="closed"):
            held.release(done=True)
        shown = others.show("a")
    assert (shown.held, shown.done) == (False, None)


@pytest.mark.usefixtures("short_grace")
def test_a_block_that_is_releasing_already_succeeds(
    serve: Callable[..., Front], table: str
) -> None:
    ended = threading.Event()
    told: list[ddblock.Held] = []

    def close_first(_: Request) -> None:
        if ended.is_set():
            store.close()

    store = ddblock.dynamodb(table, endpoint=serve(close_first).url, lease=600)
    with store.lock("a", on_lost=told.append) as held:
        ended.set()
    assert not held._handle.is_lost
    assert not told


def test_a_lock_that_is_acquired_afterwards_outlives_the_block(memory: Store) -> None:
    with lost_at_end(memory.lock("a")):
        memory.close()
        later = memory.lock("b").acquire()
    later.release()


@pytest.mark.usefixtures("short_grace")
@pytest.mark.parametrize("order", [list, reversed], ids=["oldest first", "newest first"])
def test_leaving_many_blocks_takes_linear_time(memory: Store, order: Any) -> None:
    """Instead of measuring the time, this counts the handles that the blocks' thread looks at."""
    copied: list[int] = []

    class Handles(dict[int, Any]):
        def copy(self) -> dict[int, Any]:
            if threading.current_thread() is threading.main_thread():
                copied.append(len(self))
            return super().copy()

    blocks = [contextlib.ExitStack() for _ in range(100)]
    held = [block.enter_context(memory.lock(f"n{i}")) for i, block in enumerate(blocks)]
    connection = held[0]._handle.connection
    memory.close()
    connection.handles = Handles(connection.handles)
    for block in order(blocks):
        assert not connection.closing
        with pytest.raises(ddblock.LockLost, match="the store was closed"):
            block.close()
    assert connection.closing
    assert sum(copied) <= len(blocks)


def test_no_block_begins_after_the_close(memory: Store) -> None:
    held = memory.lock("a").acquire()
    memory.close()
    with pytest.raises(ddblock.LockLost, match="closed"), held:
        pytest.fail("the block has run without its lock")


def test_a_group_notices_the_close_after_releasing_its_first_lock(memory: Store) -> None:
    group = memory.lock_all(["a", "b"]).acquire()
    group["a"].release()
    with lost_at_end(memory.lock_all(["c", "d"])) as running:
        running["c"].release()
        memory.close()
    with pytest.raises(ddblock.LockLost, match="closed"), group:
        pytest.fail("the block has run without its locks")


@pytest.mark.parametrize("ends_first", [False, True])
def test_keep_on_failure_keeps_the_lock_of_a_block(
    table: str, ends_first: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    if ends_first:  # A block on another thread can end before close() gets to its lock.
        monkeypatch.setattr("ddblock._closing._release_others", lambda *_: None)
    with ddblock.dynamodb(table, fail_closed=True) as store:
        with lost_at_end(store.lock("a"), "keep_on_failure") as held:
            held.keep_on_failure()
            store.close()
        assert held_names(store) == {"a"}


@pytest.mark.parametrize("names", [["a"], ["a", "b"]])
def test_a_signal_handler_may_close_at_any_moment(python: Python, names: list[str]) -> None:
    output = python(f"""
        import contextlib, itertools, sys
        ddblock._closing._GRACE = ddblock._closing.CLOSE_TIMEOUT = 0.005

        def handler(frame, event, _):
            global countdown
            if frame.f_globals["__name__"] in ("ddblock._lock", "ddblock._acquire"):
                countdown -= 1
                if countdown == 0:
                    locks.close()

        for moment in itertools.count(1):
            countdown, locks = moment, ddblock.memory(lease=600)
            with contextlib.suppress(ddblock.LockLost), locks.lock("outer"):
                sys.setprofile(handler)
                with contextlib.suppress(ddblock.Error), locks.lock_all({names}):
                    assert locks.show("a").held, moment
                sys.setprofile(None)
                locks.lock_all({names}).acquire(timeout={PATIENCE}).release()
            if countdown > 0:
                break
        print(moment)
    """).ends_quietly()
    assert int(output) > 30
