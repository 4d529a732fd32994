"""Maps PostgreSQL's types to JSON.

PostgreSQL's `to_json` does most of the work. What it writes differently from the SDKs is converted here, at any depth
of arrays, domains and composite types. All other values pass through unparsed.
"""

from __future__ import annotations

import base64
import re
from collections.abc import Callable, Mapping
from decimal import Decimal
from functools import partial
from typing import Any, Final, NamedTuple, TypeAlias

import msgspec

from themis_cli.databases.differences import Difference, UniqueDifference
from themis_cli.databases.json_numbers import storable_json
from themis_cli.databases.source import SourceOptions
from themis_cli.files.timestamps import fraction_text

__all__ = ["TypeCatalog", "ValueType"]

_Converter: TypeAlias = Callable[[msgspec.Raw], Any]
"""Converts a value other than null."""

_NULL: Final = msgspec.Raw(b"null")
_HEADER_BYTES: Final = 4
"""Added to the length or precision in a type modifier."""
_INTEGER_DIGITS_MAX: Final = 18
_FIRST_USER_OID: Final = 16_384
_STRING: Final = {"type": ["string"]}
_INTEGER: Final = {"type": ["integer"]}
_NUMBER: Final = {"type": ["number"]}
_DURATION: Final = re.compile(r"P(?:#Y)?(?:#M)?(?:#D)?(?:T(?:#H)?(?:#M)?(?:#S)?)?".replace("#", "(-?[0-9.]+)"))
_UNIT_SECONDS: Final = (360 * 86_400, 30 * 86_400, 86_400, 3600, 60, 1)
_FRACTIONAL: Final = ("time", "timestamp", "timestamptz", "interval")
_SQL_TYPES: Final = {"bpchar": "char", "date": "date(0)", **{name: name for name in (*_FRACTIONAL, "uuid")}}
_INTEGER_BITS: Final = {"int2": 16, "int4": 32, "int8": 64}
_FLOAT4_MAX: Final = 3.4028235e38
_ALL_FIELDS: Final = 0x7FFF
_ALL_DIGITS: Final = 0xFFFF
"""The two halves of an interval's modifier, if it restricts nothing."""
_LIMITS: Final = ("minimum", "maximum", "maxLength")
_text: Final = msgspec.json.Decoder(str).decode
_items: Final = msgspec.json.Decoder(list[msgspec.Raw]).decode
_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


class ValueType(NamedTuple):
    """How the values of a type are copied.

    Attributes:
        name: The name of the type, or of a domain's base type.
        schema: See `Column`, also for `kind`.
        casts: Applied in the query, where `to_json` would lose digits or follow a locale.
        difference: Why its values compare differently, whichever they are.
        uniqueness: Why a unique index of them differs.
        precision: As it follows the name in a declaration.
    """

    name: str
    schema: Mapping[str, Any]
    kind: str = ""
    converter: _Converter | None = None
    casts: tuple[str, ...] = ()
    has_intervals: bool = False
    difference: Difference | None = None
    uniqueness: UniqueDifference | None = None
    precision: str = ""

    @property
    def sql_type(self) -> str | None:
        """See `Column`."""
        if self.name in (*_FRACTIONAL, "numeric") and self.precision:
            return self.name + self.precision
        return None if self.difference is Difference.DURATION_TEXT else _SQL_TYPES.get(self.name)

    def select(self, sql: str) -> str:
        """Return the expression that reads a value of this type."""
        return "::".join([f"({sql})", *self.casts])

    def convert(self, value: msgspec.Raw) -> Any:
        """Convert the JSON of that expression."""
        return value if self.converter is None or value == _NULL else self.converter(value)


def _date(value: msgspec.Raw) -> str:
    """Years beyond 1 to 9999 are written as in ISO 8601, in which 1 BC is the year 0."""
    text = _text(value)
    if (text[4] == "-" and text[-1] != "C") or text.endswith("infinity"):
        return text
    digits, _dash, rest = text.removesuffix(" BC").partition("-")
    year = 1 - int(digits) if text.endswith(" BC") else int(digits)
    return f"{year:+07}-{rest}" if year else f"0000-{rest}"


def _timestamp(zone: str, options: SourceOptions, value: msgspec.Raw) -> str:
    text = _date(value).removesuffix("+00:00")
    if text.endswith("infinity"):
        return text
    seconds, _, fraction = text.partition(".")
    return f"{seconds}{fraction_text(fraction, has_nine_digits=options.has_nine_digits)}{zone}"


def _time(value: msgspec.Raw) -> str:
    text = _text(value)
    return text.ljust(len("00:00:00.000000"), "0") if "." in text else text


def _seconds(value: msgspec.Raw) -> msgspec.Raw | str:
    """A day has 24 hours and a month 30 days, as in PostgreSQL's comparisons."""
    if (parts := _DURATION.fullmatch(text := _text(value))) is None:
        return text
    total = sum(Decimal(part) * unit for part, unit in zip(parts.groups("0"), _UNIT_SECONDS, strict=True))
    return msgspec.Raw(f"{total:.6f}".rstrip("0").rstrip("."))


def _unpadded(value: msgspec.Raw) -> str:
    return _text(value).rstrip(" ")


def _bytes(value: msgspec.Raw) -> str:
    return base64.b64encode(bytes.fromhex(_text(value).removeprefix("\\x"))).decode()


def _oid(value: msgspec.Raw) -> int:
    return int(_text(value))


def _array(element: ValueType, value: msgspec.Raw) -> list[Any]:
    return [_array(element, item) if bytes(item).startswith(b"[") else element.convert(item) for item in _items(value)]


def _composite(fields: Mapping[str, ValueType], value: msgspec.Raw) -> dict[str, Any]:
    return {name: fields[name].convert(member) for name, member in _members(value).items()}


def _nested(type_: ValueType) -> ValueType:
    return type_._replace(difference=Difference.NESTED, uniqueness=UniqueDifference.NESTED)


def _within(schema: Mapping[str, Any], minimum: float, maximum: float) -> dict[str, Any]:
    return {**schema, "minimum": minimum, "maximum": maximum}


def _known_types(options: SourceOptions) -> list[ValueType]:
    moment, rounded = {**_STRING, "format": "date-time"}, UniqueDifference.PRECISION
    local, instant = partial(_timestamp, "", options), partial(_timestamp, "Z", options)
    return [
        ValueType("bool", {"type": ["boolean"]}, "boolean"),
        *(
            ValueType(name, _within(_INTEGER, -(1 << bits - 1), (1 << bits - 1) - 1), "number")
            for name, bits in _INTEGER_BITS.items()
        ),
        ValueType("oid", _within(_INTEGER, 0, (1 << 32) - 1), "number", _oid),
        ValueType("float8", _NUMBER, "number", storable_json),
        ValueType("float4", _within(_NUMBER, -_FLOAT4_MAX, _FLOAT4_MAX), "number", storable_json, uniqueness=rounded),
        ValueType("numeric", _NUMBER, "number", storable_json),
        ValueType("money", _NUMBER, casts=("numeric",), uniqueness=rounded),
        *(ValueType(name, _STRING, "text") for name in ("text", "varchar", "name")),
        ValueType("citext", _STRING, casts=("text",)),
        ValueType(
            "bpchar", _STRING, "text", _unpadded, difference=Difference.PADDING, uniqueness=UniqueDifference.PADDING
        ),
        ValueType("uuid", {**_STRING, "format": "uuid"}, "uuid"),
        ValueType("bytea", {**_STRING, "contentEncoding": "base64"}, converter=_bytes, difference=Difference.BYTES),
        ValueType("date", {**_STRING, "format": "date"}, "date", _date),
        ValueType("time", _STRING, converter=_time),
        ValueType("timestamp", moment, "timestamp", local),
        ValueType("timestamptz", moment, "timestamptz", instant),
        ValueType("interval", _NUMBER, "number", _seconds, has_intervals=True),
        *(_nested(ValueType(name, {}, converter=storable_json)) for name in ("json", "jsonb")),
        _nested(ValueType("hstore", {"type": ["object"]})),
        *(_nested(ValueType(name, {"type": ["array"]}, casts=("text", "json"))) for name in ("vector", "halfvec")),
    ]


class TypeCatalog:
    """The types of a database, from the rows of `postgres_catalog.TYPES` and `COLUMNS`."""

    def __init__(self, types: Mapping[int, Any], columns: Mapping[int, list[Any]], options: SourceOptions) -> None:
        self._types, self._columns = types, columns
        self._known = {known.name: known for known in _known_types(options)}
        if options.assumes_utc:
            self._known["timestamp"] = self._known["timestamptz"]
        if options.keeps_padding:
            self._known["bpchar"] = _text_type("bpchar", Difference.AS_TEXT)

    def domains(self, oid: int) -> list[Any]:
        """Return the chain of domains from a type to its base type."""
        found = self._types[oid]
        return [found, *self.domains(found.base)] if found.kind == "d" else []

    def resolve(self, oid: int, modifier: int, *, text_intervals: bool = False) -> ValueType:
        """Describe a type, whose modifier is a length or a precision. Intervals become seconds, or stay text."""
        found, resolve = self._types[oid], partial(self.resolve, text_intervals=text_intervals)
        if found.kind == "d":
            return resolve(found.base, found.modifier)
        if found.kind == "e":
            order = None if found.labels == sorted(found.labels) else Difference.ENUM
            return ValueType("enum", {**_STRING, "enum": found.labels}, "text", difference=order)
        if found.kind == "c":
            members = self._columns.get(found.relation, ())
            return _record_type({one.name: resolve(one.type, one.modifier) for one in members})
        if found.is_array:
            return _array_type(resolve(found.element, modifier))
        if found.name in ("bit", "varbit") and oid < _FIRST_USER_OID:
            return _bit_type(found.name, modifier)
        if found.kind != "b" or (known := self._known.get(found.name)) is None:
            # An extension may define its own JSON, which need not keep all of a value.
            return _text_type(found.name, Difference.AS_TEXT)._replace(casts=("text",) * (oid >= _FIRST_USER_OID))
        if known.has_intervals and text_intervals:
            return _text_type(known.name, Difference.DURATION_TEXT)
        return known if modifier < 0 else _with_modifier(known, modifier)


def _text_type(name: str, difference: Difference) -> ValueType:
    return ValueType(name, _STRING, difference=difference, uniqueness=UniqueDifference.SPELLING)


def _bit_type(name: str, length: int) -> ValueType:
    lengths = (
        {} if length < 0 else {"maxLength": length} if name == "varbit" else {"minLength": length, "maxLength": length}
    )
    return ValueType(name, {**_STRING, "pattern": "^[01]*$", **lengths})


def _record_type(fields: Mapping[str, ValueType]) -> ValueType:
    return _nested(ValueType("record", {"type": ["object"]}, converter=partial(_composite, fields)))._replace(
        has_intervals=any(field.has_intervals for field in fields.values()),
    )


def _array_type(element: ValueType) -> ValueType:
    if element.name == "array":  # a domain over an array: its converter takes any depth, but its casts do not
        return element._replace(casts=())
    casts = tuple(f"{cast}[]" for cast in element.casts)
    converter = element.converter if element.converter in (None, storable_json) else partial(_array, element)
    # These keywords ignore the nulls and the inner arrays among the elements.
    limits = {name: element.schema[name] for name in _LIMITS if name in element.schema}
    schema = {"type": ["array"], **({"items": {**limits, "items": limits}} if limits else {})}
    return _nested(element._replace(name="array", schema=schema, kind="", converter=converter, casts=casts))


def _with_modifier(known: ValueType, modifier: int) -> ValueType:
    if known.name in ("varchar", "bpchar"):
        return known._replace(schema={**known.schema, "maxLength": modifier - _HEADER_BYTES})
    if known.name == "numeric":
        digits, bits = divmod(modifier - _HEADER_BYTES, 1 << 16)
        scale = (bits ^ 1024) - 1024  # eleven bits, with a sign
        converter = None if max(digits, bits) <= _INTEGER_DIGITS_MAX else known.converter
        return known._replace(converter=converter, precision=f"({digits},{scale})")
    if known.name in _FRACTIONAL:
        fields, digits = divmod(modifier, 1 << 16)
        uniqueness = None if fields in (0, _ALL_FIELDS) else UniqueDifference.PRECISION
        return known._replace(precision="" if digits == _ALL_DIGITS else f"({digits})", uniqueness=uniqueness)
    return known
