"""What show() and list() tell of a lock, and what break_lock() does with that."""

import os
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timezone
from unittest.mock import ANY

import boto3
import pytest
from support import PATIENCE, eventually

import ddblock
from ddblock import Store


def put(table: str, **attributes: object) -> None:
    resource = boto3.resource("dynamodb", region_name=os.environ["AWS_REGION"])
    resource.Table(table).put_item(Item={"id": "a", **attributes})


def test_every_field(locks: Store, table: str) -> None:
    holder = {"guid": b"secret", "owner": "them", "fencingToken": 2**40, "leaseDurationMs": 1500}
    marks = {"begunUnixMs": 2000, "doneUnixMs": 1000, "doneSlot": 7}
    put(table, **holder, **marks, lockAcquiredTimeUnixMs=3000, data=b"here", dataToken=2**40)
    for info in (locks.show("a"), *locks.list()):
        assert "secret" not in repr(info)
        assert {name: value for name, value in vars(info).items() if name[0] != "_"} == {
            "name": "a",
            "kind": "fail-open",
            "held": True,
            "owner": "them",
            "token": 2**40,
            "lease": 1.5,
            "written": datetime.fromtimestamp(3, timezone.utc),
            "begun": datetime.fromtimestamp(2, timezone.utc),
            "done": datetime.fromtimestamp(1, timezone.utc),
            "done_run_number": 7,
            "data": b"here",
            "waiters": 0,
            "job": ANY,
            **dict.fromkeys(["held_since", "reason", "defect"]),
        }
    put(table, **holder, lockAcquiredTimeUnixMs=2**52)
    assert locks.show("a").written is None


def test_the_other_kinds_of_item(locks: Store, table: str) -> None:
    for item, expected in (
        ({"guid": bytes(64), "owner": "them"}, ("fail-closed", True, False)),
        ({"guid": b"1", "owner": "them"}, ("bad", False, True)),
        ({"name": "Ada"}, ("bad", False, True)),
    ):
        put(table, **item)
        info = locks.show("a")
        assert (info.kind, info.held, bool(info.defect)) == expected


def test_fair_waiters_are_counted(locks: Store, others: Store) -> None:
    with ThreadPoolExecutor() as pool, others.lock("a"):
        pool.submit(locks.lock("a", fair=True).acquire)
        eventually(lambda: others.show("a").waiters == 1)


@pytest.mark.parametrize("result", ["failed", "timeout", "stopped", "lost"])
def test_a_run_has_its_result_and_times(memory: Store, result: str) -> None:
    held = memory.lock("a", every=60).acquire()
    held.set_result(result, 0)
    held.wait_lost(0.1)
    held.release()
    (run,) = memory.show("a").job.runs
    assert (run.result, run.exit_status) == (result, 0)
    assert 0.05 < run.took < PATIENCE
    assert 0 < (datetime.now(timezone.utc) - run.started).total_seconds() < PATIENCE


def test_a_list_has_only_what_was_asked_for(memory: Store) -> None:
    memory.lock_all([(0, "a"), (0, "b"), (1, "a")]).acquire()
    assert {info.name for info in memory.list(partition=0)} == {(0, "a"), (0, "b")}
    assert {info.name for info in memory.list(partition=0, prefix="a")} == {(0, "a")}


def test_a_break_spares_a_later_holder(memory: Store) -> None:
    with memory.lock("a"):
        shown = memory.show("a")
    with memory.lock("a"), pytest.raises(ddblock.NotAcquired):
        memory.break_lock(shown)
