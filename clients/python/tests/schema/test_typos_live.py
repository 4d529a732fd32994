"""In a namespace that files manage, a misspelled attribute or collection is an error on every path."""

from __future__ import annotations

from collections.abc import Callable

import pytest

import themis
from clients.python.tests.schema.project import Project, project

__all__ = ["project"]

SHOP = """\
collections:
  orders:
    model: document
    schema:
      additionalProperties: false
      properties:
        status: {type: string}
        margin: {type: number}
        due: {x-themis-type: date}
        lines: {type: array, items: {additionalProperties: false, properties: {product: {}}}}
"""


def refusal(call: Callable[[], object]) -> tuple[str, str]:
    """Return the code and the suggestion of a call's error."""
    with pytest.raises(themis.ThemisError) as raised:
        call()
    error = raised.value
    if isinstance(error, themis.BatchError):
        error = error.failures[0].error
    return getattr(error, "code", ""), str(error).partition("did you mean ")[2].partition("?")[0].strip("'")


def test_a_misspelled_attribute_is_refused_on_every_path(project: Project) -> None:
    project.schema("apply", SHOP)
    db, orders = project.db, project.db.collection("orders")
    orders.put("o1", {"status": "paid", "margin": 3})
    calls: dict[str, list[Callable[[str], object]]] = {
        "query_invalid": [
            lambda name: db.query(f'FOR o IN orders FILTER o.{name} != "paid" REMOVE o IN orders'),
            lambda name: db.query("FOR o IN orders RETURN o[@name]", name=name),
            lambda name: list(orders.find({name: "paid"})),
            lambda name: list(orders.find(sort=[name])),
            lambda name: list(orders.find(fields=[name])),
            lambda name: orders.delete_where({name: {"$ne": "paid"}}),
            lambda name: orders.search("paid", fields=[name]),
            lambda name: orders.search("paid", fields=["status"], facets=[name]),
            lambda name: db.save_query("open", f"FOR o IN orders RETURN o.{name}"),
        ],
        "schema_violation": [
            lambda name: orders.update("o1", set={name: "paid"}),
            lambda name: orders.update_where({"margin": 4}, unset=[name]),
        ],
        "invalid_parameter": [lambda name: next(iter(orders.changes(since="start", filter={name: "paid"})))],
        "invalid_body": [
            lambda name: orders.create_index([name]),
            lambda name: orders.create_index(["margin"], where=f"{name} != null"),
            lambda name: db.set_role("clerk", collections={"orders": {"allow": ["read"], "where": f"doc.{name} > 1"}}),
        ],
    }
    for code, some in calls.items():
        for call in some:
            call("status")
            assert refusal(lambda: call("staus")) == (code, "status")  # noqa: B023
    orders.update("o1", set={"due": "2027-01-05"}, pull={"lines": {"product": "a"}})
    assert refusal(lambda: orders.update("o1", pull={"lines": {"prodct": "a"}})) == ("schema_violation", "product")
    for where in ({"due": {"$lt": "31.12.2026"}}, {"margin": {"$lt": "2020-01-01"}}):
        for call in (
            orders.delete_where,
            lambda where: orders.search("paid", fields=["status"], filter=where),
            lambda where: next(iter(orders.changes(since="start", filter=where))),
        ):
            with pytest.raises(themis.ThemisError, match="cannot be ordered against"):
                call(where)
    assert orders.count() == 1
    indexed = SHOP + "    indexes: {by_product: {fields: ['lines[*].prodct']}}\n"
    assert "did you mean 'product'?" in project.schema("apply", indexed, "--allow-drop", status=1)

    db.set_role("packer", collections={"orders": {"allow": ["read"], "hide": ["margin"]}})
    packer = db.acting_as("packer", user="sam")
    assert packer.query("FOR o IN orders RETURN [o.margin, o.margn]") == [[None, None]]
    assert packer.query("FOR o IN orders RETURN [o.margin < 'a', o.margn < 'a']") == [[True, True]]
    assert refusal(lambda: packer.query("FOR o IN orders RETURN o.staus")) == ("query_invalid", "status")


def test_documents_that_do_not_conform_stay_within_reach(project: Project) -> None:
    project.db.collection("old").put("a", {"state": 1})
    project.db.set_schema("old", {"properties": {"status": {}}, "additionalProperties": False})
    assert project.db.query("FOR o IN old RETURN o.state") == [1]


def test_a_role_may_name_a_rare_attribute_but_no_near_miss(project: Project) -> None:
    db = project.db
    db.collection("staff").put_many({f"s{n}": {"salary": n} | ({} if n else {"salary2": 1}) for n in range(2000)})

    def hide(*names: str) -> object:
        return db.set_role("clerk", collections={"staff": {"allow": ["read"], "hide": list(names)}})

    assert refusal(lambda: hide("salery")) == ("invalid_body", "salary")
    hide("salary2", "passport")
    db.collection("staff").delete("s0")
    hide("salary2", "salary")


def test_a_managed_namespace_has_only_its_declared_collections(project: Project) -> None:
    project.write("001_orders.yaml", SHOP)
    project.write("002_log.aql", "INSERT {step: 1} INTO log")
    project.migrate()
    db, wrong = project.db, project.db.collection("ordres")
    calls: list[Callable[[], object]] = [
        lambda: wrong.put("a", {}),
        lambda: wrong.insert({}),
        lambda: wrong.put_many({"a": {}}),
        lambda: wrong.update("a", set={"n": 1}, upsert=True),
        lambda: wrong.append_points({"time": ["2026-01-01T00:00:00Z"], "level": [1.5]}),
        lambda: wrong.create_index(["n"]),
        lambda: db.query("INSERT {} INTO ordres"),
        lambda: db.query("UPSERT {n: 1} INSERT {} UPDATE {} IN ordres"),
        lambda: db.run_transaction(lambda tx: tx.collection("ordres").put("a", {})),
        lambda: wrong.get("a"),
        lambda: wrong.get_many(["a"]),
        lambda: wrong.delete("a"),
        wrong.count,
        lambda: list(wrong.find()),
        lambda: list(wrong.find({"n": 1})),
        lambda: wrong.search("a"),
        wrong.query_points,
    ]
    assert [refusal(call) for call in calls] == [("unknown_collection", "orders")] * len(calls)
    table = project.write(".rows.csv", "n\n1\n")
    assert "did you mean 'orders'?" in project.run("import", table, "--collection", "ordres", status=1)
    assert db.next_value("invoice") == 1
    dangling = "INSERT {step: DOCUMENT('gone/a')} INTO log RETURN NEW.step"
    assert db.query(dangling) == db.run_transaction(lambda tx: tx.query(dangling)) == [None]
    assert {one.name for one in db.list_collections()} == {"_migrations", "_sequences", "log", "orders"}

    db.set_role("logger", collections={"log": {"allow": ["read"]}})
    assert refusal(db.acting_as("logger", user="sam").collection("ordres").count) == ("unknown_collection", "")

    db.alter_namespace(db.namespace, managed=False)
    project.migrate()
    assert wrong.count() == 0
    wrong.put("a", {})


def test_a_check_or_a_generator_cannot_name_what_a_closed_schema_rules_out(project: Project) -> None:
    admin, closed = project.db, {"additionalProperties": False}
    schema = closed | {"properties": {"created": {}, "status": {}, "to": closed | {"properties": {"city": {}}}}}
    project.db.collection("orders").put("o1", {})

    def suggested(**options: object) -> str:
        return refusal(lambda: admin.set_schema("orders", schema, **options))[1]

    assert suggested(generated={"craeted": "now"}) == "created"
    assert suggested(checks={"c": "OLD.staus != 'paid' || NEW.status != 'placed'"}) == "status"
    assert suggested(checks={"c": "NEW.to.citty != 'Bonn'"}) == "city"
    admin.set_schema("orders", schema, generated={"created": "now"}, checks={"c": "NEW.to.city != NEW._key"})
