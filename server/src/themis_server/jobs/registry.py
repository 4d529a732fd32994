"""A node's job registry: starts and adopts the jobs that the node owns, stores their records, and steers any job."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from typing import Final

from msgspec.structs import replace

from themis_server.admission.controller import JobKind, JobPacer
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.jobs import retention
from themis_server.jobs.execution import POLL_S, Execution
from themis_server.jobs.ownership import Affinity, Membership, Ownership
from themis_server.jobs.record import TEXT_CHARS_MAX, Job, JobAction, JobState, counted, job_conflict, job_not_found
from themis_server.jobs.resumer import Resumer
from themis_server.jobs.table import BATCH_JOBS, JobTable
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.observability.log import get_logger

PROGRESS_EVERY_S: Final = 2.0
ANNOUNCE_AFTER_S: Final = 1.0
"""A node stores a job that it does not own if the owner, which may not know of it, has not done so in this time."""
_FLUSH_EVERY_S: Final = 0.25
_BRIEF_S: Final = 1.0
_EXPIRE_EVERY_S: Final = 10.0
_STEER_RETRIES: Final = 10
_REQUESTED: Final[dict[JobAction, JobState]] = {"pause": "paused", "resume": "running", "cancel": "canceling"}

_log: Final = get_logger(__name__).limited(burst=3, interval_s=60.0)


class JobRegistry:
    """Starts, adopts and steers the jobs of a node. Event loop only."""

    def __init__(
        self,
        store: MetadataStore,
        catalog: Catalog,
        membership: Membership,
        new_pacer: Callable[[JobKind], JobPacer],
        clock: Clock,
    ) -> None:
        self.membership = membership
        self._catalog = catalog
        self._new_pacer = new_pacer
        self._clock = self.retention_clock = clock
        self._table = JobTable(store, self._obey)
        self._ownership = Ownership(membership, clock)
        self.resumers: dict[str, Resumer] = {}
        self.executions: dict[str, Execution] = {}
        """The jobs that run here, and those whose end is not stored yet."""
        self._stopping: dict[str, asyncio.Task[None]] = {}
        self._discovered: dict[str, Job] = {}
        self._unrecorded_since_s: dict[str, float] = {}
        self._progress_due_s = self._expiry_due_s = 0.0
        self._flushing = asyncio.Lock()

    # For the kinds

    def register(self, resumer: Resumer) -> None:
        """Add a kind."""
        self.resumers[resumer.kind] = resumer

    def start(self, job: Job, resumer: Resumer | None = None) -> Execution:
        """Run a job on this node at once, unless it runs here already. Its record is stored in the background."""
        execution = self.executions.get(job.id)
        if execution is None or not execution.job.is_active:
            resumer = resumer or self.resumers[job.kind]
            stored = self._table.active.get(job.id) if execution is None else None
            job = replace(stored or self._stamped(job), node=self.membership.me)
            execution = Execution(job, resumer, self._new_pacer(resumer.paced_as), self._clock)
            self.executions[job.id] = execution
        execution.ensure_running()
        return execution

    async def store_and_start(self, job: Job) -> Job:
        """Run a job of which only its record knows, so that no restart loses it. Raises the errors of the store."""
        await self._table.swap([replace(self._stamped(job), node=self.membership.me)])
        stored = self.cached(job.id) or job
        return self.start(job).job if stored.is_active and stored.node == self.membership.me else stored

    def cached(self, job_id: str) -> Job | None:
        """Return a job as this node knows it, without I/O."""
        execution = self.executions.get(job_id)
        job = self._table.jobs.get(job_id) if execution is None else execution.job
        if job is None and job_id in self._discovered:
            job = self._stamped(self._discovered[job_id])
        return job and self._renamed(job)

    def is_paused(self, job_id: str) -> bool:
        """Whether the parts of a job that run on this node, such as those in its shards, must wait."""
        job = self._table.active.get(job_id)
        return job is not None and job.state == "paused" and self.resumers[job.kind].can_pause(job)

    def paused_blockers(self) -> list[Job]:
        """Return the paused jobs that block writes, which only an operator can end."""
        known = [job for job in self._table.active.values() if job.kind in self.resumers]
        return [job for job in known if self.is_paused(job.id) and self.resumers[job.kind].blocks_writes(job)]

    def owns(self, affinity: Affinity, claimant: str) -> bool:
        """Whether this node must run a job that `claimant` ran last."""
        return self._ownership.owner(affinity, claimant) == self.membership.me

    def all_cached(self) -> list[Job]:
        """Return all jobs as this node knows them, the newest first."""
        jobs = filter(None, map(self.cached, {*self._table.jobs, *self.executions, *self._discovered}))
        return sorted(jobs, key=lambda job: (-job.started_ms, job.id))

    def actions(self, job: Job) -> list[JobAction]:
        """Return the requests that a job takes in its state."""
        if job.state not in ("running", "paused") or (resumer := self.resumers.get(job.kind)) is None:
            return []
        toggle: list[JobAction] = ["resume"] if job.state == "paused" else ["pause"] if resumer.can_pause(job) else []
        return [*toggle, "cancel"] if resumer.can_cancel(job) else toggle

    # For operators. These raise the errors of the metadata store.

    async def all(self) -> list[Job]:
        """Return all jobs, the newest first. New ones are stored first, so that any node finds them afterwards."""
        await self._table.load()
        self._discover()
        jobs = self.all_cached()
        if unrecorded := [job for job in jobs if job.id not in self._table.jobs]:
            await _briefly(self._record(unrecorded))
        await self._flush_ended(jobs)
        return jobs

    async def _flush_ended(self, jobs: list[Job]) -> None:
        """Store an end before it is reported, or another node would still show the job as running."""
        if any([not job.is_active and job.id in self.executions for job in jobs]):
            await self.flush_briefly()

    async def _record(self, jobs: list[Job]) -> None:
        while jobs:
            await self._table.swap(jobs[:BATCH_JOBS])
            jobs = [job for job in jobs if job.id not in self._table.jobs]

    async def get(self, job_id: str) -> Job:
        """Return a job, or raise job_not_found."""
        await self._table.confirm(job_id)
        self._discover()
        if (job := self.cached(job_id)) is None:
            raise job_not_found(job_id)
        await self._flush_ended([job])
        return job

    async def steer(self, job_id: str, action: JobAction) -> Job:
        """Pause, resume or cancel a job; its node obeys shortly afterwards. Raises job_not_found or job_conflict."""
        await self._catalog.confirm_all()
        job, state = await self.get(job_id), _REQUESTED[action]
        if action == "cancel" and job.state in ("canceling", "canceled"):
            return job
        if job.state not in ("running", "paused"):
            raise job_conflict(f"cannot {action} the job {job_id}: it is {job.state}")
        if (resumer := self.resumers.get(job.kind)) is None:
            raise job_conflict(f"cannot {action} the job {job_id} during an upgrade; finish the upgrade first")
        can_cancel = resumer.can_cancel(job)
        await _steer_kind(resumer, job, action)  # first, because its refusals name the remedy
        if action == "cancel" and not can_cancel:
            raise job_conflict(f"cannot cancel the job {job_id}: it cannot be left half done; wait for it to end")
        if action == "pause" and not resumer.can_pause(job):
            raise job_conflict(f"cannot pause the job {job_id} at this point; wait for it to end")
        while (job := self.cached(job_id) or job).state in ("running", "paused") and job.state != state:
            job = replace(job, state=state, error="", eta_s=None, advanced_ms=self._clock.unix_ms())
            if await self._table.swap([job]):
                break
        return job

    async def amend(self, amended: Callable[[Job], Job]) -> None:
        """Change the records of the jobs that have ended."""
        await self.flush_briefly()
        await self._table.load()
        while changed := [
            new for job in self._table.jobs.values() if not job.is_active and (new := amended(job)) != job
        ]:
            await self._table.swap(changed[:BATCH_JOBS])

    async def recover(self) -> None:
        """Let every kind discard what a recovery from quorum loss has made unreliable; resume what it waits for."""
        for resumer in self.resumers.values():
            await resumer.recover()
        for job in await self.all():
            if job.state == "paused" and job.kind in self.resumers and self.resumers[job.kind].delays_recovery:
                await self.steer(job.id, "resume")

    # The background work

    async def run(self) -> None:
        """Follow the records, adopt jobs and store their progress, until canceled. The jobs go on until `stop`."""
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(self._table.follow())
            await self._table.load_attempted.wait()  # a paused job must not take a step after a restart
            tasks.create_task(self._keep_flushing())
            while True:
                self.adopt()
                await asyncio.sleep(POLL_S)

    async def stop(self) -> None:
        """Interrupt the jobs of this node, without their clean-up. Their records stay."""
        for job_id in list(self.executions):
            self._release(job_id)
        while tasks := [task for task in self._stopping.values() if task.cancel()]:
            await asyncio.wait(tasks, timeout=POLL_S)

    def adopt(self) -> None:
        """Run the jobs that this node owns, and let go of those that another node owns now."""
        self._discover()
        self._ownership.refresh()
        self._stopping = {one: task for one, task in self._stopping.items() if not task.done()}
        running = {one: execution.job for one, execution in self.executions.items() if execution.job.is_active}
        for job in (self._discovered | self._table.active | running).values():
            if job.kind in self.resumers and job.id not in self._stopping:
                self._adopt(job, self.resumers[job.kind])

    def _adopt(self, job: Job, resumer: Resumer) -> None:
        me, affinity = self.membership.me, resumer.affinity
        execution, discovered = self.executions.get(job.id), self._discovered.get(job.id)
        if execution is not None and not execution.job.is_active:
            if discovered is None:
                return
            job, execution = discovered, None  # there is more to do
        claimant = self._claimant(job, affinity)
        owner = self._ownership.owner(affinity, claimant)
        if owner == me:
            is_lost = affinity == Affinity.PROCESS or (affinity == Affinity.NODE and claimant != me)
            started = self.start(job)
            if is_lost and execution is None:
                started.job = replace(started.job, node=claimant)
                started.cancel(_loss(job, claimant), has_failed=True)
            elif resumer.keeps_state and discovered is not None:
                started.obey(discovered.state)
        elif execution is not None and self._has_moved(execution):
            self._release(job.id)

    def _claimant(self, job: Job, affinity: Affinity) -> str:
        discovered, stored = self._discovered.get(job.id), self._table.jobs.get(job.id)
        if discovered is not None:
            return discovered.node if affinity.is_movable else self.membership.me
        is_same = stored is not None and (stored.is_active or stored.started_ms == job.started_ms)
        return stored.node if stored is not None and is_same else job.node

    def _has_moved(self, execution: Execution) -> bool:
        """Whether another node owns a job, and can know of it."""
        job, affinity = execution.job, execution.resumer.affinity
        is_known = job.id in self._table.jobs or job.id in self._discovered
        owner = self._ownership.owner(affinity, self._claimant(job, affinity))
        return affinity.is_movable and is_known and owner not in (None, self.membership.me)

    def _release(self, job_id: str) -> None:
        if (task := self.executions.pop(job_id).task) is not None and task.cancel():
            self._stopping[job_id] = task

    def _discover(self) -> None:
        self._discovered = {job.id: job for resumer in self.resumers.values() for job in resumer.discover()}
        now_s, since_s = self._clock.monotonic_s(), self._unrecorded_since_s
        unrecorded = self._discovered.keys() - self._table.active.keys() - self.executions.keys()
        self._unrecorded_since_s = {one: since_s.get(one, now_s) for one in unrecorded}

    def _obey(self, stored: Job) -> None:
        if stored.is_active and not stored.has_failed and (execution := self.executions.get(stored.id)) is not None:
            execution.obey(stored.state)

    async def _keep_flushing(self) -> None:
        while True:
            await asyncio.sleep(_FLUSH_EVERY_S)
            try:
                await self.flush()
            except ThemisServerError as error:
                _log.warning("jobs.flush.failed", why=str(error))

    async def flush_briefly(self) -> None:
        """Flush if the store responds at once, as a node that is stopping should."""
        await _briefly(self.flush())

    async def flush(self) -> None:
        """Store new jobs and changes of state, and progress if it is due; raises the errors of the store."""
        async with self._flushing:
            now_s = self._clock.monotonic_s()
            if now_s >= self._expiry_due_s:
                self._expiry_due_s = now_s + _EXPIRE_EVERY_S
                await self._expire()
            if with_progress := now_s >= self._progress_due_s:
                self._progress_due_s = now_s + PROGRESS_EVERY_S
            due = [*self.executions, *self._unrecorded_since_s]
            while due:
                changed = list(filter(None, [self._unstored(one, with_progress) for one in due[:BATCH_JOBS]]))
                if not changed or await self._table.swap(changed):
                    del due[:BATCH_JOBS]
                    for job in changed:  # an end is stored once: another node may find more to do
                        if not job.is_active and job.id in self.executions and self.executions[job.id].job == job:
                            self._release(job.id)

    def _unstored(self, job_id: str, with_progress: bool) -> Job | None:
        """Return the record to store, if any. Forget an execution that has nothing to add to the stored one."""
        execution, stored = self.executions.get(job_id), self._table.jobs.get(job_id)
        if execution is None:
            now_s = self._clock.monotonic_s()
            is_due = now_s >= self._unrecorded_since_s.get(job_id, now_s) + ANNOUNCE_AFTER_S
            return self._stamped(self._discovered[job_id]) if is_due and job_id not in self._table.active else None
        job = execution.job = self._renamed(execution.job)
        if stored is None:
            return job
        has_ended = not stored.is_active and stored.started_ms == job.started_ms
        is_second_hand = job.node != self.membership.me  # the node that seemed lost knows better
        is_superseded = (has_ended and is_second_hand) or ((has_ended or job.is_active) and self._has_moved(execution))
        if is_superseded or (has_ended and stored == job):
            self._release(job_id)
            return None
        is_urgent = (job.state, job.node, job.payload) != (stored.state, stored.node, stored.payload)
        return job if is_urgent or (with_progress and job != stored) else None

    async def _expire(self) -> None:
        now_ms = self.retention_clock.unix_ms()
        for job_id in retention.expired([one.job for one in self.executions.values()], now_ms):
            self._release(job_id)  # the store has been unwritable for long
        if self.membership.controller() == self.membership.me:
            while removed := retention.expired(self._table.jobs.values(), now_ms)[:BATCH_JOBS]:
                await self._table.swap((), removed)

    def _stamped(self, job: Job) -> Job:
        now_ms, namespace = self._clock.unix_ms(), self._catalog.namespaces.get(job.namespace)
        return replace(
            job,
            description=job.description[:TEXT_CHARS_MAX],
            namespace_created_ms=job.namespace_created_ms or (0 if namespace is None else namespace.record.created_ms),
            started_ms=job.started_ms or now_ms,
            advanced_ms=now_ms,
        )

    def _renamed(self, job: Job) -> Job:
        collection = self._catalog.by_id.get(job.collection_id)
        return job if collection is None else replace(job, collection=collection.record.staged_for or collection.name)


async def _briefly(storing: Awaitable[None]) -> None:
    """Give up on a store that is slow or full; the next flush stores the records."""
    try:
        async with asyncio.timeout(_BRIEF_S):
            await storing
    except (ThemisServerError, TimeoutError) as error:
        _log.warning("jobs.flush.failed", why=repr(error))


async def _steer_kind(resumer: Resumer, job: Job, action: JobAction) -> None:
    """The job's own steps change the same catalog records, so the request may lose a few races."""
    for _ in range(_STEER_RETRIES):
        try:
            return await resumer.steer(job, action)
        except ThemisServerError as error:
            if error.code != ErrorCode.METADATA_CONFLICT:
                raise
    return await resumer.steer(job, action)


def _loss(job: Job, node: str) -> str:
    progress = f" after at least {counted(job.done, job.unit)}" if job.unit else ""
    return f"its node {node} stopped{progress}, and no other node has its input; start it again"
