"""SQL expressions that write values as JSON. DuckDB's `to_json` would round decimals, also within JSON values."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

import msgspec
from duckdb.sqltypes import DuckDBPyType

from themis_server.schema.sql_names import literal
from themis_server.schema.table_types import TIMESTAMPTZ, TIMESTAMPTZ_NS
from themis_server.sql.engine.decimals import QUOTIENT_SCALE

_AS_WRITTEN: Final = frozenset(
    ["boolean", "decimal", "bignum"]
    + [f"{sign}{size}" for sign in ("", "u") for size in ("tinyint", "smallint", "integer", "bigint", "hugeint")]
)
_TEXT_BYTES_MAX: Final = 2048
"""Of the texts of a row that DuckDB encodes. It works on 2,048 rows at once, and needs ten times their size."""


def row_expressions(names: Sequence[str], types: Sequence[DuckDBPyType]) -> str:
    """Return the expression that makes a JSON object and a comma of a relation's columns.

    If there are texts, a second one follows, with the long ones for `with_long_texts`. Each leaves a gap in the first.
    """
    values = {f"#{number}": _value(f"#{number}", kind, 0) for number, kind in enumerate(types, 1)}
    texts = {name: str(kind) for name, kind in zip(values, types, strict=True) if kind.id == "varchar"}
    is_long = {name: f"strlen({name}) > {_TEXT_BYTES_MAX // len(texts)}" for name in texts}
    for name, kind in texts.items():
        values[name] = f"CASE WHEN {is_long[name]} THEN chr(0) || '{kind[0]}' ELSE {values[name]} END"
    row = f"encode({_object(names, list(values.values()), '},')})"
    if not texts:
        return row
    long_texts = ", ".join([f"CASE WHEN {is_long[name]} THEN encode({name}) END" for name in texts])
    return f"{row}, CASE WHEN {' OR '.join(is_long.values())} THEN [{long_texts}] END"


def with_long_texts(row: bytes, texts: Sequence[bytes | None]) -> bytes:
    """Fill the gaps of a row. A gap is a zero byte, which no JSON has, and J for the type JSON or V for VARCHAR."""
    first, *rest = row.split(b"\0")
    parts = [first]
    for text, after in zip(filter(None, texts), rest, strict=True):
        parts += (text if after.startswith(b"J") else msgspec.json.encode(text.decode()), after[1:])
    return b"".join(parts)


def iso_expression(value: str, sql_type: str) -> str:
    """Return the expression that writes a timestamp in ISO 8601; an instant in UTC."""
    if sql_type == TIMESTAMPTZ_NS:
        in_utc = _iso(f"timezone('UTC', {value})")
        return f"regexp_replace({in_utc}, '(\\d)$', '\\1Z')"
    if sql_type == TIMESTAMPTZ:
        in_utc = _iso(f"make_timestamp(epoch_us({value}))")
        return f"CASE WHEN isfinite({value}) THEN {in_utc} || 'Z' ELSE CAST({value} AS VARCHAR) END"
    return _iso(value)


def _object(names: Sequence[str], values: Sequence[str], closing: str = "}") -> str:
    keys = [literal(msgspec.json.encode(name).decode() + ":") for name in names]
    return _joined("{", [f"{key}, {value}" for key, value in zip(keys, values, strict=True)], closing)


def _joined(opening: str, items: Sequence[str], closing: str) -> str:
    return f"concat('{opening}', " + ", ',', ".join(items or ["''"]) + f", '{closing}')"


def _value(value: str, kind: DuckDBPyType, depth: int) -> str:
    return f"coalesce({_present(value, kind, depth)}, 'null')"


def _present(value: str, kind: DuckDBPyType, depth: int) -> str:
    """Return the JSON of a value, or NULL for NULL."""
    text = f"CAST({value} AS VARCHAR)"
    if kind.id == "decimal" and len({digits for _, digits in kind.children}) == 1:
        return f"replace({text}, '.', '0.')"  # with no digit before the point, it has no zero there either
    if kind.id == "decimal" and dict(kind.children)["scale"] == QUOTIENT_SCALE:
        return f"regexp_replace({text}, '(\\.\\d+?)0+$', '\\1')"  # 3.5, and not 3.500000000000000000
    if kind.id in _AS_WRITTEN or str(kind) == "JSON":
        return text
    if kind.id in ("float", "double"):
        named = f"CASE WHEN isnan({value}) THEN '\"NaN\"' WHEN {value} > 0 THEN '\"Infinity\"'"
        return f"CASE WHEN isfinite({value}) THEN {text} ELSE {named} WHEN {value} < 0 THEN '\"-Infinity\"' END END"
    if kind.id.startswith("timestamp"):
        return f"'\"' || {iso_expression(value, str(kind))} || '\"'"
    if kind.id == "blob":
        return f"'\"' || to_base64({value}) || '\"'"
    if kind.id in ("list", "array", "map", "struct", "tuple"):
        return f"CASE WHEN {value} IS NOT NULL THEN {_nested(value, kind, depth + 1)} END"
    return f"CAST(to_json({text}) AS VARCHAR)"


def _nested(value: str, kind: DuckDBPyType, depth: int) -> str:
    children: list[tuple[str, Any]] = kind.children
    item = f"item{depth}"
    if kind.id in ("list", "array"):
        return _each("[", value, item, _value(item, children[0][1], depth), "]")
    if kind.id == "map":
        member = f"concat(to_json(CAST({item}.key AS VARCHAR)), ':', {_value(f'{item}.value', children[1][1], depth)})"
        return _each("{", f"map_entries({value})", item, member, "}")
    members = [_value(f"struct_extract_at({value}, {at})", one, depth) for at, (_, one) in enumerate(children, 1)]
    if not all(name for name, _ in children):
        return _joined("[", members, "]")
    return _object([name for name, _ in children], members)


def _each(opening: str, values: str, item: str, expression: str, closing: str) -> str:
    items = f"list_transform({values}, lambda {item}: {expression})"
    return f"concat('{opening}', list_aggr({items}, 'string_agg', ','), '{closing}')"


def _iso(timestamp: str) -> str:
    return f"regexp_replace(CAST({timestamp} AS VARCHAR), ' (\\d)', 'T\\1')"
