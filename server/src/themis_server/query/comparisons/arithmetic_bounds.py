"""Solves a comparison such as `now - x * 1000 < 60` for x, with a margin for rounding."""

from __future__ import annotations

from collections.abc import Sequence
from math import inf
from typing import Any, Final

OPERATIONS_MAX: Final = 4
MAGNITUDE_MAX: Final = 1e100
"""The solution says nothing about a larger x, which may overflow to null."""
_OPERAND_MAX: Final = 1e30
_RELATIVE_MARGIN: Final = 1e-14
_UNDERFLOW_MARGIN: Final = 1e-200


def solve(comparison: str, bound: Any, *operations: Sequence[Any]) -> tuple[float, float] | None:
    """Return a closed interval with every number that satisfies a comparison; None if the operands are unsuitable.

    `operations` are pairs of an operator and its other operand, outermost first. `from` subtracts from that operand.
    """
    if not _is_moderate(bound):
        return None
    low, high = -inf if comparison[0] == "<" else bound, inf if comparison[0] == ">" else bound
    for operator, operand in operations:
        scales = operator in ("*", "/")
        if not _is_moderate(operand) or (scales and abs(operand) < 1 / _OPERAND_MAX):
            return None
        margin = _UNDERFLOW_MARGIN + (0 if scales else abs(operand) * _RELATIVE_MARGIN)
        ends = low - abs(low) * _RELATIVE_MARGIN - margin, high + abs(high) * _RELATIVE_MARGIN + margin
        low, high = sorted([_inverse(end, operator, operand) for end in ends])
    return low, high


def _is_moderate(value: Any) -> bool:
    return value.__class__ in (int, float) and abs(value) < _OPERAND_MAX


def _inverse(result: float, operator: str, operand: float) -> float:
    match operator:
        case "+":
            return result - operand
        case "-":
            return result + operand
        case "*":
            return result / operand
        case "/":
            return result * operand
    return operand - result
