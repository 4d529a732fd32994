"""Reads documents in order of vector similarity."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Any, Final

from themis_server.query.execution.ordered_scan import Demand
from themis_server.query.execution.search_loop import SearchLoop
from themis_server.query.store import SearchFilter, VectorQuery
from themis_server.query.values.arrays import NUMBERS
from themis_server.query.values.nearness import nearness_of
from themis_server.storage.pages import Pair

_FIRST_BATCH: Final = 10
"""The size of the first batch of a search that only a bound ends."""
_BOUNDED_BATCH_MAX: Final = 64
"""A bound may end a search long before its limit does."""
DEFAULT_RECALL: Final = 0.95
"""The default recall of an approximate search over many vectors."""


def recall_of(options: Any) -> float:
    """Return the required recall from the options of `APPROX_NEAR_*`."""
    recall: Any = options.get("recall", DEFAULT_RECALL) if isinstance(options, dict) else DEFAULT_RECALL
    return recall if isinstance(recall, int | float) and 0 < recall <= 1 else 1.0


def vector_scan(
    loop: SearchLoop,
    where: SearchFilter | None,
    demand: Demand | None,
    attribute: str,
    metric: str,
    target: Any,
    recall: float,
    bound: Any,
) -> Iterator[Any] | None:
    """Return documents nearest first, until a demand is met or one is beyond a bound; None if there is no search."""
    if where is None or target.__class__ is not list or not target or not NUMBERS.issuperset(map(type, target)):
        return None
    has_bound = bound.__class__ in NUMBERS
    if demand is None and not has_bound:
        return None
    numbers = [float(number) for number in target]
    first = _FIRST_BATCH if demand is None else min(demand.rows, _BOUNDED_BATCH_MAX) if has_bound else demand.rows
    query = VectorQuery(
        attribute, numbers, metric, first, recall, where.predicates, where.uuids, where.ranges, where.words
    )
    if (batches := loop.run.store.vector_search(loop.collection, query)) is None:
        return None
    if has_bound:
        batches = _within(batches, nearness_of(attribute, numbers, metric), -bound if metric == "distance" else bound)
    return loop.rows(batches, demand or Demand(1))  # nothing is deducted from that one


def _within(
    batches: Iterator[Iterable[Pair]], nearness: Callable[[bytes], float], least: float
) -> Iterator[Iterable[Pair]]:
    """End with the first batch that has an entity beyond the bound. Each must be consumed before the next."""
    is_beyond = False

    def watched(pair: Pair) -> Pair:
        nonlocal is_beyond
        is_beyond = is_beyond or nearness(pair[1]) < least
        return pair

    for batch in batches:
        yield map(watched, batch)
        if is_beyond:
            return
