"""Combines several runs of a scenario into one record."""

from __future__ import annotations

import re
import statistics
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from benchmarks.figures import Figure, Grid, Series
from benchmarks.records import ScenarioRecord

_FAULT_UNITS: Final = ("requests", "terms")
_FAULT_COLUMNS: Final = ("late", "failed", "seconds lost", "elections")
"""Counts of what must not happen. A median would hide them, so they come from the worst run."""
_NUMBER: Final = re.compile(r"\d[\d,]*(?:\.\d+)?")


def combined(runs: Sequence[ScenarioRecord]) -> ScenarioRecord:
    """Return the median of each figure and each cell; or the last run alone, if it is the only one or incomplete."""
    if len(runs) == 1 or not runs[-1].is_complete:
        return runs[-1]
    return replace(
        runs[-1],
        measured_at=runs[0].measured_at,
        machine=runs[0].machine,
        took_s=sum(run.took_s for run in runs),
        rounds=sum(run.rounds for run in runs),
        figures=tuple(map(_figure, zip(*[run.figures for run in runs], strict=True))),
    )


def _figure(same: Sequence[Figure]) -> Figure:
    values = tuple([figure.value for figure in same if figure.value is not None])
    value = max(values) if same[0].unit in _FAULT_UNITS else statistics.median_high(values)
    chosen, grids = same[values.index(value)], [figure.grid for figure in same if figure.grid]
    series = Series(f"{chosen.name}, by run", chosen.unit, values)
    return replace(chosen, series=(series, *chosen.series), grid=_grid(grids) if grids else None)


def _grid(same: Sequence[Grid]) -> Grid:
    head = same[0].head
    rows = [
        tuple([_cell(column, cells) for column, *cells in zip(head, *row_of_each, strict=True)])
        for row_of_each in zip(*[grid.rows for grid in same], strict=True)
    ]
    return Grid(head, tuple(rows))


def _cell(column: str, cells: Sequence[str]) -> str:
    ascending = sorted(cells, key=lambda cell: [float(text.replace(",", "")) for text in _NUMBER.findall(cell)])
    return ascending[-1 if column in _FAULT_COLUMNS else len(cells) // 2]
