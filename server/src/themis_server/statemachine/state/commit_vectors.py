"""Commit vectors, which tell a reader of one shard what it must see in other shards to see whole transactions.

For each collection, a shard keeps a version vector: the highest version, in each shard, of the transactions that have
changed the collection here. The shard's own entry covers transactions within it. `read_stamps` has the reader's side.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Final

import msgspec

from themis_server.statemachine.state.index_dependencies import VersionVector, decode_vector
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader

ALL_COLLECTIONS: Final = 0
"""The vector under this id covers every collection."""

encode_vector: Final = msgspec.msgpack.Encoder().encode


class CommitVectors:
    """The vectors of one shard. Other threads may read them: each changes before the state that it describes."""

    def __init__(self, shard: int, reader: Reader, loaded_version: int, last_writes: Mapping[int, int]) -> None:
        """`last_writes` has the version of each collection that has changed since `loaded_version`."""
        self._shard = shard
        self._loaded_version = loaded_version
        self._last_writes = last_writes
        self.encoded = {int.from_bytes(key[-4:]): one for key, one in reader.scan(*keys.commit_vectors_range(shard))}
        """By collection id. Readers pass them on as they are, and decode each distinct one once."""

    def last_write(self, collection: int) -> int:
        """Return a version after which no write of any kind has changed a collection."""
        return self._last_writes.get(collection, self._loaded_version)

    def record(self, collections: Iterable[int], versions: VersionVector, overlay: Overlay) -> None:
        """Record that a transaction with these versions in its shards has changed some collections in this one."""
        for collection in (ALL_COLLECTIONS, *collections):
            known = decode_vector(stored) if (stored := self.encoded.get(collection)) else ()
            highest = dict(sorted([*known, *versions]))
            self.encoded[collection] = stored = encode_vector(tuple(highest.items()))
            overlay.put(keys.commit_vector(self._shard, collection), stored)

    def drop(self, collection: int, overlay: Overlay) -> None:
        """Delete the vector of a dropped collection."""
        if self.encoded.pop(collection, None) is not None:
            overlay.delete(keys.commit_vector(self._shard, collection))
