"""Keeps foreign keys true in a transaction: cascades its deletes, and checks its new references.

Foreign keys hold at the commit. A sequential transaction has done 1 to 3 for each of its steps (see `sequential`):

    1  cascade     lock the deleted parents, then find and delete their children; repeat for those
    2  set null    in the children that are left
    3  restrict    reject a delete whose children are left
    4  check       every new reference has a parent, which stays locked (shared) until the commit

A reference that a write leaves as it was needs no check: the write is conditional on the child's version, and whoever
deletes the parent finds the child.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Awaitable, Container, Iterable, Mapping, Sequence
from functools import partial
from itertools import islice
from typing import Final, NamedTuple

import orjson

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.commands import PRESENT, CommandBuilder
from themis_server.gateway.features import Feature, is_enabled, require
from themis_server.gateway.resolve import Action, CollectionHandle
from themis_server.gateway.shards import Shards
from themis_server.gateway.transactions.foreign_keys import violations
from themis_server.gateway.transactions.foreign_keys.children import IndexNotReady, candidates
from themis_server.gateway.transactions.foreign_keys.pending_cascades import LastWrite, PendingCascades
from themis_server.gateway.transactions.foreign_keys.sequential import SequentialWriter
from themis_server.gateway.transactions.steps import EntityState
from themis_server.gateway.transactions.transaction import Item, Retry, RowChange, Transaction
from themis_server.gateway.validation import validate_patch
from themis_server.metadata.catalog import Catalog, Collection
from themis_server.metadata.foreign_keys import ForeignKey, ForeignKeys, InvalidReference, Reference
from themis_server.metadata.schemas import OnDelete
from themis_server.statemachine.command import Write, WriteOp
from themis_server.storage import values

_YIELD_EVERY: Final = 200

_Rows = Mapping[bytes, RowChange]
"""By entity key."""


class ForeignKeyConstraint:
    """The `Constraint` for all foreign keys and graphs with integrity."""

    def __init__(self, catalog_sync: CatalogSync, shards: Shards, document_bytes_max: int) -> None:
        self._catalog_sync = catalog_sync
        self._catalog = catalog_sync.catalog
        self._shards = shards
        self._document_bytes_max = document_bytes_max

    def covers(self, collection: Collection) -> bool:
        """Whether a collection holds children or parents."""
        keys = self._catalog.foreign_keys
        return collection.id in keys.by_child or collection.id in keys.by_parent

    async def enforce(self, transaction: Transaction) -> None:
        """Add cascades and checks to a transaction, and reject the items that would leave an orphan."""
        enforcement = _Enforcement(self._catalog, self._shards, transaction, self._document_bytes_max)
        await self._run(transaction, enforcement.run())

    async def write_in_order(self, transaction: Transaction, items: Sequence[Item], *, may_defer: bool = False) -> None:
        """Buffer the steps of a sequential transaction, with the referential actions of each."""
        keys = self._catalog.foreign_keys
        handle = partial(_child_handle, self._catalog, keys, transaction)
        writer = SequentialWriter(keys, self._shards, transaction, handle)
        await self._run(transaction, writer.write(items, may_defer=may_defer))

    async def outcome_of(self, transaction: Transaction, items: Sequence[Item]) -> list[EntityState]:
        """Return the entities that the steps of a sequential transaction change, also by cascades."""
        keys = self._catalog.foreign_keys
        handle = partial(_child_handle, self._catalog, keys, transaction)
        changed: list[EntityState] = []

        async def replay() -> None:
            changed.extend(await SequentialWriter(keys, self._shards, transaction, handle).outcome(items))

        await self._run(transaction, replay())
        return changed

    def pending_cascades(self, commands: CommandBuilder, last_write: LastWrite) -> PendingCascades:
        """Return an empty replay for an open transaction, under the current `keys`."""
        return PendingCascades(
            self.keys, self._shards, commands, partial(_child_handle, self._catalog, self.keys), last_write
        )

    async def extend(self, cascades: PendingCascades, reader: Transaction, items: Sequence[Item]) -> list[EntityState]:
        """Like `outcome_of`, for further steps of an open transaction."""
        changed: list[EntityState] = []

        async def replay() -> None:
            changed.extend(await cascades.extend(reader, items))

        await self._run(reader, replay())
        return changed

    @property
    def keys(self) -> ForeignKeys:
        """All foreign keys; another object after each change."""
        return self._catalog.foreign_keys

    def has_children(self, collection: Collection) -> bool:
        """Whether a foreign key refers to a collection."""
        return collection.id in self._catalog.foreign_keys.by_parent

    async def _run(self, transaction: Transaction, work: Awaitable[None]) -> None:
        keys, unbuilt = self._catalog.foreign_keys, None
        try:
            await work
        except IndexNotReady as error:
            unbuilt = error.key
        if unbuilt is None and not transaction.failures:
            return
        # No shard sees a refused write, so none can tell this node that the foreign key has been removed.
        await self._catalog_sync.confirm_if_available()
        if self._catalog.foreign_keys is not keys:
            raise Retry
        if unbuilt is not None:
            raise not_ready(f"the index for {unbuilt} is still being built; nothing was deleted, so retry")


class _Child(NamedTuple):
    """A committed child of a deleted parent."""

    entity_key: bytes
    id: str
    parent_key: bytes
    parent: RowChange


class _Enforcement:
    """The work for one attempt of a transaction, under one state of the catalog."""

    def __init__(self, catalog: Catalog, shards: Shards, transaction: Transaction, document_bytes_max: int) -> None:
        self.keys = catalog.foreign_keys
        self._catalog = catalog
        self._shards = shards
        self._transaction = transaction
        self._document_bytes_max = document_bytes_max
        self._has_cascaded = False

    async def run(self) -> None:
        transaction = self._transaction
        if deleted := self._deleted_parents([one for one in transaction.changes if one not in transaction.cascaded]):
            committed = zip(deleted.values(), await transaction.read(list(deleted)), strict=True)
            try:
                await self._delete(deleted)
            except ThemisServerError as error:
                if error.code != ErrorCode.TRANSACTION_TOO_LARGE:
                    raise
                for parent, stored in islice(committed, None if transaction.is_independent else 1):
                    version = values.version_of(stored or b"")
                    transaction.reject(parent.origin, violations.with_cascades(error, version=version))
        # After a failure, a parent that looks deleted may stay.
        if not transaction.failures:
            await self._check_new_references()
        for origin in list(transaction.failures):
            transaction.reject_dependents(origin)

    # Deleting parents

    def _deleted_parents(self, entity_keys: Iterable[bytes]) -> dict[bytes, RowChange]:
        changes = [(entity_key, self._transaction.changes[entity_key]) for entity_key in entity_keys]
        return {
            entity_key: change
            for entity_key, change in changes
            if change.after is None and change.before is not None and change.collection.id in self.keys.by_parent
        }

    def _by_key(self, parents: _Rows, on_delete: OnDelete) -> Iterable[tuple[ForeignKey, _Rows]]:
        grouped: dict[ForeignKey, dict[bytes, RowChange]] = {}
        for entity_key, parent in parents.items():
            for key in self.keys.by_parent[parent.collection.id]:
                if key.on_delete == on_delete:
                    grouped.setdefault(key, {})[entity_key] = parent
        return grouped.items()

    async def _delete(self, requested: _Rows) -> None:
        deleted, level, depth = dict(requested), requested, 0
        while level:
            await self._transaction.lock(level)
            cascaded = await self._cascade(level)
            depth += 1
            if cascaded:
                violations.check_depth(depth)
            level = self._deleted_parents(cascaded)
            deleted |= level
        for key, parents in self._by_key(deleted, OnDelete.SET_NULL):
            await self._set_null(key, parents)
        for key, parents in self._by_key(deleted, OnDelete.RESTRICT):
            await self._restrict(key, parents)

    async def _cascade(self, level: _Rows) -> list[bytes]:
        cascaded: list[bytes] = []
        for key, parents in self._by_key(level, OnDelete.CASCADE):
            async for children in self._children(key, parents):
                await self._write(key, children, WriteOp.DELETE, b"")
                cascaded += [child.entity_key for child in children]
        return cascaded

    async def _set_null(self, key: ForeignKey, parents: _Rows) -> None:
        patch, transaction = key.removal_patch(), self._transaction
        async for children in self._children(key, parents):
            collection, valid = self._handle(key).collection, []
            committed = await transaction.read([child.entity_key for child in children])
            for child, stored in zip(children, committed, strict=True):
                change = transaction.changes.get(child.entity_key)
                current = stored if change is None else values.pack(0, change.after or b"")
                write = Write(WriteOp.PATCH, key.child, child.entity_key[4:], patch)
                try:
                    await validate_patch(collection, write, current, self._document_bytes_max)
                except ThemisServerError as error:
                    if error.code == ErrorCode.NOT_READY:
                        raise
                    transaction.reject(child.parent.origin, _undeletable(key, child, error))
                else:
                    valid.append(child)
            await self._write(key, valid, WriteOp.PATCH, patch)

    async def _restrict(self, key: ForeignKey, parents: _Rows) -> None:
        transaction, restricted = self._transaction, set[bytes]()
        async for children in self._children(key, parents, restricted):
            for child in children:
                restricted.add(child.parent_key)
                transaction.reject(child.parent.origin, _undeletable(key, child))

    async def _children(
        self, key: ForeignKey, parents: _Rows, skipped: Container[bytes] = ()
    ) -> AsyncIterator[list[_Child]]:
        """Yield the committed children of parents, except those that the transaction has deleted or moved."""
        transaction = self._transaction
        async for entity_keys in candidates(self._shards, key, parents, skipped):
            children: dict[bytes, _Child] = {}
            for entity_key, stored in zip(entity_keys, await transaction.read(entity_keys), strict=True):
                change = transaction.changes.get(entity_key)
                reference = None if stored is None else key.valid_reference(values.document_of(stored))
                if stored is None or reference is None or reference.parent not in parents:
                    # The attempt may have read it before the parent was locked, and it may have become a child since.
                    transaction.stage(_check(entity_key, (0 if stored is None else values.version_of(stored),)))
                    continue
                child_id = violations.id_of(key.child_name, values.name_of(stored), entity_key[4:])
                child = _Child(entity_key, child_id, reference.parent, parents[reference.parent])
                if change is None or _is_same(reference, key.valid_reference(change.after)):
                    children[entity_key] = child
                elif key.on_delete == OnDelete.RESTRICT and transaction.is_independent and not self._has_cascaded:
                    dependent = child.parent.origin, _undeletable(key, child)
                    transaction.dependents.setdefault(change.origin, []).append(dependent)
            if children:
                yield list(children.values())

    def _handle(self, key: ForeignKey) -> CollectionHandle:
        return _child_handle(self._catalog, self.keys, self._transaction, key)

    async def _write(self, key: ForeignKey, children: list[_Child], op: WriteOp, document: bytes) -> None:
        self._has_cascaded = True
        handle = self._handle(key)
        items = [Item.of(handle, op, child.entity_key[4:], document) for child in children]
        await self._transaction.write(items, [child.parent.origin for child in children])

    # Writing children

    async def _check_new_references(self) -> None:
        transaction, references = self._transaction, await self._new_references()
        checks: dict[bytes, tuple[int, ...]] = {}
        parent_keys = [reference.parent for _, _, reference in references]
        found = zip(references, await transaction.read(parent_keys), strict=True)
        for count, ((child, key, reference), stored) in enumerate(found, 1):
            if count % _YIELD_EVERY == 0:
                await asyncio.sleep(0)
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
            elif key.needs_stored_name(reference):
                checks[reference.parent] = (values.version_of(stored),)
            else:
                checks.setdefault(reference.parent, PRESENT)
        for entity_key, expect in checks.items():
            transaction.stage(_check(entity_key, expect))

    async def _new_references(self) -> list[tuple[RowChange, ForeignKey, Reference]]:
        transaction, references = self._transaction, list[tuple[RowChange, ForeignKey, Reference]]()
        for count, child in enumerate(transaction.changes.values(), 1):
            if count % _YIELD_EVERY == 0:
                await asyncio.sleep(0)
            keys = self.keys.by_child.get(child.collection.id)
            if child.after is None or not keys:
                continue
            after = orjson.loads(child.after)
            for key in keys:
                try:
                    reference = key.reference(after)
                except InvalidReference as error:
                    child_id = violations.id_of(key.child_name, child.name, child.uuid)
                    transaction.reject(
                        child.origin, violations.violation(key, f"{child_id} cannot be written: {error}", child_id)
                    )
                    continue
                if reference is not None and not _is_same(reference, key.valid_reference(child.before)):
                    references.append((child, key, reference))
        topology = self._shards.routing.topology.current
        if not is_enabled(Feature.HASHED_ROW_KEYS, topology) and any(one.is_hashed for _, _, one in references):
            require(Feature.HASHED_ROW_KEYS, topology)
        return references


def _child_handle(catalog: Catalog, keys: ForeignKeys, transaction: Transaction, key: ForeignKey) -> CollectionHandle:
    if catalog.foreign_keys is not keys or (collection := catalog.by_id.get(key.child)) is None:
        raise Retry
    return CollectionHandle(transaction.context, collection.prefix.text, Action.WRITE, collection, catalog.revision)


def _is_same(reference: Reference, other: Reference | None) -> bool:
    return other is not None and reference.values == other.values


def _check(entity_key: bytes, expect: tuple[int, ...]) -> Write:
    return Write(WriteOp.CHECK, int.from_bytes(entity_key[:4]), entity_key[4:], b"", expect)


def _orphan(key: ForeignKey, child: RowChange, reference: Reference, problem: str) -> ThemisServerError:
    return violations.orphan(key, violations.id_of(key.child_name, child.name, child.uuid), reference.id, problem)


def _undeletable(key: ForeignKey, child: _Child, cause: ThemisServerError | None = None) -> ThemisServerError:
    parent = violations.id_of(child.parent.collection.name, child.parent.name, child.parent.uuid)
    return violations.undeletable(key, child.id, parent, cause)
