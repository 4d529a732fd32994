"""Very large numbers give an exact result or an error of the query, never one of the server."""

from __future__ import annotations

from random import Random
from typing import Any

import pytest

from server.tests.unit.query.helpers import people, rows, run_query
from themis_server.query.engine import Statement, explain
from themis_server.query.errors import Number, QueryError


@pytest.mark.parametrize("array", ["-9e18..9e18", "1e308..-1e308", "1e19..1e20", "RANGE(1e19, 1e20)", "0..10000000"])
def test_a_range_that_is_too_long_is_rejected(array: str) -> None:
    with pytest.raises(QueryError) as raised:
        run_query(f"RETURN LENGTH({array})")
    assert raised.value.number == Number.RESOURCE_LIMIT


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("FOR n IN 1..1e300 LIMIT 2 RETURN n", [1, 2]),
        ("RETURN TO_NUMBER('1700000000000000001')", [1_700_000_000_000_000_001]),
        ("RETURN TO_NUMBER('9999999999999999999')", [9999999999999999999]),
        ("RETURN TO_NUMBER('99999999999999999999')", [1e20]),
        ("RETURN 3400000000000000002 / 2", [1_700_000_000_000_000_001]),
        ("RETURN SUBSTITUTE('ab', ['a', 'b'], ['x', 'y'], 1e300)", ["xy"]),
        ("RETURN MINHASH_COUNT(1e-200)", [None]),
        ("FOR n IN 1..2 WINDOW n WITH {preceding: -9e18, following: 0} AGGREGATE c = COUNT() RETURN c", [0, 0]),
    ],
)
def test_the_result_is_exact(text: str, expected: list[Any]) -> None:
    assert rows(text) == expected


def test_a_plan_over_countless_rows_is_explained() -> None:
    question = Statement("FOR a IN 1..1e308 FOR b IN 1..1e308 RETURN a")
    steps = explain(question, people(), now_ms=0, random=Random(0)).steps
    assert [step.rows_estimated for step in steps] == [2**53] * 3


@pytest.mark.parametrize("clause", ["LIMIT 1e999", "WINDOW n WITH {preceding: 1e999} AGGREGATE s = SUM(n)"])
def test_a_constant_that_no_float_holds_is_rejected(clause: str) -> None:
    with pytest.raises(QueryError) as raised:
        run_query(f"FOR n IN 1..2 {clause} RETURN n")
    assert raised.value.number == Number.NUMBER_OUT_OF_RANGE


@pytest.mark.parametrize(("boost", "score"), [(1, "BM25(d, -1, 0)"), (1e308, "BM25(d, 1e308)")])
def test_a_score_that_is_no_number_is_null_and_keeps_its_row(boost: float, score: str) -> None:
    store = people()
    store.has_words = True
    store.create("books", [{"_key": "a", "title": "fox"}])
    search = f"SEARCH BOOST(ANALYZER(d.title == 'fox', 'text_en'), {boost})"
    told = run_query(f"FOR d IN books {search} SORT {score} DESC LIMIT 1 RETURN {score}", store)
    assert (told.rows, bool(told.warnings)) == ([None], True)
