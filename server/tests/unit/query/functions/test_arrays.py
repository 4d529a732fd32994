from __future__ import annotations

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.query.functions.helpers import call, new_run, warned
from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.registry import FUNCTIONS

LETTERS = ["a", "b", "c", "d", "e"]


@pytest.mark.parametrize(
    ("value", "length"),
    [([], 0), ([None], 1), ({"a": 1}, 1), ("ü🥑", 2), (-12, 3), (1.0, 1), (True, 1), (False, 0), (None, 0)],
)
def test_length_counts_elements_attributes_or_characters(value: Any, length: int) -> None:
    assert call("LENGTH", value) == length


@pytest.mark.parametrize("name", ["FIRST", "LAST", "POP", "SHIFT"])
@pytest.mark.parametrize("value", [4, "yes", {}, True])
def test_what_is_no_array_has_no_elements(name: str, value: Any) -> None:
    assert warned(name, value) == Number.ARRAY_EXPECTED


@pytest.mark.parametrize(("position", "member"), [(0, "a"), (4, "e"), (5, None), (-1, None), (1.9, "b"), ("2", "c")])
def test_nth_knows_no_positions_from_the_end(position: Any, member: Any) -> None:
    assert call("NTH", LETTERS, position) == member


@pytest.mark.parametrize(
    ("arguments", "kept"),
    [
        ((0,), "abcde"),
        ((3,), "de"),
        ((-2,), "de"),
        ((-9,), "abcde"),
        ((9,), ""),
        ((1, 2), "bc"),
        ((1, 0), ""),
        ((1, -1), "bcd"),
        ((0, -9), ""),
        ((-3, 2), "cd"),
        ((1, None), "bcde"),
    ],
)
def test_a_slice_may_count_from_the_end_at_both_of_its_ends(arguments: tuple[Any, ...], kept: str) -> None:
    assert call("SLICE", LETTERS, *arguments) == list(kept)


@pytest.mark.parametrize(
    ("value", "at"),
    [(1, 2), (1.0, 2), (True, 0), (False, -1), (0, -1), (None, 4), ([1], 3), ([1.0, None], 3), ([True], -1), ({}, 5)],
)
def test_position_tells_1_from_true_but_not_from_1_0(value: Any, at: int) -> None:
    array = [True, "1", 1, [1], None, {"a": None}]

    assert call("POSITION", array, value, True) == at
    assert call("POSITION", array, value) is (at >= 0)


def test_null_takes_part_in_appending_as_an_empty_array() -> None:
    assert call("APPEND", None, [1]) == [1]
    assert call("APPEND", [1], None) == [1]
    assert call("APPEND", None, None) == []
    assert call("PUSH", None, 1) == call("UNSHIFT", None, 1) == [1]
    assert call("POP", None) is call("SHIFT", None) is None


def test_append_takes_a_single_value_and_makes_the_whole_array_unique_on_request() -> None:
    assert call("APPEND", [1, 1], 2) == [1, 1, 2]
    assert call("APPEND", [1, 1], [2, 1], True) == [1, 2]
    assert call("APPEND", [1, 1], [], True) == [1, 1]


def test_push_and_unshift_leave_older_duplicates_alone() -> None:
    assert call("PUSH", [1, 1], 1.0, True) == [1, 1]
    assert call("PUSH", [1, 1], True, True) == [1, 1, True]
    assert call("UNSHIFT", [1, 1], 2, True) == [2, 1, 1]


def test_removing_goes_by_equality_and_stops_at_its_limit() -> None:
    array = [1, True, 1.0, "1", 1]

    assert call("REMOVE_VALUE", array, 1) == [True, "1"]
    assert call("REMOVE_VALUE", array, 1, 2) == [True, "1", 1]
    assert call("REMOVE_VALUE", array, 1, 0) == array
    assert call("REMOVE_VALUES", array, [True, "1"]) == [1, 1.0, 1]
    assert call("REMOVE_VALUES", [{"a": 1}, []], [{"a": 1, "b": None}]) == [[]]
    assert call("REMOVE_VALUES", array, None) == array
    assert call("REMOVE_VALUE", None, 1) == call("REMOVE_VALUES", None, [1]) == call("REMOVE_NTH", None, 1) == []


@pytest.mark.parametrize(("position", "left"), [(0, "bcde"), (-1, "abcd"), (-5, "bcde"), (5, "abcde"), (-6, "abcde")])
def test_nothing_is_removed_at_a_position_that_there_is_not(position: int, left: str) -> None:
    assert call("REMOVE_NTH", LETTERS, position) == list(left)


def test_replacing_after_the_end_appends_and_fills_what_is_between() -> None:
    assert call("REPLACE_NTH", ["a"], 1, "z") == ["a", "z"]
    assert call("REPLACE_NTH", ["a"], 3, "z", None) == ["a", None, None, "z"]
    assert call("REPLACE_NTH", ["a", "b"], -1, "z") == ["a", "z"]
    assert call("REPLACE_NTH", ["a", "b"], -9, "z") == ["z", "b"]
    with pytest.raises(QueryError, match="pass a padding value") as refused:
        call("REPLACE_NTH", ["a"], 2, "z")
    assert refused.value.number == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


def test_an_array_of_many_millions_is_rejected_before_it_is_made() -> None:
    with pytest.raises(QueryError, match="1,000,000,000,001 elements") as refused:
        call("REPLACE_NTH", [], 10**12, "z", "-")
    assert refused.value.number == Number.RESOURCE_LIMIT


def test_flatten_stops_at_the_given_depth() -> None:
    array = [1, [2, [3, [4, {"a": [5]}]]]]

    assert call("FLATTEN", array) == [1, 2, [3, [4, {"a": [5]}]]]
    assert call("FLATTEN", array, 2) == [1, 2, 3, [4, {"a": [5]}]]
    assert call("FLATTEN", array, 10**15) == [1, 2, 3, 4, {"a": [5]}]


def test_interleaving_wants_arrays_alone_and_keeps_their_nulls() -> None:
    assert call("INTERLEAVE", [None, 1], [], [2, None, 3]) == [None, 2, 1, None, 3]
    assert warned("INTERLEAVE", [1], None) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


@pytest.mark.medium
@given(st.lists(st.integers(0, 9)), st.integers(-12, 12), st.integers(-12, 12))
def test_a_slice_and_what_is_around_it_are_the_whole(array: list[int], start: int, length: int) -> None:
    found = call("SLICE", array, start, length)
    before = array[:start]

    assert array[: len(before)] + found == array[: len(before) + len(found)]


@pytest.mark.parametrize("name", ["APPEND", "PUSH", "UNSHIFT", "REMOVE_VALUE", "REMOVE_NTH", "SLICE", "FLATTEN"])
def test_an_array_is_never_changed(name: str) -> None:
    array = [3, [1], 2]

    FUNCTIONS[name].call(new_run(), array, 1)

    assert array == [3, [1], 2]
