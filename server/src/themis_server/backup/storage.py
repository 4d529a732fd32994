"""The protocol of the places that hold backup files."""

from __future__ import annotations

from typing import Protocol


class Storage(Protocol):
    """Files by relative path. Calls block, may come from several threads, and raise `StorageError`."""

    @property
    def location(self) -> str:
        """The path or URL, for messages."""
        ...

    def write(self, path: str, data: bytes) -> None:
        """Store a file durably; it appears whole or not at all."""
        ...

    def read(self, path: str) -> bytes | None:
        """Return a file, or None if it does not exist."""
        ...

    def names(self, folder: str) -> list[str]:
        """Return the names of the files and folders in a folder; none if it does not exist."""
        ...

    def delete(self, path: str) -> None:
        """Delete a file if it exists."""
        ...
