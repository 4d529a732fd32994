"""On-disk staging of bulk loads: a directory of SST files per load, and a manifest that finishes it.

    {loads}/{name}/000001.sst ...      the pairs; at least one file per kind of key
    {loads}/{name}/sealed              names, sizes and checksums of the files; written last, so it implies completeness

RocksDB is given hard links, because ingestion moves the files and a retry needs them again.
"""

from __future__ import annotations

import os
import shutil
import zlib
from pathlib import Path

import msgspec

from themis_server.security.private_files import sync_directory
from themis_server.storage.binding import Binding
from themis_server.storage.errors import CorruptionError
from themis_server.storage.garbage import DeletedRows

_MANIFEST = "sealed"
_LINKS = "links"


class LoadFile(msgspec.Struct, array_like=True, frozen=True):
    """An SST file of a load. Releases up to 0.5, which only replace ranges, wrote the first three fields."""

    name: str
    size_bytes: int
    checksum: int
    first: bytes = b""
    last: bytes = b""
    deleted: tuple[DeletedRows, ...] = ()


_decoder = msgspec.json.Decoder(list[LoadFile])


class LoadDirectory:
    """The files of one bulk load. Disk failures raise `OSError`."""

    def __init__(self, path: Path, binding: Binding) -> None:
        self.path = path
        self.binding = binding
        self._finished: list[LoadFile] = []

    def create(self) -> None:
        """Create the directory, removing any previous contents."""
        self.remove()
        self.path.mkdir(parents=True, mode=0o700)

    def new_file(self) -> Path:
        """Return the path of the next SST file."""
        return self.path / f"{len(self._finished) + 1:06}.sst"

    def finish_file(self, file: Path, first: bytes, last: bytes, deleted: tuple[DeletedRows, ...]) -> None:
        """Record a complete SST file. Its checksum is taken here, so that a large load is finished within a timeout."""
        self._finished.append(LoadFile(file.name, *self._size_and_checksum(file), first, last, deleted))

    def finish(self) -> None:
        """Write the manifest durably. The SST files must already be synced."""
        partial = self.path / f"{_MANIFEST}.partial"
        self.binding.write(partial, msgspec.json.encode(self._finished))
        partial.rename(self.path / _MANIFEST)
        for directory in (self.path, self.path.parent):
            sync_directory(directory)

    def _size_and_checksum(self, file: Path) -> tuple[int, int]:
        """Describe the content, which stays the same when the file is encrypted later."""
        size = checksum = 0
        for piece in self.binding.read_pieces(file):
            size += len(piece)
            checksum = zlib.crc32(piece, checksum)
        return size, checksum

    def files(self, *, verify: bool) -> list[LoadFile]:
        """Return the SST files in order; with `verify`, check their checksums.

        Raises `CorruptionError` if they do not match the manifest.
        """
        try:
            finished = _decoder.decode(self.binding.read(self.path / _MANIFEST))
        except FileNotFoundError as error:
            raise CorruptionError(f"{self.path} is missing or was never sealed") from error
        except msgspec.MsgspecError as error:
            raise CorruptionError(f"{self.path / _MANIFEST} cannot be read: {error}") from error
        for expected in finished:
            file = self.path / expected.name
            if not file.exists() or self.binding.size(file) != expected.size_bytes:
                raise CorruptionError(f"{file} is missing or has changed size since it was sealed")
            if verify and self._size_and_checksum(file)[1] != expected.checksum:
                raise CorruptionError(f"{file} fails its checksum")
        return finished

    def link(self, files: list[LoadFile]) -> list[Path]:
        """Return hard links to `files` for RocksDB to ingest."""
        links = self.path / _LINKS
        shutil.rmtree(links, ignore_errors=True)
        links.mkdir()
        linked = [links / file.name for file in files]
        for link in linked:
            file = self.path / link.name
            try:
                os.link(file, link)
            except OSError:  # a file system without hard links
                shutil.copyfile(file, link)
        return linked

    def remove(self) -> None:
        """Remove the load if it exists. The manifest goes first, so a partial removal leaves it unfinished."""
        (self.path / _MANIFEST).unlink(missing_ok=True)
        if self.path.exists():
            shutil.rmtree(self.path)


def list_loads(root: Path) -> dict[str, bool]:
    """Return the loads below `root`, and whether each was finished."""
    if not root.exists():
        return {}
    return {path.name: (path / _MANIFEST).exists() for path in sorted(root.iterdir()) if path.is_dir()}
