"""Reading what an index leads to, where that is less than to read a collection."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain
from typing import Any, Final

from themis_server.query.execution.documents import Fields
from themis_server.query.execution.numeric_texts import mismatching_range
from themis_server.query.execution.reading import Read, scanned_pages
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.storage.indexing import Asked, Index, Span, spans
from themis_server.storage.pages import Pair, paged
from themis_server.storage.sortable import sortable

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
        self._asked = 0
        self._asked_min, self._rows_for_one = _ASKED_MIN, _ROWS_FOR_ONE
        if not run.store.has_all:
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
        for part in _PARTS if rivals else (PART_MAX,):
            for way, places in ways:
                if (found := self._within(way[0], places, part)) is not None:
                    return self._or_mismatching(found, way)
        return None

    def _within(self, index: Index, places: list[Span] | None, part: float) -> Iterator[Any] | None:
        if places is None:
            return None
        run, read = self._run, self._read
        covered = isinstance(read, Fields) and index.covers(read.names)
        pages = run.store.found(self._collection, index.number, places, part, covered=covered)
        return None if pages is None else chain.from_iterable(map(read, counted(run, pages)))

    def _or_mismatching(self, found: Iterator[Any], way: Rival) -> Iterator[Any] | None:
        """Return what a range found; if that is nothing, the documents about which a scan would warn.

        Prices stored as strings are outside the range of `price < 100`. The condition drops them, and says why.
        """
        index, equal, low, high = way
        mismatching = mismatching_range(*(low or ()), *(high or ()))
        if mismatching is None:
            return found
        for document in found:
            return chain([document], found)
        return self._within(index, _spans(index, equal, mismatching[:1], mismatching[1:]), PART_MAX)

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
        fixed_bytes = sum([len(sortable(value)) for (value,) in equal])
        pages = run.store.in_order(
            collection, self._index.number, places[0], descends=descends, fixed_bytes=fixed_bytes
        )
        if pages is None:
            return None
        found = chain.from_iterable(map(self._read, until(run, collection, rows, count, pages)))
        return self._or_mismatching(found, (self._index, equal, low, high))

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
    return spans(index, Asked(equal, low and low[0], high and high[0], low is not None, high is not None))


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
