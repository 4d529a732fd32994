"""Generates what a full scan is told about the steps that consume its rows."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from themis_server.query.codegen.bindings import DocumentBinding
from themis_server.query.codegen.loops import LoopWriter
from themis_server.query.execution.aggregation import COUNTS
from themis_server.query.planner.analysis import is_infallible
from themis_server.query.planner.steps import Collect, Compute, Filter, Result, Scan, Sort, Step
from themis_server.query.planner.used_indexes import is_full_scan

_UNORDERED_AGGREGATES: Final = frozenset({*COUNTS, "SUM", "AVERAGE", "AVG", "MIN", "MAX"})
"""Their results stay the same if a repeated value moves up to its first occurrence. Sums are exact."""


def emit_scan_options(block: LoopWriter, step: Scan, entity: DocumentBinding) -> str:
    """Return the arguments `reads_all` and `weighted` of `scan_collection`, and set the block's `row_weight`."""
    following = block.later_steps()
    if (
        not (entity.is_projected and is_full_scan(step) and any(map(_needs_all_rows, following)))
        or block.may_end_early()
    ):
        return ""
    if not accepts_weights(following):
        return ", reads_all=True"
    block.row_weight = block.write.name("n")
    return ", reads_all=True, weighted=True"


def _needs_all_rows(step: Step) -> bool:
    return isinstance(step, Collect | Sort) or (isinstance(step, Result) and step.distinct)


def accepts_weights(steps: Sequence[Step]) -> bool:
    """Whether the steps lead to a COLLECT or FACETS that can take equal rows as one, with their number."""
    for step in steps:
        match step:
            case Filter(value) | Compute(_, value) if is_infallible(value):
                pass
            case Collect(groups, totals, None) if all(total.aggregate in _UNORDERED_AGGREGATES for total in totals):
                values = [*[group.value for group in groups], *[total.value for total in totals]]
                return all(is_infallible(one) for one in values if one is not None)
            case Result(groupings=groupings):
                return bool(groupings)
            case _:
                break
    return False
