"""Endpoints that stream a backup out of the cluster, and restore one into it."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Iterator, Mapping
from contextlib import aclosing, contextmanager
from functools import partial
from typing import Final

import msgspec
from aiohttp.http import HttpVersion11
from msgspec.structs import asdict, replace

from themis_server._generated import models
from themis_server.admission.background import as_background
from themis_server.api.calls.call import BodyBudget, Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.response import Response
from themis_server.api.results.catalog import time_of
from themis_server.backup.backup_job import STREAMED, BackupJobs, backup_job, finish_if_whole, reported
from themis_server.backup.capture import capture
from themis_server.backup.chunks import decode_json
from themis_server.backup.encryption import master_key_id
from themis_server.backup.errors import BackupError
from themis_server.backup.lineage_store import load_lineage
from themis_server.backup.manifest import Basis
from themis_server.backup.plan import Plan
from themis_server.backup.restore import Restorer
from themis_server.backup.restore_command import restore_command
from themis_server.backup.schedule import backup_progress, is_backup_requested, request_backup
from themis_server.backup.schedule_state import schedule_state
from themis_server.backup.stream import Begin, Failure, encode_frame
from themis_server.clock import Clock
from themis_server.config import Config, Limits
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.jobs.execution import Execution
from themis_server.jobs.resumer import JobFailedError
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.security.keyring import Keyring
from themis_server.security.rights import ALL

_DISCONNECTED: Final = "its client has disconnected, so the backup is incomplete; take it again"


class BackupHandlers:
    """Serves backups and restores."""

    def __init__(
        self,
        gateway: Gateway,
        jobs: BackupJobs,
        restorer: Restorer,
        store: MetadataStore,
        config: Config,
        clock: Clock,
        keyring: Keyring | None,
        endpoint: Callable[[], str],
    ) -> None:
        self._endpoint = endpoint
        self._store = store
        self._config = config.backup
        self._refuses_plaintext = config.encryption.enabled or config.backup.has_key
        self._gateway = gateway
        self._jobs = jobs
        self._restorer = restorer
        self._restore_pacer = gateway.routing.pacer("restore")
        self._clock = clock
        self._keyring = keyring
        # The size of a chunk was fixed by the node that took the backup, so lowered limits must not apply to it.
        bytes_max = max(config.limits.batch_bytes_max, Limits().batch_bytes_max)
        self._restore_limits = replace(config.limits, batch_bytes_max=bytes_max)
        self._restore_budget = BodyBudget(2 * bytes_max, "restores")

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "adminBackupSchedule": self.schedule,
            "adminRequestBackup": self.request,
            "adminBackUp": self.back_up,
            "adminRestore": self.restore,
            "adminRestoreChunk": self.load,
        }

    async def schedule(self, call: Call) -> Response:
        """Describe the schedule and its last backups."""
        call.query()
        return Response(200, await self._described())

    async def request(self, call: Call) -> Response:
        """Make the next scheduled backup due now."""
        call.query()
        if not self._config.destination:
            detail = "this node has no backup.destination; set it on every node"
            raise ThemisServerError(ErrorCode.BACKUP_NOT_CONFIGURED, detail)
        await request_backup(self._store)
        return Response(202, await self._described())

    async def _described(self) -> bytes:
        # Read in the order that a backup passes through, so that it shows in at least one of the three.
        is_requested = await is_backup_requested(self._store)
        progress = await backup_progress(self._store, self._gateway.jobs)
        state, _ = await schedule_state(self._store)
        items = [
            models.ScheduledBackup(
                backup_id=one.id,
                began_at=time_of(one.began_ms),
                full=one.is_full,
                size_bytes=one.size_bytes,
                key_id=one.key_id or None,
                restore_command=restore_command(one, self._config, self._endpoint()),
            )
            for one in state.recent
        ]
        interval_s = self._config.interval_s if self._config.destination else None
        lineage = list(map(str, (await load_lineage(self._store)).lineage.ends))
        body = models.BackupSchedule(
            interval_s=interval_s,
            destination=self._config.destination or None,
            failure=state.failure or None,
            items=items,
            lineage=lineage or None,
            requested=is_requested or None,
            running=None if progress is None else models.RunningBackup(**asdict(progress)),
        )
        return msgspec.json.encode(body)

    async def back_up(self, call: Call) -> Response:
        """Stream a backup."""
        is_encrypted = call.query()["encrypted"] is True
        raw = await call.body()
        with _checking_body():
            basis = await asyncio.to_thread(decode_json, raw, Basis) if raw else None
        if self._refuses_plaintext and not is_encrypted:
            detail = (
                "this node allows only encrypted backups; create a key with `themis-server keys new FILE`, and pass it "
                "to `themis-admin backup create` with --backup-key-file"
            )
            raise ThemisServerError(ErrorCode.BACKUP_KEY_REQUIRED, detail)
        if call.request.version < HttpVersion11:
            raise ThemisServerError(ErrorCode.BAD_REQUEST, "a backup needs HTTP/1.1, also through proxies")
        response = Response(200, media_type="application/octet-stream")
        response.stream = partial(self._stream, call, basis)
        return response

    async def _stream(self, call: Call, basis: Basis | None, send: Callable[[bytes], Awaitable[None]]) -> bool:
        steps = partial(self._send_frames, call, basis, send)
        execution, work = self._jobs.start(backup_job(STREAMED), steps, finish_if_whole)
        try:
            await asyncio.wait([work])
            if execution.job.state != "done":
                why = "the node was shut down" if work.cancelled() else execution.job.error or "its job was canceled"
                await send(encode_frame(Failure(why)))
        except ConnectionError:
            return False
        finally:
            execution.cancel(_DISCONNECTED, has_failed=True)
        return execution.job.error != _DISCONNECTED

    async def _send_frames(
        self, call: Call, basis: Basis | None, send: Callable[[bytes], Awaitable[None]], execution: Execution
    ) -> None:
        key_id, captured = master_key_id(self._keyring), capture(self._gateway, self._store, self._clock, basis)
        try:
            async with aclosing(reported(captured, execution, has_basis=basis is not None)) as frames:
                async for frame in frames:
                    await call.recheck()
                    sent = replace(frame, master_key_id=key_id) if isinstance(frame, Begin) else frame
                    await send(encode_frame(sent))
        except (ThemisServerError, BackupError) as error:
            raise JobFailedError(str(error)) from None
        except ConnectionError:
            raise JobFailedError(_DISCONNECTED) from None

    async def restore(self, call: Call) -> Response:
        """Begin, resume or finish a restore."""
        query = call.query()
        overwrite, is_first = query["overwrite"] is True, query["first"] is True
        raw = await self._restore_body(call)
        with _checking_body(), as_background():
            plan = await asyncio.to_thread(decode_json, raw, Plan)
            call.namespaces = list(plan.definitions.namespaces)
            status = await self._restorer.advance(
                plan, overwrite=overwrite, is_first=is_first, user=call.principal.user
            )
        if len(call.namespaces) > 1 and not is_first and status.state != "done":
            call.namespaces = [ALL]  # an event for each tenant at each poll would flood the audit log
        call.details = {"backup": plan.backup, "state": status.state}
        body = models.RestoreStatus(
            restore_id=plan.id,
            job_id=status.job_id,
            state=status.state,
            chunks=status.chunks,
            indexed=status.indexed,
            notes=[*status.notes],
        )
        return Response(200, msgspec.json.encode(body))

    async def load(self, call: Call) -> Response:
        """Load a chunk of a restore."""
        query = call.query()
        (restore_id,) = call.path_values()
        raw = await self._restore_body(call)
        self._restore_pacer.resume()
        with _checking_body(), as_background():
            await self._restorer.load(restore_id, int(query["position"]), int(query["number"]), raw)
        await self._restore_pacer.pause()
        return Response(204)

    async def _restore_body(self, call: Call) -> bytes:
        call.use_limits(self._restore_limits, self._restore_budget)
        try:
            return await call.body()
        except ThemisServerError as error:
            if error.code != ErrorCode.BODY_TOO_LARGE:
                raise
            detail = (
                f"a part of the backup has {call.headers.get('Content-Length', 'too many')} bytes "
                f"(limit {call.body_limit()}); raise limits.batch_bytes_max on every node, and run the restore again"
            )
            raise ThemisServerError(error.code, detail, **error.fields) from None


@contextmanager
def _checking_body() -> Iterator[None]:
    try:
        yield
    except BackupError as error:
        raise ThemisServerError(ErrorCode.INVALID_BODY, str(error)) from None
