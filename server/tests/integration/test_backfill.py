"""A schema change gives existing documents the defaults of new required attributes."""

from __future__ import annotations

import itertools
import threading
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest

from server.tests.backfills import ACCOUNTS, announces_only_what_holds, assert_backfilled, fill_accounts, keep_writing
from server.tests.process import Fleet, Node
from server.tests.schema_changes import change, contents, ended, start
from themis import NotFound, ThemisClient, ThemisError
from themis_server.cli.admin import main
from tools.waiting import wait_for

_numbers = itertools.count()
BY_CODE = {"name": "code", "fields": ["code"], "unique": True}
TO_TEAMS = {"name": "team", "fields": ["team"], "references": "teams"}


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("backfill")) as fleet:
        yield fleet.start()
        fleet.check_logs()


@pytest.fixture
def db(node: Node) -> Iterator[ThemisClient]:
    with ThemisClient([node.endpoint], namespace=f"shop{next(_numbers)}") as client:
        yield client


def requiring(name: str, default: object, *indexes: Any, **constraints: Any) -> dict[str, Any]:
    schema = {"required": [name], "properties": {name: {"default": default}}}
    return {"name": "users", "schema": {"schema": schema, **constraints}, "indexes": indexes}


def numbered(**shape: Any) -> dict[str, Any]:
    schema = {"schema": {"required": ["code"], "properties": {"code": shape}}, "generated": {"code": "sequence:s"}}
    return {"name": "users", "schema": schema, "indexes": [BY_CODE]}


@pytest.mark.parametrize(
    ("placement", "count"),
    [
        ("hashed", 300),
        pytest.param("colocated", 300, marks=pytest.mark.full),
        pytest.param("hashed", 6000, marks=pytest.mark.full),
    ],
)
def test_no_concurrent_write_is_refused_or_lost(db: ThemisClient, placement: str, count: int) -> None:
    db.create_namespace(db.namespace, placement=placement)
    fill_accounts(db, count)
    stop, written = threading.Event(), Counter[str]()

    with ThreadPoolExecutor() as pool:
        writer = pool.submit(keep_writing, db, count, written, stop)
        try:
            wait_for(lambda: writer.done() or written.copy().total() > 6, "every kind of write", timeout_s=120)
            begun = start(db, ACCOUNTS)
            wait_for(lambda: announces_only_what_holds(db), "the required attributes", timeout_s=240)
            outcome = ended(db, begun)
        finally:
            stop.set()
        writer.result()

    assert (outcome.state, outcome.violations) == ("done", [])
    assert db.get_schema("accounts").state == "valid"
    assert_backfilled(db, written)


NESTED = {"properties": {"a": {"required": ["b"], "properties": {"b": {"default": 1}}}}}


@pytest.mark.parametrize(
    ("wanted", "kind", "message"),
    [
        (requiring("code", 7, {**BY_CODE, "sparse": True}), "index", "code = 7"),
        (requiring("on", True, {**BY_CODE, "fields": ["mail"], "where": "on == true"}), "index", "mail"),
        (requiring("team", "absent", foreign_keys=[TO_TEAMS]), "foreign_key", "refers to no document"),
        (requiring("age", 0, checks={"adult": "NEW.age > 17"}), "check", "NEW.age > 17"),
        (numbered(), "index", "the sequence s has yet to reach"),
        (numbered(minimum=5), "schema", "/code"),
        (
            {
                "name": "users",
                "schema": {"schema": NESTED},
                "indexes": [{**BY_CODE, "fields": ["a.b"], "sparse": True}],
            },
            "index",
            "give the document that value first",
        ),
    ],
)
def test_defaults_that_would_violate_a_constraint_change_nothing(db: ThemisClient, wanted, kind, message) -> None:
    db.create_collection("teams", "document")
    db.collection("users").put_many({"ann": {"mail": "x", "a": {}}, "bob": {"mail": "x", "code": 7}})
    before = contents(db)

    outcome = change(db, wanted)

    assert (outcome.state, outcome.violations[0].kind) == ("failed", kind)
    assert message in outcome.violations[0].detail
    assert contents(db) == before


def test_defaults_count_against_the_quota_before_they_are_published(db: ThemisClient) -> None:
    db.collection("users").put_many({str(n): {} for n in range(100)})
    db.set_quota(db.namespace, stored_bytes=500_000)

    outcome = change(db, requiring("notes", "x" * 10_000))

    assert (outcome.state, db.get("document", "users", "0")) == ("failed", {})
    assert "stored_bytes" in str(outcome.error)


def test_a_refused_backfill_is_reported_and_can_be_repeated(db: ThemisClient) -> None:
    db.collection("users").put_many({"ann": {}, "bob": {}})
    db.collection("_sequences").put("s", {"value": 2**53 - 1})

    (violation,) = change(db, numbered()).violations
    assert sorted(violation.keys) == ["ann", "bob"]
    wait_for(lambda: db.get_schema("users").state == "violated", "the validation")

    db.collection("_sequences").put("s", {"value": 0})
    assert change(db, numbered()).violations == []
    assert sorted(db.query("FOR u IN users RETURN u.code")) == [1, 2]
    assert (db.get_schema("users").state, db.verify_index("users", "code").sound) == ("valid", True)


def test_a_live_unique_index_is_not_violated_by_a_default(db: ThemisClient) -> None:
    db.collection("users").put_many({"ann": {}, "bob": {"code": 7}})
    db.create_index("users", ["code"], name="code", unique=True)

    assert change(db, requiring("code", 7) | {"indexes": None}).violations[0].keys in (["ann", "bob"], ["bob", "ann"])
    assert change(db, requiring("code", 8) | {"indexes": None}).state == "done"

    assert list(db.query("FOR u IN users FILTER u.code == 8 RETURN u._key")) == ["ann"]
    with pytest.raises(ThemisError, match="users/ann already has"):
        db.collection("users").put("eve", {})


@pytest.mark.slow
@pytest.mark.usefixtures("backup_key")
def test_a_backup_during_the_backfill_has_a_schema_that_its_documents_satisfy(
    node: Node, db: ThemisClient, tmp_path: Path
) -> None:
    db.collection("users").put_many({"n": n, "home": {}} for n in range(8000))
    wanted = requiring("plan", "free", checks={"planned": "NEW.plan != null", "counted": "NEW.n >= 0"})
    wanted["schema"]["schema"]["properties"]["home"] = {"required": ["land"], "properties": {"land": {"default": "x"}}}
    begun, where = start(db, wanted), [str(tmp_path), "--endpoint", node.endpoint]
    wait_for(lambda: db.get_schema_change(begun.change_id).state == "finishing", "the backfill", timeout_s=240)

    assert main(["backup", "create", *where]) == 0
    assert main(["backup", "restore", *where, "--namespace", db.namespace, "--as", "restored"]) == 0

    def restored_state() -> str:
        return db.get_schema("users", namespace="restored").state

    wait_for(lambda: restored_state() in ("valid", "violated"), "the validation", timeout_s=240)
    assert restored_state() == "valid"
    assert "counted" in db.get_schema("users", namespace="restored").checks
    assert ended(db, begun).state == "done"
    assert (db.get_schema("users").schema, len(db.get_schema("users").checks)) == (wanted["schema"]["schema"], 2)


@pytest.mark.slow
@pytest.mark.parametrize("generator", ["uuid", "sequence:ids"])
def test_a_generated_primary_key_is_announced_once_every_document_has_it(db: ThemisClient, generator: str) -> None:
    users, size = db.collection("users"), 3000
    users.put_many({str(uuid4() if generator == "uuid" else 10**6 + n): {} for n in range(size)})
    schema = {"schema": {}, "primary_key": ["id"], "generated": {"id": generator}}
    begun, added = start(db, {"name": "users", "schema": schema}), []

    def announces_key() -> bool:
        try:
            key = db.get_schema("users").primary_key
        except NotFound:
            return False
        assert not (key and list(db.query("FOR u IN users FILTER u.id == null LIMIT 1 RETURN u")))
        added.append(users.insert({}))
        users.put_many([{}, {"id": str(uuid4()) if generator == "uuid" else -len(added)}])
        return bool(key)

    wait_for(announces_key, "the primary key", timeout_s=240)

    assert (ended(db, begun).violations, len(added) > 1) == ([], True)
    assert list(db.query("FOR u IN users RETURN TO_STRING(u.id) == u._key")) == [True] * (size + 3 * len(added))


def test_a_schema_that_was_set_without_a_backfill_gets_one(db: ThemisClient) -> None:
    db.collection("teams").put("all", {})
    db.collection("users").put_many({"ann": {"price": 1}, "bob": {"team": None}})
    wanted = requiring("team", "all", foreign_keys=[TO_TEAMS])
    db.set_schema("users", **wanted["schema"])
    wait_for(lambda: db.get_schema("users").state == "violated", "the validation")

    assert change(db, wanted).state == "done"

    assert db.get_schema("users").state == "valid"
    assert [db.get("document", "users", key) for key in ("ann", "bob")] == [{"price": 1, "team": "all"}, {"team": None}]


@pytest.mark.full
def test_the_values_of_a_backfill_are_reserved_and_a_cancel_writes_nothing(db: ThemisClient) -> None:
    fill_accounts(db, 4000)
    before, begun = contents(db), start(db, ACCOUNTS)
    wait_for(lambda: db.get_schema_change(begun.change_id).state == "validating", "the validation", timeout_s=240)
    db.pause_job(begun.change_id)

    with pytest.raises(ThemisError, match="may refer to it"):
        db.collection("teams").delete("all")
    with pytest.raises(ThemisError, match="accounts/0 already has"):
        db.collection("accounts").put("twin", {"team": "all", "mail": "0", "writes": 0})
    db.cancel_job(begun.change_id)

    assert (ended(db, begun).state, contents(db)) == ("canceled", before)
    db.collection("teams").delete("all")
