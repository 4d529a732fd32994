"""Adds an `OrderingCheck` before each write that depends on an ordering comparison. This is a taint analysis.

    FOR p IN products LET high = p.price > 100 FILTER p.old && high REMOVE p IN products

The check before the REMOVE has the input `{price: p.price}`, repeats the LET, and compares the outcome `!high`.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import dropwhile
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server.query.optimizer.predicates import NULL, binary, bound_to, is_ordering
from themis_server.query.ordering_checks.evaluation import INPUTS, OrderingComparison
from themis_server.query.planner.analysis import conjuncts, defined_variables, free_variables, is_pure, used_variables
from themis_server.query.planner.effects import has_effect
from themis_server.query.planner.projection import projections_of, variable_uses
from themis_server.query.planner.steps import (
    AggregateCall,
    Block,
    Collect,
    Compute,
    ExampleField,
    Filter,
    GraphSearch,
    Group,
    IntoField,
    Loop,
    Modify,
    OrderingCheck,
    Result,
    Sort,
    Step,
    Subplan,
    Unnest,
    Variable,
    Window,
)
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.planner.write_analysis import may_read, modifications
from themis_server.query.tree import (
    Array,
    Attribute,
    Binary,
    Current,
    Expansion,
    Index,
    Literal,
    Match,
    Member,
    Node,
    Object,
    Spread,
    Ternary,
    Unary,
)
from themis_server.query.walk import NodeT, map_children, nodes

_CONTAINERS: Final = (Object, Member, Spread, ExampleField, Group, AggregateCall, IntoField)
"""Only their parts are checked, because other analyses need their structure."""
_FOREVER: Final = binary(Literal(0), "..", Literal(1 << 53))


class _Dependencies(NamedTuple):
    """How a row has reached a step."""

    lets: tuple[Compute, ...] = ()
    """The definitions that a check repeats. All other variables are its inputs."""
    tainted: frozenset[int] = frozenset()
    """Those of them whose values depend on an ordering comparison."""
    outcomes: tuple[Node, ...] = ()
    """The expressions whose values must not depend on how numeric strings are ordered."""

    def taints(self, node: Node) -> bool:
        """Whether an expression depends on an ordering comparison. A subquery that writes has its own checks."""
        is_tainted = any(map(is_ordering, nodes(node))) or not self.tainted.isdisjoint(used_variables(node))
        return is_tainted and not any(modifications(node))

    def with_outcomes(self, *values: Node | None) -> _Dependencies:
        return self._replace(outcomes=(*self.outcomes, *filter(self.taints, filter(None, values))))

    def with_let(self, let: Compute) -> _Dependencies:
        if self.taints(let.value):
            found = self._replace(lets=(*self.lets, let), tainted=self.tainted | {let.variable.id})
            return found.with_outcomes(let.variable) if has_effect(let) else found
        # As an input, a subquery could be neither limited nor flattened.
        return self._replace(lets=(*self.lets, let)) if isinstance(let.value, Subplan) and is_pure(let) else self

    def after_write(self, collection: str) -> _Dependencies:
        """Forget what cannot be repeated, because it has read a collection that is now changed."""

        def is_repeatable(node: Node) -> bool:
            return not any(may_read(one, collection) for one in nodes(node))

        lets = tuple(filter(is_repeatable, self.lets))
        lost = {let.variable.id for let in self.lets} - {let.variable.id for let in lets}
        outcomes = [one for one in self.outcomes if is_repeatable(one) and lost.isdisjoint(used_variables(one))]
        return _Dependencies(lets, self.tainted - lost, tuple(outcomes))


def with_ordering_checks(plan: Block, *, is_inline: bool) -> Block:
    """Return an unoptimized plan with the checks that its writes and its result need."""
    if not any(map(is_ordering, nodes(plan))):
        return plan
    return _CheckInserter(plan, is_inline=is_inline).block(plan, _Dependencies(), repeats=False)


class _CheckInserter:
    def __init__(self, plan: Block, *, is_inline: bool) -> None:
        self._plan = plan
        self._is_inline = is_inline
        self._variables = VariableAllocator(plan)
        self._current = self._variables.variable("current")
        """Stands for the CURRENT of an array operator around a write."""
        self._invariant: set[int] = set()
        """The variables that are defined outside all loops. A check evaluates them once."""

    def block(self, block: Block, known: _Dependencies, *, repeats: bool) -> Block:
        """`repeats`: whether the block may run several times."""
        steps: list[Step] = []
        before_loops, has_looped = known, False
        end = max([count for count, step in enumerate(block.steps, 1) if _has_checked_write(step)], default=0)
        if end and block is self._plan and isinstance(block.steps[-1], Result):
            end = len(block.steps)
        for at, step in enumerate(block.steps[:end]):
            in_loop = repeats or has_looped
            rewritten = self._in_subqueries(step, known, repeats=in_loop)
            assert isinstance(rewritten, Step)
            if isinstance(rewritten, Modify) and not rewritten.options.compares_by_type:
                steps += self._check_steps(known)
                known = known._replace(outcomes=())
                rewritten = self._checked_write(rewritten, known)
            elif isinstance(step, Result) and block is self._plan and not any(modifications(step)):
                steps += self._check_steps(known)
                rewritten = self._checked_operands(rewritten, known)
            elif isinstance(step, Collect):
                source = tuple(dropwhile(_is_row_wise, block.steps[: at + 1]))
                if step.into is not None or any(modifications(Block(source))):
                    steps += self._check_steps(known)
                    rewritten, known = self._checked_operands(rewritten, known), before_loops
                else:
                    row = Array((*[one.variable for one in step.groups], *[one.variable for one in step.aggregates]))
                    known = self._among(row, Subplan(Block((*source, Result(row)))), before_loops, repeats=repeats)
            else:
                known = self._after(step, known, repeats=in_loop)
            steps.append(rewritten)
            for name in [write.collection.name for write in modifications(step)]:
                known, before_loops = known.after_write(name), before_loops.after_write(name)
            has_looped = has_looped or isinstance(step, Loop)
            if not (repeats or has_looped):
                self._invariant |= defined_variables(step)
            if all(map(_is_row_wise, block.steps[: at + 1])):
                before_loops = known
        return replace(block, steps=(*steps, *block.steps[end:]))

    def _after(self, step: Step, known: _Dependencies, *, repeats: bool) -> _Dependencies:
        match step:
            case Compute():
                return known.with_let(step)
            case Filter(condition):
                return known.with_outcomes(*[Unary("!", one) for one in conjuncts(condition)])
            case Unnest(variable, source):
                return self._among(variable, source, known, repeats=repeats)
            case GraphSearch(variables=(first, *_)):
                return self._among(first, Subplan(Block((step, Result(first)))), known, repeats=repeats)
            case Sort(keys):
                return known.with_outcomes(*[key.value for key in keys])
            case Window():
                return known.with_outcomes(*[one.value for one in step.aggregates])
        return known

    def _among(self, row: Node, source: Node, known: _Dependencies, *, repeats: bool) -> _Dependencies:
        """Require that the source of a loop has the current row. A random one may not, and is compared as a whole."""
        if not known.taints(source):
            return known
        rows = self._variables.variable("rows")
        if not repeats:
            self._invariant.add(rows.id)
        return known.with_let(Compute(rows, source)).with_outcomes(binary(binary(row, "IN", rows), "||", rows))

    def _in_subqueries(self, node: Node, known: _Dependencies, *, repeats: bool) -> Node:
        """Add the checks of the writes in an expression, which also depend on the conditions around them."""
        if not _has_checked_write(node):
            return node
        match node:
            case Block():
                return self.block(node, known, repeats=repeats)
            case Ternary(condition) | Binary("&&" | "||", condition):
                known = known.with_outcomes(Unary("!", condition))
            case Expansion(of, where=where, returns=Node() as returns) if _has_checked_write(returns):
                inner = self._among(Current(), of, known, repeats=repeats).with_outcomes(where and Unary("!", where))
                outer = self._in_subqueries(replace(node, returns=None), known, repeats=repeats)
                return replace(outer, returns=self._in_subqueries(returns, inner, repeats=True))
        repeats = repeats or isinstance(node, Expansion | Match)
        return map_children(node, lambda child: self._in_subqueries(child, known, repeats=repeats))

    def _checked_write(self, write: Modify, known: _Dependencies) -> Modify:
        """Check the operands of a write, and the document that an UPSERT FILTER finds."""
        checked = self._checked_operands(replace(write, matching=None), known)
        if write.matching is None or write.examples:
            return replace(checked, matching=write.matching)
        scan, condition, *rest, result = write.matching.steps
        checks = self._check_steps(self._after(condition, known, repeats=True))
        return replace(checked, matching=Block((scan, condition, *rest, *checks, result)))

    def _checked_operands(self, parent: NodeT, known: _Dependencies) -> NodeT:
        def checked(node: Node) -> Node:
            if isinstance(node, _CONTAINERS):
                return map_children(node, checked)
            return self._check(node, known._replace(outcomes=(node,))) if known.taints(node) else node

        return map_children(parent, checked)

    def _check_steps(self, known: _Dependencies) -> list[Step]:
        return [Compute(self._variables.variable("checked"), self._check(NULL, known))] if known.outcomes else []

    def _check(self, value: Node, known: _Dependencies) -> OrderingCheck:
        steps: list[Step] = [Result(bound_to(Array(known.outcomes), Current, self._current))]
        needed = used_variables(steps[0])
        for let in reversed(known.lets):
            if let.variable.id in needed:
                steps.insert(0, replace(let, value=bound_to(let.value, Current, self._current)))
                needed |= used_variables(let)
        inputs = dict(_inputs(steps))
        steps[:0] = [Compute(variable, Index(INPUTS, Literal(at))) for at, variable in enumerate(inputs)]
        once = [step for step in steps if self._invariant & defined_variables(step)]
        per_row = [step for step in steps if not self._invariant & defined_variables(step)]
        block = Block((*once, Unnest(self._variables.variable("row"), _FOREVER), *per_row))
        values = [Current() if variable == self._current else used for variable, used in inputs.items()]
        return OrderingCheck(value, tuple(values), OrderingComparison.of(block, is_inline=self._is_inline))


def _inputs(steps: Sequence[Step]) -> Iterator[tuple[Variable, Node]]:
    """Yield the variables that some steps need, each with as much of its value as they use."""
    block = Block(tuple(steps))
    # A COLLECT or traversal that is repeated in a subquery defines a variable that is also an input.
    free = frozenset[int]().union(*[free_variables(Block((step,))) for step in steps])
    free = free.difference(*map(defined_variables, steps))
    variables = {one.id: one for one in nodes(block) if isinstance(one, Variable)}
    projections = projections_of(variable_uses(block))
    for number in sorted(free):
        variable, used = variables[number], projections[number]
        members = [Member(Literal(name), Attribute(variable, name)) for name in sorted(used.attributes)]
        yield variable, variable if used.whole else Object(tuple(members))


def _is_row_wise(step: Step) -> bool:
    return isinstance(step, Compute | Filter)


def _has_checked_write(node: Node) -> bool:
    return any(not write.options.compares_by_type for write in modifications(node))
