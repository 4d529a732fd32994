"""The peer addresses derived from a topology."""

from __future__ import annotations

from msgspec.structs import replace

from server.tests.unit.metadata.world import node
from themis_server.metadata.topology import model as topologies
from themis_server.node.membership.peer_port import addresses_of


def test_a_node_with_an_invalid_address_is_skipped() -> None:
    known = topologies.initial(node(1), 2, 1)
    topology = replace(known, nodes=(*known.nodes, replace(node(2), peer="knödel:9080"), node(3)))

    assert [address.where for address in addresses_of(topology).values()] == ["n001:9080", "n003:9080"]
