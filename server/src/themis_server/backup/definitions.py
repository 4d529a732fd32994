"""The catalog as a backup holds it: the stored records, whose field names are a format already."""

from __future__ import annotations

from typing import Annotated, Generic, TypeAlias, TypeVar

import msgspec
from msgspec import Meta

from themis_server.metadata.catalog import Catalog
from themis_server.metadata.catalog_records import CollectionRecord, IndexesRecord, NamespaceRecord
from themis_server.metadata.graphs import GraphRecord
from themis_server.metadata.registry import Registry
from themis_server.metadata.saved_queries import QueryRecord
from themis_server.metadata.schemas import SchemaRecord

R = TypeVar("R", bound=msgspec.Struct)

Name: TypeAlias = Annotated[str, Meta(pattern=r"^[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}\Z")]


class CollectionDefinition(msgspec.Struct, frozen=True):
    """A collection with its indexes and schema."""

    namespace: Name
    name: Name
    record: CollectionRecord
    indexes: IndexesRecord
    schema: SchemaRecord | None

    @property
    def label(self) -> str:
        """The qualified name."""
        return f"{self.namespace}/{self.name}"


class NamedRecord(msgspec.Struct, Generic[R], frozen=True):
    """A graph or a saved query."""

    namespace: Name
    name: Name
    record: R


class Definitions(msgspec.Struct, frozen=True):
    """Everything in the catalog."""

    namespaces: dict[Name, NamespaceRecord]
    collections: list[CollectionDefinition]
    graphs: list[NamedRecord[GraphRecord]] = []
    queries: list[NamedRecord[QueryRecord]] = []


def describe(catalog: Catalog) -> Definitions:
    """Return the definitions in a catalog, except quotas and the staging collections of unfinished restores."""
    collections = [
        CollectionDefinition(
            collection.namespace,
            collection.name,
            collection.record,
            catalog.indexes[number].record if number in catalog.indexes else IndexesRecord(),
            collection.schema.record if collection.schema is not None and collection.schema.is_enforced else None,
        )
        for number, collection in sorted(catalog.by_id.items())
        if not collection.record.staged_for
    ]
    namespaces = {
        name: msgspec.structs.replace(one.record, quota=None) for name, one in sorted(catalog.namespaces.items())
    }
    return Definitions(namespaces, collections, _records(catalog, catalog.graphs), _records(catalog, catalog.queries))


def _records(catalog: Catalog, registry: Registry[R]) -> list[NamedRecord[R]]:
    return [
        NamedRecord(namespace, name, entry.record)
        for namespace in sorted(catalog.namespaces)
        for name, entry in sorted(registry.in_namespace(namespace).items())
    ]
