"""An edge source over the indexes on `_from` and `_to`, for searches that visit few of a collection's edges."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import Any, Final

from themis_server.indexes.secondary.entries import Index, IndexCondition, equality_spans, spans
from themis_server.indexes.secondary.routes import Needs, RoutedLookup, RoutedMatches, routing_key
from themis_server.query.documents.decoding import FieldReader
from themis_server.query.execution.index_scan import count_lookups
from themis_server.query.graph.adjacency import Directions, Hop
from themis_server.query.graph.edge_documents import DocumentProjection, SizedDocument, decode_edges
from themis_server.query.graph.edge_lookups import Bounds, EdgeScanner, Pages
from themis_server.query.graph.traversal import growing_batches
from themis_server.query.planner.graph_options import EdgeSource, EdgeWeight
from themis_server.query.run import Run
from themis_server.storage.pages import Pair, paged
from themis_server.storage.references import EDGE_ENDPOINTS, canonical_reference

_EDGE_BUDGET_MIN: Final = 1000
_FRACTION_MAX: Final = 0.05
"""Beyond this fraction of the edges, one full scan is faster."""
_BYTES_MAX: Final = 16 << 20


class TooManyEdges(Exception):
    """The search must restart with a full scan: it visits many edges, or the index cannot serve a lookup."""


class IndexedEdges:
    """Looks up the edges of vertices on demand and caches them."""

    def __init__(
        self, run: Run, along: EdgeSource, weighing: EdgeWeight | None, *, projection: DocumentProjection | None
    ) -> None:
        """Create the source; `projection` is what `documents` returns."""
        self._run = run
        self._collection = along.collection
        self._indexes = {True: along.from_index, False: along.to_index}
        self._routes = {True: along.from_route, False: along.to_route}
        names = [*EDGE_ENDPOINTS]
        self._weight = 1.0 if weighing is None else weighing.default
        self._weight_column: int | None = None
        if weighing is not None and weighing.attribute not in ("", *EDGE_ENDPOINTS):
            self._weight_column = len(names)
            names.append(weighing.attribute)
        self._fields = FieldReader(names)
        self._projection = projection
        self._hops: dict[bool, dict[str, list[Hop]]] = {True: {}, False: {}}
        self._references: dict[str, str | None] = {}
        self._numbers: dict[bytes, int] = {}
        self._edges: list[Pair] = []
        self._bytes = 0
        self._edges_max = _EDGE_BUDGET_MIN

    def neighbors(self, vertices: Iterable[str], *, outbound: bool) -> Iterator[Iterable[Hop]]:
        """Yield the steps from each vertex."""
        cached, index = self._hops[outbound], self._indexes[outbound]
        assert index is not None, "the plan names an index for each end that its search needs"
        # With a compound index or remote shards, all edges of a vertex must be read before they can be ordered.
        can_stream = len(index.fields) == 1 and self._run.store.has_all_data
        scatter = self._run.scatter
        for batch in growing_batches(vertices):
            missing = [vertex for vertex in dict.fromkeys(batch) if vertex not in cached]
            if scatter is not None:  # it caches each vertex on its own, however the search groups them
                scatter.step()
                if len(missing) > 1:
                    scatter.speculate(partial(self._request, index, missing, outbound))
            elif missing and not self._look_up_routed(missing, outbound) and len(missing) > (1 if can_stream else 0):
                are_few = self._look_up(index, missing, outbound)
                if not are_few and not can_stream:
                    raise TooManyEdges
            for vertex in batch:
                yield cached[vertex] if vertex in cached else self._stream(index, vertex, outbound)

    def arrays(self, directions: Directions, *, distinct: bool) -> None:
        """Return None: a vectorized search needs all edges."""

    def degree(self, vertex: str, directions: Directions) -> None:
        """Return None: an index entry does not tell whether the other end of its edge is valid."""

    def documents(self, edges: Sequence[int]) -> Iterable[SizedDocument]:
        """Yield the documents of edges."""
        pairs = [self._edges[edge] for edge in edges]
        sizes = [len(stored) for _, stored in pairs]
        return zip(decode_edges(self._collection, pairs, self._projection), sizes, strict=True)

    def _look_up_routed(self, vertices: Sequence[str], outbound: bool) -> bool:
        """Read the edges of vertices from a global index; return False if there is none, or it cannot serve that."""
        if (found := self._routed(vertices, outbound)) is None:
            return False
        hops: dict[str, list[Hop]] = {vertex: [] for vertex in vertices}
        if found.pairs:
            self._run.stats.documents_looked_up += len(found.pairs)
            self._add_page(found.pairs, hops, outbound)
        self._hops[outbound].update(hops)
        return True

    def _routed(self, vertices: Sequence[str], outbound: bool) -> RoutedMatches | None:
        if (route := self._routes[outbound]) is None:
            return None
        keys = tuple([key for vertex in vertices if (key := routing_key([vertex], route.index.is_legacy)) is not None])
        ranges = tuple([span for vertex in vertices for span in equality_spans(route.index, vertex) or ()])
        if not len(keys) == len(ranges) == len(vertices):
            return None
        used = self._projection or ()
        needs: Needs = (
            "covered" if isinstance(used, tuple) and route.covers([*self._fields.names, *used]) else "documents"
        )
        return self._run.store.routed_lookup(self._collection, RoutedLookup(route, keys, ranges, needs))

    def _look_up(self, index: Index, vertices: Sequence[str], outbound: bool) -> bool:
        """Read the edges of several vertices in one lookup; return False if there are too many."""
        ranges = spans(index, IndexCondition([vertices]))
        pages = (
            None
            if ranges is None
            else self._run.store.index_scan(self._collection, [(index.number, ranges)], _FRACTION_MAX)
        )
        if pages is None:
            return False
        hops: dict[str, list[Hop]] = {vertex: [] for vertex in vertices}
        for page in count_lookups(self._run, pages):
            self._add_page(page, hops, outbound)
        self._hops[outbound].update(hops)
        return True

    def _request(self, index: Index, vertices: Sequence[str], outbound: bool) -> None:
        for vertex in vertices:
            self._pages_of(index, vertex, outbound)

    def _pages_of(self, index: Index, vertex: str, outbound: bool) -> Iterator[Sequence[Pair]] | None:
        if self._run.scatter is not None and (found := self._routed([vertex], outbound)) is not None:
            return paged(found.pairs)
        ranges, store = equality_spans(index, vertex), self._run.store
        if ranges is None:
            return None
        return store.index_lookup(self._collection, index.number, ranges[0])

    def _stream(self, index: Index, vertex: str, outbound: bool) -> Iterator[Hop]:
        """Yield the steps from one vertex, reading lazily because it may be a hub."""
        pages = self._pages_of(index, vertex, outbound)
        if pages is None:
            raise TooManyEdges
        yield from self.hops_in(count_lookups(self._run, pages), vertex, outbound, self._hops[outbound])

    def hops_in(self, pages: Pages, vertex: str, outbound: bool, cache: dict[str, list[Hop]]) -> Iterator[Hop]:
        """Yield the steps from a vertex along some edges, and cache them once all are read."""
        hops: list[Hop] = []
        for page in pages:
            before = len(hops)
            self._add_page(page, {vertex: hops}, outbound)
            yield from hops[before:]
        cache[vertex] = hops

    def _add_page(self, page: Sequence[Pair], hops: Mapping[str, list[Hop]], outbound: bool) -> None:
        """Add a page of edges to the adjacency lists of their vertices."""
        for pair, row in zip(page, self._fields(page), strict=True):
            begins, ends = map(self._reference, row[:2])
            source, target = (begins, ends) if outbound else (ends, begins)
            if source is not None and source in hops and target is not None:
                hops[source].append((target, self._number(pair), self._weight_of(row)))
        if len(self._edges) > self._edges_max or self._bytes > _BYTES_MAX:
            self._check_budget()

    def _check_budget(self) -> None:
        self._edges_max = max(_EDGE_BUDGET_MIN, int(self._run.estimated_count(self._collection) * _FRACTION_MAX))
        if len(self._edges) > self._edges_max or self._bytes > _BYTES_MAX:
            raise TooManyEdges

    def _reference(self, end: Any) -> str | None:
        if end.__class__ is not str:
            return None
        if end not in self._references:
            self._references[end] = canonical_reference(end, self._run.store.namespace)
        return self._references[end]

    def _weight_of(self, row: tuple[Any, ...]) -> float:
        value = None if self._weight_column is None else row[self._weight_column]
        return float(value) if isinstance(value, int | float) and not isinstance(value, bool) else self._weight

    def _number(self, edge: Pair) -> int:
        number = self._numbers.setdefault(edge[0], len(self._edges))
        if number == len(self._edges):
            self._edges.append(edge)
            self._bytes += len(edge[1])
        return number


class MatchingEdges:
    """A view of `IndexedEdges` for one hop filter and outer row, which may leave out edges that fail the filter."""

    def __init__(self, edges: IndexedEdges, lookups: Mapping[bool, tuple[EdgeScanner, Bounds]]) -> None:
        """`lookups` has those of the outbound (True) and the inbound direction."""
        self._edges = edges
        self._lookups = lookups
        self._hops: dict[bool, dict[str, list[Hop]]] = {True: {}, False: {}}

    def neighbors(self, vertices: Iterable[str], *, outbound: bool) -> Iterator[Iterable[Hop]]:
        """Yield the steps from each vertex."""
        if outbound not in self._lookups:
            yield from self._edges.neighbors(vertices, outbound=outbound)
            return
        (scanner, bounds), cached = self._lookups[outbound], self._hops[outbound]
        for batch in growing_batches(vertices):
            scanner.read_ahead(bounds, [vertex for vertex in batch if vertex not in cached])
            for vertex in batch:
                yield cached[vertex] if vertex in cached else self._stream(vertex, outbound)

    def arrays(self, directions: Directions, *, distinct: bool) -> None:
        """Return None: a vectorized search needs all edges."""

    def degree(self, vertex: str, directions: Directions) -> None:
        """Return None: an index entry does not tell whether the other end of its edge is valid."""

    def documents(self, edges: Sequence[int]) -> Iterable[SizedDocument]:
        """Yield the documents of edges."""
        return self._edges.documents(edges)

    def _stream(self, vertex: str, outbound: bool) -> Iterator[Hop]:
        scanner, bounds = self._lookups[outbound]
        if (pages := scanner.scan(bounds, vertex)) is None:
            yield from next(self._edges.neighbors([vertex], outbound=outbound))
        else:
            yield from self._edges.hops_in(pages, vertex, outbound, self._hops[outbound])
