"""A node without replicas takes part in the verification of an index."""

from unittest.mock import Mock

from themis_server.coordinator.workers.index_verifier import IndexVerifier
from themis_server.worker.protocol.messages import IndexReport


async def test_a_node_without_replicas_reports_none_and_needs_no_worker():
    data, health = Mock(**{"gateway.routing.replicas.by_shard": {}}), Mock(**{"topology.nodes": []})
    verifier = IndexVerifier("empty", None, data, health, None, memory_bytes_max=1 << 20)

    assert await verifier.verify(1, 1) == {"empty": IndexReport(0, 0, 0, 0, 0)}
