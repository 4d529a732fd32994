"""The background scrub of a database. What it finds sets off the engine's `DamageAlarm`.

A pass reads every row, for which RocksDB verifies the checksums of the blocks. That misses cached blocks, filters and
the footers of open files, so it also compares each SST file with the checksum that it had in the pass before.
"""

from __future__ import annotations

import asyncio
import errno
import os
import random
import zlib
from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Final

from themis_server.admission.controller import AdmissionController
from themis_server.clock import Clock
from themis_server.config import Storage
from themis_server.repair.ranges import Ranges, verify
from themis_server.replication.snapshot.throttle import Throttle
from themis_server.storage import keys
from themis_server.storage.errors import CorruptionError
from themis_server.storage.rocks import RocksEngine
from themis_server.threads import finish_in_thread
from themis_server.worker.bulk.tasks import BulkTasks

_CHECK_S: Final = 10.0
_PIECE_BYTES: Final = 1 << 20


def state_ranges(groups: Iterable[int]) -> Ranges:
    """Return the ranges of the state database; shuffled, so that a node that restarts often still covers all."""
    order = list(groups)
    random.shuffle(order)
    return [*[bounds for group in order for bounds in keys.group_ranges(group)], keys.LOCAL_RANGE]


class Scrubber:
    """Verifies a database at a limited rate. Event loop only."""

    def __init__(
        self,
        database: RocksEngine,
        ranges: Callable[[], Ranges],
        settings: Storage,
        clock: Clock,
        admission: AdmissionController,
        on_pass: Callable[[], object] = lambda: None,
        bulk: BulkTasks | None = None,
    ) -> None:
        self._database = database
        self._bulk = bulk
        self._ranges = ranges
        self._interval_s = settings.scrub_interval_s
        self._throttle = Throttle(settings.scrub_bytes_per_s, clock)
        self._clock = clock
        self._pacer = admission.pacer("scrub")
        self._on_pass = on_pass
        self._checksums: dict[tuple[int, str, int], int] = {}
        """By the engine's swaps, file name and size: a file that is still being written only grows."""

    async def run(self) -> None:
        """Start a pass soon after startup, and then once in each interval; until canceled."""
        due_s = self._clock.monotonic_s()
        while True:
            await asyncio.sleep(min(_CHECK_S, self._interval_s))
            await finish_in_thread(self.check_sizes)
            if self._database.damage.cause is None and self._clock.monotonic_s() >= due_s:
                due_s = self._clock.monotonic_s() + self._interval_s
                await self.scrub()

    def check_sizes(self) -> None:
        """Look for missing or truncated SST files. A deleted one can be read until it is closed, and then never."""
        database = self._database
        expected, found = database.table_bytes(), 0
        for file in database.path.glob("*.sst"):
            with suppress(FileNotFoundError):
                found += database.binding.size(file)
        if found < expected == database.table_bytes():
            database.damage.report(
                f"an SST file in {database.path} is missing or truncated: {found} of {expected} bytes"
            )

    async def scrub(self) -> None:
        """Run one pass; it ends at the first damage."""
        self._pacer.resume()
        try:
            await verify(self._ranges(), self._database, self._bulk, self._pace)
        except CorruptionError:
            return  # the engine has set off its alarm
        await self._compare_files()
        self._on_pass()

    async def _pace(self, size_bytes: int) -> None:
        await self._pacer.pause(self._throttle.take(size_bytes))

    async def _compare_files(self) -> None:
        database, swaps, before = self._database, self._database.swaps, self._checksums
        self._checksums = {}
        for file in await finish_in_thread(lambda: list(database.path.glob("*.sst"))):
            try:
                size, checksum = await self._checksum(file)
            except FileNotFoundError:
                continue  # compacted meanwhile
            except OSError as error:
                if error.errno != errno.EIO:
                    raise
                database.damage.report(f"{file} cannot be read: {error.strerror}")
                return
            self._checksums[swaps, file.name, size] = checksum
            if before.get((database.swaps, file.name, size), checksum) != checksum:
                database.damage.report(f"{file} has changed since the last scrub")
                return

    async def _checksum(self, file: Path) -> tuple[int, int]:
        size = checksum = 0
        descriptor = os.open(file, os.O_RDONLY)
        try:
            while piece := await finish_in_thread(partial(os.read, descriptor, _PIECE_BYTES)):
                size, checksum = size + len(piece), zlib.crc32(piece, checksum)
                await self._pacer.pause(self._throttle.take(len(piece)))
        finally:
            os.close(descriptor)
        return size, checksum
