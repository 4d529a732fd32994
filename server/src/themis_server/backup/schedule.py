"""Scheduled backups. Every node with a destination runs this; a lease lets one of them take each backup.

/backups/lock       the node that is taking a backup, under its lease
/backups/state      when the last attempt began, and the last backup that succeeded
"""

from __future__ import annotations

import asyncio
from contextlib import aclosing, suppress
from typing import Final

import msgspec

from themis_server.backup.capture import capture
from themis_server.backup.definitions import describe
from themis_server.backup.errors import BackupError
from themis_server.backup.manifest import BackupId, Basis, Manifest
from themis_server.backup.repository import Repository, open_repository
from themis_server.backup.stream import Heartbeat
from themis_server.backup.writer import BackupWriter
from themis_server.clock import Clock
from themis_server.config import Backup
from themis_server.errors import ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.metadata.store import MetadataStore, Put
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger

_LOCK: Final = "/backups/lock"
_STATE: Final = "/backups/state"
_LEASE_S: Final = 15.0
_RENEW_S: Final = 3.0
_POLL_S: Final = 5.0
_BUSY_S: Final = 1.0
_RETRY_MS: Final = 60_000

_log = get_logger(__name__)


class _State(msgspec.Struct, frozen=True):
    """Stored."""

    attempted_ms: int = 0
    succeeded_ms: int = 0
    """When the last attempt that succeeded began."""


class BackupSchedule:
    """Takes a backup whenever one is due, and expires old ones. Event loop only."""

    def __init__(
        self, node_id: str, config: Backup, gateway: Gateway, store: MetadataStore, clock: Clock, metrics: Instruments
    ) -> None:
        self._node_id = node_id
        self._config = config
        self._gateway = gateway
        self._store = store
        self._clock = clock
        self._repository: Repository | None = None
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
            await asyncio.sleep(min(wait_s, _POLL_S))

    async def run_once(self) -> float:
        """Take a backup if one is due and no other node is at it; return how many seconds to wait."""
        value = await self._store.get(_STATE)
        state = _State() if value is None else msgspec.json.decode(value.data, type=_State)
        self._last_success.set(state.succeeded_ms / 1000)
        now_ms, pause_ms = self._clock.unix_ms(), self._config.interval_s * 1000
        if state.succeeded_ms != state.attempted_ms:
            pause_ms = min(pause_ms, _RETRY_MS)
        # An attempt far in the future was made by a wrong clock, and must not stop the schedule.
        if abs(now_ms - state.attempted_ms) < pause_ms:
            return (state.attempted_ms + pause_ms - now_ms) / 1000
        if await self._store.get(_LOCK) is not None:
            return _BUSY_S
        lease = await self._store.grant_lease(_LEASE_S)
        try:
            puts = [Put(_LOCK, self._node_id.encode(), lease), _put(_State(now_ms, state.succeeded_ms))]
            revision = await self._store.transaction({_LOCK: 0, _STATE: 0 if value is None else value.revision}, puts)
            if revision is not None:
                await self._while_leased(lease, now_ms, revision)
        finally:
            with suppress(ThemisServerError, TimeoutError):  # it expires anyway
                await asyncio.wait_for(self._store.end_lease(lease), _BUSY_S)
        return 0

    async def _while_leased(self, lease: int, began_ms: int, revision: int) -> None:
        work = asyncio.create_task(self._attempt(began_ms, revision), name="backup")
        try:
            while not (await asyncio.wait([work], timeout=_RENEW_S))[0]:
                if not await self._store.keep_lease(lease, _LEASE_S):
                    raise BackupError("this node lost its lease, so another takes over")
            work.result()
        except (BackupError, ThemisServerError) as error:
            self._failures.inc()
            _log.warning("backup.failed", why=str(error))
        finally:
            work.cancel()
            await asyncio.wait([work])

    async def _attempt(self, began_ms: int, revision: int) -> None:
        await self._gateway.catalog_sync.confirm_all()
        definitions = describe(self._gateway.catalog_sync.catalog)
        if not definitions.collections and not definitions.queries:
            # A new cluster may be waiting for its restore: an empty backup must not become the newest one.
            await self._record_success(began_ms, revision)
            return
        if self._repository is None:
            self._repository = await asyncio.to_thread(open_repository, self._config.destination)
        repository = self._repository
        manifest = await self._write(repository, await asyncio.to_thread(self._basis, repository, began_ms))
        await self._record_success(began_ms, revision)
        _log.info("backup.taken", backup=manifest.id, parent=manifest.parent)
        if self._config.retention_s:
            expired = await asyncio.to_thread(repository.expire, began_ms - self._config.retention_s * 1000)
            if expired:
                _log.info("backup.expired", backups=len(expired))

    async def _record_success(self, began_ms: int, revision: int) -> None:
        await self._store.transaction({_STATE: revision}, [_put(_State(began_ms, began_ms))])
        self._last_success.set(began_ms / 1000)

    def _basis(self, repository: Repository, now_ms: int) -> Basis | None:
        """Return what the next backup builds on; None if it must be a full one."""
        finished = repository.finished()
        if not finished:
            return None
        full: BackupId = next(backup for backup in finished if backup.chain == finished[-1].chain)
        if now_ms - full.created_ms >= self._config.full_interval_s * 1000:
            return None
        try:
            if repository.manifest(full).parent is None:
                return repository.manifest(finished[-1]).basis
            why = "the full backup of the last chain is missing"
        except BackupError as error:
            why = str(error)
        _log.warning("backup.chain.abandoned", why=why)
        return None

    async def _write(self, repository: Repository, basis: Basis | None) -> Manifest:
        writer = BackupWriter(repository)
        try:
            async with aclosing(capture(self._gateway, self._clock, basis)) as frames:
                async for frame in frames:
                    if not isinstance(frame, Heartbeat):
                        await asyncio.to_thread(writer.add, frame)
            return writer.result()
        finally:
            await asyncio.to_thread(writer.close)


def _put(state: _State) -> Put:
    return Put(_STATE, msgspec.json.encode(state))
