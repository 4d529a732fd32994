"""Splits a plan into a fragment, which runs on every data node, and a final stage on the coordinator.

Only what the final stage needs crosses the network: single attributes, partial aggregates or top-k rows. Every node
derives the same plan from the query text, so only the statement is sent to it.
"""

from __future__ import annotations

from itertools import dropwhile
from typing import Literal as OneOf

import msgspec

from themis_server.query.planner.analysis import defined_variables, is_pure
from themis_server.query.planner.projection import Projection, projections_of, variable_uses
from themis_server.query.planner.steps import (
    AggregateCall,
    Block,
    Collect,
    Compute,
    Filter,
    Gather,
    Group,
    IndexOrder,
    IndexRange,
    Limit,
    OrderKey,
    Result,
    Scan,
    Sort,
    Step,
    Subplan,
    Unnest,
    Variable,
)
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.tree import Array, Attribute, Node
from themis_server.query.walk import map_children, nodes


def split_plan(block: Block) -> Block:
    """Plan fragmentation: push the first scan, its FILTERs and LETs, and a partial COLLECT, top-k or LIMIT to the data.

    >>> explain("FOR u IN users FILTER u.age > 30 COLLECT c = u.city WITH COUNT INTO n RETURN [c, n]", nodes=3)
      FOR u IN users                              about 100 rows; full scan of 100 documents, only age, city
        FILTER u.age > 30                         about 33 rows
        COLLECT c = u.city AGGREGATE n = COUNT()  about 6 rows
        RETURN [c, n]                             about 6 rows
    GATHER c, n                                   about 6 rows; rows of the fragment above, which runs on the data nodes
      COLLECT c = c AGGREGATE n = COUNT(n)        about 2 rows
      RETURN [c, n]                               about 2 rows

    Does not apply unless the plan starts with a scan of all shards. The fragment ends before a subquery or
    impure step. `planning` also skips it on a single node, for writes, and for ranked searches.
    """
    steps = block.steps
    if not (isinstance(steps[0], Scan) and steps[0].key is None and not steps[0].build_keys):
        return block
    if isinstance(within := steps[0].index_range, IndexRange) and (
        within.route or within.union_routes or steps[0].union_key
    ):
        return block
    if isinstance(within, IndexRange) and within.ordering is not None and within.ordering.offset:
        return block
    # The hash tables of later joins are not available in the fragment.
    steps = (msgspec.structs.replace(steps[0], semi_joins=()), *steps[1:])
    match steps:
        case (Scan(order=IndexOrder() as order), Sort(keys), *_):
            return _split_rows(block, steps[:2], steps[2:], VariableAllocator(block), order, keys)
    at = 1
    while isinstance(steps[at], Filter | Compute) and _is_local(steps[at]):
        at += 1
    allocator = VariableAllocator(block)
    end = at if isinstance(steps[0], Scan) and steps[0].fulltext is None else _end_of_facet_loops(steps, at)
    if isinstance(collect := steps[end], Collect) and collect.into is None and _is_local(collect):
        return _split_aggregation(block, steps[:end], collect, steps[end + 1 :], allocator)
    pushed, following = steps[:at], steps[at]
    if isinstance(following, Sort) and following.limit is not None and _is_local(following):
        pushed = (*pushed, following, Limit(offset=0, count=following.limit))
    elif isinstance(following, Limit) and following.count is not None and not following.full_count:
        pushed = (*pushed, Limit(offset=0, count=following.offset + following.count))
    elif isinstance(within, IndexRange) and within.limit:  # only later steps can tell the scan when to stop
        return block
    return _split_rows(block, pushed, steps[at:], allocator)


def _end_of_facet_loops(steps: tuple[Step, ...], at: int) -> int:
    """Skip loops over arrays: a search reads column files instead of documents only if its fragment aggregates."""
    while isinstance(steps[at], Filter | Compute | Unnest) and _is_local(steps[at]):
        at += 1
    return at


def is_ranked(block: Block, *, can_stream: bool) -> bool:
    """Whether a plan needs one order over all nodes: by relevance, with their term statistics, or by an index."""
    first = block.steps[0]
    if not isinstance(first, Scan):
        return False
    if first.knn is not None and first.knn.limit is not None:  # a fragment that ends before the sort could not stop
        rest = dropwhile(lambda step: isinstance(step, Filter | Compute) and _is_local(step), block.steps[1:])
        return not (isinstance(consumer := next(rest), Sort) and _is_local(consumer))
    return (can_stream and first.order is not None) or (first.fulltext is not None and first.fulltext.is_ranked)


def fragment_of(block: Block) -> Block:
    """Return the fragment of a split plan."""
    first = block.steps[0]
    assert isinstance(first, Gather)
    return first.fragment


def has_same_exchange(block: Block, other: Block, *, is_fragment: bool) -> bool:
    """Whether two plans are split into fragments that differ only in their access path; `other` may be a fragment."""
    if not isinstance(block.steps[0], Gather) or not (is_fragment or isinstance(other.steps[0], Gather)):
        return False
    mine, theirs = fragment_of(block).steps, (other if is_fragment else fragment_of(other)).steps
    return mine[1:] == theirs[1:] and defined_variables(mine[0]) == defined_variables(theirs[0])


def _is_local(step: Step) -> bool:
    """Whether a step depends only on the current row."""
    return is_pure(step) and not any(isinstance(node, Subplan) for node in nodes(step))


def _split_aggregation(
    block: Block, pushed: tuple[Step, ...], collect: Collect, rest: tuple[Step, ...], allocator: VariableAllocator
) -> Block:
    """Split a COLLECT into partial aggregation in the fragment and a final merge."""
    keys = [allocator.variable(group.variable.name) for group in collect.groups]
    parts = [allocator.variable(aggregate.variable.name) for aggregate in collect.aggregates]
    defined = [*[group.variable for group in collect.groups], *[aggregate.variable for aggregate in collect.aggregates]]
    fragment = (*pushed, msgspec.structs.replace(collect, stage="partial"), Result(value=Array(items=tuple(defined))))
    merged = Collect(
        groups=tuple(
            [Group(variable=group.variable, value=key) for group, key in zip(collect.groups, keys, strict=True)]
        ),
        aggregates=tuple(
            [
                AggregateCall(variable=aggregate.variable, aggregate=aggregate.aggregate, value=part)
                for aggregate, part in zip(collect.aggregates, parts, strict=True)
            ]
        ),
        stage="final",
        at=collect.at,
    )
    kinds = tuple[OneOf["value"], ...](["value" for _ in defined])
    gather = Gather(variables=(*keys, *parts), kinds=kinds, fragment=Block(steps=fragment))
    return msgspec.structs.replace(block, steps=(gather, merged, *rest))


def _split_rows(
    block: Block,
    pushed: tuple[Step, ...],
    rest: tuple[Step, ...],
    allocator: VariableAllocator,
    order: IndexOrder | None = None,
    keys: tuple[OrderKey, ...] = (),
) -> Block:
    """Split so that the fragment sends only the values that later steps use, and the `keys` of a merge."""
    projections = projections_of([use for step in rest for use in variable_uses(step, is_output=True)])
    defined = {variable for step in pushed for variable in defined_variables(step)}
    names = {node.id: node for step in pushed for node in nodes(step) if isinstance(node, Variable)}
    columns: list[Node] = []
    variables: list[Variable] = []
    kinds: list[OneOf["value", "text"]] = []
    attributes: dict[tuple[int, str], Variable] = {}
    for number in sorted(defined & projections.keys()):
        variable, projection = names[number], projections[number]
        if projection.whole or projection.text:
            columns.append(variable)
            variables.append(variable)
            kinds.append("text" if _is_text_only(projection) else "value")
            continue
        for name in sorted(projection.attributes):
            columns.append(Attribute(of=variable, name=name))
            attributes[number, name] = allocator.variable(f"{variable.name}.{name}")
            variables.append(attributes[number, name])
            kinds.append("value")
    for key in keys:
        columns.append(key.value)
        variables.append(allocator.variable("key"))
        kinds.append("value")

    def substitute(node: Node) -> Node:
        if isinstance(node, Attribute) and isinstance(node.of, Variable) and (node.of.id, node.name) in attributes:
            return attributes[node.of.id, node.name]
        return map_children(node, substitute)

    fragment = Block(steps=(*pushed, Result(value=Array(items=tuple(columns)))))
    gather = Gather(variables=tuple(variables), kinds=tuple(kinds), fragment=fragment, order=order)
    return msgspec.structs.replace(block, steps=(gather, *[map_children(step, substitute) for step in rest]))


def _is_text_only(projection: Projection) -> bool:
    return projection.text and not projection.whole and not projection.attributes
