"""The tables of an SQL database, and their translation to collection definitions."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from itertools import takewhile, zip_longest
from typing import Any, Final, NamedTuple

from msgspec.structs import replace

from themis._generated.models import CollectionOptionsChange, OnDelete
from themis_cli.databases.differences import Difference, UniqueDifference, difference_notes, unique_note
from themis_cli.databases.source import RESERVED_ATTRIBUTES, SourceDatabase, substitute_attribute, valid_names
from themis_cli.databases.sql_expressions import Dialect, Operand, Translator, UntranslatableError
from themis_cli.schema.definitions import (
    SQL_TYPE,
    CollectionDefinition,
    IndexDefinition,
    SavedForeignKey,
    SchemaDefinition,
)

__all__ = [
    "Check",
    "Column",
    "ForeignKey",
    "Index",
    "Table",
    "declare_types",
    "define_collection",
    "note_differences",
    "quote",
]

_DESCRIPTION_CHARS_MAX: Final = 1000
_KEY_COLUMNS_MAX: Final = 16
_FOLDS_CASE: Final = re.compile(r"(?:LOWER|UPPER)\(")
_ON_DELETE: Final[dict[str, OnDelete]] = {
    "NO ACTION": "restrict",
    "RESTRICT": "restrict",
    "CASCADE": "cascade",
    "SET NULL": "set_null",
}


@dataclass(slots=True)
class Column:
    """A column.

    Attributes:
        schema: The JSON Schema of its values other than null, with their default. `type` is a list.
        kind: See `Operand`.
        generator: That of its default, if it is no constant.
        differences: Why its values compare differently than in the source.
        uniqueness: Why a unique index of it differs.
        sql_type: What the server can cast its values to.
    """

    name: str
    schema: dict[str, Any]
    kind: str
    is_nullable: bool
    ignores_case: bool = False
    generator: str | None = None
    differences: set[Difference] = field(default_factory=set[Difference])
    uniqueness: UniqueDifference | None = None
    sql_type: str | None = None


class Check(NamedTuple):
    """A check constraint. That of a domain calls its `column` VALUE."""

    name: str
    sql: str
    column: str | None = None


class Index(NamedTuple):
    """An ordered index, with its keys and its condition in SQL. `ignores_case` tells that of each key's collation."""

    name: str
    keys: list[str]
    is_unique: bool
    where: str | None = None
    included: tuple[str, ...] = ()
    are_nulls_distinct: bool = True
    ignores_case: tuple[bool, ...] = ()


class ForeignKey(NamedTuple):
    """A foreign key, with its actions in SQL. `parent` is None if that table is not copied."""

    name: str
    columns: list[str]
    parent: Table | None
    referenced: list[str]
    on_delete: str
    on_update: str


@dataclass(slots=True, eq=False)
class Table:
    """A table, under the name of its collection."""

    name: str
    dialect: Dialect
    columns: dict[str, Column] = field(default_factory=dict[str, Column])
    primary_key: list[str] = field(default_factory=list[str])
    checks: list[Check] = field(default_factory=list[Check])
    indexes: list[Index] = field(default_factory=list[Index])
    foreign_keys: list[ForeignKey] = field(default_factory=list[ForeignKey])
    comment: str = ""

    def attribute(self, column: str) -> str:
        """Return the attribute that holds a column."""
        return substitute_attribute(column, self.columns) if column in RESERVED_ATTRIBUTES else column

    def settle_primary_key(self, database: SourceDatabase, *, has_valid_keys: bool) -> None:
        """Replace a primary key by a unique index, unless its values make distinct document keys."""
        if self.primary_key and not (has_valid_keys and len(self.primary_key) <= _KEY_COLUMNS_MAX):
            database.notes.append(
                f"{self.name}: the primary key ({', '.join(self.primary_key)}) becomes a unique index, because its "
                "values are not strings or integers that make distinct keys"
            )
            self.indexes.insert(0, Index("primary_key", list(map(quote, self.primary_key)), is_unique=True))
            self.primary_key = []


def quote(identifier: str) -> str:
    """Quote an SQL identifier."""
    return '"' + identifier.replace('"', '""') + '"'


def declare_types(tables: Iterable[Table]) -> None:
    """Let the server cast what is written to the columns or compared with them, as the source does."""
    for column in [column for table in tables for column in table.columns.values() if column.sql_type]:
        column.schema[SQL_TYPE] = column.sql_type
        column.schema.setdefault("type", ["string"])
        column.differences -= {Difference.PADDING, Difference.KEY_AS_STORED}
        if column.uniqueness is UniqueDifference.PADDING:
            column.uniqueness = None


def note_differences(tables: Iterable[Table], database: SourceDatabase) -> None:
    """Name the columns whose values compare differently than in the source."""
    database.notes += difference_notes(
        (f"{table.name}.{column.name}", difference)
        for table in tables
        for column in table.columns.values()
        for difference in column.differences
    )


def define_collection(table: Table, database: SourceDatabase) -> CollectionDefinition:
    """Translate a table, and tell `database` what differs. The primary keys of all tables must be settled."""
    columns = {table.attribute(name): column for name, column in table.columns.items()}
    for attribute, column in columns.items():
        if attribute != column.name:
            database.notes.append(f"{table.name}.{column.name} becomes {attribute}, because its name is reserved")
        if column.ignores_case:
            database.omissions.append(f"collation of {table.name}.{column.name}: comparisons are case-sensitive")
    key_columns = [table.columns[name] for name in table.primary_key]
    database.notes += unique_note(f"primary key of {table.name}", [column.uniqueness for column in key_columns])
    schema = SchemaDefinition(
        schema={
            "type": "object",
            "properties": {attribute: _property(column) for attribute, column in columns.items()},
            "required": [attribute for attribute, column in columns.items() if not column.is_nullable],
            "additionalProperties": False,
        },
        primary_key=list(map(table.attribute, table.primary_key)),
        checks=_checks(table, database.omissions),
        generated={attribute: column.generator for attribute, column in columns.items() if column.generator},
        foreign_keys=_foreign_keys(table, database.omissions) or None,
    )
    if len(table.comment) > _DESCRIPTION_CHARS_MAX:
        database.omissions.append(f"comment of {table.name} beyond {_DESCRIPTION_CHARS_MAX:,} characters")
    options = CollectionOptionsChange(description=table.comment[:_DESCRIPTION_CHARS_MAX] or None)
    return CollectionDefinition("relational", options, schema, _indexes(table, database))


def _property(column: Column) -> dict[str, Any]:
    schema = dict(column.schema)
    if "type" in schema:
        types = [*schema["type"], "null"] if column.is_nullable else schema["type"]
        schema["type"] = types[0] if len(types) == 1 else types
    if "enum" in schema and column.is_nullable:
        schema["enum"] = [*schema["enum"], None]
    return schema


def _operands(table: Table, prefix: str) -> dict[str, Operand]:
    operands: dict[str, Operand] = {}
    for name, column in table.columns.items():
        if "`" not in name and "\\" not in name:
            aql = f"{prefix}`{table.attribute(name)}`"
            kind = "" if column.ignores_case else column.kind
            operands[name] = Operand(aql, kind, (aql,) if column.is_nullable else ())
    return operands


def _checks(table: Table, omissions: list[str]) -> dict[str, Any]:
    checks: dict[str, Any] = {}
    operands = _operands(table, "NEW.")
    for name, check in zip(valid_names([check.name for check in table.checks]), table.checks, strict=True):
        value = {"VALUE": operands[check.column]} if check.column in operands else {}
        try:
            checks[name] = Translator(check.sql, table.dialect, operands if check.column is None else value).check()
        except UntranslatableError:
            omissions.append(f"check {check.name} of {table.name}: {check.sql}")
    return checks


def _indexes(table: Table, database: SourceDatabase) -> list[IndexDefinition]:
    found: list[IndexDefinition] = []
    indexes, operands, omissions = list(table.indexes), _operands(table, ""), database.omissions
    if any(table.columns[name].ignores_case for name in table.primary_key):  # document keys are case-sensitive
        indexes.append(Index("primary_key_case", list(map(quote, table.primary_key)), is_unique=True))
    for name, index in zip(valid_names([index.name for index in indexes]), indexes, strict=True):
        what = f"{'unique ' if index.is_unique else ''}index {index.name} of {table.name}"
        try:
            definition = _index(name, index, table, operands)
        except UntranslatableError:
            omissions.append(f"{what}: ({', '.join(index.keys)}){f' WHERE {index.where}' if index.where else ''}")
            continue
        if twin := next((other for other in found if replace(other, name=name) == definition), None):
            omissions.append(f"{what}: {twin.name} serves the same queries")
        else:
            found.append(definition)
        if index.is_unique:
            database.notes += unique_note(what, _unique_differences(index, definition, table, operands))
    return found + _primary_key_index(table, found, operands)


def _primary_key_index(
    table: Table, others: list[IndexDefinition], operands: Mapping[str, Operand]
) -> list[IndexDefinition]:
    """Keys are hashed, so ranges, order and prefixes need an index, unless another one begins with those columns."""
    columns = list(takewhile(operands.__contains__, table.primary_key))
    if not columns:
        return []
    (name,) = valid_names(["primary_key"], [other.name for other in others])
    index = _index(name, Index(name, list(map(quote, columns)), is_unique=False), table, operands)
    whole = [other for other in others if not (other.sparse or other.where)]
    return [] if any(other.fields[: len(columns)] == index.fields for other in whole) else [index]


def _unique_differences(
    index: Index, definition: IndexDefinition, table: Table, operands: Mapping[str, Operand]
) -> list[UniqueDifference | None]:
    keys = [Translator(key, table.dialect, operands).operand() for key in index.keys]
    found = [table.columns[name].uniqueness for name, operand in operands.items() if operand in keys]
    folds_case = any(_FOLDS_CASE.search(aql) for aql in [*definition.fields, definition.where or ""])
    return [*found, UniqueDifference.CASE if folds_case else None]


def _index(name: str, index: Index, table: Table, operands: Mapping[str, Operand]) -> IndexDefinition:
    columns = {operand: table.columns[column] for column, operand in operands.items()}
    keys = [Translator(key, table.dialect, operands).operand() for key in index.keys]
    fields: list[str] = []
    for key, ignores_case in zip_longest(keys, index.ignores_case):
        column = columns.get(key)
        if key.is_literal:
            raise UntranslatableError
        if index.is_unique and (ignores_case or (column is not None and column.ignores_case)):
            fields.append(_expression(f"LOWER({key.aql})", key, index))
        elif column is None:
            fields.append(_expression(key.aql, key, index))
        elif _is_path(column.name):
            fields.append(table.attribute(column.name))
        else:  # only inside an expression can a name be quoted
            fields.append(f"NOT_NULL({key.aql}, null)")
    return IndexDefinition(
        name=name,
        type="persistent",
        fields=fields,
        unique=index.is_unique,
        sparse=index.is_unique and index.are_nulls_distinct and any(key.nullable for key in keys),
        stored=[table.attribute(column) for column in index.included if _is_path(column)] or None,
        where=None if index.where is None else Translator(index.where, table.dialect, operands).predicate(),
        expressions=not set(fields) <= set(map(table.attribute, table.columns)),
    )


def _expression(aql: str, key: Operand, index: Index) -> str:
    """AQL's functions take null as an empty string, but NULLS NOT DISTINCT must tell the two apart."""
    if index.is_unique and not index.are_nulls_distinct and key.nullable:
        return f"({key.nullable[0]} == null ? null : {aql})"
    return aql


def _is_path(name: str) -> bool:
    """Whether a column's name, taken as an attribute path, denotes that column."""
    return "." not in name and "[*]" not in name


def _foreign_keys(table: Table, omissions: list[str]) -> list[SavedForeignKey]:
    found: list[SavedForeignKey] = []
    for name, key in zip(valid_names([key.name for key in table.foreign_keys]), table.foreign_keys, strict=True):
        what, parent = f"foreign key {key.name} of {table.name}", key.parent
        if parent is None:
            omissions.append(f"{what}: its parent is not copied as a collection")
        elif sorted(key.referenced) != sorted(parent.primary_key) or len(key.referenced) != len(key.columns):
            omissions.append(f"{what}: it does not refer to the primary key of the collection {parent.name}")
        elif not all(map(_is_path, key.columns)):
            omissions.append(f"{what}: the name of a column would be read as a path")
        else:
            on_delete = _ON_DELETE.get(key.on_delete)
            is_clearable = all(table.columns[column].is_nullable for column in key.columns)
            if on_delete is None or (on_delete == "set_null" and not is_clearable):
                omissions.append(f"ON DELETE {key.on_delete} of {what}: it restricts deletes instead")
                on_delete = "restrict"
            if _ON_DELETE.get(key.on_update) != "restrict":
                omissions.append(f"ON UPDATE {key.on_update} of {what}: a primary key cannot change")
            fields = [table.attribute(key.columns[key.referenced.index(column)]) for column in parent.primary_key]
            references = None if parent is table else parent.name
            found.append(SavedForeignKey(name=name, fields=fields, references=references, on_delete=on_delete))
    return found
