"""Chooses the index through which an UPSERT finds the matches of its example."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import takewhile
from typing import NamedTuple

from themis_server.indexes.secondary.entries import Field, Index, parse_field
from themis_server.indexes.secondary.routes import IndexRoute, best_route, route_rank
from themis_server.query.indexing.expressions import parse_expression, paths_in
from themis_server.query.store import Collection
from themis_server.query.tree import Attribute, Name, Node
from themis_server.query.walk import nodes


class UpsertIndex(NamedTuple):
    """An index, and its leading fields whose values follow from the example."""

    definition: Index
    fields: list[Field]
    route: IndexRoute | None


def upsert_index(
    collection: Collection, paths: Sequence[tuple[str, ...]], *, may_be_computed: bool = True
) -> UpsertIndex | None:
    """Prefer an index that can be routed, then the longest prefix among the paths; None if none is of use.

    Whether an expression or partial index can answer also depends on the values of the example.
    """
    if ("_key",) in paths:
        return None

    def is_determined(text: str) -> bool:
        return may_be_computed and all([_names(path) in paths for path in paths_in(parse_expression(text))])

    def is_known(field: Field) -> bool:
        return is_determined(field.expression) if field.expression else field.names in paths

    found = []
    for index in collection.indexes:
        if index.is_geo or (index.where and not is_determined(index.where)):
            continue
        fields = [parse_field(field) for field in index.fields]
        known = list(takewhile(is_known, fields))
        if known and not any(field.each for field in fields):  # documents with an empty array have no entry
            is_usable = len(known) == len(fields) or not index.sparse
            route = best_route(collection.routes, index, len(known)) if is_usable else None
            found.append(UpsertIndex(index, known, route))
    return max(found, key=lambda one: (route_rank(one.route), len(one.fields)), default=None)


def _names(path: Node) -> tuple[str, ...]:
    return tuple([one.name for one in nodes(path) if isinstance(one, Name | Attribute)][::-1])
