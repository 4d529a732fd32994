"""Writes and memory-maps derived files: column files, the segments of search indexes, and their manifests.

A file is written as `NAME.partial` and then renamed. Nothing writes to it afterwards, so a key rotation can replace it
at any time. Sizes, offsets and checksums are those of the content, whether or not it is encrypted.
"""

from __future__ import annotations

import errno
import gc
import io
import mmap
import os
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path
from tempfile import TemporaryFile
from typing import TYPE_CHECKING, BinaryIO, Final, Protocol, TypeVar
from weakref import WeakKeyDictionary, WeakSet

from themis_server.portability import memory_file
from themis_server.security.data_files import FileWriter, create_file, open_file
from themis_server.security.data_keys import DataKeys
from themis_server.security.encrypted_files import HEADER_BYTES, HeaderError

if TYPE_CHECKING:
    from _typeshed import ReadableBuffer

A = TypeVar("A")
T = TypeVar("T")
Buffer = bytes | memoryview

PIECE_BYTES: Final = 1 << 20
"""How much is encrypted or decrypted at a time."""
_PARTIAL_SUFFIX: Final = ".partial"
_RESERVE_BYTES: Final = 1 << 20


class MappingCache(Protocol):
    """Keeps files mapped between queries."""

    def unmap(self, paths: Collection[str]) -> None:
        """Drop every reference to the contents of some files."""
        ...


class DerivedFiles(Protocol):
    """How one process accesses derived files. Methods raise `OSError`."""

    def create(self, path: Path) -> AbstractContextManager[BinaryIO]:
        """Write a file sequentially. It appears, or replaces another, when the block ends without an error."""
        ...

    def open(self, path: Path) -> BinaryIO:
        """Open a file for reading."""
        ...

    def size(self, path: Path) -> int:
        """Return the size of a file's content."""
        ...

    def map(self, path: Path) -> mmap.mmap:
        """Map a file's content read-only, in memory that all processes of the node share."""
        ...

    def spool(self, chunks: Iterable[Buffer], folder: Path) -> Buffer:
        """Store intermediate data, which is freed with the result. `folder` selects the file system."""
        ...

    def register(self, cache: MappingCache) -> None:
        """Tell a cache, as long as it exists, which files to unmap."""
        ...

    def unmap(self, paths: Collection[str]) -> None:
        """Have the caches unmap files whose memory the node needs back."""
        ...


class PlaintextFiles:
    """`DerivedFiles` that are mapped directly."""

    @contextmanager
    def create(self, path: Path) -> Iterator[BinaryIO]:
        """Write a file."""
        with _renamed_to(path) as partial, partial.open("wb") as file:
            yield file

    def open(self, path: Path) -> BinaryIO:
        """Open a file for reading."""
        return path.open("rb")

    def size(self, path: Path) -> int:
        """Return the size of a file."""
        return path.stat().st_size

    def map(self, path: Path) -> mmap.mmap:
        """Map a file."""
        with path.open("rb") as file:
            return _map(file)

    def spool(self, chunks: Iterable[Buffer], folder: Path) -> Buffer:
        """Write the chunks to a file without a name, which a failure cannot leave behind, and map it."""
        with TemporaryFile(dir=folder) as file:
            file.writelines(chunks)
            return _spooled(file)

    def register(self, cache: MappingCache) -> None:
        """Do nothing: the kernel reclaims the pages of a mapped file."""

    def unmap(self, paths: Collection[str]) -> None:
        """Do nothing, as no cache is registered."""


PLAINTEXT_FILES: Final = PlaintextFiles()


class SharedMemory(Protocol):
    """One process's access to the node's memory for decrypted content. Methods raise `OSError`."""

    def locate(self, path: Path) -> Path:
        """Return where the decrypted copy of a file can be opened."""
        ...

    def reserve(self, size: int) -> None:
        """Charge more bytes to the node's budget, until the current job ends."""
        ...

    def keep_only(self, paths: Collection[str]) -> None:
        """Report that this process maps no other copies, so that the node can free them."""
        ...


class EncryptedFiles:
    """`DerivedFiles` that are encrypted on disk. What is mapped is a decrypted copy in anonymous shared memory."""

    def __init__(self, keys: DataKeys, memory: SharedMemory) -> None:
        self._keys = keys
        self._memory = memory
        self._caches = WeakSet[MappingCache]()
        self._mappings = WeakKeyDictionary[mmap.mmap, str]()

    @contextmanager
    def create(self, path: Path) -> Iterator[BinaryIO]:
        """Write a file under the newest data key."""
        with (
            _renamed_to(path) as partial,
            create_file(partial, self._keys) as writer,
            io.BufferedWriter(_EncryptingStream(writer), PIECE_BYTES) as file,
        ):
            yield file

    def open(self, path: Path) -> BinaryIO:
        """Open a file for reading; one with a damaged header or an unknown key is unreadable."""
        return _decrypting(path, self._keys)

    def size(self, path: Path) -> int:
        """Return the size of a file without its header."""
        return max(path.stat().st_size - HEADER_BYTES, 0)

    def map(self, path: Path) -> mmap.mmap:
        """Map the node's decrypted copy of a file."""
        content = PLAINTEXT_FILES.map(self._with_room(self._memory.locate, path))
        self._mappings[content] = str(path)
        return content

    def mapped_paths(self) -> set[str]:
        """Return the files that this process has mapped."""
        return set(self._mappings.values())

    def spool(self, chunks: Iterable[Buffer], folder: Path) -> Buffer:
        """Store the chunks in anonymous memory: they are read at random, so they could not stay encrypted."""
        with os.fdopen(memory_file("themis-spool"), "w+b") as file:
            room = 0
            for chunk in chunks:
                if len(chunk) > room:
                    self._with_room(self._memory.reserve, more := max(len(chunk) - room, _RESERVE_BYTES))
                    room += more
                room -= file.write(chunk)
            return _spooled(file)

    def register(self, cache: MappingCache) -> None:
        """Remember a cache, without keeping it alive."""
        self._caches.add(cache)

    def unmap(self, paths: Collection[str]) -> None:
        """Have the caches unmap files."""
        for cache in list(self._caches):
            cache.unmap(paths)

    def _with_room(self, request: Callable[[A], T], argument: A) -> T:
        """Make a request for memory; if there is none, give up what is only cached here, and try once more."""
        try:
            return request(argument)
        except OSError as error:
            if error.errno != errno.ENOMEM:
                raise
        self.unmap(self.mapped_paths())
        gc.collect()  # a finished query may have left a cycle that refers to them
        self._memory.keep_only(self.mapped_paths())
        return request(argument)


def partial_path(path: Path) -> Path:
    """Return the name of a file while it is being written."""
    return path.with_name(path.name + _PARTIAL_SUFFIX)


class _EncryptingStream(io.RawIOBase):
    """A `FileWriter` that can be buffered."""

    def __init__(self, writer: FileWriter) -> None:
        self._writer = writer
        self._offset = 0
        self._has_failed = False

    def writable(self) -> bool:
        return True

    def tell(self) -> int:
        return self._offset

    def write(self, content: ReadableBuffer) -> int:
        piece = bytes(memoryview(content)[:PIECE_BYTES])
        if not self._has_failed:  # the buffer tries again when it is closed, which would hide the first error
            self._has_failed = True
            self._writer.write(piece)
            self._has_failed = False
        self._offset += len(piece)
        return len(piece)


@contextmanager
def _renamed_to(path: Path) -> Iterator[Path]:
    partial = partial_path(path)
    try:
        yield partial
        partial.replace(path)
    finally:
        partial.unlink(missing_ok=True)


def _decrypting(path: Path, keys: DataKeys) -> BinaryIO:
    try:
        return io.BufferedReader(open_file(path, keys))
    except HeaderError as error:
        raise OSError(errno.EBADMSG, str(error)) from error


def _map(file: BinaryIO) -> mmap.mmap:
    return mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)


def _spooled(file: BinaryIO) -> Buffer:
    file.flush()
    return memoryview(_map(file)) if file.tell() else b""
