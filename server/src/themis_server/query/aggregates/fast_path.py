"""Fast paths for small groups whose values have one scalar type. They return None if the general path is needed."""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from typing import Any, Final

from themis_server.query.values.casts import INTEGER_MAX, INTEGER_MIN

_FLOATS: Final[set[type]] = {float}
_INTEGERS: Final[set[type]] = {int}
_COMPARABLE: Final[tuple[set[type], ...]] = (_FLOATS, _INTEGERS, {str})


def _sum(values: Sequence[Any]) -> Any:
    kinds = set(map(type, values))
    if kinds == _FLOATS:
        try:
            total = math.fsum(values)
        except OverflowError:
            return None
        return total if math.isfinite(total) else None
    if kinds == _INTEGERS and INTEGER_MIN <= (integer := sum(values)) <= INTEGER_MAX:
        return integer
    return None


def _mean(values: Sequence[Any]) -> Any:
    total = _sum(values)
    return None if total is None else total / len(values)


def _least(values: Sequence[Any]) -> Any:
    return min(values) if set(map(type, values)) in _COMPARABLE else None


def _greatest(values: Sequence[Any]) -> Any:
    return max(values) if set(map(type, values)) in _COMPARABLE else None


FAST_PATHS: Final[dict[str, Callable[[Sequence[Any]], Any]]] = {
    "SUM": _sum,
    "AVG": _mean,
    "AVERAGE": _mean,
    "MIN": _least,
    "MAX": _greatest,
}
"""By aggregate name; the results equal those of the accumulators."""
