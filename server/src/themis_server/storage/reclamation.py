"""Decides what is worth a compaction: garbage that takes enough space or slows down scans, and many small files."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final, NamedTuple

from themis_server.storage.errors import TooManyTombstones
from themis_server.storage.garbage import GarbageRange
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.table_files import TableFile, TableFiles

_BYTES_MIN: Final = 1 << 20
TOMBSTONE_RUN: Final = 256
"""So many adjacent tombstones in each shard, as at the head of a queue, begin to show in the time of a query."""
SMALL_FILES_MAX: Final = 128
"""So many adjacent small files are merged. Fewer would merge the result with the next ones more often."""


class RewriteBudget(NamedTuple):
    """How many bytes a compaction may rewrite for each one that it frees."""

    within: int
    """Of the files between the deleted rows."""
    total: int
    """Also of those that they share with other data."""


WHILE_DELETING: Final = RewriteBudget(2, 2)
AFTER_DELETING: Final = RewriteBudget(10, 32)
ON_FULL_DISK: Final = RewriteBudget(100, 1000)


def worth_compacting(
    records: Mapping[bytes, GarbageRange], files: TableFiles, budget: RewriteBudget
) -> dict[bytes, GarbageRange]:
    """Return as many of the largest records as fit a budget together. Smaller ones pay for the files they add."""
    sizes = {}
    for key, record in records.items():
        within = files.bytes_within(record.start, record.end)
        size = record.size_bytes if record.tombstones else max(record.size_bytes, within)
        if within <= size * budget.within:
            sizes[key] = size
    largest, rewritten = sorted(sizes, key=sizes.__getitem__, reverse=True), set[TableFile]()
    freed = cost = chosen = surplus = 0
    for count, key in enumerate(largest, 1):
        added = set(files.overlapping(records[key].start, records[key].end)) - rewritten
        rewritten |= added
        freed, cost = freed + sizes[key], cost + sum([file.size_bytes for file in added])
        if freed >= _BYTES_MIN and freed * budget.total - cost >= surplus:
            chosen, surplus = count, freed * budget.total - cost
    return {key: records[key] for key in largest[:chosen]}


def fragmented(files: TableFiles, small_bytes: int) -> list[tuple[bytes, bytes]]:
    """Return the ranges with many small files. RocksDB never merges ingested files that overlap nothing."""
    spans = {
        (some[0].first, some[-1].last + b"\0"): len(some)
        for some in files.stretches(small_bytes)
        if len(some) >= SMALL_FILES_MAX
    }
    return [span for span, count in spans.items() if files.input_bytes(*span) <= 2 * count * small_bytes]


def slowing_scans(
    records: Mapping[bytes, GarbageRange], files: TableFiles, state: RocksEngine
) -> dict[bytes, GarbageRange]:
    """Return the records whose latest delete is part of a long run of tombstones, and those in the same files."""
    dense = {
        key: one
        for key, one in records.items()
        if one.tombstones and files.bytes_within(one.start, one.end) <= one.size_bytes * ON_FULL_DISK.total
    }
    runs = [one for one in dense.values() if one.tombstones >= TOMBSTONE_RUN and _is_in_run(state, one.last_key)]
    if not runs:
        return {}
    rewritten = {file for one in runs for file in files.overlapping(one.start, one.end)}
    return {key: one for key, one in dense.items() if rewritten.issuperset(files.overlapping(one.start, one.end))}


def _is_in_run(state: RocksEngine, key: bytes) -> bool:
    cursor = state.cursor(skipped_max=2 * TOMBSTONE_RUN)  # each tombstone hides a row
    try:
        cursor.multi_get([key])
        next(cursor.scan_keys(b"", key, descends=True, first=1), None)
    except TooManyTombstones:
        return True
    finally:
        cursor.release()
    return False
