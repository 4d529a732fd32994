"""The SQL types that a schema can give to top-level attributes, so that each value has one spelling.

Writes and the other operand of a comparison go through the same cast, which loses nothing and is idempotent. A value
that it cannot read stays as it is. A time without a zone counts as UTC, as in AQL's date functions.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from datetime import UTC, datetime, timedelta
from functools import lru_cache, partial
from typing import Any, Final

from themis_server.schema.durations import duration_seconds
from themis_server.schema.subschemas import InvalidSchema, pointer_of, subschemas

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
_CLOCK: Final = re.compile(r"(-?)(\d{1,9}):([0-5]\d):([0-5]\d(?:\.\d{1,9})?)", re.ASCII)
_TIME_LENGTH_MAX: Final = 35
_MILLISECOND_BOUND: Final = re.compile(rf"{_DATE}T\d\d:\d\d:\d\d\.\d{{3}}0", re.ASCII)
"""What `query.filters.instants` puts before all instants of a millisecond."""
_FINER_BOUND: Final = re.compile(rf"{_DATE}T\d\d:\d\d:\d\d\.\d{{3,9}}[:\[]", re.ASCII)
"""Its other bounds, which are no times."""
_CALENDAR_UNITS: Final = re.compile(r"[^T]*[YM]")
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


def _cast_interval(text: str) -> str | float:
    """Months and years have no fixed length."""
    iso = clock.expand(r"\1PT\2H\3M\4S") if (clock := _CLOCK.fullmatch(text)) else text
    if _CALENDAR_UNITS.match(iso) or (seconds := duration_seconds(iso)) is None:
        return text
    return int(seconds) if seconds.is_integer() and abs(seconds) < 1 << 53 else seconds


_CASTS: Final[dict[str, Callable[[str], Any]]] = {
    **{name: partial(_cast_time, name) for name in TEMPORAL},
    "interval": _cast_interval,
    "char": lambda text: text.rstrip(" "),
}
SQL_TYPES: Final = tuple(_CASTS)


def cast_attributes(types: Mapping[str, str], document: Mapping[str, Any]) -> dict[str, Any]:
    """Return the attributes of a document that their types change, with the new values."""
    return {
        name: value
        for name, sql_type in types.items()
        if (text := document.get(name)).__class__ is str and (value := _CASTS[sql_type](text)) != text
    }


def is_shape(shape: Any) -> bool:
    """Whether a value is a type, or an array or object with a type or null for each member."""
    members = shape.values() if isinstance(shape, dict) else shape if isinstance(shape, list) else None
    return shape in SQL_TYPES if members is None else all([one is None or one in SQL_TYPES for one in members])


def cast_members(value: Any, shape: list[str | None] | dict[str, str | None]) -> Any:
    """Cast the members of an array or object, or of each one in an array."""
    if value.__class__ is list and all([one.__class__ is shape.__class__ for one in value]):
        return [cast_members(one, shape) for one in value]
    if isinstance(shape, dict) and value.__class__ is dict:
        return value | {name: cast_operand(value[name], one) for name, one in shape.items() if one and name in value}
    if isinstance(shape, list) and value.__class__ is list:
        cast = [cast_operand(member, one) if one else member for member, one in zip(value, shape, strict=False)]
        return cast + value[len(cast) :]
    return value


def cast_operand(value: Any, sql_type: str) -> Any:
    """Return what an attribute of a type is compared with in place of a value, or of the elements of an array."""
    if value.__class__ is list:
        return [one if one.__class__ is list else cast_operand(one, sql_type) for one in value]
    if value.__class__ is str:
        if sql_type == "datetime" and _FINER_BOUND.fullmatch(value):
            return value.replace("T", " ")
        return value if sql_type == "timestamptz" and _MILLISECOND_BOUND.fullmatch(value) else _CASTS[sql_type](value)
    if value.__class__ in (int, float) and sql_type in TEMPORAL:  # as from DATE_NOW
        try:
            return _respelled(sql_type, (_EPOCH + timedelta(milliseconds=value)).isoformat())
        except OverflowError:
            return value
    return value


def declared_types(schema: Mapping[str, Any] | None) -> dict[str, str]:
    """Return the type of each attribute that has one."""
    members = None if schema is None else schema.get("properties")
    described = members.items() if isinstance(members, dict) else ()
    return {name: one[KEYWORD] for name, one in described if isinstance(one, dict) and one.get(KEYWORD) in SQL_TYPES}


def check_declarations(schema: dict[str, Any]) -> None:
    """Raise `InvalidSchema` for a use of the keyword that would have no effect."""
    declared = {pointer_of(["properties", name]) for name in declared_types(schema)}
    for at, found in subschemas(schema):
        if KEYWORD in found and at not in declared:
            problem = f"must be one of {', '.join(SQL_TYPES)}, not {found[KEYWORD]!r:.100}"
            if found[KEYWORD] in SQL_TYPES:
                problem = "applies only to top-level attributes; put it directly in one of the schema's properties"
            raise InvalidSchema(f"{KEYWORD} {problem}", f"{at}/{KEYWORD}")
