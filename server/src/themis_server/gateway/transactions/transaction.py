"""One attempt of a transaction: what it has read, and how it validates writes before `write_buffer` commits them.

Most writes go to their shard as the client sent them, precondition included. If the gateway needs the old document (for
a constraint, or to validate a patch), it reads it and makes the write conditional on that version. If that condition
fails, the attempt is repeated, and the client sees no error. Every write of a restricted caller is handled this way, so
its policies are tested on the very version that it replaces.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Container, Sequence
from dataclasses import dataclass
from itertools import filterfalse
from operator import attrgetter
from typing import Final, Protocol

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.documents.backfilled import complete_patch
from themis_server.gateway.documents.edge_endpoints import with_normalized_ends
from themis_server.gateway.documents.sequence_defaults import with_numbers_in
from themis_server.gateway.documents.typed_puts import TypedPut, complete_put
from themis_server.gateway.documents.validation import check_put, document_after, validate_put
from themis_server.gateway.documents.vectors import vector_error
from themis_server.gateway.documents.write_guard import GuardedWrite
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.viewer import CallerRights
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.transactions.items import Item, ItemFailure, RowChange
from themis_server.gateway.transactions.write_buffer import (
    ClusterAccess,
    WriteBuffer,
    by_shard,
    collection_dropped,
    too_large,
)
from themis_server.metadata.catalog.catalog import Collection
from themis_server.query.buffers.compact import KeyTable
from themis_server.security.rights import Principal
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.statemachine.commands.command import (
    Outcome,
    Status,
    Write,
    WriteOp,
)
from themis_server.storage import values
from themis_server.storage.placement import PlacementKey, entity_placements
from themis_server.storage.writes import REPLACED_BYTES_MAX

WRITES_MAX: Final = 10_000
"""Of documents, cascades included. A transaction may check as many entities again."""
_READ_BYTES_MAX: Final = 256 << 20
_DIVISIBLE_READ_BYTES: Final = 8 * REPLACED_BYTES_MAX
"""The same for an attempt that is halved when it is too large."""
_OVERSIZED_LEASE_MS: Final = 8000
_YIELD_EVERY: Final = 200
_KEY_BYTES: Final = 20
_catalog_revision: Final = attrgetter("handle.catalog_revision")
_write: Final = attrgetter("write")
_restriction: Final = attrgetter("handle.restriction")

_PATCH, _DELETE, _CHECK = map(int, (WriteOp.PATCH, WriteOp.DELETE, WriteOp.CHECK))


class Constraint(Protocol):
    """A rule over several entities, enforced by adding reads, checks and writes to a transaction."""

    def covers(self, collection: Collection) -> bool:
        """Whether writes to a collection can violate it, so that all must go through transactions."""
        ...

    async def enforce(self, transaction: Transaction) -> None:
        """Inspect `transaction.changes`; add what keeps the rule true at commit, and `reject` what violates it."""
        ...


@dataclass(frozen=True)
class Environment(ClusterAccess):
    """What the transactions of a node share."""

    constraints: list[Constraint]
    """In the order in which they are enforced."""
    viewer_of: Callable[[Principal], CallerRights | None]

    def covers(self, collection: Collection) -> bool:
        """Whether a collection has constraints."""
        for constraint in self.constraints:  # noqa: SIM110 - every write asks, and any() needs another frame
            if constraint.covers(collection):
                return True
        return False


class Transaction(WriteBuffer):
    """One attempt. Entities are given by their keys: 4 bytes of collection id and 16 of uuid.

    Every method may raise `Retry` or `ThemisServerError`, after which the attempt can only be released.
    """

    def __init__(
        self, environment: Environment, context: RequestContext, anchor: PlacementKey, priority: bytes, lease_ms: int
    ) -> None:
        """Begin an attempt whose home shard owns `anchor`; an empty `priority` marks a first attempt."""
        super().__init__(environment, context, anchor, priority, lease_ms)
        self._environment = environment
        self.anchor = anchor
        self._stored: dict[bytes, bytes | None] = {}
        self._read_bytes = 0
        self.documents: dict[bytes, int] = {}
        """The size of each document that is written."""
        self.changes: dict[bytes, RowChange] = {}
        """The changes in collections with constraints."""
        self.cascaded: set[bytes] = set()
        """The deleted parents whose children have been dealt with."""
        self.displaced: set[int] = set()
        """The failed items that lost only against other items. They are tried again if another item fails."""
        self.dependents: dict[int, list[tuple[int, ThemisServerError]]] = {}
        """By origin: the items that fail if it does. Without them a chain would take one attempt for each link."""
        self.is_independent = False
        """Whether each requested item succeeds or fails on its own, as if they were written one after another."""
        self.updates: frozenset[bytes] = frozenset()
        """See `Options.updates`."""
        self.is_verbatim = False
        """Whether its puts are only checked: nothing is filled in, generated, cast or normalized."""
        self.is_backfill = False
        """Whether it only gives stored documents the defaults of a new schema."""
        self.is_cascade_step = False
        """See `Options.is_cascade_step`."""
        self.owners: dict[int, Collection] = {}
        """The collections whose hidden data it writes without changing a document."""

    @property
    def viewer(self) -> CallerRights | None:
        """What its caller sees; None if everything."""
        return self._environment.viewer_of(self.context.principal)

    def successor(self, lease_ms: int) -> Transaction:
        """Begin the next attempt of the same transaction."""
        following = Transaction(self._environment, self.context, self.anchor, self.coordinator.priority, lease_ms)
        if self._is_oversized:
            following._is_oversized = following.coordinator.splits = True
            following.coordinator.lease_ms = max(lease_ms, _OVERSIZED_LEASE_MS)
        return following

    def piece(self) -> Transaction:
        """Begin a piece of this attempt, which is large. It reads what earlier ones have staged, and never commits."""
        piece = self.successor(0)
        self._locked = KeyTable(None, _KEY_BYTES) if self._locked is None else self._locked
        piece.coordinator, piece.provenance, piece._locked = self.coordinator, self.provenance, self._locked
        piece._is_piece, piece.catalog_revision = True, self.catalog_revision
        return piece

    # Reading

    async def read(self, entity_keys: Sequence[bytes]) -> list[bytes | None]:
        """Return the committed stored forms of entities. Each is read once per attempt; reading does not pin it."""
        unread = list(filterfalse(self._stored.__contains__, dict.fromkeys(entity_keys)))
        if wanted := by_shard(unread, self._environment.router.owners(entity_placements(unread))):
            places = {shard_id: b"".join(keys) for shard_id, keys in wanted.items()}
            own = self.coordinator.transaction if self._is_piece else b""
            bytes_max = self._read_bytes_max()
            fetched = await self._environment.shards.read_many(places, STRONG, bytes_max, staged_by=own)
            for shard_id, found in fetched.items():
                if found.error is not None:
                    for one in fetched.values():  # the traceback would keep them until a garbage collection
                        one.values.clear()
                    is_full = found.error.code == ErrorCode.BATCH_RESPONSE_LIMIT
                    raise too_large("replaces more bytes than it may read", bytes_max) if is_full else found.error
                if found.dropped:
                    raise collection_dropped()
                if found.served is not None:
                    self.provenance.add(found.served)
                self._stored.update(zip(wanted[shard_id], found.values, strict=True))
                self._read_bytes += sum(map(len, filter(None, found.values)))
            if self._read_bytes > bytes_max:
                raise too_large("replaces more bytes than it may read", bytes_max)
        return list(map(self._stored.__getitem__, entity_keys))

    def _read_bytes_max(self) -> int:
        if not (self.is_independent or self._is_piece):
            return _READ_BYTES_MAX
        # One write must still fit, with its parents.
        return min(max(_DIVISIBLE_READ_BYTES, 8 * self._limits.document_bytes_max), _READ_BYTES_MAX)

    def forget_reads(self) -> None:
        """Make `read` return current versions again. Only for an attempt that will not commit."""
        self._stored, self._read_bytes = {}, 0

    def forget_documents(self) -> None:
        """Free what an attempt that has ended has read. The traceback of an error may keep it alive for long."""
        self._stored, self.changes = {}, {}

    # Buffering

    async def write(self, items: Sequence[Item], origins: Sequence[int], *, is_evaluated: bool = False) -> None:
        """Validate and buffer writes, on top of earlier ones. A failure is recorded under the write's origin.

        `is_evaluated`: the writes follow from what this attempt has read, conform, have all their defaults, and are
        either allowed by the caller's policies or cascades.
        """
        guarded: dict[int, GuardedWrite] = {}
        merged: Container[int] = ()
        if TypedPut in map(type, map(_write, items)):
            items, origins, merged = await self._complete_typed(items, origins)
        if not is_evaluated and any(map(_restriction, items)):
            items, origins, guarded = await self._guard(items, origins)
        handles = {item.write.collection: item.handle for item in items}
        covered = {number for number, handle in handles.items() if self._environment.covers(handle.collection)}
        validated = {number for number, handle in handles.items() if _has_schema(handle) and not is_evaluated}
        if validated:  # a schema does not concern removals
            validated &= {item.write.collection for item in items if item.write.op != WriteOp.DELETE}
        revisions = list(map(_catalog_revision, items))
        if self.catalog_revision is not None:
            revisions.append(self.catalog_revision)
        self.catalog_revision = min(revisions, default=None)
        read = handles.keys() if is_evaluated else covered
        if read or validated:
            await self.read([item.entity_key for item in items if _must_read(item.write, read, validated)])
        written, writes = set[int](), [item.write for item in items]
        if not self.is_verbatim:
            await with_numbers_in(self.commands.take_numbers, [handles[one].collection for one in validated], writes)
        prepared = {number for number in validated if not _accepts_everything(handles[number])}
        for count, (item, write, origin) in enumerate(zip(items, writes, origins, strict=True), 1):
            if not count % _YIELD_EVERY:
                await asyncio.sleep(0)
            key = item.entity_key
            is_read = _must_read(write, read, validated) or origin in guarded or origin in merged
            if write.collection in prepared or (is_read and write.op == _PATCH):
                result = await self._inspect(item, write, is_valid=write.collection not in prepared, is_read=is_read)
            else:
                result = self._conditional(key, write) if is_read else write
            if origin in guarded and isinstance(result, Write) and result.op != _CHECK:
                result = await self._approved(guarded[origin], result)
            if not isinstance(result, Write):
                self.reject(origin, result)
                continue
            if is_read:
                self._pinned.add(key)
            write = result
            if item.handle.collection.vectors and not is_evaluated:
                sent = item.write if item.write.op == WriteOp.PATCH else write
                if (error := vector_error(item.handle.collection, sent)) is not None:
                    self.reject(origin, error)
                    continue
            self.writes[key] = write = with_normalized_ends(write) if write.document and not self.is_verbatim else write
            self._origins.setdefault(key, origin)
            if write.op != _CHECK:
                self.documents[key] = len(write.document)
                written.add(write.collection)
                if write.collection in covered:
                    self.changes[key] = _row_change(item.handle.collection, write, self._stored[key], origin)
        for handle in map(handles.__getitem__, written):
            if (usage := handle.context.usage) is not None:  # a cascade does not resolve its collections
                usage.add(handle.collection.namespace, handle.collection.name, is_write=True)
        self._check_limits()

    async def _complete_typed(
        self, items: Sequence[Item], origins: Sequence[int]
    ) -> tuple[list[Item], list[int], Container[int]]:
        """Make typed puts plain. Return the items that remain, and the origins of those that depend on a read."""
        merged = {
            origin: item.entity_key
            for item, origin in zip(items, origins, strict=True)
            if isinstance(item.write, TypedPut) and item.write.expect != (0,)
        }
        await self.read(list(merged.values()))
        kept, pacer, bytes_max = dict[int, Item](), Pacer(), self._limits.document_bytes_max
        for item, origin in zip(items, origins, strict=True):
            handle, put, key = item.handle, item.write, item.entity_key
            if not isinstance(put, TypedPut):
                kept[origin] = item
                continue
            stored = self._stored[key] if origin in merged else None
            if origin in merged and handle.restriction is None and not put.accepts(item.visible_version(stored)):
                # Without what it keeps, the document might violate the schema, which would be reported instead.
                self.reject(origin, Outcome(Status.PRECONDITION_FAILED, item.visible_version(stored)))
                continue
            try:
                write = await complete_put(handle.collection, put, stored, handle.restriction, bytes_max)
                kept[origin] = Item(handle, write, key)
            except ThemisServerError as error:
                self.reject(origin, error)
            if pacer.is_due(stored):
                await asyncio.sleep(0)
        return list(kept.values()), list(kept), merged

    async def _guard(
        self, items: Sequence[Item], origins: Sequence[int]
    ) -> tuple[list[Item], list[int], dict[int, GuardedWrite]]:
        """Test preconditions on what the caller sees. Return the items that remain, complete, and with their guards."""
        await self.read([item.entity_key for item in items if item.handle.restriction is not None])
        kept, guarded = dict[int, Item](), dict[int, GuardedWrite]()
        for count, (item, origin) in enumerate(zip(items, origins, strict=True), 1):
            if not count % _YIELD_EVERY:
                await asyncio.sleep(0)
            handle, write, key = item.handle, item.write, item.entity_key
            if handle.restriction is None or item.is_own_check:
                kept[origin] = item
                continue
            guard = guarded[origin] = GuardedWrite(handle.restriction, handle.collection, write, self._stored[key])
            try:
                guard.require_privilege()
                completed = guard.with_hidden()
            except ThemisServerError as error:
                self.reject(origin, error)
                continue
            if write.expect is not None and not write.accepts(guard.version):
                self.reject(origin, Outcome(Status.PRECONDITION_FAILED, guard.version))
            elif not guard.is_hidden:
                kept[origin] = item if completed is write else Item(handle, completed, key)
            elif write.op == _PATCH:
                self.reject(origin, Outcome(Status.NOT_FOUND, 0))
            elif write.op in (_DELETE, _CHECK):
                self._masked[key] = Outcome(Status.NOT_FOUND if write.op == _DELETE else Status.CHECKED, 0)
                kept[origin] = Item.of(handle, _CHECK, write.uuid)
            else:  # it fails as late as possible, so that any other error is that of a new document
                kept[origin] = Item(handle, msgspec.structs.replace(write, expect=None), key)
        return list(kept.values()), list(kept), guarded

    async def _approved(self, guard: GuardedWrite, write: Write) -> Write | ItemFailure:
        try:
            document = await guard.approve(write.document, write.name)
        except ThemisServerError as error:
            if error.code == ErrorCode.NOT_READY:
                raise
            return error
        if len(document) > self._limits.document_bytes_max:  # with its hidden fields
            return Outcome(Status.DOCUMENT_TOO_LARGE, guard.version)
        return write if document is write.document else msgspec.structs.replace(write, document=document)

    def _check_limits(self) -> None:
        if len(self.documents) > WRITES_MAX:
            raise too_large(f"has {len(self.documents)} writes", WRITES_MAX)
        if (size := sum(self.documents.values())) > self._limits.atomic_bytes_max:
            raise too_large(f"writes {size} bytes", self._limits.atomic_bytes_max)

    async def _inspect(self, item: Item, write: Write, *, is_valid: bool, is_read: bool) -> Write | ItemFailure:
        """Return a write with its defaults, and conditional on what was read; or why it fails."""
        collection, key = item.handle.collection, item.entity_key
        try:
            if not is_valid and self.is_verbatim:
                await check_put(collection, write)
            elif not is_valid:
                now_ms, bytes_max = self.commands.now_ms(), self._limits.document_bytes_max
                write = await validate_put(collection, write, now_ms, bytes_max, is_update=key in self.updates)
            conditional = self._conditional(key, write) if is_read else write
            if is_read and write.op == _PATCH and isinstance(conditional, Write):
                return await self._patched(collection, write)
        except ThemisServerError as error:
            if error.code == ErrorCode.NOT_READY:  # it says nothing about the item
                raise
            return error
        return conditional

    def _conditional(self, entity_key: bytes, write: Write) -> Write | Outcome:
        """Check a write against what was read. Return it conditional on that version, or its failure."""
        version = 0 if (stored := self._stored[entity_key]) is None else values.version_of(stored)
        if write.expect is not None and not write.accepts(version):
            return Outcome(Status.PRECONDITION_FAILED, version)
        return msgspec.structs.replace(write, expect=(version,))

    async def _patched(self, collection: Collection, write: Write) -> Write | Outcome:
        """Return the conditional put that a patch makes of what was read, or its failure."""
        stored, buffered = self._stored[write.entity_key], self.writes.get(write.entity_key)
        version = 0 if stored is None else values.version_of(stored)
        if buffered is not None and buffered.op != WriteOp.CHECK:
            stored = None if buffered.op == WriteOp.DELETE else values.pack(version, buffered.document)
        if stored is None:
            return Outcome(Status.NOT_FOUND, 0)
        write = await complete_patch(self.commands, collection, write, stored)
        merged = document_after(values.document_of(stored), write)
        if len(merged) > self._limits.document_bytes_max:
            return Outcome(Status.DOCUMENT_TOO_LARGE, version)
        name = write.name or ("" if buffered is None else buffered.name)
        return msgspec.structs.replace(write, op=WriteOp.PUT, document=merged, expect=(version,), name=name)

    async def check_patches(self) -> None:
        """For a dry run: reject the patches of missing entities, which otherwise only their shards notice."""
        patched = [key for key, write in self.writes.items() if write.op == WriteOp.PATCH]
        for key, stored in zip(patched, await self.read(patched), strict=True):
            if stored is None:
                self.reject(self._origins[key], Outcome(Status.NOT_FOUND, 0))

    def reject_dependents(self, origin: int, first: int = 0) -> list[int]:
        """Fail the items from position `first` on that need a failed item; return it and them."""
        failed = [origin]
        for cause in failed:
            for dependent, violation in self.dependents.pop(cause, ()):
                if dependent >= first and dependent not in self.failures:
                    self.reject(dependent, violation)
                    failed.append(dependent)
        return failed


def _has_schema(handle: CollectionHandle) -> bool:
    schema = handle.collection.schema
    return schema is not None and schema.is_enforced


def _accepts_everything(handle: CollectionHandle) -> bool:
    return handle.collection.schema is None or handle.collection.schema.accepts_everything


def _must_read(write: Write, read: Container[int], validated: Container[int]) -> bool:
    return write.collection in read or (write.op == _PATCH and write.collection in validated)


def _row_change(collection: Collection, write: Write, stored: bytes | None, origin: int) -> RowChange:
    before, old_name = (None, "") if stored is None else (values.document_of(stored), values.name_of(stored))
    name, after = write.name or old_name, None if write.op == _DELETE else write.document
    return RowChange(collection, write.uuid, name, before, after, origin, name != old_name)
