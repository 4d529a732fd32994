"""The job of a restore. It follows the progress of `themis-admin`, and finishes the restore if that command stops.

The job can finish if all chunks are loaded, or if the backup is at this node's `backup.destination`. Otherwise it
fails, and the staging collections stay for the next command. The job never creates a staging collection, so it cannot
begin a finished restore again.

The job also fails if it would have to begin overwriting live data without an operator's request. It does not pause
instead, because that would block a command that was only delayed.
"""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from typing import Final
from weakref import WeakKeyDictionary

from msgspec.structs import replace

from themis_server.backup.chunk_loader import Progress
from themis_server.backup.encryption import configured_keys
from themis_server.backup.errors import BackupError, StorageUnavailableError
from themis_server.backup.plan import Plan, find_chunks
from themis_server.backup.publication import conflict
from themis_server.backup.repository import open_repository
from themis_server.backup.restore_state import Phase, RestoreStates, StoredRestore
from themis_server.backup.staging import Staging, StagingInventory
from themis_server.clock import Clock
from themis_server.config import Backup
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.jobs.execution import Execution
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import Job, JobAction, job_conflict
from themis_server.jobs.resumer import JobCanceledError, JobFailedError, Resumer
from themis_server.metadata.catalog.collection import SEQUENCES

KIND: Final = "restore"
SILENCE_S: Final = 30.0
"""Twice the time after which the command repeats a request."""
_POLL_S: Final = 0.5
_INDEX_POLL_S: Final = 1.5
_PERMANENT: Final = (ErrorCode.RESTORE_CONFLICT, ErrorCode.BODY_TOO_LARGE)
_REQUESTED: Final[dict[JobAction, Phase]] = {"pause": "paused", "resume": "loading", "cancel": "canceling"}


class RestoreJobs(Resumer):
    """The kind `restore`. Event loop only."""

    kind = paced_as = KIND
    affinity = Affinity.CLUSTER
    retry_s = (0.25, 10.0)

    def __init__(
        self, sync: CatalogSync, staging: Staging, states: RestoreStates, config: Backup, clock: Clock
    ) -> None:
        self._sync = sync
        self._staging = staging
        self._states = states
        self._config = config
        self._clock = clock
        self._last_heard: WeakKeyDictionary[Execution, tuple[int, float]] = WeakKeyDictionary()

    async def resume(self, execution: Execution) -> None:
        """Follow the restore to its end."""
        while (restore := await self._restore_of(execution.job)) is not None and not restore.state.ended_ms:
            if restore.state.phase == "canceling":
                raise JobCanceledError
            beat, indexed = await self._states.last_beat(restore)
            if self._silence_s(execution, max(restore.revision, beat)) >= SILENCE_S and restore.state.phase != "paused":
                await self._take_over(restore, beat, execution)
            else:
                _report(execution, restore, await self._staging.progress(restore.restore_id), indexed)
            await execution.sleep(_POLL_S)
        if restore is None:
            await self._conclude_superseded(execution.job)
        elif restore.state.phase == "done":
            await self._staging.forget(restore.restore_id, restore.fence)
            execution.job = replace(execution.job, notes="\n".join(restore.state.notes))
        else:
            raise (JobFailedError if restore.state.phase == "failed" else JobCanceledError)(*restore.state.notes)

    async def clean_up(self, execution: Execution) -> None:
        """Drop what a canceled restore has loaded."""
        if (restore := await self._restore_of(execution.job)) is not None and restore.state.phase == "canceling":
            progress = await self._staging.progress(restore.restore_id)
            await self._sync.confirm_all()
            await self._staging.discard([one.collection for one in progress])
            await self._staging.forget(restore.restore_id, restore.fence)
            await self._states.end(restore, "canceled", [], self._clock.unix_ms())

    async def steer(self, job: Job, action: JobAction) -> None:
        """Change the state that the command's requests check."""
        restore = await self._restore_of(job)
        if restore is not None and restore.state.phase == "paused" and action == "resume":
            await self._states.resume(restore)
        elif restore is not None and restore.state.phase in ("loading", "paused", _REQUESTED[action]):
            await self._states.enter(restore, _REQUESTED[action])
        elif action != "resume":
            raise job_conflict(f"it is too late to {action} the job {job.id}: it is taking its last step")

    async def recover(self) -> None:
        """A staging collection may have lost updates or points, which no count shows. A command loads it again."""
        catalog = self._sync.catalog
        await self._staging.discard({one.id for one in catalog.by_prefix.values()} - catalog.schema_changes.staging)

    async def publish(
        self, restore: StoredRestore, plan: Plan, progress: Sequence[Progress], notes: list[str], *, overwrite: bool
    ) -> list[str] | None:
        """Take the last step, which cannot be paused or canceled; return all notes, or None while it is validated."""
        if restore.state.is_published:
            notes = list(restore.state.notes)
        else:
            if restore.state.phase != "publishing":
                await self._staging.await_standby()
            restore = await self._states.enter(restore, "publishing")
            notes = notes + await self._staging.publish(
                restore.restore_id, plan, progress, restore.state.user, overwrite=overwrite
            )
        if (violations := await self._staging.violations(plan)) is None:
            if not restore.state.is_published:
                await self._states.mark_published(restore, notes)
            return None
        notes = violations + notes
        restore = await self._states.end(restore, "done", notes, self._clock.unix_ms())
        await self._staging.forget(restore.restore_id, restore.fence)
        return notes

    def _silence_s(self, execution: Execution, revision: int) -> float:
        """Return for how long a job has seen the same revision, over all its attempts."""
        heard, now_s = self._last_heard.get(execution), self._clock.monotonic_s()
        if heard is None or heard[0] != revision:
            heard = self._last_heard[execution] = revision, now_s
        return now_s - heard[1]

    async def _restore_of(self, job: Job) -> StoredRestore | None:
        restore = await self._states.get(str(job.payload["restore"]))
        return restore if restore is not None and restore.state.job_id == job.id else None

    async def _conclude_superseded(self, job: Job) -> None:
        """End a job whose restore was begun again before the job saw its own end."""
        restore = await self._states.get(str(job.payload["restore"]))
        if restore is None or job.id not in restore.state.done_before:
            raise JobFailedError("it did not finish, and a later command has taken its place")

    async def _take_over(self, restore: StoredRestore, beat: int, execution: Execution) -> None:
        try:
            await self._advance(restore, beat, execution)
            return
        except StorageUnavailableError as error:
            raise not_ready(str(error)) from None
        except BackupError as error:
            why = str(error)
        except ThemisServerError as error:
            if error.code not in _PERMANENT:
                raise
            why = error.detail
        if await self._is_unattended(restore, beat):
            effect = "some collections may have been" if restore.state.phase == "publishing" else "nothing was"
            note = (
                f"its command has stopped, and {why}; {execution.job.done:,} of {restore.state.chunks:,} chunks were "
                f"loaded, and {effect} replaced; run the command again to resume, or drop the restoring_* collections"
            )
            await self._states.end(restore, "failed", [note], self._clock.unix_ms())

    async def _is_unattended(self, restore: StoredRestore, beat: int) -> bool:
        return (await self._states.last_beat(restore))[0] == beat and await self._states.get(
            restore.restore_id
        ) == restore

    async def _advance(self, restore: StoredRestore, beat: int, execution: Execution) -> None:
        if not restore.state.plan_parts:
            raise BackupError("has left no plan to go on with")
        plan = await self._states.plan(restore)
        self._staging.check(plan)
        inventory = await self._staging.inventory(plan, overwrite=restore.state.overwrite, is_first=False)
        if not set(inventory.replaced) <= set(restore.state.replaced):
            raise BackupError("a collection that it would replace is newer than that command")
        plan, progress = remaining(plan, inventory, restore)
        if [one.chunks for one in progress] != [one.chunks for one in plan.expectations]:
            _report(execution, restore, progress, 0.0)
            await self._load(restore, beat, plan, progress, execution)
            return
        notes: list[str] = []
        indexed = await self._staging.index(plan, progress, notes)
        _report(execution, restore, progress, indexed)
        if indexed >= 1:
            if not _may_publish_alone(restore, beat):
                raise BackupError("a restore with --overwrite does not replace live data on its own")
            await self.publish(restore, plan, progress, notes, overwrite=restore.state.overwrite)
        else:
            await execution.sleep(_INDEX_POLL_S)

    async def _load(
        self, restore: StoredRestore, beat: int, plan: Plan, progress: Sequence[Progress], execution: Execution
    ) -> None:
        """Load the missing chunks, until a command does so again."""
        if not self._config.destination:
            raise BackupError("this node has no backup.destination to read the rest from")
        keys = await asyncio.to_thread(configured_keys, self._config)
        repository = await asyncio.to_thread(open_repository, self._config.destination, keys)
        chunks = await asyncio.to_thread(find_chunks, repository, plan)
        for position, files in enumerate(chunks):
            for number in range(progress[position].chunks, len(files)):
                data = await asyncio.to_thread(repository.read, *files[number])
                if not await self._is_unattended(restore, beat):
                    return
                await self._staging.load(restore.restore_id, position, number, data)
                await execution.checkpoint(execution.job.done + 1)


def remaining(plan: Plan, inventory: StagingInventory, restore: StoredRestore) -> tuple[Plan, list[Progress]]:
    """Return a plan and its progress, without the sequences that an interrupted publication has merged and dropped."""
    collections, expectations, progress = [], [], []
    for position, definition in enumerate(plan.definitions.collections):
        if (found := inventory.progress(position)) is not None:
            collections.append(definition)
            expectations.append(plan.expectations[position])
            progress.append(found)
        elif restore.state.phase != "publishing" or definition.name != SEQUENCES:
            raise conflict(f"the staging collection of {definition.label} is missing")
    definitions = replace(plan.definitions, collections=collections)
    return replace(plan, definitions=definitions, expectations=expectations), progress


def _may_publish_alone(restore: StoredRestore, beat: int) -> bool:
    """An operator's resumption is consent to overwrite, unless the command was still at work after it."""
    has_consent = restore.state.is_resumed and beat < restore.revision
    return not restore.state.overwrite or restore.state.phase == "publishing" or has_consent


def _report(execution: Execution, restore: StoredRestore, progress: Sequence[Progress], indexed: float) -> None:
    loaded, total = sum([one.chunks for one in progress]), restore.state.chunks
    if restore.state.phase == "publishing":
        execution.report(total, phase="publishing")
    else:
        execution.report(loaded, phase="loading" if loaded < total else f"building indexes: {indexed:.0%}")
