"""The edge source protocol, and a source that scans a whole edge collection into memory."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from typing import Any, Final, Protocol

import numpy as np
import numpy.typing as npt

from themis_server.query.documents.decoding import FieldReader
from themis_server.query.graph.adjacency import Adjacency, Directions, EdgeList, Hop
from themis_server.query.graph.edge_arrays import EdgeArrays
from themis_server.query.graph.edge_documents import DocumentProjection, EdgeAttributes, EdgeDocuments, SizedDocument
from themis_server.query.graph.endpoints import EndpointInterner
from themis_server.query.graph.vertices import IdArray
from themis_server.query.planner.graph_options import EdgeWeight
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.references import EDGE_ENDPOINTS

_NUMBERS: Final = frozenset({int, float})
_ARRAYS_MIN: Final = 10_000
"""With fewer edges, a vectorized search does not pay off."""


class EdgeSource(Protocol):
    """Returns the edges of vertices from one collection.

    Vertices are requested in batches and the results consumed lazily, so a remote source can fetch a batch in one round
    trip and a local one does no unneeded work. Edge numbers are private to their source.
    """

    def neighbors(self, vertices: Iterable[str], *, outbound: bool) -> Iterator[Iterable[Hop]]:
        """Yield the outbound or inbound steps of each vertex."""
        ...

    def arrays(self, directions: Directions, *, distinct: bool) -> EdgeArrays | None:
        """Return the edges for a vectorized search; None if they must be followed one by one."""
        ...

    def degree(self, vertex: str, directions: Directions) -> int | None:
        """Count the steps from a vertex; None if that takes as long as following them."""
        ...

    def documents(self, edges: Sequence[int]) -> Iterable[SizedDocument]:
        """Yield the documents of edges, in the given order."""
        ...


class ScannedEdges:
    """An edge source that scans the collection once, on the first request.

    An edge takes 8 bytes, plus 8 per direction in use, plus its projection; a vertex takes 20, plus 4 per direction.
    """

    def __init__(
        self,
        run: Run,
        collection: Collection,
        weighing: EdgeWeight | None,
        *,
        projection: DocumentProjection | None,
        distinct: bool,
    ) -> None:
        """Create the source without reading yet.

        Args:
            run: the query execution.
            collection: the edge collection.
            weighing: how edges are weighted; None if they are not.
            projection: what `documents` returns; None if it is not called.
            distinct: whether only the first of parallel edges is needed.
        """
        self._run = run
        self._collection = collection
        self._weighing = weighing
        self._documents: EdgeAttributes | EdgeDocuments = EdgeAttributes(())
        if isinstance(projection, tuple):
            self._documents = EdgeAttributes(projection)
        elif projection is not None:
            self._documents = EdgeDocuments(run, collection, as_text=projection == "text")
        self._distinct = distinct
        self._weights: memoryview[Any] | None = None
        self._uuids = bytearray()

    def neighbors(self, vertices: Iterable[str], *, outbound: bool) -> Iterator[Iterable[Hop]]:
        """Yield the steps from each vertex."""
        adjacency = self._adjacency
        csr = adjacency.csr((outbound,), distinct=self._distinct)
        for vertex in vertices:
            yield adjacency.hops(csr, vertex, self._weights)

    def arrays(self, directions: Directions, *, distinct: bool) -> EdgeArrays | None:
        """Return the edges for a vectorized search, if there are enough."""
        return (
            EdgeArrays(self._adjacency, directions, distinct=distinct)
            if len(self._adjacency.ends[0]) >= _ARRAYS_MIN
            else None
        )

    def documents(self, edges: Sequence[int]) -> Iterable[SizedDocument]:
        """Yield the documents of edges."""
        return self._documents.of(edges)

    def degree(self, vertex: str, directions: Directions) -> int:
        """Count the steps from a vertex."""
        return self._adjacency.degree(vertex, directions)

    def edge_lists(self) -> Sequence[EdgeList]:
        """Return all edges."""
        adjacency = self._adjacency
        weights = None if self._weights is None else np.asarray(self._weights)
        return [EdgeList(adjacency.vertices.packed(), *adjacency.ends, weights)]

    # Reading

    @cached_property
    def _adjacency(self) -> Adjacency:
        interner = EndpointInterner()
        begins, ends = self._read(interner)
        vertices, numbers = interner.vertices(self._run.store.namespace)
        order = None
        if not self._run.store.has_all_data:  # match the order of an index
            uuids = self._documents.uuids if isinstance(self._documents, EdgeDocuments) else self._uuids
            order = np.argsort(np.frombuffer(uuids, f"S{UUID_BYTES}"), kind="stable")
        return Adjacency(vertices, (numbers[begins], numbers[ends]), order=order)

    def _read(self, interner: EndpointInterner) -> tuple[IdArray, IdArray]:
        weighing, projection = self._weighing, self._documents
        weight = [] if weighing is None or not weighing.attribute else [weighing.attribute]
        names = list(dict.fromkeys([*EDGE_ENDPOINTS, *weight, *projection.names]))
        begins, ends, weights = [np.empty(0, np.int32)], [np.empty(0, np.int32)], [np.empty(0)]
        for found in self._columns(FieldReader(names)):
            columns = dict(zip(names, found, strict=True))
            begins.append(interner.intern(columns["_from"]))
            ends.append(interner.intern(columns["_to"]))
            if weighing is not None:
                weights.append(edge_weights(columns.get(weighing.attribute, [None] * len(found[0])), weighing.default))
            if isinstance(projection, EdgeAttributes):
                projection.extend([columns[name] for name in projection.names])
        if weighing is not None:
            self._weights = np.concatenate(weights).data
        return np.concatenate(begins), np.concatenate(ends)

    def _columns(self, fields: FieldReader) -> Iterator[Sequence[Sequence[Any]]]:
        """Yield the attributes of all edges, as batches of columns."""
        if isinstance(self._documents, EdgeDocuments):
            pages = self._documents.pages()
        elif self._run.store.has_all_data:
            pages = self._run.store.scan_values(self._collection)
        else:
            pages = self._with_uuids()
        read = fields.scan()
        for stored in pages:
            self._run.stats.documents_scanned += len(stored)
            yield read(stored)

    def _with_uuids(self) -> Iterator[Sequence[bytes]]:
        """Scan the collection and record the uuids."""
        for pairs in self._run.store.scan(self._collection):
            self._uuids += b"".join([uuid for uuid, _ in pairs])
            yield [stored for _, stored in pairs]


def edge_weights(values: Sequence[Any], default: float) -> npt.NDArray[np.float64]:
    """Return edge weights from attribute values, with `default` for non-numbers."""
    return np.array([value if value.__class__ in _NUMBERS else default for value in values], np.float64)
