"""Starts deletes whose cascades exceed a small transaction, and lets requests wait for them.

Such a delete is one large transaction. Only on request is it a job, which writes in batches and has no limit.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import Final

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.reads.scan import Scanner
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.transactions.cascades.ancestry import Ancestry, collection_of
from themis_server.gateway.transactions.cascades.atomic import AtomicDeletes
from themis_server.gateway.transactions.cascades.job import JobContext, final_options, phase_of
from themis_server.gateway.transactions.cascades.resumer import CascadeResumer, cascade_job_id, payload_of
from themis_server.gateway.transactions.foreign_keys import violations
from themis_server.gateway.transactions.items import Item
from themis_server.gateway.transactions.large.transaction import LargeServices
from themis_server.gateway.transactions.records import Records
from themis_server.gateway.transactions.redaction import Redactor
from themis_server.gateway.writes.path import Applied
from themis_server.jobs.execution import Execution
from themis_server.metadata.catalog.records import CascadeRecord
from themis_server.security.rights import SYSTEM
from themis_server.statemachine.commands.command import Write, WriteOp
from themis_server.storage import values

CASCADES_MAX: Final = 32
"""Concurrent ones in a collection."""
_REPORT_EVERY_MS: Final = 24_000
"""Requests end at multiples of this since the delete began, so that an SDK hears of it within its default timeout."""
_RETRY_AFTER_S: Final = 10
_DEADLINE_SHARE: Final = 0.9
_POLL_S: Final = 0.05


class CascadeError(ThemisServerError):
    """A large delete is unfinished, or was refused. Repeating it at once would be a waste."""


class CascadeManager:
    """The large deletes of a node. Event loop only."""

    def __init__(self, context: JobContext, receipts: Records, scanner: Scanner, large: LargeServices) -> None:
        self._atomic = AtomicDeletes(large, context.clock)
        self.context = context
        self._records = context.records
        self._resumer = CascadeResumer(context, receipts)
        self._scanner = scanner
        self._me = context.service.shards.routing.me
        context.jobs.register(self._resumer)

    @property
    def running(self) -> list[Execution]:
        """The deletes that this node runs."""
        return [
            one for one in self.context.jobs.executions.values() if one.resumer is self._resumer and one.job.is_active
        ]

    def with_progress(self, root: bytes, record: CascadeRecord) -> CascadeRecord:
        """Return a record with the `documents` and the `delay` of its job."""
        job = self.context.jobs.cached(cascade_job_id(root, record))
        is_current = job is not None and job.phase == phase_of(record)
        return replace(record, documents=job.done, delay=job.error) if job is not None and is_current else record

    async def delete(
        self,
        item: Item,
        error: ThemisServerError,
        provenance: Provenance,
        keeps_waiting: Callable[[int], bool] | None,
    ) -> Applied | ThemisServerError | None:
        """Start or join a delete that failed as too large; return any other error as it is.

        None: it did not take place, and the caller must try it again as one transaction. `keeps_waiting` asks for a
        job, and replaces the deadline; it gets the number of documents that were processed since its last call.
        """
        version, root = error.fields.get("version"), item.entity_key
        is_large = error.code == ErrorCode.TRANSACTION_TOO_LARGE and item.write.op == WriteOp.DELETE
        if not is_large or not isinstance(version, int):
            return error
        await self.context.catalog_sync.confirm_all()
        if root not in self._records.by_root and not (error.replayed and await self._is_canceled(root, version, None)):
            if (applied := await self._result(item, version, provenance)) is not None:
                return replace(applied, replayed=error.replayed)
            if keeps_waiting is None:
                # The request that is repeated may have gone on to delete a later version.
                exact = Item.bound(item.handle, replace(item.write, expect=(version,)))
                failure = await self._atomic.delete(exact if error.replayed else item, version)
                # Expiry has nobody to ask for batches.
                is_expiry = item.handle.context.principal is SYSTEM
                if failure is None:
                    return await self._result(item, version, provenance)
                if not (is_expiry and failure.code in (ErrorCode.TRANSACTION_TOO_LARGE, ErrorCode.NOT_READY)):
                    return CascadeError(failure.code, failure.detail, **failure.fields)
            if not error.replayed:
                await self._start(item, version)
        if (record := self._records.by_root.get(root)) is not None and record.version == version:
            failure = await self._wait(root, record, keeps_waiting or self._deadline(item, record))
            if failure is not None:
                return await self._redacted(item, record, failure)
        try:
            applied = await self._result(item, version, provenance)
            if applied is None and (record or error.replayed) and await self._is_canceled(root, version, record):
                return CascadeError(error.code, "the job of this cascading delete was canceled; nothing was deleted")
        except ThemisServerError as problem:
            return CascadeError(ErrorCode.OUTCOME_UNKNOWN, f"the result of the delete cannot be read ({problem.code})")
        return applied and replace(applied, replayed=error.replayed)

    async def _redacted(self, item: Item, record: CascadeRecord, failure: CascadeError) -> CascadeError:
        """Return the failure of a job, which sees all documents, as the caller may have it."""
        if (viewer := self.context.service.viewer_of(item.handle.context.principal)) is None:
            return failure
        if failure.code == ErrorCode.OUTCOME_UNKNOWN:
            detail = f"the cascading delete of {record.id} goes on in the background; repeat the request to wait for it"
            return CascadeError(failure.code, detail, **failure.fields)
        error = await Redactor(viewer, self.context.inspector.read).redacted(failure)
        return CascadeError(error.code, error.detail, **error.fields)

    async def _is_canceled(self, root: bytes, version: int, record: CascadeRecord | None) -> bool:
        """Whether an operator has canceled the delete of a record, or else the last one of that version."""
        if collection_of(root) not in self.context.catalog_sync.catalog.by_id:
            return False
        for job in await self.context.jobs.all():
            if job.payload == payload_of(root, version) and (record is None or job.started_ms == record.started_ms):
                return job.state in ("canceling", "canceled") and not job.has_failed
        return False

    async def _start(self, item: Item, version: int) -> None:
        context, root = self.context, item.entity_key
        (stored,) = await context.inspector.read([root])
        if stored is None:
            return
        collection = context.handle(collection_of(root)).collection
        if len(collection.record.cascades) >= CASCADES_MAX:
            raise not_ready(
                f"{collection.name} has {CASCADES_MAX} large deletes under way, which is the limit; nothing was "
                "deleted, so retry"
            )
        name = violations.id_of(collection.name, values.name_of(stored), root[4:])
        expect = item.write.expect if item.handle.restriction is None else (version,)  # its policies have seen that
        tag, now_ms = item.handle.context.write or WriteTag.new(), context.clock.unix_ms()
        record = CascadeRecord(
            root[4:], name, version, now_ms, expect, self._me, write_id=tag.id, began_ms=tag.began_ms or now_ms
        )
        context.refusals.pop(cascade_job_id(root, record), None)
        await self._records.swap(root, None, record)

    def _deadline(self, item: Item, record: CascadeRecord) -> Callable[[int], bool]:
        clock = self.context.clock
        now_s, age_ms = clock.monotonic_s(), max(clock.unix_ms() - record.started_ms, 0)
        report_in_s = (_REPORT_EVERY_MS - age_ms % _REPORT_EVERY_MS) / 1000
        until_s = now_s + min(report_in_s, _DEADLINE_SHARE * (item.handle.context.deadline_s - now_s))
        return lambda _: clock.monotonic_s() < until_s

    async def _wait(
        self, root: bytes, first: CascadeRecord, keeps_waiting: Callable[[int], bool]
    ) -> CascadeError | None:
        jobs, documents = self.context.jobs, self.with_progress(root, first).documents
        while (record := self._records.by_root.get(root)) is not None and record.started_ms == first.started_ms:
            task = jobs.start(self._resumer.job_of(root, record)).task if record.owner == self._me else None
            current = self.with_progress(root, record)
            before, documents = documents, current.documents
            if not keeps_waiting(max(documents - before, 0)):
                return _unfinished(current)
            if task is not None:
                await asyncio.wait([task], timeout=_POLL_S)
            else:
                await asyncio.sleep(_POLL_S)
        refusal = self.context.refusals.get(cascade_job_id(root, first))
        return None if refusal is None else CascadeError(refusal.code, refusal.detail, **refusal.fields)

    async def _result(self, item: Item, version: int, provenance: Provenance) -> Applied | None:
        """Return the result of a finished delete, and add the shards of its cascades to the session."""
        context, root, collection = self.context, item.entity_key, item.handle.collection
        if not await self._resumer.has_deleted(root, version):
            return None
        report = await context.service.run(item.handle.context, (), final_options(root, version), provenance)
        if not report.outcomes:  # it has just expired
            return None
        for number in Ancestry(context.catalog_sync.catalog.foreign_keys, {collection.id}).affected:
            provenance.merge((await self._scanner.count(context.handle(number)))[1])
        write = Write(WriteOp.DELETE, collection.id, item.write.uuid, b"", item.write.expect)
        return Applied(report.outcomes[0], write, collection, replayed=False)


def _unfinished(record: CascadeRecord) -> CascadeError:
    documents = record.documents
    state = (
        f"has deleted or changed {documents:,} documents so far, and will finish in the background"
        if record.is_decided
        else f"has checked {documents:,} documents so far, and will go on in the background unless one restricts it"
    )
    delay = f" (delayed: {record.delay})" if record.delay else ""
    detail = f"the cascading delete of {record.id} {state}{delay}; repeat the request to wait for it"
    return CascadeError(ErrorCode.OUTCOME_UNKNOWN, detail, parent=record.id, retry_after_s=_RETRY_AFTER_S)
