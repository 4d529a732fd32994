"""Scheduled backups. Every node with a destination runs this; a lock lets one of them start the job of each backup.

/backups/lock       the node that is taking a backup, under a lease
/backups/requested  exists while an operator waits for a backup to begin

While a node takes a full backup or deletes old ones, it goes on adding increments to the last chain. While nothing
changes, only the full backups are taken, and nothing is written in between.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import aclosing, suppress
from dataclasses import dataclass, field
from functools import partial
from typing import Final, TypeVar

import msgspec
from msgspec.structs import replace

from themis_server.backup import drops
from themis_server.backup.backup_job import SCHEDULED, BackupJobs, backup_job, reported
from themis_server.backup.capture import capture
from themis_server.backup.chains import ANCHOR_STEPS, Chain, Chains
from themis_server.backup.description import description_of
from themis_server.backup.encryption import MASTER_KEY_REFUSAL, configured_keys, master_key_id
from themis_server.backup.errors import AccessDeniedError, BackupError
from themis_server.backup.idleness import Idleness
from themis_server.backup.manifest import Manifest
from themis_server.backup.repository import Repository, open_repository
from themis_server.backup.retention import Retention
from themis_server.backup.schedule_state import (
    CANCELED,
    STATE,
    ScheduleState,
    TakenBackup,
    put_state,
    schedule_state,
    still_listed,
)
from themis_server.backup.storage import Storage
from themis_server.backup.stream import Begin, Content, End, Heartbeat
from themis_server.backup.writer import BackupWriter
from themis_server.clock import Clock, RetentionClock
from themis_server.config import Backup
from themis_server.errors import ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.jobs.execution import Execution
from themis_server.jobs.registry import JobRegistry
from themis_server.jobs.resumer import JobDoneError, JobFailedError
from themis_server.metadata.stores.protocol import Delete, MetadataStore, Put
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger
from themis_server.security.keyring import Keyring

T = TypeVar("T")

_LOCK: Final = "/backups/lock"
_REQUESTED: Final = "/backups/requested"
_LEASE_S: Final = 15.0
_RENEW_S: Final = 3.0
_POLL_S: Final = 5.0
_BUSY_S: Final = 1.0
_RETRY_MS: Final = 60_000
_STOPPED: Final = "the node was shut down"
_MAIN_STOPPED: Final = "the backup beside it has stopped"

_log = get_logger(__name__)


class BackupProgress(msgspec.Struct):
    """How far the running backup is."""

    node_id: str
    entities: int = 0
    size_bytes: int = 0
    entities_total: int | None = None
    """Unknown for an incremental backup."""


@dataclass
class _Turn:
    """A node's hold of the lock."""

    lease: int
    state: ScheduleState
    revision: int
    """At which it took the lock."""


@dataclass
class _Attempt:
    """One job of a turn."""

    turn: _Turn
    began_ms: int
    is_beside: bool = False
    size_bytes: int = 0
    is_whole: bool = False
    """Whether its backup is written, and in the state of the turn."""
    has_snapshot: asyncio.Event = field(default_factory=asyncio.Event)


async def request_backup(store: MetadataStore) -> None:
    """Make the next backup due now."""
    await store.transaction({}, [Put(_REQUESTED, b"{}")])


async def is_backup_requested(store: MetadataStore) -> bool:
    """Whether a requested backup has yet to begin."""
    return await store.get(_REQUESTED) is not None


async def backup_progress(store: MetadataStore, registry: JobRegistry) -> BackupProgress | None:
    """Return the progress of the running backup, if there is one; of the full one, if there are two."""
    if (lock := await store.get(_LOCK)) is None:
        return None
    node_id = lock.data.decode()
    running = [
        job for job in registry.all_cached() if job.is_active and (job.description, job.node) == (SCHEDULED, node_id)
    ]
    if (job := max(running, key=lambda one: one.total, default=None)) is None:
        return BackupProgress(node_id)
    return BackupProgress(node_id, job.done, int(job.payload.get("size_bytes", 0)), job.total or None)


class BackupSchedule:
    """Takes a backup whenever one is due, and expires old ones. Event loop only."""

    def __init__(
        self,
        node_id: str,
        config: Backup,
        gateway: Gateway,
        store: MetadataStore,
        clock: Clock,
        metrics: Instruments,
        keyring: Keyring | None = None,
    ) -> None:
        self._node_id = node_id
        self._config = config
        self._gateway = gateway
        self._store = store
        self._clock = clock
        self.retention_clock = RetentionClock(clock)
        self._keyring = keyring
        self._retention = Retention(config.retention_s, config.interval_s)
        self._chains = Chains(store, config.destination)
        self._idleness = Idleness(gateway, clock, config.destination)
        self._idle = "", 0
        """A `ScheduleState.covered`, and when this node last found that the cluster still had it."""
        self.jobs = BackupJobs(gateway.jobs)
        self.state = ScheduleState()
        """As this node has last read it, so that it is known without a quorum."""
        self._storage: Storage | None = None
        self._woken = asyncio.Event()
        self._last_success = metrics.backup_last_success
        self._failures = metrics.backup_failures
        metrics.backup_interval.set(config.interval_s)

    async def run(self) -> None:
        """Follow the schedule until canceled."""
        while True:
            try:
                wait_s = await self.run_once()
            except ThemisServerError as error:
                _log.warning("backup.delayed", why=str(error))
                wait_s = _POLL_S
            with suppress(TimeoutError):
                async with asyncio.timeout(min(wait_s, _POLL_S)):
                    await self._woken.wait()
            self._woken.clear()

    def wake(self) -> None:
        """Check at once whether a backup is due."""
        self._woken.set()

    async def run_once(self) -> float:
        """Take a backup if one is due and no other node is at it; return how many seconds to wait."""
        state, previous = await schedule_state(self._store)
        self.state, now_ms = state, self._clock.unix_ms()
        if wait_s := await self._wait_s(state, now_ms, may_be_full=True):
            return wait_s
        if await self._store.get(_LOCK) is not None:
            return _BUSY_S
        lease = await self._store.grant_lease(_LEASE_S)
        try:
            state = replace(state, attempted_ms=now_ms)
            ops: list[Put | Delete] = [Put(_LOCK, self._node_id.encode(), lease), put_state(state), Delete(_REQUESTED)]
            if (revision := await self._store.transaction({_LOCK: 0, STATE: previous}, ops)) is not None:
                await self._make(_Attempt(_Turn(lease, state, revision), now_ms))
        finally:
            with suppress(ThemisServerError, TimeoutError):  # it expires anyway
                await asyncio.wait_for(self._store.end_lease(lease), _BUSY_S)
        return 0

    async def _wait_s(self, state: ScheduleState, now_ms: int, *, may_be_full: bool) -> float:
        """Return how long it is until a backup may be due; 0 if one is."""
        idle_ms, pause_ms = self._idle_ms(state), self._config.interval_s * 1000
        self._last_success.set(max(state.succeeded_ms, idle_ms) / 1000)
        has_ended = state.attempted_ms in (state.succeeded_ms, state.canceled_ms)
        if not has_ended:
            pause_ms = min(pause_ms, _RETRY_MS)
        if await is_backup_requested(self._store):
            return 0
        # An attempt far in the future was made by a wrong clock, and must not stop the schedule.
        if waits_ms := [at + pause_ms - now_ms for at in (state.attempted_ms, idle_ms) if abs(now_ms - at) < pause_ms]:
            return max(waits_ms) / 1000
        is_full_due = may_be_full and state.full_ms and self._is_full_due(state.full_ms, now_ms)
        if not state.covered or not has_ended or state.failure or is_full_due:
            return 0
        with suppress(ThemisServerError):  # the attempt reports it
            if await self._idleness.digest() == state.covered:
                self._idle = state.covered, now_ms
                self._last_success.set(now_ms / 1000)
                return pause_ms / 1000
        return 0

    def _idle_ms(self, state: ScheduleState) -> int:
        """Return until when the last backup is known to have everything; 0 if it is not known."""
        return self._idle[1] if self._idle[0] == state.covered else 0

    async def _make(self, attempt: _Attempt) -> None:
        """Run the job of an attempt, and store the state after it."""
        turn, steps = attempt.turn, partial(self._run_job, attempt)
        execution, work = self.jobs.start(backup_job(SCHEDULED), steps, partial(self._clean_up, attempt))
        try:
            while not (await asyncio.wait([work], timeout=_RENEW_S))[0]:
                execution.job = replace(execution.job, payload={"size_bytes": attempt.size_bytes})
                if not await self._store.keep_lease(turn.lease, _LEASE_S):
                    raise BackupError("this node lost its lease, so another takes over")
        except (BackupError, ThemisServerError) as error:
            execution.cancel(str(error), has_failed=True)
        finally:
            execution.cancel(_MAIN_STOPPED if attempt.is_beside else _STOPPED, has_failed=True)
            await asyncio.wait([work])
        if not attempt.is_whole:  # so that the next attempt counts from this one, not from an increment beside it
            turn.state = replace(turn.state, attempted_ms=attempt.began_ms)
        if execution.job.state == "canceled":
            turn.state = replace(turn.state, canceled_ms=attempt.began_ms, failure=self._node_id + CANCELED)
        elif not attempt.is_whole:
            turn.state = self._failed(turn.state, execution.job.error)
        await self._store_state(turn)

    async def _store_state(self, turn: _Turn) -> None:
        """Store the state, unless another node has begun its turn."""
        if await self._store.transaction({_LOCK: turn.revision}, [put_state(turn.state)]) is None:
            await self._store.transaction({_LOCK: 0, STATE: turn.revision}, [put_state(turn.state)])
        self._last_success.set(turn.state.succeeded_ms / 1000)

    async def _run_job(self, attempt: _Attempt, execution: Execution) -> None:
        try:
            await self._attempt(attempt, execution)
        except (BackupError, ThemisServerError) as error:
            raise JobFailedError(str(error)) from None
        if attempt.turn.state.failure:
            raise JobFailedError(attempt.turn.state.failure)

    async def _clean_up(self, attempt: _Attempt, _: Execution) -> None:
        if attempt.is_whole and not attempt.turn.state.failure:
            raise JobDoneError  # only the expiry of old backups was interrupted

    async def _attempt(self, attempt: _Attempt, execution: Execution) -> None:
        turn = attempt.turn
        keys = await asyncio.to_thread(configured_keys, self._config)  # each time, so a new key needs no restart
        if keys and keys[0].id == master_key_id(self._keyring):
            raise BackupError(MASTER_KEY_REFUSAL)
        covered = await self._idleness.digest()
        definitions = description_of(self._gateway.catalog_sync.catalog, self._clock.unix_ms()).definitions
        if not definitions.collections and not definitions.queries and not await drops.retained(self._store):
            # A new cluster may be waiting for its restore: an empty backup must not become the newest one.
            execution.job = replace(execution.job, notes="the cluster is empty, so no backup was taken")
            turn.state = replace(turn.state, full_ms=0)
            self._succeed(attempt, covered)
            return
        if self._storage is None:
            self._storage = (await asyncio.to_thread(open_repository, self._config.destination)).storage
        repository = Repository(self._storage, keys)
        chain = await self._chains.last(repository, turn.state)
        waiting = await drops.retained(self._store)  # a backup that begins later has them all
        write = partial(self._write, attempt, repository, execution)
        if chain.basis is not None and not attempt.is_beside and self._is_full_due(chain.full_ms, attempt.began_ms):
            manifest = await self._with_increments(attempt, partial(write, Chain()))
        else:
            manifest = await write(chain)
        _log.info("backup.taken", backup=manifest.id, parent=manifest.parent, key_id=keys[0].id if keys else None)
        state = await self._chains.extend(repository, chain, manifest, turn.state)
        await drops.release(self._store, waiting)
        place = self._config.destination, keys[0].id if keys else "", self._config.key_file
        taken = TakenBackup(manifest.id, attempt.began_ms, manifest.parent is None, manifest.size_bytes, *place)
        turn.state = replace(state, recent=still_listed((taken, *state.recent)))
        self._succeed(attempt, covered)
        is_surveyed = chain.survey_ms or chain.is_write_only or manifest.parent is None
        if self._config.retention_s and is_surveyed and not (attempt.is_beside or self.retention_clock.is_doubting):
            await self._with_increments(attempt, partial(self._expire, turn, repository, manifest))

    def _succeed(self, attempt: _Attempt, covered: str) -> None:
        state = attempt.turn.state
        attempt.turn.state = replace(state, succeeded_ms=state.attempted_ms, failure="", covered=covered)
        attempt.is_whole = True

    async def _with_increments(self, attempt: _Attempt, work: Callable[[], Awaitable[T]]) -> T:
        """Do the long work of an attempt, a full backup or an expiry, and meanwhile continue the last chain."""
        has_ended = asyncio.Event()
        increments = asyncio.create_task(self._take_increments(attempt, has_ended), name="backup-increments")
        try:
            result = await work()
            has_ended.set()
            await increments
            return result
        finally:
            increments.cancel()
            await asyncio.wait([increments])

    async def _take_increments(self, attempt: _Attempt, has_ended: asyncio.Event) -> None:
        turn = attempt.turn
        await attempt.has_snapshot.wait()  # or it would find the lineage ahead of its snapshot
        while not has_ended.is_set():
            try:
                now_ms = self._clock.unix_ms()
                if not (wait_s := await self._wait_s(turn.state, now_ms, may_be_full=False)):
                    await self._store.delete(_REQUESTED)
                    turn.state = replace(turn.state, attempted_ms=now_ms)
                    await self._make(_Attempt(turn, now_ms, is_beside=True))
                    continue
            except ThemisServerError as error:
                _log.warning("backup.delayed", why=str(error))
                wait_s = _POLL_S
            with suppress(TimeoutError):
                await asyncio.wait_for(has_ended.wait(), min(wait_s, _BUSY_S))

    async def _expire(self, turn: _Turn, repository: Repository, newest: Manifest) -> None:
        why = "the backup was taken, but old ones were not deleted"
        try:
            if expired := await asyncio.to_thread(self._retention.expire, repository, newest):
                _log.info("backup.expired", backups=len(expired))
                gone = set(map(str, expired))
                turn.state = replace(turn.state, recent=tuple([one for one in turn.state.recent if one.id not in gone]))
        except AccessDeniedError as error:
            remedy = "if they are not meant to delete, set backup.retention_s = 0"
            turn.state = self._failed(turn.state, f"{why}: {error}; {remedy}")
        except BackupError as error:
            turn.state = self._failed(turn.state, f"{why}: {error}")

    def _failed(self, state: ScheduleState, why: str) -> ScheduleState:
        self._failures.inc()
        _log.warning("backup.failed", why=why)
        return replace(state, failure=f"{self._node_id}: {why}")

    def _is_full_due(self, full_ms: int, now_ms: int) -> bool:
        # Rounded to the nearest backup, since an id is a little later than the start of its attempt.
        return (now_ms - full_ms) / 1000 + self._config.interval_s / 2 >= self._config.full_interval_s

    async def _write(self, attempt: _Attempt, repository: Repository, execution: Execution, chain: Chain) -> Manifest:
        state, writer = attempt.turn.state, BackupWriter(repository, is_scheduled=True)
        anchor = chain.anchor if state.steps >= ANCHOR_STEPS - 1 else None
        idle_ms = self._idle_ms(state)
        captured = capture(self._gateway, self._store, self._clock, chain.basis, anchor=anchor)
        try:
            async with aclosing(reported(captured, execution, has_basis=chain.basis is not None)) as frames:
                async for frame in frames:
                    if isinstance(frame, Begin):
                        if attempt.is_beside and (frame.why_full or chain.basis is None):
                            raise BackupError("no increment is possible until the job beside it has ended")
                        if frame.why_full:
                            _log.warning("backup.chain.abandoned", why=frame.why_full)
                        attempt.has_snapshot.set()
                    elif isinstance(frame, Content):
                        attempt.size_bytes += len(frame.data)
                    elif isinstance(frame, End):
                        frame.manifest.idle_until_ms = idle_ms
                    if not isinstance(frame, Heartbeat):
                        await asyncio.to_thread(writer.add, frame)
            return writer.result()
        finally:
            await asyncio.to_thread(writer.close)
