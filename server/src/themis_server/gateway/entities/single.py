"""Reads and writes of single entities."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from typing import Final
from weakref import WeakValueDictionary

import msgspec

from themis_server._generated.urn import uuid_from_bytes, uuid_to_bytes
from themis_server.errors import ErrorCode, ThemisServerError, outcome_unknown
from themis_server.gateway.documents.commands import ABSENT, key_in_collection, outcome_error
from themis_server.gateway.documents.typed_puts import TypedPut, complete_put, takes_key_number, without_unset
from themis_server.gateway.documents.validation import (
    UNVALIDATED,
    Validation,
    document_after,
    replay_only,
    revision_of,
    validate_patch,
    validate_put,
)
from themis_server.gateway.documents.vectors import check_vectors
from themis_server.gateway.documents.write_guard import GuardedWrite
from themis_server.gateway.entities.generated_keys import GeneratedKeys
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.idempotency_keys import former_key, origin_of, uuid_of_idempotency_key, write_pool_id
from themis_server.gateway.request.provenance import Provenance, ServedBy
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, Resolver
from themis_server.gateway.routing.router import Router
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.shards.schemas import SchemaMonitor
from themis_server.gateway.transactions.read_set import MISSING
from themis_server.gateway.writes.path import WriteOptions, WritePath, bound_to
from themis_server.gateway.writes.retry import is_rejection
from themis_server.metadata.catalog.catalog import Collection
from themis_server.query.policies.compiled import read_filter
from themis_server.schema.writer_schema import Shape
from themis_server.security.restrictions import Restriction
from themis_server.shard.consistency.read_guard import ROLES, STRONG, Consistency, ReadRequirement
from themis_server.statemachine.commands.command import SUCCEEDED, Status, Write, WriteOp
from themis_server.statemachine.commands.pools import KeyOrigin
from themis_server.storage import values
from themis_server.storage.placement import placement_text

_STRONG: Final = ReadRequirement()
_CREATED: Final = int(Status.CREATED)
_READ: Final = Action.READ


class Found(msgspec.Struct, frozen=True, gc=False):
    """The result of a read. `stored` is the stored form (see `storage.values`), None if there is no such entity."""

    collection: Collection
    stored: bytes | None
    served: ServedBy
    is_restricted: bool = False
    """Whether another caller may see another part of it."""


def _visible(handle: CollectionHandle, uuid: bytes, stored: bytes | None, served: ServedBy) -> Found:
    """A write gets the whole document, which it must not show."""
    if handle.action is not _READ or (rows := read_filter(handle.restriction)) is None:
        return Found(handle.collection, stored, served)
    return Found(handle.collection, rows.visible(uuid, stored), served, is_restricted=True)


class Written(msgspec.Struct, frozen=True, gc=False):
    """A write that was applied, now or (`replayed`) by an earlier request with the same idempotency key."""

    version: int
    created: bool
    replayed: bool
    served: ServedBy
    uuid: str
    """For a new document with a primary key, the uuid derived from that key."""
    session: Mapping[str, int] | None = None
    """If it ran as a transaction: the version of each shard that took part."""
    document: bytes = b""
    """What a put has proposed; empty if its caller is restricted."""


class NotWritten(ThemisServerError):
    """A shard did not apply a write. It carries the version that the shard checked, which the session has now seen."""

    __slots__ = ("replayed", "served")

    def __init__(self, error: ThemisServerError, served: ServedBy, *, replayed: bool) -> None:
        super().__init__(error.code, error.detail, **error.fields)
        self.served = served
        self.replayed = replayed


class Entities:
    """Reads and writes one entity, given as its normalized URN up to the uuid (`prefix`) and its lower-case uuid."""

    def __init__(
        self,
        resolver: Resolver,
        router: Router,
        shards: Shards,
        writes: WritePath,
        keys: GeneratedKeys,
        schemas: SchemaMonitor,
    ) -> None:
        self._resolver = resolver
        self._router = router
        self._shards = shards
        self._writes = writes
        self._generated_keys = keys
        self._schemas = schemas
        self._queues = WeakValueDictionary[bytes, asyncio.Lock]()
        """By entity key, for the typed puts that have lost a race."""

    async def read(self, context: RequestContext, prefix: str, uuid: str, routed_by: str = "") -> Found:
        """Read what the caller sees of an entity, from a replica that meets the context's consistency level.

        A client may send only the session entry of the shard that owns the key `routed_by`. If that is not the entity's
        placement key, the entry that matters may be missing, and only a strong read is sure to satisfy it.

        Raises:
            ThemisServerError: the collection cannot be resolved, or no such replica is reachable.
        """
        handle = self._resolver.resolve_cached(context, prefix, _READ, enforces=True)
        if handle is None:
            handle = await self._resolver.resolve(context, prefix, _READ, enforces=True)
        return await self._read(handle, uuid, context.consistency, routed_by)

    async def _read(self, handle: CollectionHandle, uuid: str, consistency: Consistency, routed_by: str = "") -> Found:
        collection, binary = handle.collection, uuid_to_bytes(uuid)
        key = placement_text(collection.id, uuid)
        if consistency is STRONG:
            shard_id = self._router.shard_of(key)
            if hit := self._shards.get_local(shard_id, collection.id, binary, _STRONG):
                return Found(collection, *hit) if handle.restriction is None else _visible(handle, binary, *hit)
        else:
            shard_map = self._shards.routing.shard_map_for(consistency)
            shard_id = shard_map.shard_of(key)
            # After any conversion, `session.since_conversions` gives every shard an entry that the client did not send.
            if routed_by and routed_by != key and consistency.session.get(shard_id, 0) <= shard_map.min_version:
                consistency = STRONG
        place = collection.id.to_bytes(4) + binary
        entity = await self._shards.read_one(shard_id, place, consistency, may_follow=True)
        if entity.dropped and (replacement := await self._resolver.replacement(handle)) is not None:
            return await self._read(replacement, uuid, consistency, routed_by)
        return _visible(handle, binary, entity.stored, entity.served)

    async def write(
        self,
        context: RequestContext,
        op: WriteOp,
        prefix: str,
        uuid: str,
        document: bytes,
        expect: tuple[int, ...] | None,
        key: str | None,
        name: str = "",
        *,
        is_new: bool = False,
        writer: Shape | None = None,
    ) -> Written:
        """Write one entity.

        Args:
            context: of the request.
            op: put, patch or delete.
            prefix: the normalized URN up to the uuid.
            uuid: in lower case.
            document: JSON: the document of a put, the merge patch of a patch; empty for a delete.
            expect: the versions it may have now (see `statemachine.commands.command.Write`); None for any.
            key: the idempotency key, if any.
            name: the name to store with the entity; if empty, it keeps the one it has.
            is_new: the uuid was generated for this write, so a primary key overrides it.
            writer: the writer schema of a put.

        Raises:
            NotWritten: the shard processed the write and did not apply it.
            ThemisServerError: the collection cannot be resolved, or the shard cannot be reached.
        """

        async def attempt(handle: CollectionHandle, table_epoch: int) -> _Result:
            nonlocal document
            collection, target, own, used = handle.collection, uuid, None, key
            if writer and expect == ABSENT:
                document = without_unset(collection, writer, document)
            if expect == ABSENT and op is WriteOp.PUT and not name:
                # A put only tells its sender the row's key, and an SDK does not repeat it once it has the answer.
                is_repeatable = is_new or origin_of(key) != KeyOrigin.GENERATED
                document = await self._generated_keys.complete(collection, document, key if is_repeatable else None)
            if is_new and collection.schema is not None and (own := collection.schema.key(document)) is not None:
                target = own.uuid
            if former := former_key(key):
                earlier = uuid_of_idempotency_key(former) if is_new and own is None else target
                if await self._writes.former_keys.is_recorded(former, [(collection, uuid_to_bytes(earlier))]):
                    used, target = former, earlier
            change_feed = collection.record.options.change_feed
            if writer and (expect != ABSENT or handle.restriction is not None):
                put = TypedPut(op, collection.id, uuid_to_bytes(target), document, expect, change_feed, name, writer)
                return await self._write_typed(handle, target, put, used, table_epoch), None
            write = Write(op, collection.id, uuid_to_bytes(target), document, expect, change_feed, name)
            if self._writes.constrained.is_needed(handle, (write,)):
                if handle.restriction is not None and (
                    result := await self._try_plainly(handle, handle.restriction, target, write, used, table_epoch)
                ):
                    return result, None
                return await self._write_constrained(handle, target, write, used), None
            return await self._attempt(handle, target, write, used, table_epoch)

        action = Action.CREATE_OR_WRITE if op is WriteOp.PUT else Action.WRITE
        handle = await self._resolver.resolve(context, prefix, action, enforces=True)
        if op is WriteOp.PATCH and b"null" in document:
            await self._schemas.require_removable(handle.collection, handle.restriction, document)
        result, _ = await self._writes.retrier.run(handle, attempt)
        if isinstance(result, ThemisServerError):
            raise result
        return result

    async def document_after(self, context: RequestContext, prefix: str, written: Written) -> bytes | None:
        """Return what the caller sees of the document of a put, or of a later version; raises outcome_unknown."""
        if written.document and not written.replayed:
            return written.document
        try:
            stored = (await self.read(context, prefix, written.uuid)).stored
        except ThemisServerError as error:
            if error.code == ErrorCode.FORBIDDEN or error.code in MISSING:
                return None
            # Any other error would say that nothing was written.
            raise outcome_unknown(f"the write was applied, but its document cannot be read: {error.detail}") from None
        return None if stored is None else values.document_of(stored)

    async def write_once(self, handle: CollectionHandle, write: Write) -> Written | ThemisServerError:
        """Make one attempt at a write without constraints or restriction; raises if the document is invalid.

        If the handle is stale, the result is a rejection (see `gateway.writes.retry`).
        """
        uuid, write = uuid_from_bytes(write.uuid), bound_to(handle.collection, write)
        return (await self._attempt(handle, uuid, write, None, self._router.table_epoch))[0]

    async def _write_typed(
        self, handle: CollectionHandle, uuid: str, put: TypedPut, key: str | None, epoch: int
    ) -> Written | ThemisServerError:
        """Make a typed put: with one log entry if the document stays as it was read, and otherwise in a transaction."""
        collection = handle.collection
        if self._writes.constrained.covers(collection) or takes_key_number(collection, put):
            return await self._write_constrained(handle, uuid, put, key)
        if handle.restriction is None:
            result = await self._try_typed(handle, uuid, put, key, epoch)
        else:
            result = await self._try_plainly(handle, handle.restriction, uuid, put, key, epoch)
        if result is not None:
            return result
        async with self._queues.setdefault(put.entity_key, asyncio.Lock()):
            return await self._write_constrained(handle, uuid, put, key)

    async def _try_typed(
        self, handle: CollectionHandle, uuid: str, put: TypedPut, key: str | None, epoch: int
    ) -> Written | ThemisServerError | None:
        """Like `_try_plainly`, for a typed put without restriction. The shard proves that the read was current."""
        collection, bytes_max = handle.collection, self._writes.commands.limits.document_bytes_max
        # Not by the router, which would count the write twice.
        shard_id = self._shards.routing.topology.shard_map.shard_of(placement_text(collection.id, uuid))
        local = self._shards.peek(shard_id, collection.id, (put.uuid,), bytes_max)
        stored = local[0] if local else (await self._read(handle, uuid, STRONG)).stored
        try:
            write = await complete_put(collection, put, stored, None, bytes_max)
            if collection.schema is not None:
                write, _ = await self._validate(handle, uuid, write)
            if collection.vectors:
                check_vectors(collection, write)
        except ThemisServerError:
            return None
        validation = Validation(revision_of(collection), 0 if stored is None else values.version_of(stored), (put,))
        result, rejection = await self._attempt(handle, uuid, write, key, epoch, validation)
        return result if rejection is None else None

    async def _try_plainly(
        self, handle: CollectionHandle, restriction: Restriction, uuid: str, sent: Write, key: str | None, epoch: int
    ) -> Written | ThemisServerError | None:
        """Make a restricted put or patch without a transaction. After None nothing is written, and one must decide.

        If the document has changed since its policies were tested, its shard rejects the write and records nothing.
        """
        collection, bytes_max = handle.collection, self._writes.commands.limits.document_bytes_max
        if sent.op == WriteOp.DELETE or self._writes.constrained.covers(collection):
            return None
        stored, write = (await self._read(handle, uuid, STRONG)).stored, sent
        if isinstance(sent, TypedPut):
            try:
                write = await complete_put(collection, sent, stored, restriction, bytes_max)
            except ThemisServerError:
                return None
        guard = GuardedWrite(restriction, collection, write, stored)
        if guard.is_hidden or not write.accepts(guard.version) or (stored is None and write.op == WriteOp.PATCH):
            return None
        try:
            guard.require_privilege()
            valid = guard.with_hidden()
            if write.op == WriteOp.PATCH:
                valid, _ = await validate_patch(collection, valid, stored, bytes_max)
            elif collection.schema is not None:
                valid, _ = await self._validate(handle, uuid, valid)
            check_vectors(collection, valid if write.op == WriteOp.PUT else write)
            document = valid.document if stored is None else document_after(values.document_of(stored), valid)
            document = await guard.approve(document, valid.name)
        except ThemisServerError:
            return None
        if len(document) > bytes_max:
            return None
        put = Write(WriteOp.PUT, collection.id, write.uuid, document, None, write.emit_event, valid.name)
        validation = Validation(revision_of(collection), guard.version, (sent,))
        result, rejection = await self._attempt(handle, uuid, put, key, epoch, validation)
        return None if rejection is not None or isinstance(result, NotWritten) else result

    async def _attempt(
        self,
        handle: CollectionHandle,
        uuid: str,
        write: Write,
        key: str | None,
        table_epoch: int,
        validation: Validation = UNVALIDATED,
    ) -> _Result:
        collection, commands = handle.collection, self._writes.commands
        if key is not None and collection.record.converted is not None:
            await self._writes.former_keys.require_unused(key, [(collection, write.uuid)])
        shard_id, violation = self._router.shard_of(placement_text(collection.id, uuid)), None
        if (collection.schema or collection.vectors) and validation is UNVALIDATED and write.op != WriteOp.DELETE:
            try:
                validated, validation = await self._validate(handle, uuid, write)
                check_vectors(collection, validated if write.op == WriteOp.PUT else write)
                write = validated
            except ThemisServerError as error:
                if error.code != ErrorCode.SCHEMA_VIOLATION or key is None:
                    raise
                # An earlier request with this key may have been applied under an earlier schema.
                validation, violation = replay_only(write), error
        scoped_key = key_in_collection(key, collection.id)
        tag = handle.context.write or WriteTag.new()
        tag.documents += 1
        command = commands.command(
            (write,),
            scoped_key,
            pool=write_pool_id(origin_of(key), collection.namespace),
            table_epoch=table_epoch,
            validation=validation,
            catalog_revision=handle.catalog_revision,
            label=commands.label(tag, (collection.id,)) if collection.record.options.history else None,
            is_single=tag.is_single,
        )
        proposed = await self._writes.propose_one(shard_id, command)
        if isinstance(proposed, ThemisServerError):
            if violation is not None and (
                proposed.code == ErrorCode.SCHEMA_CHANGED
                # The sender has used the idempotency key again for the put under the key that it was told.
                or (proposed.code == ErrorCode.IDEMPOTENCY_KEY_REUSED and "key" in violation.fields)
            ):
                return violation, None
            return proposed, proposed if is_rejection(proposed) else None
        result, node_id = proposed
        outcome, tag.id = result.outcomes[0], result.write_id or tag.id
        tag.is_unrecorded = result.is_unrecorded
        served = ServedBy(node_id, shard_id, ROLES[0], None, outcome.version or result.version)
        if outcome.status in SUCCEEDED:
            stored = b"" if handle.restriction else command.writes[0].document
            return Written(
                outcome.version, outcome.status == _CREATED, result.replayed, served, uuid, None, stored
            ), None
        failure = outcome_error(outcome, collection, collection.prefix.text + uuid, commands.limits, write)
        assert failure is not None
        return NotWritten(failure, served, replayed=result.replayed), failure if is_rejection(failure) else None

    async def _write_constrained(
        self, handle: CollectionHandle, uuid: str, mutation: Write, key: str | None
    ) -> Written | ThemisServerError:
        provenance = Provenance(self._shards.routing.me)
        (result,) = await self._writes.constrained.write(handle, [mutation], WriteOptions(key), provenance)
        if isinstance(result, ThemisServerError):
            return result
        outcome, write, collection, replayed = result.outcome, result.write, result.collection, result.replayed
        shard_id = self._router.owner(write.placement)
        served = ServedBy(provenance.node_id, shard_id, ROLES[0], None, provenance.session.get(shard_id, 0))
        failure = outcome_error(outcome, collection, collection.prefix.text + uuid, self._writes.commands.limits, write)
        if failure is not None:
            return NotWritten(failure, served, replayed=replayed)
        stored = b"" if handle.restriction else write.document
        return Written(outcome.version, outcome.status == _CREATED, replayed, served, uuid, provenance.session, stored)

    async def _validate(self, handle: CollectionHandle, uuid: str, requested: Write) -> tuple[Write, Validation]:
        """Return the write with the schema's defaults, and what it was validated against."""
        collection, commands = handle.collection, self._writes.commands
        if collection.schema is None:
            return requested, UNVALIDATED
        bytes_max = commands.limits.document_bytes_max
        if requested.op == WriteOp.PUT:
            (write,) = await self._writes.with_numbers(collection, [requested])
            write = await validate_put(collection, write, commands.now_ms(), bytes_max)
            return write, Validation(revision_of(collection), requested=(requested,))
        found = await self._read(handle, uuid, STRONG)
        return await validate_patch(collection, requested, found.stored, bytes_max)


_Result = tuple[Written | ThemisServerError, ThemisServerError | None]
