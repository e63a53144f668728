"""A worker in Python. ../moving_test.js describes it, and writes the page's program to page.py."""

import runpy
import sys

page = runpy.run_path("page.py")


def work(token: int) -> None:
    print(token, flush=True)
    sys.stdin.readline()


print("idle", flush=True)
while sys.stdin.readline():
    if sys.argv[1] == "old":
        old_lock = page["old_client"].acquire_lock(
            "report", retry_timeout=page["timedelta"](minutes=2)
        )
        work(0)
        old_lock.release()
    elif sys.argv[1] == "both":
        with page["both_locks"]("report") as held:
            work(held.token)
    else:
        with page["locks"].lock("report", timeout=60) as held:
            work(held.token)
    print("idle", flush=True)
