"""Chooses the index through which an UPSERT finds the matches of its example."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import takewhile
from typing import NamedTuple

from themis_server.indexes.secondary.entries import Index, parse_field
from themis_server.indexes.secondary.routes import IndexRoute, best_route, route_rank
from themis_server.query.store import Collection


class UpsertIndex(NamedTuple):
    """An index, and where the example has the values of its leading fields."""

    definition: Index
    positions: list[int]
    route: IndexRoute | None


def upsert_index(collection: Collection, paths: Sequence[tuple[str, ...]]) -> UpsertIndex | None:
    """Prefer an index that can be routed, then the longest prefix among the paths; None if none is of use."""
    if ("_key",) in paths:
        return None
    found = []
    for index in collection.indexes:
        fields = [] if index.is_geo or index.where else [parse_field(field) for field in index.fields]
        positions = [paths.index(field.names) for field in takewhile(lambda field: field.names in paths, fields)]
        if positions and not any(field.each for field in fields):  # documents with an empty array have no entry
            is_usable = len(positions) == len(fields) or not index.sparse
            route = best_route(collection.routes, index, len(positions)) if is_usable else None
            found.append(UpsertIndex(index, positions, route))
    return max(found, key=lambda one: (route_rank(one.route), len(one.positions)), default=None)
