"""Cluster benchmarks route requests to the leaders, and count the CPU time of all nodes."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from benchmarks import clusters, process, registry, rounds, scenarios
from benchmarks.clusters import Leaders
from benchmarks.load import documents, mixed
from benchmarks.load.paced import Plan, read_file
from benchmarks.load.preload import fill
from benchmarks.load.wrk import Report
from benchmarks.rounds import Effort, Sample
from benchmarks.scenarios import cluster_put
from benchmarks.servers import ServerError
from themis.placement import HASH_MAX, TokenTable, key_hash
from tools.cluster import access

_TABLE = TokenTable([(HASH_MAX // 2, "shard_001"), (HASH_MAX, "shard_002")])
_KEYS = documents.uuids(100)


def test_keys_are_grouped_by_the_node_that_leads_them() -> None:
    leaders = Leaders(_TABLE, {"shard_001": "node-1", "shard_002": "node-2"})

    groups = leaders.by_node(_KEYS)

    assert sorted(index for group in groups.values() for index in group) == list(range(100))
    assert all(key_hash(_KEYS[index]) <= HASH_MAX // 2 for index in groups["node-1"])
    assert leaders.led_by("node-2") == ["shard_002"]


def test_keys_of_a_shard_without_a_leader_are_left_out() -> None:
    groups = Leaders(_TABLE, {"shard_002": "node-2"}).by_node(_KEYS)

    assert set(groups) == {"node-2"}
    assert len(groups["node-2"]) < 100


def test_a_shard_without_a_key_is_an_error() -> None:
    leaders = Leaders(_TABLE, {})

    assert set(leaders.key_of_each_shard(_KEYS)) == {"shard_001", "shard_002"}
    with pytest.raises(ServerError, match="shard_00"):
        leaders.key_of_each_shard(_KEYS[:1])


def test_a_cluster_slower_than_the_target_misses_it() -> None:
    def samples(requests: int) -> list[Sample]:
        return [Sample(Report(requests, 1_000_000, 1, {}, 1, 1), 1.0)]

    slow = cluster_put._figure("PUT", samples(140), "etcd", samples(100), "")
    fast = cluster_put._figure("PUT", samples(160), "etcd", samples(100), "")

    assert (slow.verdict, fast.verdict) == ("missed", "met")


def test_the_group_of_clusters_runs_all_of_them() -> None:
    modules = Path(scenarios.__file__).parent.glob("cluster_*.py")

    assert set(registry.GROUPS["cluster"]) == {module.stem.replace("_", "-") for module in modules}


@pytest.mark.slow
@pytest.mark.timeout(240)
@pytest.mark.skipif(shutil.which("wrk") is None, reason="wrk is not installed: apt-get install -y wrk")
def test_both_load_generators_use_tls_and_never_repeat_an_idempotency_key(tmp_path: Path) -> None:
    with clusters.running(tmp_path / "cluster", 1, shards=1, has_client_tls=True) as cluster:
        fill(cluster.port, _KEYS, ca=cluster.ca)
        # A key that came again with another document would be refused, which fails the load.
        made = {at: mixed.request(mixed.KEYED_WRITE, key, at) for at, key in enumerate(_KEYS)}
        spread = clusters.spread(cluster, tmp_path, "put", _KEYS, made)
        for seed in (1, 1, 2):
            assert clusters.contender(cluster, spread, 2)(1, seed).report.requests > 0
        streams = mixed.streams(cluster, tmp_path, _KEYS, {mixed.KEYED_WRITE: 1})
        assert mixed.run(Plan(20, 1, 1, streams, connections_max=2, ca=cluster.ca)).failed == {}
        with pytest.raises(ConnectionError):
            fill(cluster.port, _KEYS)


@pytest.mark.slow
@pytest.mark.timeout(240)
@pytest.mark.skipif(shutil.which("wrk") is None, reason="wrk is not installed: apt-get install -y wrk")
def test_a_real_cluster_is_asked_at_its_leaders_and_all_its_processes_are_charged(tmp_path: Path) -> None:
    with clusters.running(tmp_path / "cluster", shards=4) as cluster:
        fill(cluster.port, _KEYS)
        spread = clusters.spread(cluster, tmp_path, "get", _KEYS)
        (taken,) = rounds.alternate(Effort(1, 1, 1), [clusters.contender(cluster, spread, 4)])
        pids = cluster.pids
        used_s = process.cpu_s_of(pids)

        assert len(pids) == 3
        assert sum(len(read_file(target.requests)) for target in spread.targets) == 100
        assert {target.port for target in spread.targets} == {node.client_port for node in cluster.nodes}
        assert taken[0].report.requests > 0
        assert 0 < taken[0].cpu_s < used_s

        with access.enforced(cluster.state):
            fill(cluster.port, _KEYS, cluster.authorization)
            with pytest.raises(ServerError, match="401"):
                fill(cluster.port, _KEYS)
        assert not cluster.authorization

    for pid in pids:
        with pytest.raises(ProcessLookupError):
            process.cpu_s(pid)
