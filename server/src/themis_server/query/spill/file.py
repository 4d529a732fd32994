"""Spill files. All spilled data passes through this module."""

from __future__ import annotations

import errno
import mmap
import os
import secrets
import tempfile
import weakref
from array import array
from typing import Final

from themis_server.portability import allocate
from themis_server.query.errors import Number, QueryError
from themis_server.query.spill.space import SpillSpace
from themis_server.security.data_keys import KEY_BYTES
from themis_server.security.encrypted_files import cipher_at

_CIPHER_SLACK_BYTES: Final = 15


class SpillFile:
    """An append-only sequence of blocks, numbered from 0.

    The file has no name, so the kernel frees it when it is closed or the process dies. It is closed when this object is
    dropped, and at the end of the query at the latest. Methods raise `QueryError` if the disk fails or is full.
    """

    def __init__(self, space: SpillSpace) -> None:
        self._space = space
        self._key = secrets.token_bytes(KEY_BYTES) if space.is_encrypted else None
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
        offset = self._offsets[-1]
        self._offsets.append(offset + len(block))  # first, so that no offset is used again after a failure
        rest = self._crypt(block, offset)
        try:
            while rest:
                written = os.pwrite(self._file.fileno(), rest, offset)
                offset, rest = offset + written, rest[written:]
        except OSError as error:
            raise _failure(error) from None

    def read(self, number: int) -> memoryview:
        """Return a block."""
        offset = self._offsets[number]
        try:
            return self._crypt(os.pread(self._file.fileno(), self._offsets[number + 1] - offset, offset), offset)
        except OSError as error:
            raise _failure(error) from None

    def _crypt(self, block: bytes, offset: int) -> memoryview:
        """Encrypt or decrypt a block, if the file has a key."""
        if self._key is None:
            return memoryview(block)
        # Allocated here: at the query's memory limit Python raises MemoryError, while the library would abort.
        result = bytearray(len(block) + _CIPHER_SLACK_BYTES)
        return memoryview(result)[: cipher_at(self._key, offset).update_into(block, result)]


def map_memory(space: SpillSpace, size: int) -> memoryview:
    """Return zeroed memory that counts as disk space, since the kernel can page it out; raises `QueryError`.

    It is never encrypted, so it must hold no keys or values.
    """
    space.charge(size)
    try:
        with tempfile.TemporaryFile(dir=space.directory) as file:
            allocate(file.fileno(), size)  # a full disk would otherwise kill the process at a page fault
            mapped = mmap.mmap(file.fileno(), size)
    except OSError as error:
        raise _failure(error) from None
    weakref.finalize(mapped, space.release, size)
    return memoryview(mapped)


def _failure(error: OSError) -> QueryError:
    is_full = error.errno in (errno.ENOSPC, errno.EDQUOT)
    problem, remedy = ("is full", "free disk space") if is_full else (f"failed ({error.strerror})", "check the disk")
    detail = f"the query had to spill to disk, but the node's data disk {problem}; {remedy}, or raise memory_limit"
    return QueryError(Number.RESOURCE_LIMIT, detail)
