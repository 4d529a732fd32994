"""Converts standard library values that msgspec does not know: subclasses, containers, paths and IP addresses."""

from __future__ import annotations

from collections import UserString
from collections.abc import Callable, Mapping, Sequence, Set, ValuesView
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from fractions import Fraction
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network
from pathlib import PurePath
from typing import Any, Final, cast
from zoneinfo import ZoneInfo

__all__ = ["RealDateTypes", "bytes_of_buffer", "from_json_value", "to_base_type"]


def _original(kind: type) -> Any:
    return next(base for base in kind.__mro__ if base.__module__ == "datetime")


class RealDateTypes:
    """The real date classes. While time is frozen, freezegun replaces them in the globals of every module."""

    DATE: Final[type[date]] = _original(date)
    DATETIME: Final[type[datetime]] = _original(datetime)


def _duration(value: timedelta) -> timedelta:
    plain = timedelta(value.days, value.seconds, value.microseconds)
    if value != plain:
        raise ValueError(f"a duration must be a whole number of microseconds, not {value}")
    return plain


_AS_TEXT: Final = (PurePath, IPv4Address, IPv6Address, IPv4Network, IPv6Network, Fraction, UserString, ZoneInfo)
_CONVERSIONS: Final[list[tuple[Any, Callable[[Any], Any]]]] = [
    (str, str.__str__),
    (int, int.__int__),
    (float, float.__float__),
    (bytes, bytes),
    (Decimal, Decimal),
    (RealDateTypes.DATE, RealDateTypes.DATE.isoformat),
    (time, lambda value: time(value.hour, value.minute, value.second, value.microsecond, value.tzinfo)),
    (timedelta, _duration),
    (_AS_TEXT, str),
    (Mapping, dict),
    ((Sequence, Set, ValuesView), list),
]


def to_base_type(value: Any) -> Any:
    """Return the equivalent that msgspec can encode, of anything but a datetime. Raises NotImplementedError."""
    for kinds, convert in _CONVERSIONS:
        if isinstance(value, kinds):
            return convert(value)
    raise NotImplementedError(f"a {type(value).__name__} has no JSON form")


def from_json_value(kind: Any, value: Any) -> Any:
    """Decode a scalar as such a type. Returns any other value unchanged, for msgspec to report the mismatch."""
    bases = getattr(kind, "__mro__", ())
    if isinstance(value, str):
        if RealDateTypes.DATE in bases or time in bases:
            return kind.fromisoformat(value)
        if any(base in bases for base in (Decimal, *_AS_TEXT)):
            return kind(value)
    return kind(value) if value.__class__ in (str, int, float) and value.__class__ in bases else value


def bytes_of_buffer(value: Any) -> bytes | None:
    """Read the JSON of a JavaScript `Buffer` or `Uint8Array`; None for any other value."""
    if value.__class__ is dict and value.get("type") == "Buffer":
        value = value.get("data")
    if value.__class__ is list and all(item.__class__ is int and 0 <= item <= 255 for item in value):
        return bytes(cast("list[int]", value))
    return None
