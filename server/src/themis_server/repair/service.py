"""Repairs the state database while the node runs.

    survey      read every group, to learn which are damaged
    quarantine  stop those replicas, if peers can replace all of them
    copy        the intact groups into a new database, while they keep working
    download    the damaged groups from peers into it
    swap        exchange the databases between two iterations of the Raft driver, and restart the stopped replicas

To Raft, a quarantined replica is one that is down. If a step before the swap fails, the new database is deleted and the
replicas resume as they are: checksums keep them from serving wrong data, and they may be all that is left.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from itertools import cycle
from typing import Final, TypeVar

from themis_server.cache.entities import EntityCache
from themis_server.clock import Clock
from themis_server.errors import not_ready
from themis_server.jobs.resumer import JobInterruptedError
from themis_server.metadata.topology.model import Node, Topology, group_name
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger
from themis_server.repair.download import Downloader, RepairBlockedError
from themis_server.repair.log_rewrite import rewrite_log
from themis_server.repair.ranges import Ranges, copy, read_through, verify
from themis_server.repair.switchover import try_swap
from themis_server.replication.driver import Driver
from themis_server.replication.group import Busy, Group
from themis_server.replication.log import Log
from themis_server.replication.snapshot import adoption, install
from themis_server.replication.snapshot.adoption import StatePosition
from themis_server.replication.snapshot.throttle import Throttle
from themis_server.replication.thread import DriverThread
from themis_server.storage import file_swap, keys
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import CorruptionError, EngineError
from themis_server.storage.replacement import Replacement
from themis_server.storage.rocks import RocksEngine
from themis_server.storage.space import DiskSpace
from themis_server.threads import finish_in_thread
from themis_server.worker.bulk.tasks import BulkTasks

T = TypeVar("T")

_CHECK_EVERY_S: Final = 10.0
_PAUSED: Final = "its job is paused; see `themis-admin jobs`"
_log = get_logger(__name__)


@dataclass(frozen=True, kw_only=True)
class RepairContext:
    """What a repair needs from the rest of the node."""

    log: RocksEngine
    state: RocksEngine
    bulk: BulkTasks
    cache: EntityCache
    space: DiskSpace
    thread: DriverThread
    topology: Callable[[], Topology]
    local_pairs: Callable[[], Iterable[tuple[bytes, bytes | None]]]
    """Returns the node's unreplicated values from memory."""
    load_group: Callable[[int], Group]
    """Creates a replica from the databases; called on the driver's thread."""
    replicas_changed: Callable[[], None]
    fatal: Callable[[BaseException], None]
    clock: Clock
    instruments: Instruments


class _MoreDamageError(Exception):
    """Another group turned out to be damaged, so the attempt starts over."""


class RepairService:
    """Reacts to the `DamageAlarm` of both databases. Event loop only."""

    def __init__(self, context: RepairContext, downloader: Downloader, throttle: Throttle) -> None:
        self._context = context
        self._state = context.state
        self._driver = context.thread.driver
        self._downloader = downloader
        self._throttle = throttle
        self._unread: dict[int, Ranges] = {}
        """By surveyed group: its ranges from the first damage on; none if it is intact."""
        self._unreadable: frozenset[int] = frozenset()
        self._suspended: set[int] = set()
        """The groups that this service has quarantined. The driver quarantines those that cannot run."""
        self.obstacle = ""
        """Why the repair cannot go on; empty if it can."""
        self._alarm = asyncio.Event()
        self._has_tidied = asyncio.Event()
        self._turns = cycle((context.log, context.state))  # neither repair may keep the other waiting
        self.repaired_ms = 0
        """When the last repair ended, in Unix milliseconds; 0 if there was none since startup."""

    @property
    def damaged_groups(self) -> frozenset[int]:
        """The groups whose replica on this node is known to be damaged."""
        return self._unreadable.union(self._driver.quarantined)

    def problem(self) -> str | None:
        """Describe the damage and the state of its repair for an operator; None if there is none."""
        if (cause := self._cause()) is None:
            return None
        names = ", ".join(map(group_name, sorted(self.damaged_groups)))
        progress = f"cannot be repaired yet: {self.obstacle}" if self.obstacle else "is being repaired"
        return f"its data{names and f' of {names}'} is damaged and {progress} ({cause})"

    def _cause(self) -> str | None:
        return self._state.damage.cause or self._context.log.damage.cause

    async def watch(self, run_job: Callable[[], Awaitable[None]]) -> None:
        """Run the job that calls `repair` whenever damage is found; until canceled."""
        databases, is_damaged = (self._state, self._context.log), self._context.instruments.storage_damaged
        try:
            for database in databases:
                database.damage.listener = partial(asyncio.get_running_loop().call_soon_threadsafe, self._alarm.set)
                await finish_in_thread(partial(file_swap.delete_leftovers, database.path))
                if file_swap.is_marked_damaged(database.path):
                    database.damage.report("found before the last restart")
            self._has_tidied.set()
            while True:
                if self._driver.quarantined:
                    self._state.damage.report("a replica cannot be loaded")
                if self._cause() is not None:
                    _log.error("storage.damaged", why=self._cause())
                    is_damaged.set(1)
                    await run_job()
                    is_damaged.set(0)
                with suppress(TimeoutError):  # an installation can fail without setting off an alarm
                    async with asyncio.timeout(_CHECK_EVERY_S):
                        await self._alarm.wait()
                self._alarm.clear()
        finally:
            for database in databases:
                database.damage.listener = lambda: None

    def _record_repair(self, rebuilt: Iterable[int]) -> None:
        self.repaired_ms, self.obstacle = self._context.clock.unix_ms(), ""
        self._context.instruments.storage_repairs.inc()
        _log.warning("storage.repaired", rebuilt=[group_name(group) for group in sorted(rebuilt)])

    async def repair(self) -> None:
        """Repair both databases; raises not_ready if that must be tried again."""
        context = self._context
        await self._has_tidied.wait()  # the registry may resume a job first
        if self.obstacle == _PAUSED:
            self.obstacle = ""
        while self._cause() is not None:
            try:
                if next(database for database in self._turns if database.damage.cause is not None) is context.log:
                    await rewrite_log(context.log, context.thread, self._throttle, context.fatal)
                    self._record_repair(())
                else:
                    await self._attempt()
                continue
            except JobInterruptedError:
                self.obstacle = _PAUSED
                await self._on_driver(self._resume_suspended)
                raise
            except _MoreDamageError:
                obstacle = ""
            except (RepairBlockedError, EngineError, OSError) as error:
                obstacle = str(error)
            if obstacle and obstacle != self.obstacle:
                _log.warning("repair.blocked", why=obstacle)
            self.obstacle = obstacle
            await self._on_driver(self._resume_suspended)
            raise not_ready(obstacle or "more damage was found, so the repair starts over")

    async def _attempt(self) -> None:
        file_swap.mark_damaged(self._state.path)
        await self._survey()
        damaged = await self._on_driver(self._assess)
        donors = {group: await self._downloader.find_donors(group, self._lowest_index(group)) for group in damaged}
        self._check_space(self._state.table_bytes())
        self.obstacle = ""
        for group in damaged:
            if self._is_dispensable(group, donors[group]):
                await self._on_driver(partial(self._suspend, group))
        replacement = Replacement(self._state)
        try:
            await self._copy_intact(replacement, damaged)
            positions = {group: await self._download(replacement, group, donors[group]) for group in damaged}
            await self._switch_over(replacement, positions)
        finally:
            await finish_in_thread(replacement.close)

    # Finding the extent of the damage

    async def _survey(self) -> None:
        """Read the groups that are not known to be intact. Damaged rows may have been deleted since the last time."""
        groups = Log(self._context.log).groups()
        self._unreadable = self._unreadable.intersection(groups)
        for group in groups:
            ranges = self._unread.setdefault(group, list(keys.group_ranges(group)))
            try:
                await verify(ranges, self._state, self._context.bulk, self._throttle.wait)
                self._unreadable -= {group}
            except CorruptionError:
                self._unreadable |= {group}

    def _assess(self, driver: Driver) -> list[int]:
        """Return the groups to download; the metadata comes last, because the node misses it most."""
        for group in driver.quarantined.keys() & set(self._context.topology().deleted_shards):
            driver.destroy_quarantined(group)
        driver.suspect_groups = self._unreadable
        return sorted(self.damaged_groups, reverse=True)

    def _lowest_index(self, group: int) -> int:
        lowest = adoption.lowest_index(self._context.log, group)
        view = self._driver.quarantined.get(group)
        # The metadata is read without a read guard, so it must not go back even until the log is replayed.
        return max(lowest, view.applied) if view is not None and group == keys.METADATA_GROUP else lowest

    def _is_dispensable(self, group: int, donors: Iterable[Node]) -> bool:
        """Whether a replica can stop for the whole repair, rather than only from its download on."""
        view = self._driver.views.get(group)
        if view is None or group == keys.METADATA_GROUP:
            return False
        return 2 * sum(node.raft_id in view.members.voters for node in donors) > len(view.members.voters)

    def _check_space(self, needed_bytes: int) -> None:
        space = self._context.space
        if space.is_low() or space.free_bytes < needed_bytes + space.reserve_bytes:
            raise RepairBlockedError(
                f"a second copy of {self._state.path} does not fit above storage.disk_reserve_bytes = "
                f"{space.reserve_bytes}; make room, or replace the node"
            )

    # Building the replacement

    async def _copy_intact(self, replacement: Replacement, damaged: Iterable[int]) -> None:
        for group in sorted(set(Log(self._context.log).groups()).difference(damaged)):
            await self._copy(replacement, list(keys.group_ranges(group)))
        with suppress(CorruptionError):  # the values that matter are in memory
            await read_through([keys.LOCAL_RANGE], replacement.copy_slice, self._throttle.wait)

    async def _copy(self, replacement: Replacement, ranges: Ranges) -> None:
        async def pace(size_bytes: int) -> None:
            self._check_space(0)
            await self._throttle.wait(size_bytes)

        try:
            await copy(ranges, replacement, self._context.bulk, pace)
        except CorruptionError:
            self._unread.clear()
            raise _MoreDamageError from None

    async def _download(self, replacement: Replacement, group: int, donors: list[Node]) -> StatePosition:
        def between_chunks() -> None:
            self._check_space(0)
            replacement.catch_up()

        await self._on_driver(partial(self._suspend, group))
        lowest = self._lowest_index(group)
        return await self._downloader.download(group, lowest, donors, replacement.engine, between_chunks)

    async def _switch_over(self, replacement: Replacement, positions: Mapping[int, StatePosition]) -> None:
        downloaded = {bounds for group in positions for bounds in keys.group_ranges(group)}
        while True:
            while replacement.stale_ranges:
                bounds = replacement.stale_ranges.popleft()
                if not any([start <= bounds[0] < end for start, end in downloaded]):
                    await self._copy(replacement, [bounds])
            await finish_in_thread(self._state.flush)
            await finish_in_thread(replacement.catch_up)
            await finish_in_thread(replacement.engine.flush)  # leaves little for the swap, which stalls the node
            self._check_space(0)
            if await try_swap(self._context.thread, partial(self._swap, replacement, positions)):
                break
        self._unread, self._unreadable = {}, frozenset()
        self._context.replicas_changed()
        self._record_repair(positions)

    # On the driver's thread

    async def _on_driver(self, step: Callable[[Driver], T]) -> T:
        try:
            return await asyncio.wrap_future(self._context.thread.call(step))
        finally:
            self._context.replicas_changed()

    def _suspend(self, group: int, driver: Driver) -> None:
        if group not in driver.quarantined:
            try:
                driver.quarantine(group)
            except Busy:
                raise RepairBlockedError(f"the replica of {group_name(group)} is being installed or removed") from None
            self._suspended.add(group)

    def _resume_suspended(self, driver: Driver) -> None:
        while self._suspended:
            with suppress(CorruptionError):  # it cannot run, and stays in quarantine
                driver.add_group(self._context.load_group(self._suspended.pop()))

    def _swap(self, replacement: Replacement, positions: Mapping[int, StatePosition], driver: Driver) -> bool:
        context = self._context
        if driver.quarantined.keys() != positions.keys():
            raise _MoreDamageError
        if driver.has_tasks:
            return False
        abandoned_loads = install.pending(context.log).values()
        adoption.announce(context.log, self._state)
        replacement.catch_up()
        replacement.put([*context.local_pairs(), adoption.record(positions)])
        replaced = Overlay(self._state)
        replaced.ranges += [bounds for group in positions for bounds in keys.group_ranges(group)]
        context.cache.begin_write(replaced)
        try:
            if not replacement.swap(replaced):
                return False
            adoption.redo(context.log, self._state)
            self._suspended.clear()
            driver.suspect_groups = frozenset()
            for group in positions:
                driver.add_group(context.load_group(group))
            for load in abandoned_loads:
                self._state.discard_load(load)
        except Exception as error:
            context.fatal(error)  # the next start completes the swap, or finds it not begun
            raise
        finally:
            context.cache.end_write()
        return True
