"""SQL that encodes values in PostgreSQL's formats, so that DuckDB does it a vector at a time."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final

from duckdb.sqltypes import DuckDBPyType

from themis_server.sql.engine.json_rows import value_expression
from themis_server.sql.postgres.types import JSON, decimal_digits, postgres_type

_NULL: Final = r"'\xFF\xFF\xFF\xFF'::BLOB"
_EPOCH_US: Final = 946_684_800_000_000
"""PostgreSQL counts from the year 2000."""


def encoded_values(types: Sequence[DuckDBPyType], are_binary: Sequence[bool], time_zone: str) -> str:
    """Return the expressions that make a blob of each column of a relation."""
    return ", ".join(
        [
            _binary(f"#{number}", kind) if is_binary else f"encode({_text(f'#{number}', kind, time_zone)})"
            for number, (kind, is_binary) in enumerate(zip(types, are_binary, strict=True), 1)
        ]
    )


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


def _element(kind: DuckDBPyType) -> DuckDBPyType:
    element = kind.children[0][1]
    assert isinstance(element, DuckDBPyType)
    return element


# The text format


def _text(value: str, kind: DuckDBPyType, time_zone: str) -> str:
    target, text = postgres_type(str(kind)), f"CAST({value} AS VARCHAR)"
    if target.element_oid:
        quoted = r"""'"' || replace(replace(t, '\', '\\'), '"', '\"') || '"'"""
        element = rf"""CASE WHEN regexp_matches(t, '(?i)^(null)?$|[{{}},"\\\s\v]') THEN {quoted} ELSE t END"""
        texts = f"list_transform({value}, lambda item: {_text('item', _element(kind), time_zone)})"
        joined = _joined(texts, "t", f"coalesce({element}, 'NULL')", ",")
        return f"CASE WHEN {value} IS NOT NULL THEN '{{' || {joined} || '}}' END"
    if target == JSON:
        return f"CASE WHEN {value} IS NOT NULL THEN {value_expression(value, kind)} END"
    if target.name == "timestamptz" and time_zone == "UTC":  # several times faster than by the calendar
        in_utc = f"CAST(make_timestamp(epoch_us({value})) AS VARCHAR) || '+00'"
        text = f"CASE WHEN isfinite({value}) THEN {in_utc} ELSE {text} END"
    match target.name:
        case "bool":
            return f"CASE WHEN {value} THEN 't' WHEN NOT {value} THEN 'f' END"
        case "bytea":
            return rf"'\x' || lower(hex({value}))"
        case "float4" | "float8":
            named = f"WHEN isnan({value}) THEN 'NaN' WHEN {value} > 0 THEN 'Infinity' WHEN {value} < 0 THEN '-Infinity'"
            return f"CASE WHEN isfinite({value}) THEN regexp_replace({text}, '\\.0$', '') {named} END"
        case "numeric" if (digits := decimal_digits(str(kind))) and digits[0] == digits[1]:
            return f"replace({text}, '.', '0.')"
        case "date" | "timestamp" | "timestamptz":
            before_christ = rf"regexp_replace({text}, ' \(BC\)(.*)', '\1 BC')"
            return f"CASE WHEN {value} < '0001-01-03' THEN {before_christ} ELSE {text} END"
        case "interval":
            plural = rf"regexp_replace(replace({text}, 'month', 'mon'), '(-1 \w+)', '\1s', 'g')"
            return rf"regexp_replace({plural}, '(-\d+ \w+ )(\d)', '\1+\2', 'g')"
    return text


# The binary format


def _binary(value: str, kind: DuckDBPyType) -> str:
    target = postgres_type(str(kind))
    if target.element_oid:
        return _array(value, _element(kind), target.element_oid)
    if target.name == "numeric":
        return _numeric(value, (decimal_digits(str(kind)) or (0, 0))[1])
    if target.category == "N":
        return _bytes(value, target.engine_name)
    encode = _BINARY.get(target.name)
    return f"encode({_text(value, kind, '')})" if encode is None else encode(value)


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
    "uuid": lambda value: f"CAST({value} AS BLOB)",
    "date": lambda value: _since_epoch(value, f"{value} - DATE '2000-01-01'", 32),
    "time": _microseconds,
    "timestamp": _timestamp,
    "timestamptz": _timestamp,
    "interval": lambda value: _concatenated(
        [_microseconds(value), _bytes(f"day({value})"), _bytes(f"year({value}) * 12 + month({value})")]
    ),
}


def _numeric(value: str, scale: int) -> str:
    """The count of its digits in base 10,000, the weight of the first, the sign, the scale, and those digits."""
    scaled, fractional = f"replace(CAST({value} AS VARCHAR), '.', '') || '{'0' * (-scale % 4)}'", (scale + 3) // 4
    short = _let("n", f"TRY_CAST({scaled} AS BIGINT)", _short_numeric(scale, fractional))
    padded = _let("s", f"ltrim({scaled}, '-0')", "repeat('0', 3 - (strlen(s) + 3) % 4) || s")
    count = "(strlen(rtrim(d, '0')) + 3) // 4"
    weight = f"CASE d WHEN '' THEN 0 ELSE (strlen(d) // 4 - {fractional + 1}) & 65535 END"
    head = f"printf('%04x%04x%04x{scale:04x}', {count}, {weight}, CASE WHEN {value} < 0 THEN 16384 ELSE 0 END)"
    digits = _joined(f"range({count})", "i", "printf('%04x', substr(d, i * 4 + 1, 4)::INTEGER)", "")
    return f"coalesce({short}, unhex({_let('d', padded, f'{head} || {digits}')}))"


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


def _array(value: str, element: DuckDBPyType, oid: int) -> str:
    """The count of dimensions, whether it has nulls, the type, the length and first index, and the elements."""
    head = f"printf('00000001%08x{oid:08x}%08x00000001', (list_count({value}) < len({value}))::INTEGER, len({value}))"
    blobs = f"list_transform({value}, lambda item: {_binary('item', element)})"
    cells = _joined(blobs, "b", f"hex({_cell('b')})", "")
    return f"unhex(CASE WHEN len({value}) = 0 THEN '{oid:024x}' ELSE {head} || {cells} END)"
