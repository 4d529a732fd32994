"""Creates the objects of the catalog that a statement names, and keeps their rows current."""

from __future__ import annotations

import re
from collections.abc import Sequence, Set
from functools import cache
from typing import Final

import duckdb
import msgspec

from themis_server.schema.sql_names import identifier, literal
from themis_server.sql.engine.postgres.catalog_objects import COLUMN_TYPES, DATABASE, FUNCTIONS, TABLES, VIEWS
from themis_server.sql.engine.postgres.catalog_rows import OF_COLLECTIONS, collection_rows, session_rows
from themis_server.sql.engine.postgres.rewriting import Rewritten
from themis_server.sql.messages import PostgresOptions, TableDescription

_COLUMN: Final = re.compile(r"(\w+)(\S*)")
_KEYWORDS: Final = "SELECT keyword_name, upper(keyword_category[1]) FROM duckdb_keywords()"
_DEFAULTS: Final = {"?": False, "#": 0, "@": 0}
"""In pg_catalog; information_schema has NULL."""


@cache
def _function(name: str) -> Rewritten:
    return Rewritten.of(FUNCTIONS[name])


def _with_dependencies(objects: Set[str]) -> list[str]:
    """Return some objects, each after those that it uses."""
    ordered = []
    for name in sorted(objects):
        ordered += [*_with_dependencies(_function(name).objects if name in FUNCTIONS else set()), name]
    return list(dict.fromkeys(ordered))


def lists_collections(objects: Set[str]) -> bool:
    """Whether some objects need the description of every table."""
    return not OF_COLLECTIONS.isdisjoint(_with_dependencies(objects))


class Catalog:
    """It is hidden from DuckDB's own catalog, which statements over HTTP see."""

    def __init__(self, connection: duckdb.DuckDBPyConnection) -> None:
        self._connection = connection
        self._contents: dict[str, bytes] = {}

    def provide(self, objects: Set[str], tables: Sequence[TableDescription], session: PostgresOptions) -> None:
        """Bring some objects up to date."""
        settings = dict(session.settings)
        rows = session_rows(settings, session.cursors)
        if lists_collections(objects):
            rows |= collection_rows(tables, settings)
        if "pg_get_keywords" in objects:
            keywords = self._connection.execute(_KEYWORDS).fetchall()
            rows["pg_get_keywords"] = [{"word": word, "catcode": code} for word, code in keywords]
        for name in _with_dependencies(objects):
            if name not in FUNCTIONS:
                self._fill(name, rows.get(name, []))
            elif name not in self._contents:
                self._connection.execute(f"CREATE MACRO {DATABASE}.{identifier(name)}{_function(name).plain.text}")
                self._contents[name] = b""

    def _fill(self, name: str, rows: list[dict[str, object]]) -> None:
        columns = dict(_COLUMN.findall(TABLES.get(name) or VIEWS[name]))
        defaults = {column: _DEFAULTS.get(mark) if name in TABLES else None for column, mark in columns.items()}
        contents = msgspec.json.encode([defaults | row for row in rows])
        if self._contents.get(name) != contents:
            shape = msgspec.json.encode([{column: COLUMN_TYPES[mark] for column, mark in columns.items()}]).decode()
            select = f"SELECT unnest(from_json_strict($1, {literal(shape)}), max_depth := 2)"
            create = f"CREATE OR REPLACE TABLE {DATABASE}.{identifier(name)} AS {select}"
            self._connection.execute(create, [contents.decode()])
            self._contents[name] = contents
