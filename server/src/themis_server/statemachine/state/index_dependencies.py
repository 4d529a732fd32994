"""The causal dependencies of a shard's claims and copies: a version vector for each unique and global index.

A routed lookup learns of changes to documents whose shards it does not read; for one, that a document is gone. Adding
the vector to the client's session keeps later replica reads of those shards from going back behind the lookup.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Mapping
from typing import Final, TypeAlias

import msgspec

from themis_server.statemachine.commands.command import APPEND, Write, WriteOp
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.placement import slot_of

VersionVector: TypeAlias = tuple[tuple[int, int], ...]
"""Raft groups, each with a version."""

decode_vector: Final = msgspec.msgpack.Decoder(VersionVector).decode
_MUST_NOT_EXIST: Final = (0,)


class IndexDependencies:
    """The version vectors of one shard."""

    def __init__(self, shard: int, reader: Reader, dropped: Container[int]) -> None:
        self._shard = shard
        self._dropped = dropped
        self.by_collection: Mapping[int, VersionVector] = {
            int.from_bytes(key[-4:]): decode_vector(stored)
            for key, stored in reader.scan(*keys.index_dependencies_range(shard))
        }
        """By the collection id of the claims or copies. Replaced on every change, so that it can be published."""

    def record(self, writes: Iterable[Write], participants: VersionVector, overlay: Overlay) -> None:
        """Record that a transaction with these versions in its shards has made some writes in this one."""
        self.record_in(dependent_collections(writes), participants, overlay)

    def record_in(self, collections: Iterable[int], participants: VersionVector, overlay: Overlay) -> None:
        """Like `record`, given the `dependent_collections` of the writes."""
        for collection in sorted(collections):
            if collection not in self._dropped:
                self.merge(collection, participants, overlay)

    def merge(self, collection: int, other: VersionVector, overlay: Overlay) -> None:
        """Raise the vector of an index to at least another."""
        highest = dict(sorted([*self.by_collection.get(collection, ()), *other]))
        vector = tuple(highest.items())
        self.by_collection = {**self.by_collection, collection: vector}
        overlay.put(keys.index_dependencies(self._shard, collection), msgspec.msgpack.encode(vector))

    def drop(self, collection: int, overlay: Overlay) -> None:
        """Delete the vector of a dropped index."""
        if collection in self.by_collection:
            self.by_collection = {number: one for number, one in self.by_collection.items() if number != collection}
            overlay.delete(keys.index_dependencies(self._shard, collection))


def dependent_collections(writes: Iterable[Write]) -> set[int]:
    """Return where writes may change a claim or a copy so that a lookup sees it without the document's shard."""
    return {
        write.collection
        for write in writes
        if not (write.emit_event or write.op in (WriteOp.CHECK, APPEND) or slot_of(write.collection) is not None)
        and write.expect != _MUST_NOT_EXIST  # the lookup of a new claim reads its holder
    }
