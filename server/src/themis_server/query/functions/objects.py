"""Objects.

An attribute name that is not a string is cast to one.
"""

from __future__ import annotations

from typing import Any, Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.arguments import to_integer, warn_invalid, warn_not_array, warn_not_object
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values.casts import to_bool, to_string
from themis_server.query.values.order import equal

_ABSENT: Final = object()


@function(
    "ATTRIBUTES",
    "KEYS",
    examples={
        'ATTRIBUTES({name: "Jane", _key: "1"})': '["name", "_key"]',
        'ATTRIBUTES({name: "Jane", _key: "1"}, true)': '["name"]',
        "ATTRIBUTES({b: 1, a: 2}, false, true)": '["a", "b"]',
    },
)
def attributes(run: Run, object: Any, without_system: Any = False, sort: Any = False) -> Any:
    """Return an object's attribute names, optionally without those that start with `_`, and sorted."""
    if object.__class__ is not dict:
        return warn_not_object(run, "ATTRIBUTES", object)
    names = [name for name in object if name[:1] != "_"] if to_bool(without_system) else list(object)
    return sorted(names) if to_bool(sort) else names


@function(
    "VALUES",
    examples={'VALUES({_key: "1", age: 35})': '["1", 35]', 'VALUES({_key: "1", age: 35}, true)': "[35]"},
)
def values(run: Run, object: Any, without_system: Any = False) -> Any:
    """Return an object's attribute values, optionally without those whose names start with `_`."""
    if object.__class__ is not dict:
        return warn_not_object(run, "VALUES", object)
    if to_bool(without_system):
        return [value for name, value in object.items() if name[:1] != "_"]
    return list(object.values())


@function("ENTRIES", examples={"ENTRIES({a: 1, b: 2})": '[["a", 1], ["b", 2]]'})
def entries(run: Run, object: Any) -> Any:
    """Return an object's attributes as pairs of name and value."""
    if object.__class__ is not dict:
        return warn_not_object(run, "ENTRIES", object)
    return [[name, value] for name, value in object.items()]


@function("HAS", examples={'HAS({name: null}, "name")': "true", 'HAS({}, "name")': "false"})
def has(_run: Run, object: Any, name: Any) -> Any:
    """Return whether an object has an attribute, even if its value is null."""
    return object.__class__ is dict and to_string(name) in object


@function("VALUE", examples={'VALUE({a: [{b: 1}, {b: 2}]}, ["a", 1, "b"])': "2"})
def value(run: Run, object: Any, path: Any) -> Any:
    """Return the value at a path of attribute names and array positions; null if there is none."""
    if object.__class__ is not dict:
        return warn_not_object(run, "VALUE", object)
    if path.__class__ is not list:
        return warn_not_array(run, "VALUE", path, Number.FUNCTION_ARGUMENT_TYPE_MISMATCH)
    found: Any = object
    for step in path:
        if found.__class__ is dict:
            found = found.get(to_string(step))
        elif found.__class__ is list:
            at = to_integer(step)
            found = found[at] if -len(found) <= at < len(found) else None
        else:
            return None
    return found


@function(
    "KEEP", examples={'KEEP({a: 1, b: 2, c: 3}, "a", "c")': "{a: 1, c: 3}", 'KEEP({a: 1, b: 2}, ["a"])': "{a: 1}"}
)
def keep(run: Run, object: Any, name: Any, *more: Any) -> Any:
    """Return an object with only the named attributes."""
    if object.__class__ is not dict:
        return warn_not_object(run, "KEEP", object)
    names = _names(name, *more)
    return {name: value for name, value in object.items() if name in names}


@function("KEEP_PATHS", examples={'KEEP_PATHS({a: {b: 1, c: 2}, d: 3}, [["a", "b"]])': "{a: {b: 1}}"})
def keep_paths(run: Run, object: Any, paths: Any) -> Any:
    """Return an object with only some paths, each an array of names. A path continues into the objects of an array."""
    if object.__class__ is not dict:
        return warn_not_object(run, "KEEP_PATHS", object)
    if not are_paths(paths):
        return warn_invalid(run, "KEEP_PATHS", "each path must be an array of attribute names")
    return project(object, paths)


def are_paths(paths: Any) -> bool:
    """Whether a value is an array of paths."""
    return paths.__class__ is list and all(map(_is_path, paths))


def _is_path(path: Any) -> bool:
    return path.__class__ is list and set(map(type, path)) == {str}


def project(value: Any, paths: list[list[str]]) -> Any:
    """Return the parts of an object or an array that lie on some paths."""
    if value.__class__ is list:
        return [project(element, paths) for element in value if isinstance(element, dict | list)]
    below: dict[str, list[list[str]]] = {}
    for name, *rest in paths:
        if name in value and (not rest or isinstance(value[name], dict | list)):
            below.setdefault(name, []).append(rest)
    return {name: project(value[name], rest) if all(rest) else value[name] for name, rest in below.items()}


@function("UNSET_PATHS", examples={'UNSET_PATHS({a: [{b: 1, c: 2}], d: 3}, [["a", "b"]])': "{a: [{c: 2}], d: 3}"})
def unset_paths(run: Run, object: Any, paths: Any) -> Any:
    """Return an object without some paths, each an array of names. A path continues into the objects of an array."""
    if object.__class__ is not dict:
        return warn_not_object(run, "UNSET_PATHS", object)
    if not are_paths(paths):
        return warn_invalid(run, "UNSET_PATHS", "each path must be an array of attribute names")
    return without_paths(object, paths)


def without_paths(value: Any, paths: list[list[str]]) -> Any:
    """Return a value without the members at some paths."""
    if value.__class__ is list:
        return [without_paths(element, paths) for element in value]
    if value.__class__ is not dict:
        return value
    kept = dict(value)
    for name, *rest in paths:
        if not rest:
            kept.pop(name, None)
        elif name in kept:
            kept[name] = without_paths(kept[name], [rest])
    return kept


@function("SLICE_PATH", examples={'SLICE_PATH({a: {b: [1, 2, 3]}}, ["a", "b"], -2, 1)': "{a: {b: [2]}}"})
def slice_path(run: Run, object: Any, path: Any, start: Any, length: Any) -> Any:
    """Return an object whose arrays at a path keep `length` elements from `start`, which counts back if negative."""
    if object.__class__ is not dict:
        return warn_not_object(run, "SLICE_PATH", object)
    if not _is_path(path):
        return warn_invalid(run, "SLICE_PATH", "the path must be an array of attribute names")
    return sliced_at(object, path, to_integer(start), max(to_integer(length), 0))


def sliced_at(value: Any, path: list[str], start: int, length: int) -> Any:
    """Return a value with slices of the arrays at a path."""
    if value.__class__ is list:
        if not path:
            return value[start:][:length]
        return [sliced_at(one, path, start, length) if one.__class__ is dict else one for one in value]
    if path and value.__class__ is dict and path[0] in value:
        return {**value, path[0]: sliced_at(value[path[0]], path[1:], start, length)}
    return value


@function("UNSET", examples={'UNSET({a: 1, b: 2, c: 3}, "a", "c")': "{b: 2}", 'UNSET({a: 1, b: 2}, ["a"])': "{b: 2}"})
def unset(run: Run, object: Any, name: Any, *more: Any) -> Any:
    """Return an object without the named attributes."""
    if object.__class__ is not dict:
        return warn_not_object(run, "UNSET", object)
    names = _names(name, *more)
    return {name: value for name, value in object.items() if name not in names}


@function("KEEP_RECURSIVE", examples={'KEEP_RECURSIVE({a: {a: 1, b: 2}, b: 3}, "a")': "{a: {a: 1}}"})
def keep_recursive(run: Run, object: Any, name: Any, *more: Any) -> Any:
    """Return an object with only the named attributes, applied recursively to nested objects."""
    if object.__class__ is not dict:
        return warn_not_object(run, "KEEP_RECURSIVE", object)
    return _filtered(object, _names(name, *more), True)


@function("UNSET_RECURSIVE", examples={'UNSET_RECURSIVE({a: {a: 1, b: 2}, b: 3}, "b")': "{a: {a: 1}}"})
def unset_recursive(run: Run, object: Any, name: Any, *more: Any) -> Any:
    """Return an object without the named attributes, applied recursively to nested objects."""
    if object.__class__ is not dict:
        return warn_not_object(run, "UNSET_RECURSIVE", object)
    return _filtered(object, _names(name, *more), False)


def _names(*given: Any) -> set[str]:
    """Return the names in arguments that are strings, or arrays of them."""
    names: set[str] = set()
    for name in given:
        if name.__class__ is list:
            names.update(map(to_string, name))
        else:
            names.add(to_string(name))
    return names


def _filtered(object: dict[str, Any], names: set[str], keep_named: bool) -> dict[str, Any]:
    return {
        name: _filtered(value, names, keep_named) if value.__class__ is dict else value
        for name, value in object.items()
        if (name in names) is keep_named
    }


@function(
    "MERGE",
    examples={"MERGE({a: 1, b: 2}, {b: 3})": "{a: 1, b: 3}", "MERGE([{a: 1}, {b: 2}, {c: 3}])": "{a: 1, b: 2, c: 3}"},
)
def merge(run: Run, first: Any, *more: Any) -> Any:
    """Merge several objects, or an array of objects; later attributes win."""
    merged: dict[str, Any] = {}
    for object in first if first.__class__ is list and not more else (first, *more):
        if object.__class__ is not dict:
            return warn_not_object(run, "MERGE", object)
        merged.update(object)
    return merged


@function(
    "MERGE_RECURSIVE",
    examples={"MERGE_RECURSIVE({a: {b: 1, c: 2}}, {a: {c: 3}})": "{a: {b: 1, c: 3}}"},
)
def merge_recursive(run: Run, first: Any, *more: Any) -> Any:
    """Merge several objects, or an array of objects, including their nested objects."""
    if not more and first.__class__ is not list:
        raise QueryError(
            Number.FUNCTION_ARGUMENT_NUMBER_MISMATCH, "MERGE_RECURSIVE takes two or more objects, or an array of them"
        )
    merged: dict[str, Any] = {}
    for object in (first, *more) if more else first:
        if object.__class__ is not dict:
            return warn_not_object(run, "MERGE_RECURSIVE", object)
        merged = _merged(merged, object)
    return merged


def _merged(under: dict[str, Any], over: dict[str, Any]) -> dict[str, Any]:
    merged = under | over
    for name, value in over.items():
        if value.__class__ is dict:
            below = under.get(name)
            if below.__class__ is dict:
                merged[name] = _merged(below, value)
    return merged


@function(
    "MATCHES",
    examples={
        'MATCHES({name: "Jane", age: 27}, {age: 27})': "true",
        "MATCHES({a: 1}, [{b: 1}, {a: 1}], true)": "1",
    },
)
def matches(run: Run, object: Any, examples: Any, return_index: Any = False) -> Any:
    """Return whether an object matches any example or, with `return_index`, the position of the first match."""
    found = -1
    if object.__class__ is dict:
        for at, example in enumerate(examples if examples.__class__ is list else [examples]):
            if example.__class__ is not dict:
                return warn_not_object(run, "MATCHES", example)
            if all(equal(object.get(name), value) for name, value in example.items()):
                found = at
                break
    return found if to_bool(return_index) else found >= 0


@function("ZIP", examples={'ZIP(["name", "active"], ["Jane", true])': '{name: "Jane", active: true}'})
def zip_(run: Run, names: Any, values: Any) -> Any:
    """Build an object from an array of names and an array of values."""
    if names.__class__ is not list or values.__class__ is not list or len(names) != len(values):
        return warn_invalid(run, "ZIP", "expected two arrays of the same length")
    return dict(zip(map(to_string, names), values, strict=True))


@function(
    "TRANSLATE",
    examples={
        'TRANSLATE("FR", {US: "United States", FR: "France"})': '"France"',
        "TRANSLATE(42, {a: 1})": "42",
        'TRANSLATE(42, {a: 1}, "unknown")': '"unknown"',
    },
)
def translate(run: Run, value: Any, lookup: Any, default: Any = _ABSENT) -> Any:
    """Look up a value as an attribute name; if it is absent, return `default`, or else the value itself."""
    if lookup.__class__ is not dict:
        return warn_not_object(run, "TRANSLATE", lookup)
    return lookup.get(to_string(value), value if default is _ABSENT else default)
