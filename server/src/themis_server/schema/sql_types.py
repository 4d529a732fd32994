"""The SQL types that a schema can give to attributes at any depth, so that each value has one spelling.

Writes and the other operand of a comparison go through the same cast, which loses nothing and is idempotent. A string
that it cannot read stays as it is, and a write refuses it. Only writes round to a declared precision.
A time without a zone counts as UTC, as in AQL's date functions.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from functools import lru_cache, partial
from math import isfinite
from typing import Any, Final
from uuid import UUID

from themis_server.schema.intervals import interval_seconds
from themis_server.schema.precision import (
    FORMS,
    NUMERIC,
    json_number,
    overflows,
    parse_declaration,
    round_number,
    rounded,
)
from themis_server.storage import exact_json

TypedPath = tuple[str | int | None, ...]
"""Names and array positions; None stands for every element."""
Place = str | TypedPath
"""The name of a top-level attribute, or a longer path."""
Types = Mapping[Place, str]
Location = tuple[str | int, ...]

KEYWORD: Final = "x-themis-type"
TEMPORAL: Final = ("date", "timestamp", "timestamptz", "datetime")

_DATE: Final = r"\d{4}-\d\d-\d\d"
_LOCAL: Final = rf"{_DATE}T\d\d:\d\d:\d\d\.\d{{3}}(?:(?!0{{6}})\d{{6}})?"
_IS_CANONICAL: Final = {
    name: re.compile(pattern, re.ASCII).fullmatch
    for name, pattern in zip(TEMPORAL, (_DATE, _LOCAL, f"{_LOCAL}Z", rf"{_DATE} \d\d:\d\d:\d\d"), strict=True)
}
_TIME: Final = re.compile(
    r"(\d{4})-(\d\d?)-(\d\d?)"
    r"(?:[T ](\d\d:\d\d(?::\d\d)?)(?:(?<=:\d\d:\d\d)\.(\d{1,9}))?([Zz]|[+-]\d\d(?::?\d\d)?)?)?",
    re.ASCII,
)
_BEYOND_CALENDAR: Final = re.compile(r"-?infinity|[+-]\d{6,7}-\d\d-\d\d(?:T[\d:.]+Z?)?", re.ASCII)
_TIME_OF_DAY: Final = re.compile(
    r" *T?(\d\d?):([0-5]?\d)(?::((?:[0-5]?\d|60)(?:\.\d{0,18})?))? *(?:([AP])M *)?(?:Z|UTC|[+-]\d\d?(?::?\d\d)?)? *",
    re.ASCII | re.IGNORECASE,
)
"""PostgreSQL ignores the zone too."""
_COMPACT_TIME_OF_DAY: Final = re.compile(r"T?(\d\d)([0-5]\d)([0-5]\d(?:\.\d{1,18})?)?()", re.ASCII)
_IS_UUID: Final = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}").fullmatch
_ANY_UUID: Final = re.compile(r"(\{)?[0-9a-fA-F]{4}(?:-?[0-9a-fA-F]{4}){7}(?(1)\})")
_NUMBER_AS_TEXT: Final = re.compile(r"[+-]?(?:\d{1,1000}(?:\.\d{0,1000})?|\.\d{1,1000})(?:[eE][+-]?\d{1,4})?", re.ASCII)
"""Typed models once stored decimals as strings."""
_NAN: Final = "NaN"
"""PostgreSQL's `numeric` admits it under any precision, and JSON lacks it."""
_SCALE_MAX: Final = 9
_NOON: Final = 12
_DAY_S: Final = 86_400
_TIME_LENGTH_MAX: Final = 35
_MIDNIGHT: Final = "T00:00:00.000"
_EPOCH: Final = datetime(1970, 1, 1)


def _cast_time(sql_type: str, text: str) -> str:
    if len(text) > _TIME_LENGTH_MAX or _IS_CANONICAL[sql_type](text):
        return text
    return _respelled(sql_type, text)


@lru_cache(1024)
def _respelled(sql_type: str, text: str) -> str:
    if (parts := _TIME.fullmatch(text)) is None:
        return text
    year, month, day, time, digits, zone = parts.groups("")
    try:
        moment = datetime.fromisoformat(f"{year}-{month:0>2}-{day:0>2}T{time or '00:00'}{zone.upper()}")
        seconds = (moment.astimezone(UTC).replace(tzinfo=None) if zone else moment).isoformat()
    except (ValueError, OverflowError):
        return text
    if sql_type == "datetime":
        fraction = f".{digits.ljust(9, '0').removesuffix('000')}" if digits.strip("0") else ""
        return seconds.replace("T", " ") + fraction
    local = f"{seconds}.{digits.ljust(9, '0').removesuffix('000000')}"
    if sql_type == "date" and local.endswith(_MIDNIGHT):
        return local.removesuffix(_MIDNIGHT)
    return local if sql_type == "timestamp" else f"{local}Z"


def _cast_interval(text: str) -> Any:
    return text if (seconds := interval_seconds(text)) is None else json_number(rounded(seconds, _SCALE_MAX))


def _seconds_of_day(text: str) -> Decimal | None:
    if (parts := _TIME_OF_DAY.fullmatch(text) or _COMPACT_TIME_OF_DAY.fullmatch(text)) is None:
        return None
    hours, minutes, seconds, half = parts.groups("")
    if half and int(hours) > _NOON:
        return None
    hour = int(hours) % _NOON + _NOON * (half in "Pp") if half else int(hours)
    total = hour * 3600 + int(minutes) * 60 + Decimal(seconds or 0)
    return total if total <= _DAY_S else None


def _cast_time_of_day(text: str, scale: int = _SCALE_MAX) -> str:
    """The result has no, six or nine fractional digits, as the SDKs write it."""
    if (total := _seconds_of_day(text)) is None:
        return text
    seconds, nanoseconds = divmod(int(rounded(total, scale).scaleb(_SCALE_MAX)), 10**_SCALE_MAX)
    fraction = f".{nanoseconds:09}".removesuffix("000") if nanoseconds else ""
    return f"{seconds // 3600:02}:{seconds // 60 % 60:02}:{seconds % 60:02}{fraction}"


def _cast_uuid(text: str) -> str:
    return text if _IS_UUID(text) or not _ANY_UUID.fullmatch(text) else str(UUID(text))


_CASTS: Final[dict[str, Callable[[str], Any]]] = {
    **{name: partial(_cast_time, name) for name in TEMPORAL},
    "interval": _cast_interval,
    "char": lambda text: text.rstrip(" "),
    "time": _cast_time_of_day,
    "uuid": _cast_uuid,
}
SQL_TYPES: Final = tuple(_CASTS)
ALL_FORMS: Final = f"{', '.join(SQL_TYPES)}, {FORMS}"
_EXAMPLES: Final = {
    **dict.fromkeys(TEMPORAL, "2024-02-29T12:30:00"),
    "date": "2024-02-29",
    "interval": "2 days 03:00:00",
    "time": "08:30:00",
    "uuid": "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11",
}


def is_type(declared: Any) -> bool:
    """Whether a value is one of `ALL_FORMS`."""
    return isinstance(declared, str) and (declared in _CASTS or parse_declaration(declared).scale is not None)


def compared_as(declared: str) -> str:
    """Return which of `SQL_TYPES` the other operand of a comparison is cast to; empty for none."""
    return name if (name := parse_declaration(declared).name) != NUMERIC else ""


def _assigned(value: Any, declared: str) -> Any:
    """Return what a write stores: the same object, if that is the value."""
    name, scale, _ = parse_declaration(declared)
    if value.__class__ is str and name != NUMERIC:
        if scale is None or name == "interval":
            cast = _CASTS[name](value)
        else:
            cast = _cast_time_of_day(value, scale) if name == "time" else _round_time(name, value, scale)
        value = value if cast == value else cast
    elif value.__class__ is str and _NUMBER_AS_TEXT.fullmatch(value) and isfinite(float(value)):
        return json_number(rounded(Decimal(value), scale or 0))
    is_rounded = scale is not None and name in (NUMERIC, "interval") and value.__class__ in (int, float)
    return round_number(value, scale or 0) if is_rounded else value


def _round_time(name: str, text: str, scale: int) -> str:
    """A date is the day as it is written, in whatever zone."""
    if (parts := _TIME.fullmatch(text)) is None or not _is_time(text):
        return text
    year, month, day, _, digits, _ = parts.groups("")
    if name == "date":
        return f"{year}-{month:0>2}-{day:0>2}"
    if not digits[scale:].strip("0"):
        return _cast_time(name, text)
    carry, fraction = divmod(rounded(Decimal(f"0.{digits}"), scale), 1)
    try:
        second = datetime.fromisoformat(_respelled("timestamp", text)[:19]) + timedelta(seconds=int(carry))
    except OverflowError:
        return _cast_time(name, text)
    return _respelled(name, second.isoformat() + f"{fraction:f}"[1:])


def _is_time(text: str) -> bool:
    if _TIME.fullmatch(text) is None:
        return _BEYOND_CALENDAR.fullmatch(text) is not None
    return _is_iso(text) or _is_iso(_respelled("timestamp", text))


def _is_iso(text: str) -> bool:
    try:
        datetime.fromisoformat(text)
    except ValueError:
        return text.startswith("0000-")  # 1 BC
    return True


def unreadable(value: Any, name: str) -> str | None:
    """Return why a string is no value of one of `SQL_TYPES`, if it is none."""
    if value.__class__ is not str or name not in _EXAMPLES:
        return None
    if name == "interval":
        is_readable = value == "infinity" or interval_seconds(value) is not None
    elif name == "time":
        is_readable = _seconds_of_day(value) is not None
    else:
        is_readable = _is_time(value) if name in TEMPORAL else _ANY_UUID.fullmatch(value) is not None
    return None if is_readable else f"{value!r:.100} is no valid {name}; write it like {_EXAMPLES[name]!r}"


def path_of(place: Place) -> TypedPath:
    """Return a place as a path."""
    return (place,) if isinstance(place, str) else place


def _values_at(value: Any, path: TypedPath, above: Location = ()) -> list[tuple[Location, Any]]:
    if not path:
        return [(above, value)]
    return [one for step in _steps(value, path[0]) for one in _values_at(value[step], path[1:], (*above, step))]


def _steps(value: Any, selector: str | int | None) -> Sequence[str | int]:
    if isinstance(selector, str):
        return (selector,) if value.__class__ is dict and selector in value else ()
    if value.__class__ is not list:
        return ()
    return range(len(value)) if selector is None else range(len(value))[selector : selector + 1]


def refusals(types: Types, document: Mapping[str, Any], *, is_exact: bool) -> dict[Location, str]:
    """Return why values that are cast do not fit their types. For `is_exact` see `precision.overflows`."""
    found = {}
    for place, declared in types.items():
        declaration = parse_declaration(declared)
        for at, value in [((place,), document.get(place))] if isinstance(place, str) else _values_at(document, place):
            if declaration.name != NUMERIC:
                if problem := unreadable(value, declaration.name):
                    found[at] = problem
            elif value.__class__ is str and value != _NAN:
                found[at] = f"{value!r:.100} is no valid {declared}; write a number"
            elif value.__class__ in (int, float) and overflows(value, declaration, is_exact=is_exact):
                limit = f"10^{declaration.digits - (declaration.scale or 0)}"
                found[at] = f"{exact_json.encode(value).decode():.100} overflows {declared}; keep it below {limit}"
    return found


def unconverted(types: Types, document: Mapping[str, Any]) -> dict[Location, Any]:
    """Return each value of a document that a write would change, as it would store it."""
    return {
        at: value
        for place, declared in types.items()
        for at, given in ([((place,), document.get(place))] if isinstance(place, str) else _values_at(document, place))
        if given is not None and (value := _assigned(given, declared)) is not given
    }


def cast_attributes(types: Types, document: Mapping[str, Any]) -> dict[str, Any]:
    """Return the top-level attributes of a document that their types change in a write, with the new values."""
    casts: dict[str, Any] = {}
    for place, declared in types.items():
        if isinstance(place, str):
            name, value = place, _assigned(given := casts.get(place, document.get(place)), declared)
        else:
            name = str(place[0])
            value = cast_within(given := casts.get(name, document.get(name)), place[1:], declared)
        if value is not given:
            casts[name] = value
    return casts


def cast_within(value: Any, path: TypedPath, declared: str, cast: Callable[[Any, str], Any] = _assigned) -> Any:
    """Return a copy of a value that is cast at a path, by default as in a write; the same object if none changes."""
    if not path:
        return cast(value, declared)
    result = value
    for step in _steps(value, path[0]):
        if (member := cast_within(value[step], path[1:], declared, cast)) is not value[step]:
            result = value.copy() if result is value else result
            result[step] = member
    return result


def is_shape(shape: Any) -> bool:
    """Whether a value is a type, or an array or object with a shape or null for each member."""
    members = shape.values() if isinstance(shape, dict) else shape if isinstance(shape, list) else None
    return is_type(shape) if members is None else all([one is None or is_shape(one) for one in members])


def cast_members(value: Any, shape: Any) -> Any:
    """Cast a value by a shape: itself, the members of an array or object, or those of each one in an array."""
    if shape is None or isinstance(shape, str):
        return value if shape is None else cast_operand(value, shape)
    if value.__class__ is not list:
        is_object = isinstance(shape, dict) and value.__class__ is dict
        return {name: cast_members(one, shape.get(name)) for name, one in value.items()} if is_object else value
    if isinstance(shape, dict) or all([one.__class__ is list for one in value]):
        return [cast_members(one, shape) for one in value]
    return [*map(cast_members, value, shape), *value[len(shape) :]]


def cast_operand(value: Any, sql_type: str) -> Any:
    """Return what an attribute of a type is compared with in place of a value, or of the elements of an array.

    With a precision, it is what a write stores.
    """
    if value.__class__ is list:
        return [one if one.__class__ is list else cast_operand(one, sql_type) for one in value]
    if sql_type not in _CASTS:
        name = compared_as(sql_type)
        return _assigned(
            cast_operand(value, name) if name in TEMPORAL and value.__class__ is not str else value, sql_type
        )
    if value.__class__ is str:
        return _CASTS[sql_type](value)
    if value.__class__ in (int, float) and sql_type in TEMPORAL:  # as from DATE_NOW
        try:
            return _respelled(sql_type, (_EPOCH + timedelta(milliseconds=value)).isoformat())
        except OverflowError:
            return value
    return value
