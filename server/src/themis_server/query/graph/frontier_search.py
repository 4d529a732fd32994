"""Vectorized breadth-first search over arrays of vertex ids, for traversals that need only distinct vertices."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

import numpy as np

from themis_server.query.graph.edge_arrays import EdgeArrays, SeenVertices
from themis_server.query.graph.vertices import IdArray


class VertexBatch(NamedTuple):
    """A batch of vertices at the same depth."""

    depth: int
    size: int
    vertices: Iterator[str]


def search_frontiers(edges: EdgeArrays, start: str, depth_max: int, *, may_return: bool) -> Iterator[VertexBatch]:
    """Yield the vertices first reached at depth 1, 2 and so on. If it `may_return`, the start can be one of them."""
    frontier: IdArray = np.array([edges.number_of(start)], np.int32)
    seen = SeenVertices(edges.size)
    if not may_return:
        seen.add(frontier)
    for depth in range(1, depth_max + 1):
        level = []
        for hops in edges.expand(frontier):
            if len(found := seen.add(hops.neighbors)):
                level.append(found)
                yield VertexBatch(depth, len(found), edges.names_of(found))
        if not level:
            return
        frontier = np.concatenate(level)
