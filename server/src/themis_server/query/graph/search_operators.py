"""The operators that run a plan's traversals and path searches and produce their rows."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cached_property, partial
from itertools import chain, islice, repeat, takewhile
from typing import Any, Final, NamedTuple, TypeAlias, TypeVar

from themis_server.query.errors import Number, QueryError
from themis_server.query.graph import document_cache
from themis_server.query.graph.adjacency import Hop
from themis_server.query.graph.cached_edges import CachedEdges, cached_edges
from themis_server.query.graph.dijkstra import weighted_shortest_path
from themis_server.query.graph.edge_arrays import EdgeArrays
from themis_server.query.graph.edge_documents import DocumentProjection
from themis_server.query.graph.edge_lookups import EdgeScanner, HopTests
from themis_server.query.graph.edges import ScannedEdges
from themis_server.query.graph.frontier_search import search_frontiers
from themis_server.query.graph.indexed_edges import IndexedEdges, MatchingEdges, TooManyEdges
from themis_server.query.graph.k_paths import k_shortest_paths, paths_of_length
from themis_server.query.graph.lookahead import Neighbors, with_lookahead
from themis_server.query.graph.paths import Path, Trail
from themis_server.query.graph.shortest import PathTests, all_shortest_paths, shortest_path
from themis_server.query.graph.targets import Targets
from themis_server.query.graph.traversal import Traverser, growing_batches
from themis_server.query.graph.view import DirectedSource, GraphUnion, Passing
from themis_server.query.graph.visits import Visits
from themis_server.query.planner.graph_options import EdgeSource
from themis_server.query.planner.steps import GraphSearch, PathSearch, Traversal
from themis_server.query.run import Run
from themis_server.storage.references import canonical_reference, normalized_reference

T = TypeVar("T")
Row = tuple[Any, ...]
PruneRow = Callable[[Any, Any, Any], Any]
"""The PRUNE condition, as a function of vertex, edge and path."""

_FEW_VERTICES: Final = 128
"""So many are found sooner one by one than in arrays."""


class SearchOutputs(NamedTuple):
    """The outputs of a search that the query uses; others are never read."""

    vertex: bool = True
    edge: bool = True
    path: frozenset[str] = frozenset({"vertices", "edges", "weights"})
    """The attributes of the path that are used."""
    vertices: DocumentProjection = "whole"
    """What is used of vertices."""
    edges: DocumentProjection = "whole"
    """What is used of edges, if `edge` or the path includes them."""
    tested: tuple[str, ...] = ()
    """The attributes of edges that hop filters test, if they need no more."""


_Make: TypeAlias = Callable[..., Callable[..., Iterator[Row]]]


def search_operator(run: Run, step: GraphSearch, outputs: SearchOutputs) -> Callable[..., Iterator[Row]]:
    """Return the operator for a search step."""
    if isinstance(step, Traversal):
        return adaptive(run, step, partial(TraversalOperator, run, step, outputs))
    assert isinstance(step, PathSearch)
    return adaptive(run, step, partial(PathOperator, run, step, outputs))


def adaptive(run: Run, step: GraphSearch, make: _Make) -> Callable[..., Iterator[Row]]:
    """Return an operator that uses indexes, if there are any, until it has visited many edges."""
    if not any(along.from_index or along.to_index for along in step.edge_sources):
        return make()
    merging = step.merging if isinstance(step, Traversal) else None
    return _AdaptiveSearch(run, make, may_repeat=merging is not None and merging.count is None)


def vertex_named_by(value: Any, namespace: str) -> str | None:
    """Return the vertex that a string or document identifies, if any."""
    if value.__class__ is dict:
        value = value.get("_id")
    return canonical_reference(normalized_reference(value), namespace) if value.__class__ is str else None


def start_vertex(run: Run, value: Any) -> str | None:
    """Like `vertex_named_by`, but warn if there is none."""
    found = vertex_named_by(value, run.store.namespace)
    if found is None:
        run.warn(Number.BAD_PARAMETER, "a graph search requires a document, an _id or a URN as its vertex")
    return found


def depth_range(step: GraphSearch, low: Any, high: Any) -> tuple[int, int]:
    """Return the values of a search's depths as integers; raises `QueryError` if they are invalid."""
    if not (_is_depth(low) and _is_depth(high)):
        raise QueryError(Number.PARSE, "a traversal depth must be a non-negative integer", step.at)
    if high < low:
        raise QueryError(Number.PARSE, "the minimum depth must not exceed the maximum depth", step.at)
    return int(low), int(high)


def _may_end_at(vertex: str, next_targets: Targets | None) -> bool:
    """Whether a path that is one step short of some targets may be a result."""
    return next_targets is None or next_targets.admits(vertex)


class _AdaptiveSearch:
    """Starts a search on indexes, and restarts it on a full scan once it visits too many edges."""

    def __init__(self, run: Run, make: _Make, *, may_repeat: bool) -> None:
        self._run = run
        self._may_repeat = may_repeat
        self._make = make
        self._search = make(by_index=True)

    def __call__(self, *arguments: Any) -> Iterator[Row]:
        """Yield the rows of the search; both strategies give the same order, unless rows may be repeated."""
        done = 0
        try:
            for row in self._search(*arguments):
                yield row
                done += 1
        except TooManyEdges:
            self._run.report_change("gave up the edge index, and loaded all edges")
            self._search = self._make()
            yield from islice(self._search(*arguments), 0 if self._may_repeat else done, None)


class GraphOperator:
    """The base of graph operators: holds the graph view and loads documents."""

    def __init__(self, run: Run, step: GraphSearch, outputs: SearchOutputs, *, by_index: bool = False) -> None:
        self._run = run
        self._outputs = outputs
        self._step = step
        self._by_index = by_index
        self._sources = [self._source(step, along) for along in step.edge_sources]
        self._graph = GraphUnion(self._sources)
        self._vertices = document_cache.vertex_cache(run, outputs.vertices)
        self._edges = document_cache.DocumentCache(self._graph.documents)

    def _source(self, step: GraphSearch, along: EdgeSource) -> DirectedSource:
        """Return the edge source of a collection. A scan is shared by all searches of the query."""
        collection, weighing, outputs, distinct = (
            along.collection,
            step.edge_weight,
            self._outputs,
            _ignores_parallel_edges(step),
        )
        used = outputs.edges if outputs.edge or "edges" in outputs.path else None
        # The cache would need every shard, and cannot find the few matching edges of a hub.
        if self._by_index and (along.from_route or along.to_route or _has_lookups(step, along)):
            return DirectedSource(IndexedEdges(self._run, along, weighing, projection=used), along.direction)
        cached = self._run.shared(
            (CachedEdges, collection, weighing, used, distinct, outputs.tested),
            partial(
                cached_edges, self._run, collection, weighing, projection=used, distinct=distinct, tested=outputs.tested
            ),
        )
        if cached is not None:
            return DirectedSource(cached, along.direction)
        if self._by_index and (along.from_index or along.to_index):
            return DirectedSource(IndexedEdges(self._run, along, weighing, projection=used), along.direction)
        key = (ScannedEdges, collection, weighing, used, distinct)
        make = partial(ScannedEdges, self._run, collection, weighing, projection=used, distinct=distinct)
        return DirectedSource(self._run.shared(key, make), along.direction)

    def _batches(self, found: Iterable[T]) -> Iterator[Sequence[T]]:
        """Yield results in batches of growing size."""
        return chain.from_iterable(map(self._fit_to_pages, growing_batches(found)))

    def _fit_to_pages(self, found: Sequence[T]) -> Iterator[Sequence[T]]:
        """Split a batch so that its documents fit in a page."""
        start = 0
        while start < len(found):
            end = start + min(self._vertices.batch_size, self._edges.batch_size)
            yield found[start:end]
            start = end

    def _passing(self, tests: HopTests, targets: Targets | None = None) -> Passing:
        """Return a hop filter. The result is the same with and without its lookups, so that a search can restart."""
        on_edge, on_vertex = tests.on_edge, tests.on_vertex
        by_columns = on_edge and self._graph.column_test(on_edge)

        def by_documents(hops: Iterable[Hop]) -> Iterator[Hop]:
            for batch in self._batches(hops):
                if on_edge is not None and by_columns is None:
                    edges = self._edges.load([edge for _, edge, _ in batch])
                    batch = [hop for hop in batch if on_edge(edges[hop[1]])]
                if on_vertex is not None:
                    vertices = self._vertices.load([vertex for vertex, _, _ in batch])
                    batch = [hop for hop in batch if on_vertex(vertices[hop[0]])]
                yield from batch

        def passing(hops: Iterable[Hop]) -> Iterable[Hop]:
            if targets is not None:
                hops = (hop for hop in hops if targets.admits(hop[0]))
            if by_columns is not None:
                hops = (hop for hop in hops if by_columns(hop[1]))
            return by_documents(hops) if on_vertex or (on_edge and not by_columns) else hops

        return passing

    def _exists(self, vertex: str) -> bool:
        return self._vertices.load([vertex])[vertex] is not None

    def _path(self, vertices: Sequence[str], edges: Sequence[int], more: dict[str, Any]) -> dict[str, Any]:
        """Return a path as an AQL value; its documents must already be loaded."""
        wanted, path = self._outputs.path, dict[str, Any]()
        if "vertices" in wanted:
            documents = self._vertices.load(())
            path["vertices"] = [documents[vertex] for vertex in vertices]
        if "edges" in wanted:
            known = self._edges.load(())
            path["edges"] = [known[edge] for edge in edges]
        return {**path, **more}


class TraversalOperator(GraphOperator):
    """Runs a traversal; called once per start vertex."""

    def __init__(self, run: Run, step: Traversal, outputs: SearchOutputs, *, by_index: bool = False) -> None:
        super().__init__(run, step, outputs, by_index=by_index)
        self._options = options = step.options
        self._merging = step.merging
        self._needs_single_paths = step.needs_single_paths
        is_restricted = options.unique_vertices != "none" or options.vertex_collections or step.edge_weight
        self._counts_steps = not (is_restricted or outputs.vertex or outputs.edge or outputs.path)
        """Whether every step from the start gives a row, and only their number matters."""
        self._scanners: dict[int | None, list[EdgeScanner]] = {}
        for one in step.hop_filters:
            self._scanners[one.depth] = [EdgeScanner(run, step, lookup) for lookup in one.lookups]

    def __call__(
        self, start: Any, low: Any, high: Any, tests: Sequence[HopTests], prune: PruneRow | None = None
    ) -> Iterator[Row]:
        """Yield (vertex, edge, path, value of PRUNE) for each path. `tests` are those of the step's `hop_filters`."""
        first, last = depth_range(self._step, low, high)
        vertex = start_vertex(self._run, start)
        if vertex is None:
            return
        if not first and not self._exists(vertex):
            first = 1
        is_plain = prune is None and not tests
        if is_plain and last == 1 and self._counts_steps and (degree := self._graph.degree(vertex)) is not None:
            yield from repeat((None, None, None, None), degree + (not first))
            return
        is_global = (self._options.order, self._options.unique_vertices) == ("bfs", "global")
        if is_plain and last and is_global and self._arrays is not None:
            yield from self._frontier_rows(vertex, self._arrays, first, last)
            return
        judge = None if prune is None else partial(self._evaluate_prune, prune)
        views, targets_at = self._hop_views(tests) if tests else ({}, {})
        walk = partial(Traverser, partial(self._follow, views), self._options, last, judge)
        if self._merging is None:
            trails = walk(needs_single_paths=self._needs_single_paths).trails(vertex)
        else:
            is_breadth_first = self._options.order == "bfs" or not self._merging.keeps_order
            cycle_start = vertex if first and self._needs_other_way_back else None
            trails = self._to_new_vertices(walk, vertex, cycle_start, keeps_order=self._merging.keeps_order)
            if is_plain and is_breadth_first and cycle_start is None:
                yield from self._rows_from(first, islice(trails, _FEW_VERTICES))
                if (further := next(trails, None)) is None:
                    return
                if self._arrays is not None:
                    yield from self._frontier_rows(vertex, self._arrays, first, last)
                    return
                trails = chain([further], trails)
        if targets_at:  # a search that restarts counts its rows, so they must not depend on the lookahead
            trails = (found for found in trails if _may_end_at(found[0].vertex, targets_at.get(found[0].depth + 1)))
        yield from self._rows_from(first, trails)

    def _rows_from(self, depth: int, trails: Iterable[tuple[Trail, Any]]) -> Iterator[Row]:
        for batch in self._batches(found for found in trails if found[0].depth >= depth):
            yield from self._rows(batch)

    @cached_property
    def _needs_other_way_back(self) -> bool:
        """Whether a path could return to its start by its first edge, and only the uniqueness of edges forbids that."""
        is_two_way = any(direction == "ANY" for _, direction in self._sources)
        return is_two_way and (self._options.unique_edges, self._options.unique_vertices) == ("path", "none")

    def _to_new_vertices(
        self, walk: Callable[..., Traverser], start: str, cycle_start: str | None, *, keeps_order: bool
    ) -> Iterator[tuple[Trail, Any]]:
        """Yield at least one path to each vertex that can be reached."""
        if not keeps_order and self._options.order == "dfs":  # BFS visits no vertex twice, but holds a whole level
            visits = Visits(cycle_start)
            yield from takewhile(lambda _: not visits.is_full, walk(visits=visits).breadth_first(start))
            if not visits.is_full:
                return
        yield from walk(visits=Visits(cycle_start)).trails(start)

    def _hop_views(self, tests: Sequence[HopTests]) -> tuple[dict[int | None, Neighbors], dict[int, Targets]]:
        """Return the steps by depth, and the targets of those after the first."""
        views: dict[int | None, Neighbors] = {}
        targets_at: dict[int, Targets] = {}
        for (depth, scanners), test in zip(self._scanners.items(), tests, strict=True):
            sources, lookups = list(self._sources), list(zip(scanners, test.bounds, strict=True))
            if targets := test.targets and Targets.of(*test.targets, self._run.store.namespace):
                lookups = [(scanner, partial(scanner.leading_to, targets, bounds)) for scanner, bounds in lookups]
            elif test.targets:  # the lookups have no value for the far endpoint
                lookups = []
            for at, (edges, direction) in enumerate(self._sources):
                own = {scanner.is_outbound: (scanner, bounds) for scanner, bounds in lookups if scanner.source == at}
                if own and isinstance(edges, IndexedEdges):
                    sources[at] = DirectedSource(MatchingEdges(edges, own), direction)
            views[depth] = GraphUnion(sources, self._passing(test, targets)).neighbors
            if targets and depth and depth > 1:
                targets_at[depth] = targets
        if not any(isinstance(edges, IndexedEdges) for edges, _ in self._sources):  # they are read in batches
            for depth, targets in targets_at.items():
                before = views.get(depth - 1) or views.get(None) or self._graph.neighbors
                views[depth - 1], views[depth] = with_lookahead(before, views[depth], targets)
        return views, targets_at

    def _follow(
        self, views: Mapping[int | None, Neighbors], vertices: Sequence[str], depth: int
    ) -> Iterator[Iterable[Hop]]:
        return (views.get(depth) or views.get(None) or self._graph.neighbors)(vertices)

    @cached_property
    def _arrays(self) -> EdgeArrays | None:
        """The edges for a vectorized breadth-first search, if rows need only vertices."""
        if self._options.vertex_collections or self._outputs.edge or self._outputs.path:
            return None
        return self._graph.arrays(distinct=True)

    def _frontier_rows(self, start: str, edges: EdgeArrays, first: int, last: int) -> Iterator[Row]:
        if not first:
            yield (self._vertices.load([start])[start] if self._outputs.vertex else None, None, None, None)
        for found in search_frontiers(edges, start, last, may_return=self._options.unique_vertices == "none"):
            if found.depth < first:
                continue
            if not self._outputs.vertex:
                yield from repeat((None, None, None, None), found.size)
                continue
            for batch in self._batches(found.vertices):
                documents = self._vertices.load(batch)
                yield from [(documents[vertex], None, None, None) for vertex in batch]

    def _evaluate_prune(self, prune: PruneRow, trails: Sequence[Trail]) -> Iterable[Any]:
        return [
            prune(vertex, edge, path)
            for batch in self._fit_to_pages(trails)
            for vertex, edge, path, _ in self._rows(zip(batch, repeat(None)))
        ]

    def _rows(self, found: Iterable[tuple[Trail, Any]]) -> list[Row]:
        outputs, found = self._outputs, list(found)
        vertices, edges = set[str](), set[int]()
        for trail, _ in found:
            if outputs.vertex:
                vertices.add(trail.vertex)
            if outputs.edge:
                edges.add(trail.edge)
            if outputs.path:
                vertices.update([step.vertex for step in trail.prefixes()] if "vertices" in outputs.path else ())
                edges.update([step.edge for step in trail.prefixes()] if "edges" in outputs.path else ())
        vertex_of, edge_of = self._vertices.load(vertices), self._edges.load(edges - {_NO_EDGE})
        return [
            (
                vertex_of[trail.vertex] if outputs.vertex else None,
                edge_of[trail.edge] if outputs.edge and trail.parent is not None else None,
                self._path_to(trail) if outputs.path else None,
                verdict,
            )
            for trail, verdict in found
        ]

    def _path_to(self, trail: Trail) -> dict[str, Any]:
        trails = [*trail.prefixes()][::-1]
        more: dict[str, Any] = {}
        if self._options.order == "weighted" and "weights" in self._outputs.path:
            more["weights"] = [_number(step.weight) for step in trails]
        return self._path([step.vertex for step in trails], [step.edge for step in trails[1:]], more)


_NO_EDGE: Final = Trail("").edge


class PathOperator(GraphOperator):
    """Runs a path search; called once per pair of vertices."""

    def __init__(self, run: Run, step: PathSearch, outputs: SearchOutputs, *, by_index: bool = False) -> None:
        super().__init__(run, step, outputs, by_index=by_index)
        self._kind = step.kind
        self._prefilter = step.prefilter
        self._find = shortest_path if step.edge_weight is None else weighted_shortest_path

    def __call__(self, start: Any, end: Any, low: Any, high: Any, tests: Sequence[HopTests] = ()) -> Iterator[Row]:
        """Yield (vertex, edge) along the path for SHORTEST_PATH, otherwise (path,) for each path."""
        first, last = depth_range(self._step, low, high)
        begins, ends = start_vertex(self._run, start), start_vertex(self._run, end)
        if begins is None or ends is None or (begins == ends and not self._exists(begins)):
            return
        if self._kind == "SHORTEST_PATH":
            path = self._find(self._graph, begins, ends)
            if path is not None:
                yield from self._rows_along(path)
            return
        paths = self._paths(begins, ends, first, last, *tests)
        # Each further path of Yen's algorithm takes several searches, so none is computed ahead.
        for batch in zip(paths) if self._kind == "K_SHORTEST_PATHS" else self._batches(paths):
            self._load(batch)
            yield from [(self._path_value(path),) for path in batch]

    def _paths(self, start: str, end: str, low: int, high: int, tests: HopTests | None = None) -> Iterator[Path]:
        graph = self._graph
        if tests is not None:
            admits = partial(self._admits, tests)
            if not (admits(start) and admits(end)):
                return iter(())
            if self._kind == "ALL_SHORTEST_PATHS" and not self._prefilter:  # a longer path that passes is no result
                return all_shortest_paths(graph, start, end, PathTests(self._passing(tests), admits))
            graph = GraphUnion(self._sources, self._passing(tests))
        if self._kind == "ALL_SHORTEST_PATHS":
            return all_shortest_paths(graph, start, end)
        if self._kind == "K_PATHS":
            return paths_of_length(graph, start, end, low, high)
        return k_shortest_paths(graph, start, end, self._find)

    def _admits(self, tests: HopTests, vertex: str) -> bool:
        return tests.on_vertex is None or tests.on_vertex(self._vertices.load([vertex])[vertex])

    def _rows_along(self, path: Path) -> list[Row]:
        outputs = self._outputs
        vertices = self._vertices.load(path.vertices if outputs.vertex else ())
        edges = self._edges.load(path.edges if outputs.edge else ())
        return [
            (vertices[vertex] if outputs.vertex else None, edges[edge] if outputs.edge and edge != _NO_EDGE else None)
            for vertex, edge in zip(path.vertices, [_NO_EDGE, *path.edges], strict=True)
        ]

    def _load(self, paths: Sequence[Path]) -> None:
        if "vertices" in self._outputs.path:
            self._vertices.load(vertex for path in paths for vertex in path.vertices)
        if "edges" in self._outputs.path:
            self._edges.load(edge for path in paths for edge in path.edges)

    def _path_value(self, path: Path) -> dict[str, Any]:
        has_weight = self._kind == "K_SHORTEST_PATHS" and "weight" in self._outputs.path
        return self._path(path.vertices, path.edges, {"weight": _number(path.weight)} if has_weight else {})


def _has_lookups(step: GraphSearch, along: EdgeSource) -> bool:
    if not isinstance(step, Traversal) or not step.hop_filters:
        return False
    return any(step.edge_sources[lookup.source] is along for one in step.hop_filters for lookup in one.lookups)


def _ignores_parallel_edges(step: GraphSearch) -> bool:
    """Whether it does not matter which of several parallel edges is followed."""
    if any(one.on_edge for one in step.hop_filters):
        return False
    if isinstance(step, Traversal):
        return step.options.order == "bfs" and step.options.unique_vertices == "global" and not step.needs_single_paths
    return isinstance(step, PathSearch) and step.kind == "SHORTEST_PATH" and step.edge_weight is None


def _is_depth(value: Any) -> bool:
    is_number = isinstance(value, int | float) and not isinstance(value, bool)
    return is_number and value >= 0 and float(value).is_integer()


def _number(weight: float) -> int | float:
    """Return a whole-numbered weight as an integer: 3, not 3.0."""
    return int(weight) if float(weight).is_integer() else weight
