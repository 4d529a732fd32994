"""A number that is stored as a string and ordered against a number is reported, however the query is planned."""

from __future__ import annotations

import pytest

from server.tests.unit.query.helpers import run_query
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.errors import Number

WARNED = [Number.INVALID_ARITHMETIC_VALUE]


def products(prices: list[object], access: str) -> MemoryStore:
    store = MemoryStore()
    store.has_columns = access == "columns"
    store.create("products", [{"_key": f"p{at}", "price": one, "budget": 100} for at, one in enumerate(prices)])
    if access == "index":
        store.index("products", "price")
    return store


@pytest.mark.parametrize("access", ["scan", "columns", "index"])
@pytest.mark.parametrize("rest", ["", "SORT p.price LIMIT 5"])
@pytest.mark.parametrize(
    ("condition", "matches"),
    [
        ("p.price > 100", 3),
        ("p.price <= 100", 0),
        ("100 > p.price", 0),
        ("p.price >= 10 && p.price < 100.5", 0),
        ("p.price < p.budget", 0),
        ("[p.price] ANY < 100", 0),
    ],
)
def test_prices_stored_as_strings_warn_once(condition: str, matches: int, rest: str, access: str) -> None:
    told = run_query(f"FOR p IN products FILTER {condition} {rest} RETURN 1", products(["9", "-5", "1000"], access))

    assert (len(told.rows), told.warnings) == (matches, WARNED)


@pytest.mark.parametrize("access", ["scan", "columns", "index"])
@pytest.mark.parametrize("operator", ["<", ">"])
def test_a_parameter_sent_as_a_string_warns(operator: str, access: str) -> None:
    text = f"FOR p IN products FILTER p.price {operator} @least RETURN 1"

    assert run_query(text, products([9.99, 250], access), {"least": "100"}).warnings == WARNED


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


@pytest.mark.parametrize("access", ["scan", "columns", "index"])
@pytest.mark.parametrize("rest", ["", "SORT p.price LIMIT 5"])
def test_one_string_among_matching_numbers_warns(rest: str, access: str) -> None:
    told = run_query(f"FOR p IN products FILTER p.price < 100 {rest} RETURN 1", products([None, 5, "9", 250], access))

    assert (len(told.rows), told.warnings) == (2, WARNED)


def test_the_warning_names_both_values_and_the_remedy() -> None:
    ((_, message),) = run_query("RETURN @price > 100", params={"price": "9"}).execution.run.warnings

    assert all(part in message for part in ('"9"', "100", "TO_NUMBER", "themis convert"))
