"""The job that copies collections as they were at a restore point, beside the live ones.

It loads the present documents into staging collections, and then corrects those that have history records after the
point. By then, every change that the load has seen has a record. The staging collections are published as in a restore.

Each attempt creates its own staging collections. An attempt on a node that has lost the job can therefore only write
into collections that are already dropped.
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Awaitable, Sequence
from typing import Final, TypeVar

import msgspec
from msgspec.structs import replace

from themis_server._generated.urn import UrnPrefix
from themis_server.backup import namespaces, publication
from themis_server.backup.definitions import CollectionDefinition, Definitions
from themis_server.backup.edge_ends import EDGE_MODEL, with_own_ends
from themis_server.backup.plan import Plan
from themis_server.backup.staging import Staging
from themis_server.clock import Clock
from themis_server.errors import ERRORS, ErrorCode, ThemisServerError
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.loading.bulk_loader import BulkLoader
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action, CollectionHandle
from themis_server.jobs.execution import Execution
from themis_server.jobs.ownership import Affinity
from themis_server.jobs.record import Job, JobAction, counted, job_conflict
from themis_server.jobs.resumer import JobDoneError, JobFailedError, Resumer
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Collection
from themis_server.metadata.catalog.collection import SEQUENCES
from themis_server.metadata.catalog.records import CollectionOptions
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.statemachine.commands.command import Write, WriteOp
from themis_server.storage import values
from themis_server.undo.copy_task import CopyTask, definitions_of, require_free, source_of, task_of
from themis_server.undo.row_filter import RowFilter

T = TypeVar("T")

_PAGE_DOCUMENTS: Final = 500
_INDEX_POLL_S: Final = 0.1
_STAGED: Final = "staged"
"""In the payload once they are complete: the ids of the staging collections."""
_RETRIED: Final = (ErrorCode.SCHEMA_CHANGED, ErrorCode.METADATA_CONFLICT)


class CopyResumer(Resumer):
    """Event loop only."""

    kind = "copy"
    affinity = Affinity.CLUSTER
    paced_as = "restore"
    retry_s = (0.25, 10.0)
    starts_over = True

    def __init__(self, gateway: Gateway, changes: CatalogChanges, store: MetadataStore, clock: Clock) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._changes = changes
        self._store = store
        self._staging = Staging(gateway, changes, store, clock)
        self._loader = BulkLoader(gateway)

    async def resume(self, execution: Execution) -> None:
        """Load the copy anew, unless it is complete, and publish it."""
        task = task_of(execution.job)
        try:
            await self._gateway.catalog_sync.confirm_all()
            if not self._has_published(execution.job):
                async with self._gateway.restore_points.naming_backup(task.point.time_ms):
                    await self._load(execution, task)
            await self._publish(execution, task)
        except ThemisServerError as error:
            if ERRORS[error.code].retryable != "no" or error.code in _RETRIED:
                raise
            raise JobFailedError(error.detail) from None

    async def clean_up(self, execution: Execution) -> None:
        """Drop the staging collections, and a namespace that was created only for them."""
        job, task = execution.job, task_of(execution.job)
        await self._gateway.catalog_sync.confirm_all()
        if self._has_published(job):
            if not job.has_failed:
                await self.resume(execution)
            if not self._staged(job, task):
                raise JobDoneError
            execution.job = replace(job, notes=f"the copy {task.new_name} lacks some collections; drop it")
        await self._staging.discard([one.id for one in self._staged(job, task)])
        if self._owns_namespace(task) and not self._catalog.collections.get(task.new_name):
            try:
                await self._changes.drop_namespace(task.new_name, force=False, extras=NO_EXTRAS)
            except ThemisServerError as error:
                if ERRORS[error.code].retryable != "no":  # else somebody has begun to use it
                    raise

    def can_cancel(self, job: Job) -> bool:
        """Until it publishes."""
        return _STAGED not in job.payload

    async def steer(self, job: Job, action: JobAction) -> None:
        """Refuse to cancel the last step."""
        if action == "cancel" and not self.can_cancel(job):
            raise job_conflict(f"it is too late to cancel the job {job.id}: it is taking its last step")

    def _owns_namespace(self, task: CopyTask) -> bool:
        found = self._catalog.namespaces.get(task.new_name) if task.is_of_namespace else None
        return found is not None and found.record.created_ms == task.created_ms

    def _staged(self, job: Job, task: CopyTask) -> list[Collection]:
        found = self._catalog.collections.get(task.target_namespace, {}).values()
        return [one for one in found if one.record.staged_for and one.name.startswith(_staging_prefix(job))]

    def _has_published(self, job: Job) -> bool:
        found = [self._catalog.by_id.get(number) for number in _staged_ids(job)]
        return any([one is not None and not one.record.staged_for for one in found])

    async def _load(self, execution: Execution, task: CopyTask) -> None:
        gateway, notes = self._gateway, list(task.notes)
        execution.job = replace(execution.job, payload={"task": execution.job.payload["task"]})
        await self._staging.discard([one.id for one in self._staged(execution.job, task)])
        beyond = {group: version + 1 for group, version in task.point.versions}
        await gateway.restore_points.find(task.point.time_ms, task.namespace, beyond)  # a recovery may discard points
        definitions = definitions_of(self._catalog, task, [])
        if not self._owns_namespace(task):
            await require_free(self._catalog, self._store, task)
        await _to_its_end(namespaces.create_missing(gateway, _plan(task, definitions), task.created_ms))
        sources = [source_of(self._catalog, one.record.id) for one in definitions.collections]
        counts = [sum((await gateway.scanner.count(_handle(one)))[0].values()) for one in sources]
        execution.report(0, sum(counts), "loading")
        staged, erased = [], set[bytes]()
        for position, (source, definition) in enumerate(zip(sources, definitions.collections, strict=True)):
            staged.append(await _to_its_end(self._create(execution.job, task, position, definition)))
            await self._copy_present(execution, task, source, staged[-1])
            if source.name != SEQUENCES and (lacking := await self._correct(execution, task, source, staged[-1])):
                notes.append(f"{source.name} lacks {counted(len(lacking), 'documents')} whose history was erased")
                erased.update(lacking)
        if erased and task.is_whole:
            for source, copy in zip(sources, staged, strict=True):
                notes += await self._broken_keys(execution, source, copy, erased)
        while True:
            found: list[str] = []
            pairs = zip(staged, definitions.collections, strict=True)
            built = [await self._staging.build_indexes(one.id, definition, found) for one, definition in pairs]
            if all([fraction >= 1 for fractions in built for fraction in fractions]):
                break
            execution.report(phase="building indexes")
            await execution.sleep(_INDEX_POLL_S)
        await self._staging.await_standby()
        await execution.checkpoint(phase="publishing")
        ids = msgspec.json.encode([one.id for one in staged]).decode()
        execution.job = replace(
            execution.job, notes="\n".join(notes + found), payload=execution.job.payload | {_STAGED: ids}
        )
        await gateway.jobs.flush()

    async def _create(self, job: Job, task: CopyTask, position: int, definition: CollectionDefinition) -> Collection:
        prefix = UrnPrefix(definition.record.model, definition.namespace, f"{_staging_prefix(job)}{position}")
        options = CollectionOptions(f"An unfinished copy, for the job {job.id}.")
        return await self._catalog.create_collection(prefix, options, task.created_ms, staged_for=definition.name)

    async def _copy_present(self, execution: Execution, task: CopyTask, source: Collection, staged: Collection) -> None:
        row_filter, after = RowFilter(task.where) if task.where and source.name != SEQUENCES else None, None
        while True:
            page = await self._gateway.scanner.page(_handle(source), after, _PAGE_DOCUMENTS)
            if page.dropped:
                raise JobFailedError(f"{source.name} was dropped, truncated or replaced during the copy")
            kept = [pair for pair in page.entities if row_filter is None or row_filter.matches(*pair)]
            await self._write(task, staged, "present", [], kept)
            await execution.checkpoint(execution.job.done + len(page.entities))
            if (after := page.next_after) is None:
                return

    async def _correct(
        self, execution: Execution, task: CopyTask, source: Collection, staged: Collection
    ) -> list[bytes]:
        """Write what the changed documents were at the point; return the entity keys of the erased ones."""
        row_filter, last, erased = RowFilter(task.where) if task.where else None, b"", []
        async for page in self._gateway.history.of_collection(source.id, task.point.since):
            deleted, kept = [], []
            for record in page:
                if record.uuid == last or task.point.contains(record):
                    continue
                last, before = record.uuid, record.before
                if record.lacks_before:
                    erased.append(source.id.to_bytes(4) + last)
                if before is not None and (row_filter is None or row_filter.matches(last, before)):
                    kept.append((last, before))
                else:
                    deleted.append(last)
            await self._write(task, staged, "past", deleted, kept)
            await execution.checkpoint()
        return erased

    async def _broken_keys(
        self, execution: Execution, source: Collection, staged: Collection, erased: set[bytes]
    ) -> list[str]:
        """Return a note for each foreign key by which documents of a copy refer to erased ones."""
        foreign_keys, orphans, after = self._catalog.foreign_keys.by_child.get(source.id, ()), Counter[str](), None
        while foreign_keys:
            page = await self._gateway.scanner.page(_handle(staged), after, _PAGE_DOCUMENTS)
            for _, stored in page.entities:
                references = [(key, key.valid_reference(values.document_of(stored))) for key in foreign_keys]
                orphans.update({str(key) for key, one in references if one is not None and one.parent in erased})
            await execution.checkpoint()
            if (after := page.next_after) is None:
                break
        return [
            f"the copy violates {key}: {source.name} has {counted(count, 'documents')} whose parent was erased"
            for key, count in sorted(orphans.items())
        ]

    async def _write(
        self, task: CopyTask, staged: Collection, step: str, deleted: Sequence[bytes], pairs: list[tuple[bytes, bytes]]
    ) -> None:
        entities, quotas = values.unpack_all(pairs), self._gateway.storage_quotas
        if task.is_of_namespace and staged.record.model == EDGE_MODEL:
            entities = [(uuid, name, with_own_ends(text, task.namespace)) for uuid, name, text in entities]
        counted_ones = entities if quotas.is_limited(staged.namespace) else []
        async with quotas.admit([Write(WriteOp.PUT, staged.id, uuid, text) for uuid, _, text in counted_ones]):
            await self._loader.load(_handle(staged), f"copy {step}", deleted, entities, ())

    async def _publish(self, execution: Execution, task: CopyTask) -> None:
        definitions = definitions_of(self._catalog, task, [])
        staged = [self._catalog.by_id.get(number) for number in _staged_ids(execution.job)]
        if not (found := list(filter(None, staged))) or len(found) != len(definitions.collections):
            raise JobFailedError("a collection of the copy has been dropped")
        if not self._has_published(execution.job) and not task.is_of_namespace:
            await require_free(self._catalog, self._store, task)
        await publication.publish(self._gateway, self._changes, _plan(task, definitions), found, 0, overwrite=False)


async def _to_its_end(creation: Awaitable[T]) -> T:
    """Delay a cancellation, or the clean-up could miss what is being created."""
    task = asyncio.ensure_future(creation)
    try:
        return await asyncio.shield(task)
    finally:
        await asyncio.gather(task, return_exceptions=True)


def _plan(task: CopyTask, definitions: Definitions) -> Plan:
    return Plan("", "", definitions, [], is_partial=not task.is_of_namespace)


def _handle(collection: Collection) -> CollectionHandle:
    return CollectionHandle(BACKGROUND, collection.prefix.text, Action.READ, collection)


def _staging_prefix(job: Job) -> str:
    return f"restoring_{job.id}_"


def _staged_ids(job: Job) -> list[int]:
    return msgspec.json.decode(str(job.payload.get(_STAGED, "[]")), type=list[int])
