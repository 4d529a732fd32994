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
    """Return the JSON Schema of a dict or a provider class."""
    if isinstance(given, Mapping):
        return dict(given)
    describe = getattr(given, "model_json_schema", None)
    if not callable(describe):
        raise ConfigurationError("a schema must be a JSON Schema dict or a class that provides one, such as pydantic's")
    return cast("dict[str, Any]", describe())
