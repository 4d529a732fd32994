"""Finds the places of a document to which a JSON Schema gives an SQL type (see `schema.sql_types`).

A query must know a value's type from its path alone. So a type counts only where it applies unconditionally.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping
from typing import Any, Final

from themis_server.schema.sql_types import (
    ALL_FORMS,
    KEYWORD,
    Place,
    TypedPath,
    Types,
    cast_attributes,
    is_type,
    path_of,
    refusals,
)
from themis_server.schema.subschemas import InvalidSchema, pointer_of, subschemas, targets_of

_VISITS_MAX: Final = 10_000
_DEPTH_MAX: Final = 200
_PATHS_MAX: Final = 1000
_CHARACTERS_MAX: Final = 64_000
_DEFINITIONS: Final = ("$defs", "definitions")
_REMEDY: Final = "declare it under properties, items, prefixItems, allOf or $ref, or in a union with only null"


def top_level_types(schema: Mapping[str, Any] | None) -> dict[Place, str]:
    """Return the types that stand directly in the properties of a schema."""
    members = None if schema is None else schema.get("properties")
    described = members.items() if isinstance(members, dict) else ()
    return {name: one[KEYWORD] for name, one in described if isinstance(one, dict) and is_type(one.get(KEYWORD))}


def nested_types(schema: dict[str, Any]) -> tuple[tuple[Place, str], ...]:
    """Return all other types of a valid schema; raises `InvalidSchema` for any that cannot be honored."""
    found = dict(subschemas(schema))
    for at, one in found.items():
        for unknown in [name for name in one if name.lower().startswith("x-themis") and name != KEYWORD]:
            raise InvalidSchema(
                f"there is no keyword {unknown!r:.100}; did you mean {KEYWORD}?", at + pointer_of([unknown])
            )
    typed = [at for at, one in found.items() if KEYWORD in one]
    for at in typed:
        if not is_type(found[at][KEYWORD]):
            raise _invalid(f"must be one of {ALL_FORMS}, not {found[at][KEYWORD]!r:.100}", at)
    if not typed:
        return ()
    walk = _Walk(found, targets_of(schema), typed)
    walk.visit("", (), ())
    for at in sorted(set(typed) - walk.reached):
        raise _invalid(f"would have no effect, since no attribute uses it; remove it, or {_REMEDY}", at)
    top_level = top_level_types(schema)
    nested = {place: declared for place, declared in walk.types.items() if place not in top_level}
    if len(nested) > _PATHS_MAX or sum([len(str(step)) for one in nested for step in path_of(one)]) > _CHARACTERS_MAX:
        limits = f"{_PATHS_MAX} paths of together {_CHARACTERS_MAX} characters"
        raise _invalid(f"applies to {len(nested)} nested paths (limit {limits}); give fewer a type", typed[0])
    for at, path in walk.defaults:
        _require_fitting_default(walk.types, path, found[at]["default"], at)
    return tuple(nested.items())


def _require_fitting_default(types: Types, path: TypedPath, value: Any, at: str) -> None:
    for step in reversed(path):
        value = {step: value} if isinstance(step, str) else [*[None] * (step or 0), value]
    own = {place: one for place, one in types.items() if path_of(place)[0] == path[0]}
    for problem in refusals(own, value | cast_attributes(own, value), is_exact=False).values():
        raise InvalidSchema(f"the default does not fit its type: {problem}", f"{at}/default")


class _Walk:
    """Follows a schema from its root, as far as that leads to types."""

    def __init__(self, found: Mapping[str, dict[str, Any]], targets: Mapping[str, list[str]], typed: list[str]) -> None:
        self._found = found
        self._next = defaultdict[str, list[str]](list)
        """By subschema, those that it applies and that lead to a type."""
        self._example = {at: at for at in typed}
        """By subschema, one with a type that it leads to."""
        self._targets = targets
        self._visits = 0
        self.reached: set[str] = set()
        self.types: dict[Place, str] = {}
        self.defaults: list[tuple[str, TypedPath]] = []
        """The subschemas with a default that is or holds a typed value."""
        users = defaultdict[str, list[str]](list)
        for at in found:
            for target in targets.get(at, ()):
                users[target].append(at)
        pending = list(typed)
        for at in pending:
            for user in [*users[at], *self._parent(at)]:
                self._next[user].append(at)
                if user not in self._example:
                    self._example[user] = self._example[at]
                    pending.append(user)

    def _parent(self, at: str) -> Iterator[str]:
        """Yield the enclosing subschema, unless that only defines this one."""
        parent = at.rpartition("/")[0]
        while parent not in self._found:
            parent = parent.rpartition("/")[0]
        if at and at.removeprefix(parent).split("/")[1] not in _DEFINITIONS:
            yield parent

    def visit(self, at: str, path: TypedPath, above: tuple[str, ...]) -> None:
        self._visits += 1
        if at in above:
            raise _invalid("cannot be in a part of the schema that contains itself; remove it there", self._example[at])
        if self._visits > _VISITS_MAX or len(above) > _DEPTH_MAX:
            problem = f"lies beyond {_VISITS_MAX} subschemas, or {_DEPTH_MAX} levels of them; simplify the schema"
            raise _invalid(problem, self._example[at])
        if (declared := self._found[at].get(KEYWORD)) is not None:
            if not path or not isinstance(path[0], str):
                raise _invalid("applies to attributes, not to the document; put it in one of its properties", at)
            if (other := self.types.setdefault(path if path[1:] else path[0], declared)) != declared:
                raise _invalid(f"gives an attribute both {other} and {declared}; keep one", at)
            self.reached.add(at)
        if path and isinstance(path[0], str) and "default" in self._found[at]:
            self.defaults.append((at, path))
        steps = dict(self._unconditional(at))
        for child in self._next.get(at, ()):
            if child not in steps:
                problem = f"would depend on the document's content, by way of {child:.200}; {_REMEDY}"
                raise _invalid(problem, self._example[child])
            self.visit(child, (*path, *steps[child]), (*above, at))

    def _unconditional(self, at: str) -> Iterator[tuple[str, TypedPath]]:
        """Yield the subschemas that always apply, each with the step to its value."""
        schema = self._found[at]
        listed = {name: one for name, one in schema.items() if isinstance(one, list)}
        if "$dynamicRef" not in schema:
            yield from [(target, ()) for target in self._targets.get(at, ())]
        if isinstance(members := schema.get("properties"), dict):
            yield from [(at + pointer_of(["properties", name]), (name,)) for name in members]
        if not listed.get("prefixItems"):
            yield f"{at}/items", (None,)
        yield from [(f"{at}/prefixItems/{number}", (number,)) for number in range(len(listed.get("prefixItems", ())))]
        yield from [(f"{at}/allOf/{number}", ()) for number in range(len(listed.get("allOf", ())))]
        for union in ("anyOf", "oneOf"):
            branches = [number for number, one in enumerate(listed.get(union, ())) if not _is_null(one)]
            if len(branches) == 1:
                yield f"{at}/{union}/{branches[0]}", ()


def _is_null(schema: Any) -> bool:
    return isinstance(schema, dict) and schema.get("type") == "null"


def _invalid(problem: str, at: str) -> InvalidSchema:
    return InvalidSchema(f"{KEYWORD} {problem}", f"{at}/{KEYWORD}")
