"""Translates between a stored document and what pydantic dumps and validates, guided by the model's core schema.

On its own, pydantic reads base64 as UTF-8 and decimals through a double, and does not accept its own serialization
aliases, computed fields or `Json` values.
"""

from __future__ import annotations

from base64 import b64decode
from collections.abc import Iterator
from itertools import chain, repeat
from typing import Any, Final, TypeAlias

import msgspec

from themis._codec.precise_times import duration_of
from themis._codec.standard_types import bytes_of_buffer

__all__ = ["CoreSchema", "DocumentTranslator", "needs_translation", "stored_names", "uses_other_fields"]

CoreSchema: TypeAlias = dict[str, Any]

_RECORDS: Final = frozenset({"model-fields", "dataclass-args", "typed-dict"})
_DIRECT_MATCHES: Final[dict[type, tuple[str, ...]]] = {
    str: ("str", "any"),
    int: ("int", "float", "any"),
    msgspec.Raw: ("float", "any"),
}
_NO_MATCH: Final = -1


class DocumentTranslator:
    """Translates one value. When reading, its fractions are `msgspec.Raw`.

    Attributes:
        needs_python_mode: Whether the result holds values, such as bytes, that pydantic cannot be given as JSON.
    """

    def __init__(self, *, is_reading: bool, converts_durations: bool = False) -> None:
        self._converts_durations = converts_durations
        self._is_reading = is_reading
        self._definitions: dict[str, CoreSchema] = {}
        self.needs_python_mode = False

    def translate(self, outer: CoreSchema, value: Any) -> Any:
        """Return the translated value. One that does not match the schema is left for pydantic to report."""
        if value is None:
            return None
        schema, kind = self.unwrap(outer), value.__class__
        if _has_own_format(schema):
            return value.decode() if kind is bytes and _is_encoded_bytes(schema) else value
        if "choices" in schema:
            return self.translate(max(_choices(schema), key=lambda choice: self._score(choice, value)), value)
        if kind is dict and schema["type"] in _RECORDS:
            return self._record(schema, value)
        if kind is dict and "values_schema" in schema:
            keys, values = schema.get("keys_schema", {"type": "any"}), schema["values_schema"]
            return {self._key(keys, name): self.translate(values, member) for name, member in value.items()}
        if kind in (list, tuple) and (items := _item_schemas(schema)):
            return list(map(self.translate, chain(items, repeat(items[-1])), value))
        return self._read_scalar(schema["type"], value) if self._is_reading else value

    def unwrap(self, schema: CoreSchema) -> CoreSchema:
        """Follow references, and skip wrappers such as defaults and validators."""
        while schema["type"] != "json" and not _has_own_format(schema):
            for definition in schema.get("definitions", ()):
                self._definitions[definition["ref"]] = definition
            inner = (
                schema.get("schema")
                or schema.get("lax_schema")
                or schema.get("json_schema")
                or schema.get("steps", [None])[0]
                or self._definitions.get(schema.get("schema_ref", ""))
            )
            if inner is None:
                break
            schema = inner
        return schema

    def _key(self, schema: CoreSchema, name: Any) -> Any:
        """Translate a dict key. JSON has made a string of an enum's or a literal's number."""
        for value in _literals(self.unwrap(schema)):
            if value.__class__ is int and str(value) == name:
                self.needs_python_mode = True
                return value
        return self.translate(schema, name)

    def _record(self, schema: CoreSchema, value: dict[str, Any]) -> dict[str, Any]:
        rest = dict(value)
        translated: dict[str, Any] = {}
        for name, field in _fields(schema):
            stored, paths = field.get("serialization_alias", name), _validation_paths(name, field)
            source = next((path[0] for path in ([stored], *paths, [name]) if len(path) == 1 and path[0] in value), None)
            if source is not None:
                rest.pop(source, None)
                path = paths[0] if self._is_reading and source == stored else [source]
                _place(translated, path, self.translate(field["schema"], value[source]))
        if self._is_reading:
            for field in schema.get("computed_fields", ()):
                rest.pop(field.get("alias", field["property_name"]), None)
        return translated | rest

    def _read_scalar(self, kind: str, value: Any) -> Any:
        if kind == "json" or (kind == "decimal" and isinstance(value, msgspec.Raw)):
            return value if isinstance(value, str) else msgspec.json.encode(value).decode()
        if kind == "timedelta" and self._converts_durations and value.__class__ in (int, msgspec.Raw):
            return duration_of(value)
        if kind == "bytes" and (data := _bytes_of(value)) is not None:
            self.needs_python_mode = True
            return data
        return value

    def _score(self, choice: CoreSchema, value: Any) -> int:
        """Rate how well a value fits one member of a union."""
        schema, kind = self.unwrap(choice), value.__class__
        if "choices" in schema:
            return max(self._score(inner, value) for inner in _choices(schema))
        if schema["type"] in _RECORDS:
            return self._score_record(schema, value) if kind is dict else _NO_MATCH
        if schema["type"] in _DIRECT_MATCHES.get(kind, ()) or value in _literals(schema):
            return 2
        if kind in (list, tuple) and (items := _item_schemas(schema)):
            return 2 + (self._score(items[0], value[0]) if value else 0)
        return (
            (kind is dict and "values_schema" in schema)
            or (schema["type"] == "decimal" and kind is msgspec.Raw)
            or (schema["type"] == "bytes" and _bytes_of(value) is not None)
        )

    def _score_record(self, schema: CoreSchema, value: dict[str, Any]) -> int:
        score = 1
        for name, field in _fields(schema):
            if (stored := field.get("serialization_alias", name)) in value:
                if (tags := _literals(self.unwrap(field["schema"]))) and value[stored] not in (*tags, None):
                    return _NO_MATCH
                score += 1
            elif field["schema"]["type"] != "default" and field.get("required", True):
                return _NO_MATCH
        return score


def stored_names(outer: CoreSchema) -> set[str]:
    """The attributes of a document that a model, or any member of a union, has a field for."""
    unwrap, pending = DocumentTranslator(is_reading=True).unwrap, [outer]
    names: set[str] = set()
    while pending:
        schema = unwrap(pending.pop())
        if "choices" in schema:
            pending += _choices(schema)
        for name, field in _fields(schema):
            names |= {field.get("serialization_alias", name), *(path[0] for path in _validation_paths(name, field))}
    return names


def needs_translation(schema: Any, *, is_reading: bool) -> bool:
    """Whether any part of a schema does. When writing, only a field such as `Base64Bytes` does."""
    if schema.__class__ is dict:
        if _is_misread(schema) if is_reading else _is_encoded_bytes(schema):
            return True
        schema = list(schema.values())
    return schema.__class__ in (list, tuple) and any(needs_translation(part, is_reading=is_reading) for part in schema)


def uses_other_fields(schema: Any) -> bool:
    """Whether a validator in a schema is given the other fields of its model."""
    if schema.__class__ is dict:
        return schema.get("type") == "with-info" or uses_other_fields(list(schema.values()))
    return schema.__class__ in (list, tuple) and any(map(uses_other_fields, schema))


def _is_misread(schema: CoreSchema) -> bool:
    return (
        schema.get("type") in ("bytes", "decimal", "json", "computed-field")
        or schema.get("serialization_alias") != schema.get("validation_alias")
        or schema.get("keys_schema") not in (None, {"type": "str"}, {"type": "any"})
    )


def _is_encoded_bytes(schema: CoreSchema) -> bool:
    serialization: Any = schema.get("serialization")
    return serialization.__class__ is dict and hasattr(
        getattr(serialization.get("function"), "__self__", None), "encoder"
    )


def _has_own_format(schema: CoreSchema) -> bool:
    """Whether the application's serializer decides what is stored, so that its validator must get just that."""
    serialization = schema.get("serialization")
    if serialization is None or serialization["type"] != "function-plain":
        return False
    is_builtin = getattr(serialization["function"], "__module__", None) == "pydantic.types"
    return _is_encoded_bytes(schema) or not (is_builtin or serialization.get("when_used", "").startswith("json"))


def _choices(schema: CoreSchema) -> list[CoreSchema]:
    choices = schema["choices"].values() if schema["type"] == "tagged-union" else schema["choices"]
    return [choice[0] if choice.__class__ is tuple else choice for choice in choices]


def _literals(schema: CoreSchema) -> list[Any]:
    return [getattr(each, "value", each) for each in schema.get("expected") or schema.get("members", ())]


def _fields(schema: CoreSchema) -> Iterator[tuple[str, CoreSchema]]:
    fields: Any = schema.get("fields", ())
    return iter(fields.items() if fields.__class__ is dict else [(field["name"], field) for field in fields])


def _item_schemas(schema: CoreSchema) -> list[CoreSchema]:
    items: Any = schema["fields"] if schema["type"] == "named-tuple" else schema.get("items_schema", [])
    return [items] if items.__class__ is dict else list(items)


def _validation_paths(name: str, field: CoreSchema) -> list[list[Any]]:
    alias: Any = field.get("validation_alias", name)
    if isinstance(alias, str):
        return [[alias]]
    return [alias] if isinstance(alias[0], str) else list(alias)


def _place(container: Any, path: list[Any], value: Any) -> None:
    """Set the value at an `AliasPath`, creating the objects and arrays that lead to it."""
    step, *rest = path
    if isinstance(step, int):
        container.extend([None] * (max(step + 1, -step) - len(container)))
    if not rest:
        container[step] = value
        return
    if (container[step] if isinstance(step, int) else container.get(step)) is None:
        container[step] = [] if isinstance(rest[0], int) else {}
    _place(container[step], rest, value)


def _bytes_of(value: Any) -> bytes | None:
    if not isinstance(value, str):
        return bytes_of_buffer(value)
    try:
        return b64decode(value, validate=True)
    except ValueError:
        return None
