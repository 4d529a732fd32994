"""Activates change logs, and reads them wherever they are. See docs/internals/change-images.md."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Sequence
from typing import NamedTuple

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError, namespace_converting
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.feed.batch import BATCH_BYTES_MAX
from themis_server.gateway.feed.gaps import StaleCollectionError, check_gaps
from themis_server.gateway.routing import rerouting
from themis_server.gateway.shards import versions as shard_versions
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import ChangeLog
from themis_server.metadata.ddl import change_logs
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.shard.protocol.wire import FeedCursor, FeedGap, FeedPart, FeedResult, LogRange
from themis_server.statemachine.transactions import change_log
from themis_server.statemachine.transactions.change_log import ORIGIN, LogEntry, prefix_of
from themis_server.storage import values
from themis_server.storage.placement import placement_key


class Revision(NamedTuple):
    """An entry of a collection's log."""

    offset: bytes
    collection: Collection
    entry: LogEntry


class LogPage(NamedTuple):
    """Consecutive entries. Unless there are `more`, they include every write that was acknowledged before the read."""

    revisions: list[Revision]
    more: bool
    watermark: FeedCursor


class ChangeLogs:
    """Event loop only. Reads raise `StaleCollectionError`, position_expired, and the errors of an unavailable shard."""

    def __init__(
        self, catalog_sync: CatalogSync, shards: Shards, fence: Callable[[Collection, int], Awaitable[None]]
    ) -> None:
        self._catalog_sync = catalog_sync
        self._catalog = catalog_sync.catalog
        self._shards = shards
        self._fence = fence

    async def activate(self, collection_id: int) -> None:
        """If a collection has the option, make sure that its log gets every later write. Any node can resume this."""
        while (collection := self._catalog.by_id.get(collection_id)) is not None and collection.awaits_log:
            try:
                if collection.record.change_log is None:
                    await change_logs.create(self._catalog, collection)
                else:
                    await self._complete(collection, collection.record.change_log)
            except StaleCollectionError:
                await self._catalog_sync.confirm_all()
            except ThemisServerError as error:
                if error.code != ErrorCode.METADATA_CONFLICT:
                    raise
                await self._catalog_sync.confirm_all()

    async def _complete(self, collection: Collection, log: ChangeLog) -> None:
        await self._fence(collection, collection.revision)
        start = await self.head([collection])
        # This waits for write intents, so the writes up to `start` have their events below the version.
        version = await shard_versions.advance(self._shards, [collection.id])
        await change_logs.store(self._catalog, collection, replace(log, start=start, events_until=version))

    async def require_unchanged(self, collection: Collection, fence: int) -> None:
        """Raise `StaleCollectionError` if a collection has another log as of a shard's write fence."""
        if fence > self._catalog.revision:
            await self._catalog_sync.confirm_all()
        if self._catalog.by_id.get(collection.id, collection).log_ids != collection.log_ids:
            raise StaleCollectionError

    async def head(self, collections: Sequence[Collection], sequence_max: int | None = None) -> bytes:
        """Return the offset of the last entry in the logs of some collections, or of the last trimmed one if later."""
        return (await self._read(collections, None, 1, sequence_max)).items[0].uuid

    async def page(self, collections: Sequence[Collection], after: bytes, limit: int) -> LogPage:
        """Return the entries that follow an offset."""
        result = await self._read(collections, after, limit)
        owners = {log: one for one in collections for log in one.log_ids}
        revisions = [Revision(item.uuid, owners[item.log], _entry(item.stored)) for item in result.items]
        return LogPage(revisions, result.more, result.end)

    async def entries(self, collection: Collection, offsets: Sequence[bytes]) -> dict[bytes, LogEntry]:
        """Return entries by offset: as many as fit into a batch, and at least the first."""
        if not offsets:
            return {}
        (log,), prefix = collection.log_ids, prefix_of(collection.namespace)
        wanted = {self.owner([collection]): b"".join([log.to_bytes(4) + prefix + offset for offset in offsets])}
        (read,) = (await self._shards.read_many(wanted, STRONG, BATCH_BYTES_MAX)).values()
        if read.error is not None and read.error.code != ErrorCode.BATCH_RESPONSE_LIMIT:
            raise read.error
        if None in read.values:
            check_gaps([FeedGap.DROPPED if read.dropped else FeedGap.TRIMMED])
        return dict(zip(offsets, map(_entry, read.values), strict=False))

    async def _read(
        self, collections: Sequence[Collection], after: bytes | None, limit: int, sequence_max: int | None = None
    ) -> FeedResult:
        wanted = LogRange(logs_of(collections), prefix_of(collections[0].namespace), after, sequence_max)

        async def read() -> FeedResult:
            place = self._shards.routing.placement(self.owner(collections))
            part = FeedPart(place.group, 0, collections[0].id, None, limit, BATCH_BYTES_MAX, log_range=wanted)
            ((result, _),) = await self._shards.feed([(place, part)])
            check_gaps([result.gap])
            return result

        return await rerouting.repeat_after_moves(read)

    def owner(self, collections: Sequence[Collection]) -> str:
        """Return the shard that has the logs of some collections of one namespace."""
        namespace = collections[0].namespace
        key, *others = {placement_key(log, prefix_of(namespace) + ORIGIN) for log in logs_of(collections)}
        if others:  # a conversion publishes its collections one by one
            raise namespace_converting(namespace)
        return self._shards.routing.topology.shard_map.owner(key)


def logs_of(collections: Sequence[Collection]) -> tuple[int, ...]:
    """Return the ids of the change logs of some collections."""
    return tuple([log for collection in collections for log in collection.log_ids])


def _entry(stored: bytes | None) -> LogEntry:
    assert stored is not None
    return change_log.decode(values.document_of(stored))
