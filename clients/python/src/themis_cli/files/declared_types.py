"""The column types that a collection's JSON Schema declares, by the names of `--type`."""

from __future__ import annotations

from typing import Any, Final

from themis import NotFound, ThemisClient
from themis_cli.files.reader import is_list, is_object

__all__ = ["declared_types", "fetch_declared_types"]

_TYPES: Final = {"string": "text", "integer": "number", "number": "number", "boolean": "boolean"}
_DEPTH_MAX: Final = 8
"""Ends a cycle of references."""


def fetch_declared_types(client: ThemisClient, collection: str) -> dict[str, str]:
    """Fetch the types of a collection; none if it or its schema does not exist."""
    try:
        return declared_types(client.get_schema(collection).schema)
    except NotFound:
        return {}


def declared_types(schema: dict[str, Any]) -> dict[str, str]:
    """Return the attributes that have one type, apart from null."""
    properties: dict[str, Any] = {}
    for part in _conjuncts(schema, schema, 0):
        properties |= part.get("properties", {})
    found = {name: _types(described, schema, 0) - {"null"} for name, described in properties.items()}
    return {name: min(types) for name, types in found.items() if len(types) == 1 and types != {"other"}}


def _conjuncts(schema: object, root: dict[str, Any], depth: int) -> list[dict[str, Any]]:
    """Return a schema and those that apply with it, through `allOf` and pointers."""
    if not is_object(schema) or depth > _DEPTH_MAX:
        return []
    others = list(schema.get("allOf", ()))
    if schema.get("$ref", "").startswith("#/"):
        target: Any = root
        for name in schema["$ref"].split("/")[1:]:
            target = target.get(name) if is_object(target) else None
        others.append(target)
    return [schema, *(part for other in others for part in _conjuncts(other, root, depth + 1))]


def _types(schema: object, root: dict[str, Any], depth: int) -> set[str]:
    for part in _conjuncts(schema, root, depth):
        if names := part.get("type"):
            known = {
                **_TYPES,
                "null": "null",
                **({"string": "date"} if part.get("format") in ("date", "date-time") else {}),
            }
            return {known.get(name, "other") for name in (names if is_list(names) else [names])}
        if "enum" in part and all(isinstance(value, str | None) for value in part["enum"]):
            return {"text"}
        if choices := part.get("anyOf") or part.get("oneOf"):
            return {type_ for choice in choices for type_ in _types(choice, root, depth + 1)}
    return {"other"}
