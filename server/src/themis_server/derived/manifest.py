"""The manifest beside a column file or a search index: what a restarted node needs to reuse it.

    7-3f9a…         a column file, synced before its manifest is written
    7-3f9a….81c0…   a segment of a search index, likewise
    7-3f9a….note    a 4-byte checksum and a `Manifest` or `IndexManifest` as MessagePack; replaced atomically

All functions here block on disk I/O.
"""

from __future__ import annotations

import os
import zlib
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Final, NamedTuple, TypeVar

import msgspec

from themis_server.derived.feed_position import FeedPosition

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


M = TypeVar("M", Manifest, IndexManifest)


def read(file: Path) -> Manifest | None:
    """Return the manifest of a column file; None if it is missing or corrupt."""
    return _read(file, Manifest)


def _read(file: Path, kind: type[M]) -> M | None:
    try:
        stored = _manifest_path(file).read_bytes()
        checksum, encoded = stored[:_CHECKSUM_BYTES], stored[_CHECKSUM_BYTES:]
        return msgspec.msgpack.decode(encoded, type=kind) if int.from_bytes(checksum) == zlib.crc32(encoded) else None
    except (OSError, msgspec.MsgspecError):
        return None


def write(file: Path, manifest: Manifest | IndexManifest) -> None:
    """Atomically and durably write a manifest; raises `OSError`."""
    encoded, partial = msgspec.msgpack.encode(manifest), file.with_suffix(".partial")
    try:
        with partial.open("wb") as stream:
            stream.write(zlib.crc32(encoded).to_bytes(_CHECKSUM_BYTES) + encoded)
        sync(partial)
        partial.replace(_manifest_path(file))
    finally:
        partial.unlink(missing_ok=True)
    if isinstance(manifest, Manifest) and not file.exists():  # it was removed meanwhile
        remove(file)
    sync(file.parent)


def remove(file: Path) -> None:
    """Remove a column file and its manifest."""
    unlink([_manifest_path(file), file])


def remove_index(path: Path) -> None:
    """Remove the manifest and the segments of a search index."""
    unlink([_manifest_path(path), *path.parent.glob(f"{path.name}.*")])


def unlink(paths: Iterable[Path]) -> None:
    """Remove files. A leftover only wastes space, until the next start."""
    for path in paths:
        with suppress(OSError):
            path.unlink()


def scan_indexes(folder: Path, form: str) -> dict[Path, IndexManifest]:
    """Return the search indexes with a valid manifest of format `form`, and delete everything else."""
    paths = set(folder.glob("*"))
    found = {
        path.with_suffix(""): manifest
        for path in paths
        if path == _manifest_path(path) and (manifest := _read(path, IndexManifest)) and manifest.form == form
    }
    segments = {folder / file.name for manifest in found.values() for file in manifest.segments}
    unlink(paths - {*map(_manifest_path, found), *segments})
    return found


def scan_directory(folder: Path, form: str) -> dict[Path, Manifest]:
    """Return the column files with a valid manifest of format `form`, oldest first, and delete everything else."""
    found, modified_ns = dict[Path, Manifest](), dict[Path, int]()
    paths = list(folder.glob("*"))
    for file in paths:
        manifest = None if file.suffix else read(file)
        with suppress(OSError):
            if manifest is not None and manifest.form == form and (status := file.stat()).st_size == manifest.size:
                found[file], modified_ns[file] = manifest, status.st_mtime_ns
    unlink(set(paths) - {*found, *map(_manifest_path, found)})
    return {file: found[file] for file in sorted(found, key=modified_ns.__getitem__)}


def checksum_of(file: Path) -> int:
    """Return the checksum of a file; raises `OSError`."""
    checksum = 0
    with file.open("rb", buffering=0) as stream:
        while part := stream.read(_READ_BYTES):
            checksum = zlib.crc32(part, checksum)
    return checksum


def sync(path: Path) -> None:
    """Fsync a file or directory; raises `OSError`."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def _manifest_path(file: Path) -> Path:
    return file.with_suffix(".note")
