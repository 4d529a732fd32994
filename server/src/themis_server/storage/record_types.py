"""Keeps the record types of recycled logs from RocksDB 9.8, which trusts a type before it has verified the checksum.

It loops forever on one in the middle of a write-ahead log or manifest, and silently ignores a log that starts with one.
No log is recycled here, so such a type is damage, and one flipped bit makes it. themis-rocks hides these types as it
reads (server/rocks/native/record_types.h). rocksdict reads the files itself, so they are replaced on disk.

The format: https://github.com/facebook/rocksdb/wiki/Write-Ahead-Log-File-Format
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Final

BLOCK_BYTES: Final = 32 << 10
HEADER_BYTES: Final = 7
"""The header of a record fragment: checksum (4), length (2), type (1)."""
UNWRITTEN, FULL, FIRST, MIDDLE, LAST = range(5)
"""The types of fragment."""
_RECYCLABLE: Final = frozenset({5, 6, 7, 8, 11})
_UNKNOWN: Final = b"\x7f"


def sanitize(directory: Path) -> None:
    """Replace each recyclable type in a closed plaintext database with one that merely fails the checksum."""
    for file in (*directory.glob("*.log"), *directory.glob("MANIFEST-*")):
        for offset in list(_recyclable_types(file)):
            with file.open("r+b") as stream:
                stream.seek(offset)
                stream.write(_UNKNOWN)


def _recyclable_types(file: Path) -> Iterator[int]:
    with file.open("rb") as stream:
        while block := stream.read(BLOCK_BYTES):
            at, size = HEADER_BYTES - 1, len(block)
            while at < size:
                if block[at] in _RECYCLABLE:
                    yield stream.tell() - size + at
                at += HEADER_BYTES + block[at - 2] + (block[at - 1] << 8)
