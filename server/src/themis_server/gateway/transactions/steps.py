"""An entity as the steps of a transaction change it, and the one write that results.

Each step gets the defaults that it would get on its own. Only the last state must conform to the schema.
"""

from __future__ import annotations

from themis_server.errors import ErrorCode, ThemisServerError, forbidden
from themis_server.gateway.documents.backfilled import complete_patch
from themis_server.gateway.documents.commands import CommandBuilder
from themis_server.gateway.documents.edge_endpoints import with_normalized_ends
from themis_server.gateway.documents.sequence_defaults import with_numbers
from themis_server.gateway.documents.validation import document_after, may_complete, validate_put
from themis_server.gateway.documents.vectors import vector_error
from themis_server.gateway.documents.write_guard import GuardedWrite
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.transactions.foreign_keys import violations
from themis_server.gateway.transactions.items import Item, ItemFailure, RowChange
from themis_server.gateway.transactions.transition_checks import transition_error
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.security.restrictions import Restriction
from themis_server.statemachine.commands.command import Outcome, Status, Write, WriteOp
from themis_server.storage import values


class EntityState:
    """One entity, from its committed state on."""

    version = 0
    """The committed one; 0 if there is none."""
    name = ""
    document: bytes | None = None
    is_update = False
    """See `Options.updates`."""
    is_validated = True
    """If False, the schema only supplies defaults."""
    is_defaulted = False
    """Whether defaults have changed its last put."""
    origin: int | None = None
    """The position of the step that changed it last."""
    violation: tuple[int, ThemisServerError] | None = None
    """The step because of which the document does not conform to its schema, and why."""

    def __init__(self, collection: Collection | None, uuid: bytes, stored: bytes | None) -> None:
        """An open transaction may write to a collection that does not exist yet."""
        self.collection = collection
        self.uuid = uuid
        self.committed = stored
        if stored is not None:
            self.version, self.name, at = values.parse_header(stored)
            self.document = stored[at:]

    @property
    def stored(self) -> bytes | None:
        """Its current stored form, with the committed version."""
        return None if self.document is None else values.pack(self.version, self.document, self.name)

    @property
    def id(self) -> str:
        """Its `_id`."""
        assert self.collection is not None
        return violations.id_of(self.collection.name, self.name, self.uuid)

    async def apply(self, write: Write, origin: int, commands: CommandBuilder) -> ItemFailure | None:
        """Apply a step, or return why that is impossible. Its precondition refers to the committed version."""
        if write.expect is not None and not write.accepts(self.version):
            return Outcome(Status.PRECONDITION_FAILED, self.version)
        collection = self.collection
        match write.op:
            case WriteOp.PUT:
                self.is_defaulted = False
            case WriteOp.CHECK:
                return None
            case WriteOp.DELETE:
                self.delete(origin)
                return None
            case WriteOp.PATCH if self.document is None:
                is_deleted = self.origin is not None and collection is not None
                return self._patched_after_delete() if is_deleted else Outcome(Status.NOT_FOUND, 0)
        self.origin, self.violation, sent = origin, None, write
        if (
            collection
            and collection.schema
            and (self.is_validated or may_complete(collection.schema, write.op, write.document))
        ):
            try:
                write = await self._validated(collection, write, origin, commands)
            except ThemisServerError as error:
                if error.code == ErrorCode.NOT_READY:
                    raise
                return error
        sent = write if sent.op == WriteOp.PUT else sent  # a completed patch may have the older vector
        if collection and self.is_validated and (refusal := vector_error(collection, sent)):
            return refusal
        self.name = write.name or self.name
        self.document = document_after(self.document or b"", with_normalized_ends(write))
        if len(self.document) > commands.limits.document_bytes_max:
            return Outcome(Status.DOCUMENT_TOO_LARGE, self.version)
        return None

    async def apply_restricted(
        self, write: Write, origin: int, commands: CommandBuilder, restriction: Restriction
    ) -> ItemFailure | None:
        """Like `apply`, under the policies of a caller to whom the committed document is not hidden."""
        assert self.collection is not None
        guard = GuardedWrite(restriction, self.collection, write, self.stored)
        try:
            guard.require_privilege()
            if guard.is_hidden and write.op != WriteOp.CHECK:
                return forbidden(f"the transaction has already written {self.id} so that its caller cannot see it")
            if (failure := await self.apply(guard.with_hidden(), origin, commands)) is not None:
                return failure
            if write.op != WriteOp.CHECK:
                self.document = await guard.approve(self.document or b"", self.name) or None
        except ThemisServerError as error:
            if error.code == ErrorCode.NOT_READY:
                raise
            return error
        return None

    def delete(self, origin: int) -> None:
        """Remove the document. The name stays for a later put."""
        self.origin, self.violation, self.document = origin, None, None

    async def detach(self, key: ForeignKey, parent: str, origin: int, commands: CommandBuilder) -> None:
        """Apply set null for the delete of a parent, given by its `_id`. A violation stays with its first cause."""
        earlier = self.violation
        failure = await self.apply(Write(WriteOp.PATCH, key.child, self.uuid, key.removal_patch()), origin, commands)
        if self.violation is not None:
            failure = self.violation[1]
        elif failure is None and self.collection is not None and self.is_validated:
            before = self.committed and values.document_of(self.committed)
            change = RowChange(self.collection, self.uuid, self.name, before, self.document, origin)
            failure = await transition_error(commands, change)
        if isinstance(failure, Outcome):
            failure = ThemisServerError(ErrorCode.DOCUMENT_TOO_LARGE, "it would exceed limits.document_bytes_max")
        if failure is not None:
            self.violation = earlier or (origin, violations.undeletable(key, self.id, parent, failure))

    def net_write(self, handle: CollectionHandle) -> Item:
        """Return the write that has the effect of all steps so far; a check if they have none."""
        if self.origin is None or (self.document is None and not self.version):
            return Item.of(handle, WriteOp.CHECK, self.uuid)
        if self.document is None:
            return Item.of(handle, WriteOp.DELETE, self.uuid)
        return Item.of(handle, WriteOp.PUT, self.uuid, self.document, None, self.name)

    async def _validated(self, collection: Collection, write: Write, origin: int, commands: CommandBuilder) -> Write:
        """Return a write with its defaults. A violation is only recorded, since a later step may repair it."""
        try:
            return await self._with_defaults(collection, write, commands, enforce=self.is_validated)
        except ThemisServerError as error:
            if error.code != ErrorCode.SCHEMA_VIOLATION:
                raise
            self.violation = origin, error
        return await self._with_defaults(collection, write, commands, enforce=False)

    async def _with_defaults(
        self, collection: Collection, write: Write, commands: CommandBuilder, *, enforce: bool
    ) -> Write:
        bytes_max = commands.limits.document_bytes_max
        if write.op == WriteOp.PATCH:
            stored = values.pack(self.version, self.document or b"", self.name)
            return await complete_patch(commands, collection, write, stored, enforce=enforce)
        (put,) = await with_numbers(commands.take_numbers, collection.namespace, collection.schema, [write])
        put = await validate_put(
            collection, put, commands.now_ms(), bytes_max, is_update=self.is_update, enforce=enforce
        )
        self.is_defaulted = put.document != write.document
        return put

    def _patched_after_delete(self) -> ThemisServerError:
        return ThemisServerError(
            ErrorCode.ENTITY_NOT_FOUND,
            f"{self.id} is patched after the transaction has deleted it, itself or by a cascade; patch it first",
        )
