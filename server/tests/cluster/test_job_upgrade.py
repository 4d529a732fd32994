"""Work that a real node of an earlier release has begun finishes as jobs after an upgrade; 0.5 had no jobs."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from server.tests.cluster.harness import Cluster, until
from themis import ForeignKeyDefinition, ThemisClient
from tools import previous
from tools.cluster import process

_ROWS = 10_100


@pytest.mark.slow
@pytest.mark.usefixtures("plaintext_nodes", "sdk_accepts_old_servers")
@pytest.mark.parametrize("release", [pytest.param("0.5", marks=pytest.mark.full), previous.PREVIOUS])
def test_unfinished_work_becomes_jobs(tmp_path: Path, release: str) -> None:
    with Cluster.formed(tmp_path / "cluster", nodes=1, program=str(previous.prepare(release).program)) as cluster:
        (node,) = cluster.nodes
        db, other = [ThemisClient([node.endpoint], namespace=name, timeout=200) for name in ("shop", "other")]
        with db, other, ThreadPoolExecutor() as pool:
            rows = {f"r{n}": {"n": n, "up": "a"} for n in range(_ROWS)}
            for collection in (db.collection("legs"), db.collection("users"), other.collection("users")):
                collection.put_many(rows)
            db.put("document", "trips", "a", {})
            db.set_schema(
                "legs", {}, foreign_keys=[ForeignKeyDefinition(fields=["up"], references="trips", on_delete="cascade")]
            )
            until(lambda: db.list_indexes("legs")[0].state == "ready", "the index", 60)
            for command in ("add-shard --count=1", "rebalance --max-transfer-rate=20kB/s", "rebalance pause"):
                assert cluster.admin(*command.split()).returncode == 0
            if release == "0.5":
                pool.submit(db.delete, "document", "trips", "a")  # its client may give up
            else:
                pool.submit(db.with_options(in_batches=True).query, "REMOVE 'a' IN trips")
            until(lambda: db.get_collection("trips").pending_deletes, "the cascade", 60)
            db.create_index("users", ["n"], unique=True, wait=False)
            db.set_placement("other", "colocated")

            cluster.kill(node)
            node.program = ""
            cluster.start(node)

            until(lambda: "running" not in {job.state for job in db.list_jobs()}, "the jobs", 200)
            states = {job.kind: job.state for job in db.list_jobs() if job.kind != "validation"}
            assert states == {"cascade": "done", "index_build": "done", "conversion": "done", "rebalance": "paused"}
            assert cluster.admin("rebalance", "resume", "--mode=fast", "--max-transfer-rate=100MB/s").returncode == 0
            until(lambda: {job.state for job in db.list_jobs()} == {"done"}, "the rebalance", 200)
            assert db.query("RETURN [LENGTH(trips), LENGTH(legs)]") == [[0, 0]]
            assert other.query("RETURN LENGTH(users)") == [_ROWS]
            assert db.verify_index("users", "n").claims.values == _ROWS


@pytest.mark.slow
@pytest.mark.usefixtures("plaintext_nodes", "sdk_accepts_old_servers")
def test_a_move_that_is_halfway_through_its_runs_finishes(tmp_path: Path) -> None:
    with Cluster.formed(tmp_path / "cluster", nodes=1, shards=1, program=str(previous.prepare().program)) as cluster:
        (node,) = cluster.nodes

        def rebalance() -> dict:
            return process.ask_json(node, "/api/admin/rebalance")

        with ThemisClient([node.endpoint], timeout=200) as db:
            rows, mails = {f"r{n}": {"n": n, "body": "x" * 2000} for n in range(12_000)}, db.collection("mails")
            mails.put("r0", {})
            db.create_index("mails", ["n"])
            mails.put_many(rows)
            for command in ("add-shard --count=1", "rebalance --max-transfer-rate=1100kB/s"):  # runs of 4.4 MB
                assert cluster.admin(*command.split()).returncode == 0
            until(lambda: rebalance()["copied_bytes"] > 4_000_000, "the first run", 200)
            assert cluster.admin("rebalance", "pause").returncode == 0
            changed = {f"r{n}": {"n": -n} for n in range(0, len(rows), 7)}
            mails.put_many(changed)
            assert rebalance()["state"] == "paused"

            cluster.kill(node)
            node.program = ""
            cluster.start(node)

            assert cluster.admin("rebalance", "resume", "--mode=fast", "--max-transfer-rate=100MB/s").returncode == 0
            until(lambda: rebalance()["state"] != "running", "the rebalance", 200)
            assert rebalance()["state"] == "done"
            assert cluster.admin("verify-shards", "--checksums").returncode == 0
            by_index = db.query("FOR m IN mails FILTER m.n > -1e6 SORT m.n RETURN [m.n, m._key]")
            assert by_index == sorted([[row["n"], key] for key, row in (rows | changed).items()])
