"""Computes the documents that a transaction's buffered writes leave, for its next statement to read.

Patches, defaults and cascades are applied as the commit will apply them. Constraints need hold only then.
Further writes extend the result, at a cost that does not depend on the earlier ones.
"""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from itertools import compress
from typing import Final, NamedTuple

from msgspec.structs import replace

from themis_server._generated.urn import parse_prefix, uuid_to_bytes
from themis_server.errors import ThemisServerError, entity_not_found
from themis_server.gateway.commands import CommandBuilder
from themis_server.gateway.context import RequestContext
from themis_server.gateway.edge_endpoints import with_normalized_ends
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.resolve import Action, CollectionHandle, Resolver
from themis_server.gateway.transactions.foreign_keys.constraint import ForeignKeyConstraint
from themis_server.gateway.transactions.foreign_keys.pending_cascades import LastWrite, PendingCascades
from themis_server.gateway.transactions.foreign_keys.sequential import WORK_BYTES_MAX
from themis_server.gateway.transactions.operations import TransactionItem, check_limits, parse_urns
from themis_server.gateway.transactions.read_set import MISSING, read_conflict
from themis_server.gateway.transactions.service import TransactionService
from themis_server.gateway.transactions.transaction import Item, Retry, Transaction, too_large
from themis_server.gateway.validation import document_after, may_complete, validate_patch, validate_put
from themis_server.query.execution.overlay import Overlay
from themis_server.query.execution.write_buffer import unassigned_revision
from themis_server.query.transactions.pending import OpenTransaction, PendingCollection
from themis_server.statemachine.command import Write, WriteOp
from themis_server.storage import values
from themis_server.storage.placement import PlacementKey

_ANY_KEY: Final = PlacementKey(bytes(16))
_STEPS_MAX: Final = 20_000
_ENTRY_BYTES: Final = 256
"""Roughly the memory of the objects for a step, a document or an index entry."""
_VERSION_DIGIT: Final = 14
"""The position in a uuid that is 5 if it may belong to a name."""


_Step = tuple[tuple[str, str], TransactionItem]
"""A write with the prefix and the uuid of its URN."""


class ReplayContext(NamedTuple):
    """The services of the node that replay writes."""

    resolver: Resolver
    service: TransactionService
    foreign_keys: ForeignKeyConstraint
    commands: CommandBuilder
    last_write: LastWrite


class _WrittenCollection:
    """Maintains a `PendingCollection`."""

    def __init__(self, prefix: str, handle: CollectionHandle | None, version: int) -> None:
        name, number = parse_prefix(prefix), 0 if handle is None else handle.collection.id
        self.handle = handle
        self.pending = PendingCollection(name.namespace, name.collection, name.model, number)
        self.names: dict[bytes, str] = {}
        """They outlast a delete."""
        self.image_bytes = 0
        self._version = version
        self._overlay = Overlay(name.namespace, self.pending.images)

    def maintain_indexes(self) -> None:
        if self.handle is not None:
            self.pending = replace(self.pending, entries=self._overlay.entries_in(self.handle.collection.indexes))

    def store(self, uuid: bytes, document: bytes | None, name: str = "") -> None:
        self.names[uuid] = name = name or self.names.get(uuid, "")
        image = None if document is None else values.pack(self._version, document, name)
        self.image_bytes += len(image or b"") - len(self.pending.images.get(uuid) or b"")
        self._overlay.reindex(uuid, image)
        self.pending.images[uuid] = image
        if image is None:
            self.pending.bases.pop(uuid, None)
            self.pending.defaulted.discard(uuid)


class PendingWrites:
    """The writes of one open transaction. It is unusable once a method has raised."""

    def __init__(self, node: ReplayContext, prefix: int, *, is_cached: bool) -> None:
        """`prefix` is that of `OpenTransaction`. Index entries are worth maintaining only for several statements."""
        self.is_cached = is_cached
        self._node = node
        self._prefix = prefix
        self._keys = node.foreign_keys.keys
        self._collections: dict[str, _WrittenCollection] = {}
        self._cascades: PendingCascades | None = None
        self._related: list[Item] = []
        """The steps on parents and children that `_cascades` lacks. It needs them only once a parent is deleted."""
        self._steps = self._step_bytes = self._work_bytes = 0

    @property
    def memory_bytes(self) -> int:
        """An estimate of its size."""
        size = self._step_bytes + self._steps * _ENTRY_BYTES + (self._cascades.loaded_bytes if self._cascades else 0)
        for one in self._collections.values():
            entries = len(one.names) + sum(map(len, one.pending.entries.by_index.values()))
            size += one.image_bytes + entries * _ENTRY_BYTES
        return size

    def for_statement(self, read_count: int, cache_key: str) -> OpenTransaction:
        """Return the transaction for a statement that ends before the next change."""
        reads = [] if self._cascades is None else list(self._cascades.reads.values())
        return OpenTransaction(
            self._prefix, [one.pending for one in self._collections.values()], read_count, reads, cache_key
        )

    def acknowledge(self, has_reported_bases: Sequence[bool]) -> None:
        """Forget the reads that the client has received with the last statement."""
        for written in compress(self._collections.values(), has_reported_bases):
            written.pending.bases.clear()
        if self._cascades is not None:
            self._cascades.reads.clear()

    async def is_current(self, context: RequestContext) -> bool:
        """Whether the catalog is still that of the replay; raises if the caller may not write any more."""
        for prefix, written in self._collections.items():
            handle = await self._resolve(context, prefix)
            if (handle and handle.collection) != (written.handle and written.handle.collection):
                return False
        return self._keys is self._node.foreign_keys.keys

    async def extend(self, context: RequestContext, operations: Sequence[TransactionItem]) -> None:
        """Apply further writes.

        Raises:
            ThemisServerError: the caller may not make a write, it patches a missing entity, or they are too many.
        """
        self._count(operations)
        steps = [one for one in await parse_urns(operations, may_repeat=True) if one[1].op != WriteOp.CHECK]
        for (prefix, _), _ in steps:
            if prefix not in self._collections:
                self._add_collection(prefix, await self._resolve(context, prefix))
        await self._read_bases(context, steps)
        foreign_keys, pacer, deletes_parent = self._node.foreign_keys, Pacer(), False
        for (prefix, text), step in steps:
            written, uuid = self._collections[prefix], uuid_to_bytes(text)
            after = await self._apply(written, uuid, step)
            if pacer.is_due(after):
                await asyncio.sleep(0)
            self._work_bytes += len(after)
            if self._work_bytes > WORK_BYTES_MAX:
                raise too_large("rewrites too many bytes in its steps", WORK_BYTES_MAX)
            if (handle := written.handle) is not None and foreign_keys.covers(handle.collection):
                document = after if step.op == WriteOp.PUT else step.document
                self._related.append(Item.of(handle, step.op, uuid, document, None, written.names[uuid]))
                deletes_parent |= step.op == WriteOp.DELETE and foreign_keys.has_children(handle.collection)
        if deletes_parent:
            await self._cascade(context)

    def _count(self, operations: Sequence[TransactionItem]) -> None:
        check_limits(operations, limits := self._node.commands.limits)
        self._steps += len(operations)
        self._step_bytes += sum([len(operation.document) for operation in operations])
        if self._steps > _STEPS_MAX:
            raise too_large(f"has {self._steps} steps", _STEPS_MAX)
        if self._step_bytes > limits.atomic_bytes_max:
            raise too_large(f"writes {self._step_bytes} bytes", limits.atomic_bytes_max)

    def _add_collection(self, prefix: str, handle: CollectionHandle | None) -> None:
        self._collections[prefix] = written = _WrittenCollection(prefix, handle, unassigned_revision(self._prefix))
        if self.is_cached:
            written.maintain_indexes()

    async def _resolve(self, context: RequestContext, prefix: str) -> CollectionHandle | None:
        try:
            return await self._node.resolver.resolve(context, prefix, Action.WRITE)
        except ThemisServerError as error:
            if error.code not in MISSING:
                raise
            return None

    def _reader(self, context: RequestContext) -> Transaction:
        transaction = self._node.service.begin(context, _ANY_KEY)
        transaction.takes_locks = False
        return transaction

    async def _read_bases(self, context: RequestContext, steps: Sequence[_Step]) -> None:
        """Load the committed documents that are patched, or whose names a put keeps."""
        wanted = {
            written.pending.id.to_bytes(4) + uuid: written
            for (prefix, text), first in dict(reversed(steps)).items()
            if first.op == WriteOp.PATCH or (first.op == WriteOp.PUT and not first.name and text[_VERSION_DIGIT] == "5")
            if (written := self._collections[prefix]).handle and (uuid := uuid_to_bytes(text)) not in written.names
        }
        found, pacer = await self._reader(context).read(list(wanted)) if wanted else (), Pacer()
        for (key, written), stored in zip(wanted.items(), found, strict=True):
            version, name, at = (0, "", 0) if stored is None else values.parse_header(stored)
            written.store(key[4:], stored and stored[at:], name)
            written.pending.bases[key[4:]] = version
            if pacer.is_due(stored):
                await asyncio.sleep(0)

    async def _apply(self, written: _WrittenCollection, uuid: bytes, step: TransactionItem) -> bytes:
        """Store the document after a step, and return it; empty after a delete."""
        if step.op == WriteOp.DELETE:
            written.store(uuid, None)
            return b""
        write, commands = Write(step.op, 0, uuid, step.document, name=step.name), self._node.commands
        collection = None if written.handle is None else written.handle.collection
        bytes_max = commands.limits.document_bytes_max
        if collection is not None and not may_complete(collection.schema, step.op, step.document):
            collection = None
        if step.op == WriteOp.PUT:
            if collection is not None:
                write = await validate_put(
                    collection, write, commands.now_ms(), bytes_max, is_update=step.is_update, enforce=False
                )
            written.store(uuid, document := with_normalized_ends(write).document, write.name)
            if write.document == step.document:
                written.pending.defaulted.discard(uuid)
            else:
                written.pending.defaulted.add(uuid)
            return document
        if (image := written.pending.images.get(uuid)) is None:
            raise entity_not_found(step.urn)
        before = values.document_of(image)
        if collection is not None:
            write, _ = await validate_patch(collection, write, values.pack(0, before), bytes_max, enforce=False)
        if len(document := document_after(before, with_normalized_ends(write))) > bytes_max:
            raise too_large(f"patches {step.urn} to {len(document)} bytes", bytes_max)
        written.store(uuid, document)
        return document

    async def _cascade(self, context: RequestContext) -> None:
        node, pacer = self._node, Pacer()
        self._cascades = self._cascades or node.foreign_keys.pending_cascades(node.commands, node.last_write)
        items, self._related = self._related, []
        try:
            states = await node.foreign_keys.extend(self._cascades, self._reader(context), items)
        except Retry:
            raise read_conflict("a foreign key") from None
        for state in states:
            if (prefix := state.handle.collection.prefix.text) not in self._collections:
                self._add_collection(prefix, state.handle)
            self._collections[prefix].store(state.uuid, state.document, state.name)
            if pacer.is_due(state.document):
                await asyncio.sleep(0)
