"""Searches of graphs find the edges of a vertex by indexes over `_from` and `_to`."""

from __future__ import annotations

from collections.abc import Sequence

import msgspec

from themis_server.indexes.secondary.entries import Index
from themis_server.query.plan.steps import Along, PathSearch, Search, Step
from themis_server.storage.references import EDGE_ENDPOINTS

Steps = tuple[Step, ...]


def follow_by_index(steps: Steps, is_nested: bool) -> Steps:
    """`FOR v IN OUTBOUND start edges`: look up the edges of each vertex, while they are few."""
    return tuple([_followed(step) if isinstance(step, Search) else step for step in steps])


def _followed(step: Search) -> Search:
    along = tuple([_indexed(one, both=isinstance(step, PathSearch)) for one in step.along])
    return step if along == step.along else msgspec.structs.replace(step, along=along)


def _indexed(along: Along, *, both: bool) -> Along:
    """Say which indexes lead to the edges that a search needs; paths are searched from `both` ends."""
    begins, ends = [_index_over(end, along.collection.indexes) for end in EDGE_ENDPOINTS]
    needs_from, needs_to = both or along.direction != "INBOUND", both or along.direction != "OUTBOUND"
    if (needs_from and begins is None) or (needs_to and ends is None):
        return along
    return msgspec.structs.replace(along, by_from=begins if needs_from else None, by_to=ends if needs_to else None)


def _index_over(end: str, indexes: Sequence[Index]) -> Index | None:
    """Return an index that has all edges with a vertex at this end."""
    fitting = [
        index
        for index in indexes
        if not index.is_geo and index.fields[0] == end and (len(index.fields) == 1 or not index.sparse)
    ]
    return min(fitting, key=lambda index: len(index.fields), default=None)
