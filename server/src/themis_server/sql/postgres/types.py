"""The PostgreSQL types that clients see, and which of DuckDB's each stands for."""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Final, NamedTuple


class PostgresType(NamedTuple):
    """A row of pg_type."""

    oid: int
    name: str
    sql_name: str
    engine_name: str
    """The type in DuckDB of a parameter."""
    size: int
    category: str
    array_oid: int = 0
    element_oid: int = 0


_SCALARS: Final = (
    PostgresType(16, "bool", "boolean", "BOOLEAN", 1, "B", 1000),
    PostgresType(17, "bytea", "bytea", "BLOB", -1, "U", 1001),
    PostgresType(20, "int8", "bigint", "BIGINT", 8, "N", 1016),
    PostgresType(21, "int2", "smallint", "SMALLINT", 2, "N", 1005),
    PostgresType(23, "int4", "integer", "INTEGER", 4, "N", 1007),
    PostgresType(25, "text", "text", "VARCHAR", -1, "S", 1009),
    PostgresType(26, "oid", "oid", "UINTEGER", 4, "N", 1028),
    PostgresType(114, "json", "json", "JSON", -1, "U", 199),
    PostgresType(700, "float4", "real", "FLOAT", 4, "N", 1021),
    PostgresType(701, "float8", "double precision", "DOUBLE", 8, "N", 1022),
    PostgresType(1082, "date", "date", "DATE", 4, "D", 1182),
    PostgresType(1083, "time", "time without time zone", "TIME", 8, "D", 1183),
    PostgresType(1114, "timestamp", "timestamp without time zone", "TIMESTAMP", 8, "D", 1115),
    PostgresType(1184, "timestamptz", "timestamp with time zone", "TIMESTAMP WITH TIME ZONE", 8, "D", 1185),
    PostgresType(1186, "interval", "interval", "INTERVAL", 16, "T", 1187),
    PostgresType(1700, "numeric", "numeric", "DECIMAL", -1, "N", 1231),
    PostgresType(2950, "uuid", "uuid", "UUID", 16, "U", 2951),
    # Only of parameters:
    PostgresType(19, "name", "name", "VARCHAR", 64, "S", 1003),
    PostgresType(1042, "bpchar", "character", "VARCHAR", -1, "S", 1014),
    PostgresType(1043, "varchar", "character varying", "VARCHAR", -1, "S", 1015),
    PostgresType(3802, "jsonb", "jsonb", "JSON", -1, "U", 3807),
)
TYPES: Final = {one.oid: one for one in _SCALARS} | {
    one.array_oid: PostgresType(
        one.array_oid, f"_{one.name}", f"{one.sql_name}[]", f"{one.engine_name}[]", -1, "A", element_oid=one.oid
    )
    for one in _SCALARS
}
TEXT: Final = TYPES[25]
JSON: Final = TYPES[114]
NULL_TYPE: Final = '"NULL"'
"""DuckDB's type of a NULL that has no other."""

_BY_ENGINE_NAME: Final = {one.engine_name: one for one in reversed(_SCALARS)} | {
    name: TYPES[oid]
    for oid, names in {
        21: "TINYINT UTINYINT",
        23: "USMALLINT",
        1700: "UBIGINT HUGEINT UHUGEINT BIGNUM",
        1114: "TIMESTAMP_S TIMESTAMP_MS",
    }.items()
    for name in names.split()
}
_LIST: Final = re.compile(r"\[\d*\]\Z")
_DECIMAL: Final = re.compile(r"DECIMAL\((\d\d?), ?(\d\d?)\)")


@lru_cache(maxsize=256)
def postgres_type(engine_name: str) -> PostgresType:
    """Return the type for one of DuckDB's. What is nested deeper than an array is json, and what has no equal, text."""
    element = _LIST.sub("", engine_name)
    head = element.partition("(")[0]
    if head in ("STRUCT", "TUPLE", "MAP") or element.endswith("]"):
        return JSON
    scalar = _BY_ENGINE_NAME.get(head, TEXT)
    return scalar if element == engine_name else TYPES[scalar.array_oid]


def decimal_digits(engine_name: str) -> tuple[int, int] | None:
    """Return the precision and the scale of a decimal type."""
    match = _DECIMAL.fullmatch(engine_name)
    return None if match is None else (int(match[1]), int(match[2]))


def type_modifier(engine_name: str) -> int:
    """Return what PostgreSQL calls the typmod."""
    digits = decimal_digits(engine_name)
    return -1 if digits is None else (digits[0] << 16 | digits[1]) + 4
