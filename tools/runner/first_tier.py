"""Sets pytest up for the first tier, and limits that tier's CPU time."""

from __future__ import annotations

import os
import statistics
import sys
import time
from collections import defaultdict
from collections.abc import Generator
from pathlib import Path
from typing import Final

import pytest

from tools import matrices
from tools.calibration import calibration_s
from tools.runner import layout

BUDGET_S: Final = 240.0
"""CPU time of the unit tests. Smoke tests do not count: their nodes use more CPU the longer a busy host delays them."""
_WORKERS_MAX: Final = 4
"""Each worker imports all test files."""
_CALIBRATION_STEPS: Final = 100_000
_REFERENCE_S: Final = 0.016
"""The budget grows in proportion on a host whose calibration loop needs more CPU time than this."""
_FILES_SHOWN: Final = 10


def configure(config: pytest.Config) -> None:
    """Give a plain `pytest` the variables of `./themis test`, and a worker for each core unless told otherwise."""
    for name in [name for name in os.environ if name.startswith("THEMIS_") or name == "PYTHONDONTWRITEBYTECODE"]:
        del os.environ[name]
    os.environ["PATH"] = os.pathsep.join([str(Path(sys.executable).parent), *os.get_exec_path()])
    os.environ.setdefault(matrices.VARIABLE, str(matrices.ONE_OF))
    os.environ.setdefault(matrices.ROTATION_VARIABLE, str(matrices.ROTATION))
    if config.getoption("numprocesses", 0) is None and config.option.capture != "no":
        config.option.numprocesses = "auto"
        config.option.maxprocesses = config.option.maxprocesses or _WORKERS_MAX
    if config.getoption("numprocesses", 0) and config.option.dist == "no":
        config.option.dist = "loadfile"
        config.option.loadscopereorder = False  # it would start the smoke tests last


class CpuBudget:
    """Fails a run whose unit tests exceed `BUDGET_S`. Waiting for a core does not count."""

    def __init__(self) -> None:
        self._by_file: defaultdict[str, float] = defaultdict(float)
        self._calibrations_s: list[float] = []
        self._begun_s = 0.0

    def pytest_runtest_logstart(self) -> None:
        """Start measuring a test."""
        self._begun_s = _cpu_s()

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self) -> Generator[None, pytest.TestReport, pytest.TestReport]:
        """Attach the CPU time to a test's last report, which a worker sends to the controller."""
        report = yield
        if report.when == "teardown" and not report.nodeid.startswith(layout.SMOKE):
            vars(report)["cpu_s"] = _cpu_s() - self._begun_s
        return report

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Add a test's time. Calibrate once for each file, since a host's speed varies."""
        if hasattr(report, "cpu_s") and "PYTEST_XDIST_WORKER" not in os.environ:
            if report.fspath not in self._by_file:
                self._calibrations_s.append(calibration_s(_CALIBRATION_STEPS))
            self._by_file[report.fspath] += report.cpu_s

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        """Fail a run that is over its budget."""
        if session.exitstatus == pytest.ExitCode.OK and self._used_s > self._allowed_s:
            session.exitstatus = pytest.ExitCode.TESTS_FAILED

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        """Show the total and, if it is too high, the costliest files."""
        show = terminalreporter.write_line
        if self._by_file:
            show(f"The first tier's unit tests used {self._used_s:.0f} s of CPU; the limit is {self._allowed_s:.0f} s.")
        if self._used_s > self._allowed_s:
            show("FAILED: the first tier is over its budget. Mark costly tests `medium`, starting in:", red=True)
            for file, cpu_s in sorted(self._by_file.items(), key=lambda entry: -entry[1])[:_FILES_SHOWN]:
                show(f"{cpu_s:8.1f} s  {file}")

    @property
    def _used_s(self) -> float:
        return sum(self._by_file.values())

    @property
    def _allowed_s(self) -> float:
        return BUDGET_S * max(1.0, statistics.fmean(self._calibrations_s or [0.0]) / _REFERENCE_S)


def _cpu_s() -> float:
    times = os.times()
    return time.process_time() + times.children_user + times.children_system
