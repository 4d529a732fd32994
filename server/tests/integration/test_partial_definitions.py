"""A change of a schema or a quota keeps what it does not mention."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import msgspec
import pytest

from server.tests.process import Fleet, Node
from server.tests.schema_changes import change
from themis import BadRequest, ThemisClient, ThemisError

_numbers = itertools.count()
CONSTRAINTS: dict[str, Any] = {
    "primary_key": ["id"],
    "checks": {"positive": "NEW.total > 0"},
    "generated": {"day": "today"},
    "foreign_keys": [{"name": "buyer", "fields": ["buyer"], "references": "people", "on_delete": "set_null"}],
}


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Fleet(tmp_path_factory.mktemp("partial")) as fleet:
        yield fleet.start()
        fleet.check_logs()


@pytest.fixture
def db(node: Node) -> Iterator[ThemisClient]:
    with ThemisClient([node.endpoint], namespace=f"shop{next(_numbers)}") as client:
        client.create_collection("people", "document")
        client.create_collection("orders", "relational")
        client.set_schema("orders", {}, **CONSTRAINTS, primary_key_index=False)
        yield client


@pytest.fixture(params=["set_schema", "schema change"])
def amend(request: pytest.FixtureRequest, db: ThemisClient) -> Callable[..., object]:
    def by_change(schema: dict[str, Any], **constraints: Any) -> None:
        assert change(db, {"name": "orders", "schema": {"schema": schema, **constraints}}).state == "done"

    def by_call(schema: dict[str, Any], **constraints: Any) -> None:
        db.set_schema("orders", schema, **constraints)

    return by_call if request.param == "set_schema" else by_change


def present(db: ThemisClient) -> set[str]:
    schema = db.get_schema("orders")
    return {name for name in CONSTRAINTS if getattr(schema, name)}


def test_omitted_constraints_stay_and_empty_ones_go(db: ThemisClient, amend: Callable[..., object]) -> None:
    orders, left = db.collection("orders"), set(CONSTRAINTS)
    orders.insert({"id": 1, "total": 5})

    amend({"properties": {"note": {"type": "string"}}})

    assert db.get_schema("orders").primary_key_index is False
    for wrong in ({"id": 1}, {"total": -1}, {"buyer": "nobody"}, {"note": 1}):
        with pytest.raises(ThemisError, match=r"already exists|does not conform|nobody"):
            orders.insert({"id": 2, "total": 5} | wrong)
    for name, value in CONSTRAINTS.items():
        assert present(db) == left
        amend({}, **{name: type(value)()})
        left.remove(name)
    assert present(db) == set()


def test_a_schema_must_fit_the_constraints_that_stay(db: ThemisClient, amend: Callable[..., object]) -> None:
    with pytest.raises(BadRequest, match="on_delete cannot be set_null, which removes buyer"):
        amend({"required": ["buyer"]})


def test_a_whole_definition_keeps_no_constraints(db: ThemisClient) -> None:
    whole = {"name": "orders", "model": "relational", "options": {}, "indexes": [], "schema": {"schema": {}}}
    assert change(db, whole).state == "done"
    assert present(db) == set()


def test_concurrent_calls_keep_each_others_constraints(db: ThemisClient) -> None:
    db.drop_schema("orders")
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda name: db.set_schema("orders", {}, **{name: CONSTRAINTS[name]}), CONSTRAINTS))
    assert present(db) == set(CONSTRAINTS)


def test_omitted_limits_of_a_quota_stay(db: ThemisClient) -> None:
    def limits(**arguments: Any) -> Any:
        return msgspec.to_builtins(db.set_quota(db.namespace, **arguments).limits)

    limits(collections=9, concurrent_queries=3)
    assert limits(stored_bytes=10**9, remove=["collections"]) == {"stored_bytes": 10**9, "concurrent_queries": 3}
    with pytest.raises(BadRequest, match="both set and removed"):
        limits(collections=1, remove=["collections"])
