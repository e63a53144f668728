"""What a program is told after a crash or during an outage."""

from __future__ import annotations

import time

import pytest
from support import PATIENCE

import ddblock


def test_a_skip_warns_of_a_dead_holder(table: str, caplog: pytest.LogCaptureFixture) -> None:
    with ddblock.dynamodb(table, lease=1, heartbeat=0) as dead, ddblock.dynamodb(table) as locks:
        held = [dead.lock(name).acquire() for name in "ab"]
        assert all(each.wait_lost(PATIENCE) for each in held)
        time.sleep(0.1)  # a holder stops a little before its lease ends
        assert locks.lock("a", skip=True, take_over_wait=0)(lambda: "ran")() is None
        assert locks.lock("b", every=60, take_over_wait=0).try_acquire() is None
    skips = [each for each in caplog.records if each.getMessage().startswith("skipped")]
    assert [each.levelname for each in skips] == ["WARNING"] * 2
    assert "looks dead: set take_over_wait=" in skips[0].getMessage()
