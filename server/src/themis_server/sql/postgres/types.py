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
    # Only the catalog has these.
    PostgresType(18, "char", '"char"', "VARCHAR", 1, "Z", 1002),
    PostgresType(22, "int2vector", "int2vector", "SMALLINT[]", -1, "A", 1006),
    PostgresType(24, "regproc", "regproc", "UINTEGER", 4, "N", 1008),
    PostgresType(28, "xid", "xid", "UINTEGER", 4, "U", 1011),
    PostgresType(30, "oidvector", "oidvector", "UINTEGER[]", -1, "A", 1013),
    PostgresType(194, "pg_node_tree", "pg_node_tree", "VARCHAR", -1, "Z"),
    PostgresType(869, "inet", "inet", "VARCHAR", -1, "I", 1041),
    PostgresType(1033, "aclitem", "aclitem", "VARCHAR", 12, "U", 1034),
    PostgresType(2202, "regprocedure", "regprocedure", "UINTEGER", 4, "N", 2207),
    PostgresType(2203, "regoper", "regoper", "UINTEGER", 4, "N", 2208),
    PostgresType(2204, "regoperator", "regoperator", "UINTEGER", 4, "N", 2209),
    PostgresType(2205, "regclass", "regclass", "UINTEGER", 4, "N", 2210),
    PostgresType(2206, "regtype", "regtype", "UINTEGER", 4, "N", 2211),
    PostgresType(2277, "anyarray", "anyarray", "VARCHAR", -1, "P"),
    PostgresType(2278, "void", "void", "VARCHAR", 4, "P"),
    PostgresType(3220, "pg_lsn", "pg_lsn", "VARCHAR", 8, "U", 3221),
    PostgresType(4089, "regnamespace", "regnamespace", "UINTEGER", 4, "N", 4090),
    PostgresType(4096, "regrole", "regrole", "UINTEGER", 4, "N", 4097),
    PostgresType(4191, "regcollation", "regcollation", "UINTEGER", 4, "N", 4192),
)
TYPES: Final = {one.oid: one for one in _SCALARS} | {
    one.array_oid: PostgresType(
        one.array_oid, f"_{one.name}", f"{one.sql_name}[]", f"{one.engine_name}[]", -1, "A", element_oid=one.oid
    )
    for one in _SCALARS
    if one.array_oid
}
TEXT: Final = TYPES[25]
ENGINE_TYPES: Final = {one.engine_name: one for one in reversed(_SCALARS)}
"""The type of a stored scalar, by DuckDB's."""


def numeric_modifier(precision: int, scale: int) -> int:
    """Return what PostgreSQL calls the typmod."""
    return (precision << 16 | scale) + 4
