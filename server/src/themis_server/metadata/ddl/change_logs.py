"""Catalog changes that give a collection its change log (see `gateway.feed.change_logs`)."""

from __future__ import annotations

import msgspec
from msgspec.structs import replace

from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog, Collection, TransactionExtras, begin_removal
from themis_server.metadata.catalog.keys import collection_key
from themis_server.metadata.catalog.records import ChangeLog
from themis_server.metadata.stores.protocol import Put
from themis_server.storage.placement import prefix_placed, slot_of


async def allocate(catalog: Catalog, collection_id: int) -> tuple[int, TransactionExtras]:
    """Return an id for a collection's log, and what a catalog transaction needs to take it."""
    slot = slot_of(collection_id)
    taken = await catalog.ids.take(slot)
    return prefix_placed(taken.first) if slot is None else taken.first, TransactionExtras(taken.compares, taken.puts)


async def create(catalog: Catalog, collection: Collection, recovery: str = "") -> None:
    """Give a collection a new log, which is not active yet, and drop its old one; raises metadata_conflict."""
    number, extras = await allocate(catalog, collection.id)
    removals = TransactionExtras(puts=tuple(map(begin_removal, collection.log_ids)))
    await store(catalog, collection, ChangeLog(number, recovery=recovery), extras.joined(removals))


async def store(
    catalog: Catalog, collection: Collection, log: ChangeLog, extras: TransactionExtras = NO_EXTRAS
) -> None:
    """Store the state of a collection's log; raises metadata_conflict."""
    key, record = collection_key(collection), replace(collection.record, change_log=log)
    await catalog.commit({key: collection.revision}, [Put(key, msgspec.json.encode(record))], extras, is_upkeep=True)
