"""A collection is restored and converted as sorted runs, while a node is down."""

from pathlib import Path

import pytest

from server.tests.cluster.harness import until
from themis import ApiError, ThemisClient

ROWS = {f"k{n}": {"n": n, "kind": n % 7, "text": f"{n} " * 100} for n in range(4000)}


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_a_node_catches_up_with_a_restore_and_a_conversion(cluster, tmp_path):
    def admin(*arguments):
        ended = cluster.admin(*arguments)
        assert ended.returncode == 0, ended.stdout + ended.stderr

    def files():
        return [file for node in cluster.nodes for file in Path(node.data).glob("*/ingest-*")]

    with ThemisClient([node.endpoint for node in cluster.nodes[:-1]], namespace="mail", timeout=120) as db:
        db.collection("sent").put_many(ROWS)
        db.create_index("sent", ["kind"])
        db.create_index("sent", ["n"], unique=True)
        admin("backup", "create", str(tmp_path))
        db.delete("document", "sent", "k3")
        admin("backup", "create", str(tmp_path), "--incremental")
        db.drop_collection("sent")
        cluster.kill(away := cluster.nodes[-1])

        admin("backup", "restore", str(tmp_path), "--collection", "mail/sent", "--as", "found")
        assert files(), "no run is kept for the node that is away"
        cluster.start(away)
        cluster.whole()
        until(lambda: not files(), "the removal of the runs", 120)
        admin("namespace", "convert", "mail", "--placement", "colocated", "--wait")

        expected = {key: row["n"] for key, row in ROWS.items() if row["kind"] == 3 and key != "k3"}
        assert dict(db.query("FOR d IN found FILTER d.kind == 3 RETURN [d._key, d.n]")) == expected
        with pytest.raises(ApiError, match="unique"):
            db.put("document", "found", "again", {"n": 10})
        until(lambda: not files(), "the removal of the runs", 120)
        until(lambda: cluster.admin("verify-shards", "--checksums").returncode == 0, "equal replicas", 120)
