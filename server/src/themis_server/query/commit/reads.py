"""What a statement has read. A client keeps this as opaque text until the commit, so it is untrusted input."""

from __future__ import annotations

from base64 import urlsafe_b64encode
from collections.abc import Sequence
from typing import Annotated, Final

import msgspec
from xxhash import xxh3_64_intdigest

from themis_server.indexes.secondary.range_reads import IndexSpan, RangeRead
from themis_server.query.store import SeriesPoints, SeriesQuery

READS_MAX: Final = 20_000
"""The documents and spans that a commit validates one by one. Further reads cover their whole collections."""

_Uuid = Annotated[bytes, msgspec.Meta(min_length=16, max_length=16)]
Listing = tuple[str, tuple[tuple[str, int], ...]]
"""A call of `COLLECTIONS()`: the namespace, and the name and id of each collection."""


class CollectionReads(msgspec.Struct, array_like=True):
    """The reads of one collection. Fields are only ever appended."""

    namespace: str
    name: str
    id: int
    """0 if it did not exist."""
    versions: dict[_Uuid, Annotated[int, msgspec.Meta(ge=0, le=1 << 62)]] = {}
    """Of single documents; 0 if there was none."""
    claims: list[tuple[int, _Uuid, bool]] = []
    """Lookups in unique indexes: the index, the value's digest, and whether a document had the value."""
    ranges: list[RangeRead] = []
    extents: list[tuple[IndexSpan, ...]] = []
    """The spans of the reads that stopped early. They are not validated, but the next attempt may read further."""

    def __bool__(self) -> bool:
        """Whether there is anything to validate or to reserve."""
        return bool(self.versions or self.claims or self.ranges or self.extents or not self.id)


class PointsRead(msgspec.Struct, array_like=True):
    """A call of `POINTS()` on a collection, with the `points_digest` of its result."""

    namespace: str
    name: str
    id: int
    query: SeriesQuery
    digest: int
    pages: int = 0
    """How many pages were taken; 0 if all."""


def points_digest(page: Sequence[SeriesPoints], earlier: int) -> int:
    """Return the digest of a time series result up to a page, given that of the earlier pages (none: 0)."""
    return xxh3_64_intdigest(msgspec.json.encode(page, order="deterministic"), earlier)


class StatementReads(msgspec.Struct, array_like=True, frozen=True):
    """The reads of one statement. Fields are only ever appended."""

    collections: list[CollectionReads]
    graphs: list[tuple[str, str, tuple[str, ...], tuple[str, ...]]] = []
    """The namespace, the name, and the edge and vertex collections of each named graph."""
    listings: list[Listing] = []
    """Like `points`, only of an atomic statement, whose commit repeats these reads."""
    points: list[PointsRead] = []

    def __bool__(self) -> bool:
        """Whether there is anything to validate."""
        return bool(self.collections or self.graphs or self.listings)

    def token(self) -> bytes:
        """Return the text that a client sends back."""
        return urlsafe_b64encode(msgspec.msgpack.encode(self))
