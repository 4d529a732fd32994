"""Scans secondary indexes, falling back to a full scan where that is cheaper."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, islice
from typing import Any, Final

from themis_server.indexes.secondary.entries import Index, IndexCondition, Span, parse_field, spans, value_at
from themis_server.indexes.secondary.key_encoding import encode_sortable
from themis_server.query.execution.documents import FieldReader
from themis_server.query.execution.numeric_strings import check_ordering, excluded_mismatch
from themis_server.query.execution.scan import Read, scan_pages
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.storage import attributes
from themis_server.storage.pages import Pair, paged

SELECTIVITY_MAX: Final = 0.1
"""Above this fraction of a collection a full scan is faster, especially with cached columns."""
_SELECTIVITY_STEPS: Final = (0.0, 0.005, 0.025, SELECTIVITY_MAX)
"""The selectivity limits at which alternative indexes are tried in turn. A few entries always qualify."""
_PROBES_MIN: Final = 64
_PROBE_COST: Final = 20
"""The cost of one index probe, in documents scanned to build a hash table."""
_REMOTE_PROBES_MIN: Final = 4
_REMOTE_PROBE_COST: Final = 1000
"""The same when part of the index is on other nodes."""
_TYPE_SAMPLE_MAX: Final = 100

Alternative = tuple[Index, Sequence[Sequence[Any]], tuple[Any] | None, tuple[Any] | None]


class IndexScanner:
    """Reads a collection through an index. A result of None tells the caller to scan instead."""

    def __init__(self, run: Run, collection: Collection, read: Read, index: Index, *, is_joined: bool) -> None:
        """`is_joined`: the caller's fallback is a hash table, which is built only once."""
        self._run = run
        self._collection = collection
        self._read = read
        self._index = index
        self._is_joined = is_joined
        self._is_checked = False
        self._probes = 0
        self._probes_min, self._probe_cost = _PROBES_MIN, _PROBE_COST
        if not run.store.has_all_data:
            self._probes_min, self._probe_cost = _REMOTE_PROBES_MIN, _REMOTE_PROBE_COST
        self._probes_max = self._probes_min if is_joined else None

    def scan(
        self,
        equal: Sequence[Sequence[Any]],
        low: tuple[Any] | None = None,
        high: tuple[Any] | None = None,
        alternatives: Sequence[Alternative] = (),
    ) -> Iterator[Any] | None:
        """Return the documents that match the prefix values, with the next field between the bounds.

        There may be false positives. Returns None if the index is unusable or not selective. `alternatives` are other
        indexes with their arguments; one is used instead if it is far more selective.
        """
        if self._probes_max is not None and self._is_over_budget():
            return None
        candidates = [(candidate, _spans(*candidate)) for candidate in [(self._index, equal, low, high), *alternatives]]
        run, read = self._run, self._read
        for fraction in _SELECTIVITY_STEPS if alternatives else (SELECTIVITY_MAX,):
            for candidate, ranges in candidates:
                if ranges is not None:
                    index = candidate[0]
                    covered = isinstance(read, FieldReader) and index.covers(read.names)
                    pages = run.store.index_scan(self._collection, index.number, ranges, fraction, covered=covered)
                    if pages is not None and self._check_types(*candidate):
                        return chain.from_iterable(map(read, count_lookups(run, pages)))
        return None

    def _check_types(
        self, index: Index, equal: Sequence[Sequence[Any]], low: tuple[Any] | None, high: tuple[Any] | None
    ) -> bool:
        """Give the warning that a full scan would give for mistyped values, such as string prices and `price < 100`.

        The index is probed once per query. Returns False if there are so many candidates that a full scan is needed.
        """
        mismatch = None if self._is_checked else excluded_mismatch(low, high)
        if mismatch is None:
            return True
        ranges = _spans(index, equal, (mismatch.low,), (mismatch.high,))
        pages = (
            None
            if ranges is None
            else self._run.store.index_scan(self._collection, index.number, ranges, SELECTIVITY_MAX)
        )
        if pages is None:
            return False
        self._is_checked = True
        names = parse_field(index.fields[len(equal)]).names
        read = attributes.reader(names[:1])
        for _, stored in islice(chain.from_iterable(pages), _TYPE_SAMPLE_MAX):
            check_ordering(self._run, value_at(read.row(stored)[0], names[1:]), mismatch.bound)
        return True

    def scan_ordered(
        self,
        rows: Sequence[Any],
        count: int,
        equal: Sequence[Sequence[Any]],
        low: tuple[Any] | None,
        high: tuple[Any] | None,
        *,
        descends: bool,
    ) -> Iterator[Any] | None:
        """Return documents in index order until `rows` has `count` entries; None if a full scan is needed."""
        ranges = _spans(self._index, equal, low, high)
        if ranges is None:
            return None
        run, collection = self._run, self._collection
        fixed_bytes = sum([len(encode_sortable(value)) for (value,) in equal])
        pages = run.store.ordered_index_scan(
            collection, self._index.number, ranges[0], descends=descends, fixed_bytes=fixed_bytes
        )
        if pages is None or not self._check_types(self._index, equal, low, high):
            return None
        return chain.from_iterable(map(self._read, read_until(run, collection, rows, count, pages)))

    def _is_over_budget(self) -> bool:
        """Count a probe, and return whether building a hash table has become cheaper."""
        assert self._probes_max is not None
        self._probes += 1
        if self._probes == self._probes_min:
            self._probes_max = max(self._run.store.count(self._collection) // self._probe_cost, self._probes_min)
        return self._probes > self._probes_max


def _spans(
    index: Index, equal: Sequence[Sequence[Any]], low: tuple[Any] | None, high: tuple[Any] | None
) -> list[Span] | None:
    return spans(index, IndexCondition(equal, low and low[0], high and high[0], low is not None, high is not None))


def read_until(
    run: Run, collection: Collection, rows: Sequence[Any], count: int, batches: Iterator[Iterable[Pair] | None]
) -> Iterator[Sequence[Pair]]:
    """Yield entire batches until `rows` has `count` entries. If that takes too many, scan the rest unordered."""
    seen: set[bytes] = set()
    total = 0
    for batch in batches:
        if batch is None:
            break
        for page in count_lookups(run, paged(batch)):
            yield page
            seen.update([uuid for uuid, _ in page])
        if len(rows) >= count:
            return
        if len(seen) > _PROBES_MIN * _PROBE_COST:
            total = total or run.store.count(collection)
            if len(seen) > total * SELECTIVITY_MAX:
                break
    else:
        return
    for others in scan_pages(run, collection):
        yield [pair for pair in others if pair[0] not in seen]


def count_lookups(run: Run, pages: Iterable[Sequence[Pair]]) -> Iterator[Sequence[Pair]]:
    """Pass pages through, counting their documents as looked up."""
    for page in pages:
        run.stats.documents_looked_up += len(page)
        yield page
