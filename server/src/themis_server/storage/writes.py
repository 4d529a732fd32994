"""The record of one write, from the request or the query that makes it to the Raft log.

It is a stored format, as part of `statemachine.commands.command`: fields are only ever appended.
"""

from __future__ import annotations

from collections.abc import Iterable
from enum import IntEnum
from typing import Final

import msgspec

from themis_server.storage.placement import HASHED_IDS, PlacementKey, colocated_key, placement_key

REPLACED_BYTES_MAX: Final = 8 << 20
"""Of the stored documents that one command replaces or removes: a shard holds them in memory, and copies them into its
history. The value belongs to the rules version (see "Bounds" in docs/internals/space.md).
"""


class WriteOp(IntEnum):
    """What a write does to one entity."""

    PUT = 0
    PATCH = 1
    DELETE = 2
    CHECK = 3
    """Only evaluate `expect`. For atomic commands that depend on entities they do not write."""


class Write(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """One write to one entity.

    `expect` is the precondition on the current version: None for none; otherwise the current version must be among
    the numbers, where 0 stands for "does not exist" and -1 for "exists, in whatever version". `document` is JSON: the
    new document of a put, the merge patch (RFC 7396) of a patch, empty for a delete. `name` is the name by which the
    entity was addressed, and is stored beside the document; a write without one keeps the name that is there.
    """

    op: int
    collection: int
    uuid: bytes
    document: bytes
    expect: tuple[int, ...] | None = None
    emit_event: bool = True
    name: str = ""

    @property
    def entity_key(self) -> bytes:
        """4 bytes of collection id and 16 of uuid."""
        return self.collection.to_bytes(4) + self.uuid

    @property
    def placement(self) -> PlacementKey:
        """The placement key of its entity."""
        return placement_key(self.collection, self.uuid)

    def accepts(self, version: int) -> bool:
        """Whether the precondition holds for an entity in this version; 0 if it does not exist."""
        expect = self.expect
        return expect is None or version in expect or (version != 0 and -1 in expect)


def placements(writes: Iterable[Write]) -> list[PlacementKey]:
    """Return the placement key of each of some writes."""
    return [
        PlacementKey(write.uuid)
        if write.collection < HASHED_IDS
        else colocated_key(write.collection) or write.placement
        for write in writes
    ]
