"""The storage reads of an inline query: one point-in-time view, served from the entity cache, within a budget."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import chain
from math import inf
from typing import Final

import msgspec

from themis_server.cache.entities import EntityCache
from themis_server.coordinator.inline.time_slice import TimeSlice
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.storage.pages import PAGE_KEYS, Pair

DOCUMENTS_MAX: Final = 2000
ENTRIES_MAX: Final = 20_000
BYTES_MAX: Final = 1 << 20
DOCUMENT_BYTES_MAX: Final = 64 << 10
"""A document is decoded in one step, which cannot be interrupted."""


class ReadBudget(msgspec.Struct):
    """What one attempt may read. Its methods return their argument, or raise `NeedsWorker`."""

    _time_slice: TimeSlice | None = None
    reads_max: float = inf
    reads: int = 0
    """Values and entries together."""
    _entries: int = 0
    _bytes: int = 0

    def values(self, values: list[bytes | None]) -> list[bytes | None]:
        """Deduct stored values."""
        self._bytes = size = sum(map(len, filter(None, values)), self._bytes)
        self.reads = reads = self.reads + len(values)
        if reads > self.reads_max or reads - self._entries > DOCUMENTS_MAX or size > BYTES_MAX:
            raise NeedsWorker
        if size > DOCUMENT_BYTES_MAX and max(map(len, filter(None, values)), default=0) > DOCUMENT_BYTES_MAX:
            raise NeedsWorker
        if self._time_slice and self._time_slice.is_expired:
            raise NeedsWorker
        return values

    def pairs(self, pairs: list[Pair]) -> list[Pair]:
        """Deduct stored values that come with their keys."""
        self.values([value for _, value in pairs])
        return pairs

    def entries(self, keys: list[bytes]) -> list[bytes]:
        """Deduct index entries."""
        self._entries += len(keys)
        self.reads += len(keys)
        if self._entries > ENTRIES_MAX or self.reads > self.reads_max:
            raise NeedsWorker
        if self._time_slice and self._time_slice.is_expired:
            raise NeedsWorker
        return keys


class CachedCursor:
    """A `storage.engine.Cursor` whose point reads come from the entity cache while no write has begun since."""

    def __init__(self, cache: EntityCache) -> None:
        self._cache = cache
        self._stamp = cache.write_stamp()
        self._cursor = cursor = cache.cursor()
        self.scan, self.scan_values, self.release = cursor.scan, cursor.scan_values, cursor.release
        self.scan_keys, self.scan_ranges, self.first_keys = cursor.scan_keys, cursor.scan_ranges, cursor.first_keys

    @property
    def is_current(self) -> bool:
        """Whether no write has begun since, so that what was just read from the live state is also in the view."""
        return self._stamp == self._cache.writes_begun

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order; None where there is none."""
        values = self._cache.multi_get(keys) if self.is_current else []
        return values if self.is_current else self._cursor.multi_get(keys)


class InlineReader:
    """A `PagedReader` of the node's state as of its creation, whatever the Raft thread writes meanwhile."""

    def __init__(self, cache: EntityCache, budget: ReadBudget) -> None:
        self._budget = budget
        self.unmetered = self._cursor = CachedCursor(cache)
        """The same view, for reads that are not the query's."""
        self.release = self._cursor.release

    @property
    def is_current(self) -> bool:
        """See `CachedCursor.is_current`."""
        return self._cursor.is_current

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order; None where there is none."""
        return self._budget.values(self._cursor.multi_get(keys))

    def scan(self, start: bytes, end: bytes) -> Iterator[list[Pair]]:
        """Yield the pairs of a range in pages."""
        return map(self._budget.pairs, self._cursor.scan(start, end))

    def scan_values(self, start: bytes, end: bytes) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only values."""
        return ([value for _, value in page] for page in self.scan(start, end))

    def scan_keys(
        self, start: bytes, end: bytes, *, descends: bool = False, first: int = PAGE_KEYS
    ) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only keys, optionally in descending order."""
        return map(self._budget.entries, self._cursor.scan_keys(start, end, descends=descends, first=first))

    def scan_ranges(self, ranges: Sequence[tuple[bytes, bytes]]) -> Iterator[list[bytes]]:
        """Like `scan_keys` for one range after another."""
        return map(self._budget.entries, self._cursor.scan_ranges(ranges))

    def first_keys(
        self, prefixes: Sequence[bytes], start: bytes, end: bytes, count: int, descends: bool
    ) -> list[list[bytes]]:
        """Return the first `count` keys of the same range under each prefix, leaving out prefixes that have none."""
        pages = self._cursor.first_keys(prefixes, start, end, count, descends)
        self._budget.entries(list(chain.from_iterable(pages)))
        return pages
