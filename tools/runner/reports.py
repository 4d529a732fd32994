"""Summarizes the JUnit reports of a test suite part: pass counts and the reasons for other outcomes."""

from __future__ import annotations

import heapq
import re
import xml.etree.ElementTree as ET
from collections.abc import Iterable, Iterator
from pathlib import Path

_PYTEST_NAME = re.compile(r"([\w.-]*\btest_\w+)((?:\.\w+)*)(::.*)")
_FAILURES_SHOWN = 10
_LINES_SHOWN = 12
_LINE_SHOWN = 300


def count(reports: Iterable[Path]) -> tuple[int, int, int]:
    """Add up reports.

    Returns:
        How many tests passed, failed (or ended in an error) and were skipped.
    """
    counted = [_count(ET.parse(report).getroot()) for report in reports]
    passed, failed, skipped = (sum(counts) for counts in zip(*counted, strict=True)) if counted else (0, 0, 0)
    return passed, failed, skipped


def failures(reports: Iterable[Path]) -> list[str]:
    """List the failed tests, up to a limit, with the first lines of each failure."""
    found = [failure for report in reports for failure in _failures(ET.parse(report).getroot())]
    left_out = len(found) - _FAILURES_SHOWN
    return [*found[:_FAILURES_SHOWN], *([f"and {left_out} more"] if left_out > 0 else [])]


def failed_names(reports: Iterable[Path]) -> list[str]:
    """Name all failed tests. Those of pytest get their node IDs."""
    roots = (ET.parse(report).getroot() for report in reports)
    return [_node_id(failure.partition("\n")[0]) for root in roots for failure in _failures(root)]


def _node_id(name: str) -> str:
    match = _PYTEST_NAME.fullmatch(name)
    return f"{match[1].replace('.', '/')}.py{match[2].replace('.', '::')}{match[3]}" if match else name


def slowest(reports: Iterable[Path], count: int) -> list[tuple[float, str]]:
    """Return the seconds and the names of the tests that took longest."""
    cases = (case for report in reports for case in ET.parse(report).getroot().iter("testcase"))
    return heapq.nlargest(count, ((float(case.get("time", 0)), _name(case)) for case in cases if case.get("time")))


def durations(reports: Iterable[Path]) -> Iterator[tuple[str, float]]:
    """Yield the node ID and the seconds of each pytest test that was not skipped."""
    for case in (case for report in reports for case in ET.parse(report).getroot().iter("testcase")):
        if case.find("skipped") is None:
            yield _node_id(_name(case)), float(case.get("time", 0))


def _name(case: ET.Element) -> str:
    return "::".join(filter(None, (case.get("classname"), case.get("name"))))


def _failures(root: ET.Element) -> Iterator[str]:
    for case in root.iter("testcase"):
        reason = next((found for found in map(case.find, ("failure", "error")) if found is not None), None)
        if reason is not None:
            said = (reason.get("message") or reason.text or "").strip().splitlines()[:_LINES_SHOWN]
            yield "\n  ".join([_name(case), *(line[:_LINE_SHOWN] for line in said)])


def _count(root: ET.Element) -> tuple[int, int, int]:
    """Count the test cases of a report at any nesting depth.

    A suite's attributes are used only if it lists no cases, because tools disagree on whether outer totals include
    nested suites.
    """
    cases = list(root.iter("testcase"))
    failed = sum(case.find("failure") is not None or case.find("error") is not None for case in cases)
    skipped = sum(case.find("skipped") is not None for case in cases)
    passed = len(cases) - failed - skipped
    for suite in root.iter("testsuite"):
        if suite.find(".//testcase") is None and suite.find("testsuite") is None:
            total, *bad, left_out = (int(suite.get(key) or 0) for key in ("tests", "failures", "errors", "skipped"))
            failed += sum(bad)
            skipped += left_out
            passed += total - sum(bad) - left_out
    return passed, failed, skipped
