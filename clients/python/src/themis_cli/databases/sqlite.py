"""Reads an SQLite file in one read-only transaction.

Any column can hold any value there, so each value keeps its storage class. A column that is declared as a boolean, a
timestamp or JSON is converted only if all its values are of that type.
"""

from __future__ import annotations

import base64
import math
import re
import sqlite3
from collections.abc import Callable, Generator
from contextlib import closing, contextmanager
from functools import partial
from pathlib import Path
from typing import Any, Final

import msgspec

from themis._flows.primary_keys import join_key
from themis.names import key_of
from themis_cli.databases import sqlite_catalog as catalog
from themis_cli.databases.differences import Difference, UniqueDifference
from themis_cli.databases.generators import sqlite_generator
from themis_cli.databases.json_numbers import storable_json
from themis_cli.databases.relational import Column, Table, declare_types, define_collection, note_differences, quote
from themis_cli.databases.source import Rows, SourceDatabase, SourceOptions, SourceTable
from themis_cli.databases.sql_expressions import Translator, UntranslatableError
from themis_cli.files.errors import FileError
from themis_cli.files.timestamps import encode_timestamp

__all__ = ["open_sqlite"]

_SHADOW_TABLE: Final = re.compile(r"(.*)_(?:content|segments|segdir|docsize|stat|data|idx|config|node|parent|rowid)")
_JSON_TYPES: Final = {"integer": "integer", "real": "number", "text": "string", "blob": "string", "infinite": "string"}
_AFFINITIES: Final = {"INT": "integer", "CHAR|CLOB|TEXT": "text", "REAL|FLOA|DOUB|DEC|NUM": "real"}
_DECLARED: Final = {"BOOL(EAN)?$": "boolean", "DATETIME|TIMESTAMP": "timestamp", "JSONB?$": "json"}
_DIFFERENCES: Final = (
    ({"blob"}, Difference.BYTES),
    ({"blob", "text"}, Difference.MIXED_TYPES),
    ({"infinite"}, Difference.NOT_FINITE),
)
"""By the storage classes that cause them."""
_SECONDS: Final = r"\d{4}-\d\d-\d\d%s\d\d:\d\d:\d\d"
_SPELLINGS: Final = {
    "datetime": _SECONDS % " " + r"(\.(?!0{6})\d{6})?",
    "timestamp": _SECONDS % "T" + r"\.\d{3}",
    "timestamptz": _SECONDS % "T" + r"\.\d{3}Z",
}
_IS_OF_TYPE: Final = {
    "boolean": "{0} IN (0, 1)",
    "timestamp": "typeof({0}) = 'text' AND timestamp_digits(CAST({0} AS BLOB)) <= 9",
    "json": "typeof({0}) <> 'blob' AND json_valid({0})",
}


@contextmanager
def open_sqlite(path: Path, options: SourceOptions) -> Generator[SourceDatabase]:
    """Open a snapshot of a file. Raises FileError, also for SQLite's errors while rows are read."""
    try:
        with closing(sqlite3.connect(f"{path.resolve().as_uri()}?mode=ro", uri=True)) as connection:
            connection.execute("BEGIN")
            yield _Snapshot(connection, str(path.resolve()), options).describe()
    except sqlite3.Error as error:
        raise FileError(f"{path} cannot be read: {error}") from None


class _Snapshot:
    """The transaction, and the translation of its catalog."""

    def __init__(self, connection: sqlite3.Connection, label: str, options: SourceOptions) -> None:
        self._connection, self._options = connection, options
        self._database = SourceDatabase(label)
        self._conversions: dict[tuple[str, str], str] = {}
        """By table and column: a declared type, or `bytes` if some values have no JSON of their own."""
        # Invalid UTF-8 then rejects one row instead of ending the query.
        connection.text_factory = partial(str, encoding="utf-8", errors="surrogateescape")
        encoding = self._value("PRAGMA encoding")
        connection.create_function("timestamp_digits", 1, partial(_timestamp_digits, encoding))
        connection.create_function("has_spelling", 2, partial(_has_spelling, encoding))
        connection.create_function("document_key", -1, partial(_document_key, encoding))

    def describe(self) -> SourceDatabase:
        database, statements = self._database, self._list_tables()
        names = list(statements)
        tables = {
            names[at]: Table(name, "sqlite") for at, name in database.select(names, self._options.collections).items()
        }
        for name, table in tables.items():
            table.primary_key = catalog.primary_key(self._connection, name)
            self._add_columns(name, table)
            catalog.add_checks(table, statements[name], database.omissions)
            catalog.add_indexes(table, self._connection, name)
            self._settle_primary_key(name, table)
        if self._options.declares_types:
            declare_types(tables.values())
        note_differences(tables.values(), database)
        for name, table in tables.items():
            catalog.add_foreign_keys(tables, self._connection, name, database.omissions)
            definition, count = define_collection(table, database), self._value(f"SELECT count(*) FROM {quote(name)}")
            database.tables.append(SourceTable(table.name, definition, partial(self._rows, name, table), count))
        return database

    def _list_tables(self) -> dict[str, str]:
        """Return the statement of each ordinary table, and name the other objects as omitted."""
        listed = "SELECT type, name, tbl_name, sql FROM sqlite_master WHERE type <> 'index' ORDER BY name"
        tables, virtual = dict[str, str](), set[str]()
        for kind, name, owner, sql in self._connection.execute(listed).fetchall():
            if catalog.tokenize(sql)[1].upper() == "VIRTUAL":
                virtual.add(name)
                what = f"virtual table {name}, with its rows"
            elif kind != "table":
                what = f"{kind} {name}"
            elif (shadow := _SHADOW_TABLE.fullmatch(name)) and shadow[1] in virtual:
                what = f"table {name}, which belongs to the virtual table {shadow[1]}"
            else:
                if not name.startswith("sqlite_"):
                    tables[name] = sql
                continue
            if not self._options.collections or owner in self._options.collections:
                self._database.omissions.append(what)
        return tables

    def _add_columns(self, name: str, table: Table) -> None:
        execute, omissions = self._connection.execute, self._database.omissions
        listed = 'SELECT name, upper(type), "notnull", dflt_value, hidden FROM pragma_table_xinfo(?)'
        rows = execute(listed, [name]).fetchall()
        found = ", ".join(_storage_classes(quote(row[0])) for row in rows)
        scanned = execute(f"SELECT {found} FROM {quote(name)}").fetchone()
        keys = {
            *table.primary_key,
            *(row[0] for row in execute('SELECT "from" FROM pragma_foreign_key_list(?)', [name])),
        }
        for (own, declared, is_required, default, is_generated), text in zip(rows, scanned, strict=True):
            classes = set[str](text.split(",") if text else ())
            is_nullable = "null" in classes or not (is_required or own in table.primary_key)
            column = table.columns[own] = _column(own, declared, classes - {"null"}, is_nullable=is_nullable)
            if classes & {"blob", "infinite"}:
                self._conversions[name, own] = "bytes"
            column.differences = {found for needed, found in _DIFFERENCES if needed <= classes}
            if {"blob", "text"} <= classes:
                column.uniqueness = UniqueDifference.MIXED_TYPES
            is_date = declared == "DATE" and classes <= {"text", "null"}
            if is_date and not self._exists(name, f"{quote(own)} IS NOT date({quote(own)})"):
                column.sql_type = "date"
            if own not in keys:  # a conversion could make two keys equal
                self._apply_declared_type(name, column, declared)
            elif any(re.match(pattern, declared) for pattern in _DECLARED):
                column.differences.add(Difference.KEY_AS_STORED)
                if "text" in classes and re.match("DATETIME|TIMESTAMP", declared):
                    column.sql_type = self._type_as_stored(name, own)
            if is_generated:
                omissions.append(f"expression of the generated column {table.name}.{own}, whose values are copied")
            elif generator := default and sqlite_generator(default, column, self._options):
                column.generator = generator
            elif default is not None and default.upper() != "NULL":
                try:
                    column.schema["default"] = _default(default, column)
                except UntranslatableError:
                    omissions.append(f"default of {table.name}.{own}: {default}")

    def _type_as_stored(self, name: str, column: str) -> str | None:
        """Return the SQL type whose spelling all values have already."""
        for sql_type in _SPELLINGS:
            if not self._exists(name, f"NOT has_spelling('{sql_type}', CAST({quote(column)} AS BLOB))"):
                return sql_type
        return None

    def _apply_declared_type(self, name: str, column: Column, declared: str) -> None:
        type_ = next((type_ for pattern, type_ in _DECLARED.items() if re.match(pattern, declared)), None)
        if type_ is None:
            return
        quoted = quote(column.name)
        if self._exists(name, f"{quoted} IS NOT NULL AND ({_IS_OF_TYPE[type_].format(quoted)}) IS NOT 1"):
            self._database.notes.append(f"{name}.{column.name} is copied as it is: not all its values are {declared}")
            return
        self._conversions[name, column.name] = type_
        column.kind = "" if type_ == "json" else type_
        column.schema = {} if type_ == "json" else {"type": ["boolean" if type_ == "boolean" else "string"]}
        if type_ == "json":
            column.differences.add(Difference.NESTED)
            column.uniqueness = UniqueDifference.NESTED
        elif type_ == "timestamp":
            self._describe_timestamps(name, column)

    def _describe_timestamps(self, name: str, column: Column) -> None:
        quoted = quote(column.name)
        has_zone = f"substr({quoted}, 17) GLOB '*[Z+-]*'"
        found = f"max({has_zone}), min({has_zone})"
        has_any, has_all = self._connection.execute(f"SELECT {found} FROM {quote(name)}").fetchone()
        if self._options.assumes_utc:
            has_any = has_all = True
        if has_any:
            column.kind = "timestamptz"
        if has_all or not has_any:
            column.sql_type = column.kind

    def _settle_primary_key(self, name: str, table: Table) -> None:
        columns = list(map(quote, table.primary_key))
        if not columns:
            return
        if not self._value("SELECT count(*) FROM pragma_index_list(?) WHERE origin = 'pk'", name):  # it is the rowid
            last = self._value(f"SELECT max({columns[0]}) FROM {quote(name)}") or 0
            if self._exists("sqlite_master", "name = 'sqlite_sequence'"):
                last = max(last, self._value("SELECT max(seq) FROM sqlite_sequence WHERE name = ?", name) or 0)
            rowid = table.columns[table.primary_key[0]]
            if self._database.add_sequence(table.name, max(last, 0)):
                rowid.generator = f"sequence:{table.name}"
            else:
                self._database.omissions.append(f"default of {table.name}.{rowid.name}: its sequence is not copied")
            return
        # The function gets bytes, since Python cannot pass it invalid text.
        values = ", ".join(f"typeof({column}), CAST({column} AS BLOB)" for column in columns)
        is_valid = self._value(f"SELECT count(*) = count(DISTINCT document_key({values})) FROM {quote(name)}")
        table.settle_primary_key(self._database, has_valid_keys=is_valid)

    def _rows(self, name: str, table: Table) -> Rows:
        by_type: dict[str, Callable[[Any], Any]] = {
            "bytes": _plain,
            "boolean": bool,
            "timestamp": partial(_timestamp, self._options),
            "json": lambda value: storable_json(msgspec.Raw(str(value).strip().encode(errors="surrogateescape"))),
        }
        converters = [
            (table.attribute(column), by_type[type_])
            for (owner, column), type_ in self._conversions.items()
            if owner == name
        ]
        attributes = list(map(table.attribute, table.columns))
        for row in self._connection.execute(f"SELECT {', '.join(map(quote, table.columns))} FROM {quote(name)}"):
            document = dict(zip(attributes, row, strict=True))
            for attribute, convert in converters:
                if (value := document[attribute]) is not None:
                    document[attribute] = convert(value)
            yield document

    def _value(self, sql: str, *parameters: str) -> Any:
        return self._connection.execute(sql, parameters).fetchone()[0]

    def _exists(self, table: str, condition: str) -> bool:
        return bool(self._value(f"SELECT EXISTS (SELECT 1 FROM {quote(table)} WHERE {condition})"))


def _storage_classes(column: str) -> str:
    is_infinite = f"typeof({column}) = 'real' AND abs({column}) = 9e999"
    return f"group_concat(DISTINCT CASE WHEN {is_infinite} THEN 'infinite' ELSE typeof({column}) END)"


def _column(name: str, declared: str, classes: set[str], *, is_nullable: bool) -> Column:
    """Allow the declared type and those that occur. Without a declared type, allow all."""
    affinity = next((found for pattern, found in _AFFINITIES.items() if re.search(pattern, declared)), None)
    if affinity is None:
        return Column(name, {}, "", is_nullable)
    classes = classes | {affinity}
    types = {_JSON_TYPES[found] for found in classes} - ({"integer"} if "real" in classes else set[str]())
    kind = "text" if classes == {"text"} else "number" if classes <= {"integer", "real"} else ""
    return Column(name, {"type": sorted(types)}, kind, is_nullable)


def _default(sql: str, column: Column) -> Any:
    value = Translator(sql, "sqlite", {}).literal()
    if column.kind == "boolean" and value in (0, 1):
        return bool(value)
    numbers = (int, float) if column.schema.get("type") == ["number"] else (int,)
    if (column.kind == "text" and isinstance(value, str)) or (column.kind == "number" and type(value) in numbers):
        return value
    raise UntranslatableError


def _plain(value: object) -> object:
    if isinstance(value, float) and math.isinf(value):
        return "Infinity" if value > 0 else "-Infinity"
    return base64.b64encode(value).decode() if isinstance(value, bytes) else value


def _timestamp(options: SourceOptions, text: str) -> str:
    encoded = encode_timestamp(text, has_nine_digits=options.has_nine_digits) or text
    return f"{encoded.removesuffix('Z')}Z" if options.assumes_utc else encoded


def _timestamp_digits(encoding: str, value: bytes | None) -> int | None:
    """Return the significant digits of a timestamp's fraction; None for any other text."""
    text = (value or b"").decode(encoding, "replace")
    if encode_timestamp(text) is None:
        return None
    fraction = re.search(r"\.([0-9]+)", text)
    return len(fraction[1].rstrip("0")) if fraction else 0


def _has_spelling(encoding: str, sql_type: str, value: bytes | None) -> bool:
    return value is None or re.fullmatch(_SPELLINGS[sql_type], value.decode(encoding, "replace"), re.ASCII) is not None


def _document_key(encoding: str, *arguments: Any) -> str | None:
    """Return the UUID for the storage classes and the bytes of a primary key, if they make one."""
    classes, values = arguments[::2], arguments[1::2]
    if "null" in classes or "real" in classes:
        return None
    parts = [
        base64.b64encode(value).decode() if kind == "blob" else value.decode(encoding, "replace")
        for kind, value in zip(classes, values, strict=True)
    ]
    return key_of(join_key(parts)).uuid
