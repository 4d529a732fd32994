"""Snapshot reads on three nodes, through the SDK: every kind of query, cursors, and the routes that refuse them."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from random import Random
from typing import Any

import pytest

from server.tests.cluster.harness import Cluster, until, urn
from themis import ApiError, ThemisClient

FILL = """FOR n IN 0..599 INSERT {
  _key: CONCAT("s", n), n, kind: n % 7, place: [n / 100, 50 + n % 10 / 10], embedding: [n % 17 + 1, n % 29, n / 50],
  text: CONCAT_SEPARATOR(" ", "shop", n % 5 == 0 ? "running dogs" : "cats", REPEAT("x ", n % 11))
} INTO shops"""
LINK = """FOR n IN 0..198 FOR step IN [1, 7]
  INSERT {_from: CONCAT("shops/s", n), _to: CONCAT("shops/s", n + step), cost: step * step} INTO roads"""
SEARCH = 'FOR s IN shops SEARCH ANALYZER(s.text IN TOKENS("run", "text_en"), "text_en")'
NEAREST = "FOR s IN shops SORT COSINE_SIMILARITY(s.embedding, [3, 1, 2]) DESC LIMIT 5 RETURN s.n"
BEST = f"{SEARCH} SORT BM25(s) DESC, s.n LIMIT 5 RETURN [s.n, ROUND(BM25(s) * 1e6)]"
FIRST = "FOR s IN shops SORT s.n DESC LIMIT 3 RETURN s.n"
BY_INDEX = "FOR s IN shops FILTER s.n IN [3, 4, 500] SORT s.n RETURN s"
QUERIES = [
    "FOR s IN shops SORT s._key RETURN s",
    "FOR s IN shops COLLECT k = s.kind AGGREGATE total = SUM(s.n) RETURN [k, total]",
    "RETURN [LENGTH(shops), COLLECTION_COUNT('roads')]",
    "FOR s IN shops COLLECT WITH COUNT INTO n RETURN n",
    "RETURN [DOCUMENT('shops/s7'), DOCUMENT('shops', ['s1', 'gone', 's2']), DOCUMENT('shops/s600')]",
    "FOR s IN shops FILTER s._key == 's9' RETURN s",
    BY_INDEX,
    "FOR s IN shops FILTER s.n >= 590 SORT s.n RETURN s.n",
    FIRST,
    "FOR a IN shops FILTER a.n < 50 FOR b IN shops FILTER b.n == a.n * 12 SORT a.n RETURN [a.n, b.kind]",
    "FOR r IN roads FOR s IN shops FILTER s._id == r._to COLLECT k = s.kind WITH COUNT INTO n RETURN [k, n]",
    "FOR s IN shops FILTER s.n < 3 SORT s.n RETURN (FOR t IN shops FILTER t.kind == s.n SORT t.n LIMIT 2 RETURN t.n)",
    "FOR v, e, p IN 1..3 OUTBOUND 'shops/s0' roads SORT p.vertices[*].n RETURN p.vertices[*].n",
    "FOR v IN 1..2 ANY 'shops/s9' roads OPTIONS {order: 'bfs', uniqueVertices: 'global'} SORT v.n RETURN v.n",
    "FOR v IN OUTBOUND SHORTEST_PATH 'shops/s0' TO 'shops/s30' roads OPTIONS {weightAttribute: 'cost'} RETURN v.n",
    "FOR s IN shops FILTER GEO_DISTANCE(s.place, [1, 50]) < 20000 SORT s.n RETURN s.n",
    "FOR s IN shops SORT GEO_DISTANCE(s.place, [1.003, 50]) LIMIT 3 RETURN s.n",
    NEAREST,
    f"{SEARCH} SORT s.n RETURN s.n",
    BEST,
    "FOR p IN POINTS(cpu, null, null) SORT p.host, p.time RETURN p",
]


@pytest.fixture(scope="module")
def db(cluster: Cluster) -> Iterator[ThemisClient]:
    cluster.balanced()
    with ThemisClient([node.endpoint for node in cluster.nodes], namespace="app", timeout=60) as client:
        client.put("document", "shops", "s0", {})
        client.create_collection("roads", "graph")
        client.query("REMOVE 's0' IN shops")
        client.query(FILL)
        client.query(LINK)
        client.create_index("shops", ["n"], wait=True)
        client.create_index("shops", ["place"], type="geo", wait=True)
        client.create_index("roads", ["_from"], wait=True)
        for host in "abcd":
            client.append_points("cpu", [{"time": 1000 * n, "usage": n} for n in range(5)], tags={"host": host})
        yield client


def plan(db: ThemisClient, query: str) -> str:
    return db.explain(query).text


def test_every_kind_of_query_reads_the_state_in_which_it_began(db: ThemisClient, cluster: Cluster) -> None:
    def holds() -> list[float]:
        return [cluster.metric(node, "themis_read_snapshot_hold_seconds_count") for node in cluster.nodes]

    expected, holds_before = [list(db.query(query)) for query in QUERIES], holds()
    assert all(expected)
    snapshot = db.with_options(consistency="snapshot")
    for query, rows in zip(QUERIES, expected, strict=True):
        assert list(snapshot.query(query)) == rows, query

    # Rows are computed as they are fetched, so the last one makes its first read after the writes below.
    late = "FOR step IN 0..3 RETURN FIRST(FOR once IN step == 3 ? [1] : [] RETURN (%s))"
    with ExitStack() as stack:
        one_by_one = snapshot.with_options(batch_size=1)
        cursors = [stack.enter_context(one_by_one.stream(late % query)) for query in QUERIES]
        assert [next(cursor) for cursor in cursors] == [None] * len(QUERIES)
        assert sum(cluster.metric(node, "themis_read_snapshots") for node in cluster.nodes) >= len(QUERIES)
        db.query("FOR s IN shops UPDATE s WITH {n: s.n + 1, text: 'running', embedding: [3, 1, 2]} IN shops")
        db.query("INSERT {_key: 's600', n: 4, place: [1, 50], embedding: [1, 1, 1]} INTO shops")
        db.query("FOR r IN roads FILTER r.cost == 1 REMOVE r IN roads")
        db.append_points("cpu", [{"time": 9000, "usage": 9}], tags={"host": "a"})
        last = [list(cursor)[-1] for cursor in cursors]
    for query, found, rows in zip(QUERIES, last, expected, strict=True):
        assert found == rows, query
        assert list(snapshot.query(query)) != rows, query
    until(lambda: not any(cluster.metric(node, "themis_read_snapshots") for node in cluster.nodes), "the release")
    assert all(now > before for now, before in zip(holds(), holds_before, strict=True))


def test_explain_shows_only_the_access_paths_that_a_snapshot_has(db: ThemisClient) -> None:
    snapshot = db.with_options(consistency="snapshot")
    for query, path in ((NEAREST, "vector search"), (BEST, "full-text search")):
        assert path in plan(db, query)
        assert path not in plan(snapshot, query)
    assert "index range scan" in plan(snapshot, BY_INDEX)
    assert "ordered index scan" in plan(snapshot, FIRST)
    stats = snapshot.query(FIRST).stats
    assert stats.documents_scanned + stats.documents_looked_up < 50


def test_batches_counts_and_single_reads_take_the_level_and_listings_and_writes_refuse_it(
    db: ThemisClient, cluster: Cluster
) -> None:
    documents: dict[str, Any] = {urn(number): {"n": number} for number in range(30)}
    cluster.put_all(cluster.nodes[0], documents)
    snapshot = db.with_options(consistency="snapshot")
    assert list(snapshot.batch_get_by_urn(list(documents))) == list(documents.values())
    assert snapshot.count_collection("things").count == 30
    assert cluster.get(cluster.nodes[1], urn(3), consistency="snapshot").json() == {"n": 3}
    with pytest.raises(ApiError, match="use an AQL query"):
        list(snapshot.iterate("things"))
    with pytest.raises(ApiError, match="a query that writes cannot run with consistency=snapshot"):
        snapshot.query("FOR t IN things REMOVE t IN things")


def test_a_bank_has_its_total_in_every_snapshot_while_transactions_go_on(db: ThemisClient) -> None:
    names = [f"a{number}" for number in range(12)]
    db.batch_put("document", "accounts", {name: {"balance": 100} for name in names})

    def transfer(number: int) -> None:
        def move(tx: Any) -> None:
            for name, amount in zip(Random(number).sample(names, 2), (-7, 7), strict=True):
                tx.collection("accounts").put(
                    name, {"balance": tx.collection("accounts").get(name)["balance"] + amount}
                )

        db.run_transaction(move)

    snapshot, totals = db.with_options(consistency="snapshot"), set()
    with ThreadPoolExecutor(3) as pool:
        transfers = [pool.submit(transfer, number) for number in range(150)]
        while not transfers[-1].done():
            totals.update(snapshot.query("FOR a IN accounts COLLECT AGGREGATE s = SUM(a.balance) RETURN s"))
            totals.add(sum(account["balance"] for account in snapshot.batch_get("document", "accounts", names)))
    assert [transfer.exception() for transfer in transfers] == [None] * len(transfers)
    assert totals == {1200}


def test_a_cursor_fails_clearly_when_a_node_with_part_of_its_snapshot_dies(db: ThemisClient, cluster: Cluster) -> None:
    first, _, last = cluster.nodes
    query = "FOR step IN 0..3 RETURN step < 3 ? 0 : LENGTH(FOR s IN shops FILTER s.kind == step RETURN 1)"
    request = {"namespace": "app", "query": query, "batch_size": 1, "options": {"consistency": "snapshot"}}
    answer = cluster.ask(first, "POST", "/query/aql", json=request)
    cluster.kill(last)
    while answer.status_code == 200:
        answer = cluster.ask(first, "POST", f"/query/cursor/{answer.json()['cursor']}", json={})
    assert (answer.json()["code"], answer.json()["retryable"]) == ("snapshot_lost", True)
    again = cluster.ask(first, "POST", "/query/aql", json={**request, "batch_size": 10})
    assert again.json()["results"] == [0, 0, 0, 86]
    cluster.start(last)
