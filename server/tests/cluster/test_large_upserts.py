"""UPSERTs under an unselective index, past the real thresholds, while ranges move."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from server.tests.cluster.harness import Cluster, until
from themis import ThemisClient

_UPSERT = (
    "FOR i IN @first..@last UPSERT {book: 1, word: i} INSERT {book: 1, word: i, n: 1} UPDATE {n: OLD.n + 1} IN words"
)


@pytest.mark.parametrize(
    ("nodes", "rows", "head_start"),
    [
        pytest.param(1, 10_600, 1000, id="in-parts"),
        pytest.param(5, 56_000, 24_000, id="escalated", marks=pytest.mark.full),
    ],
)
@pytest.mark.filterwarnings("ignore:.*to insert no duplicate")
def test_the_last_parts_find_what_a_rival_has_inserted_during_a_move(tmp_path, nodes, rows, head_start):
    with (
        Cluster.formed(tmp_path, nodes=nodes, settings={"query.runtime_max_s": "600"}) as cluster,
        ThemisClient([cluster.nodes[0].endpoint], timeout=600) as db,
        ThemisClient([cluster.nodes[-1].endpoint], timeout=600) as rival,
        ThreadPoolExecutor() as pool,
    ):
        db.put("document", "words", "other", {})
        db.create_index("words", ["book"], wait=True)
        large = pool.submit(db.with_options(in_batches=True).query, _UPSERT, first=1, last=rows)
        until(lambda: large.done() or rival.query("RETURN LENGTH(words)")[0] > head_start, "the first parts", 600)

        split = pool.submit(cluster.admin, "split-shard", "shard_001", "--mode=fast", "--wait")
        rival.query(_UPSERT, first=rows - 499, last=rows)

        large.result()
        assert split.result().returncode == 0
        counts = db.query("FOR w IN words FILTER w.n COLLECT n = w.n WITH COUNT INTO words RETURN [n, words]")
        assert counts == [[1, rows - 500], [2, 500]]
