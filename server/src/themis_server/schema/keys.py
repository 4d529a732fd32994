"""The key of a row, made of the values that tell it from others: so there can be no two with the same."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

from themis_server._generated.names import InvalidName, Key, key_of

_BETWEEN: Final = ","


class NoKey(ValueError):
    """The document has no key; it says why, and which attribute is to blame."""

    def __init__(self, column: str, why: str) -> None:
        super().__init__(why)
        self.column = column


def row_key(document: Mapping[str, Any], fields: Sequence[str]) -> Key:
    """Return the key of a document; raises `NoKey` if a value is missing, or can be no key."""
    try:
        return key_of(key_text(document, fields))
    except InvalidName as error:
        raise NoKey(fields[0], str(error)) from None


def key_text(document: Mapping[str, Any], fields: Sequence[str]) -> str:
    """Return a key as it is written: the text of the one value, or of several with commas between them."""
    values = [_text(document, field) for field in fields]
    if len(values) > 1:
        # What separates them must not come from inside, or ("a,b", "c") would be ("a", "b,c").
        values = [value.replace("%", "%25").replace(_BETWEEN, "%2C") for value in values]
    return _BETWEEN.join(values)


def key_of_values(values: Sequence[Any]) -> str | None:
    """Return the key of the row that has values equal to these; None if there can be none."""
    names = [str(at) for at in range(len(values))]
    whole = [int(value) if value.__class__ is float and value.is_integer() else value for value in values]
    try:
        return key_text(dict(zip(names, whole, strict=True)), names)
    except NoKey:
        return None


def _text(document: Mapping[str, Any], field: str) -> str:
    value = document.get(field)
    if value.__class__ is str:
        return str(value)
    if value.__class__ is int:
        return str(value)
    if value is None:
        raise NoKey(field, f"{field} is part of the primary key, and is missing")
    raise NoKey(field, f"{field} is part of the primary key, which is made of texts and integers")
