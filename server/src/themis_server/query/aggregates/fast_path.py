"""Fast paths for small groups whose values have one scalar type. They return None if the general path is needed."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, Final

from themis_server.query.values.arrays import NUMBERS, TEXTS
from themis_server.storage.exact_json import DECIMALS
from themis_server.storage.time_keys import time_key


def _sum(values: Sequence[Any]) -> Any:
    return DECIMALS.sum(values) if values else None


def _mean(values: Sequence[Any]) -> Any:
    total = _sum(values)
    return None if total is None else total / len(values)


def _are_comparable(values: Sequence[Any]) -> bool:
    kinds = set(map(type, values))
    return bool(kinds) and (kinds <= NUMBERS or kinds == TEXTS)


def _least(values: Sequence[Any]) -> Any:
    return min(values, key=time_key) if _are_comparable(values) else None


def _greatest(values: Sequence[Any]) -> Any:
    return max(values, key=time_key) if _are_comparable(values) else None


FAST_PATHS: Final[dict[str, Callable[[Sequence[Any]], Any]]] = {
    "SUM": _sum,
    "AVG": _mean,
    "AVERAGE": _mean,
    "MIN": _least,
    "MAX": _greatest,
}
"""By aggregate name; the results equal those of the accumulators."""
