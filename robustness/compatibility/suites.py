"""Runs the unchanged tests of a released SDK on today's SDK and server.

The tests are unpacked into an empty folder, where links to this tree's builds take the place of the release's own.
"""

from __future__ import annotations

import os
import re
import subprocess
import xml.etree.ElementTree as ET
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from tools import previous, sdks, tree
from tools.sdks import Sdk

FAST_JVM = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
"""These JVMs end before their optimizing compiler pays off."""
_LINKED = (
    ".venv",
    "benchmarks",
    "clients/java/target/classes",
    "clients/javascript/dist",
    "clients/javascript/node_modules",
    "clients/javascript/package.json",
    "robustness",
    "server/src",
    "server/tests",
    "tools",
)
_JAVA_TESTS = "src/test/java"
_JAVA_PACKAGE = "dev.themisdb.client"
_JUNIT = "org.junit.platform:junit-platform-console-standalone:1.13.4"


@dataclass(frozen=True, slots=True)
class Outcome:
    """The result of one released test. `failure` is empty if it passed."""

    file: str
    name: str
    failure: str = ""


@dataclass(frozen=True, slots=True)
class Selection:
    """The files to run, their tests to skip as `FILE::NAME`, and whether an expected error may have any wording."""

    files: Sequence[str]
    skipped: Sequence[str] = ()
    accepts_any_message: bool = False


@dataclass(frozen=True, slots=True)
class Suite:
    """Where an SDK's tests are, and the function that runs some of their files in a staged release."""

    folder: str
    pattern: str
    run: Callable[[Path, Selection], Iterator[Outcome]]

    def files(self, home: Path) -> list[str]:
        """List the test files of a staged release, relative to `folder`."""
        return sorted(str(path.relative_to(home / self.folder)) for path in (home / self.folder).rglob(self.pattern))


def stage(release: str, home: Path) -> Path:
    """Unpack a release's tests into `home`, link today's builds beside them, and return `home`."""
    previous.unpack_tests(previous.known(release), home)
    for name in _LINKED:
        (home / name).parent.mkdir(parents=True, exist_ok=True)
        (home / name).symlink_to(tree.ROOT / name)
    return home


def _run_python(home: Path, selection: Selection) -> Iterator[Outcome]:
    folder, report = SUITES["python"].folder, home / "python.xml"
    options = ["-q", "--tb=short", "--import-mode=importlib", "--continue-on-collection-errors", "--timeout=300"]
    # Warnings are not errors, since a new one breaks no program.
    options += [f"--rootdir={home}", f"--junitxml={report}", "--disable-warnings"]
    options += ["-o", "asyncio_mode=auto", "-o", "asyncio_default_fixture_loop_scope=function"]
    options += ["--hypothesis-profile=ci"]  # no deadline, as in each release's top conftest.py, which is not staged
    options += [f"--deselect={folder}/{test}" for test in selection.skipped]
    if selection.accepts_any_message:
        options += ["-p", "robustness.compatibility.any_message"]
    command = [str(tree.PYTHON), "-m", "pytest", *options, *(f"{folder}/{file}" for file in selection.files)]
    modules = {f"{folder}/{file}".removesuffix(".py").replace("/", "."): file for file in selection.files}
    for case in _run(command, home, report):
        # A module that cannot be imported is reported as a test of its name.
        yield _outcome(modules[case.attrib["classname"] or case.attrib["name"]], case)


def _run_javascript(home: Path, selection: Selection) -> Iterator[Outcome]:
    for file in selection.files:
        report = home / f"{file}.xml"
        options = ["--test-timeout=300000", "--test-reporter=junit", f"--test-reporter-destination={report}"]
        if selection.accepts_any_message:
            options.append(f"--import={Path(__file__).with_name('any_message.mjs').as_uri()}")
        if names := _pattern(file, selection.skipped):
            options.append(f"--test-name-pattern=^(?!({names}|<root>)$)")
        for case in _run(["node", "--test", *options, f"tests/{file}"], home / "clients/javascript", report):
            yield _outcome(file, case)


def _run_java(home: Path, selection: Selection) -> Iterator[Outcome]:
    project = home / "clients/java"
    path = os.pathsep.join(
        [str(project / "target/test-classes"), str(project / "target/classes"), _java_libraries(home)]
    )
    sources = [str(home / SUITES["java"].folder / file) for file in selection.files]
    options = ["-proc:none", "-encoding", "UTF-8", "-cp", path, "-sourcepath", _JAVA_TESTS, "-d", "target/test-classes"]
    subprocess.run(["javac", *(f"-J{flag}" for flag in FAST_JVM), *options, *sources], cwd=project, check=True)
    classes = {f"{_JAVA_PACKAGE}.{file.removesuffix('.java').replace('/', '.')}": file for file in selection.files}
    # LocalNodeTest takes every new node in the temporary directory for its own.
    command = ["java", *FAST_JVM, "-ea", f"-Djava.io.tmpdir={home}", "-cp", path]
    command += ["org.junit.platform.console.ConsoleLauncher", "execute"]
    command += ["--details=none", "--reports-dir=target", *(f"--select-class={name}" for name in classes)]
    for name, file in classes.items():
        command.append(f"--exclude-methodname={name}#({_pattern(file, selection.skipped)})")
    for case in _run(command, project, project / "target/TEST-junit-jupiter.xml"):
        yield _outcome(classes[case.attrib["classname"].partition("$")[0]], case)


def _pattern(file: str, tests: Sequence[str]) -> str:
    return "|".join(re.escape(test.removeprefix(f"{file}::")) for test in tests if test.startswith(f"{file}::"))


def _java_libraries(folder: Path) -> str:
    """Copy JUnit's launcher to a folder. Return a class path with it and the libraries of today's tests."""
    goals = [f"{sdks.DEPENDENCY_PLUGIN}:{goal}" for goal in ("build-classpath", "copy")]
    options = [f"-Dartifact={_JUNIT}", f"-DoutputDirectory={folder}", f"-Dmdep.outputFile={folder / 'classpath'}"]
    subprocess.run([*sdks.MAVEN, *goals, *options], cwd=tree.JAVA, check=True)
    launcher = folder / f"{'-'.join(_JUNIT.split(':')[1:])}.jar"
    return os.pathsep.join([str(launcher), (folder / "classpath").read_text(encoding="utf-8")])


def _run(command: Sequence[str], folder: Path, report: Path) -> list[ET.Element]:
    """Run a test runner, and return the cases of its JUnit report that were not skipped."""
    report.unlink(missing_ok=True)
    done = subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, check=False)
    cases = [case for case in ET.parse(report).iter("testcase") if case.find("skipped") is None]
    # Each runner exits with 1 if a test failed. Any other status means that the run itself broke.
    if done.returncode != 1 or not any(map(_failure, cases)):
        done.check_returncode()
    return cases


def _outcome(file: str, case: ET.Element) -> Outcome:
    return Outcome(file, case.attrib["name"], _failure(case))


def _failure(case: ET.Element) -> str:
    return "\n".join((each.text or "").strip() or each.tag for each in case if each.tag in {"failure", "error"})


SUITES: Mapping[Sdk, Suite] = {
    "python": Suite("clients/python/tests", "test_*.py", _run_python),
    "javascript": Suite("clients/javascript/tests", "*.test.mjs", _run_javascript),
    "java": Suite(f"clients/java/{_JAVA_TESTS}/{_JAVA_PACKAGE.replace('.', '/')}", "*Test.java", _run_java),
}
