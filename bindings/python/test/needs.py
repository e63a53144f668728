"""The mark `needs`, for a case that only some systems or one build of the package can run.

    @pytest.mark.needs("linux", "/proc")

The first argument is a key of HAS, and the second says why. Elsewhere the case is left out. That
is no skip, which would fail CI, but the run names each such case, and the verdict counts them.
"""

from __future__ import annotations

import os
import sys

import pytest

from ddblock import _build

IS_PORTABLE = _build.Transport.__module__ == "ddblock._portable"
HAS = {
    "linux build": not IS_PORTABLE,
    "portable build": IS_PORTABLE,
    "linux": sys.platform == "linux",
    "posix": os.name == "posix",
    "windows": os.name == "nt",
    "no asan": "libasan" not in os.environ.get("LD_PRELOAD", ""),  # without AddressSanitizer
}

LOCK_FILES = pytest.mark.needs("linux build", "lock files")
FORK = pytest.mark.needs("posix", "fork")


def _unmet(mark: pytest.Mark) -> str | None:
    what, *why = mark.args
    if what not in HAS or not (why or what == "portable build"):
        raise pytest.UsageError(f"needs{mark.args} must name one of {list(HAS)}, and say why")
    return None if HAS[what] else ": ".join(mark.args)


class LeaveOut:
    """A plugin of pytest. scripts/lib/run_tests.sh reads its lines."""

    def __init__(self) -> None:
        self.left_out: dict[pytest.Item, str] = {}

    @pytest.hookimpl(trylast=True)  # after the cases have been selected
    def pytest_collection_modifyitems(
        self, config: pytest.Config, items: list[pytest.Item]
    ) -> None:
        for item in items:
            if unmet := [*filter(None, map(_unmet, item.iter_markers("needs")))]:
                self.left_out[item] = unmet[0]
        items[:] = [item for item in items if item not in self.left_out]
        config.hook.pytest_deselected(items=list(self.left_out))

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        for item, unmet in self.left_out.items():
            terminalreporter.write_line(f"LEFT OUT {item.path.name}::{item.name} needs {unmet}")
