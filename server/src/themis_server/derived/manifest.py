"""The manifest beside a column file or a search index: what a restarted node needs to reuse it.

    7-3f9a…         a column file, synced before its manifest is written
    7-3f9a….81c0…   a segment of a search index, likewise
    7-3f9a….note    a 4-byte checksum and a `Manifest` or `IndexManifest` as MessagePack; replaced atomically

All functions here block on disk I/O.
"""

from __future__ import annotations

import zlib
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Final, NamedTuple, TypeVar

import msgspec

from themis_server.derived.feed_position import FeedPosition
from themis_server.indexes.derived_files import DerivedFiles, partial_path
from themis_server.portability import sync_path

_CHECKSUM_BYTES: Final = 4
_READ_BYTES: Final = 4 << 20


class Manifest(msgspec.Struct, frozen=True):
    """Describes a file. The file plus the `changed` keys covers every write up to `positions`."""

    form: str
    """Identifies the format and the software that built the file."""
    collection: int
    names: tuple[str, ...]
    rows: int
    size: int
    checksum: int
    positions: tuple[FeedPosition, ...]
    changed: frozenset[bytes]
    erasures: bytes = b""
    """The `erasure.marks` of the collection before it was built."""


class SegmentFile(NamedTuple):
    """A segment of a search index."""

    name: str
    rows: int
    deleted: int
    size: int
    checksum: int


class IndexManifest(msgspec.Struct, frozen=True):
    """Describes a search index. Its segments plus the `changed` keys cover every write up to `positions`."""

    form: str
    collection: int
    names: tuple[str, ...]
    positions: tuple[FeedPosition, ...]
    segments: list[SegmentFile]
    changed: list[bytes]
    erasures: bytes = b""


M = TypeVar("M", Manifest, IndexManifest)


def read(files: DerivedFiles, file: Path) -> Manifest | None:
    """Return the manifest of a column file; None if it is missing or corrupt."""
    return _read(files, file, Manifest)


def _read(files: DerivedFiles, file: Path, kind: type[M]) -> M | None:
    try:
        with files.open(_manifest_path(file)) as stream:
            stored = stream.read()
        checksum, encoded = stored[:_CHECKSUM_BYTES], stored[_CHECKSUM_BYTES:]
        return msgspec.msgpack.decode(encoded, type=kind) if int.from_bytes(checksum) == zlib.crc32(encoded) else None
    except (OSError, msgspec.MsgspecError):
        return None


def write(files: DerivedFiles, file: Path, manifest: Manifest | IndexManifest) -> None:
    """Atomically and durably write a manifest; raises `OSError`."""
    encoded, path = msgspec.msgpack.encode(manifest), _manifest_path(file)
    with files.create(path) as stream:
        stream.write(zlib.crc32(encoded).to_bytes(_CHECKSUM_BYTES) + encoded)
        stream.flush()
        sync_path(partial_path(path))
    if isinstance(manifest, Manifest) and not file.exists():  # it was removed meanwhile
        remove(file)
    sync_path(file.parent)


def remove(file: Path) -> None:
    """Remove a column file and its manifest."""
    unlink([_manifest_path(file), file])


def remove_index(path: Path) -> None:
    """Remove the manifest and the segments of a search index."""
    unlink([_manifest_path(path), *path.parent.glob(f"{path.name}.*")])


def unlink(paths: Iterable[Path]) -> None:
    """Remove files, finished or not. A leftover only wastes space, until the next start."""
    for path in paths:
        for name in (partial_path(path), path):
            with suppress(OSError):
                name.unlink()


def scan_indexes(files: DerivedFiles, folder: Path, form: str) -> dict[Path, IndexManifest]:
    """Return the search indexes with a valid manifest of format `form`, and delete everything else."""
    paths = set(folder.glob("*"))
    found = {
        path.with_suffix(""): manifest
        for path in paths
        if path == _manifest_path(path) and (manifest := _read(files, path, IndexManifest)) and manifest.form == form
    }
    segments = {folder / file.name for manifest in found.values() for file in manifest.segments}
    unlink(paths - {*map(_manifest_path, found), *segments})
    return found


def scan_directory(files: DerivedFiles, folder: Path, form: str) -> dict[Path, Manifest]:
    """Return the column files with a valid manifest of format `form`, oldest first, and delete everything else."""
    found, modified_ns = dict[Path, Manifest](), dict[Path, int]()
    paths = list(folder.glob("*"))
    for file in paths:
        manifest = None if file.suffix else read(files, file)
        with suppress(OSError):
            if manifest is not None and manifest.form == form and files.size(file) == manifest.size:
                found[file], modified_ns[file] = manifest, file.stat().st_mtime_ns
    unlink(set(paths) - {*found, *map(_manifest_path, found)})
    return {file: found[file] for file in sorted(found, key=modified_ns.__getitem__)}


def seal(files: DerivedFiles, file: Path) -> int:
    """Fsync a new file and return its checksum; raises `OSError`."""
    sync_path(file)
    return checksum_of(files, file)


def checksum_of(files: DerivedFiles, file: Path) -> int:
    """Return the checksum of a file's content; raises `OSError`."""
    checksum = 0
    with files.open(file) as stream:
        while part := stream.read(_READ_BYTES):
            checksum = zlib.crc32(part, checksum)
    return checksum


def _manifest_path(file: Path) -> Path:
    return file.with_suffix(".note")
