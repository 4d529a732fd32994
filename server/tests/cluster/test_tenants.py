"""A tenant is converted and moved on five nodes, by the commands of the manual, under readers, writers and kills."""

from __future__ import annotations

import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest

from server.tests.cluster.harness import Cluster, until
from server.tests.cluster.test_resharding import key_counts, run
from themis import EdgeDefinition, ThemisClient, ThemisError
from tools.waiting import wait_for

PEOPLE = {
    f"p{n}": {
        "email": f"{n}@example.com",
        "team": n % 50,
        "bio": f"likes w{n % 700}",
        "place": [n / 100, 0],
        "embedding": [n, 1.0],
    }
    for n in range(2500)
}
QUERIES = {
    "RETURN LENGTH(people)": [len(PEOPLE)],
    "FOR p IN people COLLECT AGGREGATE s = SUM(p.team) RETURN s": [sum(p["team"] for p in PEOPLE.values())],
    "FOR p IN people FILTER p.email == '7@example.com' RETURN p._key": ["p7"],
    "FOR p IN people FILTER p.team == 3 SORT p._key RETURN p._key": sorted(f"p{n}" for n in range(3, 2500, 50)),
    "FOR p IN 3 OUTBOUND 'people/p0' GRAPH 'social' RETURN p._key": ["p3"],
    "FOR p IN people SEARCH ANALYZER(p.bio == 'w699', 'text_en') SORT p._key RETURN p._key": ["p1399", "p2099", "p699"],
}
INDEXES = {
    "email": {"unique": True},
    "team": {"scope": "global"},
    "place": {"type": "geo"},
    "seen": {"type": "ttl", "expire_after_s": 60},
    "bio": {"type": "fulltext", "analyzer": "text_en"},
    "embedding": {"type": "vector", "dimensions": 2},
}


def connect(cluster, **options):
    return ThemisClient([node.endpoint for node in cluster.nodes], namespace="acme", timeout=120, **options)


def fill(db):
    db.create_namespace("acme")
    db.collection("people").put_many(PEOPLE)
    db.collection("counters").put_many({name: {"n": 0} for name in "abc"})
    for field, options in INDEXES.items():
        db.create_index("people", [field], wait=True, **options)
    db.create_graph("social", [EdgeDefinition(collection="knows", from_=["people"], to=["people"])], integrity=True)
    db.query("FOR n IN 0..9 INSERT {_from: CONCAT('people/p', n), _to: CONCAT('people/p', n + 1)} INTO knows")
    db.append_points(
        "cpu", {"time": list(range(1, 101)), "host": ["a", "b"] * 50, "v": [1.0] * 100}, tags=["host"], unit="s"
    )
    db.save_query("all", "FOR p IN people RETURN p")
    db.set_quota("acme", collections=5)


def definitions(db):
    indexes = [(one.name, one.type, one.unique, one.scope, one.state) for one in db.list_indexes("people")]
    collections = [(one.name, one.model, one.options, one.created_at) for one in db.list_collections()]
    return collections, indexes, list(db.list_saved_queries()), db.get_quota("acme").limits


def check_reads(db):
    for text, expected in QUERIES.items():
        assert db.query(text) == expected, text
    assert db.collection("people").count() == len(PEOPLE)
    assert [len(series.values["v"]) for series in db.query_points("cpu")] == [50, 50]


@contextmanager
def clients(cluster, *, with_kills=False):
    """Reads equal the model, and may fail only if nodes are killed. Each counter has its acknowledged increments."""
    stop = threading.Event()

    def read(level):
        with connect(cluster, consistency=level) as db:
            while not stop.wait(0.2):
                try:
                    check_reads(db)
                except ThemisError as error:
                    if not with_kills or getattr(error, "status", 503) < 500:
                        raise

    def write(name, increment):
        with connect(cluster, consistency="eventual", max_retries=0) as db:
            least = most = db.get("document", "counters", name, consistency="strong")["n"]
            while not stop.wait(0.05):
                try:
                    seen = db.get("document", "counters", name)["n"]
                    assert least <= seen <= most
                    increment(db, name, seen)
                    least, most = seen + 1, most + 1
                except ThemisError as error:
                    if getattr(error, "code", "") != "namespace_converting":
                        if not with_kills:
                            raise
                        most += 1
            assert 0 < least <= db.get("document", "counters", name, consistency="strong")["n"] <= most

    def in_transaction(db, name, _):
        with db.transaction() as tx:
            tx.collection("counters").put(name, {"n": tx.collection("counters").get(name)["n"] + 1})

    increments = {
        "a": lambda db, name, seen: db.put("document", "counters", name, {"n": seen + 1}),
        "b": lambda db, name, _: db.query(
            "FOR c IN counters FILTER c._key == @k UPDATE c WITH {n: c.n + 1} IN counters", k=name
        ),
        "c": in_transaction,
    }
    with ThreadPoolExecutor(5) as pool:
        running = [pool.submit(read, level) for level in ("strong", "eventual")]
        running += [pool.submit(write, *pair) for pair in increments.items()]
        try:
            yield
        finally:
            stop.set()
        for one in running:
            one.result()


def check_whole(cluster, db, before):
    check_reads(db)
    assert {
        person.pop("_key"): person for person in db.query("FOR p IN people RETURN UNSET(p, '_id', '_rev')")
    } == PEOPLE
    until(lambda: definitions(db) == before, "the same definitions, with all indexes ready", 60)
    with pytest.raises(ThemisError, match="unique"):
        db.put("document", "people", "twin", PEOPLE["p1"])
    with pytest.raises(ThemisError, match="nobody"):
        db.insert("graph", "knows", {"_from": "people/p1", "_to": "people/nobody"})
    db.put("document", "people", "expired", {"email": "old", "seen": 1})
    until(lambda: not db.exists("document", "people", "expired"), "the TTL index to delete", 60)
    db.downsample_points("cpu", "hourly", every="1h", aggregates=["sum"])
    assert [list(series.values["v_sum"]) for series in db.query_points("hourly")] == [[50], [50]]
    db.drop_collection("hourly")
    run(cluster, "verify-shards --checksums")


@pytest.mark.timeout(900)
def test_a_tenant_is_colocated_given_a_shard_and_hashed_again_although_its_converter_is_killed(tmp_path):
    with Cluster.formed(tmp_path, nodes=5, shards=5) as cluster, connect(cluster) as db:
        fill(db)
        before = definitions(db)
        assert "convert it to colocated first" in run(cluster, "namespace move acme --dedicated", expect=1)

        with clients(cluster):
            assert "done, 2,515 of 2,515" in run(cluster, "namespace convert acme --placement colocated --wait")
            assert sorted(key_counts(cluster).values()) == [0, 0, 0, 0, 2515]
            assert "with acme" in run(cluster, "namespace move acme --dedicated --mode fast --wait")
        assert "acme is colocated in shard_006 (dedicated)" in run(cluster, "namespace placement acme")
        assert "shard_006" not in {db.create_namespace(f"t{n}", placement="colocated").shard for n in range(15)}
        assert "006" not in run(cluster, "rebalance --dry-run")
        for refused in ("namespace move t0 --shard shard_006", "merge-shards shard_001 shard_006"):
            assert "is dedicated" in run(cluster, refused, expect=1)
        run(cluster, "namespace move acme --no-dedicated")
        assert "006" in run(cluster, "rebalance --dry-run")
        run(cluster, "namespace move t0 --shard shard_006 --mode fast --wait")
        assert db.get_placement("t0").shard == "shard_006"
        check_whole(cluster, db, before)

        with clients(cluster, with_kills=True):
            run(cluster, "namespace convert acme --placement hashed")
            states = ["copying", "indexing", "publishing", "done"]
            for at in range(3):
                until(lambda at=at: db.get_placement("acme").state in states[at:], states[at], 180)
                controller = cluster.node(wait_for(lambda: db.admin_status().coordinator, "a controller", 60))
                cluster.kill(controller)
                cluster.start(controller)
            assert "acme is hashed\nconversion to hashed: done" in run(cluster, "namespace placement acme --wait")
            run(cluster, "status --wait")
        check_whole(cluster, db, before)
