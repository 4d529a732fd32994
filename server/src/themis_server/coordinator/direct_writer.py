"""Sends the direct write of an inline query through the entity write path (see `query.execution.direct_write`)."""

from __future__ import annotations

from typing import Final

from themis_server._generated.urn import uuid_to_bytes
from themis_server.coordinator.inline_store import InlineSources
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.entities import NotWritten
from themis_server.gateway.features import Feature
from themis_server.gateway.read_session import ReadSession
from themis_server.gateway.resolve import Action, CollectionHandle, QualifiedName
from themis_server.gateway.retry import is_rejection
from themis_server.gateway.write import EntityWrite
from themis_server.query.execution.direct_write import DirectWrite
from themis_server.query.planner.steps import Modify
from themis_server.statemachine.command import WriteOp

_OPS: Final = {"put": WriteOp.PUT, "patch": WriteOp.PATCH, "delete": WriteOp.DELETE}


class DirectWriter:
    """The direct write of one query. Event loop only."""

    _handle: CollectionHandle
    """The collection as the last evaluation saw it."""

    def __init__(self, sources: InlineSources, reads: ReadSession) -> None:
        self._sources = sources
        self._reads = reads
        self.is_enabled = True
        """Cleared once the query has to take the general path."""

    def admits(self, step: Modify) -> bool:
        """Whether the caller may make a write, and nothing needs the stored document."""
        gateway, collection = self._sources.gateway, step.collection
        if not self.is_enabled or not gateway.router.has(Feature.TRANSACTIONS):
            return False
        name = QualifiedName(collection.namespace, collection.name)
        handle = gateway.resolver.resolve_cached(self._reads.context, name, Action.WRITE)
        if handle is None or gateway.writes.constrained.covers(handle.collection):
            return False
        self._handle = handle
        quota = gateway.storage_quotas.limits.get(collection.namespace)
        return step.kind != "update" or quota is None or quota.stored_bytes is None  # it counts the merged document

    async def write(self, write: DirectWrite) -> int | None:
        """Make an admitted write, and return the new version; None if the general path must say why it was refused.

        Raises:
            ThemisServerError: the shard is unavailable, or the outcome is unknown.
        """
        gateway, (uuid, name), provenance = self._sources.gateway, write.key, self._reads.provenance
        if len(write.document) > gateway.writes.commands.limits.document_bytes_max:
            return None
        name = name if write.document else ""
        mutation = EntityWrite(_OPS[write.op], uuid_to_bytes(uuid), write.document, write.versions, name)
        try:
            if write.document:
                self._sources.writer.validate(write.document)
            result = await gateway.entities.write_once(self._handle, uuid, mutation)
        except ThemisServerError:
            return None  # the document is invalid, but an error about its key comes first
        if isinstance(result, ThemisServerError):
            if isinstance(result, NotWritten) or is_rejection(result) or result.code == ErrorCode.QUOTA_EXCEEDED:
                return None
            raise result
        provenance.add_write(result.served.node_id, result.served.shard_id, result.served.version)
        return result.version
