"""Derives a row's key from its primary key columns, which makes them unique."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

from themis_server._generated.names import InvalidName, Key, key_of

_SEPARATOR: Final = ","


class InvalidPrimaryKey(ValueError):
    """No key can be derived from the document; `column` is the offending attribute."""

    def __init__(self, column: str, reason: str) -> None:
        super().__init__(reason)
        self.column = column


def row_key(document: Mapping[str, Any], fields: Sequence[str]) -> Key:
    """Return the key of a document; raises `InvalidPrimaryKey` if a value is missing or unusable."""
    try:
        return key_of(key_text(document, fields))
    except InvalidName as error:
        raise InvalidPrimaryKey(fields[0], str(error)) from None


def key_text(document: Mapping[str, Any], fields: Sequence[str]) -> str:
    """Return the key as a string: the single value, or several joined by commas."""
    values = [_text(document, field) for field in fields]
    if len(values) > 1:
        # Escape the separator, or ("a,b", "c") would collide with ("a", "b,c").
        values = [value.replace("%", "%25").replace(_SEPARATOR, "%2C") for value in values]
    return _SEPARATOR.join(values)


def key_parts(text: str) -> list[str]:
    """Return the values, as strings, from which `key_text` made a compound key."""
    return [part.replace("%2C", _SEPARATOR).replace("%25", "%") for part in text.split(_SEPARATOR)]


def key_of_values(values: Sequence[Any]) -> str | None:
    """Return the key of the row that has values equal to these; None if there can be none."""
    names = [str(at) for at in range(len(values))]
    normalized = [int(value) if value.__class__ is float and value.is_integer() else value for value in values]
    try:
        return key_text(dict(zip(names, normalized, strict=True)), names)
    except InvalidPrimaryKey:
        return None


def _text(document: Mapping[str, Any], field: str) -> str:
    value = document.get(field)
    if value.__class__ is str:
        return str(value)
    if value.__class__ is int:
        return str(value)
    if value is None:
        raise InvalidPrimaryKey(field, f"{field} is part of the primary key, and is missing")
    raise InvalidPrimaryKey(field, f"{field} is part of the primary key and must be a string or an integer")
