"""All edges of a collection by their ends, kept from one query to the next.

what the columns have      is put in order once for all queries that have the same columns
what was written since     comes on top: edges that are gone, and others, which stand in their places
"""

from __future__ import annotations

import heapq
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from operator import itemgetter
from typing import Any, Final, NamedTuple

import numpy as np
import numpy.typing as npt

from themis_server.query.execution.documents import DocumentReader, FieldReader
from themis_server.query.graph.adjacency import Adjacency, Changed, Directions, Way
from themis_server.query.graph.edge_documents import Shown, Sized
from themis_server.query.graph.edges import weighed
from themis_server.query.graph.levels import Levels
from themis_server.query.graph.vertices import NOWHERE, Numbers, Vertices, numbered
from themis_server.query.planner.steps import EdgeWeight
from themis_server.query.run import Run
from themis_server.query.store import Collection, Columns
from themis_server.storage.references import EDGE_ENDPOINTS, canonical_reference

_VALUE_BYTES: Final = 64


class _Fresh(NamedTuple):
    """An edge that was written since."""

    uuid: bytes
    row: tuple[Any, ...]


class KeptEdges:
    """The edges of a collection as a query looks at it, by columns of their ends. (A `graph.edges.Edges`.)"""

    def __init__(
        self,
        run: Run,
        collection: Collection,
        columns: Columns,
        names: Sequence[str],
        weighing: EdgeWeight | None,
        *,
        shown: Shown | None,
        distinct: bool,
    ) -> None:
        """Prepare; `names` are what the columns are of, the ends first. The rest is as for `EdgesInMemory`."""
        self._run = run
        self._collection = collection
        self._columns = columns
        self._names = names
        self._weighing = weighing
        self._shown = shown
        self._distinct = distinct
        self._filed = _adjacency_of(columns, run.store.namespace)
        self._count = len(self._filed.ends[0])
        """How many edges the columns have; those that were written since have the numbers from there on."""
        run.stats.documents_scanned += self._count
        self._weights = None if weighing is None else self._weights_of(weighing).data
        since = columns.delta(FieldReader(names).of)
        self._fresh = [_Fresh(uuid, row) for uuid, row in zip(since.uuids, since.rows, strict=True)]
        self._changed: dict[bool, dict[str, Changed]] = {
            outbound: defaultdict(lambda: Changed([], [])) for outbound in (True, False)
        }
        """For each direction the vertices whose edges are not those of the columns."""
        self._take_changes(since.replaced.tolist(), since.orders.tolist())

    def _weights_of(self, weighing: EdgeWeight) -> npt.NDArray[np.float64]:
        attribute, default = weighing.attribute, weighing.default
        if not attribute:
            return np.full(self._count, default)

        def make() -> npt.NDArray[np.float64]:
            found = self._columns.dictionary_column(attribute)
            weights: npt.NDArray[np.float64] = weighed(found.values.tolist(), default)[found.numbers]
            return weights

        return self._columns.derived(("weights", attribute, default), make)

    def _take_changes(self, gone: Sequence[int], orders: Sequence[int]) -> None:
        begins, ends = [numbers[gone].tolist() for numbers in self._filed.ends]
        name_of, changed = self._filed.vertices.name_of, self._changed
        for edge, begin, end in zip(gone, begins, ends, strict=True):
            if NOWHERE not in (begin, end):
                changed[True][name_of(begin)].gone.append(edge)
                changed[False][name_of(end)].gone.append(edge)
        for edge, ((_, row), order) in enumerate(zip(self._fresh, orders, strict=True), self._count):
            here, there = map(self._reference, row[:2])
            if here is not None and there is not None:
                weight = self._weight_of(row)
                changed[True][here].added.append((order, (there, edge, weight)))
                changed[False][there].added.append((order, (here, edge, weight)))

    def _reference(self, end: Any) -> str | None:
        return canonical_reference(end, self._run.store.namespace) if end.__class__ is str else None

    def _weight_of(self, row: tuple[Any, ...]) -> float:
        if self._weighing is None:
            return 1
        value = row[self._names.index(self._weighing.attribute)] if self._weighing.attribute else None
        return float(weighed([value], self._weighing.default)[0])

    def around(self, vertices: Iterable[str], *, outbound: bool) -> Iterator[Iterable[Way]]:
        """Yield the ways on from each vertex."""
        changed = self._changed[outbound]
        side = self._filed.side((outbound,), distinct=self._distinct)
        for vertex in vertices:
            if vertex in changed:
                yield self._with_changes(vertex, changed[vertex], outbound=outbound)
            else:
                yield self._filed.ways(side, vertex, self._weights)

    def _with_changes(self, vertex: str, changed: Changed, *, outbound: bool) -> Iterator[Way]:
        """Yield the ways on from a vertex of which edges were written since, in the order of a scan."""
        # Of several edges to one neighbour the first may be gone, so all are looked at.
        filed = self._filed.ways(self._filed.side((outbound,), distinct=False), vertex, self._weights)
        gone = frozenset(changed.gone)
        staying = ((2 * way[1] + 1, way) for way in filed if way[1] not in gone)
        return map(itemgetter(1), heapq.merge(staying, changed.added, key=itemgetter(0)))

    def levels(self, directions: Directions) -> Levels:
        """Return what searches all edges breadth first."""
        return Levels(self._filed, directions, self._changed)

    # What rows show

    def documents(self, edges: Sequence[int]) -> Iterable[Sized]:
        """Yield edges as rows show them."""
        if isinstance(self._shown, tuple):
            return self._with_attributes(edges, self._shown)
        return self._whole(edges)

    def _with_attributes(self, edges: Sequence[int], names: tuple[str, ...]) -> Iterator[Sized]:
        places = [self._names.index(name) for name in names]
        columns = [self._columns.dictionary_column(name) for name in names]
        size = _VALUE_BYTES * (1 + len(names))
        for edge in edges:
            if edge < self._count:
                found = [column.values[column.numbers[edge]] for column in columns]
            else:
                found = [self._fresh[edge - self._count].row[place] for place in places]
            yield dict(zip(names, found, strict=True)), size

    def _whole(self, edges: Sequence[int]) -> Iterator[Sized]:
        filed = iter(self._columns.uuids([edge for edge in edges if edge < self._count]))
        uuids = [next(filed) if edge < self._count else self._fresh[edge - self._count].uuid for edge in edges]
        documents = DocumentReader(self._collection)
        make = documents.text if self._shown == "text" else documents.whole
        self._run.stats.documents_looked_up += len(uuids)
        for uuid, stored in zip(uuids, self._run.store.fetch_as_scanned(self._collection, uuids), strict=True):
            yield (None, 0) if stored is None else (make(uuid, stored), len(stored))


def _adjacency_of(columns: Columns, namespace: str) -> Adjacency:
    """Return the edges that columns have. What is made of them stays, and is not the memory of one query."""

    def make() -> tuple[Vertices, tuple[Numbers, Numbers]]:
        begins, ends = map(columns.endpoint_column, EDGE_ENDPOINTS)
        vertices, (of_begins, of_ends) = numbered(namespace, [begins.references, ends.references])
        return vertices, (of_begins[begins.numbers], of_ends[ends.numbers])

    found = columns.derived(("edges", namespace), make)
    return Adjacency(*found, keep=lambda key, side: columns.derived(("side", namespace, key), side))
