"""Secondary index reads in a worker's snapshot: range lookups, covering lookups and ordered scans."""

from __future__ import annotations

import heapq
from collections.abc import Iterator, Sequence
from itertools import groupby, islice
from operator import itemgetter
from typing import Final

from themis_server.indexes.secondary.entries import Span
from themis_server.indexes.secondary.key_encoding import ordering_prefix
from themis_server.indexes.secondary.layouts import IndexLayout, decode
from themis_server.storage import keys
from themis_server.storage.pages import PagedReader, Pair, entities_at, paged, values_at

_BATCH_MAX: Final = 256
_FIRST_ORDERED_BATCH: Final = 16
"""The size of the first batch of an ordered scan; later batches grow."""
_FIRST_EQUAL_BATCH: Final = 64
_MATCHES_ALWAYS_ALLOWED: Final = 1000
"""An index is always used for up to this many matches, however small the collection."""
_EXCERPTS_BYTES_MAX: Final = 32 << 20
"""The most covering data to buffer; beyond it the documents are fetched in small batches."""
_TIES_MAX: Final = 10_000
_UUID_BYTES: Final = 16
_COUNT_BYTES: Final = 8

Pairs = list[tuple[bytes, bytes]]
"""Documents as (uuid, stored form)."""


class IndexReader:
    """The secondary indexes of some shards in one snapshot."""

    def __init__(self, state: PagedReader, shards: Sequence[int]) -> None:
        self._state = state
        self._shards = shards

    def layout(self, shard: int, collection: int) -> IndexLayout:
        """Return the indexes of a collection in a shard, with their build progress."""
        (stored,) = self._state.multi_get([keys.indexes(shard, collection)])
        return decode(stored)

    def entries(self, shard: int, collection: int, index: int) -> Iterator[bytes]:
        """Yield the entries of an index in a shard, each as stored value + entry + uuid."""
        prefix = keys.index_prefix(shard, collection, index)
        for page in self._state.scan(prefix, keys.after_prefix(prefix)):
            yield from [value + key[len(prefix) :] for key, value in page]

    def lookup(self, collection: int, index: int, spans: Sequence[Span], part_max: float) -> Iterator[Pairs] | None:
        """Return the documents with entries in `spans`, in scan order.

        None if the index is incomplete, or more than the fraction `part_max` of the collection matches.
        """
        wanted = self.lookup_keys(collection, index, spans, part_max)
        return None if wanted is None else self.fetch(wanted)

    def lookup_keys(self, collection: int, index: int, spans: Sequence[Span], part_max: float) -> list[bytes] | None:
        """Like `lookup`, but return the storage keys."""
        if not self._is_complete(collection, index):
            return None
        left = self._matches_max(collection, part_max)
        wanted: list[bytes] = []
        for shard in self._shards:
            prefix, uuids = keys.index_prefix(shard, collection, index), set[bytes]()
            for span in spans:
                for page in self._state.scan_keys(prefix + span.start, prefix + span.end):
                    uuids.update([key[-_UUID_BYTES:] for key in page])
                    if len(uuids) > left:
                        return None
            left -= len(uuids)
            key_prefix = keys.entity_prefix(shard, collection)
            wanted += [key_prefix + uuid for uuid in sorted(uuids)]
        return wanted

    def lookup_covered(
        self, collection: int, index: int, spans: Sequence[Span], part_max: float
    ) -> Iterator[Pairs] | None:
        """Like `lookup`, but return an entry's covered attributes instead of the document where it has them."""
        if not self._is_complete(collection, index):
            return None
        left, bytes_left = self._matches_max(collection, part_max), _EXCERPTS_BYTES_MAX
        wanted: list[tuple[bytes, bytes]] = []
        for shard in self._shards:
            prefix, key_prefix = keys.index_prefix(shard, collection, index), keys.entity_prefix(shard, collection)
            found: dict[bytes, bytes] = {}
            for span in spans:
                for page in self._state.scan(prefix + span.start, prefix + span.end):
                    bytes_left -= sum([len(excerpt) for _, excerpt in page])
                    found.update(
                        {key_prefix + key[-_UUID_BYTES:]: excerpt if bytes_left > 0 else b"" for key, excerpt in page}
                    )
                    if len(wanted) + len(found) > left:
                        return None
            wanted += sorted(found.items())
        return paged(self._fill_uncovered(wanted))

    def _fill_uncovered(self, excerpts: Sequence[Pair]) -> Iterator[Pair]:
        uncovered = values_at(self._state, [key for key, excerpt in excerpts if not excerpt])
        for key, excerpt in excerpts:
            if stored := excerpt or next(uncovered):
                yield key[-_UUID_BYTES:], stored

    def _matches_max(self, collection: int, part_max: float) -> int:
        return max(int(part_max * self._count(collection)), _MATCHES_ALWAYS_ALLOWED)

    def scan_equal(self, collection: int, index: int, entry: Span) -> Iterator[Pairs] | None:
        """Lazily read the documents with one entry; None if the index is incomplete.

        Equal entries are sorted by uuid, so reading shard by shard gives scan order.
        """
        return (
            self._fetch_lazily(self._keys(collection, index, entry)) if self._is_complete(collection, index) else None
        )

    def _keys(self, collection: int, index: int, span: Span) -> Iterator[bytes]:
        for shard in self._shards:
            prefix, key_prefix = keys.index_prefix(shard, collection, index), keys.entity_prefix(shard, collection)
            for page in self._state.scan_keys(prefix + span.start, prefix + span.end):
                yield from [key_prefix + key[-_UUID_BYTES:] for key in page]

    def _fetch_lazily(self, wanted: Iterator[bytes]) -> Iterator[Pairs]:
        size = _FIRST_EQUAL_BATCH
        while batch := list(islice(wanted, size)):
            yield from self.fetch(batch)
            size = _BATCH_MAX

    def scan_ordered(
        self, collection: int, index: int, span: Span, *, descends: bool, fixed_bytes: int
    ) -> Iterator[Iterator[Pair] | None] | None:
        """Return the documents of a span in entry order, with ties in scan order; None if the index is incomplete.

        Entries that do not determine the order of their documents come in one batch; if there are too many of them, the
        last item is None. The first `fixed_bytes` of each entry belong to fields that are not sort keys.
        """
        if not self._is_complete(collection, index):
            return None
        return self._ordered(collection, index, span, descends, fixed_bytes)

    def _ordered(
        self, collection: int, index: int, span: Span, descends: bool, fixed_bytes: int
    ) -> Iterator[Iterator[Pair] | None]:
        entries = heapq.merge(
            *[self._entries(at, collection, index, span, descends) for at in range(len(self._shards))],
            key=itemgetter(0) if descends else None,
            reverse=descends,
        )
        wanted: list[bytes] = []
        size = _FIRST_ORDERED_BATCH
        for _, ties in groupby(entries, lambda item: ordering_prefix(item[0], fixed_bytes)):
            tied = []
            for item in ties:
                tied.append(item)
                if len(tied) > _TIES_MAX:
                    yield None
                    return
            wanted += [keys.entity_prefix(self._shards[at], collection) + uuid for _, at, uuid in sorted(tied)]
            if len(wanted) >= size:
                yield entities_at(self._state, wanted)
                wanted, size = [], min(2 * size, _BATCH_MAX)
        yield entities_at(self._state, wanted)

    def _entries(
        self, at: int, collection: int, index: int, span: Span, descends: bool
    ) -> Iterator[tuple[bytes, int, bytes]]:
        prefix = keys.index_prefix(self._shards[at], collection, index)
        length = len(prefix)
        for page in self._state.scan_keys(prefix + span.start, prefix + span.end, descends=descends):
            for key in page:
                yield key[length:-_UUID_BYTES], at, key[-_UUID_BYTES:]

    def _is_complete(self, collection: int, index: int) -> bool:
        stored = self._state.multi_get([keys.indexes(shard, collection) for shard in self._shards])
        return all(
            any(built.index.number == index and built.is_complete for built in decode(raw).built) for raw in stored
        )

    def _count(self, collection: int) -> int:
        counts = self._state.multi_get([keys.count(shard, collection) for shard in self._shards])
        return sum([int.from_bytes((raw or b"")[:_COUNT_BYTES]) for raw in counts])

    def fetch(self, wanted: Sequence[bytes]) -> Iterator[Pairs]:
        """Read documents by their keys."""
        return paged(entities_at(self._state, list(wanted)))
