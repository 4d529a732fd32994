"""Columnar scans: a column file, merged in scan order with the rows written since it was built.

The node's `derived.registry` replies to `FindColumns` with no file, a file and the keys changed since, or a file to
build.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from contextlib import nullcontext
from pathlib import Path
from typing import Any, Final, NamedTuple, TypeVar

import msgspec
import numpy as np
import numpy.typing as npt

from themis_server.indexes.columnar.column_file import (
    BytesArray,
    CardinalityExceeded,
    ColumnFile,
    ColumnFileBuilder,
    IntArray,
)
from themis_server.indexes.paths import PathReader
from themis_server.indexes.segments import KEY_BYTES, Keys, Segment, key_array, key_list
from themis_server.indexes.vector.vector_segment import VectorSegment
from themis_server.query.store import (
    Collection,
    ColumnBatch,
    ColumnDelta,
    DictionaryColumn,
    EndpointColumn,
    Predicate,
    ReadStored,
)
from themis_server.storage import exact_json, keys
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.pages import STEP, KeyReader, values_at
from themis_server.worker.processes.memory import MemoryLimit
from themis_server.worker.protocol.channel import Channel
from themis_server.worker.protocol.column_messages import (
    NOT_WRITTEN,
    DerivedFileInfo,
    FindColumns,
    ReportColumnsBuilt,
    ReportScan,
    WatchCollections,
)
from themis_server.worker.protocol.messages import LogWarning
from themis_server.worker.reads.open_files import OpenColumnFiles
from themis_server.worker.reads.read_progress import ReadProgress
from themis_server.worker.reads.snapshot import Snapshot

_FIRST_ROWS: Final = 64
"""Batches grow from this size, as a LIMIT may need only the first."""
_BATCH_ROWS: Final = 65_536
"""Rows per vectorized batch."""
_LONG_SCAN_ROWS: Final = 10_000
_COMBINATIONS_MAX: Final = 4096
"""Equal rows are counted if their attributes have at most this many combinations of values."""
_TESTED_VALUES_MAX: Final = 10_000
"""A pre-filter is not evaluated on an attribute with more distinct values than this."""
_KEY_PARTS: Final = np.dtype([("prefix", f"S{KEY_BYTES - UUID_BYTES}"), ("uuid", f"S{UUID_BYTES}")])

T = TypeVar("T")

_file_info = msgspec.msgpack.Decoder(DerivedFileInfo | None)


class PreFilterSpec(NamedTuple):
    """The arguments of a `PreFilter`: which vectors of a segment belong to entities that may satisfy the predicates."""

    tests: Sequence[tuple[npt.NDArray[np.uint16], bytes]] = ()
    untested: Sequence[int] = ()


Passing = Callable[[Segment[VectorSegment]], PreFilterSpec]
"""Returns which entities of a segment can match."""


class ColumnProvider:
    """Finds or builds the column files of one query, as of its snapshot."""

    def __init__(self, files: OpenColumnFiles, channel: Channel, limit: MemoryLimit) -> None:
        self._files = files
        self._channel = channel
        self._limit = limit
        self._is_watching = False
        self._requested: set[tuple[int, tuple[str, ...]]] = set()
        self._searched: dict[tuple[int, tuple[str, ...]], tuple[Snapshot, MergedColumns | None]] = {}

    def watch(self, collections: Iterable[Collection | None]) -> None:
        """Announce a full scan. It can build a file only if this precedes the query's snapshot."""
        if not self._is_watching:
            self._is_watching = True
            self._channel.notify(WatchCollections(self._channel.next_number(), [one.id for one in collections if one]))

    def find(
        self,
        collection: int,
        names: Sequence[str],
        snapshot: Snapshot,
        progress: ReadProgress | None = None,
        *,
        reads_all: bool = False,
        is_search: bool = False,
    ) -> MergedColumns | None:
        """Return columns for some attributes, building the file if the node asks for that; None if there is no file."""
        if collection not in snapshot.columns:
            return None
        channel, wanted = self._channel, tuple(names)
        request = FindColumns(channel.next_number(), collection, wanted, reads_all, is_search)
        found = _file_info.decode(channel.call(request))
        if found is None:
            return None
        try:
            with self._limit.lifted():  # the file outlives this query
                if found.build_attributes:
                    columns = self._build(found, collection, snapshot.stored, progress)
                else:
                    columns = self._files.open(found.path)
        except CardinalityExceeded:
            return None
        except OSError as error:
            if found.build_attributes:
                channel.send(LogWarning(f"cannot build the column file: {error}"))
            elif not isinstance(error, FileNotFoundError):
                channel.send(LogWarning(f"cannot read the column file: {error}"))
            return None  # or a newer file has replaced it
        changed = () if found.build_attributes else found.changed
        if unresolved := snapshot.unresolved_keys(collection):
            changed = tuple({*changed, *unresolved})
        return MergedColumns(columns, wanted, changed, collection, snapshot, self._limit)

    def request(self, collection: int, names: tuple[str, ...]) -> None:
        """Announce that a search may need columns. It can build a file only if this precedes the query's snapshot."""
        if names and (collection, names) not in self._requested:
            self._requested.add((collection, names))
            self._channel.notify(ReportScan(self._channel.next_number(), collection, names, is_search=True))

    def find_for_search(
        self, collection: int, snapshot: Snapshot, names: tuple[str, ...], reads_all: bool
    ) -> MergedColumns | None:
        """Like `find`, but ask the node only once, since a search may be repeated for many rows."""
        known = self._searched.get((collection, names))
        if known is None or known[0] is not snapshot:
            found = self.find(collection, names, snapshot, reads_all=reads_all, is_search=True)
            known = self._searched[collection, names] = snapshot, found
        return known[1]

    def _build(
        self, wanted: DerivedFileInfo, collection: int, snapshot: Snapshot, progress: ReadProgress | None
    ) -> ColumnFile:
        """Build a file. It is opened before it is reported, as the node may delete it at once."""
        channel, names, rows, size = self._channel, wanted.build_attributes, 0, NOT_WRITTEN
        try:
            old = self._files.open(wanted.base_path) if wanted.base_path else None
            with self._files.files.create(Path(wanted.path)) as file:
                builder = ColumnFileBuilder(file, names, wanted.values_max, old)
                if old is None:
                    for shard in sorted(snapshot.shards):
                        pages = snapshot.scan_with_keys(collection, shard)
                        builder.add_shard(shard, pages if progress is None else progress.counted(pages))
                else:
                    MergedColumns(old, names, wanted.changed, collection, snapshot, self._limit).merge_into(builder)
                written = builder.finish()
            rows, size = builder.rows, written
            self._files.unmap([wanted.base_path])
            return self._files.open(wanted.path)
        except CardinalityExceeded as error:
            if not wanted.base_path:  # an old dictionary also has values that no document has any more
                names, size = (error.name,), 0
            raise
        finally:
            channel.wait_reply(
                channel.request(ReportColumnsBuilt(channel.next_number(), wanted.path, names, rows, size))
            )

    def report_scan(self, collection: int, names: Sequence[str], rows: int) -> None:
        """Report a long scan to the node, so that the next one builds a column file."""
        if rows >= _LONG_SCAN_ROWS:
            self._channel.notify(ReportScan(self._channel.next_number(), collection, tuple(names)))


class _Delta(NamedTuple):
    """The writes to one shard since the column file was built."""

    replaced: IntArray
    """Rows of the file that were updated or deleted."""
    orders: IntArray
    """The sort position of each current entity: 2 * row + 1 if it replaces a row, 2 * row if it precedes it."""
    uuids: BytesArray
    read: list[tuple[Any, ...]]
    """The attribute values of those entities."""


class MergedColumns:
    """A `query.store.Columns`: a column file plus the writes since it was built."""

    def __init__(
        self,
        columns: ColumnFile,
        names: Sequence[str],
        changed: Sequence[bytes],
        collection: int,
        snapshot: KeyReader,
        limit: MemoryLimit | None = None,
    ) -> None:
        """`changed` holds storage keys. `limit` is lifted for allocations that outlive the query."""
        self._limit = limit
        self.names = names
        self._columns = columns
        self._changed: dict[bytes, list[bytes]] = {}
        self.changed = key_array(b"".join(changed := sorted(changed)))
        """The keys that were written since the file."""
        for key in changed:
            self._changed.setdefault(key[:-UUID_BYTES], []).append(key)
        self._collection = collection
        self._view = snapshot

    def batches(
        self, read: ReadStored, predicates: Sequence[tuple[int, Predicate]], *, weighted: bool = False
    ) -> Iterator[ColumnBatch]:
        """Yield the attributes of all entities in batches, in scan order."""
        columns = self._columns
        numbers = [columns.codes(name) for name in self.names]
        values = [self._values(name) for name in self.names]
        passing = [
            (numbers[at], np.fromiter([bool(predicate(value)) for value in values[at]], np.bool_, len(values[at])))
            for at, predicate in predicates
        ]
        for shard, (first, end) in columns.shards.items():
            delta = self._delta(shard, first, end, read)
            for start, stop in _batch_bounds(first, end):
                keep = np.ones(stop - start, np.bool_)
                for of, passes in passing:
                    keep &= passes[of[start:stop]]
                replaced = _within(delta.replaced, start, stop)
                keep[delta.replaced[replaced] - start] = False
                rows: IntArray = np.flatnonzero(keep) + start
                weights = []
                if weighted:
                    rows, counts = _distinct_rows(rows, numbers, list(map(len, values)))
                    weights.append(counts.tolist())
                found = [of[row[rows]].tolist() for of, row in zip(values, numbers, strict=True)] + weights
                # Entities after the last row go into the last batch.
                now = _within(delta.orders, 2 * start, 2 * stop + (stop == end))
                if now.start < now.stop:
                    order = np.argsort(np.concatenate([2 * rows + 1, delta.orders[now]]), kind="stable").tolist()
                    updated = [*zip(*delta.read[now], strict=True), *[(1,) * (now.stop - now.start) for _ in weights]]
                    both = [old + list(new) for old, new in zip(found, updated, strict=True)]
                    found = [[column[at] for at in order] for column in both]
                yield ColumnBatch(stop - start - (replaced.stop - replaced.start) + now.stop - now.start, found)

    def key_filter(self, predicates: Sequence[tuple[str, Predicate]]) -> Callable[[Keys], Keys]:
        """Return a function that drops the sorted storage keys that fail. It tests only the values that it meets."""
        tests = [(self._columns.codes(name), self._values(name), predicate) for name, predicate in predicates]

        def select(wanted: Keys) -> Keys:
            rows = self.rows_of(wanted)
            if self._changed:
                rows[np.isin(wanted, self.changed)] = -1
            passes, left = np.ones(len(rows), np.bool_), np.flatnonzero(rows >= 0)
            for codes, values, predicate in tests:
                distinct, numbers = np.unique(codes[rows[left]], return_inverse=True)
                passes[left] = np.fromiter(map(bool, map(predicate, values[distinct])), np.bool_)[numbers]
                left = left[passes[left]]
            return wanted[passes]

        return select

    def read(self, wanted: Keys) -> list[tuple[Any, ...]]:
        """Read the attributes of existing entities from their documents."""
        stored = list(filter(None, values_at(self._view, key_list(wanted))))
        assert len(stored) == len(wanted), "an index and a column file are read in one view"
        texts = PathReader(self.names).columns(stored)
        return list(zip(*[exact_json.decode(b"[%b]" % b",".join(column)) for column in texts], strict=True))

    def rows_of(self, wanted: Keys) -> IntArray:
        """Return the row that the file has for each of some sorted storage keys, though it may be outdated; or -1."""
        found, uuids = np.full(len(wanted), -1), wanted.view(_KEY_PARTS)["uuid"]
        for shard, (first, end) in self._columns.shards.items():
            span = slice(*wanted.searchsorted(np.array(keys.entity_range(shard, self._collection), wanted.dtype)))
            if first < end and span.start < span.stop:
                old = self._columns.uuids[first:end]
                rows = old[:-1].searchsorted(uuids[span])
                found[span] = np.where(old[rows] == uuids[span], rows + first, -1)
        return found

    def prefilter(self, predicates: Sequence[tuple[str, Predicate]]) -> Passing:
        """Return a pre-filter that evaluates the predicates once per distinct value."""
        passed = [
            (name, bytes([bool(predicate(value)) for value in values]))
            for name, predicate in predicates
            if len(values := self._values(name)) <= _TESTED_VALUES_MAX
        ]
        changed = self.changed

        def passing(segment: Segment[VectorSegment]) -> PreFilterSpec:
            tests = [(self._codes_of(name, segment), passes) for name, passes in passed]
            return PreFilterSpec(tests, segment.rows_of(changed).tolist() if len(changed) else ())

        return passing

    def _codes_of(self, name: str, segment: Segment[VectorSegment]) -> npt.NDArray[np.uint16]:
        """Return the dictionary code of the value of each row of a segment."""
        file_id = self.derived("id", object)
        known = segment.content.codes.get(name)
        if known is None or known[0] is not file_id:
            known = segment.content.codes[name] = file_id, self.lasting(lambda: self._look_up_codes(name, segment))
        return known[1]

    def _look_up_codes(self, name: str, segment: Segment[VectorSegment]) -> npt.NDArray[np.uint16]:
        found = np.full(len(segment), _TESTED_VALUES_MAX, np.uint16)  # a code that no value has
        codes, all_uuids = self._columns.codes(name), segment.keys.view(_KEY_PARTS)["uuid"]
        for shard, (first, end) in self._columns.shards.items():
            if first < end:
                span, old = segment.span_of(shard, self._collection), self._columns.uuids[first:end]
                rows = old[:-1].searchsorted(all_uuids[span])
                is_known = old[rows] == all_uuids[span]
                found[segment.rows[span][is_known]] = codes[rows[is_known] + first]
        return found

    def derived(self, key: Hashable, make: Callable[[], T]) -> T:
        """Return a value computed from the file alone, cached while the file is open."""
        cache = self._columns.derived
        if key not in cache:
            cache[key] = self.lasting(make)
        found: T = cache[key]
        return found

    def lasting(self, make: Callable[[], T]) -> T:
        """Make something that outlives the query, and so does not count against its memory."""
        with nullcontext() if self._limit is None else self._limit.lifted():
            return make()

    def dictionary_column(self, name: str) -> DictionaryColumn:
        """Return an attribute as stored in the file."""
        return DictionaryColumn(self._columns.codes(name), self._values(name))

    def endpoint_column(self, name: str) -> EndpointColumn:
        """Return `_from` or `_to` as stored in the file."""
        return EndpointColumn(self._columns.codes(name), self._columns.references(name))

    def _values(self, name: str) -> npt.NDArray[np.object_]:
        return self.derived(("values", name), lambda: self._columns.values(name))

    def uuids(self, numbers: Sequence[int]) -> Sequence[bytes]:
        """Return the uuids of some rows of the file."""
        return [bytes(uuid).ljust(UUID_BYTES, b"\0") for uuid in self._columns.uuids[list(numbers)]]

    def delta(self, read: ReadStored) -> ColumnDelta:
        """Return the writes since the file was built."""
        found = [self._delta(shard, first, end, read) for shard, (first, end) in self._columns.shards.items()]
        nothing = np.empty(0, np.int64)
        return ColumnDelta(
            np.concatenate([nothing, *[item.replaced for item in found]]),
            np.concatenate([nothing, *[item.orders for item in found]]),
            [bytes(uuid).ljust(UUID_BYTES, b"\0") for item in found for uuid in item.uuids],
            [row for item in found for row in item.read],
        )

    def merge_into(self, builder: ColumnFileBuilder) -> None:
        """Feed the current contents into the builder of a new file."""
        for shard, (first, end) in self._columns.shards.items():
            delta = self._delta(shard, first, end, builder.encode)
            for start, stop in _batch_bounds(first, end):
                rows = np.delete(np.arange(start, stop), delta.replaced[_within(delta.replaced, start, stop)] - start)
                now = _within(delta.orders, 2 * start, 2 * stop + (stop == end))
                positions = np.searchsorted(2 * rows + 1, delta.orders[now])
                builder.merge(shard, rows, delta.uuids[now], delta.read[now], positions)

    def _delta(self, shard: int, first: int, end: int, read: ReadStored) -> _Delta:
        changed = self._changed.get(keys.entity_prefix(shard, self._collection), [])
        uuids = np.array([key[-UUID_BYTES:] for key in changed], f"S{UUID_BYTES}")
        old = self._columns.uuids[first:end]
        rows = np.searchsorted(old, uuids)
        existed = np.zeros(len(uuids), np.bool_)
        known = rows < len(old)
        existed[known] = old[rows[known]] == uuids[known]
        orders = 2 * (rows + first) + existed
        exists = np.zeros(len(uuids), np.bool_)
        found: list[tuple[Any, ...]] = []
        for at in range(0, len(changed), STEP):
            stored = self._view.multi_get(changed[at : at + STEP])
            exists[at : at + STEP] = [item is not None for item in stored]
            found += read([item for item in stored if item is not None])
        return _Delta(rows[existed] + first, orders[exists], uuids[exists], found)


def _distinct_rows(rows: IntArray, codes: Sequence[IntArray], sizes: Sequence[int]) -> tuple[IntArray, IntArray]:
    """Return the first of each set of equal rows, in order, and their number. `sizes` are of the dictionaries."""
    if not len(rows) or math.prod(sizes) > _COMBINATIONS_MAX:
        return rows, np.ones_like(rows)
    combined = np.zeros_like(rows)
    for column, size in zip(codes, sizes, strict=True):
        combined *= size
        combined += column[rows]
    counts = np.bincount(combined)
    firsts = np.full(len(counts), len(rows))
    np.minimum.at(firsts, combined, np.arange(len(rows)))
    present = np.sort(firsts[counts > 0])
    return rows[present], counts[combined[present]]


def _batch_bounds(start: int, end: int) -> Iterator[tuple[int, int]]:
    """Split a shard's rows into at least one batch."""
    while (stop := start + min(_FIRST_ROWS + 3 * start, _BATCH_ROWS)) < end:
        yield start, stop
        start = stop
    yield start, end


def _within(found: IntArray, low: int, high: int) -> slice:
    """Return the slice of a sorted array with values in [low, high)."""
    begin, end = np.searchsorted(found, (low, high)).tolist()
    return slice(begin, end)
