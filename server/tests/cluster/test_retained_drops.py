"""A dropped namespace on real nodes, from an upgrade over a split and kills to its undo."""

import pytest

from server.tests.cluster.five_nodes.test_truncate_rename import assert_found, code_of, user
from server.tests.cluster.harness import Cluster, until
from themis import ThemisClient
from tools import previous
from tools.waiting import wait_for

pytestmark = pytest.mark.slow

INDEXES = {
    "email": {"unique": True},
    "team": {"scope": "global"},
    "n": {},
    "bio": {"type": "fulltext", "analyzer": "text_en"},
    "at": {"type": "geo"},
    "embedding": {"type": "vector", "dimensions": 2},
}


def restart(cluster, node, *, upgrades=False):
    cluster.kill(node)
    if upgrades:
        cluster.install(node)
    cluster.start(node)
    cluster.whole()


@pytest.mark.timeout(400)
def test_a_drop_is_retained_once_an_upgrade_is_finalized_and_survives_a_split_and_kills(tmp_path):
    with (
        Cluster.formed(tmp_path, nodes=3, shards=2, program=str(previous.prepare().program)) as cluster,
        ThemisClient([node.endpoint for node in cluster.nodes], "shop", timeout=60, max_retries=50) as db,
    ):
        db.collection("users").put_many([{"_key": f"k{n}", **user(n)} for n in range(200)])
        db.collection("cpu").append_points([{"time": n, "usage": n} for n in range(9)], tags={"host": "a"})
        for field, options in INDEXES.items():
            db.create_index("users", [field], wait=True, **options)
        for number, node in enumerate(cluster.nodes):
            assert cluster.admin("namespace", "create", f"early{number}").returncode == 0
            early = cluster.admin("namespace", "drop", f"early{number}", "--yes", node=cluster.nodes[0])
            assert (early.returncode, "cannot be undone: the upgrade" in early.stderr) == (0, True), early.stderr
            restart(cluster, node, upgrades=True)
        until(lambda: cluster.admin("upgrade", "finalize").returncode == 0, "the upgrade to be finalized")

        def dropped():
            reply = cluster.ask(cluster.nodes[0], "DELETE", "/namespaces/shop?force=true&undoable=true")
            return reply.json().get("write_id")

        write_id = wait_for(dropped, "a retained drop")
        assert db.erase_history("users", "k8").found
        assert cluster.admin("split-shard", "shard_001", "--mode=fast", "--wait").returncode == 0
        for node in cluster.nodes:
            restart(cluster, node)
        undone = cluster.admin("history", "undo", "shop", write_id, "--yes", node=cluster.nodes[2])

        assert (undone.returncode, "stay erased: 1" in undone.stdout) == (0, True), undone
        assert_found(db, "users", ["k7"])
        assert (db.collection("users").count(), list(db.query("FOR u IN users FILTER u.team == 8 RETURN u"))) == (
            199,
            [],
        )
        assert [len(series.time) for series in db.collection("cpu").query_points()] == [9]
        assert code_of(db.collection("users").put, "twin", user(7)) == "unique_violation"
        db.collection("users").put("heir", user(8))
        until(lambda: cluster.admin("verify-shards", "--checksums").returncode == 0, "equal replicas", 60)
