"""The bytes that a namespace stores in the catalog: its saved queries, schemas and graphs."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final, TypeAlias

import msgspec
from cachetools import LRUCache

from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.catalog.graphs import GraphRecord
from themis_server.metadata.catalog.keys import schema_key
from themis_server.metadata.catalog.saved_queries import QueryRecord
from themis_server.metadata.catalog.schemas import SchemaRecord

Definition: TypeAlias = QueryRecord | SchemaRecord | GraphRecord

_CACHED_MAX: Final = 50_000


def size_of_definition(record: Definition | None) -> int:
    """Return the bytes of a record; nothing for the one that a dropped schema leaves."""
    if record is None or (isinstance(record, SchemaRecord) and record.schema is None):
        return 0
    return len(msgspec.json.encode(record))


class DefinitionSizes:
    """Measures definitions, each revision once."""

    def __init__(self, catalog: Catalog) -> None:
        self._catalog = catalog
        self._sizes = LRUCache[tuple[str, int], int](_CACHED_MAX)

    def total(self, namespace: str) -> int:
        """Return the bytes of all definitions of a namespace."""
        total = 0
        for key, revision, record in self._definitions(namespace):
            if (size := self._sizes.get((key, revision))) is None:
                self._sizes[key, revision] = size = size_of_definition(record)
            total += size
        return total

    def _definitions(self, namespace: str) -> Iterator[tuple[str, int, Definition]]:
        catalog = self._catalog
        for name, query in catalog.queries.in_namespace(namespace).items():
            yield catalog.queries.key(namespace, name), query.revision, query.record
        for name, graph in catalog.graphs.in_namespace(namespace).items():
            yield catalog.graphs.key(namespace, name), graph.revision, graph.record
        for collection in catalog.collections.get(namespace, {}).values():
            if collection.schema is not None:
                yield schema_key(collection), collection.schema.revision, collection.schema.record
