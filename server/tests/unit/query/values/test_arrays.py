from __future__ import annotations

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.query.values.strategies import VALUES
from themis_server.query.values.arrays import distinct, index_of, key_of, keys_of, ordered, span
from themis_server.query.values.order import equal, sort_key

pytestmark = pytest.mark.medium

ARRAYS = st.lists(VALUES, max_size=8)


@given(VALUES, VALUES)
def test_keys_are_equal_and_hash_alike_exactly_for_equal_values(one: Any, two: Any) -> None:
    assert (key_of(one) == key_of(two)) is equal(one, two)
    assert len({key_of(one), key_of(two)}) == (1 if equal(one, two) else 2)


@given(ARRAYS, VALUES)
def test_a_value_is_found_where_the_first_equal_one_stands(array: list[Any], value: Any) -> None:
    expected = next((at for at, member in enumerate(array) if equal(member, value)), -1)

    assert index_of(array, value) == expected


@given(ARRAYS)
def test_fast_paths_for_scalar_arrays_give_the_same_results(array: list[Any]) -> None:
    assert keys_of(array) == [key_of(member) for member in array]
    assert [sort_key(member) for member in ordered(array)] == sorted(map(sort_key, array))
    assert len(distinct(array)) == len({sort_key(member) for member in array})


@pytest.mark.parametrize(
    ("start", "stop", "numbers"), [(1, 3, [1, 2, 3]), (1, -1, [1, 0, -1]), (2.9, 2.1, [2]), (None, "1", [0, 1])]
)
def test_a_span_has_both_ends_and_may_go_down(start: Any, stop: Any, numbers: list[int]) -> None:
    assert list(span(start, stop)) == numbers
