"""Copies the filters on a loop over a union into the subqueries that it unites.

before  FOR x IN UNION((FOR a IN cats RETURN {n: a.age}), ...) FILTER x.n == 7
after   FOR x IN UNION((FOR a IN cats LET x = {n: a.age} FILTER x.n == 7 RETURN x), ...) FILTER x.n == 7
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from msgspec.structs import replace

from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.optimizer.constraints import scan_conditions
from themis_server.query.optimizer.predicate_pushdown import can_copy, warns_by_row
from themis_server.query.optimizer.predicates import substituted, substituted_in
from themis_server.query.optimizer.scans import Steps
from themis_server.query.planner.analysis import defined_variables, free_variables, only_reads, used_variables
from themis_server.query.planner.conversions import FormLiteral
from themis_server.query.planner.effects import warnings_fail
from themis_server.query.planner.steps import Block, Compute, Filter, Loop, Result, Scan, Subplan, Unnest, Variable
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.tree import MIRRORED, Array, Attribute, Binary, Call, Literal, Node, Spread, Unary
from themis_server.query.values.canonical import Form, inner_form
from themis_server.query.walk import children, map_children


class _Branch(NamedTuple):
    """A subquery in the step `at` a position, whose rows matter only if they satisfy some conditions."""

    at: int
    subquery: Subplan
    conditions: Sequence[Node]


def push_into_unions(plan: Block, parts: list[Node]) -> Block:
    """Rewrite the loops over unions, also where LETs name them or their operands for that use alone."""
    if not any(isinstance(one, Unnest) for one in parts) or not any(isinstance(one, Subplan) for one in parts):
        return plan
    occurrences = Counter([one.id for one in parts if isinstance(one, Variable)])
    variables = VariableAllocator(plan)

    def rewritten(block: Block) -> Block:
        steps = block.steps
        for at in range(len(steps)):
            if isinstance(loop := steps[at], Unnest):
                steps = _Union(steps, at, loop, occurrences, is_nested=block is not plan).filtered(variables)
        return map_children(block if steps is block.steps else replace(block, steps=steps), visit)

    def visit(node: Node) -> Node:
        return rewritten(node) if isinstance(node, Block) else map_children(node, visit)

    return rewritten(plan)


class _Union:
    """The source of the loop at a position."""

    def __init__(self, steps: Steps, at: int, loop: Unnest, occurrences: Counter[int], *, is_nested: bool) -> None:
        self._steps = steps
        self._at = at
        self._source = loop.source
        self._row = loop.variable
        self._is_nested = is_nested
        self._definitions = {
            step.variable: (position, step.value)
            for position, step in enumerate(steps[:at])
            if isinstance(step, Compute) and occurrences[step.variable.id] == 2
        }

    def filtered(self, variables: VariableAllocator) -> Steps:
        """Return the steps of the block, with the filters in each subquery."""
        steps, branches = self._steps, list(self._branches(self._source, self._at, list(self._conditions())))
        for branch in branches:
            *body, result = branch.subquery.block.steps
            if not isinstance(result, Result) or not only_reads(branch.subquery):
                continue
            conditions = self._before_distinct(branch.conditions, result.form) if result.distinct else branch.conditions
            if conditions := [one for one in conditions if self._may_enter(branch, one)]:
                row = variables.variable(self._row.name)
                filters = [Filter(condition=substituted(one, self._row, row)) for one in conditions]
                inner = (*body, Compute(variable=row, value=result.value), *filters, replace(result, value=row))
                changed = replace(branch.subquery, block=replace(branch.subquery.block, steps=inner))
                steps = tuple([substituted_in(step, branch.subquery, changed) for step in steps])
        return steps

    def _conditions(self) -> Iterator[Node]:
        for one in scan_conditions(self._steps, self._at):
            if self._row.id in used_variables(one) and can_copy(one) and not warns_by_row(one, self._row):
                yield one
            elif warnings_fail():
                return  # it may guard a later comparison against mistyped values

    def _branches(
        self, node: Node, at: int, conditions: Sequence[Node], *, is_operand: bool = False
    ) -> Iterator[_Branch]:
        operands: Sequence[Node] = ()
        match node:
            case Subplan() if is_operand:  # a loop over a single subquery is flattened instead
                yield _Branch(at, node, conditions)
            case Variable() if node in self._definitions:
                position, value = self._definitions[node]
                yield from self._branches(value, position, conditions, is_operand=is_operand)
            case Call("UNION", arrays) | Call("APPEND", (_, _) as arrays) | Call("FLATTEN", (Array(arrays),)):
                operands = arrays
            case Array(items):
                operands = [one.value for one in items if isinstance(one, Spread)]
            case Call(name, arrays) if _is_distinct_union(name):
                operands, conditions = arrays, self._before_distinct(conditions, ())
            case Call("CALL_CANONICAL", (Literal(str() as name), FormLiteral(form=form), *rest)):
                if _is_distinct_union(name):
                    operands, conditions = rest, self._before_distinct(conditions, form)
        for one in operands:
            yield from self._branches(one, at, conditions, is_operand=True)

    def _before_distinct(self, conditions: Sequence[Node], form: Form) -> list[Node]:
        return [one for one in conditions if self._is_same_for_duplicates(one, form)]

    def _is_same_for_duplicates(self, node: Node, form: Form) -> bool:
        """Functions can tell equal values apart, and any operator the spellings of a reference."""
        match node:
            case Attribute(of, name) if of == self._row:
                return not inner_form(form, name)
            case Variable() if node == self._row:
                return not form
            case Binary(operator) if operator not in (*MIRRORED, "IN", "NOT IN", "&&", "||"):
                pass
            case Binary() | Attribute() | Unary("!"):
                return all(self._is_same_for_duplicates(child, form) for child in children(node))
        return self._row.id not in used_variables(node)

    def _may_enter(self, branch: _Branch, condition: Node) -> bool:
        """Whether a subquery can see the variables of a condition, and is then not run in full for more rows."""
        block, others = branch.subquery.block, used_variables(condition) - {self._row.id}
        if any(others & defined_variables(step) for step in self._steps[branch.at :]):
            return False
        repeats = self._is_nested or any(isinstance(step, Loop) for step in self._steps[: branch.at])
        if repeats and free_variables(block) & used_variables(block.steps[-1]):
            return False  # simplifying its rows could change which attributes a fragment sends (see `fragmentation`)
        if not others or not repeats or free_variables(block):
            return True
        match condition, block.steps:
            case Binary("==", left, right), (Scan(document), *filters, Result(value)):
                is_plain = value == document and all(isinstance(one, Filter) for one in filters)
                return is_plain and {used_variables(left), used_variables(right)} == {frozenset({self._row.id}), others}
        return False


def _is_distinct_union(name: str) -> bool:
    return FUNCTIONS[name].name in ("UNION_DISTINCT", "UNIQUE")
