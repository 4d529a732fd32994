"""Backup files in a folder. Only their owner can read them, since they hold all data."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final

from themis_server.backup.errors import AccessDeniedError, StorageError
from themis_server.portability import sync_file, sync_path

_FOLDER_MODE: Final = 0o700
_FILE_MODE: Final = 0o600


class FolderStorage:
    """A `Storage` in the file system."""

    def __init__(self, root: Path) -> None:
        self._root = root
        self.location = str(root)

    def write(self, path: str, data: bytes) -> None:
        """Write a temporary file, sync it, and rename it."""
        target = self._root / path
        partial = target.with_name(f"{target.name}.partial")
        with _reporting("write", target):
            _make_folder(target.parent)
            try:
                with open(partial, "wb", opener=lambda name, flags: os.open(name, flags, _FILE_MODE)) as file:
                    file.write(data)
                    file.flush()
                    sync_file(file.fileno())
                partial.replace(target)
            finally:
                partial.unlink(missing_ok=True)
            sync_path(target.parent)

    def read(self, path: str) -> bytes | None:
        """Return a file, or None."""
        with _reporting("read", self._root / path), suppress(FileNotFoundError):
            return (self._root / path).read_bytes()
        return None

    def names(self, folder: str) -> list[str]:
        """List a folder."""
        with _reporting("list", self._root / folder), suppress(FileNotFoundError):
            return [entry.name for entry in (self._root / folder).iterdir()]
        return []

    def delete(self, path: str) -> None:
        """Delete a file, and its folder if that is then empty, as in object storage."""
        target = self._root / path
        with _reporting("delete", target), suppress(FileNotFoundError):
            target.unlink()
            if any(target.parent.iterdir()):
                sync_path(target.parent)
            else:
                target.parent.rmdir()


def _make_folder(folder: Path) -> None:
    if not folder.exists():
        _make_folder(folder.parent)
        folder.mkdir(_FOLDER_MODE, exist_ok=True)
        sync_path(folder.parent)


@contextmanager
def _reporting(verb: str, path: Path) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        kind = AccessDeniedError if isinstance(error, PermissionError) else StorageError
        raise kind(f"cannot {verb} {path}: {error.strerror or error}") from error
