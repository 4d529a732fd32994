"""Starts detached queries on this node, and finds those of any node. The peer methods:

query.detached.status    the status of one query of the called node, or of all
query.detached.rows      some rows of one
"""

from __future__ import annotations

import asyncio
import secrets
from collections import Counter
from collections.abc import Container, Sequence
from contextlib import suppress
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.clock import Clock
from themis_server.coordinator import failures
from themis_server.coordinator.cluster_queries import Handler
from themis_server.coordinator.detached.execution import DetachedExecution
from themis_server.coordinator.detached.job import QueryJobs
from themis_server.coordinator.detached.status import DetachedStatus, StatusRecord
from themis_server.coordinator.detached.stored_rows import RESULT_BYTES_MAX, StoredRows
from themis_server.coordinator.monitoring.query_access import may_read_text, rights_revoked
from themis_server.coordinator.query_manager import QueryManager
from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.workers.data_service import DataServices
from themis_server.errors import ErrorCode, ThemisServerError, not_ready, shutting_down
from themis_server.gateway.documents.commands import digest
from themis_server.gateway.request.idempotency_keys import former_key, origin_of, query_pool_id
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.peer.identity import Identity
from themis_server.security.rights import Principal
from themis_server.statemachine.commands.pools import KeyOrigin

STATUS: Final = "query.detached.status"
ROWS: Final = "query.detached.rows"

_RETENTION_S: Final = 3600.0
_ACTIVE_PER_USER_MAX: Final = 16
_FINISHED_PER_USER_MAX: Final = 100
_FINISHED_MAX: Final = 500
_ORPHANS_MAX: Final = 100
_ROWS_TIMEOUT_S: Final = 20.0
_CLOSE_S: Final = 5.0

_encode: Final = msgspec.msgpack.Encoder().encode
_decode_statuses: Final = msgspec.msgpack.Decoder(list[DetachedStatus]).decode
_decode_range: Final = msgspec.msgpack.Decoder(tuple[str, int, int]).decode
_decode_rows: Final = msgspec.msgpack.Decoder(list[bytes]).decode


class DetachedQueries:
    """Event loop only; methods raise `ThemisServerError`."""

    def __init__(self, manager: QueryManager, data: DataServices, calls: NodeCalls, clock: Clock) -> None:
        self._manager = manager
        self._gateway = data.gateway
        self._access = data.gateway.access
        self._routing = data.gateway.routing
        self._spill = data.spill
        self._calls = calls
        self._now_s = clock.monotonic_s
        self._unix_ms = clock.unix_ms
        self._executions: dict[str, DetachedExecution] = {}
        self._expiries: dict[str, asyncio.TimerHandle] = {}
        """Of the finished queries, in the order in which they ended."""
        self._jobs = QueryJobs(data.gateway)
        self._final_records: dict[str, DetachedStatus | None] = {}
        """Of the orphans whose jobs have ended. Reading a record costs a log entry."""
        self._is_closing = False

    def handlers(self) -> dict[str, Handler]:
        """Return the handlers of the peer methods. The calling node checks access."""

        async def status(_: Identity, query_id: bytes) -> bytes:
            return _encode(self._local(query_id.decode()))

        async def rows(_: Identity, payload: bytes) -> bytes:
            return _encode(self._local_rows(*_decode_range(payload)))

        return {STATUS: status, ROWS: rows}

    # Running

    async def start(self, request: QueryRequest, key: str | None) -> tuple[DetachedStatus, bool]:
        """Start a query, once per idempotency key. Return its status, and whether an earlier request started it."""
        await self._access.require(request.principal, "use", request.namespace)
        with suppress(ThemisServerError):  # it cannot start again, but runs on the cached catalog during an outage
            await self._gateway.resolver.await_current()
        if (former := former_key(key)) and await self._find(f"detached-{digest(former).hex()}"):
            key = former
        query_id = f"detached-{digest(key or secrets.token_hex()).hex()}"
        request_digest = digest(repr((request.namespace, request.text, request.params)))
        # Readers start these too, and must not use up the room of the namespace's writers.
        pool = query_pool_id(origin_of(key) if key else KeyOrigin.GENERATED, f"{request.namespace}\ndetached")
        record = StatusRecord(self._gateway.records, query_id, pool)
        is_new = key is None or (await record.read() is None and query_id not in self._executions)
        if is_new and (started := await self._start(replace(request, query_id=query_id), request_digest, record)):
            return started, False
        earlier = await self._find(query_id)
        if earlier is None or earlier.request_digest != request_digest or not self._sees(request.principal, earlier):
            detail = "this Idempotency-Key has started another query; use a new key"
            raise ThemisServerError(ErrorCode.IDEMPOTENCY_KEY_REUSED, detail)
        return self._redacted(request.principal, earlier), True

    def _require_room(self, principal: Principal) -> None:
        if self._is_closing:
            raise shutting_down()
        user_id = principal.user_id
        if sum([one.is_active and one.user_id == user_id for one in self._executions.values()]) >= _ACTIVE_PER_USER_MAX:
            detail = f"a user may run {_ACTIVE_PER_USER_MAX} detached queries on a node; wait for one, or stop it"
            raise ThemisServerError(ErrorCode.TOO_MANY_REQUESTS, detail, retry_after_s=1)

    async def _start(self, request: QueryRequest, request_digest: bytes, record: StatusRecord) -> DetachedStatus | None:
        self._require_room(request.principal)
        query_id, is_created = request.query_id, False
        query = await self._manager.register(request)
        try:
            self._require_room(request.principal)  # others may have started while it took a snapshot
        except ThemisServerError:
            query.stop(failures.stopped())
            raise
        if query_id in self._executions:
            query.stop(failures.stopped())
            return None
        execution = DetachedExecution(
            query, request_digest, StoredRows(self._spill), self._routing.me, self._now_s, self._manager.restart
        )
        self._executions[query_id] = execution  # first, or a reader of the record would find the query lost
        try:
            is_created = await record.create(execution.status())
        finally:
            if not is_created:
                del self._executions[query_id]
                query.stop(failures.stopped())
        if not is_created:
            return None
        execution.start(self._jobs, record).add_done_callback(lambda _: self._retain(query_id))
        if not self._gateway.catalog_sync.is_store_down:
            await self._gateway.jobs.flush_briefly()  # so that every node knows the id that the caller gets
        return execution.status()

    def _retain(self, query_id: str) -> None:
        """Keep a finished query for a while, at the cost of its user's oldest ones."""
        self._expiries[query_id] = asyncio.get_running_loop().call_later(_RETENTION_S, self._forget, query_id)
        executions = self._executions
        own = [one for one in self._expiries if executions[one].user_id == executions[query_id].user_id]
        while len(own) > _FINISHED_PER_USER_MAX or sum([executions[one].rows.size for one in own]) > RESULT_BYTES_MAX:
            self._forget(own.pop(0))
        if len(self._expiries) > _FINISHED_MAX:  # a service with many end users must not displace other callers
            ((user, _),) = Counter([executions[one].user for one in self._expiries]).most_common(1)
            self._forget(next(one for one in self._expiries if executions[one].user == user))

    def _forget(self, query_id: str) -> None:
        self._expiries.pop(query_id).cancel()
        self._executions.pop(query_id).rows.close()

    def erase(self, collection: int) -> None:
        """Discard the rows that may have a document of a collection."""
        for execution in self._executions.values():
            execution.erase(collection)

    async def close(self) -> None:
        """Stop the queries, and let them record their outcomes."""
        self._is_closing = True
        jobs = [one.job for one in self._executions.values() if one.job is not None]
        for job in jobs:
            job.cancel("the node was shut down", has_failed=True)
        if tasks := [job.task for job in jobs if job.task is not None]:
            await asyncio.wait(tasks, timeout=_CLOSE_S)

    # For clients

    async def status(self, query_id: str, principal: Principal) -> DetachedStatus:
        """Return the status of a query. One that the caller may not see looks absent."""
        status = await self._find(query_id)
        if status is None or not self._sees(principal, status):
            await self._access.catch_up()
        if status is None or not self._sees(principal, status):
            raise _not_found()
        return self._redacted(principal, status)

    async def listing(self, principal: Principal) -> tuple[list[DetachedStatus], list[str]]:
        """Return the running and the recent queries, oldest first, and the nodes that did not respond."""
        remote, missing = await self._ask_peers("")
        held = [*self._local(""), *remote]
        found = [*held, *await self._orphans({one.info.query_id for one in held}, missing)]
        found.sort(key=lambda one: one.info.started_ms)
        return [self._redacted(principal, one) for one in found if self._sees(principal, one)], missing

    async def _orphans(self, held: Container[str], missing: Container[str]) -> list[DetachedStatus]:
        """Return the recent queries that only their records tell of, as after a restart. Their jobs name them."""
        since_ms = self._unix_ms() - _RETENTION_S * 1000
        jobs = [job for job in self._gateway.jobs.all_cached() if job.kind == self._jobs.kind and job.id not in held]
        recent = [job for job in jobs if job.is_active or job.ended_ms > since_ms][:_ORPHANS_MAX]
        known, ids = self._final_records, [job.id for job in recent]
        unread = [one for one in ids if one not in known]
        records = known | dict(zip(unread, await asyncio.gather(*map(self._recorded, unread)), strict=True))
        self._final_records = {job.id: records[job.id] for job in recent if not job.is_active and records[job.id]}
        return [
            one.without_node("unreachable" if one.info.node_id in missing else "lost") if one.is_active else one
            for one in filter(None, map(records.get, ids))
        ]

    async def _recorded(self, query_id: str) -> DetachedStatus | None:
        try:
            return await StatusRecord(self._gateway.records, query_id).read()
        except ThemisServerError as error:
            raise not_ready(f"the recorded status of a query cannot be read: {error.detail}") from None

    async def rows(self, query_id: str, offset: int, limit: int, principal: Principal) -> tuple[list[bytes], int]:
        """Return some rows as JSON, and the number of all."""
        status = await self.status(query_id, principal)
        if not self._access.owns(principal, status.info.principal):
            raise _not_found()
        if not self._access.still_reads(principal, status.namespaces, status.rights_digest):
            raise rights_revoked()
        if status.state != "succeeded":
            cause = f": {status.error[1]}" if status.error else ""
            detail = f"the query has not succeeded: its state is {status.state}{cause}"
            raise ThemisServerError(ErrorCode.QUERY_ROWS_UNAVAILABLE, detail)
        node, count = self._routing.topology.current.node(status.info.node_id), status.info.rows
        if not count:
            return [], 0
        if node is None or node.node_id == self._routing.me:
            return self._local_rows(query_id, offset, limit), count
        found = await self._calls.read(node, ROWS, _encode((query_id, offset, limit)), timeout_s=_ROWS_TIMEOUT_S)
        return _decode_rows(found), count

    def _sees(self, principal: Principal, status: DetachedStatus) -> bool:
        return may_read_text(self._access, principal, status.info)

    def _redacted(self, principal: Principal, status: DetachedStatus) -> DetachedStatus:
        """Leave out messages, which can quote parameters and documents, unless the caller may have the rows."""
        access = self._access
        is_own = access.owns(principal, status.info.principal)
        if is_own and access.still_reads(principal, status.namespaces, status.rights_digest):
            return status
        error = status.error and (status.error[0], "the details are shown only to a caller who may have its rows")
        return replace(status, warnings=(), error=error)

    # Finding queries

    def _local(self, query_id: str) -> list[DetachedStatus]:
        return [one.status() for name, one in self._executions.items() if query_id in ("", name)]

    def _local_rows(self, query_id: str, offset: int, limit: int) -> list[bytes]:
        if query_id not in self._executions:
            detail = "the query succeeded, but its rows have expired, or were lost when its node stopped"
            raise ThemisServerError(ErrorCode.QUERY_ROWS_UNAVAILABLE, detail)
        return self._executions[query_id].rows.read(offset, limit)

    async def _ask_peers(self, query_id: str, only: Sequence[str] = ()) -> tuple[list[DetachedStatus], list[str]]:
        peers = [node for node in self._routing.topology.current.nodes if node.node_id != self._routing.me]
        asked = [node for node in peers if not only or node.node_id in only]
        responses = await self._calls.read_each(asked, STATUS, query_id.encode(), _decode_statuses)
        missing = [node_id for node_id, found in responses.items() if found is None]
        return [status for found in responses.values() for status in found or ()], missing

    async def _find(self, query_id: str) -> DetachedStatus | None:
        if found := self._local(query_id) or (await self._ask_peers(query_id))[0]:
            return found[0]
        recorded = await self._recorded(query_id)
        if recorded is None or not recorded.is_active:
            return recorded
        remote, missing = await self._ask_peers(query_id, [recorded.info.node_id])  # it may have started meanwhile
        found = self._local(query_id) or remote
        return found[0] if found else recorded.without_node("unreachable" if missing else "lost")


def _not_found() -> ThemisServerError:
    detail = "there is no detached query with this id, or its status has expired"
    return ThemisServerError(ErrorCode.QUERY_NOT_FOUND, detail)
