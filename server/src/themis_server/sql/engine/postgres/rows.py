"""SQL that encodes values in PostgreSQL's formats, so that DuckDB does it a vector at a time."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final

from themis_server.schema.table_types import NULLS
from themis_server.sql.engine.decimals import QUOTIENT_SCALE
from themis_server.sql.engine.postgres.compiler import scopes
from themis_server.sql.engine.postgres.compiler.operands import is_null_column, settled
from themis_server.sql.engine.postgres.compiler.vectors import as_array
from themis_server.sql.engine.postgres.values import Expr, as_text, require
from themis_server.sql.messages import Column
from themis_server.sql.postgres.types import TYPES, PostgresType

_BY_NAME: Final = {one.name: one for one in TYPES.values()}
_NULL: Final = r"'\xFF\xFF\xFF\xFF'::BLOB"
_EPOCH_US: Final = 946_684_800_000_000
"""PostgreSQL counts from the year 2000."""
_YEAR_ONE_US: Final = -62_135_596_800_000_000


def postgres_type(name: str) -> PostgresType:
    """Return the row of pg_type for the name of a `Type`. What has no type is text."""
    name = name.replace("[0]", "[]")
    element = name.removesuffix("[]").replace("unknown", "text")
    return require(_BY_NAME.get(f"_{element}" if name.endswith("[]") else element), f"a result of the type {name}")


def described(column: scopes.Column) -> Column:
    """Return a column of a result as its client is told it."""
    kind = settled(column.expr).type
    name, modifier = column.declared or (kind.name.removesuffix("[]"), -1)
    oid = postgres_type(f"{name}[]" if kind.element or (column.declared and "[0]" in kind.name) else name).oid
    return Column(column.name, NULLS if is_null_column(column.expr) else kind.engine, oid, modifier)


def encoded_values(columns: Sequence[scopes.Column], are_binary: Sequence[bool], time_zone: str) -> str:
    """Return the expressions that make a blob of each column of a result."""
    # A declared scale is shown whole, as that of a constant is.
    values = [one.expr._replace(value="") if one.declared else settled(one.expr) for one in columns]
    blobs = [
        _binary(value, described(column).oid) if is_binary else f"encode({_text(value, time_zone)})"
        for column, value, is_binary in zip(columns, values, are_binary, strict=True)
    ]
    return ", ".join([f"{blob} AS c{at}" for at, blob in enumerate(blobs, 1)])


def data_row_query(query: str, count: int) -> str:
    """Return a query whose rows are whole DataRow messages, given one that selects some `encoded_values`."""
    cells = [_cell(f"#{number + 1}") for number in range(count)]
    body = _concatenated([rf"'\x{len(cells) >> 8:02X}\x{len(cells) & 255:02X}'::BLOB", *cells])
    message = f"'D'::BLOB || {_bytes('octet_length(#1) + 4')} || #1"
    return f"SELECT {message} FROM (SELECT {body} FROM ({query}))"


def _concatenated(blobs: Sequence[str]) -> str:
    """A balanced tree copies each byte less often than a chain, and is shallow."""
    half = len(blobs) // 2
    return f"({_concatenated(blobs[:half])} || {_concatenated(blobs[half:])})" if half else blobs[0]


def _bytes(number: str, kind: str = "INTEGER") -> str:
    """A cast to bits gives the big-endian bytes."""
    return f"CAST({number} AS {kind})::BIT::BLOB"


def _cell(blob: str) -> str:
    return f"coalesce({_bytes(f'octet_length({blob})')} || {blob}, {_NULL})"


def _let(name: str, value: str, body: str) -> str:
    return f"list_transform([{value}], lambda {name}: {body})[1]"


def _joined(values: str, item: str, expression: str, separator: str) -> str:
    return (
        f"coalesce(list_aggr(list_transform({values}, lambda {item}: {expression}), 'string_agg', '{separator}'), '')"
    )


def _text(value: Expr, time_zone: str) -> str:
    sql = value.sql
    if value.type.name == "bool":
        return f"CASE WHEN {sql} THEN 't' WHEN NOT {sql} THEN 'f' END"
    if value.type.name == "timestamptz" and time_zone == "UTC":  # several times faster than by the calendar
        text = f"CAST(make_timestamp(epoch_us({sql})) AS VARCHAR) || '+00'"
        return f"CASE WHEN epoch_us({sql}) > {_YEAR_ONE_US} THEN {text} ELSE pg_era(CAST({sql} AS VARCHAR)) END"
    return as_text(value)


def _binary(value: Expr, oid: int) -> str:
    target = TYPES[oid]
    if (element := as_array(value).type.element) is not None:
        element_oid = target.element_oid or postgres_type(element.name).oid
        return _array(value.sql, Expr("item", element), element_oid, first=1 if value.type.element else 0)
    if target.name == "numeric":
        return _numeric(value)
    if target.category == "N" or target.name == "xid":
        return _bytes(value.sql, value.type.engine)
    encode = _BINARY.get(target.name)
    return f"encode({as_text(value)})" if encode is None else encode(value.sql)


def _since_epoch(value: str, finite: str, bits: int) -> str:
    largest = (1 << bits - 1) - 1
    infinite = f"WHEN {value} = 'infinity' THEN {largest} WHEN {value} = '-infinity' THEN -{largest} - 1"
    return _bytes(f"CASE WHEN isfinite({value}) THEN {finite} {infinite} END", f"INT{bits // 8}")


def _timestamp(value: str) -> str:
    return _since_epoch(value, f"epoch_us({value}) - {_EPOCH_US}", 64)


def _microseconds(value: str) -> str:
    return _bytes(f"(hour({value}) * 60 + minute({value})) * 60000000 + microsecond({value})", "BIGINT")


_BINARY: Final[dict[str, Callable[[str], str]]] = {
    "bool": lambda value: _bytes(value, "TINYINT"),
    "bytea": lambda value: value,
    "char": lambda value: f"encode(rpad({value}, 1, chr(0)))",
    "jsonb": lambda value: f"encode(chr(1) || {value})",
    "uuid": lambda value: f"CAST({value} AS BLOB)",
    "date": lambda value: _since_epoch(value, f"{value} - DATE '2000-01-01'", 32),
    "time": _microseconds,
    "timestamp": _timestamp,
    "timestamptz": _timestamp,
    "interval": lambda value: _concatenated(
        [_microseconds(value), _bytes(f"day({value})"), _bytes(f"year({value}) * 12 + month({value})")]
    ),
}


def _numeric(number: Expr) -> str:
    """The count of its digits in base 10,000, the weight of the first, the sign, the scale, and those digits."""
    value, scale = number.sql, number.type.scale
    is_trimmed = scale >= QUOTIENT_SCALE and number.value is None  # as in the text format
    shown = f"strlen(split_part({as_text(number)}, '.', 2))" if is_trimmed else scale
    scaled, fractional = f"replace(CAST({value} AS VARCHAR), '.', '') || '{'0' * (-scale % 4)}'", (scale + 3) // 4
    short = _let("n", f"TRY_CAST({scaled} AS BIGINT)", _short_numeric(scale, fractional))
    padded = _let("s", f"ltrim({scaled}, '-0')", "repeat('0', 3 - (strlen(s) + 3) % 4) || s")
    count = "(strlen(rtrim(d, '0')) + 3) // 4"
    weight = f"CASE d WHEN '' THEN 0 ELSE (strlen(d) // 4 - {fractional + 1}) & 65535 END"
    head = f"printf('%04x%04x%04x%04x', {count}, {weight}, CASE WHEN {value} < 0 THEN 16384 ELSE 0 END, {shown})"
    digits = _joined(f"range({count})", "i", "printf('%04x', substr(d, i * 4 + 1, 4)::INTEGER)", "")
    general = f"unhex({_let('d', padded, f'{head} || {digits}')})"
    return general if is_trimmed else f"coalesce({short}, {general})"


def _short_numeric(scale: int, fractional: int) -> str:
    """The same by arithmetic, which is several times faster, if `n` has at most four digits in base 10,000."""
    size = " + ".join([f"(abs(n) >= {10_000**at})::BIGINT" for at in range(4)])
    zeros = " + ".join([f"(n % {10_000**at} = 0)::BIGINT" for at in range(1, 4)])
    digits = " + ".join([f"abs(n) // {10_000**at} % 10000 * {1 << 16 * at}" for at in range(4)])
    head = f"(({size} - ({zeros})) << 48) + ((({size} - {fractional + 1}) & 65535) << 32) + (n < 0)::BIGINT * {1 << 30}"
    some = (
        f"{_bytes(f'{head} + {scale}', 'BIGINT')} || ({_bytes(digits, 'BIGINT')})[9 - 2 * ({size}):8 - 2 * ({zeros})]"
    )
    return f"CASE WHEN n = 0 THEN {_bytes(str(scale), 'BIGINT')} WHEN n > -{10**16} AND n < {10**16} THEN {some} END"


def _array(value: str, item: Expr, oid: int, first: int) -> str:
    """The count of dimensions, whether it has nulls, the type, the length and first index, and the elements."""
    has_nulls = f"(list_count({value}) < len({value}))::INTEGER"
    head = f"printf('00000001%08x{oid:08x}%08x{first:08x}', {has_nulls}, len({value}))"
    blobs = f"list_transform({value}, lambda item: {_binary(item, oid)})"
    cells = _joined(blobs, "b", f"hex({_cell('b')})", "")
    return f"unhex(CASE WHEN len({value}) = 0 THEN '{oid:024x}' ELSE {head} || {cells} END)"
