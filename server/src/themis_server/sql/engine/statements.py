"""Admits one SELECT that only reads tables, and finds their names."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final

import duckdb
import msgspec

from themis_server.sql.messages import READ_ONLY, NeedTables, SqlError

_NO_COPY: Final = "SQL has no COPY; save a SELECT with `themis export --sql`, and load a file with `themis import`"
_NO_WRITES: Final = {
    duckdb.StatementType.EXPLAIN: "EXPLAIN",
    duckdb.StatementType.SET: "SET",
    duckdb.StatementType.TRANSACTION: "transactions",
}
_READING_NODES: Final = frozenset(["SELECT_NODE", "SET_OPERATION_NODE", "RECURSIVE_CTE_NODE", "CTE_NODE"])
_TABLE_FUNCTIONS: Final = frozenset(
    ["generate_series", "json_each", "json_tree", "pg_timezone_names", "range", "repeat", "unnest"]
)
"""Others read files, change settings or run text as SQL."""
_CATALOG_SCHEMAS: Final = frozenset(["information_schema", "pg_catalog"])
_SERIALIZE: Final = "SELECT json_serialize_sql($1, skip_null := true, skip_empty := true, skip_default := true)"


def admitted_tree(connection: duckdb.DuckDBPyConnection, text: str) -> dict[str, Any]:
    """Return the syntax tree of a statement. Raises `SqlError`, and DuckDB's error for bad syntax."""
    kinds = [statement.type for statement in connection.extract_statements(text)]
    if not kinds:
        raise SqlError("syntax", "the statement is empty")
    if duckdb.StatementType.MULTI in kinds:
        raise SqlError("unsupported", "a PIVOT must list its columns: write ON region IN ('north', 'south')")
    if other := next(filter(None, map(_NO_WRITES.get, kinds)), None):
        raise SqlError("unsupported", f"SQL does not support {other} here; send one SELECT by itself")
    if duckdb.StatementType.COPY in kinds:
        raise SqlError("unsupported", _NO_COPY)
    if set(kinds) != {duckdb.StatementType.SELECT}:
        raise SqlError("writes", READ_ONLY)
    if len(kinds) > 1:
        raise SqlError("unsupported", f"the text has {len(kinds)} statements; send one at a time")
    tree = syntax_tree(connection, text)
    for node in nodes(tree):
        _check(node)
    return tree


def syntax_tree(connection: duckdb.DuckDBPyConnection, text: str) -> dict[str, Any]:
    """Return the syntax tree of a SELECT. Raises `SqlError`."""
    ((serialized,),) = connection.execute(_SERIALIZE, [text]).fetchall()
    tree: dict[str, Any] = msgspec.json.decode(serialized)
    if tree["error"]:
        raise SqlError("unsupported", tree["error_message"])
    return tree


def needs_of(tree: dict[str, Any]) -> NeedTables:
    """Return what a syntax tree reads."""
    names, reads_catalog = set(), False
    for node in nodes(tree):
        if node["type"] == "BASE_TABLE":
            *schemas, name = node["qualified_name"]["path"]
            names.add(name)
            is_in_catalog = not _CATALOG_SCHEMAS.isdisjoint(map(str.lower, schemas))
            reads_catalog |= is_in_catalog or name.lower().startswith(("pg_", "duckdb_", "sqlite_"))
        reads_catalog |= node["type"] == "SHOW_REF" and "query" not in node
    return NeedTables(tuple(sorted(names)), reads_catalog)


def as_subquery(text: str) -> str:
    """Blank the semicolons around an admitted statement, so that it can be nested and its positions stay."""
    if ";" not in text:
        return text
    encoded = bytearray(text.encode())
    for at, _ in duckdb.tokenize(text):
        if encoded[at : at + 1] == b";":
            encoded[at : at + 1] = b" "
    return encoded.decode()


def with_literals(
    connection: duckdb.DuckDBPyConnection, text: str, values: Sequence[object] | Mapping[str, object]
) -> str:
    """Return a SELECT with constants in place of its parameters, which a serialized plan cannot have."""
    if not values:
        return text
    named = values.items() if isinstance(values, Mapping) else enumerate(values, 1)
    by_name, encoded = {str(name).lower(): value for name, value in named}, bytearray(text.encode())
    tree = syntax_tree(connection, text)
    found = {one["query_location"]: one for one in nodes(tree) if one.get("class") == "PARAMETER"}
    for at, node in sorted(found.items(), reverse=True):
        if (name := node["identifier"].lower()) in by_name:
            encoded[at : at + node["query_location_length"]] = f"({duckdb.ConstantExpression(by_name[name])})".encode()
    return encoded.decode()


def _check(node: dict[str, Any]) -> None:
    kind = node["type"]
    position = node.get("query_location")
    if kind.endswith("_NODE") and kind not in _READING_NODES:  # a WITH can hold a write
        raise SqlError("writes", READ_ONLY)
    if kind == "TABLE_FUNCTION" and (name := node["function"].get("function_name", "").lower()) not in _TABLE_FUNCTIONS:
        allowed = ", ".join(sorted(_TABLE_FUNCTIONS))
        raise SqlError("unsupported", f"the table function {name} is not available; these are: {allowed}", position)
    if kind == "TYPE" and node["type_name"] == "DECIMAL" and "children" not in node:
        remedy = "give a precision and a scale, as in numeric(38, 10)"
        raise SqlError("unsupported", f"numeric alone would round to three decimals; {remedy}", position)


def nodes(tree: object) -> Iterator[dict[str, Any]]:
    """Yield the nodes of a syntax tree."""
    pending = [tree]
    while pending:
        value = pending.pop()
        if isinstance(value, list):
            pending += value
        elif isinstance(value, dict):
            pending += value.values()
            if isinstance(value.get("type"), str):
                yield value
