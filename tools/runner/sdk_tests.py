"""`python -m tools.runner.sdk_tests SUITE`: runs an SDK's own checks in sequence and counts the results.

The checks are package.json scripts and Maven goals. All run even if one fails. Results are collected as JUnit XML: the
reports that a check writes, or a single test case for a check that writes none.
"""

from __future__ import annotations

import argparse
import contextlib
import os
import shlex
import shutil
import signal
import subprocess
import sys
import time
import xml.etree.ElementTree as ET
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from tools import matrices, scratch_node, tree
from tools.cluster.state import ClusterError
from tools.progress import seconds
from tools.runner import sdk_suites
from tools.runner.sdk_suites import Check

_TIMEOUT_S = 2700
"""Ends a check that hangs. A busy machine takes several times as long as an idle one."""
_TEARDOWN_S = 30


@dataclass(frozen=True, slots=True)
class Outcome:
    """A check's result. `failure` is empty on success; `skipped` gives the reason if it did not run."""

    check: Check
    took_s: float = 0.0
    failure: str = ""
    skipped: str = ""
    reports: tuple[Path, ...] = field(default_factory=tuple)


def main(arguments: Sequence[str] | None = None) -> int:
    """Run a suite's checks. Return 1 if any failed."""
    parser = argparse.ArgumentParser(prog="python -m tools.runner.sdk_tests", description=__doc__)
    parser.add_argument("suite", choices=sorted(sdk_suites.SUITES))
    parser.add_argument("names", nargs="*", help="run only these checks")
    options = parser.parse_args(arguments)
    suite: str = options.suite
    checks = sdk_suites.SUITES[suite]()
    if unknown := sorted(set(options.names) - {check.name for check in checks}):
        parser.error(f"{suite} has no {', '.join(unknown)}; it has {', '.join(check.name for check in checks)}")
    if options.names:
        checks = [check for check in checks if check.name in options.names]
    elif matrices.is_sampled():
        checks = [check for check in checks if not check.is_full_only]
    try:
        outcomes = run(suite, checks)
    except (ClusterError, TimeoutError) as error:
        print(error, file=sys.stderr)
        return 1
    collect(suite, outcomes, tree.REPORTS)
    for outcome in outcomes:
        word = "skipped" if outcome.skipped else "FAILED" if outcome.failure else "ok"
        print(f"{suite}: {outcome.check.name:<24} {word:<8} {seconds(outcome.took_s):>12}  {outcome.skipped}".rstrip())
    return 1 if any(outcome.failure for outcome in outcomes) else 0


def run(suite: str, checks: Sequence[Check]) -> list[Outcome]:
    """Run the checks in order, sharing one node among those that need it; raises `ClusterError`."""
    with contextlib.ExitStack() as stack:
        endpoint = stack.enter_context(scratch_node.running(suite)) if any(c.needs_node for c in checks) else ""
        return [_make(check, endpoint) for check in checks]


def _make(check: Check, endpoint: str) -> Outcome:
    if check.absent:
        return Outcome(check, skipped=check.absent)
    print(f"$ {shlex.join(check.command)}    # in {check.folder.relative_to(tree.ROOT)}", flush=True)
    for folder, pattern in check.reports:
        folder.mkdir(parents=True, exist_ok=True)
        for stale in folder.glob(pattern):
            stale.unlink()
    environment: Mapping[str, str] = {
        **os.environ,
        **check.environment,
        **({"THEMIS_ENDPOINT": endpoint} if check.needs_node else {}),
    }
    begun = time.monotonic()
    try:
        status = _run(check, environment)
        failure = f"exit status {status}" if status else ""
    except (OSError, subprocess.TimeoutExpired) as error:
        failure = str(error)
    written = [path for folder, pattern in check.reports for path in sorted(folder.glob(pattern))]
    reports = tuple(path for path in written if _is_whole(path))
    failure = failure or "".join(f"{path.name} is an incomplete report" for path in written if path not in reports)
    if check.reports and not reports and not failure:
        failure = "it wrote no report, so it may have found no tests"
    return Outcome(check, time.monotonic() - begun, failure, reports=reports)


def _run(check: Check, environment: Mapping[str, str]) -> int:
    """Run a check's command. On timeout, kill it and its children, and raise TimeoutExpired."""
    with subprocess.Popen(
        check.command, cwd=check.folder, env=environment, stdin=subprocess.DEVNULL, start_new_session=True
    ) as process:
        try:
            return process.wait(_TIMEOUT_S)
        except BaseException:
            _stop_group(process)
            raise


def _stop_group(leader: subprocess.Popen[bytes]) -> None:
    """Interrupt a process group before killing it: nodes have their own sessions, so only its teardown stops them."""
    deadline_s = time.monotonic() + _TEARDOWN_S
    with contextlib.suppress(ProcessLookupError):  # the group has ended
        os.killpg(leader.pid, signal.SIGINT)
        while time.monotonic() < deadline_s:
            time.sleep(0.1)
            leader.poll()
            os.killpg(leader.pid, 0)
        os.killpg(leader.pid, signal.SIGKILL)


def _is_whole(report: Path) -> bool:
    """Whether a report parses. A killed check leaves a truncated one."""
    try:
        ET.parse(report)
    except ET.ParseError:
        return False
    return True


def collect(suite: str, outcomes: Sequence[Outcome], folder: Path) -> None:
    """Copy the reports of a suite's checks to where the table looks for them, and write one for the other checks."""
    folder.mkdir(parents=True, exist_ok=True)
    cases = ET.Element("testsuite", {"name": suite})
    for outcome in outcomes:
        bad = 0
        for number, report in enumerate(outcome.reports):
            shutil.copyfile(report, folder / f"{suite}-{outcome.check.name}-{number}.xml")
            bad += sum(1 for case in ET.parse(report).getroot().iter() if case.tag in {"failure", "error"})
        # A check that failed outside its tests is reported as a separate case.
        if not outcome.reports or (outcome.failure and not bad):
            case = ET.SubElement(cases, "testcase", {"name": outcome.check.name, "time": f"{outcome.took_s:.3f}"})
            if outcome.skipped:
                ET.SubElement(case, "skipped", {"message": outcome.skipped})
            elif outcome.failure:
                ET.SubElement(case, "failure", {"message": outcome.failure})
    if len(cases):
        ET.ElementTree(cases).write(folder / f"{suite}-checks.xml", encoding="unicode")


if __name__ == "__main__":
    sys.exit(main())
