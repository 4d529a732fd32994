"""Checks that each part has passed `./themis test --full` with the inputs that it has in this tree."""

from __future__ import annotations

from tools.release.results import Result
from tools.runner.record import Record
from tools.runner.suite import PARTS

_CHECK = "every test has passed with its current inputs"


def check(record: Record) -> Result:
    """Require a complete record, and show what it has skipped or repeated."""
    if missing := record.missing([part.name for part in PARTS]):
        return Result("all", _CHECK, "FAILED", (f"no pass of {', '.join(missing)}", "run ./themis test --full"))
    repeats = (f"passed only on a repeat: {name}" for name in record.repeats())
    skipped = (f"skipped in {part}: {entry.skipped}" for part, entry in record.passed_parts().items() if entry.skipped)
    return Result("all", _CHECK, "ok", (*repeats, *skipped))
