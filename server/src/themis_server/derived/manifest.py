"""The manifest beside a derived file: what a restarted node needs to reuse the file.

    7-3f9a…         the file, synced before its manifest is written
    7-3f9a….note    a 4-byte checksum and a `Manifest` as MessagePack; replaced atomically

All functions here block on disk I/O.
"""

from __future__ import annotations

import os
import zlib
from contextlib import suppress
from pathlib import Path
from typing import Final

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


def read(file: Path) -> Manifest | None:
    """Return the manifest of a file; None if it is missing or corrupt."""
    try:
        stored = _manifest_path(file).read_bytes()
        checksum, encoded = stored[:_CHECKSUM_BYTES], stored[_CHECKSUM_BYTES:]
        return (
            msgspec.msgpack.decode(encoded, type=Manifest) if int.from_bytes(checksum) == zlib.crc32(encoded) else None
        )
    except (OSError, msgspec.MsgspecError):
        return None


def write(file: Path, manifest: Manifest) -> None:
    """Atomically and durably write the manifest of a file; raises `OSError`."""
    encoded, partial = msgspec.msgpack.encode(manifest), file.with_suffix(".partial")
    try:
        with partial.open("wb") as stream:
            stream.write(zlib.crc32(encoded).to_bytes(_CHECKSUM_BYTES) + encoded)
        sync(partial)
        partial.replace(_manifest_path(file))
    finally:
        partial.unlink(missing_ok=True)
    if not file.exists():  # it was removed meanwhile
        remove(file)
    sync(file.parent)


def remove(file: Path) -> None:
    """Remove a file and its manifest; the next start cleans up after a failure."""
    for path in (_manifest_path(file), file):
        with suppress(OSError):
            path.unlink()


def scan_directory(folder: Path, form: str) -> dict[Path, Manifest]:
    """Return the files with a valid manifest of format `form`, oldest first, and delete everything else."""
    found, modified_ns = dict[Path, Manifest](), dict[Path, int]()
    paths = list(folder.glob("*"))
    for file in paths:
        manifest = None if file.suffix else read(file)
        with suppress(OSError):
            if manifest is not None and manifest.form == form and (status := file.stat()).st_size == manifest.size:
                found[file], modified_ns[file] = manifest, status.st_mtime_ns
    for leftover in set(paths) - {*found, *map(_manifest_path, found)}:
        with suppress(OSError):  # a leftover only wastes space
            leftover.unlink()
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
