from __future__ import annotations

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.query.functions.helpers import call, warned
from themis_server.query.errors import Number

pytestmark = pytest.mark.medium

BITS = st.integers(0, 2**32 - 1)


@pytest.mark.parametrize("name", ["BIT_AND", "BIT_OR", "BIT_XOR"])
def test_nulls_in_an_array_are_skipped_but_not_as_operands(name: str) -> None:
    assert call(name, [None, 5.0]) == 5
    assert call(name, []) is call(name, [None]) is None
    assert warned(name, 5, None) == warned(name, None, 5) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


@pytest.mark.parametrize("number", [-1, 2**32, 0.5, "1", True, None, [1]])
@pytest.mark.parametrize(
    "arguments", [("BIT_POPCOUNT",), ("BIT_DECONSTRUCT",), ("BIT_TEST", 1), ("BIT_NEGATE", 8), ("BIT_TO_STRING", 8)]
)
def test_numbers_have_32_bits_and_no_sign(number: Any, arguments: tuple[Any, ...]) -> None:
    name, *rest = arguments

    assert warned(name, number, *rest) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


@pytest.mark.parametrize(
    "arguments",
    [
        ("BIT_TEST", 1, 32),
        ("BIT_NEGATE", 1, 33),
        ("BIT_SHIFT_LEFT", 1, -1, 8),
        ("BIT_SHIFT_RIGHT", 1, 1, 33),
        ("BIT_CONSTRUCT", [32]),
        ("BIT_CONSTRUCT", 1),
        ("BIT_FROM_STRING", "0b1"),
        ("BIT_FROM_STRING", "1" * 33),
        ("BIT_FROM_STRING", 1),
        ("BIT_AND", [1, "2"]),
        ("BIT_OR", [1], 2),
    ],
)
def test_positions_are_within_32_bits(arguments: tuple[str, Any]) -> None:
    assert warned(*arguments) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


@given(BITS, st.integers(0, 32), st.integers(0, 32))
def test_results_keep_the_lowest_bits(number: int, shift: int, width: int) -> None:
    kept = 2**width - 1

    assert call("BIT_FROM_STRING", call("BIT_TO_STRING", number, width)) == number & kept
    assert call("BIT_NEGATE", call("BIT_NEGATE", number, width), width) == number & kept
    assert call("BIT_SHIFT_LEFT", number, shift, width) == number * 2**shift & kept
    assert call("BIT_SHIFT_RIGHT", number, shift, width) == number // 2**shift & kept


@given(BITS)
def test_a_number_is_the_set_of_its_bits(number: int) -> None:
    places = call("BIT_DECONSTRUCT", number)

    assert call("BIT_CONSTRUCT", places) == number
    assert call("BIT_POPCOUNT", number) == len(places)
    assert [place for place in range(32) if call("BIT_TEST", number, place)] == places
