"""The PostgreSQL types that clients see, and which of DuckDB's each stands for."""

from __future__ import annotations

from typing import Final, NamedTuple


class PostgresType(NamedTuple):
    """A row of pg_type."""

    oid: int
    name: str
    sql_name: str
    engine_name: str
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
NULL_TYPE: Final = '"NULL"'
"""DuckDB's type of a NULL that has no other."""
ENGINE_TYPES: Final = {one.engine_name: one for one in reversed(_SCALARS)}
"""The type of a stored scalar, by DuckDB's."""


def numeric_modifier(precision: int, scale: int) -> int:
    """Return what PostgreSQL calls the typmod."""
    return (precision << 16 | scale) + 4
