"""The change listeners of rules version 0, which write exactly the same bytes as release 0.1.

Needed during a rolling upgrade, and to replay a log written before one.
"""

from __future__ import annotations

import msgspec

from themis_server.statemachine.changes import EntityChange
from themis_server.statemachine.events import LegacyEvent
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay

_encode = msgspec.msgpack.Encoder().encode


class LegacyCounter:
    """Maintains the entity count of each collection."""

    def __init__(self, shard: int) -> None:
        self._shard = shard
        self._deltas: dict[int, int] = {}

    def on_change(self, change: EntityChange, _: Overlay) -> None:
        """Adjust the count for an insert or a delete."""
        write, before, after, _version = change
        delta = (after is not None) - (before is not None)
        self._deltas[write.collection] = self._deltas.get(write.collection, 0) + delta

    def flush(self, overlay: Overlay) -> None:
        """Store the counts that have changed."""
        for collection, delta in self._deltas.items():
            if delta:
                key = keys.count(self._shard, collection)
                overlay.put(key, (int.from_bytes(overlay.get(key) or b"") + delta).to_bytes(8))
        self._deltas.clear()

    def rollback(self) -> None:
        """Discard the pending adjustments."""
        self._deltas.clear()

    def drop(self, collection: int, _version: int, overlay: Overlay) -> None:
        """Delete the count."""
        overlay.delete(keys.count(self._shard, collection))


class LegacyEventWriter:
    """Writes an event for each change to a collection that has a change feed."""

    def __init__(self, shard: int) -> None:
        self._shard = shard

    def on_change(self, change: EntityChange, overlay: Overlay) -> None:
        """Write the event."""
        write, before, _, version = change
        if write.emit_event:
            previous = 0 if before is None else values.version_of(before)
            event = LegacyEvent(write.op, write.collection, write.uuid, previous)
            overlay.put(keys.event(self._shard, version), _encode(event))

    def flush(self, overlay: Overlay) -> None:
        """Do nothing: the events are already in the batch."""

    def rollback(self) -> None:
        """Do nothing: the events are discarded with the batch."""

    def drop(self, collection: int, version: int, overlay: Overlay) -> None:
        """Do nothing: drops have no event."""
