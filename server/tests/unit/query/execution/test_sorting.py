"""Sorting follows AQL's order for any values, and a top-k sort returns a prefix of the full sort."""

from __future__ import annotations

from random import Random
from typing import Any

import pytest

from server.tests.unit.query.helpers import run_query
from themis_server.query.errors import QueryError
from themis_server.query.values.order import sort_key

pytestmark = pytest.mark.medium

_ROWS = 12_000
_KINDS: dict[str, list[Any]] = {
    "integers": [*range(-500, 500)],
    "numbers": [1, 1.5, 2, 2.0, -3, 1e300, 7, 0.0, 0],
    "numbers and nulls": [None, *range(300)],
    "texts": ["", "a", "b", "ba", "é", "Z"],
    "texts and nulls": [None, "b", "a"],
    "anything": [None, False, True, 0, 1, 1.5, "", "a", [], [1], [None, 2], {"a": 1}, {}],
}


def mixed(kind: str) -> list[dict[str, Any]]:
    """Return rows with values in no order, each with its number."""
    source = Random(kind)
    return [{"n": number, "v": source.choice(_KINDS[kind])} for number in range(_ROWS)]


@pytest.mark.parametrize("kind", _KINDS)
@pytest.mark.parametrize("direction", ["ASC", "DESC"])
def test_equal_rows_stay_in_the_order_in_which_they_came(kind: str, direction: str) -> None:
    rows = mixed(kind)
    expected = sorted(rows, key=lambda row: sort_key(row["v"]), reverse=direction == "DESC")

    found = run_query(f"FOR r IN @rows SORT r.v {direction} RETURN r.n", params={"rows": rows}).rows

    assert found == [row["n"] for row in expected]


@pytest.mark.parametrize("kind", _KINDS)
@pytest.mark.parametrize("order", ["r.v", "r.v DESC", "r.v, r.n DESC", "r.v DESC, r.n DESC"])
@pytest.mark.parametrize("limit", ["3", "4, 40", "0"])
def test_a_limit_gives_the_first_of_all_rows(kind: str, order: str, limit: str) -> None:
    text = f"FOR r IN @rows SORT {order} LIMIT {limit} RETURN r.n"
    params = {"rows": mixed(kind)}

    assert run_query(text, params=params).rows == run_query(text, params=params, rules=["-all"]).rows


def test_a_parameter_gives_the_direction_as_a_word_or_a_boolean() -> None:
    text = "FOR n IN [2, 3, 1] SORT n @direction RETURN n"
    found = [run_query(text, params={"direction": direction}).rows for direction in ("asc", True, "DESC", False)]
    assert found == [[1, 2, 3], [1, 2, 3], [3, 2, 1], [3, 2, 1]]
    for direction in (1, None, "up"):
        with pytest.raises(QueryError, match="direction"):
            run_query(text, params={"direction": direction})
