"""The note beside a file of columns, vectors or words: what a later run has to know to use the file.

    7-3f9a…         the file, synced before it has a note
    7-3f9a….note    checksum:4, and a `Manifest` as MessagePack; replaced as a whole

All of this waits for the disk.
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
    """What a file is of. With the entities that have `changed` it has everything up to the `positions`."""

    form: str
    """Whoever would make the file differently has another one."""
    collection: int
    names: tuple[str, ...]
    rows: int
    size: int
    checksum: int
    positions: tuple[FeedPosition, ...]
    changed: frozenset[bytes]


def read(file: Path) -> Manifest | None:
    """Return the note of a file; None if it has none that is whole."""
    try:
        stored = _manifest_path(file).read_bytes()
        checksum, encoded = stored[:_CHECKSUM_BYTES], stored[_CHECKSUM_BYTES:]
        return (
            msgspec.msgpack.decode(encoded, type=Manifest) if int.from_bytes(checksum) == zlib.crc32(encoded) else None
        )
    except (OSError, msgspec.MsgspecError):
        return None


def write(file: Path, note: Manifest) -> None:
    """Give a file a note, or another one, so that a power failure leaves either; raises `OSError`."""
    encoded, partial = msgspec.msgpack.encode(note), file.with_suffix(".partial")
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
    """Remove a file and its note; what stays is found by the next start."""
    for path in (_manifest_path(file), file):
        with suppress(OSError):
            path.unlink()


def scan_directory(folder: Path, form: str) -> dict[Path, Manifest]:
    """Return the files of a form that have notes, the oldest first, and remove all else."""
    found, made_ns = dict[Path, Manifest](), dict[Path, int]()
    there = list(folder.glob("*"))
    for file in there:
        note = None if file.suffix else read(file)
        with suppress(OSError):
            if note is not None and note.form == form and (status := file.stat()).st_size == note.size:
                found[file], made_ns[file] = note, status.st_mtime_ns
    for left in set(there) - {*found, *map(_manifest_path, found)}:
        with suppress(OSError):  # it is only in the way
            left.unlink()
    return {file: found[file] for file in sorted(found, key=made_ns.__getitem__)}


def checksum_of(file: Path) -> int:
    """Return the checksum of a file; raises `OSError`."""
    checksum = 0
    with file.open("rb", buffering=0) as stream:
        while part := stream.read(_READ_BYTES):
            checksum = zlib.crc32(part, checksum)
    return checksum


def sync(path: Path) -> None:
    """Have a file or a folder written to the disk; raises `OSError`."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def _manifest_path(file: Path) -> Path:
    return file.with_suffix(".note")
