"""Refuses a plan that names an attribute which the schema of its collection rules out.

It follows documents and their parts through variables, subqueries, groups, expansions and object literals. Of any
other value, such as the result of MERGE or a vertex, nothing is known, and so nothing is refused.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import partial
from typing import Any, Final, NamedTuple, TypeAlias

from themis_server.query.errors import Number, QueryError, Refusal, RefusedWriteError
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.steps import (
    Block,
    Collect,
    CollectionName,
    Compute,
    Modify,
    Parameter,
    Result,
    Scan,
    ScriptStatement,
    Subplan,
    Traversal,
    Unnest,
    Variable,
)
from themis_server.query.store import Collection
from themis_server.query.tree import (
    Array,
    Attribute,
    Bind,
    Call,
    Current,
    Element,
    Expansion,
    Index,
    Literal,
    Match,
    Member,
    Node,
    Object,
    Unary,
)
from themis_server.query.walk import children
from themis_server.schema.outline import Place, UnknownAttribute


class _ArrayOf(NamedTuple):
    element: _Value


_Value: TypeAlias = "Place | _ArrayOf | dict[str, _Value] | None"
_Check: TypeAlias = Callable[[Place, Any], Place | None]


def _key(place: Place, key: Any) -> Place | None:
    if key.__class__ is int:  # a position is no name
        return None if place.first_unknown([[key]]) else place.follow([key])
    return place.attribute(key) if isinstance(key, str) else None


def _names(place: Place, names: Any) -> None:
    for name in names if isinstance(names, list) else [names]:
        if isinstance(name, str):
            place.attribute(name)


def _path(place: Place, path: Any) -> None:
    if isinstance(path, list) and all([isinstance(name, str) for name in path]):
        place.follow(path)


def _paths(place: Place, paths: Any) -> None:
    for path in paths if isinstance(paths, list) else ():
        _path(place, path)


def _members(place: Place, patch: Any) -> None:
    if isinstance(patch, dict):
        place.check_members(patch)


def _operators(place: Place, changes: Any) -> None:
    for operator, operands in changes.items() if isinstance(changes, dict) else ():
        for path in operands if isinstance(operands, dict | list) and operator != "$writer" else ():
            if isinstance(path, str) and "$" not in path:  # MongoDB's syntax has errors of its own
                place.follow(path.split("."))


_NAMING_FUNCTIONS: Final[dict[str, _Check]] = {
    **dict.fromkeys(["HAS", "KEEP", "UNSET"], _names),
    **dict.fromkeys(["KEEP_PATHS", "UNSET_PATHS"], _paths),
    **dict.fromkeys(["SLICE_PATH", "VALUE"], _path),
    "MATCHES": _members,
}
"""Their further arguments name attributes of the first."""


class AttributeCheck:
    """Checks one plan, before it is rewritten. Names in bind parameters become guards."""

    def __init__(
        self,
        parameters: Parameters,
        place_of: Callable[[Collection], Place | None],
        on_unknown: Callable[[str], None],
    ) -> None:
        """`on_unknown` is called with the name of the collection before an error is raised."""
        self._parameters = parameters
        self._place_of = place_of
        self._on_unknown = on_unknown
        self._variables: dict[int, _Value] = {}

    def rows(self, block: Block) -> _Value:
        """Check a block, and return what is known of each of its rows; raises `QueryError`."""
        row, variables, value = None, self._variables, self._value
        for step in block.steps:
            match step:
                case Scan():
                    variables[step.variable.id] = self._place_of(step.collection)
                case Unnest(variable, source):
                    variables[variable.id] = _element(value(source))
                case Compute(variable, computed):
                    variables[variable.id] = value(computed)
                case Result(result):
                    row = value(result)
                case Collect():
                    self._collect(step)
                case Modify():
                    self._modify(step)
                case Traversal() if len({one.collection.id for one in step.edge_sources}) == 1:
                    edge = self._place_of(step.edge_sources[0].collection)
                    known: list[_Value] = [None, edge, {"edges": _ArrayOf(edge)}]
                    variables.update(zip([one.id for one in step.variables], known, strict=False))
                    value(step)
                case _:
                    value(step)
        return row

    def _collect(self, step: Collect) -> None:
        self._variables.update({group.variable.id: self._value(group.value) for group in step.groups})
        for aggregate in step.aggregates:
            self._value(aggregate)
        members = {one.name: self._value(one.value) for one in step.members}
        row = members if step.projection is None else self._value(step.projection)
        if step.into is not None:
            self._variables[step.into.id] = _ArrayOf(row)

    def _modify(self, step: Modify) -> None:
        place = self._variables[step.old.id] = self._variables[step.new.id] = self._place_of(step.collection)
        self._value(step)
        patch = step.document if step.kind == "update" else None if step.replaces else step.update
        if place is not None and patch is not None and not step.options.ignore_errors:
            self._check(_operators if step.options.has_operators else _members, place, patch, is_patch=True)

    def _value(self, node: Node, current: _Value = None, element: _Value = None) -> _Value:
        """Check an expression, given what `CURRENT` and the element of an expansion are; return what it is."""

        def value(operand: Node) -> _Value:
            return self._value(operand, current, element)

        match node:
            case Variable(number):
                return self._variables.get(number)
            case Current() | Element():
                return current if isinstance(node, Current) else element
            case Attribute(of, name):
                return self._member(value(of), Literal(name, at=node.at))
            case Index(of, key):
                value(key)
                return self._member(value(of), key)
            case Expansion() | Match():
                return self._expansion(node, _element(value(node.of)))
            case Block():
                return _ArrayOf(self.rows(node))
            case Subplan(inner) | ScriptStatement(inner):
                return value(inner)
            case Object(members) if all([isinstance(one, Member) and isinstance(one.key, Literal) for one in members]):
                return {str(_constant(one.key)): value(one.value) for one in members if isinstance(one, Member)}
            case Call(_, arguments) if arguments:
                first, *_ = map(value, arguments)
                return self._call(node, first)
        for child in children(node):
            value(child)
        return None

    def _expansion(self, node: Expansion | Match, each: _Value) -> _Value:
        if isinstance(node, Match):
            for child in (node.low, node.high, node.where):
                if child is not None:
                    self._value(child, each if child is node.where else None)
            return None
        each = each if node.levels == 1 else None
        for child in (node.where, node.offset, node.count):
            if child is not None:
                self._value(child, each if child is node.where else None)
        if node.returns is not None:
            each = self._value(node.returns, each)
        return _ArrayOf(each if node.each is None else self._value(node.each, None, each))

    def _call(self, call: Call, first: _Value) -> _Value:
        if call.name == "DOCUMENT" and isinstance(collection := call.arguments[0], CollectionName):
            return self._place_of(collection.collection)
        if call.name in _NAMING_FUNCTIONS and isinstance(first, Place):
            for argument in call.arguments[1:]:
                self._check(_NAMING_FUNCTIONS[call.name], first, argument)
        return _element(first) if call.name in ("FIRST", "LAST", "NTH") else None

    def _member(self, of: _Value, key: Node) -> _Value:
        if isinstance(of, Place):
            return self._check(_key, of, key)
        name = _constant(key)
        if isinstance(of, dict):
            return of.get(name) if isinstance(name, str) else None
        return of.element if of is not None and name.__class__ is int else None

    def _check(self, check: _Check, place: Place, operand: Node, *, is_patch: bool = False) -> Place | None:
        """Apply a check to what is known of an operand. Parameters that pass it share a plan, so they give no place."""
        try:
            if not isinstance(operand, Parameter):
                return check(place, _constant(operand))
            guard = partial(_passes, check, place, operand.name)
            if self._parameters.decide((check, place, operand.name), guard):
                return None
            return check(place, self._parameters.raw(Bind(operand.name)))
        except UnknownAttribute as error:
            unknown = error
        self._on_unknown(place.collection)
        if is_patch:  # as when the result is validated
            raise RefusedWriteError(Refusal("schema_violation", str(unknown), unknown.fields))
        raise QueryError(Number.NOT_IN_SCHEMA, str(unknown), operand.at)


def _passes(check: _Check, place: Place, name: str, params: Mapping[str, Any]) -> bool:
    try:
        check(place, params[name])
    except UnknownAttribute:
        return False
    return True


def _element(of: _Value) -> _Value:
    return of.elements() if isinstance(of, Place) else of.element if isinstance(of, _ArrayOf) else None


def _constant(node: Node) -> Any:
    """Return the value of literals, with None for all that is computed."""
    match node:
        case Literal(value):
            return value
        case Unary("-", Literal(int() as number)):
            return -number
        case Array(items):
            return list(map(_constant, items))
        case Object(members):
            named = [(_constant(one.key), one.value) for one in members if isinstance(one, Member)]
            return {name: _constant(value) for name, value in named if isinstance(name, str)}
    return None
