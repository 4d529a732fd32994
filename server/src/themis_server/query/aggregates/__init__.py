"""The aggregate functions of COLLECT and WINDOW.

One accumulator holds the state of one group. Shards aggregate separately and send partial states that the coordinator
merges; the result does not depend on how rows are distributed.

    protocols    the accumulator interfaces
    simple       COUNT, PUSH, MIN, MAX, BIT_AND, BIT_OR, BIT_XOR
    numbers      SUM, AVERAGE, variances and standard deviations
    decimals     DECIMAL_SUM
    percentiles  MEDIAN, PERCENTILE
    sets         UNIQUE, SORTED_UNIQUE, COUNT_DISTINCT
    fast_path    SUM, AVERAGE, MIN and MAX of a few values of one type
    frame        aggregates over a sliding window
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Final

from themis_server.query.aggregates import decimals, numbers, percentiles, sets, simple
from themis_server.query.aggregates.protocols import Aggregate


class _Factories(dict[str, Callable[[], Aggregate]]):
    def __missing__(self, name: str) -> Callable[[], Aggregate]:
        if (wanted := percentiles.percentile_of(name)) is None:
            raise KeyError(name)
        return partial(percentiles.Ranked, wanted)


AGGREGATES: Final = _Factories(
    {
        name: make
        for table in (simple.NAMES, numbers.NAMES, decimals.NAMES, percentiles.NAMES, sets.NAMES)
        for names, make in table.items()
        for name in names
    }
)
"""Accumulator factories, by upper-case function name and alias, or by `percentiles.name_of`."""


def keeps_values(name: str) -> bool:
    """Whether the state of an aggregate is a list of values that can be merged in any parts, and has a `size`."""
    return name in sets.ALL or percentiles.percentile_of(name) is not None
