"""Forwards each query of a colocated namespace to a node that has its shard.

    query.run       run a whole query, and return its first batch or its error
    query.await     go on waiting for one that outlasts a peer call

The receiver never forwards a query again. If it has lost the shard or its leadership, its gateway still reaches the
data, so the choice of the node only affects the cost. The cursor, the concurrency quota and the slow query log are the
receiver's. It returns the collections that an audited query has used, and itself records those that it cannot return.

Invariant: an error of the call itself, except outcome_unknown, means that the query has not started.
"""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Coroutine
from itertools import takewhile
from typing import Any, Final, TypeVar

import msgspec

from themis_server import __version__
from themis_server.clock import Clock
from themis_server.coordinator.cluster_queries import Handler
from themis_server.coordinator.query_manager import FirstResponse, QueryManager, WorkerWaiter
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError, not_ready, outcome_unknown, shutting_down
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request import session
from themis_server.gateway.request.access import AccessEvent, CollectionUse, RequestOrigin, current_request
from themis_server.gateway.request.collection_usage import CollectionUsage, tracking, usage_of
from themis_server.gateway.routing.leader_watch import LeaderWatch
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.gateway.routing.replica_selection import Placement
from themis_server.metadata.topology import releases
from themis_server.metadata.topology.model import Node
from themis_server.peer.identity import Identity
from themis_server.shard.consistency.read_guard import Level

T = TypeVar("T")

RUN: Final = "query.run"
AWAIT: Final = "query.await"

_HOLD_S: Final = 300.0
"""How long one call waits for a query; a peer serves none for more than ten minutes."""
_GRACE_S: Final = 30.0
"""The time for a response to arrive, and for the next `query.await`."""
_CATCH_UP_S: Final = 0.5


class _Request(msgspec.Struct, frozen=True, array_like=True):
    query: QueryRequest
    catalog_revision: int
    """The receiver must know every collection, grant and revocation that the sender knows."""
    audited: AccessEvent | None = None
    label: RequestOrigin | None = None


class _Result(msgspec.Struct, frozen=True, array_like=True, tag=1):
    body: bytes
    session: str
    is_replay: bool
    table_epoch: int
    collections: tuple[CollectionUse, ...] = ()
    began_ms: int = 0


class _Failure(msgspec.Struct, frozen=True, array_like=True, tag=2):
    code: ErrorCode
    detail: str
    fields: dict[str, Any]
    collections: tuple[CollectionUse, ...] = ()


class _PendingReply(msgspec.Struct, frozen=True, array_like=True, tag=3):
    ticket: bytes


_encode: Final = msgspec.msgpack.Encoder().encode
_decode_request: Final = msgspec.msgpack.Decoder(_Request).decode
_decode_response: Final = msgspec.msgpack.Decoder(_Result | _Failure | _PendingReply).decode


class QueryForwarder:
    """Runs a client's query on the best node. Event loop only."""

    def __init__(self, manager: QueryManager, gateway: Gateway, calls: NodeCalls, clock: Clock) -> None:
        self._manager = manager
        self._gateway = gateway
        self._slots = gateway.placement.slots
        self._routing = gateway.routing
        self._calls = calls
        self._leader_watch = LeaderWatch(gateway.routing, clock)

    async def run(
        self, request: QueryRequest, await_worker: WorkerWaiter | None = None, *, needs_this_release: bool = False
    ) -> FirstResponse:
        """Like `QueryManager.run`. The cursor in the response may be that of another node.

        With `needs_this_release`, it runs here while some node is older, and might lack one of its functions.
        """
        if request.namespace not in self._slots or (needs_this_release and self._has_older_nodes()):
            return await self._manager.run(request, await_worker)
        slot = self._gateway.slot_for(request.principal, request.namespace)
        place = None if slot is None else self._routing.placement(self._gateway.placement.shard_of(slot))
        if place is not None and (nodes := self._better_nodes(request, place)):
            work = self._forward(request, place, nodes)
            if (response := await (work if await_worker is None else await_worker(work))) is not None:
                return response
        return await self._manager.run(request, await_worker)

    def _has_older_nodes(self) -> bool:
        return not all(releases.at_least(node.version, __version__) for node in self._routing.topology.current.nodes)

    def _better_nodes(self, request: QueryRequest, place: Placement) -> list[str]:
        """Return the nodes to try before this one: the leader, if it is needed; then the nearest replicas."""
        routing = self._routing
        if (leader := routing.leader(place)) == routing.me:
            return []
        level = request.consistency.level
        is_spread = level == Level.STRONG and routing.topology.current.fully_replicated and not request.transaction
        may_follow = (is_spread or level in (Level.BOUNDED, Level.EVENTUAL)) and not request.may_write
        first = [] if leader is None or may_follow else [leader]
        return list(takewhile(routing.me.__ne__, dict.fromkeys([*first, *routing.nearest(place)])))

    async def _forward(self, request: QueryRequest, place: Placement, nodes: list[str]) -> FirstResponse | None:
        """Return the response of another node; None if this one should run the query."""
        for node_id in nodes:
            node = self._routing.topology.current.node(node_id)
            response = None if node is None else await self._send_watched(node, place, request)
            if isinstance(response, _Failure):
                raise ThemisServerError(response.code, response.detail, **response.fields)
            if response is not None:
                token = response.session
                if token and response.table_epoch > self._routing.topology.table_epoch:
                    token = f"{session.EPOCH}:{response.table_epoch},{token}"  # the tenant may just have moved
                return FirstResponse(response.body, token, response.is_replay, began_ms=response.began_ms)
        return None

    async def _send_watched(self, node: Node, place: Placement, request: QueryRequest) -> _Result | _Failure | None:
        """Like `_send`, but give up on a deposed leader. One that is alive may finish a write."""
        may_write = request.may_write
        try:
            async with self._leader_watch.watch(node.node_id, [place], is_repeatable=not may_write):
                return await self._send(node, request)
        except TimeoutError:
            if may_write:
                detail = (
                    f"{node.node_id} stopped responding and lost its leadership; the query may or may not have written"
                )
                raise outcome_unknown(detail) from None
            return None

    async def _send(self, node: Node, request: QueryRequest) -> _Result | _Failure | None:
        """Return the outcome; None if the query had no effect, and another node may run it."""
        usage = usage_of(request.principal)
        audited = None if usage is None else usage.event
        revision = self._gateway.catalog_sync.catalog.changed_at
        method, payload = RUN, _encode(_Request(request, revision, audited, current_request.get()))
        while True:
            try:
                answer = await self._calls.call(node, method, payload, timeout_s=_HOLD_S + _GRACE_S, lane="bulk")
            except ThemisServerError as error:
                if (method == AWAIT or error.code == ErrorCode.OUTCOME_UNKNOWN) and request.may_write:
                    raise outcome_unknown(f"{error.detail}; the query may or may not have written") from None
                return None
            response: _Result | _Failure | _PendingReply = _decode_response(answer)
            if not isinstance(response, _PendingReply):
                if usage is not None:
                    for use in response.collections:
                        usage.add(use.namespace, use.collection, is_write=use.is_write)
                return response
            method, payload = AWAIT, response.ticket


class _Execution:
    """A forwarded query. As for a client that disconnects, only the part on a worker is canceled, no inline commit."""

    def __init__(
        self, manager: QueryManager, gateway: Gateway, request: QueryRequest, audited: AccessEvent | None
    ) -> None:
        self._is_abandoned = self._is_on_worker = False
        self._usage = None if audited is None else CollectionUsage(request.principal, audited, gateway.access.report)
        with tracking(self._usage):
            self.task = asyncio.create_task(self._run(manager, gateway, request), name="forwarded-query")

    async def _run(self, manager: QueryManager, gateway: Gateway, request: QueryRequest) -> _Result | _Failure:
        try:
            first = await manager.run(request, self._await_worker, rounds=1)
        except ThemisServerError as error:
            return _Failure(error.code, error.detail, error.fields)
        return _Result(first.body, first.session, first.is_replay, gateway.router.table_epoch, began_ms=first.began_ms)

    async def _await_worker(self, work: Coroutine[Any, Any, T]) -> T:
        if self._is_abandoned:
            work.close()
            raise asyncio.CancelledError
        self._is_on_worker = True
        return await work

    def outcome(self) -> _Result | _Failure:
        if self._usage is None:
            return self.task.result()
        try:
            return msgspec.structs.replace(self.task.result(), collections=self._usage.take())
        finally:
            self._usage.detach()

    def abandon(self) -> None:
        if self._usage is not None:
            self._usage.detach()
        self._is_abandoned = True
        if self._is_on_worker:
            self.task.cancel()


class ForwardedQueries:
    """Runs the queries that other nodes forward. Event loop only."""

    def __init__(self, manager: QueryManager, gateway: Gateway) -> None:
        self._manager = manager
        self._gateway = gateway
        self._pending: dict[bytes, tuple[_Execution, asyncio.TimerHandle]] = {}

    def handlers(self) -> dict[str, Handler]:
        """Return the handlers of the peer methods."""
        return {RUN: self._run, AWAIT: self._resume}

    async def _run(self, _: Identity, payload: bytes) -> bytes:
        request, catalog = _decode_request(payload), self._gateway.catalog_sync.catalog
        current_request.set(request.label)
        if catalog.revision < request.catalog_revision:
            try:
                await catalog.wait_for_revision(request.catalog_revision, _CATCH_UP_S)
            except ThemisServerError:
                raise not_ready("this node lags behind the catalog") from None
        if self._manager.is_closing:
            raise shutting_down()
        return await self._wait(_Execution(self._manager, self._gateway, request.query, request.audited))

    async def _resume(self, _: Identity, ticket: bytes) -> bytes:
        if ticket not in self._pending:
            raise outcome_unknown("the node of a forwarded query has lost it")
        execution, expiry = self._pending.pop(ticket)
        expiry.cancel()
        return await self._wait(execution)

    async def _wait(self, execution: _Execution) -> bytes:
        try:
            await asyncio.wait([execution.task], timeout=_HOLD_S)
        except asyncio.CancelledError:
            execution.abandon()
            raise
        if execution.task.done():
            return _encode(execution.outcome())
        ticket = secrets.token_bytes()
        expiry = asyncio.get_running_loop().call_later(_GRACE_S, lambda: self._pending.pop(ticket)[0].abandon())
        self._pending[ticket] = execution, expiry
        return _encode(_PendingReply(ticket))
