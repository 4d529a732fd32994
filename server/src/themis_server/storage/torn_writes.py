"""Truncates a torn record that a power failure left at the end of RocksDB's write-ahead log.

RocksDB itself drops a record that ends early. But a file system may persist the new file length first and the pages in
any order, leaving a full-length record with pages of zeros. RocksDB treats that as corruption and fails to open. Such a
record was never acknowledged, because its sync had not returned.

Real corruption leaves no page of zeros, or is followed by records written after this one was synced. In both cases
nothing is truncated. RocksDB verifies the remaining log when it reopens.

In an encrypted file zeros decrypt to noise, so they are looked for in the stored bytes.

The format: https://github.com/facebook/rocksdb/wiki/Write-Ahead-Log-File-Format
"""

from __future__ import annotations

import os
from pathlib import Path
from typing import Final

from themis_server.portability import sync_file
from themis_server.storage.binding import Binding
from themis_server.storage.record_types import BLOCK_BYTES, FIRST, FULL, HEADER_BYTES, LAST, MIDDLE, UNWRITTEN

_PAGE_BYTES: Final = 4096


def truncate_torn_tail(directory: Path, binding: Binding) -> int:
    """Truncate a torn record from the newest log of a closed database; return the number of bytes removed."""
    logs = sorted(filter(binding.size, directory.glob("*.log")))
    if not logs:
        return 0
    stored = logs[-1].read_bytes()[binding.header_bytes :]
    data = _with_zero_pages(binding.read(logs[-1]), stored)
    holes = [hole for hole in (_find_hole(stored), _unwritten_fragment(stored, data)) if hole is not None]
    begins = _torn_record(data, min(holes)) if holes else None
    if begins is None:
        return 0
    descriptor = os.open(logs[-1], os.O_RDWR)
    try:
        os.ftruncate(descriptor, binding.header_bytes + begins)
        sync_file(descriptor)
    finally:
        os.close(descriptor)
    return len(stored) - begins


def _with_zero_pages(content: bytes, stored: bytes) -> bytes:
    """Return a file's content with zeros in the pages that are stored as zeros."""
    data = bytearray(content)
    for at in range(0, len(stored), _PAGE_BYTES):
        if not any(page := stored[at : at + _PAGE_BYTES]):
            data[at : at + _PAGE_BYTES] = page
    return bytes(data)


def _unwritten_fragment(stored: bytes, data: bytes) -> int | None:
    """Return the offset of the first fragment that is zeros to the end of its page: the page's older version."""
    at = 0
    while at + HEADER_BYTES <= len(stored):
        page_ends = (at // _PAGE_BYTES + 1) * _PAGE_BYTES
        if not any(stored[at : max(page_ends, at + HEADER_BYTES)]):
            return at
        if (fragment := _fragment(data, at)) is None:
            return None
        at = fragment[1]
    return None


def _find_hole(data: bytes) -> int | None:
    """Return the offset of the first page that was never written."""
    at = data.find(bytes(_PAGE_BYTES))
    while at >= 0:
        page = -(-at // _PAGE_BYTES) * _PAGE_BYTES
        if data.startswith(bytes(_PAGE_BYTES), page):
            return page
        at = data.find(bytes(_PAGE_BYTES), page)
    last = (len(data) - 1) // _PAGE_BYTES * _PAGE_BYTES
    return None if any(data[last:]) else last


def _torn_record(data: bytes, hole: int) -> int | None:
    """Return the offset of the record with the hole; None if records follow it or the log is otherwise corrupt."""
    at = begins = 0
    continues = False
    while at + HEADER_BYTES <= hole:
        fragment = _fragment(data, at)
        if fragment is None:
            return None
        kind, end = fragment
        if kind in (FULL, FIRST):
            begins = at
        continues = kind in (FIRST, MIDDLE)
        at = end
    if at <= hole and not continues:
        begins = at  # its very first bytes are missing
    if at <= hole:  # the offset of the block's next fragment is unknown
        at = (hole // BLOCK_BYTES + 1) * BLOCK_BYTES
    return None if _has_later_record(data, at) else begins


def _has_later_record(data: bytes, at: int) -> bool:
    """Whether a record starts at or after `at`; an invalid fragment counts as one."""
    while at + HEADER_BYTES <= len(data):
        fragment = _fragment(data, at)
        if fragment is None or fragment[0] in (FULL, FIRST):
            return True
        kind, end = fragment
        at = (at // BLOCK_BYTES + 1) * BLOCK_BYTES if kind == UNWRITTEN else end
    return False


def _fragment(data: bytes, at: int) -> tuple[int, int] | None:
    """Return the type of the fragment at `at` and the offset of the next; None if it is invalid."""
    length, kind = int.from_bytes(data[at + 4 : at + 6], "little"), data[at + 6]
    end = at + HEADER_BYTES + length
    block_ends = (at // BLOCK_BYTES + 1) * BLOCK_BYTES
    if kind > LAST or end > block_ends or (kind == UNWRITTEN and length):
        return None
    return kind, block_ends if block_ends - end < HEADER_BYTES else end
