"""An UPSERT searches as the same filter does, whether it has an example or a condition."""

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.errors import QueryError

CHANGE = "INSERT {a: v, b: 1, n: 1} UPDATE {n: OLD.n + 1} IN c RETURN NEW.n"
SEARCHES = ["{a: v, b: 1}", "FILTER CURRENT.a == v && 1 == CURRENT.b"]


def filled():
    store = MemoryStore()
    store.has_all_data = True
    store.create("c", [{"_key": f"k{n}", "a": n, "b": 1, "at": {"x": n, "y": 0}, "n": 10} for n in range(50)])
    return store


@pytest.mark.parametrize("search", SEARCHES)
@pytest.mark.parametrize("sparse", [[("a",)], [("a", "b", other) for other in "cdefg"], [("a", "b"), ("b", "a")] * 3])
def test_no_sparse_index_displaces_the_one_that_serves_every_value(search, sparse):
    store = filled()
    for fields in sparse:
        store.index("c", *fields, sparse=True)
    store.index("c", "a")
    found = run_query(f"FOR v IN [7, null, 99, null, 99] UPSERT {search} {CHANGE}", store)
    assert (found.rows, found.execution.stats.documents_scanned) == ([11, 1, 1, 2, 2], 0)


@pytest.mark.parametrize("search", SEARCHES)
def test_all_rows_share_one_scan_without_an_index(search):
    found = run_query(f"FOR v IN [7, 99, 98, 99] UPSERT {search} {CHANGE}", filled())
    assert (found.rows, found.execution.stats.documents_scanned) == ([11, 1, 1, 2], 50)


@pytest.mark.parametrize("search", SEARCHES)
def test_the_first_row_creates_the_collection(search):
    assert run_query(f"FOR v IN [1, 1] UPSERT {search} {CHANGE}", MemoryStore(), profile=True).rows == [1, 2]


def test_an_example_may_be_a_parameter_whose_attributes_vary():
    store, text = filled(), "UPSERT @example INSERT {} UPDATE {} IN c RETURN OLD._key"
    store.index("c", "a")
    store.index("c", "at.x")
    for example, key in [({"a": 1}, "k1"), ({"at": {"x": 2}}, "k2"), ({"a": 3, "b": 2}, None), ({"_id": "c/k4"}, "k4")]:
        found = run_query(text, store, {"example": example})
        assert (found.rows, found.execution.stats.documents_scanned) == ([key], 0)
    for example in ({}, [{"a": 1}], None):
        with pytest.raises(QueryError, match="at least one attribute"):
            run_query(text, store, {"example": example})


def test_the_value_of_an_example_is_evaluated_once():
    found = run_query("UPSERT {a: WARN(@zero, 'once')} INSERT {} UPDATE {} IN c RETURN OLD", filled(), {"zero": 0})
    assert (found.rows, len(found.warnings)) == ([None], 1)


def test_a_condition_guards_the_values_after_it():
    text = "UPSERT FILTER CURRENT.a == -1 && CURRENT.b == FAIL() INSERT {} UPDATE {} IN c RETURN OLD"
    assert run_query(text, filled()).rows == [None]
