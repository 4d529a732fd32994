"""Tracks this node's imports and forwards requests for others. An import id starts with the id of its node.

Peer method (JSON; fields may be added, with defaults):

    import.ask      a `Command` for an import on the called node; returns the response for the client
"""

from __future__ import annotations

import asyncio
import secrets
from collections import Counter
from typing import Final, TypeAlias

import msgspec

from themis_server._generated import models
from themis_server.admission.fair_share import Tenant, has_room
from themis_server.config import Files
from themis_server.errors import ErrorCode, ThemisServerError, shutting_down
from themis_server.files.import_job import ImportJob, ImportResources, not_found
from themis_server.files.upload import no_disk_space
from themis_server.gateway.request.access import AccessControl
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.peer import Handler
from themis_server.peer.identity import Identity
from themis_server.security.rights import ALL, NOBODY, Principal

COMMAND_METHOD: Final = "import.ask"

_TOKEN_BYTES: Final = 16
_RPC_TIMEOUT_S: Final = 25.0
"""Longer than the longest wait that a client can request."""
_SWEEP_S: Final = 30.0
_encode = msgspec.json.Encoder().encode


class GetStatus(msgspec.Struct, frozen=True, tag="Look"):
    """Return the status once the work has finished or `wait_s` has passed."""

    wait_s: float


class UploadPart(msgspec.Struct, frozen=True, tag="Take"):
    """Store a part of the file."""

    part: models.ImportPart


class StartImport(msgspec.Struct, frozen=True, tag="Begin"):
    """See `ImportJob.begin`."""

    options: models.ImportSettings
    namespace: str = "default"
    collection: str | None = None


class StopImport(msgspec.Struct, frozen=True, tag="End"):
    """Cancel or delete the import."""

    deletes: bool


class ListRejects(msgspec.Struct, frozen=True, tag="ListRejects"):
    """Return a page of the rejected rows."""

    cursor: str
    limit: int


Command: TypeAlias = GetStatus | UploadPart | StartImport | StopImport | ListRejects


class _CommandRequest(msgspec.Struct, frozen=True):
    import_id: str
    command: Command = msgspec.field(name="wish")
    principal: Principal = NOBODY


class Imports:
    """The imports of this node. Event loop only; methods raise `ThemisServerError`."""

    def __init__(
        self,
        local_node_id: str,
        topology: CurrentTopology,
        calls: NodeCalls,
        resources: ImportResources,
        settings: Files,
        access: AccessControl,
    ) -> None:
        self._access = access
        self._node_id = local_node_id
        self._topology = topology
        self._calls = calls
        self._resources = resources
        self._settings = settings
        self._jobs: dict[str, ImportJob] = {}
        self._closing = False

    def handlers(self) -> dict[str, Handler]:
        """Return the peer RPC handlers."""

        async def handle(_: Identity, payload: bytes) -> bytes:
            try:
                request = msgspec.json.decode(payload, type=_CommandRequest)
            except msgspec.MsgspecError as error:
                raise ThemisServerError(ErrorCode.INVALID_BODY, f"the call cannot be read: {error}") from None
            return await self._execute_locally(request.import_id, request.command, request.principal)

        return {COMMAND_METHOD: handle}

    async def create(self, request: models.ImportToCreate, principal: Principal) -> models.FileImport:
        """Create an import on this node."""
        size = request.size
        size_max, tenant = self._settings.import_bytes_max, self._access.tenant_of(principal)
        if size > size_max:
            detail = f"the file is too large: {size:,} bytes (limit {size_max:,}, files.import_bytes_max)"
            raise ThemisServerError(ErrorCode.IMPORT_LIMIT, detail, limit=size_max)
        await self._make_room(tenant)
        self._require_disk_space(tenant, size)
        if self._closing:
            raise shutting_down()
        import_id = f"{self._node_id}-{secrets.token_hex(_TOKEN_BYTES)}"
        made = ImportJob(import_id, request, self._resources, principal, tenant)
        if not self._access.allows(principal, "write_all", ALL):
            writable = map(self._access.namespace_id, self._access.records.rights(principal).namespaces["write_all"])
            made.origins = [namespace for namespace in writable if namespace.created_ms]
        self._jobs[made.id] = made
        return made.to_model()

    async def _make_room(self, tenant: Tenant) -> None:
        """Evict the imports of dropped namespaces, and finished ones as needed; or raise import_limit."""
        for job in list(self._jobs.values()):
            namespaces = job.origins if job.namespace is None else [job.namespace]
            if job.origins and not job.status.is_busy and not any(map(self._access.is_current, namespaces)):
                await self._delete(job)
        limit, jobs = self._settings.imports_max, self._jobs.values()
        while has_room(tenant, Counter([job.tenant for job in jobs if job.status.state != "done"]), limit):
            if len(jobs) < limit:
                return
            held = Counter([job.tenant for job in jobs])
            done = [(-held[job.tenant], job.used_s, job.id) for job in jobs if job.status.state == "done"]
            await self._delete(self._jobs[min(done)[-1]])
        detail = f"too many unfinished imports on this node ({tenant.describe_limit(limit)}, files.imports_max)"
        raise ThemisServerError(ErrorCode.IMPORT_LIMIT, f"{detail}; finish or delete one", limit=limit)

    def _require_disk_space(self, tenant: Tenant, size: int) -> None:
        held, capacity = Counter[Tenant](), self._resources.spool.available_bytes()
        for job in self._jobs.values():
            held[job.tenant] += job.upload.size
            capacity += job.upload.size - job.upload.missing_bytes
        if not has_room(tenant, held, capacity, size):
            raise no_disk_space()

    async def execute(self, import_id: str, command: Command, principal: Principal) -> bytes:
        """Run a command on the node that owns the import; return a `FileImport` or a `RejectList` as JSON."""
        node_id = import_id.rpartition("-")[0]
        if node_id == self._node_id:
            return await self._execute_locally(import_id, command, principal)
        node = self._topology.current.node(node_id)
        if node is None:
            raise not_found()
        payload = _encode(_CommandRequest(import_id, command, principal))
        try:
            return await self._calls.call(node, COMMAND_METHOD, payload, timeout_s=_RPC_TIMEOUT_S, lane="bulk")
        except ThemisServerError as error:
            if error.code == ErrorCode.OUTCOME_UNKNOWN:  # retrying is harmless
                raise ThemisServerError(ErrorCode.NODE_UNREACHABLE, error.detail, retry_after_s=1) from None
            raise

    async def _execute_locally(self, import_id: str, command: Command, principal: Principal) -> bytes:
        job = self._jobs.get(import_id)
        if job is None or not self._access.owns(principal, job.creator):
            raise not_found()
        if isinstance(command, StartImport) and command.collection is not None:
            await self._access.require(principal, "write_all", command.namespace)
        if not self._may_use(principal, job):
            await self._access.catch_up()
            if not self._may_use(principal, job):
                raise not_found()
        job.touch()
        match command:
            case GetStatus():
                await job.wait(command.wait_s)
            case UploadPart():
                await job.upload_part(command.part)
            case StartImport():
                namespace = self._access.namespace_id(command.namespace)
                await job.begin(command.options, namespace, command.collection, principal)
            case StopImport():
                await (self._delete(job) if command.deletes else job.cancel())
            case ListRejects():
                return _encode(await job.list_rejects(command.cursor, command.limit))
        return _encode(job.to_model())

    def _may_use(self, principal: Principal, job: ImportJob) -> bool:
        namespaces = job.origins if job.namespace is None else [job.namespace]
        return not namespaces or any([self._access.allows_in(principal, "write_all", one) for one in namespaces])

    async def follow_namespaces(self) -> None:
        """Fail each load whose namespace is dropped, until canceled."""
        while True:
            await asyncio.wait([self._access.records.next_change()])
            for job in self._jobs.values():
                if job.namespace is not None:
                    job.follow_namespace(self._access.namespace_id(job.namespace.name))

    async def _delete(self, job: ImportJob) -> None:
        self._jobs.pop(job.id, None)
        await job.delete()

    async def sweep(self) -> None:
        """Periodically delete idle imports, until canceled."""
        idle_s = self._settings.import_idle_s
        while True:
            await asyncio.sleep(min(idle_s, _SWEEP_S))
            for job in list(self._jobs.values()):
                if not job.status.is_busy and asyncio.get_running_loop().time() - job.used_s >= idle_s:
                    await self._delete(job)

    async def close(self) -> None:
        """Reject new imports and delete the existing ones."""
        self._closing = True
        await asyncio.gather(*[self._delete(job) for job in self._jobs.values()])
