"""Records where the state database has deleted data that still takes space.

RocksDB frees deleted rows only when a compaction happens to reach them, and cannot tell how large they were. The
records are local to the node. They are written in the batch that deletes, so they survive a crash.
"""

from __future__ import annotations

import threading
from collections.abc import Iterable, Mapping
from contextlib import suppress
from itertools import compress, repeat
from operator import is_
from typing import Final, Protocol

import msgspec
from msgspec.structs import replace

from themis_server.storage import keys
from themis_server.storage.engine import Engine, Overlay, ReadView
from themis_server.storage.errors import CorruptionError, ViewLost
from themis_server.storage.pages import Row
from themis_server.storage.runs.pages import size_of
from themis_server.storage.tombstones import TombstoneSample

_MEASURED_BYTES_MAX: Final = 32 << 20
"""A larger deleted range is estimated by the files that it covers."""
_READ_BYTES: Final = 1 << 20
_READ_ROWS: Final = 4096
"""So much of a deleted range is read, which holds the GIL for a few milliseconds; the rest is extrapolated."""
_SAMPLE_EVERY: Final = 8
_SAMPLES_ENOUGH: Final = 16
"""Of one batch and collection. Each may have to decompress a block."""
_OVERWRITTEN_BYTES_MIN: Final = 256 << 10
_STORE_EVERY_BYTES: Final = 128 << 10
_RECORDS_MAX: Final = 10_000


class GarbageRange(msgspec.Struct, array_like=True, frozen=True):
    """Deleted rows between two keys. A stored format."""

    start: bytes
    end: bytes
    size_bytes: int
    """An estimate, before compression."""
    tombstones: int = 0
    """How many rows were deleted one by one; 0 if the whole range was."""
    last_key: bytes = b""
    """The latest of those."""


class DeletedRows(msgspec.Struct, array_like=True, frozen=True):
    """The tombstones of one collection or index in a batch or a bulk load. A stored format."""

    prefix: bytes
    first: bytes
    last: bytes
    count: int
    latest: bytes
    sample: list[bytes]
    """The keys by whose values the size is estimated."""

    def followed_by(self, later: DeletedRows) -> DeletedRows:
        """Return these and greater keys together."""
        sample = (self.sample + later.sample)[:_SAMPLES_ENOUGH]
        return DeletedRows(self.prefix, self.first, later.last, self.count + later.count, later.latest, sample)


def deleted_rows(rows: Iterable[Row], sample_into: TombstoneSample | None = None) -> list[DeletedRows]:
    """Summarize the tombstones among some rows."""
    summaries = []
    for prefix, deleted in keys.by_data_prefix([key for key, value in rows if value is None]).items():
        if sample_into is not None:
            sample_into.add(deleted)
        sample = deleted[:: max(_SAMPLE_EVERY, len(deleted) // _SAMPLES_ENOUGH)]
        summaries.append(DeletedRows(prefix, min(deleted), max(deleted), len(deleted), deleted[-1], sample))
    return summaries


class SampledEngine(Engine, Protocol):
    """An engine that knows roughly where its tombstones are."""

    tombstones: TombstoneSample


class GarbageLedger:
    """One record for each deleted range, and for each collection or index of a shard that has lost rows. Any thread."""

    def __init__(self, state: SampledEngine) -> None:
        self._state = state
        self._lock = threading.Lock()
        self._measuring = threading.Lock()
        self._records: dict[bytes, GarbageRange] = {}
        self._unmeasured: list[tuple[ReadView, list[tuple[bytes, bytes]]]] = []
        """Deleted ranges, with a view from before."""
        self.counts_overwrites = False
        """Whether large documents that are overwritten count too. With room, RocksDB's own compactions are enough."""
        with suppress(CorruptionError):  # the engine has reported it, and the repair rewrites all files
            for key, stored in state.scan(*keys.GARBAGE_RANGE):
                record = self._add(key, msgspec.msgpack.decode(stored, type=GarbageRange))
                state.tombstones.add_evenly(record.start, record.end, record.tombstones)

    def observe(self, batch: Overlay) -> dict[bytes, bytes]:
        """Record the deletes of a batch that is about to be written; return the pairs to add to it."""
        # Most batches that delete anything only evict idempotency records.
        deleted = compress(batch.pending, map(is_, batch.pending.values(), repeat(None)))
        overwrites = self.counts_overwrites and batch.replaced_bytes >= _OVERWRITTEN_BYTES_MIN
        if not batch.ranges and not overwrites and not keys.has_data(deleted):
            return {}
        changed: dict[bytes, GarbageRange] = {}
        if ranges := list(batch.ranges):
            self._unmeasured.append((self._state.snapshot(ranges), ranges))
            for start, end in ranges:  # it counts as large if the node stops before it is measured
                changed[keys.garbage(start, is_range=True)] = GarbageRange(start, end, _MEASURED_BYTES_MAX)
        sample = self._state.tombstones
        for span in batch.ranges:
            sample.discard(sample.within(*span))
        replaced = deleted_rows(batch.pending.items(), sample)
        if overwrites:
            written = deleted_rows([(key, None) for key in batch.pending])
            replaced += [rows for rows in written if not keys.is_index_entry(rows.prefix)]  # they include the deletes
        for key, added in self.estimate(replaced).items():
            total = self._add(key, added)
            if total.size_bytes % _STORE_EVERY_BYTES < added.size_bytes:
                changed[key] = total
        return {key: msgspec.msgpack.encode(record) for key, record in changed.items()}

    def estimate(self, deleted: Iterable[DeletedRows]) -> dict[bytes, GarbageRange]:
        """Return the records of rows that are about to be deleted."""
        records = {}
        for rows in deleted:
            has_values = not keys.is_index_entry(rows.prefix)
            sizes = [len(row) + (self._value_bytes(row) if has_values else 0) for row in rows.sample]
            key, size = keys.garbage(rows.prefix, is_range=False), sum(sizes) * rows.count // len(sizes)
            records[key] = GarbageRange(rows.first, rows.last + b"\0", size, rows.count, rows.latest)
        return records

    def record(self, estimated: Mapping[bytes, GarbageRange]) -> None:
        """Add and store the records of tombstones that were ingested; raises `EngineError`."""
        overlay = Overlay(self._state)
        for key, added in estimated.items():
            self._state.tombstones.add_evenly(added.start, added.end, added.tombstones)
            overlay.put(key, msgspec.msgpack.encode(self._add(key, added)))
        self._state.write(overlay)

    def _value_bytes(self, row: bytes) -> int:
        try:
            return len(self._state.get(row) or b"")
        except CorruptionError:  # the engine has reported it, and the write must go on
            return 0

    def _add(self, key: bytes, new: GarbageRange) -> GarbageRange:
        with self._lock:
            if (old := self._records.get(key)) is not None:
                start, end = min(old.start, new.start), max(old.end, new.end)
                new = GarbageRange(
                    start, end, old.size_bytes + new.size_bytes, old.tombstones + new.tombstones, new.last_key
                )
            self._records[key] = new
        return new

    def measure(self) -> None:
        """Measure the newly deleted ranges, whose files cannot be freed until then. Raises `EngineError`."""
        with self._measuring:
            self._measure_new_ranges()

    def _measure_new_ranges(self) -> None:
        measured = Overlay(self._state)
        for _ in range(len(self._unmeasured)):
            view, ranges = self._unmeasured.pop(0)
            try:
                for start, end in ranges:
                    key = keys.garbage(start, is_range=True)
                    if (size := _measure(view, start, end)) or key in self._records:
                        measured.put(key, msgspec.msgpack.encode(self._add(key, GarbageRange(start, end, size))))
                    else:
                        measured.delete(key)
            finally:
                view.release()
        if measured:
            self._state.write(measured)

    def records(self) -> dict[bytes, GarbageRange]:
        """Return the records by their keys, after `measure`. Of too many, the smaller half is forgotten."""
        self.measure()
        if len(self._records) > _RECORDS_MAX:
            by_size = sorted(self._records.copy().items(), key=lambda item: item[1].size_bytes)
            self.forget(dict(by_size[: -_RECORDS_MAX // 2]))
        return self._records.copy()

    def forget(self, done: Mapping[bytes, GarbageRange]) -> None:
        """Subtract records that `records` returned; what was deleted since then stays. Raises `EngineError`."""
        overlay = Overlay(self._state)
        with self._lock:
            for key, old in done.items():
                current = self._records.pop(key, old)  # an installation may have forgotten it already
                overlay.delete(key)
                if (size := current.size_bytes - old.size_bytes) > 0:
                    rest = replace(current, size_bytes=size, tombstones=current.tombstones - old.tombstones)
                    self._records[key] = rest
                    overlay.put(key, msgspec.msgpack.encode(rest))
        self._state.write(overlay)


def _measure(view: ReadView, start: bytes, end: bytes) -> int:
    try:
        rows = view.page(start, end, _READ_ROWS, _READ_BYTES)
        if len(rows) < _READ_ROWS and size_of(rows) < _READ_BYTES:
            return size_of(rows)
        unread = view.last_keys(rows[-1][0] + b"\0", end, 1)
    except ViewLost:
        return _MEASURED_BYTES_MAX
    return min(size_of(rows) + (_extrapolate(rows, unread[0]) if unread else 0), _MEASURED_BYTES_MAX)


def _extrapolate(rows: list[tuple[bytes, bytes]], last_key: bytes) -> int:
    """Estimate the bytes from `rows` up to a key. Only their later half counts, since first keys are often outliers."""
    half = rows[(len(rows) - 1) // 2 :]
    marks = half[0][0], half[-1][0], last_key
    first, reached, last = [int.from_bytes(key.ljust(max(map(len, marks)), b"\0")) for key in marks]
    return size_of(half[1:]) * (last - reached) // (reached - first) if first < reached else _MEASURED_BYTES_MAX
