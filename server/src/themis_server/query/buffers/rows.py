"""Row-level helpers: the input of FOR, sorting, and subquery caching."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from itertools import repeat
from operator import itemgetter
from types import NoneType
from typing import Any, Final

from themis_server.query.comparisons.numeric_strings import check_sorting
from themis_server.query.errors import Number, QueryError
from themis_server.query.run import Run
from themis_server.query.values.arrays import NUMBERS
from themis_server.query.values.order import sort_key
from themis_server.storage.time_keys import time_key

ONCE: Final = (None,)
"""The single input row of a query that does not begin with FOR."""
TOP_K_SLACK: Final = 64
"""A top-k sort trims its buffer at 3 * k plus this many rows. It is small because rows may be large."""

Row = tuple[Any, ...]
_ORDERED: Final = (int, float, str)
_STRINGS: Final = frozenset({str})
_NULLS: Final = frozenset({NoneType})


def require_array(run: Run, value: Any, at: int) -> list[Any]:
    """Return the array that a FOR iterates over.

    Raises:
        QueryError: the value is not an array; `at` is its source offset.
    """
    if value.__class__ is list:
        return value
    kind = "null" if value is None else value.__class__.__name__
    names = {"bool": "a bool", "int": "a number", "float": "a number", "str": "a string", "dict": "an object"}
    detail = f"FOR requires an array or a collection, got {names.get(kind, kind)}"
    if value is None and run.warnings:  # the null may come from a warning, which an error response omits
        detail += f"; the last warning was: {run.warnings[-1][1]}"
    raise QueryError(Number.ARRAY_EXPECTED, detail, at)


def drain(rows: list[Any]) -> Iterator[Any]:
    """Remove and yield the rows in order, so that each can be freed after its use."""
    rows.reverse()
    return map(list.pop, repeat(rows, len(rows)))


def sort_rows(run: Run, rows: list[Row], descending: tuple[bool, ...], limit: int | None = None) -> list[Row]:
    """Stably sort rows by their leading columns, one per entry of `descending`."""
    for position in mixed_columns(order_rows(rows, descending)):
        check_sorting(run, [row[position] for row in rows])
    return rows if limit is None else rows[:limit]


def order_rows(rows: list[Any], descending: tuple[bool, ...]) -> list[set[type]]:
    """Like `sort_rows`, in place and without warnings. Return the types in each column."""
    return [_sort(rows, at, reverse=descending[at]) for at in reversed(range(len(descending)))][::-1]


def mixed_columns(kinds: list[set[type]]) -> list[int]:
    """Return the positions of the columns that have both strings and numbers."""
    return [at for at, column in enumerate(kinds) if str in column and column & NUMBERS]


def last_key(rows: list[Row]) -> tuple[type | None, Any]:
    """Return the type and `time_key` of the last row's first column; no type unless Python orders it as AQL does."""
    value = rows[-1][0] if rows else None
    return (value.__class__ if value.__class__ in _ORDERED else None), time_key(value)


def _sort(rows: list[Any], position: int, *, reverse: bool = False) -> set[type]:
    """Sort by one column, without `sort_key` if it has only numbers or only strings. Return the column's types."""
    kinds = set(map(type, map(itemgetter(position), rows)))
    key: Callable[[Any], Any] = (lambda row: time_key(row[position])) if str in kinds else itemgetter(position)
    if kinds <= NUMBERS or kinds == _STRINGS:
        rows.sort(key=key, reverse=reverse)
    elif kinds <= NUMBERS | _NULLS or kinds == _STRINGS | _NULLS:
        nulls = [row for row in rows if row[position] is None]
        others = [row for row in rows if row[position] is not None]
        others.sort(key=key, reverse=reverse)
        rows[:] = others + nulls if reverse else nulls + others
    else:
        rows.sort(key=lambda row: sort_key(row[position]), reverse=reverse)
    return kinds


class CachedSubquery:
    """An uncorrelated subquery, evaluated on first use."""

    __slots__ = ("_make", "_rows")

    def __init__(self, make: Callable[[], Iterable[Any]]) -> None:
        self._make = make
        self._rows: list[Any] | None = None

    def __call__(self) -> list[Any]:
        """Return the rows."""
        if self._rows is None:
            self._rows = list(self._make())
        return self._rows
