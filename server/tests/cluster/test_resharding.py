"""The commands of the resharding guide on a cluster that grows from one node to three, with data and writers."""

from __future__ import annotations

import json
import os
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from server.tests.cluster.harness import ADMIN, Cluster, join_token, load, newcomer, until, urn
from themis import ThemisClient
from tools.cluster import process

DOCUMENTS = {urn(number): {"number": number, "text": "x" * 400} for number in range(1500)}


def run(cluster: Cluster, line: str, *, expect: int = 0) -> str:
    """Run a command as an operator types it, with THEMIS_ENDPOINT set."""
    endpoints = ",".join(node.endpoint for node in cluster.nodes if process.alive(node))
    done = subprocess.run(
        [str(ADMIN), *line.split()],
        env={**os.environ, "THEMIS_ENDPOINT": endpoints},
        capture_output=True,
        text=True,
        timeout=180,
        check=False,
    )
    assert done.returncode == expect, done.stdout + done.stderr
    return done.stdout + done.stderr


def grow(cluster: Cluster, *names: str) -> None:
    for name in names:
        node = newcomer(cluster, name, join_token(cluster))
        cluster.nodes.append(node)
        cluster.start(node)


def key_counts(cluster: Cluster) -> dict[str, int]:
    shards = cluster.ask(cluster.nodes[0], "GET", "/api/admin/topology").json()["shards"]
    return {shard["shard_id"]: shard["key_count"] for shard in shards}


def status(cluster: Cluster) -> dict:
    return cluster.ask(cluster.nodes[0], "GET", "/api/admin/rebalance").json()


@pytest.mark.usefixtures("encrypted_nodes")
def test_a_cluster_grows_by_the_commands_of_the_guide_and_survives_the_loss_of_its_controller(tmp_path: Path) -> None:
    with Cluster.formed(tmp_path, nodes=1, shards=2) as cluster:
        first = cluster.nodes[0]
        cluster.put_all(first, dict(list(DOCUMENTS.items())[:750]))
        cluster.put_all(first, dict(list(DOCUMENTS.items())[750:]))
        datacenter = cluster.topology()["nodes"][0]["datacenter"]

        def place(command: str, shard: str, number: int, where: str = datacenter, expect: int = 0) -> str:
            address = cluster.nodes[number].endpoint.removeprefix("http://")
            return run(
                cluster, f"{command} --shard-id={shard} --endpoint={address} --datacenter={where}", expect=expect
            )

        assert "holds shard_001, shard_002" in place("init-shard", "shard_001", 0)
        grow(cluster, "node-2", "node-3")
        run(cluster, "set-replicas 3 --wait")
        assert "not 'elsewhere'" in place("add-shard", "shard_003", 2, "elsewhere", expect=1)
        assert "shard_002 is pinned to node-2" in place("add-shard", "shard_002", 1)
        assert "shard_003 is added and pinned to node-3" in place("add-shard", "shard_003", 2)
        assert json.loads(run(cluster, "rebalance --dry-run -o json"))["state"] == "planned"
        assert status(cluster)["state"] == "idle"

        run(cluster, "rebalance --mode=gradual --max-transfer-rate=20kB/s")
        until(lambda: status(cluster).get("copied_bytes"), "a move to copy", 60)
        assert re.search(r"Shard 00[12] → 003: \d+% complete \(\S+B / \d+kB\)", run(cluster, "rebalance-status"))
        assert "rebalance_conflict" in run(cluster, "split-shard shard_001", expect=1)
        run(cluster, "rebalance pause")
        controller = cluster.node(cluster.ask(first, "GET", "/api/admin/status").json()["coordinator"])
        cluster.kill(controller)
        cluster.start(controller)
        until(lambda: status(cluster).get("state") == "paused", "the record of the rebalance")
        run(cluster, "status --wait")

        with load(cluster, cluster.nodes, writers=1) as written:
            run(cluster, "rebalance resume --mode=fast --max-transfer-rate=100MB/s")
            assert "done, 2 of 2 moves done" in run(cluster, "rebalance-status --watch")
        assert not written.errors
        counts = key_counts(cluster)
        assert sum(counts.values()) == len(DOCUMENTS) + len(written.acknowledged)
        assert min(counts.values()) > 0.25 * sum(counts.values())
        assert run(cluster, "verify-shards --checksums").count("on node-") == 3
        pinned = {"shard_001": first.id, "shard_002": "node-2", "shard_003": "node-3"}
        until(lambda: cluster.leaders() == pinned, "each shard to be led by its node", 60)


def test_removed_shards_are_deleted_on_every_node(tmp_path: Path) -> None:
    with Cluster.formed(tmp_path, nodes=3, shards=2) as cluster:
        run(cluster, "add-shard --count=1")
        run(cluster, "rebalance --mode=fast --wait")
        run(cluster, "status --wait")

        def hosts(shard: str) -> list[str]:
            nodes = [cluster.ask(node, "GET", f"/api/admin/nodes/{node.id}").json() for node in cluster.nodes]
            return [n["node"]["node_id"] for n in nodes if any(g["shard_id"] == shard for g in n["details"]["groups"])]

        assert len(hosts("shard_003")) == 3
        run(cluster, "remove-shard shard_003 --mode=fast --wait")
        assert list(cluster.leaders()) == ["shard_001", "shard_002"]
        assert len(hosts("shard_003")) == 3  # it still has change events

        run(cluster, "add-shard --shard-id=shard_009")
        until(lambda: len(hosts("shard_009")) == 3, "the new shard to get its replicas")
        run(cluster, "status --wait")
        run(cluster, "remove-shard shard_009")
        until(lambda: not hosts("shard_009"), "the replicas of a shard that never had keys to be deleted")

        run(cluster, "add-shard --shard-id=shard_004 --endpoint=node-3")
        cluster.kill(cluster.node("node-3"))
        until(lambda: status(cluster).get("state"), "the metadata to have a leader")
        run(cluster, "remove-shard shard_004")
        cluster.start(cluster.node("node-3"))
        until(lambda: not hosts("shard_004"), "the founder to delete its replica")


@pytest.mark.timeout(300)
def test_large_statements_stay_whole_while_their_shards_split(tmp_path: Path) -> None:
    rounds = "FOR p IN parts COLLECT round = p.round WITH COUNT INTO n RETURN [round, n]"
    with (
        Cluster.formed(tmp_path, shards=2) as cluster,
        ThemisClient([cluster.nodes[0].endpoint], timeout=120) as writer,
        ThemisClient([cluster.nodes[1].endpoint], timeout=120) as reader,
        ThreadPoolExecutor() as pool,
    ):
        writer.query("FOR n IN 1..12000 INSERT {round: 0} INTO parts")
        splits = pool.submit(lambda: [run(cluster, f"split-shard shard_00{n} --wait") for n in (1, 2)])
        seen = pool.submit(lambda: [reader.query(rounds) for _ in iter(splits.done, True)])
        written = 0
        while not splits.done():
            writer.query("FOR p IN parts UPDATE p WITH {round: p.round + 1} IN parts")
            written += 1

        assert len(splits.result()) + 2 == len(key_counts(cluster))
        assert {count for groups in seen.result() for _, count in groups} == {12000}
        assert reader.query(rounds) == [[written, 12000]]
