"""Every way to write has one id, under which a real node lists all that it has changed."""

from __future__ import annotations

import re
import secrets
from collections.abc import Iterator

import httpx
import pytest

import themis
from server.tests.process import Fleet, Node
from server.tests.uploads import ended, sent
from themis_cli.main import main as themis_main
from themis_server.cli.admin import parser
from tools.waiting import wait_for

pytestmark = pytest.mark.medium


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("records")) as fleet:
        yield fleet.start()
        fleet.check_logs()


@pytest.fixture
def db(node: Node) -> Iterator[themis.Database]:
    with themis.connect(node.endpoint, namespace=f"n{secrets.token_hex(4)}") as db:
        db.query("FOR n IN 1..20 INSERT {_key: CONCAT('k', n), n} INTO docs")
        yield db


def listed(db, **filters):
    """Return the counts of the writes after the fixture's, by id and newest first."""
    writes = db.admin.list_writes(**filters).items
    return {
        one.write_id: {each.collection: (each.inserted, each.updated, each.deleted) for each in one.collections}
        for one in writes[: None if filters else -1]
    }


def statements(db, **filters):
    """Return the statements after the fixture's, oldest first."""
    return [one.statement for one in reversed(db.admin.list_writes(**filters).items)][1:]


def test_each_kind_of_write_returns_the_id_that_lists_it(db, node) -> None:
    docs, expected = db.collection("docs"), {}
    with themis.ThemisClient(node.endpoint, db.namespace) as client:
        expected[docs.insert({}).write_id] = (1, 0, 0)
        expected[docs.put("k1", {}).write_id] = (0, 1, 0)
        expected[docs.patch("k1", {"a": 1}).write_id] = (0, 1, 0)
        expected[client.delete("document", "docs", "k2").write_id] = (0, 0, 1)
        batch = client.batch_put("document", "docs", {f"k{n}": {} for n in range(18, 25)})
        (batch_id,) = {one.write_id for one in batch.ok}
        expected[batch_id] = (4, 3, 0)
    expected[db.query("UPDATE 'k3' WITH {a: 1} IN docs").stats.write_id] = (0, 1, 0)
    expected[db.query("FOR d IN docs FILTER d.n IN 5..9 REMOVE d IN docs").stats.write_id] = (0, 0, 5)
    assert db.query("FOR d IN docs FILTER d.n == 0 REMOVE d IN docs").stats.write_id is None
    assert list(listed(db).items()) == [(one, {"docs": counts}) for one, counts in reversed(expected.items())]

    items = [{"key": f"k{n}", "changes": {"set": {"a": 1}}} for n in (10, 11, 12)]
    body = {"op": "update_many", "namespace": db.namespace, "collection": "docs", "items": items}
    updated = (
        httpx.post(f"{node.endpoint}/documents/write", json=body)
        .raise_for_status()
        .json()["extra"]["stats"]["write_id"]
    )
    assert next(iter(listed(db))) == updated

    def both(tx) -> None:
        tx.collection("docs").put("k13", {})
        tx.collection("docs").delete("k14")

    db.transaction(both)
    assert list(listed(db).values())[:2] == [{"docs": (0, 1, 1)}, {"docs": (0, 3, 0)}]


def test_each_kind_of_write_says_what_it_was_without_its_values(db) -> None:
    docs = db.collection("docs")
    docs.put("ann", {"mail": "ann@example.com"})
    for _ in range(3):  # on a worker, and then prepared
        db.query("UPDATE @key WITH {'ann': @mail} IN docs // ann", {"key": "ann", "mail": secrets.token_hex()})
    docs.update_where({"mail": "ann@example.com"}, set={"mail": "bob@example.com"})
    db.run_script("REMOVE 'k1' IN docs; REMOVE 'k2' IN docs")
    db.transaction(lambda tx: tx.query("REMOVE 'ann' IN docs"))
    latest = db.admin.list_writes(limit=1).items[0].write_id
    assert db.admin.get_undo(db.admin.undo_write(latest).job_id, max_wait_ms=20_000).state == "done"

    plain, *updates, filtered, script, transaction, undo = statements(db)

    assert (plain, updates) == (None, ["UPDATE ? WITH {?: ?} IN docs"] * 3)
    assert filtered == "update by filter"
    assert (script, transaction, undo) == ("REMOVE ? IN docs; REMOVE ? IN docs", "transaction", f"undo of {latest}")
    assert statements(db, limit=3) == [transaction, undo]


@pytest.mark.slow
def test_a_migration_is_listed_without_its_bookkeeping(db, node, tmp_path) -> None:
    (tmp_path / "001_tag.aql").write_text("FOR d IN docs UPDATE d WITH {tag: 'new'} IN docs;")
    assert themis_main(["migrate", str(tmp_path), "--url", node.endpoint, "--namespace", db.namespace]) == 0
    db.next_value("orders")

    assert list(listed(db).values()) == [{"docs": (0, 20, 0)}]
    assert statements(db) == ["migration: FOR d IN docs UPDATE d WITH {tag: ?} IN docs"]
    assert len(listed(db, collection="_migrations")) >= 3


def test_a_detached_query_returns_its_id(db, node) -> None:
    with themis.ThemisClient(node.endpoint, db.namespace) as client:
        query_id = client.start_query("FOR d IN docs REMOVE d IN docs").query_id
        write_id = wait_for(lambda: client.query_status(query_id).write_id, "its end")
    assert listed(db) == {write_id: {"docs": (0, 0, 20)}}


def test_a_retry_has_the_id_of_its_first_attempt(db, node) -> None:
    url = f"{node.endpoint}/namespaces/{db.namespace}/collections/docs/entities/k1"
    first, again, other = [httpx.put(url, json={}, headers={"Idempotency-Key": key}) for key in ("a", "a", "b")]
    assert again.headers["Themis-Write-Id"] == first.headers["Themis-Write-Id"]
    assert list(listed(db)) == [one.headers["Themis-Write-Id"] for one in (other, first)]


@pytest.mark.slow
@pytest.mark.parametrize("in_batches", [False, True])
def test_a_large_delete_is_one_write_with_its_cascades_and_without_its_claims(db, in_batches) -> None:
    db.admin.create_collection("lines", "document")
    db.collection("lines").create_index(["n"], unique=True)
    of_doc = themis.ForeignKeyDefinition(fields=["doc"], references="docs", on_delete="cascade")
    db.admin.set_schema("lines", {}, foreign_keys=[of_doc])
    inserted = db.query("FOR n IN 1..10050 INSERT {doc: 'k1', n} INTO lines", in_batches=in_batches).stats.write_id
    removed = db.query("FOR k IN ['k1', 'k2'] REMOVE k IN docs", in_batches=in_batches).stats.write_id
    assert listed(db, min_documents=10_050) == {
        removed: {"docs": (0, 0, 2), "lines": (0, 0, 10_050)},
        inserted: {"lines": (10_050, 0, 0)},
    }


@pytest.mark.slow
def test_an_import_and_expiry_are_recorded(db, node) -> None:
    with themis.ThemisClient(node.endpoint, db.namespace) as client:
        file = sent(client, b"n\n" + b"".join([b"%d\n" % n for n in range(2500)]))
        assert ended(client, client.start_import(file, "docs")).state == "done"
    assert list(listed(db).values()) == [{"docs": (2500, 0, 0)}]
    db.collection("docs").create_index(["seen"], type="ttl", expire_after_s=1)
    db.collection("docs").put("old", {"seen": 1})
    wait_for(lambda: {"docs": (0, 0, 1)} in listed(db).values(), "the expiry")
    assert statements(db) == ["import", None, "expiry"]


def test_a_write_that_touches_a_collection_without_history_is_incomplete(db) -> None:
    assert db.admin.create_collection("cache", "document", history=False).options.history is False
    db.collection("cache").put("a", {})
    both = db.query("UPDATE 'k1' WITH {a: 1} IN docs INSERT {} INTO cache").stats.write_id
    assert [(one.write_id, one.complete) for one in db.admin.list_writes().items[:-1]] == [(both, False)]
    with pytest.raises(themis.ApiError, match="history") as refusal:
        db.admin.undo_write(both)
    assert refusal.value.code == "history_unavailable"


def test_the_history_takes_no_quota(db) -> None:
    db.admin.set_quota(db.namespace, stored_bytes=100_000)
    for number in range(30):
        db.collection("docs").put("k1", {"text": str(number % 10) * 10_000})
    assert len(listed(db)) == 30


def test_the_commands_find_a_write_and_erase_a_document(db, node, capsys) -> None:
    def history(*arguments: str) -> str:
        assert parser.main(["history", arguments[0], db.namespace, *arguments[1:], "--url", node.endpoint]) == 0
        return capsys.readouterr().out

    since = db.collection("docs").changes().position
    removed = db.query("FOR k IN ['k1', 'k2'] REMOVE k IN docs").stats.write_id
    db.collection("docs").put("k3", {})
    _, row, _, more = history("list", "--min-documents", "2", "--since", "1h ago", "--limit", "1").splitlines()
    assert (row.split()[0], "older" in more) == (removed, True)
    assert re.search(r"docs: 2 deleted +FOR k IN \? REMOVE k IN docs$", row)
    assert "no such write" in history("list", "--until", "1h ago")

    assert history("erase", "docs", "k1", "--yes") == "Erased docs/k1 from the history.\n"
    changes = db.collection("docs").changes(since=since, follow=False, types=["delete"])
    assert {one.key: one.before for one in changes} == {"k1": None, "k2": {"_key": "k2", "n": 2}}
    assert "erased" in history("undo", removed, "--skip-conflicts", "--yes")
    assert db.query("FOR d IN docs FILTER d.n < 3 && d.n RETURN d._key") == ["k2"]
    assert "eraseHistory" in [one.operation for one in db.admin.list_audit_events(namespace=db.namespace).items]
