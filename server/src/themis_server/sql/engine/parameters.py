"""Makes typed values of the parameters that come as JSON."""

from __future__ import annotations

import base64
import math
import re
from collections.abc import Callable, Mapping, Sequence
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from typing import Any, Final, TypeAlias
from uuid import UUID

import duckdb
import msgspec
from duckdb.sqltypes import TIMESTAMP_NS, DuckDBPyType

from themis_server.sql.messages import JsonParameters, SqlError

Values: TypeAlias = Sequence[object] | Mapping[str, object]

_DIGITS_MAX: Final = 38
_WRITTEN_DIGITS: Final = 15
"""A number with more is rarely written by a person, and mostly the digits of a double."""
_WRITTEN_EXPONENT: Final = 18
_ITEMS_PLANNED: Final = 32
_MICROSECOND_DIGITS: Final = 6
_NANOSECONDS: Final = re.compile(r"[.,]\d{6}(\d{0,2}[1-9])0*(?!\d)")
_NANOSECOND_YEARS: Final = range(1678, 2262)
_INSTANT_NS: Final = DuckDBPyType("TIMESTAMPTZ_NS")
_decode: Final = msgspec.json.Decoder(float_hook=Decimal).decode


class _Fraction(Decimal):
    """A decimal that only its digits have asked for."""


class _Nanoseconds(duckdb.Value):
    """A time that Python has no class for."""

    def __repr__(self) -> str:
        return f"{self.type} {self.object!r}"


def decode(parameters: JsonParameters) -> dict[str, object]:
    """Return the values by name; a position is a name too. Raises `SqlError`."""
    try:
        given = msgspec.json.decode(parameters.json or b"[]", type=list[msgspec.Raw] | dict[str, msgspec.Raw] | None)
    except msgspec.DecodeError:
        raise SqlError("invalid", "params must be an array for $1, $2 and so on, or an object for $name") from None
    named = given if isinstance(given, dict) else {str(at): raw for at, raw in enumerate(given or (), 1)}
    types = _types(parameters.types)
    if stray := sorted(types.keys() - named.keys()):
        raise SqlError("invalid", f"param_types names ${stray[0][:64]}, which params lacks")
    values = {}
    for name, raw in named.items():
        try:
            values[name] = _value(raw, types.get(name))
        except (ValueError, ArithmeticError, RecursionError) as error:
            raise SqlError("invalid", f"the parameter ${name[:64]} is not valid: {str(error)[:200]}") from None
    return values


def by_name(values: Values) -> dict[str, object]:
    """Return values by their names in lowercase."""
    return {
        str(name).lower(): one
        for name, one in (values.items() if isinstance(values, Mapping) else enumerate(values, 1))
    }


def literal_of(value: object) -> str:
    """Return a constant with the type of a value. A plan needs the types of its parameters."""
    return str(duckdb.ConstantExpression(_shortened(value)))


def with_floats(values: Values) -> dict[str, object]:
    """Return values with a double for each decimal that `param_types` does not declare."""
    return {
        name: _converted(value, lambda one: float(one) if isinstance(one, _Fraction) else one)
        for name, value in by_name(values).items()
    }


def _shortened(value: object) -> object:
    """A long list has the type of its first items, and of its widest decimals."""
    if not isinstance(value, list):
        return value
    items = [_shortened(item) for item in value if item is not None]
    decimals = [one for one in items[_ITEMS_PLANNED:] if isinstance(one, Decimal)]
    widest = [max(decimals, key=abs), min(decimals, key=lambda one: one.as_tuple().exponent)] if decimals else []
    return [*items[:_ITEMS_PLANNED], *widest]


def _types(raw: bytes) -> dict[str, str]:
    types = msgspec.json.decode(raw or b"null") or {}
    known = [*_CONVERSIONS, "json"]
    if not isinstance(types, dict) or not all([kind in known for kind in types.values()]):
        raise SqlError("invalid", f"param_types must be an object whose values are among: {', '.join(known)}")
    return types


def _value(raw: msgspec.Raw, kind: str | None) -> object:
    if kind == "json" or bytes(raw).startswith(b"{"):
        return bytes(raw).decode()
    value = _decode(raw)
    leaves = _leaves(value)
    kinds = {Decimal if type(one) is int else type(one) for one in leaves}
    if len(kinds) > 1 or dict in kinds:
        raise ValueError("an array must hold only numbers, only strings or only booleans; pass others as JSON text")
    if kind is None and Decimal in map(type, leaves):
        if all(map(_is_short, leaves)):
            return _converted(value, lambda one: _Fraction(_decimal(one)))
        kind = "double" if all([Decimal(repr(float(one))) == one for one in leaves]) else "decimal"
    converted = _converted(value, _CONVERSIONS[kind] if kind else _plain)
    _require_one_type(_leaves(converted))
    return converted


def _is_short(number: Decimal | int) -> bool:
    _, digits, exponent = (exact := Decimal(number)).as_tuple()
    return len(digits) <= _WRITTEN_DIGITS and max(exact.adjusted(), -int(exponent)) <= _WRITTEN_EXPONENT


def _require_one_type(items: list[Any]) -> None:
    """DuckDB would silently round the items of a list to one type, or give them an offset."""
    if decimals := [one.as_tuple() for one in items if isinstance(one, Decimal)]:
        before = max([len(one.digits) + int(one.exponent) for one in decimals])
        if max(before, 0) - min([int(one.exponent) for one in decimals]) > _DIGITS_MAX:
            raise ValueError(f"its items need a decimal of over {_DIGITS_MAX} digits; give it the type double to round")
    lack_zones = {one.tzinfo is None for one in items if isinstance(one, datetime | time)}
    if len(lack_zones | {one.type == TIMESTAMP_NS for one in items if isinstance(one, _Nanoseconds)}) > 1:
        raise ValueError("some of its items have an offset and others have none")


def _leaves(value: object) -> list[Any]:
    if isinstance(value, list):
        return [leaf for item in value for leaf in _leaves(item)]
    return [] if value is None else [value]


def _converted(value: object, convert: Callable[[Any], object]) -> object:
    if isinstance(value, list):
        return [_converted(item, convert) for item in value]
    return None if value is None else convert(value)


def _plain(value: object) -> object:
    if isinstance(value, int) and abs(value) >= 10**_DIGITS_MAX:
        raise ValueError(f"it has more than {_DIGITS_MAX} digits")
    return value


def _number(value: object) -> Decimal:
    if isinstance(value, bool) or not isinstance(value, int | Decimal | str):
        raise ValueError("it is not a number")
    try:
        return Decimal(value)
    except ArithmeticError:
        raise ValueError("it is not a number") from None


def _double(value: object) -> float:
    number = _number(value)
    if number.is_finite() and math.isinf(number):
        raise ValueError("it exceeds the range of a double")
    return float(number)


def _decimal(value: object) -> Decimal:
    """DuckDB would silently make a double of one that is too long."""
    number = _number(value)
    _, digits, exponent = number.as_tuple()
    if isinstance(exponent, str) or max(len(digits) + max(exponent, 0), -exponent) > _DIGITS_MAX:
        raise ValueError(f"a decimal has at most {_DIGITS_MAX} digits; give it the type double to round it")
    return Decimal(f"{number:f}")


def _text(value: object) -> str:
    if not isinstance(value, str):
        raise ValueError("it is not a string")
    return value


def _clock_text(value: object) -> str:
    fraction = _text(value).replace(",", ".").partition(".")[2]
    digits = fraction[: len(fraction) - len(fraction.lstrip("0123456789"))]
    if len(digits.rstrip("0")) > _MICROSECOND_DIGITS:
        raise ValueError("SQL's times have microseconds, and it has more digits")
    return _text(value)


def _timestamp(value: object) -> datetime | duckdb.Value:
    if finer := _NANOSECONDS.search(text := _text(value)):
        moment = datetime.fromisoformat(text)  # it drops them
        in_utc = moment if moment.tzinfo is None else moment.astimezone(UTC).replace(tzinfo=None)
        if in_utc.year not in _NANOSECOND_YEARS:
            raise ValueError("nanoseconds reach only from 1678 to 2261")
        digits = f"{in_utc.isoformat(timespec='microseconds')}{finer[1]}"
        return _Nanoseconds(digits, TIMESTAMP_NS) if moment.tzinfo is None else _Nanoseconds(f"{digits}Z", _INSTANT_NS)
    moment = datetime.fromisoformat(_clock_text(value))
    return moment if moment.tzinfo is None else moment.astimezone(UTC)


def _interval(value: object) -> timedelta:
    microseconds = _number(value).scaleb(_MICROSECOND_DIGITS)
    if abs(microseconds) >= 2**63 or microseconds != int(microseconds):
        raise ValueError("an interval is a number of seconds, with microseconds at most and below 292,000 years")
    return timedelta(microseconds=int(microseconds))


_CONVERSIONS: Final[dict[str, Callable[[Any], object]]] = {
    "double": _double,
    "decimal": _decimal,
    "date": lambda value: date.fromisoformat(_text(value)),
    "time": lambda value: time.fromisoformat(_clock_text(value)),
    "timestamp": _timestamp,
    "interval": _interval,
    "uuid": lambda value: UUID(_text(value)),
    "blob": lambda value: base64.b64decode(_text(value), validate=True),
}
