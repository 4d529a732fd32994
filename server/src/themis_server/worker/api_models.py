"""Converts the statistics, warnings and plan of a query to the models of the HTTP API."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

import msgspec
from msgspec.structs import asdict, replace

from themis_server._generated import models
from themis_server.query.engine import Explanation, QueryExecution
from themis_server.query.explain import ExplainedStep
from themis_server.query.row_shape import RowShape

_DECIMALS: Final = 6


def query_extra(execution: QueryExecution, execution_s: float, memory_bytes_max: int) -> models.QueryExtra:
    """Return the `extra` member of a response, for the execution so far."""
    stats, spill = execution.stats, execution.run.spill
    if execution.run.wrap_store is not None:  # the work that a query takes depends on hidden data
        stats, spill = replace(stats, documents_scanned=0, documents_looked_up=0), None
        memory_bytes_max = 0
    return models.QueryExtra(
        warnings=_warnings(execution.run.warnings),
        stats=models.QueryStats(
            writes_executed=stats.writes_executed,
            writes_cascaded=stats.writes_cascaded or None,
            writes_ignored=stats.writes_ignored,
            documents_scanned=stats.documents_scanned,
            documents_looked_up=stats.documents_looked_up,
            full_count=stats.full_count,
            writes_in_parts=stats.writes_in_parts or None,
            spilled_bytes=None if spill is None else spill.written_bytes + spill.fragment_bytes or None,
            execution_time_s=round(execution_s, _DECIMALS),
            memory_bytes_max=memory_bytes_max,
        ),
        plan=None if execution.explain is None else query_plan(execution.explain()),
    )


def query_plan(explanation: Explanation) -> models.QueryPlan:
    """Return the API model of an explained plan."""
    used = {name: "write" for name in explanation.written} | {
        name: "read" for name in explanation.read if name not in explanation.written
    }
    return models.QueryPlan(
        text=explanation.text,
        steps=[_step(step) for step in explanation.steps],
        rules=explanation.rules,
        collections=[models.QueryCollection(name=name, access=used[name]) for name in sorted(used)],  # type: ignore[arg-type]
        warnings=_warnings(explanation.warnings),
        routing=None if explanation.routing is None else models.QueryRouting(**asdict(explanation.routing)),
        suggested_indexes=[
            models.IndexSuggestion(collection=one.collection, fields=list(one.fields))
            for one in explanation.suggested_indexes
        ]
        or None,
        suggested_routing=msgspec.convert(
            explanation.suggested_routing, models.RoutingSuggestion | None, from_attributes=True
        ),
        row_shape=None if explanation.row_shape is None else _row_shape(explanation.row_shape),
    )


def _row_shape(shape: RowShape) -> models.QueryRowShape:
    return models.QueryRowShape(
        attributes=[*shape.attributes], collections=[*shape.collections], omitted=[*shape.omitted]
    )


def _step(step: ExplainedStep) -> models.QueryStep:
    return models.QueryStep(
        id=step.id,
        depth=step.depth,
        operation=step.operation,
        text=step.text,
        note=step.note,
        rows_estimated=step.rows_estimated,
        rows=step.rows,
        time_s=None if step.time_s is None else round(step.time_s, _DECIMALS),
        full_scan=step.full_scan or None,
        unused_indexes=[models.UnusedIndex(index=one.index, reason=one.reason) for one in step.unused_indexes] or None,
        runtime_changes=step.runtime_changes or None,
    )


def _warnings(warnings: Iterable[tuple[int, str]]) -> list[models.QueryWarning]:
    return [models.QueryWarning(code=int(number), message=detail) for number, detail in warnings]
