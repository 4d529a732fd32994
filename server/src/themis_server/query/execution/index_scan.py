"""Reading what an index leads to, where that is less than to read a collection."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, islice
from typing import Any, Final

from themis_server.indexes.secondary.entries import Index, IndexCondition, Span, parse_field, spans, value_at
from themis_server.indexes.secondary.key_encoding import encode_sortable
from themis_server.query.execution.documents import FieldReader
from themis_server.query.execution.numeric_strings import check_ordering, excluded_mismatch
from themis_server.query.execution.scan import Read, scanned_pages
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.storage import attributes
from themis_server.storage.pages import Pair, paged

PART_MAX: Final = 0.1
"""A larger part of a collection is read sooner as a whole, all the more when its columns are in memory."""
_PARTS: Final = (0.0, 0.005, 0.025, PART_MAX)
"""Up to which parts of a collection the entries of rival indexes are counted, in turn. A few are always allowed."""
_ASKED_MIN: Final = 64
_ROWS_FOR_ONE: Final = 20
"""So many documents are read while an index is asked once, when a collection is read as a whole to be joined."""
_ASKED_MIN_FAR: Final = 4
_ROWS_FOR_ONE_FAR: Final = 1000
"""The same where other nodes have some of the index."""
_PROBED_MAX: Final = 100

Rival = tuple[Index, Sequence[Sequence[Any]], tuple[Any] | None, tuple[Any] | None]


class Indexed:
    """A collection by an index. What it does not find (None) is to be looked for without it."""

    def __init__(self, run: Run, collection: Collection, read: Read, index: Index, *, is_joined: bool) -> None:
        """Prepare; `is_joined`: whoever gets None has the whole collection in memory from then on."""
        self._run = run
        self._collection = collection
        self._read = read
        self._index = index
        self._is_joined = is_joined
        self._is_checked = False
        self._asked = 0
        self._asked_min, self._rows_for_one = _ASKED_MIN, _ROWS_FOR_ONE
        if not run.store.has_all_data:
            self._asked_min, self._rows_for_one = _ASKED_MIN_FAR, _ROWS_FOR_ONE_FAR
        self._asked_max = self._asked_min if is_joined else None

    def found(
        self,
        equal: Sequence[Sequence[Any]],
        low: tuple[Any] | None = None,
        high: tuple[Any] | None = None,
        rivals: Sequence[Rival] = (),
    ) -> Iterator[Any] | None:
        """Return the documents whose first fields have some of these values, and the next one is between two bounds.

        There may be others among them. None: the index does not say, or they are too many.
        `rivals` are other indexes with what they are asked: one that leads to far fewer is taken instead.
        """
        if self._asked_max is not None and self._is_enough():
            return None
        ways = [(way, _spans(*way)) for way in [(self._index, equal, low, high), *rivals]]
        run, read = self._run, self._read
        for part in _PARTS if rivals else (PART_MAX,):
            for way, places in ways:
                if places is not None:
                    index = way[0]
                    covered = isinstance(read, FieldReader) and index.covers(read.names)
                    pages = run.store.index_scan(self._collection, index.number, places, part, covered=covered)
                    if pages is not None and self._check_types(*way):
                        return chain.from_iterable(map(read, counted(run, pages)))
        return None

    def _check_types(
        self, index: Index, equal: Sequence[Sequence[Any]], low: tuple[Any] | None, high: tuple[Any] | None
    ) -> bool:
        """Give the warning of a scan for values outside a range, such as prices stored as strings and `price < 100`.

        The index is probed once for each query. False: there are so many candidates that a scan has to decide.
        """
        mismatch = None if self._is_checked else excluded_mismatch(low, high)
        if mismatch is None:
            return True
        places = _spans(index, equal, (mismatch.low,), (mismatch.high,))
        pages = None if places is None else self._run.store.index_scan(self._collection, index.number, places, PART_MAX)
        if pages is None:
            return False
        self._is_checked = True
        names = parse_field(index.fields[len(equal)]).names
        read = attributes.reader(names[:1])
        for _, stored in islice(chain.from_iterable(pages), _PROBED_MAX):
            check_ordering(self._run, value_at(read.row(stored)[0], names[1:]), mismatch.bound)
        return True

    def first(
        self,
        rows: Sequence[Any],
        count: int,
        equal: Sequence[Sequence[Any]],
        low: tuple[Any] | None,
        high: tuple[Any] | None,
        *,
        descends: bool,
    ) -> Iterator[Any] | None:
        """Return documents in the order of the next field, until so many have become `rows`; None: as `found`."""
        places = _spans(self._index, equal, low, high)
        if places is None:
            return None
        run, collection = self._run, self._collection
        fixed_bytes = sum([len(encode_sortable(value)) for (value,) in equal])
        pages = run.store.ordered_index_scan(
            collection, self._index.number, places[0], descends=descends, fixed_bytes=fixed_bytes
        )
        if pages is None or not self._check_types(self._index, equal, low, high):
            return None
        return chain.from_iterable(map(self._read, until(run, collection, rows, count, pages)))

    def _is_enough(self) -> bool:
        """Whether it is cheaper by now to read the whole collection once."""
        assert self._asked_max is not None
        self._asked += 1
        if self._asked == self._asked_min:
            self._asked_max = max(self._run.store.count(self._collection) // self._rows_for_one, self._asked_min)
        return self._asked > self._asked_max


def _spans(
    index: Index, equal: Sequence[Sequence[Any]], low: tuple[Any] | None, high: tuple[Any] | None
) -> list[Span] | None:
    return spans(index, IndexCondition(equal, low and low[0], high and high[0], low is not None, high is not None))


def until(
    run: Run, collection: Collection, rows: Sequence[Any], count: int, pieces: Iterator[Iterable[Pair] | None]
) -> Iterator[Sequence[Pair]]:
    """Yield whole pieces while `rows` are fewer than `count`. Where that takes long, the rest is read as it lies."""
    seen: set[bytes] = set()
    whole = 0
    for piece in pieces:
        if piece is None:
            break
        for page in counted(run, paged(piece)):
            yield page
            seen.update([uuid for uuid, _ in page])
        if len(rows) >= count:
            return
        if len(seen) > _ASKED_MIN * _ROWS_FOR_ONE:
            whole = whole or run.store.count(collection)
            if len(seen) > whole * PART_MAX:
                break
    else:
        return
    for others in scanned_pages(run, collection):
        yield [pair for pair in others if pair[0] not in seen]


def counted(run: Run, pages: Iterable[Sequence[Pair]]) -> Iterator[Sequence[Pair]]:
    """Pass on documents that were looked up."""
    for page in pages:
        run.stats.documents_looked_up += len(page)
        yield page
