from __future__ import annotations

import math
from fractions import Fraction
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.query.functions.helpers import call, new_run, warned
from server.tests.unit.query.values.strategies import NUMBERS
from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.values.casts import INTEGER_MIN


@pytest.mark.parametrize(
    ("number", "floor", "rounded", "ceil"),
    [
        (2.5, 2, 3, 3),
        (-2.5, -3, -2, -2),
        (-2.51, -3, -3, -2),
        (0.49999999999999994, 0, 0, 1),
        (-0.2, -1, 0, 0),
        (7, 7, 7, 7),
        (1e300, 1e300, 1e300, 1e300),
    ],
)
def test_rounding_gives_integers_and_halves_go_up(number: float, floor: float, rounded: float, ceil: float) -> None:
    assert (call("FLOOR", number), call("ROUND", number), call("CEIL", number)) == (floor, rounded, ceil)


@pytest.mark.parametrize(
    ("value", "number"), [(None, 0), (True, 1), ("yes", 0), ("2.5", 2.5), ([], 0), ([2], 2), ({}, 0)]
)
def test_arguments_are_taken_as_numbers(value: Any, number: float) -> None:
    assert call("ABS", value) == number


@pytest.mark.parametrize(
    "arguments",
    [
        ("SQRT", -1),
        ("LOG", 0),
        ("LOG2", -1),
        ("LOG10", 0),
        ("ASIN", 2),
        ("ACOS", -1.1),
        ("POW", -2, 0.1),
        ("POW", 0, -1),
    ],
)
def test_what_is_not_defined_is_null(arguments: tuple[str, Any]) -> None:
    assert warned(*arguments) == Number.INVALID_ARITHMETIC_VALUE


@pytest.mark.parametrize("arguments", [("EXP", 1000), ("EXP2", 999999999), ("POW", 10, 400), ("DEGREES", 1e308)])
def test_what_no_float_holds_is_null(arguments: tuple[str, Any]) -> None:
    assert warned(*arguments) == Number.NUMBER_OUT_OF_RANGE


def test_powers_of_integers_are_exact_while_they_fit_64_bits() -> None:
    assert call("POW", 3, 39) == 3**39
    assert call("POW", -2, 63) == -(2**63)
    assert call("POW", 2, 63) == 2.0**63
    assert call("POW", 1, 10**18) == 1
    assert call("ABS", INTEGER_MIN) == 2.0**63


@pytest.mark.parametrize(
    ("arguments", "numbers"),
    [
        ((1.9, 3.9), [1, 2, 3]),
        ((2, -1), [2, 1, 0, -1]),
        ((None, "2"), [0, 1, 2]),
        ((1.5, 2.5, 1), [1.5, 2.5]),
        ((-0.75, 1.1, 0.5), [-0.75, -0.25, 0.25, 0.75]),
        ((0, 0.3, 0.1), [0, 0.1, 0.2, 0.3]),
        ((1, 0, -0.25), [1, 0.75, 0.5, 0.25, 0]),
        ((1, 6, 2), [1, 3, 5]),
        ((1, 1, -5), [1]),
        ((1e300, 1e300), [2**64 - 1]),
    ],
)
def test_a_range_has_both_of_its_ends(arguments: tuple[Any, ...], numbers: list[float]) -> None:
    assert call("RANGE", *arguments) == numbers


@pytest.mark.parametrize("arguments", [(1, 2, 0), (1, 2, -1), (2, 1, 1), (1, 2, "x"), (0.5, 0, 5e-324)])
def test_a_step_must_lead_to_the_end(arguments: tuple[Any, ...]) -> None:
    assert warned("RANGE", *arguments) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


@pytest.mark.parametrize(
    "arguments", [(1, 10**12), (0, 1e300), (0, 1, 1e-12), (0, 1e300, 1e-300), (10**18, -(10**18), -1)]
)
def test_a_huge_range_is_rejected(arguments: tuple[Any, ...]) -> None:
    with pytest.raises(QueryError) as refused:
        call("RANGE", *arguments)
    assert refused.value.number == Number.RESOURCE_LIMIT


def test_random_numbers_are_the_executions_own() -> None:
    one, other = new_run(), new_run()
    numbers = [FUNCTIONS["RAND"].call(one) for _ in range(20)]

    assert numbers == [FUNCTIONS["RANDOM"].call(other) for _ in range(20)]
    assert len(set(numbers)) == 20
    assert all(0 <= number < 1 for number in numbers)


@pytest.mark.medium
@given(NUMBERS, st.sampled_from(["ABS", "CEIL", "FLOOR", "ROUND", "SIN", "COS", "TAN", "ATAN", "RADIANS"]))
def test_a_finite_number_stays_one(number: float, name: str) -> None:
    assert math.isfinite(call(name, number))


@pytest.mark.medium
@given(st.decimals(-(10**9), 10**9, places=4), st.integers(-3, 5))
def test_round_takes_digits_and_rounds_a_number_as_it_is_written(number: Any, digits: int) -> None:
    scale = Fraction(10) ** digits

    assert call("ROUND", float(number), digits) == float(math.floor(Fraction(number) * scale + Fraction(1, 2)) / scale)


@pytest.mark.parametrize(
    ("number", "digits", "expected"),
    [(2.675, 2, 2.68), (-0.125, 2, -0.12), (2**63 - 3, -1, 2**63 + 2), (1.7e308, 9, 1.7e308), (5, -(10**9), 0)],
)
def test_round_is_exact_at_halves_and_for_large_numbers(number: float, digits: int, expected: float) -> None:
    assert call("ROUND", number, digits) == expected
