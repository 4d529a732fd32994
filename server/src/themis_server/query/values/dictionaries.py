"""The order and the array elements of the values in a column's dictionary, so that a search can work on codes."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Sequence
from itertools import accumulate
from typing import Any, Final

import numpy as np
import numpy.typing as npt

from themis_server.query.values.order import RANKS, sort_key
from themis_server.storage.time_keys import time_key

IntArray = npt.NDArray[np.integer[Any]]

INDIVIDUAL: Final = -1
"""The class of a value that no other can stand for."""
_NUMBER: Final = RANKS[int]
_STRING: Final = RANKS[str]
_ARRAY: Final = RANKS[list]
_TYPES: Final = max(RANKS.values()) + 1
_CLASS_BITS: Final = 61
_ARRAY_BIT: Final = 1 << _CLASS_BITS


def _key(value: Any, kind: int) -> Any:
    """Return a sort key among the values of one type. Without the tuples of `sort_key`, sorting is far faster."""
    return value if kind == _NUMBER else time_key(value) if kind == _STRING else sort_key(value)


class ValueOrder:
    """The ranks of some values in AQL's order. Equal values share one, and none is skipped."""

    def __init__(self, values: Sequence[Any]) -> None:
        kinds = [RANKS[value.__class__] for value in values]
        keys = list(map(_key, values, kinds))
        by_type: list[list[Any]] = [[] for _ in range(_TYPES)]
        for key, kind in zip(keys, kinds, strict=True):
            by_type[kind].append(key)
        self._keys = [sorted(set(some)) for some in by_type]
        self._starts = list(accumulate(map(len, self._keys), initial=0))
        known = [
            dict(zip(some, range(at, at + len(some)), strict=True))
            for some, at in zip(self._keys, self._starts, strict=False)
        ]
        self.ranks: IntArray = np.array([known[kind][key] for key, kind in zip(keys, kinds, strict=True)], np.int64)

    def span(self, value: Any) -> tuple[int, int]:
        """Return how many ranks are below a value, and how many are not above it."""
        kind = RANKS[value.__class__]
        key, keys, start = _key(value, kind), self._keys[kind], self._starts[kind]
        return start + bisect_left(keys, key), start + bisect_right(keys, key)

    def ranks_among(self, others: Sequence[Any]) -> list[float]:
        """Return ranks for further values. Those of new ones are fractions."""
        own = ValueOrder(others).ranks.tolist()
        spans = zip(map(self.span, others), own, strict=True)
        return [low if low < high else low - 1 + (rank + 1) / (len(own) + 1) for (low, high), rank in spans]

    def classes(self, operands: Sequence[Any]) -> IntArray:
        """Give the same number to scalars of one type that compare alike with each operand."""
        bounds = sorted({*self._starts, *[bound for operand in operands for bound in self.span(operand)]})
        by_rank = np.repeat(np.arange(len(bounds) - 1), np.diff(bounds))
        # Ordering a string against a number warns, or fails, only for some strings.
        has_number = any(RANKS[operand.__class__] == _NUMBER for operand in operands)
        by_rank[self._starts[_STRING if has_number else _ARRAY] :] = INDIVIDUAL
        return by_rank[self.ranks]


class Elements:
    """The distinct elements of each of some values. One that is no array is its own element."""

    def __init__(self, values: Sequence[Any]) -> None:
        known: dict[Any, tuple[int, Any]] = {}
        lists = [
            {
                known.setdefault(sort_key(one), (len(known), one))[0]
                for one in (value if value.__class__ is list else [value])
            }
            for value in values
        ]
        self.values = [element for _, element in known.values()]
        self._order = ValueOrder(self.values)
        self._is_array = np.array([value.__class__ is list for value in values], np.bool_)
        self._sizes = np.array(list(map(len, lists)), np.int64)
        self._codes = np.array([code for some in lists for code in some], np.int64)

    def counts(self, of_values: IntArray) -> IntArray:
        """Return how often each element occurs, given how often each value does."""
        return np.bincount(self._codes, of_values.repeat(self._sizes), len(self.values)).astype(np.int64)

    def classes(self, operands: Sequence[Any]) -> IntArray | None:
        """Like `ValueOrder.classes`, and arrays share a class if their elements have the same ones."""
        classes = self._order.classes(operands)
        if classes.max(initial=0) >= _CLASS_BITS or any(isinstance(one, list | dict) and one for one in operands):
            return None
        bits = np.where(classes == INDIVIDUAL, INDIVIDUAL, 1 << classes.clip(0))
        sets = np.bitwise_or.reduceat(np.append(bits[self._codes], 0), self._sizes.cumsum() - self._sizes)
        sets = np.where(self._sizes > 0, sets, 0) | self._is_array * _ARRAY_BIT
        return np.where(sets == INDIVIDUAL, INDIVIDUAL, np.unique(sets, return_inverse=True)[1])
