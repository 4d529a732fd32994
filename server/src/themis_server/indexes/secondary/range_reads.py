"""Range reads: what a transaction has read by a predicate, in the form in which its commit validates it.

Validation is by value. A digest is the sum of the shards' parts, so it does not depend on the replica that served the
read, or on where the documents are by the time of the commit.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from enum import IntEnum
from typing import Annotated, Final

import msgspec
from xxhash import xxh3_64_intdigest

DIGEST_MASK: Final = (1 << 63) - 1
"""Digests are added modulo 2^63."""

IndexSpan = tuple[Annotated[int, msgspec.Meta(ge=0, le=0xFFFF)], bytes, bytes]
"""The number of an index, and the range [start, end) of its entries."""


class Measure(IntEnum):
    """What the digest of a read sums up. The numbers are in log entries: never renumber."""

    DOCUMENTS = 0
    """The `version_digest` of each document."""
    COUNT = 1
    """One for each document of the collection."""
    LAST_WRITE = 2
    """The `version_digest` of each shard's last write to the collection."""


class RangeRead(msgspec.Struct, array_like=True, frozen=True):
    """A read of the documents that have an entry in some spans; without spans, of a whole collection."""

    measure: Measure
    digest: Annotated[int, msgspec.Meta(ge=0, le=DIGEST_MASK)]
    documents: Annotated[int, msgspec.Meta(ge=0, le=1 << 20)] = 0
    """How many it found, which bounds the work of validating it."""
    spans: tuple[IndexSpan, ...] = ()


def version_digest(version: int, uuid: bytes = b"") -> int:
    """Return the digest of a version; 0 for version 0."""
    return version and xxh3_64_intdigest(uuid + version.to_bytes(8)) & DIGEST_MASK


def disjoint(spans: Iterable[IndexSpan]) -> tuple[IndexSpan, ...]:
    """Return the union of spans as sorted, disjoint spans that are not empty."""
    merged: list[IndexSpan] = []
    for index, start, end in sorted(spans):
        if merged and merged[-1][0] == index and start <= merged[-1][2]:
            merged[-1] = index, merged[-1][1], max(end, merged[-1][2])
        elif start < end:
            merged.append((index, start, end))
    return tuple(merged)


def indexes_of(spans: Sequence[IndexSpan]) -> Iterator[int]:
    """Yield the distinct indexes of sorted spans."""
    at = 0
    while at < len(spans):
        yield spans[at][0]
        at = bisect_left(spans, (spans[at][0] + 1,))


def intersects(spans: Sequence[IndexSpan], index: int, start: bytes, end: bytes) -> bool:
    """Whether one of some disjoint, sorted spans intersects another span."""
    at = bisect_left(spans, (index, end))
    return at > 0 and spans[at - 1][0] == index and spans[at - 1][2] > start
