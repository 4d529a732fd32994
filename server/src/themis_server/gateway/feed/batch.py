"""Collects the changes of one batch of a change feed, and moves the position past them."""

from __future__ import annotations

import asyncio
import math
import time
from collections.abc import Callable, Iterable, Sequence
from typing import Final, Literal, NamedTuple

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.gateway.feed import position as positions
from themis_server.gateway.feed.position import Position
from themis_server.gateway.feed.view import EVERYTHING, FeedRestrictions
from themis_server.gateway.pacer import Pacer
from themis_server.metadata.catalog.catalog import Collection
from themis_server.schema.outline import Steps
from themis_server.shard.protocol.wire import FeedCursor, FeedItem
from themis_server.storage import values

ChangeType = Literal["put", "delete", "leave"]

TYPES: Final[tuple[ChangeType, ...]] = ("put", "delete", "leave")
BATCH_BYTES_MAX: Final = 1 << 20
"""A batch ends with the change that takes it to this size."""
WORK_S: Final = 0.25
"""A read that finds little to return goes on for this long, and then reports how far it got."""
_INLINE_BYTES_MAX: Final = 32 << 10
"""The size of a document times the comparisons of a filter, up to which the event loop tests it."""


class Change(msgspec.Struct, frozen=True, gc=False):
    """A change to one entity, and the position just after it."""

    type: ChangeType
    key: str
    urn: str
    version: int
    document: bytes | None
    position: str
    """If the reader asked for suffixes, it may be one, to the position of the previous change."""
    before: bytes | None = None
    """Without change images, it is set only while the history has it."""
    transaction: str | None = None
    """This and the following are set only with change images."""
    transaction_size: int | None = None
    ends_transaction: bool | None = None


ChangeTest = Callable[[Collection, str, bytes], bool]
"""Tests a key of a collection, and its document."""


class ChangeFilter(NamedTuple):
    """Which changes a consumer wants."""

    types: frozenset[str] = frozenset(TYPES)
    key_prefix: str = ""
    condition: ChangeTest | None = None
    is_slow: bool = False
    """Whether the test may take too long for the event loop."""
    comparisons: int = 1
    """Each may look at every element of an array."""
    paths: Sequence[Steps] = ()
    """The attributes that the condition names."""
    bounds: Sequence[tuple[Steps, object]] = ()
    """Those that it orders against a value."""
    view: FeedRestrictions = EVERYTHING
    """The reader sets it. The condition sees only what it shows."""
    with_history: bool = True
    """Whether the consumer may get replaced revisions; see `signatures`."""


class FilterRun:
    """Applies a filter to the documents of one batch."""

    def __init__(self, wanted: ChangeFilter) -> None:
        self._wanted = wanted
        self._pacer = Pacer()
        self._spent_s = 0.0
        self.is_spent = False
        """Whether it has worked for so long that the batch must end."""

    async def matches(self, collection: Collection, key: str, document: bytes) -> bool:
        """Whether a document meets the condition."""
        wanted = self._wanted
        if (condition := wanted.condition) is None:
            return True
        if self._pacer.is_due(document):
            await asyncio.sleep(0)
        if wanted.is_slow or len(document) * wanted.comparisons > _INLINE_BYTES_MAX:
            return await asyncio.to_thread(self._timed, condition, collection, key, document)
        return condition(collection, key, document)

    def _timed(self, condition: ChangeTest, collection: Collection, key: str, document: bytes) -> bool:
        began_s = time.thread_time()
        is_met = condition(collection, key, document)
        self._spent_s += time.thread_time() - began_s
        self.is_spent = self._spent_s >= WORK_S
        return is_met


class Batch(NamedTuple):
    """Changes, and the position after them."""

    changes: list[Change]
    position: str
    caught_up: bool
    """Whether every write that was acknowledged before the read is behind `position`."""
    waited_s: float = 0.0


class BatchBuilder:
    """The changes so far, and the parts of the position after them."""

    def __init__(
        self, collection: Collection, position: Position, wanted: ChangeFilter, limit: int, *, suffixes: bool = False
    ) -> None:
        self.collection = collection
        self.view, self.with_history = wanted.view, wanted.with_history
        self.cursors = {cursor.group: cursor for cursor in position.cursors}
        self.deletions = position.deletions
        self.after = position.after
        self.changes: list[Change] = []
        self.room = limit
        log = collection.record.change_log
        self.version_max = math.inf if log is None else log.events_until
        """Later writes are delivered from the collection's change log."""
        self._urn_prefix = collection.prefix.text
        self._wanted = wanted
        self._size = 0
        self._filter = FilterRun(wanted)
        self._has_suffixes = suffixes and len(self.cursors) > positions.SHORT_SHARDS_MAX
        self._advanced: dict[int, FeedCursor] = {}
        """The cursors that have changed since the last change."""
        self._checksum = b""
        self._suffix_room = 0

    @property
    def is_full(self) -> bool:
        """Whether the batch has reached its number of changes, its size or its time."""
        return not self.room or self._size >= BATCH_BYTES_MAX or self._filter.is_spent

    def position(self) -> str:
        """Return the current position."""
        return positions.encode(Position.of(self.collection, self.cursors.values(), self.deletions, self.after))

    def begin_round(self) -> None:
        """Give the next change a whole position. Until then `cursors` may be changed directly."""
        self._suffix_room = 0

    def advance(self, cursor: FeedCursor) -> None:
        """Move the cursor of one shard."""
        self.cursors[cursor.group] = self._advanced[cursor.group] = cursor

    def _position_of_change(self) -> str:
        advanced, self._advanced = self._advanced, {}
        if self._suffix_room:
            suffix = self._encode(advanced, self._checksum)
            if len(suffix) <= self._suffix_room:
                self._suffix_room -= len(suffix)
                return suffix
        whole = self._encode(self.cursors, b"")
        self._suffix_room = len(whole) // 4 if self._has_suffixes else 0
        return whole

    def _encode(self, cursors: dict[int, FeedCursor], previous: bytes) -> str:
        position = Position.of(self.collection, cursors.values(), self.deletions, self.after)
        text, self._checksum = positions.encode_part(position, previous)
        return text

    async def add(self, item: FeedItem) -> None:
        """Add the change of an event, if it is wanted. The position must already be past it."""
        wanted, uuid = self._wanted, uuid_from_bytes(item.uuid)
        key = item.name or uuid
        if item.version > self.version_max or not key.startswith(wanted.key_prefix):
            return
        if (images := self.view.event_images(self.collection.id, item)) is None:
            return
        before, document = images
        kind: ChangeType = "delete"
        version = item.version
        if item.stored is not None:
            kind, version = "put", values.version_of(item.stored)
            if document is None or not await self._filter.matches(self.collection, key, document):
                if item.is_new or (before is None and item.before is not None):
                    return
                kind, document = "leave", None
        # A previous document that the history lacks may have matched.
        if kind != "put" and before is not None and not await self._filter.matches(self.collection, key, before):
            return
        if kind in wanted.types:
            urn = self._urn_prefix + uuid
            self._append(Change(kind, key, urn, version, document, self._position_of_change(), before))

    def add_superseded(self, item: FeedItem) -> None:
        """Like `add`, for a put whose document is lost. No later event tells a caller that it has hidden a row."""
        if item.remains is None or item.version > self.version_max or "leave" not in self._wanted.types:
            return
        uuid = uuid_from_bytes(item.uuid)
        key = values.name_of(item.remains.stored) or uuid
        if key.startswith(self._wanted.key_prefix) and self.view.has_left(self.collection.id, item):
            self._append(Change("leave", key, self._urn_prefix + uuid, item.version, None, self._position_of_change()))

    async def add_listed(self, items: Iterable[FeedItem]) -> bool:
        """Add the wanted ones of some existing entities, and move past them. False if the batch is full before."""
        wanted, prefix = self._wanted, self._urn_prefix
        encode = positions.listing_encoder(Position.of(self.collection, self.cursors.values(), self.deletions, None))
        for item in items:
            if self.is_full:
                return False
            self.after, uuid = item.uuid, uuid_from_bytes(item.uuid)
            key = item.name or uuid
            if item.version > self.version_max or not key.startswith(wanted.key_prefix) or "put" not in wanted.types:
                continue
            assert item.stored is not None
            document = self.view.document(self.collection.id, item.uuid, item.name, values.document_of(item.stored))
            if document is None:
                continue
            if wanted.condition is None or await self._filter.matches(self.collection, key, document):
                position = self._position_of_change() if self._has_suffixes else encode(item.uuid)
                self._append(Change("put", key, prefix + uuid, item.version, document, position))
        return True

    def _append(self, change: Change) -> None:
        self.changes.append(change)
        self.room -= 1
        self._size += len(change.document or b"") + len(change.before or b"") + len(change.position)
