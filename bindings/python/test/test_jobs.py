"""A job's run is done only if its work is, and a run that is not done is reported."""

import contextlib
import logging
from typing import Any

import pytest
from forms import Form
from support import BROKEN_PROMISE, PATIENCE, HungHandler, Python, break_lock

import ddblock
from ddblock import Store

NOT_DONE = "'m': the run is not marked as done, because "


def warnings_of_runs(caplog: pytest.LogCaptureFixture) -> list[str]:
    warnings = [each.getMessage() for each in caplog.records if each.levelno == logging.WARNING]
    return [line for line in warnings if "marked as done" in line]


def test_work_that_ends_normally_after_set_result_is_not_done(
    memory: Store, hold_one: Form, caplog: pytest.LogCaptureFixture
) -> None:
    with pytest.raises(ddblock.InvalidArgument, match=r"after set_result\(\)") as raised:
        hold_one(memory, lambda held: held.set_result("timeout", 3), run_number=1)
    shown = memory.show("m")
    assert not shown.done, BROKEN_PROMISE
    (run,) = shown.job.runs
    assert (shown.held, run.result, run.exit_status) == (False, "timeout", 3)
    assert warnings_of_runs(caplog) == [str(raised.value)]


@pytest.mark.parametrize("done", [False, True])
def test_a_release_decides_after_set_result(
    memory: Store, hold_one: Form, done: bool, caplog: pytest.LogCaptureFixture
) -> None:
    def work(held: ddblock.Held) -> None:
        held.set_result("failed")
        held.release(done=done)

    hold_one(memory, work, run_number=1)
    assert bool(memory.show("m").done) == done
    expected = [] if done else [NOT_DONE + "it was released without done=True"]
    assert warnings_of_runs(caplog) == expected


def test_an_exception_is_named_but_not_quoted(
    memory: Store, hold_one: Form, caplog: pytest.LogCaptureFixture
) -> None:
    def work(held: ddblock.Held) -> None:
        held.set_result("stopped")
        raise KeyError("secret")

    with pytest.raises(KeyError):
        hold_one(memory, work, run_number=1)
    assert warnings_of_runs(caplog) == [NOT_DONE + "KeyError has ended its work"]


def test_a_lost_run_is_logged(
    memory: Store, hold_one: Form, caplog: pytest.LogCaptureFixture
) -> None:
    with pytest.raises(ddblock.LockLost) as raised:
        hold_one(memory, lambda _: break_lock(memory, "m"), run_number=1)
    cause = str(raised.value).removeprefix("'m': ")
    assert warnings_of_runs(caplog) == [f"'m': the run may not be marked as done: {cause}"]


def test_a_generator_that_is_closed_early_is_logged(
    memory: Store, caplog: pytest.LogCaptureFixture
) -> None:
    def rows() -> Any:
        with memory.lock("m", run_number=1):
            yield

    with contextlib.closing(rows()) as generator:
        next(generator)
    assert warnings_of_runs(caplog) == [NOT_DONE + "GeneratorExit has ended its work"]


def test_other_ends_are_quiet(
    memory: Store, hold_one: Form, caplog: pytest.LogCaptureFixture
) -> None:
    hold_one(memory, lambda held: held.set_result("failed"))
    with pytest.raises(ZeroDivisionError):
        hold_one(memory, lambda _: 1 / 0)
    hold_one(memory, lambda _: None, run_number=1)
    with pytest.raises(ddblock.AlreadyDone):
        hold_one(memory, lambda _: None, run_number=1)
    memory.close()
    assert not caplog.messages


@pytest.mark.parametrize(
    ("code", "cause"),
    [
        ("with lock: raise SystemExit(0)", "SystemExit has ended its work. If that work had"),
        ("lock.acquire()", "the store was closed, or Python is exiting"),
        ("lock.acquire(); locks.close()", "the store was closed"),
        ("import os; lock.acquire().release(); os._exit(0)", "it was released without done=True"),
    ],
)
def test_a_process_keeps_its_status_and_says_why_the_run_is_not_done(
    python: Python, table: str, code: str, cause: str
) -> None:
    program = python(f"""
        locks = ddblock.dynamodb({table!r})
        lock = locks.lock("m", run_number=1)
        {code}
    """)
    (line,) = program.communicate(timeout=PATIENCE)[1].splitlines()
    assert line.startswith(NOT_DONE + cause)
    assert program.returncode == 0
    with ddblock.dynamodb(table) as store:
        assert not store.show("m").done, BROKEN_PROMISE


def test_the_warning_does_not_wait_for_a_hung_handler(
    memory: Store, hung_handler: HungHandler
) -> None:
    memory.lock("m", run_number=1).acquire().release()
    hung_handler.check_still_hangs()
