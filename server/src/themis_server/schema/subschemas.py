"""Enumerates the subschemas of a JSON Schema by JSON pointer and resolves references, without fetching anything."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final
from urllib.parse import quote, urljoin

import jsonschema_rs
import orjson

_BASE: Final = "https://schema.invalid/"
"""The base URI of a schema without an absolute `$id`. Relative references need a hierarchical URI."""
REFERENCES: Final = ("$ref", "$dynamicRef")
_BY_NAME: Final = frozenset(
    {"properties", "patternProperties", "dependentSchemas", "dependencies", "$defs", "definitions"}
)
_DATA: Final = frozenset({"const", "enum", "default", "examples", "dependentRequired", "$vocabulary"})
POINTER_MARK: Final = "x-themis-pointer"


class InvalidSchema(ValueError):
    """The schema is invalid; `pointer` locates the problem."""

    def __init__(self, reason: str, pointer: str = "") -> None:
        super().__init__(reason)
        self.pointer = pointer


def pointer_of(path: Sequence[str | int]) -> str:
    """Return a path as a JSON pointer (RFC 6901)."""
    return "".join([f"/{str(part).replace('~', '~0').replace('/', '~1')}" for part in path])


def _base_of(schema: Mapping[str, Any]) -> str:
    """Return the URI that the references of a schema are relative to."""
    own = schema.get("$id")
    return urljoin(_BASE, own).partition("#")[0] if isinstance(own, str) else _BASE


def uri_of(schema: Mapping[str, Any], pointer: str) -> str:
    """Return how a subschema is referred to from outside of its schema."""
    return f"{_base_of(schema)}#{quote(pointer, safe='/$')}"


def copy_of(schema: Mapping[str, Any]) -> dict[str, Any]:
    """Return a deep copy of a schema; raises `InvalidSchema`."""
    try:
        copied: dict[str, Any] = orjson.loads(orjson.dumps(schema))
    except orjson.JSONEncodeError:
        raise InvalidSchema("the schema is nested too deeply: move parts of it into $defs") from None
    return copied


def subschemas(schema: dict[str, Any]) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield the objects in a schema that are schemas; the caller may change each before its own are looked for.

    Those under unknown keywords count, for a reference may lead there.
    """
    pending: list[tuple[str, Any]] = [("", schema)]
    while pending:
        at, found = pending.pop()
        if isinstance(found, list):
            pending += [(f"{at}/{number}", member) for number, member in enumerate(found)]
        elif isinstance(found, dict):
            yield at, found
            for keyword, value in found.items():
                if keyword in _BY_NAME and isinstance(value, dict):
                    pending += [(at + pointer_of([keyword, name]), member) for name, member in value.items()]
                elif keyword not in _DATA:
                    pending.append((at + pointer_of([keyword]), value))


def references(schema: dict[str, Any]) -> Iterator[tuple[str, str, str]]:
    """Yield each reference of a schema: the pointer of its subschema, its keyword and its text."""
    for at, found in subschemas(schema):
        yield from [(at, keyword, found[keyword]) for keyword in REFERENCES if isinstance(found.get(keyword), str)]


def registry_of(schema: dict[str, Any]) -> jsonschema_rs.Registry:
    """Return a registry with a schema under its URI; every other document is empty in it."""
    base = _base_of(schema)
    resource = schema | {"$id": base}  # a relative one would be resolved a second time
    return jsonschema_rs.Registry([(base, resource)], draft=jsonschema_rs.Draft202012, retriever=lambda _uri: {})


def _resolve(resolver: jsonschema_rs.Resolver, reference: str) -> str | bool:
    """Return the pointer of the object that a reference leads to, or else whether it leads to a boolean schema."""
    try:
        target = resolver.lookup(reference).contents
    except (jsonschema_rs.ReferencingError, ValueError):
        return False
    return (
        str(target[POINTER_MARK]) if isinstance(target, dict) and POINTER_MARK in target else isinstance(target, bool)
    )


def targets_of(schema: dict[str, Any]) -> dict[str, list[str]]:
    """Return which subschemas each one refers to, by pointer, `$id` or `$anchor`.

    Raises:
        InvalidSchema: a reference leads out of the schema.
    """
    found = list(references(schema))
    if not found:
        return {}
    # The resolver returns copies, so each subschema is marked with its pointer.
    marked = copy_of(schema)
    for at, subschema in subschemas(marked):
        subschema[POINTER_MARK] = at
    root = registry_of(marked).resolver(_base_of(schema))
    targets: dict[str, list[str]] = {}
    resolved: dict[tuple[str, str], str | bool] = {}
    for at, keyword, reference in found:
        resolver = root.lookup(uri_of(schema, at)).resolver
        key = resolver.base_uri, reference
        if key not in resolved:
            resolved[key] = _resolve(resolver, reference)
        if isinstance(target := resolved[key], str):
            targets.setdefault(at, []).append(target)
        elif not (target or reference.startswith("#")):
            raise InvalidSchema(
                f"{keyword} leads to {reference[:300]!r}, which is not in the schema: it refers only to its own parts, "
                "by #/$defs/name, $id or $anchor, and nothing is fetched",
                f"{at}/{keyword}",
            )
    return targets
