"""Derives from predicates the constraints on a document's fields."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

from themis_server.indexes.secondary.entries import Field
from themis_server.query.optimizer.index_fields import array_field_of, field_of
from themis_server.query.optimizer.scans import Steps, following_conditions
from themis_server.query.planner.analysis import conjuncts, is_pure, used_variables
from themis_server.query.planner.steps import (
    Subplan,
    Variable,
)
from themis_server.query.tree import Binary, Node
from themis_server.query.walk import nodes

_MIRRORED: Final = {"==": "==", "<": ">", "<=": ">=", ">": "<", ">=": "<="}


class Constraint(NamedTuple):
    """The equality or range that predicates impose on a field."""

    equal: Node | None = None
    is_list: bool = False
    """Whether `equal` is an IN list."""
    low: Node | None = None
    high: Node | None = None


def scan_conditions(steps: Steps, at: int) -> list[Node]:
    """Return the conjuncts of the filters directly after a scan."""
    return [part for condition in following_conditions(steps, at) for part in conjuncts(condition)]


def field_constraints(conditions: Sequence[Node], document: Variable) -> dict[Field, Constraint]:
    """Return the constraints that a conjunction puts on each field."""
    constraints: dict[Field, Constraint] = {}
    for condition in conditions:
        for field, found in constraints_of(condition, document):
            constraints[field] = _combine(constraints.get(field, Constraint()), found)
    return constraints


def _combine(one: Constraint, other: Constraint) -> Constraint:
    """Combine two constraints on a field. An equality wins; of two of the same kind, the first."""
    if one.equal is not None:
        return one
    if other.equal is not None:
        return other
    return Constraint(low=one.low or other.low, high=one.high or other.high)


def constraints_of(condition: Node, document: Variable) -> Iterator[tuple[Field, Constraint]]:
    """Yield the constraints that a predicate puts on a document's fields."""
    if not isinstance(condition, Binary):
        return
    operator, left, right = condition.operator, condition.left, condition.right
    if operator == "IN":
        if is_independent(right, document) and (field := field_of(left, document)) is not None:
            yield field, Constraint(right, True)
        elif is_independent(left, document) and (field := array_field_of(right, document)) is not None:
            yield field, Constraint(left)
    elif operator in _MIRRORED:
        for one, other, relation in ((left, right, operator), (right, left, _MIRRORED[operator])):
            if is_independent(other, document) and (field := field_of(one, document)) is not None:
                if relation == "==":
                    yield field, Constraint(other)
                else:
                    yield field, Constraint(low=other) if relation[0] == ">" else Constraint(high=other)


def is_independent(node: Node, document: Variable) -> bool:
    """Whether a value can be computed before the scan, on any node."""
    return (
        document.id not in used_variables(node)
        and is_pure(node)
        and not any(isinstance(one, Subplan) for one in nodes(node))
    )
