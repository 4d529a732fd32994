"""A request, the results that are right, and how many documents it may read."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any, Final, NamedTuple

from robustness.model_based.oracle import Expectation, Rows
from themis import ThemisClient

TOP_TEN_READS: Final = 200


class Task(NamedTuple):
    """`reads_max` holds once the derived files are warm."""

    name: str
    run: Callable[[ThemisClient], Any]
    expected: Expectation
    reads_max: int | None = None


def query(name: str, text: str, expected: Expectation, reads_max: int | None = None, /, **params: Any) -> Task:
    """Return a task in AQL."""
    return Task(name, lambda db: db.query(text, params), expected, reads_max)


def unordered(rows: Iterable[Any]) -> Rows:
    """Expect some rows in any order."""
    return Rows([list(rows)])


def ordered(rows: Iterable[Any]) -> Rows:
    """Expect some rows in their order."""
    return Rows([[row] for row in rows])


def reads_of(rows: Any) -> int:
    """Return how many documents a query has read."""
    return int(rows.stats.documents_scanned + rows.stats.documents_looked_up)
