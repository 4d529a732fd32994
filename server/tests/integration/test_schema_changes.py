"""Schema changes on a real node. unit/schema_changes has the faults, and cluster/five_nodes the distribution."""

from __future__ import annotations

import itertools
from collections.abc import Iterator

import pytest

from server.tests.process import Fleet, Node
from server.tests.schema_changes import change, contents, load, rows_of, table
from themis import ThemisClient, ThemisError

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


def refusal(db: ThemisClient, collection: str, **document: object) -> str:
    """Return the code of the error that a valid row gets with some attributes replaced."""
    with pytest.raises(ThemisError) as raised:
        db.collection(collection).insert({"id": 99, "code": "new", "amount": 1, "parent": 0, **document})
    return str(raised.value.code)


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
