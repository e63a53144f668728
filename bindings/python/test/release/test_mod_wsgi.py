"""Apache with mod_wsgi, which runs each application in a sub-interpreter."""

import os
import shutil
import socket
import tempfile
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Callable

import pytest
from support import PATIENCE, ROOT, Program, break_lock, eventually

import ddblock

TOOLS = Path(ROOT, "build/tools/usr")
MODULES = TOOLS / "lib/apache2/modules"

pytestmark = pytest.mark.skipif(
    not (MODULES / "mod_wsgi.so").exists(), reason="scripts/test has not unpacked Apache"
)

# With both groups named, Apache loads the application when it starts. If a request's thread were
# first to import `threading`, CPython could hang when Apache stops, with or without ddblock:
# https://github.com/python/cpython/issues/122517
CONFIGURATION = """
ServerName localhost
Listen 127.0.0.1:{port}
PidFile apache.pid
ErrorLog error.log
DefaultRuntimeDir {site}
User nobody
Group nogroup
LoadModule mpm_event_module {modules}/mod_mpm_event.so
LoadModule authz_core_module {modules}/mod_authz_core.so
LoadModule wsgi_module {modules}/mod_wsgi.so
ServerLimit 1
StartServers 1
MaxRequestWorkers 25
WSGISocketPrefix {site}/wsgi
{daemon}
WSGIScriptAlias /first {site}/app.wsgi process-group={group} application-group=first
WSGIScriptAlias /second {site}/app.wsgi process-group={group} application-group=second
"""

MODES = {
    "embedded": {"daemon": "", "group": "%{GLOBAL}"},
    "daemon": {"daemon": "WSGIDaemonProcess shop threads=3", "group": "shop"},
}

APPLICATION = """
import logging, sys, threading, types
sys.path.insert(0, {site!r})
import ddblock, mod_wsgi
sys.modules["shop"] = shop = types.ModuleType("shop")  # no other interpreter can import it
shop.stopping, shop.logged = threading.Event(), threading.Event()
locks = ddblock.dynamodb({table!r}, lease=600, heartbeat=0.1)
locks.lock(f"until the end of {{mod_wsgi.application_group}}").acquire()

def stop_work(held):
    import shop
    shop.stopping.set()

def log(record):
    import shop
    shop.logged.set()

logging.getLogger("ddblock").addFilter(log)

def application(environ, start_response):
    assert mod_wsgi.application_group  # which is empty in the main interpreter
    name, action = environ["SCRIPT_NAME"], environ["QUERY_STRING"]
    if action == "acquire":
        answer = locks.lock(name, on_lost=stop_work).acquire().token, locks.show(name).held
    else:
        answer = shop.stopping.wait(20), shop.logged.wait(20)
    start_response("200 OK", [])
    return [repr(answer).encode()]
"""


@pytest.fixture
def site() -> Iterator[Path]:
    """A directory with the package. Apache refuses to serve as root, so anybody may read it."""
    with tempfile.TemporaryDirectory(dir=os.environ.get("DDBLOCK_TEST_TMPDIR", "/tmp")) as name:
        shutil.copytree(Path(ddblock.__file__).parent, f"{name}/ddblock")
        os.chmod(name, 0o755)
        yield Path(name)


@pytest.mark.parametrize("mode", MODES)
def test_each_application_hears_of_its_loss(
    start: Callable[..., Program], site: Path, locks: ddblock.Store, table: str, mode: str
) -> None:
    (site / "app.wsgi").write_text(APPLICATION.format(site=str(site), table=table))
    log = site / "error.log"
    # The socket reserves a free port. Since it does not listen, Apache may bind the port too.
    with socket.socket() as reserved:
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind(("127.0.0.1", 0))
        port = reserved.getsockname()[1]
        configuration = CONFIGURATION.format(port=port, site=site, modules=MODULES, **MODES[mode])
        (site / "apache.conf").write_text(configuration)
        # mod_wsgi looks for its standard library beside the first python3 in PATH.
        environment = {**os.environ, "PATH": "/usr/bin:/bin", "HOME": str(site), "PYTHONPATH": ""}
        command = [f"{TOOLS}/sbin/apache2", "-DFOREGROUND", "-d", str(site), "-f", "apache.conf"]
        apache = start(*command, env=environment, start_new_session=True)  # it signals its group

        def get(path: str) -> str:
            url = f"http://127.0.0.1:{port}{path}"
            with urllib.request.urlopen(url, timeout=PATIENCE) as response:
                return response.read().decode()

        try:
            eventually(lambda: apache.poll() or (log.exists() and "resuming" in log.read_text()))
            for name in ("/first", "/second"):
                assert get(f"{name}?acquire") == "(1, True)"
                break_lock(locks, name)
                assert get(f"{name}?wait") == "(True, True)"
        finally:
            apache.terminate()
            print(*apache.communicate(timeout=PATIENCE), log.exists() and log.read_text())
    for trouble in ("Traceback", "Fatal", "exit signal", "Aborting", "did not exit"):
        assert trouble not in log.read_text()
    assert [info.kind for info in locks.list(prefix="until")] == ["released", "released"]
