"""Pushing and pulling topologies for nodes that return from downtime."""

from __future__ import annotations

import msgspec
import pytest

from server.tests.unit.metadata.world import node
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.membership.gossip import METHOD, NEWER, TopologyGossip
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.model import CurrentTopology, Node, Topology
from themis_server.peer import Identity

CALLER = Identity("themis", "node-9", 9, "0" * 32, 7, "0.1.0")


def cluster(epoch: int, numbers: tuple[int, ...], name: str = "id") -> Topology:
    first = topologies.initial(node(1), 1, 1, replicas=3, cluster=name)
    return msgspec.structs.replace(first, epoch=epoch, nodes=tuple(node(number) for number in numbers))


class GossipNode:
    """A gossiping node that leads the metadata, recording its calls."""

    def __init__(
        self, topology: Topology, *, leads: bool = True, led: bool = True, absent: tuple[int, ...] = ()
    ) -> None:
        self.asked: list[tuple[str, str, Topology]] = []
        self.dialled: list[int] = []
        self.members: dict[str, TopologyGossip] = {}
        """The nodes that respond to its pulls."""
        self.telling = TopologyGossip(
            node(1).node_id,
            CurrentTopology(topology),
            lambda: leads,
            lambda: led,
            lambda known: [node(number).node_id for number in absent],
            self._ask,
            lambda told: self.dialled.append(told.epoch),
        )

    async def _ask(self, to: Node, method: str, payload: bytes) -> bytes:
        if method == NEWER:
            if to.node_id in self.members:
                return await self.members[to.node_id].handlers[NEWER](CALLER, payload)
            raise ThemisServerError(ErrorCode.NODE_UNREACHABLE, "it is down")
        self.asked.append((to.node_id, method, topologies.decode(payload)))
        if to.node_id == node(2).node_id:
            raise ThemisServerError(ErrorCode.NODE_UNREACHABLE, "it is down")
        return b""


async def test_the_leader_pushes_to_all_absent_nodes_even_if_some_are_unreachable() -> None:
    known = cluster(5, (1, 2, 3, 4))
    teller = GossipNode(known, absent=(2, 3, 8))

    await teller.telling.push()

    assert teller.asked == [(node(2).node_id, METHOD, known), (node(3).node_id, METHOD, known)]


async def test_a_follower_does_not_push() -> None:
    teller = GossipNode(cluster(5, (1, 2, 3)), leads=False, absent=(2, 3))

    await teller.telling.push()

    assert teller.asked == []


@pytest.mark.parametrize(
    ("told", "dialled"),
    [
        (cluster(6, (1, 2, 3)), [6]),
        (cluster(5, (1, 2, 3)), []),
        (cluster(4, (1, 2, 3)), []),
        (cluster(6, (1, 2, 3), "another"), []),
    ],
    ids=["newer", "the same", "older", "of another cluster"],
)
async def test_only_a_newer_topology_of_the_same_cluster_is_applied(told: Topology, dialled: list[int]) -> None:
    teller = GossipNode(cluster(5, (1, 2)))

    assert await teller.telling.handlers[METHOD](CALLER, topologies.encode(told)) == b""

    assert teller.dialled == dialled


@pytest.mark.parametrize("method", [METHOD, NEWER])
async def test_a_malformed_payload_is_rejected(method: str) -> None:
    teller = GossipNode(cluster(5, (1, 2)))

    with pytest.raises(ThemisServerError) as raised:
        await teller.telling.handlers[method](CALLER, b"\xff")

    assert raised.value.code == ErrorCode.BAD_REQUEST


async def test_a_node_without_a_leader_pulls_from_the_known_members() -> None:
    away = GossipNode(cluster(5, (1, 2, 3, 4)), leads=False, led=False)
    away.members = {
        node(3).node_id: GossipNode(cluster(5, (1, 2, 3, 4))).telling,  # it has nothing newer
        node(4).node_id: GossipNode(cluster(8, (1, 3, 4, 5))).telling,
    }

    await away.telling.pull()

    assert away.dialled == [8]


async def test_a_node_with_a_leader_does_not_pull() -> None:
    follower = GossipNode(cluster(5, (1, 2)), leads=False)
    follower.members = {node(2).node_id: GossipNode(cluster(8, (1, 2, 3))).telling}

    await follower.telling.pull()

    assert follower.dialled == []
