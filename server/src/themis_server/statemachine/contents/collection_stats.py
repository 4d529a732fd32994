"""Per-shard collection statistics: the entity count, the total size and the version of the last write.

    entities:8                                    rules version 0, and until the first write after it
    entities:8  version:8  size:8  is_complete:1  later rules versions

A result computed from a collection stays valid while the version is unchanged. Sizes are those of the stored forms. For
a collection created under rules version 0, only the change in size since the upgrade is known, until the collection is
empty or has been measured (`shard.background.size_measurer`).
"""

from __future__ import annotations

import struct
from collections.abc import Sequence
from typing import NamedTuple

from themis_server.statemachine.contents.changes import EntityChange
from themis_server.storage import keys
from themis_server.storage.engine import Overlay

_RECORD = struct.Struct(">QQqB")
_COUNT_BYTES = 8


class CollectionStats(NamedTuple):
    """The statistics of one collection in one shard."""

    entities: int = 0
    version: int = 0
    """The version of the last write; 0 if there was none since rules version 1."""
    size_bytes: int = 0
    is_complete: bool = True
    """Whether `size_bytes` covers all entities, rather than only the change since rules version 1."""


def decode(stored: bytes | None) -> CollectionStats:
    """Decode stored statistics; None stands for a collection that never had an entity."""
    if stored is None:
        return CollectionStats()
    if len(stored) == _COUNT_BYTES:
        entities = int.from_bytes(stored)
        return CollectionStats(entities, is_complete=not entities)
    entities, version, size_bytes, is_complete = _RECORD.unpack(stored)
    return CollectionStats(entities, version, size_bytes, bool(is_complete))


class _MutableStats:
    """Mutable in-memory statistics, updated by each write."""

    __slots__ = ("entities", "is_complete", "key", "size_bytes", "version")

    def __init__(self, key: bytes, stored: bytes | None) -> None:
        self.key = key
        self.entities, self.version, self.size_bytes, self.is_complete = decode(stored)

    def store(self, overlay: Overlay) -> None:
        if not self.entities:
            self.size_bytes, self.is_complete = 0, True
        overlay.pending[self.key] = _RECORD.pack(self.entities, self.version, self.size_bytes, self.is_complete)


class StatsMaintainer:
    """Maintains the collection statistics of a shard, and caches those that writes have used."""

    def __init__(self, shard: int) -> None:
        self._shard = shard
        self._cache: dict[int, _MutableStats] = {}
        self.last_writes: dict[int, int] = {}
        """The version of each collection that has changed since the state was loaded."""

    def on_changes(self, changes: Sequence[EntityChange], overlay: Overlay) -> None:
        """Account for inserts, updates and deletes."""
        changed = {}
        for change in changes:
            collection = change.write.collection
            stats = changed[collection] = self._cache.get(collection) or self._load(collection, overlay)
            stats.version = change.version
            if change.before is None:
                stats.entities += 1
            if change.after is None:
                stats.entities -= 1
            stats.size_bytes += len(change.after or b"") - len(change.before or b"")
        for collection, stats in changed.items():
            self.last_writes[collection] = stats.version
            stats.store(overlay)

    def add(self, collection: int, entities: int, size_bytes: int, version: int, overlay: Overlay) -> None:
        """Account for the rows of a range that the shard adopts, or (negative) releases."""
        stats = self._cache.get(collection) or self._load(collection, overlay)
        stats.entities += entities
        stats.size_bytes += size_bytes
        stats.version = self.last_writes[collection] = version
        stats.store(overlay)

    def _load(self, collection: int, overlay: Overlay) -> _MutableStats:
        key = keys.count(self._shard, collection)
        stats = self._cache[collection] = _MutableStats(key, overlay.get(key))
        return stats

    def add_initial_size(self, collection: int, size_bytes: int, overlay: Overlay) -> None:
        """Add the size that a collection had before sizes were tracked, unless it is already included."""
        key = keys.count(self._shard, collection)
        stats = decode(overlay.get(key))
        if not stats.is_complete:
            self._cache.pop(collection, None)
            overlay.put(key, _RECORD.pack(stats.entities, stats.version, stats.size_bytes + size_bytes, True))

    def drop(self, collection: int, version: int, overlay: Overlay) -> None:
        """Record that the collection is empty as of this version."""
        self.last_writes.pop(collection, None)
        self._cache.pop(collection, None)
        overlay.put(keys.count(self._shard, collection), _RECORD.pack(0, version, 0, True))
