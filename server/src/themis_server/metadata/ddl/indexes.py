"""Creates and drops index definitions in the catalog. The shards are notified and build the indexes afterwards.

An index never changes its format. A legacy one is upgraded by building a successor beside it, which replaces it.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from itertools import count
from typing import Final, NamedTuple

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.indexes.secondary.routes import GLOBAL_INDEXES_MAX
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog, Collection, TransactionExtras, begin_removal
from themis_server.metadata.catalog.keys import collection_key, indexes_key
from themis_server.metadata.catalog.records import GEO, BuildFailure, CopyState, IndexesRecord, IndexRecord, Uniqueness
from themis_server.metadata.ddl import key_index
from themis_server.metadata.stores.protocol import FREES_SPACE, Delete, Put
from themis_server.query.indexing.legacy import carries_days
from themis_server.schema.backfill import AttributeBackfill
from themis_server.storage.placement import (
    prefix_placed,
    slot_of,
)

INDEXES_MAX: Final = 64
"""Per collection; each index adds to the cost of a write."""
"""Per collection; a transaction holds that many copies of each document in memory."""
_RESTORE: Final = "restore"
_NEW_KEY: Final = "primary key"
"""In place of a recovery's id: a restored index also stays in force if its rows have duplicates."""


class NewIndex(NamedTuple):
    """An index that is about to be created."""

    collection: Collection
    record: IndexRecord
    has_entries: bool = False
    """Whether only its claims and copies are new."""


def added_by(catalog: Catalog, namespace: str, change: TransactionExtras) -> list[NewIndex]:
    """Return the indexes that an uncommitted change adds to a namespace, such as those of foreign keys."""
    by_key = {indexes_key(one): one for one in catalog.collections.get(namespace, {}).values()}
    added = []
    for put in change.puts:
        if (collection := by_key.get(put.key)) is not None:
            known = {index.number for index in indexes_of(catalog, collection)}
            planned = msgspec.json.decode(put.data, type=IndexesRecord).indexes
            added += [NewIndex(collection, index) for index in planned if index.number not in known]
    return added


def get_index(catalog: Catalog, collection: Collection, name: str) -> IndexRecord:
    """Return an index by its name, or raise index_not_found."""
    for index in indexes_of(catalog, collection):
        if index.name == name:
            return index
    raise ThemisServerError(ErrorCode.INDEX_NOT_FOUND, f"there is no index {name!r} on collection {collection.name!r}")


def indexes_of(catalog: Catalog, collection: Collection) -> Sequence[IndexRecord]:
    """Return the indexes of a collection in creation order, without the staged ones."""
    return record_of(catalog, collection.id).published().indexes


def record_of(catalog: Catalog, collection_id: int) -> IndexesRecord:
    """Return the indexes of a collection as stored."""
    found = catalog.indexes.get(collection_id)
    return IndexesRecord() if found is None else found.record


def find_identical(catalog: Catalog, collection: Collection, definition: IndexRecord) -> IndexRecord | None:
    """Return the existing index with the same name and definition, or None. A failed index counts as absent.

    Raises:
        ThemisServerError: index_exists if an index with another definition has that name.
    """
    for index in indexes_of(catalog, collection):
        if index.name == definition.name and index.failure is None:
            if is_same(index, definition):
                return index
            kind = "a unique index" if index.uniqueness else "a global index" if index.is_global else "an index"
            raise ThemisServerError(
                ErrorCode.INDEX_EXISTS,
                f"collection {collection.name!r} already has {kind} {index.name!r}, on {', '.join(index.index.labels)}"
                f"{index.where and ' where '}{index.where}; "
                f"choose another name{'' if index.is_implicit else ', or drop that index'}",
            )
    return None


def is_same(first: IndexRecord, second: IndexRecord) -> bool:
    """Whether two indexes have the same name and definition, and neither has failed."""
    return first.failure is None and _definition(first) == _definition(second)


def _definition(index: IndexRecord) -> IndexRecord:
    index = msgspec.structs.replace(index, is_legacy=False, predecessor=0, stays_legacy=False, checks_days=False)
    return msgspec.structs.replace(
        _unbuilt(index), number=0, created_ms=0, is_staged=False, backfill=None, is_checked=True
    )


def anticipating(index: IndexRecord, backfill: AttributeBackfill) -> IndexRecord:
    """Return an unbuilt unique index that claims the values which documents have after a backfill."""
    return msgspec.structs.replace(_unbuilt(index), backfill=backfill)


def _unbuilt(index: IndexRecord, recovery: str = "") -> IndexRecord:
    uniqueness = index.uniqueness and Uniqueness.RELEASING
    if index.dimensions and index.violation is not None:
        index = msgspec.structs.replace(index, is_checked=False)
    return msgspec.structs.replace(_without_ids(index), uniqueness=uniqueness, recovery=recovery, violation=None)


def _without_ids(index: IndexRecord) -> IndexRecord:
    return msgspec.structs.replace(index, claims=0, copies=0, copy_state=None)


def emptied(index: IndexRecord, ids: Iterator[int]) -> IndexRecord:
    """Return an index for a collection without documents, with new claims and copies."""
    claims, copies = index.claims and next(ids), index.copies and prefix_placed(next(ids))
    return as_complete(msgspec.structs.replace(index, claims=claims, copies=copies))


def as_complete(index: IndexRecord) -> IndexRecord:
    """Return an index as built, which its claims and copies are at once in a collection without documents."""
    index = msgspec.structs.replace(index, violation=None, is_checked=True)
    if index.claims:
        index = msgspec.structs.replace(index, uniqueness=Uniqueness.HOLDS)
    return msgspec.structs.replace(index, copy_state=CopyState.READY) if index.copies else index


def with_hidden_ids(index: IndexRecord, slot: int | None, ids: Iterator[int]) -> IndexRecord:
    """Give an index the ids for its claims and copies. A colocated one needs no copies: it is in one shard."""
    if index.uniqueness is not None and index.failure is None:
        index = msgspec.structs.replace(index, claims=next(ids))
    if index.is_global and index.failure is None and slot is None:
        index = msgspec.structs.replace(index, copies=prefix_placed(next(ids)), copy_state=CopyState.DELETE_ONLY)
    return index


async def _with_ids(
    catalog: Catalog, collection: Collection, unbuilt: Sequence[IndexRecord]
) -> tuple[list[IndexRecord], TransactionExtras]:
    """Give indexes the ids for their claims and copies; also return what reserves those."""
    slot = slot_of(collection.id)
    if not (needed := sum([len(with_hidden_ids(index, slot, count(1)).hidden_ids) for index in unbuilt])):
        return list(unbuilt), NO_EXTRAS
    taken = await catalog.ids.take(slot, needed)
    ids = count(taken.first)
    return [with_hidden_ids(index, slot, ids) for index in unbuilt], TransactionExtras(taken.compares, taken.puts)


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
    if any([index.name == definition.name for index in kept]):
        detail = f"an index {definition.name!r} was created concurrently; nothing was changed"
        raise ThemisServerError(ErrorCode.METADATA_CONFLICT, detail, retry_after_s=0)
    if not definition.is_implicit:
        require_room(kept, is_global=definition.is_global)
    compares = _unchanged(catalog, collection)
    new = msgspec.structs.replace(definition, number=record.next_number, is_legacy=False)
    (index,), ids = await _with_ids(catalog, collection, [new])
    # The index goes first: a node that has seen part of this revision must not pass its write fence without it.
    stored = _put(collection, msgspec.structs.replace(record, next_number=index.number + 1, indexes=(*kept, index)))
    await catalog.commit({**compares, **ids.compares}, [stored, *ids.puts], extras(index))
    return index


async def align_unique_key(catalog: Catalog, collection: Collection, now_ms: int) -> list[int]:
    """Add or drop `key_index.unique_index` as the schema needs; return the collection ids whose data is to be removed.

    It is built as after a recovery: it lets no duplicate in meanwhile, and those that are stored do not fail it.
    """
    wanted = None if collection.schema is None else key_index.unique_index_for(collection.schema.record, now_ms)
    present, removed = key_index.unique_index(indexes_of(catalog, collection)), []
    if present is not None:
        if wanted is not None and is_same(present, wanted):
            return []
        removed = await _replace(catalog, collection, present, None, NO_EXTRAS)
    if wanted is not None:
        await create(catalog, collection, _unbuilt(wanted, _NEW_KEY), lambda _: NO_EXTRAS)
    return removed


def require_supported(index: IndexRecord, model: str) -> None:
    """Raise invalid_body unless a collection of a model can have an index."""
    if model == "timeseries" and (index.uniqueness is not None or index.is_global):
        which, pointer = ("global", "/scope") if index.uniqueness is None else ("unique", "/unique")
        detail = f"a time series collection cannot have a {which} index: it generates its own documents"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)


def require_room(existing: Sequence[IndexRecord], *, is_global: bool = False) -> None:
    """Raise index_limit if a collection can have no further index."""
    if sum([not one.is_implicit for one in existing]) >= INDEXES_MAX:
        raise ThemisServerError(
            ErrorCode.INDEX_LIMIT, f"a collection has at most {INDEXES_MAX} indexes", limit=INDEXES_MAX
        )
    if is_global and sum([one.is_global and one.failure is None for one in existing]) >= GLOBAL_INDEXES_MAX:
        detail = f"a collection has at most {GLOBAL_INDEXES_MAX} global indexes; drop one, or use scope local"
        raise ThemisServerError(ErrorCode.INDEX_LIMIT, detail, limit=GLOBAL_INDEXES_MAX)


async def recreate(catalog: Catalog, collection: Collection, record: IndexesRecord) -> None:
    """Give a collection without indexes those from a backup. They keep their numbers, which foreign keys refer to."""
    unbuilt = []
    for index in record.indexes:
        was_enforced = index.uniqueness == Uniqueness.HOLDS or index.is_rebuilding
        unbuilt.append(_without_ids(index) if index.failure else _unbuilt(index, _RESTORE if was_enforced else ""))
    created, taken = await _with_ids(catalog, collection, unbuilt)
    compares = {indexes_key(collection): 0, collection_key(collection): collection.revision, **taken.compares}
    puts = [_put(collection, msgspec.structs.replace(record, indexes=tuple(created), successor=None)), *taken.puts]
    await catalog.commit(compares, puts, NO_EXTRAS)


async def rebuild(
    catalog: Catalog,
    collection: Collection,
    index: IndexRecord,
    recovery: str,
    extras: Callable[[IndexRecord], TransactionExtras],
) -> IndexRecord:
    """Have the claims and copies of an index built again, or its vectors checked. Queries go on using its entries.

    Raises:
        ThemisServerError: metadata_conflict if the catalog was modified concurrently.
    """
    (rebuilt,), counter = await _with_ids(catalog, collection, [_unbuilt(index, recovery)])
    if index not in indexes_of(catalog, collection):
        detail = f"the index {index.name!r} was modified concurrently; nothing was changed"
        raise ThemisServerError(ErrorCode.METADATA_CONFLICT, detail, retry_after_s=0)
    await _replace(catalog, collection, index, rebuilt, counter.joined(extras(rebuilt)))
    return rebuilt


async def drop(catalog: Catalog, collection: Collection, name: str, extras: TransactionExtras) -> list[int]:
    """Drop an index; return the collection ids whose data is to be removed. Raises index_not_found."""
    dropped = get_index(catalog, collection, name)
    return await _replace(catalog, collection, dropped, None, extras)


def in_state(index: IndexRecord, state: Uniqueness, failure: BuildFailure | None) -> IndexRecord:
    """Return a unique index in its next state. In `FAILED` it has no hidden data."""
    if state == Uniqueness.FAILED:
        return msgspec.structs.replace(_without_ids(index), uniqueness=state, failure=failure)
    return msgspec.structs.replace(index, uniqueness=state, violation=failure)


async def advance(catalog: Catalog, collection: Collection, index: IndexRecord, advanced: IndexRecord) -> None:
    """Store the next state of a build, unless the index has left the one given."""
    collection, record = catalog.by_id.get(collection.id, collection), record_of(catalog, collection.id)
    if index in indexes_of(catalog, collection):
        await _replace(catalog, collection, index, advanced, NO_EXTRAS)
    elif index == record.successor and index in record.maintained:
        stored = _put(collection, msgspec.structs.replace(record, successor=advanced))
        removals = map(begin_removal, () if advanced.failure is None else index.hidden_ids)
        await catalog.commit(_unchanged(catalog, collection), [stored, *removals], NO_EXTRAS, is_upkeep=True)


def with_checked_days(index: IndexRecord) -> IndexRecord:
    """Return an unbuilt index with today's date functions, which all nodes must have."""
    return msgspec.structs.replace(index, checks_days=True) if carries_days(index.index) else index


def next_to_upgrade(record: IndexesRecord, *, checks_days: bool) -> IndexRecord | None:
    """Return the outdated index that has a successor, or else the first that is to get one.

    `checks_days`: whether all nodes know `Index.checks_days`.
    """
    waiting = [
        index
        for index in record.published().indexes
        if index.is_legacy or (checks_days and carries_days(index.index))
        if not (index.stays_legacy or index.is_search or index.type == GEO)
        if index.is_built and not (index.failure or index.violation or index.backfill)
    ]
    begun = [index for index in waiting if record.successor and record.successor.predecessor == index.number]
    return next(iter(begun or waiting), None)


async def begin_upgrade(catalog: Catalog, collection: Collection, legacy: IndexRecord, *, checks_days: bool) -> None:
    """Give an outdated index a successor, unless it has changed; raises metadata_conflict."""
    record, compares = record_of(catalog, collection.id), _unchanged(catalog, collection)
    if legacy != next_to_upgrade(record, checks_days=checks_days):
        return
    # As a staged index it has no routes, and no build but that of its predecessor's job.
    new = msgspec.structs.replace(
        _unbuilt(legacy), number=record.next_number, is_legacy=False, predecessor=legacy.number, is_staged=True
    )
    (successor,), ids = await _with_ids(catalog, collection, [with_checked_days(new) if checks_days else new])
    stored = _put(collection, msgspec.structs.replace(record, next_number=new.number + 1, successor=successor))
    removals = map(begin_removal, () if record.successor is None else record.successor.hidden_ids)
    await catalog.commit({**compares, **ids.compares}, [stored, *ids.puts, *removals], NO_EXTRAS)


async def finish_upgrade(catalog: Catalog, collection: Collection, successor: IndexRecord) -> list[int]:
    """Put a built successor in the place of its predecessor, or give up a failed one; return the ids to remove.

    Raises:
        ThemisServerError: metadata_conflict; schema_change_conflict while a schema change holds the collection.
    """
    record = record_of(catalog, collection.id)
    if successor != record.successor or successor not in record.maintained:
        return []
    legacy = next(index for index in record.indexes if index.number == successor.predecessor)
    new = msgspec.structs.replace(successor, is_staged=False)
    if successor.failure is not None:
        new = msgspec.structs.replace(legacy, stays_legacy=True)
    return await _replace(catalog, collection, legacy, new, NO_EXTRAS, is_upkeep=False)


async def _replace(
    catalog: Catalog,
    collection: Collection,
    old: IndexRecord,
    new: IndexRecord | None,
    extras: TransactionExtras,
    *,
    is_upkeep: bool = True,
) -> list[int]:
    """Replace or drop an index, which ends its upgrade. Return the collection ids whose data is to be removed."""
    record = catalog.indexes[collection.id].record
    replaced = [new if index.number == old.number else index for index in record.indexes]
    hidden_ids = old.hidden_ids
    if (successor := record.successor) is not None and successor.predecessor == old.number:
        record, hidden_ids = msgspec.structs.replace(record, successor=None), hidden_ids + successor.hidden_ids
    removed = [number for number in hidden_ids if new is None or number not in new.hidden_ids]
    puts = [begin_removal(number, collection.id if old.routes else 0) for number in removed]
    record = msgspec.structs.replace(record, indexes=tuple(filter(None, replaced)))
    stored = _put(collection, key_index.completed(record, old.created_ms))
    # A node may see part of a revision. It must not miss the removals of a drop, or pass a build's fence too early.
    ops: list[Put | Delete] = [*puts, stored, FREES_SPACE] if new is None else [stored, *puts]
    await catalog.commit(_unchanged(catalog, collection), ops, extras, is_upkeep=is_upkeep and new is not None)
    return removed


def _unchanged(catalog: Catalog, collection: Collection) -> dict[str, int]:
    cached = catalog.indexes.get(collection.id)
    revision = 0 if cached is None else cached.revision
    return {indexes_key(collection): revision, collection_key(collection): collection.revision}


def _put(collection: Collection, record: IndexesRecord) -> Put:
    return Put(indexes_key(collection), msgspec.json.encode(record))
