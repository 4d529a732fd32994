"""Refuses the uses of a JSON column that DuckDB answers wrongly without an error.

It sorts and compares JSON as text, so 999 exceeds 2999. Next to an integer it rounds JSON, so 1.5 equals 2.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final, TypeAlias

import duckdb
import msgspec

from themis_server.schema.sql_names import folded, identifier
from themis_server.sql.engine import statements
from themis_server.sql.messages import SqlError, Table

Node: TypeAlias = dict[str, Any]
Values: TypeAlias = Sequence[object] | Mapping[str, object]

_PLAN: Final = "SELECT json_serialize_plan($1, skip_null := true, skip_empty := true, skip_default := true)"
_ORDERING: Final = frozenset(["min", "max", "least", "greatest", "median", "quantile", "quantile_disc"])
_ORDERING_BY_SECOND: Final = frozenset(["arg_min", "arg_max", "argmin", "argmax", "min_by", "max_by"])
_TAKING_JSON_TEXT: Final = frozenset(["||", "concat", "concat_ws", "string_agg", "group_concat", "listagg"])
_REMEDY: Final = (
    "say what it holds: x->>'$' gives a string, x::DOUBLE a number, x::VARCHAR[] a list, and x->>'name' a member. "
    "A column is JSON if it has objects, arrays or values of different kinds, which json_type(x) tells apart"
)


def check(connection: duckdb.DuckDBPyConnection, text: str, tables: Sequence[Table], values: Values = ()) -> None:
    """Raise `SqlError` if an admitted statement sorts, compares or implicitly casts JSON."""
    if not any(["JSON" in table.query for table in tables]):
        return
    tree = statements.syntax_tree(connection, text)
    named = set(map(folded, statements.needs_of(tree).names))
    if not (tables := [table for table in tables if folded(table.name) in named]):
        return
    if values:
        text = _with_literals(text, tree, values)
        tree = statements.syntax_tree(connection, text)
    written = list(statements.nodes(tree))
    casts = {node.get("query_location") for node in written if node.get("class") == "CAST"}
    functions = {node["function_name"].lower() for node in written if "function_name" in node}
    for verb, value in _misuses(_plan(connection, text, tables), "", casts, functions):
        name = next((node["alias"] for node in statements.nodes(value) if node.get("alias")), None)
        what = f"{name} is JSON, which" if name and value["type"] == "BOUND_REF" else "a JSON value"
        raise SqlError("invalid", f"{what} cannot be {verb} as it is; {_REMEDY}")


def _with_literals(text: str, tree: Node, values: Values) -> str:
    """A plan needs the types of its parameters."""
    named = values.items() if isinstance(values, Mapping) else enumerate(values, 1)
    by_name, encoded = {str(name).lower(): value for name, value in named}, bytearray(text.encode())
    found = {one["query_location"]: one for one in statements.nodes(tree) if one.get("class") == "PARAMETER"}
    for at, node in sorted(found.items(), reverse=True):
        if (name := node["identifier"].lower()) in by_name:
            literal = duckdb.ConstantExpression(by_name[name])
            encoded[at : at + node["query_location_length"]] = f"({literal})".encode()
    return encoded.decode()


def _plan(connection: duckdb.DuckDBPyConnection, text: str, tables: Sequence[Table]) -> Node:
    """Bind over empty tables, since a scan of Parquet cannot be serialized. Running the statement reports any error."""
    connection.begin()
    try:
        for table in tables:
            relation = connection.sql(f"FROM {identifier(table.name)}")
            columns = zip(relation.columns, relation.types, strict=True)
            empty = ", ".join([f"NULL::{kind} AS {identifier(name)}" for name, kind in columns])
            connection.execute(f"CREATE OR REPLACE VIEW {identifier(table.name)} AS SELECT {empty}")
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
