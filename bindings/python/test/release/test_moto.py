"""The real moto: what is refused under mock_aws, and the manual's conftest.py for it."""

# Run this file on the portable build too.

import select
import shutil
import socket
import sys
from pathlib import Path
from typing import Callable

import pytest
from moto import mock_aws
from support import Program, block

import ddblock


@pytest.mark.parametrize("server_mode", [False, True])
def test_nothing_is_sent_without_the_option_endpoint(
    silent_server: socket.socket, server_mode: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("moto.settings.TEST_SERVER_MODE", server_mode)
    monkeypatch.setenv("MOTO_CALL_RESET_API", "false")  # so that moto needs no server
    port = silent_server.getsockname()[1]
    monkeypatch.setenv("AWS_ENDPOINT_URL_DYNAMODB", f"http://127.0.0.1:{port}")
    locks = ddblock.dynamodb("locks")
    locks._connect()  # as if an earlier test had used it
    with mock_aws():
        for use in (locks.lock("a").acquire, locks.list, lambda: locks.show("a")):
            with pytest.raises(ddblock.Error, match=r"mock_aws.*ddblock\.memory\(\)"):
                use()
        with ddblock.memory().lock("a") as held:
            held.check()
    locks.close()  # which waits for whatever was started
    assert select.select([silent_server], [], [], 0)[0] == []


def test_an_earlier_lock_sends_no_commit(locks: ddblock.Store, table: str) -> None:
    with locks.lock("a") as held, mock_aws(), pytest.raises(ddblock.Error, match="mock_aws"):
        held.commit([{"Put": {"TableName": table, "Item": {"id": {"S": "row"}}}}])
    assert locks.show("row").kind == "absent"  # The store works again after the mock.


def test_suites_pass_with_the_manuals_conftest(
    start: Callable[..., Program], tmp_path: Path
) -> None:
    page = "docs/python/testing.md"
    (tmp_path / "conftest.py").write_text(block(page, "# conftest.py, for moto"))
    (tmp_path / "stock.py").write_text(block("bindings/python/README.md", "# stock.py"))
    (tmp_path / "test_stock.py").write_text(block(page, "# test_stock.py"))
    shutil.copy(Path(__file__).with_name("suite_under_moto.py"), tmp_path / "test_application.py")
    suite = start(sys.executable, "-m", "pytest")
    output = "".join(suite.communicate())
    assert (suite.returncode, " 8 passed" in output) == (0, True), output
