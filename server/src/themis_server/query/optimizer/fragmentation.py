"""A plan in two parts: one that runs next to the data, in every place that has some of it, and one that takes its rows.

    FOR f IN flights               next to the data
    FILTER f.dest == "LAX"         next to the data
    COLLECT c = f.carrier ...      next to the data, group by group; then once more over what came from everywhere
    SORT n DESC                    where the question was asked

What goes over the network is what later steps need: attributes, groups, the first rows in order; never a document that
nobody looks at. Both parts come from the same text by the same rules, so nothing but the question is sent.
"""

from __future__ import annotations

from typing import Literal as OneOf

import msgspec

from themis_server.query.codegen.projection import Projection, projections_of, variable_uses
from themis_server.query.planner.analysis import is_pure, made_by
from themis_server.query.planner.steps import (
    AggregateCall,
    Block,
    Collect,
    Compute,
    Filter,
    Gather,
    Group,
    Limit,
    Result,
    Scan,
    Sort,
    Step,
    Subplan,
    Variable,
)
from themis_server.query.tree import Array, Attribute, Node
from themis_server.query.walk import map_children, nodes


def split(block: Block) -> Block:
    """Return a plan whose first steps run next to the data, if they can; else the plan as it is."""
    steps = block.steps
    if not (isinstance(steps[0], Scan) and steps[0].key is None and not steps[0].build_keys):
        return block
    # What is joined later is not there, next to the data.
    steps = (msgspec.structs.replace(steps[0], semi_joins=()), *steps[1:])
    at = 1
    while isinstance(steps[at], Filter | Compute) and _is_local(steps[at]):
        at += 1
    new = _Numbers(block)
    following = steps[at]
    if isinstance(following, Collect) and following.into is None and _is_local(following):
        return _with_groups(block, steps[:at], following, steps[at + 1 :], new)
    near = steps[:at]
    if isinstance(following, Sort) and following.limit is not None and _is_local(following):
        near = (*near, following, Limit(offset=0, count=following.limit))
    elif isinstance(following, Limit) and following.count is not None and not following.full_count:
        near = (*near, Limit(offset=0, count=following.offset + following.count))
    return _with_rows(block, near, steps[at:], new)


def is_ranked(block: Block) -> bool:
    """Whether rows are found in the order of what their texts are worth, which takes the words of all places."""
    first = block.steps[0]
    return isinstance(first, Scan) and first.fulltext is not None and first.fulltext.formula is not None


def near_part(block: Block) -> Block:
    """Return the part of a split plan that runs next to the data."""
    first = block.steps[0]
    assert isinstance(first, Gather)
    return first.fragment


class _Numbers:
    """Hands out variables that the plan does not have yet."""

    def __init__(self, block: Block) -> None:
        self._last = max([node.id for node in nodes(block) if isinstance(node, Variable)], default=0)

    def variable(self, name: str) -> Variable:
        self._last += 1
        return Variable(id=self._last, name=name)


def _is_local(step: Step) -> bool:
    """Whether a step needs nothing but the row at hand."""
    return is_pure(step) and not any(isinstance(node, Subplan) for node in nodes(step))


def _with_groups(
    block: Block, near: tuple[Step, ...], collect: Collect, rest: tuple[Step, ...], new: _Numbers
) -> Block:
    """Group next to the data, and put the groups of all places together."""
    keys = [new.variable(group.variable.name) for group in collect.groups]
    parts = [new.variable(total.variable.name) for total in collect.aggregates]
    made = [*[group.variable for group in collect.groups], *[total.variable for total in collect.aggregates]]
    data = (*near, msgspec.structs.replace(collect, stage="first"), Result(value=Array(items=tuple(made))))
    merged = Collect(
        groups=tuple(
            [Group(variable=group.variable, value=key) for group, key in zip(collect.groups, keys, strict=True)]
        ),
        aggregates=tuple(
            [
                AggregateCall(variable=total.variable, aggregate=total.aggregate, value=part)
                for total, part in zip(collect.aggregates, parts, strict=True)
            ]
        ),
        stage="last",
        at=collect.at,
    )
    kinds = tuple[OneOf["value"], ...](["value" for _ in made])
    gathered = Gather(variables=(*keys, *parts), kinds=kinds, fragment=Block(steps=data))
    return msgspec.structs.replace(block, steps=(gathered, merged, *rest))


def _with_rows(block: Block, near: tuple[Step, ...], rest: tuple[Step, ...], new: _Numbers) -> Block:
    """Send of each row what later steps need of it."""
    needs = projections_of([use for step in rest for use in variable_uses(step, answers=True)])
    made = {variable for step in near for variable in made_by(step)}
    names = {node.id: node for step in near for node in nodes(step) if isinstance(node, Variable)}
    columns: list[Node] = []
    variables: list[Variable] = []
    kinds: list[OneOf["value", "text"]] = []
    attributes: dict[tuple[int, str], Variable] = {}
    for number in sorted(made & needs.keys()):
        variable, need = names[number], needs[number]
        if need.whole or need.text:
            columns.append(variable)
            variables.append(variable)
            kinds.append("text" if _is_text_only(need) else "value")
            continue
        for name in sorted(need.attributes):
            columns.append(Attribute(of=variable, name=name))
            attributes[number, name] = new.variable(f"{variable.name}.{name}")
            variables.append(attributes[number, name])
            kinds.append("value")

    def found(node: Node) -> Node:
        if isinstance(node, Attribute) and isinstance(node.of, Variable) and (node.of.id, node.name) in attributes:
            return attributes[node.of.id, node.name]
        return map_children(node, found)

    data = Block(steps=(*near, Result(value=Array(items=tuple(columns)))))
    gathered = Gather(variables=tuple(variables), kinds=tuple(kinds), fragment=data)
    return msgspec.structs.replace(block, steps=(gathered, *[map_children(step, found) for step in rest]))


def _is_text_only(need: Projection) -> bool:
    return need.text and not need.whole and not need.attributes
