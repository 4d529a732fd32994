"""Bloom filters over the entries of secondary indexes, which answer a lookup of an absent value without a seek.

RocksDB's own filters cannot: they need a whole key or a prefix of fixed length, and an index key is an entry of any
length followed by an unknown uuid. These are kept in memory, one per index for all local shards.

An index gets a filter once lookups keep finding nothing in it, and those lookups build it, a slice each. Writes add
their entries before they are applied. Deletes leave their bits; a filter that has filled up is built again.
"""

from __future__ import annotations

import random
from array import array
from collections.abc import Iterable, Sequence
from typing import Final

from themis_server.storage import keys as layout
from themis_server.storage.engine import BatchReader

_ENTRIES_PER_WORD: Final = 4
"""16 bits per entry: under 1 % false positives when the filter is full."""
_BITS_PER_ENTRY: Final = 5
_MASK_BITS: Final = 12
_CAPACITY_MIN: Final = 1024
_EMPTY_LOOKUPS_BEFORE_BUILD: Final = 64
_SLICE_ENTRIES: Final = 256
_COUNT_BYTES: Final = 8
_INDEX_BYTES: Final = len(layout.shardless_entry(0, 0, b""))

_random = random.Random(0)
_MASKS: Final = [sum(1 << bit for bit in _random.sample(range(64), _BITS_PER_ENTRY)) for _ in range(1 << _MASK_BITS)]
_MASK_INDEX: Final = len(_MASKS) - 1


class BloomFilter:
    """A blocked Bloom filter with all bits of an entry in one word. Valid in one process, as it uses `hash`.

    Source: Putze, Sanders and Singler, "Cache-, Hash- and Space-Efficient Bloom Filters" (2007).
    """

    def __init__(self, capacity: int) -> None:
        self._words = array("Q", [0]) * (capacity // _ENTRIES_PER_WORD)
        self.capacity = capacity
        self.count = 0
        """About how many distinct entries were added."""

    @staticmethod
    def bytes_for(capacity: int) -> int:
        """Return the memory of a filter for so many entries."""
        return capacity // _ENTRIES_PER_WORD * 8

    def add(self, entry: bytes) -> None:
        """Add an entry."""
        hashed = hash(entry)
        at, mask = (hashed >> _MASK_BITS) % len(self._words), _MASKS[hashed & _MASK_INDEX]
        if self._words[at] & mask != mask:
            self._words[at] |= mask
            self.count += 1

    def __contains__(self, entry: bytes) -> bool:
        hashed = hash(entry)
        mask = _MASKS[hashed & _MASK_INDEX]
        return self._words[(hashed >> _MASK_BITS) % len(self._words)] & mask == mask


class IndexFilter:
    """The filter of one index, and the key ranges that it does not cover yet."""

    def __init__(self, capacity: int, shards: Sequence[int], collection: int, index: int) -> None:
        self.entries = BloomFilter(capacity)
        prefixes = [layout.index_prefix(shard, collection, index) for shard in shards]
        self.unread = [(prefix, layout.after_prefix(prefix)) for prefix in prefixes]

    def read_slice(self, engine: BatchReader) -> list[bytes]:
        """Return the next keys to be added."""
        return engine.keys_within(self.unread, _SLICE_ENTRIES)

    def add_slice(self, found: list[bytes]) -> None:
        """Add the result of `read_slice`."""
        for entry in layout.shardless_entries(found):
            self.entries.add(entry)
        if len(found) < _SLICE_ENTRIES:
            self.unread = []
        else:
            after = found[-1] + b"\0"
            first = next(at for at, (start, end) in enumerate(self.unread) if start <= after < end)
            self.unread = [(after, self.unread[first][1]), *self.unread[first + 1 :]]


class IndexFilters:
    """The filters of a node, by `shardless_entry`. `excludes` may race a writer; the caller serializes the rest."""

    def __init__(self, engine: BatchReader, bytes_max: int) -> None:
        self._engine = engine
        self._bytes_max = bytes_max
        self._filters: dict[bytes, IndexFilter] = {}
        self._empty_lookups: dict[bytes, int] = {}
        self.size_bytes = 0
        self.negatives = 0
        self.false_positives = 0

    def excludes(self, entry: bytes) -> bool:
        """Whether no local shard has this entry."""
        found = self._filters.get(entry[:_INDEX_BYTES])
        return found is not None and not found.unread and entry not in found.entries

    def add(self, entries: Iterable[bytes]) -> None:
        """Add the entries of a write that is about to start."""
        if self._filters:
            for entry in entries:
                if (found := self._filters.get(entry[:_INDEX_BYTES])) is not None:
                    found.entries.add(entry)

    def record_empty_lookup(self, shards: Sequence[int], collection: int, index: int) -> IndexFilter | None:
        """Count a lookup that storage answered with nothing; return the filter if it should read a slice.

        No write may be in progress: a new filter would learn of its entries neither from `add` nor from storage.
        """
        name = layout.shardless_entry(collection, index, b"")
        found = self._filters.get(name)
        if found is not None and not found.unread:
            self.false_positives += 1
        if found is not None and found.entries.count <= found.entries.capacity:
            return found if found.unread else None
        self._empty_lookups[name] = self._empty_lookups.get(name, 0) + 1
        if self._empty_lookups[name] < _EMPTY_LOOKUPS_BEFORE_BUILD:
            return None
        del self._empty_lookups[name]
        entries = self._documents(shards, collection)
        if found is not None:
            del self._filters[name]
            self.size_bytes -= BloomFilter.bytes_for(found.entries.capacity)
            if found.unread:  # it filled up with live entries: documents have several each
                entries = max(entries, 2 * found.entries.capacity)
        capacity = max(2 * entries, _CAPACITY_MIN)
        if self.size_bytes + BloomFilter.bytes_for(capacity) > self._bytes_max:
            return None
        self.size_bytes += BloomFilter.bytes_for(capacity)
        self._filters[name] = IndexFilter(capacity, shards, collection, index)
        return self._filters[name]

    def clear(self) -> None:
        """Drop all filters."""
        self._filters.clear()
        self._empty_lookups.clear()
        self.size_bytes = 0

    def _documents(self, shards: Sequence[int], collection: int) -> int:
        counts = self._engine.multi_get([layout.count(shard, collection) for shard in shards])
        return sum(int.from_bytes((stored or b"")[:_COUNT_BYTES]) for stored in counts)
