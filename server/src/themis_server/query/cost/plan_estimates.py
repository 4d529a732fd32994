"""The estimates for the scans of a finished plan, which EXPLAIN shows and the index advisor judges by."""

from __future__ import annotations

from collections.abc import Sequence
from math import inf

from themis_server.indexes.secondary.entries import Index
from themis_server.query.cost.cardinality import Estimator
from themis_server.query.cost.join_graph import AccessPath, JoinGraph, join_extents
from themis_server.query.cost.join_search import is_selective
from themis_server.query.cost.sampling import Params
from themis_server.query.planner.steps import Block, IndexRange
from themis_server.query.run import Run
from themis_server.query.tree import Node
from themis_server.query.walk import nodes


class ScanEstimate:
    """The documents of one scan, for each row before it."""

    def __init__(self, estimator: Estimator, number: int) -> None:
        self._estimator = estimator
        self._number = number
        self._scan = estimator.graph.scans[number]
        self._step = estimator.graph.written_steps()[number]
        self._paths = {path.lookup: path for path in self._step.paths}

    def is_building(self, index: Index) -> bool:
        """Whether an index of its collection is incomplete."""
        return index.number in self._estimator.incomplete_indexes(self._number)

    def matches(self, lookup: Node) -> float:
        """Return how many documents some keys or an `IndexRange` select; infinity if that cannot be read."""
        return self._estimator.matches(self._number, self._path(lookup))

    def can_use(self, within: IndexRange) -> bool:
        """Whether the executor will read a range, rather than fall back to a scan."""
        if within.limit is not None or within.counted:
            return self.matches(within) < inf
        return is_selective(self._estimator, self._number, self._path(within))

    def passing(self, conditions: Sequence[Node] | None = None) -> float:
        """Return how many documents pass some of the conditions after the scan; by default, all."""
        wanted = set(map(id, conditions or ()))
        applied = [one for one in self._step.predicates if conditions is None or id(one.condition) in wanted]
        return self._estimator.fanout(self._number, self._step, applied)

    def _path(self, lookup: Node) -> AccessPath:
        if lookup not in self._paths:
            self._paths[lookup] = AccessPath(self._scan, lookup, self._step.predicates)
        return self._paths[lookup]


def estimate_scans(plan: Block, run: Run, params: Params) -> dict[int, ScanEstimate]:
    """Return the estimates of a plan's scans by their `id()`; none without statistics."""
    found: dict[int, ScanEstimate] = {}
    for steps in [block.steps for block in nodes(plan) if isinstance(block, Block) and run.statistics is not None]:
        for extent in join_extents(steps):
            graph = JoinGraph(steps, *extent)
            if all(scan.collection.id > 0 for scan in graph.scans):
                estimator = Estimator(graph, {}, run, params)
                found |= {id(scan): ScanEstimate(estimator, number) for number, scan in enumerate(graph.scans)}
    return found
