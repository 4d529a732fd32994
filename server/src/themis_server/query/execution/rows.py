"""Rows: from arrays, in order, in groups."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from operator import itemgetter
from types import NoneType
from typing import Any, Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.execution.numeric_strings import check_sorting
from themis_server.query.run import Run
from themis_server.query.values.order import sort_key

ONCE: Final = (None,)
"""What a query goes through that begins with no FOR."""
SPARE: Final = 64
"""A SORT lets go of what is behind its limit at three times the limit and so many rows more: they may be large."""

Row = tuple[Any, ...]
_ORDERED: Final = (int, float, str)
_NUMBERS: Final = frozenset({int, float})
_TEXTS: Final = frozenset({str})
_NULLS: Final = frozenset({NoneType})


def array(run: Run, value: Any, at: int) -> list[Any]:
    """Return the array that a FOR goes through.

    Raises:
        QueryError: the value is none; `at` is where it stands.
    """
    if value.__class__ is list:
        return value
    kind = "null" if value is None else type(value).__name__
    names = {"bool": "a bool", "int": "a number", "float": "a number", "str": "a string", "dict": "an object"}
    detail = f"FOR needs an array or a collection, this is {names.get(kind, kind)}"
    if value is None and run.warnings:  # a function that refuses its arguments gives null, and an error has no warnings
        detail += f"; the last warning was: {run.warnings[-1][1]}"
    raise QueryError(Number.ARRAY_EXPECTED, detail, at)


def in_order(run: Run, rows: list[Row], descending: tuple[bool, ...], limit: int | None = None) -> list[Row]:
    """Sort rows by their first columns, one for each direction; equal rows stay in the order in which they came."""
    for position in reversed(range(len(descending))):
        if str in (kinds := _sort(rows, position, reverse=descending[position])) and kinds & _NUMBERS:
            check_sorting(run, [row[position] for row in rows])
    return rows if limit is None else rows[:limit]


def last_of(rows: list[Row]) -> tuple[type | None, Any]:
    """Return the first column of the last row, with its type where Python has the order of AQL, else None."""
    value = rows[-1][0] if rows else None
    return (value.__class__ if value.__class__ in _ORDERED else None), value


def groups(table: Iterable[Any], columns: int) -> list[Any]:
    """Return groups in the order of their first columns."""
    rows = list(table)
    for position in reversed(range(columns)):
        _sort(rows, position)
    return rows


def _sort(rows: list[Any], position: int, *, reverse: bool = False) -> set[type]:
    """Sort by a column, by its very values where Python has the order of AQL; return the types in it."""
    kinds = {type(row[position]) for row in rows}
    if kinds <= _NUMBERS or kinds == _TEXTS:
        rows.sort(key=itemgetter(position), reverse=reverse)
    elif kinds <= _NUMBERS | _NULLS or kinds == _TEXTS | _NULLS:
        nulls = [row for row in rows if row[position] is None]
        others = [row for row in rows if row[position] is not None]
        others.sort(key=itemgetter(position), reverse=reverse)
        rows[:] = others + nulls if reverse else nulls + others
    else:
        rows.sort(key=lambda row: sort_key(row[position]), reverse=reverse)
    return kinds


class Once:
    """The rows of a subquery that are the same whenever they are asked for."""

    __slots__ = ("_make", "_rows")

    def __init__(self, make: Callable[[], Iterable[Any]]) -> None:
        self._make = make
        self._rows: list[Any] | None = None

    def __call__(self) -> list[Any]:
        """Return them."""
        if self._rows is None:
            self._rows = list(self._make())
        return self._rows
