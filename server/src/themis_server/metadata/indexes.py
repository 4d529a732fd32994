"""Creates and drops index definitions in the catalog. The shards are notified and build the indexes afterwards."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog import Catalog, Collection, TransactionExtras, collection_key, indexes_key
from themis_server.metadata.catalog_records import IndexesRecord, IndexRecord
from themis_server.metadata.store import Put

INDEXES_MAX: Final = 64
"""Per collection; each index adds to the cost of a write."""


def get_index(catalog: Catalog, collection: Collection, name: str) -> IndexRecord:
    """Return an index by its name, or raise index_not_found."""
    for index in indexes_of(catalog, collection):
        if index.name == name:
            return index
    raise ThemisServerError(ErrorCode.INDEX_NOT_FOUND, f"there is no index {name!r} on collection {collection.name!r}")


def indexes_of(catalog: Catalog, collection: Collection) -> Sequence[IndexRecord]:
    """Return the indexes of a collection in creation order."""
    found = catalog.indexes.get(collection.id)
    return () if found is None else found.record.indexes


def find_identical(catalog: Catalog, collection: Collection, definition: IndexRecord) -> IndexRecord | None:
    """Return the existing index with the same name and definition, or None.

    Raises:
        ThemisServerError: index_exists if an index with another definition has that name.
    """
    for index in indexes_of(catalog, collection):
        if index.name == definition.name:
            if msgspec.structs.replace(definition, number=index.number, created_ms=index.created_ms) == index:
                return index
            raise ThemisServerError(
                ErrorCode.INDEX_EXISTS,
                f"collection {collection.name!r} already has an index {index.name!r}, on {', '.join(index.fields)}",
            )
    return None


async def create(
    catalog: Catalog,
    collection: Collection,
    definition: IndexRecord,
    extras: Callable[[IndexRecord], TransactionExtras],
) -> IndexRecord:
    """Add an index to a collection and assign its number. `extras` is called with the record to be stored.

    Raises:
        ThemisServerError: index_limit; metadata_conflict if the catalog was modified concurrently.
    """
    cached = catalog.indexes.get(collection.id)
    record = IndexesRecord() if cached is None else cached.record
    if len(record.indexes) >= INDEXES_MAX:
        raise ThemisServerError(
            ErrorCode.INDEX_LIMIT, f"a collection has at most {INDEXES_MAX} indexes", limit=INDEXES_MAX
        )
    index = msgspec.structs.replace(definition, number=record.next_number)
    await _store(catalog, collection, IndexesRecord(record.next_number + 1, (*record.indexes, index)), extras(index))
    return index


async def drop(catalog: Catalog, collection: Collection, name: str, extras: TransactionExtras) -> None:
    """Drop an index; raises index_not_found or metadata_conflict."""
    dropped = get_index(catalog, collection, name)
    record = catalog.indexes[collection.id].record
    remaining = tuple([index for index in record.indexes if index is not dropped])
    await _store(catalog, collection, msgspec.structs.replace(record, indexes=remaining), extras)


async def _store(catalog: Catalog, collection: Collection, record: IndexesRecord, extras: TransactionExtras) -> None:
    cached = catalog.indexes.get(collection.id)
    key = indexes_key(collection)
    compares = {key: 0 if cached is None else cached.revision, collection_key(collection): collection.revision}
    await catalog.commit(compares, [Put(key, msgspec.json.encode(record))], extras)
