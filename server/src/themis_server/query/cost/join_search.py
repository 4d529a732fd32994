"""The cost model, and a dynamic programming search among left-deep joins. The unit is one document in a full scan."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import reduce
from math import inf
from typing import Final, NamedTuple

from themis_server.indexes.secondary.lookup import MATCHES_ALWAYS_ALLOWED
from themis_server.query.cost.cardinality import Estimator
from themis_server.query.cost.join_graph import AccessPath, JoinStep
from themis_server.query.execution.index_scan import SELECTIVITY_MAX, probes_before_hashing

_FETCH: Final = 3.0
_PROBE: Final = 10.0
_BUILD: Final = 1.5
_ROW: Final = 0.3
_SORT: Final = 1.0
_GAIN_MIN: Final = 2.0
"""Estimates are rough, so the default stays unless it costs this many times as much."""
_COST_MIN: Final = 100.0
"""A cheaper join takes less time than estimating its alternatives."""
_MATCHES_MIN: Final = 10
"""The same for the documents of an index lookup."""
_ROUTED_MATCHES_MIN: Final = 100
"""And for a routed one, whose alternatives read every shard."""
_HASH_MARGIN: Final = 4


class JoinRequirements(NamedTuple):
    """What the steps around a join need of it."""

    keeps_order: bool
    repeats: bool
    """Whether it runs once for each of some outer rows."""
    limit: int | None = None
    is_sorted: bool = False
    """Whether the limit follows a sort."""
    ordered_paths: Mapping[int, AccessPath] = {}
    """For each scan that could come first and give the order of that sort, how it would be read."""
    last_stops_early: bool = False
    """Whether, as written, the last scan reads at most `limit` documents for each row before it."""


class JoinChoice(NamedTuple):
    """The order of a join's scans, and in that order each one's `Scan.candidate`."""

    order: tuple[int, ...]
    candidates: tuple[int | None, ...]


class _Prefix(NamedTuple):
    """The first scans of a join."""

    cost: float = 0.0
    rows: float = 1.0
    scans: int = 0
    order: tuple[int, ...] = ()
    candidates: tuple[int | None, ...] = ()
    build_cost: float = 0.0
    """The part of the cost that is paid once, however often the join runs."""


def best_candidate(estimator: Estimator, scan: int, step: JoinStep) -> int:
    """Return the position of the access path that reads the fewest documents, or nearly so and ranks higher."""
    if len(paths := step.paths) < 2:
        return 0
    ready = [at for at, path in enumerate(paths) if estimator.is_ready(scan, path)]
    if len(ready) == len(paths):
        ready = [at for at in ready if not paths[at].is_dominated]
    best, *others = ready or [0]
    for at in others:
        matches = estimator.matches(scan, paths[best])
        if matches <= (_MATCHES_MIN if paths[best].route is None else _ROUTED_MATCHES_MIN):
            break
        if _GAIN_MIN * estimator.matches(scan, paths[at]) < matches:
            best = at
    return best


def is_selective(estimator: Estimator, scan: int, path: AccessPath) -> bool:
    """Whether the executor will keep to an access path, rather than scan."""
    matches = estimator.matches(scan, path)
    return (
        not path.indexes or matches <= MATCHES_ALWAYS_ALLOWED or matches <= SELECTIVITY_MAX * estimator.documents(scan)
    )


class JoinSearch:
    """Finds the cheapest way to run a join."""

    def __init__(self, estimator: Estimator, demand: JoinRequirements) -> None:
        self._estimator = estimator
        self._demand = demand
        self._scans = range(len(estimator.graph.scans))

    def best(self) -> JoinChoice:
        """Return the written order, unless another is clearly cheaper."""
        demand = self._demand
        written = self._in_written_order(self._extended(_Prefix(), 0))
        fraction = 1.0 if demand.limit is None else min(demand.limit / written.rows, 1.0)
        sort_cost = _SORT * written.rows if demand.keeps_order and not demand.is_sorted else 0.0
        if fraction < 1 and (not demand.is_sorted or 0 in demand.ordered_paths):
            written = min(written, self._in_written_order(self._stopping_early(0, fraction)), key=_cost)
        if demand.last_stops_early and demand.limit:
            outer = reduce(self._extended, self._scans[:-1], _Prefix())
            cost = outer.cost + outer.rows * (_PROBE + _FETCH * demand.limit)
            written = written._replace(cost=min(written.cost, cost))
        best, bound = written, written.cost / _GAIN_MIN - sort_cost
        if written.cost > _COST_MIN:
            starts = [[self._extended(_Prefix(), scan) for scan in self._scans]]
            starts += [[self._stopping_early(scan, fraction)] for scan in demand.ordered_paths if fraction < 1]
            for some in starts:
                if (found := self._cheapest(some, bound)) is not None and self._is_safe(found, written):
                    best, bound = found, found.cost
        return JoinChoice(best.order, best.candidates)

    def _is_safe(self, found: _Prefix, written: _Prefix) -> bool:
        """The number of outer rows is unknown, so a repeated join must also not cost much more for each."""
        allowed = _GAIN_MIN * _FETCH / _ROW * (written.cost - written.build_cost) + _COST_MIN
        return not self._demand.repeats or found.cost - found.build_cost <= allowed

    def _in_written_order(self, prefix: _Prefix) -> _Prefix:
        for scan in self._scans[1:]:
            prefix = self._extended(prefix, scan)
        return prefix

    def _cheapest(self, prefixes: Sequence[_Prefix], bound: float) -> _Prefix | None:
        """Complete some prefixes of one scan, keeping the cheapest for each set of scans that is below a bound."""
        graph = self._estimator.graph
        for _ in self._scans[1:]:
            longer: dict[int, _Prefix] = {}
            for prefix in [one for one in prefixes if one.cost < bound]:
                left = [scan for scan in self._scans if not prefix.scans >> scan & 1]
                for scan in [one for one in left if graph.neighbors[one] & prefix.scans] or left:
                    found = self._extended(prefix, scan)
                    longer[found.scans] = min(longer.get(found.scans, found), found, key=_cost)
            prefixes = list(longer.values())
        return next((prefix for prefix in prefixes if prefix.cost < bound), None)

    def _stopping_early(self, scan: int, fraction: float) -> _Prefix:
        """Return a first scan of which a LIMIT needs only a fraction."""
        whole, path = self._extended(_Prefix(), scan), self._demand.ordered_paths.get(scan)
        cost = whole.cost if path is None else _FETCH * self._estimator.matches(scan, path)
        return whole._replace(cost=_PROBE + cost * fraction, rows=max(whole.rows * fraction, 1), build_cost=0.0)

    def _extended(self, prefix: _Prefix, scan: int) -> _Prefix:
        step = self._estimator.graph.step(scan, prefix.scans)
        rows = max(prefix.rows * self._estimator.fanout(scan, step), 1)
        cost, build_cost, candidate = self._access(scan, step, prefix.rows)
        return _Prefix(
            prefix.cost + cost + build_cost + _ROW * rows,
            rows,
            prefix.scans | 1 << scan,
            (*prefix.order, scan),
            (*prefix.candidates, candidate),
            prefix.build_cost + build_cost,
        )

    def _access(self, scan: int, step: JoinStep, probes: float) -> tuple[float, float, int | None]:
        """Return the cost of a scan for some rows, that of its hash table, and the candidate to use."""
        estimator, candidate = self._estimator, best_candidate(self._estimator, scan, step)
        documents, path = estimator.documents(scan), step.paths[candidate] if step.paths else None
        if path is None or not is_selective(estimator, scan, path):
            if step.is_equi_join:
                return _ROW * probes, _BUILD * documents, candidate
            return documents * (1 + _ROW * (probes - 1)), 0.0, candidate
        matches = max(estimator.matches(scan, path), estimator.fanout(scan, step))
        if not path.indexes:  # a join by key reads no document twice
            return _FETCH * min(probes * matches, documents) + _ROW * probes * matches, 0.0, candidate
        each, affordable = _PROBE + _FETCH * matches, probes_before_hashing(documents) if step.is_equi_join else inf
        if probes <= affordable:
            return probes * each, 0.0, candidate
        # The executor would change to a hash join by itself, so it starts with one only if that is beyond doubt.
        if probes > _HASH_MARGIN * affordable and self._demand.limit is None:
            return _ROW * probes, _BUILD * documents, None
        return affordable * each + _ROW * probes, _BUILD * documents, candidate


def _cost(prefix: _Prefix) -> float:
    return prefix.cost
