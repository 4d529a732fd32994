"""Clients of different nodes upsert the same values under an index that is not unique."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from themis import ThemisClient

UPSERT = "FOR i IN @low..@high UPSERT {word: i} INSERT {word: i, n: 1} UPDATE {n: OLD.n + 1} IN words"


@pytest.mark.filterwarnings("ignore:.*wrote in parts")
@pytest.mark.parametrize(
    ("clients", "statements", "rows"), [(5, 10, 1), pytest.param(2, 1, 10_001, marks=pytest.mark.full)]
)
def test_each_value_is_inserted_once(cluster, clients, statements, rows):
    def upsert(node):
        with ThemisClient([node.endpoint], timeout=240) as client:
            for low in range(0, statements * rows, rows):
                client.query(UPSERT, low=low, high=low + rows - 1)

    with ThemisClient([cluster.nodes[0].endpoint], timeout=120) as db, ThreadPoolExecutor(clients) as pool:
        db.put("document", "words", "other", {})
        db.create_index("words", ["word"], wait=True)
        list(pool.map(upsert, cluster.nodes[:clients]))
        counts = db.query("FOR w IN words FILTER w.n COLLECT n = w.n WITH COUNT INTO words RETURN [n, words]")
        assert counts == [[clients, statements * rows]]
