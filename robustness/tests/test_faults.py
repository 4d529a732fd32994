"""The effects of faults on a multi-node cluster, tested with fakes."""

from __future__ import annotations

import random
from pathlib import Path
from typing import cast

import pytest

from robustness import chaos
from robustness.cluster import Cluster
from robustness.faults import FaultContext, Requirement
from robustness.faults.partitions import Partition, partitions
from robustness.faults.registry import all_faults, missing
from robustness.network import CLIENTS, Network
from robustness.undo import Undo
from tools.cluster.state import ClusterState, NodeState


class _FakeNetwork:
    """A fake network that records which links are open."""

    def __init__(self) -> None:
        self.cuts: set[tuple[str, str]] = set()

    def cut(self, source: str, target: str) -> None:
        self.cuts.add((source, target))

    def cut_both(self, left: str, right: str) -> None:
        self.cuts |= {(left, right), (right, left)}

    def heal(self) -> None:
        self.cuts.clear()


def _cluster(count: int, directory: Path, undo: Undo, *, hosts: bool = True, disposable: bool = True) -> Cluster:
    nodes = [
        NodeState(
            id=f"node-{number}",
            endpoint=f"http://127.77.0.{number if hosts else 1}:{8080 + number}",
            peer=f"127.77.0.{number}:9080",
            data=str(directory / f"node-{number}"),
            log=str(directory / f"node-{number}.log"),
            settings={},
        )
        for number in range(1, count + 1)
    ]
    return Cluster(ClusterState(dir=str(directory), nodes=nodes), undo, disposable=disposable)


@pytest.fixture
def context(tmp_path: Path, undo: Undo, request: pytest.FixtureRequest) -> FaultContext:
    """A fault context with as many nodes as the test asks for; node-1 leads."""
    cluster = _cluster(request.param, tmp_path, undo)
    cluster.busiest = lambda: cluster.nodes["node-1"]  # type: ignore[method-assign]
    return FaultContext(cluster, undo, random.Random(1), cast("Network", _FakeNetwork()))


def _reached(context: FaultContext, node: str) -> set[str]:
    """Return the nodes that a node can talk to, both ways."""
    cuts = cast("_FakeNetwork", context.network).cuts
    return {other for other in context.cluster.nodes if other != node and not {(node, other), (other, node)} & cuts}


async def _cut(context: FaultContext, name: str) -> set[tuple[str, str]]:
    fault = {partition.name: partition for partition in partitions()}[name]
    await fault.start(context)
    return cast("_FakeNetwork", context.network).cuts


@pytest.mark.parametrize("context", [3, 5], indirect=True)
async def test_the_leader_alone(context: FaultContext) -> None:
    await _cut(context, "partition-minority")
    assert _reached(context, "node-1") == set()
    assert len(_reached(context, "node-2")) == len(context.cluster.nodes) - 2


@pytest.mark.parametrize("context", [3, 5], indirect=True)
async def test_the_leader_with_a_majority(context: FaultContext) -> None:
    await _cut(context, "partition-majority")
    assert len(_reached(context, "node-1")) + 1 == len(context.cluster.nodes) // 2 + 1


@pytest.mark.parametrize("context", [3, 5], indirect=True)
async def test_one_way(context: FaultContext) -> None:
    others = set(context.cluster.nodes) - {"node-1"}
    assert await _cut(context, "partition-deaf") == {(other, "node-1") for other in others}
    cast("_FakeNetwork", context.network).heal()
    assert await _cut(context, "partition-mute") == {("node-1", other) for other in others}


@pytest.mark.parametrize("context", [3, 5], indirect=True)
async def test_a_bridge_is_reached_by_all_and_sides_by_neither(context: FaultContext) -> None:
    await _cut(context, "partition-bridge")
    count = len(context.cluster.nodes)
    bridges = [node for node in context.cluster.nodes if len(_reached(context, node)) == count - 1]
    assert len(bridges) == 1
    for node in context.cluster.nodes:
        if node not in bridges:
            assert len(_reached(context, node)) + 1 == count // 2 + 1, "a side and the bridge are a majority"


@pytest.mark.parametrize("context", [3], indirect=True)
async def test_clients_alone_are_cut_off(context: FaultContext) -> None:
    assert await _cut(context, "partition-clients") == {(CLIENTS, "node-1")}


@pytest.mark.parametrize("context", [3], indirect=True)
@pytest.mark.parametrize("fault", partitions(), ids=lambda fault: fault.name)
async def test_partitions_heal(context: FaultContext, fault: Partition) -> None:
    await fault.start(context)
    assert cast("_FakeNetwork", context.network).cuts
    assert context.victims
    await fault.stop(context)
    assert not cast("_FakeNetwork", context.network).cuts


# Which faults are tried


def test_every_fault_has_a_name_of_its_own_and_says_what_it_does() -> None:
    faults = all_faults()
    assert len(faults) >= 24
    assert len({fault.about for fault in faults.values()}) == len(faults)


def test_missing_requirements_are_reported(tmp_path: Path, undo: Undo) -> None:
    alone = _cluster(1, tmp_path, undo, disposable=False)
    assert {Requirement.REPLICAS, Requirement.DISPOSABLE} <= set(missing(alone))
    shared = _cluster(3, tmp_path, undo, hosts=False)
    assert "--hosts each" in missing(shared)[Requirement.NETWORK]
    assert "--hosts each" in missing(shared)[Requirement.PROXIES]


def test_faults_that_cannot_be_tried_are_named(tmp_path: Path, undo: Undo) -> None:
    faults = all_faults()
    chosen, skipped = chaos.choose(faults, ["links-slow", "kill-in-turn", "kill-leader"], _cluster(1, tmp_path, undo))
    assert [fault.name for fault in chosen] == ["kill-leader"]
    assert "1 of 3 nodes" in skipped["kill-in-turn"]


def test_faults_behind_proxies_come_last(tmp_path: Path, undo: Undo) -> None:
    chosen, _ = chaos.choose(all_faults(), ["links-slow", "kill-leader"], _cluster(3, tmp_path, undo))
    assert [fault.name for fault in chosen] == ["kill-leader", "links-slow"]


def test_a_fault_that_does_not_exist_is_refused(capsys: pytest.CaptureFixture[str]) -> None:
    assert chaos.main(["--faults", "kill-nobody"]) == 2
    assert "kill-nobody" in capsys.readouterr().err


def test_all_faults_are_listed(capsys: pytest.CaptureFixture[str]) -> None:
    assert chaos.main(["--list"]) == 0
    reported = capsys.readouterr().out
    assert all(name in reported for name in all_faults())


@pytest.mark.parametrize("context", [5, 7], indirect=True)
@pytest.mark.parametrize("name", ["partition-majority", "partition-bridge"])
async def test_faults_hit_the_shard_of_a_tenant(context: FaultContext, name: str) -> None:
    cluster, followers = context.cluster, {"node-2", "node-5"}
    replicas = [{"node_id": one} for one in ("node-2", "node-4", "node-5")]
    shards = [{"shard_id": "other", "leader": "node-1"}, {"shard_id": "home", "leader": "node-4", "replicas": replicas}]
    del cluster.busiest
    cluster.topology = lambda: {"tokens": [["0" * 16, "other"], ["f" * 16, "home"]], "shards": shards}  # type: ignore[method-assign]
    cluster.tenants["acme"] = "c010ca7e-0000-0000-0000-000000000000"
    assert (await context.leader()).id == "node-4"
    for _ in range(10):
        assert (await context.follower()).id in followers
        await all_faults()[name].start(context)
        assert len(_reached(context, "node-4") & followers) == 1
        await all_faults()[name].stop(context)
