"""After an erasure nothing returns the document, and readers of other documents go on."""

from __future__ import annotations

import secrets
from collections.abc import Iterator

import httpx
import pytest

import themis
from server.tests.process import Fleet, Node
from tools.waiting import wait_for

pytestmark = pytest.mark.medium

SECRET = "zyxwsecret"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("erasure")) as fleet:
        yield fleet.start()
        fleet.check_logs()


@pytest.fixture
def db(node: Node) -> Iterator[themis.Database]:
    with themis.connect(node.endpoint, namespace=f"n{secrets.token_hex(4)}") as db:
        db.collection("people").put_many({"eve": {"note": SECRET}, "max": {"note": "plain"}})
        yield db


def forget(db, key="eve"):
    db.collection("people").delete(key)
    db.admin.erase_history("people", key)


def person(team, note=SECRET):
    return {"owner": {"team": team, "note": note}}


@pytest.mark.parametrize(
    ("revisions", "expected"),
    [
        ([None], {"red": ["delete"]}),
        ([person("red", "new")], {"red": ["put"]}),
        ([person("red"), person("red"), None], {"red": ["delete"]}),
        ([person("blue"), person("blue", "new")], {"red": ["leave"], "blue": ["put"]}),
        ([person("blue"), None], {"red": ["leave"], "blue": ["delete"]}),
        ([None, person("blue", "new")], {"red": ["delete"], "blue": ["put"]}),
    ],
)
def test_a_feed_under_a_row_policy_gets_only_what_concerns_it(db, revisions, expected) -> None:
    people, teams = db.collection("people"), ("red", "blue", "green")
    people.create_index("owner.team")
    people.put("eve", person("red"))
    db.admin.set_role("member", collections={"people": {"allow": ["read"], "where": "doc.owner.team == @auth.team"}})
    views = {team: db.acting_as("member", user="u", team=team).collection("people") for team in teams}
    positions = {team: view.changes().position for team, view in views.items()}
    for revision in revisions:
        people.delete("eve") if revision is None else people.put("eve", revision)
    db.admin.erase_history("people", "eve")
    people.put_many({team: person(team, "later") for team in teams})

    for team, view in views.items():
        changes = list(view.changes(since=positions[team], follow=False))
        assert [one.type for one in changes if one.key == "eve"] == expected.get(team, [])
        assert [one.key for one in changes if one.key != "eve"] == [team]
        assert SECRET not in str([(one.before, one.document) for one in changes])


@pytest.mark.parametrize(
    "query",
    [
        "UPDATE 'eve' WITH {n: 1} IN people RETURN OLD",
        "FOR p IN people UPDATE p WITH {n: 1} IN people RETURN NEW.note",
        "INSERT {} INTO log RETURN DOCUMENT('people', 'eve')",
        "UPDATE 'max' WITH {n: 1} IN people RETURN DOCUMENT('people/eve').note",
        "UPSERT {_key: 'eve'} INSERT {} UPDATE {n: 1} IN people RETURN OLD",
        "INSERT {_key: 'eve'} INTO people OPTIONS {overwriteMode: 'update'} RETURN NEW",
    ],
)
def test_a_repeated_query_neither_returns_the_document_nor_runs_again(db, query) -> None:
    keys = [secrets.token_hex(8) for _ in range(4)]  # the later ones run on the event loop
    for key in keys:
        assert SECRET in str(list(db.query(query, idempotency_key=key)))
    forget(db)
    writes = db.admin.list_writes().items
    for key in keys:
        with pytest.raises(themis.ThemisError, match=r"completed under this Idempotency-Key.*erased"):
            db.query(query, idempotency_key=key)
    assert db.admin.list_writes().items == writes


@pytest.mark.parametrize(
    "query",
    [
        "UPDATE 'max' WITH {n: 1} IN people RETURN OLD",
        "INSERT {n: 1} INTO people RETURN NEW",
        "FOR p IN people UPDATE p WITH {n: 1} IN people",
        "FOR n IN 1..50 INSERT {n} INTO log RETURN NEW",
    ],
)
def test_other_queries_are_replayed(db, query) -> None:
    answers = {key: list(db.query(query, idempotency_key=key)) for key in [secrets.token_hex(8) for _ in range(4)]}
    forget(db)
    assert {key: list(db.query(query, idempotency_key=key)) for key in answers} == answers


def test_a_repeated_update_returns_only_other_documents(db) -> None:
    def update(collection, key):
        return db.collection(collection).update(key, inc={"n": 1}, upsert=True, idempotency_key=f"count-{key}")

    others = [("people", "max"), ("log", "eve")]
    answers = [update(*one) for one in others]
    assert update("people", "eve")["note"] == SECRET
    forget(db)
    with pytest.raises(themis.ThemisError, match=r"completed under this Idempotency-Key.*erased"):
        update("people", "eve")
    assert ([update(*one) for one in others], db.collection("people").count()) == (answers, 1)


def test_stored_rows_of_that_collection_are_discarded_and_cursors_go_on(db, node) -> None:
    for name in "people", "log":
        db.collection(name).put_many({f"k{n}": {} for n in range(8)})
    own, other = [iter(db.stream(f"FOR d IN {one} RETURN d", batch_size=1)) for one in ("people", "log")]
    statement = {"query": "SELECT * FROM people", "namespace": db.namespace, "batch_size": 1}
    table = httpx.post(f"{node.endpoint}/query/sql", json=statement, timeout=60).json()["cursor"]
    next(own), next(other)
    stored, kept = [db.admin.start_query(f"FOR d IN {one} RETURN d").query_id for one in ("people", "log")]
    wait_for(lambda: {db.admin.query_status(one).state for one in (stored, kept)} == {"succeeded"}, "the queries")
    assert SECRET in str(db.admin.query_rows(stored))
    forget(db)
    later = iter(db.stream("FOR d IN people RETURN d", batch_size=1))
    next(later)
    with pytest.raises(themis.ThemisError, match="erased"):
        db.admin.query_rows(stored)
    assert len(list(own)) >= 8
    assert httpx.post(f"{node.endpoint}/query/cursor/{table}", json={}, timeout=60).status_code == 200
    assert [len(list(one)) for one in (other, later, db.admin.query_rows(kept))] == [7, 8, 8]


@pytest.mark.parametrize("others", [0, 1200])
def test_table_and_search_files_are_replaced(db, node, others) -> None:
    def files():
        found = [one for folder in ("columns", "words", "vectors") for one in (node.data / folder).glob("*")]
        return {one for one in found if one.suffix not in (".note", ".partial")}

    people, count, earlier = db.collection("people"), "SELECT count(note) AS n FROM people", files()
    people.put_many({"eve": {"note": SECRET, "v": [1, 2]}} | {f"p{n}": {"note": f"text {n}"} for n in range(others)})
    people.create_index("note", type="fulltext")
    people.create_index("v", type="vector", dimensions=2)
    assert db.sql(count) == [{"n": others + 2}]
    with_document = files() - earlier
    assert {one.parent.name for one in with_document} == {"columns", "words", "vectors"}
    forget(db)
    wait_for(lambda: files().isdisjoint(with_document), "the files to be replaced", timeout_s=20)
    assert db.sql(count) == [{"n": others + 1}]
    assert db.query("FOR p IN people SEARCH ANALYZER(p.note == 'plain', 'text_en') RETURN p._key") == ["max"]


def test_stored_reports_lose_its_name_and_its_values(db) -> None:
    people = db.collection("people")
    people.put("eve", {"note": "first"})
    wrong = people.put("eve", {"note": "wrong"}).write_id
    people.put_many({"eve": {"note": SECRET}, "twin": {"note": SECRET}})
    undo = db.admin.undo_write(wrong)
    assert db.admin.get_undo(undo.job_id, max_wait_ms=20_000).state == "failed"
    with pytest.raises(themis.ThemisError, match=SECRET):
        people.create_index("note", unique=True)
    wait_for(lambda: all(one.state != "running" for one in db.admin.list_jobs()), "the jobs to end")

    def reports():
        return str([db.admin.get_undo(undo.job_id), db.admin.list_indexes("people"), db.admin.list_jobs()])

    assert "'eve'" in reports()
    forget(db)
    assert ("'eve'" in reports(), SECRET in reports()) == (False, False)
    assert [one.kind for one in db.admin.get_undo(undo.job_id).conflicts] == ["changed"]
