"""Copies a test's output, and ends a case that hangs: TEST | watchdog.py PID

PID is the shell that runs this pipeline. Every runner prints something after each case, so
$DDBLOCK_TEST_HANG_S seconds of silence are a hang. The watchdog then shows the test's processes,
makes the case fail so that its runner prints its output and goes on, and fails in the end.
"""

from __future__ import annotations

import contextlib
import os
import re
import select
import signal
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

REPORT_S = 20  # for a runner to tear the case down and report it


class Process(NamedTuple):
    pid: int
    parent: int
    command: str


def ps(*arguments: str) -> list[str]:
    result = subprocess.run(["ps", "-ww", *arguments], stdout=subprocess.PIPE, errors="replace")
    return result.stdout.splitlines()


def all_processes() -> list[Process]:
    """Returns the oldest first."""
    lines = ps("-e", "-o", "pid=,ppid=,args=", "--sort=start_time,pid")
    rows = (line.split(None, 2) for line in lines)
    return [Process(int(row[0]), int(row[1]), row[-1]) for row in rows]


def descendants(processes: list[Process], pid: int) -> set[Process]:
    children = {each for each in processes if each.parent == pid and each.pid != os.getpid()}
    return children.union(*(descendants(processes, child.pid) for child in children))


def has_our_tmpdir(process: Process) -> bool:
    """That marks the test's orphans. Only root can read the environment of the tool."""
    try:
        environment = Path(f"/proc/{process.pid}/environ").read_bytes()
    except OSError:
        return False
    return b"TMPDIR=" + os.environb[b"TMPDIR"] in environment.split(b"\0")


class Snapshot:
    """The test's processes at one moment."""

    def __init__(self, shell: int) -> None:
        self.all = [each for each in all_processes() if os.getpid() not in (each.pid, each.parent)]
        tree = descendants(self.all, shell)
        self.orphans = {each for each in self.all if has_our_tmpdir(each)} - tree
        self.own = tree | self.orphans
        oldest_first = [each for each in self.all if each in tree]
        self.pytest = [each for each in oldest_first if re.search(r"/bin/pytest\b", each.command)]
        runner = r"/bats-exec-test |^node --test-reporter"
        self.runners = [each for each in oldest_first if re.search(runner, each.command)]

    def show(self) -> None:
        shown = self.own | {each for each in self.all if os.environ["TMPDIR"] in each.command}
        pids = ",".join(str(each.pid) for each in shown) or str(os.getpid())
        for line in ps("--forest", "-o", "pid,stat,etime,wchan:16,args", "-p", pids):
            print(line[:240], flush=True)

    def end_wait(self) -> None:
        """Ends what the case waits for. Older orphans may serve all cases, so they stay."""
        if self.pytest:
            send(signal.SIGABRT, self.pytest[0])  # see pytest_hang.py
        elif self.runners:
            runner = self.runners[0]
            newer = self.orphans.intersection(self.all[self.all.index(runner) :])
            send(signal.SIGKILL, *descendants(self.all, runner.pid), *newer)
        else:
            send(signal.SIGKILL, *self.orphans)

    def end_case(self) -> None:
        send(signal.SIGTERM, *self.runners[:1])

    def end_test(self) -> None:
        send(signal.SIGKILL, *self.own)


def send(number: int, *processes: Process) -> None:
    for process in processes:
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.kill(process.pid, number)


def has_output(within_s: float) -> bool:
    return bool(select.select([sys.stdin], [], [], within_s)[0])


def end_hang(shell: int, limit_s: int) -> None:
    """Tries ever harsher means, until the test prints something."""
    print(f"\nHUNG: no output for {limit_s} s", flush=True)
    Snapshot(shell).show()
    for means in (Snapshot.end_wait, Snapshot.end_case, Snapshot.end_test):
        means(Snapshot(shell))
        if has_output(min(limit_s, REPORT_S)):
            return
    sys.exit("A process that could not be ended keeps the test's output open.")


def watch(shell: int, limit_s: int) -> int:
    status = 0
    while True:
        if not has_output(limit_s):
            status = 1
            end_hang(shell, limit_s)
        if not (chunk := os.read(sys.stdin.fileno(), 65536)):
            return status
        sys.stdout.buffer.write(chunk)
        sys.stdout.flush()


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # after ^C, the test still tears down and prints
    sys.exit(watch(int(sys.argv[1]), int(os.environ.get("DDBLOCK_TEST_HANG_S", "3600"))))
