"""Builds global indexes while writes go on, with the fenced states and the stored cursor of `unique.builder`."""

from __future__ import annotations

import asyncio
from functools import partial
from typing import Final

import msgspec

from themis_server.gateway.context import BACKGROUND
from themis_server.gateway.index_progress import build_progress
from themis_server.gateway.resolve import Action, CollectionHandle
from themis_server.gateway.scan import Scanner
from themis_server.gateway.transactions import build_cursor
from themis_server.gateway.transactions.build_cursor import CURSOR_UUID
from themis_server.gateway.transactions.global_indexes.constraint import put_copy
from themis_server.gateway.transactions.service import TransactionService
from themis_server.gateway.transactions.transaction import DerivedWrite, Transaction
from themis_server.gateway.transactions.unique.claims import conditional_write
from themis_server.metadata import indexes
from themis_server.metadata.catalog import Catalog, Collection
from themis_server.metadata.catalog_records import CopyState, IndexRecord
from themis_server.query.indexing.copies import Copy, CopyExtractor
from themis_server.statemachine.command import WriteOp
from themis_server.storage import values
from themis_server.storage.placement import placement_key

STEP_DOCUMENTS: Final = 500
_STEP_BYTES: Final = 4 << 20
_POLL_S: Final = 0.1


class _Cursor(msgspec.Struct, rename={"after": "_key", "documents": "_id", "is_finished": "_rev"}):
    """How far a build is. It is stored among the copies, under names that no index can have as fields."""

    after: bytes | None = None
    documents: int = 0
    is_finished: bool = False


_decode_cursor: Final = msgspec.json.Decoder(_Cursor).decode


class GlobalIndexBuilder:
    """Builds the global indexes of all collections. Event loop only."""

    def __init__(self, catalog: Catalog, service: TransactionService, scanner: Scanner) -> None:
        self._catalog = catalog
        self._service = service
        self._scanner = scanner
        self._catalog_lock = asyncio.Lock()
        """The indexes of a collection share one record."""
        self._fenced: set[int] = set()
        """The hidden ids of the builds whose state `BACKFILL` this node has fenced."""

    async def progress(self, handle: CollectionHandle, index: IndexRecord) -> float:
        """Return the fraction of a collection that is copied: 1 only if the index is ready."""
        if index.copy_state != CopyState.BACKFILL:
            return float(index.copy_state == CopyState.READY)
        return await build_cursor.progress(self._scanner, handle, index.copies, lambda one: _cursor_of(one).documents)

    async def step(self, collection_id: int, number: int) -> None:
        """Advance the build of an index by one step, if it is unfinished."""
        collection, revision = self._catalog.by_id.get(collection_id), self._catalog.revision
        if collection is None:
            return
        index = next((one for one in collection.global_indexes if one.number == number), None)
        if index is None or index.copy_state == CopyState.READY:
            return
        if index.copy_state == CopyState.DELETE_ONLY:
            # The shards get the local index of the copies while there are none, so it needs no backfill.
            if (await build_progress(self._service.shards, collection.copies_of(index)))[number] < 1:
                await asyncio.sleep(_POLL_S)
                return
            await self._service.fence(collection, revision)
            async with self._catalog_lock:
                await indexes.advance_copies(self._catalog, collection, index, CopyState.BACKFILL)
            return
        if index.copies not in self._fenced:
            await self._service.fence(collection, revision)
            self._fenced.add(index.copies)
        anchor = placement_key(index.copies, CURSOR_UUID)
        if await self._service.run_background(anchor, partial(self._copy_page, collection, index)):
            self._fenced.discard(index.copies)
            async with self._catalog_lock:
                await indexes.advance_copies(self._catalog, collection, index, CopyState.READY)

    async def _copy_page(self, collection: Collection, index: IndexRecord, transaction: Transaction) -> bool:
        """Stage the copies of the next documents and the new cursor; return whether they are the last."""
        prefix = index.copies.to_bytes(4)
        (stored_cursor,) = await transaction.read([prefix + CURSOR_UUID])
        cursor = _cursor_of(stored_cursor)
        if cursor.is_finished:
            return True
        handle = CollectionHandle(BACKGROUND, collection.prefix.text, Action.READ, collection)
        page = await self._scanner.page(handle, cursor.after, STEP_DOCUMENTS)
        cursor.is_finished = page.next_after is None
        extractor, size = CopyExtractor(index.index, collection.namespace), 0
        rows: list[tuple[Copy, bytes]] = []
        for uuid, stored in page.entities:
            if size >= _STEP_BYTES:
                cursor.is_finished = False
                break
            if (copy := extractor.copy_of(uuid, values.document_of(stored))) is not None:
                rows.append((copy, stored))
            cursor.after, cursor.documents, size = uuid, cursor.documents + 1, size + len(stored)

        # A copy that exists is maintained by writers. Skipping it avoids conflicts over busy documents.
        existing = await transaction.read([prefix + copy.uuid for copy, _ in rows])
        for (copy, stored), found in zip(rows, existing, strict=True):
            if found is None:
                check = conditional_write(WriteOp.CHECK, collection.id.to_bytes(4) + copy.source, stored)
                transaction.stage(check)
                write = put_copy(index, copy, values.name_of(stored), values.version_of(stored))
                transaction.derived.append(DerivedWrite(write))
        transaction.stage(conditional_write(WriteOp.PUT, prefix + CURSOR_UUID, stored_cursor, cursor))
        return cursor.is_finished


def _cursor_of(stored: bytes | None) -> _Cursor:
    return _Cursor() if stored is None else _decode_cursor(values.document_of(stored))
