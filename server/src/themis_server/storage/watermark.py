"""Records outside a database how far it was durable, so that lost writes can be told from a torn write.

RocksDB cannot: to it, a deleted or truncated write-ahead log looks like one that was never written further.

The file is overwritten after each sync of the database, but is itself synced only when it is closed. So it is exact
after a kill, may lag after a power failure, and is never ahead.
"""

from __future__ import annotations

import ctypes
import errno
import os
import re
import zlib
from pathlib import Path
from typing import Final

from themis_server.portability import sync_file
from themis_server.storage.errors import CorruptionError, EngineError
from themis_server.storage.rocks_errors import translate_error

_RECORD: Final = b'{"sequence": %20d, "crc32": %10d}\n'
"""Of fixed length and within one sector, so that it is overwritten atomically."""

# `os.pwrite` releases the GIL, and each commit would then wait up to a switch interval to get it back.
_pwrite: Final = ctypes.PyDLL(None, use_errno=True).pwrite
_pwrite.argtypes = (ctypes.c_int, ctypes.c_char_p, ctypes.c_size_t, ctypes.c_long)
_pwrite.restype = ctypes.c_ssize_t


def path_of(database: Path) -> Path:
    """Return a database's watermark file. It lies outside, so that an older copy of the database is noticed too."""
    return database.with_name(f"{database.name}.watermark.json")


def read(database: Path) -> int | None:
    """Return a database's watermark; None if it is missing or damaged. Raises `OSError`."""
    try:
        stored = path_of(database).read_bytes()
    except FileNotFoundError:
        return None
    number = re.search(rb"[0-9]{1,20}", stored)
    return int(number[0]) if number and stored.startswith(_encode(int(number[0]))) else None


def _encode(sequence: int) -> bytes:
    return _RECORD % (sequence, zlib.crc32(b"%d" % sequence))


class Watermark:
    """The highest sequence number of a database that is known to be on disk."""

    def __init__(self, database: Path) -> None:
        """Open or create the file; raises `EngineError`."""
        self._database = database
        try:
            self.sequence = read(database) or 0
            self._descriptor = os.open(path_of(database), os.O_WRONLY | os.O_CREAT, 0o600)
        except OSError as error:
            raise translate_error(error, f"cannot open {path_of(database)}") from error

    def verify(self, recovered: int) -> None:
        """Raise `CorruptionError` if the database has opened at an earlier sequence number."""
        if recovered < self.sequence:
            raise CorruptionError(
                f"{self._database} has lost writes: its log ends at sequence number {recovered}, but {self.sequence} "
                "was on disk. A *.log or MANIFEST file there is missing, truncated, corrupt or an older copy"
            )

    def advance(self, sequence: int) -> None:
        """Record that all writes up to `sequence` are durable; raises `EngineError`."""
        if sequence < self.sequence:
            return
        self.sequence = sequence
        record = _encode(sequence)
        if _pwrite(self._descriptor, record, len(record), 0) < 0:
            self._raise_unless_full(ctypes.get_errno())

    def close(self) -> None:
        """Sync and close the file; raises `EngineError`."""
        descriptor, self._descriptor = self._descriptor, -1
        try:
            sync_file(descriptor)
        except OSError as error:
            self._raise_unless_full(error.errno or errno.EIO)
        finally:
            os.close(descriptor)

    def _raise_unless_full(self, code: int) -> None:
        # A full copy-on-write file system refuses even an overwrite. The earlier value is still a lower bound.
        if code not in (errno.ENOSPC, errno.EDQUOT):
            raise EngineError(f"{path_of(self._database)} cannot be written: {os.strerror(code)}")
