"""Deletes descendants and removes references to them, in transactions that enforce all constraints."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Container, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import chain

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.transactions.cascades.ancestry import collection_of
from themis_server.gateway.transactions.cascades.traversal import Traversal
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.service import TransactionService
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.schema.cascades import OnDelete
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage.placement import entity_placement


class _RejectedError(Exception):
    """A constraint has rejected a write."""


@dataclass
class CascadeDeleter:
    """A `Visitor`. A write that fails by itself is left to the delete of an ancestor, which reports why."""

    traversal: Traversal
    service: TransactionService
    handle: Callable[[int], CollectionHandle]
    on_progress: Callable[[int], Awaitable[None]]
    confirm: Callable[[], Awaitable[None]]
    """Raises unless the delete is still under way: after it, the root may have been created anew."""
    slots: asyncio.Semaphore
    context: RequestContext

    def follows(self, key: ForeignKey) -> bool:
        """Follow every foreign key."""
        return True

    def needs(self, entity_key: bytes) -> bool:
        """Expand every document: one that has been visited is gone."""
        return True

    async def referrers(self, key: ForeignKey, entity_keys: Sequence[bytes]) -> None:
        """Set null."""
        if key.on_delete == OnDelete.SET_NULL:
            await self._commit(key, [[one] for one in entity_keys])

    async def descendants(self, components: Sequence[Sequence[bytes]]) -> None:
        """Delete documents."""
        if components:
            await self._commit(None, components)

    async def _commit(self, key: ForeignKey | None, components: Sequence[Sequence[bytes]]) -> None:
        entity_keys = list(dict.fromkeys(chain.from_iterable(components)))
        try:
            async with self.slots:
                anchor = min(map(entity_placement, entity_keys))
                written = await self.service.run_background(
                    anchor, partial(self._stage, key, entity_keys), self.context
                )
        except _RejectedError:
            pass
        except ThemisServerError as error:
            if error.code != ErrorCode.TRANSACTION_TOO_LARGE:
                raise
        else:
            await self.on_progress(written)
            return
        if half := len(components) // 2:
            await self._commit(key, components[:half])
            await self._commit(key, components[half:])

    async def _stage(self, key: ForeignKey | None, entity_keys: Sequence[bytes], transaction: Transaction) -> int:
        due: Container[bytes]
        if key is None:
            op, document = WriteOp.DELETE, b""
            due = await self.traversal.descendants_among(entity_keys, transaction.read)
        else:
            op, document = WriteOp.PATCH, key.removal_patch()
            due = await self.traversal.referrers_among(key, entity_keys, transaction.read)
        await self.confirm()  # the writes are conditional on what has been read by now
        handles = {one: self.handle(one) for one in set(map(collection_of, entity_keys))}
        items = [Item.of(handles[collection_of(one)], op, one[4:], document) for one in entity_keys if one in due]
        transaction.is_cascade_step = True
        await transaction.write(items, range(len(items)))
        await self.service.enforce(transaction)
        if transaction.failures:
            raise _RejectedError
        return len(transaction.changes)
