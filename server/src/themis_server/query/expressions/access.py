"""Attribute and element access on any value. Anything missing is null, at any depth."""

from __future__ import annotations

import math
from collections.abc import Callable
from typing import Any, Final

import msgspec

from themis_server.query.errors import Number
from themis_server.query.functions.objects import are_paths, keep_paths, project
from themis_server.query.run import Run
from themis_server.query.values.casts import to_number, to_string
from themis_server.storage import exact_json

_decode_shallow: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode


def attribute(value: Any, name: str) -> Any:
    """`value.name`."""
    return value.get(name) if value.__class__ is dict else None


def member(value: Any, key: Any) -> Any:
    """`value[key]`: an attribute by name, or an element by index, counted from the end if negative."""
    if value.__class__ is dict:
        return value.get(key if key.__class__ is str else to_string(key))
    if value.__class__ is not list:
        return None
    if key.__class__ is str and not key.lstrip("-").isdecimal():
        return None
    position = key if key.__class__ is int else math.floor(to_number(key))
    return value[position] if -len(value) <= position < len(value) else None


def members(value: Any) -> list[Any]:
    """Return the elements of an array; an empty list for any other value."""
    return value if value.__class__ is list else []


def flattened(value: Any, levels: int) -> list[Any]:
    """Return the elements of an array, flattened by the given number of levels."""
    found = members(value)
    for _ in range(levels):
        flat: list[Any] = []
        for element in found:
            if element.__class__ is list:
                flat += element
            else:
                flat.append(element)
        found = flat
    return found


def select_attributes(run: Run, function: Callable[..., Any], value: Any, *names: Any) -> Any:
    """Apply KEEP, UNSET or a `path_selector` to a result value. If that is raw JSON, its attributes are not decoded."""
    if value.__class__ is not msgspec.Raw:
        return function(run, value, *names)
    try:
        members = _decode_shallow(value)
    except msgspec.ValidationError:  # not an object
        return function(run, exact_json.decode(value), *names)
    # Encoded at once, since each raw attribute keeps the entire document in memory.
    return msgspec.Raw(exact_json.encode(function(run, members, *names)))


def path_selector(paths: Any) -> Callable[..., Any]:
    """Return KEEP_PATHS with these paths, for `select_attributes`. It decodes only attributes that a path enters."""
    if not are_paths(paths):
        return lambda run, value: keep_paths(run, value, paths)
    names, entered = [path[0] for path in paths], {path[0] for path in paths if path[1:]}

    def select(run: Run, value: Any) -> Any:
        if value.__class__ is not dict:
            return keep_paths(run, value, paths)
        if not entered:
            return {name: value[name] for name in names if name in value}
        raw = [name for name in entered if value.get(name).__class__ is msgspec.Raw]
        return project(value | {name: exact_json.decode(value[name]) for name in raw}, paths)

    return select


def spread_arrays(run: Run, arrays: list[tuple[bool, Any]]) -> list[Any]:
    """Build an array literal with spreads from (is spread, value) pairs."""
    found: list[Any] = []
    for is_spread, value in arrays:
        if not is_spread:
            found.append(value)
        elif value.__class__ is list:
            found += value
        else:
            run.warn(Number.ARRAY_EXPECTED, "the spread operator ... in an array requires an array")
    return found


def spread_objects(run: Run, objects: list[Any]) -> dict[str, Any]:
    """Build an object literal with spreads. Of duplicate keys the last wins."""
    found: dict[str, Any] = {}
    for value in objects:
        if value.__class__ is dict:
            found.update(value)
        else:
            run.warn(Number.OBJECT_EXPECTED, "the spread operator ... in an object requires an object")
    return found
