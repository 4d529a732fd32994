"""Applies the uncommitted writes of an open transaction in memory, so that its next statement can read the result.

The writes go through the same `Replay` as at the commit. Constraints are not checked yet, because they need hold only
at the commit. Further writes extend the result, at a cost that does not depend on the earlier ones.

The replay works on whole documents. The statements of a restricted caller get only their visible forms.
"""

from __future__ import annotations

import asyncio
from collections import ChainMap
from collections.abc import Container, Mapping, Sequence
from itertools import compress
from operator import itemgetter
from typing import Any, Final, NamedTuple

from msgspec.structs import replace

from themis_server._generated.urn import parse_prefix, uuid_to_bytes
from themis_server.errors import ThemisServerError, entity_not_found
from themis_server.gateway.documents.commands import CommandBuilder
from themis_server.gateway.documents.typed_puts import TypedPut, complete_put, typed
from themis_server.gateway.documents.write_guard import guard_of, key_taken, without_fields
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.viewer import CallerRights
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, Resolver
from themis_server.gateway.transactions.foreign_keys.committed_children import LastWrite, ValidatedChildren
from themis_server.gateway.transactions.foreign_keys.constraint import ForeignKeyConstraint
from themis_server.gateway.transactions.items import ItemFailure
from themis_server.gateway.transactions.operations import TransactionItem, check_limits, parse_urns
from themis_server.gateway.transactions.read_set import MISSING, read_conflict
from themis_server.gateway.transactions.replay import Replay
from themis_server.gateway.transactions.service import TransactionService
from themis_server.gateway.transactions.steps import EntityState
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.gateway.transactions.write_buffer import Retry, too_large
from themis_server.metadata.catalog.catalog import Collection
from themis_server.query.commit.pending import OpenTransaction, PendingCollection
from themis_server.query.policies.compiled import CompiledRestriction
from themis_server.query.transactions.overlay import Overlay
from themis_server.query.writes.placeholders import unassigned_revision
from themis_server.security.restrictions import Restriction
from themis_server.statemachine.commands.command import Status, Write, WriteOp
from themis_server.storage import values
from themis_server.storage.placement import PlacementKey

_ANY_KEY: Final = PlacementKey(bytes(16))
_STEPS_MAX: Final = 20_000
_ENTRY_BYTES: Final = 256
"""Roughly the memory of the objects for a step, a document or an index entry."""
_UNINDEXED_BYTES_MAX: Final = 256 << 10
"""Of `Replay.work_bytes`. Up to here a collection gets index entries only once a statement has searched it."""
_NAME_BASED: Final = 5
"""The version of a uuid that may belong to a name."""


class ReplayContext(NamedTuple):
    """The services of the node that replay writes."""

    resolver: Resolver
    service: TransactionService
    foreign_keys: ForeignKeyConstraint
    commands: CommandBuilder
    last_write: LastWrite


class _WrittenCollection:
    """Maintains a `PendingCollection`."""

    is_authorized = False
    """Whether the caller may write it. Otherwise only cascades have."""
    restriction: Restriction | None = None

    def __init__(self, prefix: str, collection: Collection | None, version: int) -> None:
        name, number = parse_prefix(prefix), 0 if collection is None else collection.id
        self.collection = collection
        self.key_prefix = number.to_bytes(4) + (b"" if number else prefix.encode())
        """Of its entity keys. Collections that do not exist differ only by name."""
        self.pending = PendingCollection(name.namespace, name.collection, name.model, number)
        self.image_bytes = 0
        self._version = version
        self._overlay: Overlay | None = None

    def maintain_indexes(self) -> None:
        if self._overlay is None and self.collection is not None:
            self._overlay = Overlay(self.pending.namespace, self.pending.images)
            self.pending = replace(self.pending, entries=self._overlay.entries_in(self.collection.indexes))

    def hides(self, state: EntityState) -> bool:
        """Whether an entity is missing for the caller's writes, although it exists."""
        return self.restriction is not None and guard_of(self.restriction).hides(state.uuid, state.committed)

    def store(self, state: EntityState, document: bytes | None) -> None:
        pending, uuid = self.pending, state.uuid
        if uuid in pending.images:
            self.image_bytes -= len(pending.images[uuid] or b"")
            pending.defaulted.discard(uuid)
        if document is None:
            image = None
            pending.bases.pop(uuid, None)
        else:
            image = values.pack(self._version, document, state.name)
            self.image_bytes += len(image)
            if state.is_defaulted:
                pending.defaulted.add(uuid)
        if self._overlay is not None:
            self._overlay.reindex(uuid, image)
        pending.images[uuid] = image


_Step = tuple[bytes, _WrittenCollection, TransactionItem]
"""A write with its entity key and collection."""


class PendingWrites:
    """The writes of one open transaction. It is unusable once a method has raised."""

    def __init__(self, node: ReplayContext, prefix: int, viewer: CallerRights | None, *, is_cached: bool) -> None:
        """`prefix` is that of `OpenTransaction`. Index entries are worth maintaining only for several statements."""
        self.is_cached = is_cached
        self._node = node
        self._prefix = prefix
        self._viewer = viewer
        self._keys = node.foreign_keys.keys
        self._collections: dict[str, _WrittenCollection] = {}
        self._by_key_prefix: dict[bytes, _WrittenCollection] = {}
        self._replay = Replay(node.commands, None)
        self._children: ValidatedChildren | None = None
        """Set once a parent is deleted."""
        self._related_bases: dict[bytes, int] = {}
        """The versions of the parents and children that were read, until a cascade depends on them."""
        self._steps = self._step_bytes = 0

    @property
    def memory_bytes(self) -> int:
        """An estimate of its size."""
        size = self._steps * _ENTRY_BYTES + (self._children.loaded_bytes if self._children else 0)
        for one in self._collections.values():
            entries = len(one.pending.images) + sum(map(len, one.pending.entries.by_index.values()))
            size += 2 * one.image_bytes + entries * _ENTRY_BYTES  # the replay has each document too
        return size

    def for_statement(self, read_count: int, cache_key: str) -> OpenTransaction:
        """Return the transaction for a statement that ends before the next change."""
        reads = [] if self._children is None else list(self._children.reads.values())
        if self._viewer is not None:  # the commit could not resolve the others
            reads = [one for one in reads if self._viewer.reads(one.namespace, one.name)]
        collections = [one.pending for one in self._collections.values()]
        return OpenTransaction(self._prefix, collections, read_count, reads, cache_key, self._viewer is not None)

    def acknowledge(self, has_reported_bases: Sequence[bool]) -> None:
        """Forget the reads that the client has received with the last statement."""
        for written in compress(self._collections.values(), has_reported_bases):
            written.pending.bases.clear()
            written.maintain_indexes()  # only a search reports all bases
        if self._children is not None:
            self._children.reads.clear()

    async def is_current(self, context: RequestContext) -> bool:
        """Whether the catalog is still that of the replay; raises if the caller may not write any more."""
        if self._node.service.viewer_of(context.principal) != self._viewer:
            return False
        for prefix, written in self._collections.items():
            handle = await self._resolve(context, prefix, Action.WRITE if written.is_authorized else Action.READ)
            if (None if handle is None else handle.collection) != written.collection:
                return False
        return self._keys is self._node.foreign_keys.keys

    async def extend(self, context: RequestContext, operations: Sequence[TransactionItem]) -> None:
        """Apply further writes.

        Raises:
            ThemisServerError: the caller may not make a write, it patches a missing entity, or they are too many.
        """
        if not operations:
            return
        self._count(operations)
        steps: list[_Step] = []
        parents: list[bytes] = []
        for (prefix, uuid), step in await parse_urns(operations, may_repeat=True):
            if step.op != WriteOp.CHECK:
                if (written := self._collections.get(prefix)) is None or not written.is_authorized:
                    written = await self._authorize(context, prefix)
                steps.append((key := written.key_prefix + uuid_to_bytes(uuid), written, step))
                if step.op == WriteOp.DELETE and self._keys.referring_to(key):
                    parents.append(key)
        if parents:
            reader = self._node.service.begin(context, _ANY_KEY)
            try:
                await self._node.foreign_keys.run(reader, self._apply_with_cascades(reader, steps, parents))
            except Retry:
                raise read_conflict("a foreign key") from None
        else:
            if based := self._needing_bases(steps, ()):
                await self._read_bases(self._node.service.begin(context, _ANY_KEY), based)
            await self._apply(steps)
        await self._store_changes()

    def _count(self, operations: Sequence[TransactionItem]) -> None:
        check_limits(operations, limits := self._node.commands.limits)
        self._steps += len(operations)
        self._step_bytes += sum([len(operation.document) for operation in operations])
        if self._steps > _STEPS_MAX:
            raise too_large(f"has {self._steps} steps", _STEPS_MAX)
        if self._step_bytes > limits.atomic_bytes_max:
            raise too_large(f"writes {self._step_bytes} bytes", limits.atomic_bytes_max)

    def _add(self, prefix: str, collection: Collection | None) -> _WrittenCollection:
        written = _WrittenCollection(prefix, collection, unassigned_revision(self._prefix))
        self._collections[prefix] = self._by_key_prefix[written.key_prefix] = written
        return written

    async def _authorize(self, context: RequestContext, prefix: str) -> _WrittenCollection:
        handle = await self._resolve(context, prefix, Action.WRITE)
        written = self._collections.get(prefix) or self._add(prefix, None if handle is None else handle.collection)
        written.is_authorized, written.restriction = True, None if handle is None else handle.restriction
        return written

    async def _resolve(self, context: RequestContext, prefix: str, action: Action) -> CollectionHandle | None:
        try:
            return await self._node.resolver.resolve(context, prefix, action, enforces=True)
        except ThemisServerError as error:
            if error.code not in MISSING:
                raise
            return None

    def _needing_bases(self, steps: Sequence[_Step], parents: Container[bytes]) -> dict[bytes, _WrittenCollection]:
        """Return the entities to read: deleted parents, and those that are patched or of which a put keeps something.

        Policies need them all.
        """
        first_steps = dict(zip(map(itemgetter(0), reversed(steps)), reversed(steps), strict=True))
        return {
            key: written
            for key, written, step in first_steps.values()
            if written.restriction is not None
            or (
                step.writer is not None or (not step.name and key[-10] >> 4 == _NAME_BASED)
                if step.op == WriteOp.PUT
                else step.op == WriteOp.PATCH or key in parents
            )
            if key not in self._replay.states and written.collection
        }

    async def _read_bases(self, reader: Transaction, wanted: Mapping[bytes, _WrittenCollection]) -> None:
        for (key, written), stored in zip(wanted.items(), await reader.read(list(wanted)), strict=True):
            self._replay.add(key, state := EntityState(written.collection, key[4:], stored))
            written.pending.bases[state.uuid] = state.version
            if self._keys.covers(written.pending.id):
                self._related_bases[key] = state.version

    async def _apply_with_cascades(self, reader: Transaction, steps: Sequence[_Step], parents: list[bytes]) -> None:
        children = self._children or self._node.foreign_keys.validated_children(reader, self._node.last_write)
        if children.keys is not self._keys:
            raise Retry
        self._children = self._replay.committed = children
        children.transaction = reader
        await self._read_bases(reader, self._needing_bases(steps, set(parents)))
        while self._related_bases:
            children.record_version(*self._related_bases.popitem())
        states = self._replay.states  # an unrestricted caller's put reads no base
        parents = [key for key in parents if key not in states or not self._by_key_prefix[key[:-16]].hides(states[key])]
        # Loading for all deletes at once saves each its round trips.
        await children.load(parents, ChainMap[bytes, Any](self._replay.states, {key: None for key, *_ in steps}))
        await self._apply(steps)
        reader.forget_reads()

    async def _apply(self, steps: Sequence[_Step]) -> None:
        replay = self._replay
        for key, written, step in steps:
            if (state := replay.states.get(key)) is None:
                state = replay.states[key] = EntityState(written.collection, key[-16:], None)
            state.is_update, state.is_validated = step.is_update, False
            write = Write(step.op, 0, state.uuid, step.document, name=step.name)
            if step.writer is not None:
                write = typed(write, step.writer)
            if written.restriction is not None and written.hides(state):
                failure = await self._apply_to_hidden(written.collection, write, written.restriction)
            else:
                failure = await replay.apply(key, write, 0, written.restriction)
            if failure is None:
                continue
            if isinstance(failure, ThemisServerError):
                raise failure
            if failure.status == Status.NOT_FOUND:
                raise entity_not_found(step.urn)
            size, limit = len(state.document or b""), self._node.commands.limits.document_bytes_max
            raise too_large(f"patches {step.urn} to {size} bytes", limit)

    async def _apply_to_hidden(
        self, collection: Collection | None, write: Write, restriction: Restriction
    ) -> ItemFailure | None:
        missing = EntityState(collection, write.uuid, None)
        missing.is_validated = False
        if isinstance(write, TypedPut):
            write = await complete_put(
                collection, write, None, restriction, self._node.commands.limits.document_bytes_max
            )
        failure = await missing.apply_restricted(write, 0, self._node.commands, restriction)
        return failure or (None if missing.document is None else key_taken(missing.id))

    async def _store_changes(self) -> None:
        pacer, is_large = Pacer(), self._replay.work_bytes > _UNINDEXED_BYTES_MAX
        for key, state in self._replay.changed.items():
            document, viewer, collection = state.document, self._viewer, state.collection
            if viewer and collection and (rows := viewer.restriction(collection.namespace, collection.name)):
                if state.committed is not None and rows.hidden_fields(state.uuid, state.committed) is None:
                    continue
                document = _shown(rows, state)
            if (written := self._by_key_prefix.get(key[:-16])) is None:  # only a cascade has reached it
                assert state.collection is not None
                written = self._add(state.collection.prefix.text, state.collection)
            if is_large and self.is_cached:  # indexing all at once later would hold up other requests
                written.maintain_indexes()
            written.store(state, document)
            if is_large and pacer.is_due(state.document):
                await asyncio.sleep(0)
        self._replay.changed.clear()


def _shown(rows: CompiledRestriction, state: EntityState) -> bytes | None:
    """A statement may put this again, so it keeps the fields that a put over the committed document would drop."""
    if (stored := state.stored) is None or (hidden := rows.hidden_fields(state.uuid, stored)) is None:
        return None
    if state.committed is not None:
        hidden = rows.hidden_fields(state.uuid, state.committed) or frozenset()
    return without_fields(values.document_of(stored), hidden)
