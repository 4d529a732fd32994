"""Versions of documents that a query sees in place of the stored ones."""

from __future__ import annotations

from bisect import bisect_left, insort
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from operator import le, lt

from themis_server.indexes.secondary.entries import Index, IndexRanges, ScanOrder, Span, Ties
from themis_server.indexes.secondary.ordered import tie_of
from themis_server.query.commit.pending import OverlayEntries
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.pages import Pair, paged


class Overlay:
    """The replaced documents of one collection, with their entries in the indexes that the query uses."""

    growth = 0
    """By how many documents it makes the collection grow."""
    leading: Iterable[bytes] | None = None
    """Set if it has before-images: those that a scan yields first, so that a LIMIT selects them again."""

    def __init__(
        self, namespace: str, images: Mapping[bytes, bytes | None], entries: OverlayEntries | None = None
    ) -> None:
        """The owner of the `images` calls `reindex` before it changes one."""
        self.images = images
        """Stored values by uuid; None hides a document."""
        self._namespace = namespace
        self._given = entries
        self._indexes: dict[int, tuple[EntryExtractor, list[bytes]]] = {}
        self._ranks: dict[bytes, int] = {}
        """Once an index is used, the position of each document in `images`, which is its order in a scan."""

    @property
    def is_indexed(self) -> bool:
        """Whether the query has used an index."""
        return bool(self._indexes)

    def reindex(self, uuid: bytes, stored: bytes | None) -> None:
        """Update the index entries of a document that is about to change."""
        if self._indexes:
            self._ranks.setdefault(uuid, len(self._ranks))
        for extractor, entries in self._indexes.values():
            for entry in _entries(extractor, uuid, self.images.get(uuid)):
                del entries[bisect_left(entries, entry)]
            for entry in _entries(extractor, uuid, stored):
                insort(entries, entry)

    def fetch(self, uuids: Iterable[bytes]) -> dict[bytes, bytes | None]:
        """Return those of some documents that it replaces."""
        return {uuid: self.images[uuid] for uuid in uuids if uuid in self.images}

    # A scan sees the overlay as it was when the scan began. A document stays in its place, and a new one comes last.

    def merge_scan(self, pages: Iterable[Sequence[Pair]]) -> Iterator[Sequence[Pair]]:
        """Apply the overlay to a scan of the collection."""
        images = dict(self.images)
        own = {uuid: stored for uuid, stored in images.items() if stored}
        return self._merge(pages, own, images.__contains__, self.leading or ())

    def merge_matches(
        self, indexes: Sequence[Index], ranges: IndexRanges, pages: Iterable[Sequence[Pair]]
    ) -> Iterator[Sequence[Pair]]:
        """Apply the overlay to the documents with entries in some spans."""
        by_number = {index.number: index for index in indexes}
        entries = [one for number, spans in ranges for span in spans for one in self._in_span(by_number[number], span)]
        own = dict(self._in_scan_order({entry[-UUID_BYTES:] for entry in entries}))
        return self._merge(pages, own, self._replaced_so_far(), () if self.leading is None else list(own))

    def _replaced_so_far(self) -> Callable[[bytes], bool]:
        ranks, count = self._ranks, len(self._ranks)
        return lambda uuid: ranks.get(uuid, count) < count

    def _merge(
        self,
        pages: Iterable[Sequence[Pair]],
        own: dict[bytes, bytes],
        is_replaced: Callable[[bytes], bool],
        leading: Iterable[bytes],
    ) -> Iterator[Sequence[Pair]]:
        yield from paged([(uuid, own.pop(uuid)) for uuid in leading if uuid in own])
        for page in pages:
            if kept := [(uuid, own.pop(uuid, stored)) for uuid, stored in page if uuid in own or not is_replaced(uuid)]:
                yield kept
        yield from paged(own.items())

    def _in_scan_order(self, uuids: Iterable[bytes]) -> list[Pair]:
        """Return some documents that an index has found."""
        return [(uuid, stored) for uuid in sorted(uuids, key=self._ranks.__getitem__) if (stored := self.images[uuid])]

    def entries_in(self, indexes: Iterable[Index]) -> OverlayEntries:
        """Return the entries in some indexes. Later changes keep them up to date."""
        return OverlayEntries({index.number: self._sorted_entries(index) for index in indexes}, self._ranks)

    def _sorted_entries(self, index: Index) -> list[bytes]:
        if index.number not in self._indexes:
            extractor = EntryExtractor(index, self._namespace)
            if self._given is not None and index.number in self._given.by_index:
                found, self._ranks = self._given.by_index[index.number], self._given.ranks
            else:
                found = sorted(
                    [one for uuid, stored in self.images.items() for one in _entries(extractor, uuid, stored)]
                )
                self._ranks = {uuid: rank for rank, uuid in enumerate(self.images)}
            self._indexes[index.number] = extractor, found
        return self._indexes[index.number][1]

    def _in_span(self, index: Index, span: Span) -> list[bytes]:
        entries = self._sorted_entries(index)
        return entries[bisect_left(entries, span.start) : bisect_left(entries, span.end)]

    def merge_ordered(
        self, indexes: Sequence[Index], ranges: IndexRanges, order: ScanOrder, batches: Iterator[Iterable[Pair] | None]
    ) -> Iterator[Iterable[Pair] | None]:
        """Apply the overlay to the batches of `Store.ordered_index_scan`, which must not skip.

        A document that stays in its tie keeps its place, and one that enters a tie comes last in it.
        """
        by_number, fixed_bytes = {index.number: index for index in indexes}, iter(order.fixed_bytes)
        runs = [(by_number[number], span, next(fixed_bytes)) for number, spans in ranges for span in spans]
        ties = {
            entry[-UUID_BYTES:]: tie_of(entry[fixed:-UUID_BYTES], order.descending)[0]
            for index, span, fixed in runs
            for entry in self._in_span(index, span)
        }
        pending, is_replaced = dict(self._in_scan_order(ties)), self._replaced_so_far()
        queue = sorted(pending, key=ties.__getitem__)[::-1]
        for batch in batches:
            if batch is None:
                yield None
                return
            merged, last = list[Pair](), (b"", True)
            for uuid, stored in batch:
                tie = self._tie(runs, order, uuid, stored) if pending and order.descending else (b"", True)
                last = max(last, tie)
                if not is_replaced(uuid):
                    merged.append((uuid, stored))
                elif uuid in pending and ties[uuid] == tie[0]:
                    merged.append((uuid, pending.pop(uuid)))
            is_due = lt if last[1] and order.ties is Ties.SPLIT else le
            while queue and (not order.wanted or is_due(ties[queue[-1]], last[0])):
                if (uuid := queue.pop()) in pending:
                    merged.append((uuid, pending.pop(uuid)))
            yield merged
        yield list(pending.items())

    def _tie(
        self, runs: Sequence[tuple[Index, Span, int]], order: ScanOrder, uuid: bytes, stored: bytes
    ) -> tuple[bytes, bool]:
        """Return `tie_of` a stored document in an ordered scan."""
        numbers = {index.number for index, _, _ in runs}
        entries = {number: _entries(self._indexes[number][0], uuid, stored) for number in numbers}
        return min(
            [
                tie_of(entry[fixed:-UUID_BYTES], order.descending)
                for index, span, fixed in runs
                for entry in entries[index.number]
                if span.start <= entry < span.end
            ]
        )


def _entries(extractor: EntryExtractor, uuid: bytes, stored: bytes | None) -> list[bytes]:
    if stored is None:
        return []
    return [entry + uuid for entry in extractor.stored_entries(uuid, stored)]
