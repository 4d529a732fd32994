"""Makes SQL literals of parameters in PostgreSQL's formats. With bound values, DuckDB would not stream the result."""

from __future__ import annotations

import re
import struct
from collections.abc import Iterator
from decimal import Decimal
from typing import Final

from themis_server.schema.sql_names import literal
from themis_server.sql.messages import PostgresParameter, SqlError
from themis_server.sql.postgres.types import TYPES, PostgresType

_DIGITS_MAX: Final = 38
_EPOCH_US: Final = 946_684_800_000_000
_NUMBERS: Final = {"int2": ">h", "int4": ">i", "int8": ">q", "oid": ">I", "float4": ">f", "float8": ">d"}
_NUMERIC_SIGNS: Final = {0: 0, 0x4000: 1}
_BOOLEANS: Final = dict.fromkeys(["t", "true", "y", "yes", "on", "1"], "true") | dict.fromkeys(
    ["f", "false", "n", "no", "off", "0"], "false"
)
_INTEGER: Final = re.compile(r"\s*[+-]?[0-9]+\s*")
_FRACTION: Final = re.compile(rb"\s*+[+-]?(?=\.?[0-9])[0-9_]*+(?=[.eE])(?:\.[0-9_]*+)?(?:[eE][+-]?[0-9]++)?\s*+")
_DATE_WITH_ZONE: Final = re.compile(r"(\d{4}-\d\d-\d\d) ([+-][\d:]+)")
"""As JDBC sends a date."""
_ARRAY_ELEMENT: Final = re.compile(r'\s*+(?:"((?:[^"\\]|\\.)*+)"|((?:[^,{}"\\]|\\.)++))\s*+(?:,(?!\Z)|\Z)', re.DOTALL)
_ESCAPE: Final = re.compile(r"\\(.)", re.DOTALL)


def needs_type(parameter: PostgresParameter) -> bool:
    """Whether DuckDB might not read it as a string literal as PostgreSQL would, or might round it."""
    if parameter.value is None:
        return False
    if parameter.oid:
        return _type(parameter.oid).category == "S" and bool(_FRACTION.fullmatch(parameter.value))
    if _FRACTION.fullmatch(parameter.value):
        return True
    start = parameter.value[:32].decode(errors="replace")
    return parameter.is_binary or start.startswith(("{", "\\x")) or bool(_DATE_WITH_ZONE.fullmatch(start))


def sample_of(oid: int) -> str:
    """Return an expression of a type, with which to bind a statement that does not run."""
    if not oid:
        return "NULL"
    kind = _type(oid)
    return f"CAST({1 if kind.category == 'N' else 'NULL'} AS {_castable(kind)})"


def literal_of(parameter: PostgresParameter, oid: int, number: int) -> str:
    """Return the expression for a parameter as a type; that is 0 if it is left to DuckDB. Raises `SqlError`."""
    kind = _type(oid or 25)
    if parameter.value is None:
        return f"CAST(NULL AS {_castable(kind)})" if oid else "NULL"
    is_binary = parameter.is_binary and parameter.oid in (0, oid)  # otherwise it has come as a string
    try:
        return _from_binary(parameter.value, kind) if is_binary else _from_text(parameter.value.decode(), kind)
    except (ValueError, ArithmeticError, struct.error) as error:
        why = str(error) if type(error) is ValueError else "it is malformed"
        raise SqlError("failed", f"Could not convert the parameter ${number} to {kind.sql_name}: {why}") from None


def array_elements(text: str) -> list[str | None]:
    """Return the elements of an array such as {1,NULL,"a b"}. Raises `ValueError`."""
    text, at, elements = text.strip(), 0, list[str | None]()
    if not (text.startswith("{") and text.endswith("}")):
        raise ValueError("an array is written as {1,2}")
    text = text[1:-1].strip()
    while at < len(text):
        if (match := _ARRAY_ELEMENT.match(text, at)) is None:
            raise ValueError("it is not an array of one dimension")
        element, at = match[1] if match[2] is None else match[2].rstrip(), match.end()
        elements.append(None if match[2] and element.upper() == "NULL" else _ESCAPE.sub(r"\1", element))
    return elements


def _type(oid: int) -> PostgresType:
    if oid not in TYPES:
        raise SqlError("unsupported", f"a parameter has the type {oid}, which SQL lacks; send it as text")
    return TYPES[oid]


def _castable(kind: PostgresType) -> str:
    return kind.engine_name.replace("DECIMAL", "DECIMAL(18, 0)")


def _list(elements: list[str], kind: PostgresType) -> str:
    joined = f"[{', '.join(elements)}]"
    has_own_digits = kind.name == "_numeric" and set(elements) - {"NULL"}
    return joined if has_own_digits else f"CAST({joined} AS {_castable(kind)})"


def _from_text(text: str, kind: PostgresType) -> str:
    if "\0" in text:
        raise ValueError("it has a NUL character")
    if kind.element_oid:
        element = TYPES[kind.element_oid]
        return _list(["NULL" if one is None else _from_text(one, element) for one in array_elements(text)], kind)
    match kind.name:
        case _ if kind.category == "S":
            return f"({literal(text)})"
        case "numeric":
            return _decimal(Decimal(text))
        case "bytea" if text.startswith("\\x"):
            return _from_binary(bytes.fromhex(text[2:]), kind)
        case "bytea":
            raise ValueError("write it in hexadecimal, after \\x")
        case "bool":
            text = _BOOLEANS.get(text.strip().lower(), text)
        case "int2" | "int4" | "int8" | "oid" if not _INTEGER.fullmatch(text):
            raise ValueError("it is not an integer")  # DuckDB would round it
        case "date" | "timestamp" | "timestamptz" if match := _DATE_WITH_ZONE.fullmatch(text):
            text = f"{match[1]} 00:00:00{match[2]}" if kind.name == "timestamptz" else match[1]
    return f"CAST({literal(text)} AS {kind.engine_name})"


def _decimal(number: Decimal) -> str:
    _, digits, exponent = number.as_tuple()
    if isinstance(exponent, str):
        raise ValueError("a decimal is finite; send it as double precision")
    scale = max(-exponent, 0)
    if (precision := max(len(digits) + exponent, 0) + scale or 1) > _DIGITS_MAX:
        raise ValueError(f"a decimal has at most {_DIGITS_MAX} digits")
    return f"CAST('{number:f}' AS DECIMAL({precision}, {scale}))"


def _from_binary(data: bytes, kind: PostgresType) -> str:
    if kind.element_oid:
        return _list(list(_binary_elements(data, TYPES[kind.element_oid])), kind)
    match kind.name:
        case name if name in _NUMBERS:
            return _from_text(repr(struct.unpack(_NUMBERS[name], data)[0]), kind)
        case "bool":
            return str(struct.unpack(">?", data)[0])
        case "bytea":
            return f"unhex('{data.hex()}')"
        case "uuid":
            return _from_text(data.hex(), kind)
        case "numeric":
            return _decimal(_binary_numeric(data))
        case "interval":
            return "(to_microseconds({}) + to_days({}) + to_months({}))".format(*struct.unpack(">qii", data))
        case "jsonb":
            data = data.removeprefix(b"\x01")
    return _binary_time(data, kind) if kind.category == "D" else _from_text(data.decode(), kind)


def _binary_time(data: bytes, kind: PostgresType) -> str:
    (number,) = struct.unpack(">i" if kind.name == "date" else ">q", data)
    if abs(number) >= (1 << kind.size * 8 - 1) - 1:
        return _from_text("infinity" if number > 0 else "-infinity", kind)
    if kind.name == "date":
        return f"(DATE '2000-01-01' + CAST({number} AS INTEGER))"
    if kind.name == "time":
        seconds, fraction = divmod(number, 1_000_000)
        return _from_text(f"{seconds // 3600:02}:{seconds // 60 % 60:02}:{seconds % 60:02}.{fraction:06}", kind)
    return f"make_{kind.name}(CAST({number + _EPOCH_US} AS BIGINT))"


def _binary_numeric(data: bytes) -> Decimal:
    count, weight, sign, scale = struct.unpack_from(">HhHH", data)
    if sign not in _NUMERIC_SIGNS:
        return Decimal("NaN")
    digits = "".join([f"{digit:04}" for digit in struct.unpack(f">{count}H", data[8:])])
    if len(digits) != 4 * count:
        raise ValueError("it is malformed")
    length = max(4 * (weight + 1) + scale, 0)
    return Decimal((_NUMERIC_SIGNS[sign], tuple(map(int, digits.ljust(length, "0")[:length])), -scale))


def _binary_elements(data: bytes, element: PostgresType) -> Iterator[str]:
    dimensions, _, oid = struct.unpack_from(">III", data)
    if dimensions > 1 or oid != element.oid:
        raise ValueError("it is not such an array of one dimension")
    at = 20
    for _ in range(struct.unpack_from(">I", data, 12)[0] if dimensions else 0):
        (size,) = struct.unpack_from(">i", data, at)
        start, at = at + 4, at + 4 + max(size, 0)
        if at > len(data):
            raise ValueError("it is malformed")
        yield "NULL" if size < 0 else _from_binary(data[start:at], element)
