"""A plugin of pytest: SIGABRT from watchdog.py fails only the case that is running.

pytest enables faulthandler later. That prints the stacks of all threads, and then passes the signal
on to this handler (faulthandler_fatal_error in CPython's Modules/faulthandler.c).
"""

import signal

import pytest

signal.signal(signal.SIGABRT, lambda *_: pytest.fail("the case hangs"))
