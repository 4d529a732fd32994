"""Writes the SST files of a bulk load."""

from __future__ import annotations

import os
from bisect import bisect_right
from collections.abc import Sequence
from pathlib import Path

from themis_server.portability import sync_data
from themis_server.storage.binding import SstFileWriter
from themis_server.storage.bulk_loads import LoadDirectory
from themis_server.storage.errors import EngineError
from themis_server.storage.garbage import DeletedRows, deleted_rows
from themis_server.storage.pages import Row
from themis_server.storage.rocks_errors import translate_error
from themis_server.storage.runs.pages import ascends, size_of
from themis_server.storage.tuning import load_options

_BATCH_ROWS = 4096
_LOAD_FILE_BYTES = 256 << 20
_LOAD_SYNC_BYTES = 4 << 20
"""A load is synced after this many bytes, because finishing a file syncs the remainder with the GIL held."""


class RocksLoad:
    """A bulk load for a `RocksEngine`, in SST files of about 256 MiB.

    A new file starts at each kind of key, so that no file's key range overlaps the files of other groups.
    """

    def __init__(self, directory: LoadDirectory) -> None:
        self._directory = directory
        self._options = load_options(directory.binding)
        self._writer: SstFileWriter | None = None
        self._file = Path()
        self._file_bytes = 0
        self._unsynced_bytes = 0
        self._first = self._last = b""
        self._last_of_kind: dict[bytes, bytes] = {}
        self._deleted: dict[bytes, DeletedRows] = {}
        self.size_bytes = 0
        try:
            directory.create()
        except OSError as error:
            raise translate_error(error, f"cannot create {directory.path}") from error

    def add(self, rows: Sequence[Row]) -> None:
        """Add rows in key order."""
        if not ascends(rows):
            raise EngineError("the keys of a load must ascend")
        start = 0
        try:
            while start < len(rows):
                end = bisect_right(rows, _kind(rows[start]), start, key=_kind)
                start += self._write(rows[start : min(end, start + _BATCH_ROWS)])
        except EngineError:
            raise
        except Exception as error:
            raise translate_error(error, f"{self._directory.path} cannot be written") from error

    def _write(self, rows: Sequence[Row]) -> int:
        """Write about as many rows of one kind as fit a file; return how many."""
        writer, size = self._writer_for(rows[0][0]), size_of(rows)
        if size > (room := _LOAD_FILE_BYTES - self._file_bytes):
            rows = rows[: len(rows) * room // size + 1]
            size = size_of(rows)
        for key, value in rows:
            if value is None:
                del writer[key]
            else:
                writer[key] = value
        for later in deleted_rows(rows):
            earlier = self._deleted.get(later.prefix)
            self._deleted[later.prefix] = later if earlier is None else earlier.followed_by(later)
        self._last = self._last_of_kind[_kind(rows[-1])] = rows[-1][0]
        self._file_bytes += size
        self.size_bytes += size
        self._unsynced_bytes += size
        if self._unsynced_bytes >= _LOAD_SYNC_BYTES:
            self._sync()
        return len(rows)

    def _writer_for(self, key: bytes) -> SstFileWriter:
        if key <= self._last_of_kind.get(key[:1], b""):
            raise EngineError("the keys of a load must ascend")
        if self._writer is not None and key[:1] == self._last[:1] and self._file_bytes < _LOAD_FILE_BYTES:
            return self._writer
        self._finish_file()
        self._file, self._first = self._directory.new_file(), key
        writer: SstFileWriter = self._directory.binding.api.SstFileWriter(self._options)
        writer.open(str(self._file))
        self._writer = writer
        return writer

    def _finish_file(self) -> None:
        writer, self._writer, self._file_bytes = self._writer, None, 0
        if writer is not None:
            self._sync()
            writer.finish()
            self._directory.finish_file(self._file, self._first, self._last, tuple(self._deleted.values()))
            self._deleted.clear()

    def _sync(self) -> None:
        """Sync what RocksDB has written to the current file, with the GIL released."""
        # RocksDB's bytes_per_sync would do this, but rocksdict 0.3.29 is built without sync_file_range.
        file = os.open(self._file, os.O_RDONLY)
        try:
            sync_data(file)
        finally:
            os.close(file)
        self._unsynced_bytes = 0

    def finish(self) -> None:
        """Sync the files and record their checksums."""
        try:
            self._finish_file()
            self._directory.finish()
        except Exception as error:
            raise translate_error(error, f"{self._directory.path} cannot be written") from error

    def discard(self) -> None:
        """Remove its files."""
        self._writer = None
        self._directory.remove()


def _kind(row: Row) -> bytes:
    return row[0][:1]
