"""Searches of graphs find the edges of a vertex by indexes over `_from` and `_to`."""

from __future__ import annotations

from collections.abc import Sequence

import msgspec

from themis_server.indexes.secondary.entries import Index
from themis_server.query.planner.steps import EdgeSource, GraphSearch, PathSearch, Step
from themis_server.storage.references import EDGE_ENDPOINTS

Steps = tuple[Step, ...]


def follow_by_index(steps: Steps, is_nested: bool) -> Steps:
    """`FOR v IN OUTBOUND start edges`: look up the edges of each vertex, while they are few."""
    return tuple([_followed(step) if isinstance(step, GraphSearch) else step for step in steps])


def _followed(step: GraphSearch) -> GraphSearch:
    along = tuple([_indexed(one, both=isinstance(step, PathSearch)) for one in step.edge_sources])
    return step if along == step.edge_sources else msgspec.structs.replace(step, edge_sources=along)


def _indexed(along: EdgeSource, *, both: bool) -> EdgeSource:
    """Say which indexes lead to the edges that a search needs; paths are searched from `both` ends."""
    begins, ends = [_index_over(end, along.collection.indexes) for end in EDGE_ENDPOINTS]
    needs_from, needs_to = both or along.direction != "INBOUND", both or along.direction != "OUTBOUND"
    if (needs_from and begins is None) or (needs_to and ends is None):
        return along
    return msgspec.structs.replace(
        along, from_index=begins if needs_from else None, to_index=ends if needs_to else None
    )


def _index_over(end: str, indexes: Sequence[Index]) -> Index | None:
    """Return an index that has all edges with a vertex at this end."""
    fitting = [
        index
        for index in indexes
        if not index.is_geo and index.fields[0] == end and (len(index.fields) == 1 or not index.sparse)
    ]
    return min(fitting, key=lambda index: len(index.fields), default=None)
