"""Maps PostgreSQL's types to JSON.

PostgreSQL's `to_json` does most of the work. What it writes differently from the SDKs is converted here, at any depth
of arrays, domains and composite types. All other values pass through unparsed.
"""

from __future__ import annotations

import base64
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any, Final, NamedTuple, TypeAlias

import msgspec

from themis.databases.json_numbers import storable_json

__all__ = ["TypeCatalog", "ValueType"]

_Converter: TypeAlias = Callable[[msgspec.Raw, int | None], Any]
"""Converts a value other than null, given the number of fractional digits of timestamps."""

_NULL: Final = msgspec.Raw(b"null")
_HEADER_BYTES: Final = 4
"""Added to the length or precision in a type modifier."""
_INTEGER_DIGITS_MAX: Final = 18
_FIRST_USER_OID: Final = 16_384
_STRING: Final = {"type": ["string"]}
_INTEGER: Final = {"type": ["integer"]}
_text: Final = msgspec.json.Decoder(str).decode
_items: Final = msgspec.json.Decoder(list[msgspec.Raw]).decode
_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


class ValueType(NamedTuple):
    """How the values of a type are copied.

    Attributes:
        name: The name of the type, or of a domain's base type.
        schema: See `Column`, also for `kind`.
        casts: Applied in the query, where `to_json` would lose digits or follow a locale.
    """

    name: str
    schema: Mapping[str, Any]
    kind: str = ""
    converter: _Converter | None = None
    casts: tuple[str, ...] = ()
    has_timestamps: bool = False

    def select(self, sql: str) -> str:
        """Return the expression that reads a value of this type."""
        return "::".join([f"({sql})", *self.casts])

    def convert(self, value: msgspec.Raw, digits: int | None) -> Any:
        """Convert the JSON of that expression."""
        return value if self.converter is None or value == _NULL else self.converter(value, digits)


def _date(value: msgspec.Raw, _: int | None) -> str:
    """Years beyond 1 to 9999 are written as in ISO 8601, in which 1 BC is the year 0."""
    text = _text(value)
    if (text[4] == "-" and text[-1] != "C") or text.endswith("infinity"):
        return text
    digits, _dash, rest = text.removesuffix(" BC").partition("-")
    year = 1 - int(digits) if text.endswith(" BC") else int(digits)
    return f"{year:+07}-{rest}" if year else f"0000-{rest}"


def _timestamp(zone: str, value: msgspec.Raw, digits: int | None) -> str:
    text = _date(value, digits).removesuffix("+00:00")
    if text.endswith("infinity"):
        return text
    if digits is None:
        return text + zone
    seconds, _, fraction = text.partition(".")
    return f"{seconds}.{fraction.ljust(digits, '0')[:digits]}{zone}"


def _bytes(value: msgspec.Raw, _: int | None) -> str:
    return base64.b64encode(bytes.fromhex(_text(value).removeprefix("\\x"))).decode()


def _oid(value: msgspec.Raw, _: int | None) -> int:
    return int(_text(value))


def _numbers(value: msgspec.Raw, _: int | None) -> msgspec.Raw:
    return storable_json(value)


def _array(element: ValueType, value: msgspec.Raw, digits: int | None) -> list[Any]:
    return [
        _array(element, item, digits) if bytes(item).startswith(b"[") else element.convert(item, digits)
        for item in _items(value)
    ]


def _composite(fields: Mapping[str, ValueType], value: msgspec.Raw, digits: int | None) -> dict[str, Any]:
    return {name: fields[name].convert(member, digits) for name, member in _members(value).items()}


_KNOWN: Final = {
    known.name: known
    for known in (
        ValueType("bool", {"type": ["boolean"]}, "boolean"),
        *(ValueType(name, _INTEGER, "number") for name in ("int2", "int4", "int8")),
        ValueType("oid", _INTEGER, "number", _oid),
        *(ValueType(name, {"type": ["number"]}, "number", _numbers) for name in ("float4", "float8", "numeric")),
        ValueType("money", {"type": ["number"]}, casts=("numeric",)),
        *(ValueType(name, _STRING, "text") for name in ("text", "varchar", "name")),
        ValueType("uuid", {**_STRING, "format": "uuid"}, "uuid"),
        ValueType("bytea", {**_STRING, "contentEncoding": "base64"}, converter=_bytes),
        ValueType("date", {**_STRING, "format": "date"}, "date", _date),
        *(
            ValueType(name, {**_STRING, "format": "date-time"}, name, partial(_timestamp, zone), has_timestamps=True)
            for name, zone in (("timestamp", ""), ("timestamptz", "Z"))
        ),
        *(ValueType(name, {}, converter=_numbers) for name in ("json", "jsonb")),
        ValueType("hstore", {"type": ["object"]}),
        *(ValueType(name, {"type": ["array"]}, casts=("text", "json")) for name in ("vector", "halfvec")),
    )
}


class TypeCatalog:
    """The types of a database, from the rows of `postgres_catalog.TYPES` and `COLUMNS`."""

    def __init__(self, types: Mapping[int, Any], columns: Mapping[int, list[Any]]) -> None:
        self._types, self._columns = types, columns

    def domains(self, oid: int) -> list[Any]:
        """Return the chain of domains from a type to its base type."""
        found = self._types[oid]
        return [found, *self.domains(found.base)] if found.kind == "d" else []

    def resolve(self, oid: int, modifier: int) -> ValueType:
        """Describe a type, whose modifier is a length or a precision."""
        found = self._types[oid]
        if found.kind == "d":
            return self.resolve(found.base, found.modifier)
        if found.kind == "e":
            return ValueType("enum", {**_STRING, "enum": found.labels}, "text")
        if found.kind == "c":
            fields = {one.name: self.resolve(one.type, one.modifier) for one in self._columns.get(found.relation, ())}
            has_timestamps = any(field.has_timestamps for field in fields.values())
            return ValueType("record", {"type": ["object"]}, "", partial(_composite, fields), (), has_timestamps)
        if found.is_array:
            return _array_type(self.resolve(found.element, modifier))
        if found.kind != "b" or (known := _KNOWN.get(found.name)) is None:
            # An extension may define its own JSON, which need not keep all of a value.
            known = ValueType(found.name, _STRING, casts=("text",) if oid >= _FIRST_USER_OID else ())
        return known if modifier < 0 else _with_modifier(known, modifier - _HEADER_BYTES)


def _array_type(element: ValueType) -> ValueType:
    if element.name == "array":  # a domain over an array: its converter takes any depth, but its casts do not
        return element._replace(casts=())
    casts = tuple(f"{cast}[]" for cast in element.casts)
    converter = element.converter if element.converter in (None, _numbers) else partial(_array, element)
    return ValueType("array", {"type": ["array"]}, "", converter, casts, element.has_timestamps)


def _with_modifier(known: ValueType, modifier: int) -> ValueType:
    if known.name in ("varchar", "bpchar"):
        return known._replace(schema={**known.schema, "maxLength": modifier})
    if known.name == "numeric" and max(divmod(modifier, 1 << 16)) <= _INTEGER_DIGITS_MAX:
        return known._replace(converter=None)
    return known
