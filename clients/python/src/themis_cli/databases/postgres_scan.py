"""The pass over a PostgreSQL table before its copy: counts the rows, and looks for values that need special care."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Final

from themis_cli.databases.differences import Difference
from themis_cli.databases.postgres_types import ValueType
from themis_cli.databases.relational import quote

__all__ = ["MONTHS", "scan_statement"]

MONTHS: Final = "P-?[0-9]+[YM]"
"""Matches an interval that has months or years."""


def scan_statement(table: str, types: Mapping[str, ValueType]) -> tuple[str, list[tuple[str, Difference]]]:
    """Return a query for the count and an array of flags, and the column and the finding that each flag stands for."""
    tests = {(name, found): sql for name, type_ in types.items() for found, sql in _tests(quote(name), type_)}
    flags = ", ".join(f"bool_or({sql})" for sql in tests.values())
    return f"SELECT count(*) AS total, ARRAY[{flags}]::boolean[] AS found FROM {table}", list(tests)


def _tests(column: str, type_: ValueType) -> Iterator[tuple[Difference, str]]:
    if type_.name in ("date", "timestamp", "timestamptz"):
        is_far = f"({column} < '0001-01-01' OR {column} >= '10000-01-01')"
        yield Difference.FAR_YEARS, f"{is_far} AND isfinite({column})"
    if type_.has_intervals and type_.name != "interval":
        yield Difference.DURATION_TEXT, f"{column}::text ~ '{MONTHS}|infinity'"
    if type_.name == "interval":
        yield Difference.DURATION_TEXT, f"NOT isfinite({column})"
        yield Difference.MONTHS, f"{column}::text ~ '{MONTHS}'"
    # PostgreSQL sorts NaN above infinity.
    if type_.name == "numeric":
        yield Difference.NOT_FINITE, f"{column} <> 0 AND abs({column}) NOT BETWEEN 5e-324 AND 1.7976931348623157e308"
    elif type_.name in ("float4", "float8"):
        yield Difference.NOT_FINITE, f"abs({column}) >= 'Infinity'"
