"""A whole graph as arrays of vertex numbers, for the graph algorithms.

The numbers and the order of the edges depend only on the graph, not on whether its edges were scanned or cached, or on
which shards. So neither do the results of an algorithm, down to the rounding of sums.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple, TypeAlias

import numpy as np
import numpy.typing as npt

from themis_server.indexes.columnar.packed_references import PACKED, PackedReferences
from themis_server.query.graph.adjacency import EdgeList
from themis_server.query.graph.cached_edges import cached_edges
from themis_server.query.graph.edges import ScannedEdges
from themis_server.query.graph.traversal import negative_weight
from themis_server.query.graph.vertices import NO_VERTEX, IdArray, Vertices, assign_ids
from themis_server.query.planner.graph_options import EdgeSource, EdgeWeight
from themis_server.query.run import Run
from themis_server.query.store import Collection

Numbers: TypeAlias = npt.NDArray[np.int64]
Floats: TypeAlias = npt.NDArray[np.float64]


class Arcs(NamedTuple):
    """Directed edges between vertices 0 to `size` - 1, sorted by source and target. Parallel edges are merged."""

    size: int
    sources: Numbers
    targets: Numbers
    weights: Floats
    """Proportional to the sum of the weights of the merged edges."""

    def offsets(self) -> Numbers:
        """Return where the arcs of each vertex begin, and then their number."""
        return np.searchsorted(self.sources, np.arange(self.size + 1))

    def only(self, is_kept: npt.NDArray[np.bool_]) -> Arcs:
        """Return some of the arcs."""
        return Arcs(self.size, self.sources[is_kept], self.targets[is_kept], self.weights[is_kept])


class NumberedGraph(NamedTuple):
    """The arcs of a graph, and the references of its vertices."""

    arcs: Arcs
    vertices: Vertices
    ids: IdArray
    """For each vertex number, ascending, its id in `vertices`."""

    def number_of(self, name: str) -> int | None:
        """Return the number of a vertex, if the graph has it."""
        wanted = self.vertices.number_of(name)
        at = int(self.ids.searchsorted(np.int32(wanted)))
        return at if at < len(self.ids) and self.ids[at] == wanted else None

    def names_of(self, numbers: Numbers) -> Iterator[str]:
        """Lazily yield the references of vertices."""
        return self.vertices.names_of(self.ids[numbers].data)


def read_graph(
    run: Run, sources: Sequence[EdgeSource], weighing: EdgeWeight | None, within: Sequence[Collection]
) -> NumberedGraph:
    """Read a graph. Its vertices are the documents of the collections `within`, or else the ends of its edges.

    Raises:
        QueryError: an edge has a negative weight.
    """
    parts = [(edges, one.direction) for one in sources for edges in _edge_lists(run, one.collection, weighing)]
    references = [*[edges.vertices for edges, _ in parts], *[_documents_of(run, one) for one in within]]
    vertices, ids = assign_ids(run.store.namespace, references)
    is_vertex = np.full(len(vertices), not within)
    for documents in ids[len(parts) :]:
        is_vertex[documents] = True
    is_vertex[NO_VERTEX] = False

    begins, ends, weights = [np.empty(0, np.int32)], [np.empty(0, np.int32)], [np.empty(0)]
    for (edges, direction), of_part in zip(parts, ids, strict=False):
        one, other = of_part[edges.begins], of_part[edges.ends]
        is_kept = is_vertex[one] & is_vertex[other]
        for outbound in (True, False) if direction == "ANY" else (direction == "OUTBOUND",):
            begins.append((one if outbound else other)[is_kept])
            ends.append((other if outbound else one)[is_kept])
            weights += [] if edges.weights is None else [edges.weights[is_kept]]
            is_kept &= one != other  # as in a traversal, ANY follows a loop once
    if not within:  # the cache also has the ends of deleted edges
        is_vertex[:] = False
        for some in (*begins, *ends):
            is_vertex[some] = True

    numbers, size = np.cumsum(is_vertex) - 1, int(is_vertex.sum())
    pairs = numbers[np.concatenate(begins)] * size + numbers[np.concatenate(ends)]
    arcs = _merged(size, pairs, None if weighing is None else np.concatenate(weights))
    return NumberedGraph(arcs, vertices, np.flatnonzero(is_vertex).astype(np.int32))


def run_starts(values: Numbers) -> Numbers:
    """Return the position at which each run of equal values begins. The values must not be negative."""
    return np.flatnonzero(np.diff(values, prepend=-1))


def _edge_lists(run: Run, collection: Collection, weighing: EdgeWeight | None) -> Sequence[EdgeList]:
    cached = cached_edges(run, collection, weighing, projection=None, distinct=False)
    return (cached or ScannedEdges(run, collection, weighing, projection=None, distinct=False)).edge_lists()


def _documents_of(run: Run, collection: Collection) -> PackedReferences:
    uuids = bytearray()
    for pairs in run.store.scan(collection):
        run.stats.documents_scanned += len(pairs)
        uuids += b"".join([uuid for uuid, _ in pairs])
    found = np.frombuffer(uuids, PACKED["uuid"])
    members = np.empty(len(found), PACKED)
    members["uuid"], members["prefix"] = found, 1
    return PackedReferences(members, ["", f"{collection.name}/"])


def _merged(size: int, pairs: Numbers, weights: Floats | None) -> Arcs:
    """Return the arcs of edges that are given as `source * size + target`; sorts `pairs` in place."""
    if weights is None or not len(pairs):
        pairs.sort()
        starts = run_starts(pairs)
        totals = np.diff(starts, append=len(pairs)).astype(np.float64)
    else:
        if weights.min() < 0:
            raise negative_weight()
        # Scaling by a power of two is exact, and keeps sums of huge weights finite.
        weights = np.ldexp(weights, -np.frexp(weights.max())[1])[np.lexsort((weights, pairs))]
        pairs.sort()
        starts = run_starts(pairs)
        totals = np.add.reduceat(weights, starts)
    sources, targets = np.divmod(pairs[starts], max(size, 1))
    return Arcs(size, sources, targets, totals)
