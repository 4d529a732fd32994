"""Connects the admission controller to the node's threads, to the other nodes and to the metrics.

admission.share   the share of the time that this node grants to background work
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from functools import partial
from typing import Final

import msgspec

from themis_server.admission.limiter import INITIAL_SHARE
from themis_server.admission.probes import LoopProbe, probing
from themis_server.errors import ThemisServerError
from themis_server.node.wiring.components import Components
from themis_server.observability.metrics import set_total
from themis_server.peer import Handler
from themis_server.peer.identity import Identity

SHARE: Final = "admission.share"
JOB_OPERATIONS: Final = frozenset(
    {
        "adminRestore",
        "adminRestoreChunk",
        "adminRebalanceStatus",
        "getDetachedQuery",
        "getExport",
        "getImport",
        "getJob",
        "getPlacement",
        "listJobs",
    }
)
"""These drive a job or wait for one, so their callers gain nothing if it slows down."""


class AdmissionService:
    """Runs the node's admission controller. Event loop only."""

    def __init__(self, components: Components, child_requests: Callable[[], int]) -> None:
        self._child_requests = child_requests
        self._components = components
        self._host = components.shards.routing.local_host
        self._controller = self._host.admission
        self._requests = self._http_requests = self._shard_requests = 0
        components.instruments.registry.before_scrape(self._update_metrics)

    def _update_metrics(self) -> None:
        metrics, controller = self._components.instruments, self._controller
        metrics.admission_share.set(controller.share)
        set_total(metrics.admission_request_delay, controller.request_delay_s)
        for state, by_kind in (("working", controller.worked_s), ("paused", controller.paused_s)):
            for kind, seconds in by_kind.items():
                set_total(metrics.admission_job_seconds.labels(kind, state), seconds)

    def handlers(self) -> dict[str, Handler]:
        """Return the peer methods."""

        async def share(_: Identity, __: bytes) -> bytes:
            return msgspec.msgpack.encode(self._controller.share_with())

        return {SHARE: share}

    async def run(self) -> None:
        """Run the controller until canceled."""
        probes = [LoopProbe(asyncio.get_running_loop(), self._count_requests), self._components.raft_probe]
        share_min = self._components.config.limits.background_share_min
        await self._controller.run(partial(probing, probes), self._fetch_share, share_min)

    def _count_requests(self) -> int:
        """Requests come from clients and from other nodes. Many of the former are in both counts."""
        operations = self._components.instruments.operations()
        served = sum([one.requests for one in operations if one.operation not in JOB_OPERATIONS])
        http, shard = served - self._child_requests(), self._host.requests
        self._requests += max(http - self._http_requests, shard - self._shard_requests)
        self._http_requests, self._shard_requests = http, shard
        return self._requests

    async def _fetch_share(self, node_id: str) -> float:
        components = self._components
        node = components.topology.current.node(node_id)
        if (
            node is None
            or node_id == components.config.node.id
            or components.cluster_health.health(node_id).health == "down"
        ):
            return 1.0
        try:
            return msgspec.msgpack.decode(await components.node_calls.read(node, SHARE, b""), type=float)
        except ThemisServerError:  # it is starting, or is too busy to answer
            return max(INITIAL_SHARE, components.config.limits.background_share_min)
