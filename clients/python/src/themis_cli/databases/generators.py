"""Translates the SQL defaults that are not constants to the generators of a schema."""

from __future__ import annotations

import re
from typing import Final

from themis_cli.databases.relational import Column
from themis_cli.databases.source import SourceOptions

__all__ = ["depends_on_zone", "is_next_value", "postgres_generator", "sqlite_generator"]


# PostgreSQL's expressions are as pg_get_expr prints them.
_PRECISION: Final = r"(?:\(\d\))?"
_TIMESTAMP: Final = rf"timestamp{_PRECISION} with(?:out)? time zone"
_MOMENT: Final = (
    rf"(?:(?:now|(?:transaction|statement|clock)_timestamp)\(\)|(?:CURRENT_|LOCAL)TIMESTAMP{_PRECISION}"
    rf"|\('now'::text\)::{_TIMESTAMP})"
)
_UTC: Final = r"'(?i:utc|etc/utc|gmt)'::text"
_IN_UTC: Final = rf"timezone\({_UTC}, {_MOMENT}\)|\({_MOMENT} AT TIME ZONE {_UTC}\)"
_NOW: Final = rf"(?:{_MOMENT}|{_IN_UTC})"
_FOR_TIMESTAMP: Final = re.compile(rf"{_NOW}|\({_NOW}\)::{_TIMESTAMP}")
_BY_TYPE: Final = {
    "timestamptz": ("now", _FOR_TIMESTAMP),
    "timestamp": ("now_without_zone", _FOR_TIMESTAMP),
    "date": ("today", re.compile(rf"CURRENT_DATE|{_NOW}|\((?:{_NOW}|'now'::text)\)::date")),
}
_NEW_UUID: Final = r"(?:\w+\.)?(?:gen_random_uuid|uuid_generate_v4|uuidv4)\(\)"
_FOR_UUID: Final = re.compile(rf"{_NEW_UUID}|\({_NEW_UUID}\)::(?:text|character varying(?:\(\d+\))?)")
_NEXT_VALUE: Final = r"nextval\('(?:[^']|'')*'::regclass\)"
_FOR_NUMBER: Final = re.compile(rf"{_NEXT_VALUE}|\({_NEXT_VALUE}\)::(?:smallint|integer|numeric)")

_SQLITE: Final = {
    "current_timestamp": "now_sql",
    "datetime()": "now_sql",
    "datetime('now')": "now_sql",
    "current_date": "today",
    "date()": "today",
    "date('now')": "today",
    "strftime('%Y-%m-%d %H:%M:%S','now')": "now_sql",
    "strftime('%Y-%m-%dT%H:%M:%f','now')": "now_without_zone",
    "strftime('%Y-%m-%dT%H:%M:%fZ','now')": "now",
}
"""What each expression writes."""
_SQLITE_WORD: Final = re.compile(r"'%[^']*'|[A-Z]+|\s+")
_CONVERTED: Final = {"timestamp": "now_without_zone", "timestamptz": "now"}


def postgres_generator(default: str, type_name: str, options: SourceOptions) -> str | None:
    """Return the generator of the time or of a UUID that a column's default stands for, if any."""
    if _FOR_UUID.fullmatch(default):
        return "uuid"
    if type_name not in _BY_TYPE or (type_name != "date" and options.has_nine_digits):
        return None
    generator, expression = _BY_TYPE[type_name]
    return generator if expression.fullmatch(default) else None


def depends_on_zone(default: str, generator: str) -> bool:
    """Whether PostgreSQL would give another value than a generator, in a session that is not in UTC."""
    return generator != "uuid" and (generator == "now") == bool(re.search(_IN_UTC, default))


def is_next_value(default: str, column: Column) -> bool:
    """Whether a column of PostgreSQL stores the numbers of its sequence as they are. An identity has no default."""
    return column.kind == "number" and (not default or bool(_FOR_NUMBER.fullmatch(default)))


def sqlite_generator(default: str, column: Column, options: SourceOptions) -> str | None:
    """Return the generator of the time that a default stands for, in the form that the column's values get."""
    plain = _SQLITE_WORD.sub(lambda word: word[0] if word[0][0] == "'" else word[0].strip().lower(), default)
    generator = _SQLITE.get(plain)
    if column.kind not in _CONVERTED:
        return generator if column.kind in ("text", "") and "string" in column.schema.get("type", ["string"]) else None
    is_usable = generator not in (None, "today") and not options.has_nine_digits
    return ("now" if generator == "now" else _CONVERTED[column.kind]) if is_usable else None
