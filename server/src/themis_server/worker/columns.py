"""Columns in memory as a query reads them: rows that were written since are read anew, in their places.

which columns are there? ---> none; a file, with the keys that were written since; or a file to be made
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterator, Sequence
from contextlib import nullcontext
from functools import partial
from itertools import chain
from pathlib import Path
from typing import Any, Final, NamedTuple, TypeVar

import msgspec
import numpy as np
import numpy.typing as npt

from themis_server.indexes.columnar.column_file import (
    UUID_BYTES,
    BytesArray,
    CardinalityExceeded,
    ColumnFile,
    ColumnFileBuilder,
    IntArray,
)
from themis_server.indexes.vector.vector_file import VectorFile
from themis_server.query.store import ColumnBatch, ColumnDelta, DictionaryColumn, EndpointColumn, Predicate, ReadStored
from themis_server.storage import keys
from themis_server.storage.pages import STEP, KeyReader
from themis_server.worker.channel import Channel
from themis_server.worker.memory import MemoryLimit
from themis_server.worker.messages import (
    NOT_WRITTEN,
    DerivedFileInfo,
    FindColumns,
    LogWarning,
    ReportColumnsBuilt,
    ReportScan,
)
from themis_server.worker.open_files import OpenFiles
from themis_server.worker.snapshot import Snapshot

_BATCH_ROWS: Final = 65_536
"""So many rows are looked at together."""
_LONG_SCAN_ROWS: Final = 10_000
_VALUES_MAX: Final = 1_000_000
_TESTED_VALUES_MAX: Final = 10_000
"""A condition is not tried on more values than these, only to leave out some entities."""

T = TypeVar("T")

_file_info = msgspec.msgpack.Decoder(DerivedFileInfo | None)


class PreFilterSpec(NamedTuple):
    """Which vectors of a file are of entities that may pass tests of their attributes: see `Sieve`."""

    tests: Sequence[tuple[npt.NDArray[np.uint16], bytes]] = ()
    untested: Sequence[int] = ()


class ColumnProvider:
    """Finds columns for one query, as of what it looks at."""

    def __init__(self, files: OpenFiles[ColumnFile], channel: Channel, limit: MemoryLimit) -> None:
        self._files = files
        self._channel = channel
        self._limit = limit

    def find(self, collection: int, names: Sequence[str], view: Snapshot) -> MergedColumns | None:
        """Return columns with some attributes, made now if it is time; None if there are none."""
        if collection not in view.columns:
            return None
        channel, wanted = self._channel, tuple(names)
        found = _file_info.decode(
            channel.wait_reply(channel.request(FindColumns(channel.next_number(), collection, wanted)))
        )
        if found is None:
            return None
        try:
            with self._limit.lifted():  # they stay for later queries
                if found.build_attributes and not self._build(found, collection, view):
                    return None
                columns = self._files.open(found.path)
        except OSError as error:
            if found.build_attributes:
                channel.send(LogWarning(f"columns cannot be kept: {error}"))
            return None  # or another file has taken its place since
        changed = () if found.build_attributes else found.changed
        return MergedColumns(columns, wanted, changed, collection, view, self._limit)

    def prefilter(
        self, collection: int, tests: Sequence[tuple[str, Predicate]], view: Snapshot, entities: VectorFile
    ) -> PreFilterSpec | None:
        """Return what knows which entities of a collection may pass tests of attributes; None if nobody does yet."""
        names = tuple(dict.fromkeys([name for name, _ in tests]))
        columns = self.find(collection, names, view)
        if columns is None:
            self.report_scan(collection, names, len(entities.uuids))
        return None if columns is None else columns.prefilter(tests, entities)

    def _build(self, wanted: DerivedFileInfo, collection: int, view: Snapshot) -> bool:
        channel = self._channel
        old = self._files.open(wanted.base_path) if wanted.base_path else None
        builder, size = ColumnFileBuilder(wanted.build_attributes, _VALUES_MAX, old), 0
        try:
            if old is None:
                for shard in sorted(view.shards):
                    builder.add_shard(shard, view.scan(collection, shard))
            else:
                MergedColumns(old, wanted.build_attributes, wanted.changed, collection, view, self._limit).merge_into(
                    builder
                )
            size = builder.write(Path(wanted.path))
        except CardinalityExceeded:
            pass
        except OSError:
            size = NOT_WRITTEN
            raise
        finally:
            channel.notify(
                ReportColumnsBuilt(channel.next_number(), wanted.path, wanted.build_attributes, builder.rows, size)
            )
        return size > 0

    def report_scan(self, collection: int, names: Sequence[str], rows: int) -> None:
        """Take note of a scan: if it was long, there may be columns for the next one."""
        if rows >= _LONG_SCAN_ROWS:
            self._channel.notify(ReportScan(self._channel.next_number(), collection, tuple(names)))


class _Delta(NamedTuple):
    """What was written to a shard since its columns were made."""

    replaced: IntArray
    """Rows that do not hold any more."""
    orders: IntArray
    """Where the entities stand that are there now: 2 * row + 1 in the place of a row, 2 * row before it."""
    uuids: BytesArray
    read: list[tuple[Any, ...]]
    """Their attributes."""


class MergedColumns:
    """A `query.store.Columns`: what a file has, and what was written since."""

    def __init__(
        self,
        columns: ColumnFile,
        names: Sequence[str],
        changed: Sequence[bytes],
        collection: int,
        view: KeyReader,
        limit: MemoryLimit | None = None,
    ) -> None:
        """Prepare; `changed` are keys, and `limit` is not for what stays for later queries."""
        self._limit = limit
        self._names = names
        self._columns = columns
        self._changed: dict[bytes, list[bytes]] = {}
        for key in sorted(changed):
            self._changed.setdefault(key[:-UUID_BYTES], []).append(key)
        self._collection = collection
        self._view = view

    def batches(self, read: ReadStored, tests: Sequence[tuple[int, Predicate]]) -> Iterator[ColumnBatch]:
        """Yield the attributes of all entities, many at a time and in the order of a scan."""
        columns = self._columns
        numbers = [columns.codes(name) for name in self._names]
        values = [self._values(name) for name in self._names]
        passing = [
            (numbers[at], np.fromiter([bool(test(value)) for value in values[at]], np.bool_, len(values[at])))
            for at, test in tests
        ]
        for shard, (first, end) in columns.shards.items():
            fresh = self._delta(shard, first, end, read)
            for start in range(first, max(end, first + 1), _BATCH_ROWS):
                stop = min(start + _BATCH_ROWS, end)
                keep = np.ones(stop - start, np.bool_)
                for of, passes in passing:
                    keep &= passes[of[start:stop]]
                replaced = _within(fresh.replaced, start, stop)
                keep[fresh.replaced[replaced] - start] = False
                rows = np.flatnonzero(keep) + start
                found = [of[row[rows]].tolist() for of, row in zip(values, numbers, strict=True)]
                # What stands behind the last row belongs to the last piece.
                now = _within(fresh.orders, 2 * start, 2 * stop + (stop == end))
                if now.start < now.stop:
                    order = np.argsort(np.concatenate([2 * rows + 1, fresh.orders[now]]), kind="stable").tolist()
                    anew = zip(*fresh.read[now], strict=True)
                    both = [old + list(new) for old, new in zip(found, anew, strict=True)]
                    found = [[column[at] for at in order] for column in both]
                yield ColumnBatch(stop - start - (replaced.stop - replaced.start) + now.stop - now.start, found)

    def prefilter(self, tests: Sequence[tuple[str, Predicate]], entities: VectorFile) -> PreFilterSpec:
        """Return what knows which of some entities may pass tests of attributes."""
        passed = []
        for name, test in tests:
            values = self._values(name)
            if len(values) <= _TESTED_VALUES_MAX:
                numbers = self.derived(("numbers", name, entities.path), partial(self._numbers_of, name, entities))
                passed.append((numbers, bytes([bool(test(value)) for value in values])))
        return PreFilterSpec(passed, entities.positions_of(self._collection, list(chain(*self._changed.values()))))

    def _numbers_of(self, name: str, entities: VectorFile) -> npt.NDArray[np.uint16]:
        """Return the numbers of the values of entities, in the order of their vectors, as a search reads them."""
        rows = self._rows_of(entities)[entities.lists.order]
        found = np.full(len(rows), _TESTED_VALUES_MAX, np.uint16)  # that of no value
        found[rows >= 0] = self._columns.codes(name)[rows[rows >= 0]]
        return found

    def _rows_of(self, entities: VectorFile) -> IntArray:
        """Return the row of each entity, -1 if there is none."""
        found = np.full(len(entities.uuids), -1, np.int32)
        for shard, (first, end) in entities.shards.items():
            known, last = self._columns.shards.get(shard, (0, 0))
            old, uuids = self._columns.uuids[known:last], entities.uuids[first:end]
            rows = np.searchsorted(old, uuids)
            inside = np.flatnonzero(rows < len(old))
            inside = inside[old[rows[inside]] == uuids[inside]]
            found[first + inside] = rows[inside] + known
        return found

    def derived(self, key: Hashable, make: Callable[[], T]) -> T:
        """Return what is made of the file alone, once while it is open."""
        kept = self._columns.derived
        if key not in kept:
            with nullcontext() if self._limit is None else self._limit.lifted():
                kept[key] = make()
        found: T = kept[key]
        return found

    def dictionary_column(self, name: str) -> DictionaryColumn:
        """Return an attribute as it is in the file."""
        return DictionaryColumn(self._columns.codes(name), self._values(name))

    def endpoint_column(self, name: str) -> EndpointColumn:
        """Return `_from` or `_to` as it is in the file."""
        return EndpointColumn(self._columns.codes(name), self._columns.references(name))

    def _values(self, name: str) -> npt.NDArray[np.object_]:
        return self.derived(("values", name), lambda: self._columns.values(name))

    def uuids(self, numbers: Sequence[int]) -> Sequence[bytes]:
        """Return the uuids of some rows of the file."""
        return [bytes(uuid).ljust(UUID_BYTES, b"\0") for uuid in self._columns.uuids[list(numbers)]]

    def delta(self, read: ReadStored) -> ColumnDelta:
        """Return what was written since the file was made."""
        found = [self._delta(shard, first, end, read) for shard, (first, end) in self._columns.shards.items()]
        nothing = np.empty(0, np.int64)
        return ColumnDelta(
            np.concatenate([nothing, *[one.replaced for one in found]]),
            np.concatenate([nothing, *[one.orders for one in found]]),
            [bytes(uuid).ljust(UUID_BYTES, b"\0") for one in found for uuid in one.uuids],
            [row for one in found for row in one.read],
        )

    def merge_into(self, builder: ColumnFileBuilder) -> None:
        """Have new columns made of all that there is now."""
        for shard, (first, end) in self._columns.shards.items():
            fresh = self._delta(shard, first, end, builder.encode)
            rows = np.delete(np.arange(first, end), fresh.replaced - first)
            places = np.searchsorted(2 * rows + 1, fresh.orders) + np.arange(len(fresh.orders))
            builder.merge(shard, rows, fresh.uuids, fresh.read, places)

    def _delta(self, shard: int, first: int, end: int, read: ReadStored) -> _Delta:
        changed = self._changed.get(keys.entity_prefix(shard, self._collection), [])
        uuids = np.array([key[-UUID_BYTES:] for key in changed], f"S{UUID_BYTES}")
        old = self._columns.uuids[first:end]
        rows = np.searchsorted(old, uuids)
        was_there = np.zeros(len(uuids), np.bool_)
        known = rows < len(old)
        was_there[known] = old[rows[known]] == uuids[known]
        orders = 2 * (rows + first) + was_there
        is_there = np.zeros(len(uuids), np.bool_)
        found: list[tuple[Any, ...]] = []
        for at in range(0, len(changed), STEP):
            stored = self._view.multi_get(changed[at : at + STEP])
            is_there[at : at + STEP] = [one is not None for one in stored]
            found += read([one for one in stored if one is not None])
        return _Delta(rows[was_there] + first, orders[is_there], uuids[is_there], found)


def _within(found: IntArray, low: int, high: int) -> slice:
    """Return where numbers in ascending order are between two bounds."""
    begin, end = np.searchsorted(found, (low, high)).tolist()
    return slice(begin, end)
