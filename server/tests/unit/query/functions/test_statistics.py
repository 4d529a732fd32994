from __future__ import annotations

import statistics
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.query.functions.helpers import call, warned
from server.tests.unit.query.values.strategies import VALUES
from themis_server.query.errors import Number
from themis_server.query.values.order import compare

ALL = [
    "MIN", "MAX", "SUM", "PRODUCT", "AVERAGE", "MEDIAN", "VARIANCE_POPULATION", "VARIANCE_SAMPLE", "STDDEV_POPULATION",
    "STDDEV_SAMPLE",
]  # fmt: skip
OF_NUMBERS = ALL[2:]
FIGURES = st.lists(st.integers(-(10**6), 10**6) | st.floats(-1e6, 1e6), min_size=2, max_size=20)


@pytest.mark.parametrize("name", ALL)
@pytest.mark.parametrize("value", [None, False, 3, "yes", {}])
def test_an_array_is_needed(name: str, value: Any) -> None:
    assert warned(name, value) == Number.ARRAY_EXPECTED


@pytest.mark.parametrize("name", OF_NUMBERS)
@pytest.mark.parametrize("wrong", [True, "2", [1], {}])
def test_one_element_that_is_no_number_makes_all_null(name: str, wrong: Any) -> None:
    assert warned(name, [1, None, wrong, 3]) == Number.INVALID_ARITHMETIC_VALUE


@pytest.mark.parametrize("name", ALL)
def test_nothing_but_nulls_is_as_good_as_nothing(name: str) -> None:
    nothing = {"SUM": 0, "PRODUCT": 1}.get(name)

    assert call(name, []) == call(name, [None, None]) == nothing


def test_sums_and_products_of_integers_stay_exact_while_they_fit() -> None:
    assert call("SUM", [2**62, 2**62 - 1]) == 2**63 - 1
    assert call("SUM", [2**62, 2**62]) == 2.0**63
    assert call("PRODUCT", [3] * 39) == 3**39
    assert call("PRODUCT", [10] * 30) == 1e30
    assert call("PRODUCT", [10**18] * 100 + [0]) == 0
    assert warned("PRODUCT", [10**18] * 100) == Number.NUMBER_OUT_OF_RANGE


def test_small_numbers_are_not_lost_beside_large_ones() -> None:
    assert call("SUM", [1e100, 1, -1e100]) == 1
    assert call("SUM", [0.1] * 10) == 1
    assert call("SUM", [2**62 + 1, 0.5, -(2**62)]) == 1.5
    assert call("SUM", [1.7e308, 1.7e308, -1.7e308]) == 1.7e308
    assert warned("SUM", [1.7e308, 1.7e308]) == Number.NUMBER_OUT_OF_RANGE


def test_samples_need_two_numbers() -> None:
    assert call("VARIANCE_POPULATION", [5]) == call("STDDEV", [5]) == 0
    assert call("VARIANCE_SAMPLE", [5]) is call("STDDEV_SAMPLE", [5, None]) is None


def test_variance_keeps_its_digits_for_large_numbers_that_are_close_together() -> None:
    assert call("VARIANCE", [1e9 + 1, 1e9 + 2, 1e9 + 3]) == pytest.approx(2 / 3)


@pytest.mark.parametrize(
    ("percent", "rank", "between"), [(1, 1, 1), (25, 1, 1.25), (50, 2, 2.5), (75, 3, 3.75), (100, 4, 4)]
)
def test_percentiles_by_rank_are_elements(percent: int, rank: float, between: float) -> None:
    assert call("PERCENTILE", [3, None, 1, 4, 2], percent) == rank
    assert call("PERCENTILE", [3, None, 1, 4, 2], percent, "interpolation") == between


@pytest.mark.parametrize("arguments", [(0,), (101,), (-1,), ("50",), (50, "nearest"), (50, [1])])
def test_a_percentile_that_is_none_is_rejected(arguments: tuple[Any, ...]) -> None:
    assert warned("PERCENTILE", [1, 2], *arguments) == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH


@pytest.mark.medium
@given(st.lists(VALUES, max_size=8))
def test_min_and_max_go_by_the_order_of_all_values_and_skip_null(array: list[Any]) -> None:
    least, greatest = call("MIN", array), call("MAX", array)

    for value in array:
        assert value is None or compare(least, value) <= 0 <= compare(greatest, value)


@pytest.mark.medium
@given(FIGURES)
def test_statistics_match_textbook_values(numbers: list[float]) -> None:
    assert call("AVERAGE", numbers) == pytest.approx(statistics.fmean(numbers), abs=1e-9)
    assert call("MEDIAN", numbers) == pytest.approx(statistics.median(numbers), abs=1e-9)
    assert call("VARIANCE", numbers) == pytest.approx(statistics.pvariance(numbers), rel=1e-9, abs=1e-6)
    assert call("STDDEV_SAMPLE", numbers) == pytest.approx(statistics.stdev(numbers), rel=1e-9, abs=1e-6)
