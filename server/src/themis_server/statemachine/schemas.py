"""The schema revision that a collection's documents must have been validated against.

Gateways validate documents, and may not have seen the latest schema yet. Each write therefore carries the revision that
its gateway used, and the shard rejects writes validated against an older one.
"""

from __future__ import annotations

from themis_server.statemachine.command import VIOLATED, Mutate, SetSchema, WriteOp
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay, Reader

_PUT, _PATCH = int(WriteOp.PUT), int(WriteOp.PATCH)


class SchemaRevisions:
    """The required schema revision of each collection in a shard."""

    def __init__(self, shard: int, reader: Reader) -> None:
        self._shard = shard
        self.revisions = {
            int.from_bytes(key[-4:]): int.from_bytes(stored) for key, stored in reader.scan(*keys.schemas_range(shard))
        }
        """By collection number. Collections that never had a schema are absent."""

    def set(self, command: SetSchema, overlay: Overlay) -> None:
        """Require a newer revision; an older one is ignored."""
        if command.revision > self.revisions.get(command.collection, 0):
            self.revisions[command.collection] = command.revision
            overlay.put(keys.schema(self._shard, command.collection), command.revision.to_bytes(8))

    def needs_revalidation(self, command: Mutate, overlay: Overlay) -> bool:
        """Whether the documents must be validated again before they can be written."""
        if command.schema == VIOLATED:
            return True
        for write in command.writes:
            if write.op not in (_PUT, _PATCH):
                continue
            revision = self.revisions.get(write.collection, 0)
            if command.schema < revision:
                return True
            if write.op == _PATCH and command.merged_with >= 0:
                stored = overlay.get(keys.entity_prefix(self._shard, write.collection) + write.uuid)
                if command.merged_with != (0 if stored is None else values.version_of(stored)):
                    return True
        return False

    def drop(self, collection: int, overlay: Overlay) -> None:
        """Delete the schema revision of a collection."""
        if self.revisions.pop(collection, None) is not None:
            overlay.delete(keys.schema(self._shard, collection))
