"""The rules for times. DuckDB rounds nanoseconds up, even into the next year, and takes BST for Bangladesh."""

from __future__ import annotations

import re
from collections.abc import Container, Iterator, Sequence
from functools import partial
from typing import Final

import duckdb

from themis_server.schema.sql_names import literal
from themis_server.schema.table_types import TIMESTAMPTZ, TIMESTAMPTZ_NS
from themis_server.sql.engine.exact.trees import (
    STRING,
    Node,
    Operand,
    Site,
    Trees,
    arguments_of,
    compared_by,
    function_of,
)
from themis_server.sql.messages import SqlError

ROUNDED_DOWN: Final = {
    TIMESTAMPTZ_NS: "date_trunc('microseconds', x0)",
    "TIMESTAMP_NS": "timezone('UTC', date_trunc('microseconds', timezone('UTC', x0)))",
}

_ABBREVIATIONS: Final = (
    "ACT|AET|AGT|ART|AST|BET|BST|CAT|CNT|CST|CTT|EAT|ECT|IET|IST|JST|MIT|NET|NST|PLT|PNT|PRT|PST|SST|VST"
)
"""ICU has a region for each, though the time zone database does not."""
_ZONE: Final = rf"(?i)^\s*(?:{_ABBREVIATIONS})\s*$"
_ZONE_IN_TIME: Final = rf"(?i)(?:^|[^a-z/])(?:{_ABBREVIATIONS}|CET|EET|MET|WET)\b"
"""After a time, CET means winter time, but ICU applies summer time."""
_AMBIGUOUS: Final = "an abbreviation does not tell the time zone; give a name such as 'Europe/London', or an offset"
_ZONE_ARGUMENT: Final = {("timezone", 2): 0, ("time_bucket", 3): 2, ("make_timestamptz", 7): 6}
_ZONED: Final = (TIMESTAMPTZ, "TIMESTAMPTZ", TIMESTAMPTZ_NS)
_COARSE: Final = ("DATE", "TIME", "TIMETZ", "TIMESTAMP", "DATETIME", "TIMESTAMPTZ", TIMESTAMPTZ)
_KEEPING_NANOSECONDS: Final = frozenset(["+", "-", "epoch_ns", "nanosecond", "strftime", "timezone"])
_TAKING_TIMES: Final = """SELECT DISTINCT function_name FROM duckdb_functions()
    WHERE function_type = 'scalar' AND list_has_any(parameter_types, ['TIMESTAMP', 'TIMESTAMP WITH TIME ZONE'])"""
_CLAMPED: Final = """CASE WHEN CAST(x0 AS TIMESTAMPTZ) > '2262-04-01' THEN CAST('infinity' AS TIMESTAMPTZ_NS)
    WHEN CAST(x0 AS TIMESTAMPTZ) < '1677-10-01' THEN '-infinity' ELSE CAST(x0 AS TIMESTAMPTZ_NS) END"""
"""Nanoseconds reach only these years."""
_BEYOND_TYPE: Final = {
    "DATE": re.compile(r"\d[T ]\d\d:\d\d(?:.*[+-]0?[1-9]|[:.0]*[1-9])|\d[T ](?:0?[1-9]|00:0?[1-9])"),
    **dict.fromkeys(["TIMESTAMP", "TIMESTAMP_NS"], re.compile(r":\d\d(?:\.\d*)? ?[+-][0:]*[1-9]")),
}
"""A time of day or an offset, which DuckDB drops from a string beside the type."""


def functions_in_microseconds(connection: duckdb.DuckDBPyConnection) -> frozenset[str]:
    """Return the functions that would round nanoseconds, or do not take them."""
    return frozenset([name for (name,) in connection.execute(_TAKING_TIMES).fetchall()]) - _KEEPING_NANOSECONDS


def require_known_zone(time: str, pattern: str = _ZONE_IN_TIME) -> None:
    """Raise `SqlError` if the text of a time has an abbreviated zone."""
    if re.search(pattern, time):
        raise SqlError("invalid", f"in '{time[:64]}', {_AMBIGUOUS}")


def is_cut(text: str, kind: str) -> bool:
    """Whether a string would become another time, as a value of a type."""
    return kind in _BEYOND_TYPE and _BEYOND_TYPE[kind].search(text) is not None


def zones_of(node: Node) -> Iterator[Site]:
    """Yield an operand that may name a zone. `misuses` checks the constants that are cast implicitly."""
    name, arguments = function_of(node), arguments_of(node)
    if (at := _ZONE_ARGUMENT.get((name, len(arguments)))) is not None:
        yield Site(partial(_guard_zone, _ZONE), [arguments[at]])
    elif name in ("strptime", "try_strptime") and len(arguments) == 2:
        if "%Z" in arguments[1].get("literal", {}).get("text", "%Z"):
            yield Site(partial(_guard_zone, _ZONE_IN_TIME), arguments[:1])
    elif _cast_to(node) in _ZONED:
        yield Site(partial(_guard_zone, _ZONE_IN_TIME), [node["child"]])


def nanoseconds_of(node: Node, in_microseconds: Container[str]) -> Iterator[Site]:
    """Yield the operands that DuckDB mishandles if they have nanoseconds."""
    if (name := function_of(node)) in in_microseconds:
        yield Site(_round_down, arguments_of(node))
    elif name == "-" and len(node["arguments"]) == 2:
        yield Site(_subtract, arguments_of(node))
    elif _cast_to(node) in _COARSE:
        yield Site(_round_down, [node["child"]])
    elif operands := compared_by(node):
        yield Site(_compare_with_nanoseconds, operands)


def strings_of(node: Node) -> Iterator[Site]:
    """Yield the operands of a comparison, of which a string may be a time."""
    if operands := compared_by(node):
        yield Site(_compare_with_string, operands)


def _cast_to(node: Node) -> str:
    return str(node["type_expr"].get("type_name", "")).upper() if node["type"] == "OPERATOR_CAST" else ""


def _guard_zone(pattern: str, trees: Trees, node: Node, operands: Sequence[Operand]) -> None:
    (one,) = operands
    failure = "NULL" if node.get("try_cast") or function_of(node) == "try_strptime" else f"error({literal(_AMBIGUOUS)})"
    if one.kind == STRING and failure != "NULL":
        require_known_zone(one.constant or "", pattern)
    elif one.kind in (STRING, "VARCHAR"):
        guarded = f"CASE WHEN regexp_matches(zoned, {literal(pattern)}) THEN {failure} ELSE zoned END"
        trees.replace(one.node, f"invoke(lambda zoned: {guarded}, x0)")


def _round_down(trees: Trees, _node: Node, operands: Sequence[Operand]) -> None:
    for one in operands:
        if one.kind in ROUNDED_DOWN:
            trees.replace(one.node, ROUNDED_DOWN[one.kind])


def _subtract(trees: Trees, node: Node, operands: Sequence[Operand]) -> None:
    """An interval has only microseconds."""
    if operands[1].kind != "INTERVAL":
        _round_down(trees, node, operands)


def _compare_with_nanoseconds(trees: Trees, _node: Node, operands: Sequence[Operand]) -> None:
    if any([one.kind in ROUNDED_DOWN for one in operands]):
        for one in operands:
            if one.kind == STRING or one.kind in _COARSE:
                trees.replace(one.node, _CLAMPED)
            elif one.kind == "TIMESTAMP_NS":
                trees.replace(one.node, "timezone('UTC', x0)")


def _compare_with_string(trees: Trees, _node: Node, operands: Sequence[Operand]) -> None:
    """One write can turn a column of dates into one of instants, and must not change what a string means."""
    if any([is_cut(one.constant or "", other.kind) for one in operands for other in operands[:2]]):
        for one in operands:
            if one.kind == STRING:
                trees.replace(one.node, "CAST(x0 AS TIMESTAMPTZ)")
