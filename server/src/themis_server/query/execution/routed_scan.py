"""Reads a unique or global index in the shards that its values select. After None, the caller reads all shards."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import product
from math import prod
from typing import Any, Final

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import OVERFLOW_SPAN, Span
from themis_server.indexes.secondary.routes import IndexRoute, Needs, RoutedLookup, routing_key
from themis_server.query.execution.intervals import Lookup, spans_of
from themis_server.query.store import Collection, Store
from themis_server.storage.pages import Pair

_GROWTH: Final = 8
_VALUES_MAX: Final = 128

Batches = Iterator[Iterable[Pair] | None]


def routed(
    route: IndexRoute | None, equal: Sequence[Sequence[Any]], ranges: Sequence[Span] | None, needs: Needs
) -> RoutedLookup | None:
    """Return the lookup of some ranges, given the values of their leading fields; None if it cannot be routed."""
    if route is None or not ranges:
        return None
    parts = [values[0] for values in equal[: route.key_fields] if len(values) == 1]
    if len(parts) < route.key_fields:
        return None
    if (parts[0] is None and not route.is_unique) or (key := routing_key(parts)) is None:
        return None
    # A unique index admits no document that overflows.
    spans = tuple([span for span in ranges if span is not OVERFLOW_SPAN])
    return RoutedLookup(route, (key,) * len(spans), spans, needs)


def routed_union(route: IndexRoute | None, union: Sequence[Lookup], needs: Needs) -> RoutedLookup | None:
    """Like `routed` for some lookups, which may have several values."""
    if route is None:
        return None
    count = route.key_fields
    if sum([prod(map(len, lookup[1][:count])) for lookup in union]) > _VALUES_MAX:
        return None
    pairs: dict[tuple[bytes, Span], None] = {}
    for index, equal, low, high in union:
        if index != route.index or spans_of(index, equal, low, high) is None:
            return None
        for values in product(*equal[:count]):
            fixed = [*[[value] for value in values], *equal[count:]]
            if (one := routed(route, fixed, spans_of(index, fixed, low, high), needs)) is None:
                return None
            pairs |= dict.fromkeys(zip(one.keys, one.spans, strict=True))
    if not pairs:
        return None
    keys, spans = zip(*pairs, strict=True)
    return RoutedLookup(route, keys, spans, needs, is_union=len(set(keys)) > 1)


def ordered_batches(
    store: Store, collection: Collection, lookup: RoutedLookup, unrouted: Callable[[], Batches | None]
) -> Batches:
    """Yield batches as `Store.ordered_index_scan` does.

    Each read starts at the beginning, so it misses no document whose place in the order has changed meanwhile.
    """
    seen: set[bytes] = set()
    while lookup.order is not None and (found := store.routed_lookup(collection, lookup)) is not None:
        yield [pair for pair in found.pairs if pair[0] not in seen]
        if not found.has_more:
            return
        seen.update([uuid for uuid, _ in found.pairs])
        if lookup.order.wanted >= lookup.matches_max:
            break
        wanted = min(max(lookup.order.wanted, len(seen), 1) * _GROWTH, lookup.matches_max)
        lookup = replace(lookup, order=lookup.order._replace(wanted=wanted))
    for batch in unrouted() or [None]:
        yield None if batch is None else [pair for pair in batch if pair[0] not in seen]
