"""Shows DuckDB the descriptors that the node has sent, as a read-only file system."""

from __future__ import annotations

import io
import os
from collections.abc import Mapping
from datetime import UTC, datetime
from typing import Final

from fsspec import AbstractFileSystem

from themis_server.schema.sql_names import FILE_PREFIX

_NEVER_MODIFIED: Final = datetime(2000, 1, 1, tzinfo=UTC)


class _Reader(io.RawIOBase):
    """Has a position of its own, since other processes share that of the descriptor."""

    def __init__(self, descriptor: int) -> None:
        self._descriptor, self._position = descriptor, 0

    def seek(self, offset: int, _whence: int = 0, /) -> int:
        self._position = offset
        return offset

    def tell(self) -> int:
        return self._position

    def read(self, size: int = -1, /) -> bytes:
        data = os.pread(self._descriptor, size, self._position)
        self._position += len(data)
        return data


class DescriptorFiles(AbstractFileSystem):  # type: ignore[misc]
    """The files of the current statement."""

    protocol = FILE_PREFIX.removesuffix("://")
    cachable = False

    def __init__(self) -> None:
        super().__init__()
        self._files: dict[str, tuple[int, int]] = {}

    def replace(self, descriptors: Mapping[str, int]) -> None:
        """Close the present files, and own others."""
        for descriptor, _ in self._files.values():
            os.close(descriptor)
        self._files = {name: (one, os.lseek(one, 0, os.SEEK_END)) for name, one in descriptors.items()}

    def info(self, path: str, **_: object) -> dict[str, object]:
        """Describe a file."""
        return {"name": path.removeprefix(FILE_PREFIX), "size": self._file(path)[1], "type": "file"}

    def modified(self, _path: str) -> datetime:
        """Return one time for all: a name always means the same contents."""
        return _NEVER_MODIFIED

    def _open(self, path: str, mode: str = "rb", **_: object) -> _Reader:
        if mode != "rb":
            raise PermissionError(f"{path} is read-only")
        return _Reader(self._file(path)[0])

    def _file(self, path: str) -> tuple[int, int]:
        if (found := self._files.get(path.removeprefix(FILE_PREFIX))) is None:
            raise FileNotFoundError(path)
        return found
