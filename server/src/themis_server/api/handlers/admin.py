"""What the console and operators see: the shards with their health, and the figures of a dashboard."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.admin.node_status import METRICS, STATUS, decode_status, encode_status_request
from themis_server.api.answer import Answer
from themis_server.api.call import Call
from themis_server.api.handlers.cluster import unreachable_nodes
from themis_server.api.routes import Handler
from themis_server.clock import Clock
from themis_server.gateway.cluster_health import ClusterHealth
from themis_server.gateway.node_calls import NodeCalls
from themis_server.gateway.scan import Scanner
from themis_server.metadata.catalog import Catalog
from themis_server.metadata.topology import Node, Shard, TopologyView
from themis_server.metadata.transitions import node_not_found
from themis_server.observability.history import HISTORY_METRICS, INTERVAL_MS, MINUTES_MAX, Row, remap_columns, step_of
from themis_server.observability.instruments import Instruments, OperationMetrics
from themis_server.observability.monitors import Monitors
from themis_server.observability.process import read_process
from themis_server.peer.identity import Identity
from themis_server.replication.views import GroupStatus

_encode = msgspec.json.Encoder().encode
_DATABASES = ("raft", "data")
HISTORY: Final = "node.history"
NAMED_HISTORY: Final = "node.named_history"
_UNNAMED: Final = list(HISTORY_METRICS)[:13]
"""The figures of `node.history`: who asks that way can read no others."""
_MINUTES_OF: Final = {"m": 1, "h": 60, "d": 1440}
_DIGITS: Final = 3
_MINUTES: Final = 15
_encode_pack: Final = msgspec.msgpack.Encoder().encode
_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_minutes: Final = msgspec.msgpack.Decoder(int).decode


class _Named(msgspec.Struct):
    names: list[str]
    rows: tuple[Row, ...]


_told: Final = msgspec.msgpack.Decoder(_Named | tuple[Row, ...]).decode


class AdminHandlers:
    """Serves the administration."""

    def __init__(
        self,
        node_id: str,
        topology: TopologyView,
        catalog: Catalog,
        listing: Scanner,
        groups: Callable[[], Awaitable[Sequence[GroupStatus]]],
        standing: ClusterHealth,
        calls: NodeCalls,
        instruments: Instruments,
        monitors: Monitors,
        clock: Clock,
    ) -> None:
        """Prepare.

        Args:
            node_id: this node.
            topology: the topology as this node knows it.
            catalog: which collections there are.
            listing: counts them.
            groups: asks the driver how its groups are.
            standing: who leads and how the nodes are.
            calls: asks other nodes.
            instruments: what this node counts.
            monitors: the series of the last minutes.
            clock: for the uptime, which begins now.
        """
        self._node_id = node_id
        self._topology = topology
        self._catalog = catalog
        self._listing = listing
        self._groups = groups
        self._standing = standing
        self._calls = calls
        self._instruments = instruments
        self._monitors = monitors
        self._clock = clock
        self._started_s = clock.monotonic_s()

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"adminTopology": self.topology, "adminMetrics": self.metrics, "adminHistory": self.history}

    def methods(self) -> Mapping[str, Callable[[Identity, bytes], Awaitable[bytes]]]:
        """Return the methods for other nodes: the rows of so many minutes, without and with the names of figures."""

        async def history(_: Identity, payload: bytes) -> bytes:
            return _encode_pack(remap_columns(self._rows(_minutes(payload)), list(HISTORY_METRICS), _UNNAMED))

        async def named(_: Identity, payload: bytes) -> bytes:
            return _encode_pack(_Named(list(HISTORY_METRICS), self._rows(_minutes(payload))))

        return {HISTORY: history, NAMED_HISTORY: named}

    async def topology(self, call: Call) -> Answer:
        """Answer the shards with their places, ranges and counts."""
        call.query()
        topology = self._topology.current
        collections = [each for named in self._catalog.collections.values() for each in named.values()]
        # Nodes are asked, too: without its majority the metadata calls nobody down any more.
        counts, statuses = await asyncio.gather(
            self._listing.shard_totals(collections),
            self._calls.read_each(self._others(), STATUS, encode_status_request(()), decode_status),
        )
        down = {node.node_id for node in topology.nodes if self._standing.health(node.node_id).health == "down"}
        silent = {node_id for node_id, status in statuses.items() if status is None}
        body = models.AdminTopology(
            epoch=topology.epoch,
            shards=[self._shard(shard, counts.get(shard.shard_id)) for shard in topology.shards],
            unreachable=unreachable_nodes(self._calls.unreachable(node_id) for node_id in sorted(down | silent)),
        )
        return Answer(200, _encode(body))

    def _shard(self, shard: Shard, key_count: int | None) -> models.AdminShard:
        nodes = {node.node_id: node for node in self._topology.current.nodes}
        leader = self._standing.leader(shard.group)
        primary = None if leader is None else nodes.get(leader.node_id)
        places = [nodes[place.node_id] for place in shard.replicas if place.node_id in nodes]
        datacenters = [node.datacenter for node in (primary, *places) if node is not None]
        return models.AdminShard(
            shard_id=shard.shard_id,
            primary_endpoint=None if primary is None else primary.endpoint,
            replicas=[node.endpoint for node in places],
            health=self._standing.shard_health(shard),
            datacenter=datacenters[0] if datacenters else "",
            token_ranges=[
                models.TokenRange(start=f"{start:016x}", end=f"{end:016x}")
                for start, end in self._topology.table.ranges(shard.shard_id)
            ],
            key_count=key_count or 0,
            key_count_known=None if key_count is not None else False,
        )

    async def metrics(self, call: Call) -> Answer:
        """Answer the last minutes as series, and totals since the start, of this node or of the one that is named."""
        query = call.query()
        node_id = str(query.get("node_id", self._node_id))
        figures = await self._figures_from(node_id)
        if "span" not in query and "nodes" not in query:
            return Answer(200, figures)
        span = str(query.get("span", f"{_MINUTES}m"))
        minutes = min(int(span[:-1]) * _MINUTES_OF[span[-1]], MINUTES_MAX)
        history = await self._history(minutes, only=None if "nodes" in query else node_id)
        return Answer(200, _encode({**_members(figures), "history": history}))

    async def _figures_from(self, node_id: str) -> bytes:
        if node_id == self._node_id:
            return await self.figures()
        node = self._topology.current.node(node_id)
        if node is None:
            raise node_not_found(node_id)
        return await self._calls.read(node, METRICS, b"")

    async def figures(self) -> bytes:
        """Return the figures of this node as JSON."""
        rows = self._rows(_MINUTES)
        throughput, latency = [list(HISTORY_METRICS).index(name) for name in ("requests_per_s", "p95_ms")]
        operations = sorted(self._instruments.operations(), key=lambda operation: operation.operation)
        body = models.AdminMetrics(
            node_id=self._node_id,
            timestamp_ms=self._clock.unix_ms(),
            interval_ms=INTERVAL_MS,
            query_latency_p95=_points(rows, latency),
            throughput=_points(rows, throughput),
            operations=[_figures(operation) for operation in operations if operation.requests],
            storage=_figures_of(self._storage()),
            raft=_figures_of(self._raft(await self._groups())),
            process=_figures_of(self._process()),
        )
        return _encode(body)

    async def history(self, call: Call) -> Answer:
        """Answer what all nodes have done in a span of time; who does not answer is named."""
        minutes = call.query()["minutes"]
        assert isinstance(minutes, int)
        return Answer(200, _encode(await self._history(minutes)))

    async def _history(self, minutes: int, *, only: str | None = None) -> models.AdminHistory:
        others = [node for node in self._others() if only in (None, node.node_id)]
        known = await self._calls.read_each(others, NAMED_HISTORY, _encode_pack(minutes), _rows, formerly=HISTORY)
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
        figures: dict[str, object] = {}
        for database in _DATABASES:
            for name, value in self._instruments.rocksdb.read(database).items():
                figures[f"{database}_{name}"] = value
        return figures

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
            "proposals_in_flight": self._instruments.proposals_in_flight.current(),
        }

    def _process(self) -> dict[str, object]:
        figures = read_process()
        return {
            "cpu_seconds_total": round(figures.cpu_s, 3),
            "rss_bytes": figures.rss_bytes,
            "open_fds": figures.open_fds,
            "uptime_s": round(self._clock.monotonic_s() - self._started_s, 1),
        }


def _rows(answer: bytes) -> tuple[Row, ...]:
    told = _told(answer)
    named = told if isinstance(told, _Named) else _Named(_UNNAMED, told)
    return remap_columns(named.rows, named.names, list(HISTORY_METRICS))


def _points(rows: Sequence[Row], at: int) -> list[models.Point]:
    return [
        models.Point(timestamp=end_ms, value=value) for end_ms, figures in rows if (value := figures[at]) is not None
    ]


def _history_of(node_id: str, rows: Sequence[Row]) -> models.NodeHistory:
    columns = list(zip(*[figures for _, figures in rows], strict=True)) or [()] * len(HISTORY_METRICS)
    figures = {
        name: [None if value is None else round(value, _DIGITS) for value in column]
        for name, column in zip(HISTORY_METRICS, columns, strict=True)
    }
    return models.NodeHistory(node_id=node_id, timestamps=[end_ms for end_ms, _ in rows], figures=_figures_of(figures))


def _figures_of(values: Mapping[str, object]) -> msgspec.Raw:
    return msgspec.Raw(_encode(values))


def _figures(operation: OperationMetrics) -> models.OperationFigures:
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
