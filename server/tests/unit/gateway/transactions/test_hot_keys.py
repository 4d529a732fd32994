"""The router finds hot keys among single requests and batches alike."""

from __future__ import annotations

from server.tests.unit.metadata.world import node
from themis_server._generated.urn import uuid_from_bytes
from themis_server.gateway.routing.router import Router
from themis_server.metadata.topology.model import CurrentTopology, initial
from themis_server.storage.placement import PlacementKey, slot_key


def test_a_key_counts_however_it_is_routed_and_a_tenant_does_not() -> None:
    router = Router(CurrentTopology(initial(node(1), 2, 8)))
    hot, *others = [PlacementKey(number.to_bytes(16)) for number in range(7)]

    router.owner(hot)
    router.owner(hot)
    router.owners([hot, *others[:3]])
    router.by_owner([hot, *others[3:]])
    for _ in range(20):
        router.owner(slot_key(3))

    assert router.hot_keys(1) == {uuid_from_bytes(hot): 0.4}
