"""The catalog revisions that the writers of a collection must have seen: its schema and its write fence.

Gateways validate documents, and may not have seen the latest schema yet. Each write therefore carries the revision that
its gateway used, and the shard rejects writes validated against an older one. A write fence does the same for
constraints, which also concern deletes.
"""

from __future__ import annotations

from collections.abc import Iterable

from themis_server.statemachine.commands.command import (
    VIOLATED,
    Mutate,
    PointRow,
    SetSchema,
    SetWriteFence,
    Write,
    WriteOp,
)
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay, Reader

_PUT, _PATCH, _CHECK = int(WriteOp.PUT), int(WriteOp.PATCH), int(WriteOp.CHECK)


class SchemaRevisions:
    """The required schema revision of each collection in a shard."""

    def __init__(self, shard: int, reader: Reader) -> None:
        self._shard = shard
        self.revisions = {
            int.from_bytes(key[-4:]): int.from_bytes(stored) for key, stored in reader.scan(*keys.schemas_range(shard))
        }
        """By collection number. Collections that never had a schema are absent."""
        self.fences = {
            int.from_bytes(key[-4:]): int.from_bytes(stored)
            for key, stored in reader.scan(*keys.write_fences_range(shard))
        }
        """By collection number. Collections that never had a constraint are absent."""

    def set(self, command: SetSchema, overlay: Overlay) -> None:
        """Require a newer revision; an older one is ignored."""
        if command.revision > self.revisions.get(command.collection, 0):
            self.revisions[command.collection] = command.revision
            overlay.put(keys.schema(self._shard, command.collection), command.revision.to_bytes(8))

    def set_fence(self, command: SetWriteFence, overlay: Overlay) -> None:
        """Raise the write fence of a collection; a lower one is ignored."""
        if command.revision > self.fences.get(command.collection, 0):
            self.fences[command.collection] = command.revision
            overlay.put(keys.write_fence(self._shard, command.collection), command.revision.to_bytes(8))

    def required_fence(self, writes: tuple[Write, ...], points: tuple[PointRow, ...] = ()) -> int:
        """Return the highest write fence of the collections that are written."""
        fences = [self.fences.get(write.collection, 0) for write in writes if write.op != _CHECK]
        if points:
            fences += [self.fences.get(row.collection, 0) for row in points]
        return max(fences, default=0)

    def required_catalog(self, writes: tuple[Write, ...]) -> int:
        """Return the catalog revision that has the schemas and the constraints of all collections that are written."""
        if not (self.revisions or self.fences):
            return 0
        schemas = [self.revisions.get(write.collection, 0) for write in writes if write.op in (_PUT, _PATCH)]
        return max([self.required_fence(writes), *schemas])

    def required_for(self, collections: Iterable[int]) -> int:
        """Like `required_catalog`, for any writes to some collections."""
        return max([max(self.fences.get(one, 0), self.revisions.get(one, 0)) for one in collections], default=0)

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
            if command.merged_with >= 0:
                stored = overlay.get(keys.entity_prefix(self._shard, write.collection) + write.uuid)
                if command.merged_with != (0 if stored is None else values.version_of(stored)):
                    return True
        return False

    def drop(self, collection: int, overlay: Overlay) -> None:
        """Delete the schema revision and the write fence of a collection."""
        if self.fences.pop(collection, None) is not None:
            overlay.delete(keys.write_fence(self._shard, collection))
        if self.revisions.pop(collection, None) is not None:
            overlay.delete(keys.schema(self._shard, collection))
