"""When a store asks a boto3 session for its keys. This takes a real minute."""

import os
import threading
import time
from contextlib import ExitStack
from datetime import datetime, timedelta, timezone
from typing import Any, Callable

import boto3
import botocore.session
from botocore.credentials import DeferredRefreshableCredentials
from support import PATIENCE, eventually

import ddblock


class Session(boto3.Session):
    """Has keys for an hour, and calls `trouble` whenever it is asked for them again."""

    def __init__(self, trouble: Callable[[], object]) -> None:
        self.trouble = trouble
        self.asked: list[float] = []
        self.fetches = 0
        core = botocore.session.get_session()
        core._credentials = DeferredRefreshableCredentials(self.fetch, "test")
        super().__init__(botocore_session=core)

    def fetch(self) -> dict[str, str]:
        self.fetches += 1
        return {
            "access_key": os.environ["AWS_ACCESS_KEY_ID"],
            "secret_key": "secret",
            "token": "token",
            "expiry_time": (datetime.now(timezone.utc) + timedelta(hours=1)).isoformat(),
        }

    def get_credentials(self) -> Any:
        self.asked.append(time.monotonic())
        if len(self.asked) > 1:
            self.trouble()
        return super().get_credentials()


def test_a_session_is_asked_every_minute_and_its_trouble_harms_no_lock(
    table: str, locks: ddblock.Store
) -> None:
    def fail() -> None:
        raise RuntimeError("the source is down")

    def hold_and_wait(stack: ExitStack, name: str, session: Session) -> Callable[[], None]:
        store = stack.enter_context(ddblock.dynamodb(table, session=session, lease=600))
        held = stack.enter_context(store.lock(name))
        blocker = locks.lock(f"{name} busy").acquire()
        waiter = threading.Thread(target=store.lock(f"{name} busy").acquire, daemon=True)
        waiter.start()

        def check() -> None:
            held.commit([{"Put": {"TableName": table, "Item": {"id": {"S": f"{name} row"}}}}])
            assert waiter.is_alive()
            blocker.release()
            waiter.join(PATIENCE)
            assert locks.show(f"{name} busy").token == 2

        return check

    ended = threading.Event()
    sessions = {
        "sound": Session(lambda: None),
        "failing": Session(fail),
        "hanging": Session(ended.wait),
    }
    with ExitStack() as stack:
        checks = [hold_and_wait(stack, *each) for each in sessions.items()]
        stack.callback(ended.set)
        time.sleep(50)
        for session in sessions.values():
            eventually(lambda session=session: len(session.asked) > 1)
            assert session.asked[1] - session.asked[0] > 55
        for check in checks:
            check()
    assert sessions["sound"].fetches == 1  # botocore has answered from its cache.
