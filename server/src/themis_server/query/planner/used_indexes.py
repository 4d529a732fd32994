"""Which indexes the steps of a plan read."""

from __future__ import annotations

from themis_server.indexes.secondary.entries import Index
from themis_server.query.planner.steps import EdgeLookup, GraphSearch, IndexRange, Scan, Step, Traversal
from themis_server.query.tree import Node


def is_full_scan(step: Step) -> bool:
    """Whether a step reads an entire collection, even if only once to build a hash table."""
    if isinstance(step, GraphSearch):
        return any(source.from_index is None and source.to_index is None for source in step.edge_sources)
    return isinstance(step, Scan) and all(
        method is None for method in (step.key, step.index_range, step.order, step.knn, step.fulltext)
    )


def edge_lookups(step: Traversal) -> tuple[EdgeLookup, ...]:
    """Return the lookups that a traversal tries first."""
    return step.join_lookups or tuple([lookup for one in step.hop_filters for lookup in one.lookups])


def used_indexes(step: Node) -> list[Index]:
    """Return the indexes that a step is planned to read, without their run-time alternatives."""
    match step:
        case GraphSearch(edge_sources=sources):
            ranges = [lookup.within for lookup in edge_lookups(step)] if isinstance(step, Traversal) else []
            narrowed = [one.index for within in ranges for one in (within, *within.union)]
            plain = [index for source in sources for index in (source.from_index, source.to_index) if index]
            return list(dict.fromkeys([*narrowed, *plain]))
        case Scan(index_range=IndexRange() as within):
            return list(dict.fromkeys([one.index for one in (within, *within.union)]))
        case Scan():
            return [method.index for method in (step.index_range, step.order) if method is not None]
    return []
