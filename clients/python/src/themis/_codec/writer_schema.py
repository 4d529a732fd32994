"""Derives the writer schema of a type: which attributes it declares, and their defaults, as they are stored.

With it the server keeps the attributes that a type lacks, and tells unset values from others (see `WriterSchema` in
spec/openapi.yaml).
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import InitVar
from decimal import Decimal
from functools import lru_cache
from typing import Any, ClassVar, Final, get_origin

import msgspec

from themis._codec.declared_fields import DeclaredField, declared_fields, default_of
from themis._codec.field_codec import FieldCodec, codec_of
from themis._codec.json_codec import ascii_json, decode_document, encode_document
from themis._codec.pydantic_models import is_model
from themis._codec.typed_decoding import SYSTEM_ATTRIBUTES

__all__ = ["defaults_in", "replacing", "stored_default", "varying_defaults", "writer_schema_of"]

_CONSTANT_FACTORIES: Final = (bool, int, float, str, bytes, Decimal, list, dict, set, frozenset, tuple)
_DATE: Final = re.compile(rb'"\d{4}-\d\d-\d\d')


@lru_cache(maxsize=1024)
def writer_schema_of(kind: Any) -> str | None:
    """Return the schema as JSON in ASCII; None for a type that holds any attribute and has no defaults."""
    describer = _Describer(kind)
    root = describer.record(kind, None) if declared_fields(kind) else describer.value(codec_of(kind))
    if not root or root == {"additionalProperties": True}:
        return None
    return ascii_json(msgspec.json.encode({**root, "$defs": describer.records} if describer.records else root))


@lru_cache(maxsize=1024)
def defaults_in(writer_schema: str | None) -> Mapping[str, Any]:
    """Return the defaults of the top-level attributes."""
    properties = decode_document((writer_schema or "{}").encode(), msgspec.Raw).get("properties", {})
    return {name: one["default"] for name, one in properties.items() if "default" in one}


@lru_cache(maxsize=1024)
def replacing(writer_schema: str) -> str:
    """Return a schema with the same defaults, whose put keeps nothing."""
    properties = {name: {"default": default} for name, default in defaults_in(writer_schema).items()}
    return ascii_json(msgspec.json.encode({"properties": properties, "additionalProperties": True}))


@lru_cache(maxsize=1024)
def varying_defaults(kind: Any) -> Mapping[str, Callable[[], Any]]:
    """Return by stored name the factories of the top-level defaults that no schema can hold, such as the time."""
    return {
        field.stored_name: factory
        for field, codec in (_stored_fields(kind, None) if declared_fields(kind) else ())
        if (factory := default_of(kind, field.name)[1]) is not None and stored_default(codec) is None
    }


def stored_default(codec: FieldCodec) -> msgspec.Raw | None:
    """Return the default of a field as it is stored; None unless it has a constant one other than null."""
    if codec.owner is None:
        return None
    default, factory = default_of(codec.owner[0], codec.owner[1].name)
    if factory is None:
        return _stored(codec, lambda: default)
    if factory in _CONSTANT_FACTORIES:
        return _stored(codec, factory)
    # Containers need a factory even if they are constant. That of a scalar may count, and is not called.
    if not (codec.fields or codec.elements or codec.extras) or (first := _stored(codec, factory)) is None:
        return None
    return first if first == _stored(codec, factory) and not _DATE.search(first) else None


def _stored(codec: FieldCodec, make: Callable[[], Any]) -> msgspec.Raw | None:
    try:
        if (value := make()) is None:
            return None
        return msgspec.Raw(encode_document({"": value if codec.dump is None else codec.dump(value)})[4:-1])
    except Exception:  # a default need not be of its field's type, and a serializer may raise anything
        return None


class _Describer:
    """Describes the parts of one type. Each nested record is described once, in `records`."""

    def __init__(self, root: Any) -> None:
        self.records: dict[str, dict[str, Any]] = {}
        self._references: dict[Any, str] = {root: "#"}
        self._open_containers: list[Any] = []

    def value(self, codec: FieldCodec) -> dict[str, Any]:
        """Describe a value. Scalars add nothing to a union."""
        if codec.is_untyped or codec.is_custom:
            return {}
        branches = [one for kind in codec.types if (one := self._alternative(kind, codec))]
        return {"anyOf": branches} if len(branches) > 1 else branches[0] if branches else {}

    def record(self, kind: Any, outer: FieldCodec | None) -> dict[str, Any]:
        """Describe a record by its fields."""
        record = get_origin(kind) or kind
        if getattr(record, "__pydantic_root_model__", False) or _has_own_layout(record):
            return {}
        properties: dict[str, Any] = {name: {} for name in _other_spellings(record)}
        required: list[str] = []
        for field, codec in _stored_fields(kind, outer):
            default = stored_default(codec)
            described = self.value(codec)
            properties[field.stored_name] = described if default is None else {**described, "default": default}
            required += [field.stored_name] if field.is_required and codec.owner is not None else []
        schema: dict[str, Any] = {"properties": properties} | ({"required": required} if required else {})
        if is_model(record) and record.model_config.get("extra") == "allow":
            schema["additionalProperties"] = True
        return schema

    def _alternative(self, kind: Any, union: FieldCodec) -> dict[str, Any]:
        if kind is float:
            return {} if Decimal in union.types else {"format": "double"}
        if declared_fields(get_origin(kind) or kind):
            if kind not in self._references:
                name = str(len(self.records) + 1)
                self._references[kind], self.records[name] = f"#/$defs/{name}", {}  # before its fields take names
                self.records[name] = self.record(kind, union)
            return {"$ref": self._references[kind]}
        codec = FieldCodec(kind, union.dump)
        if not (inner := codec.elements or codec.extras) or kind in self._open_containers:  # a recursive alias
            return {}
        self._open_containers.append(kind)
        parts = [one for each in inner if (one := self.value(each))]
        self._open_containers.pop()
        part = {"anyOf": parts} if len(parts) > 1 else parts[0] if parts else None
        if codec.elements:
            return {} if part is None else {"items": part}
        return {"additionalProperties": part or True}


def _stored_fields(kind: Any, outer: FieldCodec | None) -> Iterator[tuple[DeclaredField, FieldCodec]]:
    record = get_origin(kind) or kind
    for field, codec in FieldCodec(kind, None if outer is None else outer.dump).fields:
        if is_model(record):
            own = record.model_fields.get(field.name)
            is_stored = field.name in record.model_computed_fields if own is None else not own.exclude
        else:
            is_stored = get_origin(field.type) is not ClassVar and not isinstance(field.type, InitVar)
        if is_stored and field.stored_name not in SYSTEM_ATTRIBUTES:
            yield field, codec


def _has_own_layout(record: Any) -> bool:
    """Whether a record is not stored as an object of its fields."""
    if is_model(record):
        return any(one.info.mode == "plain" for one in record.__pydantic_decorators__.model_serializers.values())
    return bool(getattr(getattr(record, "__struct_config__", None), "array_like", False))


def _other_spellings(record: Any) -> Iterator[str]:
    """The other attributes that a model reads its fields from. If one was kept, it could override what is written."""
    for field in record.model_fields.values() if is_model(record) else ():
        for alias in getattr(field.validation_alias, "choices", [field.validation_alias]):
            if isinstance(alias, str) and alias not in SYSTEM_ATTRIBUTES and not field.exclude:
                yield alias
