"""A large delete as a job. Its record in the catalog holds its decision, and names the one node that may write."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from msgspec.structs import replace

from themis_server.gateway.transactions.cascades.ancestry import collection_of
from themis_server.gateway.transactions.cascades.job import FINGERPRINT, CascadeJob, JobContext, receipt_name
from themis_server.gateway.transactions.records import Records
from themis_server.jobs.execution import Execution
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import Job, JobAction, job_conflict, job_id
from themis_server.jobs.resumer import JobCanceledError, JobFailedError, JobInterruptedError, Resumer
from themis_server.metadata.catalog import running_jobs
from themis_server.metadata.catalog.records import CascadeRecord
from themis_server.storage.placement import slot_of

RESTORED_DELAY_S: Final = 20.0
"""How long a delete from a backup waits: a restore may publish the graphs after the collections."""


def cascade_job_id(root: bytes, record: CascadeRecord) -> str:
    """Return the id of a delete's job."""
    return job_id(CascadeResumer.kind, root, record.version, record.started_ms)


def payload_of(root: bytes, version: int) -> dict[str, str | int]:
    """Return what the jobs that delete one version of a document have in common."""
    return {"root": root.hex(), "version": version}


class CascadeResumer(Resumer):
    """Resumes and cancels the large deletes that the catalog records. Event loop only."""

    kind = "cascade"
    affinity = Affinity.CLUSTER
    paced_as = "cascade"

    def __init__(self, context: JobContext, receipts: Records) -> None:
        self._context = context
        self._catalog = context.catalog_sync.catalog
        self._records = context.records
        self._receipts = receipts
        self._restored_s: dict[bytes, float] = {}

    def job_of(self, root: bytes, record: CascadeRecord) -> Job:
        """Return the job of a record that is in the catalog."""
        collection = self._catalog.by_id[collection_of(root)]
        return Job(
            cascade_job_id(root, record),
            self.kind,
            f"delete {record.id} with its children",
            collection.namespace,
            collection.name,
            collection.id,
            unit="documents",
            payload=payload_of(root, record.version),
            node=record.owner,
            done=record.documents,
            started_ms=record.started_ms,
        )

    def discover(self) -> Iterator[Job]:
        """Yield the deletes that the catalog has."""
        now_s, records = self._context.clock.monotonic_s(), self._records.by_root
        restored = [root for root, record in records.items() if not record.owner and self._is_published(root)]
        self._restored_s = {root: self._restored_s.get(root, now_s) for root in restored}
        for root, record in records.items():
            if record.owner or (root in restored and now_s >= self._restored_s[root] + RESTORED_DELAY_S):
                yield self.job_of(root, record)

    async def resume(self, execution: Execution) -> None:
        """Take the record over if another node had it, and run the delete."""
        context, job = self._context, execution.job
        root, me = _root(job), context.jobs.membership.me
        if (record := self._find(job)) is None or record.owner != me:
            await context.catalog_sync.confirm_all()
        if (record := self._find(job)) is None:
            return await self._require_deleted(job)
        if record.is_canceled:
            raise JobCanceledError
        taken = replace(record, owner=me)
        if taken != record and not (
            context.jobs.owns(self.affinity, record.owner) and await self._records.swap(root, record, taken)
        ):
            raise JobInterruptedError
        return await CascadeJob(context, root, taken, execution).run()

    async def clean_up(self, execution: Execution) -> None:
        """Remove the record of a canceled delete."""
        await self._context.catalog_sync.confirm_all()
        while (record := self._find(execution.job)) is not None and record.is_canceled:
            await self._context.jobs.flush()  # or a waiting request would find no outcome, and begin again
            await self._records.swap(_root(execution.job), record, None)

    def can_pause(self, job: Job) -> bool:
        """Whether it has anything left to do."""
        return (record := self._find(job)) is not None and not record.is_canceled

    def blocks_writes(self, job: Job) -> bool:
        """Always: the documents that it deletes are read-only."""
        return True

    def can_cancel(self, job: Job) -> bool:
        """Whether it is undecided."""
        return (record := self._find(job)) is not None and not record.is_decided

    async def steer(self, job: Job, action: JobAction) -> None:
        """Cancel it in the catalog, where that is ordered with its decision."""
        while action == "cancel":
            if (record := self._find(job)) is None or record.is_decided:
                raise job_conflict(f"it is too late to cancel the job {job.id}: it has begun to delete; wait for it")
            if await self._records.swap(_root(job), record, replace(record, is_canceled=True)):
                return

    async def has_deleted(self, root: bytes, version: int) -> bool:
        """Whether the last transaction of a delete has left its receipt."""
        slot = slot_of(collection_of(root))
        return bool(await self._receipts.swap(receipt_name(root, version), FINGERPRINT, None, b"", slot))

    async def _require_deleted(self, job: Job) -> None:
        if await self.has_deleted(_root(job), int(job.payload["version"])):
            return
        if job.collection_id not in self._catalog.by_id:
            raise JobCanceledError("its collection was dropped")
        raise JobFailedError("the delete was refused, and nothing was deleted; repeat it to learn why")

    def _find(self, job: Job) -> CascadeRecord | None:
        record = self._records.by_root.get(root := _root(job))
        return record if record is not None and cascade_job_id(root, record) == job.id else None

    def _is_published(self, root: bytes) -> bool:
        siblings = self._catalog.collections[self._catalog.by_id[collection_of(root)].namespace].values()
        return running_jobs.conflict(self._catalog, "resume a cascade in", siblings) is None


def _root(job: Job) -> bytes:
    return bytes.fromhex(str(job.payload["root"]))
