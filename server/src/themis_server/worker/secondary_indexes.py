"""Documents by an index, read from the files of the node: what a look-up finds, and the first in an order."""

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
from themis_server.storage.pages import Pair, entities_at, paged, values_at
from themis_server.storage.read_only_instance import ReadOnlyInstance

_BATCH_MAX: Final = 256
_FIRST_ORDERED_BATCH: Final = 16
"""So many documents come first in an order, then more and more."""
_FIRST_EQUAL_BATCH: Final = 64
_MATCHES_ALWAYS_ALLOWED: Final = 1000
"""So many documents are read by an index, however few there are."""
_EXCERPTS_BYTES_MAX: Final = 32 << 20
"""So much of excerpts waits in memory; beyond it documents are read, a few at a time."""
_TIES_MAX: Final = 10_000
_UUID_BYTES: Final = 16
_COUNT_BYTES: Final = 8

Pairs = list[tuple[bytes, bytes]]
"""Documents: the uuid and the stored form of each."""


class IndexReader:
    """The indexes of some shards, as they were at one moment."""

    def __init__(self, state: ReadOnlyInstance, shards: Sequence[int]) -> None:
        self._state = state
        self._shards = shards

    def layout(self, shard: int, collection: int) -> IndexLayout:
        """Return which indexes a collection has in a shard, and how far they are built."""
        (stored,) = self._state.multi_get([keys.indexes(shard, collection)])
        return decode(stored)

    def entries(self, shard: int, collection: int, index: int) -> Iterator[bytes]:
        """Yield the entries of an index in a shard, each with its value before and the uuid behind it."""
        prefix = keys.index_prefix(shard, collection, index)
        for page in self._state.scan(prefix, keys.after_prefix(prefix)):
            yield from [value + key[len(prefix) :] for key, value in page]

    def lookup(self, collection: int, index: int, spans: Sequence[Span], part_max: float) -> Iterator[Pairs] | None:
        """Return the documents with entries in some spans, in the order of a scan.

        None if the index is not complete, or they are more than `part_max` of the collection.
        """
        wanted = self.lookup_keys(collection, index, spans, part_max)
        return None if wanted is None else self.fetch(wanted)

    def lookup_keys(self, collection: int, index: int, spans: Sequence[Span], part_max: float) -> list[bytes] | None:
        """Return the keys of these documents."""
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
            before = keys.entity_prefix(shard, collection)
            wanted += [before + uuid for uuid in sorted(uuids)]
        return wanted

    def lookup_covered(
        self, collection: int, index: int, spans: Sequence[Span], part_max: float
    ) -> Iterator[Pairs] | None:
        """Return what `found` does, but in the place of a document the excerpt that its entry has, if any."""
        if not self._is_complete(collection, index):
            return None
        left, room = self._matches_max(collection, part_max), _EXCERPTS_BYTES_MAX
        wanted: list[tuple[bytes, bytes]] = []
        for shard in self._shards:
            prefix, before = keys.index_prefix(shard, collection, index), keys.entity_prefix(shard, collection)
            found: dict[bytes, bytes] = {}
            for span in spans:
                for page in self._state.scan(prefix + span.start, prefix + span.end):
                    room -= sum([len(excerpt) for _, excerpt in page])
                    found.update({before + key[-_UUID_BYTES:]: excerpt if room > 0 else b"" for key, excerpt in page})
                    if len(wanted) + len(found) > left:
                        return None
            wanted += sorted(found.items())
        return paged(self._fill_uncovered(wanted))

    def _fill_uncovered(self, excerpts: Sequence[Pair]) -> Iterator[Pair]:
        lacking = values_at(self._state, [key for key, excerpt in excerpts if not excerpt])
        for key, excerpt in excerpts:
            if stored := excerpt or next(lacking):
                yield key[-_UUID_BYTES:], stored

    def _matches_max(self, collection: int, part_max: float) -> int:
        return max(int(part_max * self._count(collection)), _MATCHES_ALWAYS_ALLOWED)

    def scan_equal(self, collection: int, index: int, entry: Span) -> Iterator[Pairs] | None:
        """Return the documents with one entry, read as they are taken; None if the index is not complete.

        Equal entries are ordered by their uuids, so shard after shard they come in the order of a scan.
        """
        return (
            self._fetch_lazily(self._keys(collection, index, entry)) if self._is_complete(collection, index) else None
        )

    def _keys(self, collection: int, index: int, span: Span) -> Iterator[bytes]:
        for shard in self._shards:
            prefix, before = keys.index_prefix(shard, collection, index), keys.entity_prefix(shard, collection)
            for page in self._state.scan_keys(prefix + span.start, prefix + span.end):
                yield from [before + key[-_UUID_BYTES:] for key in page]

    def _fetch_lazily(self, wanted: Iterator[bytes]) -> Iterator[Pairs]:
        size = _FIRST_EQUAL_BATCH
        while some := list(islice(wanted, size)):
            yield from self.fetch(some)
            size = _BATCH_MAX

    def scan_ordered(
        self, collection: int, index: int, span: Span, *, descends: bool, fixed_bytes: int
    ) -> Iterator[Iterator[Pair] | None] | None:
        """Return the documents of a span in the order of their entries, those with equal ones in that of a scan.

        Entries that do not tell the order of their documents come together; the first `fixed_bytes` of each are of
        fields that are not sorted by. None at the end if they are too many for that. None at once if the index is not
        complete.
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
        for _, same in groupby(entries, lambda place: ordering_prefix(place[0], fixed_bytes)):
            places = []
            for place in same:
                places.append(place)
                if len(places) > _TIES_MAX:
                    yield None
                    return
            wanted += [keys.entity_prefix(self._shards[at], collection) + uuid for _, at, uuid in sorted(places)]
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
        return all(any(one.index.number == index and one.is_complete for one in decode(raw).built) for raw in stored)

    def _count(self, collection: int) -> int:
        counts = self._state.multi_get([keys.count(shard, collection) for shard in self._shards])
        return sum([int.from_bytes((raw or b"")[:_COUNT_BYTES]) for raw in counts])

    def fetch(self, wanted: Sequence[bytes]) -> Iterator[Pairs]:
        """Read documents by their keys."""
        return paged(entities_at(self._state, list(wanted)))
