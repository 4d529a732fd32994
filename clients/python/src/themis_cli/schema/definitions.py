"""Everything needed to recreate collections and graphs, apart from their rows."""

from __future__ import annotations

import re
from collections.abc import Container
from typing import Any, Final

import msgspec
from msgspec.structs import asdict, replace

from themis import ForeignKeyDefinition, NamespaceNotFound, NotFound, ThemisClient
from themis._flows.provisioning import has_expressions
from themis._generated.models import CollectionOptionsChange, EdgeDefinition, IndexScope, IndexType, Model, OnDelete

__all__ = [
    "MIGRATIONS",
    "SQL_TYPE",
    "CollectionDefinition",
    "GraphDefinition",
    "IndexDefinition",
    "NamespaceDefinition",
    "PolicyDefinition",
    "RoleDefinition",
    "SavedForeignKey",
    "SchemaDefinition",
    "fetch_collection",
    "fetch_namespace",
    "fetch_schema",
    "is_system_collection",
    "set_schema",
]

SQL_TYPE: Final = "x-themis-type"
MIGRATIONS: Final = "_migrations"
"""The collection in which `themis migrate` keeps its history. It is not part of a schema file."""

_SYSTEM_COLLECTION: Final = re.compile(
    rf"{MIGRATIONS}|_sequences|_(staged|incomplete)\..+|importing_[0-9a-f]{{12}}|restoring_[0-9a-f]{{8}}_\d+_.+"
)
_DEFAULT_OPTIONS: Final = {
    "description": "",
    "cache_max_age_s": 0,
    "change_feed": True,
    "points_retention_days": 0,
    "change_images": False,
    "history": True,
}


class SavedForeignKey(msgspec.Struct, frozen=True, omit_defaults=True):
    """A foreign key, with its fields in the order of the parent's primary key."""

    name: str
    fields: list[str]
    references: str | None = None
    """None for the collection itself, which may be imported under another name."""
    on_delete: OnDelete = "restrict"


class SchemaDefinition(msgspec.Struct, frozen=True, omit_defaults=True):
    """A JSON Schema, and the constraints that are set with it."""

    schema: dict[str, Any]
    primary_key: list[str] = []
    checks: dict[str, Any] = {}
    generated: dict[str, Any] = {}
    foreign_keys: list[SavedForeignKey] | None = None
    primary_key_index: bool | None = None

    def arguments(self, collection: str) -> dict[str, Any]:
        """Return the arguments of `set_schema`. The empty ones remove what the collection has."""
        keys = [
            ForeignKeyDefinition(**asdict(replace(key, references=key.references or collection)))
            for key in self.foreign_keys or ()
        ]
        return {**asdict(self), "foreign_keys": keys}


class IndexDefinition(msgspec.Struct, frozen=True, omit_defaults=True):
    """An index."""

    name: str
    type: IndexType
    fields: list[str]
    sparse: bool = False
    expire_after_s: int | None = None
    stored: list[str] | None = None
    unique: bool = False
    dimensions: int | None = None
    analyzer: str | None = None
    scope: IndexScope = "local"
    where: str | None = None
    expressions: bool = False

    def arguments(self) -> dict[str, Any]:
        """Return the arguments of `create_index`."""
        arguments: dict[str, Any] = msgspec.to_builtins(self)
        if has_expressions(None, self.fields):
            arguments["expressions"] = self.expressions  # an attribute may be named like an expression
        return arguments

    def supports(self, fields: list[str]) -> bool:
        """Whether a foreign key on these fields can find its children by this index."""
        return self.fields == fields and self.type == "persistent" and not (self.unique or self.where)

    @property
    def is_plain(self) -> bool:
        """Whether it has no options, like those that the server creates for foreign keys."""
        return self == IndexDefinition(self.name, "persistent", self.fields)


class CollectionDefinition(msgspec.Struct, frozen=True, omit_defaults=True):
    """A collection."""

    model: Model
    options: CollectionOptionsChange = CollectionOptionsChange()
    schema: SchemaDefinition | None = None
    indexes: list[IndexDefinition] = []

    @property
    def effective_options(self) -> dict[str, Any]:
        """All options, including those that have their default."""
        return {**_DEFAULT_OPTIONS, **msgspec.to_builtins(self.options)}

    @property
    def primary_key(self) -> list[str]:
        """The primary key; empty if there is none."""
        return self.schema.primary_key if self.schema else []

    @property
    def foreign_keys(self) -> list[SavedForeignKey]:
        """The foreign keys."""
        return (self.schema.foreign_keys or []) if self.schema else []


class GraphDefinition(msgspec.Struct, frozen=True, omit_defaults=True):
    """A named graph."""

    edge_definitions: list[EdgeDefinition]
    orphan_collections: list[str] = []
    integrity: bool = False

    def constrains(self, collection: str) -> bool:
        """Whether it makes foreign keys of `_from` and `_to` in a collection."""
        return self.integrity and any(edges.collection == collection for edges in self.edge_definitions)


class PolicyDefinition(msgspec.Struct, frozen=True, omit_defaults=True):
    """What a custom role allows in one collection."""

    allow: list[str]
    where: str | None = None
    check: str | None = None
    hide: list[str] = []


class RoleDefinition(msgspec.Struct, frozen=True, omit_defaults=True):
    """A custom role."""

    allow: list[str] = []
    collections: dict[str, PolicyDefinition] = {}


class NamespaceDefinition(msgspec.Struct, frozen=True):
    """The collections and graphs of a namespace, by name."""

    collections: dict[str, CollectionDefinition]
    graphs: dict[str, GraphDefinition] = {}

    def implied_indexes(self, collection: str) -> list[IndexDefinition]:
        """Return the indexes that the server creates for foreign keys and graphs, unless others support them."""
        needed = [(key.name, key.fields) for key in self.collections[collection].foreign_keys]
        if any(graph.constrains(collection) for graph in self.graphs.values()):
            needed += [("from", ["_from"]), ("to", ["_to"])]
        return [IndexDefinition(name, "persistent", fields) for name, fields in needed]


def is_system_collection(name: str) -> bool:
    """Whether a collection holds sequences or migrations, or is that of an unfinished copy, import or restore."""
    return _SYSTEM_COLLECTION.fullmatch(name) is not None


def fetch_namespace(
    client: ThemisClient, only: Container[str] | None = None, *, including: Container[str] = ()
) -> NamespaceDefinition | None:
    """Fetch the graphs and collections of the client's namespace; None if it does not exist.

    System collections are left out, unless `only` or `including` names them.
    """
    try:
        names = [collection.name for collection in client.list_collections()]
    except NamespaceNotFound:
        return None
    if only is None:
        only = {name for name in names if name in including or not is_system_collection(name)}
    return NamespaceDefinition(
        {name: fetch_collection(client, name) for name in names if name in only},
        {graph.name: msgspec.convert(msgspec.to_builtins(graph), GraphDefinition) for graph in client.list_graphs()},
    )


def fetch_collection(client: ThemisClient, name: str) -> CollectionDefinition:
    """Fetch the definition of a collection, with its indexes in creation order. Failed indexes count as missing."""
    collection = client.get_collection(name)
    options = msgspec.to_builtins(collection.options)
    found = {
        "model": collection.model,
        "options": {option: value for option, value in options.items() if value != _DEFAULT_OPTIONS.get(option)},
        "indexes": [index for index in client.list_indexes(name) if index.state != "failed"],
    }
    return replace(msgspec.convert(msgspec.to_builtins(found), CollectionDefinition), schema=fetch_schema(client, name))


def fetch_schema(client: ThemisClient, name: str) -> SchemaDefinition | None:
    """Fetch the schema of a collection, if it has one."""
    try:
        table = msgspec.convert(client.get_schema(name), SchemaDefinition, from_attributes=True)
    except NotFound:
        return None
    keys = [replace(key, references=None) if key.references == name else key for key in table.foreign_keys or ()]
    return replace(table, foreign_keys=keys or None)


def set_schema(client: ThemisClient, name: str, schema: SchemaDefinition | None) -> None:
    """Replace or drop the schema of a collection."""
    if schema is None:
        client.drop_schema(name)
    else:
        client.set_schema(name, **schema.arguments(name))
