"""Plans INSERT, UPDATE, REPLACE, REMOVE and UPSERT as `Modify` steps."""

from __future__ import annotations

from typing import Literal as OneOf

from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.options import OptionsParser
from themis_server.query.planner.resolver import CollectionResolver, Resolver
from themis_server.query.planner.scopes import Scopes
from themis_server.query.planner.steps import Block, ExampleField, Filter, Limit, Modify, Result, Scan, Variable
from themis_server.query.store import Collection
from themis_server.query.tree import (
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
from themis_server.query.walk import map_children


class ModifyBuilder:
    """Builds `Modify` steps."""

    def __init__(
        self, scopes: Scopes, resolve: Resolver, collections: CollectionResolver, options: OptionsParser
    ) -> None:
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
        examples: tuple[ExampleField, ...] = ()
        if operation.example is not None:
            examples = tuple(self._examples(operation.example, ()))
        document = self._resolve(operation.insert)
        matching = None
        if operation.where is not None:
            matching = self._matching(operation.where, self._collections.require(operation.collection))
        collection = self._collections.for_write(operation.collection, creates=True)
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
            matching=matching,
            replaces=operation.replaces,
            at=operation.at,
        )

    def _pseudo(self, name: str, at: int) -> Variable:
        return self._scopes.declare(name, at)

    def _examples(self, node: Node, path: tuple[str, ...]) -> list[ExampleField]:
        """Flatten an UPSERT example into attribute paths and values."""
        if not isinstance(node, Object) or not (node.members or path):
            raise QueryError(Number.PARSE, "the UPSERT example must be an object with at least one attribute", node.at)
        found: list[ExampleField] = []
        for member in node.members:
            key = self._resolve(member) if isinstance(member, Member) and isinstance(member.key, Bind) else member
            if not isinstance(key, Member) or not isinstance(key.key, Literal) or not isinstance(key.key.value, str):
                raise QueryError(Number.PARSE, "attribute names in an UPSERT example must be constant", member.at)
            names = (*path, key.key.value)
            if isinstance(member, Member) and isinstance(member.value, Object) and member.value.members:
                found += self._examples(member.value, names)
            else:
                assert isinstance(member, Member)
                found.append(ExampleField(path=names, value=self._resolve(member.value), at=member.at))
        return found

    def _matching(self, where: Node, collection: Collection) -> Block:
        """Return a subplan that finds the first document, named CURRENT, that satisfies a condition."""
        document = self._scopes.new("CURRENT", where.at)
        condition = _with_current(self._resolve(where), document)
        return Block(
            steps=(
                Scan(variable=document, collection=collection, is_volatile=True, at=where.at),
                Filter(condition=condition, at=where.at),
                Limit(offset=0, count=1, at=where.at),
                Result(value=document, at=where.at),
            )
        )


def _with_current(node: Node, document: Variable) -> Node:
    """Replace CURRENT with a variable, except inside array expansions, which rebind it."""
    if isinstance(node, Current):
        return document
    if isinstance(node, Expansion | Match):
        return map_children(node, lambda child: _with_current(child, document) if child is node.of else child)
    return map_children(node, lambda child: _with_current(child, document))
