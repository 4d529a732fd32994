"""System endpoints: topology, version, health, metrics and the OpenAPI document."""

from __future__ import annotations

import re
import zlib
from collections.abc import Awaitable, Callable, Mapping
from importlib import resources
from time import perf_counter

import msgspec
from xxhash import xxh3_128_hexdigest

from themis_server import __version__
from themis_server._generated import models
from themis_server._generated.operations import API_VERSION
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import matches_etag
from themis_server.api.messages.response import Response
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.metadata.topology import packed_tokens
from themis_server.metadata.topology.model import CurrentTopology, Node, Shard, Topology
from themis_server.observability.instruments import Instruments

FEATURES = (
    "entity",
    "batch",
    "catalog",
    "conditional",
    "idempotency",
    "listing",
    "topology",
    "consistency",
    "sessions",
    "cluster",
    "query",
    "files",
    "names",
)

# A parameter of Accept, because earlier releases reject unknown query parameters and, under CORS, unknown headers.
_HELD_TABLE = re.compile(r';\s*token-table="?([^\s;,"]*)', re.IGNORECASE)

_encode = msgspec.json.Encoder().encode


class SystemHandlers:
    """Handlers for the system endpoints."""

    def __init__(
        self,
        topology: CurrentTopology,
        cluster_health: ClusterHealth,
        why_not_ready: Callable[[], str | None],
        instruments: Instruments,
        why_not_caught_up: Callable[[], Awaitable[str | None]],
    ) -> None:
        self._why_not_caught_up = why_not_caught_up
        self._topology = topology
        self._cluster_health = cluster_health
        self._why_not_ready = why_not_ready
        self._instruments = instruments
        self._openapi = resources.files("themis_server._generated").joinpath("openapi.json").read_bytes()

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "getTopology": self.topology,
            "getVersion": self.version,
            "getLive": self.live,
            "getReady": self.ready,
            "getMetrics": self.metrics,
            "getOpenapi": self.openapi,
        }

    async def topology(self, call: Call) -> Response:
        """Return the topology; with after_epoch, long-poll for a newer one."""
        query = call.query()
        after_epoch, wait_ms = query.get("after_epoch"), query.get("wait_ms", 0)
        assert isinstance(wait_ms, int)
        asked = _HELD_TABLE.search(call.header_list("Accept") or "")
        held = None if asked is None else asked[1]
        if isinstance(after_epoch, int):
            began_s = perf_counter()
            if await call.while_permitted(self._topology.wait_newer(after_epoch, wait_ms / 1000)):
                response = self._changed_topology(call, held)
            else:
                response = Response(304, head=_cache_headers(self._etag(held), held))
            response.waited_s = perf_counter() - began_s
            return response
        return self._changed_topology(call, held)

    def _changed_topology(self, call: Call, held: str | None) -> Response:
        """`held` is the id of the client's token table; None if it does not read packed tables."""
        # Compute the ETag first: a concurrent leader change is then in the body but not the tag, and is sent again.
        etag = self._etag(held)
        condition = call.header_list("If-None-Match")
        if condition is not None and matches_etag(condition, etag):
            return Response(304, head=_cache_headers(etag, held))
        return Response(200, _encode(self._wire(self._topology.current, held)), _cache_headers(etag, held))

    def _etag(self, held: str | None) -> str:
        # Leaders, terms and health change without a new epoch, so they are part of the ETag.
        topology = self._topology.current
        leaders = [self._cluster_health.leader(shard.group) for shard in topology.shards]
        parts = ["-" if leader is None else f"{leader.node_id}:{leader.term}" for leader in leaders]
        parts += [self._cluster_health.health(node.node_id).health for node in topology.nodes]
        if held is not None:
            parts.append("packed")
        return f'"{topology.epoch}-{zlib.crc32(" ".join(parts).encode()):08x}"'

    def _wire(self, topology: Topology, held: str | None) -> models.Topology:
        return models.Topology(
            epoch=topology.epoch,
            nodes=[self._node(node) for node in sorted(topology.nodes, key=lambda node: node.node_id)],
            shards=[self._shard(shard) for shard in topology.shards_in_service],
            tokens=list(topology.tokens) if held is None else [],
            token_table=None if held is None else _token_table(topology, held),
            cluster_id=topology.cluster or None,
            fully_replicated=topology.fully_replicated or None,
        )

    def _node(self, node: Node) -> models.Node:
        return models.Node(
            node_id=node.node_id,
            endpoint=node.endpoint,
            datacenter=node.datacenter,
            rack=node.rack,
            state=node.state,
            version=node.version,
            health=self._cluster_health.health(node.node_id).health,
            kind=node.kind,
        )

    def _shard(self, shard: Shard) -> models.Shard:
        leader = self._cluster_health.leader(shard.group)
        return models.Shard(
            shard_id=shard.shard_id,
            leader=None if leader is None else leader.node_id,
            leader_term=None if leader is None else leader.term,
            replicas=[models.Replica(node_id=replica.node_id, role=replica.role) for replica in shard.replicas],
        )

    async def version(self, call: Call) -> Response:
        """Return the server and API versions."""
        call.query()
        return Response(200, _encode(models.VersionInfo(server=__version__, api=API_VERSION, features=list(FEATURES))))

    async def live(self, call: Call) -> Response:
        """Liveness probe: the process is running."""
        call.query()
        return self._healthy()

    async def ready(self, call: Call) -> Response:
        """Readiness probe: the node accepts requests, and with `caught_up` has rejoined its cluster."""
        must_have_caught_up = call.query().get("caught_up")
        reason = self._why_not_ready()
        if reason is None and must_have_caught_up:
            reason = await self._why_not_caught_up()
        if reason == "stopping":
            raise ThemisServerError(ErrorCode.SHUTTING_DOWN, "the node is stopping", retry_after_s=1)
        if reason is not None:
            raise not_ready(reason)
        return self._healthy()

    def _healthy(self) -> Response:
        return Response(200, _encode(models.Health(status="ok", cluster_id=self._topology.current.cluster or None)))

    async def metrics(self, call: Call) -> Response:
        """Return the metrics in Prometheus' text format."""
        call.query()
        return Response(200, self._instruments.render(), media_type="text/plain; version=0.0.4; charset=utf-8")

    async def openapi(self, call: Call) -> Response:
        """Return the OpenAPI document that this server was built from."""
        call.query()
        return Response(200, self._openapi, "Cache-Control: public, max-age=3600\r\n")


def _token_table(topology: Topology, held: str) -> models.PackedTokenTable:
    packed = packed_tokens.pack(topology.tokens)
    # A digest, not `tokens_since`: another cluster at the same address has the same epochs.
    table_id = xxh3_128_hexdigest(packed.encode())
    return models.PackedTokenTable(id=table_id, packed=None if held == table_id else packed)


def _cache_headers(etag: str, held: str | None) -> str:
    # A browser must not give a response without the table to a client that has none.
    return f"ETag: {etag}\r\nCache-Control: private, {'no-cache' if held is None else 'no-store'}\r\n"
