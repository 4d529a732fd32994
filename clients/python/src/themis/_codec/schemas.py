"""Accepts a collection schema as a JSON Schema, or as a class whose stored form it describes."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from copy import deepcopy
from datetime import timedelta
from decimal import Decimal
from importlib import import_module
from typing import Any, Final, Protocol, TypeAlias, cast, get_origin

import msgspec
from msgspec import inspect

from themis._codec.declared_fields import declared_fields
from themis._codec.field_codec import FieldCodec, codec_of
from themis._codec.json_codec import decode_document, encode_document
from themis._codec.precise_times import encode_time
from themis._codec.pydantic_models import is_model
from themis._codec.standard_types import RealDateTypes
from themis._codec.typed_decoding import SYSTEM_ATTRIBUTES, contains_model
from themis._codec.writer_schema import stored_default
from themis.errors import ConfigurationError, EncodingError

__all__ = ["SchemaProvider", "Shape", "to_json_schema"]

_HAVE_STORED_FORM: Final = (
    "decimal",
    "datetime",
    "date",
    "time",
    "timedelta",
    "uuid",
    "bytes",
    "int",
    "float",
    "nullable",
)
"""A serializer for JSON does not apply to these types of pydantic."""
_BOUNDS: Final = {"ge": "minimum", "gt": "exclusiveMinimum", "le": "maximum", "lt": "exclusiveMaximum"}

_LEAP_YEAR: Final = "([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)"
_DAY: Final = "((0[1-9]|1[0-2])-(0[1-9]|1[0-9]|2[0-8])|(0[13-9]|1[0-2])-(29|30)|(0[13578]|1[02])-31)"
_DATE: Final = f"([0-9]{{4}}-{_DAY}|{_LEAP_YEAR}-02-29)"
_TIME: Final = "([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9]([.][0-9]+)?([Zz]|[+-]([01][0-9]|2[0-3]):?[0-5][0-9])?"
_AMOUNT: Final = "[0-9]+([.][0-9]+)?"
_PATTERNS: Final = {
    "date": _DATE,
    "time": _TIME,
    "date-time": f"{_DATE}[Tt ]{_TIME}",
    "decimal": "[+-]?([0-9]+[.]?[0-9]*|[.][0-9]+)([eE][+-]?[0-9]+)?",
    "duration": f"[+-]?P(({_AMOUNT}[YMWD])+|({_AMOUNT}[YMWD])*T({_AMOUNT}[HMS])+)",
    "uuid": "[0-9a-fA-F]{8}(-?[0-9a-fA-F]{4}){3}-?[0-9a-fA-F]{12}",
}
"""The server does not check a `format`, and an SQL type would respell the values."""


class SchemaProvider(Protocol):
    """A class that describes its instances as JSON Schema."""

    def model_json_schema(self) -> dict[str, Any]:
        """Return the schema."""
        ...


Shape: TypeAlias = Mapping[str, Any] | SchemaProvider | type
"""A JSON Schema; or a pydantic model, dataclass, `msgspec.Struct` or TypedDict; or a class that has a schema."""


def to_json_schema(given: Any) -> dict[str, Any]:
    """Return the JSON Schema of a `Shape`. Raises ConfigurationError."""
    if isinstance(given, Mapping):
        return dict(cast("Mapping[str, Any]", given))
    if not is_model(given) and callable(describe := getattr(given, "model_json_schema", None)):
        return cast("dict[str, Any]", describe())
    if not isinstance(get_origin(given) or given, type) or not (is_model(given) or declared_fields(given)):
        raise ConfigurationError(
            f"a schema must be a JSON Schema, a pydantic model, a dataclass, a Struct or a TypedDict, not {given!r:.80}"
        )
    try:
        schema = _by_pydantic(given) if contains_model(given) else _by_msgspec(given)
    except TypeError as error:
        raise ConfigurationError(f"{given!r} has no JSON Schema: {error}") from error
    _add_patterns(schema)
    return decode_document(encode_document(_for_collection(schema, given), "the schema"), Decimal)


def _add_patterns(schema: Any) -> None:
    """Refuse, at any depth, the strings that a field's type could not read."""
    if schema.__class__ is not dict:
        return
    if (pattern := _PATTERNS.get(str(schema.get("format")))) is not None:
        schema.setdefault("pattern", f"^{pattern}$")
    named = [one for name in ("$defs", "properties", "patternProperties") for one in schema.get(name, {}).values()]
    listed = [one for name in ("anyOf", "oneOf", "allOf", "prefixItems") for one in schema.get(name, ())]
    for inner in (*named, *listed, schema.get("items"), schema.get("additionalProperties")):
        _add_patterns(inner)


def _for_collection(schema: dict[str, Any], kind: Any) -> dict[str, Any]:
    """The server takes columns and defaults from the top level, and validates documents without system attributes."""
    if (reference := schema.pop("$ref", None)) is not None:
        name = reference.rpartition("/")[2]
        schema = {**schema["$defs"][name], **schema}
        if f'"{reference}"'.encode() not in encode_document(schema):
            del schema["$defs"][name]
    if not schema.get("$defs"):
        schema.pop("$defs", None)
    if "properties" not in schema:
        return schema
    properties = {name: deepcopy(one) for name, one in schema["properties"].items() if name not in SYSTEM_ATTRIBUTES}
    definitions = schema.get("$defs", {})
    typed = {name: definitions[name] for name in definitions.keys() - _conditional_definitions(properties, definitions)}
    for field, codec in codec_of(kind).fields:
        if (described := properties.get(field.stored_name)) is not None and not codec.is_custom:
            _add_sql_types(described, codec, typed)
            if described.get("default") is not None and (default := stored_default(codec)) is not None:
                described["default"] = default
    # A computed field is missing from a document that an update has created.
    required = [one for one in schema.pop("required", ()) if not properties.get(one, {"readOnly": 1}).get("readOnly")]
    return {**schema, "properties": properties} | ({"required": required} if required else {})


def _add_sql_types(described: Any, codec: FieldCodec, definitions: dict[str, Any]) -> None:
    """Give SQL types to a value and to those within it. It takes each of the `definitions` that it enters."""
    if described.__class__ is not dict or codec.is_custom:
        return
    described |= (own := _sql_type(codec))
    inner = _without_null(described)
    if "$ref" in inner:
        inner = definitions.pop(inner["$ref"].rpartition("/")[2], {})
    for field, member in () if own else codec.fields:
        _add_sql_types(inner.get("properties", {}).get(field.stored_name), member, definitions)
    if len(codec.elements) == 1 and "prefixItems" not in inner:
        _add_sql_types(inner.get("items"), codec.elements[0], definitions)


def _without_null(described: dict[str, Any]) -> dict[str, Any]:
    branches = [one for one in described.get("anyOf", ()) if one.get("type") != "null"]
    return branches[0] if len(branches) == 1 else described


def _conditional_definitions(properties: dict[str, Any], definitions: dict[str, Any]) -> set[str]:
    """The server refuses an SQL type that would depend on the document: in a union, a mapping or a recursion."""
    found, entered = set[str](), set[tuple[str, bool]]()

    def visit(schema: Any, above: tuple[str, ...], is_conditional: bool) -> None:
        if schema.__class__ is list:
            for one in schema:
                visit(one, above, is_conditional)
        if schema.__class__ is not dict:
            return
        if name := schema.get("$ref", "").rpartition("/")[2]:
            is_conditional = is_conditional or name in above
            found.update([name] * is_conditional)
            if (name, is_conditional) not in entered:
                entered.add((name, is_conditional))
                visit(definitions.get(name), (*above, name), is_conditional)
        visit(list(schema.get("properties", {}).values()), above, is_conditional)
        visit(schema.get("items"), above, is_conditional or "prefixItems" in schema)
        visit(schema.get("anyOf"), above, is_conditional or _without_null(schema) is schema)
        others = [schema.get(name) for name in ("oneOf", "allOf", "prefixItems", "additionalProperties")]
        visit([*others, *schema.get("patternProperties", {}).values()], above, True)

    visit(list(properties.values()), (), False)
    return found


def _sql_type(codec: FieldCodec) -> dict[str, str]:
    """The type that a field's annotations give its column beyond its format."""
    kinds, notes = [one for one in codec.types if one is not type(None)], codec.annotations
    digits, places = (
        next((value for one in notes if (value := getattr(one, name, None)) is not None), None)
        for name in ("max_digits", "decimal_places")
    )
    if kinds == [Decimal] and digits is not None and places is not None:
        return {"x-themis-type": f"numeric({digits},{places})"}
    is_naive = [getattr(one, "__name__", "") for one in kinds] == ["NaiveDatetime"] or (
        kinds == [RealDateTypes.DATETIME] and any(getattr(one, "tz", None) is False for one in notes)
    )
    return {"x-themis-type": "timestamp"} if is_naive else {}


def _number(format: str) -> dict[str, Any]:
    return {"type": ["number", "string"], "format": format}  # stored documents may have the older form


def _by_msgspec(kind: Any) -> dict[str, Any]:
    schema = msgspec.json.schema(kind, schema_hook=lambda other: {"title": other.__name__})
    _add_time_formats(inspect.type_info(kind), schema, schema["$defs"], set())
    return dict(_with_numbers(schema))


def _add_time_formats(info: Any, schema: Any, definitions: dict[str, Any], seen: set[tuple[int, int]]) -> None:
    """msgspec gives a time a format only if it must have a zone."""
    if schema.__class__ is not dict or (id(info), id(schema)) in seen:
        return
    seen.add((id(info), id(schema)))
    inner: list[tuple[Any, Any]] = []
    if "$ref" in schema:
        inner = [(info, definitions[schema["$ref"].rpartition("/")[2]])]
    elif isinstance(info, inspect.Metadata):
        inner = [(info.type, schema)]
    elif isinstance(info, inspect.UnionType) or "anyOf" in schema:
        inner = [(one, branch) for one in getattr(info, "types", [info]) for branch in schema.get("anyOf", [schema])]
    elif isinstance(info, inspect.DateTimeType | inspect.TimeType):
        if schema.get("type") == "string":
            schema["format"] = "time" if isinstance(info, inspect.TimeType) else "date-time"
    elif isinstance(info, inspect.CollectionType):
        inner = [(info.item_type, schema.get("items"))]
    elif isinstance(info, inspect.DictType):
        inner = [(info.value_type, schema.get("additionalProperties"))]
    elif isinstance(info, inspect.TupleType):
        inner = list(zip(info.item_types, schema.get("prefixItems", ()), strict=False))
    elif hasattr(info, "fields"):
        members = schema.get("properties", {})
        tag = getattr(info, "tag", None)
        if tag is None or members.get(info.tag_field, {}).get("enum") == [tag]:
            inner = [(field.type, members.get(field.encode_name)) for field in info.fields]
    for part, described in inner:
        _add_time_formats(part, described, definitions, seen)


def _with_numbers(schema: Any) -> Any:
    """msgspec describes decimals and durations, and writes their defaults, as strings."""
    if schema.__class__ is list:
        return [_with_numbers(each) for each in schema]
    if schema.__class__ is not dict:
        return schema
    parts = {name: _with_numbers(each) for name, each in schema.items()}
    if parts.get("type") == "string" and parts.get("format") in ("decimal", "duration"):
        parts |= _number(parts["format"])
    if isinstance(default := parts.get("default"), str):
        formats = [one.get("format") for one in parts.get("anyOf", [parts]) if one.get("type") != "null"]
        if formats == ["decimal"]:
            parts["default"] = Decimal(default)
        elif formats == ["duration"]:
            parts["default"] = encode_time(msgspec.convert(default, timedelta))
    return parts


def _by_pydantic(kind: Any) -> dict[str, Any]:
    base = import_module("pydantic.json_schema").GenerateJsonSchema

    def decimal_schema(_: object, schema: Mapping[str, Any]) -> dict[str, Any]:
        return _number("decimal") | {keyword: schema[name] for name, keyword in _BOUNDS.items() if name in schema}

    def encode_default(_: object, default: Any) -> Any:
        try:
            return decode_document(encode_document({"": default}), Decimal)[""]
        except EncodingError as error:  # pydantic then leaves the default out, and warns
            raise import_module("pydantic_core").PydanticSerializationError(str(error)) from error

    def generate_inner(self: object, schema: dict[str, Any]) -> Any:
        serializer = schema.get("serialization", {})
        if serializer.get("when_used", "").startswith("json"):
            if schema["type"] in _HAVE_STORED_FORM:
                schema = {name: part for name, part in schema.items() if name != "serialization"}
        elif serializer.get("type") == "function-plain" and "return_schema" not in serializer and "ref" not in schema:
            schema = {"type": "any"}
        return base.generate_inner(self, schema)

    methods: dict[str, Callable[[Any, Any], Any]] = {
        "decimal_schema": decimal_schema,
        "timedelta_schema": lambda _, __: _number("duration"),
        "bytes_schema": lambda _, __: {"type": "string", "contentEncoding": "base64"},
        "encode_default": encode_default,
        "generate_inner": generate_inner,
    }
    generator = type("StoredForm", (base,), methods)
    describe = kind.model_json_schema if is_model(kind) else import_module("pydantic").TypeAdapter(kind).json_schema
    schema: dict[str, Any] = describe(mode="serialization", schema_generator=generator)
    return schema
