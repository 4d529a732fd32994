"""Finds the hints with which a lazy loop source may skip elements. The filters still run."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import takewhile

from themis_server.query.codegen.expressions import ExpressionWriter
from themis_server.query.planner.analysis import conjuncts
from themis_server.query.planner.steps import Collect, Filter, Limit, Modify, Parameter, Sort, Step, Unnest, Variable
from themis_server.query.tree import MIRRORED, Attribute, Binary, Literal, Node


def loop_hints(write: ExpressionWriter, step: Unnest, later: Sequence[Step]) -> str:
    """Return the Python expressions of the hints for `Function.iterate`."""
    consumer = next((one for one in later if isinstance(one, Limit | Sort | Collect | Modify)), None)
    known = [
        f"({write.constant(name)}, {operator!r}, {write.value(value)})"
        for name, operator, value in _leading_comparisons(step.variable, later)
    ]
    return f"{isinstance(consumer, Limit)}, [{', '.join(known)}]"


def _leading_comparisons(variable: Variable, later: Sequence[Step]) -> Iterator[tuple[str, str, Node]]:
    """Yield attribute, operator and constant, up to the first condition of another form, which may fail or warn."""
    for step in takewhile(lambda one: isinstance(one, Filter), later):
        assert isinstance(step, Filter)
        for condition in conjuncts(step.condition):
            if not isinstance(condition, Binary) or condition.operator not in MIRRORED:
                return
            left, right = condition.left, condition.right
            operator: str = condition.operator
            if isinstance(right, Attribute):
                left, right, operator = right, left, MIRRORED[operator]
            if not isinstance(left, Attribute) or not isinstance(right, Literal | Parameter):
                return
            if not isinstance(left.of, Variable) or left.of.id != variable.id:
                return
            yield left.name, operator, right
