"""Validates the reads of a transaction in one shard, and finds the conflicts between range locks and writes.

A write conflicts with a range lock if the document has an entry in the range before or after it.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from typing import Final

from themis_server.indexes.secondary.range_reads import (
    DIGEST_MASK,
    IndexSpan,
    Measure,
    RangeRead,
    indexes_of,
    intersects,
    version_digest,
)
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.statemachine.commands.command import Write, WriteOp
from themis_server.statemachine.commands.read_checks import ANY_VERSION, RangeLocks, ReadChecks
from themis_server.statemachine.contents import collection_stats, patch
from themis_server.statemachine.state.intents import Intent, decode_intent
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay
from themis_server.storage.ownership import ShardOwnership
from themis_server.storage.placement import row_placement

_UUID: Final = slice(-16, None)

_Scan = Callable[[bytes, bytes], Iterator[tuple[bytes, bytes]]]


class StaleReadError(Exception):
    """A collection has changed where a transaction has read it."""

    def __init__(self, collection: int) -> None:
        super().__init__()
        self.collection = collection


class ReadValidator:
    """Evaluates `ReadChecks` and `RangeLocks` against the state of a shard."""

    def __init__(
        self,
        shard: int,
        extractor: Callable[[int, int], EntryExtractor | None],
        owned: Callable[[], ShardOwnership],
        dropped: Container[int],
    ) -> None:
        """`extractor` is as `IndexMaintainer.extractor`."""
        self._shard = shard
        self._entities = keys.entity_prefix(shard, 0)[:-4]
        """What precedes an entity key in storage."""
        self._extractor = extractor
        self._owned = owned
        self._dropped = dropped

    def digests(self, reads: ReadChecks, overlay: Overlay) -> tuple[int, ...]:
        """Validate the reads by key, and return the shard's digest of each range; raises `StaleReadError`."""
        for key, expected in reads.versions.items():
            collection, stored = int.from_bytes(key[:4]), overlay.get(self._entities + key)
            accepted = (0,) if stored is None else (values.version_of(stored), ANY_VERSION)
            if expected not in accepted or collection in self._dropped:
                raise StaleReadError(collection)
        if not reads.ranges:
            return ()
        scan = overlay.scanner()
        return tuple([self._digest(collection, read, scan, overlay) for collection, read in reads.ranges])

    def validate(self, reads: ReadChecks, overlay: Overlay) -> None:
        """Raise `StaleReadError` unless the shard has the given versions and digests."""
        for (collection, read), digest in zip(reads.ranges, self.digests(reads, overlay), strict=True):
            if digest != read.digest:
                raise StaleReadError(collection)

    def _digest(self, collection: int, read: RangeRead, scan: _Scan, overlay: Overlay) -> int:
        if collection in self._dropped:
            raise StaleReadError(collection)
        if read.measure is not Measure.DOCUMENTS:
            stats = collection_stats.decode(overlay.get(keys.count(self._shard, collection)))
            return stats.entities if read.measure is Measure.COUNT else version_digest(stats.version)
        owned, found = self._owned(), dict[bytes, int]()
        for key, value in self._rows(collection, read.spans, scan):
            if (uuid := key[_UUID]) in found or (owned.has_foreign_rows and row_placement(key) not in owned.ranges):
                continue
            if (stored := self._stored(collection, uuid, overlay) if read.spans else value) is not None:
                found[uuid] = version_digest(values.version_of(stored), uuid)
            if len(found) > read.documents:
                raise StaleReadError(collection)
        return sum(found.values()) & DIGEST_MASK

    def _rows(self, collection: int, spans: Sequence[IndexSpan], scan: _Scan) -> Iterator[tuple[bytes, bytes]]:
        """Yield the index entries in some spans, or else the entities."""
        if not spans:
            yield from scan(*keys.entity_range(self._shard, collection))
        for index, start, end in spans:
            if self._extractor(collection, index) is None:
                raise StaleReadError(collection)
            prefix = keys.index_prefix(self._shard, collection, index)
            yield from scan(prefix + start, prefix + end) if start < end else ()

    def readers_of(self, writes: Iterable[Write], intents: Sequence[Intent], overlay: Overlay) -> set[bytes]:
        """Return the transactions whose range locks forbid some writes."""
        holders, seen = set[bytes](), set[bytes]()
        for write in writes:
            readers = [one for one in intents if write.collection in one.ranges and one.transaction not in holders]
            if not readers or write.op == WriteOp.CHECK:
                continue
            # The result of a repeated write depends on whether the earlier ones succeed.
            is_repeated = write.entity_key in seen
            seen.add(write.entity_key)
            before = self._stored(write.collection, write.uuid, overlay)
            images = before, _after(write, before)
            holders.update(
                [one.transaction for one in readers if is_repeated or self._is_within(one.ranges, write, images)]
            )
        return holders

    def writers_in(self, locks: RangeLocks, intents: Iterable[Intent], overlay: Overlay) -> set[bytes]:
        """Return the transactions that have prepared a write within some ranges; a large one may have."""
        return {
            intent.transaction
            for intent in intents
            if not intent.collections.isdisjoint(locks)
            and (intent.is_large or self._writes_within(locks, intent, overlay))
        }

    def _writes_within(self, locks: RangeLocks, intent: Intent, overlay: Overlay) -> bool:
        stored = overlay.get(keys.intent(self._shard, intent.version))  # a live state may have resolved it
        return stored is not None and any(
            self._is_within(locks, write, (self._stored(write.collection, write.uuid, overlay), after))
            for write, after in decode_intent(stored).changes
            if write.collection in locks
        )

    def _is_within(self, locks: RangeLocks, write: Write, images: Sequence[bytes | None]) -> bool:
        spans, uuid = locks[write.collection], write.uuid
        if not spans:
            return True
        for index in indexes_of(spans):
            if (extractor := self._extractor(write.collection, index)) is None:
                return True  # the index was dropped after the lock was taken
            entries = [entry for stored in filter(None, images) for entry in extractor.stored_entries(uuid, stored)]
            if any(intersects(spans, index, entry + uuid, entry + uuid + b"\0") for entry in entries):
                return True
        return False

    def _stored(self, collection: int, uuid: bytes, overlay: Overlay) -> bytes | None:
        return overlay.get(keys.entity_prefix(self._shard, collection) + uuid)


def _after(write: Write, before: bytes | None) -> bytes | None:
    """Return the stored form that a write leaves if it succeeds, apart from its version."""
    name = write.name or ("" if before is None else values.name_of(before))
    if write.op == WriteOp.PATCH and before is not None:
        return values.pack(0, patch.merge(values.document_of(before), write.document), name)
    return values.pack(0, write.document, name) if write.op == WriteOp.PUT else None
