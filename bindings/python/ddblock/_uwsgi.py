"""What this package must know about uWSGI: which process forks, and which signals stop a worker."""

from __future__ import annotations

import os
import signal
import sys

# uWSGI's handlers for these signals shut Python down on whichever thread receives them: see
# end_me() and gracefully_kill() in its core/uwsgi.c, and uwsgi_python_atexit() in
# plugins/python/python_plugin.c. On any thread but the main one, that waits forever for the main
# thread. The kernel prefers the main thread, but until that has run, a thread that starts or
# unblocks the signal takes it.
_STOP_SIGNALS = {signal.SIGHUP, signal.SIGINT, signal.SIGTERM}


def is_running() -> bool:
    return "uwsgi" in sys.modules


def is_master() -> bool:
    """Whether this is the process of uWSGI that imports the application and then forks.

    uWSGI does not call Python's fork hooks.
    """
    uwsgi = sys.modules.get("uwsgi")
    if uwsgi is None or not hasattr(uwsgi, "worker_id"):
        return False
    return uwsgi.worker_id() == 0 and uwsgi.masterpid() in (0, os.getpid())


def block_stop_signals() -> None:
    """Keeps uWSGI's stop signals from the calling thread, and from the threads that it starts."""
    if is_running():
        signal.pthread_sigmask(signal.SIG_BLOCK, _STOP_SIGNALS)


def unblock_stop_signals() -> None:
    """Lets a callback raise those signals, and start processes that obey them.

    They stay blocked if one is on its way to the main thread.
    """
    if is_running() and not signal.sigpending() & _STOP_SIGNALS:
        signal.pthread_sigmask(signal.SIG_UNBLOCK, _STOP_SIGNALS)
