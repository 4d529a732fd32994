"""Shows the catalog's tables to the compiler, and fills those that a statement names."""

from __future__ import annotations

import re
import zlib
from collections.abc import Iterable, Mapping, Sequence
from typing import Final, NamedTuple, TypeAlias

import duckdb
import msgspec

from themis_server.schema.sql_names import identifier
from themis_server.sql.engine.postgres.catalog import functions, standard_rows, system_rows
from themis_server.sql.engine.postgres.catalog.builtin import CATALOG, OWNER, RELATIONS, ROWS, STANDARD, Attribute, Row
from themis_server.sql.engine.postgres.catalog.lookups import CURRENT, NAMES
from themis_server.sql.engine.postgres.catalog.objects import Objects, Session
from themis_server.sql.engine.postgres.catalog.types import column_of, type_of
from themis_server.sql.engine.postgres.compiler.context import SystemTable
from themis_server.sql.engine.postgres.compiler.scopes import Column
from themis_server.sql.engine.postgres.compiler.syntax import Parsed
from themis_server.sql.engine.postgres.values import Expr, Type, quote
from themis_server.sql.messages import TableDescription

CATALOG_DATABASE: Final = "themis_catalog"
"""It is hidden from DuckDB's own catalog, which statements over HTTP see."""

NAMING_TYPES: Final = (2205, 2210)
"""regclass and its array: a parameter of these needs the description of every table."""

Name: TypeAlias = tuple[str, str]
"""A schema and a table."""

_OF_SESSION: Final = {(CATALOG, name): rows for name, rows in system_rows.OF_SESSION.items()} | {
    (STANDARD, name): rows for name, rows in standard_rows.OF_SESSION.items()
}
_OF_OBJECTS: Final = {(CATALOG, name): rows for name, rows in system_rows.OF_OBJECTS.items()} | {
    (STANDARD, name): rows for name, rows in standard_rows.OF_OBJECTS.items()
}
_HIDDEN: Final = [
    Column(name, Expr(name, Type(kind))) for name, kind in (("xmin", "xid"), ("xmax", "xid"), ("tableoid", "oid"))
]
_KEYS: Final = {"pg_attribute": ["attrelid", "attnum"], "pg_index": ["indexrelid"]}
_READ: Final = re.compile("|".join([CATALOG_DATABASE, *NAMES]))
_FIRST_TRANSACTION: Final = 3
_ZEROS: Final = {"BOOLEAN": "false", "VARCHAR": "''", "BLOB": "''"}
_ZONES: Final = "(SELECT name, NULL::VARCHAR AS abbrev, utc_offset, is_dst FROM pg_timezone_names())"


def _source(name: Name) -> str:
    return _ZONES if name == (CATALOG, "pg_timezone_names") else f"{CATALOG_DATABASE}.{identifier('.'.join(name))}"


TABLES: Final[Mapping[Name, SystemTable]] = {
    name: SystemTable(
        _source(name),
        [column_of(one) for one in relation.attributes],
        _HIDDEN if relation.kind == "r" else (),
        _KEYS.get(relation.name, ["oid"] if relation.kind == "r" else []),
    )
    for name, relation in RELATIONS.items()
}


def is_read_by(query: str) -> bool:
    """Whether the result of a compiled statement may depend on the catalog or the session."""
    return _READ.search(query) is not None


class Needs(NamedTuple):
    """What a statement reads of the catalog."""

    tables: frozenset[Name]
    lists_collections: bool

    @classmethod
    def of(cls, parsed: Parsed, schemas: Sequence[str]) -> Needs:
        """Return the needs of a statement under a search path."""
        names = {
            (schema, one.relname)
            for one in parsed.tagged("RangeVar")
            for schema in ([one.schemaname] if one.schemaname else schemas)
        }
        called = [one.funcname[-1] for one in parsed.tagged("FuncCall")]
        types = [one.typeName.names[-1] for one in parsed.tagged("TypeCast")]
        has_objects = not (names.isdisjoint(_OF_OBJECTS) and functions.OF_OBJECTS.isdisjoint(called + types))
        return cls(frozenset(names & TABLES.keys()), has_objects)


class Catalog:
    """The catalog of one process."""

    def __init__(self, connection: duckdb.DuckDBPyConnection) -> None:
        self._connection = connection
        self._described: Sequence[TableDescription] = ()
        self._filled_from: dict[Name, object] = {}

    def provide(self, names: Iterable[Name], tables: Sequence[TableDescription] | None, session: Session) -> None:
        """Bring some tables, and what the functions look up, up to date. `tables` are all, if they were listed."""
        CURRENT.session = session
        if tables is not None and tables != self._described:
            CURRENT.objects, self._described = Objects(tables), tables
        for name in names:
            rows: Iterable[Row]
            if name in _OF_OBJECTS:
                origin: object = (CURRENT.objects, session.database, session.user)
                rows = _OF_OBJECTS[name](CURRENT.objects, session)
            elif name in _OF_SESSION:
                origin, rows = session, _OF_SESSION[name](session)
            else:
                origin, rows = name, ROWS.get(name[1], ())
            if self._filled_from.get(name) != origin and _source(name) != _ZONES:
                self._fill(name, list(rows))
                self._filled_from[name] = origin

    def _fill(self, name: Name, rows: list[Row]) -> None:
        relation, given, contents = RELATIONS[name], set[str]().union(*rows), msgspec.json.encode(rows)
        shape = {one.name: one.expr.type.engine for one in TABLES[name].columns if one.name in given} or {
            "none": "VARCHAR"
        }
        values = [f"{_value(one, is_given=one.name in shape)} AS {identifier(one.name)}" for one in relation.attributes]
        # Tools take another xmin for a change.
        state = _FIRST_TRANSACTION + (zlib.crc32(contents) >> 2)
        values += [f"{state}::UINTEGER AS xmin", "0::UINTEGER AS xmax", f"{relation.oid}::UINTEGER AS tableoid"]
        source = f"(SELECT unnest(from_json($1, {quote(msgspec.json.encode([shape]).decode())})) AS given)"
        create = f"CREATE OR REPLACE TABLE {_source(name)} AS SELECT {', '.join(values)} FROM {source}"
        self._connection.execute(create, [contents.decode()])


def _value(column: Attribute, *, is_given: bool) -> str:
    engine = type_of(column.type).engine
    zero = "[]" if engine.endswith("[]") else _ZEROS.get(engine, "0")
    default = (
        str(OWNER) if column.name.endswith("owner") and engine == "UINTEGER" else zero if column.is_required else "NULL"
    )
    value = f"CAST({default} AS {engine})"
    return f"coalesce(given.{identifier(column.name)}, {value})" if is_given else value
