"""Column files that stay memory-mapped between queries."""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path
from typing import Final

from cachetools import LRUCache

from themis_server.indexes.columnar.column_file import ColumnFile
from themis_server.indexes.derived_files import DerivedFiles

_OPEN_MAX: Final = 8


class OpenColumnFiles:
    """The most recently used column files."""

    def __init__(self, files: DerivedFiles) -> None:
        self.files = files
        self._open = LRUCache[str, ColumnFile](_OPEN_MAX)
        files.register(self)

    def open(self, path: str) -> ColumnFile:
        """Return a file, opening it if necessary; raises `OSError`."""
        file = self._open.get(path)
        if file is None:
            file = ColumnFile(self.files.map(Path(path)))
            self._open[path] = file
        return file

    def unmap(self, paths: Collection[str]) -> None:
        """Close some files."""
        for path in paths:
            self._open.pop(path, None)
