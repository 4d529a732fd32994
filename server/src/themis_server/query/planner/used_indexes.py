"""Which indexes the steps of a plan read."""

from __future__ import annotations

from themis_server.indexes.secondary.entries import Index
from themis_server.query.planner.steps import GraphSearch, IndexRange, Scan, Step
from themis_server.query.tree import Node


def is_full_scan(step: Step) -> bool:
    """Whether a step reads an entire collection, even if only once to build a hash table."""
    if isinstance(step, GraphSearch):
        return any(source.from_index is None and source.to_index is None for source in step.edge_sources)
    return isinstance(step, Scan) and all(
        method is None for method in (step.key, step.index_range, step.order, step.knn, step.fulltext)
    )


def used_indexes(step: Node) -> list[Index]:
    """Return the indexes that a step is planned to read, without their run-time alternatives."""
    match step:
        case GraphSearch(edge_sources=sources):
            return [index for source in sources for index in (source.from_index, source.to_index) if index]
        case Scan(index_range=IndexRange() as within):
            return list(dict.fromkeys([one.index for one in (within, *within.union)]))
        case Scan():
            return [method.index for method in (step.index_range, step.order) if method is not None]
    return []
