"""Applies the writes of a transaction in memory, with their defaults and referential actions.

It serves the commit in every mode, and the statements of an open transaction. As with deferred constraints in SQL,
cascade and set null act at once, and violations count only if they remain at the end. A child that restricts a delete
must be deleted, moved or put again; putting the parent again is not enough.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterator, Mapping
from itertools import chain
from typing import Final

from themis_server.errors import ThemisServerError
from themis_server.gateway.documents.commands import CommandBuilder
from themis_server.gateway.documents.typed_puts import TypedPut, complete_put
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.transactions.foreign_keys import violations
from themis_server.gateway.transactions.foreign_keys.children import ChildLink
from themis_server.gateway.transactions.foreign_keys.committed_children import CommittedChildren
from themis_server.gateway.transactions.items import ItemFailure
from themis_server.gateway.transactions.steps import EntityState
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.gateway.transactions.write_buffer import too_large
from themis_server.metadata.catalog.foreign_keys import ForeignKey, ForeignKeys, Reference
from themis_server.schema.cascades import Cascade, OnDelete
from themis_server.security.restrictions import Restriction
from themis_server.statemachine.commands.command import Write, WriteOp
from themis_server.storage import values

_WORK_BYTES_MAX: Final = 1 << 30
"""A small patch of a large document costs the size of the document."""
_STEP_BYTES: Final = 2048
_YIELD_BYTES: Final = 256 << 10


class Replay:
    """Entities are given by their keys, and requested writes by their positions, the *origins*."""

    def __init__(self, commands: CommandBuilder, committed: CommittedChildren | None) -> None:
        """Without `committed`, deletes have no referential actions."""
        self.committed = committed
        self.loads_children = True
        """If False, the owner loads the children of the `deleted` afterwards, and starts again if there are any."""
        self.states: dict[bytes, EntityState] = {}
        self.changed: dict[bytes, EntityState] = {}
        """The entities that steps and their cascades were applied to."""
        self.deleted: dict[bytes, int] = {}
        """The origin of the first delete of each parent."""
        self.released: list[ChildLink] = []
        """Set by `violations`: the children that would restrict a delete, had they not been written."""
        self.patches_detached_child = False
        """Whether a step patched a child after set null had removed its reference."""
        self.work_bytes = 0
        self._yield_at_bytes = _YIELD_BYTES
        self._commands = commands
        self._unindexed: dict[bytes, None] = {}
        """References are parsed only once a parent is deleted."""
        self._indexed: set[bytes] = set()
        self._children: dict[bytes, dict[tuple[ForeignKey, bytes], ChildLink]] = {}
        """Of the `_indexed` entities, by parent, since that was last deleted. Some may have moved on."""
        self._actions: dict[bytes, list[tuple[ChildLink, int]]] = {}
        """By child, the referential actions that no later step has undone, each with its origin."""

    def add(self, entity_key: bytes, state: EntityState) -> None:
        """Make an entity known before its first step."""
        self.states[entity_key] = state
        self._unindexed[entity_key] = None

    async def apply(
        self, entity_key: bytes, write: Write, origin: int, restriction: Restriction | None
    ) -> ItemFailure | None:
        """Apply a step to a known entity that is not hidden, or return why that is impossible."""
        state = self.changed[entity_key] = self.states[entity_key]
        before = state.document
        if isinstance(write, TypedPut):
            bytes_max = self._commands.limits.document_bytes_max
            try:
                write = await complete_put(state.collection, write, state.stored, restriction, bytes_max)
            except ThemisServerError as error:
                return error
        if restriction is None:
            failure = await state.apply(write, origin, self._commands)
        else:
            failure = await state.apply_restricted(write, origin, self._commands, restriction)
        if failure is not None:
            return failure
        self._unindexed[entity_key] = None
        if entity_key in self._actions and write.op != WriteOp.CHECK:
            self._undo_actions(entity_key, write)
        if self._is_due(state):
            await asyncio.sleep(0)
        if before and state.document is None and self.committed and self.committed.keys.referring_to(entity_key):
            self._record_if_new(self.committed, entity_key, before)
            await self.cascade({entity_key: origin})
        return None

    def _record_if_new(self, committed: CommittedChildren, parent: bytes, document: bytes | None) -> None:
        if document and not (state := self.states[parent]).version:
            committed.new_parents[parent] = values.pack(0, document, state.name)

    def _undo_actions(self, entity_key: bytes, write: Write) -> None:
        actions, kept = self._actions.pop(entity_key), []
        for child, origin in actions if write.op == WriteOp.PATCH else ():
            is_detached, reference = child.on_delete != OnDelete.RESTRICT, self._reference_now(child)
            self.patches_detached_child |= is_detached
            if is_detached or (reference and reference.parent == child.parent):
                kept.append((child, origin))
        self._actions[entity_key] = kept

    def _is_due(self, state: EntityState) -> bool:
        """Count the work on a document; return whether to let other requests run."""
        self.work_bytes += _STEP_BYTES + len(state.document or b"")
        if self.work_bytes < self._yield_at_bytes:
            return False
        if self.work_bytes > _WORK_BYTES_MAX:
            raise too_large("rewrites too many bytes in its steps", _WORK_BYTES_MAX)
        self._yield_at_bytes = self.work_bytes + _YIELD_BYTES
        return True

    async def cascade(self, deleted: Mapping[bytes, int]) -> None:
        """Apply the referential actions of known entities that are deleted at the same time, given their origins."""
        committed, cascade = self.committed, Cascade[ChildLink]()
        assert committed is not None
        await self._index(committed.keys)
        for level in cascade.levels(deleted):
            violations.check_depth(cascade.depth)
            for entity_key, origin in level.items() if cascade.depth else ():
                state = self.changed[entity_key] = self.states[entity_key]
                self._record_if_new(committed, entity_key, state.document)
                state.delete(origin)
            if self.loads_children:
                await committed.load(level, self.states)
            for child in self._take_children(committed, level):
                self._actions.setdefault(child.key, []).append((child, level[child.parent]))
                cascade.follow(child)
                if self._is_due(self.states[child.key]):
                    await asyncio.sleep(0)
        for child, origin in cascade.survivors():
            if child.on_delete == OnDelete.SET_NULL and self._holds(child):  # foreign keys may share a field
                state = self.changed[child.key] = self.states[child.key]
                await state.detach(child.foreign_key, self.states[child.parent].id, origin, self._commands)
                if self._is_due(state):
                    await asyncio.sleep(0)

    def _take_children(self, committed: CommittedChildren, level: Mapping[bytes, int]) -> Iterator[ChildLink]:
        for parent in filter(committed.keys.referring_to, level):
            loaded = [] if parent in self.deleted else committed.by_parent.get(parent, [])
            self.deleted.setdefault(parent, level[parent])
            yield from filter(self._holds, self._children.pop(parent, {}).values())
            for child in loaded:
                if child.key not in self.states:
                    self.states[child.key] = EntityState(
                        committed.collection(child.foreign_key.child), child.key[4:], child.stored
                    )
                if child.key not in self._indexed and self._holds(child):
                    yield child

    async def _index(self, keys: ForeignKeys) -> None:
        pacer = Pacer()
        for entity_key in self._unindexed:
            state = self.states[entity_key]
            for key in keys.by_child.get(state.collection.id, ()) if state.collection else ():
                if reference := key.valid_reference(state.document):
                    child = ChildLink(entity_key, key, reference)
                    self._children.setdefault(reference.parent, {})[key, entity_key] = child
            if pacer.is_due(state.document):
                await asyncio.sleep(0)
        self._indexed.update(self._unindexed)
        self._unindexed.clear()

    def _holds(self, child: ChildLink) -> bool:
        """Whether a child still has its reference."""
        state = self.states.get(child.key)
        return state is None or state.origin is None or child.foreign_key.holds(child.reference, state.document)

    async def buffer(self, transaction: Transaction, handles: dict[int, CollectionHandle]) -> None:
        """Give a transaction the net write of each `changed` entity. `handles` has the collections of the steps."""
        items = []
        for state in self.changed.values():
            assert state.collection is not None
            if self.committed is not None and state.collection.id not in handles:
                handles[state.collection.id] = self.committed.handle(state.collection)
            items.append(state.net_write(handles[state.collection.id]))
        transaction.cascaded.update(self.deleted)
        await transaction.write(items, [state.origin or 0 for state in self.changed.values()], is_evaluated=True)

    async def violations(self) -> list[tuple[int, ItemFailure]]:
        """Return the origins that have left a violation behind, with the reasons. New references are not checked."""
        found: list[tuple[int, ItemFailure]] = [one.violation for one in self.changed.values() if one.violation]
        if self.committed is None or not self.deleted:
            return found
        for child, origin in chain.from_iterable(self._actions.values()):
            if child.on_delete == OnDelete.RESTRICT and self._reference_now(child):
                found.append((origin, self.restriction(child)))
        await self._index(self.committed.keys)
        for parent in [one for one in self.deleted if self.states[one].document is None]:
            for child in filter(self._holds, self._children.get(parent, {}).values()):
                state = self.states[child.key]
                orphan = violations.orphan(child.foreign_key, state.id, child.reference.id, violations.DELETED)
                found.append((state.origin or 0, orphan))
        restricted = set[bytes]()
        async for child in self.committed.restricting(self.deleted, restricted):
            if child.key not in self._indexed and self._holds(child):
                restricted.add(child.parent)
                found.append((self.deleted[child.parent], self.restriction(child)))
            else:
                self.released.append(child)
        return found

    def restriction(self, child: ChildLink) -> ThemisServerError:
        """Return the error for a child that prevents the delete of its parent."""
        return violations.undeletable(
            child.foreign_key, self.states.get(child.key, child).id, self.states[child.parent].id
        )

    def lost_children(self) -> list[tuple[ChildLink, int]]:
        """Return the children that were deleted or detached for a parent that exists again, each with the origin."""
        return [
            (child, origin)
            for child, origin in chain.from_iterable(self._actions.values())
            if child.on_delete != OnDelete.RESTRICT
            and self.states[child.parent].document is not None
            and not self._reference_now(child)
        ]

    def _reference_now(self, child: ChildLink) -> Reference | None:
        return child.foreign_key.valid_reference(self.states[child.key].document)
