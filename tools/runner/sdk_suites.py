"""Defines the checks that make up the test suites of the non-Python SDKs and the console.

The scripts and goals themselves are the SDKs' own (clients/javascript/package.json, clients/java/pom.xml).
"""

from __future__ import annotations

import shutil
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path

from tools import matrices, sdks, tree

_REPORTS = tree.CACHE / "sdk-tests"
_CONSOLE = (str(tree.PYTHON), "-m", "tools.console")
JAVA_SAMPLES = "clients/java/tests/test_package.py::test_samples_run_from_the_class_path"


@dataclass(frozen=True, slots=True)
class Check:
    """A command that exits with 0 on success.

    Attributes:
        name: Unique in its suite.
        command: The program and its arguments.
        folder: Where it runs.
        reports: The JUnit reports it writes: a directory, and a pattern of names in it. None: it is one test itself.
        environment: Additional environment variables.
        needs_node: Whether THEMIS_ENDPOINT has to name a real node.
        absent: Why it cannot run on this machine; empty if it can.
        is_full_only: Whether the sample of `./themis test` leaves it out.
    """

    name: str
    command: tuple[str, ...]
    folder: Path
    reports: tuple[tuple[Path, str], ...] = ()
    environment: Mapping[str, str] = field(default_factory=dict)
    needs_node: bool = False
    absent: str = ""
    is_full_only: bool = False


def _script(name: str) -> Check:
    """Make the check that runs a script of package.json."""
    return Check(name, ("npm", "run", "--silent", name), tree.JAVASCRIPT)


def _tests(part: str, *options: str, absent: str = "") -> Check:
    """Build the check that runs one group of the JavaScript tests through scripts/test.mjs."""
    report = _REPORTS / f"javascript-{part}.xml"
    command = ("npm", "test", "--silent", "--", "--no-build", "--only", part, "--junit", str(report), *options)
    return Check(part, command, tree.JAVASCRIPT, ((report.parent, report.name),), absent=absent)


def _javascript() -> list[Check]:
    checks = _script("pack-check"), _tests("package"), _tests("runtimes")
    packaging = [replace(check, is_full_only=True) for check in checks]
    return [_script("lint"), _script("types"), _tests("unit"), _tests("live"), *packaging]


def _no_browser() -> str:
    return "" if any(shutil.which(name) for name in ("chromium", "google-chrome")) else "Chromium is not installed"


def _browser() -> list[Check]:
    screenshot = str(tree.REPORTS / "browser.png")
    return [_tests("browser", "--screenshot", screenshot, absent=_no_browser())]


def _console() -> list[Check]:
    report = _REPORTS / "console-unit.xml"
    unit = (*_CONSOLE, "--run", "test", "--reporter=default", "--reporter=junit", f"--outputFile={report}")
    return [
        *(Check(name, (*_CONSOLE, "--run", name), tree.ROOT) for name in ("lint", "types")),
        Check("unit", unit, tree.ROOT, ((report.parent, report.name),)),
        Check("build", (*_CONSOLE, "--verify"), tree.ROOT),
    ]


def _console_browser() -> list[Check]:
    report = _REPORTS / "console-browser.xml"
    shards = matrices.one_of()
    sample = ("--fully-parallel", f"--shard={matrices.ROTATION % shards + 1}/{shards}") if shards > 1 else ()
    command = (*_CONSOLE, "--run", "e2e", "--reporter=list,junit", *sample)
    environment = {"PLAYWRIGHT_JUNIT_OUTPUT_FILE": str(report)}
    return [Check("pages", command, tree.ROOT, ((report.parent, report.name),), environment, absent=_no_browser())]


def _jackson(version: str) -> Check:
    """Run the classes that `verify` has built with another Jackson, in the tests that need no node."""
    every = "*Test,!*LiveTest,!LocalNodeTest,!HttpTransportTest"
    tests = f"-Dtest={'JacksonVersionTest,DocumentsTest,TypedValuesTest' if matrices.is_sampled() else every}"
    options = (f"-Djackson.version={version}", f"-Dsurefire.reportNameSuffix={version}", "-DfailIfNoTests", tests)
    reports = tree.JAVA / "target" / "surefire-reports", f"TEST-*-{version}.xml"
    return Check(f"jackson-{version}", (*sdks.MAVEN, "surefire:test", *options), tree.JAVA, (reports,))


def _java() -> list[Check]:
    tests = tree.JAVA / "target" / "surefire-reports"
    package = _REPORTS / "java-package.xml"
    # The samples run in the `samples` part.
    pytest = (str(tree.PYTHON), "-m", "pytest", "--quiet", f"--junitxml={package}", "clients/java/tests")
    return [
        Check("verify", (*sdks.MAVEN, "verify"), tree.JAVA, ((tests, "TEST-*.xml"),)),
        *map(_jackson, ("2.13.3", "2.18.1", "2.23.0")),  # of Spring Boot 2.7.0 and 3.4.0, and the newest
        Check(
            "package",
            (*pytest, "--deselect", JAVA_SAMPLES),
            tree.ROOT,
            ((package.parent, package.name),),
            is_full_only=True,
        ),
    ]


def _samples() -> list[Check]:
    """The JavaScript samples. Python's and Java's run under pytest, from tox.ini."""
    return [_tests("samples")]


SUITES: Mapping[str, Callable[[], list[Check]]] = {
    "sdk-javascript": _javascript,
    "sdk-java": _java,
    "browser": _browser,
    "console": _console,
    "console-browser": _console_browser,
    "samples": _samples,
}
