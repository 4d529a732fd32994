from __future__ import annotations

from itertools import pairwise
from typing import Any

import pytest
from hypothesis import given

from server.tests.unit.query.values.strategies import VALUES
from themis_server.query.values.order import compare, equal, sort_key

ASCENDING: list[Any] = [
    None, False, True, -1e300, -1, 0, 0.5, 1, 2**53, 2**53 + 1, "", "A", "B", "a", "é", "🥑",
    [], [False], [0], [0, 1], [1], ["a"], [[]],
    {}, {"b": 1}, {"b": 1, "c": 0}, {"b": 2}, {"a": 0}, {"a": 0, "b": 1}, {"a": [0]},
]  # fmt: skip


def test_values_are_totally_ordered() -> None:
    for at, one in enumerate(ASCENDING):
        for other_at, other in enumerate(ASCENDING):
            assert compare(one, other) == (at > other_at) - (at < other_at), (one, other)


@pytest.mark.parametrize(
    ("one", "two"), [(1, 1.0), (0.0, -0.0), ([], [None, None]), ({}, {"a": None}), ([1, {}], [1.0, {"b": None}, None])]
)
def test_what_differs_only_in_nulls_or_in_how_python_holds_it_is_equal(one: Any, two: Any) -> None:
    assert equal(one, two)
    assert compare(one, two) == 0
    assert hash(sort_key(one)) == hash(sort_key(two))


@pytest.mark.medium
@given(VALUES, VALUES, VALUES)
def test_the_order_is_total_and_keys_follow_it(one: Any, two: Any, three: Any) -> None:
    least, middle, greatest = sorted([one, two, three], key=sort_key)

    assert compare(least, middle) <= 0
    assert compare(middle, greatest) <= 0
    assert compare(least, greatest) <= 0
    for left, right in pairwise([one, two, three, one]):
        assert compare(left, right) == -compare(right, left)
        assert equal(left, right) is (compare(left, right) == 0) is (sort_key(left) == sort_key(right))
