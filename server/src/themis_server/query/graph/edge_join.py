"""Runs a traversal of depth 1 as an index join, whose ordered scans stop once later steps have enough rows."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any, Final

from themis_server.query.documents.decoding import FieldReader
from themis_server.query.execution.ordered_scan import Demand
from themis_server.query.graph.document_cache import vertex_cache
from themis_server.query.graph.edge_documents import decode_edges
from themis_server.query.graph.edge_lookups import Bounds, EdgeScanner, HopTests
from themis_server.query.graph.search_operators import Row, SearchOutputs, search_operator, vertex_named_by
from themis_server.query.planner.steps import Traversal
from themis_server.query.run import Run
from themis_server.storage.pages import Pair
from themis_server.storage.references import EDGE_ENDPOINTS, canonical_reference

_FIRST_BATCH: Final = 64
"""Vertices that are loaded before their size is known."""


class EdgeJoin:
    """The operator of a traversal with `join_lookups`; called once per start vertex.

    Each collection and direction has a demand of its own, so the first rows of them all are among those returned.
    """

    def __init__(self, run: Run, step: Traversal, outputs: SearchOutputs) -> None:
        self._run = run
        self._step = step
        self._outputs = outputs
        self._scanners = [EdgeScanner(run, step, one) for one in step.join_lookups]
        self._endpoints = FieldReader(EDGE_ENDPOINTS)
        self._vertices = vertex_cache(run, outputs.vertices)
        self._search: Callable[..., Iterator[Row]] | None = None

    def __call__(
        self, start: Any, low: Any, high: Any, tests: Sequence[HopTests], bounds: Sequence[Bounds]
    ) -> Iterator[Row]:
        """Yield (vertex, edge, path, `Demand`) for each path."""
        origin = vertex_named_by(start, self._run.store.namespace)
        if origin is None or low.__class__ is not int or low not in (0, 1):
            yield from self._traverse(start, low, high, tests)  # which warns or fails
            return
        scans = [scanner.scan_on_demand(one, origin) for scanner, one in zip(self._scanners, bounds, strict=True)]
        if None in scans:
            self._run.report_change("gave up the ordered scan")
            yield from self._traverse(start, low, high, tests)
            return
        if not low:
            yield from self._traverse(start, 0, 0, tests)
        filters = zip(self._step.hop_filters, tests, strict=True)
        passes = next((test.on_edge for one, test in filters if one.depth in (1, None)), None)
        for scanner, (pages, demand) in zip(self._scanners, filter(None, scans), strict=True):
            for page in pages:
                hops = [hop for hop in self._hops(scanner, origin, page) if passes is None or passes(hop[1])]
                yield from self._rows(origin, hops, demand)

    def _traverse(self, start: Any, low: Any, high: Any, tests: Sequence[HopTests]) -> Iterator[Row]:
        if self._search is None:
            self._search = search_operator(self._run, self._step, self._outputs)
        ignored = Demand(0)
        for vertex, edge, path, _ in self._search(start, low, high, tests):
            yield vertex, edge, path, ignored

    def _hops(self, scanner: EdgeScanner, origin: str, page: Sequence[Pair]) -> Iterator[tuple[str, Any]]:
        """Yield the other vertex and the document of each edge that a traversal follows."""
        options, namespace = self._step.options, self._run.store.namespace
        is_second_direction = not scanner.is_outbound and self._step.edge_sources[scanner.source].direction == "ANY"
        skips_loops = is_second_direction or options.unique_vertices == "path"
        edges = decode_edges(scanner.collection, page, self._outputs.edges)
        for ends, edge in zip(self._endpoints(page), edges, strict=True):
            names = [canonical_reference(end, namespace) if end.__class__ is str else None for end in ends]
            near, far = names if scanner.is_outbound else reversed(names)
            if near != origin or far is None or (skips_loops and far == origin):
                continue
            if not options.vertex_collections or far.partition("/")[0] in options.vertex_collections:
                yield far, edge

    def _rows(self, origin: str, hops: Sequence[tuple[str, Any]], demand: Demand) -> Iterator[Row]:
        outputs, done = self._outputs, 0
        while batch := hops[done : done + min(self._vertices.batch_size, max(done, _FIRST_BATCH))]:
            done += len(batch)
            wanted = [origin] if "vertices" in outputs.path else []
            if wanted or outputs.vertex:
                wanted += [far for far, _ in batch]
            documents, rows = self._vertices.load(wanted), []
            for far, edge in batch:
                vertex = documents.get(far)
                path = {"vertices": [documents.get(origin), vertex], "edges": [edge]} if outputs.path else None
                rows.append((vertex, edge, path, demand))
            yield from rows
