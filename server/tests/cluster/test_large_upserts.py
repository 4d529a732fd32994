"""UPSERTs under an unselective index, past the real thresholds, on five nodes whose ranges move."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from server.tests.cluster.harness import Cluster, until
from themis import ThemisClient

_ROWS = 56_000
_UPSERT = (
    "FOR i IN @first..@last UPSERT {book: 1, word: i} INSERT {book: 1, word: i, n: 1} UPDATE {n: OLD.n + 1} IN words"
)


@pytest.mark.full
@pytest.mark.filterwarnings("ignore:.*(wrote in parts|to insert no duplicate)")
def test_the_last_parts_find_what_a_rival_has_inserted_during_a_move(tmp_path):
    with (
        Cluster.formed(tmp_path, nodes=5, settings={"query.runtime_max_s": "600"}) as cluster,
        ThemisClient([cluster.nodes[0].endpoint], timeout=600) as db,
        ThemisClient([cluster.nodes[4].endpoint], timeout=600) as rival,
        ThreadPoolExecutor() as pool,
    ):
        db.put("document", "words", "other", {})
        db.create_index("words", ["book"], wait=True)
        large = pool.submit(db.query, _UPSERT, first=1, last=_ROWS)
        until(lambda: large.done() or rival.query("RETURN LENGTH(words)")[0] > 24_000, "the escalation", 600)

        split = pool.submit(cluster.admin, "split-shard", "shard_001", "--mode=fast", "--wait")
        rival.query(_UPSERT, first=_ROWS - 499, last=_ROWS)

        large.result()
        assert split.result().returncode == 0
        counts = db.query("FOR w IN words FILTER w.n COLLECT n = w.n WITH COUNT INTO words RETURN [n, words]")
        assert counts == [[1, _ROWS - 500], [2, 500]]
