"""Tools that a program with locks meets: joblib and PyInstaller."""

import sys
from pathlib import Path
from typing import Callable

from support import Program, Python


def test_joblib_runs_a_decorated_function_of_the_script(python: Python, opening: str) -> None:
    output = python(f"""
        from joblib import Parallel, delayed

        @{opening}.lock(lambda n: f"parity-{{n % 2}}")
        def work(n):
            return ddblock.current_lock().token

        print(sorted(Parallel(2)(delayed(work)(n) for n in range(6))))
    """).ends_quietly()
    assert output == "[1, 1, 2, 2, 3, 3]\n"


def test_pyinstaller(start: Callable[..., Program], table: str, tmp_path: Path) -> None:
    (tmp_path / "frozen.py").write_text(f"""if True:
        import ddblock
        with ddblock.dynamodb({table!r}).lock("a") as held:
            print(held.token, ddblock.__file__.startswith({str(tmp_path)!r}))
    """)
    freezer = start(
        "env",
        f"PYINSTALLER_CONFIG_DIR={tmp_path}",
        sys.executable,
        "-m",
        "PyInstaller",
        "frozen.py",
    )
    errors = freezer.communicate()[1]
    assert freezer.returncode == 0, errors
    assert start("dist/frozen/frozen").ends_quietly() == "1 True\n"
