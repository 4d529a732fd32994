"""Verifies a secondary index against its documents on every node.

The peer method `index.verify` (MessagePack) verifies the replicas of the called node.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from typing import Final

import msgspec

from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.workers.data_service import DataServices, QueryDataService
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.topology.model import Node
from themis_server.peer.identity import Identity
from themis_server.security.rights import SYSTEM
from themis_server.shard.consistency.read_guard import Consistency, Level
from themis_server.worker.connection import WorkerLost
from themis_server.worker.pool import WorkerPool
from themis_server.worker.protocol.messages import IndexReport, RequestFailure, VerifyIndex

VERIFY: Final = "index.verify"
_TIMEOUT_S: Final = 3600.0
_ANY_REPLICA: Final = Consistency(Level.EVENTUAL)

_encode: Final = msgspec.msgpack.Encoder().encode
_decode_request: Final = msgspec.msgpack.Decoder(VerifyIndex).decode
_decode_result: Final = msgspec.msgpack.Decoder(IndexReport).decode


class IndexVerifier:
    """Runs index verification on workers. Event loop only."""

    def __init__(
        self,
        me: str,
        workers: WorkerPool,
        data: DataServices,
        cluster_health: ClusterHealth,
        calls: NodeCalls,
        *,
        memory_bytes_max: int,
    ) -> None:
        self._node_id = me
        self._workers = workers
        self._data = data
        self._cluster_health = cluster_health
        self._calls = calls
        self._memory_bytes_max = memory_bytes_max
        self._lock = asyncio.Lock()

    def handlers(self) -> dict[str, Callable[[Identity, bytes], Awaitable[bytes]]]:
        """Return the handlers of the peer methods."""

        async def verify(_: Identity, payload: bytes) -> bytes:
            return _encode(await self._verify_locally(_decode_request(payload)))

        return {VERIFY: verify}

    async def verify(self, collection: int, index: int) -> dict[str, IndexReport | None]:
        """Return each node's report, None if it did not respond. Raises `ThemisServerError` if this node fails."""
        command = VerifyIndex(collection, index, self._memory_bytes_max)
        peers = [node for node in self._cluster_health.topology.nodes if node.node_id != self._node_id]
        local, *remote = await asyncio.gather(
            self._verify_locally(command), *[self._verify_on(node, command) for node in peers]
        )
        return {self._node_id: local, **{node.node_id: report for node, report in zip(peers, remote, strict=True)}}

    async def _verify_on(self, node: Node, command: VerifyIndex) -> IndexReport | None:
        try:
            return _decode_result(
                await self._calls.call(node, VERIFY, _encode(command), timeout_s=_TIMEOUT_S, lane="bulk")
            )
        except ThemisServerError:
            return None

    async def _verify_locally(self, command: VerifyIndex) -> IndexReport:
        """Verify an index in all local replicas; one verification runs at a time."""
        if not self._data.gateway.routing.replicas.by_shard:
            return IndexReport(0, 0, 0, 0, 0)
        request = QueryRequest(
            text="",
            params=b"{}",
            namespace="",
            rows_max=1,
            runtime_s=_TIMEOUT_S,
            memory_bytes_max=command.memory_bytes_max,
            idle_ttl_s=0,
            consistency=_ANY_REPLICA,
        )
        data = QueryDataService(
            self._data, request, self._data.gateway.read_session(_ANY_REPLICA, principal=SYSTEM), None
        )
        async with self._lock:
            worker = await self._workers.acquire()
            try:
                outcome = await worker.verify(command, data.serve)
            except WorkerLost:
                self._workers.kill(worker)
                raise not_ready("the worker process exited while it verified the index; retry") from None
            except BaseException:
                self._workers.kill(worker)
                raise
            self._workers.release(worker)
        if isinstance(outcome, IndexReport):
            return outcome
        if isinstance(outcome, RequestFailure) and outcome.code == ErrorCode.NOT_READY:
            raise not_ready(f"cannot verify the index: {outcome.detail}")
        reason = (
            outcome.detail if isinstance(outcome, RequestFailure) else f"the worker reported {type(outcome).__name__}"
        )
        raise ThemisServerError(ErrorCode.INTERNAL, f"cannot verify the index: {reason}")
