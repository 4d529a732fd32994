"""The change listeners of rules version 0, which write exactly the same bytes as release 0.1.

Needed during a rolling upgrade, and to replay a log written before one.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

import msgspec

from themis_server.statemachine.contents.changes import EntityChange
from themis_server.statemachine.contents.events import LegacyEvent
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay

_encode = msgspec.msgpack.Encoder().encode


class LegacyCounter:
    """Maintains the entity count of each collection."""

    def __init__(self, shard: int) -> None:
        self._shard = shard

    def on_changes(self, changes: Sequence[EntityChange], overlay: Overlay) -> None:
        """Adjust the counts for inserts and deletes."""
        deltas = Counter[int]()
        for change in changes:
            deltas[change.write.collection] += (change.after is not None) - (change.before is not None)
        for collection, delta in deltas.items():
            if delta:
                key = keys.count(self._shard, collection)
                overlay.put(key, (int.from_bytes(overlay.get(key) or b"") + delta).to_bytes(8))

    def drop(self, collection: int, _version: int, overlay: Overlay) -> None:
        """Delete the count."""
        overlay.delete(keys.count(self._shard, collection))


class LegacyEventWriter:
    """Writes an event for each change to a collection that has a change feed."""

    def __init__(self, shard: int) -> None:
        self._shard = shard

    def on_changes(self, changes: Sequence[EntityChange], overlay: Overlay) -> None:
        """Write the events."""
        for change in changes:
            if (write := change.write).emit_event:
                previous = 0 if change.before is None else values.version_of(change.before)
                event = LegacyEvent(write.op, write.collection, write.uuid, previous)
                overlay.put(keys.event(self._shard, change.version), _encode(event))

    def drop(self, collection: int, version: int, overlay: Overlay) -> None:
        """Do nothing: drops have no event."""
