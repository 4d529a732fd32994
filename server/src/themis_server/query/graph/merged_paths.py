"""Runs a traversal whose paths become one row for each vertex where they end, with their number if that is needed."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property, partial
from itertools import islice
from typing import Any, Final, TypeAlias

from themis_server.query.graph import path_arrays
from themis_server.query.graph.edge_arrays import EdgeArrays
from themis_server.query.graph.indexed_edges import IndexedEdges
from themis_server.query.graph.path_arrays import PathArrays
from themis_server.query.graph.search_operators import (
    GraphOperator,
    Row,
    SearchOutputs,
    adaptive,
    depth_range,
    start_vertex,
)
from themis_server.query.graph.traversal import Traverser, growing_batches
from themis_server.query.planner.steps import Traversal
from themis_server.query.run import Run

Start: TypeAlias = tuple[Any, int, Any, Any]
"""The start vertex, how many rows the input row stands for, and the least and the greatest depth."""

_STARTS_MAX: Final = 1 << 16
_GROWTH: Final = 32
_FEW_PATHS: Final = 256
"""So many are found sooner one by one than in arrays."""


class MergedTraversal:
    """The operator of a traversal that merges paths by their end. A vertex may still come in several rows."""

    def __init__(self, run: Run, step: Traversal, outputs: SearchOutputs) -> None:
        assert step.merging is not None
        self._run = run
        self._step = step
        self._first_batch = 1 if step.merging.keeps_order else _STARTS_MAX  # DISTINCT streams, and may be ended early
        self._search = adaptive(run, step, partial(_EndSearch, run, step, outputs))

    def __call__(self, start: Any, weight: int, low: Any, high: Any) -> Iterator[Row]:
        """Yield (vertex, number of rows) for one input row."""
        depths, vertex = depth_range(self._step, low, high), start_vertex(self._run, start)
        return iter(()) if vertex is None else self._search({vertex: weight}, *depths)

    def across_rows(self, rows: Iterator[tuple[Start, Row]]) -> Iterator[tuple[Row, Row]]:
        """Search from a batch of input rows at once. They differ only in their start and weight."""
        size = self._first_batch
        while (first := next(rows, None)) is not None:
            (_, _, low, high), row = first
            depths, starts = depth_range(self._step, low, high), dict[str, int]()
            self._add(starts, [first])
            self._add(starts, islice(rows, size - 1))
            if starts:
                yield from ((found, row) for found in self._search(starts, *depths))
            size = min(size * _GROWTH, _STARTS_MAX)

    def _add(self, starts: dict[str, int], rows: Iterable[tuple[Start, Row]]) -> None:
        for (start, weight, _, _), _ in rows:
            if (vertex := start_vertex(self._run, start)) is not None:
                starts[vertex] = starts.get(vertex, 0) + weight


class _EndSearch(GraphOperator):
    def __init__(self, run: Run, step: Traversal, outputs: SearchOutputs, *, by_index: bool = False) -> None:
        super().__init__(run, step, outputs, by_index=by_index)
        assert step.merging is not None
        self._options = step.options
        self._counts = step.merging.count is not None

    def __call__(self, starts: Mapping[str, int], low: int, high: int) -> Iterator[Row]:
        if not low:
            yield from (row for row in self._with_documents(starts.items()) if row[0] is not None)
        if high:
            ends = self._ends(starts, max(low, 1), high)
            yield from self._with_documents(ends) if self._outputs.vertex else ((None, count) for _, count in ends)

    def _with_documents(self, ends: Iterable[tuple[str, int]]) -> Iterator[Row]:
        for batch in self._batches(ends):
            documents = self._vertices.load([vertex for vertex, _ in batch])
            yield from [(documents[vertex], count) for vertex, count in batch]

    def _ends(self, starts: Mapping[str, int], low: int, high: int) -> Iterator[tuple[str, int]]:
        if len(self._sources) == 1 and isinstance(self._sources[0].edges, IndexedEdges):
            if self._counts:  # it may restart in arrays, whose rows differ; its edges are in memory anyway
                return _totals(self._paths(starts, low, high))
        elif len(few := list(islice(self._paths(starts, low, high), _FEW_PATHS))) < _FEW_PATHS:
            return _totals(few)
        elif high <= path_arrays.DEPTH_MAX and self._arrays is not None:
            paths = PathArrays(self._arrays, self._options, starts, low, high)
            return paths.counted_ends() if self._counts else ((vertex, 1) for vertex in paths.distinct_ends())
        return (end for batch in growing_batches(self._paths(starts, low, high)) for end in _totals(batch))

    @cached_property
    def _arrays(self) -> EdgeArrays | None:
        return self._graph.arrays(distinct=False)

    def _paths(self, starts: Mapping[str, int], low: int, high: int) -> Iterator[tuple[str, int]]:
        """Yield the end of each path, and the weight of its start; 0 if the path is too short."""
        walk = Traverser(lambda vertices, _: self._graph.neighbors(vertices), self._options, high, None)
        weight = 0
        for trail, _ in walk.depth_first(starts):
            if not trail.depth:
                weight = starts[trail.vertex]
            yield trail.vertex, weight if trail.depth >= low else 0


def _totals(ends: Iterable[tuple[str, int]]) -> Iterator[tuple[str, int]]:
    totals: dict[str, int] = {}
    for vertex, weight in ends:
        if weight:
            totals[vertex] = totals.get(vertex, 0) + weight
    return iter(totals.items())
