"""Records where the state database has deleted data that still takes space.

RocksDB frees deleted rows only when a compaction happens to reach them, and cannot tell how large they were. The
records are local to the node. They are written in the batch that deletes, so they survive a crash.
"""

from __future__ import annotations

import threading
from collections.abc import Mapping
from contextlib import suppress
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.storage import keys
from themis_server.storage.engine import CorruptionError, Engine, Overlay, ReadView, ViewLost

_MEASURED_BYTES_MAX: Final = 32 << 20
_MEASURED_ROWS_MAX: Final = 100_000
"""A larger deleted range is estimated by the files that it covers."""
_SAMPLE_EVERY: Final = 8
_SAMPLES_ENOUGH: Final = 16
"""Of one batch and collection. Each may have to decompress a block."""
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


class GarbageLedger:
    """One record for each deleted range, and for each collection or index of a shard that has lost rows. Any thread."""

    def __init__(self, state: Engine) -> None:
        self._state = state
        self._lock = threading.Lock()
        self._records: dict[bytes, GarbageRange] = {}
        self._unmeasured: list[tuple[ReadView, list[tuple[bytes, bytes]]]] = []
        """Deleted ranges, with a view from before."""
        with suppress(CorruptionError):  # the engine has reported it, and the repair rewrites all files
            for key, stored in state.scan(*keys.GARBAGE_RANGE):
                self._add(key, msgspec.msgpack.decode(stored, type=GarbageRange))

    def observe(self, batch: Overlay) -> dict[bytes, bytes]:
        """Record the deletes of a batch that is about to be written; return the pairs to add to it."""
        if not batch.ranges and None not in batch.pending.values():
            return {}
        changed: dict[bytes, GarbageRange] = {}
        # Whoever deletes the ranges of a whole replica also compacts them.
        if wanted := [(start, end) for start, end in batch.ranges if len(start) > keys.SHARD_PREFIX_BYTES]:
            self._unmeasured.append((self._state.snapshot(), wanted))
            for start, end in wanted:  # it counts as large if the node stops before it is measured
                changed[keys.garbage(start, is_range=True)] = GarbageRange(start, end, _MEASURED_BYTES_MAX)
        deleted = [row for row, value in batch.pending.items() if value is None]
        for prefix, rows in keys.by_data_prefix(deleted).items():
            sample = rows[:: max(_SAMPLE_EVERY, len(rows) // _SAMPLES_ENOUGH)]
            has_values = not keys.is_index_entry(prefix)
            sizes = [len(row) + (self._value_bytes(row) if has_values else 0) for row in sample]
            key, size = keys.garbage(prefix, is_range=False), sum(sizes) * len(rows) // len(sizes)
            total = self._add(key, GarbageRange(min(rows), max(rows) + b"\0", size, len(rows), rows[-1]))
            if total.size_bytes % _STORE_EVERY_BYTES < size:
                changed[key] = total
        return {key: msgspec.msgpack.encode(record) for key, record in changed.items()}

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
        """Measure the newly deleted ranges, whose files cannot be freed until then. Slow; raises `EngineError`."""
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
                current = self._records.pop(key)
                overlay.delete(key)
                if size := current.size_bytes - old.size_bytes:
                    rest = replace(current, size_bytes=size, tombstones=current.tombstones - old.tombstones)
                    self._records[key] = rest
                    overlay.put(key, msgspec.msgpack.encode(rest))
        self._state.write(overlay)


def _measure(view: ReadView, start: bytes, end: bytes) -> int:
    size = 0
    try:
        for key, value in view.scan(start, end, _MEASURED_ROWS_MAX):
            if (size := size + len(key) + len(value)) >= _MEASURED_BYTES_MAX:
                break
    except ViewLost:
        return _MEASURED_BYTES_MAX
    return size
