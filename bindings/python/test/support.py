"""What the tests share besides fixtures."""

from __future__ import annotations

import json
import logging
import os
import subprocess
import threading
import time
from pathlib import Path
from typing import Any, Callable

import ddblock

ROOT = os.path.realpath(os.path.join(os.path.dirname(__file__), "../../.."))
PATIENCE = 60
"""Seconds after which a test gives up waiting, on a busy machine."""
BROKEN_PROMISE = "BROKEN PROMISE"
"""The message of a check that no slowness can make fail. Its failure is never repeated."""


def tool(*arguments: str) -> str:
    command = [os.environ["DDBLOCK"], *arguments]
    return subprocess.check_output(command, text=True, timeout=PATIENCE)


def block(page: str, beginning: str) -> str:
    """Returns the page's block of Python that begins in this way."""
    rest = Path(ROOT, page).read_text("utf-8").split(f"```python\n{beginning}")[1]
    return beginning + rest.split("```")[0]


def descriptors() -> int:
    """Counts those of this process. Windows has no list, and there the library opens none."""
    return len(os.listdir("/dev/fd")) if os.name == "posix" else 0


def eventually(condition: Callable[[], Any]) -> Any:
    end = time.monotonic() + PATIENCE
    while not (result := condition()):
        assert time.monotonic() < end, "the condition never came true"
        time.sleep(0.01)
    return result


def break_lock(locks: ddblock.Store, name: ddblock.Name) -> None:
    """Breaks a lock whose holder lives, and whose heartbeats may therefore come in between."""
    if locks._kind == "dynamodb" and locks.show(name).kind == "fail-open":
        _break_item(locks._place["lock_table"].decode(), name)
        return

    def broken() -> bool:
        try:
            locks.break_lock(locks.show(name))
        except ddblock.NotAcquired:
            return False
        return True

    eventually(broken)


def _break_item(table: str, name: ddblock.Name) -> None:
    """Writes what Store.break_lock() writes, but whatever the item's version.

    A busy emulator may never fit a read and a conditional write between two heartbeats.
    """
    from gate import to_emulator  # Child processes import this file too, and need no servers.

    request = {
        "TableName": table,
        "Key": {"id": {"S": name}},
        "UpdateExpression": "SET leaseDurationMs = :released, guid = :guid",
        "ConditionExpression": "leaseDurationMs > :released",
        "ExpressionAttributeValues": {":released": {"N": "1"}, ":guid": {"B": "YnJva2Vu"}},
    }
    scope = "{AWS_ACCESS_KEY_ID}/20260101/{AWS_REGION}/dynamodb/aws4_request".format_map(os.environ)
    headers = {
        "Content-Type": "application/x-amz-json-1.0",
        "X-Amz-Target": "DynamoDB_20120810.UpdateItem",
        "X-Amz-Date": "20260101T000000Z",
        "Authorization": f"AWS4-HMAC-SHA256 Credential={scope}, SignedHeaders=host, Signature=0",
    }
    status, reply = to_emulator(json.dumps(request).encode(), headers)
    assert status == 200, reply


class HungHandler(logging.Handler):
    """Hangs at its first line, as a handler that uses the network does in an outage."""

    def __init__(self) -> None:
        super().__init__()
        self.began = threading.Event()
        self.recovered = threading.Event()

    def emit(self, record: logging.LogRecord) -> None:
        self.began.set()
        self.recovered.wait(PATIENCE)
        self.recovered.set()

    def check_still_hangs(self) -> None:
        """Fails if the test has waited for the handler. Otherwise lets the handler continue."""
        assert self.began.wait(PATIENCE)
        assert not self.recovered.is_set()
        self.recovered.set()


class Program(subprocess.Popen[str]):
    """A child process that is spoken to in lines."""

    def line(self) -> str:
        line = self.stdout.readline()
        assert line, self.stderr.read()
        return line.strip()

    def say(self, line: str) -> None:
        print(line, file=self.stdin, flush=True)

    def ends_quietly(self) -> str:
        """Returns the rest of its output."""
        output, errors = self.communicate(timeout=PATIENCE)
        assert (self.returncode, errors) == (0, ""), f"status {self.returncode}: {errors}"
        return output


Python = Callable[..., Program]
"""The fixture `python`."""
