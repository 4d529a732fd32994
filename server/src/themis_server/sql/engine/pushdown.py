"""Finds in DuckDB's plan of a statement which points of its time series it can read.

The statement is planned over *stand-ins*, which have the columns of its tables and no statistics. So the plan is right
for any rows, and a point that fails the filters above every scan of its table cannot change the result. DuckDB has by
then folded constants and moved filters through subqueries and joins. What is not understood here selects all points.
"""

from __future__ import annotations

import functools
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final, NamedTuple, TypeAlias

import duckdb
import msgspec

from themis_server.schema.sql_names import identifier, literal
from themis_server.sql.messages import FILTERS_MAX, RANGES_MAX, TEXTS_MAX, PointSelection, TableDescription
from themis_server.timeseries.ranges import Ranges, covering
from themis_server.timeseries.rows import DAY_NS
from themis_server.timeseries.times import TIME_MAX, TIME_MIN

Node: TypeAlias = dict[str, Any]

_PLAN: Final = (
    "SELECT json_serialize_plan($1, optimize := true, skip_null := true, skip_empty := true, skip_default := true)"
)
_SCAN: Final = "repeat_row"
"""No statement may call it itself."""
_ROW_BY_ROW: Final = ("LOGICAL_FILTER", "LOGICAL_PROJECTION")
_TIME_COLUMN: Final = 0
_PLAIN_TEXT: Final = {"id": "VARCHAR"}
"""A type with a collation has further members, and so has JSON."""
_TIMESTAMPTZ: Final = "TIMESTAMP WITH TIME ZONE"
_NS_PER_UNIT: Final = {_TIMESTAMPTZ: 1000, "TIMESTAMPTZ_NS": 1, "TIMESTAMP": 1000, "TIMESTAMP_NS": 1, "DATE": DAY_NS}
_SHIFT_BY_CAST: Final = {_TIMESTAMPTZ: 1000, "TIMESTAMPTZ_NS": 0}
_SHIFT_BY_ZONE: Final = 3 * DAY_NS
"""A cast rounds a time, and one to a date or a local time also adds an offset."""
_ROUNDED_DOWN: Final = "make_timestamptz(-(//(epoch_ns(time), 1000), __cast(<(%(epoch_ns(time), 1000), 0))))"
"""How the PostgreSQL port makes microseconds of nanoseconds. DuckDB itself makes a range of `date_trunc`."""
_EQUAL: Final = frozenset(["COMPARE_EQUAL", "COMPARE_NOT_DISTINCT_FROM", "COMPARE_IN"])
_LOWER: Final = {"COMPARE_GREATERTHAN": False, "COMPARE_GREATERTHANOREQUALTO": True}
_UPPER: Final = {"COMPARE_LESSTHAN": False, "COMPARE_LESSTHANOREQUALTO": True}
"""With whether they include the bound. DuckDB puts the constant on the right."""


class _Selection(NamedTuple):
    """The points that may satisfy a condition."""

    ranges: Ranges = ((TIME_MIN, TIME_MAX),)
    texts: Mapping[int, frozenset[str]] = {}
    """The values that some columns can have, by their positions."""


_ALL: Final = _Selection()
_NONE: Final = _Selection(())
_Output: TypeAlias = int | _Selection
"""What an operator yields: a column of the table, or the outcome of a condition."""


class _Scan(NamedTuple):
    table: str
    selection: _Selection
    outputs: Sequence[_Output]


def stand_in(table: TableDescription) -> str:
    """Return the query of a table for planning."""
    columns = ", ".join([f"#{at} AS {identifier(one.name)}" for at, one in enumerate(table.columns, 1)])
    row = ", ".join([*[f"CAST(NULL AS {one.type})" for one in table.columns], literal(table.name)])
    return f"SELECT {columns} FROM {_SCAN}({row}, num_rows = 1000000)"


def selections(
    connection: duckdb.DuckDBPyConnection, query: str, tables: Sequence[TableDescription]
) -> tuple[PointSelection, ...]:
    """Return the points that a query without parameters can read, of some tables. One that is absent needs all."""
    ((serialized,),) = connection.execute(_PLAN, [query]).fetchall()
    found = {table.name: _NONE for table in tables}
    try:
        plan = msgspec.json.decode(serialized)
        if plan["error"]:  # running it reports the error, unless only the serializer has one
            return ()
        for scan in _scans(plan["plans"]):
            if scan.table in found:
                found[scan.table] = _either(found[scan.table], scan.selection)
    except (msgspec.DecodeError, RecursionError):  # it has a constant that JSON lacks, or is very deep
        return ()
    return tuple([_message(found[table.name], table) for table in tables])


def _message(selection: _Selection, table: TableDescription) -> PointSelection:
    ranges, texts = selection
    hull = ranges if len(ranges) <= RANGES_MAX else ((ranges[0][0], ranges[-1][1]),)
    named = [(table.columns[at].name, tuple(sorted(one))) for at, one in texts.items() if len(one) <= TEXTS_MAX]
    return PointSelection(table.name, hull, tuple(named[:FILTERS_MAX]))


# Operators


def _scans(operators: Sequence[Node]) -> Iterator[_Scan]:
    for operator in operators:
        if (scan := _filtered_scan(operator)) is not None:
            yield scan
        else:
            yield from _scans(operator.get("children", ()))


def _filtered_scan(operator: Node) -> _Scan | None:
    """Return the scan of a stand-in, if an operator does no more than filter one and compute columns."""
    kind, children = operator["type"], operator.get("children", ())
    if kind == "LOGICAL_GET" and operator["qname"]["path"][-1] == _SCAN:
        columns = [one.get("index", 0) for one in operator.get("column_indexes", ())]
        outputs = _projected(columns, operator.get("projection_ids"))
        return _Scan(operator["parameters"][-1]["value"], _ALL, outputs)
    is_long_list = operator.get("join_type") == "MARK" and children[1]["type"] == "LOGICAL_CHUNK_GET"
    if not (kind in _ROW_BY_ROW or is_long_list) or (scan := _filtered_scan(children[0])) is None:
        return None
    if kind == "LOGICAL_PROJECTION":
        return scan._replace(outputs=[_output(one, scan.outputs) for one in operator.get("expressions", ())])
    if is_long_list:  # IN with many constants is a join, which adds a column with the outcome
        outcome = _in_list(operator.get("conditions", ()), children[1]["collection"]["values"], scan.outputs)
        return scan._replace(outputs=[*_projected(scan.outputs, operator.get("left_projection_map")), outcome])
    conditions = [_selection(one, scan.outputs) for one in operator.get("expressions", ())]
    selection = functools.reduce(_both, conditions, scan.selection)
    return _Scan(scan.table, selection, _projected(scan.outputs, operator.get("projection_map")))


def _output(expression: Node, inputs: Sequence[_Output]) -> _Output:
    """Of a computed value nothing is known, as of a condition that any point may satisfy."""
    return inputs[expression.get("index", 0)] if expression["type"] == "BOUND_REF" else _ALL


def _projected(outputs: Sequence[_Output], positions: Sequence[int] | None) -> Sequence[_Output]:
    return [outputs[at] for at in positions] if positions else outputs


def _in_list(conditions: Sequence[Node], columns: Sequence[list[Node]], inputs: Sequence[_Output]) -> _Selection:
    match conditions, columns:
        case [{"comparison": "COMPARE_EQUAL", "left": left, "right": {"type": "BOUND_REF"}}], [values]:
            return _among(left, [one for one in values if not one["is_null"]], inputs)
    return _ALL


# Conditions


def _selection(condition: Node, inputs: Sequence[_Output]) -> _Selection:
    kind, children = condition["type"], condition.get("children", ())
    if kind == "BOUND_REF":
        return outcome if isinstance(outcome := _output(condition, inputs), _Selection) else _ALL
    if kind in ("CONJUNCTION_AND", "CONJUNCTION_OR"):
        parts = [_selection(one, inputs) for one in children]
        return functools.reduce(_both if kind == "CONJUNCTION_AND" else _either, parts)
    values = [one["value"] for one in children[1:] if one["type"] == "VALUE_CONSTANT" and not one["value"]["is_null"]]
    if not values or len(values) < len(children) - 1:
        return _ALL
    operand = children[0]
    if kind in _EQUAL:
        return _among(operand, values, inputs)
    if kind in _LOWER:
        return _between(operand, (values[0], _LOWER[kind]), None, inputs)
    if kind in _UPPER:
        return _between(operand, None, (values[0], _UPPER[kind]), inputs)
    if kind == "COMPARE_BETWEEN":
        includes = [condition["function_data"].get(f"{end}_inclusive", True) for end in ("lower", "upper")]
        return _between(operand, (values[0], includes[0]), (values[1], includes[1]), inputs)
    return _ALL


def _among(operand: Node, values: Sequence[Node], inputs: Sequence[_Output]) -> _Selection:
    column = _output(operand, inputs)
    kinds = [operand.get("return_type"), *[one["type"] for one in values]]
    if isinstance(column, int) and all([kind == _PLAIN_TEXT for kind in kinds]):
        return _Selection(texts={column: frozenset([one["value"] for one in values])})
    times = [_between(operand, (one, True), (one, True), inputs) for one in values]
    return _Selection(covering([span for one in times for span in one.ranges]))


def _between(
    operand: Node, lower: tuple[Node, bool] | None, upper: tuple[Node, bool] | None, inputs: Sequence[_Output]
) -> _Selection:
    """Each bound is a constant, with whether it is included."""
    kind = operand.get("return_type", {}).get("id")
    shift = _shift(operand, inputs)
    if shift is None or any([bound[0]["type"]["id"] != kind for bound in (lower, upper) if bound]):
        return _ALL
    unit = _NS_PER_UNIT[kind]
    start = TIME_MIN if lower is None else max(lower[0]["value"] * unit + (not lower[1]) - shift, TIME_MIN)
    end = TIME_MAX if upper is None else min(upper[0]["value"] * unit + upper[1] + shift, TIME_MAX)
    return _Selection(((start, end),)) if start < end else _NONE


def _shift(expression: Node, inputs: Sequence[_Output]) -> int | None:
    """Return by how many nanoseconds a time can differ from that of its point; None if it has no such bound."""
    if (kind := expression.get("return_type", {}).get("id")) not in _NS_PER_UNIT:
        return None
    if expression["type"] == "BOUND_REF":
        return 0 if _output(expression, inputs) == _TIME_COLUMN else None
    if _spelled(expression, inputs) == _ROUNDED_DOWN:
        return _SHIFT_BY_CAST[_TIMESTAMPTZ]
    if expression["type"] == "OPERATOR_CAST" and (inner := _shift(expression["children"][0], inputs)) is not None:
        is_instant = expression["children"][0]["return_type"]["id"] in _SHIFT_BY_CAST
        return inner + (_SHIFT_BY_CAST.get(kind, _SHIFT_BY_ZONE) if is_instant else _SHIFT_BY_ZONE)
    return None


def _spelled(expression: Node, inputs: Sequence[_Output]) -> str:
    """Write an expression as calls of functions."""
    if expression["type"] == "BOUND_REF":
        return "time" if _output(expression, inputs) == _TIME_COLUMN else "?"
    if expression["type"] == "VALUE_CONSTANT":
        return repr(expression["value"].get("value"))
    arguments = ", ".join([_spelled(one, inputs) for one in expression.get("children", ())])
    return f"{expression['qname']['path'][-1]}({arguments})" if "qname" in expression else "?"


def _both(first: _Selection, second: _Selection) -> _Selection:
    spans = [(max(one[0], other[0]), min(one[1], other[1])) for one in first.ranges for other in second.ranges]
    texts = {**first.texts, **{at: one & first.texts.get(at, one) for at, one in second.texts.items()}}
    return _Selection(covering([one for one in spans if one[0] < one[1]]), texts) if all(texts.values()) else _NONE


def _either(first: _Selection, second: _Selection) -> _Selection:
    if not (first.ranges and second.ranges):
        return first if first.ranges else second
    texts = {at: one | second.texts[at] for at, one in first.texts.items() if at in second.texts}
    return _Selection(covering([*first.ranges, *second.ranges]), texts)
