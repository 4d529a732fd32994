"""Accepts a collection schema as a JSON Schema dict or as a class that provides one, such as a pydantic model."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Protocol, TypeAlias, cast

from themis.errors import ConfigurationError

__all__ = ["SchemaProvider", "Shape", "to_json_schema"]


class SchemaProvider(Protocol):
    """A class that describes its instances as JSON Schema, as models of pydantic do."""

    def model_json_schema(self) -> dict[str, Any]:
        """Return the schema."""
        ...


Shape: TypeAlias = Mapping[str, Any] | SchemaProvider
"""A JSON Schema, or a class that has one."""


def to_json_schema(given: Shape) -> dict[str, Any]:
    """Return the JSON Schema of a dict or a provider class, with durations as numbers of seconds."""
    if isinstance(given, Mapping):
        return dict(given)
    describe = getattr(given, "model_json_schema", None)
    if not callable(describe):
        raise ConfigurationError("a schema must be a JSON Schema dict or a class that provides one, such as pydantic's")
    return cast("dict[str, Any]", _with_seconds(describe()))


def _with_seconds(schema: Any) -> Any:
    if schema.__class__ is list:
        return [_with_seconds(each) for each in schema]
    if schema.__class__ is not dict:
        return schema
    if (schema.get("type"), schema.get("format")) != ("string", "duration"):
        parts = {name: _with_seconds(each) for name, each in schema.items()}
        is_duration = [each.get("format") for each in parts.get("anyOf", ()) if each.__class__ is dict][:1] == [
            "duration"
        ]
    else:
        parts, is_duration = {**schema, "type": ["number", "string"]}, True  # stored documents may have the older form
    if is_duration and isinstance(parts.get("default"), str):
        del parts["default"]  # the server would store that text
    return parts
