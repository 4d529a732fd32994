"""Finds the values of a document that are not in the encoding of the SDKs, and converts them."""

from __future__ import annotations

import base64
import re
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal, InvalidOperation
from typing import Any, Final, NamedTuple, TypeAlias

from themis._codec.precise_times import encode_time, with_nanoseconds

__all__ = ["CONVERTERS", "Path", "Unreadable", "ValueChange", "changes_in"]

Path: TypeAlias = tuple[str | int, ...]

_DAY_S: Final = 86_400
_UNITS_S: Final = (365 * _DAY_S, 7 * _DAY_S, _DAY_S, 3600, 60, 1)
"""pydantic writes 365 days as a year. A month has no length."""
_DURATION: Final = re.compile(
    r"(-?)P(?=.)(?:{0}Y)?(?:{0}W)?(?:{0}D)?(?:T(?=.)(?:{0}H)?(?:{0}M)?(?:{0}S)?)?".format(r"(-?\d+(?:\.\d+)?)"),
    re.ASCII,
)
"""Java gives each part of a negative duration its own sign."""
_DATE_LENGTH: Final = len("2026-03-01")
_EPOCH: Final = datetime(1970, 1, 1, tzinfo=UTC)
_INTEGERS: Final = range(-(2**63), 2**64)


class ValueChange(NamedTuple):
    """A value, and what replaces it."""

    path: Path
    old: Any
    new: Any


class Unreadable(NamedTuple):
    """A value that is not of the type that was named for its attribute."""

    path: Path
    value: Any
    kind: str


def _decimal(value: Any) -> Any:
    if _is_number(value):
        return value
    number = Decimal(_text(value))
    if not number.is_finite() or abs(number) > sys.float_info.max:
        raise ValueError(value)
    if number.as_tuple().exponent == 0 and int(number) not in _INTEGERS:
        return Decimal(f"{number}.0")  # so that it is not taken for an integer of 64 bits
    return number


def _duration(value: Any) -> Any:
    if _is_number(value):
        return value
    if (found := _DURATION.fullmatch(_text(value))) is None:
        raise ValueError(value)
    sign, *counts = found.groups("0")
    seconds = sum([Decimal(count) * unit_s for count, unit_s in zip(counts, _UNITS_S, strict=True)], Decimal(0))
    return Decimal(f"{(-seconds if sign else seconds).normalize():f}")


def _datetime(value: Any) -> Any:
    if len(_text(value)) <= _DATE_LENGTH:
        return date.fromisoformat(value).isoformat()
    return encode_time(with_nanoseconds(datetime.fromisoformat(value), value))


def _milliseconds(value: Any) -> Any:
    return encode_time(_EPOCH + timedelta(milliseconds=value)) if value.__class__ is int else _datetime(value)


def _bytes(value: Any) -> Any:
    if isinstance(value, str):
        base64.b64decode(value, validate=True)
        return value
    data: Any
    match value:
        case {"type": "Buffer", "data": list()}:
            data = value["data"]
        case _:
            data = value
    if data.__class__ is not list:
        raise ValueError(value)
    return base64.b64encode(bytes(data)).decode()


def _is_number(value: Any) -> bool:
    return isinstance(value, int | float) and not isinstance(value, bool)


def _text(value: Any) -> str:
    if not isinstance(value, str):
        raise ValueError(value)
    return value


CONVERTERS: Final[Mapping[str, Callable[[Any], Any]]] = {
    "decimal": _decimal,
    "duration": _duration,
    "datetime": _datetime,
    "milliseconds": _milliseconds,
    "bytes": _bytes,
}
"""For each type, the function that returns a stored value in today's encoding."""


def changes_in(document: Mapping[str, Any], kinds: Mapping[str, str]) -> Iterator[ValueChange | Unreadable]:
    """Yield what has to change in a document, given the type of each dotted path."""
    for dotted, kind in kinds.items():
        for path, value in _values_at(document, dotted.split("."), (), holds_bytes=kind == "bytes"):
            try:
                new = CONVERTERS[kind](value)
            except (ValueError, TypeError, OverflowError, InvalidOperation):
                yield Unreadable(path, value, kind)
            else:
                if new != value:
                    yield ValueChange(path, value, new)


def _values_at(value: Any, names: Sequence[str], path: Path, *, holds_bytes: bool) -> Iterator[tuple[Path, Any]]:
    """Yield the values at a path other than null. The path continues into arrays, also at its end."""
    if value.__class__ is list and not (holds_bytes and not names and all(map(_is_number, value))):
        for at, element in enumerate(value):
            yield from _values_at(element, names, (*path, at), holds_bytes=holds_bytes)
    elif not names:
        if value is not None:
            yield path, value
    elif value.__class__ is dict and names[0] in value:
        yield from _values_at(value[names[0]], names[1:], (*path, names[0]), holds_bytes=holds_bytes)
