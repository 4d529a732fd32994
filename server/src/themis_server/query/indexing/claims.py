"""Checks what a routed lookup has found against the values that its document has now."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import lru_cache

from themis_server.indexes.secondary.digests import digest_of
from themis_server.indexes.secondary.routes import IndexRoute, RoutedLookup, RoutedMatches, holder_of
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.storage import attributes, exact_json


def follow_claim(
    lookup: RoutedLookup,
    claims: int,
    collection: int,
    namespace: str,
    read: Callable[[int, Sequence[bytes]], Sequence[bytes | None] | None],
) -> RoutedMatches | None:
    """Read a claim and its holder without waiting; None if `read` cannot, or if the value has moved in between."""
    if lookup.is_union:
        return None
    (key,), route = lookup.keys, lookup.route
    if (claim := read(claims, [key])) is None:
        return None
    if (holder := holder_of(claim[0])) is None:
        return RoutedMatches([])
    found = read(collection, [holder.uuid])
    if found is None or (stored := found[0]) is None or key not in value_digests(route, namespace)(stored):
        return None
    return RoutedMatches([(holder.uuid, stored)])


@lru_cache(1024)
def value_digests(route: IndexRoute, namespace: str) -> Callable[[bytes], list[bytes]]:
    """Return a function that gives the digest of each value that a stored document has in an index."""
    names, field_values = route.index.attributes, EntryExtractor(route.index, namespace).field_values
    texts = attributes.text_reader(names).row

    def digests(stored: bytes) -> list[bytes]:
        document = dict(zip(names, map(exact_json.decode_value, texts(stored)), strict=True))
        return [digest_of(parts, route.index.is_legacy) for parts in field_values(document) or ()]

    return digests
