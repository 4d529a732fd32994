"""A column of mixed values gives the right answer or an error, in DuckDB's dialect."""

from __future__ import annotations

from collections.abc import Callable, Iterator

import pytest

import themis
from server.tests.integration.postgres.conftest import Served

pytestmark = [pytest.mark.medium, pytest.mark.core]

DOCUMENTS = [
    {"n": 1, "v": 999, "nest": {"price": 1.5}, "tags": ["a", "b"], "parent": None, "price": "1.5"},
    {"n": 2, "v": 2999, "nest": {"price": 2}, "tags": ["b"], "parent": 1, "price": "2"},
    {"n": 3, "v": "n/a", "nest": {"price": 10}, "tags": [], "parent": 2, "price": "10"},
]
REFUSED = [
    "SELECT max(v) FROM items",
    "SELECT arg_max(n, v) FROM items",
    "SELECT n FROM public.items ORDER BY nest.price LIMIT 1",
    "SELECT rank() OVER (ORDER BY v) FROM items",
    "SELECT n FROM items WHERE nest.price = 2",
    "SELECT n FROM items WHERE v = 'n/a'",
    "SELECT n FROM items WHERE v LIKE 'n%'",
    "SELECT n FROM items WHERE n IN (SELECT nest.price FROM items)",
    "SELECT len(tags) FROM items",
    "SELECT a.n FROM items a JOIN items b ON a.nest.price = b.n",
    "SELECT a.n FROM items a JOIN items b USING (v)",
    "SELECT n FROM items, json_each(nest) e WHERE e.value > 1",
]
ANSWERS = {
    "SELECT max(TRY_CAST(v AS DOUBLE)) FROM items": [2999],
    "SELECT n FROM items ORDER BY nest.price::DOUBLE DESC": [3, 2, 1],
    "SELECT n FROM items WHERE (nest->'price')::DOUBLE = 2": [2],
    "SELECT n FROM items WHERE v->>'$' LIKE 'n%'": [3],
    "SELECT n FROM items WHERE 'b' = ANY(tags::VARCHAR[]) ORDER BY n": [1, 2],
    "SELECT (SELECT count(*) FROM json_each(tags)) FROM items ORDER BY n": [2, 1, 0],
    "SELECT count(*) FROM items GROUP BY v": [1, 1, 1],
    "SELECT coalesce(v, 0) FROM items ORDER BY n": [999, 2999, "n/a"],
}


@pytest.fixture(scope="module")
def column(served: Served) -> Iterator[Callable[..., list[object]]]:
    """Return the first column of a statement's rows."""
    with themis.connect(f"{served.endpoint}/mixed") as db:
        db.collection("items").put_many({f"k{one['n']}": one for one in DOCUMENTS})
        yield lambda text, *values: [next(iter(row.values())) for row in db.sql(text, list(values))]
        db.admin.drop_namespace("mixed", force=True)


def test_json_is_not_sorted_or_compared_as_text_or_rounded(column) -> None:
    for text in REFUSED:
        with pytest.raises(themis.ThemisError, match=r"JSON.* cannot be .* x::DOUBLE"):
            column(text)
    with pytest.raises(themis.ThemisError, match="v is JSON, which cannot be"):
        column("SELECT $1, n FROM items WHERE v LIKE $2", "é'", "n%")


def test_json_is_read_once_its_type_is_given(column) -> None:
    assert {text: column(text) for text in ANSWERS} == ANSWERS
    assert column("SELECT n FROM items WHERE v->>'$' = $1 AND n = ANY($2)", "999", [1, 2]) == [1]


def test_a_quoted_number_is_not_rounded_to_the_type_of_its_neighbor(column) -> None:
    rounding = ["n = '1.5'", "n > ' +15e-1'", "n IN ('.5', 2)", "n BETWEEN 1 AND $$2.5$$", "n::DECIMAL(5,2) < '1.005'"]
    rounding += ["n = '1.5'::VARCHAR"]
    for condition in rounding:
        with pytest.raises(themis.ThemisError, match=r"would be rounded to [02] decimals"):
            column(f"SELECT n FROM items WHERE {condition}")
    with pytest.raises(themis.ThemisError, match=r"would be rounded"):
        column("SELECT n FROM items WHERE n = $1", "1.5")
    exact = ["n = '2.00'", "n = '20e-1'", "n = '1.5'::INT", "n::DECIMAL(5,2) / 4 = '0.5'", "n || '.5' = '2.5'"]
    for condition in exact:
        assert column(f"SELECT n FROM items WHERE {condition}") == [2], condition


def test_text_is_not_rounded_to_the_type_that_it_is_compared_with(column) -> None:
    conditions = ["n = price", "price <> 2", "price IN (2, 3)", "nullif(n, price) IS NULL", "n = lower('1.5')"]
    conditions += ["CASE n WHEN price THEN true END", "n IS NOT DISTINCT FROM price", "n = nest->>'price'"]
    conditions += ["DATE '2026-01-01' = '2026-01-01 10:00' || price[:0]"]
    joins = ["JOIN items b ON a.n = b.price", "JOIN (SELECT price AS n FROM items) b USING (n)"]
    refused = [f"SELECT n FROM items WHERE {one}" for one in conditions] + [f"FROM items a {one}" for one in joins]
    for text in refused:
        with pytest.raises(themis.ThemisError, match=r"text(, which)? cannot be compared with a"):
            column(text)
    with pytest.raises(themis.ThemisError, match=r"price is text, which .* DECIMAL\(38, 10\)"):
        column("SELECT n FROM items WHERE price = $1", 2)
    for condition in [
        "n = price::DECIMAL(38, 10)",
        "n = price::DOUBLE",
        "n::VARCHAR = price",
        "price = '2'",
        "n = '2'::VARCHAR",
    ]:
        assert column(f"SELECT n FROM items WHERE {condition}") == [2], condition


def test_a_statement_that_has_passed_is_refused_once_its_column_is_text(column, served: Served) -> None:
    with themis.connect(f"{served.endpoint}/mixed") as db:
        db.collection("codes").put("one", {"code": 2})
        assert column("SELECT count(*) FROM codes WHERE code = 2") == [1]
        db.collection("codes").put("one", {"code": "1.5"})
        with pytest.raises(themis.ThemisError, match="code is text, which cannot be"):
            column("SELECT count(*) FROM codes WHERE code = 2")


def test_a_recursive_query_joins_a_collection(column) -> None:
    text = "WITH RECURSIVE r(id) AS (SELECT 1::BIGINT UNION ALL SELECT n FROM r JOIN items ON parent = r.id) FROM r"
    assert column(text) == [1, 2, 3]
