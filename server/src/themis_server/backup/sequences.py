"""Restores sequences into a namespace that has some: each only moves forward, so no number is handed out twice.

The live collection stays in place, which keeps the numbers that are drawn during the restore unique too.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from functools import partial
from typing import Final

import orjson

from themis_server.errors import ErrorCode, ThemisServerError, collection_not_found
from themis_server.gateway.ddl import sequence_suspension
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.collection import SEQUENCES
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage import values

PAGE_SEQUENCES: Final = 500


def needs_merge(catalog: Catalog, staged: Collection) -> bool:
    """Whether a staging collection has the sequences of a namespace that has live ones."""
    return staged.record.staged_for == SEQUENCES and SEQUENCES in catalog.collections.get(staged.namespace, {})


async def merge(gateway: Gateway, staged: Sequence[Collection]) -> None:
    """Merge every staging collection that `needs_merge` at the moment of return. Idempotent."""
    catalog, merged = gateway.catalog_sync.catalog, set[int]()
    while pending := [one for one in staged if one.id not in merged and needs_merge(catalog, one)]:
        for collection in pending:
            await _merge(gateway, collection)
            merged.add(collection.id)


async def _merge(gateway: Gateway, staged: Collection) -> None:
    source = CollectionHandle(BACKGROUND, staged.prefix.text, Action.READ, staged)
    live = await gateway.resolver.resolve(BACKGROUND, QualifiedName(staged.namespace, SEQUENCES), Action.WRITE)
    if (suspension := await sequence_suspension.load(gateway, live)) is not None:
        # The backup's values may be too low as well, so writing them must not count as setting a sequence.
        await sequence_suspension.store(gateway, live, sequence_suspension.Suspension(suspension.plan))
    after: bytes | None = None
    while True:
        page = await gateway.scanner.page(source, after, PAGE_SEQUENCES)
        if page.dropped:
            raise collection_not_found(staged.namespace, staged.name)
        rows = [row for row in values.unpack_all(page.entities) if row[1] != sequence_suspension.KEY.name]
        if items := [Item.of(live, WriteOp.PUT, uuid, document, None, name) for uuid, name, document in rows]:
            await gateway.transaction_service.run_background(items[0].placement, partial(_advance, gateway, items))
        if (after := page.next_after) is None:
            return


async def _advance(gateway: Gateway, items: Sequence[Item], transaction: Transaction) -> None:
    found = await transaction.read([item.entity_key for item in items])
    ahead = [
        item
        for item, stored in zip(items, found, strict=True)
        if stored is None or _last_number(item.write.document) > _last_number(values.document_of(stored))
    ]
    await transaction.write(ahead, range(len(ahead)), is_evaluated=True)
    await gateway.transaction_service.enforce(transaction)
    if transaction.failures:
        name = f"{items[0].handle.collection.namespace}/{SEQUENCES}"
        detail = f"the backup's sequences violate a constraint of {name}; remove it, and restore again"
        raise ThemisServerError(ErrorCode.RESTORE_CONFLICT, detail)


def _last_number(document: bytes) -> float:
    value = orjson.loads(document).get("value")
    return value if isinstance(value, int | float) else -math.inf
