"""A holder keeps its lock while VS Code's debugger has stopped it."""

# Run this file on the portable build too.

import itertools
import json
import os
import socket
import time
from contextlib import ExitStack

import pytest
from aws_files import command, configure, keys
from aws_services import ASSUMED, reply_to
from support import PATIENCE, eventually

LEASE = 10
LISTEN = """
import debugpy
print(debugpy.listen(("127.0.0.1", 0))[1])
debugpy.wait_for_client()
import ddblock  # as in VS Code, after the debugger has wrapped the start of threads
"""


class Editor:
    """A client of https://microsoft.github.io/debug-adapter-protocol/specification."""

    def __init__(self, stream):
        self._stream, self._numbers = stream, itertools.count(1)

    def send(self, command, awaited, **arguments):
        """Returns the body of the awaited event or response."""
        request = {"seq": next(self._numbers), "type": "request", "command": command}
        text = json.dumps({**request, "arguments": arguments}).encode()
        self._stream.write(b"Content-Length: %d\r\n\r\n%s" % (len(text), text))
        self._stream.flush()
        while True:
            header = b"".join(self._stream.readline() for _ in range(2))
            message = json.loads(self._stream.read(int(header.partition(b":")[2])))
            name = message.get("event", message.get("command"))
            assert name != "terminated", "the program has ended"
            if name == awaited:
                return message.get("body")


@pytest.fixture
def debug(python):
    """Runs a program to its breakpoint. Returns a function that resumes it and reads a line."""

    def debug(source):
        program = python(source, LISTEN)
        with socket.create_connection(("127.0.0.1", int(program.line())), PATIENCE) as connection:
            editor = Editor(stack.enter_context(connection.makefile("rwb")))
        editor.send("initialize", "initialize", adapterID="python")
        # Before Python 3.12, justMyCode would spare the threads of an installed package.
        editor.send("attach", "initialized", justMyCode=False)
        thread = editor.send("configurationDone", "stopped")["threadId"]

        def resume():
            editor.send("continue", "continue", threadId=thread)
            return program.line()

        return resume

    with ExitStack() as stack:
        yield debug


@pytest.mark.parametrize("source", ["command", "role", "session"])
def test_the_lock_and_its_keys_are_renewed_at_a_breakpoint(source, table, request, serve, debug):
    key, region = os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_REGION"]
    home, services = map(request.getfixturevalue, ["home", "services"])
    valid, accepted_at = "OLD", []

    def check_keys(call):
        if call.signer[0].endswith(valid):
            accepted_at.append(time.monotonic())
            signature = call.headers["Authorization"].replace(call.signer[0], key)
            call.headers.replace_header("Authorization", signature)  # The table is this key's.
        else:
            call.answer(400, {"__type": "com.amazon.coral.service#ExpiredTokenException"})

    def log_in():
        config = "[default]\n" + command(valid) if source == "command" else ASSUMED + keys("BASE")
        configure(home, config)

    # A session renews keys with this lifetime whenever it is asked.
    services.before = lambda call: call.answer(
        200, reply_to(call, 50).replace(b"BASE", valid.encode())
    )
    log_in()
    options = {"endpoint": serve(check_keys).url, "region": region, "lease": LEASE, "heartbeat": 1}
    resume = debug(f"""
        import boto3
        session = boto3.Session(region_name={region!r}) if {source == "session"} else None
        with ddblock.dynamodb({table!r}, session=session, **{options}).lock("a") as held:
            debugpy.breakpoint()
            held.check()
        print("kept")
    """)
    valid, expired_at = "NEW", time.monotonic()
    log_in()
    eventually(lambda: accepted_at[-1] > expired_at + LEASE)
    assert resume() == "kept"


def test_the_first_call_of_a_session_stops_at_its_own_breakpoint(table, debug):
    resume = debug(f"""
        import boto3

        class Session(boto3.Session):
            def get_credentials(self):
                debugpy.breakpoint()
                return super().get_credentials()

        print(ddblock.dynamodb({table!r}, session=Session()).lock("a").acquire().token)
    """)
    assert resume() == "1"
