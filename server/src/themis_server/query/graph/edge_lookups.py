"""Reads the edges of a vertex from the index ranges that the planner has chosen for a hop."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any, NamedTuple, TypeAlias

from themis_server.query.execution.index_scan import IndexScanner
from themis_server.query.execution.intervals import Lookup
from themis_server.query.execution.ordered_scan import Demand, scan_ordered
from themis_server.query.planner.steps import EdgeLookup, Traversal
from themis_server.query.run import Run
from themis_server.storage.pages import Pair

Bounds: TypeAlias = Callable[[str], Sequence[Sequence[Lookup]]]
"""Evaluates an `EdgeLookup` for a vertex: its range, or each member of an ordered one, and then the alternatives."""
Pages: TypeAlias = Iterator[Sequence[Pair]]


class HopTests(NamedTuple):
    """The generated code of a `HopFilter`, for one outer row."""

    on_edge: Callable[[Any], bool] | None = None
    on_vertex: Callable[[Any], bool] | None = None
    bounds: Sequence[Bounds] = ()


class EdgeScanner:
    """Executes one `EdgeLookup`. Like a join, it gives up after so many vertices that loading all edges is cheaper."""

    def __init__(self, run: Run, step: Traversal, lookup: EdgeLookup) -> None:
        self.source = lookup.source
        self.is_outbound = lookup.is_outbound
        self.collection = step.edge_sources[lookup.source].collection
        self._within = within = lookup.within
        self._scanner = IndexScanner(run, self.collection, _whole_page, within.index, within.route, is_joined=True)

    def scan(self, bounds: Bounds, vertex: str) -> Pages | None:
        """Return a superset of the matching edges, in the order of a traversal; None if the index cannot serve that."""
        return self._scanner.scan(bounds(vertex))

    def read_ahead(self, bounds: Bounds, vertices: Sequence[str]) -> None:
        """If edges are on other nodes, request those of several vertices in one round."""
        if (scatter := self._scanner.run.scatter) is not None:
            scatter.step()
            self._scanner.speculate(lambda other: [other.scan(bounds(vertex)) for vertex in vertices])

    def scan_on_demand(self, bounds: Bounds, vertex: str) -> tuple[Pages, Demand] | None:
        """Like `scan`, but an ordered range ends once the demand is met."""
        within = self._within
        demand, members = Demand(within.limit or 0), 1 + len(within.union)
        if within.ordering is None:
            pages = self.scan(bounds, vertex)
        else:
            found = bounds(vertex)
            pages = scan_ordered(self._scanner, demand, within.ordering, found[:members], found[members:])
        return None if pages is None else (pages, demand)


def _whole_page(pairs: Iterable[Pair]) -> list[Sequence[Pair]]:
    return [page] if (page := list(pairs)) else []
