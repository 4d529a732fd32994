"""Adds the filters that others imply, where they let a scan use a key or an index."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import groupby, takewhile

from themis_server.query.optimizer.constraints import scan_conditions
from themis_server.query.optimizer.index_ranges import constrains_indexed_field
from themis_server.query.optimizer.predicates import binary, joined, substituted
from themis_server.query.optimizer.scans import Steps
from themis_server.query.planner.analysis import conjuncts, defined_variables, is_infallible, is_pure, used_variables
from themis_server.query.planner.conversions import converted, split_conversion
from themis_server.query.planner.steps import Collect, Compute, Filter, Scan, Step, Unnest, Variable
from themis_server.query.tree import MIRRORED, Attribute, Binary, Call, Current, Expansion, Match, Node


def add_implied_filters(steps: Steps) -> Steps:
    """Add transitive equalities, the conditions on an array that a loop over it has, and those on group keys."""
    steps = tuple([one for at, step in enumerate(steps) for one in (*_on_group_keys(steps, at), step)])
    if sum([isinstance(step, Scan | Unnest) for step in steps]) < 2:
        return steps
    found: list[Step] = []
    for is_join, group in groupby(
        steps, lambda one: isinstance(one, Scan | Unnest | Filter | Compute) and is_pure(one)
    ):
        part = tuple(group)
        found += part
        scans = [step for step in part if isinstance(step, Scan)]
        for condition in (*_transitive(part), *_memberships(part)) if is_join else ():
            if any(constrains_indexed_field(scan, condition) for scan in scans):
                found.append(Filter(condition=condition, at=condition.at))
    return tuple(found)


def _on_group_keys(steps: Steps, at: int) -> Iterator[Filter]:
    """A comparison of a group key after a COLLECT also holds for the rows of the group."""
    if not isinstance(collect := steps[at], Collect) or not all(map(is_pure, steps[: at + 1])):
        return
    keys: dict[Node, Node] = {group.variable: group.value for group in collect.groups if is_infallible(group.value)}
    for one in takewhile(is_pure, scan_conditions(steps, at)):
        if isinstance(one, Binary) and one.operator in (*MIRRORED, "IN") and is_infallible(one):
            condition = binary(_ungrouped(one.left, keys), one.operator, _ungrouped(one.right, keys))
            is_known = defined_variables(collect).isdisjoint(used_variables(condition))
            if is_known and any(
                isinstance(scan, Scan) and constrains_indexed_field(scan, condition) for scan in steps[:at]
            ):
                yield Filter(condition=condition, at=one.at)


def _ungrouped(node: Node, keys: dict[Node, Node]) -> Node:
    operand, form = split_conversion(node)
    return converted(keys.get(operand, operand), form)


def _transitive(steps: Steps) -> Iterator[Node]:
    """From `a == b` and `b == value` follows `a == value`; likewise for IN."""
    first = next((at for at, step in enumerate(steps) if isinstance(step, Scan)), len(steps))
    varying = {variable for step in steps[first:] for variable in defined_variables(step)}
    equals: dict[Node, list[Node]] = {}
    known: dict[Node, Binary] = {}
    for left, operator, right in _equalities(steps):
        if (path := _path(left)) is None or varying.isdisjoint(used_variables(left)):
            continue
        if varying.isdisjoint(used_variables(right)):
            if is_infallible(right):
                known.setdefault(path, binary(path, operator, right))
        elif operator == "==" and (other := _path(right)) is not None:
            equals.setdefault(path, []).append(other)
    pending = list(known.values())
    while pending:
        source = pending.pop()
        for other in _equal_to(source.left, equals):
            if other not in known:
                known[other] = binary(other, source.operator, source.right)
                pending.append(known[other])
                yield known[other]


def _equal_to(path: Node, equals: dict[Node, list[Node]]) -> list[Node]:
    """Equal values also have equal canonical forms."""
    found = equals.get(path, [])
    match path:
        case Call("CANONICAL" as name, (operand, *form)):
            return found + [Call(name, (one, *form)) for one in equals.get(operand, ()) if not isinstance(one, Call)]
    return found


def _equalities(steps: Sequence[Step]) -> Iterator[tuple[Node, str, Node]]:
    for one in [part for step in steps if isinstance(step, Filter) for part in conjuncts(step.condition)]:
        if isinstance(one, Binary) and one.operator in ("==", "IN"):
            yield one.left, one.operator, one.right
            if one.operator == "==":
                yield one.right, "==", one.left


def _path(node: Node) -> Node | None:
    """Return an attribute path without its place in the text, so that equal paths compare equal."""
    match node:
        case Attribute(of, name) if (inner := _path(of)) is not None:
            return Attribute(inner, name)
        case Call("REFERENCE" | "CANONICAL" | "TO_KEY" as name, (of, *form)) if (inner := _path(of)) is not None:
            return Call(name, (inner, *form))
    return node if isinstance(node, Variable) else None


def _memberships(steps: Steps) -> Iterator[Node]:
    """`FOR t IN d.tags FILTER t == value` has rows only if `d.tags[? ANY FILTER CURRENT == value]`."""
    for at, step in enumerate(steps):
        if isinstance(step, Unnest) and is_infallible(_unexpanded(step.source)):
            own = [one for one in scan_conditions(steps, at) if step.variable.id in used_variables(one)]
            if conditions := list(filter(is_infallible, own)):
                yield Match(step.source, where=substituted(joined("&&", conditions), step.variable, Current()))


def _unexpanded(node: Node) -> Node:
    return node.of if isinstance(node, Expansion) and node == Expansion(node.of, at=node.at) else node
