"""The driver is kept in line with the topology."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import Future
from typing import Any, cast

import msgspec

from server.tests.unit.metadata.world import node
from themis_server.metadata.topology import model as topologies
from themis_server.node.replicas.manager import GroupFactory, ReplicaManager
from themis_server.replication.thread import DriverThread


class Driver:
    """A driver without groups, and the thread that it runs on."""

    def __init__(self) -> None:
        self.views: dict[int, object] = {}
        self.quarantined: dict[int, object] = {}
        self.peers: frozenset[int] = frozenset()

    def call(self, do: Callable[[Any], Any]) -> Future[Any]:
        done: Future[Any] = Future()
        done.set_result(do(self))
        return done

    def set_peers(self, peers: frozenset[int]) -> None:
        self.peers = peers

    def set_members(self, group: int, members: object, epoch: int) -> None:
        """Take note of what does not matter here."""


async def test_the_driver_s_peers_are_all_other_nodes() -> None:
    driver = Driver()
    first = topologies.initial(node(1), 1, 1, replicas=3, cluster="id")
    topology = msgspec.structs.replace(first, nodes=(node(1), node(2), node(3)))
    hosting = ReplicaManager(cast(DriverThread, driver), cast(GroupFactory, None), node(2).node_id, lambda: None)

    await hosting.reconcile(topology, {})

    assert driver.peers == {node(1).raft_id, node(3).raft_id}
