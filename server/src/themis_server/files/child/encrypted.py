"""The files of a child on an encrypted node, in the shapes that `themis_cli.files` expects."""

from __future__ import annotations

import errno
import io
import os
import secrets
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from tempfile import TemporaryFile
from typing import TYPE_CHECKING, BinaryIO, Final

from themis_cli.files.source import InputFile
from themis_server.security.data_files import open_file
from themis_server.security.data_keys import KEY_BYTES, DataKeys
from themis_server.security.encrypted_files import HEADER_BYTES, cipher_at

if TYPE_CHECKING:
    from _typeshed import ReadableBuffer, WriteableBuffer

_PIECE_BYTES: Final = 64 << 10
"""The most that a cipher gets at once: at the memory limit it aborts, whereas Python raises `MemoryError`."""


class EncryptedUpload(InputFile):
    """An `Upload` that is stored as one encrypted file for each part."""

    def __init__(self, path: Path, name: str, keys: DataKeys) -> None:
        super().__init__(path, name)
        self._keys = keys
        sizes = [part.stat().st_size - HEADER_BYTES for part in path.iterdir()]
        self.size, self._part_bytes = sum(sizes), max(sizes)

    def open_stored(self) -> BinaryIO:
        """See `InputFile`."""
        return io.BufferedReader(_Parts(self.path, self.size, self._part_bytes, self._keys), _PIECE_BYTES)

    @contextmanager
    def random_access(self) -> Iterator[BinaryIO]:
        """See `InputFile`."""
        with self.open_stored() as file:
            yield file

    def temporary_file(self) -> BinaryIO:
        """See `InputFile`."""
        return temporary_file()


def temporary_file() -> BinaryIO:
    """Return a file without a name, under a key of its own. It can be read anywhere, but only appended to."""
    return io.BufferedRandom(_TemporaryFile(), _PIECE_BYTES)


class _SeekableFile(io.RawIOBase):
    def __init__(self, size: int) -> None:
        self._size = size
        self._offset = 0

    def readable(self) -> bool:
        return True

    def seekable(self) -> bool:
        return True

    def seek(self, offset: int, whence: int = os.SEEK_SET) -> int:
        offset += {os.SEEK_SET: 0, os.SEEK_CUR: self._offset, os.SEEK_END: self._size}[whence]
        if offset < 0:  # zipfile expects the error of a real file
            raise OSError(errno.EINVAL, os.strerror(errno.EINVAL))
        self._offset = offset
        return offset


class _Parts(_SeekableFile):
    def __init__(self, folder: Path, size: int, part_bytes: int, keys: DataKeys) -> None:
        super().__init__(size)
        self._folder = folder
        self._part_bytes = part_bytes
        self._keys = keys

    def readinto(self, buffer: WriteableBuffer) -> int:
        if self._offset >= self._size:
            return 0
        part, within = divmod(self._offset, self._part_bytes)
        with open_file(self._folder / str(part), self._keys) as reader:
            reader.seek(within)
            count = reader.readinto(memoryview(buffer).cast("B")[:_PIECE_BYTES])
        self._offset += count
        return count


class _TemporaryFile(_SeekableFile):
    def __init__(self) -> None:
        super().__init__(0)
        self._key = secrets.token_bytes(KEY_BYTES)
        self._files = ExitStack()
        self._descriptor = self._files.enter_context(TemporaryFile(buffering=0)).fileno()  # noqa: SIM115

    def writable(self) -> bool:
        return True

    def readinto(self, buffer: WriteableBuffer) -> int:
        view = memoryview(buffer).cast("B")[:_PIECE_BYTES]
        stored = os.pread(self._descriptor, len(view), self._offset)
        view[: len(stored)] = cipher_at(self._key, self._offset).update(stored)
        self._offset += len(stored)
        return len(stored)

    def write(self, buffer: ReadableBuffer) -> int:
        if self._offset != self._size:  # other bytes at the same offset would reveal both
            raise io.UnsupportedOperation("an encrypted temporary file can only be appended to")
        stored = cipher_at(self._key, self._offset).update(memoryview(buffer).cast("B")[:_PIECE_BYTES])
        count = os.pwrite(self._descriptor, stored, self._offset)
        self._size = self._offset = self._offset + count
        return count

    def close(self) -> None:
        self._files.close()
        super().close()
