"""Clients of different nodes upsert the same values under an index that is not unique."""

import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import pytest

from server.tests.cluster.harness import until
from themis import ThemisClient, ThemisError

UPSERT = "FOR i IN @low..@high UPSERT {word: i} INSERT {word: i, n: 1} UPDATE {n: OLD.n + 1} IN words"


def connect(cluster, node, timeout):
    """Every other client sends no idempotency keys, because nodes execute such queries differently."""
    return ThemisClient([node.endpoint], timeout=timeout, idempotency_keys=node in cluster.nodes[::2])


@pytest.mark.parametrize(
    ("clients", "statements", "rows"), [(5, 10, 1), pytest.param(2, 1, 10_001, marks=pytest.mark.full)]
)
def test_each_value_is_inserted_once(cluster, clients, statements, rows):
    def upsert(node):
        with connect(cluster, node, timeout=240) as client:
            for low in range(0, statements * rows, rows):
                client.query(UPSERT, low=low, high=low + rows - 1)

    with ThemisClient([cluster.nodes[0].endpoint], timeout=120) as db, ThreadPoolExecutor(clients) as pool:
        db.put("document", "words", "other", {})
        db.create_index("words", ["word"], wait=True)
        list(pool.map(upsert, cluster.nodes[:clients]))
        counts = db.query("FOR w IN words FILTER w.n COLLECT n = w.n WITH COUNT INTO words RETURN [n, words]")
        assert counts == [[clients, statements * rows]]


@pytest.mark.slow
def test_no_value_is_inserted_twice_while_nodes_are_killed(cluster):
    acknowledged, unknown, stop = [], [], threading.Event()

    def upsert(node):
        with connect(cluster, node, timeout=60) as client:
            while not stop.is_set():
                word = max(acknowledged, default=0) + 1  # so the clients race for every word
                try:
                    client.query(UPSERT, low=word, high=word)
                    acknowledged.append(word)
                except ThemisError:
                    unknown.append(word)
                    stop.wait(0.1)

    def progress():
        wanted = len(acknowledged) + 40
        until(lambda: len(acknowledged) >= wanted, "further UPSERTs", 120)

    with ThemisClient([cluster.nodes[0].endpoint], timeout=120) as db, ThreadPoolExecutor(5) as pool:
        db.put("document", "words", "other", {})
        db.create_index("words", ["word"], wait=True)
        writers = pool.map(upsert, cluster.nodes)
        try:
            for node in cluster.nodes[2:]:
                progress()
                cluster.kill(node)
                progress()
                cluster.start(node)
                cluster.whole()
        finally:
            stop.set()
        list(writers)
        stored = list(db.query("FOR w IN words FILTER w.n RETURN [w.word, w.n]"))
    counts = Counter(dict(stored))
    assert len(counts) == len(stored)
    assert Counter(acknowledged) <= counts <= Counter(acknowledged + unknown)


@pytest.mark.slow
@pytest.mark.parametrize("key", [("a",), ("a", "b"), ()])
def test_queries_scripts_and_transactions_insert_once_without_a_scan(cluster, key):
    name = f"rivals{len(key)}"
    change = f"INSERT {{a: @a, b: 1, n: 1}} UPDATE {{n: OLD.n + 1}} IN {name}"
    rivals = [
        lambda db, a: db.query(f"UPSERT @example {change}", a=a, example={"a": a, "b": 1}),
        lambda db, a: db.query(f"FOR a IN [@a, @a] UPSERT {{a, b: 1}} {change}", a=a),
        lambda db, a: db.query(f"UPSERT FILTER CURRENT.a == @a && CURRENT.b == 1 {change}", a=a),
        lambda db, a: db.run_script(f"LET a = @a; UPSERT {{a, b: 1}} {change}", a=a),
        lambda db, a: db.run_transaction(lambda tx: tx.query(f"UPSERT {{a: @a, b: 1}} {change}", {"a": a})),
    ]

    def scanned(node, upsert, a):
        with ThemisClient([node.endpoint], timeout=120) as client:
            until(lambda: not key or client.get_schema(name).state == "valid", "a valid schema", 120)
            return upsert(client, a).stats.documents_scanned

    with ThemisClient([cluster.nodes[0].endpoint], timeout=120) as db, ThreadPoolExecutor(5) as pool:
        db.create_collection(name, "relational")
        if key:
            db.set_schema(name, {}, primary_key=key, primary_key_index=False)  # it would hide a missed key lookup
        else:
            db.create_index(name, ["a", "b", "c"], sparse=True, wait=True)
            db.create_index(name, ["a"], wait=True)
        for a in (1, "x/y", "é" if key else None):
            assert list(pool.map(scanned, cluster.nodes, rivals, [a] * 5)) == [0] * 5
        assert db.query(f"FOR d IN {name} RETURN d.n") == [6] * 3
