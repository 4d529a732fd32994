"""Refuses a plan that names an attribute which the schema of its collection rules out.

It follows documents and their parts through variables, subqueries, groups, expansions and object literals. Of any
other value, such as the result of MERGE, nothing is known, and so nothing is refused.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from typing import Any, Final, NamedTuple, TypeAlias

from themis_server.query.errors import Number, QueryError, Refusal, RefusedWriteError
from themis_server.query.planner.operand_check import OperandCheck
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.resolver import CollectionResolver
from themis_server.query.planner.steps import (
    Block,
    Collect,
    CollectionName,
    Compute,
    GraphAlgorithm,
    GraphSearch,
    Modify,
    Parameter,
    PathSearch,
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
    Binary,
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
    Quantified,
    Unary,
)
from themis_server.query.walk import children
from themis_server.schema.outline import Place, Steps, UnknownAttribute

_ID: Final = re.compile(r"([\w-]+)/")
_COLLECTIONS_MAX: Final = 4
_ORDERINGS: Final = ("<", "<=", ">", ">=")
_EQUALITIES: Final = ("==", "!=", "IN", "NOT IN")
_SYSTEM: Final = ("_key", "_id", "_rev")


class _ArrayOf(NamedTuple):
    element: _Value


class _OneOf(NamedTuple):
    """A part of a document of one of several collections. A name is refused if all rule it out."""

    places: tuple[Place, ...]


class _Deferred(NamedTuple):
    """Documents whose collections are resolved only if a name is checked, so that no other plan depends on them."""

    names: Callable[[], Iterable[str]]


_Value: TypeAlias = "Place | _OneOf | _Deferred | _ArrayOf | dict[str, _Value] | Node | None"
"""A node is a literal, a parameter, or an array of those."""
_PulledPaths: TypeAlias = Callable[[list[str], Any], Iterable[Steps]]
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


def _operators(pulled_paths: _PulledPaths, place: Place, changes: Any) -> None:
    for operator, operands in changes.items() if isinstance(changes, dict) else ():
        for path in operands if isinstance(operands, dict | list) and operator != "$writer" else ():
            if isinstance(path, str) and "$" not in path:  # MongoDB's syntax has errors of its own
                place.follow(path.split("."))
                if operator == "pull" and isinstance(operands, dict):
                    for inner in pulled_paths(path.split("."), operands[path]):
                        place.follow(inner)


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
        collections: CollectionResolver,
        place_of: Callable[[Collection], Place | None],
        on_unknown: Callable[[str], None],
        pulled_paths: _PulledPaths,
    ) -> None:
        """`on_unknown` is called with the name of the collection before an error is raised."""
        self._parameters = parameters
        self._collections = collections
        self._place_of = place_of
        self._on_unknown = on_unknown
        self._operators = partial(_operators, pulled_paths)
        self._variables: dict[int, _Value] = {}
        self._is_negated = False

    def plan(self, block: Block) -> None:
        """Check a whole plan; raises `QueryError`."""
        self._operands = OperandCheck(block, self._parameters, self._on_unknown)
        self._rows(block)

    def _rows(self, block: Block) -> _Value:
        """Check a block, and return what is known of each of its rows."""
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
                case GraphSearch():
                    variables.update(zip([one.id for one in step.variables], self._searched(step), strict=False))
                    value(step)
                case _:
                    value(step)
        return row

    def _searched(self, step: GraphSearch) -> list[_Value]:
        """Return what is known of the variables of a graph search."""
        edges = {one.collection.name for one in step.edge_sources}
        if step.edge_weight is not None and step.edge_weight.attribute:
            self._member(_Deferred(lambda: edges), Literal(step.edge_weight.attribute, at=step.at))
        if isinstance(step, GraphAlgorithm):
            return [_Deferred(lambda: [one.name for one in step.vertex_collections])]
        edge, vertex = _Deferred(lambda: edges), _Deferred(partial(self._collections.graph_vertices, edges))
        path: _Value = {"vertices": _ArrayOf(vertex), "edges": _ArrayOf(edge)}
        if isinstance(step, PathSearch):
            return [vertex, edge] if step.kind == "SHORTEST_PATH" else [path]
        # The option does not apply to the start, which PRUNE and the depth 0 see.
        if isinstance(step, Traversal) and step.options.vertex_collections and not step.prune and _constant(step.low):
            vertex = _Deferred(lambda: step.options.vertex_collections)
        return [vertex, edge, path]

    def _resolved(self, value: _Value) -> _Value:
        if not isinstance(value, _Deferred):
            return value
        found = map(self._collections.find, sorted(set(value.names())))
        return _one_of([None if one is None else self._place_of(one) for one in found])

    def _collections_of(self, call: Call) -> Iterable[str]:
        """Return the collections that the arguments of `DOCUMENT` name; none if they are computed."""
        first, has_key = call.arguments[0], len(call.arguments) > 1
        match first:
            case CollectionName(collection):
                return [collection.name]
            case Parameter(name):
                return self._parameters.decide((_names_in, name, has_key), lambda b: _names_in(b[name], has_key))
            case Call("CONCAT", (Literal(str() as start), *_)) | Binary("+", Literal(str() as start)) if not has_key:
                return _names_in(start, has_key)
        return _names_in(_constant(first), has_key)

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
            self._check(self._operators if step.options.has_operators else _members, place, patch, is_patch=True)

    def _value(self, node: Node, current: _Value = None, element: _Value = None) -> _Value:
        """Check an expression, given what `CURRENT` and the element of an expansion are; return what it is."""

        def value(operand: Node) -> _Value:
            return self._value(operand, current, element)

        match node:
            case Variable(number):
                return self._variables.get(number)
            case Literal() | Parameter():
                return node
            case Array(items) if all([isinstance(one, Literal | Parameter) for one in items]):
                return node
            case Unary("-", Literal(int() | float() as number)):
                return Literal(-number, at=node.at)
            case Unary("!", operand):
                self._is_negated ^= True
                value(operand)
                self._is_negated ^= True
                return None
            case Binary() | Quantified() if node.operator in (*_ORDERINGS, *_EQUALITIES):
                *_, left, right = map(value, children(node))
                self._comparison(node, left, right)
                return None
            case Current() | Element():
                return current if isinstance(node, Current) else element
            case Attribute(of, name):
                self._require_no_array(holder := value(of), node)
                return self._member(holder, Literal(name, at=node.at))
            case Index(of, key):
                value(key)
                return self._member(value(of), key)
            case Expansion() | Match():
                return self._expansion(node, _element(value(node.of)))
            case Block():
                return _ArrayOf(self._rows(node))
            case Subplan(inner) | ScriptStatement(inner):
                return value(inner)
            case Object(members) if all([isinstance(one, Member) and isinstance(one.key, Literal) for one in members]):
                return {str(_constant(one.key)): value(one.value) for one in members if isinstance(one, Member)}
            case Call(_, arguments) if arguments:
                first, *others = map(value, arguments)
                for bound in others[:2] if node.name == "IN_RANGE" else ():
                    self._compare(first, bound, self._operands.ordering)
                return self._call(node, first)
        for child in children(node):
            value(child)
        return None

    def _comparison(self, node: Binary | Quantified, left: _Value, right: _Value) -> None:
        is_negated = self._is_negated ^ (node.operator in ("!=", "NOT IN"))
        if isinstance(node, Quantified):
            left, is_negated = _element(left) or left, is_negated ^ (node.quantifier == "NONE")
        if node.operator.endswith("IN"):
            right = _element(right) or right
        equality = partial(self._operands.equality, is_negated=is_negated)
        for stored, given in ((left, right), (right, left)):
            self._compare(stored, given, self._operands.ordering if node.operator in _ORDERINGS else equality)

    def _compare(self, stored: _Value, given: _Value, check: Callable[[Place, Node], None]) -> None:
        """Of several collections, all must refuse the value."""
        if not isinstance(given, Node) or not isinstance(stored, Place | _OneOf):
            return None
        errors = []
        for place in stored.places if isinstance(stored, _OneOf) else [stored]:
            try:
                return check(place, given)
            except QueryError as error:
                errors.append(error)
        raise errors[0]

    def _require_no_array(self, of: _Value, node: Attribute) -> None:
        """A path in a parameter is exempt: filters try theirs on objects and arrays alike."""
        if not isinstance(of, Place) or of.is_lenient or node.at in self._parameters.path_positions:
            return
        if (domain := of.domain()) is not None and domain.types == {"array"}:
            self._on_unknown(of.collection)
            detail = f"{domain.label} is an array; write [*].{node.name:.100} for that attribute of its elements"
            raise QueryError(Number.NOT_IN_SCHEMA, detail, node.at)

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
        if call.name == "DOCUMENT":
            return _Deferred(partial(self._collections_of, call))
        if call.name in _NAMING_FUNCTIONS and isinstance(first := self._resolved(first), Place):
            for argument in call.arguments[1:]:
                self._check(_NAMING_FUNCTIONS[call.name], first, argument)
        return _element(first) if call.name in ("FIRST", "LAST", "NTH") else None

    def _member(self, of: _Value, key: Node) -> _Value:
        name = _constant(key)
        if isinstance(of, _Deferred) and name in _SYSTEM:
            return None
        if isinstance(of := self._resolved(of), Place):
            return self._check(_key, of, key)
        if isinstance(of, _OneOf):
            return self._member_of_any(of, key)
        if isinstance(of, dict):
            return of.get(name) if isinstance(name, str) else None
        return of.element if isinstance(of, _ArrayOf) and name.__class__ is int else None

    def _member_of_any(self, of: _OneOf, key: Node) -> _Value:
        found, unknown = list[Place | None](), list[str]()
        for place in of.places:
            try:
                found.append(self._apply(_key, place, key))
            except UnknownAttribute as error:
                unknown.append(str(error))
        if found:
            return _one_of(found)
        for place in of.places:
            self._on_unknown(place.collection)
        raise QueryError(Number.NOT_IN_SCHEMA, max(unknown, key=lambda text: text.endswith("?")), key.at)

    def _apply(self, check: _Check, place: Place, operand: Node) -> Place | None:
        """Apply a check to what is known of an operand. Parameters that pass it share a plan, so they give no place."""
        if not isinstance(operand, Parameter):
            return check(place, _constant(operand))
        if self._parameters.decide((check, place, operand.name), partial(_passes, check, place, operand.name)):
            return None
        return check(place, self._parameters.raw(Bind(operand.name)))

    def _check(self, check: _Check, place: Place, operand: Node, *, is_patch: bool = False) -> Place | None:
        try:
            return self._apply(check, place, operand)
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


def _names_in(value: Any, is_name: bool) -> frozenset[str]:
    """Return the name of a collection, or the collections of some ids; none unless all are such, and few."""
    if is_name:
        return frozenset([value] if isinstance(value, str) and value else [])
    ids = value if isinstance(value, list) else [value]
    names = frozenset([found[1] if isinstance(one, str) and (found := _ID.match(one)) else "" for one in ids])
    return frozenset() if "" in names or len(names) > _COLLECTIONS_MAX else names


def _one_of(places: list[Place | None]) -> _Value:
    if not (known := tuple(filter(None, places))) or len(known) < len(places):
        return None
    return known[0] if len(known) == 1 else _OneOf(known)


def _element(of: _Value) -> _Value:
    if isinstance(of, _Deferred):  # `DOCUMENT` gives an array for an array
        return of
    if isinstance(of, _OneOf):
        return _OneOf(tuple([place.elements() for place in of.places]))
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
