"""Keeps documents without a location or a comparable vector from ranking as the nearest.

Their distance is null, which AQL sorts before every number and treats as 0 in arithmetic. SORT and FILTER are therefore
rewritten during planning, independently of the optimizer:

    SORT L2_DISTANCE(d.v, @to)              SORT NOT_NULL(L2_DISTANCE(d.v, @to), "")
    FILTER distance < 0.5                   FILTER NOT_NULL(distance, "") < 0.5
    SORT 1 / (1 + distance) DESC            SORT distance == null ? null : 1 / (1 + distance) DESC
"""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from themis_server.query.planner.analysis import is_pure, used_variables
from themis_server.query.planner.steps import Compute, Filter, Sort, Step, Variable
from themis_server.query.tree import Binary, Call, Literal, Node, Ternary, Unary

_MEASURES: Final = frozenset(
    {"COSINE_SIMILARITY", "L1_DISTANCE", "L2_DISTANCE"}
    | {"APPROX_NEAR_COSINE", "APPROX_NEAR_INNER_PRODUCT", "APPROX_NEAR_L2"}
    | {"DISTANCE", "GEO_DISTANCE"}
)
_BELOW_NUMBERS: Final = Literal(value=None)
_ABOVE_NUMBERS: Final = Literal(value="")


class NullDistanceRewriter:
    """Tracks which variables of a query hold distances or similarities."""

    def __init__(self) -> None:
        self._sources: dict[int, Node] = {}
        """For each such variable, the expression that is null if there is nothing to measure."""

    def nulls_last(self, step: Step) -> Step:
        """Rewrite a step so that a null distance sorts last and satisfies no bound."""
        match step:
            case Compute(variable, value) if (source := self._source(value)) is not None:
                self._sources[variable.id] = variable if source is value else source
            case Sort(keys=keys):
                guarded = [replace(key, value=self._guarded(key.value, is_low=key.descending)) for key in keys]
                return replace(step, keys=tuple(guarded))
            case Filter(condition):
                return replace(step, condition=self._bounded(condition))
        return step

    def _bounded(self, node: Node) -> Node:
        match node:
            case Binary("&&" | "||", left, right):
                return replace(node, left=self._bounded(left), right=self._bounded(right))
            case Binary("<" | "<=" | ">" | ">=" as operator, left, right):
                is_less = operator.startswith("<")
                return replace(
                    node, left=self._guarded(left, is_low=not is_less), right=self._guarded(right, is_low=is_less)
                )
        return node

    def _guarded(self, node: Node, *, is_low: bool) -> Node:
        """Return an expression that is below or above all numbers where its distance is null."""
        source = self._source(node)
        if source is None:
            return node
        if source == node:
            return node if is_low else Call(name="NOT_NULL", arguments=(node, _ABOVE_NUMBERS), at=node.at)
        if not is_pure(source):
            return node
        is_null = Binary(operator="==", left=source, right=_BELOW_NUMBERS, at=node.at)
        return Ternary(condition=is_null, then=_BELOW_NUMBERS if is_low else _ABOVE_NUMBERS, otherwise=node, at=node.at)

    def _source(self, node: Node) -> Node | None:
        """Return the distance from which an expression is computed using only constants, if any."""
        match node:
            case Call(name) if name in _MEASURES:
                return node
            case Variable(id) if id in self._sources:
                source = self._sources[id]
                return node if isinstance(source, Variable) and source.id == id else source
            case Unary("-" | "+", operand) | Call("ROUND" | "FLOOR" | "CEIL" | "ABS" | "SQRT", (operand, *_)):
                return self._source(operand)
            case Binary("+" | "-" | "*" | "/", left, right):
                for one, other in ((left, right), (right, left)):
                    if (found := self._source(one)) is not None and not used_variables(other):
                        return found
        return None


def unguarded(key: Node) -> Node | None:
    """Return the distance in a rewritten ascending sort key or upper bound; None for anything else."""
    match key:
        case Call("NOT_NULL", (distance, Literal(""))):
            return distance
    return None
