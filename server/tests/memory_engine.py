"""An in-memory engine with the same guarantees as RocksDB, for unit tests and the simulator.

`crash()` simulates a power failure by discarding some or all unsynced writes. For this the engine keeps an undo log,
which each sync clears.
"""

from __future__ import annotations

import io
from bisect import bisect_left, insort
from collections.abc import Callable, Iterator, Sequence
from typing import TYPE_CHECKING, BinaryIO

from themis_server.storage.engine import Overlay, multi_get_in_order
from themis_server.storage.errors import CorruptionError, DiskFull, EngineError, ViewLost
from themis_server.storage.pages import PagedReader, Row
from themis_server.storage.runs.files import TEMPORARY_PREFIX
from themis_server.storage.runs.pages import ascends, size_of
from themis_server.storage.runs.store import RunStore

if TYPE_CHECKING:  # earlier releases load this module too, and lack the name
    from themis_server.storage.runs.files import UnfinishedFile

_Undo = list[tuple[bytes, bytes | None]]


class MemoryEngine:
    """An ordered dictionary behind the `Engine` protocol."""

    def __init__(self) -> None:
        self._values: dict[bytes, bytes] = {}
        self._keys: list[bytes] = []
        self._shared = False
        """Whether a view shares `_values` and `_keys`, which must then be copied before a write."""
        self._unsynced: list[_Undo] = []
        self._views: list[MemoryView] = []
        self._loads: dict[str, MemoryLoad] = {}
        self.syncs = 0
        self.full = False
        self.run_files = MemoryRunFiles(self._check_space)
        self.runs = RunStore(self.run_files)

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key`, or None."""
        return self._values.get(key)

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order."""
        return multi_get_in_order(self, keys)

    def has_tombstone_run(self, start: bytes, end: bytes) -> bool:
        """Never: a delete leaves no tombstone."""
        return False

    def keys_within(self, ranges: Sequence[tuple[bytes, bytes]], limit: int) -> list[bytes]:
        """Return the keys of some ranges, range after range, `limit` at most."""
        return [key for start, end in ranges for key, _ in self.scan(start, end)][:limit]

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[tuple[bytes, bytes]]:
        """Yield pairs with start <= key < end in key order, at most `limit`; a consistent view as of the first pair."""
        yield from _selected(self._values, self._keys, start, end, limit)

    def write(self, overlay: Overlay) -> None:
        """Apply `overlay`; raises `DiskFull` if `full` is set."""
        self._check_space()
        undo: _Undo = []
        self._copy_if_shared()
        for start, end in overlay.ranges:
            self._clear(start, end, undo)
        for key, value in overlay.pending.items():
            self._set(key, value, undo)
        self._unsynced.append(undo)

    def _check_space(self) -> None:
        if self.full:
            raise DiskFull("simulated full disk in the memory engine")

    def _copy_if_shared(self) -> None:
        if self._shared:
            self._values, self._keys, self._shared = dict(self._values), list(self._keys), False

    def _clear(self, start: bytes, end: bytes, undo: _Undo) -> None:
        lower, upper = bisect_left(self._keys, start), bisect_left(self._keys, end)
        undo += [(key, self._values.pop(key)) for key in self._keys[lower:upper]]
        del self._keys[lower:upper]

    def _set(self, key: bytes, value: bytes | None, undo: _Undo) -> None:
        old = self._values.get(key)
        undo.append((key, old))
        if value is not None:
            if old is None:
                insort(self._keys, key)
            self._values[key] = value
        elif old is not None:
            del self._values[key]
            del self._keys[bisect_left(self._keys, key)]

    def sync(self) -> None:
        """Make everything written so far survive `crash()`."""
        self.syncs += 1
        self._unsynced.clear()

    def sync_in_slices(self) -> Iterator[None]:
        """Like `sync`, but yields once before anything is durable."""
        yield
        self.sync()

    @property
    def unsynced(self) -> int:
        """How many writes a crash may lose."""
        return len(self._unsynced)

    def crash(self, keep: int = 0) -> None:
        """Discard unsynced writes, as a power failure would.

        Args:
            keep: how many of the oldest unsynced writes survive. Pass `unsynced` to simulate a killed process, which
                loses none.
        """
        self._release_views()
        self._copy_if_shared()
        while len(self._unsynced) > keep:
            for key, old in reversed(self._unsynced.pop()):
                self._set(key, old, [])
        self._unsynced.clear()
        self._loads = {name: load for name, load in self._loads.items() if load.finished}
        self.run_files.remove_temporary()

    def snapshot(self, scanned: Sequence[tuple[bytes, bytes]] = ()) -> MemoryView:
        """Return a copy-on-write view of the store."""
        self._shared = True
        view = MemoryView(self._values, self._keys)
        self._views = [other for other in self._views if not other.released] + [view]
        return view

    def cursor(self) -> MemoryCursor:
        """Return a point-in-time view for short reads."""
        return MemoryCursor(self.snapshot())

    @property
    def views_held(self) -> int:
        """How many views were taken and not released."""
        return sum(not view.released for view in self._views)

    def _release_views(self) -> None:
        for view in self._views:
            view.release()
        self._views.clear()

    def bulk_load(self, name: str) -> MemoryLoad:
        """Start a bulk load."""
        load = self._loads[name] = MemoryLoad(self, name)
        return load

    def bulk_loads(self) -> dict[str, bool]:
        """Return whether each existing load is finished, by name."""
        return {name: load.finished for name, load in sorted(self._loads.items())}

    def discard_load(self, name: str) -> None:
        """Remove a load."""
        self._loads.pop(name, None)

    def replace(self, ranges: Sequence[tuple[bytes, bytes]], name: str, *, verify: bool = False) -> Iterator[None]:
        """Delete `ranges` and ingest the finished load `name`, yielding between steps so that tests can crash there."""
        return self._replace(ranges, self._finished_load(name))

    def ingest(self, name: str, *, verify: bool = False, is_foreign: bool = False) -> Iterator[None]:
        """Ingest the finished load `name` over the present rows, likewise."""
        return self._ingest(self._finished_load(name))

    def _finished_load(self, name: str) -> MemoryLoad:
        load = self._loads.get(name)
        if load is None or not load.finished:
            raise CorruptionError(f"there is no finished load {name!r}")
        return load

    def _replace(self, ranges: Sequence[tuple[bytes, bytes]], load: MemoryLoad) -> Iterator[None]:
        emptied = Overlay(self)
        for start, end in ranges:
            emptied.delete_range(start, end)
        self.write(emptied)
        yield
        yield from self._ingest(load)

    def _ingest(self, load: MemoryLoad) -> Iterator[None]:
        self.sync()
        yield
        # Durable without a sync, like a file that RocksDB ingests. Two parts simulate two files.
        half = len(load.pairs) // 2
        for part in (load.pairs[:half], load.pairs[half:]):
            self._check_space()
            self._copy_if_shared()
            for key, value in part:
                self._set(key, value, [])
            yield

    def reopen(self) -> None:
        """Invalidate all views, as reopening RocksDB does."""
        self._release_views()

    def close(self) -> None:
        """Nothing to close but views."""
        self._release_views()


class MemoryView:
    """A `MemoryEngine` as it was when the view was taken."""

    def __init__(self, values: dict[bytes, bytes], keys: list[bytes]) -> None:
        self._values: dict[bytes, bytes] | None = values
        self._keys = keys

    @property
    def released(self) -> bool:
        """Whether the view was released."""
        return self._values is None

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key`, or None; raises `ViewLost`."""
        return self._held().get(key)

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[tuple[bytes, bytes]]:
        """Yield pairs with start <= key < end in key order, at most `limit`; raises `ViewLost`."""
        for pair in _selected(self._held(), self._keys, start, end, limit):
            self._held()
            yield pair

    def page(self, start: bytes, end: bytes, limit: int, bytes_max: int) -> list[tuple[bytes, bytes]]:
        """Return the first pairs of a range: `limit` of them, or fewer once their values have `bytes_max` bytes."""
        found = []
        for pair in self.scan(start, end, limit):
            if bytes_max <= 0:
                break
            found.append(pair)
            bytes_max -= len(pair[1])
        return found

    def short_scan_end(self, start: bytes, end: bytes) -> bytes:
        """Return the end of the first part of a range that has no long run of tombstones."""
        return end

    def last_keys(self, start: bytes, end: bytes, limit: int) -> list[bytes]:
        """Return the greatest keys with start <= key < end, in descending order."""
        return [key for key, _ in self.scan(start, end)][: -limit - 1 : -1]

    def _held(self) -> dict[bytes, bytes]:
        if self._values is None:
            raise ViewLost("the view was released, or its store was closed")
        return self._values

    def release(self) -> None:
        """Release the view."""
        self._values = None
        self._keys = []


class MemoryCursor(PagedReader):
    """A `Cursor` over a `MemoryView`. Each page has one row."""

    def __init__(self, view: MemoryView) -> None:
        self._view = view
        self.release = view.release

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order; None where there is none."""
        return list(map(self._view.get, keys))

    def scan(self, start: bytes, end: bytes) -> Iterator[list[tuple[bytes, bytes]]]:
        """Yield the pairs with start <= key < end in key order."""
        return ([pair] for pair in self._view.scan(start, end))

    def scan_values(self, start: bytes, end: bytes) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only values."""
        return ([value] for _, value in self._view.scan(start, end))

    def scan_keys(self, start: bytes, end: bytes, *, descends: bool = False, first: int = 1) -> Iterator[list[bytes]]:
        """Like `scan`, but yields only keys, optionally in descending order."""
        return iter(sorted([[key] for key, _ in self._view.scan(start, end)], reverse=descends))


class MemoryLoad:
    """A bulk load for a `MemoryEngine`; once finished, it survives crashes."""

    def __init__(self, engine: MemoryEngine, name: str) -> None:
        self._engine = engine
        self._name = name
        self.pairs: list[Row] = []
        self._last_of_kind: dict[bytes, bytes] = {}
        self.finished = False
        self.size_bytes = 0

    def add(self, rows: Sequence[Row]) -> None:
        """Add rows in key order."""
        if self._engine.full:
            raise DiskFull("simulated full disk in the memory engine")
        if not ascends(rows) or any([key <= self._last_of_kind.get(key[:1], b"") for key, _ in rows]):
            raise EngineError("the keys of a load must ascend")
        self._last_of_kind |= {key[:1]: key for key, _ in rows}
        self.pairs += rows
        self.size_bytes += size_of(rows)

    def finish(self) -> None:
        """Finish the load; it now survives a crash."""
        if self._engine.full:
            raise DiskFull("simulated full disk in the memory engine")
        self.finished = True

    def discard(self) -> None:
        """Remove it."""
        self._engine.discard_load(self._name)


def _selected(
    values: dict[bytes, bytes], keys: list[bytes], start: bytes, end: bytes, limit: int | None
) -> list[tuple[bytes, bytes]]:
    lower, upper = bisect_left(keys, start), bisect_left(keys, end)
    if limit is not None:
        upper = min(upper, lower + limit)
    return [(key, values[key]) for key in keys[lower:upper]]


class MemoryRunFiles:
    """`RunFiles` of a `MemoryEngine`."""

    def __init__(self, before_write: Callable[[], None]) -> None:
        """`before_write` may raise, as a full or failing disk does."""
        self.before_write = before_write
        self.finished: dict[str, bytes] = {}

    def create(self, name: str) -> UnfinishedFile:
        """Start a file."""
        return _MemoryFile(self, name)

    def open(self, name: str) -> BinaryIO:
        """Open a finished file."""
        if name not in self.finished:
            raise FileNotFoundError(name)
        return io.BytesIO(self.finished[name])

    def names(self) -> list[str]:
        """Return the names of the finished files, sorted."""
        return sorted(self.finished)

    def link(self, name: str, new_name: str) -> None:
        """Durably give a finished file a second name."""
        self.before_write()
        self.finished[new_name] = self.open(name).read()

    def remove(self, name: str) -> None:
        """Remove a finished file."""
        self.finished.pop(name, None)

    def remove_temporary(self) -> None:
        """Remove the temporary files."""
        self.finished = {
            name: content for name, content in self.finished.items() if not name.startswith(TEMPORARY_PREFIX)
        }


class _MemoryFile:
    def __init__(self, files: MemoryRunFiles, name: str) -> None:
        self._files = files
        self._name = name
        self._pieces: list[bytes] = []

    def write(self, content: bytes) -> None:
        self._files.before_write()
        self._pieces.append(content)

    def finish(self) -> None:
        self._files.before_write()
        self._files.finished[self._name] = b"".join(self._pieces)

    def discard(self) -> None:
        self._pieces.clear()
