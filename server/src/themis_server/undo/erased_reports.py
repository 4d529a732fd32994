"""Removes an erased document from stored reports, which name documents and can quote their values."""

from __future__ import annotations

import re
from functools import partial
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server._generated.names import Key
from themis_server.gateway.facade import Gateway
from themis_server.jobs.record import Job
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog, Collection
from themis_server.metadata.catalog.conflicts import retry_conflicts
from themis_server.metadata.catalog.keys import indexes_key
from themis_server.metadata.catalog.records import BuildFailure, IndexesRecord
from themis_server.metadata.catalog.schema_changes import SchemaChangeRecord
from themis_server.metadata.stores.protocol import FREES_SPACE, Put
from themis_server.undo.report import Conflict, payload_of, report_of, task_of
from themis_server.undo.resumer import UndoResumer

_REMOVED: Final = "the details are not kept, because they named a document that has since been erased from the history"


async def erase_from_reports(gateway: Gateway, collection: Collection, key: Key) -> None:
    """Rewrite the reports of ended jobs, index builds and schema changes; raises the errors of the metadata store."""
    redactor = _Redactor(collection, key)
    await retry_conflicts(partial(_amend_catalog, gateway.catalog_sync.catalog, collection, redactor))
    await gateway.jobs.amend(redactor.job)


async def _amend_catalog(catalog: Catalog, collection: Collection, redactor: _Redactor) -> None:
    await catalog.confirm_all()
    changed: dict[str, tuple[int, object]] = {}
    if (found := catalog.indexes.get(collection.id)) and (indexes := redactor.indexes(found.record)) != found.record:
        changed[indexes_key(collection)] = found.revision, indexes
    changes = catalog.schema_changes.records
    for name, change in changes.in_namespace(collection.namespace).items():
        if (record := redactor.schema_change(change.record)) != change.record:
            changed[changes.key(collection.namespace, name)] = change.revision, record
    for key, (revision, amended) in changed.items():
        put = Put(key, msgspec.json.encode(amended))
        await catalog.commit({key: revision}, [put, FREES_SPACE], NO_EXTRAS, is_upkeep=True)


class _Redactor:
    """Each method returns its argument without the document."""

    def __init__(self, collection: Collection, key: Key) -> None:
        self._collection = collection
        self._uuid = key.uuid
        self._key = key.name or key.uuid

    def job(self, job: Job) -> Job:
        if job.kind != UndoResumer.kind:
            return replace(job, error=self._text(job.error)) if job.namespace == self._collection.namespace else job
        report = report_of(job)
        if (conflicts := list(map(self._conflict, report.conflicts))) == report.conflicts:
            return job
        if (task := task_of(job)).namespace != self._collection.namespace and job.namespace:
            return job
        return replace(job, payload=job.payload | payload_of(task, replace(report, conflicts=conflicts)))

    def _conflict(self, conflict: Conflict) -> Conflict:
        if (conflict.collection, conflict.key) == (self._collection.id, self._key):
            return replace(conflict, key=self._uuid, detail=_REMOVED)
        return replace(conflict, detail=self._text(conflict.detail))

    def indexes(self, record: IndexesRecord) -> IndexesRecord:
        amended = [
            replace(one, failure=self._failure(one.failure), violation=self._failure(one.violation))
            for one in record.indexes
        ]
        return record if amended == list(record.indexes) else replace(record, indexes=tuple(amended))

    def _failure(self, failure: BuildFailure | None) -> BuildFailure | None:
        if failure is None:
            return None
        duplicates = [one for one in failure.duplicates if self._key not in one.keys]
        if self._text(failure.detail) == failure.detail:
            return replace(failure, duplicates=duplicates)
        return BuildFailure(failure.code, _REMOVED, {}, duplicates)

    def schema_change(self, record: SchemaChangeRecord) -> SchemaChangeRecord:
        violations = [
            replace(one, detail=_REMOVED, keys=tuple([key for key in one.keys if key != self._key]))
            if one.collection == self._collection.name and self._key in one.keys
            else one
            for one in record.violations
        ]
        return replace(record, violations=tuple(violations), error=self._text(record.error))

    def _text(self, text: str) -> str:
        words = [rf"(?<![\w-]){re.escape(word)}(?![\w-])" for word in (self._collection.name, self._key)]
        return _REMOVED if text and all([re.search(word, text) for word in words]) else text
