"""Refuses the uses of JSON and of text that DuckDB answers wrongly without an error.

It sorts and compares JSON as text, so 999 exceeds 2999. Next to an integer it rounds both, so '1.5' equals 2.
"""

from __future__ import annotations

import functools
import hashlib
import re
from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal, InvalidOperation
from typing import Any, Final, TypeAlias

import duckdb
import msgspec

from themis_server.schema.sql_names import folded, identifier
from themis_server.sql.engine import statements
from themis_server.sql.messages import NeedTables, SqlError, Table

Node: TypeAlias = dict[str, Any]
Values: TypeAlias = Sequence[object] | Mapping[str, object]

_REMEMBERED_MAX: Final = 1024
_ITEMS_PLANNED: Final = 32
_PLAN: Final = "SELECT json_serialize_plan($1, skip_null := true, skip_empty := true, skip_default := true)"
_ORDERING: Final = frozenset(["min", "max", "least", "greatest", "median", "quantile", "quantile_disc"])
_ORDERING_BY_SECOND: Final = frozenset(["arg_min", "arg_max", "argmin", "argmax", "min_by", "max_by"])
_TAKING_JSON_TEXT: Final = frozenset(["||", "concat", "concat_ws", "string_agg", "group_concat", "listagg"])
_QUOTED_FRACTION: Final = re.compile(r"['$]\s*+[+-]?(?:[\d_]++[.eE]|\.\d)")
"""A statement without one and without tables is spared the planning."""
_EXACT_TYPE: Final = re.compile(r"U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER|DECIMAL")
_ROUNDING_TYPE: Final = re.compile(rf"{_EXACT_TYPE.pattern}|FLOAT|DOUBLE|DATE|TIME.*")
_REMEDY: Final = (
    "say what it holds: x->>'$' gives a string, x::DOUBLE a number, x::VARCHAR[] a list, and x->>'name' a member. "
    "A column is JSON if it has objects, arrays or values of different kinds, which json_type(x) tells apart"
)


class MisuseCheck:
    """Plans the statements of one process. That takes as long as a short one runs, so it remembers which passed."""

    def __init__(self, connection: duckdb.DuckDBPyConnection) -> None:
        self._connection = connection
        self._passed: set[bytes] = set()
        self._empty_view = functools.lru_cache(_REMEMBERED_MAX)(self._empty_view_anew)

    def __call__(self, text: str, needs: NeedTables, tables: Sequence[Table], values: Values = ()) -> None:
        """Raise `SqlError` if an admitted statement sorts, compares or implicitly casts JSON, or may round text."""
        named = set(map(folded, needs.names))
        views = [self._empty_view(table.name, table.query) for table in tables if folded(table.name) in named]
        statement = f"{text} {values}"
        if not (views or _QUOTED_FRACTION.search(statement)):
            return
        digest = hashlib.blake2b(repr((statement, views)).encode()).digest()
        if digest not in self._passed:
            _check(self._connection, text, views, values)
            if len(self._passed) == _REMEMBERED_MAX:
                self._passed.clear()
            self._passed.add(digest)

    def _empty_view_anew(self, name: str, _query: str) -> str:
        """Return the definition of a table without its rows, since a scan of Parquet cannot be serialized."""
        relation = self._connection.sql(f"FROM {identifier(name)}")
        columns = zip(relation.columns, relation.types, strict=True)
        empty = ", ".join([f"NULL::{kind} AS {identifier(column)}" for column, kind in columns])
        return f"CREATE OR REPLACE VIEW {identifier(name)} AS SELECT {empty}"


def _check(connection: duckdb.DuckDBPyConnection, text: str, views: Sequence[str], values: Values) -> None:
    tree = statements.syntax_tree(connection, text)
    if values:
        text = _with_literals(text, tree, values)
        tree = statements.syntax_tree(connection, text)
    written = list(statements.nodes(tree))
    casts = {node.get("query_location") for node in written if node.get("class") == "CAST"}
    functions = {node["function_name"].lower() for node in written if "function_name" in node}
    plan = _plan(connection, text, views)
    for verb, value in _misuses(plan, "", casts, functions):
        name = _name_of(value)
        what = f"{name} is JSON, which" if name and value["type"] == "BOUND_REF" else "a JSON value"
        raise SqlError("invalid", f"{what} cannot be {verb} as it is; {_REMEDY}")
    for cast in _implicit_casts(plan, casts):
        _require_exact(cast)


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


def _with_literals(text: str, tree: Node, values: Values) -> str:
    """A plan needs the types of its parameters."""
    named = values.items() if isinstance(values, Mapping) else enumerate(values, 1)
    by_name, encoded = {str(name).lower(): value for name, value in named}, bytearray(text.encode())
    found = {one["query_location"]: one for one in statements.nodes(tree) if one.get("class") == "PARAMETER"}
    for at, node in sorted(found.items(), reverse=True):
        if (name := node["identifier"].lower()) in by_name:
            literal = duckdb.ConstantExpression(_shortened(by_name[name]))
            encoded[at : at + node["query_location_length"]] = f"({literal})".encode()
    return encoded.decode()


def _shortened(value: object) -> object:
    """A long list has the type of its first items."""
    if not isinstance(value, list):
        return value
    return [_shortened(item) for item in value if item is not None][:_ITEMS_PLANNED]


def _plan(connection: duckdb.DuckDBPyConnection, text: str, views: Sequence[str]) -> Node:
    """Bind over other views. Running the statement reports any error."""
    connection.begin()
    try:
        for view in views:
            connection.execute(view)
        ((serialized,),) = connection.execute(_PLAN, [text]).fetchall()
    finally:
        connection.rollback()
    plan: Node = msgspec.json.decode(serialized)
    return plan


def _misuses(value: object, function: str, casts: set[int | None], functions: set[str]) -> Iterator[tuple[str, Node]]:
    """Yield what is done, and to which expression. `function` is the one that takes `value` as an argument."""
    if isinstance(value, list):
        for item in value:
            yield from _misuses(item, function, casts, functions)
    elif isinstance(value, dict):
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
        yield from _misuses(list(value.values()), name, casts, functions)


def _is_explicit(cast: Node, casts: set[int | None]) -> bool:
    """An implicit cast has the position of its operand. One without a position is in a macro."""
    at = cast.get("query_location")
    return at is None or (at in casts and at != cast["children"][0].get("query_location"))


def _is_json(expression: Node) -> bool:
    return bool(expression.get("return_type", {}).get("type_info", {}).get("alias") == "JSON")


def _is_text(expression: Node) -> bool:
    """A constant has its type in its value."""
    kind = expression.get("return_type") or expression.get("value", {}).get("type", {})
    return bool(kind.get("id") == "VARCHAR")


def _name_of(expression: Node) -> str | None:
    return next((node["alias"] for node in statements.nodes(expression) if node.get("alias")), None)
