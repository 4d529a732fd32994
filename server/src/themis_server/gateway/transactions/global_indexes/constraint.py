"""Maintains global indexes: a transaction writes and deletes the copies of the documents that it changes."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from functools import lru_cache
from typing import Final

from themis_server.gateway.pacer import Pacer
from themis_server.gateway.transactions.items import DerivedWrite, RowChange
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import CopyState, IndexRecord
from themis_server.query.indexing.copies import Copy, CopyExtractor
from themis_server.statemachine.commands.command import Outcome, Write, WriteOp

_extractor: Final = lru_cache(1024)(CopyExtractor)


class GlobalIndexConstraint:
    """The `Constraint` of all global indexes. It must follow those that add or reject changes.

    Copies need no preconditions: whoever writes one holds the lock of its document.
    """

    def covers(self, collection: Collection) -> bool:
        """Whether a collection has copies."""
        return bool(collection.global_indexes)

    async def enforce(self, transaction: Transaction) -> None:
        """Stage the copies of all changes."""
        pacer = Pacer()
        for entity_key, change in transaction.changes.items():
            for index in change.collection.global_indexes:
                if pacer.is_due(max(change.before or b"", change.after or b"", key=len)):
                    await asyncio.sleep(0)
                transaction.derived += _writes(transaction, index, entity_key, change)


def _writes(transaction: Transaction, index: IndexRecord, entity_key: bytes, change: RowChange) -> list[DerivedWrite]:
    if index.copy_state == CopyState.LOADING:
        return []
    copy_of = _extractor(index.index, change.collection.namespace).copy_of
    old = copy_of(change.uuid, change.before)
    new = None if index.copy_state in (CopyState.DELETE_ONLY, CopyState.PURGING) else copy_of(change.uuid, change.after)
    writes = []
    if old is not None and (new is None or new.uuid != old.uuid):
        writes.append(DerivedWrite(Write(WriteOp.DELETE, index.copies, old.uuid, b"", emit_event=False)))
    if new is None:
        return writes
    placeholders, source, name = transaction.placeholders, transaction.writes[entity_key], change.name

    def complete(outcomes: Mapping[bytes, Outcome]) -> Write:
        final = new if placeholders is None else copy_of(source.uuid, placeholders.fill(source, outcomes).document)
        assert final is not None, "a version is not null"
        return put_copy(index, final, name, outcomes[entity_key].version)

    if new.is_whole or placeholders is not None:
        writes.append(DerivedWrite(put_copy(index, new, name), complete))
    elif new != old or change.is_renamed or index.copy_state != CopyState.READY:
        writes.append(DerivedWrite(put_copy(index, new, name)))
    return writes


def put_copy(index: IndexRecord, copy: Copy, name: str, version: int = 0) -> Write:
    """Return the write of a copy, given its document's name and version."""
    return Write(WriteOp.PUT, index.copies, copy.uuid, copy.encode(version), emit_event=False, name=name)
