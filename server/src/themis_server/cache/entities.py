"""Stored entities in a dictionary, in front of the engine that the state machine writes to.

A look-up in RocksDB takes 2 to 3 us, one in a dictionary 0.1 us. Which entities have an entry in an index is kept, too:
that takes a seek in every shard.

Readers belong to the event loop; writes come from the driver's thread. A value is only kept if no write was under way
or ended while it was read: otherwise a reader could put an old value back after the writer had removed it. It goes
before the write, so nothing here is older than what the engine shows. The state machine never reads from here.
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
"""When a range of these is deleted, everything is forgotten."""
_KEY_BYTES = layout.ENTITY_PREFIX_BYTES + 16
_CACHED_PREFIXES = (_ENTITY, b"O")
"""Entities, and how far indexes are built: look-ups by them ask that each time. No range of those goes alone."""
_VALUE_BYTES_MAX = 16 << 10
_OVERHEAD_BYTES = 200 - _KEY_BYTES
"""What is taken beside a key and its value: two objects, and their place in the dictionary."""
_EVICTED_SHARE = 256
"""One of so many values goes at once: to find its oldest, a dictionary passes over all that have gone before."""


class EntityCache:
    """Answers point reads of entities from memory where it can; the oldest go first."""

    def __init__(self, engine: Engine, bytes_max: int) -> None:
        self._engine = engine
        self._bytes_max = bytes_max
        self._values: dict[bytes, bytes] = {}
        self._shards: Sequence[int] = ()
        """Those in which the entries of indexes were looked up that are kept."""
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
        seen = self._writes
        value = self._engine.get(key)
        if value is not None and key[:1] in _CACHED_PREFIXES:
            self.misses += 1
            self._insert([(key, value)], seen)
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
        seen = self._writes
        wanted = [keys[position] for position in missing]
        loaded = self._engine.multi_get(wanted)
        for position, value in zip(missing, loaded, strict=True):
            values[position] = value
        self._insert(
            [(key, value) for key, value in zip(wanted, loaded, strict=True) if value and key[:1] in _CACHED_PREFIXES],
            seen,
        )
        return values

    def with_entry(
        self, shards: Sequence[int], collection: int, index: int, entry: bytes, count_max: int
    ) -> list[bytes] | None:
        """Return the keys of the entities with a whole entry in an index, as `indexes.secondary.lookup.lookup_keys`
        does."""
        if shards != self._shards:
            with self._lock:
                if self._shards:
                    self._clear()
                self._shards = shards
        place = layout.shardless_entry(collection, index, entry)
        kept = self._values.get(place)
        if kept is not None:
            found = [kept[at : at + _KEY_BYTES] for at in range(0, len(kept), _KEY_BYTES)]
            return found if len(found) <= count_max else None
        seen = self._writes
        read = lookup_keys(self, shards, collection, index, [Span(entry, layout.after_prefix(entry))], count_max)
        if read is not None:
            self._insert([(place, b"".join(read))], seen)
        return read

    def _insert(self, loaded: list[tuple[bytes, bytes]], seen: int) -> None:
        with self._lock:
            if self._writing or self._writes != seen:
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
        """A write is about to change the engine: forget the entities it names, and keep nothing until it has ended."""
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
        """The write ended, well or not."""
        with self._lock:
            self._writing -= 1
            self._writes += 1

    def keys_within(self, ranges: Sequence[tuple[bytes, bytes]], limit: int) -> list[bytes]:
        """Return the keys of some ranges, range after range, `limit` at most."""
        return self._engine.keys_within(ranges, limit)

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[tuple[bytes, bytes]]:
        """Yield the pairs of a range, from the engine."""
        return self._engine.scan(start, end, limit)


def _bytes_of(key: bytes, value: bytes) -> int:
    return len(key) + len(value) + _OVERHEAD_BYTES


class CoherentEngine:
    """The engine as the driver uses it: every write tells the cache, and no read comes from it.

    The state machine must see what is stored; a cache would only be one more thing that replicas could differ in.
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
        """Apply what `overlay` collected, and have the cache forget what it changes."""
        self._cache.begin_write(overlay)
        try:
            self._engine.write(overlay)
        finally:
            self._cache.end_write()

    def replace(self, ranges: Sequence[tuple[bytes, bytes]], name: str, *, verify: bool = False) -> Iterator[None]:
        """Replace `ranges` by a load, as one long write: what is read meanwhile is not kept."""
        slices = self._engine.replace(ranges, name, verify=verify)
        return self._replace(ranges, slices)

    def _replace(self, ranges: Sequence[tuple[bytes, bytes]], slices: Iterator[None]) -> Iterator[None]:
        replaced = Overlay(self._engine)
        replaced.ranges.extend(ranges)
        self._cache.begin_write(replaced)
        try:
            yield from slices
        finally:
            # Also when nobody asks for the last slices.
            self._cache.end_write()
