"""A sort that streams: an index orders the documents roughly, and each of its batches is sorted exactly."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, groupby
from operator import itemgetter
from typing import Any, Final

from themis_server.indexes.secondary.entries import Index, IndexCondition, ScanOrder, spans
from themis_server.query.execution.index_scan import count_lookups
from themis_server.query.execution.numeric_strings import check_sorting
from themis_server.query.execution.row_buffer import RowBuffer
from themis_server.query.execution.rows import Row
from themis_server.query.execution.scan import Read, scan_pages
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.values.order import compare
from themis_server.storage.pages import Pair, paged

_FIRST_BATCH: Final = 16


class IncrementalSort:
    """The scan and the sort of one execution. `sort` must get one row for each document of `scan`, without delay."""

    def __init__(self, run: Run, index: Index, *, descends: bool) -> None:
        self._run = run
        self._index = index
        self._descends = descends
        self._batch = 0
        self._is_rescanning = False
        """Whether the index gave up, as on very many equal values, and the last batch is the whole collection."""

    def scan(self, collection: Collection, read: Read) -> Iterator[Any] | None:
        """Return the documents in index order; None if the index cannot be used, and all rows are one batch."""
        everything = spans(self._index, IndexCondition([], None, None, False, False))
        assert everything is not None
        order = ScanOrder(0, len(self._index.fields), self._descends, _FIRST_BATCH)
        batches = self._run.store.ordered_index_scan(collection, self._index.number, everything[0], order)
        return None if batches is None else chain.from_iterable(map(read, self._pages(collection, batches)))

    def _pages(self, collection: Collection, batches: Iterator[Iterable[Pair] | None]) -> Iterator[Sequence[Pair]]:
        for batch in batches:
            self._batch += 1
            if batch is None:
                self._is_rescanning = True
                yield from scan_pages(self._run, collection)
                return
            yield from count_lookups(self._run, paged(batch))

    def sort(self, rows: Iterable[Row]) -> Iterator[Row]:
        """Sort rows by their leading columns, the fields of the index."""
        columns = len(self._index.fields)
        samples: list[Sequence[Any]] = [()] * columns
        last: list[Any] | None = None
        for batch in map(itemgetter(1), groupby(rows, lambda _: self._batch)):
            buffer = RowBuffer(self._run, (self._descends,) * columns, warns=True)
            buffer.extend(self._beyond(batch, last) if self._is_rescanning and last is not None else batch)
            for at, sample in enumerate(samples):
                samples[at] = check_sorting(self._run, chain(sample, map(itemgetter(at), buffer.rows)))
            row = None
            for row in buffer:
                yield row
            last = last if row is None else list(row[:columns])

    def _beyond(self, rows: Iterable[Row], last: list[Any]) -> Iterator[Row]:
        """Drop the rows that earlier batches had; equal ones are never in different batches."""
        order = -1 if self._descends else 1
        return (row for row in rows if compare(list(row[: len(last)]), last) == order)
