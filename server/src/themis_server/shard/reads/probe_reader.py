"""Answers probes from one point-in-time view of some shards, within limits."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from itertools import compress
from typing import Final

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import ScanOrder, Ties
from themis_server.indexes.secondary.lookup import (
    MATCHES_ALWAYS_ALLOWED,
    document_key,
    document_keys,
    is_complete,
    shard_keys,
)
from themis_server.indexes.secondary.ordered import OrderedEntries, position_of
from themis_server.query.scatter.probes import (
    NO_MATCHES,
    TOO_LONG,
    UNUSABLE,
    IndexProbe,
    Matches,
    ScanProbe,
    Selection,
    ShardProbe,
    Status,
    ValueProbe,
)
from themis_server.statemachine.state.index_dependencies import decode_vector
from themis_server.storage import keys
from themis_server.storage.pages import STEP, PagedReader, Pair, values_within
from themis_server.storage.placement import is_prefix_placed
from themis_server.worker.reads.secondary_indexes import SORTED_ENTRIES_MAX, IndexReader

Selector = Callable[[Selection, Sequence[Pair]], Sequence[bool] | None]
"""Returns whether each document is selected; None if it cannot tell."""

DOCUMENTS_MAX: Final = 1000
_ENTRIES_MAX: Final = 10_000
_SEEKS_MAX: Final = 4000
_BYTES_MAX: Final = 1 << 20
"""The limits of a short probe. Each takes the event loop a few milliseconds."""
_MATCHES_MAX: Final = 2000
"""The most documents that a short probe returns, over all shards."""
_SCANNED_MAX: Final = 300
"""The size of a small collection, over all shards."""
_LONG_MATCHES_MAX: Final = 1_000_000
"""The most keys that a long probe returns, over all shards."""
_UNFILTERED_FACTOR: Final = 4
"""An ordered probe whose selection cannot be applied sends this many times as much as is wanted."""
_DEVIATIONS: Final = 5
_UUID: Final = slice(-16, None)


class ProbeReader:
    """The probes of one request. Any thread, unless it has a selector."""

    def __init__(
        self, rows: PagedReader, groups: tuple[int, ...], share: float, bytes_max: int, select: Selector | None = None
    ) -> None:
        """`share` is the fraction of all documents that the shards should have; `bytes_max` limits each result."""
        self._rows = rows
        self._groups = groups
        self._share = share
        self._bytes_max = bytes_max
        self._select = select
        self._complete: set[tuple[int, int]] = set()
        self._has_dependencies: set[int] = set()
        """The global indexes whose version vector an earlier result has."""

    def read(self, probe: ShardProbe) -> Matches:
        """Return the result of a probe."""
        if isinstance(probe, ScanProbe):
            return self._scan(probe)
        if isinstance(probe, ValueProbe):
            return self._values(probe)
        found = self._index(probe)
        if not is_prefix_placed(probe.collection) or probe.collection in self._has_dependencies or found.status:
            return found
        self._has_dependencies.add(probe.collection)
        rows = self._rows.multi_get([keys.index_dependencies(group, probe.collection) for group in self._groups])
        return replace(found, dependencies=tuple([one for row in rows if row for one in decode_vector(row)]))

    def _index(self, probe: IndexProbe) -> Matches:
        for index, spans in probe.ranges:
            if (probe.collection, index) not in self._complete:
                if not is_complete(self._rows, self._groups, probe.collection, index):
                    return UNUSABLE
                self._complete.add((probe.collection, index))
            if probe.part_max is None and len(spans) * len(self._groups) > _SEEKS_MAX:
                return TOO_LONG
        if probe.order is not None:
            return self._first(probe, probe.order)
        return self._count(probe) if probe.is_count else self._all(probe)

    def _quota(self, total: int) -> int:
        """Return how many of `total` randomly placed documents these shards almost never exceed."""
        return min(total, _with_margin(total * self._share))

    def _room(self, probe: IndexProbe) -> int:
        return min(self._bytes_max, _BYTES_MAX) if probe.part_max is None else self._bytes_max

    def _size(self, collection: int) -> int:
        return IndexReader(self._rows, self._groups).document_count(collection)

    def _is_dropped(self, collection: int) -> bool:
        marks = self._rows.multi_get([keys.dropped(group, collection) for group in self._groups])
        return any(mark is not None for mark in marks)

    def _values(self, probe: ValueProbe) -> Matches:
        wanted = [
            keys.entity_prefix(one, probe.collection) + uuid for one, uuid in probe.entities if one in self._groups
        ]
        found = _Documents(self._rows, min(self._bytes_max, _BYTES_MAX), None, None)
        if len(wanted) > DOCUMENTS_MAX or not found.add([key[_UUID] for key in wanted], wanted):
            return TOO_LONG
        if len(found.keys) < len(wanted) and self._is_dropped(probe.collection):
            return UNUSABLE
        return found.matches(len(wanted), None)

    def _scan(self, probe: ScanProbe) -> Matches:
        if self._is_dropped(probe.collection):
            return UNUSABLE
        size = self._size(probe.collection)
        if probe.is_count:
            return Matches(count=size)
        if size > self._quota(_SCANNED_MAX):
            return TOO_LONG
        pairs, room = list[Pair](), min(self._bytes_max, _BYTES_MAX)
        for group in self._groups:
            for page in self._rows.scan(*keys.entity_range(group, probe.collection)):
                pairs += page
                if (room := room - sum([len(stored) for _, stored in page])) < 0:
                    return TOO_LONG
        return Matches(Status.OK, len(pairs), [key for key, _ in pairs], [stored for _, stored in pairs])

    def _entry_pages(self, probe: IndexProbe) -> Iterator[list[bytes]]:
        return self._rows.scan_ranges(
            [
                (prefix + start, prefix + end)
                for index, spans in probe.ranges
                for prefix in shard_keys(self._groups, probe.collection, index)[1]
                for start, end in spans
            ]
        )

    def _count(self, probe: IndexProbe) -> Matches:
        count = 0
        for page in self._entry_pages(probe):
            count += len(page)
            if count > _ENTRIES_MAX and probe.part_max is None:
                return TOO_LONG
        return Matches(count=count)

    def _all(self, probe: IndexProbe) -> Matches:
        stops_after = None if probe.selection is None else probe.selection.stops_after
        entries, entries_max = (
            list[bytes](),
            min(DOCUMENTS_MAX, self._quota(_MATCHES_MAX)) if stops_after is None else _ENTRIES_MAX,
        )
        if probe.part_max is not None:
            selective = _with_margin(probe.part_max * self._size(probe.collection))
            entries_max = min(max(selective, MATCHES_ALWAYS_ALLOWED), self._quota(_LONG_MATCHES_MAX))
        for page in self._entry_pages(probe):
            entries += page
            if len(entries) > entries_max:
                return TOO_LONG
        if not entries:
            return NO_MATCHES
        wanted = document_keys(entries)
        if probe.part_max is not None and not probe.is_covered:  # the coordinator may yet prefer a scan, or stop early
            return Matches(Status.OK, len(entries), wanted, [b""] * len(wanted))
        sources = {document_key(entry): entry for entry in entries} if probe.is_covered else {}
        found = _Documents(self._rows, self._room(probe), probe.selection, self._select)
        size = len(wanted) if stops_after is None else max(stops_after, 1)
        while batch := wanted[found.read : found.read + size]:
            if probe.part_max is None and found.read + len(batch) > DOCUMENTS_MAX:
                return TOO_LONG
            if not found.add(batch, batch, [sources[key] for key in batch] if sources else None):
                return Matches(Status.OK, len(entries), wanted, [b""] * len(wanted))
            if stops_after is not None and found.selected >= stops_after:
                break
            size = max(size, STEP)
        return found.matches(len(entries), None)

    def _first(self, probe: IndexProbe, order: ScanOrder) -> Matches:
        is_scan_order = not order.descending and order.ties is Ties.SPLIT
        if not (is_scan_order or order.ties.skips):  # otherwise one shard may have all that is wanted
            surplus_max = order.surplus_max and self._quota(order.surplus_max)
            order = order._replace(wanted=self._quota(order.wanted), surplus_max=surplus_max)
        examined_max = (
            math.inf if order.examined_max is None else order.examined_max * (1 if is_scan_order else self._share)
        )
        sorted_max = _ENTRIES_MAX if probe.part_max is None else SORTED_ENTRIES_MAX
        if order.offset:
            order = order._replace(offset=int(order.offset * self._share))
            if probe.part_max is None and order.offset > _ENTRIES_MAX:
                return TOO_LONG
        found = _Documents(self._rows, self._room(probe), probe.selection, self._select)
        for batch in OrderedEntries(self._rows, self._groups, probe.collection, order, sorted_max).batches(
            probe.ranges
        ):
            if batch is None or (probe.part_max is None and found.read + len(batch) > DOCUMENTS_MAX):
                return TOO_LONG
            if not found.add(batch, list(map(document_key, batch))):
                return TOO_LONG
            wanted = order.wanted * (1 if found.is_filtered else _UNFILTERED_FACTOR)
            if is_scan_order and len(found.keys) > wanted > 0:
                return found.matches(0, position_of(found.keys[wanted - 1], order), wanted)
            if wanted and (len(found.keys) >= wanted or found.read >= examined_max):
                return found.matches(0, max([position_of(key, order) for key in batch]))
        return found.matches(0, None)


def _with_margin(mean: float) -> int:
    return math.ceil(mean + _DEVIATIONS * math.sqrt(mean)) + 2


class _Documents:
    """The documents of one result, which are read and filtered in batches."""

    def __init__(self, rows: PagedReader, room: int, selection: Selection | None, select: Selector | None) -> None:
        self._rows = rows
        self._room = room
        self._selection = selection
        self._select = select
        self.keys: list[bytes] = []
        self._values: list[bytes] = []
        self.read = 0
        self.selected = 0
        """How many are known to pass the selection."""

    def add(self, labels: list[bytes], wanted: list[bytes], covering: list[bytes] | None = None) -> bool:
        """Read the documents at some keys, or the entries that cover them; return False if they are too large."""
        if covering is not None:
            excerpts = self._rows.multi_get(covering)
            wanted = [entry if excerpt else key for key, entry, excerpt in zip(wanted, covering, excerpts, strict=True)]
        stored, self._room = values_within(self._rows, wanted, self._room)
        if self._room <= 0:
            return False
        self.read += len(wanted)
        labels, values = list(compress(labels, stored)), list(filter(None, stored))
        if self._selection is not None and self._select is not None:
            passing = self._select(self._selection, list(zip([key[_UUID] for key in labels], values, strict=True)))
            if passing is None:
                self._select = None  # it may have used up its time
            else:
                labels, values = list(compress(labels, passing)), list(compress(values, passing))
                self.selected += len(labels)
        self.keys += labels
        self._values += values
        return True

    @property
    def is_filtered(self) -> bool:
        return self._selection is None or self._select is not None

    def matches(self, count: int, horizon: bytes | None, first: int | None = None) -> Matches:
        return Matches(Status.OK, count, self.keys[:first], self._values[:first], horizon, self.read - len(self.keys))
