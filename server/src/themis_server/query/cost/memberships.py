"""Turns `IN` and `NOT IN` a large subquery into an index semi-join or anti-join.

    before  FILTER u._key IN (FOR t IN tasks FILTER t.open RETURN t.owner)
    after   FILTER LENGTH(FOR t IN tasks FILTER t.open FILTER t.owner == u._key LIMIT 1 RETURN true) > 0

The number of rows to test is often unknown, so the executor changes back to the whole subquery once its lookups have
cost a part of that (see `AdaptiveMembership`).
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import cached_property
from itertools import islice
from typing import Final

from msgspec.structs import replace

from themis_server.query.cost.cardinality import Estimator
from themis_server.query.cost.join_graph import JoinGraph
from themis_server.query.cost.join_search import best_candidate, is_selective
from themis_server.query.cost.reordering import keeps_order, position_of
from themis_server.query.cost.sampling import can_evaluate
from themis_server.query.execution.index_scan import PROBE_COST
from themis_server.query.optimizer.constraints import scan_conditions
from themis_server.query.optimizer.index_ranges import constrains_indexed_field
from themis_server.query.optimizer.key_lookup import select_key_lookup
from themis_server.query.optimizer.predicate_pushdown import copied
from themis_server.query.optimizer.predicates import binary, call, substituted, substituted_in
from themis_server.query.optimizer.scans import Steps, following_conditions
from themis_server.query.planner.analysis import is_infallible, is_pure, is_uncorrelated, used_variables
from themis_server.query.planner.conversions import converted, split_array_conversion
from themis_server.query.planner.effects import has_effect, may_fail, warnings_fail
from themis_server.query.planner.steps import (
    AdaptiveMembership,
    Block,
    Compute,
    Filter,
    GeoRange,
    Limit,
    Loop,
    Modify,
    OrderKey,
    Result,
    Scan,
    Sort,
    Step,
    Subplan,
    Variable,
)
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.tree import Binary, Literal, Node
from themis_server.query.walk import children, map_children, nodes

_DOCUMENTS_MIN: Final = 256
"""A smaller subquery costs no more than a few lookups."""
_TESTS_MAX: Final = 8
"""In one block. Each takes estimates, and multiplies the number of plans."""
_ANY_VALUE: Final = Variable(id=0, name="tested")
"""Stands for the tested value in estimates."""

Optimize = Callable[[Block], Block]
"""Applies the optimizer rules to a subquery."""


class Membership:
    """A test against a subquery of one filtered scan, in the step `at` a position."""

    def __init__(self, steps: Steps, at: int, test: Binary, array: Node, *, is_inline: bool) -> None:
        """`array` is the right operand, with the definition in place of a variable."""
        subquery, form = split_array_conversion(array)
        assert isinstance(subquery, Subplan)
        self.offset = test.at
        """Its place in the text, which identifies it whatever is chosen for other parts of the plan."""
        self._steps = steps
        self._at = at
        self._test = test
        self._subquery = subquery
        self._is_inline = is_inline
        self._operand = split_array_conversion(test.right)[0]
        scan, *self._filters, result = subquery.block.steps
        assert isinstance(scan, Scan)
        assert isinstance(result, Result)
        self.scan = Scan(variable=scan.variable, collection=scan.collection, partial_indexes=scan.partial_indexes)
        self._value = converted(result.value, form)
        self.link = binary(self._value, "==", _ANY_VALUE)
        self._first_loop = next((position for position, step in enumerate(steps[:at]) if isinstance(step, Loop)), at)
        self._narrowed = [
            position
            for position, step in enumerate(steps[:at])
            if isinstance(step, Scan) and test.operator == "IN" and isinstance(condition := steps[at], Filter)
            if constrains_indexed_field(step, condition.condition)
        ]

    @property
    def drives_scan(self) -> bool:
        """Whether the default plan may look up the outer documents by the values of the subquery."""
        return bool(self._narrowed)

    @property
    def is_possible(self) -> bool:
        """Whether a lookup can serve the test, and the alternative can be estimated."""
        if self.drives_scan:
            is_conjunct = any(one is self._test for one in scan_conditions(self._steps, self._first_loop))
            if self._narrowed != [self._first_loop] or not is_conjunct or self._outer is None:
                return False
        return any(_ANY_VALUE.id in used_variables(path.lookup) for path in self._probe.step(0, 0).paths)

    def budget(self, estimator_of: Callable[[JoinGraph], Estimator]) -> int | None:
        """Return how much the lookups may cost, in documents scanned; None if the default plan is about as cheap."""
        if (whole := _documents_read(estimator_of(self._whole))) < _DOCUMENTS_MIN:
            return None
        cost = PROBE_COST + _documents_read(estimator_of(self._probe))
        if self._outer is not None and (self.drives_scan or not any(isinstance(one, Limit) for one in self._steps)):
            outer = estimator_of(self._outer)
            cost *= outer.fanout(0, self._outer.step(0, 0))
            cost += _documents_read(outer) if self.drives_scan else 0
        if 2 * cost > whole and (self.drives_scan or is_uncorrelated(self._subquery.block)):
            return None
        return 1 << (int(whole).bit_length() - 1)  # rounded down, because every budget has its own plan

    @cached_property
    def _whole(self) -> JoinGraph:
        return self._graph(self.scan, *self._filters)

    @cached_property
    def _probe(self) -> JoinGraph:
        return self._graph(self.scan, *self._filters, Filter(condition=self.link))

    @cached_property
    def _outer(self) -> JoinGraph | None:
        """The first loop with its other filters, if it is a scan."""
        if not isinstance(scan := self._steps[self._first_loop], Scan) or scan.collection.id <= 0:
            return None
        others = [one for one in scan_conditions(self._steps, self._first_loop) if self._operand not in nodes(one)]
        return self._graph(scan, *[Filter(condition=one) for one in others if can_evaluate(one)])

    def _graph(self, *steps: Step) -> JoinGraph:
        return JoinGraph(steps, 0, len(steps), is_inline=self._is_inline)

    def apply(self, steps: Steps, budget: int, variables: VariableAllocator, optimize: Optimize) -> Steps:
        """Rewrite the block, in which no step has moved if the test `drives_scan`."""
        if self._gives_order():
            # Documents that are looked up by key come in the order of the keys.
            first_match = call("FIRST", self._lookup(position_of(self.scan), variables, optimize))
            end = self._first_loop + 1 + len(list(following_conditions(steps, self._first_loop)))
            steps = (*steps[:end], Sort(keys=(OrderKey(first_match),)), *steps[end:])
        matches = call("LENGTH", self._lookup(Literal(True), variables, optimize))
        test: Node = binary(matches, ">" if self._test.operator == "IN" else "==", Literal(0))
        if is_uncorrelated(self._subquery.block):
            *body, result = self._subquery.block.steps  # references are converted in it, and so only once
            rows = Subplan(Block(steps=(*body, replace(result, value=self._value))), once=True)
            whole = replace(self._test, right=rows)
            test = AdaptiveMembership(lookup=test, whole=whole, budget=budget)
        steps = _with_test_last(tuple([substituted_in(step, self._test, test) for step in steps]), test)
        others = tuple([step for step in steps if not (isinstance(step, Compute) and step.variable == self._operand)])
        return steps if self._operand in nodes(Block(steps=others)) else others  # another lookup may have a copy

    def _gives_order(self) -> bool:
        if not self.drives_scan or not keeps_order(self._steps, self._first_loop):
            return False
        scan = select_key_lookup(self._steps, False)[self._first_loop]
        return isinstance(scan, Scan) and scan.key is not None and self._operand in nodes(scan.key)

    def _lookup(self, result: Node, variables: VariableAllocator, optimize: Optimize) -> Subplan:
        """Return a subquery with a value for the first match."""
        tested, before = self._test.left, []
        if not is_infallible(tested):  # it must warn or fail once for each row
            before.append(Compute(variable=variables.variable("tested"), value=tested))
            tested = before[0].variable
        link = Filter(condition=binary(self._value, "==", tested))
        block = Block(steps=(*before, self.scan, *self._filters, link, Limit(offset=0, count=1), Result(value=result)))
        document = self.scan.variable
        return Subplan(
            optimize(substituted_in(map_children(block, copied), document, variables.variable(document.name)))
        )


def _with_test_last(steps: Steps, test: Node) -> Steps:
    """Move the filter with a test behind the cheap ones that it cannot guard."""
    found = list(steps)
    for at in range(0 if warnings_fail() else len(found) - 1):
        match found[at : at + 2]:
            case Filter(first), Filter(second) if first is test and is_infallible(second):
                found[at], found[at + 1] = found[at + 1], found[at]
    return tuple(found)


def _documents_read(estimator: Estimator) -> float:
    """Return how many documents a single scan reads by its best access path."""
    step = estimator.graph.step(0, 0)
    if step.paths and is_selective(estimator, 0, path := step.paths[best_candidate(estimator, 0, step)]):
        return estimator.matches(0, path)
    return estimator.documents(0)


def memberships(steps: Steps, *, is_inline: bool) -> list[Membership]:
    """Return the tests of a block that lookups can serve."""
    found = [Membership(steps, *one, is_inline=is_inline) for one in islice(_tests(steps), _TESTS_MAX)]
    return [one for one in found if one.is_possible]


def membership_links(steps: Steps) -> Iterator[tuple[Scan, Node]]:
    """Yield the scan of each tested subquery, with the condition that an index would have to serve."""
    for one in islice(_tests(steps), _TESTS_MAX):
        found = Membership(steps, *one, is_inline=False)
        yield found.scan, found.link


def _tests(steps: Steps) -> Iterator[tuple[int, Binary, Node]]:
    """Yield the tests against the subqueries of a block, also against one that a LET names for that test alone."""
    own: dict[Node, Node] = {}
    for at, step in enumerate(steps):
        if isinstance(step, Modify):
            return  # a subquery must not move past a write
        own |= {one: one for one in _subqueries(step)}
        for test in nodes(step) if own else ():
            if not isinstance(test, Binary) or test.operator not in ("IN", "NOT IN"):
                continue
            operand = split_array_conversion(test.right)[0]
            if operand not in own or not _is_plain(array := substituted(test.right, operand, own[operand])):
                continue
            others = Block(steps=tuple([one for one in steps if not isinstance(one, Scan)]))  # a scan only has copies
            uses = sum([one == operand for one in nodes(others)]) - isinstance(operand, Variable)
            is_copied = isinstance(step, Filter) and may_fail(step)  # a reordered join gets an early copy of it
            if uses == 1 and can_evaluate(test.left) and not is_copied and not has_effect(step):
                yield at, test, array
        if own and isinstance(step, Compute):
            rows = split_array_conversion(step.value)[0]
            if isinstance(rows, Subplan) and is_uncorrelated(rows.block):
                own[step.variable] = step.value


def _subqueries(node: Node) -> Iterator[Subplan]:
    for child in children(node):
        yield from [child] if isinstance(child, Subplan) else _subqueries(child)


def _is_plain(array: Node) -> bool:
    """Whether an array is a subquery with nothing but a filtered scan."""
    subquery, form = split_array_conversion(array)
    match subquery.block.steps if isinstance(subquery, Subplan) else ():
        case (Scan(key=None, union_key=None, fulltext=None) as scan, *filters, Result(value) as result):
            if scan.collection.id <= 0 or isinstance(scan.index_range, GeoRange) or (result.form and not form):
                return False
            are_filters = all(isinstance(one, Filter) and can_evaluate(one) for one in filters)
            return are_filters and can_evaluate(value) and is_pure(scan) and not may_fail(subquery)
    return False
