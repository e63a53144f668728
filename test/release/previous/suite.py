"""Runs the examples and the manual of the last release against a build of this version.

    suite.py COMMIT BUILD NAME    runs a suite, and compares its failures with may_fail
    suite.py COMMIT               only checks that each entry of may_fail has its upgrade note

Only the manual, the examples and their tests are taken from the commit, so none of its library can
be what is tested.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Literal, NamedTuple
from xml.etree import ElementTree

import tomllib

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
SUPPORT = ROOT / "test/support"
MAY_FAIL = HERE / "may_fail"
SKIPPED = 77
WORD = os.environ.get("DDBLOCK_TEST_CASE", "")

MANUAL = ("README.md", "bindings/*/README.md", "docs", "examples", "man", "templates")
OLD_PARTS = (*MANUAL, "test", "bindings/*/test/*", "pyproject.toml", ":!test/fuzz", ":!test/unit")
# What the tests find by its path: parts of this version, and installed tools.
NEW_PARTS = (
    "bindings/node/index.d.ts",
    "bindings/node/lib",
    "bindings/node/package.json",
    "bindings/node/test/node_modules",
    "build/*",
    "include",
    "scripts/*",
)
# The same, for parts whose path has changed since that release.
MOVED_PARTS = {
    "bindings/node/test/orms/node_modules": "bindings/node/test/release/orms/node_modules",
    "scripts/ministack.sh": "test/support/ministack.sh",
    "test/npm/node_modules": "test/support/npm/node_modules",
}
OLD_BUILD = Path("build/release")  # within the copy

Outcome = Literal["passed", "failed", "skipped"]


class Case(NamedTuple):
    name: str
    outcome: Outcome


class Suite(NamedTuple):
    """A line of suites.toml."""

    file: str
    cases: Sequence[str] = ("",)
    without: Sequence[str] = ()
    examples: Sequence[str] = ()
    arguments: Sequence[str] = ()


def git(*arguments: str) -> bytes:
    return subprocess.check_output(["git", "-C", ROOT, *arguments])


def read_suites() -> dict[str, Suite]:
    lines = tomllib.loads((HERE / "suites.toml").read_text())
    return {name: Suite(**line) for name, line in lines.items()}


def one_line(text: str) -> str:
    return " ".join(text.split())


def read_upgrade_notes(commit: str) -> str:
    """Returns the upgrade notes of the versions after that commit."""
    try:
        old = git("show", f"{commit}:CHANGELOG.md").decode()
    except (FileNotFoundError, subprocess.CalledProcessError):
        print(f"SKIPPED the last release's tests: no git history with {commit}", file=sys.stderr)
        sys.exit(SKIPPED)
    released = re.findall(r"(?m)^## \[.*?\]", old)[0]
    newer = (ROOT / "CHANGELOG.md").read_text().partition(released)[0]
    return one_line("".join(re.findall(r"(?ms)^### Upgrade notes$(.*?)(?=^###? |\Z)", newer)))


def read_may_fail(commit: str, suites: dict[str, Suite]) -> set[tuple[str, str]]:
    """Returns the suite and the case of each entry."""
    notes = read_upgrade_notes(commit)
    text = re.sub(r"(?m)^(#.*)?\n", "", MAY_FAIL.read_text())
    listed = set()
    for entry in re.findall(r".+(?:\n .*)*", text):
        match = re.fullmatch(r"(\S+): (.+)\n +upgrade note:((?:\s+\S+){3,})\s*", entry)
        if not match or match[1] not in suites:
            sys.exit(f"{MAY_FAIL}: this entry needs a known suite, a case and a note:\n{entry}")
        if one_line(match[3]) not in notes:
            sys.exit(f"{MAY_FAIL}: no new upgrade note in CHANGELOG.md has these words:\n{entry}")
        listed.add((match[1], match[2]))
    return listed


def unpack(commit: str, build: Path, copy: Path) -> None:
    """Makes a copy of the project in which only the manual, the examples and the tests are old."""
    shutil.rmtree(copy, ignore_errors=True)
    (copy / "home").mkdir(parents=True)
    (copy / OLD_BUILD).mkdir(parents=True)
    subprocess.run(["tar", "-xC", copy], input=git("archive", commit, *OLD_PARTS), check=True)
    links = {
        **{part.relative_to(ROOT): part for pattern in NEW_PARTS for part in ROOT.glob(pattern)},
        **{Path(old): ROOT / new for old, new in MOVED_PARTS.items()},
        **{OLD_BUILD / part.name: part for part in build.iterdir()},
        OLD_BUILD / "examples": copy / "compiled/examples",
        OLD_BUILD / "man": copy / "man",
    }
    for link, target in links.items():
        if link != OLD_BUILD:
            (copy / link).parent.mkdir(parents=True, exist_ok=True)
            (copy / link).symlink_to(target)


def run(*command: str | Path) -> tuple[int, str]:
    """Returns the status and the output, which it prints at once since silence means a hang."""
    # Some tests write ~/.aws, so they get the usual places of those files, in a home of their own.
    usual_files = ("env", "-u", "AWS_CONFIG_FILE", "-u", "AWS_SHARED_CREDENTIALS_FILE")
    command = (SUPPORT / "environment.sh", *usual_files, f"HOME={Path.cwd()}/home", *command)
    output = b""
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) as process:
        assert process.stdout
        while chunk := os.read(process.stdout.fileno(), 65536):
            sys.stdout.buffer.write(chunk)
            sys.stdout.flush()
            output += chunk
    return process.returncode, output.decode(errors="replace")


def tap_cases(output: str) -> list[Case]:
    """Reads the results of bats or Node.js. Returns none if some are missing."""
    plan = re.search(r"(?m)^1\.\.(\d+)$", output)
    if not plan or int(plan[1]) != len(re.findall(r"(?m)^(not )?ok \d", output)):
        return []
    result = r"(?m)^( *)(not )?ok \d+ (?:- )?(.*?)( # (?i:skip).*)?$((?:\n\1  .*)*)"
    return [
        Case(name, "failed" if failed else "skipped" if skipped else "passed")
        for _, failed, name, skipped, details in re.findall(result, output)
        if "failureType: 'subtestsFailed'" not in details  # its subtests are cases themselves
    ]


def junit_cases(report: Path) -> list[Case]:
    cases = []
    for case in ElementTree.parse(report).iter("testcase") if report.exists() else ():
        tags = {child.tag for child in case}
        unfailed: Outcome = "skipped" if "skipped" in tags else "passed"
        outcome: Outcome = "failed" if tags & {"failure", "error"} else unfailed
        cases.append(Case(case.get("name", ""), outcome))
    return cases


def compile_examples(names: Sequence[str]) -> bool:
    copy = Path.cwd()
    paths = (
        f"-DEXAMPLES={copy}/examples",
        f"-DINCLUDE={copy}/include",
        f"-DLIBRARY={copy / OLD_BUILD}/src/libddblock.a",
    )
    targets = (f"example_{name}" for name in names)
    return (
        run("cmake", "-G", "Ninja", "-S", HERE / "examples", "-B", "compiled", *paths)[0] == 0
        and run("cmake", "--build", "compiled", "--parallel", "1", "--target", *targets)[0] == 0
    )


def run_cases(suite: Suite, word: str) -> tuple[int, list[Case]]:
    """Runs the cases whose names contain the word."""
    build = Path.cwd() / OLD_BUILD
    env = [
        "env",
        f"DDBLOCK={build}/cli/ddblock",
        f"DDBLOCK_RELEASE={build}/cli/ddblock",
        f"DDBLOCK_NODE_PACKAGE={build}/bindings/node",
        f"DDBLOCK_TEST_CASE={word}",
        *(f"EXAMPLE={build}/examples/example_{name}" for name in suite.examples[:1]),
    ]
    if suite.file.endswith(".py"):
        venv = ROOT / "build/venv" / ("frameworks" if "/frameworks/" in suite.file else "test")
        env.append(f"PYTHONPATH={build}/bindings/python")
        env.append(f"PYTHONPYCACHEPREFIX={ROOT}/build/cache/python")
        status, _ = run(
            *env, venv / "bin/pytest", "-ra", "--junitxml=out.xml", "-k", word, suite.file
        )
        return status, junit_cases(Path("out.xml"))
    if suite.arguments:
        status, output = run(*env, "node", "--test-reporter=tap", suite.file, *suite.arguments)
    else:
        status, output = run(*env, SUPPORT / "run_suite.sh", suite.file)
    return status, tap_cases(output)


def run_suite(name: str, suite: Suite) -> list[Case]:
    if suite.examples and not compile_examples(suite.examples):
        return [Case("the examples compile", "failed")]
    results = []
    for word in [WORD] if WORD else suite.cases:
        status, cases = run_cases(suite, word)
        if not cases or status != any(case.outcome == "failed" for case in cases):
            sys.exit(f"{name} did not run to its end; its status was {status}.")
        results += cases
    return [case for case in results if not any(word in case.name for word in suite.without)]


def judge(name: str, cases: list[Case], listed: set[str]) -> list[str]:
    """Returns a sentence for everything that is wrong."""
    failed = {case.name for case in cases if case.outcome == "failed"}
    skipped = {case.name for case in cases if case.outcome == "skipped"}
    return [
        *(f"Failed, and is not in {MAY_FAIL}:\n{name}: {case}" for case in failed - listed),
        *(f"Is in {MAY_FAIL}, but did not fail:\n{name}: {c}" for c in listed - failed - skipped),
    ]


def check(commit: str, build: Path, name: str) -> None:
    suites = read_suites()
    if name not in suites:
        sys.exit(f"suites.toml has no suite {name}")
    listed = {case for owner, case in read_may_fail(commit, suites) if owner == name}
    copy = build / "last_release" / name
    unpack(commit, build, copy)
    os.chdir(copy)
    cases = run_suite(name, suites[name])
    if WORD:
        listed &= {case.name for case in cases}
    if complaints := judge(name, cases, listed):
        sys.exit("\n".join([*sorted(complaints), f"The suite is {copy / suites[name].file}"]))
    shutil.rmtree(copy)
    if all(case.outcome == "skipped" for case in cases):
        sys.exit(SKIPPED)


if __name__ == "__main__":
    if len(sys.argv) == 2:
        read_may_fail(sys.argv[1], read_suites())
    elif len(sys.argv) == 4:
        check(sys.argv[1], Path(sys.argv[2]).resolve(), sys.argv[3])
    else:
        sys.exit(__doc__)
