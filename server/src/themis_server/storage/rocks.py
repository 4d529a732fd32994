"""The RocksDB engine (rocksdict in raw mode, or its encrypting twin; see `binding`).

Much of the design follows from measured GIL behavior: `write()` holds the GIL, even through an fsync or a write stall;
`flush_wal`, `flush` and `compact_range` release it. So writes are synced separately, and bulk loads bypass the write
path as SST files (see `rocks_ingestion`).
"""

from __future__ import annotations

import contextlib
import shutil
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import NamedTuple

from themis_server.storage import bulk_loads, file_swap, opening, rocks_ingestion
from themis_server.storage.binding import PLAINTEXT, Binding, Options, RdictIter, ReadOptions
from themis_server.storage.bulk_loads import LoadDirectory
from themis_server.storage.cursor import RocksCursor, cursor_options
from themis_server.storage.damage import DamageAlarm, free_failed_reads
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import CorruptionError, DirectoryLocked, DiskFull, EngineError
from themis_server.storage.garbage import GarbageLedger
from themis_server.storage.log_gaps import Gap
from themis_server.storage.rocks_errors import compaction_error, translate_error
from themis_server.storage.rocks_load import RocksLoad
from themis_server.storage.rocks_scans import RocksScans
from themis_server.storage.rocks_view import RocksView, view_options
from themis_server.storage.runs.files import RUNS, RunDirectory
from themis_server.storage.runs.store import RunStore
from themis_server.storage.slices import WAIT_S, run_in_background
from themis_server.storage.table_files import LIVE_BYTES, TableFile, TableFiles
from themis_server.storage.tuning import OPEN_FILES, Role, buffer_bytes, fit_to_machine, options_for, write_pressure
from themis_server.storage.watch import WriteWatch, WriteWatches
from themis_server.storage.watermark import Watermark

_OPEN_BYTES = 4 << 20
"""What opening a database writes, in addition to the contents of the write-ahead logs."""
_RELEASED_WITHIN_S = 10.0
_IDLE_ATTEMPTS = 500
_QUIET_WITHIN_S = 0.1
_SIMILAR_FILES = 32
"""Few, because the node's budget of file descriptors counts only two databases."""
_BACKGROUND_ERRORS = "rocksdb.background-errors"
_UNUSED_KEY = b""
_ALL_KEYS = (b"", b"\xff")
"""Neither bound is the key of a row."""


class Journal(NamedTuple):
    """The changes of a database, in the order in which they became visible."""

    writes: deque[Overlay]
    ingested: deque[tuple[bytes, bytes]]
    """The ranges that bulk loads have filled."""


class RocksEngine:
    """A RocksDB database behind the `Engine` protocol."""

    def __init__(
        self,
        path: Path,
        role: Role,
        *,
        block_cache_bytes: int = 64 << 20,
        write_buffer_bytes: int = 64 << 20,
        max_open_files: int = OPEN_FILES,
        loads_path: Path | None = None,
        binding: Binding = PLAINTEXT,
        has_watermark: bool = False,
        is_lost: bool = False,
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
            is_lost: leave its files alone, and use an empty stand-in until `swap_files` replaces them.
        """
        path.mkdir(parents=True, exist_ok=True)
        file_swap.recover(path)
        self.path = path
        self.damage = DamageAlarm()
        self.journal: Journal | None = None
        self.garbage: GarbageLedger | None = None
        self.swaps = 0
        """How often `swap_files` has replaced the database."""
        self._compacts = True
        self._modifying: list[None] = []
        """An item for each call in progress that changes the database. None begins while `_reopening` is held."""
        self.binding, self._api = binding, binding.api
        self.loads_path = path.parent / "snapshots" if loads_path is None else loads_path
        self.run_files = RunDirectory(self.loads_path.with_name(RUNS), binding.keys)
        self.runs = RunStore(self.run_files)
        self._views: set[RocksView] = set()
        self._settings = (role, block_cache_bytes, write_buffer_bytes, max_open_files)
        self._buffer_bytes = buffer_bytes(path, write_buffer_bytes)
        self._reopening = threading.Lock()
        self.watches = WriteWatches()
        self._closed = False
        self._short_reads = cursor_options(binding)
        scans = RocksScans(binding, self._iterators, self._check)
        self.scan, self.read_slice, self.keys_within = scans.scan, scans.read_slice, scans.keys_within
        self.tombstones, self.has_tombstone_run = scans.tombstones, scans.has_tombstone_run
        self.truncated_bytes = 0
        """Bytes of torn write-ahead log that were truncated on open, after a power failure."""
        self.is_lost, self._has_watermark = is_lost, has_watermark
        self._files = file_swap.new_stand_in(path) if is_lost else path
        self._watermark = Watermark(path) if has_watermark and not is_lost else None
        try:
            self._open(opening.prepare(self._files, role, binding, self._watermark, self.loads_path))
        except BaseException:
            self._close_watermark()
            raise

    def _open(self, gap: Gap | None = None) -> None:
        options = self._options()
        database, truncated_bytes = opening.open_database(self._files, self._settings[0], self.binding, options)
        opening.verify(database, gap, self._watermark)
        self.truncated_bytes += truncated_bytes
        self._db = database
        self._get = self._db.get
        self._found_full = False

    def _options(self) -> Options:
        options = options_for(self.binding, *self._settings)
        fit_to_machine(options, self._files)
        options.set_write_buffer_size(self._buffer_bytes)
        options.set_avoid_unnecessary_blocking_io(True)  # otherwise a reader deletes files, with the GIL held
        if not self._compacts:
            options.set_disable_auto_compactions(True)
        return options

    def _failure(self, error: Exception, what: str) -> EngineError:
        """Translate an error of the binding, and set off the alarm if it means damage."""
        translated = translate_error(error, what)
        if isinstance(translated, CorruptionError):
            self.damage.report(str(translated))
        return translated

    def _check(self, cursor: RdictIter) -> None:
        """Raise if an iterator stopped because of an error."""
        try:
            cursor.status()
        except Exception as error:
            raise self._failure(error, "a scan failed") from error

    def get(self, key: bytes) -> bytes | None:
        """Return the value at `key`, or None. About 3 us when the block is cached."""
        try:
            value: bytes | None = self._get(key)
        except Exception as error:
            if self.binding.is_closed(error):
                return self._get_when_reopened([key])[0]
            raise self._failure(error, "a read failed") from error
        return value

    def multi_get(self, keys: list[bytes]) -> list[bytes | None]:
        """Return the values at `keys`, in that order, by one batched read."""
        try:
            values: list[bytes | None] = self._get(keys)  # type: ignore[assignment, arg-type]
        except Exception as error:
            if self.binding.is_closed(error):
                return self._get_when_reopened(keys)
            raise self._failure(error, "a read failed") from error
        return values

    def _get_when_reopened(self, keys: list[bytes]) -> list[bytes | None]:
        try:
            with self._reopening:
                return self._get(keys)  # type: ignore[return-value, arg-type]
        except Exception as error:
            raise self._failure(error, "a read failed") from error

    def _iterators(self, options: Sequence[ReadOptions]) -> list[RdictIter]:
        """Open iterators on the same state: `map` holds the GIL throughout, and so does a write."""
        try:
            return list(map(self._db.iter, options))
        except Exception as error:
            if not self.binding.is_closed(error):
                raise
            with self._reopening:
                return list(map(self._db.iter, options))

    def write(self, overlay: Overlay) -> None:
        """Apply what `overlay` collected in one atomic batch: visible at once, durable after `sync()`."""
        self._check_log()
        self._write_batch(overlay, {} if self.garbage is None else self.garbage.observe(overlay))

    def _write_batch(self, overlay: Overlay, unwatched: Mapping[bytes, bytes | None]) -> None:
        try:
            self._modify(partial(self._write, overlay, unwatched), "a write failed")
        except DiskFull:
            self._found_full = True
            raise

    def _modify(self, call: Callable[[], None], what: str, *, retries: bool = True) -> None:
        """Run a call that changes the database.

        Once a compaction has met damage, RocksDB fails all such calls. It is then reopened without compactions.
        """
        with self._reopening:
            self._modifying.append(None)
            database = self._db
        try:
            return call()
        except Exception as error:
            failure = self._failure(error, what)
            if not (retries and isinstance(failure, CorruptionError)):
                raise failure from error
        finally:
            self._modifying.pop()
        with self._reopening:
            if self._db is database:  # otherwise another thread has done it
                self._await_quiet(_RELEASED_WITHIN_S)
                self._compacts = False
                self._release_views()
                self._open_when_released(self._open)
        return self._modify(call, what, retries=False)

    def _await_quiet(self, timeout_s: float) -> bool:
        give_up_s = time.monotonic() + timeout_s
        while self._modifying and time.monotonic() < give_up_s:
            time.sleep(WAIT_S)
        return not self._modifying

    def _write(self, overlay: Overlay, unwatched: Mapping[bytes, bytes | None]) -> None:
        batch = self._api.WriteBatch(raw_mode=True)
        for start, end in overlay.ranges:
            batch.delete_range(start, end)
        put, delete = batch.put, batch.delete
        for rows in (overlay.pending, unwatched):
            for key, value in rows.items():
                if value is None:
                    delete(key)
                else:
                    put(key, value)
        self.watches.begin(overlay)
        try:
            self._db.write(batch)
            if (journal := self.journal) is not None:
                journal.writes.append(overlay)
        finally:
            self.watches.end(overlay)

    def watch(self, watch: WriteWatch) -> None:
        """Report all subsequent writes to `watch`."""
        self.watches.add(watch)

    def unwatch(self, watch: WriteWatch) -> None:
        """Stop reporting writes to `watch`."""
        self.watches.remove(watch)

    def sync(self) -> None:
        """Sync the write-ahead log. Releases the GIL."""
        self._check_log()
        self._modify(lambda: self._make_durable(self._db.flush_wal), "the write-ahead log could not be synced")

    def _make_durable(self, flush: Callable[[bool], None]) -> None:
        sequence = self._db.latest_sequence_number()  # first: other threads write meanwhile
        flush(True)
        if self._watermark is not None:
            self._watermark.advance(sequence)

    def sync_in_slices(self) -> Iterator[None]:
        """Like `sync`, on a background thread."""
        return run_in_background(self.sync)

    def _check_log(self) -> None:
        """Raise `DiskFull` while the write-ahead log is in its error state after any write found the disk full."""
        if self._found_full:
            raise DiskFull(f"{self.path} ran out of disk space and must be reopened")

    def snapshot(self, scanned: Sequence[tuple[bytes, bytes]] = ()) -> RocksView:
        """Return a point-in-time view in about 20 us, or up to a millisecond after a mass delete.

        It pins the current files and memtables until released.
        """
        splits = {key for span in scanned or [_ALL_KEYS] for key in self.tombstones.split_keys(*span)}
        bounds = sorted(splits.union([end for _, end in scanned]))
        options = view_options(self.binding, bounds)
        with self._reopening:
            view = RocksView(list(map(self._db.iter, options)), bounds, self._check, self._views.discard)
            self._views.add(view)
        return view

    def cursor(self, skipped_max: int = 0) -> RocksCursor:
        """Return a point-in-time view for short reads, optionally with its own limit of deleted keys per step."""
        options = cursor_options(self.binding, skipped_max) if skipped_max else self._short_reads
        return RocksCursor(self._iterators((options,))[0], self._check)

    def _release_views(self) -> None:
        for view in list(self._views):
            view.release()

    def bulk_load(self, name: str) -> RocksLoad:
        """Start a bulk load, staged as SST files outside the database."""
        return RocksLoad(LoadDirectory(self.loads_path / name, self.binding))

    def bulk_loads(self) -> dict[str, bool]:
        """Return whether each existing load is finished, by name."""
        return bulk_loads.list_loads(self.loads_path)

    def discard_load(self, name: str) -> None:
        """Remove a load."""
        LoadDirectory(self.loads_path / name, self.binding).remove()

    def replace(self, ranges: Sequence[tuple[bytes, bytes]], name: str, *, verify: bool = False) -> Iterator[None]:
        """Delete `ranges`, then ingest the SST files of the load `name`, one per slice."""
        directory = LoadDirectory(self.loads_path / name, self.binding)
        return self._finished(rocks_ingestion.replace(self, ranges, directory, directory.files(verify=verify)))

    def ingest(self, name: str, *, verify: bool = False, is_foreign: bool = False) -> Iterator[None]:
        """Ingest the SST files of the load `name` over the present rows, one per slice."""
        directory = LoadDirectory(self.loads_path / name, self.binding)
        return self._finished(rocks_ingestion.ingest(self, directory, directory.files(verify=verify), is_foreign))

    def _finished(self, ingestion: Iterator[None]) -> Iterator[None]:
        yield from ingestion
        # Read-only instances (the workers) see ingested files only after a later write. Once that is flushed, a
        # manifest that has lost them also lacks a sequence number, which the next start notices.
        self._write_noop()
        yield from run_in_background(self.flush)

    def ingest_file(
        self, file: Path, ranges: Sequence[tuple[bytes, bytes]], is_foreign: bool, *, may_flush: bool
    ) -> bool:
        """Move an SST file in, and report `ranges` as changed; False if a memtable must be flushed first."""
        options, changed = self._api.IngestExternalFileOptions(), Overlay(self)
        options.set_move_files(True)
        options.set_allow_blocking_flush(may_flush)
        changed.ranges.extend(ranges)

        def move_in() -> None:
            self._db.ingest_external_file([str(file)], options)
            if (journal := self.journal) is not None:
                journal.writes.append(changed)  # copying the ranges again would not apply the file's tombstones
                journal.ingested.extend(ranges)

        self.watches.begin(changed, is_foreign=is_foreign)
        try:
            self._modify(move_in, f"cannot ingest {file}", retries=False)
        except EngineError as error:
            if "requires flush" not in str(error):
                raise
            return False
        finally:
            self.watches.end(changed)
        return True

    def flush(self) -> None:
        """Flush the memtables to an SST file. Slow; releases the GIL."""
        self._modify(lambda: self._make_durable(self._db.flush), "a flush failed")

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

    def write_tombstones(self, absent: Sequence[bytes]) -> None:
        """Delete keys that no row has, to steer RocksDB's choice of files. No watch is told, since nothing changes."""
        self._check_log()
        self._write_batch(Overlay(self), dict.fromkeys(absent))

    def checkpoint(self, path: Path) -> None:
        """Create a checkpoint of hard links at `path`, which must not exist."""
        try:
            self._api.Checkpoint(self._db).create_checkpoint(str(path))
        except Exception as error:
            raise self._failure(error, f"cannot create a checkpoint at {path}") from error

    def property(self, name: str) -> int | None:
        """Return one of RocksDB's integer properties; None for one that it does not have."""
        with self._reopening:
            value = self._db.property_int_value(name)
        return None if value is None else int(value)

    def write_pressure(self) -> float:
        """Return how close it is to a write stall, from 0 to 1. Without compactions, waiting would not help."""
        try:
            return write_pressure(self.property, self._buffer_bytes) if self._compacts else 0.0
        except Exception as error:
            if self.binding.is_closed(error):  # as when a full disk keeps it from reopening
                return 0.0
            raise

    def level_0_has(self, files: int) -> bool:
        """Whether level 0 has so many files, and compactions will remove some."""
        return self.damage.cause is None and (self.property("rocksdb.num-files-at-level0") or 0) >= files

    def table_bytes(self) -> int:
        """Return the size of the current SST files."""
        return self.property(LIVE_BYTES) or 0

    def table_files(self) -> TableFiles:
        """Return the current SST files."""
        with self._reopening:
            files = self._db.live_files()
        return TableFiles(
            [TableFile(one["level"], one["start_key"] or b"", one["end_key"] or b"", one["size"]) for one in files]
        )

    def compact(self, start: bytes, end: bytes) -> None:
        """Compact a range to free the space of deleted keys. Slow; releases the GIL."""
        options = self._api.CompactOptions()
        options.set_exclusive_manual_compaction(False)
        # Otherwise a file of tombstones that overlaps nothing is only moved down a level, and stays.
        options.set_bottommost_level_compaction(self._api.BottommostLevelCompaction.force_optimized())
        if self.damage.cause is not None:  # the repair frees the space
            return
        errors, sampled = self.property(_BACKGROUND_ERRORS), self.tombstones.within(start, end)
        self._modify(lambda: self._db.compact_range(start, end, options), "a compaction failed", retries=False)
        if self.property(_BACKGROUND_ERRORS) != errors:  # rocksdict discards the status
            self._modify(self._db.flush, "a compaction failed", retries=False)  # it reports damage
            raise compaction_error(self.path, self.table_files().input_bytes(start, end))
        self.tombstones.discard(sampled)

    def compact_level_0(self, ranges: Sequence[tuple[bytes, bytes]]) -> list[tuple[bytes, bytes]]:
        """Merge level 0 into level 1 if that is all that some ranges need; return the others. Slow; releases the GIL.

        `compact` would take their files on to the last level in use, and rewrite them at each step for nothing.
        """
        files = self.table_files()
        if self.damage.cause is not None or all([files.is_deep(*span) for span in ranges]):
            return list(ranges)
        sampled = {span: self.tombstones.within(*span) for span in ranges}
        # The flushed file overlaps all others. Its tombstones end in level 1, and so does the compaction of one.
        self.write_tombstones(_ALL_KEYS)
        self.flush()
        self.compact(_UNUSED_KEY, _UNUSED_KEY)
        files = self.table_files()
        for span in ranges:
            if not files.is_deep(*span):
                self.tombstones.discard(sampled[span])
        return [span for span in ranges if files.is_deep(*span)]

    def rewrite_table(self, name: str) -> int:
        """Compact an encrypted SST file, unless it is obsolete or busy; return the bytes written. Releases the GIL."""
        if self.damage.cause is not None:  # the repair rewrites all files
            return 0
        try:
            return int(self._db.compact_file(name))  # type: ignore[attr-defined]
        except Exception as error:
            raise self._failure(error, f"{name} could not be compacted") from error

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
                    self._open_when_released(self._open)
                    raise self._failure(error, f"cannot reopen {self.path}") from error
            time.sleep(1 / _IDLE_ATTEMPTS)

    def reopen(self) -> None:
        """Close and reopen, which clears the error state of the write-ahead log after a full disk.

        If there is not enough space to reopen, raises `DiskFull` without closing, so that reads continue.
        """
        self._check_space_to_reopen()
        with self._reopening:
            self._await_quiet(_RELEASED_WITHIN_S)
            self._release_views()
            self._open_when_released(self._open)

    def create_similar(self, path: Path) -> RocksEngine:
        """Create an empty database with the same role, encryption and directory for bulk loads."""
        return RocksEngine(
            path, self._settings[0], max_open_files=_SIMILAR_FILES, loads_path=self.loads_path, binding=self.binding
        )

    def swap_files(self, complete: Callable[[], None], changed: Overlay) -> bool:
        """Continue on the files of the replacement (see `file_swap`); False if a flush or compaction is in the way.

        Args:
            complete: finishes and closes the replacement; nothing is written meanwhile.
            changed: the ranges in which the replacement differs.
        """
        with self._reopening:
            if not self._await_quiet(_QUIET_WITHIN_S):
                return False
            complete()
            file_swap.commit(self.path)
            self._release_views()
            self._compacts = False
            self._open_when_released(self._check_released)
            file_swap.recover(self.path)
            self.is_lost, self._files = False, self.path
            if self._has_watermark:
                self._close_watermark()
                self._watermark = Watermark(self.path)
            self.watches.begin(changed)
            self.watches.end(changed)
            self._compacts, self.journal, self.damage.cause = True, None, None
            self.swaps += 1
            self._open()
        return True

    def _check_released(self) -> None:
        """Raise `DirectoryLocked` while an iterator keeps the closed database alive; it would delete the new files."""
        try:
            self.binding.open(self._files, self._options()).close()
        except Exception as error:  # any other error is due to the damage
            if isinstance(failure := translate_error(error, f"cannot replace {self.path}"), DirectoryLocked):
                raise failure from error

    def _check_space_to_reopen(self) -> None:
        needed = _OPEN_BYTES
        for log in self.path.glob("*.log"):
            with contextlib.suppress(FileNotFoundError):  # RocksDB deletes a flushed log in the background
                needed += log.stat().st_size
        free = shutil.disk_usage(self.path).free
        if free < needed:
            raise DiskFull(f"cannot reopen {self.path}: {free} bytes are free, up to {needed} are needed")

    def _open_when_released(self, open_database: Callable[[], None]) -> None:
        """Close and open, waiting for other threads' reads to release the old instance."""
        give_up_s = time.monotonic() + _RELEASED_WITHIN_S
        while True:
            # A close that cannot flush loses nothing: the data is in the write-ahead log. A close that is blocked by a
            # read has no effect.
            with contextlib.suppress(Exception):
                self._db.close()
            try:
                return open_database()
            except DirectoryLocked:
                if time.monotonic() > give_up_s:
                    raise
                if self.damage.cause is not None:
                    free_failed_reads()
                time.sleep(0.01)

    def close(self) -> None:
        """Flush and close. Idempotent. What cannot be flushed is in the write-ahead log; raises `EngineError` then."""
        if not self._closed:
            self._closed = True
            self._release_views()
            try:
                self._make_durable(lambda _: self._db.close())
            except Exception as error:
                raise self._failure(error, f"{self.path} did not close cleanly") from error
            finally:
                self._close_watermark()

    def _close_watermark(self) -> None:
        watermark, self._watermark = self._watermark, None
        if watermark is not None:
            watermark.close()
