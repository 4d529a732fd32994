"""Refuses what DuckDB answers wrongly without an error.

It sorts and compares JSON as text, so 999 exceeds 2999. Next to an integer it rounds text, so '1.5' equals 2. And to
give two values one type, it may cut the decimals of one.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from decimal import Decimal, InvalidOperation
from typing import Final

from themis_server.schema.table_types import TIMESTAMPTZ, TIMESTAMPTZ_NS
from themis_server.sql.engine import decimals, statements
from themis_server.sql.engine.exact import numbers, times
from themis_server.sql.engine.exact.trees import Node
from themis_server.sql.messages import SqlError

_ORDERING: Final = frozenset(["min", "max", "least", "greatest", "median", "quantile", "quantile_disc"])
_ORDERING_BY_SECOND: Final = frozenset(["arg_min", "arg_max", "argmin", "argmax", "min_by", "max_by"])
_TAKING_JSON_TEXT: Final = frozenset(["||", "concat", "concat_ws", "string_agg", "group_concat", "listagg"])
_EXACT_TYPE: Final = re.compile(r"U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER|DECIMAL")
_ROUNDING_TYPE: Final = re.compile(rf"{_EXACT_TYPE.pattern}|FLOAT|DOUBLE|DATE|TIME.*")
_REMEDY: Final = (
    "say what it holds: x->>'$' gives a string, x::DOUBLE a number, x::VARCHAR[] a list, and x->>'name' a member. "
    "A column is JSON if it has objects, arrays or values of different kinds, which json_type(x) tells apart"
)


def check(tree: Node, plan: Node) -> SqlError | None:
    """Raise `SqlError` for a misuse of JSON or text. Return the one for a cast that cuts, which a rule may prevent."""
    written = list(statements.nodes(tree))
    casts = {node.get("query_location") for node in written if node.get("class") == "CAST"}
    functions = {node["function_name"].lower() for node in written if "function_name" in node}
    for verb, value in _misuses(plan, casts, functions):
        name = _name_of(value)
        what = f"{name} is JSON, which" if name and value["type"] == "BOUND_REF" else "a JSON value"
        raise SqlError("invalid", f"{what} cannot be {verb} as it is; {_REMEDY}")
    for cast in _implicit_casts(plan, casts):
        _require_exact(cast)
    is_recursive = any([node["type"] == "RECURSIVE_CTE_NODE" for node in written])
    losses = [_loss(node, casts, is_recursive) for node in statements.nodes(plan) if node["type"] == "OPERATOR_CAST"]
    return next(filter(None, losses), None)


def _loss(cast: Node, casts: set[int | None], is_recursive: bool) -> SqlError | None:
    """A recursion casts each row to the types of its first term."""
    target, (source,) = cast["return_type"], cast["children"]
    is_written = "query_location" in cast and _is_explicit(cast, casts)
    if source["type"] == "VALUE_CONSTANT" and isinstance(text := source["value"].get("value"), str):
        if target["id"] in (TIMESTAMPTZ, TIMESTAMPTZ_NS):
            times.require_known_zone(text)
        if not is_written and times.is_cut(text, target["id"]):
            return SqlError("invalid", f"'{text[:64]}' would be cut to a {target['id']}; cast it to TIMESTAMPTZ")
    pending = [] if is_written else [(_type_of(source), target)]
    while pending:
        before, after = pending.pop()
        pending += zip(_parts(before), _parts(after), strict=False)
        if before["id"] in times.ROUNDED_DOWN and after["id"] in ("TIMESTAMP", TIMESTAMPTZ):
            return SqlError("invalid", "a time with nanoseconds would be rounded; cast it to TIMESTAMPTZ")
        scale = decimals.WIDTH_MAX if is_recursive and before["id"] == "DOUBLE" else numbers.common_size([before])[1]
        if after["id"] == "DECIMAL" and (kept := numbers.common_size([after])[1]) < scale:
            remedy = "cast the values that share its type, or the first term of a recursion, as in x::DECIMAL(38, 18)"
            return SqlError("invalid", f"a {before['id']} would be rounded to {kept} decimals; {remedy}")
    return None


def _parts(kind: Node) -> list[Node]:
    details = kind.get("type_info", {})
    items = [details["child_type"]] if "child_type" in details else []
    return items + [one["second"] for one in details.get("child_types", ())]


def _implicit_casts(plan: Node, casts: set[int | None]) -> Iterator[Node]:
    for node in statements.nodes(plan):
        if node["type"] == "OPERATOR_CAST" and not _is_explicit(node, casts):
            yield node
        for condition in node.get("conditions", ()):  # the casts of USING have no position
            sides = [condition[side] for side in ("left", "right") if side in condition]
            yield from [one for one in sides if one["type"] == "OPERATOR_CAST" and "query_location" not in one]


def _require_exact(cast: Node) -> None:
    """Raise `SqlError` if a cast rounds a string constant, or could round other text."""
    target, (source,) = cast["return_type"], cast["children"]
    while source["type"] == "OPERATOR_CAST" and _is_text(source) and _is_text(source["children"][0]):
        (source,) = source["children"]
    if source["type"] == "VALUE_CONSTANT":
        if isinstance(text := source["value"].get("value"), str) and _EXACT_TYPE.fullmatch(target["id"]):
            _require_exact_string(text, target)
    elif _is_text(source) and _ROUNDING_TYPE.fullmatch(kind := target["id"]):
        name = _name_of(source)
        what = f"{name} is text, which" if name and source["type"] == "BOUND_REF" else "text"
        remedy = "cast the other side to VARCHAR, or the text to a wide type: DECIMAL(38, 10) or TIMESTAMPTZ"
        raise SqlError("invalid", f"{what} cannot be compared with a {kind} as it is; {remedy}")


def _require_exact_string(text: str, target: Node) -> None:
    try:
        _, digits, exponent = Decimal(text).as_tuple()
    except InvalidOperation:  # DuckDB has other spellings, and reports what is no number
        return
    scale = target.get("type_info", {}).get("scale", 0)
    if isinstance(exponent, int) and exponent + scale < 0 and any(digits[exponent + scale :]):
        problem = f"the string '{text[:64]}' would be rounded to {scale} decimals, as a {target['id']}"
        raise SqlError("invalid", f"{problem}; give it as a number, without quotes")


def _misuses(plan: Node, casts: set[int | None], functions: set[str]) -> Iterator[tuple[str, Node]]:
    """Yield what is done, and to which expression."""
    pending: list[tuple[object, str]] = [(plan, "")]  # each with the function that takes it as an argument
    while pending:
        value, function = pending.pop()
        if isinstance(value, list):
            pending += [(item, function) for item in reversed(value)]
        if not isinstance(value, dict):
            continue
        kind, operands = value.get("type"), value.get("children", [])
        name = value["qname"]["path"][-1] if "qname" in value else ""
        if kind in ("ASCENDING", "DESCENDING"):
            verb, used = "sorted", [value["expression"]]
        elif "comparison" in value:  # of a join. Those that a correlated subquery adds are NOT DISTINCT FROM.
            verb, used = "compared", [] if "DISTINCT" in value["comparison"] else [value["left"], value["right"]]
        elif str(kind).startswith("COMPARE_"):
            verb, used = "compared", operands
        elif kind == "OPERATOR_CAST":
            is_allowed = function in _TAKING_JSON_TEXT or _is_json(value) or _is_explicit(value, casts)
            verb, used = "converted", [] if is_allowed else operands
        else:
            ordered = operands if name in _ORDERING else operands[1:2] if name in _ORDERING_BY_SECOND else []
            verb, used = "compared", ordered if name in functions else []
        yield from [(verb, one) for one in used if _is_json(one)]
        pending += [(one, name) for one in reversed(value.values()) if isinstance(one, list | dict)]


def _is_explicit(cast: Node, casts: set[int | None]) -> bool:
    """An implicit cast has the position of its operand. One without a position is in a macro."""
    at = cast.get("query_location")
    return at is None or (at in casts and at != cast["children"][0].get("query_location"))


def _is_json(expression: Node) -> bool:
    return bool(expression.get("return_type", {}).get("type_info", {}).get("alias") == "JSON")


def _type_of(expression: Node) -> Node:
    """A constant has its type in its value."""
    kind: Node = expression.get("return_type") or expression.get("value", {}).get("type", {"id": ""})
    return kind


def _is_text(expression: Node) -> bool:
    return bool(_type_of(expression)["id"] == "VARCHAR")


def _name_of(expression: Node) -> str | None:
    return next((node["alias"] for node in statements.nodes(expression) if node.get("alias")), None)
