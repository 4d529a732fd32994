"""The structure of a join: its scans, the predicates between them, and the ways to read each after some others.

Scans are numbered in their written order, and a set of them is a bit mask. A single scan is a join of one.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache, reduce
from operator import or_
from typing import Final, NamedTuple

from themis_server.indexes.secondary.entries import Field, Index, parse_field
from themis_server.indexes.secondary.routes import IndexRoute
from themis_server.query.cost.sampling import Evaluator, can_evaluate
from themis_server.query.optimizer.constraints import KEY_FIELDS, PredicateAnalyzer
from themis_server.query.optimizer.index_ranges import route_of
from themis_server.query.optimizer.index_selection import ranked_candidates, undominated
from themis_server.query.optimizer.key_lookup import lookup_keys
from themis_server.query.optimizer.predicates import without_speculation
from themis_server.query.optimizer.scans import Steps, following_conditions
from themis_server.query.planner.analysis import conjuncts, is_pure, used_variables, without_positions
from themis_server.query.planner.effects import may_fail
from themis_server.query.planner.steps import Compute, Filter, IndexRange, Scan, Sort, Variable
from themis_server.query.tree import Attribute, Binary, Call, Node

SCANS_MAX: Final = 8
"""Further scans form a join of their own."""


class Operand(NamedTuple):
    """One side of an equality or of IN."""

    value: Node
    scan: int | None
    """The scan over whose documents alone it can be evaluated, if any."""
    is_array: bool
    is_key: bool
    label: int
    """Identifies it among the cached distributions of a sample."""


class Predicate:
    """A conjunct of a join's filters."""

    def __init__(self, condition: Node, scans: Sequence[Scan]) -> None:
        self.condition = condition
        self.scans = _mask(condition, scans)
        self.is_local = _only_scan(condition, scans) is not None
        """Whether it can be evaluated on a sample."""
        condition = without_speculation(condition)
        self.operator = condition.operator if isinstance(condition, Binary) else ""
        self.operands: tuple[Operand, ...] = ()
        if isinstance(condition, Binary) and self.operator in ("==", "IN"):
            self.operands = (
                _operand(condition.left, scans, is_array=False),
                _operand(condition.right, scans, is_array=self.operator == "IN"),
            )


Predicates = tuple[Predicate, ...]


class AccessPath:
    """A lookup by key or in an index."""

    def __init__(self, scan: Scan, lookup: Node, predicates: Predicates, *, is_dominated: bool = False) -> None:
        self.lookup = lookup
        """An `IndexRange`, or the expression of the keys."""
        self.is_dominated = is_dominated
        """Whether another path is at least as selective for all values."""
        self.is_constant = not used_variables(lookup) and can_evaluate(lookup)
        self.indexes: list[Index] = []
        self.route: IndexRoute | None = None
        fields = {*KEY_FIELDS, *[Field((name,)) for name in scan.collection.row_key]}
        if isinstance(lookup, IndexRange):
            ranges = (lookup, *lookup.union)
            self.indexes, self.route = list(dict.fromkeys([one.index for one in ranges])), route_of(scan, lookup)
            used = [one.index.fields[: len(one.equal) + bool(one.restrictions)] for one in ranges]
            fields = {parse_field(field) for some in used for field in some}
        implied = [part for one in scan.partial_indexes if [one.definition] == self.indexes for part in one.guaranteed]
        self.served = tuple(
            [one for one in predicates if one.condition in implied or _constrains(one.condition, scan, fields)]
        )
        """The predicates that narrow it."""
        is_one_key = not self.indexes and any(one.operator == "==" for one in self.served)
        self.is_unique = is_one_key or (self.route is not None and self.route.is_unique)


class JoinStep(NamedTuple):
    """What applies to a scan that follows some others."""

    predicates: Predicates
    redundant: frozenset[Predicate]
    """The equalities that follow from the others, and from those of earlier scans."""
    paths: list[AccessPath]
    """A key lookup, or else the `ranked_candidates`."""
    is_equi_join: bool


class JoinGraph:
    """The scans, filters, LETs and sorts in `steps[start:end]`, whose scans may run in any order."""

    def __init__(self, steps: Steps, start: int, end: int, *, is_inline: bool = False) -> None:
        self.steps, self.start, self.end = steps, start, end
        self.scans = [step for step in steps[start:end] if isinstance(step, Scan)]
        conditions = [one for step in steps[start:end] if isinstance(step, Filter) for one in conjuncts(step.condition)]
        self.following = (*[step for step in steps[start:end] if isinstance(step, Compute | Sort)], *steps[end:])
        """The steps after all scans, once they are reordered. A sort is stable, so it gives the same rows there."""
        self.predicates = tuple([Predicate(condition, self.scans) for condition in conditions])
        self.neighbors = [
            reduce(or_, [one.scans ^ 1 << scan for one in self.predicates if one.scans >> scan & 1], 0)
            for scan in range(len(self.scans))
        ]
        """For each scan, those with which it shares a predicate."""
        self.evaluators = [Evaluator(scan, is_inline=is_inline) for scan in self.scans]
        self.step = cache(self._step)
        self._paths = cache(self._access_paths)

    def written_steps(self) -> list[JoinStep]:
        """Return what applies to each scan in the written order."""
        return [self.step(scan, (1 << scan) - 1) for scan in range(len(self.scans))]

    def _step(self, scan: int, before: int) -> JoinStep:
        own = 1 << scan
        found = tuple([one for one in self.predicates if one.scans & own and not one.scans & ~(before | own)])
        earlier = [one for one in self.predicates if not one.scans & ~before]
        redundant = frozenset(self._redundant([*earlier, *sorted(found, key=lambda one: not one.is_local)]))
        equalities = [one for one in found if one.operator == "==" and not one.is_local]
        is_equi_join = any(operand.scan == scan for one in equalities for operand in one.operands)
        return JoinStep(found, redundant, self._paths(scan, found), is_equi_join)

    def _redundant(self, predicates: Sequence[Predicate]) -> Iterator[Predicate]:
        classes: dict[Node, set[Node]] = {}
        for predicate in predicates:
            if predicate.operator == "==":
                one, other = [classes.setdefault(side.value, {side.value}) for side in predicate.operands]
                if one is other:
                    yield predicate
                one |= other
                classes.update(dict.fromkeys(other, one))

    def _access_paths(self, number: int, predicates: Predicates) -> list[AccessPath]:
        scan, conditions = self.scans[number], [one.condition for one in predicates]
        if (key := lookup_keys(scan, conditions)) is not None:
            return [AccessPath(scan, key, predicates)]
        candidates = ranked_candidates(scan, conditions)
        useful = list(undominated(candidates))
        return [AccessPath(scan, one, predicates, is_dominated=one not in useful) for one in candidates]


def join_extents(steps: Steps) -> Iterator[tuple[int, int]]:
    """Yield the start and end of each join in a block. It ends with the filters of its last scan."""
    end = 0
    for start, step in enumerate(steps):
        if start >= end and isinstance(step, Scan):
            yield start, (end := _end_of_join(steps, start))


def _end_of_join(steps: Steps, start: int) -> int:
    """A join includes a LET only if none of its filters needs it, so that it can follow all scans."""
    end, computed = start + 1 + len(list(following_conditions(steps, start))), set[int]()
    for at in range(end, len(steps)):
        if not isinstance(step := steps[at], Scan | Filter | Compute | Sort):
            break
        if isinstance(step, Compute):
            computed.add(step.variable.id)
        elif isinstance(step, Scan):
            joined = steps[start : at + 1 + len(list(following_conditions(steps, at)))]
            needs_let = any(computed & used_variables(one) for one in joined if isinstance(one, Filter))
            if needs_let or not all(map(is_pure, joined)) or sum([isinstance(one, Scan) for one in joined]) > SCANS_MAX:
                break
            if any(isinstance(one, Sort) for one in joined) and may_fail(*joined):
                break  # the sort may keep the rows beyond a LIMIT from the later steps
            end = start + len(joined)
    return end


def _constrains(condition: Node, scan: Scan, fields: set[Field]) -> bool:
    implied = PredicateAnalyzer(scan.variable, fields, has_subqueries=True).implied_by([condition])
    return all(implied) and any(term.field for terms in implied for term in terms)


def _mask(node: Node, scans: Sequence[Scan]) -> int:
    used = used_variables(node)
    return sum([1 << number for number, scan in enumerate(scans) if scan.variable.id in used])


def _only_scan(node: Node, scans: Sequence[Scan]) -> int | None:
    mask = _mask(node, scans)
    return mask.bit_length() - 1 if mask and len(used_variables(node)) == 1 and can_evaluate(node) else None


def _operand(node: Node, scans: Sequence[Scan], *, is_array: bool) -> Operand:
    inner = node.arguments[0] if isinstance(node, Call) and node.name in ("REFERENCE", "CANONICAL") else node
    is_key = isinstance(inner, Attribute) and inner.name in ("_key", "_id") and isinstance(inner.of, Variable)
    value = without_positions(node)
    return Operand(value, _only_scan(node, scans), is_array, is_key, hash((value, is_array)))
