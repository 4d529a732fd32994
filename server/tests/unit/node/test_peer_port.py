"""Where a node finds the others."""

from __future__ import annotations

from msgspec.structs import replace

from server.tests.unit.metadata.world import node
from themis_server.metadata import topology as topologies
from themis_server.node.peer_port import addresses_of


def test_a_node_whose_address_says_nothing_is_left_out_and_the_others_are_dialled() -> None:
    known = topologies.initial(node(1), 2, 1)
    topology = replace(known, nodes=(*known.nodes, replace(node(2), peer="knödel:9080"), node(3)))

    assert [address.where for address in addresses_of(topology).values()] == ["n001:9080", "n003:9080"]
