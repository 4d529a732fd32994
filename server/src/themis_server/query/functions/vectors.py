"""Vectors and scores.

A vector is an array of numbers. Where one of two arguments is an array of vectors, so is the result an array.
Vectors that cannot be compared give null and a warning; `SORT` puts that null last, and it is
within no bound of a `FILTER`.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from operator import sub
from typing import Any, Final

from themis_server.indexes.vector.ranking import Measure
from themis_server.query.functions.arguments import refuse
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values.arrays import NUMBERS
from themis_server.query.values.numbers import finite

Compare = Callable[[list[Any], list[Any]], float | None]
"""Measures two arrays of the same length; None if they have anything but numbers."""


@function(
    "COSINE_SIMILARITY",
    examples={"COSINE_SIMILARITY([0, 1], [1, 0])": "0", "COSINE_SIMILARITY([[-1, 0], [2, 0]], [1, 0])": "[-1, 1]"},
)
def cosine_similarity(run: Run, x: Any, y: Any) -> Any:
    """Return how far two vectors point the same way: from -1 for opposite ones to 1."""
    return _compared(run, "COSINE_SIMILARITY", _cosine, x, y)


@function("L1_DISTANCE", examples={"L1_DISTANCE([-1, -1], [2, 2])": "6"})
def l1_distance(run: Run, x: Any, y: Any) -> Any:
    """Return the distance between two vectors along the axes (Manhattan distance)."""
    return _compared(run, "L1_DISTANCE", _along_axes, x, y)


@function("L2_DISTANCE", examples={"L2_DISTANCE([1, 1], [4, 5])": "5"})
def l2_distance(run: Run, x: Any, y: Any) -> Any:
    """Return the straight distance between two vectors (Euclidean distance)."""
    return _compared(run, "L2_DISTANCE", _distance, x, y)


@function("APPROX_NEAR_COSINE", examples={"APPROX_NEAR_COSINE([0, 1], [0, 2])": "1"})
def approx_near_cosine(run: Run, x: Any, y: Any, options: Any = None) -> Any:
    """Return the same as COSINE_SIMILARITY.

    Where a SORT by it has a LIMIT, and there are very many vectors, a few of the nearest may be missed: one of a
    hundred with `{recall: 0.99}`, and none with 1. Without options it is 0.95.
    """
    return _compared(run, "APPROX_NEAR_COSINE", _cosine, x, y)


@function("APPROX_NEAR_L2", examples={"APPROX_NEAR_L2([1, 1], [4, 5])": "5"})
def approx_near_l2(run: Run, x: Any, y: Any, options: Any = None) -> Any:
    """Return the same as L2_DISTANCE. For `options` see APPROX_NEAR_COSINE."""
    return _compared(run, "APPROX_NEAR_L2", _distance, x, y)


@function("APPROX_NEAR_INNER_PRODUCT", examples={"APPROX_NEAR_INNER_PRODUCT([1, 2], [3, 4])": "11"})
def approx_near_inner_product(run: Run, x: Any, y: Any, options: Any = None) -> Any:
    """Return the sum of the products of the numbers in the same places. For `options` see APPROX_NEAR_COSINE."""
    return _compared(run, "APPROX_NEAR_INNER_PRODUCT", _product, x, y)


@function("DECAY_GAUSS", examples={"DECAY_GAUSS(41, 40, 5, 5, 0.5)": "1", "DECAY_GAUSS(50, 40, 5, 5, 0.5)": "0.5"})
def decay_gauss(run: Run, value: Any, origin: Any, scale: Any, offset: Any, decay: Any) -> Any:
    """Score numbers by their distance from an origin, falling like a bell.

    Up to `offset` the score is 1, and `scale` further on it is `decay`.
    """
    return _scored(run, "DECAY_GAUSS", _gauss, value, origin, scale, offset, decay)


@function("DECAY_EXP", examples={"DECAY_EXP(41, 40, 5, 5, 0.7)": "1", "DECAY_EXP(50, 40, 5, 5, 0.5)": "0.5"})
def decay_exp(run: Run, value: Any, origin: Any, scale: Any, offset: Any, decay: Any) -> Any:
    """Score numbers by their distance from an origin, falling exponentially.

    Up to `offset` the score is 1, and `scale` further on it is `decay`.
    """
    return _scored(run, "DECAY_EXP", _exponential, value, origin, scale, offset, decay)


@function("DECAY_LINEAR", examples={"DECAY_LINEAR([5, 10, 20], 0, 10, 0, 0.5)": "[0.75, 0.5, 0]"})
def decay_linear(run: Run, value: Any, origin: Any, scale: Any, offset: Any, decay: Any) -> Any:
    """Score numbers by their distance from an origin, falling evenly down to 0.

    Up to `offset` the score is 1, and `scale` further on it is `decay`.
    """
    return _scored(run, "DECAY_LINEAR", _linear, value, origin, scale, offset, decay)


def _by(metric: str) -> Compare:
    def compare(x: list[Any], y: list[Any]) -> float | None:
        try:
            return Measure(metric, y).of(x)
        except ValueError:
            return None

    return compare


_cosine: Final = _by("cosine")
_product: Final = _by("product")
_distance: Final = _by("distance")


def _along_axes(x: list[Any], y: list[Any]) -> float | None:
    return float(sum(map(abs, map(sub, x, y)))) if NUMBERS.issuperset(map(type, x + y)) else None


def _compared(run: Run, name: str, measure: Compare, x: Any, y: Any) -> Any:
    if x.__class__ is not list or y.__class__ is not list:
        return refuse(run, name, "two arrays are needed")
    if x and x[0].__class__ is list:
        return [_measured(run, name, measure, row, y) for row in x]
    if y and y[0].__class__ is list:
        return [_measured(run, name, measure, x, row) for row in y]
    return _measured(run, name, measure, x, y)


def _measured(run: Run, name: str, measure: Compare, x: Any, y: list[Any]) -> Any:
    if x.__class__ is not list or y.__class__ is not list:
        return refuse(run, name, "two arrays are needed")
    if len(x) != len(y):
        return refuse(run, name, f"the vectors differ in length: {len(x)} and {len(y)}")
    found = measure(x, y)
    return refuse(run, name, "a vector has nothing but numbers") if found is None else finite(run, found, name)


def _gauss(distance: float, scale: float, decay: float) -> float:
    ratio = distance / scale
    return math.exp(math.log(decay) * ratio * ratio)


def _exponential(distance: float, scale: float, decay: float) -> float:
    return math.exp(math.log(decay) * (distance / scale))


def _linear(distance: float, scale: float, decay: float) -> float:
    return max(0.0, 1 - (1 - decay) * (distance / scale))


def _scored(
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
        return refuse(run, name, "all arguments must be numbers")
    if not (scale > 0 and offset >= 0 and 0 < decay < 1):
        return refuse(run, name, "the scale must be above 0, the offset not below, the decay between 0 and 1")
    scores = [score(max(0, abs(number - origin) - offset), scale, decay) for number in values]
    return scores if value.__class__ is list else scores[0]
