"""Spill files. All spilled data passes through this module, in whole blocks."""

from __future__ import annotations

import errno
import os
import tempfile
import weakref
from array import array
from typing import TYPE_CHECKING

from themis_server.query.errors import Number, QueryError

if TYPE_CHECKING:
    from themis_server.query.spill.space import SpillSpace


class SpillFile:
    """An append-only sequence of blocks, numbered from 0.

    The file has no name, so the kernel frees it when it is closed or the process dies. It is closed when this object is
    dropped, and at the end of the query at the latest. Methods raise `QueryError` if the disk fails or is full.
    """

    def __init__(self, space: SpillSpace) -> None:
        self._space = space
        self._offsets = offsets = array("q", [0])
        try:
            self._file = file = tempfile.TemporaryFile(dir=space.directory, buffering=0)  # noqa: SIM115
        except OSError as error:
            raise _failure(error) from None

        def close() -> None:
            file.close()
            space.release(offsets[-1])

        self.close = weakref.finalize(self, close)
        space.files.add(self)

    def __len__(self) -> int:
        return len(self._offsets) - 1

    def append(self, block: bytes) -> None:
        """Write the next block."""
        self._space.charge(len(block))
        offset, rest = self._offsets[-1], memoryview(block)
        self._offsets.append(offset + len(block))
        try:
            while rest:
                written = os.pwrite(self._file.fileno(), rest, offset)
                offset, rest = offset + written, rest[written:]
        except OSError as error:
            raise _failure(error) from None

    def read(self, number: int) -> bytes:
        """Return a block."""
        offset = self._offsets[number]
        try:
            return os.pread(self._file.fileno(), self._offsets[number + 1] - offset, offset)
        except OSError as error:
            raise _failure(error) from None


def _failure(error: OSError) -> QueryError:
    is_full = error.errno in (errno.ENOSPC, errno.EDQUOT)
    problem, remedy = ("is full", "free disk space") if is_full else (f"failed ({error.strerror})", "check the disk")
    detail = f"the query had to spill to disk, but the node's data disk {problem}; {remedy}, or raise memory_limit"
    return QueryError(Number.RESOURCE_LIMIT, detail)
