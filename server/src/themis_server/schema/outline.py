"""Tells which attributes a JSON Schema rules out, so that a misspelled name is an error instead of null.

An outline keeps only the keywords that decide on names, types and enums. It admits every document that its schema
admits: what it ignores or cannot evaluate, such as `not` or a pattern that backtracks, counts as satisfied.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from difflib import get_close_matches
from functools import lru_cache, partial
from typing import Any, Final, NamedTuple

import jsonschema_rs
import msgspec

from themis_server.schema import patterns
from themis_server.schema.sql_types import KEYWORD, compared_as, is_type
from themis_server.schema.subschemas import pointer_of, subschemas, targets_of
from themis_server.schema.validator import Violation

Path = tuple[str | None, ...]
"""Attribute names; None stands for any element of an array."""
Steps = Sequence[str | int | tuple[()] | None]
"""The same, or a path of a search (see `indexes.paths`)."""

_ANYTHING: Final = 0
_NOTHING: Final = 1
_UNKNOWN: Final = 2
"""The numbers of the first nodes. The last one may evaluate any attribute."""
_ROOT: Final = 3
_CLOSING: Final = ("additionalProperties", "unevaluatedProperties")
_PATHS_MAX: Final = 8
_DEPTH_MAX: Final = 32
_NAME_MAX: Final = 256
_JSON_TYPES: Final = {bool: "boolean", int: "number", float: "number", str: "string", list: "array", dict: "object"}


class _Node(msgspec.Struct, omit_defaults=True):
    """A subschema. It refers to others by their numbers."""

    types: list[str] | None = None
    properties: dict[str, int] = {}
    patterns: list[tuple[str | None, int]] = []
    """A pattern is None if it is too slow to evaluate."""
    additional: int | None = None
    is_sealed: bool = False
    """Whether `unevaluatedProperties` is false."""
    items: list[int] = []
    """Each element satisfies one of these."""
    choices: list[list[int]] = []
    """The value satisfies one of each list."""
    optional: list[int] = []
    """Those that apply to the value under some condition."""
    values: list[str | int | None] | None = None
    """Those of `enum` or `const`, if all are of these types."""
    is_time: bool = False
    sql_type: str = ""

    def has_type(self, name: str) -> bool:
        is_listed = self.values is None or name in map(json_type, self.values)
        return is_listed and (self.types is None or name in [one.replace("integer", "number") for one in self.types])


class Domain(NamedTuple):
    """The values that an attribute can have, other than null."""

    label: str
    types: frozenset[str]
    values: frozenset[str | int] | None
    """None unless they are enumerated."""
    is_time: bool
    """Whether its strings have the format `date` or `date-time`."""
    sql_type: str


def json_type(value: Any) -> str:
    """Return the name of a value's type in JSON Schema; an integer is a number."""
    return next((name for kind, name in _JSON_TYPES.items() if isinstance(value, kind)), "null")


def outline_of(schema: dict[str, Any], implicit: Iterable[str], *, has_cheap_patterns: bool) -> str:
    """Return the text of a valid schema's outline; empty if it closes no object. `implicit` names are always known."""
    if not any([one.get(keyword) is False for _, one in subschemas(schema) for keyword in _CLOSING]):
        return ""
    return open_outline_of(schema, implicit, has_cheap_patterns=has_cheap_patterns)


def open_outline_of(schema: dict[str, Any], implicit: Iterable[str], *, has_cheap_patterns: bool = False) -> str:
    """Like `outline_of`, whether or not the schema closes an object."""
    return msgspec.json.encode([sorted(implicit), _nodes_of(schema, has_cheap_patterns)]).decode()


def declared_names(schema: dict[str, Any]) -> set[str]:
    """Return the top-level attributes that any part of a valid schema declares."""
    return {name for node in _Outline([], _nodes_of(schema, False)).describing(()) for name in node.properties}


def _nodes_of(schema: dict[str, Any], has_cheap_patterns: bool) -> list[_Node]:
    found = dict(subschemas(schema))
    targets, numbers, pending = targets_of(schema), {"": _ROOT}, [""]

    def number(at: str, value: object) -> int:
        if value is False or at not in found:
            return _NOTHING if value is False else _ANYTHING
        if at not in numbers:
            numbers[at] = _ROOT + len(pending)
            pending.append(at)
        return numbers[at]

    def node_at(at: str) -> _Node:
        one = found[at]

        def single(keyword: str) -> int:
            return number(f"{at}/{keyword}", one.get(keyword))

        def several(keyword: str) -> dict[Any, int]:
            given = one.get(keyword)
            members = given if isinstance(given, dict) else dict(enumerate(given)) if isinstance(given, list) else {}
            return {name: number(at + pointer_of([keyword, name]), member) for name, member in members.items()}

        choices = [[each] for each in several("allOf").values()]
        choices += [list(several(keyword).values()) for keyword in ("anyOf", "oneOf") if keyword in one]
        choices += [[single("then"), single("else")]] if "if" in one else []
        if "$dynamicRef" in one:
            choices.append([_UNKNOWN])
        else:
            choices += [[number(target, True)] for target in targets.get(at, ())]
        is_sealed, types = one.get("unevaluatedProperties") is False, one.get("type")
        has_additional = "additionalProperties" in one or ("unevaluatedProperties" in one and not is_sealed)
        conditional = [*several("dependentSchemas").values(), *several("dependencies").values()]
        values = [one["const"]] if "const" in one else one.get("enum")
        is_enum = isinstance(values, list) and all([each is None or each.__class__ in (str, int) for each in values])
        return _Node(
            [types] if isinstance(types, str) else types,
            several("properties"),
            [
                (text if has_cheap_patterns and not patterns.needs_backtracking(text) else None, member)
                for text, member in several("patternProperties").items()
            ],
            single("additionalProperties") if has_additional else None,
            is_sealed,
            [*several("prefixItems").values(), single("items")] if one.keys() & {"items", "prefixItems"} else [],
            choices,
            conditional + ([single("if")] if "if" in one else []),
            values if is_enum else None,
            one.get("format") in ("date", "date-time"),
            compared_as(one[KEYWORD]) if is_type(one.get(KEYWORD)) else "",
        )

    return [_Node(), _Node(types=[]), _Node(additional=_ANYTHING), *map(node_at, pending)]  # which grows meanwhile


class _Outline:
    def __init__(self, implicit: list[str], nodes: list[_Node]) -> None:
        self.implicit = implicit
        self._nodes = nodes

    def admits(self, path: Path, accepts: Callable[[_Node], bool] | None = None) -> bool:
        """Whether a valid document may have a value at a path; if given, one whose subschemas all pass `accepts`."""
        known: dict[tuple[int, int], bool] = {}

        def admits(number: int, depth: int) -> bool:
            if number == _NOTHING or (depth == len(path) and accepts is None):
                return number != _NOTHING
            if (number, depth) not in known and accepts is not None and depth == len(path):
                known[number, depth], node = True, self._nodes[number]
                known[number, depth] = accepts(node) and all(
                    [any([admits(one, depth) for one in some]) for some in node.choices]
                )
            if (number, depth) not in known:
                known[number, depth] = True  # for a cycle of references
                node, name = self._nodes[number], path[depth]
                known[number, depth] = (
                    (node.types is None or ("array" if name is None else "object") in node.types)
                    and all([any([admits(one, depth + 1) for one in some]) for some in _members(node, name)])
                    and all([any([admits(one, depth) for one in some]) for some in node.choices])
                    and (name is None or not node.is_sealed or self._evaluates(number, name))
                )
            return known[number, depth]

        return admits(_ROOT, 0)

    def _evaluates(self, number: int, name: str) -> bool:
        return any([[_NOTHING] not in some for node in self._in_place([number]) if (some := _members(node, name))])

    def _in_place(self, numbers: Iterable[int]) -> list[_Node]:
        pending = list(seen := set(numbers))
        for number in pending:
            node = self._nodes[number]
            pending += (new := set(node.optional).union(*node.choices) - seen)
            seen |= new
        return [self._nodes[number] for number in pending]

    def describing(self, path: Path) -> list[_Node]:
        """Return the subschemas that may apply to the value at a path."""
        found = self._in_place([_ROOT])
        for name in path:
            found = self._in_place([one for node in found for some in _members(node, name) for one in some])
        return found

    def declares_array(self, path: Path) -> bool:
        return any([node.items or "array" in (node.types or ()) for node in self.describing(path)])

    def declares_object(self, path: Path) -> bool:
        found = self.describing(path)
        return any([one.properties or one.additional is not None or "object" in (one.types or ()) for one in found])


def _members(node: _Node, name: str | None) -> list[list[int]]:
    """Return what an attribute or an element satisfies: one of each list."""
    if name is None:
        return [node.items] if node.items else []
    found = [[node.properties[name]]] if name in node.properties else []
    for pattern, member in node.patterns:
        if pattern is None or len(name) > _NAME_MAX or (matcher := _matcher(pattern)) is None:
            found.append([_ANYTHING])
        elif matcher.is_valid(name):
            found.append([member])
    return found or ([] if node.additional is None else [[node.additional]])


@lru_cache(256)
def _matcher(pattern: str) -> jsonschema_rs.Validator | None:
    linear = {"pattern": patterns.translate(pattern, backtracks=False)}
    try:
        return jsonschema_rs.Draft202012Validator(linear, pattern_options=jsonschema_rs.RegexOptions())
    except ValueError:  # its schema was compiled for the other engine
        return None


@lru_cache(256)
def _decoded(text: str) -> _Outline:
    return _Outline(*msgspec.json.decode(text, type=tuple[list[str], list[_Node]]))


class UnknownAttribute(ValueError):
    """No valid document has an attribute. The message names it, and the nearest one."""

    def __init__(self, message: str, path: Path) -> None:
        super().__init__(message)
        names = [name for name in path if name is not None]
        violation = Violation(names[0], pointer_of(names), "additionalProperties", message)
        self.fields: dict[str, Any] = {"violations": [msgspec.structs.asdict(violation)]}
        """Those of the schema_violation of an update that names it."""


class Place(NamedTuple):
    """A part of the documents of a collection, as a caller sees them."""

    collection: str
    outline: str
    hidden: frozenset[str] = frozenset()
    """The top-level attributes that no answer may tell from those which the schema lacks."""
    paths: frozenset[Path] = frozenset([()])
    """Where it may be. Filters look into arrays, so a name may be that of an object or of its elements."""
    is_lenient: bool = False
    """Whether stored documents may violate the schema, so that no name is ruled out."""

    def domain(self) -> Domain | None:
        """Return which values it can have; None if that is too hard to tell."""
        return _domain(self)

    def elements(self) -> Place:
        """Return the place of its elements. Those of the top level are documents again."""
        return self._replace(paths=frozenset([path and (*path, None) for path in self.paths]))

    def attribute(self, name: str) -> Place | None:
        """Return the place of an attribute; None if nothing is known of it. Raises `UnknownAttribute`."""
        return _cached_attribute(self, name) if len(name) <= _NAME_MAX else self._attribute(name)

    def _attribute(self, name: str) -> Place | None:
        outline = _decoded(self.outline)
        if name in outline.implicit:
            is_visible = self.paths == {()} and name not in self.hidden
            is_declared = is_visible and any([name in one.properties for one in outline.describing(())])
            return self._replace(paths=frozenset([(name,)])) if is_declared and name[:1] != "_" else None
        if len(self.paths) > _PATHS_MAX or max(map(len, self.paths)) > _DEPTH_MAX:
            return None
        holders = {*self.paths, *[(*path, None) for path in self.paths if path and outline.declares_array(path)]}
        holders |= {path[:-1] for path in self.paths if path[-1:] == (None,) and outline.declares_object(path[:-1])}
        wanted: set[Path] = {(*path, name) for path in holders}
        if name.removeprefix("-").isdigit():
            wanted |= {(*path, None) for path in holders if path}
        hidden = self.hidden if () in holders else frozenset()
        try:
            if name not in hidden and (found := frozenset(filter(outline.admits, wanted))):
                return self._replace(paths=found)
            if self.is_lenient:
                return None
            nodes = {path: outline.describing(path) for path in holders}
            if not any([one.is_sealed or one.additional == _NOTHING for some in nodes.values() for one in some]):
                return None
            declared = {(*path, str(key)) for path, some in nodes.items() for one in some for key in one.properties}
            names = {str(path[-1]) for path in declared if path[-1] not in hidden and outline.admits(path)}
        except RecursionError:  # a chain of hundreds of references
            return None
        # A hidden attribute reads as null, so only the visible names may decide.
        if hidden and not (names := {one for one in names if _is_one_slip(name.lower(), one.lower())}):
            return None
        path = (*min(self.paths, key=repr), name)
        remedy = suggestion(name, names) or "correct the name, or declare it in the schema"
        raise UnknownAttribute(f"the schema of {self.collection} has no attribute {_shown(path)!r}; {remedy}", path)

    def follow(self, path: Steps) -> Place | None:
        """Return the place at a path of names, positions and `[*]`, like `attribute`."""
        place: Place | None = self
        for step in path:
            place = place and (place.elements() if step is None else place.attribute(str(step)))
        return place

    def first_unknown(self, paths: Iterable[Steps]) -> UnknownAttribute | None:
        """Return what is wrong with one of some paths, if anything."""
        try:
            for path in paths:
                self.follow(path)
        except UnknownAttribute as error:
            return error
        return None

    def check_members(self, patch: Mapping[str, Any]) -> None:
        """Raise `UnknownAttribute` for a name in an object, at any depth."""
        for name, value in patch.items():
            if (place := self.attribute(name)) is not None and isinstance(value, dict):
                place.check_members(value)


_cached_attribute: Final = lru_cache(4096)(Place._attribute)


def _shown(path: Path) -> str:
    return "".join(["[*]" if step is None else f".{step}" for step in path])[1:201]


@lru_cache(4096)
def _domain(place: Place) -> Domain | None:
    outline = _decoded(place.outline)

    def admits(allows: Callable[[_Node], bool]) -> bool:
        return any([outline.admits(path, allows) for path in place.paths])

    try:
        nodes = [node for path in place.paths for node in outline.describing(path)]
        types = frozenset([name for name in _JSON_TYPES.values() if admits(partial(_Node.has_type, name=name))])
        is_enum = not admits(lambda node: node.values is None and node.types != ["null"])
        is_time = "string" in types and not admits(lambda node: node.has_type("string") and not node.is_time)
    except RecursionError:  # a chain of hundreds of references
        return None
    values = frozenset([one for node in nodes for one in node.values or () if one is not None])
    label = f"{_shown(min(place.paths, key=repr))!r} of {place.collection}"
    sql_type = max([node.sql_type for node in nodes], default="")
    return Domain(label, types, values if is_enum and types else None, is_time, sql_type)


def suggestion(name: str, known: Collection[str], similarity_min: float = 0.7) -> str:
    """Return a question that offers the nearest of some names; empty if none is near."""
    by_lower = {one.lower(): one for one in sorted(known)}
    near = get_close_matches(name[:80].lower(), by_lower, 1, similarity_min)
    return f"did you mean {by_lower[near[0]]!r}?" if near else ""


def _is_one_slip(typed: str, name: str) -> bool:
    """Whether at most one letter is missing, added, wrong or swapped with the next. Other digits make another name."""
    at = next((at for at, pair in enumerate(zip(typed, name, strict=False)) if pair[0] != pair[1]), None)
    at = min(len(typed), len(name)) if at is None else at
    one, other = typed[at:], name[at:]
    if one[:1].isdigit() or other[:1].isdigit():
        return False
    return other in (one[1:], other[:1] + one, other[:1] + one[1:], one[1:2] + one[:1] + one[2:])
