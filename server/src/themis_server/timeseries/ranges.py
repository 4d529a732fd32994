"""Sets of time ranges, each from its start up to but excluding its end."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final, TypeAlias

RANGES_MAX: Final = 200

Ranges: TypeAlias = tuple[tuple[int, int], ...]
"""Sorted, and with gaps between them."""


def covering(ranges: Iterable[tuple[int, int]]) -> Ranges:
    """Return the union of ranges. If that has more than `RANGES_MAX`, the shortest gaps are closed."""
    starts: list[int] = []
    ends: list[int] = []
    for start, end in sorted(ranges):
        if ends and start <= ends[-1]:
            ends[-1] = max(ends[-1], end)
        else:
            starts.append(start)
            ends.append(end)
    gaps = sorted(sorted(range(1, len(starts)), key=lambda at: ends[at - 1] - starts[at])[: RANGES_MAX - 1])
    cuts = zip([0, *gaps], [*gaps, len(starts)], strict=True)
    return tuple([(starts[first], ends[after - 1]) for first, after in cuts if first < after])
