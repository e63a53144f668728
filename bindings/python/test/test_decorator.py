"""A lock as a decorator."""

import asyncio
import contextvars
import functools
import inspect
import logging
import pickle
import threading
import time
import types
from collections.abc import AsyncIterator, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import asynccontextmanager, contextmanager, nullcontext
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any, Callable

import pytest
from forms import DECORATORS, Form, finish, member
from support import PATIENCE, break_lock

import ddblock
from ddblock import Store, _decorator

both_decorators = pytest.mark.parametrize("hold", DECORATORS, ids=str)


def test_a_decorated_run_is_done_once(locks: Store) -> None:
    @locks.lock("report-{day}", once_per=timedelta(days=1))
    def report(fails: bool, day: str = "monday") -> int:
        if fails:
            raise KeyError
        return ddblock.current_lock().token

    with pytest.raises(KeyError):
        report(True)
    assert report(False) == 2
    with pytest.raises(ddblock.AlreadyDone) as raised:
        report(False)
    assert raised.value.holder.name == "report-monday"
    assert report(False, day="{tuesday}") == 1
    with pytest.raises(RuntimeError):
        ddblock.current_lock()


@pytest.mark.parametrize("is_async", [False, True])
def test_skip_returns_none_if_the_lock_is_busy_or_the_run_is_done(
    locks: Store, others: Store, is_async: bool, caplog: pytest.LogCaptureFixture
) -> None:
    def work(inner: str = "free") -> str:
        with locks.lock(inner, timeout=0):
            return "ran"

    async def work_async(inner: str = "free") -> str:
        return work(inner)

    def call(store: Store, *arguments: str) -> object:
        job = store.lock("job", once_per=3600, skip=True, timeout=0)(
            work_async if is_async else work
        )
        return asyncio.run(job(*arguments)) if is_async else job(*arguments)

    caplog.set_level(logging.INFO, "ddblock")
    with others.lock("job"):
        assert call(locks) is None
    assert any(message.startswith("skipped: 'job'") for message in caplog.messages)
    with others.lock("busy"), pytest.raises(ddblock.NotAcquired, match="'busy'"):
        call(locks, "busy")
    assert [call(locks), call(others)] == ["ran", None]
    with ddblock.dynamodb("python_missing") as missing, pytest.raises(ddblock.Error) as raised:
        call(missing)
    assert raised.value.status == "NO_TABLE"


def test_skip_waits_if_it_has_a_timeout(locks: Store, others: Store) -> None:
    lock = pickle.loads(pickle.dumps(locks.lock("a", timeout=PATIENCE, skip=True)))
    threading.Timer(0.3, others.lock("a").acquire().release).start()
    assert lock(lambda: "ran")() == "ran"


@both_decorators
def test_a_skipping_job_takes_over_from_a_worker_that_has_just_died(table: str, hold: Form) -> None:
    with ddblock.dynamodb(table, lease=1, heartbeat=0) as dead, ddblock.dynamodb(table) as locks:
        dead.lock("m", run_number=1).acquire()
        assert hold(locks, lambda held: held.token, run_number=1, skip=True) == 2


@pytest.mark.parametrize(
    ("options", "waits"),
    [
        ({"once_per": 3600}, True),
        ({"run_number": lambda: 1, "hard_timeout": PATIENCE}, True),
        ({"run_number": 1, "timeout": 0}, False),
        ({"once_per": 3600, "again": True}, False),
        ({"every": 3600}, False),
        ({}, False),
    ],
)
def test_only_a_job_that_runs_once_waits_a_lease_before_it_skips(
    options: dict[str, Any], waits: bool
) -> None:
    lease = 1.5 if waits else 10 * PATIENCE
    with ddblock.memory(lease=lease) as locks, locks.lock("a"):
        began = time.monotonic()
        assert locks.lock("a", skip=True, **options)(lambda: "ran")() is None
        took = time.monotonic() - began
    assert 0.9 * lease < took < 6 * lease if waits else took < PATIENCE


def test_name_and_run_number_may_be_functions(locks: Store) -> None:
    @locks.lock(lambda teams, _: "{" + ",".join(sorted(teams)), run_number=lambda _, day: day)
    def report(teams: set[str], day: int = 5) -> object:
        return ddblock.current_lock().name

    assert report({"b", "a"}) == "{a,b"
    with pytest.raises(ddblock.AlreadyDone):
        report(teams={"a", "b"}, day=5)
    report({"a", "b"}, 6)
    assert locks.show("{a,b").done_run_number == 6


def with_database(function: Callable[..., object]) -> Callable[..., object]:
    @functools.wraps(function)
    def plain(*args: object, **kwargs: object) -> object:
        return function("database", *args, **kwargs)

    @functools.wraps(function)
    async def awaiting(*args: object, **kwargs: object) -> object:
        return await function("database", *args, **kwargs)

    return awaiting if inspect.iscoroutinefunction(function) else plain


@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize(
    ("name", "filled"),
    [("a", "a"), ("{{a}}", "{a}"), (("a", 7), ("a", 7)), (b"{day}", b"{day}")],
)
def test_a_fixed_name_works_above_a_decorator_that_adds_an_argument(
    memory: Store, name: ddblock.Name, filled: ddblock.Name, is_async: bool
) -> None:
    def work(database: str, day: int) -> object:
        return ddblock.current_lock().name, database, day

    async def work_async(database: str, day: int) -> object:
        return work(database, day)

    report = memory.lock(name)(with_database(work_async if is_async else work))
    assert finish(report(5)) == finish(report(day=5)) == (filled, "database", 5)


@pytest.mark.parametrize(("name", "filled"), [("{{{day}}}", "{5}"), (("a", "{day}"), ("a", "5"))])
def test_fields_are_still_filled_above_another_decorator(
    memory: Store, name: ddblock.Name, filled: ddblock.Name
) -> None:
    @memory.lock(name)
    @functools.cache
    def report(day: int = 5) -> object:
        return ddblock.current_lock().name

    assert report() == filled


class Reports:
    def __call__(self, day: int) -> int:
        return day


@pytest.mark.parametrize(
    "function",
    [
        lambda day: day,
        functools.partial(Reports()),
        Reports().__call__,
        functools.partial(lambda database, day: day, "database"),
        functools.partial(Reports().__call__),
    ],
    ids=["function", "partial object", "method", "partial", "partial method"],
)
def test_a_wrong_call_does_not_use_up_a_run(memory: Store, function: Callable[..., int]) -> None:
    report = memory.lock("a", run_number=1, at_most_once=True)(function)
    with pytest.raises(TypeError, match="day"):
        report()
    assert report(5) == 5


class Task:
    """Like a task queue's decorator, it gives workers the function that is below it."""

    def __init__(self, function: Callable[..., object]) -> None:
        self.run = function
        functools.update_wrapper(self, function)

    def __call__(self, *args: object) -> object:
        return self.run(*args)


@pytest.mark.parametrize("name", ["a", "a-{day}"])
@pytest.mark.parametrize("kind", [property, classmethod, functools.cached_property, Task])
def test_what_is_not_a_function_is_refused_at_once(memory: Store, name: str, kind: type) -> None:
    with pytest.raises(TypeError, match=f"cannot decorate a {kind.__name__}, .* directly above"):
        memory.lock(name)(kind(lambda day: day))


def test_a_method_or_partial_may_hide_a_decorator_that_adds_an_argument(memory: Store) -> None:
    work = with_database(lambda database, first, day: day)
    for function in (functools.partial(work, "first"), types.MethodType(work, "first")):
        assert memory.lock("a")(function)(5) == 5


def test_a_missing_name_is_refused_where_the_function_is_defined() -> None:
    locks = ddblock.memory()
    with pytest.raises(TypeError, match=r'write @store.lock\("apply"\)'):

        @locks.lock
        def apply(callback: object) -> None:
            print(callback)

    with pytest.raises(TypeError, match="needs a name"):

        class Shop:
            @functools.cache  # noqa: B019
            @locks.lock
            @functools.lru_cache  # noqa: B019
            async def restock(self) -> None:
                pass

    def name_of(team: str) -> str:
        return f"report-{team}"

    @locks.lock(name_of)
    def report(team: str) -> object:
        return ddblock.current_lock().name

    assert report("a") == "report-a"


def rows() -> Iterator[int]:
    yield 1


async def async_rows() -> AsyncIterator[int]:
    yield 1


@pytest.mark.parametrize(
    "function",
    [
        rows,
        async_rows,
        contextmanager(rows),
        asynccontextmanager(async_rows),
        functools.wraps(member)(lambda: (yield)),
    ],
)
def test_a_generator_cannot_be_decorated(memory: Store, function: Callable[..., object]) -> None:
    with pytest.raises(TypeError, match="a generator would run after the release"):
        memory.lock("a")(function)


@both_decorators
def test_a_job_that_returns_its_work_as_a_generator_is_not_done(memory: Store, hold: Form) -> None:
    for work in (lambda _: rows(), lambda _: async_rows()):
        with pytest.raises(TypeError, match="has returned a generator"):
            hold(memory, work, once_per=3600)
    assert list(hold(memory, lambda _: (row for row in [1]), once_per=3600)) == [1]
    assert list(hold(memory, lambda _: rows())) == [1]


@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize("kind", [Future, asyncio.Future], ids=["thread", "asyncio"])
@pytest.mark.parametrize("state", ["pending", "cancelled", "failed", "succeeded"])
def test_a_job_that_returns_a_future_is_done_only_if_that_has_succeeded(
    memory: Store, is_async: bool, kind: type, state: str
) -> None:
    async def main() -> None:
        future, failure = kind(), KeyError()
        if state == "cancelled":
            future.cancel()
        elif state == "failed":
            future.set_exception(failure)
        elif state == "succeeded":
            future.set_result(1)

        async def work_async() -> object:
            return future

        async def call(**options: Any) -> object:
            lock = memory.lock("a", **options)
            return await lock(work_async)() if is_async else lock(lambda: future)()

        assert await call() is future
        if state == "succeeded":
            assert await call(run_number=1) is future
        else:
            with pytest.raises(TypeError, match="future that has not succeeded") as raised:
                await call(run_number=1)
            assert raised.value.__cause__ is (failure if state == "failed" else None)

    asyncio.run(main())
    assert bool(memory.show("a").done) == (state == "succeeded")


def test_an_async_job_that_returns_a_coroutine_is_not_done(memory: Store) -> None:
    @memory.lock("a", run_number=1)
    async def job() -> object:
        return asyncio.sleep(0)

    with pytest.raises(TypeError, match="has returned a coroutine"):
        asyncio.run(job())
    assert not memory.show("a").done


@pytest.mark.parametrize("is_async", [False, True])
def test_each_call_has_its_own_arguments_and_current_lock(memory: Store, is_async: bool) -> None:
    def work(team: str, *, day: int = 5) -> object:
        return ddblock.current_lock().name, 10 // day

    async def work_async(team: str, *, day: int = 5) -> object:
        return work(team, day=day)

    inner = memory.lock(("{team}", "day {day}"))(work_async if is_async else work)

    @memory.lock("outer")
    async def outer(team: str, **options: int) -> object:
        try:
            return await inner(team, **options) if is_async else inner(team, **options)
        finally:
            assert ddblock.current_lock().name == "outer"

    assert inspect.signature(inner) == inspect.signature(work)
    assert asyncio.run(outer("a")) == (("a", "day 5"), 2)
    assert asyncio.run(outer("b", day=1)) == (("b", "day 1"), 10)
    with pytest.raises(ZeroDivisionError):
        asyncio.run(outer("a", day=0))


@pytest.mark.parametrize("is_async", [False, True])
def test_a_pools_thread_does_not_get_the_lock_of_the_call_that_started_it(
    memory: Store, is_async: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    def work() -> object:
        # This stands for the context that a thread inherits on free-threaded Python 3.14.
        inherited = contextvars.copy_context()
        with ThreadPoolExecutor() as pool, pytest.raises(RuntimeError, match="own thread"):
            pool.submit(inherited.run, ddblock.current_lock).result()
        return ddblock.current_lock().name

    async def work_async() -> object:
        return work()

    flags = types.SimpleNamespace(thread_inherit_context=1)
    monkeypatch.setattr(_decorator, "sys", types.SimpleNamespace(flags=flags))
    assert finish(memory.lock("a")(work_async if is_async else work)()) == "a"


@both_decorators
def test_skip_keeps_on_lost_and_hides_no_loss(memory: Store, hold: Form) -> None:
    told = threading.Event()
    with pytest.raises(ddblock.LockLost):
        hold(memory, lambda _: break_lock(memory, "m"), skip=True, on_lost=lambda _: told.set())
    assert told.wait(PATIENCE)
    with memory.lock("m"), pytest.raises(ddblock.NotAcquired):
        hold(memory, member, skip=False, timeout=0)


class Plain:
    id = 7


class Printable:
    def __str__(self) -> str:
        return "7"


@dataclass
class Record:
    part: object


@pytest.mark.parametrize(
    ("name", "value", "cause"),
    [
        ("{x}", Plain(), "memory address"),
        (("a", "{x!r}"), [Plain()], "memory address"),
        ("{x.part}", Record(lambda: 1), "memory address"),
        ("{x}", {"a", "b"}, "order of a set"),
        ("{x}", Record({"key": (frozenset("ab"),)}), "order of a set"),
        ("{x!r}", Printable(), "memory address"),
        ("{{{x!s:>{x}}", Printable(), None),
        ("{x.id}", Plain(), None),
        ("{x}", "<a string at 0x1f> {}", None),
        ("{x}", Record({"day": date(2030, 1, 1)}), None),
    ],
)
def test_a_name_that_differs_between_processes_is_refused(
    memory: Store, name: ddblock.Name, value: object, cause: Any
) -> None:
    with pytest.raises(ddblock.InvalidArgument, match=cause) if cause else nullcontext():
        memory.lock(name)(lambda x: x)(value)
    assert len(memory.list()) == (0 if cause else 1)
