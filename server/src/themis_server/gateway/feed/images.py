"""Reads the feed of collections with change images: every revision, in the order of their change logs.

"start"    take the logs' head -> list the collections as they were there, parents first -> entries
"now"      take the logs' head                                                           -> entries
"""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from typing import Final

from msgspec.structs import replace

from themis_server._generated.urn import uuid_from_bytes
from themis_server.admission.fair_share import Tenant
from themis_server.clock import Clock
from themis_server.gateway.feed import position as positions
from themis_server.gateway.feed.batch import BATCH_BYTES_MAX, WORK_S, Batch, Change, ChangeFilter, ChangeType, FilterRun
from themis_server.gateway.feed.change_logs import ChangeLogs, LogPage, Revision, logs_of
from themis_server.gateway.feed.listing import ListingEntry, SnapshotLister
from themis_server.gateway.feed.position import LogCursor, Position
from themis_server.gateway.feed.view import Images
from themis_server.gateway.feed.watcher import WriteWatcher
from themis_server.gateway.reads.scan import Scanner
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.routing.router import Router
from themis_server.gateway.transactions.foreign_keys.write_order import in_stages
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.foreign_keys import ForeignKeys
from themis_server.statemachine.transactions.change_log import from_image, sequence_of

_PAGE_MIN: Final = 64
"""With a small limit, a filter would otherwise need a read for every few entries that it skips."""


class _ImageBatch:
    """The changes so far, and the cursor after them."""

    def __init__(self, collections: Sequence[Collection], cursor: LogCursor, wanted: ChangeFilter, limit: int) -> None:
        self.collections = collections
        self.cursor = cursor
        self.changes: list[Change] = []
        self.page_size = max(limit + 1, _PAGE_MIN)
        self.open_sequence = 0
        """Of the last change, while it is unknown whether its transaction has another for this consumer."""
        self._first = Position.in_logs(collections, cursor)
        self._wanted = wanted
        self._limit = limit
        self._size = 0
        self._filter = FilterRun(wanted)

    @property
    def is_full(self) -> bool:
        return len(self.changes) == self._limit or self._size >= BATCH_BYTES_MAX

    @property
    def must_end(self) -> bool:
        return self.is_full or self._filter.is_spent

    def position(self) -> str:
        return positions.encode(replace(self._first, log=self.cursor))

    async def add_listed(self, collection: Collection, entity: ListingEntry) -> None:
        self.cursor = replace(self.cursor, listed_to=entity.uuid)
        uuid = uuid_from_bytes(entity.uuid)
        key, urn = entity.name or uuid, collection.prefix.text + uuid
        document = self._wanted.view.document(collection.id, entity.uuid, entity.name, entity.document)
        if await self._type_of(collection, key, Images(None, document)) is not None:
            self._add(Change("put", key, urn, entity.version, document, self.position(), ends_transaction=True))

    async def add_page(self, page: LogPage) -> bool:
        """Add entries; False if the batch ends before they do. A full batch still looks for its transaction's end."""
        for revision in page.revisions:
            offset, collection, entry = revision
            if sequence_of(offset) != self.open_sequence:
                self._end_transaction()
            stored = from_image(entry.before), from_image(entry.after)
            if (images := self._wanted.view.images(collection.id, entry.uuid, entry.name, *stored)) is None:
                self.cursor = replace(self.cursor, offset=offset)  # also in a full batch, which then is caught up
            elif (self.must_end and not self.open_sequence) or not await self._add_revision(
                revision, images, stored[1]
            ):
                return False
        if not page.more:
            self._end_transaction()
        return True

    async def _add_revision(self, revision: Revision, images: Images, whole_after: bytes | None) -> bool:
        offset, collection, entry = revision
        uuid, (before, after) = uuid_from_bytes(entry.uuid), images
        key, may_have_older = entry.name or uuid, 0 < entry.previous <= self.cursor.events_until
        kind = await self._type_of(
            collection, key, images, is_deleted=whole_after is None, may_have_older=may_have_older
        )
        if kind is not None and self.is_full:
            return False
        self.cursor = replace(self.cursor, offset=offset)
        if kind is not None:
            self.open_sequence = sequence_of(offset)
            urn, document = collection.prefix.text + uuid, after if kind == "put" else None
            size = None if self._wanted.view.hides_writes else entry.transaction_size
            transaction = f"{self.open_sequence:016x}", size, False
            self._add(Change(kind, key, urn, entry.version, document, self.position(), before, *transaction))
        return True

    async def _type_of(
        self,
        collection: Collection,
        key: str,
        images: Images,
        *,
        is_deleted: bool = False,
        may_have_older: bool = False,
    ) -> ChangeType | None:
        """Return as what a change is delivered, if at all. `may_have_older`: the consumer may have skipped `before`."""
        wanted, (before, after) = self._wanted, images
        if not key.startswith(wanted.key_prefix):
            return None
        kind: ChangeType | None = None
        if after is not None and await self._filter.matches(collection, key, after):
            kind = "put"
        elif before is not None and (may_have_older or await self._filter.matches(collection, key, before)):
            kind = "delete" if is_deleted else "leave"
        return kind if kind in wanted.types else None

    def _add(self, change: Change) -> None:
        self.changes.append(change)
        self._size += len(change.before or b"") + len(change.document or b"") + len(change.position)

    def _end_transaction(self) -> None:
        if self.open_sequence:
            self.changes[-1], self.open_sequence = replace(self.changes[-1], ends_transaction=True), 0


class ImageReader:
    """Reads collections of one namespace, sorted by name, whose logs are active. Event loop only."""

    def __init__(self, logs: ChangeLogs, scanner: Scanner, router: Router, watcher: WriteWatcher, clock: Clock) -> None:
        self._logs = logs
        self._lister = SnapshotLister(scanner, logs)
        self._router = router
        self._watcher = watcher
        self._now_s = clock.monotonic_s

    async def first_position(self, collections: Sequence[Collection], keys: ForeignKeys, *, lists: bool) -> Position:
        """Return the position after the writes so far; with `lists`, before a listing of what they have left."""
        stages = in_stages(keys, [one.id for one in collections], deletes=False) if lists else []
        unlisted = tuple([number for stage in stages for component in stage for number in component])
        head = await self._logs.head(collections)
        return Position.in_logs(collections, LogCursor(logs_of(collections), head, unlisted))

    async def read(
        self,
        handles: Sequence[CollectionHandle],
        cursor: LogCursor,
        wanted: ChangeFilter,
        limit: int,
        wait_s: float,
        tenant: Tenant,
    ) -> Batch:
        """Return up to `limit` changes after a cursor, waiting up to `wait_s` for the first."""
        batch = _ImageBatch([handle.collection for handle in handles], cursor, wanted, limit)
        began_s, waited_s = self._now_s(), 0.0
        while True:
            if batch.cursor.unlisted:
                await self._list(batch, handles)
            else:
                table_epoch = self._router.table_epoch
                page = await self._logs.page(batch.collections, batch.cursor.offset, batch.page_size)
                if not await batch.add_page(page):
                    break
                if not page.more:
                    idle_s = self._now_s()
                    is_woken = not batch.changes and await self._wait(
                        cursor, page, table_epoch, began_s + wait_s, tenant
                    )
                    waited_s += self._now_s() - idle_s
                    if not is_woken:
                        return Batch(batch.changes, batch.position(), True, waited_s)
            if not batch.open_sequence and (batch.must_end or self._now_s() - began_s - waited_s >= WORK_S):
                break
            await asyncio.sleep(0)
        return Batch(batch.changes, batch.position(), False, waited_s)

    async def _list(self, batch: _ImageBatch, handles: Sequence[CollectionHandle]) -> None:
        cursor = batch.cursor
        handle = next((one for one in handles if one.collection.id == cursor.unlisted[0]), None)
        if handle is None:
            raise positions.invalid_position("the position was not issued by a server")
        listed, end = await self._lister.page(
            handle, batch.collections, cursor.offset, cursor.listed_to, batch.page_size
        )
        for entity in listed:
            if batch.must_end:
                return
            await batch.add_listed(handle.collection, entity)
        batch.cursor = replace(cursor, unlisted=cursor.unlisted[end is None :], listed_to=end or b"")

    async def _wait(self, cursor: LogCursor, page: LogPage, table_epoch: int, until_s: float, tenant: Tenant) -> bool:
        """Return whether any of the logs may have grown before a deadline."""
        if (timeout_s := until_s - self._now_s()) <= 0:
            return False
        versions = {page.watermark.group: page.watermark.version}
        waits = [
            asyncio.create_task(self._watcher.wait(log, versions, table_epoch, timeout_s, tenant))
            for log in cursor.logs
        ]
        try:
            done, _ = await asyncio.wait(waits, return_when=asyncio.FIRST_COMPLETED)
            return any([wait.result() for wait in done])
        finally:
            for wait in waits:
                wait.cancel()
            await asyncio.gather(*waits, return_exceptions=True)
