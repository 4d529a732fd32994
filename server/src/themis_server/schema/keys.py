"""Derives a row's key from its primary key columns, which makes them unique."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Mapping, Sequence
from typing import Any, Final, NamedTuple
from uuid import UUID, uuid5

from themis_server._generated.names import NAME_BYTES_MAX, InvalidName, Key, key_of, looks_like_uuid, normalized
from themis_server.storage.references import UUID_CHARACTERS

_SEPARATOR: Final = ","
UUID_NAMESPACE: Final = UUID("e58623f6-ef55-5617-8b3c-41fc1b746e35")
_INTEGER: Final = re.compile(r"0|-?[1-9][0-9]{0,19}")


class KeyField(NamedTuple):
    """An attribute of a primary key, or of a foreign key to the collection `parent`."""

    path: tuple[str, ...]
    parent: str = ""
    is_part: bool = False
    """Whether the key has further attributes."""
    is_integer: bool = False
    """Whether it holds only integers and nulls, so that each key has one spelling."""
    may_dangle: bool = False
    """Whether a stored foreign key may lack its parent, because it is not known to be validated."""


class InvalidPrimaryKey(ValueError):
    """No key can be derived from the document; `column` is the offending attribute."""

    def __init__(self, column: str, reason: str) -> None:
        super().__init__(reason)
        self.column = column


def row_key(document: Mapping[str, Any], fields: Sequence[str]) -> Key:
    """Return the key of a document; raises `InvalidPrimaryKey` if a value is missing or unusable."""
    return key_of_text(key_text(document, fields))


def key_of_text(text: str) -> Key:
    """Return the key of the row with a `key_text`."""
    try:
        return key_of(text)
    except InvalidName:
        return Key(hashed_uuid(text), "")


def hashed_uuid(text: str) -> str:
    """Return the UUID of a row whose `key_text` is not a valid key, such as `2026/42`."""
    return str(uuid5(UUID_NAMESPACE, f"row:{text}"))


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
    if len(values) == 1 and values[0].__class__ in (str, int):
        return str(values[0])
    names = [str(at) for at in range(len(values))]
    whole = [int(value) if value.__class__ is float and value.is_integer() else value for value in values]
    try:
        return key_text(dict(zip(names, whole, strict=True)), names)
    except InvalidPrimaryKey:
        return None


def key_spellings(key: str) -> list[Any]:
    """Return the values by which a foreign key may refer to a key."""
    if _INTEGER.fullmatch(key):
        return [key, int(key)]
    other = key.upper() if _is_uuid(key) else unicodedata.normalize("NFD", key) if len(key) <= NAME_BYTES_MAX else key
    return [key] if other == key else [key, other]


def spelled_key(value: Any) -> Any:
    """Return the key that has a value among its `key_spellings`; the value itself if there is no other."""
    if value.__class__ is str:
        key: str | None = value.lower() if _is_uuid(value) else normalized(value)
    else:
        key = key_of_values([value])
    return key if key is not None and key != value and value in key_spellings(key) else value


def _is_uuid(text: str) -> bool:
    return len(text) == UUID_CHARACTERS and looks_like_uuid(text)


def _text(document: Mapping[str, Any], field: str) -> str:
    value = document.get(field)
    if value.__class__ is str:
        return str(value)
    if value.__class__ is int:
        return str(value)
    if value is None:
        raise InvalidPrimaryKey(field, f"{field} is part of the primary key, and is missing")
    raise InvalidPrimaryKey(field, f"{field} is part of the primary key and must be a string or an integer")
