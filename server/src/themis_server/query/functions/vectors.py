"""Vectors and scores.

A vector is an array of numbers. If one of two arguments is an array of vectors, the result is an array. Vectors that
cannot be compared give null and a warning; `SORT` puts that null last, and it satisfies no bound in a `FILTER`.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from operator import sub
from typing import Any, Final

from themis_server.indexes.vector.ranking import Measure
from themis_server.query.functions.arguments import warn_invalid
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values.arrays import NUMBERS
from themis_server.query.values.numbers import finite

Compare = Callable[[list[Any], list[Any]], float | None]
"""Compares two arrays of the same length; None if an element is not a number."""


@function(
    "COSINE_SIMILARITY",
    examples={"COSINE_SIMILARITY([0, 1], [1, 0])": "0", "COSINE_SIMILARITY([[-1, 0], [2, 0]], [1, 0])": "[-1, 1]"},
)
def cosine_similarity(run: Run, x: Any, y: Any) -> Any:
    """Return the cosine similarity of two vectors, from -1 (opposite) to 1 (same direction)."""
    return _compare(run, "COSINE_SIMILARITY", _cosine, x, y)


@function("L1_DISTANCE", examples={"L1_DISTANCE([-1, -1], [2, 2])": "6"})
def l1_distance(run: Run, x: Any, y: Any) -> Any:
    """Return the Manhattan distance between two vectors."""
    return _compare(run, "L1_DISTANCE", _manhattan, x, y)


@function("L2_DISTANCE", examples={"L2_DISTANCE([1, 1], [4, 5])": "5"})
def l2_distance(run: Run, x: Any, y: Any) -> Any:
    """Return the Euclidean distance between two vectors."""
    return _compare(run, "L2_DISTANCE", _distance, x, y)


@function("APPROX_NEAR_COSINE", examples={"APPROX_NEAR_COSINE([0, 1], [0, 2])": "1"})
def approx_near_cosine(run: Run, x: Any, y: Any, options: Any = None) -> Any:
    """Return COSINE_SIMILARITY, and allow an approximate nearest neighbor search.

    With SORT and LIMIT over very many vectors, some neighbors may be missed: one in a hundred with `{recall: 0.99}`,
    none with 1. The default recall is 0.95.
    """
    return _compare(run, "APPROX_NEAR_COSINE", _cosine, x, y)


@function("APPROX_NEAR_L2", examples={"APPROX_NEAR_L2([1, 1], [4, 5])": "5"})
def approx_near_l2(run: Run, x: Any, y: Any, options: Any = None) -> Any:
    """Return L2_DISTANCE, and allow an approximate search. For `options`, see APPROX_NEAR_COSINE."""
    return _compare(run, "APPROX_NEAR_L2", _distance, x, y)


@function("APPROX_NEAR_INNER_PRODUCT", examples={"APPROX_NEAR_INNER_PRODUCT([1, 2], [3, 4])": "11"})
def approx_near_inner_product(run: Run, x: Any, y: Any, options: Any = None) -> Any:
    """Return the dot product, and allow an approximate search. For `options`, see APPROX_NEAR_COSINE."""
    return _compare(run, "APPROX_NEAR_INNER_PRODUCT", _product, x, y)


@function("DECAY_GAUSS", examples={"DECAY_GAUSS(41, 40, 5, 5, 0.5)": "1", "DECAY_GAUSS(50, 40, 5, 5, 0.5)": "0.5"})
def decay_gauss(run: Run, value: Any, origin: Any, scale: Any, offset: Any, decay: Any) -> Any:
    """Score numbers by their distance from an origin, with Gaussian decay.

    The score is 1 within `offset`, and `decay` at `scale` beyond that.
    """
    return _decay_scores(run, "DECAY_GAUSS", _gauss, value, origin, scale, offset, decay)


@function("DECAY_EXP", examples={"DECAY_EXP(41, 40, 5, 5, 0.7)": "1", "DECAY_EXP(50, 40, 5, 5, 0.5)": "0.5"})
def decay_exp(run: Run, value: Any, origin: Any, scale: Any, offset: Any, decay: Any) -> Any:
    """Score numbers by their distance from an origin, with exponential decay.

    The score is 1 within `offset`, and `decay` at `scale` beyond that.
    """
    return _decay_scores(run, "DECAY_EXP", _exponential, value, origin, scale, offset, decay)


@function("DECAY_LINEAR", examples={"DECAY_LINEAR([5, 10, 20], 0, 10, 0, 0.5)": "[0.75, 0.5, 0]"})
def decay_linear(run: Run, value: Any, origin: Any, scale: Any, offset: Any, decay: Any) -> Any:
    """Score numbers by their distance from an origin, with linear decay to 0.

    The score is 1 within `offset`, and `decay` at `scale` beyond that.
    """
    return _decay_scores(run, "DECAY_LINEAR", _linear, value, origin, scale, offset, decay)


def _comparator(metric: str) -> Compare:
    def compare(x: list[Any], y: list[Any]) -> float | None:
        try:
            return Measure(metric, y).of(x)
        except ValueError:
            return None

    return compare


_cosine: Final = _comparator("cosine")
_product: Final = _comparator("product")
_distance: Final = _comparator("distance")


def _manhattan(x: list[Any], y: list[Any]) -> float | None:
    return float(sum(map(abs, map(sub, x, y)))) if NUMBERS.issuperset(map(type, x + y)) else None


def _compare(run: Run, name: str, measure: Compare, x: Any, y: Any) -> Any:
    if x.__class__ is not list or y.__class__ is not list:
        return warn_invalid(run, name, "expected two arrays")
    if x and x[0].__class__ is list:
        return [_compare_pair(run, name, measure, row, y) for row in x]
    if y and y[0].__class__ is list:
        return [_compare_pair(run, name, measure, x, row) for row in y]
    return _compare_pair(run, name, measure, x, y)


def _compare_pair(run: Run, name: str, measure: Compare, x: Any, y: list[Any]) -> Any:
    if x.__class__ is not list or y.__class__ is not list:
        return warn_invalid(run, name, "expected two arrays")
    if len(x) != len(y):
        return warn_invalid(run, name, f"the vectors differ in length: {len(x)} and {len(y)}")
    found = measure(x, y)
    return warn_invalid(run, name, "a vector must contain only numbers") if found is None else finite(run, found, name)


def _gauss(distance: float, scale: float, decay: float) -> float:
    ratio = distance / scale
    return math.exp(math.log(decay) * ratio * ratio)


def _exponential(distance: float, scale: float, decay: float) -> float:
    return math.exp(math.log(decay) * (distance / scale))


def _linear(distance: float, scale: float, decay: float) -> float:
    return max(0.0, 1 - (1 - decay) * (distance / scale))


def _decay_scores(
    run: Run,
    name: str,
    score: Callable[[float, float, float], float],
    value: Any,
    origin: Any,
    scale: Any,
    offset: Any,
    decay: Any,
) -> Any:
    values = value if value.__class__ is list else [value]
    if not NUMBERS.issuperset(map(type, (origin, scale, offset, decay, *values))):
        return warn_invalid(run, name, "all arguments must be numbers")
    if not (scale > 0 and offset >= 0 and 0 < decay < 1):
        return warn_invalid(run, name, "scale must be positive, offset non-negative, and decay between 0 and 1")
    scores = [score(max(0, abs(number - origin) - offset), scale, decay) for number in values]
    return scores if value.__class__ is list else scores[0]
