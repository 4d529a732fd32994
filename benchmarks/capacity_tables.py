"""The `capacity` scenario at each size, and the timeline of `growth`."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from benchmarks import report
from benchmarks.records import CapacitySize, ScenarioRecord
from benchmarks.report import NOT_MEASURED
from benchmarks.scenarios import growth
from benchmarks.tables import UnknownFigureError

SIZES: Final = (CapacitySize(1, 2_000), CapacitySize(5, 400))
"""These have a column even without a record."""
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
_OTHER_FIGURES: Final = {
    "rebalance, fast, longest write": "longest write during the fast move",
    "longest wait": "longest wait of the client",
    "failed": "failed client requests",
    "peak memory of a node": "peak memory of a node",
}
_TIMELINE: Final = (
    *("step", "s", "MB", "MB/s", "CPU-s", "peak MiB of a node", "peak MB on disk"),
    *("failed", "p99 ms", "longest write ms", "longest read ms", "elections"),
)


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


def timeline(results: Mapping[str, ScenarioRecord]) -> str:
    """Return the steps of the `growth` scenario, without the columns that only the full report needs."""
    record = results.get("growth")
    if record is None or not record.grids:
        return "Not measured: run `./themis bench growth`."
    (grid,), size = record.grids, next(figure for figure in record.figures if figure.name == growth.SIZE)
    rows = [[row[grid.head.index(column)] for column in _TIMELINE] for row in grid.rows]
    origin = f"; {size.note}" if size.note else ""
    return report.paragraphs(
        report.table(_TIMELINE, rows), f"With {report.result(size)} of documents{origin}. {report.provenance([record])}"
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
