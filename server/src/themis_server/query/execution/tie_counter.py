"""Group counts for a skip scan: the one document of each value is repeated as often as the index has the value."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, repeat
from typing import Any

from themis_server.indexes.secondary.entries import Span
from themis_server.indexes.secondary.ordered import scalar_prefix
from themis_server.query.execution.index_scan import IndexScanner
from themis_server.query.execution.intervals import Lookup
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.storage.keys import after_prefix
from themis_server.storage.pages import Pair


class TieCounter:
    """Counts the entries that agree in the first `fields` of an index without array fields."""

    def __init__(self, scanner: IndexScanner, lookup: Lookup, fields: int) -> None:
        self._scanner = scanner
        index, self._equal, _, _ = lookup
        self._extractor = EntryExtractor(index, scanner.collection.namespace)
        self._fields = fields
        self._due: dict[bytes | None, int] = {}
        """How many rows each counted tie has yet to give."""

    def count(self, pairs: Sequence[Pair]) -> bool:
        """Count the ties of some documents; return False if the index cannot be used."""
        ties = [tie for tie in dict.fromkeys(map(self._tie, pairs)) if tie is not None and tie not in self._due]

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
