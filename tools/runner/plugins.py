"""The pytest plugins that select, sample, distribute, record and resume a run, and end a test that hangs."""

from __future__ import annotations

import faulthandler
import json
import os
import sys
from collections.abc import Collection, Generator, Mapping
from pathlib import Path
from typing import Any, Final

import pytest
from xdist.scheduler import LoadFileScheduling  # type: ignore[import-untyped]

from tools import matrices, tree
from tools.runner import changes, costs, layout
from tools.runner.record import Entry, Outcome, Record
from tools.runner.sampling import Candidate, Frequency, Sampling

_CLUSTER_TESTS: Final = "server/tests/cluster/"
_WATCHDOG_FACTOR: Final = 2
_ALLOWANCE_S: Final = 120.0
_CLUSTER_ALLOWANCE_S: Final = 600.0
# The estimates for a file that has no recorded cost.
_CLUSTER_TEST_S: Final = 20.0
_SLOW_TEST_S: Final = 5.0
_OTHER_TEST_S: Final = 0.5


class Watchdog:
    """Prints all stacks and exits if a test outlives its timeout: inline queries take pytest-timeout's SIGALRM."""

    def __init__(self) -> None:
        self._stderr = os.dup(sys.stderr.fileno())  # before it is captured

    @pytest.hookimpl(optionalhook=True)
    def pytest_timeout_set_timer(self, settings: Any) -> None:
        """Start with the test's timer."""
        faulthandler.dump_traceback_later(_WATCHDOG_FACTOR * settings.timeout, exit=True, file=self._stderr)

    @pytest.hookimpl(optionalhook=True)
    def pytest_timeout_cancel_timer(self) -> None:
        """Stop with the test's timer."""
        faulthandler.cancel_dump_traceback_later()


class PartSelector:
    """Collects the tests of one part, and imports no other test files."""

    def __init__(self, config: pytest.Config, part: str) -> None:
        root = config.rootpath
        files = layout.files_of(part, root)
        self._is_quick = part == layout.QUICK
        self._mixed: set[str] = set()
        if self._is_quick or (part == "unit" and layout.SKIP_QUICK_VARIABLE in os.environ):
            whole, self._mixed = layout.quick_unit_files(root)
            files = files | whole | self._mixed if self._is_quick else files - whole
        self._paths = {root / path for file in files for path in (Path(file), *Path(file).parents)}
        config.args = [str(root / folder) for folder in layout.FOLDERS if root / folder in self._paths]

    def pytest_ignore_collect(self, collection_path: Path) -> bool | None:
        """Leave out the files and folders of other parts."""
        return None if collection_path in self._paths else True  # False would override --ignore

    def pytest_collection_modifyitems(self, config: pytest.Config, items: list[pytest.Item]) -> None:
        """Split the files that two tiers share."""
        shared = (item for item in items if _file(item.nodeid) in self._mixed)
        _deselect(config, items, {item for item in shared if _is_unmarked(item) != self._is_quick})


def _is_unmarked(test: pytest.Item) -> bool:
    return not any(marker.name in layout.LATER_MARKERS for marker in test.iter_markers())


class Sampler:
    """Reduces the tests to those that `sampling` chooses."""

    def __init__(self) -> None:
        self._incomplete_files: list[str] = []

    def pytest_collection_modifyitems(self, config: pytest.Config, items: list[pytest.Item]) -> None:
        """Reduce the tests to the sample."""
        root, part, one_of = config.rootpath, config.option.part, matrices.one_of()
        recorded = costs.load(root)
        changed = changes.changed_files(root)
        pages = [file for file in changed if file.endswith(".md")]
        tests = {item: _candidate(item, recorded, pages) for item in items if not item.get_closest_marker("full")}
        sampled_files = {test.file for test in tests.values() if test.frequency is not Frequency.ALWAYS}
        sampling = Sampling(
            matrices.ROTATION,
            slow_one_of=2 * one_of if part == "cluster" else one_of,
            medium_one_of=one_of // 2 if part == "unit" else 1,
            allowance_s=_CLUSTER_ALLOWANCE_S if part == "cluster" else _ALLOWANCE_S,
        )
        sample = sampling.choose(list(tests.values()), changed, changes.affected_files(root, changed, sampled_files))
        _deselect(config, items, {item for item in items if tests.get(item) not in sample.tests})
        self._incomplete_files = sample.incomplete_files
        getattr(config, "workeroutput", {})["incomplete_files"] = sample.incomplete_files

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node: Any) -> None:
        """Take over what a worker has found, because the controller collects nothing."""
        self._incomplete_files = getattr(node, "workeroutput", {}).get("incomplete_files", self._incomplete_files)

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        """Name the slow tests of changed code that the sample had no time for."""
        if self._incomplete_files:
            files = " ".join(self._incomplete_files)
            terminalreporter.write_line(f"The change has more slow tests than a sample can hold: pytest {files}")


def _candidate(test: pytest.Item, recorded: Mapping[str, float], changed_pages: Collection[str]) -> Candidate:
    markers = {marker.name for marker in test.iter_markers()}
    if "core" in markers or any(page in test.nodeid for page in changed_pages):  # its examples are parameters
        frequency = Frequency.ALWAYS
    elif "slow" in markers or test.config.getoption("--all-slow"):
        frequency = Frequency.SLOW
    else:
        frequency = Frequency.MEDIUM if "medium" in markers else Frequency.ALWAYS
    is_on_cluster = test.config.option.part in ("cluster", "failover")
    estimate_s = _CLUSTER_TEST_S if is_on_cluster else _SLOW_TEST_S if "slow" in markers else _OTHER_TEST_S
    return Candidate(test.nodeid, frequency, recorded.get(_file(test.nodeid), estimate_s))


class Recorder:
    """Appends each result to a record, and leaves out the tests that have passed according to it."""

    def __init__(self, config: pytest.Config, variable: str) -> None:
        path, self._revision, carry_over, self._part, started_at = json.loads(variable)
        self._record = Record(Path(path), lambda _: self._revision, carry_over)
        # As of the part's start, because all workers must collect the same tests, also one that replaces another.
        self._passed = self._record.passed_tests(self._part, config.rootpath, started_at)
        self._digests: dict[str, str] = {}
        self._phases: list[pytest.TestReport] = []

    def pytest_collection_modifyitems(self, config: pytest.Config, items: list[pytest.Item]) -> None:
        """Leave out what has passed."""
        self._digests = {file: tree.digest(config.rootpath / file) for file in {_file(item.nodeid) for item in items}}
        _deselect(config, items, {item for item in items if item.nodeid in self._passed})

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtest_makereport(self, item: pytest.Item) -> Generator[None, pytest.TestReport, pytest.TestReport]:
        """Record a test after its teardown, which checks the logs of its nodes."""
        report = yield
        self._phases.append(report)
        if report.when == "teardown":
            phases, self._phases = self._phases, []
            outcomes = {phase.outcome for phase in phases}
            outcome: Outcome = "failed" if "failed" in outcomes else "skipped" if "skipped" in outcomes else "passed"
            took_s, digest = round(sum(phase.duration for phase in phases), 3), self._digests[_file(item.nodeid)]
            traceback = "\n".join(phase.longreprtext for phase in phases if phase.failed)
            entry = Entry(self._revision, self._part, outcome, took_s, item.nodeid, digest, traceback=traceback)
            self._record.append(entry)
        return report

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        """Succeed if a resumed run has nothing left to do."""
        if self._passed and session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
            session.exitstatus = pytest.ExitCode.OK


class FileScheduler(LoadFileScheduling):  # type: ignore[misc]  # xdist has no type information
    """Gives each file to one worker, and also each package of cluster tests, whose files share a cluster."""

    def _split_scope(self, nodeid: str) -> str:
        folder = _file(nodeid).rpartition("/")[0]
        return folder if folder.startswith(_CLUSTER_TESTS) else _file(nodeid)


def _file(test: str) -> str:
    return test.partition("::")[0]


def _deselect(config: pytest.Config, items: list[pytest.Item], unwanted: Collection[pytest.Item]) -> None:
    config.hook.pytest_deselected(items=list(unwanted))
    items[:] = [item for item in items if item not in unwanted]
