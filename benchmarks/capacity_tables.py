"""The `capacity` scenario at each size, and its extrapolation to a terabyte."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from benchmarks import report
from benchmarks.figures import number
from benchmarks.records import CapacitySize, ScenarioRecord
from benchmarks.report import NOT_MEASURED
from benchmarks.tables import UnknownFigureError

SIZES: Final = (CapacitySize(1, 2_000), CapacitySize(5, 400))
"""These have a column even without a record."""
_TERABYTE_MB: Final = 1_000_000
_STEPS: Final = {
    "load": "load through the SDK",
    "group, first": "group all documents",
    "group, again": "group them again",
    "restart after kill -9": "restart after `kill -9`",
    "rebalance, fast": "move a ninth, fast",
    "rebalance, gradual": "move a tenth, gradually",
    "backup": "back up",
    "remove a tenth": "remove a tenth",
    "drop": "drop, until the space is free",
    "restore": "restore",
    "replace a node": "replace a node",
}
_NOT_LINEAR: Final = ("group, again", "restart after kill -9")
"""These depend on the size of a cache and on the length of the log."""
_OTHER_FIGURES: Final = {
    "rebalance, fast, longest write": "longest write during the fast move",
    "failed": "failed client requests",
    "peak memory of a node": "peak memory of a node",
}
_DISK_STEP: Final = "group, first"
"""The first step after the compactions of the load."""


def measured(results: Mapping[str, ScenarioRecord]) -> str:
    """Return the result of each step at each size, with its baseline."""
    recorded = _by_size(results)
    sizes = sorted({*SIZES, *recorded})
    rows = [
        (label, *(_result(recorded[size], name) if size in recorded else NOT_MEASURED for size in sizes))
        for name, label in (_STEPS | _OTHER_FIGURES).items()
    ]
    rows.append(("measured with", *(report.basis(recorded[size]) if size in recorded else "" for size in sizes)))
    legend = "Baselines from the same machine are in parentheses, and missed targets in bold."
    return report.paragraphs(
        report.table(("step", *map(str, sizes)), rows), legend + report.failures(recorded.values())
    )


def extrapolated(results: Mapping[str, ScenarioRecord]) -> str:
    """Scale the largest run for each number of nodes to a terabyte."""
    recorded = {size: record for size, record in _by_size(results).items() if record.grids}
    largest = {size.nodes: size for size in sorted(recorded)}.values()
    if not largest:
        return "Not measured: an extrapolation needs a run of `./themis bench capacity`."

    def scaled(step: str, column: str) -> list[float | None]:
        cells = {size: _cell(recorded[size], step, column) for size in largest}
        return [
            float(cell.replace(",", "")) * _TERABYTE_MB / size.megabytes if cell else None
            for size, cell in cells.items()
        ]

    rows = [(label, *map(_duration, scaled(step, "s"))) for step, label in _STEPS.items() if step not in _NOT_LINEAR]
    rows.append(("disk space of all nodes", *map(_terabytes, scaled(_DISK_STEP, "MB on disk"))))
    rows.append(("measured with", *(report.basis(recorded[size]) for size in largest)))
    return report.paragraphs(
        report.table(("1 TB, extrapolated", *(f"from {size}" for size in largest)), rows),
        "**This is a linear extrapolation, not a measurement.** A terabyte needs more compaction and gains less "
        "from the page cache, so it may take longer.",
    )


def _by_size(results: Mapping[str, ScenarioRecord]) -> dict[CapacitySize, ScenarioRecord]:
    return {size: record for name, record in results.items() if (size := CapacitySize.parse(name))}


def _result(record: ScenarioRecord, name: str) -> str:
    figure = next((figure for figure in record.figures if figure.name.endswith(f": {name}")), None)
    if figure is None:
        _require_failure(record, name)
        return NOT_MEASURED
    text = f"**{report.result(figure)}**" if figure.verdict == "missed" else report.result(figure)
    if name not in _STEPS:
        return text
    if figure.unit != "s":
        text += f", {_cell(record, name, 's')} s"
    return f"{text} ({baseline})" if (baseline := _cell(record, name, "baseline")) else text


def _cell(record: ScenarioRecord, step: str, column: str) -> str:
    for grid in record.grids:
        for row in grid.rows:
            if row[0] == step and column in grid.head:
                return row[grid.head.index(column)]
    _require_failure(record, f"{step}: {column}")
    return ""


def _require_failure(record: ScenarioRecord, absent: str) -> None:
    if not (record.failure or record.only):
        raise UnknownFigureError(f"the record of {record.scenario} lacks {absent!r}; correct the name, or run it again")


def _duration(seconds: float | None) -> str:
    if seconds is None:
        return NOT_MEASURED
    return f"{_two_digits(seconds / 60)} min" if seconds < 3600 else f"{_two_digits(seconds / 3600)} h"


def _terabytes(megabytes: float | None) -> str:
    return NOT_MEASURED if megabytes is None else f"{_two_digits(megabytes / _TERABYTE_MB)} TB"


def _two_digits(value: float) -> str:
    return number(float(f"{value:.2g}"))
