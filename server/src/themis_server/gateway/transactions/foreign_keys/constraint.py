"""Keeps foreign keys true in a transaction: cascades its deletes, and checks its new references.

Foreign keys hold at the commit. All deletes cascade at the same time, unless a sequential transaction has done that
step by step. Then every new reference must have a parent, which stays locked (shared) until the commit.

A reference that a write leaves as it was needs no check: the write is conditional on the child's version, and whoever
deletes the parent finds the child.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Mapping, Sequence
from itertools import islice
from typing import Final, TypeVar

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.documents.commands import PRESENT
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.foreign_keys import violations
from themis_server.gateway.transactions.foreign_keys.children import IndexNotReady
from themis_server.gateway.transactions.foreign_keys.committed_children import (
    CommittedChildren,
    LastWrite,
    ValidatedChildren,
)
from themis_server.gateway.transactions.foreign_keys.sequential import SequentialWriter
from themis_server.gateway.transactions.items import Item, RowChange
from themis_server.gateway.transactions.replay import Replay
from themis_server.gateway.transactions.steps import EntityState
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.gateway.transactions.write_buffer import Retry
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.foreign_keys import ForeignKey, ForeignKeys, InvalidReference, Reference
from themis_server.statemachine.commands.command import Write, WriteOp
from themis_server.storage import exact_json, values

_YIELD_EVERY: Final = 200
_CHECK: Final = int(WriteOp.CHECK)

T = TypeVar("T")


class ForeignKeyConstraint:
    """The `Constraint` for all foreign keys and graphs with integrity."""

    def __init__(self, catalog_sync: CatalogSync, shards: Shards) -> None:
        self._catalog_sync = catalog_sync
        self._catalog = catalog_sync.catalog
        self._shards = shards

    def covers(self, collection: Collection) -> bool:
        """Whether a collection holds children or parents."""
        keys = self._catalog.foreign_keys
        return collection.id in keys.by_child or collection.id in keys.by_parent

    async def enforce(self, transaction: Transaction) -> None:
        """Add cascades and checks to a transaction, and reject the items that would leave an orphan."""
        await self.run(transaction, _Enforcement(self._catalog, self._shards, transaction).run())

    async def check_references(self, transaction: Transaction) -> None:
        """Like `enforce`, without the referential actions of deletes."""
        await _Enforcement(self._catalog, self._shards, transaction).check_new_references()

    async def write_in_order(self, transaction: Transaction, items: Sequence[Item], *, may_defer: bool = False) -> None:
        """Buffer the steps of a sequential transaction, with the referential actions of each."""
        writer = SequentialWriter(CommittedChildren(self._catalog, self._shards, transaction), items)
        await self.run(transaction, writer.write(may_defer=may_defer))

    async def preview(self, transaction: Transaction, items: Sequence[Item]) -> dict[str, int]:
        """Return the committed version, by URN, of each entity that the cascades of some steps remove."""
        writer = SequentialWriter(CommittedChildren(self._catalog, self._shards, transaction), items)
        return await self.run(transaction, writer.cascaded())

    def validated_children(self, reader: Transaction, last_write: LastWrite) -> ValidatedChildren:
        """Return the source of children for an open transaction, under the current `keys`."""
        return ValidatedChildren(self._catalog, self._shards, reader, last_write)

    @property
    def keys(self) -> ForeignKeys:
        """All foreign keys; another object after each change."""
        return self._catalog.foreign_keys

    def has_children(self, collection: Collection) -> bool:
        """Whether a foreign key refers to a collection."""
        return collection.id in self._catalog.foreign_keys.by_parent

    async def run(self, transaction: Transaction, work: Awaitable[T]) -> T:
        """Do work under the current `keys`. Raises `Retry` if it fails and they turn out to have changed."""
        keys = self._catalog.foreign_keys
        try:
            result = await work
        except IndexNotReady as error:
            await self.confirm(keys)
            raise error.reported(transaction.viewer) from None
        if transaction.failures:
            await self.confirm(keys)
        return result

    async def confirm(self, keys: ForeignKeys) -> None:
        """Raise `Retry` if `keys` are outdated. No shard sees a refused write, so none can tell this node."""
        await self._catalog_sync.confirm_if_available()
        if self._catalog.foreign_keys is not keys:
            raise Retry


class _Enforcement:
    """The work for one attempt of a transaction, under one state of the catalog."""

    def __init__(self, catalog: Catalog, shards: Shards, transaction: Transaction) -> None:
        self.keys = catalog.foreign_keys
        self._catalog = catalog
        self._shards = shards
        self._transaction = transaction

    async def run(self) -> None:
        transaction = self._transaction
        if deleted := {
            entity_key: change.origin
            for entity_key, change in transaction.changes.items()
            if change.after is None and change.before is not None
            if change.collection.id in self.keys.by_parent and entity_key not in transaction.cascaded
        }:
            try:
                await self._delete(deleted)
            except ThemisServerError as error:
                if error.code != ErrorCode.TRANSACTION_TOO_LARGE:
                    raise
                committed = zip(deleted.values(), await transaction.read(list(deleted)), strict=True)
                for origin, stored in islice(committed, None if transaction.is_independent else 1):
                    version = values.version_of(stored or b"")
                    transaction.reject(origin, violations.with_cascades(error, version=version))
        # After a failure, a parent that looks deleted may stay.
        if not transaction.failures:
            await self.check_new_references()
        for origin in list(transaction.failures):
            transaction.reject_dependents(origin)

    async def _delete(self, deleted: Mapping[bytes, int]) -> None:
        transaction, changes = self._transaction, self._transaction.changes
        replay = Replay(transaction.commands, CommittedChildren(self._catalog, self._shards, transaction))
        # These are no steps, so cascades follow only committed references. A new one to a deleted parent is an orphan.
        for (entity_key, change), stored in zip(changes.items(), await transaction.read(list(changes)), strict=True):
            state = replay.states[entity_key] = EntityState(change.collection, change.uuid, stored)
            state.name, state.document, state.origin = change.name, change.after, change.origin
        await replay.cascade(deleted)
        await replay.buffer(transaction, {})
        for origin, failure in await replay.violations():
            transaction.reject(origin, failure)
        for child in replay.released if transaction.is_independent and not replay.changed else ():
            dependent = deleted[child.parent], replay.restriction(child)
            transaction.dependents.setdefault(changes[child.key].origin, []).append(dependent)

    async def check_new_references(self) -> None:
        transaction, references = self._transaction, await self._new_references()
        checks: dict[bytes, tuple[int, ...]] = {}
        parent_keys = [reference.parent for _, _, reference in references]
        found = zip(references, await transaction.read(parent_keys), strict=True)
        viewer = transaction.viewer if references else None
        for count, ((child, key, reference), stored) in enumerate(found, 1):
            if count % _YIELD_EVERY == 0:
                await asyncio.sleep(0)
            if viewer is not None and stored is not None and not viewer.sees_parent(key, reference, stored):
                transaction.reject(child.origin, _orphan(key, child, reference, "does not exist"))
                continue
            change = transaction.changes.get(reference.parent)
            if change is not None:
                name, document = change.name, change.after
            else:
                name, document = ("", None) if stored is None else (values.name_of(stored), values.document_of(stored))
            if document is None:
                problem = "does not exist" if stored is None else violations.DELETED
                transaction.reject(child.origin, _orphan(key, child, reference, problem))
            elif not key.matches(reference, name, document):
                problem = f"is stored under the key {name or uuid_from_bytes(reference.parent[4:])!r}; spell it so"
                transaction.reject(child.origin, _orphan(key, child, reference, problem))
            elif stored is None:
                if change is not None and transaction.is_independent:
                    dependent = child.origin, _orphan(key, child, reference, "does not exist")
                    transaction.dependents.setdefault(change.origin, []).append(dependent)
            elif key.needs_stored_name(reference) or (viewer and viewer.parent_restriction(key, reference)):
                checks[reference.parent] = (values.version_of(stored),)
            else:
                checks.setdefault(reference.parent, PRESENT)
        for entity_key, expect in checks.items():
            transaction.buffer(_check(entity_key, expect))

    async def _new_references(self) -> list[tuple[RowChange, ForeignKey, Reference]]:
        transaction, references = self._transaction, list[tuple[RowChange, ForeignKey, Reference]]()
        for count, child in enumerate(transaction.changes.values(), 1):
            if count % _YIELD_EVERY == 0:
                await asyncio.sleep(0)
            keys = self.keys.by_child.get(child.collection.id)
            if child.after is None or not keys:
                continue
            after = exact_json.decode_value(child.after)
            for key in keys:
                try:
                    reference = key.reference(after)
                except InvalidReference as error:
                    child_id = violations.id_of(key.child_name, child.name, child.uuid)
                    transaction.reject(
                        child.origin, violations.violation(key, f"{child_id} cannot be written: {error}", child_id)
                    )
                    continue
                if reference is not None and (child.before is None or not key.holds(reference, child.before)):
                    references.append((child, key, reference))
        return references


def _check(entity_key: bytes, expect: tuple[int, ...]) -> Write:
    return Write(_CHECK, int.from_bytes(entity_key[:4]), entity_key[4:], b"", expect)


def _orphan(key: ForeignKey, child: RowChange, reference: Reference, problem: str) -> ThemisServerError:
    return violations.orphan(key, violations.id_of(key.child_name, child.name, child.uuid), reference.id, problem)
