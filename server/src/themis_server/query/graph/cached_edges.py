"""An edge source over column files, whose adjacency lists are reused across queries.

The adjacency lists are built once per column file. Edges written since the file was built are applied on top, per
query, as removals and insertions.
"""

from __future__ import annotations

import heapq
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import lru_cache
from operator import itemgetter
from typing import Any, Final, NamedTuple

import numpy as np
import numpy.typing as npt

from themis_server.indexes.columnar.packed_references import ReferencePacker
from themis_server.query.documents.decoding import DocumentReader, FieldReader
from themis_server.query.graph.adjacency import Adjacency, Directions, EdgeDelta, EdgeList, Hop
from themis_server.query.graph.edge_arrays import EdgeArrays
from themis_server.query.graph.edge_documents import DocumentProjection, SizedDocument
from themis_server.query.graph.edges import edge_weights
from themis_server.query.graph.vertices import NO_VERTEX, IdArray, Vertices, assign_ids
from themis_server.query.planner.graph_options import EdgeWeight
from themis_server.query.run import Run
from themis_server.query.store import Collection, Columns
from themis_server.storage.references import EDGE_ENDPOINTS, canonical_reference

_VALUE_BYTES: Final = 64
_TESTED_EDGES_MAX: Final = 1_000_000
"""More edges may have more distinct values than a column holds, and then no column file would serve the search."""
_VERDICTS_MAX: Final = 4096


class _NewEdge(NamedTuple):
    """An edge written since the column file was built."""

    uuid: bytes
    row: tuple[Any, ...]


class CachedEdges:
    """An `EdgeSource` over the `_from` and `_to` columns, as of the query's snapshot."""

    def __init__(
        self,
        run: Run,
        collection: Collection,
        columns: Columns,
        names: Sequence[str],
        weighing: EdgeWeight | None,
        *,
        projection: DocumentProjection | None,
        distinct: bool,
        tested: tuple[str, ...] = (),
    ) -> None:
        """Create the source; `names` are the columns, endpoints first. See `ScannedEdges` for the rest."""
        self.tested = tested
        """The columns that `column_test` reads."""
        self._run = run
        self._collection = collection
        self._columns = columns
        self._names = names
        self._weighing = weighing
        self._projection = projection
        self._distinct = distinct
        self._base = _adjacency_of(columns, run.store.namespace)
        self._count = len(self._base.ends[0])
        """The number of edges in the columns; newer edges are numbered from here."""
        run.stats.documents_scanned += self._count
        self._weights = None if weighing is None else self._weights_of(weighing).data
        since = columns.delta(FieldReader(names).of)
        self._new_edges = [_NewEdge(uuid, row) for uuid, row in zip(since.uuids, since.rows, strict=True)]
        self._changed: dict[bool, dict[str, EdgeDelta]] = {
            outbound: defaultdict(lambda: EdgeDelta([], [])) for outbound in (True, False)
        }
        """Per direction, the vertices whose edges differ from the columns."""
        self._replaced = since.replaced
        self._apply_changes(since.replaced.tolist(), since.orders.tolist())

    def _weights_of(self, weighing: EdgeWeight) -> npt.NDArray[np.float64]:
        attribute, default = weighing.attribute, weighing.default
        if not attribute:
            return np.full(self._count, default)

        def make() -> npt.NDArray[np.float64]:
            found = self._columns.dictionary_column(attribute)
            weights: npt.NDArray[np.float64] = edge_weights(found.values.tolist(), default)[found.numbers]
            return weights

        return self._columns.derived(("weights", attribute, default), make)

    def _apply_changes(self, removed: Sequence[int], orders: Sequence[int]) -> None:
        begins, ends = [numbers[removed].tolist() for numbers in self._base.ends]
        name_of, changed = self._base.vertices.name_of, self._changed
        for edge, begin, end in zip(removed, begins, ends, strict=True):
            if NO_VERTEX not in (begin, end):
                changed[True][name_of(begin)].removed.append(edge)
                changed[False][name_of(end)].removed.append(edge)
        for edge, ((_, row), order) in enumerate(zip(self._new_edges, orders, strict=True), self._count):
            source, target = map(self._reference, row[:2])
            if source is not None and target is not None:
                weight = self._weight_of(row)
                changed[True][source].added.append((order, (target, edge, weight)))
                changed[False][target].added.append((order, (source, edge, weight)))

    def _reference(self, end: Any) -> str | None:
        return canonical_reference(end, self._run.store.namespace) if end.__class__ is str else None

    def _weight_of(self, row: tuple[Any, ...]) -> float:
        if self._weighing is None:
            return 1
        value = row[self._names.index(self._weighing.attribute)] if self._weighing.attribute else None
        return float(edge_weights([value], self._weighing.default)[0])

    def neighbors(self, vertices: Iterable[str], *, outbound: bool) -> Iterator[Iterable[Hop]]:
        """Yield the steps from each vertex."""
        changed = self._changed[outbound]
        csr = self._base.csr((outbound,), distinct=self._distinct)
        for vertex in vertices:
            if vertex in changed:
                yield self._with_changes(vertex, changed[vertex], outbound=outbound)
            else:
                yield self._base.hops(csr, vertex, self._weights)

    def _with_changes(self, vertex: str, changed: EdgeDelta, *, outbound: bool) -> Iterator[Hop]:
        """Yield the steps from a vertex with changed edges, in scan order."""
        # The first of parallel edges may have been removed, so all are needed.
        base = self._base.hops(self._base.csr((outbound,), distinct=False), vertex, self._weights)
        removed = frozenset(changed.removed)
        staying = ((2 * hop[1] + 1, hop) for hop in base if hop[1] not in removed)
        return map(itemgetter(1), heapq.merge(staying, changed.added, key=itemgetter(0)))

    def arrays(self, directions: Directions, *, distinct: bool) -> EdgeArrays:
        """Return the edges for a vectorized search."""
        return EdgeArrays(self._base, directions, self._changed, distinct=distinct)

    def degree(self, vertex: str, directions: Directions) -> int:
        """Count the steps from a vertex."""
        found, (begins, ends) = self._base.degree(vertex, directions), self._base.ends
        for at, outbound in enumerate(directions):
            if (changed := self._changed[outbound].get(vertex)) is not None:  # a loop counts in the first direction
                found += len([hop for _, hop in changed.added if not at or hop[0] != vertex])
                found -= len([edge for edge in changed.removed if not at or begins[edge] != ends[edge]])
        return found

    def edge_lists(self) -> Sequence[EdgeList]:
        """Return all edges: those of the columns that are unchanged, and the newer ones."""
        begins, ends = [np.delete(numbers, self._replaced) for numbers in self._base.ends]
        weights = None if self._weights is None else np.delete(np.asarray(self._weights), self._replaced)
        found = [EdgeList(self._base.vertices.packed(), begins, ends, weights)]
        if rows := [edge.row for edge in self._new_edges]:
            packer, positions = ReferencePacker(), np.arange(0, 2 * len(rows), 2, dtype=np.int32)
            packer.add([end for row in rows for end in row[:2]])
            weights = None if weights is None else np.array(list(map(self._weight_of, rows)))
            found.append(EdgeList(packer.finish(), positions, positions + 1, weights))
        return found

    def column_test(self, test: Callable[[Any], bool]) -> Callable[[int], bool]:
        """Turn a test of the `tested` attributes into one of edge numbers. Equal values are tested once."""
        names, count = self.tested, self._count
        columns = [self._columns.dictionary_column(name) for name in names]
        readers = [column.numbers.item for column in columns]

        @lru_cache(_VERDICTS_MAX)
        def verdict(*codes: int) -> bool:
            return test({name: one.values[code] for name, one, code in zip(names, columns, codes, strict=True)})

        def passes(edge: int) -> bool:
            if edge < count:
                return verdict(*[read(edge) for read in readers])
            return test(dict(zip(self._names, self._new_edges[edge - count].row, strict=True)))

        return passes

    # Documents

    def documents(self, edges: Sequence[int]) -> Iterable[SizedDocument]:
        """Yield the documents of edges."""
        if isinstance(self._projection, tuple):
            return self._with_attributes(edges, self._projection)
        return self._full_documents(edges)

    def _with_attributes(self, edges: Sequence[int], names: tuple[str, ...]) -> Iterator[SizedDocument]:
        positions = [self._names.index(name) for name in names]
        columns = [self._columns.dictionary_column(name) for name in names]
        size = _VALUE_BYTES * (1 + len(names))
        for edge in edges:
            if edge < self._count:
                found = [column.values[column.numbers[edge]] for column in columns]
            else:
                found = [self._new_edges[edge - self._count].row[position] for position in positions]
            yield dict(zip(names, found, strict=True)), size

    def _full_documents(self, edges: Sequence[int]) -> Iterator[SizedDocument]:
        base = iter(self._columns.uuids([edge for edge in edges if edge < self._count]))
        uuids = [next(base) if edge < self._count else self._new_edges[edge - self._count].uuid for edge in edges]
        documents = DocumentReader(self._collection)
        make = documents.text if self._projection == "text" else documents.whole
        self._run.stats.documents_looked_up += len(uuids)
        for uuid, stored in zip(uuids, self._run.store.fetch_as_scanned(self._collection, uuids), strict=True):
            yield (None, 0) if stored is None else (make(uuid, stored), len(stored))


def cached_edges(
    run: Run,
    collection: Collection,
    weighing: EdgeWeight | None,
    *,
    projection: DocumentProjection | None,
    distinct: bool,
    tested: tuple[str, ...] = (),
) -> CachedEdges | None:
    """Return an edge source over column files, if they exist. `tested`: the attributes that hop filters read."""
    if not collection.id:
        return None
    shown = projection if isinstance(projection, tuple) else ()
    weight = [] if weighing is None or not weighing.attribute else [weighing.attribute]
    names = list(dict.fromkeys([*EDGE_ENDPOINTS, *weight, *shown]))
    columns = run.store.columns(collection, names)
    if columns is not None and (more := [name for name in tested if name not in names]):
        if len(columns.endpoint_column("_from").numbers) > _TESTED_EDGES_MAX:
            tested = ()
        else:
            names += more
            columns = run.store.columns(collection, names)
    if columns is None:
        return None
    return CachedEdges(
        run, collection, columns, names, weighing, projection=projection, distinct=distinct, tested=tested
    )


def _adjacency_of(columns: Columns, namespace: str) -> Adjacency:
    """Return the adjacency of the columns. It is cached with them and not charged to any query's memory."""

    def make() -> tuple[Vertices, tuple[IdArray, IdArray]]:
        begins, ends = map(columns.endpoint_column, EDGE_ENDPOINTS)
        vertices, (of_begins, of_ends) = assign_ids(namespace, [begins.references, ends.references])
        return vertices, (of_begins[begins.numbers], of_ends[ends.numbers])

    found = columns.derived(("edges", namespace), make)
    return Adjacency(*found, cache=lambda key, csr: columns.derived(("side", namespace, key), csr))
