"""How far an ordered index scan has come: a top-k read depends only on the entries up to its last document."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Protocol

from themis_server.indexes.secondary.entries import Index, IndexRanges, ScanOrder, Ties
from themis_server.indexes.secondary.key_encoding import leading_values
from themis_server.indexes.secondary.ordered import tie_of
from themis_server.indexes.secondary.range_reads import IndexSpan, disjoint, intersects
from themis_server.query.store import Collection
from themis_server.storage.keys import after_prefix


class Extractor(Protocol):
    """Computes the entries of one index. It is handed in, because that may evaluate AQL (see `query.indexing`)."""

    def stored_entries(self, uuid: bytes, stored: bytes) -> Iterable[bytes]:
        """Return the entries of an entity in its stored form."""
        ...


ExtractorOf = Callable[[Index, str], Extractor]
"""Returns the extractor of an index in a namespace."""


class OrderedProgress:
    """Follows the documents of one `Store.ordered_index_scan` that does not skip."""

    def __init__(
        self, collection: Collection, ranges: IndexRanges, order: ScanOrder, extractor_of: ExtractorOf
    ) -> None:
        spans = [(number, start, end) for number, some in ranges for start, end in some]
        self._runs = list(zip(spans, order.fixed_bytes, strict=True))
        self._order = order
        numbers = {number for number, _ in ranges}
        self._extractors: Mapping[int, Extractor] = {
            index.number: extractor_of(index, collection.namespace)
            for index in collection.indexes
            if index.number in numbers
        }
        self._entries: dict[bytes, list[tuple[int, bytes]]] = {}
        """The index numbers and entries of each document."""
        self._last_batch: list[bytes] = []

    def add(self, batch: list[tuple[bytes, bytes]]) -> None:
        """Record the next batch."""
        for uuid, stored in batch:
            self._entries[uuid] = [
                (number, entry)
                for number, extractor in self._extractors.items()
                for entry in extractor.stored_entries(uuid, stored)
            ]
        self._last_batch = [uuid for uuid, _ in batch] or self._last_batch

    def is_within(self, uuid: bytes, spans: tuple[IndexSpan, ...]) -> bool:
        """Whether a document has an entry in some disjoint, sorted spans."""
        return any(intersects(spans, index, entry + uuid, entry + uuid + b"\0") for index, entry in self._entries[uuid])

    def completed(self) -> tuple[IndexSpan, ...]:
        """Return the spans of which all documents have been read."""
        positions = [min(found) for uuid in self._last_batch if (found := list(self._positions(uuid)))]
        if not positions:
            return ()
        values, is_exact = leading_values(max(positions)[1], 0, len(self._order.descending))
        spans = []
        for (index, start, end), fixed_bytes in self._runs:
            prefix, low, high = start[:fixed_bytes], start, end
            for value, descends in zip(values, self._order.descending, strict=False):
                prefix += value
                first, after = max(low, prefix), min(high, after_prefix(prefix))
                spans.append((index, max(low, after), high) if descends else (index, low, min(high, first)))
                low, high = first, after
            # Any documents of a split tie are a correct answer, so the others in it do not matter.
            if self._order.ties is Ties.WHOLE or not is_exact:
                spans.append((index, low, high))
        return disjoint(spans)

    def _positions(self, uuid: bytes) -> Iterator[tuple[bytes, bytes]]:
        """Yield the ties of a document in sort order, each with its sorted fields."""
        for number, entry in self._entries[uuid]:
            for (index, start, end), fixed_bytes in self._runs:
                if index == number and start <= entry + uuid < end:
                    yield tie_of(entry[fixed_bytes:], self._order.descending)[0], entry[fixed_bytes:]
