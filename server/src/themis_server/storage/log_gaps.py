"""Finds writes that are missing between a database's SST files and the end of its write-ahead logs.

RocksDB replays the logs that it finds, whether or not their sequence numbers are contiguous. After the loss of one of
two logs, or with a manifest that lacks the last flush, it opens with the newest writes but without earlier ones. An
older log under a newer name overwrites new values with old ones.

Checksums are left to RocksDB, so a damaged record may be taken for a gap. The formats:
https://github.com/facebook/rocksdb/wiki/Write-Ahead-Log-File-Format, https://github.com/facebook/rocksdb/wiki/MANIFEST
"""

from __future__ import annotations

import os
import re
import struct
from collections.abc import Iterator
from pathlib import Path
from typing import Final, NamedTuple

from themis_server.portability import sync_file
from themis_server.security.private_files import sync_directory
from themis_server.storage.binding import Binding
from themis_server.storage.errors import CorruptionError
from themis_server.storage.record_types import BLOCK_BYTES, FIRST, FULL, HEADER_BYTES, LAST, MIDDLE

_FRAGMENT: Final = struct.Struct("<4xHB")
"""Its length and type."""
_BATCH: Final = struct.Struct("<QI")
"""Its first sequence number, and how many it takes."""
_HEAD_BYTES: Final = 128
_COMPARATOR, _LOG_NUMBER, _LAST_SEQUENCE = 1, 2, 4
_NUMBER_TAGS: Final = frozenset({_LOG_NUMBER, 3, _LAST_SEQUENCE, 9, 10, 203})
"""The fields of a version edit that are one number. They precede its lists of files."""


class Gap(NamedTuple):
    """The first record that does not follow the writes before it."""

    log: Path
    offset: int
    expected: int
    found: int
    is_between_logs: bool
    """A power failure can cause such a gap: it may keep a new log, but not the unsynced end of the previous one."""

    def error(self) -> CorruptionError:
        """Describe it for the operator."""
        return CorruptionError(
            f"{self.log.parent} has lost writes: {self.log.name} continues at sequence number {self.found} instead of "
            f"{self.expected}. A *.log or MANIFEST file there is missing, truncated, corrupt or an older copy"
        )


def write_ahead_logs(directory: Path) -> list[Path]:
    """Return a database's write-ahead logs, the oldest first."""
    return sorted([log for log in directory.glob("*.log") if log.stem.isdecimal()], key=lambda log: int(log.stem))


def find(directory: Path, binding: Binding, *, may_be_ingesting: bool) -> Gap | None:
    """Return the first gap in a closed database; raises `CorruptionError` or `OSError`.

    During an ingestion the SST files are rightly ahead of the logs.
    """
    first_log, flushed = _manifest_position(directory, binding)
    logs = [log for log in write_ahead_logs(directory) if int(log.stem) >= first_log]
    gap, first, end = None, None, 0
    for log, offset, sequence, count in _batches(logs, binding):
        expected = max(end, flushed + 1)
        if sequence > expected or (offset == 0 and sequence < end):
            gap = Gap(log, offset, expected, sequence, is_between_logs=offset == 0 and log != logs[0])
            break
        first = first or Gap(log, offset, expected, sequence, is_between_logs=False)
        end = max(end, sequence + count)
    has_only_flushed_writes = 0 < end <= flushed + 1
    return first if has_only_flushed_writes and not may_be_ingesting else gap


def _batches(logs: list[Path], binding: Binding) -> Iterator[tuple[Path, int, int, int]]:
    """Yield the log, offset, first sequence number and size of each write batch that is not empty."""
    for log in logs:
        for offset, head in _records(binding.read(log)):
            if len(head) >= _BATCH.size:
                sequence, count = _BATCH.unpack_from(head)
                if count:
                    yield log, offset, sequence, count


def truncate(gap: Gap, binding: Binding) -> None:
    """Durably discard all that follows a gap, so that the database opens as it was at one moment."""
    logs = write_ahead_logs(gap.log.parent)
    for later in logs[logs.index(gap.log) + 1 :]:
        later.unlink()
    sync_directory(gap.log.parent)
    with gap.log.open("r+b") as stream:
        stream.truncate(binding.header_bytes + gap.offset)
        sync_file(stream.fileno())


def trim(log: Path, binding: Binding) -> None:
    """Free what RocksDB ignores in a closed database's log: preallocated space, and an incomplete last record."""
    content, end = binding.read(log), 0
    for block in range(0, len(content), BLOCK_BYTES):
        at, block_ends = block, block + BLOCK_BYTES
        while (payload := at + HEADER_BYTES) <= min(block_ends, len(content)):
            length, kind = _FRAGMENT.unpack_from(content, at)
            if not FULL <= kind <= LAST or (at := payload + length) > block_ends:
                return  # damage, which is for the start to judge
            end = at if kind in (FULL, LAST) and at <= len(content) else end
    if content:
        os.truncate(log, binding.header_bytes + end)


def _manifest_position(directory: Path, binding: Binding) -> tuple[int, int]:
    """Return the number of the first log that is not flushed, and the last sequence number in the SST files."""
    current = directory / "CURRENT"
    name = binding.read(current)
    if not re.fullmatch(rb"MANIFEST-[0-9]+\n", name):
        raise CorruptionError(f"{current} is corrupt: it does not name a MANIFEST file")
    manifest = directory / name.decode().strip()
    if not manifest.exists():
        raise CorruptionError(f"{manifest} is missing, or {current}, which names it, is corrupt or an older copy")
    highest = dict.fromkeys(_NUMBER_TAGS, 0)
    for _, head in _records(binding.read(manifest)):
        numbers = _varints(head[2 + head[1] :] if len(head) > 1 and head[0] == _COMPARATOR else head)
        for tag, value in zip(numbers, numbers, strict=False):
            if tag not in highest:
                break
            highest[tag] = max(highest[tag], value)
    return highest[_LOG_NUMBER], highest[_LAST_SEQUENCE]


def _records(content: bytes) -> Iterator[tuple[int, bytes]]:
    """Yield the offset and the first bytes of each complete record. An invalid fragment ends its block."""
    begins, head = -1, b""
    for block in range(0, len(content), BLOCK_BYTES):
        at, block_ends = block, min(block + BLOCK_BYTES, len(content))
        while (payload := at + HEADER_BYTES) <= block_ends:
            length, kind = _FRAGMENT.unpack_from(content, at)
            if not FULL <= kind <= LAST or payload + length > block_ends:
                begins = -1
                break
            if kind in (FULL, FIRST):
                begins, head = at, b""
            if len(head) < _HEAD_BYTES:
                head += content[payload : payload + min(length, _HEAD_BYTES)]
            if kind not in (FIRST, MIDDLE) and begins >= 0:
                yield begins, head
                begins = -1
            at = payload + length


def _varints(data: bytes) -> Iterator[int]:
    value = shift = 0
    for byte in data:
        value |= (byte & 0x7F) << shift
        shift += 7
        if not byte & 0x80:
            yield value
            value = shift = 0
