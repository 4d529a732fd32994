"""The rows of the catalog. A column that a row lacks is false, zero or NULL; a table that is not filled is empty."""

from __future__ import annotations

import re
import zlib
from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import Final, TypeAlias

from themis_server.schema.sql_names import identifier
from themis_server.sql.engine.postgres.catalog_objects import TABLES
from themis_server.sql.messages import ColumnDescription, ForeignKeyDescription, IndexDescription, TableDescription
from themis_server.sql.postgres.types import TYPES, decimal_digits, postgres_type, type_modifier

Rows: TypeAlias = dict[str, list[dict[str, object]]]

OF_COLLECTIONS: Final = frozenset(
    [
        "pg_attribute",
        "pg_class",
        "pg_constraint",
        "pg_index",
        "pg_indexes",
        "pg_object_names",
        "pg_tables",
        "tables",
        "columns",
        "table_constraints",
        "key_column_usage",
        "constraint_column_usage",
        "referential_constraints",
    ]
)
"""The tables that `collection_rows` fills."""

_CATALOG, _PUBLIC, _OWNER, _BTREE, _UTF8 = 11, 2200, 10, 403, 6
_TABLESPACE: Final = 1663
_FIRST_OID: Final = 16384
_PLAIN_NAME: Final = re.compile(r"[a-z_][a-z0-9_]*")
_HIDDEN_SETTINGS: Final = ("database", "backend_pid")


def session_rows(settings: Mapping[str, str], cursors: Sequence[str]) -> Rows:
    """Return the rows that do not depend on collections."""
    database, user = settings["database"], settings["session_authorization"]
    schemas = {_CATALOG: "pg_catalog", _PUBLIC: "public"}
    stored = {"encoding": _UTF8, "datlocprovider": "c", "datcollate": "C", "datctype": "C"}
    stored["dattablespace"] = _TABLESPACE
    return {
        "pg_am": [{"oid": _BTREE, "amname": "btree", "amtype": "i"}],
        "pg_cursors": [{"name": name} for name in cursors],
        "pg_database": [{"oid": 1, "datname": database, "datdba": _OWNER, "datallowconn": True, **stored}],
        "pg_namespace": [{"oid": oid, "nspname": name, "nspowner": _OWNER} for oid, name in schemas.items()],
        "pg_roles": [{"oid": _OWNER, "rolname": user, "rolinherit": True, "rolcanlogin": True, "rolconnlimit": -1}],
        "pg_session": [{"session_name": name.lower(), "session_value": value} for name, value in settings.items()],
        "pg_settings": [{"name": name, "setting": settings[name]} for name in settings if name not in _HIDDEN_SETTINGS],
        "pg_tablespace": [{"oid": _TABLESPACE, "spcname": "pg_default", "spcowner": _OWNER}],
        "pg_type": [
            {"oid": one.oid, "typname": one.name, "typnamespace": _CATALOG, "typowner": _OWNER, "typlen": one.size}
            | {"typtype": "b", "typcategory": one.category, "typisdefined": True, "typdelim": ",", "typtypmod": -1}
            | {"typelem": one.element_oid, "typarray": one.array_oid, "typstorage": "p"}
            | {"typinput": "array_in" if one.element_oid else f"{one.name}in"}
            | {"typreceive": "array_recv" if one.element_oid else f"{one.name}recv"}
            for one in TYPES.values()
        ],
        "pg_type_names": [
            {"type_oid": one.oid, "type_name": one.name, "type_sql_name": one.sql_name} for one in TYPES.values()
        ],
        "schemata": [{"catalog_name": database, "schema_name": one, "schema_owner": user} for one in schemas.values()],
    }


def collection_rows(tables: Sequence[TableDescription], settings: Mapping[str, str]) -> Rows:
    """Return the rows that describe some tables."""
    return _Collections(tables, settings["database"], settings["session_authorization"]).rows


def _shown(*names: str) -> str:
    return ", ".join([name if _PLAIN_NAME.fullmatch(name) else identifier(name) for name in names])


def _indexes(table: TableDescription) -> list[IndexDescription]:
    """Return the primary key, if there is one, and then the others."""
    key = [IndexDescription(f"{table.name}_pkey", table.primary_key, is_unique=True)] if table.primary_key else []
    return [*key, *table.indexes]


def _numbers(table: TableDescription, columns: Sequence[str]) -> list[int]:
    names = [column.name for column in table.columns]
    return [names.index(name) + 1 for name in columns]


class _Collections:
    def __init__(self, tables: Sequence[TableDescription], database: str, user: str) -> None:
        self.rows: Rows = defaultdict(list)
        self._database, self._user = database, user
        self._tables = {table.name: table for table in tables}
        self._oids: dict[tuple[str, ...], int] = {}
        self._taken: set[int] = set()
        for oid, name in enumerate(TABLES, 1000):
            self._add("pg_object_names", object_oid=oid, object_kind="relation", object_name=name)
        for table in tables:
            self._add_table(table)
            for number, index in enumerate(_indexes(table)):
                self._add_index(table, index, is_primary=bool(table.primary_key) and not number)
            for key in table.foreign_keys:
                self._add_foreign_key(table, key)

    def _add(self, table: str, /, **row: object) -> None:
        self.rows[table].append(row)

    def _oid(self, *names: str) -> int:
        """It follows from the names, because clients use it in later statements, which other processes may run."""
        if names not in self._oids:
            oid = _FIRST_OID + zlib.crc32("\0".join(names).encode()) % (1 << 30)
            while oid in self._taken:
                oid += 1
            self._taken.add(oid)
            self._oids[names] = oid
        return self._oids[names]

    def _named(self, kind: str, name: str) -> dict[str, object]:
        return {f"{kind}_catalog": self._database, f"{kind}_schema": "public", f"{kind}_name": name}

    def _add_relation(self, oid: int, name: str, **row: object) -> None:
        common = {"relnamespace": _PUBLIC, "relowner": _OWNER, "relpersistence": "p", "relreplident": "d"}
        self._add("pg_class", oid=oid, relname=name, reltuples=-1, relispopulated=True, **common, **row)

    def _add_table(self, table: TableDescription) -> None:
        oid, has_index, named = self._oid(table.name), bool(_indexes(table)), self._named("table", table.name)
        # psql looks for foreign keys only where there are triggers.
        self._add_relation(
            oid, table.name, relkind="r", relnatts=len(table.columns), relhasindex=has_index, relhastriggers=True
        )
        self._add("pg_object_names", object_oid=oid, object_kind="relation", object_name=_shown(table.name))
        self._add("pg_tables", schemaname="public", tablename=table.name, tableowner=self._user, hasindexes=has_index)
        self._add("tables", **named, table_type="BASE TABLE", is_insertable_into="NO")
        for number, column in enumerate(table.columns, 1):
            kind, digits = postgres_type(column.type), decimal_digits(column.type) or (None, None)
            self._add_attribute(oid, number, column)
            self.rows["columns"].append(
                named
                | {"column_name": column.name, "ordinal_position": number, "data_type": kind.sql_name}
                | {"is_nullable": "YES" if column.is_nullable else "NO"}
                | {"numeric_precision": digits[0], "numeric_scale": digits[1]}
                | {"udt_catalog": self._database, "udt_schema": "pg_catalog", "udt_name": kind.name}
                | {"is_identity": "NO", "is_generated": "NEVER", "is_updatable": "NO"}
            )

    def _add_attribute(self, oid: int, number: int, column: ColumnDescription) -> None:
        kind = postgres_type(column.type)
        self.rows["pg_attribute"].append(
            {"attrelid": oid, "attname": column.name, "attnum": number, "attnotnull": not column.is_nullable}
            | {"atttypid": kind.oid, "attlen": kind.size, "atttypmod": type_modifier(column.type)}
            | {"attidentity": "", "attgenerated": "", "attcompression": "", "attstorage": "p"}
            | {"attislocal": True, "attstattarget": -1}
        )

    def _add_index(self, table: TableDescription, index: IndexDescription, *, is_primary: bool) -> None:
        oid, count = self._oid(table.name, "index", index.name), len(index.columns)
        columns, numbers = _shown(*index.columns), _numbers(table, index.columns)
        head = "CREATE UNIQUE INDEX" if index.is_unique else "CREATE INDEX"
        definition = f"{head} {_shown(index.name)} ON public.{_shown(table.name)} USING btree ({columns})"
        self._add_relation(oid, index.name, relkind="i", relam=_BTREE, relnatts=count)
        for number, in_table in enumerate(numbers, 1):
            self._add_attribute(oid, number, table.columns[in_table - 1])
        self.rows["pg_index"].append(
            {"indexrelid": oid, "indrelid": self._oid(table.name), "indkey": numbers}
            | {"indkey_as_text": " ".join(map(str, numbers))}
            | {"indnatts": count, "indnkeyatts": count, "indisunique": index.is_unique, "indisprimary": is_primary}
            | {"indimmediate": True, "indisvalid": True, "indisready": True, "indislive": True}
            | {"indoption": " ".join("0" * count), "indoption_by_index": dict.fromkeys(range(count), 0)}
            | {"indclass": [0] * count, "indcollation": [0] * count}
        )
        self._add("pg_indexes", schemaname="public", tablename=table.name, indexname=index.name, indexdef=definition)
        self.rows["pg_object_names"].append(
            {"object_oid": oid, "object_kind": "relation", "object_name": _shown(index.name)}
            | {"object_definition": definition, "object_columns": [_shown(one) for one in index.columns]}
        )
        if is_primary:
            self._add_constraint(table, index, "PRIMARY KEY", f"({columns})", {"contype": "p", "conindid": oid})

    def _add_foreign_key(self, table: TableDescription, key: ForeignKeyDescription) -> None:
        parent = self._tables[key.table]
        unique = next((one.name for one in _indexes(parent) if set(one.columns) == set(key.referenced)), None)
        row: dict[str, object] = {
            "contype": "f",
            "conindid": 0 if unique is None else self._oid(parent.name, "index", unique),
            "confrelid": self._oid(parent.name),
            "confkey": _numbers(parent, key.referenced),
            "confupdtype": "a",
            "confdeltype": "a",
            "confmatchtype": "s",
        }
        references = f"({_shown(*key.columns)}) REFERENCES {_shown(parent.name)}({_shown(*key.referenced)})"
        self._add_constraint(table, key, "FOREIGN KEY", references, row)
        self.rows["referential_constraints"].append(
            self._named("constraint", key.name) | (self._named("unique_constraint", unique) if unique else {})
        )

    def _add_constraint(
        self,
        table: TableDescription,
        key: IndexDescription | ForeignKeyDescription,
        kind: str,
        definition: str,
        row: dict[str, object],
    ) -> None:
        oid, constraint = self._oid(table.name, kind, key.name), self._named("constraint", key.name)
        named = constraint | self._named("table", table.name)
        self.rows["pg_constraint"].append(
            {"oid": oid, "conname": key.name, "connamespace": _PUBLIC, "convalidated": True, "conislocal": True}
            | {"conrelid": self._oid(table.name), "conkey": _numbers(table, key.columns), **row}
        )
        self._add("pg_object_names", object_oid=oid, object_kind="constraint", object_definition=f"{kind} {definition}")
        self._add("table_constraints", **named, constraint_type=kind, is_deferrable="NO", initially_deferred="NO")
        is_foreign = isinstance(key, ForeignKeyDescription)
        for number, column in enumerate(key.columns, 1):
            place = {"ordinal_position": number, "position_in_unique_constraint": number if is_foreign else None}
            self._add("key_column_usage", **named, column_name=column, **place)
        used, columns = (
            (key.table, key.referenced) if isinstance(key, ForeignKeyDescription) else (table.name, key.columns)
        )
        for column in columns:
            self._add("constraint_column_usage", **constraint, **self._named("table", used), column_name=column)
