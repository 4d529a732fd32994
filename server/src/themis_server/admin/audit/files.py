"""All file I/O of the audit log: numbered files that are only appended to, read whole, and deleted.

Every call blocks, and raises `OSError`.
"""

from __future__ import annotations

import os
import re
from pathlib import Path


class AuditFiles:
    """The files of one chain: `NAME-00000001.jsonl` and so on."""

    def __init__(self, directory: Path, name: str) -> None:
        self._directory = directory
        self._name = name

    def name_of(self, number: int) -> str:
        """Return the name of a file, for messages."""
        return f"{self._name}-{number:08d}.jsonl"

    def numbers(self) -> list[int]:
        """Return the numbers of the files, the oldest first."""
        if not self._directory.exists():
            return []
        pattern = re.compile(rf"{self._name}-([0-9]{{8}})\.jsonl")
        return sorted([int(found[1]) for path in self._directory.iterdir() if (found := pattern.fullmatch(path.name))])

    def size(self, number: int) -> int:
        """Return how many bytes `read` would return."""
        path = self._path(number)
        return path.stat().st_size if path.is_file() else 0

    def read(self, number: int) -> bytes:
        """Return the contents of a file; nothing if it has been deleted."""
        try:
            return self._path(number).read_bytes()
        except FileNotFoundError:
            return b""

    def append(self, number: int, data: bytes) -> None:
        """Append durably, creating the file if need be. After an error, a part of the data may be in the file."""
        self._directory.mkdir(mode=0o700, exist_ok=True)
        with open(self._path(number), "ab", opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
            is_new = not file.tell()
            file.write(data)
            file.flush()
            os.fdatasync(file.fileno())
        if is_new:
            directory = os.open(self._directory, os.O_RDONLY)
            try:
                os.fsync(directory)
            finally:
                os.close(directory)

    def delete(self, number: int) -> None:
        """Delete a file, if it exists."""
        self._path(number).unlink(missing_ok=True)

    def _path(self, number: int) -> Path:
        return self._directory / self.name_of(number)
