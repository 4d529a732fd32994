"""Evaluates a condition in SQL's three-valued logic, in which a comparison of mismatched types is unknown.

AQL orders by type first, so `doc.level <= "1"` would hold for every number, and `doc.level != "1"` for 1 too.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, Final

from themis_server.query.indexing.evaluation import Evaluator, compile_tree, operation_of
from themis_server.query.planner.time_casts import TO_TIME, with_all_time_casts
from themis_server.query.tree import Binary, Call, Node, Ternary
from themis_server.query.values.arrays import NUMBERS, index_of
from themis_server.query.values.casts import is_numeric_text, to_bool
from themis_server.query.values.order import RANKS
from themis_server.query.walk import children, nodes

_UNKNOWN: Final = object()


def _are_ordered(left: Any, right: Any) -> bool:
    if left is None or left.__class__ is dict or RANKS[left.__class__] != RANKS[right.__class__]:
        return False
    return left.__class__ is not list or (len(left) == len(right) and all(map(_are_ordered, left, right)))


def _are_distinguishable(left: Any, right: Any) -> bool:
    """False for a number or a Boolean, and a string that spells one."""
    text, other = (left, right) if left.__class__ is str else (right, left)
    if text.__class__ is not str:
        return True
    if other.__class__ is bool:
        return text.lower() not in ("true", "false")
    return other.__class__ not in NUMBERS or not is_numeric_text(text)


def _is_membership_known(value: Any, array: Any) -> bool:
    if array.__class__ is not list:
        return array is None
    return index_of(array, value) >= 0 or all([_are_distinguishable(value, one) for one in array])


def _has_extremes(array: Any) -> bool:
    return array.__class__ is not list or len({RANKS[one.__class__] for one in array if one is not None}) <= 1


_IS_KNOWN: Final[dict[str, Callable[..., bool]]] = {
    **dict.fromkeys(["<", "<=", ">", ">="], _are_ordered),
    **dict.fromkeys(["==", "!="], _are_distinguishable),
    **dict.fromkeys(["IN", "NOT IN"], _is_membership_known),
    **dict.fromkeys(["MIN", "MAX"], _has_extremes),
    "IN_RANGE": lambda value, low, high, *_: _are_ordered(value, low) and _are_ordered(value, high),
    TO_TIME: lambda value, *_: value.__class__ is not str or not is_numeric_text(value),
}
"""By operator or function, whether its result is known for some operands."""


def compile_condition(tree: Node) -> Evaluator:
    """Compile the tree of a condition. An unknown result is no JSON value, and so is not `True`."""
    return _compile(with_all_time_casts(tree)[0])


def _compile(node: Node) -> Evaluator:
    if not any(map(_guard, nodes(node))):
        return compile_tree(node)
    operands = list(map(_compile, children(node)))
    match node, operands:
        case Binary("&&" | "||" as operator), [left, right]:
            return _connective(left, right, deciding=operator == "||")
        case Ternary(), [condition, then, otherwise]:
            return lambda names: (
                test if (test := condition(names)) is _UNKNOWN else (then if to_bool(test) else otherwise)(names)
            )
    apply, is_known = operation_of(node), _guard(node)

    def evaluate(names: Mapping[str, Any]) -> Any:
        values = [operand(names) for operand in operands]
        return _UNKNOWN if _UNKNOWN in values or (is_known and not is_known(*values)) else apply(*values)

    return evaluate


def _guard(node: Node) -> Callable[..., bool] | None:
    return _IS_KNOWN.get(node.operator if isinstance(node, Binary) else node.name if isinstance(node, Call) else "")


def _connective(left: Evaluator, right: Evaluator, *, deciding: bool) -> Evaluator:
    def evaluate(names: Mapping[str, Any]) -> Any:
        if (first := left(names)) is not _UNKNOWN:
            return first if to_bool(first) is deciding else right(names)
        return second if (second := right(names)) is _UNKNOWN or to_bool(second) is deciding else _UNKNOWN

    return evaluate
