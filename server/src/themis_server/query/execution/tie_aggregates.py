"""The aggregates of a skip scan, which reads only one document of each tie: counts, MIN and MAX."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, repeat
from typing import Any, Final

from themis_server.indexes.secondary.entries import ScanOrder, Span, Ties
from themis_server.indexes.secondary.key_encoding import encode_sortable
from themis_server.indexes.secondary.ordered import scalar_prefix
from themis_server.query.comparisons.intervals import Lookup
from themis_server.query.execution.index_scan import IndexScanner
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.query.planner.steps import Ordering
from themis_server.storage.keys import after_prefix
from themis_server.storage.pages import Pair

_AFTER_NULL: Final = after_prefix(encode_sortable(None))


class TieAggregates:
    """Adds what a COLLECT needs beyond that document. The index has no array fields."""

    def __init__(self, scanner: IndexScanner, lookup: Lookup, ordering: Ordering) -> None:
        self._scanner = scanner
        self._index, self._equal, _, _ = lookup
        self._extractor = EntryExtractor(self._index, scanner.collection.namespace)
        self._fields = len(ordering.descending)
        self._extremes = ordering.extremes
        self._due: dict[bytes | None, int] = {}
        """How many rows each counted tie has yet to give."""

    def complete(self, batch: Iterable[Pair]) -> list[Pair] | None:
        """Return a batch with the extremes of its ties, or count them for `read`; None if the index cannot be used."""
        pairs = list(batch)
        ties = [tie for tie in dict.fromkeys(map(self._tie, pairs)) if tie is not None and tie not in self._due]
        if not self._extremes:
            return pairs if self._count(ties) else None

        def extremes_in(scanner: IndexScanner) -> list[Iterable[Pair] | None]:
            return [self._extreme(scanner, tie, name == "MAX") for tie in ties for name in self._extremes]

        self._scanner.speculate(extremes_in)
        found = extremes_in(self._scanner)
        return None if None in found else [*chain.from_iterable(filter(None, found)), *pairs]

    def _extreme(self, scanner: IndexScanner, tie: bytes, descends: bool) -> Iterable[Pair] | None:
        ranges = [(self._index.number, [Span(tie + _AFTER_NULL, after_prefix(tie))])]
        order = ScanOrder((len(tie),), (descends,), 1, Ties.ANY)
        batches = scanner.run.store.ordered_index_scan(scanner.collection, ranges, order)
        return None if batches is None else next(batches, ())

    def _count(self, ties: Sequence[bytes]) -> bool:
        def counts_in(scanner: IndexScanner) -> list[int | None]:
            return [scanner.count_entries(self._equal, [Span(tie, after_prefix(tie))]) for tie in ties]

        self._scanner.speculate(counts_in)
        counts = counts_in(self._scanner)
        self._due.update([(tie, count) for tie, count in zip(ties, counts, strict=True) if count is not None])
        return None not in counts

    def read(self, pairs: Iterable[Pair]) -> Iterable[Any]:
        """Decode documents. The first of a counted tie stands for all, and the others are dropped."""
        return chain.from_iterable(self._repeated(list(pairs))) if self._due else self._scanner.read(pairs)

    def _repeated(self, pairs: list[Pair]) -> Iterator[Iterable[Any]]:
        for tie, row in zip(map(self._tie, pairs), self._scanner.read(pairs), strict=True):
            yield repeat(row, self._due.get(tie, 1))
            if tie in self._due:
                self._due[tie] = 0

    def _tie(self, pair: Pair) -> bytes | None:
        return next((scalar_prefix(entry, self._fields) for entry in self._extractor.stored_entries(*pair)), None)
