"""Change images on a real node: write paths, large documents, quotas, conversion, restore and encryption."""

from __future__ import annotations

import json
import secrets
import subprocess
import sys
from pathlib import Path

import pytest

from server.tests.cluster.harness import Cluster, until
from server.tests.encryption import files_with, need_extension
from themis import PositionExpired, ThemisClient, ThemisError

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster.formed(tmp_path_factory.mktemp("images") / "cluster", nodes=1, shards=4) as formed:
        yield formed


def endpoint(cluster):
    (node,) = cluster.nodes
    return f"http://{node.client_host}:{node.client_port}"


def connect(cluster):
    return ThemisClient(endpoint(cluster), f"n{secrets.token_hex(4)}", timeout=120)


@pytest.fixture
def db(cluster):
    with connect(cluster) as client:
        assert client.create_collection("orders", "document", change_images=True).options.change_images
        yield client


def themis(cluster, db, *arguments):
    command = [
        Path(sys.executable).with_name("themis"),
        *arguments,
        "--url",
        endpoint(cluster),
        "--namespace",
        db.namespace,
    ]
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines()


def now(db):
    return db.changes("orders", follow=False).position


def images(db, since):
    return [(change.before, change.document) for change in db.changes("orders", since=since, follow=False)]


def test_imports_batches_queries_and_expiry_are_recorded(cluster, db, tmp_path):
    since = now(db)
    (tmp_path / "orders.jsonl").write_text('{"_key": "a", "n": 1}\n')
    themis(cluster, db, "import", tmp_path / "orders.jsonl", "--collection", "orders", "--yes")
    db.batch_put("document", "orders", [("a", {"n": 2}), ("a", {"n": 3})])
    db.query("UPSERT {n: 3} INSERT {} UPDATE {n: 4} IN orders")
    db.query("UPDATE 'a' WITH {n: 5} IN orders")
    db.create_index("orders", ["n"], type="ttl", expire_after_s=1)
    until(lambda: db.collection("orders").get("a") is None, "the expiry", 60)
    states = [{"n": n} for n in range(1, 6)]
    assert images(db, since) == list(zip([None, *states], [*states, None], strict=True))


def test_the_command_prints_the_images_of_several_collections(cluster, db):
    db.create_collection("carts", "document", change_images=True)
    db.collection("carts").put("a", {"n": 1})
    command = ["changes", "orders", "carts", "--no-follow", "--since", db.changes(["carts", "orders"]).position]
    db.collection("carts").put("a", {"n": 2})
    (change,) = map(json.loads, themis(cluster, db, *command))
    assert themis(cluster, db, *command, "--format", "text") == [
        f'put     {change["transaction"]}  carts/a  {{"n":2}}  was {{"n":1}}'
    ]


def test_an_image_has_the_revision_that_a_query_stores(db):
    since = now(db)
    db.query("INSERT {} INTO carts LET cart = NEW INSERT {_key: 'a', cart: cart._rev} INTO orders")
    assert images(db, since) == [(None, {"cart": db.query("FOR c IN carts RETURN c._rev")[0]})]


@pytest.mark.parametrize("in_batches", [False, True])
def test_a_large_statement_is_recorded(db, in_batches):
    since = now(db)
    db.with_options(in_batches=in_batches).query("FOR n IN 0..10000 INSERT {n} INTO orders")
    assert sorted(after["n"] for _, after in images(db, since)) == list(range(10_001))


def test_the_images_of_a_transaction_may_exceed_its_size_limit(db):
    large = {"text": "x" * 1_000_000}
    db.collection("orders").put_many({f"o{n}": large for n in range(20)})
    listing = db.changes("orders", since="start", follow=False)
    with db.transaction() as tx:
        for n in range(20):
            tx.collection("orders").delete(f"o{n}")
    changes = [(one.document == large, one.before == large, one.ends_transaction) for one in listing]
    assert changes == [(True, False, True)] * 20 + [(False, True, False)] * 19 + [(False, True, True)]


def test_images_count_towards_the_quota_but_never_block_a_delete(cluster, db):
    assert cluster.admin("quota", "set", db.namespace, "--stored-bytes", "45000").returncode == 0
    orders, document = db.collection("orders"), {"text": "x" * 10_000}
    orders.put("a", document)
    orders.patch("a", {"n": 1})
    with pytest.raises(ThemisError, match="quota of 45,000"):
        orders.patch("a", {"n": 2})
    orders.delete("a")
    with pytest.raises(ThemisError, match="change_images"):
        orders.put("a", document)
    assert not db.alter_collection("orders", change_images=False).options.change_images
    orders.put("a", document)


def test_the_option_needs_a_feed(db):
    with pytest.raises(ThemisError, match="needs the option change_feed"):
        db.alter_collection("orders", change_feed=False)
    with pytest.raises(ThemisError, match="time series have no change feed"):
        db.create_collection("cpu", "timeseries", change_images=True)
    with pytest.raises(ThemisError, match="limit 64"):
        db.changes([f"c{n}" for n in range(65)])


def test_a_conversion_or_restore_keeps_the_option_and_expires_positions(cluster, db, tmp_path):
    db.collection("orders").put("a", {"n": 0})
    for n, step in enumerate(["colocated", "hashed", "restore"]):
        old = now(db)
        if step == "restore":
            for command in (["create"], ["restore", "--overwrite", "--namespace", db.namespace]):
                ended = cluster.admin("backup", *command, str(tmp_path / "backup"))
                assert ended.returncode == 0, ended.stderr
        else:
            db.set_placement(db.namespace, step)
            until(lambda: db.get_placement(db.namespace).state == "done", "the conversion", 120)
        with pytest.raises(PositionExpired):
            images(db, old)
        since = now(db)
        db.collection("orders").put("a", {"n": n + 1})
        assert images(db, since) == [({"n": n}, {"n": n + 1})]


@pytest.mark.usefixtures("plaintext_nodes")
def test_images_are_encrypted_and_survive_a_crash(tmp_path):
    need_extension()
    with Cluster.formed(tmp_path / "cluster", nodes=1, shards=2) as cluster, connect(cluster) as db:
        (node,), document = cluster.nodes, {"secret": secrets.token_hex(16)}
        db.create_collection("orders", "document", change_images=True)
        since = now(db)
        for is_encrypted in (False, True):
            db.collection("orders").put("a", document)
            db.collection("orders").delete("a")
            cluster.kill(node)
            assert bool(files_with(document["secret"].encode(), Path(node.data))) != is_encrypted
            if not is_encrypted:
                cluster.encrypt(node)
            cluster.start(node)
        assert images(db, since) == [(None, document), (document, None)] * 2
