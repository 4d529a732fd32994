"""The catalog transactions that truncate and rename a collection. Neither touches its data.

A truncate gives the name a new, empty collection id; a rename gives the id a new name. Both leave a `PendingFence`
in the record (see `gateway.resolution.pending_fences`).
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

import msgspec
from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog import running_jobs
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog, Collection, TransactionExtras, stored_ids
from themis_server.metadata.catalog.keys import collection_key, indexes_key, schema_key
from themis_server.metadata.catalog.records import ChangeLog, CollectionRecord, PendingFence
from themis_server.metadata.ddl import indexes
from themis_server.metadata.ddl.foreign_key_changes import check_rename, check_truncate
from themis_server.metadata.stores.protocol import FREES_SPACE, Delete, Put
from themis_server.statemachine.transactions.change_log import ORIGIN
from themis_server.storage.placement import prefix_placed, slot_of


async def truncate(
    catalog: Catalog,
    collection: Collection,
    extras: Callable[[CollectionRecord], TransactionExtras],
    *,
    is_retained: bool = False,
) -> None:
    """Replace a collection by an empty one with the same definition. `extras` is called with its record.

    Raises:
        ThemisServerError: required_by_constraint, restore_conflict, quota_exceeded, metadata_conflict.
    """
    running_jobs.require_allowed(catalog, "truncate", [collection])
    checked = check_truncate(catalog, collection)
    compares, drops = catalog.drop_operations([collection])
    compares[schema_key(collection)] = 0 if collection.schema is None else collection.schema.revision
    defined, slot, old = catalog.indexes.get(collection.id), slot_of(collection.id), collection.record
    count = 1 + len(collection.unique) + len(collection.global_indexes) + old.options.change_images
    taken = await catalog.ids.take(slot, count)
    ids = iter(range(taken.first, taken.first + count))
    fence = PendingFence(tuple(stored_ids([collection])), is_retained)
    record = CollectionRecord(next(ids), old.model, old.options, old.created_ms, is_truncated=True, pending_fence=fence)
    record = replace(record, downsampling=old.downsampling)
    if old.options.change_images:  # active at once: nobody can write under the new id without knowing its log
        record = replace(record, change_log=ChangeLog(prefix_placed(next(ids)) if slot is None else next(ids), ORIGIN))
    empty, key = collection._replace(id=record.id), collection_key(collection)
    operations: list[Put | Delete] = [*taken.puts]
    if defined is not None:
        emptied = tuple([indexes.emptied(index, ids) for index in defined.record.indexes])
        operations.append(_put(indexes_key(empty), replace(defined.record, indexes=emptied, successor=None)))
    if collection.schema is not None:
        operations.append(_put(schema_key(empty), collection.schema.record))
    operations += [_put(key, record), *[operation for operation in drops if operation.key != key], FREES_SPACE]
    await catalog.commit(compares | taken.compares, operations, checked.joined(extras(record)))


def require_renamable(catalog: Catalog, collection: Collection, name: str) -> TransactionExtras:
    """Raise as `rename` does if the catalog forbids it; return the comparisons that keep the check valid."""
    if name in catalog.collections.get(collection.namespace, {}):
        detail = f"the collection {name!r} already exists; choose another name, or drop or rename that collection first"
        raise ThemisServerError(ErrorCode.COLLECTION_EXISTS, detail)
    running_jobs.require_allowed(catalog, "rename", [collection])
    return check_rename(catalog, collection)


async def rename(catalog: Catalog, collection: Collection, name: str, extras: TransactionExtras) -> None:
    """Rename a collection, also in the foreign keys, graphs and downsampling rules that name it.

    Raises:
        ThemisServerError: collection_exists, required_by_constraint, restore_conflict, metadata_conflict.
    """
    checked = require_renamable(catalog, collection, name)
    old_key, new_key = collection_key(collection), collection_key(collection._replace(name=name))
    compares = {old_key: collection.revision, new_key: 0}
    record = replace(collection.record, pending_fence=collection.record.pending_fence or PendingFence())
    # The delete goes first, because it also removes the id from the cached catalog.
    operations: list[Put | Delete] = [Delete(old_key), _put(new_key, record)]
    for put, revision in _renamed_references(catalog, collection, name):
        compares[put.key] = revision
        operations.append(put)
    await catalog.commit(compares, operations, checked.joined(extras))


async def hold(catalog: Catalog, ids: Sequence[int]) -> list[Collection]:
    """Give collections a fence that others complete only after a while, and return them; raises metadata_conflict."""
    free = [one for one in map(catalog.by_id.get, ids) if one is not None and one.record.pending_fence is None]
    if len(free) == len(ids):
        fence = PendingFence(is_held=True)
        puts = [_put(collection_key(one), replace(one.record, pending_fence=fence)) for one in free]
        await catalog.commit({collection_key(one): one.revision for one in free}, puts, NO_EXTRAS)
        held = [one for one in map(catalog.by_id.get, ids) if one is not None and one.record.pending_fence == fence]
        if len(held) == len(ids):
            return held
    raise ThemisServerError(ErrorCode.METADATA_CONFLICT, "a collection was changed concurrently", retry_after_s=0)


async def clear_fences(catalog: Catalog, collections: Sequence[Collection]) -> None:
    """Record that every shard has the pending fences of some collections; raises metadata_conflict."""
    compares = {collection_key(one): one.revision for one in collections}
    puts = [_put(collection_key(one), replace(one.record, pending_fence=None)) for one in collections]
    # Reads wait for this, so a conversion that has begun meanwhile must not refuse it.
    await catalog.commit(compares, [*puts, FREES_SPACE], NO_EXTRAS, converts=True, is_upkeep=True)


def _renamed_references(catalog: Catalog, collection: Collection, new: str) -> Iterator[tuple[Put, int]]:
    """Yield the new record and the current revision of each schema, graph and rule that names a collection."""

    def renamed(name: str) -> str:
        return new if name == collection.name else name

    for child in catalog.collections.get(collection.namespace, {}).values():
        if (rule := child.record.downsampling) is not None and rule.source == collection.name != child.name:
            target = replace(child.record, downsampling=replace(rule, source=new))
            yield _put(collection_key(child), target), child.revision
        if (schema := child.schema) is not None:
            keys = tuple([replace(key, references=renamed(key.references)) for key in schema.record.foreign_keys])
            if keys != schema.record.foreign_keys:
                yield _put(schema_key(child), replace(schema.record, foreign_keys=keys)), schema.revision
    for graph in catalog.graphs.in_namespace(collection.namespace).values():
        edges = [
            replace(
                one,
                collection=renamed(one.collection),
                begins=tuple(map(renamed, one.begins)),
                ends=tuple(map(renamed, one.ends)),
            )
            for one in graph.record.edges
        ]
        record = replace(graph.record, edges=tuple(edges), orphans=tuple(map(renamed, graph.record.orphans)))
        if record != graph.record:
            yield _put(catalog.graphs.key(graph.namespace, graph.name), record), graph.revision


def _put(key: str, record: msgspec.Struct) -> Put:
    return Put(key, msgspec.json.encode(record))
