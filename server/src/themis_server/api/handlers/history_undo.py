"""The endpoints that take back a write, or all writes since a time."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from time import perf_counter
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server._generated import models
from themis_server.admin.job_access import JobAccess
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.api.results.catalog import time_of
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.history.points import Target
from themis_server.jobs.record import Job, counted, job_not_found
from themis_server.undo.report import CONFLICTS_LISTED_MAX, Report, Task, report_of, task_of
from themis_server.undo.resumer import UndoResumer
from themis_server.undo.service import Draft, Undos
from themis_server.undo.steps import Step

_POLL_S: Final = 0.02
_undo_request: Final = msgspec.json.Decoder(models.UndoRequest)
_revert_request: Final = msgspec.json.Decoder(models.RevertRequest)
_encode: Final = msgspec.json.Encoder().encode


class UndoHandlers:
    """Serves undoWrite, revertWrites and getUndo."""

    def __init__(self, gateway: Gateway, undos: Undos, *, strict_json: bool) -> None:
        self._gateway = gateway
        self._undos = undos
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"undoWrite": self.undo, "revertWrites": self.revert, "getUndo": self.get}

    async def undo(self, call: Call) -> Response:
        """Preview or start the undo of a write."""
        call.query()
        (namespace,), body = call.path_values(), decode_body(_undo_request, await call.body(), strict=self._strict_json)
        write_id, new_name = bytes.fromhex(body.write_id), body.new_name or ""
        return await self._submit(call, body, lambda: self._undos.undo(call.principal, namespace, write_id, new_name))

    async def revert(self, call: Call) -> Response:
        """Preview or start a revert."""
        call.query()
        body = decode_body(_revert_request, await call.body(), strict=self._strict_json)
        (namespace,), target = call.path_values(), target_of(body)
        names, where = body.collections or None, body.where or ""
        revert = partial(self._undos.revert, namespace, target, names, where, body.new_name or "", call.principal)
        return await self._submit(call, body, revert)

    async def _submit(
        self, call: Call, body: models.UndoRequest | models.RevertRequest, make: Callable[[], Awaitable[Draft]]
    ) -> Response:
        (namespace,), key, request = call.path_values(), call.idempotency_key(), _encode(body)
        await self._gateway.catalog_sync.confirm_all()
        if key and not body.dry_run and (job := await self._undos.started(namespace, key, request)) is not None:
            return Response(200, _encode(self._of_job(job)), "Idempotency-Replayed: true\r\n")
        task, job = await make()
        task = replace(task, skips_conflicts=bool(body.skip_conflicts), in_batches=bool(body.in_batches))
        if body.dry_run:
            task = await call.cancel_on_disconnect(self._undos.with_outcome(task))
            report, samples = await call.cancel_on_disconnect(self._undos.preview(task))
            return Response(200, _encode(with_outcome(self._model(task, report, samples), task)))
        job = await self._undos.start(call.principal, Draft(task, job), key, request)
        call.details = {"job_id": job.id, "written_as": task.write_id.hex()}
        return Response(200, _encode(self._of_job(job)))

    async def get(self, call: Call) -> Response:
        """Describe a job, after waiting for its end."""
        wait_ms, (namespace, job_id), jobs = call.query()["max_wait_ms"], call.path_values(), self._gateway.jobs
        assert isinstance(wait_ms, int)
        await self._gateway.catalog_sync.confirm_all()
        if not self._gateway.drops.reachable(call.principal, namespace):
            self._gateway.catalog_sync.catalog.namespace(namespace)
        job = await jobs.get(job_id)
        is_own = job.kind == UndoResumer.kind and task_of(job).namespace == namespace
        if not is_own or JobAccess(self._gateway.access, call.principal).visible(job) != job:
            raise job_not_found(job_id)
        began_s = perf_counter()
        if wait_ms and job.is_active:
            await call.cancel_on_disconnect(self._await_end(job_id, wait_ms / 1000))
            job = await jobs.get(job_id)
        return Response(200, _encode(self._of_job(job)), waited_s=perf_counter() - began_s)

    async def _await_end(self, job_id: str, timeout_s: float) -> None:
        with suppress(TimeoutError):
            async with asyncio.timeout(timeout_s):
                while (job := self._gateway.jobs.cached(job_id)) is not None and job.is_active:
                    await asyncio.sleep(_POLL_S)

    def _of_job(self, job: Job) -> models.Undo:
        task, report = task_of(job), report_of(job)
        described = replace(
            self._model(task, report, ()),
            state=job.state,
            job_id=job.id,
            write_id=task.write_id.hex() if report.documents else None,
            error=job.error or None,
            notes=[*_notes(task, report), *job.notes.splitlines()],
        )
        return with_outcome(described, task)

    def _model(self, task: Task, report: Report, samples: Sequence[Step]) -> models.Undo:
        returning = {one.id: one.name for one in task.outcome.restored}

        def name(number: int) -> str:
            if number in returning:
                return returning[number]
            if (collection := self._gateway.catalog_sync.catalog.live_or_retained(number)) is None:
                return f"(dropped collection {number})"
            is_here = collection.namespace == task.namespace
            return collection.name if is_here else f"{collection.namespace}/{collection.name}"

        counts = sorted([(name(number), counts) for number, counts in report.counts.items()])
        return models.Undo(
            state="preview",
            restore_point=None if task.period is None else time_of(task.time_ms),
            collections=[
                models.UndoCounts(collection=collection, inserted=inserted, updated=updated, deleted=deleted)
                for collection, (inserted, updated, deleted) in counts
            ],
            conflict_count=report.conflict_count,
            conflicts=[
                models.UndoConflict(collection=name(one.collection), key=one.key, kind=one.kind, detail=one.detail)
                for one in report.conflicts
            ],
            samples=[
                models.UndoSample(
                    collection=name(one.collection), key=one.key, before=_raw(one.current), after=_raw(one.wanted)
                )
                for one in samples
            ],
            undone_by=[one.hex() for one in report.undone_by],
            notes=_notes(task, report),
        )


def with_outcome(undo: models.Undo, task: Task) -> models.Undo:
    """Add what a task does to the catalog."""
    outcome = task.outcome
    conflicts = [
        models.UndoConflict(collection=one.collection, key=one.key, kind=one.kind, detail=one.detail)
        for one in outcome.conflicts
    ]
    undo = replace(
        undo,
        conflict_count=undo.conflict_count + outcome.conflict_count,
        conflicts=[*conflicts, *undo.conflicts][:CONFLICTS_LISTED_MAX],
        undone_by=undo.undone_by or [one.hex() for one in outcome.undone_by],
    )
    if outcome.is_empty or not (undo.state == "preview" or outcome.is_committed):
        return undo
    return replace(
        undo,
        write_id=task.write_id.hex() if outcome.is_committed and (outcome.restored or outcome.dropped) else None,
        restored_namespace=outcome.namespace if outcome.creates_namespace else None,
        restored=[models.MovedCollection(collection=one.name, documents=one.documents) for one in outcome.restored],
        dropped=[models.MovedCollection(collection=one.name, documents=one.documents) for one in outcome.dropped],
        notes=[*undo.notes, *outcome.notes],
    )


def _notes(task: Task, report: Report) -> list[str]:
    if not report.unmatched:
        return task.notes
    return [*task.notes, f"the filter matched none of the {counted(report.unmatched, 'changed documents')}"]


def _raw(document: bytes | None) -> msgspec.Raw | msgspec.UnsetType:
    return msgspec.UNSET if document is None else msgspec.Raw(document)


def target_of(body: models.RevertRequest | models.HistoryCopyRequest) -> Target:
    """Return the target of a request; raises invalid_body."""
    if body.to and not body.before:
        if body.to.tzinfo is None:
            detail = f"{body.to.isoformat()} has no time zone; add an offset, such as +02:00 or Z"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/to")
        return Target(time_ms=round(body.to.timestamp() * 1000))
    if body.before and not body.to:
        return Target(before=bytes.fromhex(body.before))
    raise ThemisServerError(ErrorCode.INVALID_BODY, "give either a time as `to`, or a write id as `before`", pointer="")
