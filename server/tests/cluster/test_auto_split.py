"""A cluster splits its shards while clients write."""

from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from threading import Event

import pytest

from server.tests.cluster.harness import Cluster, Written, load, until, urn
from server.tests.cluster.test_resharding import grow, key_counts, run, status
from server.tests.uploads import ended, sent
from themis import Database, DatabaseTransaction, ThemisClient, connect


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
    with Cluster.formed(tmp_path, shards=1, settings=settings) as cluster:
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
    with Cluster.formed(tmp_path, shards=1, settings=settings) as cluster:
        with load(cluster, cluster.nodes, writers=3) as written:
            until(lambda: status(cluster).get("state") == "done", "a split", 120)
            first = status(cluster)
            until(lambda: len(set(cluster.leaders().values())) == 3, "each node to lead a shard", 60)
        until(lambda: status(cluster)["state"] == "done", "any further split", 120)

        assert (first["by"], len(first["moves"])) == ("load", 2)
        assert "leads 100% of the load" in first["reason"]
        require_all_written(cluster, written)


@pytest.mark.slow
@pytest.mark.parametrize("restarted", ["none", "controller"])
def test_a_bulk_load_through_any_of_five_nodes_finds_its_shards_ready(tmp_path: Path, restarted: str) -> None:
    rows = 3000
    lines = "\n".join([json.dumps({"id": f"k{n}", "text": f"{n:02000}"}) for n in range(rows)]).encode()
    settings = {"cluster.split_bytes": "1MiB", "cluster.split_after_s": "3600"}
    with Cluster.formed(tmp_path, nodes=5, shards=2, settings=settings) as cluster:
        controller = cluster.node(cluster.ask(cluster.nodes[0], "GET", "/api/admin/status").json()["coordinator"])
        if restarted == "controller":
            cluster.kill(controller)
            cluster.start(controller)
        entry = next(node for node in reversed(cluster.nodes) if node is not controller)

        with ThemisClient([entry.endpoint]) as db:
            assert ended(db, db.start_import(sent(db, lines, "a.ndjson"), "a", key=["id"], staged=True)).state == "done"

        assert status(cluster)["reason"].startswith("a bulk load would bring")
        assert status(cluster)["total_bytes"] == 0
        until(lambda: status(cluster)["state"] == "done", "the split", 120)
        until(lambda: sum(key_counts(cluster).values()) == rows, "the shards' counts")
        assert len(key_counts(cluster)) == 6
        assert min(key_counts(cluster).values()) > rows / 8


@pytest.mark.full
@pytest.mark.usefixtures("backup_key")
def test_every_model_goes_on_while_the_cluster_grows_to_five_nodes(tmp_path: Path) -> None:
    def add_user(number: int, tx: DatabaseTransaction) -> None:
        tx.collection("users").put(f"u{number}", {"mail": number, "team": number % 3})

    def work(db: Database) -> int:
        rounds = 0
        while not has_ended.is_set():
            rounds += 1
            db.transaction(partial(add_user, rounds))
            db.collection("cpu").append_points([{"time": rounds, "usage": 1}], tags={"host": f"h{rounds % 20}"})
            found = db.query("FOR u IN users FILTER u.team == @team RETURN u.mail", {"team": rounds % 3})
            assert sorted(found) == list(range(rounds % 3 or 3, rounds + 1, 3))
        return rounds

    def has_shards(count: int) -> bool:
        return status(cluster).get("state") == "done" and len(key_counts(cluster)) == count

    has_ended, settings = Event(), {"cluster.split_bytes": "512KiB", "cluster.split_after_s": "6"}
    with Cluster.formed(tmp_path / "cluster", shards=1, settings=settings) as cluster:
        endpoint, backups = cluster.nodes[0].endpoint, tmp_path / "backups"
        clients = [connect(f"{endpoint}/{name}") for name in ("hashed", "acme", "bolt")]
        for db in clients:
            db.admin.create_namespace(db.namespace, placement="hashed" if db.namespace == "hashed" else "colocated")
            db.collection("users").create_index(["mail"], unique=True)
            db.collection("users").create_index(["team"], scope="global")
        feed = clients[0].collection("users").changes(since="start", follow=False)
        assert not list(feed)
        with ThreadPoolExecutor() as pool:
            working = [pool.submit(work, db) for db in clients]
            try:
                grow(cluster, "node-4", "node-5")
                until(lambda: len(cluster.topology()["shards"][0]["replicas"]) == 5, "a copy on each node", 300)
                run(cluster, f"backup create {backups}")
                cluster.put_all(cluster.nodes[0], {urn(number): {"text": "x" * 2000} for number in range(2500)})
                until(lambda: status(cluster)["state"] != "idle", "a split by size", 120)
                run(cluster, f"backup create {backups} --incremental")
                until(lambda: has_shards(5), "a shard for each node", 300)
            finally:
                has_ended.set()

        for db, rounds in zip(clients, [one.result() for one in working], strict=True):
            assert db.collection("users").count() == rounds
            assert sum([len(series.time) for series in db.collection("cpu").query_points()]) == rounds
        changes = clients[0].collection("users").changes(since=feed.position, follow=False)
        assert len({change.key for change in changes}) == working[0].result()
        run(cluster, f"backup restore {backups} --collection hashed/users --as restored")
        assert run(cluster, "verify-shards --checksums").count(": ok") == 5
        for db in clients:
            db.close()
