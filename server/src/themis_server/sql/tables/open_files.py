"""Read-only descriptors of a statement or a transaction. On an encrypted node they are those of decrypted copies."""

from __future__ import annotations

import errno
import os
from collections.abc import Collection
from pathlib import Path

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.worker.decrypted_copies import DecryptedCopies
from themis_server.worker.protocol.memory_messages import LocateCopy, MemoryRefusal


class OpenFiles:
    """Keeps files readable after their deletion. Event loop only."""

    is_idle = False
    """As a `decrypted_copies.Holder`, it needs its copies until it is closed."""

    def __init__(self, copies: DecryptedCopies | None) -> None:
        self._copies = copies
        self._is_closed = False
        self.descriptors: dict[str, int] = {}
        """By path."""

    async def open(self, path: str) -> bool:
        """Open a file unless it is open; return False if it is gone. Raises `ThemisServerError`."""
        try:
            if path not in self.descriptors and not self._is_closed:
                location = await self._locate(path)
                if not self._is_closed:
                    self.descriptors[path] = os.open(location, os.O_RDONLY | os.O_CLOEXEC)
        except OSError as error:
            if error.errno not in (errno.ENOENT, errno.EBADMSG):
                raise ThemisServerError(ErrorCode.QUERY_LIMIT, f"a table cannot be opened: {error.strerror}") from error
        return path in self.descriptors

    def include(self, other: OpenFiles) -> None:
        """Have the files of another too, whenever that is closed."""
        for path in other.descriptors.keys() - self.descriptors.keys():
            self.descriptors[path] = os.dup(other.descriptors[path])

    async def _locate(self, path: str) -> Path:
        if self._copies is None:
            return Path(path)
        found = await self._copies.serve(LocateCopy(0, path), self)
        if isinstance(found, MemoryRefusal):
            raise OSError(found.errno, found.detail)
        assert found is not None
        return Path(found)

    def unmap(self, paths: Collection[str]) -> None:
        """Refuse: only an idle holder is asked to."""
        raise AssertionError("a statement keeps its files")

    def close(self) -> None:
        """Close all, for good."""
        self._is_closed = True
        while self.descriptors:
            os.close(self.descriptors.popitem()[1])
        if self._copies is not None:
            self._copies.on_exit(self)
