"""An entity as the steps of a sequential transaction change it, and the one write that results.

Each step gets the defaults that it would get on its own. Only the last state must conform to the schema.
"""

from __future__ import annotations

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.edge_endpoints import with_normalized_ends
from themis_server.gateway.resolve import CollectionHandle
from themis_server.gateway.transactions.transaction import Item, ItemFailure
from themis_server.gateway.validation import document_after, validate_patch, validate_put
from themis_server.statemachine.command import Outcome, Status, Write, WriteOp
from themis_server.storage import values


class EntityState:
    """One entity, from its committed state on."""

    def __init__(self, handle: CollectionHandle, uuid: bytes, stored: bytes | None) -> None:
        self.is_update = False
        """See `Options.updates`."""
        self.handle = handle
        self.uuid = uuid
        self.version = 0 if stored is None else values.version_of(stored)
        self.name = "" if stored is None else values.name_of(stored)
        self.document = None if stored is None else values.document_of(stored)
        self.origin: int | None = None
        """The position of the step that changed it last."""
        self.violation: ThemisServerError | None = None
        """Why the document does not conform to its schema."""

    @property
    def id(self) -> str:
        """Its `_id`."""
        return f"{self.handle.collection.name}/{self.name or uuid_from_bytes(self.uuid)}"

    @property
    def entity_key(self) -> bytes:
        """4 bytes of collection id and 16 of uuid."""
        return self.handle.collection.id.to_bytes(4) + self.uuid

    async def apply(self, write: Write, origin: int, now_ms: int, bytes_max: int) -> ItemFailure | None:
        """Apply a step, or return why that is impossible. Its precondition refers to the committed version."""
        if not write.accepts(self.version):
            return Outcome(Status.PRECONDITION_FAILED, self.version)
        if write.op == WriteOp.CHECK:
            return None
        if write.op == WriteOp.PATCH and self.document is None:
            return Outcome(Status.NOT_FOUND, 0) if self.origin is None else self._patched_after_delete()
        self.origin, self.violation = origin, None
        if write.op == WriteOp.DELETE:
            self.document = None
            return None
        try:
            write = await self._with_defaults(write, now_ms, bytes_max, enforce=True)
        except ThemisServerError as error:
            if error.code == ErrorCode.NOT_READY:
                raise
            if error.code != ErrorCode.SCHEMA_VIOLATION:
                return error
            write, self.violation = await self._with_defaults(write, now_ms, bytes_max, enforce=False), error
        self.name = write.name or self.name
        self.document = document_after(self.document or b"", with_normalized_ends(write))
        return Outcome(Status.DOCUMENT_TOO_LARGE, self.version) if len(self.document) > bytes_max else None

    def net_write(self) -> Item:
        """Return the write that has the effect of all steps so far; a check if they have none."""
        if self.origin is None or (self.document is None and not self.version):
            return Item.of(self.handle, WriteOp.CHECK, self.uuid)
        if self.document is None:
            return Item.of(self.handle, WriteOp.DELETE, self.uuid)
        return Item.of(self.handle, WriteOp.PUT, self.uuid, self.document, None, self.name)

    async def _with_defaults(self, write: Write, now_ms: int, bytes_max: int, *, enforce: bool) -> Write:
        if write.op == WriteOp.PUT:
            return await validate_put(
                self.handle.collection, write, now_ms, bytes_max, is_update=self.is_update, enforce=enforce
            )
        stored = values.pack(self.version, self.document or b"", self.name)
        return (await validate_patch(self.handle.collection, write, stored, bytes_max, enforce=enforce))[0]

    def _patched_after_delete(self) -> ThemisServerError:
        return ThemisServerError(
            ErrorCode.ENTITY_NOT_FOUND,
            f"{self.id} is patched after the transaction has deleted it, itself or by a cascade; patch it first",
        )
