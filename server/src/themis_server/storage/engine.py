"""The storage engine protocol, and the overlay that collects one atomic write."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Iterator, Sequence
from typing import TYPE_CHECKING, Protocol

from themis_server.storage.errors import TooManyTombstones
from themis_server.storage.pages import PagedReader, Row

if TYPE_CHECKING:  # the state machine uses this module, and must not import what opens files
    from themis_server.storage.runs.store import RunStore


class Reader(Protocol):
    """Read-only access to storage, as a state machine sees it: point reads and range scans."""

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key`, or None."""
        ...

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[tuple[bytes, bytes]]:
        """Yield pairs with start <= key < end in key order, at most `limit` of them."""
        ...


class BatchReader(Reader, Protocol):
    """A reader with batched reads."""

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order; None where there is none."""
        ...

    def keys_within(self, ranges: Sequence[tuple[bytes, bytes]], limit: int) -> list[bytes]:
        """Return at most `limit` keys from `ranges`, range by range, all from one consistent view.

        Raises `TooManyTombstones`.
        """
        ...

    def has_tombstone_run(self, start: bytes, end: bytes) -> bool:
        """Whether a scan of a range may cross too many tombstones for the event loop."""
        ...


class RangeReader(Reader, Protocol):
    """A reader for long scans."""

    def page(self, start: bytes, end: bytes, limit: int, bytes_max: int) -> list[tuple[bytes, bytes]]:
        """Return some first pairs of a range, within both positive limits; none only if it is empty."""
        ...


class ReadView(RangeReader, Protocol):
    """A point-in-time snapshot of a store, readable from any thread while writes continue.

    It prevents the store from reclaiming overwritten data, so release it promptly. Reads raise `ViewLost` after it is
    released or the store is closed or reopened.
    """

    def page(self, start: bytes, end: bytes, limit: int, bytes_max: int) -> list[tuple[bytes, bytes]]:
        """Return the first pairs of a range: `limit` of them, or fewer once their values have `bytes_max` bytes."""
        ...

    def short_scan_end(self, start: bytes, end: bytes) -> bytes:
        """Return the end of the first part of a range that has no long run of tombstones."""
        ...

    def last_keys(self, start: bytes, end: bytes, limit: int) -> list[bytes]:
        """Return the greatest keys with start <= key < end, in descending order."""
        ...

    def release(self) -> None:
        """Release the snapshot. Idempotent; waits for another thread's read to finish its slice."""
        ...


class Cursor(PagedReader, Protocol):
    """A point-in-time view for a few short reads on one thread. It must be released before that thread waits."""

    def release(self) -> None:
        """Release the view."""
        ...


class BulkLoad(Protocol):
    """Sorted rows staged outside a store, for `Engine.replace` or `Engine.ingest`.

    Use from one thread at a time. Invisible until ingested, and bypasses the write-ahead log and the memtable.
    """

    size_bytes: int
    """Bytes of keys and values added so far."""

    def add(self, rows: Sequence[Row]) -> None:
        """Add rows. After `DiskFull` or `EngineError`, call `discard`.

        Keys must ascend within a call, and those of one kind (the first byte) across all calls.
        """
        ...

    def finish(self) -> None:
        """Finish the load and make it durable; nothing more can be added. Raises as `add`."""
        ...

    def discard(self) -> None:
        """Remove it, finished or not. Idempotent."""
        ...


class Engine(BatchReader, Protocol):
    """An ordered key-value store with atomic batches and explicit durability."""

    runs: RunStore
    """The sorted runs beside it."""

    def write(self, overlay: Overlay) -> None:
        """Apply all that `overlay` collected, atomically. Visible at once, durable after `sync()`.

        Raises `DiskFull` (nothing took effect) or `EngineError`.
        """
        ...

    def sync(self) -> None:
        """Make everything written so far durable. Releases the GIL while the disk works. Never retried on error."""
        ...

    def sync_in_slices(self) -> Iterator[None]:
        """Like `sync`, but yields while waiting for the disk; durable once the iterator is exhausted."""
        ...

    def snapshot(self, scanned: Sequence[tuple[bytes, bytes]] = ()) -> ReadView:
        """Return a point-in-time view of all keys. It is faster beside tombstones if told which ranges are scanned."""
        ...

    def cursor(self) -> Cursor:
        """Return a point-in-time view for short reads."""
        ...

    def bulk_load(self, name: str) -> BulkLoad:
        """Start a bulk load, discarding any previous one of that name."""
        ...

    def bulk_loads(self) -> dict[str, bool]:
        """Return whether each existing load is finished, by name, including loads from before a crash."""
        ...

    def discard_load(self, name: str) -> None:
        """Remove a load. Idempotent."""
        ...

    def replace(self, ranges: Sequence[tuple[bytes, bytes]], name: str, *, verify: bool = False) -> Iterator[None]:
        """Delete `ranges`, then ingest the finished load `name` into them.

        Works in slices: each `next` blocks for at most a few milliseconds. Other writes may run in between, but
        `ranges` must be neither written nor read. Once the iterator is exhausted, the result is complete and durable.
        After a crash, `ranges` may be unchanged, empty or partly filled: repeat the call. The load stays until
        `discard_load` for this reason.

        Args:
            ranges: the [start, end) ranges to replace; they contain all keys of the load.
            name: a finished load.
            verify: verify the load's checksums first, as after a crash.

        Raises:
            CorruptionError: the load is missing, unfinished or fails verification; nothing was changed.
            DiskFull: no space; may be retried from the start.
        """
        ...

    def ingest(self, name: str, *, verify: bool = False, is_foreign: bool = False) -> Iterator[None]:
        """Write the rows and tombstones of a finished load over the present rows; otherwise like `replace`.

        Earlier writes become durable first. The load's keys must not be written until the iterator is exhausted.
        `is_foreign` says that their shard does not own them, so that no derived file has them (see `ownership`).
        """
        ...

    def reopen(self) -> None:
        """Close and open again: after `DiskFull`, a store may refuse every write until then.

        Reads of other threads wait meanwhile. Raises `DiskFull` if there still is no space.
        """
        ...

    def close(self) -> None:
        """Close the store. Idempotent."""
        ...


class Overlay:
    """An atomic write batch that can be read before it is written.

    Commands applied together must see each other's effects, although storage sees none until the end. A later put
    replaces an earlier one, so a counter that changes a thousand times is written once. Range deletions are applied
    before puts: a put made after `delete_range` survives it, an earlier one does not.
    """

    __slots__ = ("_base", "pending", "ranges", "replaced_bytes")

    def __init__(self, base: Reader) -> None:
        self._base = base
        self.pending: dict[bytes, bytes | None] = {}
        self.ranges: list[tuple[bytes, bytes]] = []
        self.replaced_bytes = 0
        """Of the documents that the applied entries in it have replaced."""

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key` as it will be after this write."""
        if key in self.pending:
            return self.pending[key]
        if self.ranges and any(start <= key < end for start, end in self.ranges):
            return None
        return self._base.get(key)

    def get_each(self, keys: Sequence[bytes]) -> Iterator[bytes | None]:
        """Like `get` for one key after another. Each value reflects the puts and deletes made before it is taken.

        RocksDB's batched read is no faster, and releases the GIL: the Raft thread would wait to get it back.
        """
        if self.ranges:
            return map(self.get, keys)
        return map(self.pending.get, keys, map(self._base.get, keys))

    def put(self, key: bytes, value: bytes) -> None:
        """Set `key` to `value`."""
        self.pending[key] = value

    def delete(self, key: bytes) -> None:
        """Remove `key`."""
        self.pending[key] = None

    def delete_range(self, start: bytes, end: bytes) -> None:
        """Remove every key with start <= key < end."""
        for key in [k for k in self.pending if start <= k < end]:
            del self.pending[key]
        if start < end:  # RocksDB treats an inverted range as an error, which would be fatal here
            self.ranges.append((start, end))

    def revert(self, ranges: Sequence[tuple[bytes, bytes]]) -> None:
        """Forget the changes within some ranges."""
        for start, end in ranges:
            self.pending = {key: value for key, value in self.pending.items() if not start <= key < end}
            self.ranges = [deleted for deleted in self.ranges if not start <= deleted[0] < end]

    def take(self, other: Overlay) -> None:
        """Merge in the changes of `other`, an overlay on top of this one."""
        for start, end in other.ranges:
            self.delete_range(start, end)
        self.pending.update(other.pending)

    def detach(self) -> Overlay:
        """Return the changes so far, which must be written before this overlay is read again."""
        part = Overlay(self._base)
        part.pending, part.ranges, part.replaced_bytes = self.pending, self.ranges, self.replaced_bytes
        self.pending, self.ranges, self.replaced_bytes = {}, [], 0
        return part

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[tuple[bytes, bytes]]:
        """Yield the pairs of a range as they will be after this write, in key order."""
        changed = sorted(k for k in self.pending if start <= k < end)
        if limit == 0 or not (changed or self.ranges):
            return self._base.scan(start, end, limit)
        return self._merged(changed, start, end, limit)

    def scanner(self) -> Callable[[bytes, bytes], Iterator[tuple[bytes, bytes]]]:
        """Return a `scan` for many ranges, which sorts the batch only once. It is valid until the next change."""
        changed = sorted(self.pending)

        def scan(start: bytes, end: bytes) -> Iterator[tuple[bytes, bytes]]:
            return self._merged(changed[bisect_left(changed, start) : bisect_left(changed, end)], start, end, None)

        return scan

    def _merged(
        self, changed: Sequence[bytes], start: bytes, end: bytes, limit: int | None
    ) -> Iterator[tuple[bytes, bytes]]:
        position, count = 0, 0
        for key, value in self._base.scan(start, end):
            while position < len(changed) and changed[position] < key:
                fresh = self.pending[changed[position]]
                if fresh is not None:
                    yield changed[position], fresh
                    count += 1
                    if limit is not None and count >= limit:
                        return
                position += 1
            if position < len(changed) and changed[position] == key:
                continue
            if self.ranges and any(lower <= key < upper for lower, upper in self.ranges):
                continue
            yield key, value
            count += 1
            if limit is not None and count >= limit:
                return
        for key in changed[position:]:
            fresh = self.pending[key]
            if fresh is not None:
                yield key, fresh
                count += 1
                if limit is not None and count >= limit:
                    return

    def __bool__(self) -> bool:
        return bool(self.pending or self.ranges)


def require_short_scan(reader: BatchReader, start: bytes, end: bytes) -> None:
    """Raise `TooManyTombstones` if a range must not be scanned on the event loop."""
    if reader.has_tombstone_run(start, end):
        raise TooManyTombstones("a scan would cross a long run of deleted keys")


def multi_get_in_order(reader: Reader, keys: Sequence[bytes]) -> list[bytes | None]:
    """Read `keys` one by one, for engines without a batched read."""
    return [reader.get(key) for key in keys]
