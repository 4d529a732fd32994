"""The rules for integers and decimals. A double among the operands leaves an expression as it is."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import Final

from themis_server.sql.engine import decimals
from themis_server.sql.engine.decimals import QUOTIENT_SCALE, WIDTH_MAX, Exact, decimal_type
from themis_server.sql.engine.exact.trees import (
    Node,
    Operand,
    Site,
    Trees,
    arguments_of,
    compared_by,
    function_of,
    inner_first,
)

_DIGITS: Final = {"TINYINT": 3, "SMALLINT": 5, "INTEGER": 10, "BIGINT": 19, "HUGEINT": WIDTH_MAX}
_OPERATORS: Final = {"*": "*", "multiply": "*", "/": "/", "//": "/", "divide": "/", "%": "%", "mod": "%"}
_POWERS: Final = ("^", "**", "pow", "power")
_EXPONENT: Final = re.compile(r"1?\d")
_FLOORED: Final = ("fdiv", "fmod")
_COMPENSATED_SUMS: Final = ("fsum", "kahan_sum", "sumkahan")
_WEIGHTED_AVERAGES: Final = ("wavg", "weighted_avg")
_AVERAGES: Final = ("avg", "mean", "favg")
_FURTHER_DECIMALS: Final = {"median": 1, "mad": 2, "quantile_cont": 6}
"""DuckDB cuts what lies between two values to their scale."""
_GUARD_DIGITS: Final = 3
_FRACTION: Final = re.compile(r"0?\.(\d+)")
_LIST_AGGREGATES: Final = ("list_aggregate", "list_aggr", "array_aggregate", "array_aggr", "aggregate")
FUNCTIONS: Final = frozenset(
    [
        *_OPERATORS,
        *_POWERS,
        *_FLOORED,
        *_COMPENSATED_SUMS,
        *_WEIGHTED_AVERAGES,
        *_LIST_AGGREGATES,
        *[f"{of}{one}" for of in ("", "list_") for one in (*_AVERAGES, *_FURTHER_DECIMALS)],
    ]
)
_UNIFYING: Final = {
    **dict.fromkeys(["greatest", "least", "list_value", "list_pack", "array_value", "nullif", "+", "-"], slice(None)),
    **dict.fromkeys(["list_contains", "list_has", "list_position", "list_concat", "list_append", "||"], slice(None)),
    **dict.fromkeys(["lag", "lead"], slice(None, None, 2)),
    "if": slice(1, None),
}
"""The arguments of each function that DuckDB gives one type."""


def decimal_of(digits: int, scale: int) -> Node:
    """Return a type as a plan has it."""
    return {"id": "DECIMAL", "type_info": {"width": min(digits + scale, WIDTH_MAX), "scale": scale}}


def size_of(kind: Node) -> tuple[int, int] | None:
    """Return the digits before and after the point of an integer or decimal type."""
    details, name = kind.get("type_info", {}), kind.get("id", "")
    if name == "DECIMAL":
        return details["width"] - (scale := details.get("scale", 0)), scale
    digits = _DIGITS.get(name.removeprefix("U"))
    return None if digits is None else (kind.get("digits") or min(digits + name.startswith("U"), WIDTH_MAX), 0)


def common_size(kinds: Iterable[Node]) -> tuple[int, int]:
    """Return the size that holds the integer and decimal types among some."""
    sizes = [(0, 0), *filter(None, map(size_of, kinds))]
    return max([digits for digits, _ in sizes]), max([scale for _, scale in sizes])


def sites_of(node: Node, parameters: Mapping[str, object], *, is_in_pivot: bool) -> Iterator[Site]:
    """Yield the calculation of a node that DuckDB does in doubles, or with too few digits."""
    name, arguments = function_of(node), arguments_of(node)
    if name in _LIST_AGGREGATES and len(arguments) == 2:
        name, arguments = f"list_{arguments[1].get('literal', {}).get('text', '').lower()}", arguments[:1]
    if name in _OPERATORS and len(arguments) == 2:
        yield Site(_arithmetic, arguments)
    elif name in _POWERS and len(arguments) == 2:
        if _EXPONENT.fullmatch(exponent := arguments[1].get("literal", {}).get("text", "")):
            yield Site(partial(_power, int(exponent)), arguments[:1])
    elif name in _FLOORED and len(arguments) == 2:
        yield Site(_floored, arguments)
    elif name in _COMPENSATED_SUMS and len(arguments) == 1:
        yield Site(_sum, arguments)
    elif name in _WEIGHTED_AVERAGES and len(arguments) == 2:
        yield Site(_weighted_average, arguments)
    elif name.removeprefix("list_") in _AVERAGES and len(arguments) == 1:
        is_single = is_in_pivot or any([one["type"] == "SUBQUERY" for one in inner_first(node)])
        yield Site(_list_average if name not in _AVERAGES else _single_average if is_single else _average, arguments)
    elif name == "quantile_cont" and arguments:
        within_group = [one["expression"] for one in (node.get("order_bys") or {}).get("orders", ())]
        values = arguments if len(arguments) > 1 else within_group
        yield Site(partial(_quantile, *_fractions(arguments[-1], parameters)), values[:1])
    elif further := _FURTHER_DECIMALS.get(name.removeprefix("list_")):
        yield Site(partial(_with_further_decimals, further), arguments[:1])


def _fractions(argument: Node, parameters: Mapping[str, object]) -> tuple[int, str]:
    """Return the decimals of a quantile's fractions, and brackets if there are several."""
    value = parameters.get(argument["identifier"].lower()) if argument["type"] == "VALUE_PARAMETER" else None
    is_list = (
        isinstance(value, list) or function_of(argument) == "list_value" or argument["type"] == "ARRAY_CONSTRUCTOR"
    )
    written = _FRACTION.fullmatch(argument["literal"]["text"] if "literal" in argument else str(value))
    return len(written[1]) if written else _FURTHER_DECIMALS["quantile_cont"], "[]" * is_list


def unifications_of(node: Node) -> Iterator[Site]:
    """Yield the operands that get one type. If that would exceed 38 digits, DuckDB drops decimals."""
    groups: Iterable[Sequence[Node]] = [compared_by(node)]
    if (kind := node["type"]) == "CASE_EXPR":
        groups = [[*[one["then_expr"] for one in node["case_checks"]], node["else_expr"]]]
    elif kind in ("OPERATOR_COALESCE", "ARRAY_CONSTRUCTOR"):
        groups = [node["children"]]
    elif function_of(node) in _UNIFYING:
        groups = [arguments_of(node)[_UNIFYING[function_of(node)]]]
    elif kind == "EXPRESSION_LIST":
        groups = zip(*node["values"], strict=False)
    elif kind == "SUBQUERY" and node.get("child"):
        groups = [[node["child"], *one] for one in _columns(node["subquery"]["node"])[:1]]
    elif kind == "SET_OPERATION_NODE":
        groups = _columns(node)
    return (Site(_unify, one) for one in groups if len(one) > 1)


def _columns(query: Node) -> list[list[Node]]:
    """Return the expressions for each column of a query; none if their positions do not tell."""
    pending, lists = [query], []
    while pending:
        one = pending.pop()
        if one["type"] == "SET_OPERATION_NODE" and one["setop_type"] != "UNION_BY_NAME":
            pending += one["children"]
        elif one["type"] != "SELECT_NODE" or any([item["class"] == "STAR" for item in one["select_list"]]):
            return []
        else:
            lists.append(one["select_list"])
    return list(map(list, zip(*lists, strict=False)))


def _exact(operands: Sequence[Operand]) -> list[Exact]:
    """Return the operands as x0, x1 and so on; none unless all are integers or decimals."""
    exact = [Exact(f"x{at}", *size, one.constant) for at, one in enumerate(operands) if (size := size_of(one.type))]
    return exact if len(exact) == len(operands) else []


def _arithmetic(trees: Trees, node: Node, operands: Sequence[Operand]) -> Node | None:
    exact, name = _exact(operands), function_of(node)
    if not exact or (name != "/" and all([one.kind != "DECIMAL" for one in operands])):
        return None
    return _replace(trees, node, decimals.arithmetic(_OPERATORS[name], *exact), *[one.node for one in operands])


def _power(exponent: int, trees: Trees, node: Node, operands: Sequence[Operand]) -> Node | None:
    if (exact := _exact(operands)) and (result := decimals.power(exact[0], exponent)):
        return _replace(trees, node, result, operands[0].node)
    return None


def _floored(trees: Trees, node: Node, operands: Sequence[Operand]) -> Node | None:
    if not (exact := _exact(operands)):
        return None
    result = decimals.floored(*exact, is_remainder=function_of(node) == "fmod")
    return _replace(trees, node, result, *[one.node for one in operands])


def _sum(trees: Trees, node: Node, operands: Sequence[Operand]) -> None:
    if _exact(operands):
        trees.replace(node, "x0", _renamed(node, "sum"))


def _weighted_average(trees: Trees, node: Node, operands: Sequence[Operand]) -> Node | None:
    if not (exact := _exact(operands)):
        return None
    weighted, call = decimals.product(*exact), _renamed(node, "sum")
    trees.replace(node, f"row({weighted.sql}, CASE WHEN x0 IS NOT NULL THEN x1 END)", *[one.node for one in operands])
    sums = [call | {"arguments": [one]} for one in node["arguments"]]
    scales = {"x0": weighted.scale, "nullif(x1, 0)": exact[1].scale}
    total, weight = [Exact(sql, WIDTH_MAX - scale, scale) for sql, scale in scales.items()]
    return _replace(trees, node, decimals.quotient(total, weight), *sums)


def _average(trees: Trees, node: Node, operands: Sequence[Operand]) -> Node | None:
    if (size := size_of(operands[0].type)) is None:
        return None
    total, count = [_renamed(node, name) for name in ("sum", "count")]
    return _replace(trees, node, decimals.average("x0", "x1", size[1]), total, count)


def _single_average(trees: Trees, node: Node, operands: Sequence[Operand]) -> None:
    """This is slower, but a PIVOT takes only one aggregate, and nested subqueries would double at each level."""
    if size := size_of(operands[0].type):
        trees.replace(operands[0].node, f"CAST(x0 AS {decimal_type(WIDTH_MAX, max(size[1], QUOTIENT_SCALE))})")
        node.update(_renamed(node, "decimal_average"), alias=node["alias"])


def _list_average(trees: Trees, node: Node, operands: Sequence[Operand]) -> Node | None:
    if (size := size_of(_item_type(operands[0].type)[0])) is None:
        return None
    average = decimals.average("list_sum(items)", "list_count(items)", size[1])
    return _replace(trees, node, average._replace(sql=f"invoke(lambda items: {average.sql}, x0)"), operands[0].node)


def _with_further_decimals(further: int, trees: Trees, _node: Node, operands: Sequence[Operand]) -> None:
    """In 64 bits, DuckDB would also interpolate by way of doubles."""
    for one in operands:
        kind, brackets = _item_type(one.type)
        if kind.get("id") == "DECIMAL":
            trees.replace(one.node, f"CAST(x0 AS {_widened(kind, further)}{brackets})")


def _quantile(further: int, brackets: str, trees: Trees, node: Node, operands: Sequence[Operand]) -> None:
    """DuckDB multiplies by the fraction as a double, and cuts the product, which may be just below the right one."""
    if operands and operands[0].kind == "DECIMAL":
        _with_further_decimals(further + _GUARD_DIGITS, trees, node, operands)
        trees.replace(node, f"CAST(x0 AS {_widened(operands[0].type, further)}{brackets})")


def _widened(kind: Node, further: int) -> str:
    _, scale = common_size([kind])
    return decimal_type(WIDTH_MAX, max(scale, min(scale + further, QUOTIENT_SCALE)))


def _unify(trees: Trees, _node: Node, operands: Sequence[Operand]) -> None:
    items = [(one.node, *_item_type(one.type)) for one in operands]
    digits, scale = common_size([kind for _, kind, _ in items])
    if digits + scale > WIDTH_MAX and not any([kind.get("id") in ("FLOAT", "DOUBLE") for _, kind, _ in items]):
        for node, kind, brackets in items:
            if size_of(kind):
                trees.replace(node, f"CAST(x0 AS {decimal_type(digits, scale)}{brackets})")


def _item_type(kind: Node) -> tuple[Node, str]:
    """Return the type within any lists, and their brackets."""
    brackets = ""
    while kind.get("id") in ("LIST", "ARRAY"):
        kind, brackets = kind["type_info"]["child_type"], f"{brackets}[]"
    return kind, brackets


def _renamed(call: Node, name: str) -> Node:
    return call | {"function_name": name, "qualified_name": {"path": [name]}, "alias": ""}


def _replace(trees: Trees, node: Node, result: Exact, *operands: Node) -> Node:
    trees.replace(node, result.sql, *operands)
    return decimal_of(result.digits, result.scale)
