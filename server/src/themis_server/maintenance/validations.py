"""The validation of a collection's existing documents as a job. The leaders of its shards scan; the job waits."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from typing import Final

from themis_server.gateway.facade import Gateway
from themis_server.jobs.execution import Execution
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import Job, JobAction, job_conflict, job_id
from themis_server.jobs.resumer import JobCanceledError, JobFailedError, Resumer
from themis_server.metadata.catalog.catalog import Collection
from themis_server.shard.background.schema_validation import SchemaScanner
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.shard.protocol.wire import CountResult

_PARALLEL_MAX: Final = 4
_MEASURE_EVERY_S: Final = 1.0


class ValidationResumer(Resumer):
    """One job covers the schema and the foreign keys that a collection has. Event loop only."""

    kind = "validation"
    affinity = Affinity.CONTROLLER
    paced_as = "validation"
    restarts_after_pause = True
    delays_recovery = True

    def __init__(self, gateway: Gateway, schemas: SchemaScanner) -> None:
        self._catalog = gateway.catalog_sync.catalog
        self._shards = gateway.transaction_service.shards
        self._schemas, self._references = schemas, gateway.references
        self._polling = asyncio.Semaphore(_PARALLEL_MAX)
        schemas.is_paused = gateway.references.is_paused = lambda one: gateway.jobs.is_paused(self._id(one))

    def discover(self) -> Iterator[Job]:
        """Yield the validations of the shards that are led here."""
        for number in self._schemas.unfinished() | self._references.unfinished():
            if (one := self._catalog.by_id.get(number)) is not None:
                about = "existing documents"
                yield Job(self._id(one), self.kind, about, one.namespace, one.name, one.id, unit="documents")

    async def resume(self, execution: Execution) -> None:
        """Wait until every shard has reported on every constraint."""
        if self._find(execution.job) is None:
            await self._catalog.confirm_all()
        while (collection := self._find(execution.job)) is not None:
            async with self._polling:
                if await self._is_validated(execution, collection):
                    return
                await execution.sleep(_MEASURE_EVERY_S)
        raise JobCanceledError("its collection is gone, or has other constraints now")

    def can_pause(self, job: Job) -> bool:
        """Whether the collection still has those constraints."""
        return self._find(job) is not None

    def can_cancel(self, job: Job) -> bool:
        """Never."""
        return False

    async def steer(self, job: Job, action: JobAction) -> None:
        """Refuse to cancel: every new leader of a shard would begin again."""
        if action == "cancel":
            raise job_conflict(f"the job {job.id} cannot be canceled; pause it, or remove the schema or the graph")

    async def _is_validated(self, execution: Execution, collection: Collection) -> bool:
        responses = self._shards.responses(await self._shards.count([collection.id], STRONG, with_schemas=True))
        done, total, results = 0, 0, list[int | None]()
        for _, counted in responses:
            scans, (documents,) = list(self._violations(collection, counted)), counted.counts
            scanned = counted.scanned + documents * (len(scans) - scans.count(None))
            done, total = done + min(scanned // max(len(scans), 1), documents), total + documents
            results += scans
        execution.report(done, total)
        if None in results:
            return False
        if violations := sum(filter(None, results)):
            raise JobFailedError(
                f"the existing documents have {violations:,} violations; the description of the schema or graph lists "
                "the first, and new writes are validated all the same"
            )
        return True

    def _violations(self, collection: Collection, counted: CountResult) -> Iterator[int | None]:
        """Yield the result of each scan of one shard; None while it runs."""
        if (schema := collection.schema) is not None and schema.is_enforced:
            ((_, report),) = counted.schemas or ((0, None),)
            yield report.violations if report is not None and report.revision == schema.revision else None
        reported = {one.revision: one.violations for one in counted.references}
        yield from map(reported.get, self._key_revisions(collection))

    def _key_revisions(self, collection: Collection) -> list[int]:
        return sorted({key.revision for key in self._catalog.foreign_keys.published(collection.id)})

    def _id(self, collection: Collection) -> str:
        revision = 0 if collection.schema is None else collection.schema.revision
        return job_id(self.kind, collection.id, revision, *self._key_revisions(collection))

    def _find(self, job: Job) -> Collection | None:
        collection = self._catalog.by_id.get(job.collection_id)
        return collection if collection is not None and self._id(collection) == job.id else None
