"""Routed lookups: index reads that go only to the shards which their values select.

    unique index    the value's claim, then the document that holds it: two shards
    global index    the copies of the documents with one value in the first field: one shard

Every such index is also a local index, which serves whatever cannot be routed.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final, Literal

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.indexes.secondary.digests import digest_of
from themis_server.indexes.secondary.entries import Index, ScanOrder, Span
from themis_server.storage import values
from themis_server.storage.pages import Pair
from themis_server.storage.time_keys import has_time

GLOBAL_INDEXES_MAX: Final = 8
"""Of one collection."""
MATCHES_MAX: Final = 10_000
"""The most copies that one lookup reads in a shard."""
CURSOR_UUID: Final = b"\xff" * 16
"""Where the cursor of an index's build is stored among its claims or copies."""
_NUMBER_LIMIT: Final = 1 << 63
_LEGACY_NUMBER_LIMIT: Final = 1 << 53
"""From here on, a legacy digest rounds an integer only if it is written with a point."""
_DEPTH_MAX: Final = 16

Needs = Literal["documents", "covered", "count"]
"""What a query uses of the matches; `covered`: only what `IndexRoute.covers`."""


class Holder(msgspec.Struct, frozen=True, omit_defaults=True, gc=False):
    """The content of a claim: the document that has the value. Stored."""

    uuid: bytes
    name: str = ""

    @property
    def key(self) -> str:
        """The document's key as its writer gave it."""
        return self.name or uuid_from_bytes(self.uuid)


class IndexRoute(msgspec.Struct, frozen=True, array_like=True, cache_hash=True):
    """The complete claims or copies of an index. It lacks their collection id, because tenants share plans."""

    index: Index
    is_unique: bool

    @property
    def key_fields(self) -> int:
        """How many leading fields need one value each."""
        return len(self.index.fields) if self.is_unique else 1

    def shards(self, *, is_covered: bool) -> int | None:
        """Return how many shards a lookup reads; None if it needs those of all its matches."""
        return 2 if self.is_unique else 1 if is_covered or not self.index.stored else None

    def covers(self, names: Sequence[str]) -> bool:
        """Whether even a partial copy has these attributes."""
        return {"_key", "_id", *self.index.attributes}.issuperset(names)


class RoutedLookup(msgspec.Struct, frozen=True, array_like=True, cache_hash=True):
    """A read of some spans of an index, each with the `routing_key` of its values."""

    route: IndexRoute
    keys: tuple[bytes, ...]
    spans: tuple[Span, ...]
    needs: Needs = "documents"
    order: ScanOrder | None = None
    """If set, only the first `wanted` matches and their ties are read."""
    matches_max: int = MATCHES_MAX
    is_union: bool = False
    """Whether a document must be found even if it changes from one of the values to another."""
    is_one_key: bool = False
    """Whether the values of a union are the spellings of one foreign key."""
    others: tuple[RoutedLookup, ...] = ()
    """For a union of several unique indexes, the lookup in each further one."""

    @property
    def parts(self) -> tuple[RoutedLookup, ...]:
        """The lookup in each of its indexes."""
        return (self, *self.others)

    def by_value(self) -> list[RoutedLookup]:
        """Split an unordered union into a lookup for each value."""
        spans: dict[bytes, tuple[Span, ...]] = {}
        for key, span in zip(self.keys, self.spans, strict=True):
            spans[key] = (*spans.get(key, ()), span)
        own = [
            RoutedLookup(self.route, (key,) * len(some), some, self.needs, matches_max=self.matches_max)
            for key, some in spans.items()
        ]
        return own + [one for other in self.others for one in other.by_value()]

    @property
    def is_of_one_claim(self) -> bool:
        """Whether it finds the document that has one unique value."""
        return self.route.is_unique and len(self.keys) == 1 and self.needs != "count" and not self.others

    @property
    def is_one_read(self) -> bool:
        """Whether one read in one shard decides it. Ordered lookups and counts may be followed by others."""
        is_of_one_key = len(set(self.keys)) == 1 and not self.others
        return self.is_of_one_claim or (is_of_one_key and self.order is None and self.needs != "count")


class RoutedMatches(msgspec.Struct, frozen=True, array_like=True):
    """The documents, in scan order; or only their `count`."""

    pairs: list[Pair]
    has_more: bool = False
    count: int = 0
    claims: int = 0
    """The collection id of the claims that were read."""
    is_merged: bool = False
    """Whether several shards had matching copies."""
    has_fetched: bool = False
    """Whether documents were read after their partial copies, and so may be newer than the others."""


_decode_holder: Final = msgspec.json.Decoder(Holder).decode


def best_route(routes: Sequence[IndexRoute], index: Index, fields: int) -> IndexRoute | None:
    """Return the route for a lookup with one value in each of the first `fields` of an index, if there is one."""
    usable = [route for route in routes if route.index == index and route.key_fields <= fields]
    return max(usable, key=route_rank, default=None)


def route_rank(route: IndexRoute | None) -> int:
    """Return how much a route is preferred. A unique value has one match at most."""
    return 0 if route is None else 2 if route.is_unique else 1


def holder_of(stored: bytes | None) -> Holder | None:
    """Return the holder in the stored form of a claim."""
    return None if stored is None else _decode_holder(values.document_of(stored))


def routing_key(parts: Sequence[Any], is_legacy: bool) -> bytes | None:
    """Return the digest of values in a query; None if an equal value in a document may have another."""
    try:
        limit = _LEGACY_NUMBER_LIMIT if is_legacy else _NUMBER_LIMIT
        is_exact = all([part.__class__ is str or _is_exact(part, limit, 0) for part in parts])
        return digest_of(parts, is_legacy) if is_exact and not (is_legacy and any(map(has_time, parts))) else None
    except UnicodeEncodeError:
        return None


def _is_exact(value: Any, limit: int, depth: int) -> bool:
    """Writers round integers beyond 64 bits, and queries do not."""
    kind = value.__class__
    if kind is list or kind is dict:
        members = value if kind is list else value.values()
        return depth < _DEPTH_MAX and all([_is_exact(member, limit, depth + 1) for member in members])
    return (kind is not int and kind is not float) or bool(-limit < value < limit)
