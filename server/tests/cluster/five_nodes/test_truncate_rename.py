"""Truncate and rename on five real nodes: every kind of index, caches, transactions, writers and kills."""

import itertools
import secrets
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager

import pytest

from server.tests.cluster.harness import until
from themis import ThemisClient, ThemisError

pytestmark = pytest.mark.slow

QUERIES = (
    "FOR u IN {} FILTER u.email == 'e7' RETURN u._id",
    "FOR u IN {} FILTER u.team == 7 RETURN u._id",
    "FOR u IN {} FILTER u.n == 7 RETURN u._id",
    "FOR u IN {} FILTER u.plain * 2 == 14 RETURN u._id",
    "FOR u IN {} SEARCH ANALYZER(u.bio IN TOKENS('w7', 'text_en'), 'text_en') RETURN u._id",
    "FOR u IN {} FILTER GEO_DISTANCE(u.at, GEO_POINT(0.07, 0)) < 10 RETURN u._id",
    "FOR u IN {} SORT L2_DISTANCE(u.embedding, [7, 1]) LIMIT 1 RETURN u._id",
)


@pytest.fixture
def db(cluster):
    endpoints = [f"http://{node.client_host}:{node.client_port}" for node in cluster.nodes]
    with ThemisClient(endpoints, f"n{secrets.token_hex(4)}", timeout=120, max_retries=50) as client:
        yield client


def user(n):
    at = {"type": "Point", "coordinates": [n / 100, 0]}
    return {"email": f"e{n}", "team": n, "n": n, "plain": n, "bio": f"w{n}", "at": at, "embedding": [n, 1]}


def code_of(call, *arguments):
    with pytest.raises(ThemisError) as raised:
        call(*arguments)
    return raised.value.code


def assert_found(db, name, keys):
    for query in QUERIES * 3:  # repeated, for the caches
        assert list(db.query(query.format(name))) == [f"{name}/{key}" for key in keys], query


def test_indexes_and_schema_work_after_a_rename_and_a_truncate(db):
    users, people = db.collection("users"), db.collection("people")
    users.put_many([{"_key": f"k{n}", **user(n)} for n in range(1000)])
    db.set_schema("users", {"required": ["email"]})
    for field, options in {
        "email": {"unique": True},
        "team": {"scope": "global"},
        "n": {},
        "bio": {"type": "fulltext", "analyzer": "text_en"},
        "at": {"type": "geo"},
        "embedding": {"type": "vector", "dimensions": 2},
        "seen": {"type": "ttl", "expire_after_s": 1},
    }.items():
        db.create_index("users", [field], wait=True, **options)
    assert_found(db, "users", ["k7"])

    db.rename_collection("users", "people")
    assert db.get("document", "people", "k7") == user(7)
    assert_found(db, "people", ["k7"])
    users.put("other", user(7))
    assert_found(db, "users", ["other"])

    db.truncate_collection("people")
    assert_found(db, "people", [])
    until(lambda: [index.state for index in db.list_indexes("people")] == ["ready"] * 7, "the indexes")
    people.put("new", user(7))
    assert_found(db, "people", ["new"])
    assert code_of(people.put, "again", user(7)) == "unique_violation"
    assert code_of(people.put, "again", {}) == "schema_violation"
    people.put("old", {"email": "old", "seen": 1})
    until(lambda: people.count() == 1, "the expiry")


@pytest.mark.parametrize(
    "change", [lambda db: db.truncate_collection("users"), lambda db: db.rename_collection("users", "people")]
)
@pytest.mark.parametrize(
    "read", [lambda tx: tx.collection("users").get("a"), lambda tx: list(tx.query("FOR u IN users RETURN u"))]
)
def test_a_transaction_that_has_read_the_collection_does_not_commit(db, change, read):
    db.collection("users").put("a", {})
    db.collection("log").put("first", {})
    with ExitStack() as stack:
        tx = stack.enter_context(db.transaction())
        read(tx)
        tx.collection("log").put("second", {})
        change(db)
        assert code_of(stack.close) in ("transaction_conflict", "collection_not_found")
    assert db.collection("log").count() == 1


@contextmanager
def writing(db):
    """Yield the keys that each of three sequential writers has had acknowledged."""
    stop, acknowledged = threading.Event(), [[], [], []]

    def write(number):
        for count in itertools.takewhile(lambda _: not stop.is_set(), itertools.count()):
            db.collection("users").put(f"w{number}-{count}", {})
            acknowledged[number].append(f"w{number}-{count}")

    def await_more():
        wanted = max(map(len, acknowledged)) + 20
        until(lambda: min(map(len, acknowledged)) > wanted or any(one.done() for one in writers), "more writes")

    with ThreadPoolExecutor(3) as pool:
        writers = [pool.submit(write, number) for number in range(3)]
        try:
            await_more()
            yield acknowledged
            await_more()
        finally:
            stop.set()
        for writer in writers:
            writer.result()


def keys_of(db, name):
    return set(db.query(f"FOR d IN {name} RETURN d._key"))


def test_a_truncate_keeps_exactly_the_writes_after_one_moment(db):
    with writing(db) as acknowledged:
        db.truncate_collection("users")
        later = [len(keys) + 1 for keys in acknowledged]
    stored = keys_of(db, "users")
    for keys, first in zip(acknowledged, later, strict=True):
        kept = [key in stored for key in keys]
        assert kept == sorted(kept)
        assert 20 <= kept.index(True) <= first


def test_a_rename_loses_no_acknowledged_write_although_nodes_are_killed(cluster, db):
    with writing(db) as acknowledged:
        cluster.kill(cluster.nodes[0])
        db.rename_collection("users", "people")
    for node in cluster.nodes[1:]:
        cluster.kill(node)
    with ThreadPoolExecutor(5) as pool:
        list(pool.map(cluster.start, cluster.nodes))
    cluster.whole()
    renamed = keys_of(db, "people")
    assert renamed | keys_of(db, "users") == set(itertools.chain(*acknowledged))
    assert all(keys[0] in renamed and keys[-1] not in renamed for keys in acknowledged)
