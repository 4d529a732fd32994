"""A number that is stored as a string and ordered against a number is reported, however the query is planned."""

from __future__ import annotations

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.indexing.test_expressions import defined
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.indexes.secondary.entries import Index
from themis_server.query.errors import MisorderedError, Number

WARNED = [Number.INVALID_ARITHMETIC_VALUE]


def products(prices: list[object], access: str) -> MemoryStore:
    store = MemoryStore()
    store.has_columns = access == "columns"
    documents = [{"_key": f"p{at}", "price": one, "past": [one], "budget": 100} for at, one in enumerate(prices)]
    store.create("products", documents)
    if access == "index":
        store.index("products", "price")
        store.index("products", "past[*]")
    return store


@pytest.mark.parametrize("access", ["scan", "columns", "index"])
@pytest.mark.parametrize("rest", ["", "SORT p.price LIMIT 5", "COLLECT WITH COUNT INTO n"])
@pytest.mark.parametrize(
    "condition",
    [
        "p.price > 100",
        "p.price <= 100",
        "100 > p.price",
        "!(p.price > 100)",
        "p.price >= 10 && p.price < 100.5",
        "p.price < p.budget",
        "[p.price] ANY < 100",
        "p.past[*] ANY < 100",
    ],
)
def test_a_price_stored_as_a_string_fails_a_read(condition: str, access: str, rest: str) -> None:
    with pytest.raises(MisorderedError, match=r'"9".*TO_NUMBER.*IS_NUMBER'):
        run_query(f"FOR p IN products FILTER {condition} {rest} RETURN 1", products([None, 50, "9", 250], access))


@pytest.mark.parametrize(
    ("filters", "found"),
    [
        ("p.price > 100 && IS_NUMBER(p.price)", [250]),
        ("IS_NUMBER(p.price) FILTER p.price < 100", [50]),
        ("p.price != '9' && p.price < 100", [50]),
        ("TO_NUMBER(p.price) < 10", ["9"]),
        ("[p.price] > [100]", [250, "9"]),
    ],
)
def test_a_read_can_exclude_convert_or_order_strings(filters: str, found: list[object]) -> None:
    text = f"FOR p IN products FILTER {filters} SORT p.price RETURN p.price"
    for access in ("scan", "columns", "index"):
        assert run_query(text, products([50, "9", 250], access)).rows == found


@pytest.mark.parametrize("access", ["scan", "columns", "index"])
@pytest.mark.parametrize("operator", ["<", ">"])
def test_a_parameter_sent_as_a_string_fails(operator: str, access: str) -> None:
    with pytest.raises(MisorderedError, match='"100"'):
        run_query(f"FOR p IN products FILTER p.price {operator} @n RETURN 1", products([9.9], access), {"n": "100"})


@pytest.mark.parametrize(("field", "where"), [("budget", "price > 100"), ("NOT_NULL(price > 100)", "budget")])
def test_a_partial_or_an_expression_index_does_not_count_the_string(field: str, where: str) -> None:
    store, found = products([50, "9", 250], "scan"), defined(field, where=where)
    store.has_all_data = True
    index = Index(1, found.fields, False, "i", where=found.where, inputs=found.inputs, is_legacy=False)
    store.indexes["products"] = (index,)
    for condition in ("p.budget == 100 && p.price > 100", "p.budget && NOT_NULL(p.price > 100) == true"):
        with pytest.raises(MisorderedError):
            run_query(f"FOR p IN products FILTER {condition} COLLECT WITH COUNT INTO n RETURN n", store)


def test_an_index_finds_the_string_behind_many_others_and_beyond_a_limit() -> None:
    store = products([*range(2000), *["1 kg"] * 150, "9"], "index")
    for rest in ("p.price < 3", "p.price > 3 SORT p.price LIMIT 1"):
        with pytest.raises(MisorderedError, match='"9"'):
            run_query(f"FOR p IN products FILTER {rest} RETURN 1", store)


@pytest.mark.parametrize("access", ["scan", "columns", "index"])
@pytest.mark.parametrize("digits", ["1772366400000", "946684800", "20260301"])
def test_a_time_stored_as_digits_fails_every_comparison_with_a_time(digits: str, access: str) -> None:
    store = products([*["2025-01-01"] * 40, "2026-03-01", digits], access)
    day = "DATE_ISO8601('2026-03-01')"
    for condition in (f">= {day} && p.price < DATE_ADD({day}, 1, 'day')", f"> {day}", f"<= {day}", f"== {day}"):
        for rest in ("RETURN p", "SORT p.price LIMIT 1 RETURN p", "COLLECT WITH COUNT INTO n RETURN n"):
            with pytest.raises(MisorderedError, match=digits):
                run_query(f"FOR p IN products FILTER p.price {condition} {rest}", store)


@pytest.mark.parametrize("access", ["scan", "columns", "index"])
@pytest.mark.parametrize(
    ("prices", "condition"),
    [
        (["n/a", "", "2026-01-01", None, True, [1]], "p.price < 100"),
        (["01067", "99999"], "p.price > '99999'"),
        (["9.99"], "TO_NUMBER(p.price) < 100"),
        (["9.99"], "p.price == 100"),
    ],
)
def test_other_comparisons_do_not_warn(prices: list[object], condition: str, access: str) -> None:
    assert run_query(f"FOR p IN products FILTER {condition} RETURN 1", products(prices, access)).warnings == []


@pytest.mark.parametrize(("prices", "warnings"), [([250, "9.99"], WARNED), ([250, "n/a"], []), (["10", "9"], [])])
def test_a_sort_over_numbers_and_numeric_strings_warns(prices: list[object], warnings: list[int]) -> None:
    assert run_query("FOR p IN products SORT p.price RETURN 1", products(prices, "scan")).warnings == warnings


def test_the_warning_names_both_values_and_the_remedy() -> None:
    ((_, message),) = run_query("RETURN @price > 100", params={"price": "9"}).execution.run.warnings

    assert all(part in message for part in ('"9"', "100", "TO_NUMBER", "themis convert"))


@pytest.mark.parametrize("access", ["scan", "columns", "index"])
def test_a_write_fails_if_it_depends_on_the_order_of_a_number_and_a_time(access: str) -> None:
    text = "FOR p IN products FILTER p.price < @at REMOVE p IN products RETURN OLD.price"
    with pytest.raises(MisorderedError, match="DATE_TIMESTAMP"):
        run_query(text, products([1_800_000_000_000, *["2021-01-01"] * 300], access), {"at": "2020-01-01"})
    assert run_query(text, products(["2019-01-01", "2021-01-01"], access), {"at": "2020-01-01"}).rows == ["2019-01-01"]
