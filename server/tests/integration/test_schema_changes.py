"""Schema changes on a real node. unit/jobs has the faults at each step, and cluster/five_nodes the distribution."""

from __future__ import annotations

import itertools
import re
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import httpx
import pytest

from clients.python.tests.schema.project import Project
from server.tests.process import Fleet, Node
from server.tests.schema_changes import change, commit, contents, ended, fill, load, rows_of, start, table
from server.tests.uploads import ended as import_ended
from server.tests.uploads import sent
from themis import RetryPolicy, ThemisClient, ThemisError
from themis_cli.files.pieces import load_entities
from themis_server.cli.admin import main
from tools.waiting import wait_for

_numbers = itertools.count()


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("schema-changes")) as fleet:
        yield fleet.start()
        fleet.check_logs()


@pytest.fixture
def db(node: Node) -> Iterator[ThemisClient]:
    with ThemisClient([node.endpoint], namespace=f"shop{next(_numbers)}") as client:
        yield client


def error_of(call: Callable[[], object]) -> ThemisError:
    with pytest.raises(ThemisError) as raised:
        call()
    return raised.value


def refusal(db: ThemisClient, collection: str, **document: object) -> str:
    """Return the code of the error that a valid row gets with some attributes replaced."""
    row = {"id": 99, "code": "new", "amount": 1, "parent": 0, **document}
    return str(error_of(lambda: db.collection(collection).insert(row)).code)


def names(db: ThemisClient) -> list[str]:
    return [one.name for one in db.list_collections()]


def reach(db: ThemisClient, change_id: str, state: str) -> None:
    wait_for(lambda: db.get_schema_change(change_id).state == state, state, every_s=0.002)


@pytest.mark.core
@pytest.mark.parametrize("placement", ["hashed", "colocated"])
def test_loaded_tables_are_published_with_their_constraints_and_can_be_changed(db: ThemisClient, placement) -> None:
    db.create_namespace(db.namespace, placement=placement)
    tables = table("customers"), table("orders", "customers")
    assert load(db, {"customers": rows_of(5), "orders": rows_of(3)}, *tables).state == "done"
    assert [one.name for one in db.list_collections()] == ["customers", "orders"]
    assert {(one.name, one.state) for one in db.list_indexes("orders")} == {
        (name, "ready") for name in ("code", "amount", "parent")
    }
    assert db.get_schema("orders").state == "valid"
    assert refusal(db, "orders", code="c1") == "unique_violation"
    assert refusal(db, "orders", amount=0) == "schema_violation"
    assert refusal(db, "orders", parent=7) == "foreign_key_violation"

    before, stricter = contents(db), table("orders", "customers", load=False)
    stricter["schema"]["checks"]["large"] = "NEW.amount > 1"
    stricter["indexes"] = [{"name": "code", "fields": ["parent"], "unique": True}]
    failed = change(db, stricter, {"name": "notes", "model": "document"})
    assert [(one.kind, one.name, one.count, one.keys) for one in failed.violations] == [("check", "large", 1, ["0"])]
    assert (failed.state, contents(db)) == ("failed", before)

    db.collection("orders").delete("0")
    assert change(db, stricter, {"name": "notes", "model": "document"}).state == "done"
    assert refusal(db, "orders", amount=1, parent=4) == "schema_violation"
    assert refusal(db, "orders", amount=5, parent=1) == "unique_violation"
    db.collection("orders").insert({"id": 9, "code": "c1", "amount": 5, "parent": 4})
    assert [one.name for one in db.list_collections()] == ["customers", "notes", "orders"]


def test_every_kind_of_write_obeys_what_is_being_validated_and_other_changes_wait(db: ThemisClient) -> None:
    db.collection("users").put_many({f"k{n}": {"n": n, "team": "a", "at": 0} for n in range(1, 30001)})
    db.collection("teams").put_many({"a": {}, "b": {}})
    users, keys = db.collection("users"), [{"fields": ["team"], "references": "teams", "on_delete": "cascade"}]
    schema = {"schema": {"properties": {"n": {"minimum": 1}}}, "foreign_keys": keys}
    expiry = {"type": "ttl", "fields": ["at"], "expire_after_s": 0}
    begun = start(db, {"name": "users", "schema": schema, "indexes": [expiry]})
    reach(db, begun.change_id, "validating")
    db.pause_job(begun.change_id)

    def in_transaction() -> None:
        with db.transaction() as transaction:
            transaction.query("UPDATE 'k1' WITH {n: 0} IN users")

    writes = [
        lambda: users.put("k1", {"n": 0}),
        lambda: users.patch("k1", {"n": 0}),
        lambda: users.insert({"n": 0}),
        lambda: users.put_many({"x": {"n": 0}, "y": {"n": -1}}),
        lambda: users.update("k1", inc={"n": -1}),
        lambda: users.update_where({"n": 2}, set={"n": 0}),
        lambda: db.query("FOR d IN users FILTER d.n == 3 UPDATE d WITH {n: 0} IN users"),
        lambda: db.query("FOR i IN 1..3000 INSERT {n: -i} INTO users"),
        lambda: db.query("UPSERT {_key: 'k1'} INSERT {} UPDATE {n: 0} IN users"),
        lambda: db.run_script("INSERT {n: 0} INTO users; RETURN 1"),
        *[lambda: db.query("UPDATE 'k1' WITH {n: @n} IN users", {"n": 0})] * 4,  # the later ones run inline
        in_transaction,
    ]
    for at, write in enumerate(writes):
        assert "that a schema change is giving" in str(error_of(write)), at
    import_ended(db, db.start_import(upload := sent(db, b"n\n0\n"), "users"))
    assert "that a schema change is giving" in str(db.list_import_rejects(upload))
    assert error_of(lambda: users.patch("k1", {"team": "c"})).code == "foreign_key_violation"
    assert error_of(lambda: db.collection("teams").delete("a")).code == "foreign_key_violation", "nothing cascades yet"
    users.patch("k1", {"team": "b", "n": 5})

    for other in [
        lambda: db.set_schema("users", {}),
        lambda: db.create_index("users", ["n"]),
        lambda: db.drop_collection("users"),
        lambda: db.truncate_collection("users"),
        lambda: db.rename_collection("teams", "groups"),
        lambda: start(db, {"name": "teams", "indexes": []}),
    ]:
        assert begun.change_id in str(error_of(other))
    assert error_of(lambda: db.set_placement(db.namespace, "colocated")).code == "conversion_conflict"
    assert (db.list_indexes("users"), error_of(lambda: db.get_schema("users")).code) == ([], "schema_not_found")
    db.cancel_job(begun.change_id)
    assert ended(db, begun).state == "canceled"
    assert db.query("FOR d IN users FILTER d.n > 0 COLLECT WITH COUNT INTO n RETURN [n, LENGTH(users)]") == [
        [30000] * 2
    ]
    users.put("k1", {"n": 0})


@pytest.mark.usefixtures("backup_key")
def test_staging_collections_are_invisible_and_gone_after_a_cancellation(
    node: Node, db: ThemisClient, tmp_path: Path
) -> None:
    load(db, {"users": rows_of(2)}, table("users"))
    before, wanted = contents(db), (table("users", replace=True), table("notes"))
    fill(db, begun := start(db, *wanted), {"users": rows_of(5), "notes": rows_of(5)})
    staging = begun.staging[0].name
    assert (contents(db), db.query("FOR c IN COLLECTIONS() RETURN c.name")) == (before, ["users"])
    assert {one.key for one in db.changes("users", since="start", follow=False)} == {"0", "1"}
    assert error_of(lambda: list(db.changes(staging, follow=False))).code == "change_feed_unavailable"
    assert error_of(lambda: db.drop_collection(staging)).code == "schema_change_conflict"
    where = [str(tmp_path), "--endpoint", node.endpoint]
    assert main(["backup", "create", *where]) == 0
    assert main(["backup", "restore", *where, "--namespace", db.namespace, "--as", "restored"]) == 0
    assert [one.name for one in db.list_collections(namespace="restored")] == ["users"]
    assert db.count_collection("users", namespace="restored").count == 2

    db.cancel_job(begun.change_id)
    assert ended(db, begun).state == "canceled"
    for write in (
        lambda: db.collection(staging).put("a", {}),
        lambda: db.collection(staging).put_many({"a": {}}),
        lambda: db.query("INSERT {} INTO @@c", {"@c": staging}),
    ):
        assert "has ended" in str(error_of(write))
    assert "not loading, but canceled" in str(error_of(lambda: commit(db, begun, *wanted)))
    assert contents(db) == before


@pytest.mark.medium
def test_a_restore_from_before_the_first_migration_makes_it_pending_again(
    node: Node, db: ThemisClient, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    project = Project(db, node.endpoint, tmp_path / "migrations", capsys)
    project.root.mkdir()
    project.write("1.yaml", "collections: {users: {model: document, indexes: {age: {fields: [age]}}}}")
    db.collection("users").put("ann", {})
    where = [str(tmp_path / "backups"), "--endpoint", node.endpoint]
    assert main(["backup", "create", *where]) == 0
    project.migrate()

    assert main(["backup", "restore", *where, "--overwrite", "--collection", f"{db.namespace}/users"]) == 0
    assert "still count as applied" in "".join(capsys.readouterr())
    assert main(["backup", "restore", *where, "--overwrite", "--namespace", db.namespace]) == 0
    assert "all are pending again" in "".join(capsys.readouterr())

    assert (names(db), db.list_indexes("users")) == (["users"], [])
    project.migrate()
    assert [one.name for one in db.list_indexes("users")] == ["age"]


@pytest.mark.medium
def test_a_sorted_run_may_take_longer_than_an_attempt(node: Node, db: ThemisClient) -> None:
    """Otherwise the piece would be sent again, as writes."""
    (staging,) = start(db, table("notes")).staging
    rows = [(str(n), b'{"text":"%01000d"}' % n) for n in range(2000)]
    with ThemisClient([node.endpoint], db.namespace, retry=RetryPolicy(attempt_timeout_s=0.02)) as impatient:
        assert load_entities(impatient, staging.name, rows) == []


@pytest.mark.slow
def test_the_first_pieces_of_a_load_are_ingested_before_the_shard_has_heard_of_its_indexes(db: ThemisClient) -> None:
    for name in "abcde":
        (staging,) = start(db, table(name)).staging
        for first in range(0, 4800, 800):
            rows = [(str(n), b'{"amount":%d,"text":"%01000d"}' % (n, n)) for n in range(first, first + 800)]
            assert len(load_entities(db, staging.name, rows)) == 0, (name, first)


def test_an_older_snapshot_sees_no_part_of_a_load(db: ThemisClient) -> None:
    db.collection("other").put("a", {})
    fill(db, begun := start(db, table("notes")), {"notes": rows_of(1)})
    with db.transaction(read_only=True) as transaction:
        assert transaction.query("RETURN LENGTH(other)") == [1]
        fill(db, begun, {"notes": rows_of(2)})
        assert ended(db, commit(db, begun, table("notes"))).state == "done"
        error = error_of(lambda: transaction.query("RETURN LENGTH(notes)"))
        assert (error.code, error.retryable) == ("snapshot_lost", False)


def test_system_collections_are_neither_dropped_nor_replaced(db: ThemisClient) -> None:
    assert db.next_value("invoice") == 1
    db.collection("_migrations").put("001", {})
    for name in ("_sequences", "_migrations"):
        for fate in ({"drop": True}, {"model": "document", "load": True, "replace": True}):
            assert "cannot drop or replace" in str(error_of(lambda: start(db, {"name": name, **fate})))  # noqa: B023
    assert db.next_value("invoice") == 2


def test_a_parent_is_dropped_or_replaced_only_with_its_children_redefined(db: ThemisClient) -> None:
    load(db, {"teams": rows_of(3), "users": rows_of(3)}, table("teams"), table("users", "teams"))
    before, teams, users = contents(db), table("teams", replace=True), table("users", "teams", load=False)
    for alone in (teams, {"name": "teams", "drop": True}):
        assert error_of(lambda: start(db, alone)).code == "required_by_constraint"  # noqa: B023
    failed = load(db, {"teams": rows_of(2)}, teams, users)
    assert [(one.collection, one.kind, one.keys) for one in failed.violations] == [("users", "foreign_key", ["2"])]
    assert contents(db) == before
    assert load(db, {"teams": rows_of(4)}, teams, users).state == "done"
    db.collection("users").insert({"id": 3, "code": "c3", "amount": 1, "parent": 3})
    assert error_of(lambda: db.collection("teams").delete("3")).code == "foreign_key_violation"
    assert db.get_schema("users").state == "valid"
    assert change(db, {"name": "teams", "drop": True}, table("users", load=False)).state == "done"
    assert (names(db), [one.name for one in db.list_indexes("users")]) == (["users"], ["code", "amount"])


def test_a_lenient_change_leaves_out_what_is_refused_or_violated_except_a_primary_key(db: ThemisClient) -> None:
    users = table("users", "teams")
    users["schema"]["checks"] |= {"broken": "NEW.", "kept": "NEW.id >= 0"}
    users["indexes"].append({"name": "odd", "fields": ["a"], "type": "geo", "unique": True})
    rows = {"teams": rows_of(1), "users": rows_of(3, code="same", amount=0)}
    done = load(db, rows, table("teams"), users, lenient=True)
    assert done.state == "done"
    assert {(one.kind, one.name): one.count for one in done.violations} == {
        ("check", "broken"): 0,
        ("index", "odd"): 0,
        ("index", "code"): 3,
        ("check", "positive"): 3,
        ("foreign_key", "parent"): 2,
    }
    schema = db.get_schema("users")
    assert (list(schema.checks), schema.foreign_keys, schema.state) == (["kept"], None, "valid")
    assert [one.name for one in db.list_indexes("users")] == ["amount", "parent"]
    failed = load(db, {"notes": {"other": rows_of(1)["0"]}}, table("notes"), lenient=True)
    assert (failed.state, [one.kind for one in failed.violations], names(db)) == ("failed", ["primary_key"], [*rows])


def test_graphs_options_and_search_indexes_are_published_too(db: ThemisClient) -> None:
    db.collection("people").put("ann", {"bio": "plays chess"})
    db.create_collection("knows", "graph")
    db.collection("knows", model="graph").put("e", {"_from": "people/ann", "_to": "people/bob"})
    edges = [{"collection": "knows", "from": ["people"], "to": ["people"]}]
    graph = {"name": "net", "edge_definitions": edges, "orphan_collections": ["pets"], "integrity": True}
    people = {
        "name": "people",
        "options": {"change_images": True},
        "indexes": [{"type": "fulltext", "fields": ["bio"]}],
    }
    before, failed = contents(db), change(db, people, graphs=[graph])
    assert ([(one.kind, one.name, one.keys) for one in failed.violations], contents(db)) == (
        [("graph", "net", ["e"])],
        before,
    )
    db.collection("people").put("bob", {})
    assert change(db, people, graphs=[graph]).state == "done"
    assert (db.get_graph("net").state, names(db)) == ("valid", ["knows", "people", "pets"])
    assert [(one.type, one.state) for one in db.list_indexes("people")] == [("fulltext", "ready")]
    assert db.get_collection("people").options.change_images
    dropped = {"name": "knows", "drop": True}
    assert error_of(lambda: start(db, dropped)).code == "required_by_constraint"
    assert change(db, dropped, drop_graphs=["net"]).state == "done"
    assert (db.list_graphs(), names(db)) == ([], ["people", "pets"])


@pytest.mark.slow
@pytest.mark.parametrize("state", ["loading", "building", "validating", "finishing"])
def test_a_change_goes_on_after_a_kill(fleet: Fleet, state: str) -> None:
    node, wanted = fleet.start(), (table("teams", replace=True), table("users", "teams", replace=True))
    with ThemisClient([node.endpoint], namespace="shop") as db:
        load(db, {"teams": rows_of(2), "users": rows_of(2)}, *wanted)
        fill(db, begun := start(db, *wanted), {"teams": rows_of(4000), "users": rows_of(3000)})
        if state != "loading":
            commit(db, begun, *wanted)
        reach(db, begun.change_id, state)
    node.kill()
    with ThemisClient([node.start().endpoint], namespace="shop") as db:
        assert db.query("RETURN [LENGTH(teams), LENGTH(users)]")[0] in ([2, 2], [4000, 3000])
        assert refusal(db, "users", id=-1, code="c1") == "unique_violation"
        assert ended(db, commit(db, begun, *wanted) if state == "loading" else begun).state == "done"
        assert db.query("RETURN [LENGTH(teams), LENGTH(users)]") == [[4000, 3000]]
        assert all([db.verify_index("users", one.name).sound for one in db.list_indexes("users")])
    fleet.check_logs()


def test_a_long_poll_does_not_count_as_latency(node: Node, db: ThemisClient) -> None:
    def latency_s() -> float:
        metrics = httpx.get(f"{node.endpoint}/metrics").text
        found = re.search(r'request_duration_seconds_sum\{operation="getSchemaChange"\} (\S+)', metrics)
        return float(found[1]) if found else 0.0

    loading = start(db, table("customers"))
    before_s, began_s = latency_s(), time.perf_counter()
    assert db.get_schema_change(loading.change_id, max_wait_ms=300).state == "loading"
    assert 0 < latency_s() - before_s < time.perf_counter() - began_s - 0.29
