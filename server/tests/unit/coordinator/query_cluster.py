"""In-process nodes with the whole coordinator. They share one pool of real workers, which read through them."""

from __future__ import annotations

import signal
from collections.abc import AsyncIterator, Callable
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import msgspec

from server.tests.unit.coordinator.database import ServedState, data_services
from server.tests.unit.inprocess import SHARDS, InProcess
from server.tests.unit.inprocess_cluster import InProcessCluster
from themis_server.clock import SystemClock
from themis_server.coordinator.cluster_queries import ClusterQueries
from themis_server.coordinator.forwarding import ForwardedQueries, QueryForwarder
from themis_server.coordinator.query_manager import QueryManager
from themis_server.coordinator.request import QueryLimits, QueryRequest
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.gateway.shards.local_state import LocalState
from themis_server.observability.instruments import Instruments
from themis_server.observability.metrics import value_of
from themis_server.storage.errors import EngineError
from themis_server.worker.pool import WorkerPool

_LIMITS = QueryLimits(
    running_max=8,
    waiting_max=8,
    cursors_max=8,
    wait_s=30,
    batch_bytes_max=1 << 20,
    row_bytes_max=1 << 20,
    memory_total_bytes_max=1 << 40,
    result_cache_bytes_max=1 << 20,
    slow_s=1e-9,
    inline_s=60,
)


class _WithoutFiles(ServedState):
    def sequence_number(self) -> int:
        raise EngineError("the state is in memory")


class QueryNode:
    """The coordinator of one node."""

    def __init__(self, cluster: InProcessCluster, node: InProcess, workers: WorkerPool) -> None:
        self.id, self.node, self.instruments = node.me.node_id, node, Instruments("0.5.0")
        data = replace(data_services(node, node.gateway), local_state=LocalState(self.id, _WithoutFiles()))
        self.manager = QueryManager(self.id, workers, data, _LIMITS, SystemClock(), self.instruments)
        calls = NodeCalls(cluster.wires[self.id], SystemClock())
        self.queries = ClusterQueries(self.id, self.manager, SimpleNamespace(topology=cluster.topology), calls)
        self.manager.runner = self.queries
        self.forwarder = QueryForwarder(self.manager, node.gateway, calls, SystemClock())
        node.handlers = {
            **node.handlers,
            **self.queries.handlers(),
            **ForwardedQueries(self.manager, node.gateway).handlers(),
        }
        self.session = ""

    async def run(self, text: str, params: dict[str, Any] | None = None, **options: Any) -> dict[str, Any]:
        """Return the first response to a query."""
        options = {"namespace": "app", "rows_max": 1000, "runtime_s": 60, "idle_ttl_s": 60, **options}
        request = QueryRequest(text=text, params=msgspec.json.encode(params or {}), memory_bytes_max=1 << 29, **options)
        first = await self.forwarder.run(request)
        self.session = first.session
        return msgspec.json.decode(first.body)

    def count(self, outcome: str) -> float:
        """Return how many queries have `ended` on a worker, or were `brief` or `remembered`."""
        return value_of(self.instruments.queries.labels(outcome))


def routing_of(result: dict[str, Any]) -> tuple[str, int, int, int]:
    routing = result["extra"]["stats"]["routing"]
    return routing["strategy"], routing["shards"], routing["nodes"], routing["rounds"]


def _is_hosted(node_id: str, group: int) -> bool:
    return not group or (int(node_id[-1]) - group) % 5 < 3


def five_nodes(directory: Path) -> AbstractAsyncContextManager[tuple[InProcessCluster, list[QueryNode]]]:
    """Node n leads shard n, which the next two nodes follow; the fifth leads none."""
    return query_nodes(directory, 5, _is_hosted, leaders=5)


@asynccontextmanager
async def query_nodes(
    directory: Path, count: int, hosted: Callable[[str, int], bool], *, leaders: int
) -> AsyncIterator[tuple[InProcessCluster, list[QueryNode]]]:
    """The first nodes take turns at leading the shards."""
    handler = signal.getsignal(signal.SIGALRM)
    workers = WorkerPool(directory, idle_max=8, keep_bytes_max=1 << 30)
    async with InProcessCluster(hosted=hosted, racks=("rack",) * count) as cluster:
        for group in range(1, SHARDS + 1):
            await cluster.move(group, cluster.nodes[f"node-{(group - 1) % leaders + 1}"])
        for node in cluster.nodes.values():
            await node.go_by_newest_rules()
        cluster.tick_s = 0.05  # waiting for a worker then costs few heartbeats
        nodes = [QueryNode(cluster, node, workers) for node in cluster.nodes.values()]
        try:
            yield cluster, nodes
        finally:
            for one in nodes:
                await one.manager.close(0)
            signal.signal(signal.SIGALRM, handler)
