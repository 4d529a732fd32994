"""The slices in which a `RocksEngine` takes over the SST files of a bulk load.

RocksDB ingests a file with the GIL held, for 2 to 4 ms at any size. Whatever else it would wait for meanwhile is done
beforehand, in the background: the flush of an overlapping memtable, and the compaction of a crowded level 0.
"""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Final

from themis_server.storage import keys
from themis_server.storage.bulk_loads import LoadDirectory, LoadFile
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import EngineError
from themis_server.storage.rocks_errors import translate_error
from themis_server.storage.slices import WAIT_S, run_in_background
from themis_server.storage.tuning import LEVEL_0_FILES_STALL, small_file_bytes

if TYPE_CHECKING:
    from themis_server.storage.rocks import RocksEngine

_UNCOMPACTED_FILES_MAX: Final = 4
"""A load of more files than this compacts the ranges that it replaces; see `_delete_ranges`."""
CROWDED_FILES: Final = 14
"""While level 0 has so many, a load waits if no client waits for the load."""
_FULL_FILES: Final = LEVEL_0_FILES_STALL - 8
"""Any load waits then, because a stalled write holds the GIL."""
_LEVEL0_WAIT_S: Final = 10.0
_FLUSHES_MAX: Final = 3


def replace(
    engine: RocksEngine, ranges: Sequence[tuple[bytes, bytes]], directory: LoadDirectory, files: list[LoadFile]
) -> Iterator[None]:
    """Delete `ranges`, and ingest the files."""
    engine.watches.invalidate()
    yield from _delete_ranges(engine, ranges, compact=len(files) > _UNCOMPACTED_FILES_MAX)
    for file, link in zip(files, _links(directory, files), strict=True):
        yield from _await_room(engine, CROWDED_FILES)
        yield from _ingest_file(engine, link, [(file.first, file.last + b"\0")] if file.last else ranges)


def ingest(engine: RocksEngine, directory: LoadDirectory, files: list[LoadFile], is_foreign: bool) -> Iterator[None]:
    """Ingest the files over the present rows."""
    yield from engine.sync_in_slices()  # a crash must not keep the files and lose earlier writes
    ledger = engine.garbage
    for file, link in zip(files, _links(directory, files), strict=True):
        yield from _await_room(engine, _FULL_FILES)
        garbage = {} if ledger is None else ledger.estimate(file.deleted)
        yield from _ingest_file(engine, link, [(file.first, file.last + b"\0")], is_foreign)
        if ledger is not None and garbage:
            ledger.record(garbage)
    _cover(engine, files)


def _cover(engine: RocksEngine, files: list[LoadFile]) -> None:
    """Put a tombstone in the middle of each small file that the next load will overlap, so that it lands in level 0.

    Otherwise each of an import's first pieces would take one of the deepest levels. A later compaction of the
    collection's garbage would then rewrite all of it at each of these, to add the piece.
    """
    small_bytes = small_file_bytes(engine.path)
    middles = [_middle(file) + b"\0" for file in files if file.size_bytes < small_bytes and _is_wide(file)]
    if absent := [key for key in middles if engine.get(key) is None]:
        engine.write_tombstones(absent)


def _is_wide(file: LoadFile) -> bool:
    """Whether it has index entries, or uuids that differ in their first byte, unlike ascending ones."""
    lead = keys.ENTITY_PREFIX_BYTES + 1
    return keys.is_index_entry(file.first) or file.first[:lead] != file.last[:lead]


def _middle(file: LoadFile) -> bytes:
    size = max(len(file.first), len(file.last))
    return (sum([int.from_bytes(key.ljust(size, b"\0")) for key in (file.first, file.last)]) // 2).to_bytes(size)


def _links(directory: LoadDirectory, files: list[LoadFile]) -> list[Path]:
    try:
        return directory.link(files)
    except OSError as error:
        raise translate_error(error, f"{directory.path} cannot be linked") from error


def _ingest_file(
    engine: RocksEngine, file: Path, ranges: Sequence[tuple[bytes, bytes]], is_foreign: bool = False
) -> Iterator[None]:
    yield
    for _ in range(_FLUSHES_MAX):
        if engine.ingest_file(file, ranges, is_foreign, may_flush=False):
            return
        yield from run_in_background(engine.flush)
    # The memtable has only what was written during the last flush.
    engine.ingest_file(file, ranges, is_foreign, may_flush=True)


def _await_room(engine: RocksEngine, files: int) -> Iterator[None]:
    give_up_s = time.monotonic() + _LEVEL0_WAIT_S
    while engine.level_0_has(files) and time.monotonic() < give_up_s:  # compactions may have stopped
        time.sleep(WAIT_S)
        yield


def _delete_ranges(engine: RocksEngine, ranges: Sequence[tuple[bytes, bytes]], *, compact: bool) -> Iterator[None]:
    """Delete `ranges` durably. Unless they are compacted, all files of the load land in level 0."""
    deletions = Overlay(engine)
    for start, end in ranges:
        if next(engine.scan(start, end, 1), None) is not None:
            deletions.delete_range(start, end)
    if deletions:
        engine.write(deletions)
        yield
    yield from run_in_background(engine.flush)
    if compact:
        with suppress(EngineError):  # the old data is gone, so the load must go on, if only to level 0
            yield from run_in_background(partial(_compact_garbage, engine, ranges, deletions.ranges))


def _compact_garbage(
    engine: RocksEngine, ranges: Sequence[tuple[bytes, bytes]], deleted: Sequence[tuple[bytes, bytes]]
) -> None:
    """Compact those of `ranges` that were just `deleted`, or have earlier garbage, as from a removed replica."""
    ledger = engine.garbage
    records = {} if ledger is None else ledger.records()
    within = {
        (start, end): {key: one for key, one in records.items() if start <= one.start and one.end <= end}
        for start, end in ranges
    }
    if ledger is not None and any(within.values()):  # it would take the new rows for garbage, and rewrite them all
        ledger.forget({key: one for some in within.values() for key, one in some.items()})
    for span in engine.compact_level_0([span for span, garbage in within.items() if garbage or span in deleted]):
        engine.compact(*span)
