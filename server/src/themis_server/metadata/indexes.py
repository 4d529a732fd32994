"""Creates and drops index definitions in the catalog. The shards are notified and build the indexes afterwards."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog import (
    NO_EXTRAS,
    Catalog,
    Collection,
    TransactionExtras,
    begin_removal,
    collection_key,
    indexes_key,
)
from themis_server.metadata.catalog_records import BuildFailure, IndexesRecord, IndexRecord, Uniqueness
from themis_server.metadata.store import Put
from themis_server.storage.placement import (
    slot_of,
)

INDEXES_MAX: Final = 64
"""Per collection; each index adds to the cost of a write."""
_RESTORE: Final = "restore"
"""In place of a recovery's id: a restored index also stays in force if its rows have duplicates."""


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
    """Return the existing index with the same name and definition, or None. A failed index counts as absent.

    Raises:
        ThemisServerError: index_exists if an index with another definition has that name.
    """
    for index in indexes_of(catalog, collection):
        if index.name == definition.name and index.failure is None:
            if _definition(index) == _definition(definition):
                return index
            kind = "an index" if index.uniqueness is None else "a unique index"
            raise ThemisServerError(
                ErrorCode.INDEX_EXISTS,
                f"collection {collection.name!r} already has {kind} {index.name!r}, on {', '.join(index.fields)}; "
                "choose another name, or drop that index",
            )
    return None


def _definition(index: IndexRecord) -> IndexRecord:
    return msgspec.structs.replace(_unbuilt(index, 0), number=0, created_ms=0)


def _unbuilt(index: IndexRecord, claims: int, recovery: str = "") -> IndexRecord:
    uniqueness = index.uniqueness and Uniqueness.RELEASING
    return msgspec.structs.replace(index, uniqueness=uniqueness, claims=claims, recovery=recovery, violation=None)


async def create(
    catalog: Catalog,
    collection: Collection,
    definition: IndexRecord,
    extras: Callable[[IndexRecord], TransactionExtras],
) -> IndexRecord:
    """Add an index to a collection, in place of a failed one of its name. `extras` is called with the stored record.

    Raises:
        ThemisServerError: index_limit; metadata_conflict if the catalog was modified concurrently.
    """
    cached = catalog.indexes.get(collection.id)
    record = IndexesRecord() if cached is None else cached.record
    kept = [index for index in record.indexes if index.name != definition.name or index.failure is None]
    require_room(kept)
    index = msgspec.structs.replace(definition, number=record.next_number)
    compares, puts = _unchanged(catalog, collection), []
    if index.uniqueness is not None:
        taken = await catalog.ids.take(slot_of(collection.id))
        index, puts = msgspec.structs.replace(index, claims=taken.first), list(taken.puts)
        compares |= taken.compares
    # The index goes first: a node that has seen part of this revision must not pass its write fence without it.
    stored = _put(collection, IndexesRecord(record.next_number + 1, (*kept, index)))
    await catalog.commit(compares, [stored, *puts], extras(index))
    return index


def require_room(existing: Sequence[IndexRecord]) -> None:
    """Raise index_limit if a collection can have no further index."""
    if len(existing) >= INDEXES_MAX:
        raise ThemisServerError(
            ErrorCode.INDEX_LIMIT, f"a collection has at most {INDEXES_MAX} indexes", limit=INDEXES_MAX
        )


async def recreate(catalog: Catalog, collection: Collection, record: IndexesRecord) -> None:
    """Give a collection without indexes those from a backup. They keep their numbers, which foreign keys refer to."""
    unique = [index for index in record.indexes if index.uniqueness is not None and index.failure is None]
    taken = await catalog.ids.take(slot_of(collection.id), len(unique))
    claims, created = taken.first, []
    for index in record.indexes:
        if index not in unique:
            created.append(msgspec.structs.replace(index, claims=0))
        else:
            was_enforced = index.uniqueness == Uniqueness.HOLDS or index.is_rebuilding
            created.append(_unbuilt(index, claims, _RESTORE if was_enforced else ""))
            claims += 1
    compares = {indexes_key(collection): 0, collection_key(collection): collection.revision, **taken.compares}
    puts = [_put(collection, IndexesRecord(record.next_number, tuple(created))), *taken.puts]
    await catalog.commit(compares, puts, NO_EXTRAS)


async def rebuild(
    catalog: Catalog,
    collection: Collection,
    index: IndexRecord,
    recovery: str,
    extras: Callable[[IndexRecord], TransactionExtras],
) -> IndexRecord:
    """Drop the claims of a unique index, and have them built again. Its entries stay, so queries go on using it.

    Raises:
        ThemisServerError: metadata_conflict if the catalog was modified concurrently.
    """
    taken = await catalog.ids.take(slot_of(collection.id))
    if index not in indexes_of(catalog, collection):
        detail = f"the index {index.name!r} was modified concurrently; nothing was changed"
        raise ThemisServerError(ErrorCode.METADATA_CONFLICT, detail, retry_after_s=0)
    rebuilt = _unbuilt(index, taken.first, recovery)
    counter = TransactionExtras(taken.compares, taken.puts)
    await _replace(catalog, collection, index, rebuilt, counter.joined(extras(rebuilt)))
    return rebuilt


async def drop(catalog: Catalog, collection: Collection, name: str, extras: TransactionExtras) -> list[int]:
    """Drop an index; return the collection ids whose data is to be removed. Raises index_not_found."""
    dropped = get_index(catalog, collection, name)
    await _replace(catalog, collection, dropped, None, extras)
    return [dropped.claims] if dropped.claims else []


async def advance(
    catalog: Catalog, collection: Collection, index: IndexRecord, state: Uniqueness, failure: BuildFailure | None = None
) -> None:
    """Move a unique index to its next state, unless it has left the one given. `FAILED` drops its claims."""
    if index in indexes_of(catalog, collection):
        if state == Uniqueness.FAILED:
            advanced = msgspec.structs.replace(index, uniqueness=state, claims=0, failure=failure)
        else:
            advanced = msgspec.structs.replace(index, uniqueness=state, violation=failure)
        await _replace(catalog, catalog.by_id.get(collection.id, collection), index, advanced, NO_EXTRAS)


async def _replace(
    catalog: Catalog, collection: Collection, old: IndexRecord, new: IndexRecord | None, extras: TransactionExtras
) -> None:
    record = catalog.indexes[collection.id].record
    replaced = [new if index.number == old.number else index for index in record.indexes]
    puts = [_put(collection, IndexesRecord(record.next_number, tuple(filter(None, replaced))))]
    if old.claims and (new is None or new.claims != old.claims):
        puts.append(begin_removal(old.claims))
    await catalog.commit(_unchanged(catalog, collection), puts, extras)


def _unchanged(catalog: Catalog, collection: Collection) -> dict[str, int]:
    cached = catalog.indexes.get(collection.id)
    revision = 0 if cached is None else cached.revision
    return {indexes_key(collection): revision, collection_key(collection): collection.revision}


def _put(collection: Collection, record: IndexesRecord) -> Put:
    return Put(indexes_key(collection), msgspec.json.encode(record))
