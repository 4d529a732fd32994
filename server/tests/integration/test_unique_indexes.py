"""Unique indexes on a real node, through the Python SDK: the build, the typed error, AQL, imports and exports."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from uuid import uuid4

import pytest

from server.tests.process import Fleet
from themis import BadRequest, Conflict, ThemisClient, UniqueViolation


@pytest.fixture(scope="module")
def endpoint(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    with Fleet(tmp_path_factory.mktemp("unique")) as fleet:
        yield f"http://127.0.0.1:{fleet.start().port}"


@pytest.fixture
def db(endpoint: str) -> Iterator[ThemisClient]:
    """A namespace whose users have unique e-mail addresses."""
    with ThemisClient([endpoint], namespace=f"n{uuid4().hex}") as client:
        client.collection("users").put_many({"ada": {"email": "a", "team": 1}, "bob": {"email": "b", "team": 1}})
        index = client.create_index("users", ["email"], unique=True)
        assert (index.unique, index.state, index.progress) == (True, "ready", 1)
        yield client


def test_every_way_of_writing_raises_the_same_error(db):
    users, taken = db.collection("users"), {"email": "a"}
    for write in (
        lambda: users.put("eve", taken),
        lambda: users.patch("bob", taken),
        lambda: users.insert(taken),
        lambda: db.run_transaction(lambda tx: tx.collection("users").put("eve", taken)),
        lambda: db.query("INSERT @d INTO users", d=taken),
        lambda: db.query("UPDATE 'bob' WITH @d IN users", d=taken),
    ):
        with pytest.raises(UniqueViolation) as raised:
            write()
        error = raised.value
        assert (error.index, error.fields, error.values, error.existing_key) == ("email", ["email"], ["a"], "ada")
    assert error.problem["error_num"] == 1210
    assert db.query("FOR u IN users SORT u.email RETURN u.email") == ["a", "b"]


def test_a_duplicate_within_a_statement_names_both_documents(db):
    with pytest.raises(UniqueViolation, match='users/x and users/y would both have email = "c"'):
        db.query("FOR _key IN ['x', 'y'] INSERT {_key, email: 'c'} INTO users")
    assert db.collection("users").count() == 2


def test_concurrent_upserts_of_one_value_all_succeed_and_make_one_document(db):
    upsert = "UPSERT {email: 'c'} INSERT {email: 'c', n: 1} UPDATE {n: OLD.n + 1} IN users"
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(db.query, [upsert] * 12))
    assert db.query("FOR u IN users FILTER u.email == 'c' RETURN u.n") == [12]


def test_a_statement_may_swap_values_and_may_skip_duplicates(db):
    db.query("FOR u IN users UPDATE u WITH {email: u.email == 'a' ? 'b' : 'a'} IN users")
    db.query("FOR email IN ['a', 'c', 'c', 'd'] INSERT {email} INTO users OPTIONS {ignoreErrors: true}")
    assert db.query("FOR u IN users SORT u.email RETURN u.email") == ["a", "b", "c", "d"]
    assert db.get("document", "users", "ada")["email"] == "b"


def test_cascades_free_values_and_cannot_duplicate_null(db):
    for name, on_delete in (("cards", "cascade"), ("desks", "set_null")):
        db.collection(name).put_many({"1": {"user": "ada"}, "2": {"user": "bob"}})
        db.create_index(name, ["user"], unique=True)
        db.set_schema(name, {}, foreign_keys=[{"fields": ["user"], "references": "users", "on_delete": on_delete}])
    db.collection("users").delete("ada")
    with pytest.raises(UniqueViolation, match="desks/1 already has user = null"):
        db.collection("users").delete("bob")
    verified = [db.verify_index(name, "user") for name in ("cards", "desks")]
    assert [(one.sound, one.claims.values) for one in verified] == [(True, 1), (True, 2)]


def test_a_failed_build_is_visible_enforces_nothing_and_is_replaced_by_the_next(db):
    with pytest.raises(UniqueViolation, match="team = 1"):
        db.create_index("users", ["team"], unique=True)
    failed = db.get_index("users", "team")
    assert failed.state == "failed"
    assert [(one.values, sorted(one.keys)) for one in failed.duplicates] == [([1], ["ada", "bob"])]
    db.collection("users").put("eve", {"email": "e", "team": 1})
    assert len(db.query("FOR u IN users FILTER u.team == 1 RETURN 1")) == 3
    db.query("FOR u IN users UPDATE u WITH {team: u.email} IN users")
    assert db.create_index("users", ["team"], unique=True).state == "ready"
    verified = db.verify_index("users", "team")
    assert (verified.sound, verified.claims.values) == (True, 3)


def test_claims_are_in_no_listing_and_go_with_the_index(db):
    assert [one.name for one in db.list_collections()] == ["users"]
    assert db.collection("users").count() == 2
    assert db.create_index("users", ["email"], unique=True).state == "ready"
    with pytest.raises(Conflict, match="already has a unique index"):
        db.create_index("users", ["email"])
    db.drop_index("users", "email")
    db.collection("users").put("eve", {"email": "a"})


def test_what_cannot_be_unique_is_refused(db):
    db.create_collection("readings", "timeseries")
    for collection, kind in (("users", "ttl"), ("users", "geo"), ("readings", "persistent")):
        with pytest.raises(BadRequest, match="unique"):
            db.create_index(collection, ["at"], type=kind, unique=True)
