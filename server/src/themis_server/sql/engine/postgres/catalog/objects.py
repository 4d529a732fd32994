"""The caller's tables, indexes and keys as objects with oids, and the session that looks at them."""

from __future__ import annotations

import zlib
from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from themis_server.sql.engine.postgres.catalog.builtin import (
    CATALOG,
    PUBLIC,
    RELATIONS,
    SCHEMAS,
    Attribute,
    Relation,
)
from themis_server.sql.engine.postgres.catalog.types import attribute_of
from themis_server.sql.engine.postgres.values.table.strings import quote_ident
from themis_server.sql.messages import ForeignKeyDescription, IndexDescription, TableDescription
from themis_server.sql.postgres.tokens import schemas_of

NO_ACTION: Final = "NO ACTION"

_ACTIONS: Final = {"restrict": NO_ACTION, "cascade": "CASCADE", "set_null": "SET NULL"}
_FIRST_OID: Final = 16384
"""Clients take lower ones for the system's."""


class Session(NamedTuple):
    """The settings, and the names of the open cursors."""

    settings: Mapping[str, str]
    cursors: tuple[str, ...] = ()

    @property
    def database(self) -> str:
        """The namespace."""
        return self.settings["database"]

    @property
    def database_oid(self) -> int:
        """The oid of the namespace."""
        return _oid_of(self.database)

    @property
    def user(self) -> str:
        """The caller's name."""
        return self.settings["session_authorization"]

    def granted(self, kind: str) -> list[str]:
        """Return the access list of a relation (r), a schema (n) or a database (d), whose owner may only read."""
        user, right = quote_ident(self.user), {"r": "r", "n": "U", "d": "c"}.get(kind)
        return [f"{user}={right}/{user}"] if right else []

    def schemas(self, *, with_implicit: bool = True) -> list[str]:
        """Return the schemas in which a name is sought, in their order."""
        path = list(dict.fromkeys([one for one in schemas_of(self.settings["search_path"]) if one in SCHEMAS]))
        return [CATALOG, *path] if with_implicit and CATALOG not in path else path


class Index(NamedTuple):
    """An index on some columns of a table, which are given by their numbers."""

    relation: Relation
    table: Relation
    numbers: tuple[int, ...]
    is_unique: bool
    is_primary: bool


class Constraint(NamedTuple):
    """A primary key, or a foreign key to the `referenced` columns of a `parent`."""

    oid: int
    name: str
    table: Relation
    numbers: tuple[int, ...]
    unique: Index | None
    """Its own index, or the one that makes the referenced columns unique."""
    parent: Relation | None = None
    referenced: tuple[int, ...] = ()
    on_delete: str = NO_ACTION


def _oid_of(*names: str) -> int:
    """It follows from the names, because clients use it in later statements, which other processes may run."""
    return _FIRST_OID + zlib.crc32("\0".join(names).encode()) % (1 << 30)


def _numbers(table: Relation, columns: Sequence[str]) -> tuple[int, ...]:
    names = [one.name for one in table.attributes]
    return tuple([names.index(name) + 1 for name in columns])


def attributes_at(table: Relation, numbers: Sequence[int]) -> list[Attribute]:
    """Return the columns that have some numbers."""
    return [table.attributes[number - 1] for number in numbers]


def quoted_columns(table: Relation, numbers: Sequence[int]) -> str:
    """Return the names of some columns, as a definition lists them."""
    return ", ".join([quote_ident(one.name) for one in attributes_at(table, numbers)])


class Objects:
    """All relations and constraints, each by its oid."""

    def __init__(self, tables: Sequence[TableDescription]) -> None:
        self.relations = {one.oid: one for one in RELATIONS.values()}
        self.indexes: dict[int, Index] = {}
        self.constraints: dict[int, Constraint] = {}
        self.by_name = dict(RELATIONS)
        self.tables = [
            self._add_relation(self._new_oid(one.name), one.name, "r", list(map(attribute_of, one.columns)))
            for one in tables
        ]
        self.indexes_of: dict[int, list[Index]] = {one.oid: [] for one in self.tables}
        for table, described in zip(self.tables, tables, strict=True):
            if described.primary_key:
                self._add_primary_key(table, described.primary_key)
            for index in described.indexes:
                self._add_index(table, index, is_primary=False)
        for table, described in zip(self.tables, tables, strict=True):
            for key in described.foreign_keys:
                self._add_foreign_key(table, key)

    def find(self, name: str, schemas: Sequence[str]) -> Relation | None:
        """Return the relation of a name in the first schema that has one."""
        return next((self.by_name[schema, name] for schema in schemas if (schema, name) in self.by_name), None)

    def _new_oid(self, *names: str) -> int:
        oid = _oid_of(PUBLIC, *names)
        while oid in self.relations or oid in self.constraints:
            oid += 1
        return oid

    def _add_relation(self, oid: int, name: str, kind: str, attributes: Sequence[Attribute]) -> Relation:
        relation = self.relations[oid] = Relation(oid, PUBLIC, name, kind, tuple(attributes))
        self.by_name.setdefault((PUBLIC, name), relation)  # an index can have the name of a table or of another's index
        return relation

    def _add_index(self, table: Relation, described: IndexDescription, *, is_primary: bool) -> Index:
        oid, numbers = self._new_oid(table.name, "index", described.name), _numbers(table, described.columns)
        attributes = [one._replace(is_required=False) for one in attributes_at(table, numbers)]
        relation = self._add_relation(oid, described.name, "i", attributes)
        index = self.indexes[oid] = Index(relation, table, numbers, described.is_unique, is_primary)
        self.indexes_of[table.oid].append(index)
        return index

    def _add_primary_key(self, table: Relation, columns: tuple[str, ...]) -> None:
        name = f"{table.name}_pkey"
        index = self._add_index(table, IndexDescription(name, columns, is_unique=True), is_primary=True)
        oid = self._new_oid(table.name, "primary key")
        self.constraints[oid] = Constraint(oid, name, table, index.numbers, index)

    def _add_foreign_key(self, table: Relation, key: ForeignKeyDescription) -> None:
        oid, parent = self._new_oid(table.name, "foreign key", key.name), self.by_name[PUBLIC, key.table]
        referenced = _numbers(parent, key.referenced)
        unique = [one for one in self.indexes_of[parent.oid] if one.is_unique and {*one.numbers} == {*referenced}]
        numbers, index, action = _numbers(table, key.columns), next(iter(unique), None), _ACTIONS[key.on_delete]
        self.constraints[oid] = Constraint(oid, key.name, table, numbers, index, parent, referenced, action)


def index_definition(index: Index, table_name: str) -> str:
    """Return the statement that would create an index."""
    head = "CREATE UNIQUE INDEX" if index.is_unique else "CREATE INDEX"
    columns = quoted_columns(index.table, index.numbers)
    return f"{head} {quote_ident(index.relation.name)} ON {table_name} USING btree ({columns})"


def qualified_name(relation: Relation) -> str:
    """Return the name of a relation after that of its schema."""
    return f"{relation.schema}.{quote_ident(relation.name)}"
