"""Forks from a program whose other threads use the package."""

# Run this file on the portable build too.

import sys

import pytest
from support import PATIENCE, Python


@pytest.mark.skipif(sys.version_info >= (3, 12), reason="only older versions have this race")
def test_no_child_hangs_in_fork(python: Python) -> None:
    """Up to Python 3.11, a thread that enters Python from C locks the list of threads without the
    GIL. A child that is forked at that moment waits forever for that mutex.
    """
    program = python(f"""
        import logging, os, select, signal, threading
        logging.getLogger("ddblock").setLevel(logging.DEBUG)
        logging.getLogger("ddblock").addFilter(lambda record: False)
        locks, done = ddblock.memory(lease=0.01, heartbeat=0), threading.Event()

        def show():
            while not done.is_set():
                locks.show("a")

        def lose():
            while not done.is_set():
                try:
                    with locks.lock("b", on_lost=id) as held:
                        held.wait_lost()
                except ddblock.Error:
                    pass

        threads = [threading.Thread(target=work) for work in (show, show, show, lose)]
        for thread in threads:
            thread.start()
        for _ in range(40):
            ended, alive = os.pipe()
            children = [os.fork() or os._exit(0) for _ in range(100)]
            os.close(alive)
            hung = not select.select([ended], [], [], {PATIENCE / 2})[0]
            os.close(ended)
            for child in children:
                os.kill(child, signal.SIGKILL)
                os.waitpid(child, 0)
            if hung:
                break
        done.set()
        print("a child hung" if hung else "all ended")
    """)
    assert program.line() == "all ended"
    program.ends_quietly()
