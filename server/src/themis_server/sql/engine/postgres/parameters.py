"""Makes SQL literals of parameters in PostgreSQL's formats. With bound values, DuckDB would not stream the result."""

from __future__ import annotations

import re
import struct
from collections.abc import Iterator
from decimal import Decimal
from typing import Final

from themis_server.sql.engine.postgres.compiler.operands import VOID
from themis_server.sql.engine.postgres.values import (
    DIGITS,
    ENGINE,
    NULL,
    Expr,
    Refused,
    Type,
    array_of,
    literal,
    numeric,
    typed,
)
from themis_server.sql.messages import PostgresParameter
from themis_server.sql.postgres.types import TYPES, PostgresType

VOID_OID: Final = 2278

_EPOCH_US: Final = 946_684_800_000_000
_NUMBERS: Final = {"int2": ">h", "int4": ">i", "int8": ">q", "float4": ">f", "float8": ">d", "bool": ">?"}
_NUMERIC_SIGNS: Final = {0: 0, 0x4000: 1}
_FRACTION: Final = re.compile(rb"\s*[+-]?[0-9]*\.[0-9]+\s*")


def type_of(oid: int) -> Type:
    """Return the type as which a statement is compiled for a parameter, before its value is known."""
    if oid == VOID_OID:
        return VOID
    if (known := TYPES.get(oid)) is not None and known.element_oid:
        return type_of(known.element_oid).array
    if known is not None and known.name == "numeric":
        return numeric(20, 0)
    if known is None or (known.name not in ENGINE and known.category != "S"):
        raise Refused(f"a parameter of the type {oid} is not supported: send it as text, and cast it")
    return Type(known.name if known.name in ENGINE and known.name != "bpchar" else "text")


def value_of(parameter: PostgresParameter, oid: int, number: int) -> Expr:
    """Return a parameter as a constant of a type. A numeric gets the digits of its value. Raises `Refused`."""
    kind, data = type_of(oid), parameter.value
    if kind == VOID:
        return Expr(NULL.sql if data is None else "true", VOID)
    if data is None:
        return typed(NULL.sql, kind)
    try:
        value = _from_binary(data, TYPES[oid]) if parameter.is_binary else literal(data.decode(), kind)
    except Refused as error:
        hint = f"; write ${number}::numeric" if kind.name in DIGITS and _FRACTION.fullmatch(data) else ""
        raise Refused(f"{error.message}, in the parameter ${number}{hint}", error.sqlstate) from None
    except UnicodeError:
        raise Refused(f"the parameter ${number} is not valid UTF-8", "22021") from None
    except (ValueError, ArithmeticError, struct.error):
        raise Refused(f"the parameter ${number} is no {TYPES[oid].sql_name} in binary format", "22P03") from None
    # DuckDB would choose the type of a bare string anew in each place.
    return value._replace(sql=typed(value.sql, value.type).sql) if value.sql.startswith("'") else value


def _from_binary(data: bytes, known: PostgresType) -> Expr:
    kind = type_of(known.oid)
    if known.element_oid:
        items = list(_binary_elements(data, TYPES[known.element_oid]))
        return array_of(items) if set(items) - {NULL} else typed(f"[{', '.join([NULL.sql] * len(items))}]", kind)
    match known.name:
        case name if name in _NUMBERS:
            return literal(repr(struct.unpack(_NUMBERS[name], data)[0]), kind)
        case _ if known.engine_name == "UINTEGER":
            return typed(str(struct.unpack(">I", data)[0]), kind)
        case "bytea":
            return literal(rf"\x{data.hex()}", kind)
        case "uuid":
            return literal(data.hex(), kind)
        case "numeric":
            return literal(str(_binary_numeric(data)), kind)
        case "interval":
            return Expr(
                "(to_microseconds({}) + to_days({}) + to_months({}))".format(*struct.unpack(">qii", data)), kind
            )
        case "jsonb":
            data = data.removeprefix(b"\x01")
    return _binary_time(data, kind) if known.category == "D" else literal(data.decode(), kind)


def _binary_time(data: bytes, kind: Type) -> Expr:
    (number,) = struct.unpack(">i" if kind.name == "date" else ">q", data)
    if kind.name == "time":
        seconds, fraction = divmod(number, 1_000_000)
        return literal(f"{seconds // 3600:02}:{seconds // 60 % 60:02}:{seconds % 60:02}.{fraction:06}", kind)
    if abs(number) >= (1 << len(data) * 8 - 1) - 1:
        return literal("infinity" if number > 0 else "-infinity", kind)
    if kind.name == "date":
        return Expr(f"(DATE '2000-01-01' + CAST({number} AS INTEGER))", kind)
    return Expr(f"make_{kind.name}(CAST({number + _EPOCH_US} AS BIGINT))", kind)


def _binary_numeric(data: bytes) -> Decimal:
    count, weight, sign, scale = struct.unpack_from(">HhHH", data)
    if sign not in _NUMERIC_SIGNS:
        return Decimal("NaN")
    digits = "".join([f"{digit:04}" for digit in struct.unpack(f">{count}H", data[8:])])
    if len(digits) != 4 * count:
        raise ValueError("a digit is too large")
    length = max(4 * (weight + 1) + scale, 0)
    return Decimal((_NUMERIC_SIGNS[sign], tuple(map(int, digits.ljust(length, "0")[:length])), -scale))


def _binary_elements(data: bytes, element: PostgresType) -> Iterator[Expr]:
    dimensions, _, oid = struct.unpack_from(">III", data)
    if oid != element.oid:
        raise ValueError("its elements have another type")
    count, first = struct.unpack_from(">Ii", data, 12) if dimensions else (0, 1)
    if dimensions > 1 or (count and first != 1):
        raise Refused("an array with bounds or several dimensions is not supported: use jsonb")
    at = 20
    for _ in range(count):
        (size,) = struct.unpack_from(">i", data, at)
        start, at = at + 4, at + 4 + max(size, 0)
        if at > len(data):
            raise ValueError("an element is cut off")
        yield NULL if size < 0 else _from_binary(data[start:at], element)
