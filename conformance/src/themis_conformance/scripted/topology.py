"""The topology of a scripted cluster: nodes, shard leaders and epoch."""

from __future__ import annotations

import asyncio
import hashlib
import json
import zlib
from dataclasses import dataclass, field
from typing import Any

from themis_conformance.plan import NodePlan, ReplicasPlan, ServerPlan
from themis_conformance.ring import Ring, scripted_ring

__all__ = ["ClusterTopology", "node_id"]


def node_id(number: int) -> str:
    """The id of a node."""
    return f"node-{number}"


@dataclass
class ClusterTopology:
    """Nodes by number, their URLs, the replicas of the shards, and who leads them.

    Attributes:
        answer_epoch: Overrides the epoch in response headers.
        packing: Whether the token table is sent packed on request.
        terms: The Raft term of each shard, which grows when its leader moves.
        claims: Overrides the leader and term that a node reports for a shard.
        held: The last replicated version of each node whose replication is paused.
    """

    urls: list[str]
    ring: Ring
    epoch: int
    nodes: list[NodePlan]
    replicas: dict[str, ReplicasPlan]
    leaders: dict[str, int | None]
    terms: dict[str, int]
    fully_replicated: bool = False
    answer_epoch: int | None = None
    packing: bool = True
    claims: dict[tuple[int, str], tuple[int | None, int]] = field(default_factory=dict)
    held: dict[int, int] = field(default_factory=dict)
    changed: asyncio.Event = field(default_factory=asyncio.Event)

    @classmethod
    def of(cls, plan: ServerPlan, urls: list[str]) -> ClusterTopology:
        """Build the initial topology, assigning leaders round-robin."""
        shards = [f"shard_{number:03}" for number in range(1, plan.shards + 1)]
        everywhere = ReplicasPlan(tuple(range(plan.nodes)))
        replicas = {shard: plan.replicas.get(shard, everywhere) for shard in shards}
        leaders: dict[str, int | None] = {
            shard: replicas[shard].voters[index % len(replicas[shard].voters)] for index, shard in enumerate(shards)
        }
        nodes = [plan.labels.get(number, NodePlan()) for number in range(plan.nodes)]
        ring = Ring(scripted_ring(plan.shards).tokens)  # a copy, since moves change it
        return cls(urls, ring, plan.epoch, nodes, replicas, leaders, dict.fromkeys(shards, 1), plan.fully_replicated)

    def reported_epoch(self) -> int:
        """Return the epoch for response headers."""
        return self.epoch if self.answer_epoch is None else self.answer_epoch

    def lead(self, shard: str, number: int | None) -> None:
        """Set a shard's leader, or None for no leader. A new leader starts a new term."""
        if number is not None and number != self.leaders[shard]:
            self.terms[shard] += 1
        self.leaders[shard] = number

    def add_shard(self, shard: str, leader: int) -> None:
        """Add a shard that owns no tokens, with a voter on every node."""
        self.replicas[shard] = ReplicasPlan(tuple(range(len(self.nodes))))
        self.leaders[shard], self.terms[shard] = leader, 1

    def role_of(self, number: int, shard: str) -> str | None:
        """Return a node's role in a shard (leader, follower or learner), or None if it has no replica."""
        if self.leaders[shard] == number:
            return "leader"
        places = self.replicas[shard]
        return "follower" if number in places.voters else "learner" if number in places.learners else None

    def set_epoch(self, epoch: int) -> None:
        """Set the epoch and wake all waiters."""
        self.epoch = epoch
        self.changed.set()
        self.changed = asyncio.Event()

    async def wait_newer(self, epoch: int, timeout_s: float) -> bool:
        """Wait for an epoch greater than `epoch`. Return False on timeout."""
        try:
            async with asyncio.timeout(timeout_s):
                while self.epoch <= epoch:
                    await self.changed.wait()
        except TimeoutError:
            return False
        return True

    def etag(self, node: int) -> str:
        """Return an ETag that covers the epoch, the node states and the leaders that this node reports."""
        wire = self.to_wire(node)
        serialized = json.dumps([wire["nodes"], wire["shards"]])
        return f'"{self.epoch}-{zlib.crc32(serialized.encode()):08x}"'

    def to_wire(self, node: int, held: str | None = None) -> dict[str, Any]:
        """Build a node's response to GET /topology. `held` is the request's `token-table` parameter."""
        nodes = [
            {
                "node_id": node_id(number),
                "endpoint": url,
                "datacenter": plan.datacenter,
                "rack": plan.rack,
                "state": plan.state,
                "version": plan.version,
                "health": plan.health,
                "kind": plan.kind,
            }
            for number, (url, plan) in enumerate(zip(self.urls, self.nodes, strict=True))
        ]
        shards = [self._shard(shard, node) for shard in self.leaders]
        wire = {"epoch": self.epoch, "nodes": nodes, "shards": shards}
        if self.fully_replicated:
            wire["fully_replicated"] = True
        if held is None or not self.packing:
            return {**wire, "tokens": self.ring.to_wire()}
        packed = self.ring.packed()
        table_id = hashlib.blake2b(packed.encode(), digest_size=16).hexdigest()
        table = {"id": table_id} if held == table_id else {"id": table_id, "packed": packed}
        return {**wire, "tokens": [], "token_table": table}

    def _shard(self, shard: str, node: int) -> dict[str, Any]:
        leader, term = self.claims.get((node, shard), (self.leaders[shard], self.terms[shard]))
        who = {"leader": None} if leader is None else {"leader": node_id(leader), "leader_term": term}
        return {"shard_id": shard, **who, "replicas": self.places(shard)}

    def places(self, shard: str) -> list[dict[str, str]]:
        """The replicas of a shard, as the API shows them."""
        places = self.replicas[shard]
        return [
            {"node_id": node_id(number), "role": role}
            for role, numbers in (("voter", places.voters), ("learner", places.learners))
            for number in numbers
        ]
