"""With the recommended defaults, three nodes split their shard while clients write."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from server.tests.cluster.harness import Cluster, Written, load, until, urn
from server.tests.cluster.test_resharding import key_counts, run, status


def require_all_written(cluster: Cluster, written: Written, others: int = 0) -> None:
    assert set(written.statuses) == {201}, written.errors[:3]
    names = list(written.acknowledged)
    for start in range(0, len(names), 5000):
        some = names[start : start + 5000]
        items = cluster.ask(cluster.nodes[1], "POST", "/batch/get", json={"urns": some}).json()["items"]
        assert [item.get("version") for item in items] == [written.acknowledged[name] for name in some]
    assert sum(key_counts(cluster).values()) == len(names) + others
    assert run(cluster, "verify-shards --checksums").count(": ok") == len(key_counts(cluster))


def test_a_growing_shard_is_split_and_its_job_says_why(tmp_path: Path) -> None:
    settings = {"cluster.split_bytes": "1MiB", "cluster.split_after_s": "6", "cluster.split_cpu": "64"}
    with Cluster.formed(tmp_path, shards=1, defaults="0.7", settings=settings) as cluster:
        with load(cluster, cluster.nodes, writers=2) as written:
            assert status(cluster)["state"] == "idle"
            cluster.put_all(cluster.nodes[0], {urn(number): {"text": "x" * 2000} for number in range(600)})
            until(lambda: status(cluster).get("state") == "done", "a split", 120)

        require_all_written(cluster, written, 600)
        counts = key_counts(cluster).values()
        assert len(counts) == 3
        assert min(counts) > sum(counts) / 4
        reason = status(cluster)["reason"]
        assert reason.startswith("shard_001 has 1.")
        assert f"Why: {reason}" in run(cluster, "rebalance-status")
        until(lambda: reason in json.dumps(json.loads(run(cluster, "jobs --all -o json"))), "the job's record")
        until(lambda: len(set(cluster.leaders().values())) == 3, "each node to lead a shard", 60)


@pytest.mark.slow
def test_sustained_load_gives_each_node_a_shard(tmp_path: Path) -> None:
    settings = {"cluster.split_cpu": "0.01", "cluster.split_after_s": "6"}
    with Cluster.formed(tmp_path, shards=1, defaults="0.7", settings=settings) as cluster:
        with load(cluster, cluster.nodes, writers=3) as written:
            until(lambda: status(cluster).get("state") == "done", "a split", 120)
            first = status(cluster)
            until(lambda: len(set(cluster.leaders().values())) == 3, "each node to lead a shard", 60)
        until(lambda: status(cluster)["state"] == "done", "any further split", 120)

        assert (first["by"], len(first["moves"])) == ("load", 2)
        assert "leads 100% of the load" in first["reason"]
        require_all_written(cluster, written)
