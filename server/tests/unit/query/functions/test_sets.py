from __future__ import annotations

from itertools import pairwise
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.query.functions.helpers import call, warned
from server.tests.unit.query.values.strategies import VALUES
from themis_server.query.errors import Number
from themis_server.query.values.order import compare, equal

ARRAYS = st.lists(VALUES, max_size=6)
MIXED = [1, True, "1", 1.0, None, [1], [1.0], {"a": 1}, {"a": 1, "b": None}, False, 0, [], [None]]


def has(array: list[Any], value: Any) -> bool:
    return any(equal(member, value) for member in array)


def test_equal_elements_count_as_one_whatever_their_type_in_python() -> None:
    assert call("UNIQUE", MIXED) == [1, True, "1", None, [1], {"a": 1}, False, 0, []]
    assert call("COUNT_DISTINCT", MIXED) == 9


def test_sorted_puts_types_in_their_order() -> None:
    array = [{"a": 1}, [2], "b", "a", 2.5, 2, True, False, None]

    assert call("SORTED", array) == array[::-1]
    assert call("SORTED_UNIQUE", [2, 1.0, True, 1, 2]) == [True, 1, 2]


@pytest.mark.parametrize("name", ["UNIQUE", "SORTED", "SORTED_UNIQUE", "COUNT_DISTINCT"])
@pytest.mark.parametrize("value", [None, True, 4, "yes", {}])
def test_one_array_must_be_one(name: str, value: Any) -> None:
    assert warned(name, value) == Number.ARRAY_EXPECTED


@pytest.mark.parametrize("name", ["UNION", "UNION_DISTINCT", "INTERSECTION", "MINUS", "OUTERSECTION", "JACCARD"])
@pytest.mark.parametrize("value", [None, 3, "yes", {}])
def test_several_arrays_must_all_be_some(name: str, value: Any) -> None:
    assert warned(name, [], value) == warned(name, value, []) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_outersection_leaves_out_what_occurs_twice_even_in_one_array() -> None:
    assert call("OUTERSECTION", [1, 1, 2], [3, 4], [4.0, True]) == [2, 3, True]


def test_jaccard_of_two_empty_sets_is_1() -> None:
    assert call("JACCARD", [], []) == 1
    assert call("JACCARD", [1, 1, 2], []) == 0
    assert call("JACCARD", [1, 1, 2], [2, 3]) == pytest.approx(1 / 3)


@pytest.mark.medium
@given(ARRAYS, ARRAYS, ARRAYS)
def test_set_functions_agree_with_equality(one: list[Any], two: list[Any], three: list[Any]) -> None:
    union = call("UNION_DISTINCT", one, two, three)
    common = call("INTERSECTION", one, two, three)
    rest = call("MINUS", one, two, three)

    for value in [*one, *two, *three]:
        assert has(union, value)
        assert has(common, value) is (has(one, value) and has(two, value) and has(three, value))
        assert has(rest, value) is (has(one, value) and not has(two, value) and not has(three, value))
    for found in (union, common, rest):
        assert len(found) == call("COUNT_DISTINCT", found)


@pytest.mark.medium
@given(ARRAYS)
def test_sorted_never_descends_and_keeps_all(array: list[Any]) -> None:
    found = call("SORTED", array)

    assert len(found) == len(array)
    assert all(compare(one, two) <= 0 for one, two in pairwise(found))
