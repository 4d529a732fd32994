"""A declared primary key serves ranges, order and prefixes, through all that happens to it and to its collection."""

from __future__ import annotations

import itertools
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
from msgspec.structs import replace

from clients.python.tests.databases.key_questions import TABLES, declare_tables, excess_reads
from clients.python.tests.schema.project import Project
from server.tests.process import Fleet, Node
from server.tests.schema_changes import change, commit, ended, fill, load, start
from themis import ApiError, ForeignKeyDefinition, NotFound, ThemisClient, ThemisError
from themis_server.cli.admin import main
from themis_server.metadata.ddl.indexes import INDEXES_MAX
from tools.waiting import wait_for

_numbers = itertools.count()
_ROWS = {str(n): {"id": n, "twin": n, "tags": []} for n in range(200)}
_KEYED = {"schema": {}, "primary_key": ["id"]}
_FILE = "collections:\n  orders:\n    model: relational\n    primary_key: [id]\n"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("primary-keys")) as fleet:
        yield fleet.start()
        fleet.check_logs()


@pytest.fixture
def db(node: Node) -> Iterator[ThemisClient]:
    with ThemisClient([node.endpoint], namespace=f"shop{next(_numbers)}") as client:
        yield client


@pytest.fixture
def project(node: Node, db: ThemisClient, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> Project:
    return Project(db, node.endpoint, tmp_path, capsys)


def create_orders(db: ThemisClient, **options: Any) -> None:
    """The rows come first, so an index has to be built."""
    db.create_collection("orders", "relational")
    db.collection("orders").put_many(_ROWS)
    db.set_schema("orders", **_KEYED, **options)


def implicit(db: ThemisClient, name: str = "orders") -> list[str] | None:
    try:
        return db.get_index(name, "_primary_key").fields
    except NotFound:
        return None


def reads(db: ThemisClient, name: str = "orders", key: str = "id") -> int:
    """Return how many documents the newest ten take."""
    rows = db.query(f"FOR o IN {name} SORT o.{key} DESC LIMIT 10 RETURN [o.id, o.twin]")
    assert rows == [[n, n] for n in range(199, 189, -1)]
    return rows.stats.documents_scanned + rows.stats.documents_looked_up


def await_order(db: ThemisClient, name: str = "orders", key: str = "id") -> None:
    wait_for(lambda: reads(db, name, key) <= 12, "an index for the key", every_s=0.05)


@pytest.mark.medium
@pytest.mark.parametrize("placement", ["hashed", "colocated"])
def test_questions_about_keys_read_only_their_rows(db: ThemisClient, placement: str) -> None:
    db.create_namespace(db.namespace, placement=placement)
    with closing(sqlite3.connect(":memory:")) as source:
        source.executescript(TABLES)
        declare_tables(source, db)
        assert {aql: count for aql, count in excess_reads(source, db).items() if count > 2} == {}
    assert db.list_indexes("readings") == []
    assert db.verify_index("readings", "_primary_key").sound


@pytest.mark.medium
def test_a_schema_can_decline_the_index(db: ThemisClient) -> None:
    create_orders(db, primary_key_index=False)
    assert (implicit(db), reads(db)) == (None, len(_ROWS))
    assert change(db, {"name": "orders", "schema": _KEYED | {"primary_key_index": False}}).state == "done"
    assert implicit(db) is None

    assert db.set_schema("orders", **_KEYED, primary_key_index=True).primary_key_index is True
    await_order(db)
    assert db.set_schema("orders", **_KEYED).primary_key_index is None
    assert reads(db) <= 12


@pytest.mark.medium
@pytest.mark.parametrize("is_staged", [False, True])
def test_the_index_follows_the_key(db: ThemisClient, is_staged: bool) -> None:
    def define(**given: Any) -> list[str] | None:
        constraints = {"primary_key": [], **given}
        if is_staged:
            assert change(db, {"name": "orders", "schema": {"schema": {}, **constraints}}).state == "done"
        else:
            db.set_schema("orders", {}, **constraints)
        return implicit(db)

    create_orders(db, primary_key_index=False)
    assert implicit(db) is None
    assert define(primary_key=["id"]) == ["id"]
    await_order(db)
    built = db.get_index("orders", "_primary_key")
    assert define(primary_key=["id"], checks={"known": "NEW.id >= 0"}) == ["id"]
    assert db.get_index("orders", "_primary_key") == built
    assert define(primary_key=["twin"]) == ["twin"]
    await_order(db, key="twin")
    assert define(primary_key=["twin"], primary_key_index=False) is None
    assert define(primary_key=["id"]) == ["id"]
    assert define() is None
    assert define(primary_key=["id"]) == ["id"]
    db.drop_schema("orders")
    assert implicit(db) is None


@pytest.mark.medium
@pytest.mark.parametrize("options", [{}, {"unique": True}, {"scope": "global"}])
def test_a_declared_index_takes_over_until_it_is_dropped(db: ThemisClient, options: dict[str, Any]) -> None:
    create_orders(db)
    await_order(db)
    db.create_index("orders", ["id", "twin"], name="wide", wait=False, **options)
    while implicit(db):
        assert reads(db) <= 12
    assert reads(db) <= 12
    db.set_schema("orders", **_KEYED)
    assert implicit(db) is None

    db.drop_index("orders", "wide")
    await_order(db)
    with pytest.raises(ApiError, match="primary_key_index false") as raised:
        db.drop_index("orders", "_primary_key")
    assert raised.value.code == "required_by_constraint"


@pytest.mark.medium
def test_indexes_that_lack_documents_or_the_order_do_not_count(db: ThemisClient) -> None:
    create_orders(db, primary_key_index=False)
    db.create_index("orders", ["id", "absent"], sparse=True)
    db.create_index("orders", ["id"], where="twin < 5")
    db.create_index("orders", ["id", "tags[*]"])
    db.create_index("orders", ["twin", "id"], name="_primary_key")
    db.set_schema("orders", **_KEYED)
    assert db.get_index("orders", "_primary_key_2").fields == ["id"]
    await_order(db)


@pytest.mark.medium
def test_a_unique_index_that_fails_leaves_the_key_served(db: ThemisClient) -> None:
    create_orders(db, primary_key_index=False)
    db.drop_schema("orders")
    db.collection("orders").put("again", _ROWS["0"])
    db.create_index("orders", ["id"], unique=True, wait=False)
    db.set_schema("orders", **_KEYED)
    wait_for(lambda: db.get_index("orders", "id").state == "failed", "the duplicate")
    await_order(db)


@pytest.mark.medium
def test_a_foreign_key_on_the_primary_key_shares_a_listed_index(db: ThemisClient) -> None:
    create_orders(db)
    itself = ForeignKeyDefinition(name="itself", fields=["id"], references="orders")
    db.set_schema("orders", **_KEYED, foreign_keys=[itself])
    assert [one.name for one in db.list_indexes("orders")] == ["itself"]
    wait_for(lambda: implicit(db) is None, "the end of the duplicate")
    assert reads(db) <= 12


@pytest.mark.slow
def test_it_does_not_count_towards_the_limit(db: ThemisClient) -> None:
    declared = [{"fields": [f"a{n}"]} for n in range(INDEXES_MAX - 1)]
    assert change(db, {"name": "orders", "model": "relational", "schema": _KEYED, "indexes": declared}).state == "done"
    db.create_index("orders", ["last"])
    db.set_schema("orders", {}, primary_key=["twin"])
    assert (len(db.list_indexes("orders")), implicit(db)) == (INDEXES_MAX, ["twin"])


@pytest.mark.medium
def test_what_cannot_be_indexed(db: ThemisClient) -> None:
    db.create_collection("orders", "relational")
    for key, message in ([], "needs a primary_key"), (["id", "a.b"], "would take 'a.b' for a path"):
        with pytest.raises(ApiError, match=message):
            db.set_schema("orders", {}, primary_key=key or None, primary_key_index=True)
    db.set_schema("orders", {}, primary_key=["id", "a.b"])
    assert implicit(db) == ["id"]
    db.collection("orders").insert({"id": (long := "x" * 100_000), "a.b": 1})
    assert db.query("FOR o IN orders FILTER o.id > 'x' SORT o.id LIMIT 1 RETURN o.id") == [long]


@pytest.mark.slow
def test_it_survives_rename_truncate_conversion_and_restore(node: Node, db: ThemisClient, tmp_path: Path) -> None:
    create_orders(db)
    db.create_index("orders", ["id"])
    wait_for(lambda: implicit(db) is None, "the end of the duplicate")
    db.rename_collection("orders", "sales")
    db.truncate_collection("sales")
    db.collection("sales").put_many(_ROWS)
    db.set_placement(db.namespace, "colocated", wait=True)
    where = [str(tmp_path / "backups"), "--endpoint", node.endpoint]
    for name in ("declared", "implied"):
        assert main(["backup", "create", *where]) == 0
        assert main(["backup", "restore", *where, "--collection", f"{db.namespace}/sales", "--as", name]) == 0
        assert reads(db, name) <= 12
        if name == "declared":
            db.drop_index("sales", "id")
    db.drop_index("declared", "id")
    db.truncate_collection("implied")
    db.collection("implied").put_many(_ROWS)
    db.set_placement(db.namespace, "hashed", wait=True)
    for name in ("sales", "declared", "implied"):
        await_order(db, name)
        assert (db.list_indexes(name), db.verify_index(name, "_primary_key").sound) == ([], True)


@pytest.mark.medium
def test_a_staged_change_publishes_it_complete_or_not_at_all(db: ThemisClient) -> None:
    table = {"name": "orders", "model": "relational", "schema": _KEYED, "load": True}
    assert load(db, {"orders": _ROWS}, table).state == "done"
    assert reads(db) <= 12

    violated = {"schema": {"required": ["absent"]}, "primary_key": ["twin"]}
    assert change(db, {"name": "orders", "schema": violated}).state == "failed"
    for indexes, expected in ([], ["id"]), ([{"fields": ["id", "twin"]}], None), ([], ["id"]):
        assert change(db, {"name": "orders", "indexes": indexes}).state == "done"
        assert (implicit(db), reads(db) <= 12) == (expected, True)

    # As for a source whose definitions are known only at the end.
    fill(db, begun := start(db, {**table, "schema": None, "replace": True}), {"orders": _ROWS})
    assert ended(db, commit(db, begun, {**table, "replace": True})).state == "done"
    assert reads(db) <= 12


@pytest.mark.medium
def test_schema_files_see_only_what_they_declare(project: Project) -> None:
    db = project.db
    for text, expected in (_FILE, ["id"]), (f"{_FILE}    primary_key_index: false\n", None), (_FILE, ["id"]):
        project.schema("diff", text, "--check", status=3)
        project.schema("apply", text, "--allow-drop")
        project.schema("diff", text, "--check")
        assert (implicit(db), project.run("schema", "dump")) == (expected, text)
    project.schema("apply", f"{_FILE}    indexes: {{twin: {{fields: [twin]}}}}\n")
    project.schema("apply", _FILE, "--allow-drop")
    assert implicit(db) == ["id"]


@pytest.mark.medium
def test_a_file_that_asks_for_the_index_does_not_match_until_it_is_built(project: Project, monkeypatch) -> None:
    text, get_index = f"{_FILE}    primary_key_index: true\n", ThemisClient.get_index
    project.schema("apply", text)
    project.schema("diff", text, "--check")
    monkeypatch.setattr(ThemisClient, "get_index", lambda *names: replace(get_index(*names), state="building"))
    assert "the index _primary_key of orders is being built" in project.schema("diff", text, "--check", status=3)


@pytest.mark.slow
def test_imports_exports_and_copies(project: Project, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_STATE_HOME", str(project.root))
    db = project.db
    file = project.write("orders.csv", "id,twin\n" + "".join(f"{n},{n}\n" for n in range(200)))
    project.run("import", file, "-c", "orders", "--key", "id", "--table")
    await_order(db)
    for name, choice in ("indexed", None), ("plain", False):
        db.set_schema("orders", **_KEYED, primary_key_index=choice)
        project.run("export", "-c", "orders", exported := str(project.root / f"{name}.jsonl"))
        project.run("import", exported, "-c", name)
    assert [implicit(db, "indexed"), implicit(db, "plain"), db.list_indexes("indexed")] == [["id"], None, []]

    with closing(sqlite3.connect(project.root / "shop.db")) as source:
        source.execute("CREATE TABLE copied (id integer PRIMARY KEY)")
    project.run("import", str(project.root / "shop.db"))
    assert ([one.name for one in db.list_indexes("copied")], implicit(db, "copied")) == (["primary_key"], None)


NOON, NOON_IN_PARIS = "2026-03-01T12:00:00Z", "2026-03-01T13:00:00+01:00"
_TIME = {"type": "string", "format": "date-time"}
_SLOTS = {"schema": {"properties": {"at": _TIME}}, "primary_key": ["room", "at"]}


@pytest.mark.parametrize("way", ["set", "reference", "change"])
def test_a_key_admits_an_instant_once_and_keeps_its_spelling(db, way):
    db.create_collection("slots", "relational")
    if way == "change":
        assert change(db, {"name": "slots", "model": "relational", "schema": _SLOTS}).state == "done"
    else:
        indirect = {"properties": {"at": {"$ref": "#/$defs/time"}}, "$defs": {"time": _TIME}}
        db.set_schema("slots", **_SLOTS | ({"schema": indirect} if way == "reference" else {}))
    slots, twin = db.collection("slots"), {"room": 1, "at": NOON}
    slots.put_many([{"room": room, "at": NOON_IN_PARIS} for room in (1, 2)])
    for write in (
        lambda: slots.insert(twin),
        lambda: slots.put(f"1,{NOON}", twin),
        lambda: slots.put_many([twin]),
        lambda: db.query("INSERT @twin INTO slots", {"twin": twin}),
    ):
        with pytest.raises(ThemisError, match="already has"):
            write()

    db.query("UPSERT @twin INSERT @twin UPDATE {guest: 7} IN slots", {"twin": twin})
    assert [(one["at"], one["guest"]) for one in slots.find(twin)] == [(NOON_IN_PARIS, 7)]
    assert slots.get(f"1,{NOON_IN_PARIS}")["guest"] == 7
    assert db.list_indexes("slots") == []

    db.drop_schema("slots")
    slots.put("twin", twin)
    assert slots.count(twin) == 2


def test_stored_spellings_of_one_instant_stay_writable_and_get_no_further_one(db):
    db.create_collection("slots", "relational")
    slots = db.collection("slots")
    slots.put_many({f"1,{at}": {"room": 1, "at": at} for at in (NOON, NOON_IN_PARIS)})
    db.set_schema("slots", **_SLOTS)
    for at in (NOON, NOON_IN_PARIS):
        slots.put(f"1,{at}", {"room": 1, "at": at, "guest": 7})
    with pytest.raises(ApiError, match="already has"):
        slots.insert({"room": 1, "at": "2026-03-01T12:00:00.000Z"})
    assert [one["guest"] for one in slots.find({"room": 1, "at": NOON})] == [7, 7]


def test_a_time_with_an_sql_type_needs_no_unique_index(db):
    db.create_collection("slots", "relational")
    db.set_schema("slots", {"properties": {"at": _TIME | {"x-themis-type": "timestamptz"}}}, primary_key=["at"])
    with pytest.raises(NotFound):
        db.get_index("slots", "_primary_key_times")
