"""Opens the files of a node: encrypted if it has data keys, plaintext otherwise.

The keys are a required argument, so that no caller writes plaintext by omission. Lint keeps other modules from
constructing the reader and writer of `encrypted_files`.
"""

from __future__ import annotations

import io
import os
from pathlib import Path
from typing import Protocol, Self

from themis_server.portability import sync_file
from themis_server.security.data_keys import DataKeys
from themis_server.security.encrypted_files import EncryptedReader, EncryptedWriter


class FileWriter(Protocol):
    """Appends to a new file, unbuffered. Disk failures raise `OSError`."""

    def write(self, content: bytes) -> None:
        """Append all of the content."""
        ...

    def sync(self) -> None:
        """Make the content durable."""
        ...

    def close(self) -> None:
        """Close the file without syncing it."""
        ...

    def __enter__(self) -> Self: ...

    def __exit__(self, *_: object) -> None: ...


class _PlaintextWriter:
    def __init__(self, path: Path) -> None:
        self._file = io.FileIO(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "w")

    def write(self, content: bytes) -> None:
        rest = memoryview(content)
        while rest:
            rest = rest[self._file.write(rest) :]

    def sync(self) -> None:
        sync_file(self._file.fileno())

    def close(self) -> None:
        self._file.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


def create_file(path: Path, keys: DataKeys | None) -> FileWriter:
    """Create a file with mode 0600; raises `FileExistsError` if there is one."""
    return _PlaintextWriter(path) if keys is None else EncryptedWriter(path, keys)


def open_file(path: Path, keys: DataKeys | None) -> io.RawIOBase:
    """Open a file's content as a seekable, unbuffered stream; raises `OSError` or `HeaderError`."""
    return io.FileIO(path) if keys is None else EncryptedReader(path, keys)
