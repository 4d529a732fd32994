"""A read-through cache of stored entities, in front of the engine that the state machine writes to.

A RocksDB lookup takes 2 to 3 us, a dictionary lookup 0.1 us. The keys under an index entry are cached too, because
finding them takes a seek in every shard. So is whether an index has strings, which every range of numbers asks.

Reads run on the event loop, writes on the driver's thread. A value is cached only if no write overlapped its read;
otherwise a reader could put back a value that the writer had just invalidated. Invalidation precedes the write, so the
cache is never older than the engine. The state machine never reads from the cache.

Keys that do not exist are cached too. The same invalidation covers them, so they need no time to live.
"""

from __future__ import annotations

import threading
from collections.abc import Iterator, Sequence
from operator import itemgetter

from themis_server.cache.bloom import IndexFilters
from themis_server.cache.segments import ABSENT, Segments
from themis_server.indexes.secondary.entries import Span
from themis_server.indexes.secondary.key_encoding import STRING_TAG
from themis_server.indexes.secondary.lookup import is_complete, lookup_keys
from themis_server.storage import keys as layout
from themis_server.storage.engine import Cursor, Engine, Overlay
from themis_server.storage.errors import TooManyTombstones

_ENTITY = b"E"
_ENTRY = b"A"
_RANGES = ((_ENTRY, b"B"), (_ENTITY, b"F"))
"""Deleting a range that overlaps these clears the cache."""
_KEY_BYTES = layout.ENTITY_KEY_BYTES
_CACHED_PREFIXES = (_ENTITY, b"O")
"""Entities, and index layouts, which every index lookup reads. Layouts are never range-deleted on their own."""
_VALUE_BYTES_MAX = 16 << 10
_COLLECTIONS_MAX = 1 << 17
_head = itemgetter(slice(len(layout.shardless_entry(0, 0, STRING_TAG))))


class EntityCache:
    """Serves point reads from memory where possible."""

    def __init__(self, engine: Engine, bytes_max: int, filter_bytes_max: int = 0) -> None:
        self._engine = engine
        self.segments = Segments(bytes_max)
        self.filters = IndexFilters(engine, filter_bytes_max)
        self._protected = self.segments.protected
        self._probation = self.segments.probation
        self._shards: dict[int, Sequence[int]] = {}
        """By collection, the shards that its cached index entries and filters cover."""
        self._lacks_strings: dict[bytes, bool] = {}
        """By the `_head` that the strings in the first field of an index have."""
        self._lock = threading.Lock()
        self._writes = 0
        self._writing = 0
        self.writes_begun = 0
        self.hits = 0
        self.negative_hits = 0
        self.misses = 0
        self.warmed = 0

    @property
    def size_bytes(self) -> int:
        """The memory of all entries, estimated."""
        return self.segments.size_bytes

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key`, or None."""
        value = self._protected.get(key)
        if value is not None:
            self.hits += 1
            return value
        if key[:1] not in _CACHED_PREFIXES:
            return self._engine.get(key)
        value = self._probation.get(key)
        if value is not None:
            self.hits += 1
            if not value:
                self.negative_hits += 1
                return None
            self._promote([key])
            return value
        self.misses += 1
        writes_before = self._writes
        value = self._engine.get(key)
        self._insert([(key, value or ABSENT)], writes_before)
        return value

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order; None where there is none."""
        values = list(map(self._protected.get, keys))
        if all(values):
            self.hits += len(values)
            return values
        missing, read_again = [], []
        for position, key in enumerate(keys):
            if values[position] is None:
                if (value := self._probation.get(key)) is None:
                    missing.append(position)
                elif value:
                    values[position] = value
                    read_again.append(key)
                else:
                    self.negative_hits += 1
        self.hits += len(values) - len(missing)
        if read_again:
            self._promote(read_again)
        if missing:
            self.misses += len(missing)
            writes_before = self._writes
            wanted = [keys[position] for position in missing]
            loaded = self._engine.multi_get(wanted)
            for position, value in zip(missing, loaded, strict=True):
                values[position] = value
            pairs = zip(wanted, loaded, strict=True)
            self._insert([(key, value or ABSENT) for key, value in pairs if key[:1] in _CACHED_PREFIXES], writes_before)
        return values

    def lookup_entry(
        self, shards: Sequence[int], collection: int, index: int, entry: bytes, count_max: int
    ) -> list[bytes] | None:
        """Like `indexes.secondary.lookup.lookup_keys`, for exactly one index entry, and cached."""
        if shards != self._shards.get(collection):
            self._cover(shards, collection)
        cache_key = layout.shardless_entry(collection, index, entry)
        cached = self._protected.get(cache_key)
        if cached is None and (cached := self._probation.get(cache_key)):
            self._promote([cache_key])
        if cached is not None:
            found = [cached[at : at + _KEY_BYTES] for at in range(0, len(cached), _KEY_BYTES)]
            return found if len(found) <= count_max else None
        if self.filters.excludes(cache_key) and is_complete(self, shards, collection, index):
            self.filters.negatives += 1
            return []
        writes_before = self._writes
        read = lookup_keys(self, shards, collection, index, [Span(entry, layout.after_prefix(entry))], count_max)
        if read is not None:
            self._insert([(cache_key, b"".join(read))], writes_before)
            if not read:
                self._build_filter(shards, collection, index)
        return read

    def lacks_strings(self, shards: Sequence[int], collection: int, index: int) -> bool:
        """Whether no entry of an index begins with a string."""
        if shards != self._shards.get(collection):
            self._cover(shards, collection)
        head = layout.shardless_entry(collection, index, STRING_TAG)
        if (lacks := self._lacks_strings.get(head)) is None:
            writes_before = self._writes
            starts = [layout.index_prefix(shard, collection, index) + STRING_TAG for shard in shards]
            lacks = not self._engine.keys_within([(start, layout.after_prefix(start)) for start in starts], 1)
            if not is_complete(self, shards, collection, index):
                return False
            with self._lock:
                if not self._writing and self._writes == writes_before:
                    self._lacks_strings[head] = lacks
        return lacks

    def _cover(self, shards: Sequence[int], collection: int) -> None:
        with self._lock:
            if collection in self._shards or len(self._shards) >= _COLLECTIONS_MAX:
                self._clear()
                self._shards.clear()
            self._shards[collection] = shards

    def _build_filter(self, shards: Sequence[int], collection: int, index: int) -> None:
        with self._lock:
            building = None if self._writing else self.filters.record_empty_lookup(shards, collection, index)
        if building is not None:
            try:
                found = building.read_slice(self._engine)
            except TooManyTombstones:  # the build goes on after their compaction
                return
            with self._lock:
                building.add_slice(found)

    def pin(self, collections: frozenset[int]) -> None:
        """See `Segments.pin`."""
        with self._lock:
            self.segments.pin(collections)

    def hot_keys(self) -> list[bytes]:
        """Return the keys of the entities in the protected segment, the most recently promoted last."""
        with self._lock:
            hot = list(self._protected)
        return [key for key in hot if key[:1] == _ENTITY]

    def warm(self, keys: list[bytes]) -> bool:
        """Read entities straight into the protected segment; False if a concurrent write prevented it."""
        writes_before = self._writes
        loaded = [(key, value) for key, value in zip(keys, self._engine.multi_get(keys), strict=True) if value]
        if not self._insert(loaded, writes_before):
            return False
        self._promote([key for key, _ in loaded])
        self.warmed += len(loaded)
        return True

    def _insert(self, loaded: list[tuple[bytes, bytes]], writes_before: int) -> bool:
        with self._lock:
            if self._writing or self._writes != writes_before:
                return False
            for key, value in loaded:
                if len(value) <= _VALUE_BYTES_MAX:
                    self.segments.insert(key, value)
            self.segments.trim()
        return True

    def _promote(self, keys: list[bytes]) -> None:
        with self._lock:
            for key in keys:
                self.segments.promote(key)
            self.segments.trim()

    def _clear(self) -> None:
        self.segments.clear()
        self._protected, self._probation = self.segments.protected, self.segments.probation
        self.filters.clear()
        self._lacks_strings.clear()

    def begin_write(self, overlay: Overlay) -> None:
        """Invalidate the keys of a write that is about to start, and cache nothing until `end_write`."""
        with self._lock:
            self._writing += 1
            self.writes_begun += 1
            if any(start < high and end > low for start, end in overlay.ranges for low, high in _RANGES):
                self._clear()
                return
            entries = layout.shardless_entries(overlay.pending) if self._shards else []
            self.filters.add(entries)
            if self._lacks_strings:
                for head in self._lacks_strings.keys() & map(_head, entries):
                    del self._lacks_strings[head]
            for segment in (self._protected, self._probation):
                if segment:
                    for key in [*(segment.keys() & overlay.pending.keys()), *filter(segment.__contains__, entries)]:
                        self.segments.remove(key)

    def end_write(self) -> None:
        """Record that a write has finished or failed."""
        with self._lock:
            self._writing -= 1
            self._writes += 1

    def write_stamp(self) -> int | None:
        """Return the value that `writes_begun` keeps for as long as the state is unchanged; None during a write."""
        begun = self.writes_begun
        return None if self._writing else begun

    def cursor(self) -> Cursor:
        """Return a point-in-time view of the engine."""
        return self._engine.cursor()

    def has_tombstone_run(self, start: bytes, end: bytes) -> bool:
        """Whether a scan of a range may cross too many tombstones for the event loop."""
        return self._engine.has_tombstone_run(start, end)

    def keys_within(self, ranges: Sequence[tuple[bytes, bytes]], limit: int) -> list[bytes]:
        """Return at most `limit` keys of some ranges, range by range."""
        return self._engine.keys_within(ranges, limit)

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[tuple[bytes, bytes]]:
        """Yield the pairs of a range, from the engine."""
        return self._engine.scan(start, end, limit)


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
        self.has_tombstone_run = engine.has_tombstone_run
        self.scan = engine.scan
        self.snapshot = engine.snapshot
        self.cursor = engine.cursor
        self.runs = engine.runs
        self.bulk_load = engine.bulk_load
        self.bulk_loads = engine.bulk_loads
        self.discard_load = engine.discard_load
        self.sync = engine.sync
        self.sync_in_slices = engine.sync_in_slices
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

    def ingest(self, name: str, *, verify: bool = False, is_foreign: bool = False) -> Iterator[None]:
        """Ingest a bulk load, likewise."""
        return self._replace(_RANGES, self._engine.ingest(name, verify=verify, is_foreign=is_foreign))

    def _replace(self, ranges: Sequence[tuple[bytes, bytes]], slices: Iterator[None]) -> Iterator[None]:
        replaced = Overlay(self._engine)
        replaced.ranges.extend(ranges)
        self._cache.begin_write(replaced)
        try:
            yield from slices
        finally:
            # Also if the iterator is abandoned.
            self._cache.end_write()
