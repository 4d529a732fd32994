"""Reads the edges of a vertex from the index ranges that the planner has chosen for a hop."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import chain
from typing import Any, Final, NamedTuple, TypeAlias

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import Index, ScanOrder, Ties
from themis_server.query.comparisons.intervals import Bound, Lookup, empty_lookup, spans_of
from themis_server.query.documents.decoding import FieldReader
from themis_server.query.execution.index_scan import IndexScanner
from themis_server.query.execution.ordered_scan import Demand, scan_ordered
from themis_server.query.graph.targets import AFTER_STRINGS, Targets, after_prefix, position_in
from themis_server.query.planner.steps import EdgeLookup, Traversal
from themis_server.query.run import Run
from themis_server.storage.pages import Pair
from themis_server.storage.references import UUID_CHARACTERS, canonical_reference

Bounds: TypeAlias = Callable[[str], Sequence[Sequence[Lookup]]]
"""Evaluates an `EdgeLookup` for a vertex: its range, or each member of an ordered one, and then the alternatives."""
Pages: TypeAlias = Iterator[Sequence[Pair]]

_PREFIXES_MAX: Final = 16


class HopTests(NamedTuple):
    """The generated code of a `HopFilter`, for one outer row."""

    on_edge: Callable[[Any], bool] | None = None
    on_vertex: Callable[[Any], bool] | None = None
    bounds: Sequence[Bounds] = ()
    targets: tuple[Sequence[Any], Sequence[Any]] | None = None


class EdgeScanner:
    """Executes one `EdgeLookup`. Like a join, it gives up after so many vertices that loading all edges is cheaper."""

    def __init__(self, run: Run, step: Traversal, lookup: EdgeLookup) -> None:
        self.source = lookup.source
        self.is_outbound = lookup.is_outbound
        self.collection = step.edge_sources[lookup.source].collection
        self._within = within = lookup.within
        self._scanner = IndexScanner(run, self.collection, _whole_page, within.index, within.route, is_joined=True)
        self._far = "_to" if lookup.is_outbound else "_from"
        self._prefixes: list[str] = []
        """Of the far endpoints of an earlier vertex. They affect only how many edges are read."""

    def leading_to(self, targets: Targets, bounds: Bounds, vertex: str) -> Sequence[Sequence[Lookup]]:
        """Evaluate the bounds of a hop filter that has targets."""
        candidates, scatter = bounds(vertex), self._scanner.run.scatter
        if targets.ids is None and not self._prefixes:
            guesses = scatter and scatter.guesses
            prefixes = self._find_prefixes(candidates)
            if guesses != (scatter and scatter.guesses):  # it is evaluated again once they are loaded
                return [[empty_lookup(self._within.index)]]
            self._prefixes = prefixes
        return [
            [one for lookup in union for one in targets.lookups(lookup, self._far, self._prefixes)]
            for union in candidates
        ]

    def _find_prefixes(self, candidates: Sequence[Sequence[Lookup]]) -> list[str]:
        """Skip scan: read one edge for each collection that the far endpoints name."""
        found: list[str] = []
        for lookup in chain.from_iterable(candidates):
            if (at := position_in(lookup, self._far)) is None:
                continue
            leading, start = [values[0] for values in lookup[1][:at]], ""
            while len(found) < _PREFIXES_MAX and (end := self._first_endpoint(lookup[0], leading, start)):
                found.append(end[:-UUID_CHARACTERS])
                start = after_prefix(found[-1])
            break
        return found

    def _first_endpoint(self, index: Index, leading: Sequence[Any], start: str) -> str | None:
        run, lookup = self._scanner.run, (index, [[one] for one in leading], Bound(start), AFTER_STRINGS)
        if len(spans := spans_of(*lookup) or ()) != 1:
            return None
        order = ScanOrder((sum([len(index.encode(one)) for one in leading]),), (False,), 1, Ties.SPLIT)
        routed = self._scanner.routed([lookup], {index.number: spans}) if index == self._within.index else None
        if routed and (found := run.store.routed_lookup(self.collection, replace(routed, order=order))):
            pairs = found.pairs
        else:
            batches = run.store.ordered_index_scan(self.collection, [(index.number, spans)], order)
            first = None if batches is None else next(batches, None)
            pairs = list(first or ())
        run.stats.documents_looked_up += len(pairs)
        ends = [end for (end,) in FieldReader([self._far])(pairs) if end.__class__ is str]
        return min(filter(None, [canonical_reference(end, run.store.namespace) for end in ends]), default=None)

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
