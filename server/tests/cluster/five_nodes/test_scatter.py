"""Five real nodes against one: search indexes, long index reads, concurrent writes and a lost node."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest

from server.tests.cluster.harness import Cluster, until

pytestmark = pytest.mark.slow

_LOAD = [
    """FOR n IN 0..599 INSERT {_key: CONCAT('n', n), n, v: n % 90 ? [n % 25, FLOOR(n / 25)] : [1],
       inner: {v: [n % 25, FLOOR(n / 25)]},
       text: CONCAT('w', n % 31, ' x', n % 47, REPEAT(' pad', n % 5))} INTO notes""",
    "FOR n IN 0..12999 INSERT {_key: CONCAT('e', n), _from: 'notes/n0', _to: CONCAT('notes/n', n), n} INTO links",
]
_SEARCH = "FOR d IN notes SEARCH ANALYZER(d.text IN TOKENS('w3 x5', 'text_en'), 'text_en')"
_SEEN = "UPDATE d WITH {seen: true} IN notes RETURN d.n"


def _query(cluster, text, node=-1, **options):
    body = {"query": text, "options": {"cache": False, **options}}
    response = cluster.ask(cluster.nodes[node], "POST", "/query/aql", json=body, timeout_s=120)
    assert response.status_code == 200, response.text
    return response.json()["results"], response.json()["extra"]["stats"]


def _index(cluster, collection, field):
    path, node = f"/namespaces/default/collections/{collection}/indexes", cluster.nodes[0]
    name = cluster.ask(node, "POST", path, json={"fields": [field]}).raise_for_status().json()["name"]
    until(lambda: cluster.ask(node, "GET", f"{path}/{name}").json()["state"] == "ready", "the build")


@pytest.fixture(scope="module")
def clusters(shared_cluster, tmp_path_factory):
    with (
        Cluster.formed(tmp_path_factory.mktemp("one"), nodes=1, replicas=1) as one,
        shared_cluster.borrowed(),
    ):
        shared_cluster.balanced()
        for cluster in (one, shared_cluster):
            _query(cluster, _LOAD[0])
            edges = {"name": "links", "model": "graph"}
            cluster.ask(cluster.nodes[0], "POST", "/namespaces/default/collections", json=edges).raise_for_status()
            _query(cluster, _LOAD[1])
            for collection, field in [("notes", "n"), ("links", "n"), ("links", "_from")]:
                _index(cluster, collection, field)
        _query(one, f"{_SEARCH} RETURN 1")  # builds its full-text index, which a search by keys would not wait for
        yield one, shared_cluster


@pytest.mark.parametrize(
    "text",
    [
        f"{_SEARCH} SORT BM25(d) DESC LIMIT 5 RETURN [d.n, BM25(d)]",
        f"{_SEARCH} SORT TFIDF(d) DESC, d.n RETURN [d.n, TFIDF(d)]",
        "FOR d IN notes SEARCH ANALYZER(d.text == 'pad', 'text_en') FILTER d.n % 7 == 0 SORT BM25(d) DESC LIMIT 30 "
        "RETURN d.n",
        f"{_SEARCH} {_SEEN}",
        f"RETURN {{hits: LENGTH({_SEARCH} RETURN 1)}}",
        f"LET keys = (FOR n IN 0..1100 RETURN CONCAT('n', 2 * n)) {_SEARCH} FILTER d._key IN keys "
        "SORT BM25(d) DESC, d.n LIMIT 5 RETURN d.n",
        "FOR at IN [4.2, 9.1] RETURN (FOR d IN notes SORT L2_DISTANCE(d.inner.v, [at, 9]), d.n LIMIT 3 RETURN d.n)",
        f"FOR d IN notes FILTER d.n % 4 == 0 SORT L2_DISTANCE(d.v, [9, 9]) LIMIT 7 {_SEEN}",
        "FOR v IN OUTBOUND 'notes/n0' links LIMIT 90 RETURN v.n",
        "FOR e IN links SORT e.n DESC LIMIT 1100, 3 RETURN e.n",
        "RETURN (FOR e IN links FILTER e._from == 'notes/n1' OR e.n >= 11800 RETURN e.n)",
        "FOR d IN notes SORT d.n DESC RETURN d._key",
        "RETURN LENGTH(FOR e IN links FILTER e.n > 5 RETURN 1)",
        "FOR d IN notes FILTER d.n < 500 FOR e IN links FILTER e.n == d.n * 2 RETURN e._key",
    ],
)
def test_five_nodes_return_the_rows_of_one_without_a_scan(clusters, text):
    one, five = clusters
    expected, alone = _query(one, text)

    for _ in range(2):
        rows, stats = _query(five, text)

        assert rows == expected
        assert (stats["documents_scanned"], alone["documents_scanned"]) == (0, 0)
        assert stats["documents_looked_up"] <= 5 * alone["documents_looked_up"] + 100


def test_a_document_that_moves_within_an_index_is_found_once_and_never_older_than_acknowledged(clusters):
    _, five = clusters
    acknowledged = [0]

    def move(turn):
        _query(five, f"UPDATE 'n7' WITH {{n: {-1 - turn % 2}, turn: {turn}}} IN notes", node=0)
        acknowledged.append(turn)

    move(1)
    with ThreadPoolExecutor(1) as pool:
        moving = pool.submit(lambda: list(map(move, range(2, 40))))
        while not moving.done():
            before = acknowledged[-1]
            (turn,), _ = _query(five, "FOR d IN notes FILTER d.n IN [-1, -2] RETURN d.turn")
            assert turn >= before
        moving.result()


def test_an_indexed_query_survives_a_node_and_then_takes_one_round_again(clusters):
    _, five = clusters
    text = "FOR e IN links SORT e.n DESC LIMIT 2 RETURN e.n"
    _query(five, text)

    five.kill(five.nodes[1])

    def takes_one_round():
        result = five.ask(five.nodes[-1], "POST", "/query/aql", json={"query": text})
        if result.status_code == 503:  # the election may outlast a request
            return False
        assert result.json()["results"] == [12999, 12998]
        return result.json()["extra"]["stats"]["routing"]["rounds"] == 1

    until(takes_one_round, "one round")
