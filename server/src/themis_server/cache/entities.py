"""A read-through cache of stored entities, in front of the engine that the state machine writes to.

A RocksDB lookup takes 2 to 3 us, a dictionary lookup 0.1 us. The keys under an index entry are cached too, because
finding them takes a seek in every shard.

Reads run on the event loop, writes on the driver's thread. A value is cached only if no write overlapped its read;
otherwise a reader could put back a value that the writer had just invalidated. Invalidation precedes the write, so the
cache is never older than the engine. The state machine never reads from the cache.

Eviction is first in, first out, not by `LruCache`: a hit must be one lock-free dictionary read, and recording recency
would change the dictionary while the driver's thread invalidates entries.
"""

from __future__ import annotations

import threading
from collections.abc import Iterator, Sequence
from itertools import islice

from themis_server.indexes.secondary.entries import Span
from themis_server.indexes.secondary.lookup import lookup_keys
from themis_server.storage import keys as layout
from themis_server.storage.engine import Engine, Overlay

_ENTITY = b"E"
_ENTRY = b"A"
_RANGES = ((_ENTRY, b"B"), (_ENTITY, b"F"))
"""Deleting a range that overlaps these clears the cache."""
_KEY_BYTES = layout.ENTITY_PREFIX_BYTES + 16
_CACHED_PREFIXES = (_ENTITY, b"O")
"""Entities, and index layouts, which every index lookup reads. Layouts are never range-deleted on their own."""
_VALUE_BYTES_MAX = 16 << 10
_OVERHEAD_BYTES = 200 - _KEY_BYTES
"""The memory of an entry beyond its key and value: two object headers and a dictionary slot."""
_EVICTED_SHARE = 256
"""Evict one in this many entries at once: to find its oldest key, a dictionary skips over all deleted slots."""


class EntityCache:
    """Serves point reads from memory where possible."""

    def __init__(self, engine: Engine, bytes_max: int) -> None:
        self._engine = engine
        self._bytes_max = bytes_max
        self._values: dict[bytes, bytes] = {}
        self._shards: Sequence[int] = ()
        """The shards that the cached index entries cover."""
        self._lock = threading.Lock()
        self._writes = 0
        self._writing = 0
        self.size_bytes = 0
        self.hits = 0
        self.misses = 0

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key`, or None."""
        value = self._values.get(key)
        if value is not None:
            self.hits += 1
            return value
        writes_before = self._writes
        value = self._engine.get(key)
        if value is not None and key[:1] in _CACHED_PREFIXES:
            self.misses += 1
            self._insert([(key, value)], writes_before)
        return value

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order; None where there is none."""
        values = list(map(self._values.get, keys))
        if all(values):
            self.hits += len(values)
            return values
        missing = [position for position, value in enumerate(values) if value is None]
        self.hits += len(values) - len(missing)
        self.misses += len(missing)
        writes_before = self._writes
        wanted = [keys[position] for position in missing]
        loaded = self._engine.multi_get(wanted)
        for position, value in zip(missing, loaded, strict=True):
            values[position] = value
        self._insert(
            [(key, value) for key, value in zip(wanted, loaded, strict=True) if value and key[:1] in _CACHED_PREFIXES],
            writes_before,
        )
        return values

    def lookup_entry(
        self, shards: Sequence[int], collection: int, index: int, entry: bytes, count_max: int
    ) -> list[bytes] | None:
        """Like `indexes.secondary.lookup.lookup_keys`, for exactly one index entry, and cached."""
        if shards != self._shards:
            with self._lock:
                if self._shards:
                    self._clear()
                self._shards = shards
        cache_key = layout.shardless_entry(collection, index, entry)
        cached = self._values.get(cache_key)
        if cached is not None:
            found = [cached[at : at + _KEY_BYTES] for at in range(0, len(cached), _KEY_BYTES)]
            return found if len(found) <= count_max else None
        writes_before = self._writes
        read = lookup_keys(self, shards, collection, index, [Span(entry, layout.after_prefix(entry))], count_max)
        if read is not None:
            self._insert([(cache_key, b"".join(read))], writes_before)
        return read

    def _insert(self, loaded: list[tuple[bytes, bytes]], writes_before: int) -> None:
        with self._lock:
            if self._writing or self._writes != writes_before:
                return
            values = self._values
            for key, value in loaded:
                if len(value) <= _VALUE_BYTES_MAX and key not in values:
                    values[key] = value
                    self.size_bytes += _bytes_of(key, value)
            while self.size_bytes > self._bytes_max:
                for key in list(islice(values, 1 + len(values) // _EVICTED_SHARE)):
                    self._remove(key)

    def _remove(self, key: bytes) -> None:
        value = self._values.pop(key, None)
        if value is not None:
            self.size_bytes -= _bytes_of(key, value)

    def _clear(self) -> None:
        self._values.clear()
        self.size_bytes = 0

    def begin_write(self, overlay: Overlay) -> None:
        """Invalidate the keys of a write that is about to start, and cache nothing until `end_write`."""
        with self._lock:
            self._writing += 1
            if any(start < high and end > low for start, end in overlay.ranges for low, high in _RANGES):
                self._clear()
            elif self._values:
                written = self._values.keys() & overlay.pending.keys()
                if self._shards:
                    written.update(filter(self._values.__contains__, layout.shardless_entries(overlay.pending)))
                for key in written:
                    self._remove(key)

    def end_write(self) -> None:
        """Record that a write has finished or failed."""
        with self._lock:
            self._writing -= 1
            self._writes += 1

    def keys_within(self, ranges: Sequence[tuple[bytes, bytes]], limit: int) -> list[bytes]:
        """Return at most `limit` keys of some ranges, range by range."""
        return self._engine.keys_within(ranges, limit)

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[tuple[bytes, bytes]]:
        """Yield the pairs of a range, from the engine."""
        return self._engine.scan(start, end, limit)


def _bytes_of(key: bytes, value: bytes) -> int:
    return len(key) + len(value) + _OVERHEAD_BYTES


class CoherentEngine:
    """The engine as the driver uses it: writes invalidate the cache, and reads bypass it.

    The state machine must see what is stored; a cache would be one more way for replicas to diverge.
    """

    def __init__(self, engine: Engine, cache: EntityCache) -> None:
        self._engine = engine
        self._cache = cache
        self.get = engine.get
        self.multi_get = engine.multi_get
        self.keys_within = engine.keys_within
        self.scan = engine.scan
        self.snapshot = engine.snapshot
        self.bulk_load = engine.bulk_load
        self.bulk_loads = engine.bulk_loads
        self.discard_load = engine.discard_load
        self.sync = engine.sync
        self.sync_in_slices = engine.sync_in_slices
        self.compact = engine.compact
        self.reopen = engine.reopen
        self.close = engine.close

    def write(self, overlay: Overlay) -> None:
        """Invalidate the overlay's keys and apply it."""
        self._cache.begin_write(overlay)
        try:
            self._engine.write(overlay)
        finally:
            self._cache.end_write()

    def replace(self, ranges: Sequence[tuple[bytes, bytes]], name: str, *, verify: bool = False) -> Iterator[None]:
        """Replace `ranges` with a bulk load, as one long write during which nothing is cached."""
        slices = self._engine.replace(ranges, name, verify=verify)
        return self._replace(ranges, slices)

    def _replace(self, ranges: Sequence[tuple[bytes, bytes]], slices: Iterator[None]) -> Iterator[None]:
        replaced = Overlay(self._engine)
        replaced.ranges.extend(ranges)
        self._cache.begin_write(replaced)
        try:
            yield from slices
        finally:
            # Also if the iterator is abandoned.
            self._cache.end_write()
