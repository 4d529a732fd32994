"""Serves the requests with which `themis-admin` drives a restore, and starts the job that takes over without them.

The command takes the steps itself while it can: it has the files, and the last step may lock it out of the cluster.
"""

from __future__ import annotations

import math
import secrets
from collections import Counter
from collections.abc import Sequence
from typing import Final, Literal, NamedTuple

from msgspec.structs import replace

from themis_server.backup.capture import CHUNK_BYTES
from themis_server.backup.errors import listed
from themis_server.backup.plan import Plan
from themis_server.backup.publication import conflict
from themis_server.backup.restore_job import KIND, RestoreJobs, remaining
from themis_server.backup.restore_state import RestoreState, RestoreStates, StoredRestore, changed_meanwhile
from themis_server.backup.staging import Staging
from themis_server.clock import Clock
from themis_server.config import Backup
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.facade import Gateway
from themis_server.jobs.record import Job, job_conflict, job_id
from themis_server.metadata.stores.protocol import MetadataStore

_HEARTBEAT_S: Final = 3.0
_DONE_BEFORE_MAX: Final = 20
_OLD_COMMAND_MS: Final = 60_000
"""A command of release 0.4 does not mark its first request. This long after a cancellation, it counts as a new one."""


class RestoreStatus(NamedTuple):
    """How far a restore is."""

    state: Literal["loading", "indexing", "done"]
    chunks: list[int]
    """How many each collection has."""
    job_id: str
    indexed: float = 0.0
    notes: Sequence[str] = ()


class Restorer:
    """Event loop only.

    Methods raise `ThemisServerError` (restore_conflict, job_conflict while the job is paused, or the cluster is
    unavailable), or `BackupError` for an invalid plan or chunk.
    """

    def __init__(
        self,
        gateway: Gateway,
        changes: CatalogChanges,
        store: MetadataStore,
        clock: Clock,
        config: Backup | None = None,
    ) -> None:
        self._gateway = gateway
        self._clock = clock
        self._staging = Staging(gateway, changes, store, clock)
        self._states = RestoreStates(store)
        self._jobs = RestoreJobs(gateway.catalog_sync, self._staging, self._states, config or Backup(), clock)
        self._last_beat = "", -math.inf
        gateway.jobs.register(self._jobs)

    async def advance(self, plan: Plan, *, overwrite: bool, is_first: bool = False, user: str = "") -> RestoreStatus:
        """Begin or resume a restore, and take it as far as it goes without waiting.

        `is_first`: whether a command begins with this step, perhaps long after another was interrupted.
        """
        generation = self._gateway.catalog_sync.catalog.generation
        try:
            return await self._advance(plan, user, overwrite=overwrite, is_first=is_first)
        except ThemisServerError as error:
            if plan.files_digest and not is_first and await self._was_overtaken(plan.id, error, generation):
                raise changed_meanwhile() from None
            raise

    async def _advance(self, plan: Plan, user: str, *, overwrite: bool, is_first: bool) -> RestoreStatus:
        self._staging.check(plan)
        restore_id, expected = plan.id, [expectation.chunks for expectation in plan.expectations]
        restore = await self._states.get(restore_id)
        if restore is not None and not is_first and self._continues(plan, restore.state):
            if restore.state.phase == "done":
                return RestoreStatus("done", expected, restore.state.job_id, 1.0, restore.state.notes)
            _require_wanted(restore.state)
        inventory = await self._staging.inventory(plan, overwrite=overwrite, is_first=is_first)
        if restore is None or restore.state.ended_ms:
            await self._gateway.before_bulk_load(_divisible_bytes(plan))
        if restore is None or restore.state.ended_ms or is_first:
            state = RestoreState("", _describe(plan, overwrite=overwrite), sum(expected), overwrite, inventory.replaced)
            restore = await self._begin(restore_id, restore, replace(state, user=user))
        await self._ensure_job(restore)
        if plan.files_digest and not restore.state.plan_parts:
            restore = await self._states.save_plan(restore, plan)
        if restore.state.phase == "publishing":
            (plan, progress), chunks = remaining(plan, inventory, restore), expected
        else:
            progress = await self._staging.stage(plan, inventory, restore.fence)
            chunks = self._staging.next_chunks(restore_id, progress)
        job = restore.state.job_id
        notes: list[str] = []
        indexed = await self._staging.index(plan, progress, notes) if chunks == expected else 0.0
        await self._beat(restore, indexed)
        if indexed < 1:
            return RestoreStatus("indexing" if chunks == expected else "loading", chunks, job, indexed)
        if (all_notes := await self._jobs.publish(restore, plan, progress, notes, overwrite=overwrite)) is None:
            return RestoreStatus("indexing", chunks, job, 1.0)
        return RestoreStatus("done", chunks, job, 1.0, all_notes)

    async def load(self, restore_id: str, position: int, number: int, data: bytes) -> None:
        """Load the chunk with a number, counted from 0, unless it was loaded before."""
        if (restore := await self._states.get(restore_id)) is not None:
            if restore.state.phase in ("publishing", "done"):
                return
            _require_wanted(restore.state)
            if restore.state.phase == "failed":  # the command was only held up
                restore = await self._begin(
                    restore_id,
                    restore,
                    replace(restore.state, phase="loading", notes=(), ended_ms=0, is_published=False),
                )
            await self._ensure_job(restore)
        await self._beat(restore, 0.0)
        await self._staging.load(restore_id, position, number, data)

    async def _was_overtaken(self, restore_id: str, error: ThemisServerError, generation: int) -> bool:
        """Whether a step may have failed only because the job published the restore meanwhile."""
        if error.code not in (ErrorCode.RESTORE_CONFLICT, ErrorCode.COLLECTION_NOT_FOUND):
            return False
        restore = await self._states.get(restore_id)
        has_changed = self._gateway.catalog_sync.catalog.generation != generation
        return restore is not None and (
            restore.state.phase == "done" or (restore.state.phase == "publishing" and has_changed)
        )

    def _continues(self, plan: Plan, state: RestoreState) -> bool:
        """Whether a request that is not marked as the first belongs to the stored restore."""
        if plan.files_digest or not state.ended_ms:
            return True
        return state.phase == "canceled" and self._clock.unix_ms() < state.ended_ms + _OLD_COMMAND_MS

    async def _begin(self, restore_id: str, last: StoredRestore | None, state: RestoreState) -> StoredRestore:
        """Store the state for a new command, which takes on the job of an unfinished one."""
        if last is not None and last.state.phase == "paused":
            # Without a plan, the job cannot take this for an operator's consent if the request fails halfway.
            last = await self._states.put(last, replace(last.state, plan_parts=0))
            await self._ensure_job(last)
            await self._gateway.jobs.steer(last.state.job_id, "resume")
            if (last := await self._states.get(restore_id)) is None or last.state.phase != "loading":
                raise changed_meanwhile()
        if last is not None and last.state.phase == "canceling":
            raise not_ready(f"the job {last.state.job_id} is still dropping what an earlier restore had loaded")
        if last is not None:
            done = (last.state.job_id,) if last.state.phase == "done" else ()
            state = replace(state, done_before=(*done, *last.state.done_before)[:_DONE_BEFORE_MAX])
        identity = job_id(KIND, secrets.token_bytes()) if last is None or last.state.ended_ms else last.state.job_id
        restore = await self._states.put(last or StoredRestore(restore_id, state, 0), replace(state, job_id=identity))
        await self._states.expire()
        return restore

    async def _ensure_job(self, restore: StoredRestore) -> None:
        state, registry = restore.state, self._gateway.jobs
        if registry.cached(state.job_id) is None:
            registry.start(
                Job(
                    state.job_id,
                    KIND,
                    state.description,
                    unit="chunks",
                    payload={"restore": restore.restore_id},
                    total=state.chunks,
                )
            )
            await registry.flush_briefly()

    async def _beat(self, restore: StoredRestore | None, indexed: float) -> None:
        (restore_id, beat_s), now_s = self._last_beat, self._clock.monotonic_s()
        if restore is not None and (restore.restore_id != restore_id or now_s >= beat_s + _HEARTBEAT_S):
            self._last_beat = restore.restore_id, now_s
            await self._states.beat(restore, indexed)


def _require_wanted(state: RestoreState) -> None:
    if state.phase == "paused":
        raise job_conflict(f"the restore is paused; `themis-admin jobs resume {state.job_id}` resumes it")
    if state.phase in ("canceling", "canceled"):
        raise conflict(f"the job {state.job_id} was canceled, which drops what the restore had loaded")


def _divisible_bytes(plan: Plan) -> int:
    """Estimate what a restore loads, without its largest colocated namespace. A last chunk may be nearly empty."""
    sizes = Counter[str]()
    for collection, expected in zip(plan.definitions.collections, plan.expectations, strict=True):
        sizes[collection.namespace] += max(expected.chunks - 1, 0) * CHUNK_BYTES
    colocated = [size for name, size in sizes.items() if plan.definitions.namespaces[name].slot is not None]
    return sizes.total() - max(colocated, default=0)


def _describe(plan: Plan, *, overwrite: bool) -> str:
    definitions = plan.definitions
    names = [one.label for one in definitions.collections[:1]] if plan.is_partial else list(definitions.namespaces)
    what = f"{listed(names)} from backup {plan.backup[:64]}".strip()
    return f"overwrites live data with {what}" if overwrite else what
