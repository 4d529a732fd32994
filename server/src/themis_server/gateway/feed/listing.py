"""Lists a collection as it was at an offset of its change log, without holding a snapshot.

A page of current entities is read first. Each entity that has changed since the offset is then replaced by the before
image of its first change. A node caches where those are, so that a listing reads the log once and not for every page.
"""

from __future__ import annotations

import asyncio
from bisect import bisect_right, insort
from collections.abc import Sequence
from typing import Final, NamedTuple

from cachetools import LRUCache
from msgspec.structs import replace

from themis_server.gateway.feed.change_logs import ChangeLogs, logs_of
from themis_server.gateway.feed.gaps import StaleCollectionError
from themis_server.gateway.reads.scan import Scanner
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.metadata.catalog.catalog import Collection
from themis_server.storage import values

_LISTINGS_MAX: Final = 16
_CHANGED_MAX: Final = 50_000
"""Per listing; about 8 MB."""
_LOG_PAGE: Final = 1000
_LAST_UUID: Final = b"\xff" * 16


class ListingEntry(NamedTuple):
    """An entity as it was at the offset."""

    uuid: bytes
    name: str
    version: int
    document: bytes


class _UndoIndex:
    """The offset of the first change of each entity with a uuid above `low` and up to `high`."""

    def __init__(self, offset: bytes, low: bytes) -> None:
        self.read_to = offset
        self.low = low
        self.high = _LAST_UUID
        self.lock = asyncio.Lock()
        self._uuids: list[bytes] = []
        self._offsets: dict[bytes, bytes] = {}

    def add(self, uuid: bytes, offset: bytes) -> None:
        if self.low < uuid <= self.high and uuid not in self._offsets:
            self._offsets[uuid] = offset
            insort(self._uuids, uuid)
            if len(self._uuids) > _CHANGED_MAX:
                del self._offsets[self._uuids.pop()]
                self.high = self._uuids[-1]

    def following(self, after: bytes, limit: int) -> dict[bytes, bytes]:
        start = bisect_right(self._uuids, after)
        return {uuid: self._offsets[uuid] for uuid in self._uuids[start : start + limit]}


class SnapshotLister:
    """Reads the pages of a listing as of an offset of the change log. Event loop only."""

    def __init__(self, scanner: Scanner, logs: ChangeLogs) -> None:
        self._scanner = scanner
        self._logs = logs
        self._indexes = LRUCache[tuple[int, tuple[int, ...], bytes], _UndoIndex](_LISTINGS_MAX)

    async def page(
        self, handle: CollectionHandle, feed: Sequence[Collection], offset: bytes, after: bytes, limit: int
    ) -> tuple[list[ListingEntry], bytes | None]:
        """Return the next entities of one collection of a feed, and the uuid to continue after; None at the end."""
        collection = handle.collection
        # The caller filters the entities as they were at the offset.
        page = await self._scanner.page(replace(handle, restriction=None), after or None, limit)
        if page.dropped:
            raise StaleCollectionError
        index = self._indexes.get(key := (collection.id, logs_of(feed), offset))
        if index is None or not index.low <= after < index.high:
            self._indexes[key] = index = _UndoIndex(offset, after)
        await self._catch_up(index, collection, feed)
        end = max(after, min(page.next_after or _LAST_UUID, index.high))
        changed = {uuid: at for uuid, at in index.following(after, limit + 1).items() if uuid <= end}
        entries = await self._logs.entries(collection, list(changed.values())[:limit])
        if len(entries) < len(changed):
            end = list(changed)[len(entries) - 1]
        listed = [
            ListingEntry(uuid, values.name_of(stored), values.version_of(stored), values.document_of(stored))
            for uuid, stored in page.entities
            if uuid <= end and uuid not in changed
        ]
        listed += [
            ListingEntry(one.uuid, one.name, one.previous, bytes(one.before))
            for one in entries.values()
            if one.previous
        ]
        if end == _LAST_UUID:
            self._indexes.pop(key, None)
        return sorted(listed), None if end == _LAST_UUID else end

    async def _catch_up(self, index: _UndoIndex, collection: Collection, feed: Sequence[Collection]) -> None:
        """Add the changes so far. If the request times out, its repetition continues from there."""
        async with index.lock:
            more = True
            while more:
                revisions, more, _ = await self._logs.page(feed, index.read_to, _LOG_PAGE)
                for revision in revisions:
                    index.read_to = revision.offset
                    if revision.collection.id == collection.id:
                        index.add(revision.entry.uuid, revision.offset)
                await asyncio.sleep(0)
