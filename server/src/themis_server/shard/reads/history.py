"""Reads a shard's history (see `statemachine.history.history_format`) from a view, so that no trim interferes."""

from __future__ import annotations

import heapq
from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from itertools import islice
from operator import attrgetter, itemgetter
from typing import Final

from msgspec.structs import replace

from themis_server.shard.protocol.history_wire import (
    HistoryGap,
    HistoryPart,
    HistoryResult,
    OfCollection,
    OfDocuments,
    OfWrite,
    Overwritten,
    Search,
    ShardSummary,
    Summarize,
    WriteFilter,
)
from themis_server.shard.reads.history_singles import Singles
from themis_server.statemachine import rules
from themis_server.statemachine.history import history_format as stored
from themis_server.statemachine.history.history_format import (
    Directory,
    Extent,
    Kind,
    Part,
    Record,
    Remains,
    Segment,
    TimeIndexEntry,
)
from themis_server.statemachine.state.machine import load_state
from themis_server.storage import keys, values
from themis_server.storage.engine import Reader

_RECORDS_MAX: Final = 2000
_EXAMINED_MAX: Final = 20_000
"""Rows, of one read."""
_RECORD_BYTES: Final = 100
"""What a record takes besides its document."""
_ENTRY: Final = slice(-stored.ENTRY.size, None)
_PLACE: Final = slice(-24, None)
"""The uuid and the version in the key of a record."""
_LAST: Final = attrgetter("last")
_VERSION: Final = slice(-8, None)


class _GapError(Exception):
    """Some of the records of a write are gone."""

    def __init__(self, gap: HistoryGap) -> None:
        super().__init__()
        self.gap = gap


class StoredHistory:
    """The history of a shard. `read` needs a view."""

    def __init__(self, view: Reader, shard: int) -> None:
        self._view = view
        self._shard = shard
        self._segments = stored.load_segments(view, shard)
        self._extents: dict[tuple[int, int], list[Extent]] = {}

    @cached_property
    def _singles(self) -> Singles:
        return Singles(self._view, self._shard, self._segments)

    @cached_property
    def _trimmed(self) -> dict[int, int]:
        return stored.load_trimmed(self._view, self._shard)

    @cached_property
    def _directory(self) -> Directory:
        return stored.load_directory(self._view, self._shard)

    def read(self, part: HistoryPart, served: HistoryResult) -> HistoryResult:
        """Return `served` with the answer to a query."""
        directory, query = self._directory, part.query
        needed = sorted({shard for segment in self._segments for shard in (self._shard, *segment.sources)})
        result = replace(served, horizon=directory.horizon, lost_began_ms=directory.lost_began_ms, needed=needed)
        match query:
            case Search():
                found, end = self._search(query)
                trimmed = [version for one, version in self._trimmed.items() if one in query.wanted.collections]
                return replace(result, found=found, end=end, horizon=max([directory.horizon, *trimmed]))
            case Summarize():
                summaries = self._single_summaries(query.write_ids, query.wanted)
                others = set(query.write_ids).difference([one.write_id for one in summaries])
                summaries += filter(None, [self._summary(write_id, query.wanted) for write_id in others])
                replayed = {one: version for one in others if (version := self._replayed(one))}
                return replace(result, summaries=summaries, replayed=replayed)
            case Overwritten():
                record = self.overwriter(query.collection, query.uuid, query.version)
                return replace(result, records=[] if record is None else [record])
            case OfWrite():
                gap, records = self._gap_in_write(query), self._of_write(query)
            case OfDocuments():
                since = min([version for _, version in query.documents], default=served.version)
                gap, records = self._gap(query.collection, since), self._of_documents(query)
            case OfCollection():
                gap, records = self._gap(query.collection, query.since), self._of_collection(query)
        if gap:
            return replace(result, gap=gap)
        try:
            page, end = _page(records, part.bytes_max)
        except _GapError as error:
            return replace(result, gap=error.gap)
        return replace(result, records=page, end=end)

    def before(self, collection: int, uuid: bytes, version: int) -> bytes | None:
        """Return the stored form that a change has replaced; None if there was none, or the history lacks it."""
        row = self._row_at(collection, uuid, version)
        return row[stored.HEADER.size :] if row is not None and row[0] in (Kind.UPDATED, Kind.DELETED) else None

    def remains(self, collection: int, uuid: bytes, version: int) -> Remains | None:
        """Return what an erasure has left of that form."""
        return stored.decode_remains(self._row_at(collection, uuid, version))

    def next_remains(self, collection: int, uuid: bytes, version: int) -> Remains | None:
        """Return what an erasure has left of the result of a put, if that is here."""
        _, record = next(self._of_documents(OfDocuments(collection, ((uuid, version),))), (b"", None))
        found = None if record is None else self.remains(collection, uuid, record.version)
        return found if found is not None and values.version_of(found.stored) <= version else None

    def _row_at(self, collection: int, uuid: bytes, version: int) -> bytes | None:
        at = bisect_left(self._segments, version, key=_LAST)
        return None if at == len(self._segments) else self._row(self._segments[at], collection, uuid, version)

    def overwriter(self, collection: int, uuid: bytes, version: int) -> Record | None:
        """Return the record that has replaced the result of a put, if it is here."""
        for _, record in self._of_documents(OfDocuments(collection, ((uuid, version),))):
            if record is not None and not record.is_erased:
                return record if record.before is not None and values.version_of(record.before) <= version else None
        return None

    def _extents_in(self, segment: Segment, collection: int) -> list[Extent]:
        if (extents := self._extents.get((segment.number, collection))) is None:
            extents = stored.record_extents(self._view, self._shard, segment, collection)
            self._extents[segment.number, collection] = extents
        return extents

    def _extents_after(self, collection: int, after: int) -> list[Extent]:
        """Return the extents that may have later records of a collection."""
        extents = [one for segment in self._after(after) for one in self._extents_in(segment, collection)]
        return [extent for extent in extents if extent.last > after]

    def _row(self, segment: Segment, collection: int, uuid: bytes, version: int) -> bytes | None:
        """Return the stored record of a change."""
        for extent in self._extents_in(segment, collection):
            if version <= extent.last:
                return self._view.get(stored.records_prefix(self._shard, extent, uuid) + version.to_bytes(8))
        return None

    def _is_dropped(self, collection: int) -> bool:
        return self._view.get(keys.dropped(self._shard, collection)) is not None

    def _gap(self, collection: int, since: int) -> HistoryGap:
        if self._is_dropped(collection):
            return HistoryGap.DROPPED
        if max(self._directory.horizon, self._trimmed.get(collection, 0)) > since:
            return HistoryGap.TRIMMED
        state = load_state(self._view, self._shard)
        skipped = int.from_bytes(self._view.get(stored.gap_key(self._shard, collection)) or b"")
        if (skipped if state.rules >= rules.HISTORY else state.last_version) > since:
            return HistoryGap.UNRECORDED
        return HistoryGap.NONE

    def _gap_in_write(self, query: OfWrite) -> HistoryGap:
        state = load_state(self._view, self._shard)
        if state.rules < rules.HISTORY and state.last_version:
            return HistoryGap.UNRECORDED
        return HistoryGap.TRIMMED if self._directory.lost_began_ms >= query.began_ms else HistoryGap.NONE

    def _gap_in_part(self, part: Part) -> HistoryGap:
        recorded = [collection for collection in part.counts if collection not in part.unrecorded]
        if any(map(self._is_dropped, recorded)):
            return HistoryGap.DROPPED
        is_trimmed = any([part.first <= self._trimmed.get(collection, 0) for collection in recorded])
        return HistoryGap.TRIMMED if is_trimmed else HistoryGap.NONE

    def _after(self, after: int) -> list[Segment]:
        """Return the segments that have later versions."""
        return [segment for segment in self._segments if segment.last > after]

    def _scan(self, prefix: bytes, start: bytes = b"") -> Iterator[tuple[bytes, bytes]]:
        return self._view.scan(prefix + start, keys.after_prefix(prefix))

    def _parts(self, write_id: bytes, after: int) -> Iterator[tuple[Segment, bytes, Part]]:
        """Yield the parts of a write that end after a version, each with its segment and its version."""
        for segment in self._after(after):
            prefix = keys.history(self._shard, segment.number)
            for key, row in self._scan(prefix + stored.PARTS + write_id, (after + 1).to_bytes(8)):
                if key[_VERSION] != stored.REPLAY:
                    yield segment, key[_VERSION], stored.decode_part(row)

    def _replayed(self, write_id: bytes) -> int:
        ending = stored.PARTS + write_id + stored.REPLAY
        rows = [self._view.get(keys.history(self._shard, one.number) + ending) for one in self._segments]
        return min([stored.decode_part(row).first for row in rows if row is not None], default=0)

    def _of_write(self, query: OfWrite) -> Iterator[tuple[bytes, Record | None]]:
        for segment, entry in self._entries(query.write_id, query.after):
            record = stored.decode_record(self._shard, entry, self._row(segment, *stored.ENTRY.unpack(entry)))
            yield entry[_VERSION], replace(record, write_id=query.write_id) if record.is_erased else record

    def _entries(self, write_id: bytes, after: int) -> Iterator[tuple[Segment, bytes]]:
        """Yield the entries of a write after a version; raises `_GapError`."""
        for segment, collection, single in self._singles.find([write_id]):
            if single.version > after:
                yield segment, stored.ENTRY.pack(collection, single.uuid, single.version)
        size, start = stored.ENTRY.size, (after + 1).to_bytes(8)
        for segment, version, part in self._parts(write_id, after):
            if gap := self._gap_in_part(part):
                raise _GapError(gap)
            joined = self._long_entries(segment, version, part) if part.entries is None else part.entries
            entries = [joined[at : at + size] for at in range(0, len(joined), size)]
            for entry in entries[bisect_left(entries, start, key=lambda one: one[_VERSION]) :]:
                yield segment, entry

    def _long_entries(self, segment: Segment, version: bytes, part: Part) -> bytes:
        prefix = keys.history(self._shard, segment.number)
        first = next(collection for collection in part.counts if collection not in part.unrecorded)
        row = self._view.get(prefix + stored.ENTRIES + first.to_bytes(4) + version)
        row = row or self._view.get(prefix + stored.LEGACY_ENTRIES + version)
        assert row is not None
        return row

    def _of_documents(self, query: OfDocuments) -> Iterator[tuple[bytes, Record | None]]:
        for uuid, after in query.documents:
            for extent in self._extents_after(query.collection, after):
                for key, row in self._scan(stored.records_prefix(self._shard, extent, uuid), (after + 1).to_bytes(8)):
                    yield key[_PLACE], stored.decode_record(self._shard, key[_ENTRY], row)

    def _of_collection(self, query: OfCollection) -> Iterator[tuple[bytes, Record | None]]:
        if query.after is None:
            return
        since, start = query.since.to_bytes(8), query.after + b"\0"
        prefixes = [
            stored.records_prefix(self._shard, one) for one in self._extents_after(query.collection, query.since)
        ]
        for key, row in heapq.merge(*[self._scan(one, start) for one in prefixes], key=lambda pair: pair[0][_PLACE]):
            yield key[_PLACE], stored.decode_record(self._shard, key[_ENTRY], row) if key[_VERSION] > since else None

    def _single_summaries(self, write_ids: Sequence[bytes], wanted: WriteFilter) -> list[ShardSummary]:
        summaries = []
        for _, collection, single in self._singles.find(write_ids):
            version, counts = single.version, {collection: [int(kind == single.kind) for kind in Kind]}
            found_at = version if wanted.since <= version <= wanted.until and _passes(wanted, 1, counts) else 0
            write_id = stored.single_id(self._shard, version)
            summaries.append(
                ShardSummary(write_id, single.began_ms, single.user, version, version, found_at, counts, [])
            )
        return summaries

    def _statement(self, segment: Segment, part: Part) -> str:
        key = keys.history(self._shard, segment.number) + stored.STATEMENTS + part.statement
        return (self._view.get(key) or b"").decode() if part.statement else ""

    def _summary(self, write_id: bytes, wanted: WriteFilter) -> ShardSummary | None:
        summary: ShardSummary | None = None
        for segment, ending, part in self._parts(write_id, 0):
            version = int.from_bytes(ending)
            summary = summary or ShardSummary(write_id, part.began_ms, part.user, part.first, 0, 0, {}, [])
            for collection, counts in part.counts.items():
                earlier = summary.counts.get(collection, (0, 0, 0))
                summary.counts[collection] = [one + other for one, other in zip(earlier, counts, strict=True)]
            summary.unrecorded.extend(set(part.unrecorded).difference(summary.unrecorded))
            is_found = wanted.since <= version <= wanted.until and _passes(wanted, part.documents, part.counts)
            found_at, began_ms = version if is_found else summary.found_at, min(summary.began_ms, part.began_ms)
            summary = replace(summary, began_ms=began_ms, last=version, found_at=found_at)
            is_trimmed = summary.is_trimmed or self._gap_in_part(part) == HistoryGap.TRIMMED
            summary = replace(
                summary, is_trimmed=is_trimmed, statement=summary.statement or self._statement(segment, part)
            )
        return summary

    def _search(self, query: Search) -> tuple[list[tuple[int, bytes]], bytes | None]:
        newest: dict[bytes, int] = {}
        end = None
        for count, (version, time_entry) in enumerate(
            self._time_entries(query.wanted, min(query.until, query.wanted.until)), 1
        ):
            if version < query.wanted.since:
                break
            if _passes(query.wanted, time_entry.documents, time_entry.collections):
                newest.setdefault(time_entry.write_id, version)
            if len(newest) == query.limit or count == _EXAMINED_MAX:
                end = version.to_bytes(8)
                break
        return [(version, write_id) for write_id, version in newest.items()], end

    def _time_entries(self, wanted: WriteFilter, until: int) -> Iterator[tuple[int, TimeIndexEntry]]:
        """Yield the versions and time index entries of the writes and parts that may be large enough, newest first."""
        start = (stored.INVERTED - until).to_bytes(8)
        classes = range(stored.size_class(wanted.documents_min), stored.SIZE_CLASSES)
        for segment in reversed(self._segments):
            if segment.first <= until and segment.last >= wanted.since:
                prefix = keys.history(self._shard, segment.number) + stored.TIME_INDEX
                scans = [self._part_time_entries(prefix + bytes([one]), start) for one in classes]
                if wanted.documents_min <= 1:
                    scans += self._singles.time_entries(segment, wanted.collections, until)
                yield from heapq.merge(*scans, key=itemgetter(0), reverse=True)

    def _part_time_entries(self, prefix: bytes, start: bytes) -> Iterator[tuple[int, TimeIndexEntry]]:
        for key, row in self._scan(prefix, start):
            yield stored.INVERTED - int.from_bytes(key[_VERSION]), stored.decode_time_entry(row)


def _passes(wanted: WriteFilter, documents: int, collections: Iterable[int]) -> bool:
    return documents >= wanted.documents_min and not wanted.collections.isdisjoint(collections)


def _page(rows: Iterator[tuple[bytes, Record | None]], room: int) -> tuple[list[Record], bytes | None]:
    """Return the first records of some rows, and the place of the last row if more may follow."""
    page: list[Record] = []
    for count, (place, record) in enumerate(islice(rows, _EXAMINED_MAX), 1):
        if record is not None:
            page.append(record)
            room -= len(record.before or b"") + _RECORD_BYTES
        if room <= 0 or len(page) == _RECORDS_MAX or count == _EXAMINED_MAX:
            return page, place
    return page, None
