"""Refuses a comparison of an attribute with a constant or a parameter that its schema makes pointless."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final

from themis_server.query.comparisons.operands import misordered_text, misordered_type, outside_enum
from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.steps import Block, Parameter
from themis_server.query.planner.write_analysis import modifications
from themis_server.query.tree import Array, Literal, Node
from themis_server.schema.intervals import ALL_INTERVALS
from themis_server.schema.outline import Domain, Place

_TYPE_BOUNDS: Final = ("", *ALL_INTERVALS)
"""Like false, these literals mark where a type begins, as in the AQL of filters."""


class OperandCheck:
    """Checks the comparisons of one plan."""

    def __init__(self, plan: Block, parameters: Parameters, on_unknown: Callable[[str], None]) -> None:
        """For `on_unknown`, see `AttributeCheck`."""
        self._writes = list(modifications(plan))
        self._parameters = parameters
        self._on_unknown = on_unknown

    def ordering(self, place: Place, bound: Node) -> None:
        """Check a bound, even if some rows violate the schema: it would select the wrong ones among the others."""
        if isinstance(bound, Literal) and (bound.value is False or bound.value in _TYPE_BOUNDS):
            return
        if not isinstance(bound, Literal | Parameter) or (domain := place.domain()) is None:
            return
        # The types of parameters are part of a plan's key, so this needs no guard.
        value = bound.value if isinstance(bound, Literal) else self._parameters.peek(bound.name)
        if not any([one.options.compares_by_type for one in self._writes]) and (why := misordered_type(domain, value)):
            raise QueryError(Number.INVALID_ARITHMETIC_VALUE, why, bound.at)
        has_syntax = isinstance(value, str) and (domain.is_time or domain.sql_type)
        if has_syntax and (why := self._problem(misordered_text, domain, bound)):
            raise QueryError(Number.INVALID_DATE_VALUE, why, bound.at)

    def equality(self, place: Place, operand: Node, *, is_negated: bool) -> None:
        """Check a value or a list. A parameter may be a user's input, so it fails only if it would widen a write."""
        if place.is_lenient or (domain := place.domain()) is None or domain.values is None:
            return
        for one in operand.items if isinstance(operand, Array) else [operand]:
            is_checked = isinstance(one, Literal) or (is_negated and self._writes)
            if is_checked and (why := self._problem(outside_enum, domain, one)):
                self._on_unknown(place.collection)
                raise QueryError(Number.NOT_IN_SCHEMA, why, one.at)

    def _problem(self, test: Callable[[Domain, Any], str | None], domain: Domain, operand: Node) -> str | None:
        if isinstance(operand, Parameter):
            name = operand.name
            passes = self._parameters.decide((test, domain, name), lambda params: test(domain, params[name]) is None)
            return None if passes else test(domain, self._parameters.peek(name))
        return test(domain, operand.value) if isinstance(operand, Literal) else None
