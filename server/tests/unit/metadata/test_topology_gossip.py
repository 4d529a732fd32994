"""Who is away is told where the cluster's members are."""

from __future__ import annotations

import msgspec
import pytest

from server.tests.unit.metadata.world import node
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata import topology as topologies
from themis_server.metadata.topology import Node, Topology, TopologyView
from themis_server.metadata.topology_gossip import METHOD, NEWER, TopologyGossip
from themis_server.peer import Identity

CALLER = Identity("themis", "node-9", 9, "0" * 32, 7, "0.1.0")


def cluster(epoch: int, numbers: tuple[int, ...], name: str = "id") -> Topology:
    first = topologies.initial(node(1), 1, 1, replicas=3, cluster=name)
    return msgspec.structs.replace(first, epoch=epoch, nodes=tuple(node(number) for number in numbers))


class Teller:
    """A node that leads the metadata, and what it does."""

    def __init__(
        self, topology: Topology, *, leads: bool = True, led: bool = True, absent: tuple[int, ...] = ()
    ) -> None:
        self.asked: list[tuple[str, str, Topology]] = []
        self.dialled: list[int] = []
        self.members: dict[str, TopologyGossip] = {}
        """Who answers when this node asks what it has missed."""
        self.telling = TopologyGossip(
            node(1).node_id,
            TopologyView(topology),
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


async def test_the_leader_tells_everybody_who_is_away_also_when_some_cannot_be_reached() -> None:
    known = cluster(5, (1, 2, 3, 4))
    teller = Teller(known, absent=(2, 3, 8))

    await teller.telling.push()

    assert teller.asked == [(node(2).node_id, METHOD, known), (node(3).node_id, METHOD, known)]


async def test_nobody_else_does() -> None:
    teller = Teller(cluster(5, (1, 2, 3)), leads=False, absent=(2, 3))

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
async def test_only_a_newer_topology_of_the_cluster_says_whom_to_dial(told: Topology, dialled: list[int]) -> None:
    teller = Teller(cluster(5, (1, 2)))

    assert await teller.telling.handlers[METHOD](CALLER, topologies.encode(told)) == b""

    assert teller.dialled == dialled


@pytest.mark.parametrize("method", [METHOD, NEWER])
async def test_what_makes_no_sense_is_refused(method: str) -> None:
    teller = Teller(cluster(5, (1, 2)))

    with pytest.raises(ThemisServerError) as raised:
        await teller.telling.handlers[method](CALLER, b"\xff")

    assert raised.value.code == ErrorCode.BAD_REQUEST


async def test_who_hears_of_no_leader_asks_the_members_that_it_knows_what_it_has_missed() -> None:
    away = Teller(cluster(5, (1, 2, 3, 4)), leads=False, led=False)
    away.members = {
        node(3).node_id: Teller(cluster(5, (1, 2, 3, 4))).telling,  # it knows no more itself
        node(4).node_id: Teller(cluster(8, (1, 3, 4, 5))).telling,
    }

    await away.telling.pull()

    assert away.dialled == [8]


async def test_who_knows_the_leader_asks_nobody() -> None:
    follower = Teller(cluster(5, (1, 2)), leads=False)
    follower.members = {node(2).node_id: Teller(cluster(8, (1, 2, 3))).telling}

    await follower.telling.pull()

    assert follower.dialled == []
