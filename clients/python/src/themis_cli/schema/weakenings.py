"""Finds what a JSON Schema guarantees, and its successor does not.

The comparison errs on one side only: a keyword counts as lost unless a rule here proves that it still holds. The one
exception is a property that the successor adds, which `additionalProperties` did not admit before.
"""

from __future__ import annotations

import operator
from collections.abc import Iterator, Sequence
from fractions import Fraction
from functools import cache
from typing import Any, Final, TypeAlias
from urllib.parse import unquote

from themis_cli.schema.errors import Location
from themis_cli.schema.json_values import items_of, members_of, parts_of
from themis_cli.schema.keywords import KEYWORDS, WITH_NAMED_SCHEMAS, WITH_SCHEMAS
from themis_cli.schema.steps import comparable

__all__ = ["lost_keywords"]

_Schema: TypeAlias = Any
_Parts: TypeAlias = Sequence[dict[str, Any]]
"""Schemas that all apply to one value."""

_ANNOTATIONS: Final = {"$comment", "$schema", "deprecated", "description", "examples", "readOnly", "title", "writeOnly"}
_ENFORCED: Final = (KEYWORDS | {"dependencies", "x-themis-type", "x-null-removes"}) - {
    "$anchor", "$defs", "$dynamicAnchor", "$id", "definitions", "if",
}  # fmt: skip
"""The server's validator also knows `dependencies`, from earlier drafts."""
_EVALUATING: Final = (
    "$dynamicRef", "$ref", "additionalProperties", "allOf", "anyOf", "contains", "dependencies", "dependentSchemas",
    "else", "if", "items", "oneOf", "patternProperties", "prefixItems", "then",
)  # fmt: skip
"""With `properties`, these decide what is left for `unevaluatedProperties` and `unevaluatedItems`."""
_BOUNDS: Final = {
    "minimum": {"minimum": operator.ge, "exclusiveMinimum": operator.ge},
    "maximum": {"maximum": operator.le, "exclusiveMaximum": operator.le},
    "exclusiveMinimum": {"minimum": operator.gt, "exclusiveMinimum": operator.ge},
    "exclusiveMaximum": {"maximum": operator.lt, "exclusiveMaximum": operator.le},
    **{f"min{size}": {f"min{size}": operator.ge} for size in ("Items", "Length", "Properties")},
    **{f"max{size}": {f"max{size}": operator.le} for size in ("Items", "Length", "Properties")},
}
"""For each bound, those that can stand in for it, and how they must compare with it."""
_WITHOUT_EFFECT: Final = {"minItems": 0, "minLength": 0, "minProperties": 0, "uniqueItems": comparable(value=False)}


def lost_keywords(old: dict[str, Any], new: dict[str, Any]) -> list[Location]:
    """Return the places in a valid schema whose guarantee another may lack. A list's item is given by its value."""
    before, after = _essence(old), _essence(new)
    if before == after:
        return []
    return list(dict.fromkeys(_Comparison(before, after).lost(before, [after], (), is_strict=False)))


class _Comparison:
    """Follows the references of two schemas.

    `is_strict` marks a mere attempt at a proof, between schemas that need not be versions of each other. It excuses
    no added property, and leaves no trace.
    """

    def __init__(self, old: _Schema, new: _Schema) -> None:
        self._old, self._new = old, new
        self._has_one_base = not any(next(_texts([*root.values()], "$id"), None) for root in (old, new))
        self._followed: set[tuple[object, ...]] = set()
        self._is_unchanged = cache(self._has_equal_targets)

    def lost(self, old: _Schema, new: Sequence[_Schema], at: Location, *, is_strict: bool) -> Iterator[Location]:
        """Yield the places in `old` that a value may violate although it satisfies all of `new`."""
        parts = self._flattened(new)
        if old is True or parts is None or any(self._is_same(old, part) for part in parts):
            return
        if old is False:
            yield at
            return
        for keyword in [keyword for keyword in old if keyword in _ENFORCED]:
            yield from self._lost_keyword(old, keyword, parts, (*at, keyword), is_strict=is_strict)

    def _lost_keyword(
        self, old: _Schema, keyword: str, parts: _Parts, at: Location, *, is_strict: bool
    ) -> Iterator[Location]:
        value = old[keyword]

        def inside(inner: _Schema, successors: Sequence[_Schema], *path: str) -> list[Location]:
            found = list(self.lost(inner, successors, (*at, *path), is_strict=is_strict or not successors))
            return [(*at, *path)] if found and not successors else found

        match keyword:
            case "$ref":
                yield from self._lost_target(value, parts, at, is_strict=is_strict)
            case "allOf":
                for position, inner in enumerate(value):
                    yield from inside(inner, parts, str(position))
            case "anyOf" if not self._fits_a_branch(value, parts):
                successor = next((one for one in _values(parts, keyword) if len(one) == len(value)), None)
                if successor is None:
                    yield at
                for position, branch in enumerate(successor or ()):
                    yield from inside(value[position], [branch], str(position))
            case "anyOf":
                pass
            case "properties" | "patternProperties" | "dependentSchemas":
                for name, inner in value.items():
                    successors = _values(_values(parts, keyword), name)
                    yield from inside(inner, successors, name) if successors else [(*at, name)]
            case "additionalProperties":
                part = members_of(next((part for part in parts if keyword in part), None))
                yield from inside(value, _values([part], keyword))
                for exempting in ("patternProperties", "properties") if is_strict else ("patternProperties",):
                    added = [one for name, one in part.get(exempting, {}).items() if name not in old.get(exempting, {})]
                    if not all(self._implies([one], value) for one in added):
                        yield at
            case "prefixItems":
                for position, inner in enumerate(value):
                    yield from inside(inner, _item_schemas(parts, position), str(position))
            case "items":
                first = len(old.get("prefixItems", ()))
                for position in range(first, max([first, *map(len, _values(parts, "prefixItems"))]) + 1):
                    yield from inside(value, _item_schemas(parts, position))
            case "propertyNames":
                yield from inside(value, _values(parts, keyword))
            case "then" | "else":
                yield from inside(value, _values(self._sharing(old, parts, "if"), keyword))
            case "unevaluatedItems" | "unevaluatedProperties":
                siblings = (*_EVALUATING, "properties") if is_strict else _EVALUATING
                yield from inside(value, _values(self._sharing(old, parts, *siblings), keyword))
            case "required":
                kept = {name for names in _values(parts, keyword) for name in names}
                yield from ((*at, name) for name in value if name not in kept)
            case "dependentRequired":
                for name, needed in value.items():
                    kept = {one for names in _values(_values(parts, keyword), name) for one in names}
                    yield from ((*at, name, one) for one in needed if one not in kept)
            case "contains" | "minContains" | "maxContains":
                if not self._sharing(old, parts, "contains", "minContains", "maxContains"):
                    yield at
            case _:
                if not self._sharing(old, parts, keyword) and not self._keeps(keyword, value, parts):
                    yield at

    def _lost_target(self, reference: str, parts: _Parts, at: Location, *, is_strict: bool) -> Iterator[Location]:
        if reference in _values(parts, "$ref") and self._is_unchanged(reference):
            return
        path, target = self._resolve(self._old, reference)
        if is_strict or target is None:
            yield at
        elif (pair := (reference, *map(id, parts))) not in self._followed:
            self._followed.add(pair)
            yield from self.lost(target, parts, path, is_strict=False)

    def _implies(self, new: Sequence[_Schema], old: _Schema) -> bool:
        return next(self.lost(old, new, (), is_strict=True), None) is None

    def _fits_a_branch(self, branches: Sequence[_Schema], parts: _Parts) -> bool:
        cases = [[list(parts)], *([[one] for one in items_of(successor)] for successor in _values(parts, "anyOf"))]
        return any(all(any(self._implies(new, old) for old in branches) for new in case) for case in cases)

    def _keeps(self, keyword: str, value: Any, parts: _Parts) -> bool:
        """Whether a keyword without subschemas holds by some part, or by each branch of one."""
        if keyword in _WITHOUT_EFFECT and value == _WITHOUT_EFFECT[keyword]:
            return True
        choices = [[part] for part in parts] + _values(parts, "anyOf")
        return any(all(_is_as_tight(keyword, value, members_of(one)) for one in each) for each in choices)

    def _sharing(self, old: _Schema, parts: _Parts, *keywords: str) -> _Parts:
        """Return the parts in which some keywords mean what they do in `old`."""

        def chosen(schema: _Schema) -> dict[str, Any]:
            return {keyword: schema[keyword] for keyword in keywords if keyword in schema}

        return [part for part in parts if self._is_same(chosen(old), chosen(part))]

    def _is_same(self, old: _Schema, new: _Schema) -> bool:
        return old == new and not any(_texts(old, "$dynamicRef")) and all(map(self._is_unchanged, _texts(old, "$ref")))

    def _has_equal_targets(self, reference: str) -> bool:
        reached = [reference]
        for one in reached:
            old, new = self._resolve(self._old, one)[1], self._resolve(self._new, one)[1]
            if old is None or old != new or any(_texts(old, "$dynamicRef")):
                return False
            reached += set(_texts(old, "$ref")).difference(reached)
        return True

    def _flattened(self, schemas: Sequence[_Schema]) -> _Parts | None:
        """Return schemas with those that they include by `allOf` and `$ref`; None if one of them admits nothing."""
        found, parts = list(schemas), dict[int, Any]()
        for schema in found:
            if schema is False:
                return None
            if schema not in (True, None) and id(schema) not in parts:
                parts[id(schema)] = schema
                found += [*schema.get("allOf", ()), self._resolve(self._new, schema.get("$ref", ""))[1]]
        return list(parts.values())

    def _resolve(self, root: _Schema, reference: str) -> tuple[Location, _Schema]:
        """Return the place and the target of a reference. The target is None unless that is a plain JSON pointer."""
        base, *tokens = unquote(reference).split("/")
        path = tuple(token.replace("~1", "/").replace("~0", "~") for token in tokens)
        target = root if base == "#" and self._has_one_base else None
        for token in path:
            target = parts_of(target).get(token)
        is_schema = type(target) in (dict, bool)
        return path, target if is_schema else None


def _is_as_tight(keyword: str, old: Any, new: dict[str, Any]) -> bool:
    match keyword:
        case "type":
            allowed = _types(old) | ({"integer"} if "number" in _types(old) else set[str]())
            return keyword in new and _types(new[keyword]) <= allowed
        case "enum" | "const":
            values = [new["const"]] if "const" in new else new.get("enum")
            return values is not None and all(one in (old if keyword == "enum" else [old]) for one in values)
        case "multipleOf":
            return keyword in new and Fraction(new[keyword]) % Fraction(old) == 0
        case "default":
            return keyword in new
        case _:
            return any(other in new and holds(new[other], old) for other, holds in _BOUNDS.get(keyword, {}).items())


def _types(value: str | list[str]) -> set[str]:
    return {value} if isinstance(value, str) else set(value)


def _values(parts: _Parts, key: str) -> list[Any]:
    return [part[key] for part in parts if key in part]


def _item_schemas(parts: _Parts, position: int) -> list[_Schema]:
    return [one for part in parts for one in part.get("prefixItems", [])[position:][:1] or _values([part], "items")]


def _texts(value: object, key: str) -> Iterator[str]:
    """Yield the strings under a key, at any depth."""
    if isinstance(text := members_of(value).get(key), str):
        yield text
    for inner in (*members_of(value).values(), *items_of(value)):
        yield from _texts(inner, key)


def _essence(schema: _Schema) -> _Schema:
    """Return a schema without its annotations, and with values that compare as in JSON."""
    if not (members := members_of(schema)):
        return list(map(_essence, items_of(schema))) or schema
    kept: dict[str, Any] = {}
    for keyword, value in members.items():
        if keyword in WITH_NAMED_SCHEMAS:
            kept[keyword] = {name: _essence(inner) for name, inner in value.items()}
        elif keyword not in _ANNOTATIONS:
            kept[keyword] = _essence(value) if keyword in WITH_SCHEMAS else comparable(value)
    return kept
