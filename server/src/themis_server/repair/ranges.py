"""Reads and copies key ranges at a limited rate. Each function consumes its list: after an error it holds what is left.

A bulk worker reads a large database. The node reads the rest in slices, off the event loop. That includes whatever the
worker fails on: only the node can still read a cached block, or an open file that was deleted.
"""

from __future__ import annotations

import time
from collections.abc import Awaitable, Callable
from contextlib import ExitStack, closing
from functools import partial
from operator import methodcaller
from typing import Final, TypeAlias

from themis_server.observability.log import get_logger
from themis_server.storage.engine import RangeReader
from themis_server.storage.errors import EngineError
from themis_server.storage.replacement import Replacement
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.runs.export import export_load, verify_page
from themis_server.threads import finish_in_thread
from themis_server.worker.bulk.tasks import BulkTasks, Session

Ranges: TypeAlias = list[tuple[bytes, bytes]]
SliceReader: TypeAlias = Callable[[bytes, bytes], list[tuple[bytes, bytes]]]
Pace: TypeAlias = Callable[[int], Awaitable[None]]

_LARGE_BYTES: Final = 64 << 20
"""Of SST files. A smaller database is read in less time than a worker needs to open it for each group."""
_PAGE_BYTES: Final = 1 << 20
_VIEW_S_MAX: Final = 60.0
"""A key rotation waits for the worker's view."""
_VIEW_OPENINGS_MIN: Final = 5
"""A view keeps deleted files on disk, so a compaction ends it; but it lasts this many times as long as its opening."""
_LOAD: Final = "repair"
_LOAD_BYTES: Final = 128 << 20
"""The node's writes wait in the journal while one load is built."""
_PAIR_BYTES: Final = 64
"""Charged for each pair in addition to its size: small ones cost CPU time rather than I/O."""
_log = get_logger(__name__).limited()


async def verify(ranges: Ranges, database: RocksEngine, bulk: BulkTasks | None, pace: Pace) -> None:
    """Read `ranges`, so that RocksDB verifies their checksums; raises `CorruptionError`."""
    if bulk is not None and _is_large(database):
        try:
            while ranges:
                await _verify_in_one_view(ranges, database, bulk, pace)
        except EngineError as error:
            _log.warning("bulk.in_process", why=str(error))
    await read_through(ranges, database.read_slice, pace)


async def _verify_in_one_view(ranges: Ranges, database: RocksEngine, bulk: BulkTasks, pace: Pace) -> None:
    with ExitStack() as opened:

        def open_view() -> Session[RangeReader]:
            return opened.enter_context(closing(bulk.open("verify", methodcaller("view"))))

        table_bytes, began_s = database.table_bytes(), time.monotonic()
        view = await finish_in_thread(open_view)
        life_s_min = _VIEW_OPENINGS_MIN * (time.monotonic() - began_s)
        while ranges:
            read = partial(view.call, partial(verify_page, ranges[:1], _PAGE_BYTES))
            size_bytes, rows, ranges[:1] = await finish_in_thread(read)
            await pace(size_bytes + rows * _PAIR_BYTES)
            age_s = time.monotonic() - began_s
            if age_s >= life_s_min and (age_s >= _VIEW_S_MAX or database.table_bytes() != table_bytes):
                return


async def copy(ranges: Ranges, replacement: Replacement, bulk: BulkTasks, pace: Pace) -> None:
    """Copy sorted `ranges` of one group to the replacement of the state; raises `EngineError`."""
    while ranges and _is_large(replacement.original):
        # Only before the worker opens its view: its rows would overwrite those of a later write.
        await finish_in_thread(replacement.catch_up)
        try:
            try:
                size_bytes, left = await bulk.run(partial(export_load, ranges, _LOAD, _LOAD_BYTES))
            except EngineError as error:
                _log.warning("bulk.in_process", why=str(error))
                break
            await finish_in_thread(lambda: list(replacement.engine.ingest(_LOAD)))
        finally:
            await finish_in_thread(partial(replacement.engine.discard_load, _LOAD))
        ranges[:] = left
        for paced_bytes in range(0, size_bytes, _PAGE_BYTES):
            await finish_in_thread(replacement.catch_up)
            await pace(min(_PAGE_BYTES, size_bytes - paced_bytes))
    await read_through(ranges, replacement.copy_slice, pace)


def _is_large(database: RocksEngine) -> bool:
    return database.table_bytes() >= _LARGE_BYTES


async def read_through(ranges: Ranges, read_slice: SliceReader, pace: Pace) -> None:
    """Read `ranges` to their end in this process."""
    while ranges:
        size_bytes = await finish_in_thread(partial(_advance, ranges, read_slice))
        await pace(size_bytes)


def _advance(ranges: Ranges, read_slice: SliceReader) -> int:
    while ranges:
        start, end = ranges[0]
        if pairs := read_slice(start, end):
            ranges[0] = (pairs[-1][0] + b"\0", end)
            return sum([len(key) + len(value) + _PAIR_BYTES for key, value in pairs])
        del ranges[0]
    return 0
