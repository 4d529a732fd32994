"""Column files that stay memory-mapped between queries."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Final, Generic, TypeVar

from themis_server.lru import LruCache

T = TypeVar("T")

_OPEN_MAX: Final = 8


class OpenFiles(Generic[T]):
    """The most recently used files of one kind."""

    def __init__(self, open_file: Callable[[Path], T]) -> None:
        self._open_file = open_file
        self._files = LruCache[str, T](_OPEN_MAX)

    def open(self, path: str) -> T:
        """Return a file, opening it if necessary; raises `OSError`."""
        file = self._files.get(path)
        if file is None:
            file = self._open_file(Path(path))
            self._files.put(path, file)
        return file
