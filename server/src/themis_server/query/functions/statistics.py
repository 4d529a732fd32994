"""Statistics over arrays.

Nulls are ignored. MIN and MAX compare values of any type; the others return null if an element is not a number.
"""

from __future__ import annotations

import math
from decimal import Decimal
from functools import reduce
from types import NoneType
from typing import Any

from themis_server.query.errors import Number
from themis_server.query.functions.arguments import warn_invalid, warn_not_array, warn_not_number
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values.arrays import NUMBERS, TEXTS
from themis_server.query.values.moments import Moments
from themis_server.query.values.numbers import ARITHMETIC, exact_sum, finite, number_of
from themis_server.query.values.order import sort_key
from themis_server.query.values.percentiles import MEDIAN, Percentile
from themis_server.storage.exact_json import decimal_of
from themis_server.storage.time_keys import time_key


@function("MIN", examples={"MIN([5, 9, null, -2])": "-2", "MIN([])": "null"})
def min_(run: Run, array: Any) -> Any:
    """Return the smallest element of an array."""
    if array.__class__ is not list:
        return warn_not_array(run, "MIN", array)
    kinds = set(map(type, array))
    if kinds and (kinds <= NUMBERS or kinds <= TEXTS):
        return min(array, key=time_key if str in kinds else None)
    return min([element for element in array if element is not None], key=sort_key, default=None)


@function("MAX", examples={"MAX([5, 9, null, -2])": "9", "MAX([])": "null"})
def max_(run: Run, array: Any) -> Any:
    """Return the greatest element of an array."""
    if array.__class__ is not list:
        return warn_not_array(run, "MAX", array)
    kinds = set(map(type, array))
    if kinds and (kinds <= NUMBERS or kinds <= TEXTS):
        return max(array, key=time_key if str in kinds else None)
    return max(array, key=sort_key, default=None)


@function("SUM", examples={"SUM([1, 2, null, 3])": "6", "SUM([])": "0"})
def sum_(run: Run, numbers: Any) -> Any:
    """Return the sum of an array's numbers; 0 if there are none."""
    found = _numbers(run, "SUM", numbers)
    return None if found is None else finite(run, exact_sum(found), "SUM")


@function("PRODUCT", examples={"PRODUCT([1, 2, 3, 4])": "24", "PRODUCT([])": "1"})
def product(run: Run, numbers: Any) -> Any:
    """Return the product of an array's numbers; 1 if there are none."""
    found = _numbers(run, "PRODUCT", numbers)
    if found is None:
        return None
    if 0 in found:
        return 0
    return finite(run, number_of(reduce(ARITHMETIC.multiply, map(decimal_of, found), Decimal(1))), "PRODUCT")


@function("AVERAGE", "AVG", examples={"AVERAGE([5, 2, 9, 2])": "4.5", "AVERAGE([])": "null"})
def average(run: Run, numbers: Any) -> Any:
    """Return the mean of an array's numbers."""
    found = _numbers(run, "AVERAGE", numbers)
    return finite(run, exact_sum(found) / len(found), "AVERAGE") if found else None


@function("MEDIAN", examples={"MEDIAN([4, 2, 3, 1])": "2.5", "MEDIAN([1, 2, 9])": "2"})
def median(run: Run, numbers: Any) -> Any:
    """Return the median of an array's numbers: the mean of the middle two for an even count, and null for none."""
    found = _numbers(run, "MEDIAN", numbers)
    return None if found is None else _percentile(found, MEDIAN)


@function(
    "PERCENTILE",
    examples={
        "PERCENTILE([1, 2, 3, 4], 50)": "2",
        'PERCENTILE([1, 2, 3, 4], 25, "linear")': "1.75",
        'PERCENTILE([1, 2, 3, 4], 25, "interpolation")': "1.25",
    },
)
def percentile(run: Run, numbers: Any, percent: Any, method: Any = "rank") -> Any:
    """Return a percentile, above 0 and up to 100, of an array's numbers; null for none.

    Of n sorted numbers and a share p, `"rank"` returns number ceil(p * n), as SQL's `percentile_disc`. `"linear"`
    interpolates at 1 + p * (n - 1), as `percentile_cont` and NumPy, and `"interpolation"` at p * (n + 1).
    """
    found = _numbers(run, "PERCENTILE", numbers)
    if found is None:
        return None
    try:
        wanted = Percentile.parse(percent, method)
    except ValueError as error:
        return warn_invalid(run, "PERCENTILE", str(error))
    return _percentile(found, wanted)


def _percentile(numbers: list[Any], wanted: Percentile) -> Any:
    ascending = sorted(numbers)
    return wanted.of(len(ascending), lambda start, end: ascending[start:end])


@function("VARIANCE_POPULATION", "VARIANCE", examples={"VARIANCE_POPULATION([19, 23])": "4"})
def variance_population(run: Run, numbers: Any) -> Any:
    """Return the variance of an array's numbers, taken as the whole population."""
    return _variance(run, "VARIANCE_POPULATION", numbers, 0)


@function("VARIANCE_SAMPLE", examples={"VARIANCE_SAMPLE([19, 23])": "8", "VARIANCE_SAMPLE([19])": "null"})
def variance_sample(run: Run, numbers: Any) -> Any:
    """Return the variance of an array's numbers, taken as a sample; null for fewer than two."""
    return _variance(run, "VARIANCE_SAMPLE", numbers, 1)


@function("STDDEV_POPULATION", "STDDEV", examples={"STDDEV_POPULATION([19, 23])": "2"})
def stddev_population(run: Run, numbers: Any) -> Any:
    """Return the standard deviation of an array's numbers, taken as the whole population."""
    variance = _variance(run, "STDDEV_POPULATION", numbers, 0)
    return None if variance is None else math.sqrt(variance)


@function("STDDEV_SAMPLE", examples={"STDDEV_SAMPLE([1, 2, 3])": "1", "STDDEV_SAMPLE([1])": "null"})
def stddev_sample(run: Run, numbers: Any) -> Any:
    """Return the standard deviation of an array's numbers, taken as a sample; null for fewer than two."""
    variance = _variance(run, "STDDEV_SAMPLE", numbers, 1)
    return None if variance is None else math.sqrt(variance)


def _variance(run: Run, name: str, numbers: Any, ddof: int) -> Any:
    found = _numbers(run, name, numbers)
    return None if found is None else Moments.of(found).variance(run, ddof, name)


def _numbers(run: Run, name: str, array: Any) -> list[Any] | None:
    """Return an array's numbers without its nulls; None, and a warning, if it has anything else."""
    if array.__class__ is not list:
        return warn_not_array(run, name, array)  # type: ignore[no-any-return]
    kinds = set(map(type, array))
    if kinds <= NUMBERS:
        return array
    kinds -= NUMBERS
    kinds.discard(NoneType)
    if not kinds:
        return [element for element in array if element is not None]
    wrong = next(element for element in array if element.__class__ in kinds)
    return warn_not_number(run, name, wrong, Number.INVALID_ARITHMETIC_VALUE)  # type: ignore[no-any-return]
