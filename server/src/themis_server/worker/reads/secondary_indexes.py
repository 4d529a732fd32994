"""Secondary index reads in a snapshot: range lookups, covering lookups, counts and ordered scans."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, islice
from typing import Final

from themis_server.indexes.secondary.entries import IndexRanges, ScanOrder, Span
from themis_server.indexes.secondary.layouts import IndexLayout, decode
from themis_server.indexes.secondary.lookup import (
    MATCHES_ALWAYS_ALLOWED,
    document_count,
    document_keys,
    is_complete,
    shard_keys,
)
from themis_server.indexes.secondary.ordered import OrderedEntries
from themis_server.storage import keys
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.pages import PagedReader, Pair, batch_at, paged, values_at
from themis_server.storage.read_ahead import read_ahead
from themis_server.worker.reads.read_progress import Page, ReadProgress

_BATCH_MAX: Final = 256
_FIRST_EQUAL_BATCH: Final = 64
_EXCERPTS_BYTES_MAX: Final = 32 << 20
"""The most covering data to buffer; beyond it the documents are fetched in small batches."""
SORTED_ENTRIES_MAX: Final = 200_000

Pairs = list[tuple[bytes, bytes]]
"""Documents as (uuid, stored form)."""


class IndexReader:
    """The secondary indexes of some shards in one snapshot."""

    def __init__(self, state: PagedReader, shards: Sequence[int]) -> None:
        self._state = state
        self._shards = tuple(shards)
        self._complete: set[tuple[int, int]] = set()
        self.progress: ReadProgress | None = None
        self.keys_max = math.inf
        """A lookup holds the keys of its matches in memory. It gives up at more than these."""

    def layout(self, shard: int, collection: int) -> IndexLayout:
        """Return the indexes of a collection in a shard, with their build progress."""
        (stored,) = self._state.multi_get([keys.indexes(shard, collection)])
        return decode(stored)

    def entries(self, shard: int, collection: int, index: int) -> Iterator[bytes]:
        """Yield the entries of an index in a shard, each as stored value + entry + uuid."""
        prefix = keys.index_prefix(shard, collection, index)
        for page in self._state.scan(prefix, keys.after_prefix(prefix)):
            yield from [value + key[len(prefix) :] for key, value in page]

    def lookup(self, collection: int, ranges: IndexRanges, part_max: float) -> Iterator[Pairs] | None:
        """Return the documents with entries in any of the ranges, in scan order.

        None if an index is incomplete, or more than the fraction `part_max` of the collection matches.
        """
        wanted = self.lookup_keys(collection, ranges, part_max)
        return None if wanted is None else self.fetch(wanted)

    def lookup_keys(self, collection: int, ranges: IndexRanges, part_max: float) -> list[bytes] | None:
        """Like `lookup`, but return the storage keys."""
        entries: list[bytes] = []
        entries_max = 0
        for index, spans in ranges:
            if not self._is_complete(collection, index):
                return None
            for page in self._pages(collection, index, spans):
                entries += page
                if len(entries) > MATCHES_ALWAYS_ALLOWED:
                    entries_max = entries_max or self._matches_max(collection, part_max)
                    if len(entries) > min(entries_max, self.keys_max):
                        return None
        return document_keys(entries)

    def count(self, collection: int, index: int, spans: Sequence[Span]) -> int | None:
        """Return the number of entries in disjoint spans; None if the index is incomplete."""
        return sum(map(len, self._pages(collection, index, spans))) if self._is_complete(collection, index) else None

    def _pages(self, collection: int, index: int, spans: Sequence[Span]) -> Iterator[list[bytes]]:
        """Return the keys of the entries in some spans, shard by shard."""
        _, prefixes = shard_keys(self._shards, collection, index)
        return self._state.scan_ranges([(prefix + start, prefix + end) for prefix in prefixes for start, end in spans])

    def lookup_covered(
        self, collection: int, index: int, spans: Sequence[Span], part_max: float
    ) -> Iterator[Pairs] | None:
        """Like `lookup`, but return an entry's covered attributes instead of the document where it has them."""
        if not self._is_complete(collection, index):
            return None
        left, bytes_left = min(self._matches_max(collection, part_max), self.keys_max), _EXCERPTS_BYTES_MAX
        wanted: list[tuple[bytes, bytes]] = []
        for shard in self._shards:
            prefix, key_prefix = keys.index_prefix(shard, collection, index), keys.entity_prefix(shard, collection)
            found: dict[bytes, bytes] = {}
            for span in spans:
                for page in self._state.scan(prefix + span.start, prefix + span.end):
                    bytes_left -= sum([len(excerpt) for _, excerpt in page])
                    found.update(
                        {key_prefix + key[-UUID_BYTES:]: excerpt if bytes_left > 0 else b"" for key, excerpt in page}
                    )
                    if len(wanted) + len(found) > left:
                        return None
            wanted += sorted(found.items())
        return paged(self._fill_uncovered(wanted))

    def _fill_uncovered(self, excerpts: Sequence[Pair]) -> Iterator[Pair]:
        uncovered = values_at(self._state, [key for key, excerpt in excerpts if not excerpt])
        for key, excerpt in excerpts:
            if stored := excerpt or next(uncovered):
                yield key[-UUID_BYTES:], stored

    def _matches_max(self, collection: int, part_max: float) -> int:
        return max(int(part_max * self.document_count(collection)), MATCHES_ALWAYS_ALLOWED)

    def scan_equal(self, collection: int, index: int, entry: Span) -> Iterator[Pairs] | None:
        """Lazily read the documents with one entry; None if the index is incomplete.

        Equal entries are sorted by uuid, so reading shard by shard gives scan order.
        """
        if not self._is_complete(collection, index):
            return None
        return self._fetch_lazily(chain.from_iterable(map(document_keys, self._pages(collection, index, [entry]))))

    def _fetch_lazily(self, wanted: Iterator[bytes]) -> Iterator[Pairs]:
        size = _FIRST_EQUAL_BATCH
        while batch := list(islice(wanted, size)):
            yield from self.fetch(batch)
            size = _BATCH_MAX

    def scan_ordered(
        self, collection: int, ranges: IndexRanges, order: ScanOrder
    ) -> Iterator[Iterable[Pair] | None] | None:
        """Implement `query.store.Store.ordered_index_scan`; None if the index is incomplete."""
        for index, _ in ranges:
            if not self._is_complete(collection, index):
                return None
        entries = OrderedEntries(self._state, self._shards, collection, order, SORTED_ENTRIES_MAX)
        batches = self._counted(batch and document_keys(batch) for batch in entries.batches(ranges))
        if order.read_ahead_bytes:
            return read_ahead(self._state, batches, order.read_ahead_bytes)
        return (None if wanted is None else batch_at(self._state, wanted) for wanted in batches)

    def _is_complete(self, collection: int, index: int) -> bool:
        if (collection, index) not in self._complete:
            if not is_complete(self._state, self._shards, collection, index):
                return False
            self._complete.add((collection, index))
        return True

    def document_count(self, collection: int) -> int:
        """Return the number of documents that the shards have counted."""
        return document_count(self._state, self._shards, collection)

    def fetch(self, wanted: Sequence[bytes]) -> Iterator[Pairs]:
        """Read documents by their keys."""
        return self._counted(paged(batch_at(self._state, list(wanted))) if wanted else ())

    def _counted(self, pages: Iterable[Page]) -> Iterator[Page]:
        return iter(pages) if self.progress is None else self.progress.counted(pages)
