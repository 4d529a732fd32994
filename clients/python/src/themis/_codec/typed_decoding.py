"""Decodes documents as the application's types: dataclasses, Structs, TypedDicts and pydantic models."""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import time, timedelta
from functools import lru_cache
from typing import Any, Final, get_args, get_origin, get_type_hints

import msgspec
from msgspec import inspect

from themis._codec.declared_fields import declared_fields
from themis._codec.exact_float import parse_float
from themis._codec.mismatches import describe_mismatch
from themis._codec.precise_times import duration_of, with_nanoseconds
from themis._codec.pydantic_models import ModelDecoder, is_model
from themis._codec.standard_types import RealDateTypes, bytes_of_buffer, from_json_value
from themis.errors import ConfigurationError, EncodingError

__all__ = ["SYSTEM_ATTRIBUTES", "TypedDecoder", "contains_model", "decoder_of"]

SYSTEM_ATTRIBUTES: Final = ("_key", "_id", "_rev")
_DIGITS: Final = bytes.maketrans(b"123456789", b"000000000")
_FINE_FRACTION: Final = b".0000000"
_LONG_NUMBER: Final = b"0" * 16
_MISMATCH: Final = re.compile(r"(?:.* field `([^`]*)`|.*?)(?: - at `(?:key` in `)?\$([^`]*)`)?", re.DOTALL)
_decode_exactly: Final = msgspec.json.Decoder(float_hook=msgspec.Raw).decode


class TypedDecoder:
    """Decodes documents as one type. Raises ConfigurationError for a type that JSON cannot be decoded as."""

    def __init__(self, kind: Any) -> None:
        self._name = getattr(kind, "__name__", kind)
        self._decode: Callable[[bytes], Any]
        try:
            if contains_model(kind):
                models = ModelDecoder(kind)
                self._decode, self._names = models.decode, models.names
                self._keeps_extras = getattr(kind, "model_config", {}).get("extra") == "allow"
            else:
                self._decoder = msgspec.json.Decoder(kind, dec_hook=from_json_value)
                self._info = inspect.type_info(kind)
                self._decode = getattr(kind, "model_validate_json", self._decode_natively)
                self._names = set(_fields(self._info))
                self._keeps_extras = False
        except TypeError as error:
            raise ConfigurationError(f"documents cannot be decoded as {kind!r}: {error}") from error
        fields = {field.stored_name: field for field in declared_fields(kind)}
        self._revision_type = int if "_rev" in fields and fields["_rev"].type in (int, int | None) else str

    def decode_entity(self, body: bytes, what: str, key: str, version: int | None) -> Any:
        """Decode a document read by key, and fill its `_key` and `_rev`."""
        filled: dict[str, Any] = {}
        if "_key" in self._names:
            filled["_key"] = key
        if "_rev" in self._names and version:
            filled["_rev"] = self._revision_type(version)
        if not filled:
            return self.decode(body, what, key)
        members = body.lstrip()[1:].lstrip()
        separator = b"" if members.startswith(b"}") else b","
        return self.decode(msgspec.json.encode(filled)[:-1] + separator + members, what, key)

    def decode(self, body: bytes, what: str, key: str | None = None) -> Any:
        """Decode JSON. Raises EncodingError, naming `what`, on a mismatch."""
        try:
            decoded = self._decode(body)
        except ValueError as error:
            # The errors of both msgspec and pydantic are ValueErrors.
            mismatch = EncodingError(f"{what} is not a valid {self._name}: {describe_mismatch(error, body)}")
            mismatch.key, mismatch.field = key, _field_of(error)
        else:
            shape = body.translate(_DIGITS)
            has_many_digits = _FINE_FRACTION in shape or _LONG_NUMBER in shape.replace(b".", b"")
            return _restore(decoded, _decode_exactly(body)) if has_many_digits else decoded
        raise mismatch  # outside the handler, because the original error holds the document

    def convert(self, row: dict[str, Any], collection: str) -> Any:
        """Decode a row whose fractions were left encoded, exactly as `get` would."""
        if "_rev" in self._names and (revision := row.get("_rev")):
            row = {**row, "_rev": self._revision_type(revision)}
        return self.decode(msgspec.json.encode(self._declared(row)), f"{collection}/{row['_key']}", row["_key"])

    def convert_row(self, row: Any) -> Any:
        """Like `convert`, for any row of a query."""
        if row.__class__ is dict and row.get("_rev"):
            row = {**row, "_rev": self._revision_type(row["_rev"])}
        key = row.get("_key") if row.__class__ is dict else None
        what = "a row" if key is None else f"the row of {key!s:.200}"
        return self.decode(msgspec.json.encode(self.accepted(row)), what, key)

    def accepted(self, row: Any) -> Any:
        """Return a query row without the system attributes that the type might reject."""
        return self._declared(row) if row.__class__ is dict and not self._keeps_extras else row

    def _declared(self, row: dict[str, Any]) -> dict[str, Any]:
        if not self._names:
            return row  # a mapping takes any attribute
        return {name: value for name, value in row.items() if name in self._names or name not in SYSTEM_ATTRIBUTES}

    def _decode_natively(self, body: bytes) -> Any:
        try:
            return self._decoder.decode(body)
        except msgspec.ValidationError:
            return self._decoder.decode(msgspec.json.encode(_adapted(self._info, _decode_exactly(body))))


decoder_of: Final[Callable[[Any], TypedDecoder]] = lru_cache(maxsize=1024)(TypedDecoder)


def _field_of(error: Any) -> str | None:
    """The path of the first attribute that an error of pydantic or msgspec is about."""
    if hasattr(error, "errors"):
        return ".".join(map(str, error.errors()[0]["loc"])) or None
    name, path = found.groups("") if (found := _MISMATCH.fullmatch(str(error))) else ("", "")
    return ".".join(re.findall(r"[^.\[\]]+", f"{path}.{name}")) or None


def contains_model(kind: Any, outer: tuple[Any, ...] = ()) -> bool:
    """Whether a type is a pydantic model or has one inside, at any depth."""
    if is_model(kind):
        return True
    if any(kind is each for each in outer):
        return False
    inner = list(get_args(kind))
    record: Any = get_origin(kind) or kind
    if hasattr(record, "__dataclass_fields__") or hasattr(record, "__required_keys__"):  # or a TypedDict
        inner += get_type_hints(record).values()
    return any(contains_model(each, (*outer, kind)) for each in inner)


def _members(info: inspect.Type) -> list[Any]:
    """The alternatives of a union, or the type itself."""
    if isinstance(info, inspect.Metadata):
        return _members(info.type)
    return (
        [member for each in info.types for member in _members(each)] if isinstance(info, inspect.UnionType) else [info]
    )


def _fields(info: inspect.Type) -> dict[str, inspect.Type]:
    return {field.encode_name: field.type for member in _members(info) for field in getattr(member, "fields", ())}


def _adapted(info: inspect.Type, value: Any) -> Any:
    """Convert the JSON of JavaScript's binary types where the type expects bytes, and seconds for a timedelta."""
    if value.__class__ is dict:
        tagged = [one for one in _members(info) if getattr(one, "tag_field", None)]
        info = next((one for one in tagged if value.get(one.tag_field) == one.tag), info)
    if value.__class__ is dict and (fields := _fields(info)):
        return {name: _adapted(fields[name], item) if name in fields else item for name, item in value.items()}
    if value.__class__ in (int, msgspec.Raw):
        kinds = {member.__class__ for member in _members(info)}
        is_duration = inspect.TimeDeltaType in kinds and kinds.isdisjoint((inspect.IntType, inspect.FloatType))
        return duration_of(value) if is_duration else value
    for member in _members(info):
        items = getattr(member, "item_types", None) or [field.type for field in getattr(member, "fields", ())]
        if items and value.__class__ is list and len(items) == len(value):  # a tuple
            return list(map(_adapted, items, value))
        if isinstance(member, inspect.CollectionType) and value.__class__ is list:
            return [_adapted(member.item_type, item) for item in value]
        if isinstance(member, inspect.DictType) and value.__class__ is dict:
            return {name: _adapted(member.value_type, item) for name, item in value.items()}
        if (
            isinstance(member, inspect.BytesType | inspect.ByteArrayType)
            and (data := bytes_of_buffer(value)) is not None
        ):
            return data
    return value


def _restore(value: Any, stored: Any) -> Any:
    """Give a decoded value the digits that Python's types have rounded, so that writing it back changes nothing."""
    kind = value.__class__
    if kind is float and stored.__class__ in (int, msgspec.Raw):
        exact = parse_float(f"{stored}.0" if stored.__class__ is int else bytes(stored).decode())
        return exact if float(exact) == value else value
    if kind in (RealDateTypes.DATETIME, time, timedelta):
        return with_nanoseconds(value, stored)
    if kind in (list, tuple) and stored.__class__ is list and len(value) == len(stored):
        return value.__class__(map(_restore, value, stored))
    if stored.__class__ is not dict:
        return value
    if kind is dict:
        return {name: _restore(member, stored.get(str(name))) for name, member in value.items()}
    assign = msgspec.structs.force_setattr if hasattr(kind, "__struct_fields__") else object.__setattr__
    for field in declared_fields(kind):
        if field.stored_name in stored and field.name in getattr(kind, "model_fields", (field.name,)):
            member = getattr(value, field.name, None)
            if (restored := _restore(member, stored[field.stored_name])) is not member:
                assign(value, field.name, restored)
    if is_model(value) and value.model_extra:
        value.model_extra.update(_restore(value.model_extra, stored))
    return value
