"""Turns a request into a task, and previews it or starts its job."""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from hashlib import blake2b
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.history.points import Target
from themis_server.gateway.history.reader import history_unavailable
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.jobs.record import Job, job_id
from themis_server.security.rights import ALL, Principal
from themis_server.shard.protocol.history_wire import HistoryGap
from themis_server.undo.attempt import handles_of, planner_of, require_fitting
from themis_server.undo.report import Period, Report, Task, payload_of, task_of
from themis_server.undo.resumer import UndoResumer
from themis_server.undo.review import Review
from themis_server.undo.row_filter import RowFilter
from themis_server.undo.selections import undos_of
from themis_server.undo.steps import Step
from themis_server.undo.write_ids import new_revert_id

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

    async def undo(self, principal: Principal, namespace: str, write_id: bytes) -> Draft:
        """Draft the undo of a write."""
        await self._require_history(namespace)
        gateway, points = self._gateway, self._gateway.restore_points
        async with points.naming_backup(None):
            summary = await gateway.history.summary(write_id)
        numbers = [] if summary is None else sorted({*summary.counts, *summary.unrecorded})
        found = [self._catalog.by_id[number] for number in numbers if number in self._catalog.by_id]
        # Another tenant's write looks like none.
        if summary is None or all([one.namespace != namespace for one in found]):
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
        undo_id = (await undos_of(gateway.history, write_id)).following
        tenant = "" if is_shared else namespace
        job = Job("", UndoResumer.kind, f"undo {write_id.hex()}", tenant, total=summary.documents)
        may_delete = any([one.created for one in summary.counts.values()])
        return Draft(Task(namespace, undo_id, numbers, summary.time_ms, write_id, may_delete=may_delete), job)

    async def revert(self, namespace: str, target: Target, names: Sequence[str] | None, where: str) -> Draft:
        """Draft a revert of some collections, or of all."""
        if where:
            RowFilter(where)
        await self._require_history(namespace)
        points = self._gateway.restore_points
        point, collections, notes = await points.reach(target, namespace, names)
        period, numbers = Period(point, await points.now(), where), sorted({one.id for one in collections})
        task = Task(namespace, new_revert_id(), numbers, point.time_ms, period=period, notes=notes)
        what = ("rows of " if where else "") + (", ".join(names) if names else "all collections")
        return Draft(task, Job("", UndoResumer.kind, f"revert {what}", namespace))

    async def _require_history(self, namespace: str) -> None:
        await self._gateway.catalog_sync.confirm_all()
        self._catalog.namespace(namespace)
        if not self._gateway.keeps_history():  # its own writes could be neither recognized nor undone
            raise await self._gateway.restore_points.refusal("the history is off (history.retention_s is 0)", None)

    async def preview(self, task: Task) -> tuple[Report, list[Step]]:
        """Return what a task would write if it skipped its conflicts, and some of those steps."""
        gateway = self._gateway
        async with gateway.restore_points.naming_backup(task.time_ms):
            planner, undos = await planner_of(gateway, task)
            review = Review(gateway, await handles_of(gateway, task), {})
            await review.run(planner, lambda _: asyncio.sleep(0))
        await require_fitting(task, review)
        return replace(review.report, undone_by=undos), review.samples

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
        """Start a job on this node, and store its record."""
        task, jobs = replace(draft.task, fingerprint=_fingerprint(request)), self._gateway.jobs
        job = replace(
            draft.job,
            id=self._job_id(task.namespace, key or WriteTag.new("").id.hex()),
            user=principal.user,
            user_id=principal.user_id,
            unit="documents",
            payload=payload_of(task, Report()),
        )
        execution = jobs.start(job)
        await jobs.flush_briefly()
        return execution.job

    def _job_id(self, namespace: str, key: str) -> str:
        return job_id(UndoResumer.kind, namespace, self._catalog.namespace(namespace).record.created_ms, key.encode())


def _fingerprint(request: bytes) -> bytes:
    return blake2b(request, digest_size=_FINGERPRINT_BYTES).digest()
