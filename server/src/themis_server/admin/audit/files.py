"""All file I/O of the audit log: numbered files that are only appended to, read whole, and deleted.

Every call blocks, and raises `OSError`.
"""

from __future__ import annotations

import os
import re
import threading
from pathlib import Path
from typing import Final

from themis_server.portability import sync_data
from themis_server.security.data_files import FileWriter, create_file, open_file
from themis_server.security.data_keys import DataKeys
from themis_server.security.encrypted_files import HEADER_BYTES, HeaderError
from themis_server.security.private_files import sync_directory

_STRAY_LINE_BREAK: Final = re.compile(rb'\n(?<!"}\n)')
_UNREADABLE: Final = b"(this file cannot be decrypted)\n"
"""Stands for the content of a file with a damaged header, which readers then report like any damaged line."""


class AuditFiles:
    """The files of one chain: `NAME-00000001.jsonl` and so on. With `keys` they are encrypted.

    One thread at a time may change them; any may read.
    """

    def __init__(self, directory: Path, name: str, keys: DataKeys | None = None) -> None:
        self._directory = directory
        self._name = name
        self._keys = keys
        self._writer: FileWriter | None = None
        self._writing = (0, 0)
        """The numbers of the writer's file and of its data key."""
        self._replacing = threading.Lock()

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
        """Return the size of a file's content. Without the header, so that restarts do not shorten the retention."""
        path = self.path_of(number)
        return max(path.stat().st_size - (HEADER_BYTES if self._keys else 0), 0) if path.is_file() else 0

    def read(self, number: int) -> bytes:
        """Return the contents of a file; nothing if it has been deleted."""
        path = self.path_of(number)
        try:
            with self._replacing:
                return path.read_bytes() if self._keys is None else _decrypt(path, self._keys)
        except FileNotFoundError:
            return b""
        except HeaderError:
            return _UNREADABLE

    def can_continue(self, number: int) -> bool:
        """Whether a file that has content takes more. An encrypted one ends with an error or a new data key."""
        return self._keys is None or (self._writer is not None and self._writing == (number, self._keys.newest))

    def append(self, number: int, data: bytes) -> None:
        """Append durably, creating the file if need be. After an error, a part of the data may be in the file."""
        self._directory.mkdir(mode=0o700, exist_ok=True)
        if self._keys is not None:
            self._append_encrypted(number, data, self._keys)
            return
        with open(self.path_of(number), "ab", opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
            is_new = not file.tell()
            file.write(data)
            file.flush()
            sync_data(file.fileno())
        if is_new:
            sync_directory(self._directory)

    def _append_encrypted(self, number: int, data: bytes, keys: DataKeys) -> None:
        path = self.path_of(number)
        writer = self._writer if self._writing[0] == number else None
        is_new = writer is None
        try:
            if writer is None:
                self.close()
                if not self.size(number):
                    path.unlink(missing_ok=True)  # left by a failed write
                self._writing = (number, keys.newest)
                writer = self._writer = create_file(path, keys)
            writer.write(data)
            writer.sync()
            if is_new:
                sync_directory(self._directory)
        except OSError:
            self.close()
            raise

    def reencrypt(self, number: int) -> None:
        """Atomically replace a file, if it exists, by a copy under the newest data key. Also raises `HeaderError`."""
        assert self._keys is not None
        path, partial = self.path_of(number), self._directory / f"{self._name}.partial"
        if self._writing[0] == number:
            self.close()
        if not path.exists():
            return
        partial.unlink(missing_ok=True)
        try:
            with create_file(partial, self._keys) as writer:
                writer.write(_decrypt(path, self._keys))
                writer.sync()
            with self._replacing:
                partial.replace(path)
        finally:
            partial.unlink(missing_ok=True)
        sync_directory(self._directory)

    def delete(self, number: int) -> None:
        """Delete a file, if it exists."""
        self.path_of(number).unlink(missing_ok=True)

    def close(self) -> None:
        """Close the encrypted file that is being written; it cannot be continued."""
        writer, self._writer = self._writer, None
        if writer is not None:
            writer.close()

    def path_of(self, number: int) -> Path:
        """Return the path of a file."""
        return self._directory / self.name_of(number)


def _decrypt(path: Path, keys: DataKeys) -> bytes:
    """Return a file's content. What a power failure left as zeros decrypts to noise, which must stay one torn line."""
    with open_file(path, keys) as reader:
        content = reader.read(reader.seek(0, os.SEEK_END) - reader.seek(0)) or b""
    if _STRAY_LINE_BREAK.search(content) is None:
        return content
    stored = path.read_bytes()[HEADER_BYTES:]
    return _STRAY_LINE_BREAK.sub(lambda found: b"\0" if stored[found.start()] == 0 else b"\n", content)
