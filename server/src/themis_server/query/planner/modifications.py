"""Plans INSERT, UPDATE, REPLACE, REMOVE and UPSERT as `Modify` steps."""

from __future__ import annotations

from typing import Any
from typing import Literal as OneOf

from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.analysis import conjuncts, is_pure, used_variables
from themis_server.query.planner.effects import may_fail
from themis_server.query.planner.options import OptionsParser
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.resolver import CollectionResolver, Resolver
from themis_server.query.planner.scopes import Scopes
from themis_server.query.planner.steps import (
    Block,
    ExampleField,
    Filter,
    Limit,
    Modify,
    Parameter,
    Result,
    Scan,
    Step,
    Variable,
)
from themis_server.query.tree import (
    Attribute,
    Binary,
    Bind,
    Current,
    Expansion,
    Insert,
    Literal,
    Match,
    Member,
    Node,
    Object,
    Remove,
    Update,
    Upsert,
)
from themis_server.query.walk import map_children, nodes

_Path = tuple[str, ...]


class ModifyBuilder:
    """Builds `Modify` steps."""

    def __init__(
        self,
        scopes: Scopes,
        resolve: Resolver,
        collections: CollectionResolver,
        options: OptionsParser,
        parameters: Parameters,
    ) -> None:
        self._parameters = parameters
        self._scopes = scopes
        self._resolve = resolve
        self._collections = collections
        self._options = options

    def step(self, operation: Insert | Update | Remove | Upsert) -> Modify:
        """Return the step for a write operation, and declare OLD and NEW for later operations."""
        match operation:
            case Insert():
                return self._insert(operation)
            case Update():
                return self._update(operation)
            case Remove():
                return self._remove(operation)
            case Upsert():
                return self._upsert(operation)

    def _insert(self, operation: Insert) -> Modify:
        document = self._resolve(operation.document)
        options = self._options.parse_modify(operation.options, "INSERT")
        collection = self._collections.for_write(operation.collection, creates=True)
        return Modify(
            kind="insert",
            collection=collection,
            options=options,
            old=self._pseudo("OLD", operation.at),
            new=self._pseudo("NEW", operation.at),
            document=document,
            at=operation.at,
        )

    def _update(self, operation: Update) -> Modify:
        kind: OneOf["update", "replace"] = "replace" if operation.replaces else "update"
        key = None if operation.key is None else self._resolve(operation.key)
        document = self._resolve(operation.document)
        options = self._options.parse_modify(operation.options, kind.upper(), replaces=operation.replaces)
        collection = self._collections.for_write(operation.collection)
        return Modify(
            kind=kind,
            collection=collection,
            options=options,
            old=self._pseudo("OLD", operation.at),
            new=self._pseudo("NEW", operation.at),
            key=key,
            document=document,
            at=operation.at,
        )

    def _remove(self, operation: Remove) -> Modify:
        key = self._resolve(operation.key)
        options = self._options.parse_modify(operation.options, "REMOVE")
        collection = self._collections.for_write(operation.collection)
        return Modify(
            kind="remove",
            collection=collection,
            options=options,
            old=self._pseudo("OLD", operation.at),
            new=self._scopes.new("NEW", operation.at),
            key=key,
            at=operation.at,
        )

    def _upsert(self, operation: Upsert) -> Modify:
        options = self._options.parse_modify(operation.options, "UPSERT", replaces=operation.replaces)
        current, condition = self._scopes.new("CURRENT", operation.at), None
        if operation.where is not None:
            condition = _with_current(self._resolve(operation.where), current)
            equalities = _equalities(condition, current)
        else:
            assert operation.example is not None
            equalities = self._example(operation.example, ())
        examples = tuple([ExampleField(path, one, self._scopes.new(path[-1], one.at)) for path, one in equalities])
        document = self._resolve(operation.insert)
        searched = None if examples else self._collections.require(operation.collection)
        collection = self._collections.for_write(operation.collection, creates=True)
        scan = Scan(current, searched or collection, is_volatile=True, is_upsert_search=True, at=operation.at)
        filters: list[Step] = [_equality_filter(one, current) for one in examples]
        if condition is not None and not examples:
            filters = [Filter(condition, at=condition.at), Limit(0, 1, at=condition.at)]
        old = self._pseudo("OLD", operation.at)
        return Modify(
            kind="upsert",
            collection=collection,
            options=options,
            old=old,
            update=self._resolve(operation.update),
            new=self._pseudo("NEW", operation.at),
            document=document,
            examples=examples,
            has_filter_syntax=condition is not None,
            matching=Block((scan, *filters, Result(current, at=operation.at))),
            replaces=operation.replaces,
            at=operation.at,
        )

    def _pseudo(self, name: str, at: int) -> Variable:
        return self._scopes.declare(name, at)

    def _example(self, node: Node, path: _Path) -> list[tuple[_Path, Node]]:
        """Flatten an UPSERT example into attribute paths and values."""
        if isinstance(node, Bind):
            given = self._parameters.value(node)
            if paths := self._parameters.decide((given.name, _paths), lambda params: _paths(params[given.name])):
                return [(one, _attribute(given, one)) for one in paths]
        if not isinstance(node, Object) or not (node.members or path):
            detail = "the UPSERT example must be an object with at least one attribute, as a literal or bind parameter"
            raise QueryError(Number.PARSE, detail, node.at)
        found: list[tuple[_Path, Node]] = []
        for member in node.members:
            key = self._resolve(member) if isinstance(member, Member) and isinstance(member.key, Bind) else member
            if not isinstance(key, Member) or not isinstance(key.key, Literal) or not isinstance(key.key.value, str):
                raise QueryError(Number.PARSE, "attribute names in an UPSERT example must be constant", member.at)
            names = (*path, key.key.value)
            if isinstance(member, Member) and isinstance(member.value, Object) and member.value.members:
                found += self._example(member.value, names)
            else:
                assert isinstance(member, Member)
                found.append((names, self._resolve(member.value)))
        return found


def _paths(example: Any) -> tuple[_Path, ...]:
    """Return the attribute paths of an example that is a bind parameter."""
    names = sorted(example) if isinstance(example, dict) else ()
    return tuple([(name, *rest) for name in names for rest in _paths(example[name]) or [()]])


def _attribute(of: Node, path: _Path) -> Node:
    for name in path:
        of = Attribute(of, name, at=of.at)
    return of


def _split_path(node: Node) -> tuple[Node, _Path]:
    """The inverse of `_attribute`."""
    path: _Path = ()
    while isinstance(node, Attribute):
        path, node = (node.name, *path), node.of
    return node, path


def _equality_filter(field: ExampleField, document: Variable) -> Filter:
    """A value is evaluated once for each row. Constants are copied, since they may select a partial index."""
    value = field.value if isinstance(_split_path(field.value)[0], Literal | Parameter) else field.variable
    return Filter(Binary("==", _attribute(document, field.path), value, at=value.at), at=value.at)


def _equalities(condition: Node, document: Variable) -> list[tuple[_Path, Node]]:
    """Return the example that is equivalent to a condition; empty if there is none."""
    if not is_pure(condition) or may_fail(condition) or any(isinstance(one, Block) for one in nodes(condition)):
        return []
    found = []
    for one in conjuncts(condition):
        if not isinstance(one, Binary) or one.operator != "==":
            return []
        subject, value = (one.right, one.left) if document.id in used_variables(one.right) else (one.left, one.right)
        root, path = _split_path(subject)
        if root != document or not path or document.id in used_variables(value):
            return []
        found.append((path, value))
    return found


def _with_current(node: Node, document: Variable) -> Node:
    """Replace CURRENT with a variable, except inside array expansions, which rebind it."""
    if isinstance(node, Current):
        return document
    if isinstance(node, Expansion | Match):
        return map_children(node, lambda child: _with_current(child, document) if child is node.of else child)
    return map_children(node, lambda child: _with_current(child, document))
