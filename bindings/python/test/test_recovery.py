"""What a program is told after a crash or during an outage."""

from __future__ import annotations

import asyncio
import os
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable

import boto3
import pytest
from forms import Form
from support import PATIENCE, ROOT, Program, eventually

import ddblock


class Proxy:
    """test/support/fault-proxy.js, in front of the emulator."""

    def __init__(self, start: Callable[..., Program]) -> None:
        emulator = os.environ["DDBLOCK_TEST_DYNAMODB_ENDPOINT"]
        self._program = start("node", f"{ROOT}/test/support/fault-proxy.js", emulator)
        self.endpoint = f"http://127.0.0.1:{self._program.line()}"

    def ask(self, command: str) -> str:
        print(command, file=self._program.stdin, flush=True)
        return self._program.line()


@pytest.fixture
def proxy(start: Callable[..., Program]) -> Proxy:
    return Proxy(start)


def test_a_skip_warns_of_a_dead_holder(table: str, caplog: pytest.LogCaptureFixture) -> None:
    with ddblock.dynamodb(table, lease=1, heartbeat=0) as dead, ddblock.dynamodb(table) as locks:
        held = [dead.lock(name).acquire() for name in "ab"]
        assert all(each.wait_lost(PATIENCE) for each in held)
        time.sleep(0.1)  # a holder stops a little before its lease ends
        assert locks.lock("a", skip=True, take_over_wait=0)(lambda: "ran")() is None
        assert locks.lock("b", every=60, take_over_wait=0).try_acquire() is None
    skips = [each for each in caplog.records if each.getMessage().startswith("skipped")]
    assert [each.levelname for each in skips] == ["WARNING"] * 2
    assert "looks dead: set take_over_wait=" in skips[0].getMessage()


@pytest.mark.parametrize("how", ["cancel", "close", "close in a block"])
def test_an_interrupted_call_does_not_hide_the_death(table: str, how: str) -> None:
    async def interrupt_too_late(locks: ddblock.Store) -> None:
        task = asyncio.ensure_future(locks.lock("a").acquire_async())
        await asyncio.sleep(0)
        eventually(lambda: locks.show("a").token > held.token)  # This blocks the event loop.
        time.sleep(0.1)  # for the reply
        if how == "cancel":
            task.cancel()
        elif how == "close":
            locks.close()
        else:
            with pytest.raises(ddblock.LockLost), locks.lock("b"):
                locks.close()
        with pytest.raises(asyncio.CancelledError if how == "cancel" else ddblock.Error):
            await task

    with ddblock.dynamodb(table, lease=0.5, heartbeat=0) as dead, ddblock.dynamodb(table) as locks:
        held = dead.lock("a").acquire()
        asyncio.run(interrupt_too_late(locks))
        with locks.lock("a") as next_holder:
            assert next_holder.token == held.token + 2
            assert next_holder.taken_over_from is not None
            assert next_holder.taken_over_from.owner == ""


def test_polling_warns_once_of_a_dead_holder(table: str, caplog: pytest.LogCaptureFixture) -> None:
    short = 0.001  # too short for a takeover
    with ddblock.dynamodb(table, lease=1, heartbeat=0) as dead:
        held = [dead.lock(name).acquire() for name in ("polled", "awaited")]
        assert all(each.wait_lost(PATIENCE) for each in held)
        time.sleep(0.1)  # a holder stops a little before its lease ends
        for _ in range(2):
            with ddblock.dynamodb(table) as locks:
                assert not locks.lock("polled", take_over_wait=short).try_acquire()
                awaited = locks.lock("awaited", take_over_wait=short)
                assert not asyncio.run(awaited.try_acquire_async())
    assert sum("looks dead: set take_over_wait=" in line for line in caplog.messages) == 2


def test_polling_without_a_take_over_wait_takes_over_and_does_not_warn(
    table: str, caplog: pytest.LogCaptureFixture
) -> None:
    names = [f"shard-{number}" for number in range(8)]
    with ddblock.dynamodb(table, lease=1, heartbeat=0) as dead, ddblock.dynamodb(table) as locks:
        held = [dead.lock(name).acquire() for name in names]
        assert all(each.wait_lost(PATIENCE) for each in held)
        time.sleep(0.1)  # a holder stops a little before its lease ends
        shards = [locks.lock(name, take_over_wait=0) for name in names]
        assert not asyncio.run(shards[0].try_acquire_async())
        assert not any(shard.try_acquire() for shard in shards[1:])
        time.sleep(1.1)  # one lease serves for all of them
        taken = [shard.try_acquire() for shard in shards]
        assert [each and each.token for each in taken] == [each.token + 1 for each in held]
    assert not [line for line in caplog.messages if "looks dead" in line]


def test_the_level_of_a_skip_does_not_depend_on_its_text(
    table: str, caplog: pytest.LogCaptureFixture
) -> None:
    name = "it looks dead: set in stone"
    caplog.set_level("INFO", "ddblock")
    with ddblock.dynamodb(table) as live, ddblock.dynamodb(table) as locks, live.lock(name):
        locks.lock(name, skip=True)(lambda: None)()
    skips = [each for each in caplog.records if each.getMessage().startswith("skipped")]
    assert [each.levelname for each in skips] == ["INFO"]


def test_a_call_behind_an_outage_gets_its_error(table: str, proxy: Proxy) -> None:
    with ThreadPoolExecutor() as pool, ddblock.dynamodb(table, endpoint=proxy.endpoint) as locks:
        proxy.ask("on * 1+ refuse 503")
        first = pool.submit(locks.lock("a").acquire)
        eventually(lambda: int(proxy.ask("faults")) > 4)
        with pytest.raises(ddblock.Error, match="503") as raised:
            locks.lock("a").try_acquire()
        assert raised.value.status == "UNAVAILABLE"
        proxy.ask("clear")
        first.result(PATIENCE).release()


@pytest.mark.parametrize("form", ["group", "decorator", "async"])
def test_finished_work_is_not_retryable(table: str, proxy: Proxy, form: str) -> None:
    def work() -> None:
        proxy.ask("on * 1+ refuse 400")

    async def work_async() -> None:
        work()

    with ddblock.dynamodb(table, endpoint=proxy.endpoint, lease=4) as locks:

        def in_group() -> None:
            with locks.lock_all(["a", "b"]):
                work()

        forms: dict[str, Callable[[], None]] = {
            "group": in_group,
            "decorator": locks.lock("a", skip=True)(work),
            "async": lambda: asyncio.run(locks.lock("a")(work_async)()),
        }
        with pytest.raises(ddblock.Error, match="the work has run") as raised:
            forms[form]()
    # The last try is in doubt if the lease ends before its reply.
    assert raised.value.status in ("THROTTLED", "IN_DOUBT")
    assert not raised.value.retryable


def test_an_explicit_release_keeps_the_class_of_its_status(table: str, proxy: Proxy) -> None:
    with ddblock.dynamodb(table, endpoint=proxy.endpoint, lease=4) as locks:
        held = locks.lock("a").acquire()
        proxy.ask("on * 1+ refuse 400")
        with pytest.raises(ddblock.Error) as raised:
            held.release()
    assert raised.value.retryable == (raised.value.status == "THROTTLED")


def test_a_failed_release_that_the_work_handles_is_not_raised_again(table: str, hold: Form) -> None:
    def work(held: Any) -> str:
        boto3.client("dynamodb", region_name=os.environ["AWS_REGION"]).delete_table(TableName=table)
        with pytest.raises(ddblock.Error) as raised:
            held.release()
        return raised.value.status

    with ddblock.dynamodb(table, lease=600) as locks:
        assert hold(locks, work) == "NO_TABLE"


def test_a_skip_warns_whichever_slot_is_dead(table: str, caplog: pytest.LogCaptureFixture) -> None:
    with ddblock.dynamodb(table, lease=1, heartbeat=0) as dead, ddblock.dynamodb(table) as live:
        held = [store.lock("a", limit=3).acquire() for store in (live, live, dead)]
        assert held[-1].wait_lost(PATIENCE)
        time.sleep(0.1)  # a holder stops a little before its lease ends
        for _ in range(8):  # the first slot to try is random
            with ddblock.dynamodb(table) as locks:
                locks.lock("a", limit=3, skip=True, take_over_wait=0)(lambda: None)()
    skips = [each for each in caplog.records if each.getMessage().startswith("skipped")]
    assert [each.levelname for each in skips] == ["WARNING"] * 8
