"""The RocksDB engine (rocksdict in raw mode, or its encrypting twin; see `binding`).

Much of the design follows from measured GIL behavior: `write()` holds the GIL, even through an fsync or a write stall;
`flush_wal`, `flush` and `compact_range` release it. So writes are synced separately, and bulk loads bypass the write
path as SST files. Ingesting one holds the GIL for 2 to 4 ms at any size, provided that no overlapping memtable must be
flushed first.
"""

from __future__ import annotations

import contextlib
import os
import shutil
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from functools import partial
from itertools import count
from pathlib import Path

from themis_server.storage import bulk_loads, opening
from themis_server.storage.binding import PLAINTEXT, Binding, Options, RdictIter, ReadOptions, SstFileWriter
from themis_server.storage.bulk_loads import LoadDirectory
from themis_server.storage.cursor import RocksCursor, cursor_options
from themis_server.storage.engine import DirectoryLocked, DiskFull, EngineError, Overlay, ViewLost
from themis_server.storage.log_gaps import Gap
from themis_server.storage.rocks_errors import translate_error
from themis_server.storage.tuning import Role, options_for
from themis_server.storage.watch import WriteWatch
from themis_server.storage.watermark import Watermark

_SCAN_READAHEAD_BYTES = 256 << 10
_OPEN_BYTES = 4 << 20
"""What opening a database writes, in addition to the contents of the write-ahead logs."""
_RELEASED_WITHIN_S = 10.0
_IDLE_ATTEMPTS = 500
_VIEW_SLICE_PAIRS = 256
_VIEW_SLICE_BYTES = 1 << 20
_LOAD_FILE_BYTES = 256 << 20
_UNUSED_KEY = b""
_BACKGROUND_WAIT_S = 0.0002
"""How long a slice waits for a background thread: short enough not to stall others, long enough not to spin."""
_LOAD_SYNC_BYTES = 4 << 20
"""A load is synced after this many bytes, because finishing a file syncs the remainder with the GIL held."""
_LEVEL0_FILES_MAX = 4
"""A load of more files than this compacts its ranges first; see `_delete_ranges`."""


class RocksEngine:
    """A RocksDB database behind the `Engine` protocol."""

    def __init__(
        self,
        path: Path,
        role: Role,
        *,
        block_cache_bytes: int = 64 << 20,
        write_buffer_bytes: int = 64 << 20,
        max_open_files: int = 512,
        loads_path: Path | None = None,
        binding: Binding = PLAINTEXT,
        has_watermark: bool = False,
    ) -> None:
        """Open or create a database.

        Args:
            path: its directory.
            role: which of a node's two databases it is.
            block_cache_bytes: size of the block cache (state only).
            write_buffer_bytes: size at which a memtable is flushed.
            max_open_files: SST files kept open.
            loads_path: where bulk loads are staged, on the same file system; defaults to `snapshots` beside `path`.
            binding: whether and how its files are encrypted.
            has_watermark: whether a file beside `path` records how far it is durable; it then opens with no less.
        """
        path.mkdir(parents=True, exist_ok=True)
        self._path = path
        self.binding, self._api = binding, binding.api
        self._loads_path = path.parent / "snapshots" if loads_path is None else loads_path
        self._views: set[RocksView] = set()
        self._settings = (role, block_cache_bytes, write_buffer_bytes, max_open_files)
        self._reopening = threading.Lock()
        self._watching = threading.Lock()
        self._watches: tuple[WriteWatch, ...] = ()
        self._writing = 0
        self._closed = False
        self._in_total_order = self._api.ReadOptions()
        self._in_total_order.set_total_order_seek(True)
        self._short_reads = cursor_options(binding)
        self.truncated_bytes = 0
        """Bytes of torn write-ahead log that were truncated on open, after a power failure."""
        self._watermark = Watermark(path) if has_watermark else None
        try:
            self._open(opening.prepare(path, role, binding, self._watermark, self._loads_path))
        except BaseException:
            self._close_watermark()
            raise

    def _open(self, gap: Gap | None = None) -> None:
        options = options_for(self.binding, *self._settings)
        database, truncated_bytes = opening.open_database(self._path, self._settings[0], self.binding, options)
        opening.verify(database, gap, self._watermark)
        self.truncated_bytes += truncated_bytes
        self._db = database
        self._get = self._db.get
        self._found_full = False

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key`, or None. About 3 us when the block is cached."""
        try:
            value: bytes | None = self._get(key)
        except Exception as error:
            if self.binding.is_closed(error):
                with self._reopening:  # wait for the other thread to finish reopening
                    return self._get(key)
            raise translate_error(error, "a read failed") from error
        return value

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order, by one batched read."""
        try:
            values: list[bytes | None] = self._get(keys)  # type: ignore[assignment, arg-type]
        except Exception as error:
            if self.binding.is_closed(error):
                with self._reopening:
                    return self._get(keys)  # type: ignore[return-value, arg-type]
            raise translate_error(error, "a read failed") from error
        return values

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[tuple[bytes, bytes]]:
        """Yield pairs with start <= key < end in key order, at most `limit`; a consistent view as of the first pair."""
        options = self._api.ReadOptions()
        options.set_iterate_upper_bound(end)
        options.set_total_order_seek(True)
        if limit is None or limit > 1000:
            options.set_readahead_size(_SCAN_READAHEAD_BYTES)
        cursor = self._cursor(options)
        cursor.seek(start)
        current_key, current_value, advance = cursor.key, cursor.value, cursor.next
        for _ in count() if limit is None else range(limit):
            if (key := current_key()) is None:
                break
            yield key, current_value()
            advance()
        _check(cursor)

    def _cursor(self, options: ReadOptions) -> RdictIter:
        try:
            return self._db.iter(options)
        except Exception as error:
            if not self.binding.is_closed(error):
                raise
            with self._reopening:
                return self._db.iter(options)

    def keys_within(self, ranges: Sequence[tuple[bytes, bytes]], limit: int) -> list[bytes]:
        """Return the keys of some ranges, range after range, `limit` at most."""
        cursor = self._cursor(self._in_total_order)
        seek, current_key, advance = cursor.seek, cursor.key, cursor.next
        found: list[bytes] = []
        for start, end in ranges:
            seek(start)
            while (key := current_key()) is not None and key < end and len(found) < limit:
                found.append(key)
                advance()
            if key is None:  # the next seek would forget an error
                _check(cursor)
            if len(found) == limit:
                break
        return found

    def write(self, overlay: Overlay) -> None:
        """Apply what `overlay` collected in one atomic batch: visible at once, durable after `sync()`."""
        self._check_log()
        batch = self._api.WriteBatch(raw_mode=True)
        for start, end in overlay.ranges:
            batch.delete_range(start, end)
        put, delete = batch.put, batch.delete
        for key, value in overlay.pending.items():
            if value is None:
                delete(key)
            else:
                put(key, value)
        with self._watching:
            self._writing += 1
            for watch in self._watches:
                watch.begin(overlay)
        try:
            self._db.write(batch)
        except Exception as error:
            translated = translate_error(error, "a write failed")
            self._found_full = isinstance(translated, DiskFull)
            raise translated from error
        finally:
            with self._watching:
                self._writing -= 1
                for watch in self._watches:
                    watch.end()

    def watch(self, watch: WriteWatch) -> None:
        """Report all subsequent writes to `watch`."""
        with self._watching:
            watch.join(self._writing)
            self._watches = (*self._watches, watch)

    def unwatch(self, watch: WriteWatch) -> None:
        """Stop reporting writes to `watch`."""
        with self._watching:
            self._watches = tuple([other for other in self._watches if other is not watch])

    def sync(self) -> None:
        """Sync the write-ahead log. Releases the GIL."""
        self._check_log()
        try:
            self._make_durable(self._db.flush_wal)
        except Exception as error:
            raise translate_error(error, "the write-ahead log could not be synced") from error

    def _make_durable(self, flush: Callable[[bool], None]) -> None:
        sequence = self._db.latest_sequence_number()  # first: other threads write meanwhile
        flush(True)
        if self._watermark is not None:
            self._watermark.advance(sequence)

    def sync_in_slices(self) -> Iterator[None]:
        """Like `sync`, on a background thread."""
        return _run_in_background(self.sync)

    def _check_log(self) -> None:
        """Raise `DiskFull` while the write-ahead log is in its error state after any write found the disk full."""
        if self._found_full:
            raise DiskFull(f"{self._path} ran out of disk space and must be reopened")

    def snapshot(self) -> RocksView:
        """Return a point-in-time view in about 10 us. It pins the current files and memtables until released."""
        options = self._api.ReadOptions()
        options.set_total_order_seek(True)
        options.set_readahead_size(_SCAN_READAHEAD_BYTES)
        options.fill_cache(False)
        with self._reopening:
            view = RocksView(self._db.iter(options), self._views.discard)
            self._views.add(view)
        return view

    def cursor(self) -> RocksCursor:
        """Return a point-in-time view for short reads."""
        return RocksCursor(self._cursor(self._short_reads), _check)

    def _release_views(self) -> None:
        for view in list(self._views):
            view.release()

    def bulk_load(self, name: str) -> RocksLoad:
        """Start a bulk load, staged as SST files outside the database."""
        return RocksLoad(
            LoadDirectory(self._loads_path / name, self.binding), options_for(self.binding, *self._settings)
        )

    def bulk_loads(self) -> dict[str, bool]:
        """Return whether each existing load is sealed, by name."""
        return bulk_loads.list_loads(self._loads_path)

    def discard_load(self, name: str) -> None:
        """Remove a load."""
        LoadDirectory(self._loads_path / name, self.binding).remove()

    def replace(self, ranges: Sequence[tuple[bytes, bytes]], name: str, *, verify: bool = False) -> Iterator[None]:
        """Delete `ranges`, then ingest the SST files of the load `name`, one per slice."""
        directory = LoadDirectory(self._loads_path / name, self.binding)
        return self._replace(ranges, directory, directory.files(verify=verify))

    def _replace(
        self, ranges: Sequence[tuple[bytes, bytes]], directory: LoadDirectory, files: list[Path]
    ) -> Iterator[None]:
        for watch in self._watches:
            watch.invalidate()
        yield from self._delete_ranges(ranges, compact=len(files) > _LEVEL0_FILES_MAX)
        try:
            linked = directory.link(files)
        except OSError as error:
            raise translate_error(error, f"{directory.path} cannot be linked") from error
        options = self._api.IngestExternalFileOptions()
        options.set_move_files(True)
        for file in linked:  # one at a time: each holds the GIL for 2 ms, with its sync
            yield
            try:
                self._db.ingest_external_file([str(file)], options)
            except Exception as error:
                raise translate_error(error, f"cannot ingest {file}") from error
        # Read-only instances (the workers) see ingested files only after a later write. Once that is flushed, a
        # manifest that has lost them also lacks a sequence number, which the next start notices.
        self._write_noop()
        yield from _run_in_background(self.flush)

    def _delete_ranges(self, ranges: Sequence[tuple[bytes, bytes]], *, compact: bool) -> Iterator[None]:
        """Delete `ranges` durably.

        The tombstones must be flushed before ingestion, or RocksDB flushes them itself with the GIL held. With
        `compact`, the ranges are also compacted; otherwise all files of the load would land in level 0, where many
        files cause write stalls.
        """
        deletions = Overlay(self)
        for start, end in ranges:
            if next(self.scan(start, end, 1), None) is not None:
                deletions.delete_range(start, end)
        if deletions:
            self.write(deletions)
            yield
        yield from _run_in_background(self.flush)
        if deletions and compact:
            yield from _run_in_background(*(partial(self.compact, start, end) for start, end in deletions.ranges))

    def flush(self) -> None:
        """Flush the memtables to an SST file. Slow; releases the GIL."""
        try:
            self._make_durable(self._db.flush)
        except Exception as error:
            raise translate_error(error, "a flush failed") from error

    def sequence_number(self) -> int:
        """Return the sequence number of the last write, ensuring that it is in the newest write-ahead log.

        See `storage.read_only_instance`.
        """
        if not self.property("rocksdb.num-entries-active-mem-table"):
            self._write_noop()
        with self._reopening:
            return int(self._db.latest_sequence_number())

    def _write_noop(self) -> None:
        overlay = Overlay(self)
        overlay.delete(_UNUSED_KEY)
        self.write(overlay)

    @property
    def unflushed_bytes(self) -> int:
        """Bytes in memtables that are not flushed yet."""
        return self.property("rocksdb.cur-size-all-mem-tables") or 0

    def checkpoint(self, path: Path) -> None:
        """Create a checkpoint of hard links at `path`, which must not exist."""
        try:
            self._api.Checkpoint(self._db).create_checkpoint(str(path))
        except Exception as error:
            raise translate_error(error, f"cannot create a checkpoint at {path}") from error

    def property(self, name: str) -> int | None:
        """Return one of RocksDB's integer properties; None for one that it does not have."""
        with self._reopening:
            value = self._db.property_int_value(name)
        return None if value is None else int(value)

    def compact(self, start: bytes, end: bytes) -> None:
        """Compact a range to free the space of deleted keys. Slow; releases the GIL."""
        options = self._api.CompactOptions()
        options.set_exclusive_manual_compaction(False)
        # Otherwise a file of tombstones that overlaps nothing is only moved down a level, and stays.
        options.set_bottommost_level_compaction(self._api.BottommostLevelCompaction.force_optimized())
        try:
            self._db.compact_range(start, end, options)
        except Exception as error:
            raise translate_error(error, "a compaction failed") from error

    def rewrite_table(self, name: str) -> int:
        """Compact an encrypted SST file, unless it is obsolete or busy; return the bytes written. Releases the GIL."""
        try:
            return int(self._db.compact_file(name))  # type: ignore[attr-defined]
        except Exception as error:
            raise translate_error(error, f"{name} could not be compacted") from error

    def start_new_logs(self) -> None:
        """Reopen an encrypted database, unnoticed by other threads; do nothing if it stays in use for a second."""
        if self._views:
            return
        self.flush()  # releases the GIL, and leaves little for the reopening, which holds it
        self._check_space_to_reopen()
        for _ in range(_IDLE_ATTEMPTS):
            with self._reopening:
                try:
                    if self._db.reopen_if_unused():  # type: ignore[attr-defined]
                        return
                except Exception as error:
                    self._open_when_released()
                    raise translate_error(error, f"cannot reopen {self._path}") from error
            time.sleep(1 / _IDLE_ATTEMPTS)

    def reopen(self) -> None:
        """Close and reopen, which clears the error state of the write-ahead log after a full disk.

        If there is not enough space to reopen, raises `DiskFull` without closing, so that reads continue.
        """
        self._check_space_to_reopen()
        self._release_views()
        with self._reopening:
            self._open_when_released()

    def _check_space_to_reopen(self) -> None:
        needed = _OPEN_BYTES + sum(log.stat().st_size for log in self._path.glob("*.log"))
        free = shutil.disk_usage(self._path).free
        if free < needed:
            raise DiskFull(f"cannot reopen {self._path}: {free} bytes are free, up to {needed} are needed")

    def _open_when_released(self) -> None:
        """Close and open, waiting for other threads' reads to release the old instance."""
        give_up_s = time.monotonic() + _RELEASED_WITHIN_S
        while True:
            # A close that cannot flush loses nothing: the data is in the write-ahead log. A close that is blocked by a
            # read has no effect.
            with contextlib.suppress(Exception):
                self._db.close()
            try:
                return self._open()
            except DirectoryLocked:
                if time.monotonic() > give_up_s:
                    raise
                time.sleep(0.01)

    def close(self) -> None:
        """Flush and close. Idempotent. What cannot be flushed is in the write-ahead log; raises `EngineError` then."""
        if not self._closed:
            self._closed = True
            self._release_views()
            try:
                self._make_durable(lambda _: self._db.close())
            except Exception as error:
                raise translate_error(error, f"{self._path} did not close cleanly") from error
            finally:
                self._close_watermark()

    def _close_watermark(self) -> None:
        watermark, self._watermark = self._watermark, None
        if watermark is not None:
            watermark.close()


class RocksView:
    """A point-in-time view of a `RocksEngine`. Read in slices, between which it may be released.

    Implemented as an iterator, which keeps its creation-time view across seeks. rocksdict's `Snapshot` would pin less,
    but in 0.3.29 its `iter`, `items` and `keys` show the current state.
    """

    def __init__(self, cursor: RdictIter, released: Callable[[RocksView], None]) -> None:
        self._cursor: RdictIter | None = cursor
        self._released = released
        self._reading = threading.Lock()

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key`, or None; raises `ViewLost`."""
        found = self._slice(key, key + b"\0", 1)
        return found[0][1] if found else None

    def scan(self, start: bytes, end: bytes, limit: int | None = None) -> Iterator[tuple[bytes, bytes]]:
        """Yield pairs with start <= key < end in key order, at most `limit`; raises `ViewLost`."""
        left = limit
        while left is None or left > 0:
            found = self._slice(start, end, _VIEW_SLICE_PAIRS if left is None else min(left, _VIEW_SLICE_PAIRS))
            if not found:
                return
            yield from found
            start = found[-1][0] + b"\0"
            left = None if left is None else left - len(found)

    def _slice(self, start: bytes, end: bytes, wanted: int) -> list[tuple[bytes, bytes]]:
        with self._reading:
            cursor = self._cursor
            if cursor is None:
                raise ViewLost("the view was released, or its store was closed or reopened")
            cursor.seek(start)
            found: list[tuple[bytes, bytes]] = []
            size = 0
            while size < _VIEW_SLICE_BYTES and len(found) < wanted and cursor.valid():
                key: bytes = cursor.key()
                if key >= end:
                    break
                value: bytes = cursor.value()
                found.append((key, value))
                size += len(value)
                cursor.next()
            try:
                cursor.status()
            except Exception as error:
                raise translate_error(error, "a view could not be read") from error
            return found

    def release(self) -> None:
        """Release the view, waiting for a slice that is being read."""
        with self._reading:
            self._cursor = None
        self._released(self)


class RocksLoad:
    """A bulk load for a `RocksEngine`, in SST files of up to 256 MiB.

    A new file starts at each kind of key, so that no file's key range overlaps the files of other groups.
    """

    def __init__(self, directory: LoadDirectory, options: Options) -> None:
        self._directory = directory
        self._options = options
        self._writer: SstFileWriter | None = None
        self._file = Path()
        self._file_bytes = 0
        self._unsynced_bytes = 0
        self._last = b""
        self.size_bytes = 0
        try:
            directory.create()
        except OSError as error:
            raise translate_error(error, f"cannot create {directory.path}") from error

    def add(self, pairs: Sequence[tuple[bytes, bytes]]) -> None:
        """Add pairs in key order."""
        try:
            for key, value in pairs:
                if self._writer is None or key[:1] != self._last[:1] or self._file_bytes >= _LOAD_FILE_BYTES:
                    if key <= self._last:
                        raise EngineError("the keys of a load must ascend")
                    self._finish_file()
                    self._file = self._directory.new_file()
                    self._writer = self._directory.binding.api.SstFileWriter(self._options)
                    self._writer.open(str(self._file))
                self._writer[key] = value
                self._last = key
                size = len(key) + len(value)
                self._file_bytes += size
                self.size_bytes += size
                self._unsynced_bytes += size
                if self._unsynced_bytes >= _LOAD_SYNC_BYTES:
                    self._sync()
        except EngineError:
            raise
        except Exception as error:
            raise translate_error(error, f"{self._directory.path} cannot be written") from error

    def _finish_file(self) -> None:
        writer, self._writer, self._file_bytes = self._writer, None, 0
        if writer is not None:
            self._sync()
            writer.finish()

    def _sync(self) -> None:
        """Sync what RocksDB has written to the current file, with the GIL released."""
        # RocksDB's bytes_per_sync would do this, but rocksdict 0.3.29 is built without sync_file_range.
        file = os.open(self._file, os.O_RDONLY)
        try:
            os.fdatasync(file)
        finally:
            os.close(file)
        self._unsynced_bytes = 0

    def seal(self) -> None:
        """Sync the files and record their checksums."""
        try:
            self._finish_file()
            self._directory.seal()
        except Exception as error:
            raise translate_error(error, f"{self._directory.path} cannot be written") from error

    def discard(self) -> None:
        """Remove its files."""
        self._writer = None
        self._directory.remove()


def _run_in_background(*calls: Callable[[], None]) -> Iterator[None]:
    """Run GIL-releasing calls in order on a background thread; yield until they have finished."""
    with ThreadPoolExecutor(1, "storage-aside") as thread:
        futures = [thread.submit(call) for call in calls]
        while wait(futures, _BACKGROUND_WAIT_S).not_done:
            yield
        for call in futures:
            call.result()


def _check(cursor: RdictIter) -> None:
    """Raise if an iterator stopped because of an error."""
    try:
        cursor.status()
    except Exception as error:
        raise translate_error(error, "a scan failed") from error
