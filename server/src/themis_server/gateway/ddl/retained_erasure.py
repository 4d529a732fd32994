"""Erases a document from the collections that drops retain, so that no undo brings it back."""

from __future__ import annotations

from functools import partial

from msgspec.structs import replace

from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.resolution.resolver import Action, CollectionHandle
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog, Collection
from themis_server.metadata.catalog.conflicts import retry_conflicts
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.metadata.stores.protocol import FREES_SPACE
from themis_server.statemachine.commands.command import WriteOp


def retained_as(catalog: Catalog, tenant: NamespaceId, name: str) -> list[Collection]:
    """Return the retained collections that have had a name, or whose place its present holder has taken."""
    live = catalog.collections.get(tenant.name, {}).get(name)
    ids = set() if live is None else catalog.drops.predecessors(tenant, live.id)
    ids |= {one.id for drop in catalog.drops.of(tenant) for one in drop.record.dropped if one.name == name}
    return [retained.collection() for retained in filter(None, map(catalog.drops.retained.get, sorted(ids)))]


async def erase_retained(gateway: Gateway, collection: Collection, uuid: bytes) -> bool:
    """Delete a document with its claims and copies, erase its history, and return whether there was either."""
    catalog, service = gateway.catalog_sync.catalog, gateway.transaction_service
    context = replace(BACKGROUND, write=WriteTag.new())
    handle = CollectionHandle(context, collection.prefix.text, Action.WRITE, collection, catalog.revision)
    item = Item.of(handle, WriteOp.DELETE, uuid)

    async def delete(transaction: Transaction) -> bool:
        if (await transaction.read([item.entity_key]))[0] is None:
            return False
        await transaction.write([item], [0], is_evaluated=True)
        await service.enforce(transaction)
        return True

    if was_deleted := await service.run_background(item.placement, delete, context):
        await retry_conflicts(partial(_count_erasure, catalog, collection.id))
    return await gateway.erase_history(collection.id, uuid) or was_deleted


async def _count_erasure(catalog: Catalog, collection_id: int) -> None:
    if (found := catalog.drops.retained.get(collection_id)) is not None:
        record, member = found.drop.record, found.member
        counted = replace(member, documents=max(member.documents - 1, 0), erased=member.erased + 1)
        record = replace(record, dropped=tuple([counted if one is member else one for one in record.dropped]))
        await catalog.commit({record.key: found.drop.revision}, [record.put(), FREES_SPACE], NO_EXTRAS)
