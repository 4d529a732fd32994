"""The endpoint that copies an earlier state beside the live one."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.handlers.history_undo import target_of
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.api.results.catalog import time_of
from themis_server.undo.copies import Copies, CopyRequest
from themis_server.undo.copy_task import task_of

_request: Final = msgspec.json.Decoder(models.HistoryCopyRequest)


class CopyHandlers:
    """Serves copyFromHistory."""

    def __init__(self, copies: Copies, *, strict_json: bool) -> None:
        self._copies = copies
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"copyFromHistory": self.copy}

    async def copy(self, call: Call) -> Response:
        """Start the job."""
        call.query()
        (namespace,), body = call.path_values(), decode_body(_request, await call.body(), strict=self._strict_json)
        request = CopyRequest(namespace, target_of(body), body.new_name, body.collection or "", body.where or "")
        job, is_replayed = await self._copies.start(call.principal, request, call.idempotency_key())
        task, call.details = task_of(job), {"job_id": job.id, "new_name": body.new_name}
        begun = models.HistoryCopy(job_id=job.id, restore_point=time_of(task.point.time_ms), notes=task.notes)
        return Response(200, msgspec.json.encode(begun), "Idempotency-Replayed: true\r\n" if is_replayed else "")
