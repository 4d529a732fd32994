"""Cardinality estimation: how many rows each part of a join gives for the bind parameters of one execution.

A predicate with an index is counted there, so a rare value is told from a very rare one. Any other is evaluated on the
sample, together with the rest, so correlation is seen. An equi-join follows from the numbers of distinct values.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from math import inf, prod
from typing import Any, Final

from themis_server.indexes.secondary.entries import IndexRanges
from themis_server.query.comparisons.intervals import Lookup, spans_of
from themis_server.query.cost.join_graph import AccessPath, JoinGraph, JoinStep, Operand, Predicate, Predicates
from themis_server.query.cost.sampling import Params, distribution_of, fingerprint
from themis_server.query.execution.index_scan import spans_by_index
from themis_server.query.planner.steps import IndexRange
from themis_server.query.run import Run
from themis_server.query.statistics import Distribution, RangeEstimate, Sample
from themis_server.query.store import Collection
from themis_server.query.tree import Literal

ARRAY_LENGTH: Final = 10
"""The assumed length of an array."""
_SELECTIVITY: Final = {"==": 0.1, "IN": 0.1, "!=": 0.9, "<": 0.33, "<=": 0.33, ">": 0.33, ">=": 0.33}
_HITS_MIN: Final = 3
"""Fewer matches in a sample only tell that a predicate is rare."""
_DISTRIBUTIONS_MAX: Final = 16
_PREDICATES_MAX: Final = 16
"""Further filters on one collection are assumed to drop nothing."""
_SKEW_MIN: Final = 8
_PEEKED_MAX: Final = 8
_NULL: Final = Literal(value=None)


def default_selectivity(operator: str) -> float:
    """Return the assumed selectivity of a condition about which nothing is known."""
    return _SELECTIVITY.get(operator, 0.5)


class Estimator:
    """The estimates for one join. Statistics are read only when needed, and once."""

    def __init__(
        self,
        graph: JoinGraph,
        collections: Mapping[str, Collection | None],
        run: Run,
        params: Params,
        *,
        may_read: bool = False,
    ) -> None:
        """`collections` are those of the run's namespace. `may_read`: it may look up a few documents in the store."""
        assert run.statistics is not None
        self.graph = graph
        self._collections = [collections.get(scan.collection.name) or scan.collection for scan in graph.scans]
        self._statistics = run.statistics
        self._run = run
        self._params = params
        self._may_read = may_read
        self._documents: dict[int, float] = {}
        self._incomplete: dict[int, frozenset[int]] = {}
        self._samples: dict[int, Sample] = {}
        self._matches: dict[AccessPath, float] = {}
        self._local: dict[Predicates, float] = {}
        self._selectivities: dict[Predicate, float] = {}

    def documents(self, scan: int) -> float:
        """Return the size of a scan's collection, at least 1."""
        if scan not in self._documents:
            self._documents[scan] = max(self._statistics.documents(self._collections[scan]), 1)
        return self._documents[scan]

    def incomplete_indexes(self, scan: int) -> frozenset[int]:
        """Return the numbers of the indexes that are still building. Hypothetical ones, below 0, are ready."""
        if scan not in self._incomplete:
            numbers = self._statistics.incomplete_indexes(self._collections[scan])
            self._incomplete[scan] = frozenset([number for number in numbers if number >= 0])
        return self._incomplete[scan]

    def is_ready(self, scan: int, path: AccessPath) -> bool:
        """Whether the indexes of a path are built."""
        return not any([index.number in self.incomplete_indexes(scan) for index in path.indexes])

    def matches(self, scan: int, path: AccessPath) -> float:
        """Return how many documents one lookup reads; infinity if the path cannot serve it."""
        if path not in self._matches:
            self._matches[path] = self._estimate_matches(scan, path) if self.is_ready(scan, path) else inf
        return self._matches[path]

    def fanout(self, scan: int, step: JoinStep, applied: Iterable[Predicate] | None = None) -> float:
        """Return how many documents pass a step's predicates, or those `applied`, for each row before it."""
        predicates = step.predicates if applied is None else applied
        return self._rows(scan, [one for one in predicates if one.is_local or one not in step.redundant])

    def _rows(self, scan: int, predicates: Sequence[Predicate]) -> float:
        rows = self._local_rows(scan, tuple([one for one in predicates if one.is_local][:_PREDICATES_MAX]))
        by_scans: dict[int, list[Predicate]] = {}
        for one in predicates:
            if not one.is_local:
                by_scans.setdefault(one.scans, []).append(one)
        for scans, some in by_scans.items():
            factors = list(map(self._selectivity, some))
            if len(factors) > 1:  # the fields of a compound key are not independent
                largest = max([self.documents(one) for one in range(scans.bit_length()) if scans >> one & 1])
                factors = [max(prod(factors), min(1 / largest, *factors))]
            rows *= factors[0]
        return rows

    def _estimate_matches(self, scan: int, path: AccessPath) -> float:
        if path.is_unique and not any([index.sparse for index in path.indexes]):
            return 1
        if not path.is_constant:
            return self._rows(scan, path.served)
        found = self.graph.evaluators[scan].constant(path.lookup, self._run, self._params)
        if not path.indexes:
            return len(found) if found.__class__ is list else 1
        is_ordered = isinstance(path.lookup, IndexRange) and path.lookup.limit is not None
        if found is None or (ranges := _ranges(found, is_ordered=is_ordered)) is None:
            return inf
        dive = RangeEstimate(0, is_lower_bound=True)
        if all([index >= 0 for index, _ in ranges]):
            dive = self._statistics.index_entries(self._collections[scan], ranges)
        if not dive.is_lower_bound:
            return max(dive.entries, 1)
        served = tuple([one for one in path.served if one.is_local])
        return max(dive.entries, (self._sampled_fraction(scan, served) if served else 1) * self.documents(scan))

    def _local_rows(self, scan: int, predicates: Predicates) -> float:
        if not predicates:
            return self.documents(scan)
        if predicates not in self._local:
            self._local[predicates] = max(self._estimate_local_rows(scan, predicates), 1)
        return self._local[predicates]

    def _estimate_local_rows(self, scan: int, predicates: Predicates) -> float:
        paths = [one for one in self.graph.step(scan, 0).paths if one.is_constant and {*one.served} <= {*predicates}]
        best = min(paths, key=lambda path: self.matches(scan, path), default=None)
        if best is None or ((matches := self.matches(scan, best)) > 1 and matches >= self.documents(scan)):
            return self._sampled_fraction(scan, predicates) * self.documents(scan)
        others = tuple([one for one in predicates if one not in best.served])
        if not others or matches <= 1:
            return matches
        if matches * len(self._sample(scan).pairs) >= _HITS_MIN * self.documents(scan):
            return min(matches, self._sampled_fraction(scan, predicates) * self.documents(scan))
        return matches * self._sampled_fraction(scan, others)

    def _sampled_fraction(self, scan: int, predicates: Predicates) -> float:
        pairs, conditions = self._sample(scan).pairs, [one.condition for one in predicates]
        hits = self.graph.evaluators[scan].sampled(conditions, _NULL, pairs, self._run, self._params) if pairs else None
        if hits is None:
            return prod([default_selectivity(one.operator) for one in predicates])
        fraction = max(len(hits), 0.5) / len(pairs)
        if len(hits) >= _HITS_MIN:
            return fraction
        sides = [side for one in predicates if one.operator == "==" for side in one.operands if side.scan is not None]
        return min([fraction, *[1 / self._distribution(side).distinct for side in sides]])

    def _sample(self, scan: int) -> Sample:
        if scan not in self._samples:
            self._samples[scan] = self._statistics.sample(self._collections[scan])
        return self._samples[scan]

    # Predicates between scans, and those on values that only the execution has

    def _selectivity(self, predicate: Predicate) -> float:
        if predicate not in self._selectivities:
            self._selectivities[predicate] = min(self._estimate_selectivity(predicate), 1)
        return self._selectivities[predicate]

    def _estimate_selectivity(self, predicate: Predicate) -> float:
        if all([side.scan is None for side in predicate.operands]):
            return default_selectivity(predicate.operator)
        (left, right), (lefts, rights) = predicate.operands, map(self._distribution, predicate.operands)
        for few, many in ((left, rights), (right, lefts)):
            if max(many.common.values(), default=0) > _SKEW_MIN * many.others and (values := self._peek(few)):
                return sum([many.common.get(fingerprint(one), many.others) for one in values]) / len(values)
        return lefts.per_document * rights.per_document / max(lefts.distinct, rights.distinct)

    def _peek(self, operand: Operand) -> list[Any]:
        """Return the join values of a scan that has few rows. Only they tell whether it meets a common value."""
        if not self._may_read or (scan := operand.scan) is None or operand.is_array:
            return []
        paths = self.graph.step(scan, 0).paths
        path = next((one for one in paths if one.is_constant and self.matches(scan, one) <= _PEEKED_MAX), None)
        if path is None or not all([one.is_local for one in path.served]) or not _is_plain(path):
            return []
        conditions = [one.condition for one in path.served]
        return self.graph.evaluators[scan].looked_up(conditions, operand.value, _PEEKED_MAX, self._run, self._params)

    def _distribution(self, operand: Operand) -> Distribution:
        if operand.scan is None:
            return Distribution(1, ARRAY_LENGTH if operand.is_array else 1)
        documents = self.documents(operand.scan)
        if operand.is_key:
            return Distribution(documents, 1)
        sample = self._sample(operand.scan)
        if (found := sample.distributions.get(operand.label)) is None:
            evaluator = self.graph.evaluators[operand.scan]
            values = sample.pairs and evaluator.sampled((), operand.value, sample.pairs, self._run, self._params)
            if not values:
                return Distribution(max(documents / ARRAY_LENGTH, 1), 1)
            found = distribution_of(values, documents, is_array=operand.is_array)
            if len(sample.distributions) >= _DISTRIBUTIONS_MAX:
                sample.distributions.clear()
            sample.distributions[operand.label] = found
        return found


def _is_plain(path: AccessPath) -> bool:
    """Whether its indexes exist, and serve its predicates without any others."""
    return all([index.number >= 0 and not index.where for index in path.indexes])


def _ranges(lookups: Sequence[Lookup], *, is_ordered: bool) -> IndexRanges | None:
    """Return the spans that the executor would read. Only an ordered scan reads an index without bounds."""
    if not is_ordered:
        by_index = spans_by_index(lookups)
        return None if by_index is None else list(by_index.items())
    found = [(lookup[0].number, spans) for lookup in lookups if (spans := spans_of(*lookup)) is not None]
    return found if len(found) == len(lookups) else None
