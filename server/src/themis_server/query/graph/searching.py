"""From a step of the plan to its rows."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cached_property, partial
from itertools import chain, islice, repeat
from typing import Any, Final, NamedTuple, TypeAlias, TypeVar

from themis_server.query.errors import Number, QueryError
from themis_server.query.graph import shown
from themis_server.query.graph.edge_documents import Shown as EdgesShown
from themis_server.query.graph.edges import EdgesInMemory
from themis_server.query.graph.indexed_edges import EdgesByIndex, TooManyEdges
from themis_server.query.graph.kept_edges import KeptEdges
from themis_server.query.graph.levels import Levels
from themis_server.query.graph.lightest import lightest
from themis_server.query.graph.more_paths import best_first, of_length
from themis_server.query.graph.network import Network, Part
from themis_server.query.graph.paths import Path
from themis_server.query.graph.shortest import all_shortest, shortest
from themis_server.query.graph.walking import Trail, Walk, pieces
from themis_server.query.planner.steps import EdgeSource, EdgeWeight, GraphSearch, PathSearch, Traversal
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.storage.references import EDGE_ENDPOINTS, canonical_reference, normalized_reference

T = TypeVar("T")
Row = tuple[Any, ...]
PruneRow = Callable[[Any, Any, Any], Any]
"""The condition of PRUNE: from a vertex, an edge and a path to its value."""


class Wants(NamedTuple):
    """What rows need of a search; what they do not need is never read."""

    vertex: bool = True
    edge: bool = True
    path: frozenset[str] = frozenset({"vertices", "edges", "weights"})
    """The attributes of the path that are used."""
    vertices_as_text: bool = False
    """Whether documents of vertices only go into the answer."""
    edges: EdgesShown = "whole"
    """What is used of edges, if `edge` or the path has them."""


_Make: TypeAlias = Callable[..., Callable[..., Iterator[Row]]]


def searched(run: Run, step: GraphSearch, wants: Wants) -> Callable[..., Iterator[Row]]:
    """Return what carries out a search: by indexes where there are some, until it has met many edges."""
    make: _Make
    if isinstance(step, Traversal):
        make = partial(Traversing, run, step, wants)
    else:
        assert isinstance(step, PathSearch)
        make = partial(Finding, run, step, wants)
    return _FewEdgesFirst(make) if any(along.from_index or along.to_index for along in step.edge_sources) else make()


class _FewEdgesFirst:
    """Begins a search by indexes. Once that meets too many edges, it begins anew with all of them in memory."""

    def __init__(self, make: _Make) -> None:
        self._make = make
        self._search = make(by_index=True)

    def __call__(self, *given: Any) -> Iterator[Row]:
        """Yield what the search finds, in the same order either way."""
        done = 0
        try:
            for row in self._search(*given):
                yield row
                done += 1
        except TooManyEdges:
            self._search = self._make()
            yield from islice(self._search(*given), done, None)


class _Searching:
    """What searches share: the network, and the documents of what they find."""

    def __init__(self, run: Run, step: GraphSearch, wants: Wants, *, by_index: bool = False) -> None:
        self._run = run
        self._wants = wants
        self._at = step.at
        self._by_index = by_index
        self._network = Network([self._part(step, along) for along in step.edge_sources])
        self._vertices = shown.vertices(run, as_text=wants.vertices_as_text)
        self._edges = shown.Shown(self._network.documents)

    def _part(self, step: GraphSearch, along: EdgeSource) -> Part:
        """Return the edges of a collection; all searches of a query read it once."""
        collection, weighing, wants, distinct = along.collection, step.edge_weight, self._wants, _is_any_edge(step)
        used = wants.edges if wants.edge or "edges" in wants.path else None
        kept = self._run.shared(
            (KeptEdges, collection, weighing, used, distinct),
            partial(_kept, self._run, collection, weighing, shown=used, distinct=distinct),
        )
        if kept is not None:
            return Part(kept, along.direction)
        if self._by_index and (along.from_index or along.to_index):
            return Part(EdgesByIndex(self._run, along, weighing, shown=used), along.direction)
        key = (EdgesInMemory, collection, weighing, used, distinct)
        make = partial(EdgesInMemory, self._run, collection, weighing, shown=used, distinct=distinct)
        return Part(self._run.shared(key, make), along.direction)

    def _pieces(self, found: Iterable[T]) -> Iterator[Sequence[T]]:
        """Yield what is found, more and more of it together."""
        return chain.from_iterable(map(self._fitted, pieces(found)))

    def _fitted(self, found: Sequence[T]) -> Iterator[Sequence[T]]:
        """Yield as many together as their documents allow."""
        start = 0
        while start < len(found):
            end = start + min(self._vertices.at_once, self._edges.at_once)
            yield found[start:end]
            start = end

    def _vertex(self, value: Any) -> str | None:
        """Return the vertex that a text or a document stands for; warns and returns None if it stands for none."""
        if value.__class__ is dict:
            value = value.get("_id")
        found = (
            canonical_reference(normalized_reference(value), self._run.store.namespace)
            if value.__class__ is str
            else None
        )
        if found is None:
            self._run.warn(Number.BAD_PARAMETER, "a search of a graph needs a document, its _id or its URN")
        return found

    def _depths(self, low: Any, high: Any) -> tuple[int, int]:
        if not (_is_depth(low) and _is_depth(high)):
            raise QueryError(Number.PARSE, "a depth is a whole number from 0 on", self._at)
        if high < low:
            raise QueryError(Number.PARSE, "the greater depth stands behind the smaller one", self._at)
        return int(low), int(high)

    def _is_there(self, vertex: str) -> bool:
        return self._vertices.of([vertex])[vertex] is not None

    def _path(self, vertices: Sequence[str], edges: Sequence[int], more: dict[str, Any]) -> dict[str, Any]:
        """Return a path as a value; its documents were asked for before."""
        wanted, path = self._wants.path, dict[str, Any]()
        if "vertices" in wanted:
            documents = self._vertices.of(())
            path["vertices"] = [documents[vertex] for vertex in vertices]
        if "edges" in wanted:
            known = self._edges.of(())
            path["edges"] = [known[edge] for edge in edges]
        return {**path, **more}


class Traversing(_Searching):
    """Carries out a traversal, for one start after the other."""

    def __init__(self, run: Run, step: Traversal, wants: Wants, *, by_index: bool = False) -> None:
        super().__init__(run, step, wants, by_index=by_index)
        self._options = step.options

    def __call__(self, start: Any, low: Any, high: Any, prune: PruneRow | None = None) -> Iterator[Row]:
        """Yield (vertex, edge, path, value of PRUNE) for each path."""
        first, last = self._depths(low, high)
        vertex = self._vertex(start)
        if vertex is None:
            return
        if not first and not self._is_there(vertex):
            first = 1
        levels = self._levels if prune is None and last else None
        if levels is not None:
            yield from self._rows_of(vertex, levels, first, last)
            return
        judge = None if prune is None else partial(self._judged, prune)
        walk = Walk(self._network, self._options, last, judge)
        for some in self._pieces(found for found in walk.trails(vertex) if found[0].depth >= first):
            yield from self._rows(some)

    @cached_property
    def _levels(self) -> Levels | None:
        """What finds vertices by how many edges lead there, where that is all that rows want."""
        options, wants = self._options, self._wants
        if (
            (options.order, options.unique_vertices, options.vertex_collections) != ("bfs", "global", ())
            or wants.edge
            or wants.path
        ):
            return None
        return self._network.levels()

    def _rows_of(self, start: str, levels: Levels, first: int, last: int) -> Iterator[Row]:
        if not first:
            yield (self._vertices.of([start])[start] if self._wants.vertex else None, None, None, None)
        for found in levels.reached(start, last):
            if found.depth < first:
                continue
            if not self._wants.vertex:
                yield from repeat((None, None, None, None), found.size)
                continue
            for some in self._pieces(found.vertices):
                documents = self._vertices.of(some)
                yield from [(documents[vertex], None, None, None) for vertex in some]

    def _judged(self, prune: PruneRow, trails: Sequence[Trail]) -> Iterable[Any]:
        return [
            prune(vertex, edge, path)
            for some in self._fitted(trails)
            for vertex, edge, path, _ in self._rows(zip(some, repeat(None)))
        ]

    def _rows(self, found: Iterable[tuple[Trail, Any]]) -> list[Row]:
        wants, found = self._wants, list(found)
        vertices, edges = set[str](), set[int]()
        for trail, _ in found:
            if wants.vertex:
                vertices.add(trail.vertex)
            if wants.edge:
                edges.add(trail.edge)
            if wants.path:
                vertices.update([one.vertex for one in trail.back()] if "vertices" in wants.path else ())
                edges.update([one.edge for one in trail.back()] if "edges" in wants.path else ())
        vertex_of, edge_of = self._vertices.of(vertices), self._edges.of(edges - {_NO_EDGE})
        return [
            (
                vertex_of[trail.vertex] if wants.vertex else None,
                edge_of[trail.edge] if wants.edge and trail.before is not None else None,
                self._path_to(trail) if wants.path else None,
                verdict,
            )
            for trail, verdict in found
        ]

    def _path_to(self, trail: Trail) -> dict[str, Any]:
        trails = [*trail.back()][::-1]
        more: dict[str, Any] = {}
        if self._options.order == "weighted" and "weights" in self._wants.path:
            more["weights"] = [_number(one.weight) for one in trails]
        return self._path([one.vertex for one in trails], [one.edge for one in trails[1:]], more)


_NO_EDGE: Final = Trail("").edge


class Finding(_Searching):
    """Finds paths between two vertices, for one pair after the other."""

    def __init__(self, run: Run, step: PathSearch, wants: Wants, *, by_index: bool = False) -> None:
        super().__init__(run, step, wants, by_index=by_index)
        self._kind = step.kind
        self._find = shortest if step.edge_weight is None else lightest

    def __call__(self, start: Any, end: Any, low: Any, high: Any) -> Iterator[Row]:
        """Yield (vertex, edge) along the path of SHORTEST_PATH, of other kinds (path,) for each."""
        first, last = self._depths(low, high)
        begins, ends = self._vertex(start), self._vertex(end)
        if begins is None or ends is None or (begins == ends and not self._is_there(begins)):
            return
        if self._kind == "SHORTEST_PATH":
            path = self._find(self._network, begins, ends)
            if path is not None:
                yield from self._along(path)
            return
        for some in self._pieces(self._paths(begins, ends, first, last)):
            self._load(some)
            yield from [(self._whole(path),) for path in some]

    def _paths(self, start: str, end: str, low: int, high: int) -> Iterator[Path]:
        if self._kind == "ALL_SHORTEST_PATHS":
            return all_shortest(self._network, start, end)
        if self._kind == "K_PATHS":
            return of_length(self._network, start, end, low, high)
        return best_first(self._network, start, end, self._find)

    def _along(self, path: Path) -> list[Row]:
        wants = self._wants
        vertices = self._vertices.of(path.vertices if wants.vertex else ())
        edges = self._edges.of(path.edges if wants.edge else ())
        return [
            (vertices[vertex] if wants.vertex else None, edges[edge] if wants.edge and edge != _NO_EDGE else None)
            for vertex, edge in zip(path.vertices, [_NO_EDGE, *path.edges], strict=True)
        ]

    def _load(self, paths: Sequence[Path]) -> None:
        if "vertices" in self._wants.path:
            self._vertices.of(vertex for path in paths for vertex in path.vertices)
        if "edges" in self._wants.path:
            self._edges.of(edge for path in paths for edge in path.edges)

    def _whole(self, path: Path) -> dict[str, Any]:
        has_weight = self._kind == "K_SHORTEST_PATHS" and "weight" in self._wants.path
        return self._path(path.vertices, path.edges, {"weight": _number(path.weight)} if has_weight else {})


def _kept(
    run: Run, collection: Collection, weighing: EdgeWeight | None, *, shown: EdgesShown | None, distinct: bool
) -> KeptEdges | None:
    """Return the edges of a collection if they are in memory from earlier queries."""
    if not collection.id:
        return None
    weight = [] if weighing is None or not weighing.attribute else [weighing.attribute]
    names = list(dict.fromkeys([*EDGE_ENDPOINTS, *weight, *(shown if isinstance(shown, tuple) else ())]))
    columns = run.store.columns(collection, names)
    if columns is None:
        return None
    return KeptEdges(run, collection, columns, names, weighing, shown=shown, distinct=distinct)


def _is_any_edge(step: GraphSearch) -> bool:
    """Whether it is of no interest by which of several edges a vertex was reached from another."""
    if isinstance(step, Traversal):
        return step.options.order == "bfs" and step.options.unique_vertices == "global"
    return isinstance(step, PathSearch) and step.kind == "SHORTEST_PATH" and step.edge_weight is None


def _is_depth(value: Any) -> bool:
    is_number = isinstance(value, int | float) and not isinstance(value, bool)
    return is_number and value >= 0 and float(value).is_integer()


def _number(weight: float) -> int | float:
    """Return a sum of weights as people write it: 3 and not 3.0."""
    return int(weight) if float(weight).is_integer() else weight
