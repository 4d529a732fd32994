"""A comparison is refused for a value that the schema makes pointless, before it selects the wrong rows."""

import pytest
from msgspec.structs import replace

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from server.tests.unit.query.planner.test_attribute_check import Orders, Shop, closed, refusal
from themis_server.coordinator.documents import statements
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.metadata.catalog.schemas import Schema, SchemaRecord
from themis_server.query.errors import QueryError, RefusedWriteError
from themis_server.schema.outline import Place

CLOSED = closed(
    day={"type": "string", "x-themis-type": "date"},
    at={"anyOf": [{"type": "string", "format": "date-time"}, {"type": "null"}]},
    took={"type": "number", "x-themis-type": "interval"},
    ms={"type": "integer"},
    name={"type": "string"},
    paid={"type": "boolean"},
    either={"type": ["string", "number"]},
    status={"anyOf": [{"$ref": "#/$defs/status"}, {"type": "null"}]},
    label={"anyOf": [{"$ref": "#/$defs/status"}, {"type": "string"}]},
    tags={"type": "array", "items": {"enum": ["gift", "rush"]}},
    doses={"type": "array", "items": closed(drug={}, mg={"type": "number"})},
) | {"$defs": {"status": {"enum": ["paid", "open"]}}}
OPEN = CLOSED | {"additionalProperties": True, "properties": {**CLOSED["properties"], "doses": {}}}


class Typed(MemoryStore):
    def __init__(self, schema=CLOSED, *, conforms=True):
        super().__init__()
        self.create("orders")
        found = Schema(SchemaRecord(schema), 1)
        self.declared = {"outline": found.outline, "open_outline": found.open_outline, "conforms": conforms}

    def collection(self, name, namespace=None):
        return replace(super().collection(name, namespace), **self.declared)


def problem(text, store, params=None):
    try:
        run_query(text, store, params)
    except QueryError as error:
        return error.detail
    return ""


def of_filter(build, where, store, matching="elements"):
    statement = build(statements.Selection(QualifiedName("default", "orders"), where, matching))
    return problem(statement.text, store, statement.params)


@pytest.mark.parametrize("store", [Typed(), Typed(conforms=False), Typed(OPEN)])
@pytest.mark.parametrize(
    ("name", "good", "bad"),
    [
        ("day", ["2027-02-28", "2027-3-1", "2027-03", 0], ["31.12.2026", "2027-02-30", "2027-13-01", "2027-13"]),
        ("at", ["2027-03-01", "2027-03-01T09:00+09:00", "2027", None], ["2027-3-1", "2027-02-30", "now", 5]),
        ("ms", [1, 1.5, None], ["2020-01-01", "2", True]),
        ("name", ["a"], [1, True]),
        ("paid", [True], [1, "true"]),
        ("either", [1, "a"], [True]),
        ("took", [1, "2 days"], [True]),
    ],
)
def test_a_bound_that_the_attribute_cannot_take_is_refused(store, name, good, bad):
    for value in [*good, *bad, *good]:
        found = [
            problem(f"FOR o IN orders FILTER o.{name} < @v REMOVE o IN orders", store, {"v": value}),
            problem(f"LET v = {value!r} FOR o IN orders FILTER v >= o.{name} RETURN 1".replace("None", "null"), store),
            problem(f"FOR o IN orders RETURN IN_RANGE(o.{name}, null, @v, true, true)", store, {"v": value}),
            of_filter(statements.delete_where, {name: {"$lte": value}}, store),
            of_filter(statements.find, {name: {"$not": {"$gt": value}}}, store, "whole"),
        ]
        is_bad = any([value is one for one in bad])
        assert all([f"'{name}' of orders" in one if is_bad else not one for one in found]), (value, found)


def test_a_write_may_ask_for_the_order_of_types():
    text = "FOR o IN orders FILTER o.ms < 'a' REMOVE o IN orders"
    assert "DATE_TIMESTAMP" in problem(text, Typed())
    assert not problem(text + " OPTIONS {compareByType: true}", Typed())


@pytest.mark.parametrize("test", ["o.status != X", "X == o.status", "o.status IN ['open', X]", "o.status NOT IN [X]"])
def test_a_literal_outside_an_enum_is_refused_while_all_rows_conform(test):
    text = f"FOR o IN orders FILTER {test} RETURN 1"
    assert "did you mean 'paid'?" in problem(text.replace("X", "'payed'"), Typed())
    assert not problem(text.replace("X", "'payed'"), Typed(conforms=False))
    assert not problem(text.replace("X", "'payed'").replace("status", "label"), Typed())
    assert not problem(text.replace("X", "'paid'"), Typed())
    assert not problem(text.replace("X", "null"), Typed())
    assert not problem(text.replace("X", "@v"), Typed(), {"v": "payed"})


@pytest.mark.parametrize("matching", ["elements", "whole"])
def test_a_parameter_outside_an_enum_is_refused_only_where_it_widens_a_write(matching):
    store = Typed()
    for value in ("paid", "payed", "open"):
        for test in ({"$ne": value}, {"$nin": ["open", value]}, {"$not": {"$eq": value}}):
            assert bool(of_filter(statements.delete_where, {"status": test}, store, matching)) == (value == "payed")
            assert not of_filter(statements.find, {"status": test}, store, matching)
        assert not of_filter(statements.delete_where, {"status": value}, store, matching)
    assert "'gift'?" in problem("FOR o IN orders FILTER @v NOT IN o.tags REMOVE o IN orders", store, {"v": "gifts"})


def test_a_hidden_attribute_has_no_domain():
    for outline in (Typed().declared["outline"], Typed(OPEN).declared["open_outline"]):
        assert Place("orders", outline, frozenset(["status"])).attribute("status") is None
        assert Place("orders", outline).attribute("status").domain().values == {"paid", "open"}


def test_an_attribute_of_an_array_needs_an_expansion():
    assert "write [*].drug" in problem("FOR o IN orders RETURN o.doses.drug", Typed())
    assert not problem("FOR o IN orders RETURN [o.doses[*].drug, o.doses[0].drug]", Typed())
    assert not of_filter(statements.find, {"doses.drug": "a", "doses.mg": {"$gt": 1}}, Typed())


def test_the_weight_of_a_search_is_checked():
    text = "FOR v IN OUTBOUND SHORTEST_PATH 'users/a' TO 'items/a' bought, rated OPTIONS {weightAttribute: @w} RETURN 1"
    assert refusal(text, Shop(), {"w": "price"}) is None
    assert "did you mean 'price'?" in refusal(text, Shop(), {"w": "prcie"})


@pytest.mark.parametrize("operand", ["{NAME: 1}", "{'$and': [{NAME: {'$gt': 1}}]}", "{'$each': [{NAME: 1}]}"])
def test_the_names_in_a_pull_are_checked(operand):
    text = f"FOR o IN orders UPDATE o WITH {{pull: {{lines: {operand}}}}} IN orders OPTIONS {{operators: true}}"
    run_query(text.replace("NAME", "product"), Orders())
    with pytest.raises(RefusedWriteError, match="did you mean 'product'"):
        run_query(text.replace("NAME", "prduct"), Orders())
