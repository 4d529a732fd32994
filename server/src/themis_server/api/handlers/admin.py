"""Dashboard endpoints for the console and operators: shard health, node metrics and their history."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.admin.node_status import METRICS, STATUS, decode_status, encode_status_request
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.handlers.cluster import unreachable_nodes
from themis_server.api.messages.response import Response
from themis_server.clock import Clock
from themis_server.gateway.reads.scan import Scanner
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.topology.model import CurrentTopology, Node, Shard
from themis_server.metadata.topology.transitions import node_not_found
from themis_server.observability.history import HISTORY_METRICS, INTERVAL_MS, MINUTES_MAX, Row, remap_columns, step_of
from themis_server.observability.instruments import Instruments, OperationMetrics
from themis_server.observability.metrics import value_of
from themis_server.observability.monitors import Monitors
from themis_server.observability.process import read_process
from themis_server.peer.identity import Identity
from themis_server.replication.views import GroupStatus

_encode = msgspec.json.Encoder().encode
_DATABASES = ("raft", "data")
NAMED_HISTORY: Final = "node.named_history"
_MINUTES_OF: Final = {"m": 1, "h": 60, "d": 1440}
_DIGITS: Final = 3
_MINUTES: Final = 15
_encode_pack: Final = msgspec.msgpack.Encoder().encode
_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_minutes: Final = msgspec.msgpack.Decoder(int).decode


class _NamedRows(msgspec.Struct):
    names: list[str]
    rows: tuple[Row, ...]


_decode_history: Final = msgspec.msgpack.Decoder(_NamedRows).decode


class AdminHandlers:
    """Handlers for the dashboard operations."""

    def __init__(
        self,
        node_id: str,
        topology: CurrentTopology,
        catalog: Catalog,
        listing: Scanner,
        groups: Callable[[], Awaitable[Sequence[GroupStatus]]],
        cluster_health: ClusterHealth,
        calls: NodeCalls,
        instruments: Instruments,
        monitors: Monitors,
        clock: Clock,
    ) -> None:
        """Store the dependencies.

        Args:
            node_id: this node.
            topology: this node's view of the topology.
            catalog: lists the collections.
            listing: counts their entities.
            groups: returns the status of the local Raft groups.
            cluster_health: reports leaders and node health.
            calls: sends RPCs to other nodes.
            instruments: this node's metrics.
            monitors: the recent metrics history.
            clock: for the uptime, which starts now.
        """
        self._node_id = node_id
        self._topology = topology
        self._catalog = catalog
        self._listing = listing
        self._groups = groups
        self._cluster_health = cluster_health
        self._calls = calls
        self._instruments = instruments
        self._monitors = monitors
        self._clock = clock
        self._started_s = clock.monotonic_s()

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"adminTopology": self.topology, "adminMetrics": self.metrics, "adminHistory": self.history}

    def methods(self) -> Mapping[str, Callable[[Identity, bytes], Awaitable[bytes]]]:
        """Return the peer RPC handlers: the metrics history."""

        async def named(_: Identity, payload: bytes) -> bytes:
            return _encode_pack(_NamedRows(list(HISTORY_METRICS), self._rows(_minutes(payload))))

        return {NAMED_HISTORY: named}

    async def topology(self, call: Call) -> Response:
        """Return the shards with their replicas, token ranges and key counts."""
        call.query()
        topology = self._topology.current
        collections = [each for named in self._catalog.collections.values() for each in named.values()]
        # Also probe the nodes: without a quorum, the metadata no longer marks any as down.
        counts, statuses = await asyncio.gather(
            self._listing.shard_totals(collections),
            self._calls.read_each(self._others(), STATUS, encode_status_request(()), decode_status),
        )
        down = {node.node_id for node in topology.nodes if self._cluster_health.health(node.node_id).health == "down"}
        unreachable = {node_id for node_id, status in statuses.items() if status is None}
        body = models.AdminTopology(
            epoch=topology.epoch,
            shards=[self._shard(shard, counts.get(shard.shard_id)) for shard in topology.shards_in_service],
            unreachable=unreachable_nodes(self._calls.unreachable(node_id) for node_id in sorted(down | unreachable)),
        )
        return Response(200, _encode(body))

    def _shard(self, shard: Shard, key_count: int | None) -> models.AdminShard:
        nodes = {node.node_id: node for node in self._topology.current.nodes}
        leader = self._cluster_health.leader(shard.group)
        primary = None if leader is None else nodes.get(leader.node_id)
        replica_nodes = [nodes[replica.node_id] for replica in shard.replicas if replica.node_id in nodes]
        datacenters = [node.datacenter for node in (primary, *replica_nodes) if node is not None]
        return models.AdminShard(
            shard_id=shard.shard_id,
            primary_endpoint=None if primary is None else primary.endpoint,
            replicas=[node.endpoint for node in replica_nodes],
            health=self._cluster_health.shard_health(shard),
            datacenter=datacenters[0] if datacenters else "",
            token_ranges=[
                models.TokenRange(start=f"{start:016x}", end=f"{end:016x}")
                for start, end in self._topology.table.ranges(shard.shard_id)
            ],
            key_count=key_count or 0,
            key_count_known=False if key_count is None and shard.shard_id in self._topology.shard_map.groups else None,
        )

    async def metrics(self, call: Call) -> Response:
        """Return recent time series and totals since startup, for this node or the named one."""
        query = call.query()
        node_id = str(query.get("node_id", self._node_id))
        metrics = await self._metrics_from(node_id)
        if "span" not in query and "nodes" not in query:
            return Response(200, metrics)
        span = str(query.get("span", f"{_MINUTES}m"))
        minutes = min(int(span[:-1]) * _MINUTES_OF[span[-1]], MINUTES_MAX)
        history = await self._history(minutes, only=None if "nodes" in query else node_id)
        return Response(200, _encode({**_members(metrics), "history": history}))

    async def _metrics_from(self, node_id: str) -> bytes:
        if node_id == self._node_id:
            return await self.local_metrics()
        node = self._topology.current.node(node_id)
        if node is None:
            raise node_not_found(node_id)
        return await self._calls.read(node, METRICS, b"")

    async def local_metrics(self) -> bytes:
        """Return this node's metrics as JSON."""
        rows = self._rows(_MINUTES)
        throughput, latency = [list(HISTORY_METRICS).index(name) for name in ("requests_per_s", "p95_ms")]
        operations = sorted(self._instruments.operations(), key=lambda operation: operation.operation)
        body = models.AdminMetrics(
            node_id=self._node_id,
            timestamp_ms=self._clock.unix_ms(),
            interval_ms=INTERVAL_MS,
            query_latency_p95=_points(rows, latency),
            throughput=_points(rows, throughput),
            operations=[_operation_metrics(operation) for operation in operations if operation.requests],
            storage=_raw_json(self._storage()),
            raft=_raw_json(self._raft(await self._groups())),
            process=_raw_json(self._process()),
        )
        return _encode(body)

    async def history(self, call: Call) -> Response:
        """Return the metrics history of all nodes, naming those that did not respond."""
        minutes = call.query()["minutes"]
        assert isinstance(minutes, int)
        return Response(200, _encode(await self._history(minutes)))

    async def _history(self, minutes: int, *, only: str | None = None) -> models.AdminHistory:
        others = [node for node in self._others() if only in (None, node.node_id)]
        known = await self._calls.read_each(others, NAMED_HISTORY, _encode_pack(minutes), _rows)
        if only in (None, self._node_id):
            known[self._node_id] = self._rows(minutes)
        return models.AdminHistory(
            step_ms=step_of(minutes),
            nodes=[_history_of(node_id, rows) for node_id, rows in sorted(known.items()) if rows is not None],
            missing=sorted([node_id for node_id, rows in known.items() if rows is None]),
        )

    def _others(self) -> list[Node]:
        return [node for node in self._topology.current.nodes if node.node_id != self._node_id]

    def _rows(self, minutes: int) -> tuple[Row, ...]:
        return self._monitors.history.rows(minutes, self._clock.unix_ms())

    def _storage(self) -> dict[str, object]:
        metrics: dict[str, object] = {}
        for database in _DATABASES:
            for name, value in self._instruments.rocksdb.read(database).items():
                metrics[f"{database}_{name}"] = value
        return metrics

    def _raft(self, groups: Sequence[GroupStatus]) -> dict[str, object]:
        syncs = self._instruments.log_fsync_seconds.snapshot()
        entries = self._instruments.log_batch_entries.snapshot()
        return {
            "groups": len(groups),
            "groups_led": sum(group.role == "leader" for group in groups),
            "log_entries": sum(group.log_entries for group in groups),
            "log_bytes": sum(group.log_bytes for group in groups),
            "fsyncs_total": syncs.count,
            "entries_per_fsync_avg": round(entries.sum / entries.count, 2) if entries.count else 0.0,
            "proposals_in_flight": int(value_of(self._instruments.proposals_in_flight)),
        }

    def _process(self) -> dict[str, object]:
        metrics = read_process()
        return {
            "cpu_seconds_total": round(metrics.cpu_s, 3),
            "rss_bytes": metrics.rss_bytes,
            "open_fds": metrics.open_fds,
            "uptime_s": round(self._clock.monotonic_s() - self._started_s, 1),
        }


def _rows(payload: bytes) -> tuple[Row, ...]:
    named = _decode_history(payload)
    return remap_columns(named.rows, named.names, list(HISTORY_METRICS))


def _points(rows: Sequence[Row], at: int) -> list[models.Point]:
    return [
        models.Point(timestamp=end_ms, value=value) for end_ms, metrics in rows if (value := metrics[at]) is not None
    ]


def _history_of(node_id: str, rows: Sequence[Row]) -> models.NodeHistory:
    columns = list(zip(*[metrics for _, metrics in rows], strict=True)) or [()] * len(HISTORY_METRICS)
    metrics = {
        name: [None if value is None else round(value, _DIGITS) for value in column]
        for name, column in zip(HISTORY_METRICS, columns, strict=True)
    }
    return models.NodeHistory(node_id=node_id, timestamps=[end_ms for end_ms, _ in rows], figures=_raw_json(metrics))


def _raw_json(values: Mapping[str, object]) -> msgspec.Raw:
    return msgspec.Raw(_encode(values))


def _operation_metrics(operation: OperationMetrics) -> models.OperationFigures:
    durations = operation.durations()
    p50, p95, p99 = ((durations.quantile(q) or 0.0) * 1000 for q in (0.5, 0.95, 0.99))
    return models.OperationFigures(
        operation=operation.operation,
        requests=operation.requests,
        errors=operation.errors,
        p50_ms=round(p50, 3),
        p95_ms=round(p95, 3),
        p99_ms=round(p99, 3),
    )
