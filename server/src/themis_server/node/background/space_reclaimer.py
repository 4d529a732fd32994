"""The background job that gives the space of deleted data back to the file system (see docs/internals/space.md)."""

from __future__ import annotations

import asyncio
import math
from collections.abc import Callable
from functools import partial
from typing import Final, TypeVar

from themis_server.admission.controller import AdmissionController
from themis_server.clock import Clock
from themis_server.observability.log import get_logger
from themis_server.storage import keys, reclamation
from themis_server.storage.databases import Databases
from themis_server.storage.errors import DiskFull, EngineError
from themis_server.storage.garbage import GarbageLedger, GarbageRange
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.space import DiskSpace
from themis_server.storage.tuning import compaction_bytes, small_file_bytes
from themis_server.threads import finish_in_thread

_EVERY_S: Final = 1.0
_QUIET_S: Final = 3.0
"""Deletes are taken to have ended after this long."""
_DEFERRAL_MAX_S: Final = 600.0
"""While a rebalance or a large delete goes from shard to shard, each compaction would rewrite the same files again."""
_GROWTH_MIN: Final = 1.01
"""A trickle of deletes must not postpone the compaction of a large one."""
_PAUSE_MAX_S: Final = 10.0
"""Between two compactions, each of which may take seconds."""
_RETRY_S: Final = 15.0
_READERS_WAIT_S: Final = 30.0
_STEPS_PER_RELEASE: Final = 12
"""Idle workers keep compacted files open, and would hold a second copy of everything that is rewritten."""
_LOG_EVERY_S: Final = 5.0
_LOG_ROUNDS: Final = 4
"""A follower discards entries only after its leader has, so the log is compacted several times."""
_LOG_BYTES_MIN: Final = 1 << 20
_TOMBSTONE_SHARE: Final = 0.1
"""The share of the time for compactions that only speed up scans."""
_DROPPED_BYTES_MIN: Final = 256 << 10
"""Fewer rows take a seek about a millisecond to cross."""
_MERGE_EVERY_S: Final = 10.0
_ALL_KEYS: Final = (b"", b"\xff")

_T = TypeVar("_T")
_log = get_logger(__name__).limited(burst=10, interval_s=60.0)


class SpaceReclaimer:
    """Compacts the garbage of the state, and then the Raft log. Event loop only; the work runs in threads.

    Args:
        databases: The node's databases.
        ledger: The garbage of the state.
        space: The free space of their disk.
        clock: The clock.
        admission: Paces the compactions, unless the disk is nearly full.
        trim_logs: Makes Raft discard soon all the entries that it can.
        release_files: Makes queries let go of the files of deleted data.
        has_moves: Whether a range move is active.
    """

    def __init__(
        self,
        databases: Databases,
        ledger: GarbageLedger,
        space: DiskSpace,
        clock: Clock,
        admission: AdmissionController,
        trim_logs: Callable[[], None],
        release_files: Callable[[], None],
        has_moves: Callable[[], bool],
    ) -> None:
        self._raft_log, self._state = databases
        self._ledger = ledger
        self._space = space
        self._now_s = clock.monotonic_s
        self._admission = admission
        self._trim_logs = trim_logs
        self._release_files = release_files
        self._has_moves = has_moves
        self._step_bytes = compaction_bytes(self._state.path)
        self._sizes: dict[bytes, tuple[int, float]] = {}
        """The size of each record, and when it last grew noticeably."""
        self._deleted_bytes = 0
        """The size of all records of single rows, when it was last measured."""
        self._flushed_drops: set[GarbageRange] = set()
        self._considered: object = None
        self._log_rounds = self._merged_table_bytes = 0
        self._log_due_s = self._merge_due_s = self._tombstones_due_s = self._retry_s = self._deleting_s = -math.inf

    async def run(self) -> None:
        """Reclaim space until canceled."""
        while True:
            await asyncio.sleep(_EVERY_S)
            try:
                await self.run_once()
            except EngineError as error:
                self._retry_s, self._considered = self._now_s() + _RETRY_S, None
                _log.warning("storage.reclaim.failed", why=str(error))

    async def run_once(self) -> None:
        """Run the compactions that are due; raises `EngineError`."""
        records = await finish_in_thread(self._ledger.records)
        if self._state.damage.cause is not None or self._now_s() < self._retry_s:
            return
        self._space.reserve_for_compaction(
            min(self._step_bytes, await finish_in_thread(partial(_size_of, self._state)))
        )
        is_full = self._space.is_low()
        self._ledger.counts_overwrites = self._is_tight
        deleted_bytes = sum([one.size_bytes for one in records.values() if one.tombstones])
        earlier_bytes, self._deleted_bytes = self._deleted_bytes, deleted_bytes
        if self._has_moves() or deleted_bytes > earlier_bytes * _GROWTH_MIN:
            self._deleting_s = self._now_s()
        await self._reclaim_log(is_full)
        await self._flush_drops(records)
        for_space, for_scans = await finish_in_thread(partial(self._choose, records, is_full))
        began_s = self._now_s()
        if for_space:
            freed_bytes = await self._compact_state(for_space)
            self._release_files()
            self._log_rounds = _LOG_ROUNDS
            # If a point read was in flight as a compaction ended, RocksDB keeps its inputs until the next flush.
            await self._flush_state()
            _log.info("storage.reclaimed", freed_bytes=freed_bytes, took_s=round(self._now_s() - began_s, 2))
        elif for_scans and not self._is_tight:
            await self._compact_state(for_scans)
            self._tombstones_due_s = began_s + (self._now_s() - began_s) / _TOMBSTONE_SHARE
        if self._now_s() >= self._merge_due_s and not self._is_tight:
            await self._merge_small_files()

    async def _merge_small_files(self) -> None:
        """Every worker keeps all files open, so their number must not grow with that of ingestions."""
        if ranges := await finish_in_thread(self._find_small_files):
            await self._compact_in_steps(ranges)
            self._release_files()
        self._merge_due_s = self._now_s() + _MERGE_EVERY_S

    def _find_small_files(self) -> list[tuple[bytes, bytes]]:
        earlier_bytes, self._merged_table_bytes = self._merged_table_bytes, self._state.table_bytes()
        if earlier_bytes == self._merged_table_bytes:
            return []
        return reclamation.fragmented(self._state.table_files(), small_file_bytes(self._state.path))

    async def _flush_drops(self, records: dict[bytes, GarbageRange]) -> None:
        """A seek steps through all the rows that a range tombstone hides in its own memtable, whatever its limit."""
        drops = {one for one in records.values() if not one.tombstones and keys.by_data_prefix([one.start])}
        if sum([one.size_bytes for one in drops - self._flushed_drops]) >= _DROPPED_BYTES_MIN and not self._is_tight:
            await self._flush_state()
            self._flushed_drops = drops

    @property
    def _is_tight(self) -> bool:
        """Whether a compaction may need the disk reserve."""
        return self._space.free_bytes < self._space.reserve_bytes + self._step_bytes

    def _choose(
        self, records: dict[bytes, GarbageRange], is_full: bool
    ) -> tuple[dict[bytes, GarbageRange], dict[bytes, GarbageRange]]:
        """Return the records to compact for their space, and those to compact for the speed of scans."""
        now_s, earlier, self._sizes = self._now_s(), self._sizes, {}
        for key, record in records.items():
            size, grown_s = earlier.get(key, (0, now_s))
            self._sizes[key] = (record.size_bytes, now_s) if record.size_bytes > size * _GROWTH_MIN else (size, grown_s)
        defers = now_s < self._deleting_s + _QUIET_S and not self._is_tight
        quiet = {
            key: one
            for key, one in records.items()
            if now_s >= self._sizes[key][1] + (_DEFERRAL_MAX_S if defers and one.tombstones else _QUIET_S)
        }
        may_speed_up = now_s >= self._tombstones_due_s
        considered, self._considered = self._considered, (records, len(quiet), is_full, may_speed_up)
        if not records or considered == self._considered:
            return {}, {}
        files = self._state.table_files()
        if is_full:
            due = records if self._space.is_exhausted() else quiet  # a deleting query keeps all files open
            return reclamation.worth_compacting(due, files, reclamation.ON_FULL_DISK), {}
        chosen = reclamation.worth_compacting(quiet, files, reclamation.AFTER_DELETING)
        if not chosen and sum([one.size_bytes for one in records.values()]) >= self._step_bytes // 4:
            chosen = reclamation.worth_compacting(records, files, reclamation.WHILE_DELETING)
        return chosen, reclamation.slowing_scans(records, files, self._state) if may_speed_up and not chosen else {}

    async def _compact_state(self, records: dict[bytes, GarbageRange]) -> int:
        """Return the bytes freed."""
        state = self._state
        before = _size_of(state)
        if self._is_tight:
            self._release_files()
        await self._flush_state()
        ranges = [(one.start, one.end) for one in records.values()]
        if not self._is_tight:  # levels 0 and 1 may need more room than a step
            await self._admission.pacer("reclamation").pause(at_most_s=_PAUSE_MAX_S)
            ranges = await finish_in_thread(partial(_compact, state, partial(state.compact_level_0, ranges)))
        await self._compact_in_steps(ranges)
        await finish_in_thread(partial(self._ledger.forget, records))
        return max(before - _size_of(state), 0)

    async def _compact_in_steps(self, ranges: list[tuple[bytes, bytes]]) -> None:
        """Each step frees its input before the next needs room for its output."""
        state = self._state
        room_bytes = min(self._space.measure(), max(self._space.reserve_bytes, self._step_bytes)) * 3 // 4
        pacer = self._admission.pacer("reclamation")
        for count, step in enumerate(state.table_files().steps(ranges, room_bytes // 2), 1):
            if not self._is_tight:
                await pacer.pause(at_most_s=_PAUSE_MAX_S)
            await finish_in_thread(partial(_compact, state, partial(state.compact, *step)))
            if count % _STEPS_PER_RELEASE == 0:
                self._release_files()
            await self._await_room(room_bytes)

    async def _flush_state(self) -> None:
        self._require_room(self._state, self._state.unflushed_bytes)
        await finish_in_thread(self._state.flush)

    async def _await_room(self, size_bytes: int) -> None:
        """Wait for the readers that keep compacted files open: until they end, compactions only use up space."""
        until_s = self._now_s() + _READERS_WAIT_S
        while True:
            await finish_in_thread(self._ledger.measure)
            if self._space.measure() >= size_bytes or self._now_s() >= until_s:
                return
            self._release_files()
            await self._reclaim_log(is_full=True)
            await asyncio.sleep(_EVERY_S)

    async def _reclaim_log(self, is_full: bool) -> None:
        if not (is_full or self._log_rounds):
            return
        self._trim_logs()
        if self._now_s() >= self._log_due_s:
            self._log_due_s, self._log_rounds = self._now_s() + _LOG_EVERY_S, max(self._log_rounds - 1, 0)
            await finish_in_thread(self._compact_log)

    def _compact_log(self) -> None:
        """Compact the log unless half of it is still needed, as for a replica that is down."""
        log, live_bytes = self._raft_log, 0
        if (size := _size_of(log)) < _LOG_BYTES_MIN:
            return
        for key, value in log.scan(*_ALL_KEYS):
            if (live_bytes := live_bytes + len(key) + len(value)) > min(size, self._space.free_bytes) // 2:
                return
        self._require_room(log, _LOG_BYTES_MIN)
        log.flush()
        _compact(log, partial(log.compact, *_ALL_KEYS))

    def _require_room(self, database: RocksEngine, size_bytes: int) -> None:
        """A flush that fails would stop all writes, deletes included."""
        if (free_bytes := self._space.measure()) < size_bytes:
            raise DiskFull(f"flushing {database.path} needs {size_bytes} bytes, and {free_bytes} are free; make room")


def _compact(database: RocksEngine, compaction: Callable[[], _T]) -> _T:
    try:
        return compaction()
    except DiskFull:
        # Once it has met a full disk, RocksDB refuses any compaction whose input is larger than the free space.
        database.reopen()
        raise


def _size_of(database: RocksEngine) -> int:
    return (database.property("rocksdb.live-sst-files-size") or 0) + database.unflushed_bytes
