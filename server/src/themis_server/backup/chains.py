"""Chooses what a scheduled backup builds on.

Usually that is the last backup, which the state of the schedule names, so the destination is listed only now and then.
Every 60th increment is an anchor: it builds on the previous anchor, so a restore skips the increments in between.

    /backups/parent     the last backup and the anchor, if the credentials cannot read the destination
"""

from __future__ import annotations

import asyncio
from contextlib import suppress
from typing import Final, NamedTuple

import msgspec

from themis_server.backup.errors import AccessDeniedError, BackupError, StorageUnavailableError
from themis_server.backup.history import chain_to_continue
from themis_server.backup.lineage_store import load_lineage
from themis_server.backup.manifest import BackupId, Basis, Manifest
from themis_server.backup.repository import Repository
from themis_server.backup.schedule_state import ScheduleState
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.observability.log import get_logger

ANCHOR_STEPS: Final = 60
_PARENT: Final = "/backups/parent"
_SURVEY_MIN_MS: Final = 60_000
_SURVEY_MS_PER_BACKUP: Final = 20
"""So that listing costs the same share of the time, however many backups there are."""
_SURVEY_MAX_MS: Final = 3_600_000

_log = get_logger(__name__)


class _Parent(msgspec.Struct, frozen=True):
    """The last backup at a write-only destination. Stored."""

    destination: str
    key_ids: list[str]
    full_ms: int
    """When the full backup of its chain was taken."""
    basis: Basis
    anchor: Basis | None = None


class Chain(NamedTuple):
    """What the next increment can build on. Without a `basis` the backup is a full one."""

    basis: Basis | None = None
    anchor: Basis | None = None
    """If that is at hand."""
    full_ms: int = 0
    survey_ms: int = 0
    """If the destination was listed: the next `ScheduleState.survey_ms`."""
    is_write_only: bool = False


class Chains:
    """The chains at the destination of one node. Event loop only."""

    def __init__(self, store: MetadataStore, destination: str) -> None:
        self._store = store
        self._destination = destination
        self._has_written = False
        """Before that, the cluster may be a copy, whose original has continued the chain."""

    async def last(self, repository: Repository, state: ScheduleState) -> Chain:
        """Return the chain to continue; raises `BackupError` if the storage is unavailable."""
        own = (await load_lineage(self._store)).lineage.ends
        try:
            return await asyncio.to_thread(self._read, repository, own, state)
        except AccessDeniedError:  # the cluster remembers the parent, and cannot check its files
            if self._has_written and (value := await self._store.get(_PARENT)) is not None:
                parent = msgspec.json.decode(value.data, type=_Parent)
                if (parent.destination, parent.key_ids) == (self._destination, [key.id for key in repository.keys]):
                    return Chain(parent.basis, parent.anchor, parent.full_ms, is_write_only=True)
            return Chain(is_write_only=True)

    async def extend(
        self, repository: Repository, chain: Chain, manifest: Manifest, state: ScheduleState
    ) -> ScheduleState:
        """Note a backup that was taken after `chain`, and return the state with it."""
        self._has_written = True
        full_ms = manifest.backup_id.created_ms if manifest.parent is None else chain.full_ms
        is_step = chain.basis is not None and manifest.parent == chain.basis.id and state.steps < ANCHOR_STEPS - 1
        anchor, steps = (state.anchor, state.steps + 1) if is_step else (manifest.id, 0)
        if chain.is_write_only:
            place = self._destination, [key.id for key in repository.keys]
            parent = _Parent(*place, full_ms, manifest.basis, chain.anchor if is_step else manifest.basis)
            await self._store.put(_PARENT, msgspec.json.encode(parent))
        survey_ms = chain.survey_ms or state.survey_ms
        return msgspec.structs.replace(state, full_ms=full_ms, anchor=anchor, steps=steps, survey_ms=survey_ms)

    def _read(self, repository: Repository, own: list[BackupId], state: ScheduleState) -> Chain:
        chain = self._known(repository, own, state) or self._survey(repository, own, state)
        if chain.basis is not None and state.steps >= ANCHOR_STEPS - 1 and state.anchor:
            with suppress(BackupError):  # the increment becomes the anchor all the same
                return chain._replace(anchor=repository.manifest(state.anchor).basis)
        return chain

    def _known(self, repository: Repository, own: list[BackupId], state: ScheduleState) -> Chain | None:
        """Return the chain of the schedule's last backup, unless something may have happened to it."""
        last = state.recent[0] if state.recent else None
        is_current = 0 < state.survey_ms - state.attempted_ms <= _SURVEY_MAX_MS and not state.failure
        if self._has_written and is_current and last is not None and BackupId.parse(last.id) in own:
            with suppress(BackupError):  # the survey says why
                return Chain(repository.manifest(last.id).basis, None, state.full_ms)
        return None

    def _survey(self, repository: Repository, own: list[BackupId], state: ScheduleState) -> Chain:
        finished = repository.finished()
        if state.recent and state.recent[0].is_full and any([one.began_ms > state.full_ms for one in state.recent]):
            own = [*own, *[one for one in own if str(one) == state.recent[0].id]]  # increments went on beside it
        pause_ms = min(max(len(finished) * _SURVEY_MS_PER_BACKUP, _SURVEY_MIN_MS), _SURVEY_MAX_MS)
        nothing = Chain(survey_ms=state.attempted_ms + pause_ms)
        if not (backups := chain_to_continue(finished, own)):
            return nothing
        try:
            basis = repository.manifest(backups[-1]).basis
            repository.spot_check(backups)
        except AccessDeniedError:
            raise
        except BackupError as error:
            # A full backup is the worst answer to throttling; but one unreadable file must not stop the schedule.
            if isinstance(error, StorageUnavailableError) and not state.failure:
                raise
            _log.warning("backup.chain.abandoned", why=str(error))
            return nothing
        return nothing._replace(basis=basis, full_ms=backups[0].created_ms)
