"""The edges of single vertices by indexes over their ends, for searches that meet few of a collection's edges."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, Final

from themis_server.indexes.secondary.entries import Index, IndexCondition, equality_spans, spans
from themis_server.query.execution.documents import DocumentReader, FieldReader
from themis_server.query.graph.adjacency import Directions, Way
from themis_server.query.graph.edge_documents import Shown, Sized
from themis_server.query.graph.walking import pieces
from themis_server.query.planner.steps import EdgeSource, EdgeWeight
from themis_server.query.run import Run
from themis_server.storage.pages import Pair
from themis_server.storage.references import EDGE_ENDPOINTS, canonical_reference

_FEW: Final = 1000
_PART_MAX: Final = 0.05
"""Who meets a larger part of the edges has them sooner by reading all of them once."""
_BYTES_MAX: Final = 16 << 20


class TooManyEdges(Exception):
    """A search is to begin anew with all edges in memory: it meets many, or an index does not say."""


class EdgesByIndex:
    """Looks up the edges of vertices when they are asked for. What was found is kept."""

    def __init__(self, run: Run, along: EdgeSource, weighing: EdgeWeight | None, *, shown: Shown | None) -> None:
        """Prepare; `shown` is what `documents` will be asked for."""
        self._run = run
        self._collection = along.collection
        self._indexes = {True: along.from_index, False: along.to_index}
        names = [*EDGE_ENDPOINTS]
        self._weight = 1.0 if weighing is None else weighing.default
        self._weighed_by: int | None = None
        if weighing is not None and weighing.attribute not in ("", *EDGE_ENDPOINTS):
            self._weighed_by = len(names)
            names.append(weighing.attribute)
        self._fields = FieldReader(names)
        self._shown = shown
        self._ways: dict[bool, dict[str, list[Way]]] = {True: {}, False: {}}
        self._references: dict[str, str | None] = {}
        self._numbers: dict[bytes, int] = {}
        self._edges: list[Pair] = []
        self._bytes = 0
        self._most = _FEW

    def around(self, vertices: Iterable[str], *, outbound: bool) -> Iterator[Iterable[Way]]:
        """Yield the ways on from each vertex."""
        known, index = self._ways[outbound], self._indexes[outbound]
        assert index is not None, "the plan names an index for each end that its search needs"
        # With further fields, or from other nodes, the edges of a vertex have to be all there to be put in order.
        can_wait = len(index.fields) == 1 and self._run.store.has_all_data
        for some in pieces(vertices):
            missing = [vertex for vertex in dict.fromkeys(some) if vertex not in known]
            if len(missing) > (1 if can_wait else 0):
                are_few = self._look_up(index, missing, outbound)
                if not are_few and not can_wait:
                    raise TooManyEdges
            for vertex in some:
                yield known[vertex] if vertex in known else self._as_taken(index, vertex, outbound)

    def levels(self, directions: Directions) -> None:
        """Return nothing: that takes all edges."""

    def documents(self, edges: Sequence[int]) -> Iterable[Sized]:
        """Yield edges as rows show them."""
        pairs, shown = [self._edges[edge] for edge in edges], self._shown
        sizes = [len(stored) for _, stored in pairs]
        if isinstance(shown, tuple):
            found = (
                [dict(zip(shown, row, strict=True)) for row in FieldReader(shown)(pairs)]
                if shown
                else [{}] * len(pairs)
            )
            return zip(found, sizes, strict=True)
        documents = DocumentReader(self._collection)
        make = documents.text if shown == "text" else documents.whole
        return zip([make(uuid, stored) for uuid, stored in pairs], sizes, strict=True)

    def _look_up(self, index: Index, vertices: Sequence[str], outbound: bool) -> bool:
        """Read all edges of some vertices together; False if they are too many for that."""
        places = spans(index, IndexCondition([vertices]))
        pages = (
            None if places is None else self._run.store.index_scan(self._collection, index.number, places, _PART_MAX)
        )
        if pages is None:
            return False
        ways: dict[str, list[Way]] = {vertex: [] for vertex in vertices}
        for page in pages:
            self._take(page, ways, outbound)
        self._ways[outbound].update(ways)
        return True

    def _as_taken(self, index: Index, vertex: str, outbound: bool) -> Iterator[Way]:
        """Yield the ways on from one vertex, and read no further than they are taken: it may be a hub."""
        places = equality_spans(index, vertex)
        pages = None if places is None else self._run.store.index_lookup(self._collection, index.number, places[0])
        if pages is None:
            raise TooManyEdges
        ways: list[Way] = []
        for page in pages:
            before = len(ways)
            self._take(page, {vertex: ways}, outbound)
            yield from ways[before:]
        self._ways[outbound][vertex] = ways

    def _take(self, page: Sequence[Pair], ways: Mapping[str, list[Way]], outbound: bool) -> None:
        """Add edges to the ways of the vertices that have them."""
        self._run.stats.documents_looked_up += len(page)
        for pair, row in zip(page, self._fields(page), strict=True):
            begins, ends = map(self._reference, row[:2])
            here, there = (begins, ends) if outbound else (ends, begins)
            if here is not None and here in ways and there is not None:
                ways[here].append((there, self._number(pair), self._weight_of(row)))
        if len(self._edges) > self._most or self._bytes > _BYTES_MAX:
            self._look_whether_to_go_on()

    def _look_whether_to_go_on(self) -> None:
        self._most = max(_FEW, int(self._run.store.count(self._collection) * _PART_MAX))
        if len(self._edges) > self._most or self._bytes > _BYTES_MAX:
            raise TooManyEdges

    def _reference(self, end: Any) -> str | None:
        if end.__class__ is not str:
            return None
        if end not in self._references:
            self._references[end] = canonical_reference(end, self._run.store.namespace)
        return self._references[end]

    def _weight_of(self, row: tuple[Any, ...]) -> float:
        value = None if self._weighed_by is None else row[self._weighed_by]
        return float(value) if isinstance(value, int | float) and not isinstance(value, bool) else self._weight

    def _number(self, edge: Pair) -> int:
        number = self._numbers.setdefault(edge[0], len(self._edges))
        if number == len(self._edges):
            self._edges.append(edge)
            self._bytes += len(edge[1])
        return number
