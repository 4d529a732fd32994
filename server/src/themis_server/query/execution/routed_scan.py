"""Reads a unique or global index in the shards that its values select. After None, the caller reads all shards."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import product
from math import prod
from typing import Any, Final

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import OVERFLOW_SPAN, Span
from themis_server.indexes.secondary.routes import IndexRoute, Needs, RoutedLookup, RoutedMatches, routing_key
from themis_server.query.comparisons.intervals import Lookup, spans_of
from themis_server.query.store import Collection, Store
from themis_server.storage.keys import after_prefix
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
    if (parts[0] is None and not route.is_unique) or (key := routing_key(parts, route.index.is_legacy)) is None:
        return None
    # A unique index admits no document that overflows.
    spans = tuple([span for span in ranges if span is not OVERFLOW_SPAN])
    return RoutedLookup(route, (key,) * len(spans), spans, needs)


def routed_spellings(
    route: IndexRoute | None, equal: Sequence[Sequence[Any]], ranges: Sequence[Span] | None, needs: Needs
) -> RoutedLookup | None:
    """Like `routed`, where several values of a field are the spellings of one foreign key."""
    if route is None or not ranges or not 1 < prod(map(len, equal[: route.key_fields])) <= _VALUES_MAX:
        return routed(route, equal, ranges, needs)
    keys: dict[Span, bytes] = {}
    for values in product(*equal[: route.key_fields]):
        start = b"".join(map(route.index.encode, values))
        end = after_prefix(start)
        if own := [span for span in ranges if start <= span.start and span.end <= end]:
            one = routed(route, list(zip(values)), own, needs)
            if one is None or not keys.keys().isdisjoint(own):  # long strings may share their entries
                return None
            keys.update(zip(one.spans, one.keys, strict=True))
    spans = tuple([span for span in ranges if span is not OVERFLOW_SPAN])
    if not keys or keys.keys() != set(spans):
        return None
    is_union = len(set(keys.values())) > 1
    return RoutedLookup(
        route, tuple([keys[one] for one in spans]), spans, needs, is_union=is_union, is_one_key=is_union
    )


def claimed_spellings(store: Store, collection: Collection, union: RoutedLookup) -> RoutedMatches | None:
    """Read the claims of a unique foreign key one by one, for a transaction: its commit validates each."""
    found = [store.routed_lookup(collection, one) for one in union.by_value()]
    pairs = [pair for one in found if one is not None for pair in one.pairs]
    return None if None in found or len(pairs) > 1 else RoutedMatches(pairs)


def routed_union(routes: Sequence[IndexRoute], union: Sequence[Lookup], needs: Needs) -> RoutedLookup | None:
    """Like `routed` for some lookups, which may have several values, and each of which is in one of some indexes."""
    by_route = {route: some for route in routes if (some := [one for one in union if one[0] == route.index])}
    parts = [found for route, some in by_route.items() if (found := _routed_values(route, some, needs))]
    if not parts or len(parts) < len({lookup[0] for lookup in union}):
        return None
    return replace(parts[0], is_union=True, others=tuple(parts[1:])) if len(parts) > 1 else parts[0]


def _routed_values(route: IndexRoute, union: Sequence[Lookup], needs: Needs) -> RoutedLookup | None:
    count = route.key_fields
    if sum([prod(map(len, lookup[1][:count])) for lookup in union]) > _VALUES_MAX:
        return None
    pairs: dict[tuple[bytes, Span], None] = {}
    for index, equal, low, high in union:
        if spans_of(index, equal, low, high) is None:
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
