"""Converts between the two kinds of times: strings (see `storage.time_keys`) and numbers of units since 1970."""

from __future__ import annotations

from decimal import ROUND_FLOOR, Context, Decimal
from typing import Any, Final

from themis_server.query.values.calendar import parse_date_string
from themis_server.storage.exact_json import decimal_of, parse_float
from themis_server.storage.time_keys import FINER, is_time, time_key, time_text

UNITS: Final = {"s": 3, "ms": 0, "us": -3, "ns": -6}
"""As powers of ten of a millisecond."""
_FINER_DIGITS_MAX: Final = 24
"""As many as a time may have beyond its milliseconds."""
_WHOLE_DIGITS_MAX: Final = 320
_INTEGER_LIMIT: Final = 1 << 62
_CONTEXT: Final = Context(_WHOLE_DIGITS_MAX + _FINER_DIGITS_MAX, ROUND_FLOOR)


def time_of(number: Any, unit: str = "ms") -> Any:
    """Return a number as a time. Beyond the years 0 to 9999, the result only keeps its place in the order."""
    if unit == "ms" and number.__class__ is int and abs(number) < _INTEGER_LIMIT and (text := time_text(number)):
        return text
    milliseconds = _CONTEXT.scaleb(decimal_of(number), UNITS[unit])
    whole = int(_CONTEXT.to_integral_value(milliseconds))
    if abs(whole) >= _INTEGER_LIMIT or (text := time_text(whole)) is None:
        return float(milliseconds) if whole < 0 else f"9999:{whole:0{_WHOLE_DIGITS_MAX}}"
    finer = f"{_CONTEXT.subtract(milliseconds, whole).copy_abs():f}"[2:][:_FINER_DIGITS_MAX].rstrip("0")
    return f"{text[:-1]}{finer}Z"


def milliseconds_of(time: str) -> int | float:
    """Return a time as milliseconds since 1970, with all its digits."""
    whole, _, finer = time_key(time).partition(FINER)
    milliseconds = parse_date_string(whole)
    assert milliseconds is not None
    return parse_float(f"{_CONTEXT.add(milliseconds, Decimal(f'0.{finer}')):f}") if finer else milliseconds


def usual_spellings(value: Any) -> list[Any]:
    """Return a value and, for a time, its `utc_spellings`."""
    return list(dict.fromkeys([value, *utc_spellings(value)])) if is_time(value) else [value]


def utc_spellings(time: str) -> list[str]:
    """Return how the SDKs and JSON libraries write a time in UTC: with and without `Z`."""
    key, _, finer = time_key(time).partition(FINER)
    whole = key.removesuffix("Z") if "T" in key else f"{key}T00:00:00.000"
    written = (
        (whole + finer.ljust(6, "0"), whole + finer.ljust(3, "0")) if finer else (whole, whole.removesuffix(".000"))
    )
    dates = [] if "T" in key else [key]
    return [*dates, *[text + zone for text in written for zone in ("Z", "")]]
