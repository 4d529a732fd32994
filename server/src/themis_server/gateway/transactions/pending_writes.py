"""Computes the documents that a transaction's buffered writes leave, for its next statement to read.

Patches, defaults and cascades are applied as the commit will apply them. Constraints need hold only then.
"""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
from typing import Final

from themis_server._generated.urn import parse_prefix, uuid_to_bytes
from themis_server.errors import ThemisServerError, entity_not_found
from themis_server.gateway.commands import CommandBuilder
from themis_server.gateway.context import RequestContext
from themis_server.gateway.edge_endpoints import with_normalized_ends
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.resolve import Action, CollectionHandle, Resolver
from themis_server.gateway.transactions.foreign_keys.constraint import ForeignKeyConstraint
from themis_server.gateway.transactions.foreign_keys.sequential import WORK_BYTES_MAX
from themis_server.gateway.transactions.operations import TransactionItem, check_limits, parse_urns
from themis_server.gateway.transactions.read_set import MISSING, read_conflict
from themis_server.gateway.transactions.service import TransactionService
from themis_server.gateway.transactions.transaction import Item, Retry, Transaction, too_large
from themis_server.gateway.validation import validate_patch, validate_put
from themis_server.gateway.write import EntityWrite
from themis_server.query.transactions.pending import PendingCollection, PendingDocument
from themis_server.statemachine import patch
from themis_server.statemachine.command import Write, WriteOp
from themis_server.storage import values
from themis_server.storage.placement import PlacementKey

_ANY_KEY: Final = PlacementKey(bytes(16))
_ABSENT: Final = PendingDocument(None)
_VERSION_DIGIT: Final = 14
"""The position in a uuid that is 5 if it may belong to a name."""


class PendingWrites:
    """Replays the writes of open transactions."""

    def __init__(
        self,
        resolver: Resolver,
        service: TransactionService,
        foreign_keys: ForeignKeyConstraint,
        commands: CommandBuilder,
    ) -> None:
        self._resolver = resolver
        self._service = service
        self._foreign_keys = foreign_keys
        self._commands = commands

    async def replay(
        self, context: RequestContext, operations: Sequence[TransactionItem]
    ) -> tuple[list[PendingCollection], bool]:
        """Return the written documents, and whether a delete may have cascaded.

        Raises:
            ThemisServerError: the caller may not make a write, or it patches a missing entity.
        """
        check_limits(operations, self._commands.limits)
        steps = [one for one in await parse_urns(operations, may_repeat=True) if one[1].op != WriteOp.CHECK]
        handles = {prefix: await self._resolve(context, prefix) for prefix in {prefix for (prefix, _), _ in steps}}
        documents = await self._read_bases(context, handles, steps)
        items, pacer, work = list[Item](), Pacer(), 0
        has_cascades = any(
            step.op == WriteOp.DELETE
            and (handle := handles[prefix])
            and self._foreign_keys.has_children(handle.collection)
            for (prefix, _), step in steps
        )
        for (prefix, text), step in steps:
            handle, written, uuid = handles[prefix], documents[prefix], uuid_to_bytes(text)
            written[uuid] = after = await self._apply(handle, uuid, step, written.get(uuid, _ABSENT))
            if pacer.is_due(after.document):
                await asyncio.sleep(0)
            if (work := work + len(after.document or b"")) > WORK_BYTES_MAX:
                raise too_large("rewrites too many bytes in its steps", WORK_BYTES_MAX)
            if has_cascades and handle is not None and self._foreign_keys.covers(handle.collection):
                document = after.document or b"" if step.op == WriteOp.PUT else step.document
                items.append(Item(handle, EntityWrite(step.op, uuid, document, None, after.name)))
        if has_cascades:
            await self._cascade(context, items, documents)
        names = zip(map(parse_prefix, documents), documents.values(), strict=True)
        return [PendingCollection(one.namespace, one.collection, one.model, some) for one, some in names], has_cascades

    async def _resolve(self, context: RequestContext, prefix: str) -> CollectionHandle | None:
        try:
            return await self._resolver.resolve(context, prefix, Action.WRITE)
        except ThemisServerError as error:
            if error.code not in MISSING:
                raise
            return None

    def _reader(self, context: RequestContext) -> Transaction:
        transaction = self._service.begin(context, _ANY_KEY)
        transaction.takes_locks = False
        return transaction

    async def _read_bases(
        self,
        context: RequestContext,
        handles: dict[str, CollectionHandle | None],
        steps: Sequence[tuple[tuple[str, str], TransactionItem]],
    ) -> dict[str, dict[bytes, PendingDocument]]:
        """Return the committed documents that are patched, or whose names a put keeps; by URN prefix and uuid."""
        documents: dict[str, dict[bytes, PendingDocument]] = {prefix: {} for prefix in handles}
        wanted = {
            handle.collection.id.to_bytes(4) + uuid_to_bytes(uuid): prefix
            for (prefix, uuid), first in dict(reversed(steps)).items()
            if first.op == WriteOp.PATCH or (first.op == WriteOp.PUT and not first.name and uuid[_VERSION_DIGIT] == "5")
            if (handle := handles[prefix]) is not None
        }
        found = await self._reader(context).read(list(wanted)) if wanted else ()
        for (key, prefix), stored in zip(wanted.items(), found, strict=True):
            version, name, at = (0, "", 0) if stored is None else values.parse_header(stored)
            documents[prefix][key[4:]] = PendingDocument(stored and stored[at:], name, version)
        return documents

    async def _apply(
        self, handle: CollectionHandle | None, uuid: bytes, step: TransactionItem, before: PendingDocument
    ) -> PendingDocument:
        if step.op == WriteOp.DELETE:
            return PendingDocument(None, before.name)
        write = Write(step.op, 0, uuid, step.document, name=step.name)
        collection = None if handle is None else handle.collection
        bytes_max = self._commands.limits.document_bytes_max
        if collection is not None and (collection.schema is None or not collection.schema.has_defaults):
            collection = None
        if step.op == WriteOp.PUT:
            if collection is not None:
                now_ms = self._commands.now_ms()
                write = await validate_put(
                    collection, write, now_ms, bytes_max, is_update=step.is_update, enforce=False
                )
            document, has_new_defaults = with_normalized_ends(write).document, write.document != step.document
            return PendingDocument(document, write.name or before.name, before.base_version, has_new_defaults)
        if before.document is None:
            raise entity_not_found(step.urn)
        if collection is not None:
            write, _ = await validate_patch(
                collection, write, values.pack(0, before.document), bytes_max, enforce=False
            )
        if len(document := patch.merge(before.document, with_normalized_ends(write).document)) > bytes_max:
            raise too_large(f"patches {step.urn} to {len(document)} bytes", bytes_max)
        return PendingDocument(document, before.name, before.base_version, before.has_new_defaults)

    async def _cascade(
        self, context: RequestContext, items: Sequence[Item], documents: dict[str, dict[bytes, PendingDocument]]
    ) -> None:
        reader = self._reader(context)
        reader.updates = frozenset([item.entity_key for item in items])  # the puts have their defaults
        try:
            states = await self._foreign_keys.outcome_of(reader, items)
        except Retry:
            raise read_conflict("a foreign key") from None
        for state in states:
            written = documents.setdefault(state.handle.collection.prefix.text, {})
            has_new_defaults = written.get(state.uuid, _ABSENT).has_new_defaults
            written[state.uuid] = PendingDocument(state.document, state.name, state.version, has_new_defaults)
