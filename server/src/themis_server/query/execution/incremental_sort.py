"""A sort that streams: an index orders the documents roughly, and each of its batches is sorted exactly."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, groupby
from operator import itemgetter
from typing import Any, Final

from themis_server.indexes.secondary.entries import Index, IndexCondition, ScanOrder, spans
from themis_server.query.buffers.row_buffer import RowBuffer
from themis_server.query.buffers.rows import Row
from themis_server.query.comparisons.numeric_strings import check_sorting
from themis_server.query.documents.decoding import FieldReader
from themis_server.query.documents.scan import Read, scan_pages
from themis_server.query.execution.index_scan import FULL_SCAN_OF_REST, count_lookups
from themis_server.query.execution.legacy_order import in_time_order
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.values.order import compare
from themis_server.storage.pages import Pair, paged

_FIRST_BATCH: Final = 16
_READ_AHEAD_SHARE: Final = 3
"""Documents are read ahead into this fraction of the memory that is free at the start."""
_STREAMED_MIN: Final = 1000
_STREAMED_SHARE: Final = 64
"""If only some attributes are needed, scanning and sorting them is several times faster than looking each document up.
The index then gives only the first rows: this fraction of the collection.
"""


def sort_batches(run: Run, rows: Iterable[tuple[int, Row]], descending: tuple[bool, ...]) -> Iterator[Row]:
    """Sort the rows of an ordered scan, which come with their `Demand.batch`, by their leading columns."""
    for _, batch in groupby(rows, itemgetter(0)):
        buffer = RowBuffer(run, descending, warns=True)
        buffer.extend(map(itemgetter(1), batch))
        yield from buffer


class IncrementalSort:
    """The scan and the sort of one execution. `sort` must get one row for each document of `scan`, without delay."""

    def __init__(self, run: Run, index: Index, columns: int, *, descends: bool) -> None:
        """The sort keys are the first `columns` fields of the index."""
        self._columns = columns
        self._run = run
        self._index = index
        self._descends = descends
        self._batch = 0
        self._is_rescanning = False
        """Whether the index was given up, as for very many equal values, and the last batch is the whole collection."""

    def scan(self, collection: Collection, read: Read) -> Iterator[Any] | None:
        """Return the documents in index order; None if the index cannot be used, and all rows are one batch."""
        everything = spans(self._index, IndexCondition([], None, None, False, False))
        assert everything is not None
        spill = self._run.spill
        free_bytes = 0 if spill is None else max(spill.memory_bytes_max - spill.memory_bytes(), 0)
        columns = 1 if self._index.is_legacy else self._columns  # there, numbers that differ may tie
        descending, read_ahead_bytes = (self._descends,) * columns, free_bytes // _READ_AHEAD_SHARE
        order = ScanOrder((0,), descending, _FIRST_BATCH, read_ahead_bytes=read_ahead_bytes, is_streamed=True)
        batches = self._run.store.ordered_index_scan(collection, [(self._index.number, everything)], order)
        if batches is None:
            return None
        if self._index.is_legacy:
            batches = in_time_order(batches, self._index, 0, descends=self._descends)
        return chain.from_iterable(map(read, self._pages(collection, batches, isinstance(read, FieldReader))))

    def _pages(
        self, collection: Collection, batches: Iterator[Iterable[Pair] | None], is_projected: bool
    ) -> Iterator[Sequence[Pair]]:
        run, streamed = self._run, 0
        for batch in batches:
            self._batch += 1
            has_enough = is_projected and streamed > _STREAMED_MIN
            if batch is None or (has_enough and streamed > run.estimated_count(collection) // _STREAMED_SHARE):
                self._is_rescanning = True
                run.report_change(FULL_SCAN_OF_REST)
                yield from scan_pages(run, collection)
                return
            for page in count_lookups(run, paged(batch)):
                streamed += len(page)
                yield page

    def sort(self, rows: Iterable[Row]) -> Iterator[Row]:
        """Sort rows by their leading columns, the fields of the index."""
        columns = self._columns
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
        return (row for row in rows if (compare(row[0], last[0]) or compare(list(row[: len(last)]), last)) == order)
