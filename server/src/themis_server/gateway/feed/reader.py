"""Reads a collection's change feed: one batch of changes after a position.

    "start"    take each shard's version -> list the entities up to it, shard by shard -> events
    "now"      take each shard's version                                               -> events
    position   continue with its listing, if it has one                                -> events

Reads are strong, so a node that is cut off fails instead of reporting that nothing has changed.
"""

from __future__ import annotations

import heapq
from collections.abc import Callable, Iterable, Mapping
from typing import Final, Literal, NamedTuple

from msgspec.structs import replace

from themis_server._generated.urn import uuid_from_bytes
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, collection_not_found, shutting_down
from themis_server.gateway.context import BACKGROUND
from themis_server.gateway.features import Feature
from themis_server.gateway.feed import position as positions
from themis_server.gateway.feed.position import Position, invalid_position, position_expired
from themis_server.gateway.feed.watcher import WriteWatcher
from themis_server.gateway.resolve import Action, QualifiedName, Resolver
from themis_server.gateway.router import Router
from themis_server.gateway.shards import Shards
from themis_server.metadata.catalog import Collection
from themis_server.shard.wire import FeedCursor, FeedGap, FeedItem, FeedPart, FeedResult
from themis_server.storage import values

ChangeType = Literal["put", "delete", "leave"]

START: Final = "start"
NOW: Final = "now"
TYPES: Final[tuple[ChangeType, ...]] = ("put", "delete", "leave")
BATCH_BYTES_MAX: Final = 1 << 20
"""A batch ends with the change that takes it to this size."""
_SHARE_ITEMS_MIN: Final = 8
_WORK_S: Final = 0.25
"""A read that finds little to return goes on for this long, and then reports how far it got."""


class Change(NamedTuple):
    """A change to one entity, and the position just after it."""

    type: ChangeType
    key: str
    urn: str
    version: int
    document: bytes | None
    position: str


class ChangeFilter(NamedTuple):
    """Which changes a consumer wants."""

    types: frozenset[str] = frozenset(TYPES)
    key_prefix: str = ""
    condition: Callable[[str, bytes], bool] | None = None
    """Tests a key and its document."""


class Batch(NamedTuple):
    """Changes, and the position after them."""

    changes: list[Change]
    position: str
    caught_up: bool
    """Whether every write that was acknowledged before the read is behind `position`."""
    waited_s: float = 0.0


class _CollectionDropped(Exception):
    """A shard has dropped the collection; this node's catalog may not know yet."""


class _BatchBuilder:
    """Collects the changes of a batch, and moves the cursors past them."""

    def __init__(self, collection: Collection, cursors: dict[int, FeedCursor], wanted: ChangeFilter, limit: int):
        self.collection = collection
        self.cursors = cursors
        self.changes: list[Change] = []
        self.room = limit
        self._wanted = wanted
        self._size = 0

    @property
    def is_full(self) -> bool:
        return not self.room or self._size >= BATCH_BYTES_MAX

    def position(self) -> str:
        return positions.encode(Position.of(self.collection, self.cursors.values()))

    def add(self, results: list[FeedResult]) -> set[int]:
        """Take the items of several shards, oldest first, while there is room; return the groups that have more."""
        left = {result.end.group: len(result.items) for result in results}
        self.cursors |= {result.end.group: result.end for result in results if not result.items}
        streams = [[(item, result) for item in result.items] for result in results]
        for item, result in heapq.merge(*streams, key=lambda pair: pair[0].version):
            if self.is_full:
                break
            group = result.end.group
            left[group] -= 1
            self.cursors[group] = _past(self.cursors[group], item) if left[group] else result.end
            self._add(item)
        return {result.end.group for result in results if result.more or left[result.end.group]}

    def _add(self, item: FeedItem) -> None:
        wanted, uuid = self._wanted, uuid_from_bytes(item.uuid)
        key = item.name or uuid
        if not key.startswith(wanted.key_prefix):
            return
        kind: ChangeType = "delete"
        document, version = None, item.version
        if item.stored is not None:
            kind, document, version = "put", values.document_of(item.stored), values.version_of(item.stored)
            if wanted.condition is not None and not wanted.condition(key, document):
                if item.is_new:
                    return
                kind, document = "leave", None  # the previous document is gone, and it may have matched
        if kind in wanted.types:
            change = Change(kind, key, self.collection.prefix.text + uuid, version, document, self.position())
            self.changes.append(change)
            self.room -= 1
            self._size += len(document or b"") + len(change.position)


class FeedReader:
    """Reads the change feeds of collections. Event loop only."""

    def __init__(self, resolver: Resolver, router: Router, shards: Shards, clock: Clock) -> None:
        self._resolver = resolver
        self._router = router
        self._shards = shards
        self._now_s = clock.monotonic_s
        self._watcher = WriteWatcher(shards.routing)

    def close(self) -> None:
        """Let the waiting reads return, and refuse new ones."""
        self._watcher.close()

    async def read(self, name: QualifiedName, since: str, wanted: ChangeFilter, limit: int, wait_s: float) -> Batch:
        """Return up to `limit` changes after `since`, waiting up to `wait_s` for the first.

        "now" and "start" are answered at once, with a position only. A consumer that repeated "now" would miss changes,
        and one that repeated "start" after handling a listed entity would miss its delete.

        Raises:
            ThemisServerError: invalid_position, position_expired, change_feed_unavailable; the collection does not
                exist, or a shard cannot be reached.
        """
        if self._watcher.is_closed:
            raise shutting_down()
        self._router.require(Feature.CHANGE_FEED)
        position = None if since in (START, NOW) else positions.decode(since, *name)
        handle = await self._resolver.resolve(BACKGROUND, name, Action.READ)
        if _why_unreadable(handle.collection, position) is not None:  # this node's catalog may be stale
            handle = await self._resolver.resolve(BACKGROUND, name, Action.DESCRIBE)
        while True:
            collection = handle.collection
            if (error := _why_unreadable(collection, position)) is not None:
                raise error
            try:
                cursors = await self._first_cursors(collection, since) if position is None else self._resume(position)
                builder = _BatchBuilder(collection, cursors, wanted, limit)
                if position is None:
                    return Batch([], builder.position(), caught_up=since == NOW)
                return await self._fill(builder, wait_s)
            except _CollectionDropped:
                replacement = await self._resolver.replacement(handle)
                if replacement is None:
                    raise collection_not_found(*name) from None
                handle = replacement

    async def _first_cursors(self, collection: Collection, since: str) -> dict[int, FeedCursor]:
        groups = [place.group for place in self._shards.routing.placements()]
        results = await self._read_shards(collection, dict.fromkeys(groups), 1)
        after = b"" if since == START else None
        return {result.end.group: replace(result.end, after=after) for result in results}

    def _resume(self, position: Position) -> dict[int, FeedCursor]:
        """Return a cursor for every shard; one that the position does not know is read from its start."""
        cursors = {place.group: FeedCursor(place.group, 0) for place in self._shards.routing.placements()}
        for cursor in position.cursors:
            if cursor.group not in cursors:
                raise invalid_position(f"the position names shard {cursor.group}, which this cluster does not have")
            cursors[cursor.group] = cursor
        return cursors

    async def _fill(self, builder: _BatchBuilder, wait_s: float) -> Batch:
        collection, cursors = builder.collection, builder.cursors
        began_s, waited_s = self._now_s(), 0.0
        behind = set(cursors)
        while behind and not builder.is_full and self._now_s() - began_s - waited_s < _WORK_S:
            if listing := [group for group, cursor in cursors.items() if cursor.after is not None]:
                # One shard at a time, so that a position holds one uuid at most.
                builder.add(await self._read_shards(collection, {listing[0]: cursors[listing[0]]}, builder.room))
                continue
            reading = {group: cursors[group] for group in behind}
            behind = builder.add(await self._read_shards(collection, reading, builder.room))
            if builder.changes:
                break
            idle_since_s = self._now_s()
            if not behind and idle_since_s < began_s + wait_s:
                versions = {group: cursor.version for group, cursor in cursors.items()}
                behind = await self._watcher.wait(collection.id, versions, began_s + wait_s - idle_since_s)
                waited_s += self._now_s() - idle_since_s
        return Batch(builder.changes, builder.position(), not behind, waited_s)

    async def _read_shards(
        self, collection: Collection, cursors: Mapping[int, FeedCursor | None], limit: int
    ) -> list[FeedResult]:
        """Read each shard for its share of `limit`; for a cursor of None, only where the shard's feed ends."""
        share = min(limit, max(limit // len(cursors) + limit // 8, _SHARE_ITEMS_MIN))
        share_bytes = BATCH_BYTES_MAX // len(cursors)
        wanted = [
            (place, FeedPart(place.group, 0, collection.id, cursors[place.group], share, share_bytes))
            for place in self._shards.routing.placements()
            if place.group in cursors
        ]
        results = [result for result, _ in await self._shards.feed(wanted)]
        _check_gaps(result.gap for result in results)
        return results


def _past(cursor: FeedCursor, item: FeedItem) -> FeedCursor:
    return FeedCursor(cursor.group, item.version) if cursor.after is None else replace(cursor, after=item.uuid)


def _check_gaps(found: Iterable[FeedGap]) -> None:
    gaps = set(found)
    if FeedGap.DROPPED in gaps:
        raise _CollectionDropped
    if FeedGap.ROLLED_BACK in gaps:
        raise position_expired("changes before the position were lost when the cluster was recovered or restored")
    if FeedGap.TRIMMED in gaps:
        raise position_expired("the position is older than the changes that are kept (storage.change_feed_retention_s)")


def _why_unreadable(collection: Collection, position: Position | None) -> ThemisServerError | None:
    name = f"{collection.namespace}/{collection.name}"
    if position is not None and not position.belongs_to(collection):
        return position_expired(f"{name} was dropped and created again, or the position is from another cluster")
    if collection.record.model == "timeseries":
        detail = f"{name} holds time series, whose points have no change feed; query them by time instead"
        return ThemisServerError(ErrorCode.CHANGE_FEED_UNAVAILABLE, detail)
    if not collection.record.options.change_feed:
        detail = f"the change feed of {name} is turned off; set the collection's option change_feed to true"
        return ThemisServerError(ErrorCode.CHANGE_FEED_UNAVAILABLE, detail)
    return None
