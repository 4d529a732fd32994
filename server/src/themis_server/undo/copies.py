"""Turns a request for a copy from the history into its job."""

from __future__ import annotations

import secrets
from hashlib import blake2b
from typing import Final, NamedTuple

import msgspec
from msgspec.structs import replace

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.history.points import Target, format_time
from themis_server.jobs.record import Job, job_id
from themis_server.metadata.catalog.collection import SEQUENCES
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.security.rights import ALL, Principal
from themis_server.timeseries.rows import SERIES_MODEL
from themis_server.undo.copy_job import CopyResumer
from themis_server.undo.copy_task import CopyTask, definitions_of, require_free, task_of
from themis_server.undo.row_filter import RowFilter

_FINGERPRINT_BYTES: Final = 16


class CopyRequest(NamedTuple):
    """Without a `collection`, the whole namespace is copied into a new one."""

    namespace: str
    target: Target
    new_name: str
    collection: str = ""
    where: str = ""


class Copies:
    """The caller must have checked that the principal is an admin of the namespace. Raises `ThemisServerError`."""

    def __init__(self, gateway: Gateway, changes: CatalogChanges, store: MetadataStore, clock: Clock) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._store = store
        self._clock = clock
        gateway.jobs.register(CopyResumer(gateway, changes, store, clock))

    async def start(self, principal: Principal, request: CopyRequest, key: str | None = None) -> tuple[Job, bool]:
        """Start a job; return it, and whether an earlier request with the idempotency key has done that."""
        namespace, jobs = request.namespace, self._gateway.jobs
        await self._gateway.catalog_sync.confirm_all()
        created_ms = self._catalog.namespace(namespace).record.created_ms
        if not request.collection:  # as for any new namespace
            await self._gateway.access.require(principal, "admin", ALL)
        identity = job_id(CopyResumer.kind, namespace, created_ms, (key or secrets.token_hex()).encode())
        fingerprint = blake2b(msgspec.json.encode(request), digest_size=_FINGERPRINT_BYTES).digest()
        if key and (earlier := await self._started(identity, fingerprint)) is not None:
            return earlier, True
        task = replace(await self._task(request), fingerprint=fingerprint)
        what = ("rows of " if task.where else "") + (request.collection or namespace)
        job = Job(
            identity,
            CopyResumer.kind,
            f"{what} as of {format_time(task.point.time_ms)}, as {task.new_name}",
            namespace if request.collection else "",
            user=principal.user,
            user_id=principal.user_id,
            unit="documents",
            payload={"task": msgspec.json.encode(task).decode()},
        )
        return await jobs.store_and_start(job), False

    async def _started(self, identity: str, fingerprint: bytes) -> Job | None:
        try:
            job = await self._gateway.jobs.get(identity)
        except ThemisServerError as error:
            if error.code != ErrorCode.JOB_NOT_FOUND:
                raise
            return None
        if task_of(job).fingerprint != fingerprint:
            detail = "this Idempotency-Key has started another copy; use a new key for each"
            raise ThemisServerError(ErrorCode.IDEMPOTENCY_KEY_REUSED, detail)
        return job

    async def _task(self, request: CopyRequest) -> CopyTask:
        namespace, target, new_name, name, where = request
        if where:
            RowFilter(where)
        if name and new_name == SEQUENCES:
            detail = f"{SEQUENCES} is for the sequences of the namespace; choose another name for the copy"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/new_name")
        point, collections, notes, _ = await self._gateway.restore_points.reach(
            target, namespace, [name] if name else None
        )
        live, ids = self._catalog.collections[namespace], {one.id for one in collections}
        if not name and SEQUENCES in live:  # as they are now, which is beyond every number in the copy
            ids.add(live[SEQUENCES].id)
        task = CopyTask(namespace, sorted(ids), point, new_name, not name, where, self._clock.unix_ms())
        task = replace(task, is_whole=not (name or where) and not self._needs_others(namespace, ids))
        await require_free(self._catalog, self._store, task)
        definitions_of(self._catalog, task, notes)
        return replace(task, notes=notes)

    def _needs_others(self, namespace: str, ids: set[int]) -> bool:
        """Whether a foreign key or a graph of the namespace involves a collection that is left out."""
        catalog = self._catalog
        left = [
            one for one in catalog.collections[namespace].values() if one.id not in ids and not one.record.staged_for
        ]
        is_parent = any([key.child in ids for one in left for key in catalog.foreign_keys.by_parent.get(one.id, ())])
        has_graphs = bool(catalog.graphs.in_namespace(namespace))
        return is_parent or (has_graphs and any([one.record.model != SERIES_MODEL for one in left]))
