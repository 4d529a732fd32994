"""Scheduled backups. Every node with a destination runs this; a lock lets one of them start the job of each backup.

/backups/lock       the node that is taking a backup, under a lease; nodes of release 0.5 take it too
/backups/state      ScheduleState
/backups/parent     what the next increment builds on, if the credentials cannot read the destination
/backups/requested  exists while an operator waits for a backup to begin
"""

from __future__ import annotations

import asyncio
from contextlib import aclosing, suppress
from functools import partial
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.backup import drops
from themis_server.backup.backup_job import SCHEDULED, BackupJobs, backup_job, reported
from themis_server.backup.capture import capture
from themis_server.backup.definitions import describe
from themis_server.backup.encryption import MASTER_KEY_REFUSAL, configured_keys, master_key_id
from themis_server.backup.errors import AccessDeniedError, BackupError, StorageUnavailableError
from themis_server.backup.history import chain_to_continue
from themis_server.backup.lineage_store import load_lineage
from themis_server.backup.manifest import BackupId, Basis, Manifest
from themis_server.backup.repository import Repository, open_repository
from themis_server.backup.retention import Retention
from themis_server.backup.storage import Storage
from themis_server.backup.stream import Begin, Content, Heartbeat
from themis_server.backup.writer import BackupWriter
from themis_server.clock import Clock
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

_LOCK: Final = "/backups/lock"
_STATE: Final = "/backups/state"
_REQUESTED: Final = "/backups/requested"
_PARENT: Final = "/backups/parent"
_LEASE_S: Final = 15.0
_RENEW_S: Final = 3.0
_POLL_S: Final = 5.0
_BUSY_S: Final = 1.0
_RETRY_MS: Final = 60_000
_RECENT: Final = 10
_STOPPED: Final = "the node was shut down"
_CANCELED: Final = ": it was canceled"

_log = get_logger(__name__)


class TakenBackup(msgspec.Struct, frozen=True):
    """A backup that the schedule has taken."""

    id: str
    began_ms: int
    is_full: bool
    size_bytes: int
    destination: str = ""
    """This and the following are empty if a node of release 0.7 has stored the state."""
    key_id: str = ""
    key_file: str = ""


class ScheduleState(msgspec.Struct, frozen=True):
    """What the nodes know of the schedule. Stored."""

    attempted_ms: int = 0
    succeeded_ms: int = 0
    """When the last attempt that succeeded began."""
    failure: str = ""
    """Why the last attempt that ended has failed, if it did."""
    recent: tuple[TakenBackup, ...] = ()
    """The last few, newest first, and the last full one."""
    canceled_ms: int = 0
    """When the last attempt that an operator canceled began. It is not retried before the next backup is due."""

    @property
    def has_failed(self) -> bool:
        """Whether the last attempt that ended went wrong, rather than being canceled."""
        return bool(self.failure) and not self.failure.endswith(_CANCELED)


class BackupProgress(msgspec.Struct):
    """How far the running backup is."""

    node_id: str
    entities: int = 0
    size_bytes: int = 0
    entities_total: int | None = None
    """Unknown for an incremental backup."""


class _Parent(msgspec.Struct, frozen=True):
    """The last backup at a write-only destination. Stored."""

    destination: str
    key_ids: list[str]
    full_ms: int
    """When the full backup of its chain was taken."""
    basis: Basis


async def schedule_state(store: MetadataStore) -> tuple[ScheduleState, int]:
    """Return the state of the schedule, and its revision."""
    value = await store.get(_STATE)
    if value is None:
        return ScheduleState(), 0
    return msgspec.json.decode(value.data, type=ScheduleState), value.revision


async def request_backup(store: MetadataStore) -> None:
    """Make the next backup due now."""
    await store.transaction({}, [Put(_REQUESTED, b"{}")])


async def is_backup_requested(store: MetadataStore) -> bool:
    """Whether a requested backup has yet to begin."""
    return await store.get(_REQUESTED) is not None


async def backup_progress(store: MetadataStore, registry: JobRegistry) -> BackupProgress | None:
    """Return the progress of the running backup, if there is one."""
    if (lock := await store.get(_LOCK)) is None:
        return None
    node_id = lock.data.decode()
    for job in registry.all_cached():
        if job.is_active and (job.description, job.node) == (SCHEDULED, node_id):
            return BackupProgress(node_id, job.done, int(job.payload.get("size_bytes", 0)), job.total or None)
    return BackupProgress(node_id)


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
        self._keyring = keyring
        self._retention = Retention(config.retention_s, config.interval_s)
        self._has_written = False
        self.jobs = BackupJobs(gateway.jobs)
        self.state = ScheduleState()
        """As this node has last read it, so that it is known without a quorum."""
        self._size_bytes = 0
        self._outcome: ScheduleState | None = None
        """The state after the current attempt, from the moment when its backup is whole."""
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
        self.state = state
        self._last_success.set(state.succeeded_ms / 1000)
        now_ms, pause_ms = self._clock.unix_ms(), self._config.interval_s * 1000
        if state.attempted_ms not in (state.succeeded_ms, state.canceled_ms):
            pause_ms = min(pause_ms, _RETRY_MS)
        # An attempt far in the future was made by a wrong clock, and must not stop the schedule.
        if abs(now_ms - state.attempted_ms) < pause_ms and not await is_backup_requested(self._store):
            return (state.attempted_ms + pause_ms - now_ms) / 1000
        if await self._store.get(_LOCK) is not None:
            return _BUSY_S
        lease = await self._store.grant_lease(_LEASE_S)
        try:
            state = replace(state, attempted_ms=now_ms)
            ops: list[Put | Delete] = [Put(_LOCK, self._node_id.encode(), lease), _put(state), Delete(_REQUESTED)]
            if (revision := await self._store.transaction({_LOCK: 0, _STATE: previous}, ops)) is not None:
                self._size_bytes, self._outcome = 0, None
                state = await self._while_leased(lease, state)
                await self._store.transaction({_STATE: revision}, [_put(state)])
                self._last_success.set(state.succeeded_ms / 1000)
        finally:
            with suppress(ThemisServerError, TimeoutError):  # it expires anyway
                await asyncio.wait_for(self._store.end_lease(lease), _BUSY_S)
        return 0

    async def _while_leased(self, lease: int, state: ScheduleState) -> ScheduleState:
        """Make an attempt, and return the state after it."""
        execution, work = self.jobs.start(backup_job(SCHEDULED), partial(self._run_job, state), self._clean_up)
        try:
            while not (await asyncio.wait([work], timeout=_RENEW_S))[0]:
                execution.job = replace(execution.job, payload={"size_bytes": self._size_bytes})
                if not await self._store.keep_lease(lease, _LEASE_S):
                    raise BackupError("this node lost its lease, so another takes over")
        except (BackupError, ThemisServerError) as error:
            execution.cancel(str(error), has_failed=True)
        finally:
            execution.cancel(_STOPPED, has_failed=True)
            await asyncio.wait([work])
        if execution.job.state == "canceled":
            return replace(state, canceled_ms=state.attempted_ms, failure=self._node_id + _CANCELED)
        return self._outcome or self._failed(state, execution.job.error)

    async def _run_job(self, state: ScheduleState, execution: Execution) -> None:
        try:
            self._outcome = await self._attempt(state, execution)
        except (BackupError, ThemisServerError) as error:
            raise JobFailedError(str(error)) from None
        if self._outcome.failure:
            raise JobFailedError(self._outcome.failure)

    async def _clean_up(self, _: Execution) -> None:
        if self._outcome is not None and not self._outcome.failure:
            raise JobDoneError  # only the expiry of old backups was interrupted

    async def _attempt(self, state: ScheduleState, execution: Execution) -> ScheduleState:
        began_ms = state.attempted_ms
        succeeded = replace(state, succeeded_ms=began_ms, failure="")
        keys = await asyncio.to_thread(configured_keys, self._config)  # each time, so a new key needs no restart
        if keys and keys[0].id == master_key_id(self._keyring):
            raise BackupError(MASTER_KEY_REFUSAL)
        await self._gateway.catalog_sync.confirm_all()
        definitions = describe(self._gateway.catalog_sync.catalog)
        if not definitions.collections and not definitions.queries and not await drops.retained(self._store):
            # A new cluster may be waiting for its restore: an empty backup must not become the newest one.
            execution.job = replace(execution.job, notes="the cluster is empty, so no backup was taken")
            return succeeded
        if self._storage is None:
            self._storage = (await asyncio.to_thread(open_repository, self._config.destination)).storage
        repository = Repository(self._storage, keys)
        own = (await load_lineage(self._store)).lineage.ends
        try:
            basis = await asyncio.to_thread(self._basis, repository, own, state)
        except AccessDeniedError:
            manifest = await self._write_without_reading(repository, began_ms, execution)
        else:
            manifest = await self._write(repository, basis, execution)
        _log.info("backup.taken", backup=manifest.id, parent=manifest.parent, key_id=keys[0].id if keys else None)
        await drops.release(self._store, manifest.drop_ids)
        place = self._config.destination, keys[0].id if keys else "", self._config.key_file
        taken = TakenBackup(manifest.id, began_ms, manifest.parent is None, manifest.size_bytes, *place)
        self._outcome = succeeded = replace(succeeded, recent=_listed((taken, *state.recent)))
        if not self._config.retention_s:
            return succeeded
        try:
            if expired := await asyncio.to_thread(self._retention.expire, repository, manifest):
                _log.info("backup.expired", backups=len(expired))
                gone = set(map(str, expired))
                succeeded = replace(succeeded, recent=tuple([one for one in succeeded.recent if one.id not in gone]))
        except AccessDeniedError as error:
            remedy = "if they are not meant to delete, set backup.retention_s = 0"
            return self._failed(succeeded, f"the backup was taken, but old ones were not deleted: {error}; {remedy}")
        except BackupError as error:
            return self._failed(succeeded, f"the backup was taken, but old ones were not deleted: {error}")
        return succeeded

    def _failed(self, state: ScheduleState, why: str) -> ScheduleState:
        self._failures.inc()
        _log.warning("backup.failed", why=why)
        return replace(state, failure=f"{self._node_id}: {why}")

    def _basis(self, repository: Repository, own: list[BackupId], state: ScheduleState) -> Basis | None:
        """Return what the next backup builds on; None if it must be a full one."""
        chain = chain_to_continue(repository.finished(), own)
        if not chain:
            return None
        try:
            basis = repository.manifest(chain[-1]).basis
            if self._is_full_due(chain[0].created_ms, state.attempted_ms):
                return None
            repository.spot_check(chain)
        except AccessDeniedError:
            raise
        except BackupError as error:
            # A full backup is the worst answer to throttling; but one unreadable file must not stop the schedule.
            if isinstance(error, StorageUnavailableError) and not state.failure:
                raise
            _log.warning("backup.chain.abandoned", why=str(error))
            return None
        return basis

    def _is_full_due(self, full_ms: int, now_ms: int) -> bool:
        # Rounded to the nearest backup, since an id is a little later than the start of its attempt.
        return (now_ms - full_ms) / 1000 + self._config.interval_s / 2 >= self._config.full_interval_s

    async def _write_without_reading(self, repository: Repository, now_ms: int, execution: Execution) -> Manifest:
        """Take a backup with write-only credentials: the cluster remembers the parent, and cannot check its files."""
        place = self._config.destination, [key.id for key in repository.keys]
        basis, full_ms = None, now_ms
        if (value := await self._store.get(_PARENT)) is not None:
            parent = msgspec.json.decode(value.data, type=_Parent)
            # After a restart the cluster may be a copy, whose original has continued the chain.
            is_usable = self._has_written and (parent.destination, parent.key_ids) == place
            if is_usable and not self._is_full_due(parent.full_ms, now_ms):
                basis, full_ms = parent.basis, parent.full_ms
        manifest = await self._write(repository, basis, execution)
        parent = _Parent(*place, now_ms if manifest.parent is None else full_ms, manifest.basis)
        await self._store.put(_PARENT, msgspec.json.encode(parent))
        self._has_written = True
        return manifest

    async def _write(self, repository: Repository, basis: Basis | None, execution: Execution) -> Manifest:
        writer = BackupWriter(repository, is_scheduled=True)
        captured = capture(self._gateway, self._store, self._clock, basis)
        try:
            async with aclosing(reported(captured, execution, has_basis=basis is not None)) as frames:
                async for frame in frames:
                    if isinstance(frame, Begin) and frame.why_full:
                        _log.warning("backup.chain.abandoned", why=frame.why_full)
                    if not isinstance(frame, Heartbeat):
                        await asyncio.to_thread(writer.add, frame)
                    if isinstance(frame, Content):
                        self._size_bytes += len(frame.data)
            return writer.result()
        finally:
            await asyncio.to_thread(writer.close)


def _listed(backups: tuple[TakenBackup, ...]) -> tuple[TakenBackup, ...]:
    """Return the newest backups, and the last full one even if it is older."""
    last_full = next((one for one in backups if one.is_full), None)
    return tuple([one for age, one in enumerate(backups) if age < _RECENT or one is last_full])


def _put(state: ScheduleState) -> Put:
    return Put(_STATE, msgspec.json.encode(state))
