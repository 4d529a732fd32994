"""`themis-admin --wait`: when it ends."""

from __future__ import annotations

import argparse
from typing import Any

import pytest

from themis_server.cli.admin import waiting
from themis_server.cli.admin.client import AdminError, NotFoundError


def healthy(node: str) -> dict[str, str]:
    return {"node_id": node, "kind": "data", "state": "up", "health": "healthy"}


class Cluster:
    """Answers as a cluster in which node-3 is on these shards and has so many votes.

    Args:
        on: The shards that node-3 is on.
        voters: How many voting replicas it says that it has.
        learners: How many that do not vote.
        metadata: What it is in the group of the metadata; empty where that is in etcd.
        leaderless: The shard, or `metadata`, of which nobody can say who has it.
        spare: Whether there is a node without any replica.
    """

    def __init__(
        self,
        on: list[str],
        voters: int,
        learners: int,
        metadata: str = "learner",
        leaderless: str = "",
        *,
        spare: bool = True,
    ) -> None:
        self.nodes = ["node-1", "node-3", *(["node-4"] if spare else [])]
        self.on = on
        self.factor = 3
        self.metadata = metadata
        self.leaderless = leaderless
        self.replicas = {"voters": voters, "learners": learners, "leaders": 0, "lagging": 0}

    def get(self, path: str) -> Any:
        if path == "/api/admin/nodes":
            return {"items": [healthy(node) for node in self.nodes]}
        if path == "/api/admin/status":
            return {"replicas": self.factor}
        if path == "/api/admin/nodes/node-3":
            return {"node": {"replicas": self.replicas}}
        if path == "/api/admin/shards/metadata":
            if not self.metadata:
                raise NotFoundError("shard_not_found", "there is no shard 'metadata'", 404)
            return self.shard("metadata", self.metadata)
        assert path == "/api/admin/shards"
        return {"items": [self.shard(name, "voter" if name in self.on else "") for name in ("shard_001", "shard_002")]}

    def shard(self, name: str, role: str) -> Any:
        replicas = [{"node_id": node, "role": role, "wanted": role} for node in ("node-1", "node-3")]
        shown = {"shard_id": name, "replicas": replicas if role else replicas[:1]}
        return shown if name == self.leaderless else shown | {"settled": True}


def patient(seconds: float) -> argparse.Namespace:
    return argparse.Namespace(wait=True, timeout=seconds)


@pytest.mark.parametrize("metadata", ["learner", ""])
def test_a_drained_node_keeps_its_copy_of_the_metadata(metadata: str) -> None:
    waiting.until_drained(Cluster([], 0, 1, metadata), patient(0), "node-3")  # type: ignore[arg-type]


@pytest.mark.parametrize(
    ("cluster", "why"),
    [
        (Cluster(on=["shard_002"], voters=0, learners=2), "1 replicas"),
        (Cluster(on=[], voters=1, learners=0), "a metadata voter"),
        (Cluster(on=[], voters=0, learners=0, metadata="voter"), "a metadata voter"),
        (Cluster(on=[], voters=0, learners=0, leaderless="shard_002"), "shard_002"),
        (Cluster(on=[], voters=0, learners=0, leaderless="metadata"), "metadata"),
    ],
)
def test_a_node_that_holds_something_still_is_not_drained(cluster: Cluster, why: str) -> None:
    with pytest.raises(AdminError, match=why):
        waiting.until_drained(cluster, patient(0), "node-3")  # type: ignore[arg-type]


def test_a_drain_without_a_successor_gives_a_hint(capsys: pytest.CaptureFixture[str]) -> None:
    for spare in (True, False):
        for metadata, on in (("learner", ["shard_001"]), ("voter", [])):
            cluster = Cluster(on, voters=len(on), learners=0, metadata=metadata, spare=spare)
            with pytest.raises(AdminError, match="repeat this command to finish, or run: undrain node-3"):
                waiting.until_drained(cluster, patient(0), "node-3")  # type: ignore[arg-type]
            assert ("add a node" in capsys.readouterr().err) != spare


@pytest.mark.parametrize("on", [[], ["shard_001"]])
def test_a_drain_down_to_the_replication_factor_gives_no_hint(on: list[str]) -> None:
    cluster = Cluster(on, voters=len(on), learners=0, metadata="voter", spare=False)
    cluster.factor = 1
    with pytest.raises(AdminError, match=r"(leads 0|a metadata voter)$"):
        waiting.until_drained(cluster, patient(0), "node-3")  # type: ignore[arg-type]


class GrowingCluster:
    """Answers as a cluster of healthy nodes whose shards are all on the first `voters` of them, and settled."""

    def __init__(self, nodes: int, voters: int, *, down: int = 0, settled: bool = True) -> None:
        self.nodes = [f"node-{number}" for number in range(1, nodes + 1)]
        self.voters = self.nodes[:voters]
        self.down = self.nodes[nodes - down :]
        self.settled = settled

    def get(self, path: str) -> Any:
        if path == "/api/admin/nodes":
            return {"items": [healthy(node) | ({"health": "down"} if node in self.down else {}) for node in self.nodes]}
        assert path == "/api/admin/shards"
        replicas = [{"node_id": node, "role": "voter", "wanted": "voter"} for node in self.voters]
        return {"items": [{"shard_id": "shard_001", "settled": self.settled, "replicas": replicas}]}


@pytest.mark.parametrize(
    "cluster",
    [
        GrowingCluster(nodes=3, voters=1),  # nothing is on its way yet
        GrowingCluster(nodes=4, voters=1),
        GrowingCluster(nodes=5, voters=5),
        GrowingCluster(nodes=3, voters=3, settled=False),
    ],
)
def test_shards_that_could_have_the_number_of_replicas_and_have_not_are_waited_for(cluster: GrowingCluster) -> None:
    with pytest.raises(AdminError, match="1 shards"):
        waiting.until_replicated(cluster, patient(0), 3)  # type: ignore[arg-type]


@pytest.mark.parametrize(
    "cluster",
    [
        GrowingCluster(nodes=3, voters=3),
        GrowingCluster(nodes=2, voters=1),  # two voters bear no more than one, so no second is made
        GrowingCluster(nodes=2, voters=2),
        GrowingCluster(nodes=3, voters=1, down=1),
    ],
)
def test_replicas_that_no_node_can_take_are_not_waited_for(cluster: GrowingCluster) -> None:
    waiting.until_replicated(cluster, patient(0), 3)  # type: ignore[arg-type]


class RestartingCluster:
    """Answers as a cluster of one node, which wants three replicas and always will, or of which something is amiss."""

    def __init__(self, **amiss: object) -> None:
        self.amiss = amiss

    def get(self, path: str) -> Any:
        node = healthy("node-1") | {"replicas": {"lagging": self.amiss.get("lagging", 0)}}
        if path == "/api/admin/nodes":
            return {"items": [node | {"health": self.amiss.get("health", "healthy")}]}
        assert path == "/api/admin/status"
        return {
            "metadata": {"available": self.amiss.get("available", True)},
            "shards": {"down": self.amiss.get("down", 0), "degraded": 8},
            "unsettled": self.amiss.get("unsettled", []),
            "unreachable": self.amiss.get("unreachable"),
            "standby_sites": [{"datacenter": "west", "complete": self.amiss.get("complete", True)}],
            "findings": ["the replication factor is 3, but only 1 node can hold a replica: add nodes"],
        }


def test_a_node_alone_may_be_restarted_although_it_has_no_others() -> None:
    waiting.until_safe_to_restart(RestartingCluster(), argparse.Namespace(wait=True, timeout=0.0))  # type: ignore[arg-type]


@pytest.mark.parametrize(
    ("amiss", "why"),
    [
        ({"available": False}, "the metadata is not writable"),
        ({"down": 2}, "2 shards have no leader"),
        ({"unsettled": ["shard_001"]}, "replicas are still being changed: shard_001"),
        ({"unsettled": ["metadata"]}, "replicas are still being changed: metadata"),
        ({"unreachable": [{"node_id": "node-1"}]}, "node-1 is not responding"),
        ({"health": "down"}, "node-1 is down"),
        ({"lagging": 1}, "has a lagging replica"),
        ({"complete": False}, "the standby west does not have all shards"),
    ],
    ids=lambda value: "",
)
def test_no_node_may_be_restarted_while_another_is_missed(amiss: dict[str, object], why: str) -> None:
    with pytest.raises(AdminError, match=why):
        waiting.until_safe_to_restart(RestartingCluster(**amiss), argparse.Namespace(wait=True, timeout=0.0))  # type: ignore[arg-type]
