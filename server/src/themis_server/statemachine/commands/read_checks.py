"""The part of a transaction command that validates and locks what the transaction's queries have read."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Final

import msgspec

from themis_server.indexes.secondary.range_reads import IndexSpan, RangeRead, disjoint, intersects
from themis_server.storage.placement import PlacementKey, entity_placements, slot_key, slot_of

ANY_VERSION: Final = -1
"""In place of a version: the entity exists."""

RangeLocks = Mapping[int, tuple[IndexSpan, ...]]
"""Shared locks by collection: on disjoint, sorted spans of its indexes, or with no span on all of it."""


class ReadChecks(msgspec.Struct, array_like=True, frozen=True):
    """The reads of a transaction that concern one shard. Part of log entries: fields are only ever appended."""

    versions: dict[Annotated[bytes, msgspec.Meta(min_length=20, max_length=20)], int]
    """By entity key; 0 if there was no such entity."""
    ranges: list[tuple[Annotated[int, msgspec.Meta(ge=0, le=0xFFFF_FFFF)], RangeRead]]
    """Each with its collection. `Prepare` reports the shard's digests, and `Commit` requires these."""
    ranges_since: int = 0
    """If a range covers all shards, the epoch of this shard's keys in the sender's shard map."""

    def placements(self) -> list[PlacementKey]:
        """Return the keys that the shard must own."""
        slots = {slot_of(collection) for collection, _ in self.ranges}
        return [*entity_placements(self.versions), *[slot_key(slot) for slot in slots if slot is not None]]

    def range_locks(self) -> dict[int, tuple[IndexSpan, ...]]:
        """Return the `RangeLocks` that protect the ranges."""
        spans: dict[int, list[IndexSpan]] = {}
        for collection, read in self.ranges:
            spans.setdefault(collection, []).extend(read.spans)
        whole = {collection for collection, read in self.ranges if not read.spans}
        return {collection: () if collection in whole else disjoint(spans[collection]) for collection in sorted(spans)}


def overlap(first: RangeLocks, second: RangeLocks) -> bool:
    """Whether two sets of locks have an index entry in common."""
    return any(
        not spans or not second[collection] or any(intersects(spans, *span) for span in second[collection])
        for collection, spans in first.items()
        if collection in second
    )
