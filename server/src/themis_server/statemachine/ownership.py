"""The hash ranges that a shard owns, as part of its replicated state.

Writes are routed by a token table that may be stale. Each write therefore carries the epoch of its table, and a shard
whose ranges have changed since then checks the key hashes. A shard never accepts a write for a key that it does not
own.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable

import msgspec

from themis_server._generated.placement import key_hash
from themis_server._generated.urn import uuid_from_bytes
from themis_server.statemachine.command import Ownership
from themis_server.storage import keys
from themis_server.storage.engine import Overlay, Reader

_encoder = msgspec.msgpack.Encoder()
_decoder = msgspec.msgpack.Decoder(Ownership)


class OwnedRanges:
    """The hash ranges of a shard. Until ranges are first assigned, the shard accepts all keys."""

    def __init__(self, reader: Reader, shard: int) -> None:
        self._key = keys.ownership(shard)
        stored = reader.get(self._key)
        self._load(Ownership() if stored is None else _decoder.decode(stored))

    def _load(self, ownership: Ownership) -> None:
        self._revision = ownership.revision
        self.epoch = ownership.epoch
        """Writes routed by a table of this epoch or later need no ownership check."""
        self._starts = [start for start, _ in ownership.ranges]
        self._ends = [end for _, end in ownership.ranges]

    def change(self, ownership: Ownership, overlay: Overlay) -> bool:
        """Replace the ranges. Return False unless the revision is the next one (a late or duplicate command)."""
        if ownership.revision != self._revision + 1:
            return False
        self._load(ownership)
        overlay.put(self._key, _encoder.encode(ownership))
        return True

    def any_foreign(self, uuids: Iterable[bytes]) -> bool:
        """Whether any of these keys belongs to another shard."""
        return not all([self._owns(uuid) for uuid in uuids])

    def _owns(self, uuid: bytes) -> bool:
        value = key_hash(uuid_from_bytes(uuid))
        at = bisect_left(self._ends, value)
        return at < len(self._ends) and self._starts[at] <= value
