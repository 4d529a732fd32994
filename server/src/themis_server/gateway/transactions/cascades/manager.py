"""Starts large deletes, lets requests wait for them on any node, and resumes those whose owner has failed."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import Final

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.features import Feature
from themis_server.gateway.provenance import Provenance
from themis_server.gateway.records import Records
from themis_server.gateway.routing.router import Router
from themis_server.gateway.scan import Scanner
from themis_server.gateway.transactions.cascades.ancestry import Ancestry, collection_of
from themis_server.gateway.transactions.cascades.job import (
    FINGERPRINT,
    CascadeJob,
    JobContext,
    final_options,
    receipt_name,
)
from themis_server.gateway.transactions.foreign_keys import violations
from themis_server.gateway.transactions.transaction import Item
from themis_server.gateway.write import Applied
from themis_server.metadata.catalog_records import CascadeRecord
from themis_server.observability.log import get_logger
from themis_server.statemachine.command import Write, WriteOp
from themis_server.storage import values
from themis_server.storage.placement import slot_of

CASCADES_MAX: Final = 32
"""Concurrent ones in a collection."""
TAKEOVER_S: Final = 20.0
_REPORT_EVERY_MS: Final = 24_000
"""Requests end at multiples of this since the delete began, so that an SDK hears of it within its default timeout."""
_RETRY_AFTER_S: Final = 10
_DEADLINE_SHARE: Final = 0.9
_POLL_S: Final = 0.05
_RESUME_EVERY_S: Final = 1.0

_log: Final = get_logger(__name__).limited(burst=3, interval_s=60.0)


class CascadeError(ThemisServerError):
    """A large delete is unfinished, or was refused. Repeating it at once would be a waste."""


class CascadeManager:
    """The large deletes of a node. Event loop only."""

    def __init__(self, context: JobContext, router: Router, receipts: Records, scanner: Scanner) -> None:
        self.context = context
        self._records = context.records
        self._router = router
        self._receipts = receipts
        self._scanner = scanner
        self._me = context.service.shards.routing.me
        self.jobs: dict[bytes, tuple[CascadeJob, asyncio.Task[None]]] = {}
        self._unchanged_since_s: dict[CascadeRecord, float] = {}

    async def delete(
        self,
        item: Item,
        error: ThemisServerError,
        provenance: Provenance,
        keeps_waiting: Callable[[int], bool] | None = None,
    ) -> Applied | ThemisServerError | None:
        """Start or join a delete that failed as too large; return any other error as it is.

        None: it did not take place, and the caller must try it again as one transaction. `keeps_waiting` replaces the
        deadline; it gets the number of documents that were processed since its last call.
        """
        version, root = error.fields.get("version"), item.entity_key
        is_large = error.code == ErrorCode.TRANSACTION_TOO_LARGE and item.write.op == WriteOp.DELETE
        is_allowed = self.context.service.limits.allows_large_cascades and self._router.has(Feature.LARGE_CASCADES)
        if not is_large or not isinstance(version, int) or not is_allowed:
            return error
        await self.context.catalog_sync.confirm_all()
        if root not in self._records.by_root and not error.replayed:
            if (applied := await self._result(item, version, provenance)) is not None:
                return applied
            await self._start(item, version)
        if (record := self._records.by_root.get(root)) is not None and record.version == version:
            failure = await self._wait(root, record, keeps_waiting or self._deadline(item, record))
            if failure is not None:
                return failure
        try:
            applied = await self._result(item, version, provenance)
        except ThemisServerError as problem:
            return CascadeError(ErrorCode.OUTCOME_UNKNOWN, f"the result of the delete cannot be read ({problem.code})")
        return applied and replace(applied, replayed=error.replayed)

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
        record = CascadeRecord(root[4:], name, version, context.clock.unix_ms(), item.write.expect, self._me)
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
        job, documents = None, first.documents
        while (record := self._records.by_root.get(root)) is not None and record.started_ms == first.started_ms:
            job, task = self._job(root, record) if record.owner == self._me else (None, None)
            before, documents = documents, (job or record).documents
            if not keeps_waiting(max(documents - before, 0)):
                return _unfinished(record, documents)
            if task is not None:
                await asyncio.wait([task], timeout=_POLL_S)
            else:
                await asyncio.sleep(_POLL_S)
        refusal = None if job is None else job.refusal
        return None if refusal is None else CascadeError(refusal.code, refusal.detail, **refusal.fields)

    async def _result(self, item: Item, version: int, provenance: Provenance) -> Applied | None:
        """Return the result of a finished delete, and add the shards of its cascades to the session."""
        context, root, collection = self.context, item.entity_key, item.handle.collection
        if not await self._receipts.swap(receipt_name(root, version), FINGERPRINT, None, b"", slot_of(collection.id)):
            return None
        report = await context.service.run(item.handle.context, (), final_options(root, version), provenance)
        if not report.outcomes:  # it has just expired
            return None
        for number in Ancestry(context.catalog_sync.catalog.foreign_keys, {collection.id}).affected:
            provenance.merge((await self._scanner.count(context.handle(number)))[1])
        write = Write(WriteOp.DELETE, collection.id, item.write.uuid, b"", item.write.expect)
        return Applied(report.outcomes[0], write, collection, replayed=False)

    def _job(self, root: bytes, record: CascadeRecord) -> tuple[CascadeJob, asyncio.Task[None]]:
        if root not in self.jobs:
            job = CascadeJob(self.context, root, record)
            self.jobs[root] = job, asyncio.create_task(self._run_job(root, job), name="cascade")
        return self.jobs[root]

    async def _run_job(self, root: bytes, job: CascadeJob) -> None:
        try:
            await job.run()
        except Exception as error:  # nothing awaits this task; the record stays, so the job starts again
            _log.error("task.failed", task="cascade", exc=error)
            await asyncio.sleep(_RESUME_EVERY_S)
        finally:
            del self.jobs[root]

    async def run(self) -> None:
        """Resume deletes until canceled."""
        try:
            while True:
                try:
                    await self.resume()
                except ThemisServerError as error:
                    _log.warning("cascade.delayed", why=error.code)
                await asyncio.sleep(_RESUME_EVERY_S)
        finally:
            await self.stop()

    async def stop(self) -> None:
        """Cancel the jobs of this node. Their records stay."""
        tasks = [task for _, task in self.jobs.values()]
        while tasks := [task for task in tasks if task.cancel()]:
            await asyncio.wait(tasks, timeout=_POLL_S)
        self.jobs.clear()

    async def resume(self) -> None:
        """Run the deletes that this node owns, and take over those that their owner has stopped renewing."""
        now_s, records = self.context.clock.monotonic_s(), self._records.by_root
        self._unchanged_since_s = {one: self._unchanged_since_s.get(one, now_s) for one in records.values()}
        for root, record in records.items():
            if record.owner == self._me:
                self._job(root, record)
            elif now_s >= self._unchanged_since_s[record] + TAKEOVER_S and (record.owner or self._is_restored(root)):
                taken = replace(record, owner=self._me)
                if await self._records.swap(root, record, taken):
                    self._job(root, taken)

    def _is_restored(self, root: bytes) -> bool:
        namespace = self.context.handle(collection_of(root)).collection.namespace
        siblings = self.context.catalog_sync.catalog.collections[namespace].values()
        return not any([one.record.staged_for for one in siblings])


def _unfinished(record: CascadeRecord, documents: int) -> CascadeError:
    state = (
        f"has deleted or changed {documents:,} documents so far, and will finish in the background"
        if record.is_decided
        else f"has checked {documents:,} documents so far, and will go on in the background unless one restricts it"
    )
    delay = f" (delayed: {record.delay})" if record.delay else ""
    detail = f"the cascading delete of {record.id} {state}{delay}; repeat the request to wait for it"
    return CascadeError(ErrorCode.OUTCOME_UNKNOWN, detail, parent=record.id, retry_after_s=_RETRY_AFTER_S)
