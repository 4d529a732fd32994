"""Reads index entries in sort order, merged over shards and spans.

A *tie* is a set of entries that agree in the sorted fields. Batches end where a tie ends. A long tie is read again on
its own: by the next fields if they have the other direction, and at last in scan order, as a stable sort would leave
it. The entry keys that come out lack the fixed fields of their spans, so that they compare across spans.
"""

from __future__ import annotations

import heapq
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, groupby, islice
from operator import itemgetter
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.indexes.secondary.entries import FIELDS_MAX, IndexRanges, ScanOrder, Ties
from themis_server.indexes.secondary.key_encoding import invert, is_scalar_encoding, leading_values
from themis_server.indexes.secondary.lookup import MATCHES_ALWAYS_ALLOWED, document_count, document_key, shard_keys
from themis_server.storage import keys
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.pages import PagedReader

_BATCH_MAX: Final = 256
_SECOND_BATCH: Final = 8
"""An ordered scan first reads what is wanted. If filters have dropped some of that, batches grow from this size."""
_PAGE_SLACK: Final = 3
"""What a shard's first page holds beyond its even share."""
_SHORT_TIE: Final = 8
"""So many surplus documents cost less than seeking again."""
_TIES_MAX: Final = 10_000
_DENSE_SHARE: Final = 10
"""If one in so many documents of a shard matches, trying them in turn is cheaper than sorting their entries."""
_ENTRY_AT: Final = len(keys.index_prefix(0, 0, 0))
_ENTRY: Final = slice(_ENTRY_AT, -UUID_BYTES)
_entry_and_uuid: Final = itemgetter(slice(_ENTRY_AT, None))
_uuid: Final = itemgetter(slice(-UUID_BYTES, None))


class _TooManyEntriesError(Exception):
    """The next batch would exceed a limit."""


class _Run(msgspec.Struct, frozen=True):
    """A span of one index, whose entries all begin with `fixed`; `prefixes` has the index's key prefix by shard."""

    prefixes: Sequence[bytes]
    fixed: bytes
    start: bytes
    end: bytes

    def without_fixed(self, entries: Iterable[bytes]) -> Iterable[bytes]:
        at = _ENTRY_AT + len(self.fixed)
        return [key[:_ENTRY_AT] + key[at:] for key in entries] if self.fixed else entries

    def within(self, tie: bytes) -> _Run:
        first = self.fixed + tie
        return replace(self, start=max(self.start, first), end=min(self.end, keys.after_prefix(first)))

    def beyond(self, tie: bytes, descends: bool) -> _Run:
        if descends:
            return replace(self, end=min(self.end, self.fixed + tie))
        return replace(self, start=max(self.start, keys.after_prefix(self.fixed + tie)))


class BatchSizes(msgspec.Struct):
    """The sizes of a scan's batches: first what is wanted, then growing from a few."""

    wanted: int
    """What is still wanted; the caller deducts what it delivers."""
    _growing: int = 0

    def take(self) -> int:
        """Return the size of the next batch."""
        if self.wanted > 0:
            return min(self.wanted, _BATCH_MAX)
        self._growing = min(2 * self._growing, _BATCH_MAX) or _SECOND_BATCH
        return self._growing


class OrderedEntries:
    """One ordered read of the indexes of a collection in some shards."""

    def __init__(
        self, state: PagedReader, shards: tuple[int, ...], collection: int, order: ScanOrder, sorted_max: int
    ) -> None:
        """`sorted_max` limits the entries that are read only to bring ties into scan order."""
        self._state = state
        self._shards = shards
        self._collection = collection
        self._order = order
        self._sorted_left = sorted_max
        self._surplus_max = order.surplus_max or _TIES_MAX
        self._sizes = BatchSizes(order.wanted)

    def batches(self, ranges: IndexRanges) -> Iterator[list[bytes] | None]:
        """Yield entry keys as `Store.ordered_index_scan` yields documents, but in any order within a batch."""
        order, fixed_bytes = self._order, iter(self._order.fixed_bytes)
        runs = [
            _Run(shard_keys(self._shards, self._collection, index)[1], start[: next(fixed_bytes)], start, end)
            for index, spans in ranges
            for start, end in spans
        ]
        try:
            if not order.descending and order.ties is Ties.WHOLE:
                bounds = [(prefix + run.start, prefix + run.end) for run in runs for prefix in run.prefixes]
                yield self._as_one(self._state.scan_ranges(bounds))
                return
            batches = self._sorted(runs, 0, order.descending) if order.descending else self._scanned(runs)
            if order.ties.skips:
                batches = (representatives(batch, order) for batch in batches)
            for batch in batches if order.wanted else [self._as_one(batches)]:
                self._sizes.wanted -= len(batch)
                yield batch
        except _TooManyEntriesError:
            yield None

    def _as_one(self, batches: Iterable[list[bytes]]) -> list[bytes]:
        entries_max = self._order.wanted + self._surplus_max
        if len(entries := list(islice(chain.from_iterable(batches), entries_max + 1))) > entries_max:
            raise _TooManyEntriesError
        return entries

    def _size(self) -> int:
        return 1 if self._order.ties.skips else self._sizes.take()

    def _sorted(self, runs: list[_Run], at: int, descending: tuple[bool, ...]) -> Iterator[list[bytes]]:
        """Yield batches in the order of the fields that begin at an offset of the entries."""
        descends, ties = descending[0], self._order.ties
        fields = (*descending, not descends).index(not descends)
        entries, batch = self._merged(runs, descends), list[bytes]()
        if self._order.offset and not at:
            entries = islice(entries, self._order.offset, None)
        while batch := [*batch, *islice(entries, (size := self._size()) - len(batch))]:
            if len(batch) < size:  # no entry is left that could tie
                yield batch
                return
            values, is_exact = leading_values(entry := batch[-1][_ENTRY], at, fields)
            tie = entry[:at] + b"".join(values)
            is_exact = scalar_prefix(tie) is not None if ties.skips else is_exact
            can_split = is_exact and (fields < len(descending) or ties is not Ties.WHOLE)
            for _ in range(1 + (_SHORT_TIE if can_split else self._surplus_max)):
                if (following := next(entries, None)) is None or not following.startswith(tie, _ENTRY_AT):
                    yield batch
                    batch = [] if following is None else [following]
                    break
                batch.append(following)
            else:
                if before := [key for key in batch if not key.startswith(tie, _ENTRY_AT)]:
                    yield before
                if not can_split:
                    raise _TooManyEntriesError
                yield from self._long_tie([run.within(tie) for run in runs], tie, batch[-1], descending[fields:])
                runs = [run.beyond(tie, descends) for run in runs]
                entries, batch = self._merged(runs, descends), []

    def _long_tie(self, runs: list[_Run], tie: bytes, one: bytes, further: tuple[bool, ...]) -> Iterable[list[bytes]]:
        ties = self._order.ties
        if further:
            return self._sorted(runs, len(tie), further)
        if ties is Ties.ANY:
            return [[one]]
        return islice(self._scanned(runs), 1 if ties.skips else None)

    def _merged(self, runs: list[_Run], descends: bool) -> Iterator[bytes]:
        """Merge runs. Each shard first gives little more than its share of what is wanted, which usually suffices."""
        first = min(max(self._sizes.wanted, 0), _BATCH_MAX) // (len(runs) * len(self._shards) or 1) + _PAGE_SLACK
        found: list[bytes] = []
        cuts: list[bytes] = []
        rests: list[Iterator[bytes]] = []
        for run in runs:
            pages = self._state.first_keys(run.prefixes, run.start, run.end, first, descends)
            for page in pages:
                if len(page) == first:
                    rests.append(rest := self._entries_from(run, [page.pop()], first, descends))
                    cuts.append(next(rest))
            found += run.without_fixed(chain.from_iterable(pages))
        if not cuts:
            return iter(sorted(found, key=_entry_and_uuid, reverse=descends))
        # No unread entry precedes the nearest cut. Beyond it, a shard is read on once the merge has passed its cut.
        found.append(nearest := (max if descends else min)(cuts, key=_entry_and_uuid))
        found.sort(key=_entry_and_uuid, reverse=descends)
        at = found.index(nearest)
        sources = [chain([cut], rest) for cut, rest in zip(cuts, rests, strict=True)]
        return chain(found[:at], heapq.merge(found[at + 1 :], *sources, key=_entry_and_uuid, reverse=descends))

    def _entries_from(self, run: _Run, page: list[bytes], size: int, descends: bool) -> Iterator[bytes]:
        """Yield a page of a run, and the rest of its shard. It holds no storage iterator: there may be thousands."""
        yield from run.without_fixed(page)
        is_full = True
        while is_full:
            prefix, last, size = page[-1][:_ENTRY_AT], page[-1][_ENTRY_AT:], min(2 * size, _BATCH_MAX)
            start, end = (run.start, last) if descends else (last + b"\0", run.end)
            (page,) = self._state.first_keys([prefix], start, end, size, descends) or [[]]
            is_full = len(page) == size
            yield from run.without_fixed(page)

    def _scanned(self, runs: list[_Run]) -> Iterator[list[bytes]]:
        """Yield batches in scan order: by shard, and then by uuid."""
        shards = sorted(range(len(self._shards)), key=self._shards.__getitem__)
        entries = chain.from_iterable(self._by_uuid(runs, shard) for shard in shards)
        distinct = (next(same) for _, same in groupby(entries, _uuid))
        while batch := list(islice(distinct, self._size())):
            yield batch

    def _by_uuid(self, runs: list[_Run], at: int) -> Iterable[bytes]:
        """Return the entries in the shard at a position. Those of a span of one value are in uuid order already."""
        sources, unsorted, first = list[Iterable[bytes]](), list[bytes](), _SECOND_BATCH
        for run in runs:
            prefix = run.prefixes[at]
            if not (pages := self._state.first_keys([prefix], run.start, run.end, first, False)):
                continue
            (page,) = pages
            entries = (
                iter(run.without_fixed(page)) if len(page) < first else self._entries_from(run, page, first, False)
            )
            if run.end <= keys.after_prefix(page[0][_ENTRY]):
                sources.append(entries)
                continue
            while some := list(islice(entries, _BATCH_MAX)):
                unsorted += some
                if not self._order.descending and self._is_dense(len(unsorted), self._shards[at]):
                    stored = self._state.scan_keys(*keys.entity_range(self._shards[at], self._collection), first=first)
                    return (prefix + _uuid(key) for key in chain.from_iterable(stored))
                self._sorted_left -= len(some)
                if self._sorted_left < 0:
                    raise _TooManyEntriesError
        unsorted.sort(key=_uuid)
        return heapq.merge(unsorted, *sources, key=_uuid) if sources else unsorted

    def _is_dense(self, matches: int, shard: int) -> bool:
        if matches <= MATCHES_ALWAYS_ALLOWED:
            return False
        return matches * _DENSE_SHARE > document_count(self._state, [shard], self._collection)


def tie_of(entry: bytes, descending: Sequence[bool]) -> tuple[bytes, bool]:
    """Return bytes that ascend in sort order, given the sorted fields of an entry; and whether none is lossy."""
    values, is_exact = leading_values(entry, 0, len(descending))
    return b"".join([invert(one) if back else one for one, back in zip(values, descending, strict=False)]), is_exact


def position_of(key: bytes, order: ScanOrder) -> bytes:
    """Return bytes that ascend from batch to batch. Entry keys with the same position are in one batch."""
    tie, is_exact = tie_of(key[_ENTRY], order.descending)
    return tie + document_key(key) if is_exact and order.ties is Ties.SPLIT else tie


def scalar_prefix(entry: bytes, fields: int = FIELDS_MAX) -> bytes | None:
    """Return the first values of an entry if they are exact scalars. Equal arrays and objects may differ in nulls."""
    values, is_exact = leading_values(entry, 0, fields)
    return b"".join(values) if is_exact and all(map(is_scalar_encoding, values)) else None


def representatives(entries: Iterable[bytes], order: ScanOrder) -> list[bytes]:
    """Return the first entry key of each tie in scan order; all, if it has no `scalar_prefix`."""
    found: dict[bytes, bytes] = {}
    for key in sorted(entries, key=document_key):
        found.setdefault(scalar_prefix(key[_ENTRY], len(order.descending)) or key, key)
    return list(found.values())


def in_batches(positioned: Sequence[tuple[bytes, bytes]], wanted: int, first_min: int = 0) -> Iterator[list[bytes]]:
    """Split sorted (position, key) pairs into batches of keys."""
    sizes, start = BatchSizes(wanted), 0
    while start < len(positioned):
        end = max(start + sizes.take(), first_min) if wanted else len(positioned)
        while end < len(positioned) and positioned[end][0] == positioned[end - 1][0]:
            end += 1
        yield [key for _, key in positioned[start:end]]
        sizes.wanted, start = wanted - end, end
