"""Turns a request into a task, and previews it or starts its job."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from hashlib import blake2b
from itertools import count
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.history.points import Target
from themis_server.gateway.history.reader import history_unavailable
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.jobs.record import Job, job_id
from themis_server.metadata.catalog.drops import DropRecord
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.security.rights import ALL, SYSTEM, Principal
from themis_server.shard.protocol.history_wire import HistoryGap
from themis_server.undo import undrop_task
from themis_server.undo.attempt import preview
from themis_server.undo.report import Outcome, Period, Report, Task, payload_of, task_of
from themis_server.undo.resumer import UndoResumer
from themis_server.undo.row_filter import RowFilter
from themis_server.undo.selections import undos_of
from themis_server.undo.steps import Step
from themis_server.undo.undrop import Undrop
from themis_server.undo.write_ids import new_revert_id, undo_id

_FINGERPRINT_BYTES: Final = 16


class Draft(NamedTuple):
    """A task with its job, which has no id yet."""

    task: Task
    job: Job


class Undos:
    """The caller must have checked that the principal is an admin of the namespace. Raises `ThemisServerError`."""

    def __init__(self, gateway: Gateway) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        gateway.jobs.register(UndoResumer(gateway))

    async def undo(self, principal: Principal, namespace: str, write_id: bytes, new_name: str = "") -> Draft:
        """Draft the undo of a write. What it has dropped comes back under `new_name`, if that is given."""
        tenant = await self._require_history(principal, namespace)
        reachable = self._gateway.drops.reachable(principal, namespace)
        if records := [one.record for one in reachable if one.record.write_id == write_id]:
            return await self._undrop(principal, records, new_name)
        self._catalog.namespace(tenant.name)
        if new_name:
            raise undrop_task.misplaced_name(0)
        return await self._undo_documents(principal, namespace, write_id)

    async def _undrop(self, principal: Principal, records: Sequence[DropRecord], new_name: str) -> Draft:
        gateway, first = self._gateway, records[0]
        async with gateway.restore_points.naming_backup(first.time_ms):
            wanted, undone_by = undrop_task.of_undo(self._catalog, records, new_name)
        if await gateway.history.summary(first.write_id) is not None:  # a revert, or an undo of one
            task, job = await self._undo_documents(principal, first.namespace, first.write_id, may_be_retained=True)
        else:
            taken = {one.record.write_id for one in self._catalog.drops.by_key.values()}
            free = next(one for number in count() if (one := undo_id(first.write_id, number)) not in taken)
            task = Task(first.namespace, free, [], first.time_ms, first.write_id)
            job = Job("", UndoResumer.kind, f"undo {first.write_id.hex()}", self._owner(first.tenant))
        return Draft(replace(task, reattachment=wanted, outcome=Outcome(undone_by=undone_by)), job)

    def _owner(self, tenant: NamespaceId) -> str:
        """Return the namespace of a job. One for a dropped namespace is only for the admins of all."""
        return tenant.name if self._gateway.access.is_current(tenant) else ""

    async def _undo_documents(
        self, principal: Principal, namespace: str, write_id: bytes, *, may_be_retained: bool = False
    ) -> Draft:
        gateway, points = self._gateway, self._gateway.restore_points
        async with points.naming_backup(None):
            summary = await gateway.history.summary(write_id)
        numbers = [] if summary is None else sorted({*summary.counts, *summary.unrecorded})
        known = list(filter(None, map(self._catalog.live_or_retained, numbers)))
        found = [one for one in known if may_be_retained or one.id in self._catalog.by_id]
        own = {one.id for drop in self._gateway.drops.reachable(principal, namespace) for one in drop.record.dropped}
        # Another tenant's write looks like none.
        if summary is None or (all([one.namespace != namespace for one in found]) and own.isdisjoint(numbers)):
            why = (
                f"the history of {namespace} has no write {write_id.hex()}: the id is wrong (`themis-admin history "
                "list` shows them), the write is too old, or its collections have been dropped or truncated"
            )
            raise await points.refusal(why, None)
        if is_shared := any([one.namespace != namespace for one in found]):
            await gateway.access.require(principal, "admin", ALL)
        if len(found) < len(numbers):
            raise await points.refusal(await points.describe_loss(namespace, numbers, summary.time_ms), summary.time_ms)
        if summary.is_trimmed:
            raise await points.refusal(history_unavailable(HistoryGap.TRIMMED).detail, summary.time_ms)
        if names := ", ".join([one.name for one in found if one.id in summary.unrecorded]):
            why = f"it has changed {names} without history: the option history was off, or a disk was short of space"
            raise await points.refusal(why, summary.time_ms)
        following = (await undos_of(gateway.history, write_id)).following
        tenant = "" if is_shared else namespace
        job = Job("", UndoResumer.kind, f"undo {write_id.hex()}", tenant, total=summary.documents)
        may_delete = any([one.created for one in summary.counts.values()])
        return Draft(Task(namespace, following, numbers, summary.time_ms, write_id, may_delete=may_delete), job)

    async def revert(
        self,
        namespace: str,
        target: Target,
        names: Sequence[str] | None,
        where: str,
        new_name: str = "",
        principal: Principal = SYSTEM,
    ) -> Draft:
        """Draft a revert of some collections, or of all. Without a filter, dropped ones come back."""
        if where:
            RowFilter(where)
        points, tenant = self._gateway.restore_points, await self._require_history(principal, namespace)
        point, collections, notes, dropped = await points.reach(target, namespace, names, None if where else tenant)
        wanted = undrop_task.of_revert(self._catalog, tenant, dropped, new_name)
        period, numbers = Period(point, await points.now(), where), sorted({one.id for one in collections})
        task = Task(namespace, new_revert_id(), numbers, point.time_ms, period=period, notes=notes, reattachment=wanted)
        what = ("rows of " if where else "") + (", ".join(names) if names else "all collections")
        return Draft(task, Job("", UndoResumer.kind, f"revert {what}", self._owner(tenant)))

    async def _require_history(self, principal: Principal, namespace: str) -> NamespaceId:
        tenant = await self._gateway.drops.tenant_for(principal, namespace)
        if not self._gateway.keeps_history():  # its own writes could be neither recognized nor undone
            raise await self._gateway.restore_points.refusal("the history is off (history.retention_s is 0)", None)
        return tenant

    async def with_outcome(self, task: Task) -> Task:
        """Return a task with what it would do to the catalog, as its `preview` needs it."""
        if task.reattachment is None:
            return task
        async with self._gateway.restore_points.naming_backup(task.time_ms):
            return await Undrop(self._gateway, task).review(lambda _: asyncio.sleep(0))

    async def preview(self, task: Task) -> tuple[Report, list[Step]]:
        """Return what a task would write if it skipped its conflicts, and some of those steps."""
        gateway = self._gateway
        async with gateway.restore_points.naming_backup(task.time_ms):
            return await preview(gateway, task, lambda _: asyncio.sleep(0)) if task.collections else (Report(), [])

    async def started(self, namespace: str, key: str, request: bytes) -> Job | None:
        """Return the job that an earlier request with an idempotency key has started."""
        try:
            job = await self._gateway.jobs.get(self._job_id(namespace, key))
        except ThemisServerError as error:
            if error.code != ErrorCode.JOB_NOT_FOUND:
                raise
            return None
        if task_of(job).fingerprint != _fingerprint(request):
            detail = "this Idempotency-Key has started another undo or revert; use a new key for each"
            raise ThemisServerError(ErrorCode.IDEMPOTENCY_KEY_REUSED, detail)
        return job

    async def start(self, principal: Principal, draft: Draft, key: str | None, request: bytes) -> Job:
        """Store the record of a job, and start it on this node."""
        task = replace(draft.task, fingerprint=_fingerprint(request))
        job = replace(
            draft.job,
            id=self._job_id(task.namespace, key or WriteTag.new("").id.hex()),
            user=principal.user,
            user_id=principal.user_id,
            unit="documents",
            payload=payload_of(task, Report()),
        )
        return await self._gateway.jobs.store_and_start(job)

    def _job_id(self, namespace: str, key: str) -> str:
        # A retry may come after the job has brought its namespace back.
        drops, found = self._catalog.drops.named(namespace), self._catalog.namespaces.get(namespace)
        created_ms = found.record.created_ms if found else drops[-1].record.namespace_created_ms if drops else 0
        return job_id(UndoResumer.kind, namespace, created_ms, key.encode())


def _fingerprint(request: bytes) -> bytes:
    return blake2b(request, digest_size=_FINGERPRINT_BYTES).digest()
