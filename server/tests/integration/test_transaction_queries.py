"""Queries in transactions on a real node: schemas, DDL, large collections, contention, and invalid tokens."""

from __future__ import annotations

import threading
from base64 import urlsafe_b64encode
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext
from itertools import count, takewhile

import msgspec
import pytest

from server.tests.conformance import SpecClient
from server.tests.integration.cases import name
from server.tests.process import Fleet
from themis import ApiError, ForeignKeyDefinition, ThemisClient, TransactionConflict

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def port(tmp_path_factory):
    with Fleet(tmp_path_factory.mktemp("transaction-queries")) as fleet:
        yield fleet.start().port


@pytest.fixture
def db(port):
    with ThemisClient(f"http://127.0.0.1:{port}", name(), model="document", timeout=120) as client:
        client.query("FOR n IN 0..9 INSERT {_key: CONCAT('k', n), n, at: [50, 50]} INTO items")
        client.create_index("items", ["n"], name="by_n", wait=True)
        yield client


def conflicts(db, text, meanwhile) -> bool:
    try:
        with db.transaction() as tx:
            assert tx.query(text) == db.query(text)
            meanwhile()
    except TransactionConflict:
        return True
    return False


def add_children(db, on_delete, **schema):
    db.create_collection("parts", "document")
    key = ForeignKeyDefinition(fields=["item"], references="items", on_delete=on_delete)
    db.set_schema("parts", {"properties": {"item": {"default": "k0"}}}, foreign_keys=[key], **schema)
    db.collection("parts").put_many({"a": {"item": "k1"}, "b": {"item": "k2"}})


@pytest.mark.parametrize("on_delete", ["cascade", "set_null"])
def test_a_query_sees_the_defaults_and_cascades_that_are_then_committed(db, on_delete):
    add_children(db, on_delete, generated={"serial": "uuid"})
    parts = "FOR p IN parts SORT p._key RETURN [p._key, p.item, p.serial]"

    with db.transaction() as tx:
        tx.collection("parts").put("c", {})
        tx.query("REMOVE 'k1' IN items")
        tx.query("FOR p IN parts UPDATE p WITH {seen: true} IN parts")
        seen = tx.query(parts)

    assert seen == db.query(parts)
    assert [row[:2] for row in seen] == [["a", None], ["b", "k2"], ["c", "k0"]][on_delete == "cascade" :]


def test_the_cascade_of_another_writer_conflicts(db):
    add_children(db, "cascade")
    text = "FOR p IN parts FILTER p.item == 'k1' RETURN p._key"
    assert not conflicts(db, text, lambda: db.collection("items").delete("k2"))
    assert conflicts(db, text, lambda: db.collection("items").delete("k1"))


@pytest.mark.parametrize("on_delete", ["cascade", "set_null"])
def test_cascades_build_on_those_of_earlier_statements(db, on_delete):
    add_children(db, on_delete)
    db.query("FOR n IN 0..29 INSERT {_key: CONCAT('p', n), item: CONCAT('k', n % 10)} INTO parts")
    text = "FOR p IN parts FILTER p.item RETURN [p._key, p.item]"
    model = dict(db.query(text))
    with db.transaction() as tx:
        for n in range(9):
            tx.collection("parts").put(f"new{n}", {"item": f"k{n + 1}"})
            tx.collection("parts").patch(f"p{n}", {"item": "k9"})
            tx.query("REMOVE @key IN items", {"key": f"k{n}"})
            model = {key: item for key, item in model.items() if item != f"k{n}"} | {
                f"new{n}": f"k{n + 1}",
                f"p{n}": "k9",
            }
            assert dict(tx.query(text)) == model
    assert dict(db.query(text)) == model


@pytest.mark.parametrize("parent", ["k1", "k2"])
def test_a_new_child_of_a_deleted_parent_conflicts(db, parent):
    add_children(db, "cascade")
    with pytest.raises(TransactionConflict) if parent == "k1" else nullcontext(), db.transaction() as tx:
        tx.query("FOR n IN 1..8 INSERT {} INTO log")
        tx.query("REMOVE 'k1' IN items")
        tx.query("RETURN 1")
        db.collection("parts").put("late", {"item": parent})
        assert tx.query("RETURN DOCUMENT('parts/late').item") == [parent]


def test_cached_writes_get_the_defaults_of_a_new_schema(db):
    with db.transaction() as tx:
        tx.query("FOR n IN 1..8 INSERT {n: 77} INTO items")
        tx.query("RETURN 1")
        db.set_schema("items", {"properties": {"color": {"default": "red"}}})
        assert tx.query("FOR i IN items FILTER i.n == 77 RETURN i.color") == ["red"] * 8


def insert_without_index(db):
    db.drop_index("items", "by_n")
    db.collection("items").put("new", {"n": 99})


def recreate(db):
    db.drop_collection("items")
    db.collection("items").put("new", {"n": 99})
    db.create_index("items", ["other"], wait=True)


@pytest.mark.parametrize("change", [insert_without_index, lambda db: db.drop_collection("items"), recreate])
def test_an_empty_range_conflicts_with_the_loss_of_its_index(db, change):
    assert conflicts(db, "FOR i IN items FILTER i.n == 99 RETURN i", lambda: change(db))


def test_a_snapshot_does_not_show_a_recreated_collection_as_empty(db):
    with db.transaction(read_only=True) as tx:
        assert tx.query("RETURN LENGTH(items)") == [10]
        recreate(db)
        with pytest.raises(ApiError, match="dropped and created again"):
            tx.query("RETURN LENGTH(items)")


def test_every_access_path_of_a_large_collection_is_validated(db):
    fill = "FOR n IN 10..2999 INSERT {n, text: CONCAT('Word', n), at: [n / 100, 0], tag: n % 7} INTO items"
    db.query(fill)
    db.create_index("items", ["LOWER(text)"], where="tag == 1", wait=True)
    db.create_index("items", ["text"], scope="global", wait=True)
    db.create_index("items", ["at"], type="geo", wait=True)
    items = db.collection("items")
    for text, is_precise in [
        ("FOR i IN items COLLECT AGGREGATE s = SUM(i.tag) RETURN s", False),
        ("FOR i IN items SORT L2_DISTANCE(i.at, [0, 0]) LIMIT 2 RETURN i.n", False),
        ("FOR i IN items FILTER i.n >= 0 && i.n < 2000 COLLECT WITH COUNT INTO c RETURN c", True),
        ("FOR n IN 1..300 FOR i IN items FILTER i.n == n RETURN i.tag", True),
        ("FOR i IN items FILTER i.tag == 1 && LOWER(i.text) == 'word15' RETURN i.n", True),
        ("FOR i IN items FILTER i.text == 'Word15' RETURN i.n", True),
        ("FOR i IN items FILTER GEO_DISTANCE(i.at, [0.15, 0]) < 2000 SORT i.n RETURN i.n", True),
    ]:
        assert not conflicts(db, text, lambda: None), text
        assert conflicts(db, text, lambda: items.put("far", {"n": 5000, "at": [80, 80]})) != is_precise, text
        assert conflicts(db, text, lambda: items.put("x", {"n": 15, "text": "Word15", "at": [0.15, 0], "tag": 1})), text
        items.delete("x")


@pytest.mark.parametrize("size", [10, 1500])
def test_slow_transactions_and_atomic_statements_finish_beside_a_fast_writer(db, size):
    db.query("FOR n IN 1..@size INSERT {n} INTO items", size=size)
    done, total = threading.Event(), "SUM(FOR i IN items RETURN i.ticks)"

    def tick():
        while not done.is_set():
            db.collection("items").patch("k1", {"ticks": 1})

    def report(tx):
        tx.query("INSERT {total: @total} INTO reports", {"total": [tx.query(f"RETURN {total}") for _ in range(3)]})

    with ThreadPoolExecutor(4) as pool:
        ticker = pool.submit(tick)
        try:
            list(pool.map(db.run_transaction, [report] * 3))
            db.with_options(atomic=True).query(f"INSERT {{total: {total}}} INTO reports")
        finally:
            done.set()
        ticker.result()
    assert db.with_options(atomic=True).query("RETURN LENGTH(reports) // no update") == [4]


def test_an_atomic_statement_runs_again_while_its_points_change(db):
    done, atomic = threading.Event(), db.with_options(atomic=True)
    db.append_points("cpu", [{"time": 0, "load": 0.5}])
    text = (
        "LET first = LENGTH(POINTS('cpu')) LET work = SUM(FOR n IN 1..100000 RETURN n % (first + 1)) "
        "INSERT {first, work, last: LENGTH(POINTS('cpu', MIN([work, 0])))} INTO items RETURN NEW"
    )

    def append():
        for time in takewhile(lambda _: not done.is_set(), count(1)):
            db.append_points("cpu", [{"time": time, "load": 0.5}])

    with ThreadPoolExecutor(1) as pool:
        appender = pool.submit(append)
        try:
            rows = atomic.query(text)
        finally:
            done.set()
        appender.result()
    assert rows[0]["first"] == rows[0]["last"] > 0
    assert not rows.warnings
    with pytest.raises(ApiError, match="cannot validate POINTS"):
        atomic.query("LET found = POINTS('cpu') FOR s IN cpu FILTER LENGTH(found) REMOVE s IN cpu")


def test_allow_phantoms_keeps_a_statement_atomic_without_validating_its_scans(db):
    atomic, options = db.with_options(atomic=True), "OPTIONS {allowPhantoms: true}"
    for number in range(4):  # a repeated statement may run inline
        db.append_points("cpu", [{"time": number, "load": 0.5}])
        client = atomic.with_options(query_idempotency_key="first") if number == 0 else atomic
        client.query(f"LET found = POINTS('cpu') FOR s IN cpu FILTER LENGTH(found) REMOVE s IN cpu {options}")
        assert db.query("RETURN LENGTH(cpu)") == [0]
    with pytest.raises(ApiError, match="drop in_batches"):
        atomic.with_options(in_batches=True).query(f"INSERT {{}} INTO items {options}")
    with pytest.raises(ApiError, match="remove allowPhantoms"), db.transaction() as tx:
        tx.query(f"INSERT {{}} INTO items {options}")
    assert db.query("RETURN LENGTH(items)") == [10]


@pytest.mark.parametrize(("removes", "left"), [(False, {"n": None}), (True, {})])
def test_a_schema_chooses_what_a_null_in_a_patch_does(db, removes, left):
    schema, items = {"properties": {"n": {"default": 7}}}, db.collection("items")
    with pytest.raises(ApiError, match="must be true or false"):
        db.set_schema("items", schema | {"x-null-removes": str(removes)})
    db.set_schema("items", schema | {"x-null-removes": removes})
    items.patch("k1", {"n": None, "at": None})
    with db.transaction() as tx:
        tx.collection("items").patch("k2", {"n": None, "at": None})
    assert list(db.batch_get("document", "items", ["k1", "k2"])) == [left, left]


def text_of(value) -> str:
    return urlsafe_b64encode(msgspec.msgpack.encode(value)).decode()


@pytest.mark.parametrize(
    ("read", "code"),
    [
        ([9, 0], "invalid_body"),
        ([0, 0, 0, [[1 << 16, b"", b"\xff"]]], "invalid_body"),
        ([0, 0, 1 << 20], "transaction_too_large"),
        ([0, 0, 0, [[77, b"", b"\xff"]]], "transaction_conflict"),
        ([0, 0, 0, [[1, b"\xff", b""]]], "transaction_conflict"),
    ],
)
def test_an_altered_read_set_is_refused(db, port, read, code):
    ((namespace, number),) = db.query("RETURN [CURRENT_DATABASE(), TO_NUMBER(COLLECTIONS()[0]._id)]")
    reads = text_of([[[namespace, "items", number, {}, [], [read]]]])
    SpecClient(port).call("commitTransaction", {"operations": [], "reads": [reads]}, expect=code)


@pytest.mark.parametrize(
    ("token", "code"),
    [("é", "invalid_body"), (text_of(["s", {"id": bytes(16), "nodes": {}, "table_epoch": 1}]), "snapshot_lost")],
)
def test_an_altered_token_is_refused(port, token, code):
    SpecClient(port).call("queryInTransaction", {"statement": {"query": "RETURN 1"}, "token": token}, expect=code)
