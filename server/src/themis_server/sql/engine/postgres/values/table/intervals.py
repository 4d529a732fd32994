"""Arithmetic on intervals."""

from __future__ import annotations

import math

from themis_server.sql.engine.postgres.values.errors import Refused
from themis_server.sql.engine.postgres.values.runtime import add_macros, helper
from themis_server.sql.engine.postgres.values.signatures import add_signatures, function
from themis_server.sql.engine.postgres.values.time_text import DAY, SECOND, checked_interval, split

add_macros("""
pg_times(i, n) = CASE WHEN n = trunc(n) AND abs(n * pg_clock(i)) < 9e15 AND abs(n) < 1e15
    THEN pg_interval(pg_months(i) * n, day(i) * n, pg_clock(i) * n)
    ELSE pg_from_parts(pg_multiplied(pg_parts(i), n)) END
""")

add_signatures("""
+ -(interval, interval) interval = {0} {f} {1}
-(interval) interval = - {0}
*(interval, float8) interval = pg_times({0}, {1})
*(float8, interval) interval = pg_times({1}, {0})
/(interval, float8) interval = pg_from_parts(pg_divided(pg_parts({0}), {1}))
isfinite(interval) bool = {0} = {0}

-- DuckDB's own.
to_seconds(float8) interval = to_seconds({0})
""")


@helper("BIGINT[]", "DOUBLE", "BIGINT[]")
def _multiplied(parts: list[int], factor: float) -> list[int]:
    return _spilled(*[one * factor for one in parts])


@helper("BIGINT[]", "DOUBLE", "BIGINT[]")
def _divided(parts: list[int], divisor: float) -> list[int]:
    if not divisor:
        raise Refused("division by zero", "22012")
    return _spilled(*[one / divisor for one in parts])


def _spilled(months: float, days: float, micros: float) -> list[int]:
    """Return an interval in which the fractions of a month and of a day have gone to the smaller units."""
    if not all(math.isfinite(one) for one in (months, days, micros)):
        raise Refused("interval out of range", "22008")
    more_days = round((months - int(months)) * 30 * SECOND) / SECOND
    seconds = round((days - int(days) + more_days - int(more_days)) * 86_400 * SECOND) / SECOND
    carried = int(seconds / 86_400)
    micros += (seconds - carried * 86_400) * SECOND
    return checked_interval(int(months), int(days) + carried + int(more_days), round(micros))


@function("justify_hours(interval) interval")
def _justify_hours(parts: list[int]) -> list[int]:
    return checked_interval(parts[0], *split(parts[1] * DAY + parts[2], DAY))


@function("justify_days(interval) interval")
def _justify_days(parts: list[int]) -> list[int]:
    return checked_interval(*split(parts[0] * 30 + parts[1], 30), parts[2])


@function("justify_interval(interval) interval")
def _justify_interval(parts: list[int]) -> list[int]:
    days, micros = split((parts[0] * 30 + parts[1]) * DAY + parts[2], DAY)
    return checked_interval(*split(days, 30), micros)
