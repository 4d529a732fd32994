"""Chooses what the history gives up for space: the oldest of the namespace that holds the most."""

from __future__ import annotations

import heapq
from collections.abc import Iterable
from operator import attrgetter
from typing import Generic, NamedTuple, TypeVar

T_co = TypeVar("T_co", covariant=True)


class Holding(NamedTuple, Generic[T_co]):
    """Something in a namespace's history that can be deleted alone."""

    namespace: str
    time_ms: int
    """Of its last write."""
    size_bytes: int
    item: T_co


def select_evictions(holdings: Iterable[Holding[T_co]], excess_bytes: int) -> list[T_co]:
    """Return the items whose deletion frees so many bytes, or all."""
    newest_first: dict[str, list[Holding[T_co]]] = {}
    for holding in reversed(sorted(holdings, key=attrgetter("time_ms"))):
        newest_first.setdefault(holding.namespace, []).append(holding)
    largest = sorted([(-sum([one.size_bytes for one in some]), name) for name, some in newest_first.items()])
    evicted = []
    while largest and excess_bytes > 0:
        negative_bytes, name = heapq.heappop(largest)
        oldest = newest_first[name].pop()
        evicted.append(oldest.item)
        excess_bytes -= oldest.size_bytes
        if newest_first[name]:
            heapq.heappush(largest, (negative_bytes + oldest.size_bytes, name))
    return evicted
