"""Selects indexes on `_from` and `_to` for graph searches."""

from __future__ import annotations

import msgspec

from themis_server.indexes.secondary.entries import Index, parse_field
from themis_server.query.indexing.legacy import readable
from themis_server.query.planner.graph_options import EdgeSource
from themis_server.query.planner.steps import GraphSearch, PathSearch, Step, Traversal
from themis_server.query.store import Collection
from themis_server.storage.references import EDGE_ENDPOINTS

Steps = tuple[Step, ...]


def select_edge_indexes(steps: Steps, is_nested: bool) -> Steps:
    """Edge index selection: look up each visited vertex's edges instead of loading the edge collection.

    A search that visits many vertices still switches to loading all edges at run time.

    >>> explain('FOR v IN OUTBOUND "users/a" knows RETURN v')
    FOR v IN 1..1 OUTBOUND "users/a" knows  about 10 rows; graph search over 1 edge, using index _from for small searches
      RETURN v                              about 10 rows

    Does not apply unless every endpoint that is needed leads an index. ANY and path searches need both endpoints.
    """  # noqa: E501
    return tuple([_with_edge_indexes(step) if isinstance(step, Traversal | PathSearch) else step for step in steps])


def _with_edge_indexes(step: GraphSearch) -> GraphSearch:
    sources = tuple([_with_indexes(source, both=isinstance(step, PathSearch)) for source in step.edge_sources])
    return step if sources == step.edge_sources else msgspec.structs.replace(step, edge_sources=sources)


def _with_indexes(source: EdgeSource, *, both: bool) -> EdgeSource:
    """Attach the indexes that a search needs; a path search proceeds from `both` ends."""
    from_index, to_index = [_index_over(end, source.collection) for end in EDGE_ENDPOINTS]
    needs_from, needs_to = both or source.direction != "INBOUND", both or source.direction != "OUTBOUND"
    if (needs_from and from_index is None) or (needs_to and to_index is None):
        return source
    return msgspec.structs.replace(
        source, from_index=from_index if needs_from else None, to_index=to_index if needs_to else None
    )


def _index_over(end: str, collection: Collection) -> Index | None:
    """Return the narrowest index that contains every edge by this endpoint; a global one if possible."""
    candidates = [
        index
        for index in readable(collection.indexes)
        if not index.is_geo
        and not index.where
        and index.fields[0] == end
        and (len(index.fields) == 1 or not index.sparse)
        and not any(parse_field(field).each for field in index.fields)
    ]
    global_indexes = [route.index for route in collection.routes if not route.is_unique]
    return min(candidates, key=lambda index: (index not in global_indexes, len(index.fields)), default=None)
