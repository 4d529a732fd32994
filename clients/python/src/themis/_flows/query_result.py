"""Query results: rows with their warnings and statistics, and execution plans."""

from __future__ import annotations

import inspect
import warnings
from collections.abc import Iterable, Sequence
from typing import Final, Generic

from themis._base.document_type import RowT
from themis._generated.models import QueryExtra, QueryPlan, QueryStats, SqlColumn
from themis.errors import EncodingError

__all__ = ["Plan", "QueryWarning", "Rows"]

_INTERNAL: Final = ("themis", "asyncio", "concurrent")


class QueryWarning(UserWarning):
    """A query could not compute a value and used null instead.

    Each is listed in the result's `warnings` and issued as a Python warning at the calling line: shown once by default,
    an error under `warnings.simplefilter("error", QueryWarning)`, silent under `"ignore"`.

    Attributes:
        code: The AQL error number.
        message: The description.
    """

    def __init__(self, code: int, message: str) -> None:
        super().__init__(code, message)
        self.code = code
        self.message = message

    def __str__(self) -> str:
        return f"{self.message} (AQL {self.code})"


class Rows(list[RowT], Generic[RowT]):
    """All rows of a query: a list that also carries warnings and statistics.

    Attributes:
        warnings: The query's warnings, in order.
        stats: Execution statistics. `stats.full_count`, if requested, is the row count without the last LIMIT.
        plan: The plan with per-step measurements, if profiling was requested.
        columns: For SQL, the name and type of each column.
    """

    def __init__(self, rows: Iterable[RowT], extra: QueryExtra, columns: Sequence[SqlColumn] = ()) -> None:
        super().__init__(rows)
        self.columns = columns
        self.warnings = warnings_of(extra)
        self.stats: QueryStats = extra.stats
        self.plan = None if extra.plan is None else Plan.of(extra.plan)


class Plan(QueryPlan, frozen=True, kw_only=True):
    """A query's execution plan. Its string form is human-readable; its attributes are for programs."""

    @classmethod
    def of(cls, plan: QueryPlan) -> Plan:
        """Wrap a decoded plan."""
        return cls(**{name: getattr(plan, name) for name in plan.__struct_fields__})

    def __str__(self) -> str:
        return self.text.removesuffix("\n")

    def __repr__(self) -> str:
        return str(self)


def note_write(error: EncodingError, stats: QueryStats | None) -> None:
    """If the statement whose result does not fit has written, let the error say so."""
    if stats is not None and stats.write_id is not None:
        error.applied, error.write_id = True, stats.write_id


def warnings_of(extra: QueryExtra) -> list[QueryWarning]:
    """Return the warnings of a response."""
    return [QueryWarning(warning.code, warning.message) for warning in extra.warnings]


def emit_warnings(found: Sequence[QueryWarning]) -> None:
    """Issue Python warnings, at the line of the program that called the SDK."""
    if not found:
        return
    frame, level = inspect.currentframe(), 1
    while frame is not None and frame.f_globals.get("__name__", "").partition(".")[0] in _INTERNAL:
        frame, level = frame.f_back, level + 1
    for warning in found:
        warnings.warn(warning, stacklevel=level)
