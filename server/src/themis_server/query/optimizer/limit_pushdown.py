"""Tells subqueries how little of them is used, and separates what an index can answer on its own.

It rewrites a whole plan before the other rules, which then choose the indexes.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from operator import eq
from typing import Final

from msgspec.structs import replace

from themis_server.query.optimizer.aggregate_splitting import counting, split_aggregates, split_full_count
from themis_server.query.optimizer.facet_pushdown import with_counted_subqueries
from themis_server.query.optimizer.index_fields import field_of
from themis_server.query.optimizer.predicates import NULL, binary, call
from themis_server.query.optimizer.scans import Steps
from themis_server.query.optimizer.simplification import members_of
from themis_server.query.optimizer.subquery_uses import LimitEvaluator, SubqueryUse, UseFinder
from themis_server.query.planner.analysis import is_infallible, only_reads
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.steps import (
    AggregateCall,
    Block,
    Collect,
    Compute,
    Filter,
    GraphSearch,
    Group,
    Limit,
    Loop,
    Result,
    Scan,
    Sort,
    Step,
    Subplan,
    Unnest,
    Variable,
    Window,
)
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.tree import Array, Attribute, Call, Literal, Member, Node, Object
from themis_server.query.walk import children, map_children

PUSH_DOWN_LIMITS: Final = "push-down-limits"
_SUBQUERIES_MAX: Final = 100
"""In one block. Each takes a pass over the steps after it."""
_ANY_ROW: Final = Result(value=Literal(value=True))


def push_down_limits(plan: Block, parameters: Parameters, *, is_fragment: bool = False) -> Block:
    """Limit pushdown: give a subquery the LIMIT or aggregate that its uses imply, such as FIRST or `LENGTH() > 0`.

    A page and its total, or MIN and MAX together, become separate subqueries if each can then use an index. A LIMIT
    after a WINDOW also limits its input.

    >>> explain("RETURN FIRST(FOR i IN items SORT i.price RETURN i)")
      FOR i IN items          about 1 row; ordered index scan using price
        SORT i.price          about 1 row; top-k sort, k = 1
        LIMIT 1               about 1 row
        RETURN i              about 1 row
    RETURN FIRST(rows_above)  about 1 row

    Does not apply to subqueries that write or are random, or to positions that depend on the data.
    """
    variables = VariableAllocator(plan)
    # A coordinator that asks for a fragment has not split off the count.
    steps = plan.steps if is_fragment else split_full_count(plan.steps, variables)
    return _Rewriter(plan, parameters, variables).block(replace(plan, steps=steps))


class _Rewriter:
    def __init__(self, plan: Block, parameters: Parameters, variables: VariableAllocator) -> None:
        self._parameters = parameters
        self._naturals = LimitEvaluator(plan, parameters)
        self._variables = variables

    def block(self, block: Block) -> Block:
        """Rewrite from the outside in, so that a limit passes through several levels."""
        steps = _with_limited_windows(block.steps)
        found = [(at, subquery) for at, step in enumerate(steps) for subquery in _subqueries(step)]
        for at, subquery in reversed(found[:_SUBQUERIES_MAX]):
            steps = (*steps[:at], *self._narrow(subquery, steps[at:]))
        steps = tuple([map_children(step, self._nested) for step in steps])
        return replace(block, steps=split_aggregates(steps, self._variables))

    def _nested(self, node: Node) -> Node:
        match node:
            case AggregateCall(_, "COUNT" | "LENGTH", Node() as value) if is_infallible(value):
                return replace(node, value=None)  # it counts rows, whatever its argument
            case Call("FACETS"):
                node = with_counted_subqueries(node, self._parameters)
        return self.block(node) if isinstance(node, Block) else map_children(node, self._nested)

    def _narrow(self, subquery: Subplan, steps: Steps) -> Steps:
        """Rewrite a subquery of the first step, given all steps that may use it."""
        first, inner = steps[0], subquery.block.steps
        result = inner[-1]
        assert isinstance(result, Result)
        if result.form:  # distinct stored values may be one row
            return steps
        name = first.variable if isinstance(first, Compute) and first.value is subquery else None
        finder = UseFinder(lambda node: node is subquery or node == name, self._naturals)
        uses = list(finder.uses(Block(steps=steps if name is None else steps[1:])))
        kinds = {use.kind for use in uses}
        if "length" in kinds and kinds <= {"length", "at least"}:
            if result.distinct:
                return steps
            count = self._variables.variable("count")
            collect = Collect(groups=(), aggregates=(AggregateCall(variable=count, aggregate="COUNT", value=None),))
            steps = _replaced(steps, finder.is_length, call("FIRST", name or subquery))
            return _with_steps(steps, subquery, (*_unordered(inner[:-1]), collect, Result(value=count)))
        if name is not None and "length" in kinds and not result.distinct:
            return self._page_and_total(subquery, name, steps, finder) or steps
        return _with_steps(steps, subquery, self._for_uses(inner[:-1], result, uses)) if uses else steps

    def _page_and_total(self, subquery: Subplan, name: Variable, steps: Steps, finder: UseFinder) -> Steps | None:
        """Count the rows of a named subquery separately, if its other uses then need only the first."""
        body, result = subquery.block.steps[:-1], subquery.block.steps[-1]
        if not isinstance(result, Result) or (total := counting(body, self._variables)) is None:
            return None
        let = Compute(variable=self._variables.variable("count"), value=total)
        later = _replaced(steps[1:], finder.is_length, let.variable)
        uses = list(finder.uses(Block(steps=later)))
        if {use.kind for use in uses} == {"first"}:
            return _with_steps((steps[0], let, *later), subquery, self._for_uses(body, result, uses))
        is_plain = all(map(only_reads, later)) and not any(isinstance(step, Sort) for step in body)
        if len(uses) == 1 and is_plain and isinstance(result.value, Variable):
            inlined = _inlined(later, name, body, result.value)
            return None if inlined == later else (let, *inlined)
        return None

    def _for_uses(self, body: Steps, result: Result, uses: Sequence[SubqueryUse]) -> Steps:
        """Return the steps of a subquery whose rows give the same values in all of its uses."""
        kinds, rows = {use.kind for use in uses}, max([use.rows for use in uses])
        if kinds <= {"MIN", "MAX"}:
            return self._extremes(body, result.value, sorted(kinds))
        if kinds == {"last"} and isinstance(sort := body[-1], Sort) and not result.distinct:
            return (*body[:-1], replace(sort, needs_last=True), result)
        if kinds == {"groups"} and len(uses) == 1 and isinstance(sort := body[-1], Sort) and not result.distinct:
            group = (members_of(result.value) or {}).get(uses[0].attribute)
            if group is not None and is_infallible(group):
                return (*body[:-1], replace(sort, group=group, groups=rows), result)
        if kinds == {"distinct"}:
            return (*body, replace(result, distinct=True))
        if "any value" in kinds and not _is_never_null(result.value, body):
            if len(kinds) > 1:
                return (*body, result)
            body = (*_unsorted(body), Filter(condition=binary(result.value, "!=", NULL)))
        if not kinds <= {"first", "at least", "any value"}:
            return (*body, result)
        if result.distinct and rows > 1:
            return self._first_distinct(body, result, rows)
        if "first" in kinds:
            return (*_limited(body, rows), result)
        return (*_limited(_unordered(body), rows), _ANY_ROW)

    def _extremes(self, body: Steps, value: Node, names: Sequence[str]) -> Steps:
        calls = [
            AggregateCall(variable=self._variables.variable(one.lower()), aggregate=one, value=value) for one in names
        ]
        collect, each = Collect(groups=(), aggregates=tuple(calls)), self._variables.variable("extreme")
        if len(calls) == 1:
            return (*body, collect, Result(value=calls[0].variable))
        both = Unnest(variable=each, source=Array(items=tuple([one.variable for one in calls])))
        return (*body, collect, both, Result(value=each))

    def _first_distinct(self, body: Steps, result: Result, rows: int) -> Steps:
        """The distinct values of a sort key are the groups of a COLLECT, which a LIMIT can follow."""
        match body:
            case (Scan(document), *_, Sort((key,))) if (field := field_of(key.value, document)) is not None:
                if field == field_of(result.value, document):
                    value = self._variables.variable("value")
                    collect = Collect(groups=(Group(variable=value, value=result.value),))
                    sort = Sort(keys=(replace(key, value=value),))
                    return (*body[:-1], collect, sort, Limit(offset=0, count=rows), Result(value=value))
        return (*body, result)


def _with_limited_windows(steps: Steps) -> Steps:
    """The first rows of a WINDOW over row counts need only as many of its input, and those that their frames reach."""
    for at in reversed(range(1, len(steps))):
        window = steps[at]
        if not isinstance(window, Window) or window.of is not None or not isinstance(window.following, int):
            continue
        end = next(later for later in range(at + 1, len(steps)) if not isinstance(steps[later], Compute))
        match steps[end]:
            case Limit(offset, int(count), False) if all(map(only_reads, steps[:end])):
                # With a limit, a sort by a function may become an approximate search.
                keys = [key.value for step in steps[:at] if isinstance(step, Sort) for key in step.keys]
                if all(map(is_infallible, keys)):
                    steps = (*steps[:at], Limit(offset=0, count=offset + count + window.following), *steps[at:])
    return steps


def _subqueries(node: Node) -> Iterator[Subplan]:
    """Yield the outermost subqueries of a node that read collections, and have no other effect."""
    if not isinstance(node, Subplan | Block):
        for child in children(node):
            yield from _subqueries(child)
    elif isinstance(node, Subplan) and only_reads(node) and any(map(_is_data_source, node.block.steps)):
        yield node


def _is_data_source(step: Node) -> bool:
    return isinstance(step, Scan | GraphSearch) or (isinstance(step, Unnest) and any(_subqueries(step)))


def _replaced(steps: Steps, matches: Callable[[Node], bool], new: Node) -> Steps:
    def visit(node: Node) -> Node:
        return new if matches(node) else map_children(node, visit)

    return tuple([map_children(step, visit) for step in steps])


def _with_steps(steps: Steps, subquery: Subplan, inner: Steps) -> Steps:
    changed = replace(subquery, block=replace(subquery.block, steps=inner))
    return _replaced(steps, lambda node: node is subquery, changed)


def _inlined(steps: Steps, name: Variable, body: Steps, document: Variable) -> Steps:
    """Put the steps of a named subquery in place of the loop over it, if that runs once and a LIMIT follows."""

    def visit(node: Node) -> Node:
        if isinstance(node, Block):
            return replace(node, steps=_inlined(node.steps, name, body, document))
        return map_children(node, visit) if isinstance(node, Subplan | Object | Member | Array | Call) else node

    found: list[Step] = []
    for at, step in enumerate(steps):
        if isinstance(step, Unnest) and step.source == name and any(isinstance(one, Limit) for one in steps[at:]):
            return (*found, *body, *_replaced(steps[at + 1 :], partial(eq, step.variable), document))
        if isinstance(step, Loop):
            return (*found, *steps[at:])
        found.append(map_children(step, visit))
    return tuple(found)


def _limited(body: Steps, rows: int) -> Steps:
    if isinstance(last := body[-1], Limit):
        return (*body[:-1], replace(last, count=rows if last.count is None else min(rows, last.count)))
    return body if isinstance(last, Collect) and not last.groups else (*body, Limit(offset=0, count=rows))


def _unsorted(body: Steps) -> Steps:
    return _unsorted(body[:-1]) if isinstance(body[-1], Sort) else body


def _unordered(body: Steps) -> Steps:
    """Drop the last steps, as far as they do not change the number of rows."""
    if isinstance(body[-1], Limit):
        return (*_unordered(body[:-1]), body[-1])
    return _unordered(body[:-1]) if isinstance(body[-1], Sort | Compute) else body


def _is_never_null(value: Node, body: Steps) -> bool:
    if isinstance(value, Literal):
        return isinstance(value.value, int | str)
    document = value.of if isinstance(value, Attribute) and value.name in ("_key", "_id") else value
    return isinstance(value, Array | Object) or any(isinstance(one, Scan) and one.variable == document for one in body)
