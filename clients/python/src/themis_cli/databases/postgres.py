"""Reads a PostgreSQL database, its catalog and its rows, in one read-only transaction."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Generator, Sequence
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from functools import partial
from importlib import import_module
from itertools import compress
from typing import Any, Final

import msgspec
from msgspec.structs import astuple

from themis._codec.exact_float import ExactFloat, parse_float
from themis_cli.databases import postgres_catalog as catalog
from themis_cli.databases.differences import Difference
from themis_cli.databases.generators import depends_on_zone, is_next_value, postgres_generator
from themis_cli.databases.postgres_scan import MONTHS, scan_statement
from themis_cli.databases.postgres_types import TypeCatalog, ValueType
from themis_cli.databases.relational import (
    Check,
    Column,
    ForeignKey,
    Index,
    Table,
    declare_types,
    define_collection,
    note_differences,
    quote,
)
from themis_cli.databases.source import (
    SEQUENCE_MAX,
    Rows,
    SourceDatabase,
    SourceOptions,
    SourceTable,
    substitute_attribute,
    valid_names,
)
from themis_cli.databases.urls import SourceUrl
from themis_cli.files.errors import FileError, import_optional
from themis_cli.files.reader import RejectedRow

__all__ = ["open_postgres"]

_RELEASE_MIN: Final = 13
# As in pg_dump, no setting of the role may change a value or end the copy, and row security fails rather than filters.
_SETTINGS: Final = {
    "search_path": "pg_catalog",
    "TimeZone": "UTC",
    "DateStyle": "ISO",
    "IntervalStyle": "iso_8601",
    "bytea_output": "hex",
    "extra_float_digits": "3",
    "standard_conforming_strings": "on",
    "row_security": "off",
    "statement_timeout": "0",
    "idle_in_transaction_session_timeout": "0",
    "jit": "off",
}
_BEGIN: Final = "BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY; " + "".join(
    f"SET LOCAL {name} = '{value}'; " for name, value in _SETTINGS.items()
)
_ACTIONS: Final = {"a": "NO ACTION", "r": "RESTRICT", "c": "CASCADE", "n": "SET NULL", "d": "SET DEFAULT"}
_CONSTANT: Final = re.compile(
    r"""(?:'(?:[^']|'')*'|[0-9.]+|true|false|NULL|ARRAY\[\])(?:::[\w ."]+(?:\([0-9,]+\))?(?:\[\])?)?"""
)
_NUMBER_AS_STRING: Final = "^(NaN|-?Infinity|-?[0-9.]{300,})$"


@contextmanager
def open_postgres(url: SourceUrl, options: SourceOptions) -> Generator[SourceDatabase]:
    """Open a snapshot of a database. Raises FileError, also for the driver's errors while rows are read."""
    psycopg = import_optional("psycopg", "postgres", "Copying from PostgreSQL")
    try:
        connection = psycopg.connect(
            f"postgresql://{url.address}",
            autocommit=True,
            client_encoding="UTF8",
            fallback_application_name="themis import",
            prepare_threshold=None,
            row_factory=import_module("psycopg.rows").namedtuple_row,
        )
        with closing(connection):
            if (release := connection.info.server_version // 10_000) < _RELEASE_MIN:
                raise FileError(f"{url.label} is PostgreSQL {release}: restore its dump into {_RELEASE_MIN} or later")
            yield _Snapshot(connection, url.label, options).describe()
    except psycopg.errors.InsufficientPrivilege as error:
        remedy = "- use a role that can read every row, or choose tables with --schema or --collection"
        raise url.failure(error, remedy) from None
    except psycopg.Error as error:
        raise url.failure(error) from None


@dataclass(slots=True)
class _Relation:
    """A table with its FROM clause, the types of its columns, and what a scan has found."""

    table: Table
    sql: str
    types: dict[str, ValueType] = field(default_factory=dict[str, ValueType])
    originals: dict[str, str] = field(default_factory=dict[str, str])
    """For each column of intervals with months, the attribute that keeps their text."""
    count: int = 0


class _Snapshot:
    """The transaction, and the translation of its catalog."""

    def __init__(self, connection: Any, label: str, options: SourceOptions) -> None:
        self._connection, self._options = connection, options
        self._database = SourceDatabase(label)
        self._zone = connection.info.parameter_status("TimeZone")
        connection.execute(_BEGIN)
        self._schemas = self._choose_schemas()
        tables = self._query(catalog.TABLES, schemas=self._schemas)
        occupied = {row.schema for row in tables}
        self._main_schema = occupied.pop() if len(occupied) == 1 else "public"
        names = self._database.select([self._qualified(row) for row in tables], options.collections)
        self._relations = {
            tables[at].oid: _Relation(Table(name, "postgres", comment=tables[at].comment or ""), tables[at].sql)
            for at, name in names.items()
        }
        # The locks come before the snapshot, in which a table that is truncated or rewritten later would be empty.
        locked = ", ".join(relation.sql for relation in self._relations.values())
        connection.execute(f"ROLLBACK; {_BEGIN} LOCK TABLE {locked} IN ACCESS SHARE MODE")
        if self._query(catalog.TABLES, schemas=self._schemas) != tables:
            raise FileError(f"The tables of {label} changed as the copy began. Run the command again.")
        self._columns, self._constraints = self._by_owner(catalog.COLUMNS), self._by_owner(catalog.CONSTRAINTS)
        types = {row.oid: row for row in self._query(catalog.TYPES)}
        self._types = TypeCatalog(types, self._columns, options)

    def describe(self) -> SourceDatabase:
        database, relations, indexes = self._database, self._relations, self._by_owner(catalog.INDEXES)
        for oid, relation in relations.items():
            findings = self._scan(relation, self._columns[oid])
            for row in self._columns[oid]:
                self._add_column(relation, row, findings[row.name])
            for row in self._constraints[oid]:
                self._add_constraint(relation.table, row)
            for row in indexes[oid]:
                self._add_index(relation.table, row)
            relation.table.settle_primary_key(database, has_valid_keys=self._has_valid_keys(relation))
        tables = [relation.table for relation in relations.values()]
        if self._options.declares_types:
            declare_types(tables)
        note_differences(tables, database)
        sequences = self._add_sequences()
        for oid, relation in relations.items():
            for row in self._columns[oid]:
                self._add_default(relation, row, sequences.get(row.sequence))
            definition, rows = define_collection(relation.table, database), partial(self._rows, relation)
            database.tables.append(SourceTable(relation.table.name, definition, rows, relation.count))
        others = self._query(catalog.OTHER_OBJECTS, schemas=self._schemas)
        database.omissions += [row.what for row in others if not self._options.collections or row.owner in relations]
        return database

    def _choose_schemas(self) -> list[str]:
        existing = [row.name for row in self._query(catalog.SCHEMAS)]
        if unknown := set(self._options.schemas).difference(existing):
            raise FileError(f"{self._database.label} has no schema {min(unknown)}. Available: {', '.join(existing)}")
        return list(self._options.schemas) or existing

    def _qualified(self, row: Any) -> str:
        return str(row.name) if row.schema == self._main_schema else f"{row.schema}_{row.name}"

    def _add_column(self, relation: _Relation, row: Any, findings: set[Difference]) -> None:
        if relation.types[row.name].has_intervals and (
            Difference.DURATION_TEXT in findings or self._options.has_text_intervals or self._options.has_nine_digits
        ):
            relation.types[row.name] = self._types.resolve(row.type, row.modifier, text_intervals=True)
            findings = (findings | {Difference.DURATION_TEXT}) - {Difference.MONTHS}
        type_, domains = relation.types[row.name], self._types.domains(row.type)
        column = relation.table.columns[row.name] = Column(
            row.name,
            {**type_.schema, **({"description": row.comment} if row.comment else {})},
            type_.kind,
            is_nullable=not any(one.is_required for one in [row, *domains]),
            ignores_case=row.ignores_case or type_.name == "citext",
            differences=set(filter(None, [*findings, type_.difference, row.is_collated and Difference.COLLATION])),
            uniqueness=type_.uniqueness,
            sql_type=type_.sql_type,
        )
        if Difference.NOT_FINITE in findings:
            column.schema.update(type=["number", "string"], pattern=_NUMBER_AS_STRING)
        if Difference.MONTHS in findings:
            original = relation.originals[row.name] = substitute_attribute(f"_{row.name}", relation.types)
            relation.table.columns[original] = Column(original, {"type": ["string"]}, "", is_nullable=True)
        for domain in domains:
            for constraint in self._constraints[domain.oid]:
                self._add_constraint(relation.table, constraint, row.name)

    def _add_constraint(self, table: Table, row: Any, column: str | None = None) -> None:
        what, omissions = f"constraint {row.name} of {table.name}", self._database.omissions
        if row.kind == "p":
            table.primary_key = row.columns
        elif row.kind == "x" or not row.is_valid:
            omissions.append(f"{what}{'' if row.is_valid else ', which is not validated'}: {row.sql}")
        elif row.kind == "c":
            table.checks.append(Check(row.name, row.sql, column))
        else:
            parent = self._relations[row.parent].table if row.parent in self._relations else None
            on_delete = _ACTIONS[row.on_delete] + (" (columns)" if row.clears_some else "")
            table.foreign_keys.append(
                ForeignKey(row.name, row.columns, parent, row.referenced, on_delete, _ACTIONS[row.on_update])
            )
            if row.matches_fully and len(row.columns) > 1:
                omissions.append(f"MATCH FULL of {what}")

    def _add_index(self, table: Table, row: Any) -> None:
        if row.is_ordinary:
            included, ignores_case = tuple(row.included), tuple(row.ignores_case)
            table.indexes.append(
                Index(row.name, row.keys, row.is_unique, row.predicate, included, row.are_nulls_distinct, ignores_case)
            )
        else:
            self._database.omissions.append(f"index {row.name} of {table.name}: {row.sql}")

    def _scan(self, relation: _Relation, columns: Sequence[Any]) -> dict[str, set[Difference]]:
        """Resolve the types, count the rows, and return what was found in each column."""
        relation.types = {row.name: self._types.resolve(row.type, row.modifier) for row in columns}
        statement, meanings = scan_statement(relation.sql, relation.types)
        [(relation.count, flags)] = self._query(statement)
        findings = {name: set[Difference]() for name in relation.types}
        for name, finding in compress(meanings, flags):
            findings[name].add(finding)
        return findings

    def _has_valid_keys(self, relation: _Relation) -> bool:
        types = {quote(name): relation.types[name] for name in relation.table.primary_key}
        for name, type_ in types.items():
            if type_.name == "numeric":
                if self._exists(f"{relation.sql} WHERE {name}::text !~ '^-?[0-9]{{1,18}}$'"):
                    return False
            elif type_.schema.get("type") not in (["string"], ["integer"]):
                return False
        # Keys are equal if they differ only in their Unicode form, or in the case of a UUID.
        is_unicode = self._connection.info.parameter_status("server_encoding") == "UTF8"
        keys = {
            name: f"CASE WHEN length({name}) = 36 AND {name}::text COLLATE \"C\" ~ '^[0-9A-Fa-f-]+$' "
            f"THEN lower({name}) ELSE {f'normalize({name})' if is_unicode else name} END"
            for name, type_ in types.items()
            if type_.name in ("text", "varchar", "bpchar", "citext")
        }
        changed = " OR ".join(f"{name}::text <> {key}" for name, key in keys.items())
        if not keys or not self._exists(f"{relation.sql} WHERE {changed}"):
            return True
        groups = ", ".join(keys.get(name, name) for name in types)
        return not self._exists(f"{relation.sql} GROUP BY {groups} HAVING count(*) > 1")

    def _add_sequences(self) -> dict[int, str]:
        """Read the sequences, which are at least as far as the snapshot. Returns the names of those that are copied."""
        database, copied = self._database, dict[int, str]()
        used = {row.sequence for oid in self._relations for row in self._columns[oid]}
        rows = self._query(catalog.SEQUENCES)
        for row, name in zip(rows, valid_names([self._qualified(row) for row in rows]), strict=True):
            if row.oid not in used and (self._options.collections or row.schema not in self._schemas):
                continue
            if row.step < 0 or not row.is_readable:
                reason = "it counts down" if row.step < 0 else "the role may not read it"
                database.omissions.append(f"sequence {row.sql}: {reason}")
                continue
            if row.step != 1 or row.cycles:
                database.omissions.append(f"INCREMENT and CYCLE of sequence {name}: it counts up by 1")
            [(last, is_called)] = self._query(f"SELECT last_value, is_called FROM {row.sql}")
            if database.add_sequence(name, last if is_called else last - 1):
                copied[row.oid] = name
        return copied

    def _add_default(self, relation: _Relation, row: Any, sequence: str | None) -> None:
        column, type_, omissions = relation.table.columns[row.name], relation.types[row.name], self._database.omissions
        where = f"{relation.table.name}.{row.name}"
        default = next((one.default for one in [row, *self._types.domains(row.type)] if one.default), "")
        if row.is_generated:
            omissions.append(f"expression of the generated column {where}, whose values are copied: {default}")
        elif row.sequence is not None and is_next_value(default, column):
            if sequence is None:
                omissions.append(f"default of {where}: its sequence is not copied")
            else:
                column.generator = f"sequence:{sequence}"
                self._skip_used_numbers(relation, row.name, sequence)
        elif generator := postgres_generator(default, type_.name, self._options):
            column.generator = generator
            if depends_on_zone(default, generator) and self._zone not in ("UTC", "Etc/UTC", "GMT"):
                self._database.notes.append(f"{where}: its default is the time in UTC, not in {self._zone}")
        elif _CONSTANT.fullmatch(default):
            [(text,)] = self._query(f"SELECT to_json({type_.select(f'({default})::{row.type_sql}')})::text AS value")
            encoded = msgspec.json.encode(type_.convert(msgspec.Raw(text or "null")))
            value = msgspec.json.Decoder(float_hook=parse_float).decode(encoded)
            if isinstance(value, ExactFloat) or (isinstance(value, str) and type_.kind == "number"):
                omissions.append(f"default of {where}: {default}")
            elif value is not None:
                column.schema["default"] = msgspec.json.decode(encoded)
        elif default:
            omissions.append(f"default of {where}: {default}")

    def _skip_used_numbers(self, relation: _Relation, column: str, sequence: str) -> None:
        """Advance a sequence that is behind a key, as after a load with explicit values. Inserts would collide."""
        table, database = relation.table, self._database
        keys = [key.strip('"') for index in table.indexes if index.is_unique for key in index.keys]
        if column in (*table.primary_key, *keys):
            highest = f"SELECT floor(max({quote(column)})::numeric)::bigint AS value FROM {relation.sql}"
            [(last,)] = self._query(f"{highest} WHERE {quote(column)} < {SEQUENCE_MAX}")
            if last is not None and last > database.sequences[sequence]:
                database.sequences[sequence] = last
                database.notes.append(f"sequence {sequence} continues after {last}, which {table.name}.{column} has")

    def _rows(self, relation: _Relation) -> Rows:
        table, types = relation.table, relation.types
        attributes = list(map(table.attribute, types))
        # Only the primary key is parsed. The fields of an anonymous row are called f1, f2 and so on.
        parsed = {name for name in table.primary_key if types[name].converter is None or types[name].name == "numeric"}
        fields: list[Any] = [(f"f{at}", Any if name in parsed else msgspec.Raw) for at, name in enumerate(types, 1)]
        decode = msgspec.json.Decoder(msgspec.defstruct("Row", fields, gc=False)).decode
        converters = [
            (table.attribute(name), type_.convert)
            for name, type_ in types.items()
            if type_.converter is not None and name not in parsed
        ]
        values = ", ".join(type_.select(quote(name)) for name, type_ in types.items())
        statement = f"COPY (SELECT to_json(ROW({values})) FROM {relation.sql}) TO STDOUT (FORMAT binary)"
        with self._connection.cursor().copy(statement) as copy:
            copy.set_types(["bytea"])
            for number, (text,) in enumerate(copy.rows(), start=1):
                try:
                    document = dict(zip(attributes, astuple(decode(text)), strict=True))
                except (msgspec.DecodeError, RecursionError) as error:  # the type json accepts lone surrogates
                    yield RejectedRow(number, f"a JSON value cannot be stored: {error}", text.decode())
                    continue
                for name, original in relation.originals.items():
                    if re.search(MONTHS.encode(), interval := document[table.attribute(name)]):
                        document[original] = interval
                for attribute, convert in converters:
                    document[attribute] = convert(document[attribute])
                yield document

    def _query(self, sql: str, **parameters: Sequence[str]) -> list[Any]:
        return list(self._connection.execute(sql, parameters or None))

    def _exists(self, rows: str) -> bool:
        return bool(self._query(f"SELECT true AS found FROM {rows} LIMIT 1"))

    def _by_owner(self, sql: str) -> defaultdict[int, list[Any]]:
        groups: defaultdict[int, list[Any]] = defaultdict(list)
        for row in self._query(sql):
            groups[row.owner].append(row)
        return groups
