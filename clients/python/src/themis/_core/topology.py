"""The client's indexed view of the cluster topology: which shard owns a hash, and which nodes hold it.

A `TopologyView` is an immutable snapshot of one epoch, built from GET /topology; the router holds the newest. Its
leaders are only claims, because leadership changes without a new epoch: `leaders` decides which is current.
"""

from __future__ import annotations

import re
from typing import Final, NamedTuple

import msgspec

from themis._core.leaders import LeaderClaim
from themis._generated.models import Node, Shard, Topology
from themis.placement import TokenTable
from themis.transport.message import Endpoint

__all__ = ["NodeInfo", "ShardNodes", "TopologyView"]

_RELEASE_MIN: Final = (0, 7)
_RELEASE: Final = re.compile(r"([0-9]{1,9})\.([0-9]{1,9})")
_decoder = msgspec.json.Decoder(Topology)


class NodeInfo(NamedTuple):
    """A node's location and health.

    `is_down`: the cluster has lost contact with it. `is_degraded`: it serves requests but has a problem.
    """

    endpoint: Endpoint
    datacenter: str
    rack: str
    is_down: bool
    is_degraded: bool


class ShardNodes(NamedTuple):
    """The nodes of one shard: its claimed leader, all replicas, and the voters."""

    claim: LeaderClaim
    replicas: tuple[NodeInfo, ...]
    voters: tuple[NodeInfo, ...]


class TopologyView:
    """One epoch of the topology, indexed."""

    __slots__ = (
        "_by_id",
        "_table",
        "cluster_id",
        "epoch",
        "etag",
        "nodes",
        "shards",
        "table_id",
        "topology",
    )

    def __init__(self, topology: Topology, etag: str | None = None, held: TopologyView | None = None) -> None:
        """`held` is the view whose `table_id` the request named."""
        self.etag = etag
        self.topology = topology
        self.epoch = topology.epoch
        self.cluster_id = topology.cluster_id
        self._by_id = {node.node_id: _node_info(node) for node in topology.nodes}
        self.nodes: tuple[NodeInfo, ...] = tuple(self._by_id.values())
        self.table_id = None if topology.token_table is None else topology.token_table.id
        self._table: TokenTable = self._read_table(topology, held)
        self.shards = {shard.shard_id: self._shard_nodes(shard) for shard in topology.shards}
        unlisted = [shard_id for shard_id in self._table.shard_ids() if shard_id not in self.shards]
        if unlisted:
            raise ValueError(f"the token table names shards that are not listed: {', '.join(unlisted[:3])}")

    @classmethod
    def decode(cls, body: bytes, etag: str | None = None, held: TopologyView | None = None) -> TopologyView:
        """Decode the body of GET /topology. Raises ValueError (which includes msgspec's errors) if it is invalid."""
        return cls(_decoder.decode(body), etag, held)

    @staticmethod
    def _read_table(topology: Topology, held: TopologyView | None) -> TokenTable:
        sent = topology.token_table
        if sent is None:
            return TokenTable.from_wire(topology.tokens)
        if sent.packed is not None:
            return TokenTable.from_packed(sent.packed)
        if held is None or held.table_id != sent.id:
            raise ValueError("it omits a token table that this client does not have")
        return held._table

    def refusal(self) -> str | None:
        """Return why this SDK cannot use the cluster; None if it can. A version that does not parse passes."""
        if (node := self.node_before(_RELEASE_MIN)) is None:
            return None
        return (
            f"node {node.node_id} runs ThemisDB {node.version}, but this SDK needs "
            f"{_RELEASE_MIN[0]}.{_RELEASE_MIN[1]} or later: upgrade the cluster, or use an SDK of its release"
        )

    def node_before(self, wanted: tuple[int, int]) -> Node | None:
        """Return a node of an earlier release, if there is one."""
        for node in self.topology.nodes:
            release = _RELEASE.match(node.version)
            if release is not None and (int(release[1]), int(release[2])) < wanted:
                return node
        return None

    def shard_of(self, key_hash: int) -> str:
        """The shard that owns a hash."""
        return self._table.shard_for_hash(key_hash)

    def endpoint_of(self, node_id: str) -> Endpoint | None:
        """Return the endpoint of a node; None if it is unknown."""
        node = self._by_id.get(node_id)
        return None if node is None else node.endpoint

    def _shard_nodes(self, shard: Shard) -> ShardNodes:
        known = [
            (self._by_id[replica.node_id], replica.role) for replica in shard.replicas if replica.node_id in self._by_id
        ]
        replicas = tuple(node for node, _ in known)
        leader = None if shard.leader is None else self.endpoint_of(shard.leader)
        claim = LeaderClaim(shard.shard_id, leader, shard.leader_term or 0, tuple(node.endpoint for node in replicas))
        return ShardNodes(claim, replicas, tuple(node for node, role in known if role != "learner"))


def _node_info(node: Node) -> NodeInfo:
    is_down = "down" in (node.health, node.state)
    return NodeInfo(Endpoint.parse(node.endpoint), node.datacenter, node.rack, is_down, node.health == "degraded")
