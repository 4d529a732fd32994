"""A node with a new address announces it until the topology has it."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.world import node
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.membership.address_change import METHOD, AddressAnnouncer
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.model import CurrentTopology, Node
from themis_server.peer import Identity

HERE = "10.0.0.9:9080"
CALLER = Identity("themis", "node-9", 9, "0" * 32, 7, "0.2.0")


class MovedNode:
    """Node 3 of three, recording its announcements."""

    def __init__(self, *, moved: bool = True, seeds: tuple[str, ...] = ()) -> None:
        first = topologies.initial(node(1), 1, 1, replicas=3)
        known = replace(first, nodes=(node(1), node(2), node(3)))
        self.told: list[tuple[str, str, str, bytes]] = []
        self.found: list[tuple[str, str]] = []
        me = replace(node(3), peer=HERE) if moved else node(3)
        self.moving = AddressAnnouncer(
            lambda: me, CurrentTopology(known), seeds, self._ask, lambda who, at: self._find(who, at)
        )

    async def _ask(self, to: Node, method: str, payload: bytes) -> bytes:
        self.told.append((to.node_id, to.peer, method, payload))
        if to.node_id == node(1).node_id:
            raise ThemisServerError(ErrorCode.NODE_UNREACHABLE, "it has moved, too")
        return b"" if to.node_id else b"n001 10.0.0.7:9080"

    def _find(self, who: str, at: str) -> None:
        if ":" not in at:
            raise ValueError("no port")
        self.found.append((who, at))


async def test_the_address_is_announced_to_all_members_and_seeds() -> None:
    returned = MovedNode(seeds=("db1:9080", HERE))

    await returned.moving.announce()

    assert returned.told == [
        (node(1).node_id, node(1).peer, METHOD, HERE.encode()),
        (node(2).node_id, node(2).peer, METHOD, HERE.encode()),
        ("", "db1:9080", METHOD, HERE.encode()),
    ]
    assert returned.found == [("n001", "10.0.0.7:9080")]


async def test_nothing_is_announced_if_the_address_is_current() -> None:
    returned = MovedNode(moved=False)

    await returned.moving.announce()

    assert returned.told == []


async def test_only_the_caller_is_redialed_at_the_announced_address() -> None:
    member = MovedNode()

    assert await member.moving.handlers[METHOD](CALLER, HERE.encode()) == f"n003 {HERE}".encode()

    assert member.found == [("node-9", HERE)]
    for nonsense in (b"nowhere", b"\xff"):
        with pytest.raises(ThemisServerError) as refused:
            await member.moving.handlers[METHOD](CALLER, nonsense)
        assert refused.value.code == ErrorCode.BAD_REQUEST
