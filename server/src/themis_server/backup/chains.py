"""Chooses what a scheduled backup builds on.

Usually that is the last backup, which the state of the schedule names, so the destination is listed only now and then.
Every 60th increment is an anchor: it builds on the previous anchor, so a restore skips the increments in between.

If the credentials cannot read the destination, the cluster remembers what the next increment needs:

    /backups/chain/anchor    the basis of the anchor, or of a later backup that is not sparse
    /backups/chain/{step}    the manifests of the increments since, without their files
"""

from __future__ import annotations

import asyncio
from contextlib import suppress
from typing import Final, NamedTuple

import msgspec
from msgspec.structs import replace

from themis_server.backup.chunks import decode_json, encode_json
from themis_server.backup.errors import AccessDeniedError, BackupError, StorageUnavailableError
from themis_server.backup.history import chain_to_continue
from themis_server.backup.lineage_store import load_lineage
from themis_server.backup.manifest import BackupId, Basis, Lineage, Manifest, basis_of
from themis_server.backup.repository import Repository
from themis_server.backup.schedule_state import ScheduleState
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.observability.log import get_logger

ANCHOR_STEPS: Final = 60
_REMEMBERED: Final = "/backups/chain/"
_ANCHOR: Final = f"{_REMEMBERED}anchor"
_SURVEY_MIN_MS: Final = 60_000
_SURVEY_MS_PER_BACKUP: Final = 20
"""So that listing costs the same share of the time, however many backups there are."""
_SURVEY_MAX_MS: Final = 3_600_000

_log = get_logger(__name__)


class _Anchor(msgspec.Struct, frozen=True):
    """The anchor at a write-only destination. Stored."""

    destination: str
    key_ids: list[str]
    full_ms: int
    """When the full backup of its chain was taken."""
    basis: Basis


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
        self._basis: Basis | None = None
        self._anchor: Basis | None = None
        """The last ones that this node has read, so that it needs only the manifests that have followed."""

    async def last(self, repository: Repository, state: ScheduleState) -> Chain:
        """Return the chain to continue; raises `BackupError` if the storage is unavailable."""
        own = (await load_lineage(self._store)).lineage.ends
        try:
            return await asyncio.to_thread(self._read, repository, own, state)
        except AccessDeniedError:  # the cluster remembers the parent, and cannot check its files
            return await self._remembered(repository) if self._has_written else Chain(is_write_only=True)

    async def _remembered(self, repository: Repository) -> Chain:
        stored = {key: value.data for key, value in (await self._store.list(_REMEMBERED)).values.items()}
        anchor = await asyncio.to_thread(decode_json, stored.pop(_ANCHOR), _Anchor) if _ANCHOR in stored else None
        if anchor is None or (anchor.destination, anchor.key_ids) != self._place(repository):
            return Chain(is_write_only=True)
        # Those of earlier anchors stay until they are overwritten, and descend from other parents.
        children = {
            one.parent: one
            for one in sorted([decode_json(data, Manifest) for data in stored.values()], key=lambda one: one.id)
        }
        steps: list[Manifest] = []
        while (step := children.get(steps[-1].id if steps else anchor.basis.id)) is not None:
            steps.append(step)
        basis = basis_of(steps, anchor.basis) if steps else anchor.basis
        return Chain(basis, anchor.basis, anchor.full_ms, is_write_only=True)

    def _place(self, repository: Repository) -> tuple[str, list[str]]:
        return self._destination, [key.id for key in repository.keys]

    async def extend(
        self, repository: Repository, chain: Chain, manifest: Manifest, state: ScheduleState
    ) -> ScheduleState:
        """Note a backup that was taken after `chain`, and return the state with it."""
        self._has_written = True
        full_ms = manifest.backup_id.created_ms if manifest.parent is None else chain.full_ms
        is_step = chain.basis is not None and manifest.parent == chain.basis.id and state.steps < ANCHOR_STEPS - 1
        anchor, steps = (state.anchor, state.steps + 1) if is_step else (manifest.id, 0)
        if chain.is_write_only and is_step and manifest.is_sparse:
            listed = [replace(one, chunks=[]) for one in manifest.collections]
            step = replace(manifest, collections=listed, lineage=manifest.lineage and Lineage())
            await self._store.put(f"{_REMEMBERED}{steps}", encode_json(step))
        elif chain.is_write_only:
            is_skipping = chain.anchor is not None and manifest.parent == chain.anchor.id
            basis = basis_of([manifest], chain.anchor if is_skipping else chain.basis)
            await self._store.put(_ANCHOR, encode_json(_Anchor(*self._place(repository), full_ms, basis)))
        survey_ms = chain.survey_ms or state.survey_ms
        return replace(state, full_ms=full_ms, anchor=anchor, steps=steps, survey_ms=survey_ms)

    def _read(self, repository: Repository, own: list[BackupId], state: ScheduleState) -> Chain:
        chain = self._known(repository, own, state) or self._survey(repository, own, state)
        if chain.basis is not None and state.steps >= ANCHOR_STEPS - 1 and state.anchor:
            with suppress(BackupError):  # the increment becomes the anchor all the same
                self._anchor = repository.basis(state.anchor, filter(None, [self._anchor]))
                return chain._replace(anchor=self._anchor)
        return chain

    def _basis_of(self, repository: Repository, backup: BackupId | str) -> Basis:
        self._basis = repository.basis(backup, filter(None, [self._basis, self._anchor]))
        return self._basis

    def _known(self, repository: Repository, own: list[BackupId], state: ScheduleState) -> Chain | None:
        """Return the chain of the schedule's last backup, unless something may have happened to it."""
        last = state.recent[0] if state.recent else None
        is_current = 0 < state.survey_ms - state.attempted_ms <= _SURVEY_MAX_MS and not state.failure
        if self._has_written and is_current and last is not None and BackupId.parse(last.id) in own:
            with suppress(BackupError):  # the survey says why
                return Chain(self._basis_of(repository, last.id), None, state.full_ms)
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
            basis = self._basis_of(repository, backups[-1])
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
