"""Dates, times and intervals."""

from __future__ import annotations

import re
from collections.abc import Container
from typing import Final

from themis_server.sql.engine import decimals
from themis_server.sql.engine.postgres.values import time_text
from themis_server.sql.engine.postgres.values.casts import coerce
from themis_server.sql.engine.postgres.values.errors import Refused, excerpt, require
from themis_server.sql.engine.postgres.values.runtime import add_macros, fill
from themis_server.sql.engine.postgres.values.signatures import Call, add_signatures, form
from themis_server.sql.engine.postgres.values.table.numbers import from_exact
from themis_server.sql.engine.postgres.values.time_text import (
    DAY,
    MICROSECONDS_IN,
    MONTHS_IN,
    SECOND,
    UNITS,
    ZONE,
    ZONE_REMEDY,
)
from themis_server.sql.engine.postgres.values.types import FLOAT8, Expr, Type, constant, quote, typed

add_macros(f"""
pg_finite_time(t) = CASE WHEN NOT isfinite(t)
    THEN error('[0A000] an infinite time is not supported here: filter it out')
    ELSE t END
pg_length(i) = year(i)::HUGEINT * {DAY * 1461 // 4} + (month(i) * 30 + day(i))::HUGEINT * {DAY} + pg_clock(i)
pg_span(us) = pg_interval(0, us // {DAY}, us % {DAY})
-- Months and days count on the calendar of the zone, and each step can land in a change of its clocks.
pg_by_calendar(t, i) = CASE WHEN i = INTERVAL 0 DAY THEN t ELSE (t::TIMESTAMP + i)::TIMESTAMPTZ END
pg_later(t, i) = invoke(lambda u: pg_by_calendar(u, to_days(day(i)::INTEGER)),
    pg_by_calendar(t, to_months(pg_months(i)::INTEGER))) + to_microseconds(pg_clock(i))
pg_stride(i) = CASE WHEN pg_months(i) <> 0 THEN error('[0A000] a stride of months is not supported: use date_trunc')
    WHEN day(i) * {DAY} + pg_clock(i) <= 0 THEN error('[22008] stride must be greater than zero')
    ELSE day(i) * {DAY} + pg_clock(i) END
pg_bin(stride, t, origin) = t - to_microseconds(((epoch_us(t) - epoch_us(origin)) % stride + stride) % stride)
pg_year(y) = CASE WHEN y = 0 THEN error('[22008] there is no year 0') WHEN y < 0 THEN y + 1 ELSE y END
pg_era_year(y) = CASE WHEN y > 0 THEN y ELSE y - 1 END
pg_ordinal(y, size) = CASE WHEN y > 0 THEN (y + size - 1) // size ELSE -((size - y) // size) END
pg_clock_of(h, m, s) = CASE WHEN s + h + m IS NULL THEN NULL WHEN h NOT BETWEEN 0 AND 24 OR m NOT BETWEEN 0 AND 59
    OR s NOT BETWEEN 0 AND 60 OR h * 3600 + m * 60 + s > 86400 THEN error('[22008] time field value out of range')
    ELSE (h::BIGINT * 60 + m) * 60000000 + (s * 1000000)::BIGINT END
pg_moment(y, mon, d, h, m, s) = CASE WHEN s + y + mon + d + h + m IS NOT NULL
    THEN make_date(pg_year(y), mon, d) + to_microseconds(pg_clock_of(h, m, s)) END
pg_date(d) = CASE WHEN isfinite(d) AND d NOT BETWEEN DATE '4714-11-24 (BC)' AND DATE '5874897-12-31'
    THEN error('[22008] date out of range') ELSE d END
pg_zone(name) = CASE WHEN NOT regexp_full_match(name, '{ZONE}')
    THEN error('[0A000] the time zone "' || name || '" is not supported: {ZONE_REMEDY}')
    WHEN NOT contains(name, '/') THEN 'UTC' ELSE name END
pg_fixed_zone(i) = CASE WHEN pg_months(i) <> 0 OR day(i) <> 0
    THEN error('[22023] an interval as a time zone must not include months or days')
    ELSE to_microseconds(pg_clock(i) // {SECOND} * {SECOND}) END
pg_overlaps(s1, e1, s2, e2) = CASE WHEN s1 > s2 THEN s1 < e2 OR (s1 >= e2 AND e1 < e2) WHEN s2 > s1
    THEN s2 < e1 OR (s2 >= e1 AND e2 < e1) WHEN s1 = s2 AND e1 IS NOT NULL AND e2 IS NOT NULL THEN true END
pg_end(a, b) = CASE WHEN a > b THEN a WHEN a <= b THEN b END
""")

add_signatures("""
-(date, date) int4 = pg_finite_time({0}) - pg_finite_time({1})
+(date, time) timestamp = {0} + {1}
+(time, date) timestamp = {1} + {0}
+ -(date, interval) timestamp = {0}::TIMESTAMP {f} {1}
+(interval, date) timestamp = {1}::TIMESTAMP + {0}
+ -(timestamp, interval) timestamp = {0} {f} {1}
+(interval, timestamp) timestamp = {1} + {0}
-(M, M) interval = pg_span(epoch_us(pg_finite_time({0})) - epoch_us(pg_finite_time({1})))
+ -(time, interval) time = TIME '00:00' + to_microseconds(epoch_us({0}) {f} pg_clock({1}))
+(interval, time) time = TIME '00:00' + to_microseconds(epoch_us({1}) + pg_clock({0}))
-(time, time) interval = to_microseconds(epoch_us({0}) - epoch_us({1}))

now transaction_timestamp statement_timestamp() timestamptz = now()
isfinite(date) bool = isfinite({0})
isfinite(M) bool = isfinite({0})
age(timestamp, timestamp) interval = age(pg_finite_time({0}), pg_finite_time({1}))
age(timestamptz, timestamptz) interval = age(pg_finite_time({0})::TIMESTAMP, pg_finite_time({1})::TIMESTAMP)
age(M) interval = age(now()::TIMESTAMP::DATE::TIMESTAMP, pg_finite_time({0})::TIMESTAMP)
to_timestamp(float8) timestamptz = CASE WHEN isinf({0}) THEN {0}::VARCHAR::TIMESTAMPTZ
    WHEN {0} NOT BETWEEN -210866803200 AND 9e12 THEN error('[22008] timestamp out of range: ' || {0})
    ELSE make_timestamptz((({0} - 946684800) * 1000000)::BIGINT + 946684800000000) END
make_date(int4, int4, int4) date = CASE WHEN {1} IS NOT NULL AND {2} IS NOT NULL
    THEN make_date(pg_year({0}), {1}, {2}) END
make_time(int4, int4, float8) time = CASE pg_clock_of({0}, {1}, {2}) WHEN 86400000000 THEN TIME '24:00'
    ELSE TIME '00:00' + to_microseconds(pg_clock_of({0}, {1}, {2})) END
make_timestamp(int4, int4, int4, int4, int4, float8) timestamp =
    pg_moment({0}, {1}, {2}, {3}, {4}, {5})
make_timestamptz(int4, int4, int4, int4, int4, float8) timestamptz =
    pg_moment({0}, {1}, {2}, {3}, {4}, {5})
make_timestamptz(int4, int4, int4, int4, int4, float8, text) timestamptz =
    CASE WHEN {6} IS NOT NULL THEN timezone(pg_zone({6}), pg_moment({0}, {1}, {2}, {3}, {4}, {5})) END
make_interval(int4, int4, int4, int4, int4, int4, float8) interval = pg_interval({0}::BIGINT * 12 + {1},
    {2}::BIGINT * 7 + {3}, ({4}::BIGINT * 60 + {5}) * 60000000 + ({6} * 1000000)::BIGINT)
overlaps(M, M, M, M) bool = pg_overlaps(least({0}, {1}), pg_end({0}, {1}), least({2}, {3}), pg_end({2}, {3}))
overlaps(time, time, time, time) bool =
    pg_overlaps(least({0}, {1}), pg_end({0}, {1}), least({2}, {3}), pg_end({2}, {3}))
overlaps(timestamp, interval, timestamp, interval) bool = pg_overlaps(
    least({0}, {0} + {1}), pg_end({0}, {0} + {1}), least({2}, {2} + {3}), pg_end({2}, {2} + {3}))
overlaps(timestamptz, interval, timestamptz, interval) bool = invoke(lambda e1, e2: pg_overlaps(
    least({0}, e1), pg_end({0}, e1), least({2}, e2), pg_end({2}, e2)), pg_later({0}, {1}), pg_later({2}, {3}))
timezone(interval, timestamptz) timestamp = CASE WHEN isfinite({1}) OR {0} IS NULL
    THEN timezone('UTC', {1}) + pg_fixed_zone({0})
    ELSE {1}::TIMESTAMP END
timezone(interval, timestamp) timestamptz = CASE WHEN isfinite({1}) OR {0} IS NULL
    THEN timezone('UTC', {1} - pg_fixed_zone({0}))
    ELSE {1}::TIMESTAMPTZ END
generate_series(M, M, interval) setof M = CASE WHEN {0} <= {1} IS NOT NULL
    THEN generate_series(pg_finite_time({0}), pg_finite_time({1}), pg_step({2}, INTERVAL 0 DAY)) END

-- DuckDB's own.
strftime(M, text) text = strftime({0}, {1})
strptime(text, text) timestamp = strptime({0}, {1})
""")


@form("+ -(date, int4) date", "+(int4, date) date")
def _add_days(how: Call, *args: Expr) -> str:
    day, count = args if args[0].type.name == "date" else args[::-1]
    is_near = isinstance(count.value, str) and abs(int(count.value)) < 1000  # then a filter stays simple
    return (
        f"{day.sql} {how.name} {count.sql}" if is_near else fill(f"pg_date({{0}} {how.name} {{1}})", day.sql, count.sql)
    )


@form("+ -(timestamptz, interval) timestamptz", "+(interval, timestamptz) timestamptz")
def _add_interval(how: Call, *args: Expr) -> str:
    instant, span = args if args[0].type.name == "timestamptz" else args[::-1]
    if not isinstance(span.value, tuple):
        return fill("pg_later({0}, {1})", instant.sql, span.sql if how.name == "+" else f"(- {span.sql})")
    sql, (months, days, micros) = instant.sql, span.value
    for step in [f"to_months({months})"] * bool(months) + [f"to_days({days})"] * bool(days):
        sql = f"({sql}::TIMESTAMP {how.name} {step})::TIMESTAMPTZ"
    return f"{sql} {how.name} to_microseconds({micros})" if micros else sql


@form("date_bin(interval, M, M) M")
def _date_bin(_: Call, stride: Expr, value: Expr, origin: Expr) -> str:
    months, days, micros = stride.value if isinstance(stride.value, tuple) else (0, 0, 0)
    size = str(days * DAY + micros) if not months and 0 < days * DAY + micros < 2**62 else "pg_stride({0})"
    start = "pg_bin(size, {1}, pg_finite_time({2}))"
    start = start.replace("size", size) if size.isdigit() else f"invoke(lambda size: {start}, {size})"
    template = f"CASE WHEN {{0}} IS NULL OR {{2}} IS NULL THEN NULL WHEN isfinite({{1}}) THEN {start} ELSE {{1}} END"
    return fill(template, stride.sql, value.sql, origin.sql)


_CALENDAR_FIELDS: Final = {
    **{unit: f"{unit}({{0}})" for unit in ("quarter", "month", "week", "day", "isodow")},
    "dow": "dayofweek({0})",
    "doy": "dayofyear({0})",
    "year": "pg_era_year(year({0}))",
    "isoyear": "pg_era_year(isoyear({0}))",
    "decade": "floor(year({0}) / 10)",
    "century": "pg_ordinal(year({0}), 100)",
    "millennium": "pg_ordinal(year({0}), 1000)",
}
_CLOCK_FIELDS: Final = {
    "hour": "hour({0})",
    "minute": "minute({0})",
    **dict.fromkeys(("second", "milliseconds", "microseconds"), "microsecond({0})"),
    "epoch": "epoch_us({0})",
}
_FIELDS: Final = {
    "date": _CALENDAR_FIELDS | {"epoch": "epoch_us({0})"},
    "time": _CLOCK_FIELDS,
    "timestamp": _CALENDAR_FIELDS | _CLOCK_FIELDS,
    "timestamptz": _CALENDAR_FIELDS
    | _CLOCK_FIELDS
    | {
        "timezone": f"pg_offset({{0}}) // {SECOND}",
        "timezone_hour": f"pg_offset({{0}}) // {time_text.HOUR}",
        "timezone_minute": f"pg_offset({{0}}) // {time_text.MINUTE} % 60",
    },
    "interval": _CLOCK_FIELDS
    | {unit: f"pg_months({{0}}) // {MONTHS_IN[unit]}" for unit in ("year", "decade", "century", "millennium")}
    | {"quarter": "month({0}) // 3 + 1", "month": "month({0})", "day": "day({0})"}
    | {"epoch": "pg_length({0})"},
}
"""How a field is computed, as a whole number."""
_FIELD_DECIMALS: Final = {"second": 6, "milliseconds": 3, "epoch": 6}
_GROWING_FIELDS: Final = ("year", "isoyear", "decade", "century", "millennium", "epoch")
"""Those of an infinite time are infinite; the others are null."""


def _unit(given: Expr, known: Container[str], kind: Type) -> str:
    unit = UNITS.get(word := constant(given).lower(), word)
    if unit not in UNITS and unit not in (*_FIELDS["timestamptz"], "julian", "j"):
        raise Refused(f"unit {excerpt(word)} not recognized for type {kind.name}", "22023")
    require(unit in known, f"the unit {excerpt(word)} for the type {kind.name}", "cast the value, or use another unit")
    return unit


@form(
    *[f"extract(text, {kind}) numeric" for kind in _FIELDS],
    *[f"date_part(text, {kind}) float8" for kind in _FIELDS],
)
def _extract(how: Call, field: Expr, value: Expr) -> Expr:
    if how.name == "date_part" and value.type.name == "date":
        value = coerce(value, Type("timestamp"))
    unit = _unit(field, _FIELDS[value.type.name], value.type)
    sql = value.sql
    if value.type.name == "timestamptz" and unit != "epoch" and not unit.startswith("timezone"):
        sql = f"{sql}::TIMESTAMP"
    if unit in _GROWING_FIELDS and value.type.name not in ("time", "interval"):
        sql = fill("pg_finite_time({0})", sql)
    whole, places = fill(_FIELDS[value.type.name][unit], sql), _FIELD_DECIMALS.get(unit, 0)
    if value.type.name == "date":
        whole, places = f"{whole} // {10**places}", 0
    if how.name == "date_part" and (value.type.name, unit) == ("interval", "epoch"):  # rounded as PostgreSQL does
        seconds = "pg_clock({0}) / 1e6 + 31557600 * year({0}) + 2592000 * month({0}) + 86400 * day({0})"
        return typed(fill(seconds, sql), FLOAT8)
    if how.name == "date_part":
        return typed(f"({whole}) / {10**places}" if places else whole, FLOAT8)
    number = decimals.cast(whole, 24 if value.type.name == "interval" else 19 if unit == "epoch" else 12, 0)
    return from_exact(
        decimals.product(number, decimals.Exact(f"'{0.1**places:.{places}f}'", 0, places)) if places else number
    )


@form("date_trunc(text, M) M", "date_trunc(text, timestamptz, text) timestamptz")
def _date_trunc(_: Call, field: Expr, value: Expr, zone: Expr | None = None) -> str:
    unit = _unit(field, UNITS, value.type)
    truncated = f"date_trunc('{unit}', {{0}})::TIMESTAMP"
    if unit in ("decade", "century", "millennium"):
        size, first = MONTHS_IN[unit] // 12, int(unit != "decade")
        year = f"(floor((year({{0}}) - {first}) / {size}) * {size} + {first})::INTEGER"
        truncated = f"CASE WHEN isfinite({{0}}) THEN make_date({year}, 1, 1)::TIMESTAMP ELSE {{0}} END"
    if value.type.name == "timestamp":
        return fill(truncated, value.sql)
    arguments = [value.sql, _zone(zone)] if zone else [value.sql]
    local = "timezone({1}, {0})" if zone else "{0}::TIMESTAMP"
    if unit in MICROSECONDS_IN:  # an hour can repeat, so the offset stays
        excess = f"(epoch_us({local}) % {MICROSECONDS_IN[unit]} + {MICROSECONDS_IN[unit]}) % {MICROSECONDS_IN[unit]}"
        return fill(
            f"CASE WHEN isinf({local}) THEN {{0}} ELSE make_timestamptz(epoch_us({{0}}) - {excess}) END", *arguments
        )
    truncated = truncated.replace("{0}", local)
    return fill(f"timezone({{1}}, {truncated})" if zone else truncated, *arguments)


@form("date_trunc(text, interval) interval")
def _interval_trunc(_: Call, field: Expr, value: Expr) -> str:
    unit = _unit(field, UNITS.keys() - {"week"}, value.type)
    months, micros = MONTHS_IN.get(unit, 1), MICROSECONDS_IN.get(unit)
    days = "0" if unit in MONTHS_IN else "day({0})"
    clock = f"pg_clock({{0}}) // {micros} * {micros}" if micros else "0"
    return fill(f"pg_interval(pg_months({{0}}) // {months} * {months}, {days}, {clock})", value.sql)


def _zone(zone: Expr) -> str:
    if not isinstance(zone.value, str):
        return fill("pg_zone({0})", zone.sql)
    require(re.fullmatch(ZONE, zone.value), f"the time zone {excerpt(zone.value)}", ZONE_REMEDY)
    return quote(zone.value if "/" in zone.value else "UTC")


@form("timezone(text, timestamptz) timestamp", "timezone(text, timestamp) timestamptz")
def _at_time_zone(_: Call, zone: Expr, value: Expr) -> str:
    return f"timezone({_zone(zone)}, {value.sql})"
