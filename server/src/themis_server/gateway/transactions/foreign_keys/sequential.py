"""Buffers the net effect of a sequential transaction: its steps in order, each delete with its referential actions.

As with deferred constraints in SQL, cascade and set null act at once, and violations count only if they remain at the
commit. A child that restricts a delete must be deleted, moved or put again; putting the parent again is not enough.

In the mode auto the caller has not chosen a timing, so no data may be lost that cascading at the commit would keep.

The steps are replayed in memory, so that they need no round trip each. The committed children of the requested deletes
are loaded beforehand. If a replay deletes a parent whose children are not loaded, they are, and it is repeated.
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import AsyncIterator, Awaitable, Callable, Container, Iterable, Mapping, Sequence
from typing import Final, NamedTuple

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.commands import CommandBuilder
from themis_server.gateway.resolve import CollectionHandle
from themis_server.gateway.shards import Shards
from themis_server.gateway.transactions.foreign_keys import violations
from themis_server.gateway.transactions.foreign_keys.children import candidates
from themis_server.gateway.transactions.steps import EntityState
from themis_server.gateway.transactions.transaction import (
    WRITES_MAX,
    Item,
    ItemFailure,
    RowChange,
    Transaction,
    too_large,
)
from themis_server.metadata.foreign_keys import ForeignKey, ForeignKeys, Reference
from themis_server.metadata.schemas import OnDelete
from themis_server.statemachine.command import Write, WriteOp

WORK_BYTES_MAX: Final = 1 << 30
"""A small patch of a large document costs the size of the document."""
_STEP_BYTES: Final = 2048
_YIELD_BYTES: Final = 256 << 10


class CommittedEntity(NamedTuple):
    """An entity as it was read."""

    handle: CollectionHandle
    uuid: bytes
    stored: bytes | None


class SequentialWriter:
    """The work for one attempt of a transaction, under one state of the catalog."""

    def __init__(
        self,
        keys: ForeignKeys,
        shards: Shards,
        transaction: Transaction,
        child_handle: Callable[[ForeignKey], CollectionHandle],
    ) -> None:
        self._keys = keys
        self._shards = shards
        self._transaction = transaction
        self._child_handle = child_handle
        self._committed: dict[bytes, CommittedEntity] = {}
        """The entities of the steps, and the children that have been loaded."""
        self._loaded: set[bytes] = set()
        """The parents that are locked, and whose children are loaded."""

    async def write(self, items: Sequence[Item], *, may_defer: bool) -> None:
        """Buffer the effect of items, or reject the first that fails. `may_defer` is the mode auto."""
        transaction, related = self._transaction, self._keys.by_child.keys() | self._keys.by_parent.keys()
        counts = Counter([item.entity_key for item in items])
        steps = {
            at: item
            for at, item in enumerate(items)
            if counts[item.entity_key] > 1 or item.handle.collection.id in related
        }
        others = [at for at in range(len(items)) if at not in steps]
        await transaction.write([items[at] for at in others], others)
        await self._read(steps)
        try:
            await self._write_steps(steps, may_defer)
        except ThemisServerError as error:
            if error.code != ErrorCode.TRANSACTION_TOO_LARGE:
                raise
            transaction.reject(min(steps), violations.with_cascades(error) if self._loaded else error)

    async def outcome(self, items: Sequence[Item]) -> list[EntityState]:
        """Return the entities as items and their cascades leave them, up to the first that fails. Buffers no write."""
        steps = dict(enumerate(items))
        await self._read(steps)
        return [state for state in (await self._replay(steps)).states.values() if state.origin is not None]

    async def _read(self, steps: Mapping[int, Item]) -> None:
        found = await self._transaction.read([item.entity_key for item in steps.values()])
        for item, stored in zip(steps.values(), found, strict=True):
            self._committed[item.entity_key] = CommittedEntity(item.handle, item.write.uuid, stored)

    async def _write_steps(self, steps: Mapping[int, Item], may_defer: bool) -> None:
        transaction, replay = self._transaction, await self._replay(steps)
        failure = replay.failure() or await self._restriction(replay)
        if may_defer and replay.deleted and (failure or replay.patches_detached_child or replay.lost_children()):
            failure = None if failure else _ambiguous_rewrite(replay, steps)
            if failure is None:
                replay = await self._replay_without_actions(steps)
                failure = replay.failure()
        if failure:
            transaction.reject(*failure)
            return
        transaction.cascaded.update(replay.deleted)
        states = replay.states.values()
        origins = [state.origin or 0 for state in states]
        await transaction.write([state.net_write() for state in states], origins, is_evaluated=True)

    async def _restriction(self, replay: StepReplay) -> tuple[int, ItemFailure] | None:
        """Return a delete that an unwritten child restricts."""
        async for key, child, parent in self._children(replay.deleted, (OnDelete.RESTRICT,), replay.states):
            return parent.origin, violations.undeletable(key, EntityState(*child).id, _id(parent))
        return None

    async def _replay_without_actions(self, steps: Mapping[int, Item]) -> StepReplay:
        """Compute the net writes, whose deletes the constraint then cascades like those of any transaction."""
        replay = StepReplay(ForeignKeys(), self._transaction.commands, ReplayBudget())
        entities = {item.entity_key: self._committed[item.entity_key] for item in steps.values()}
        await replay.add(entities, self._transaction.updates)
        await replay.run(steps)
        return replay

    async def _replay(self, steps: Mapping[int, Item]) -> StepReplay:
        written = {item.entity_key for item in steps.values() if item.write.op != WriteOp.CHECK}
        parents = self._parents([item.entity_key for item in steps.values() if item.write.op == WriteOp.DELETE])
        budget = ReplayBudget()
        while True:
            await self._load(parents, written)
            replay = StepReplay(self._keys, self._transaction.commands, budget)
            await replay.add(self._committed, self._transaction.updates)
            await replay.run(steps)
            parents = {parent: change for parent, change in replay.deleted.items() if parent not in self._loaded}
            if not parents:
                return replay

    async def _load(self, parents: Mapping[bytes, RowChange], written: Container[bytes]) -> None:
        """Load children, and those of the children that are certain to be deleted: a step may move the others."""
        depth, children = 0, set[bytes]()
        while parents:
            violations.check_depth(depth)
            await self._transaction.lock(parents)
            self._loaded.update(parents)
            cascaded = []
            async for key, child, _ in self._children(parents, (OnDelete.CASCADE, OnDelete.SET_NULL), written):
                children.add(entity_key := key.child.to_bytes(4) + child.uuid)
                if len(children) > WRITES_MAX:
                    raise too_large(f"has more than {WRITES_MAX} writes", WRITES_MAX)
                self._committed[entity_key] = child
                if key.on_delete == OnDelete.CASCADE and entity_key not in self._loaded:
                    cascaded.append(entity_key)
            parents, depth = self._parents(cascaded), depth + 1

    def _parents(self, entity_keys: Iterable[bytes]) -> dict[bytes, RowChange]:
        found = {entity_key: self._committed[entity_key] for entity_key in entity_keys}
        return {
            entity_key: deletion_of(EntityState(*one), 0)
            for entity_key, one in found.items()
            if one.stored is not None and one.handle.collection.id in self._keys.by_parent
        }

    async def _children(
        self, parents: Mapping[bytes, RowChange], actions: Container[OnDelete], skipped: Container[bytes]
    ) -> AsyncIterator[tuple[ForeignKey, CommittedEntity, RowChange]]:
        """Yield the committed children of locked parents, each with its parent."""
        by_key: dict[ForeignKey, dict[bytes, RowChange]] = {}
        for entity_key, parent in parents.items():
            for key in self._keys.by_parent[parent.collection.id]:
                if key.on_delete in actions:
                    by_key.setdefault(key, {})[entity_key] = parent
        for key, subset in by_key.items():
            async for found in candidates(self._shards, key, subset, ()):
                handle, wanted = self._child_handle(key), [one for one in found if one not in skipped]
                for entity_key, stored in zip(wanted, await self._transaction.read(wanted), strict=True):
                    state = EntityState(*(child := CommittedEntity(handle, entity_key[4:], stored)))
                    reference = key.valid_reference(state.document)
                    if reference is not None and reference.parent in subset:
                        yield key, child, subset[reference.parent]
                    else:  # it may have been read before the parent was locked, and have become a child since
                        self._transaction.stage(Write(WriteOp.CHECK, key.child, state.uuid, b"", (state.version,)))


class ReplayBudget:
    """Bounds the work of all replays, and yields to the event loop as it is done."""

    def __init__(self) -> None:
        self._bytes = 0

    async def spend(self, document: bytes | None) -> None:
        """Count a step on a document; raises transaction_too_large."""
        before = self._bytes
        self._bytes += _STEP_BYTES + len(document or b"")
        if self._bytes > WORK_BYTES_MAX:
            raise too_large("rewrites too many bytes in its steps", WORK_BYTES_MAX)
        if before // _YIELD_BYTES != self._bytes // _YIELD_BYTES:
            await asyncio.sleep(0)


class StepReplay:
    """One pass over the steps, on the entities that are known. All are given by their entity keys."""

    def __init__(self, keys: ForeignKeys, commands: CommandBuilder, budget: ReplayBudget) -> None:
        self.states: dict[bytes, EntityState] = {}
        self.deleted: dict[bytes, RowChange] = {}
        """The first delete of each parent."""
        self.changed: dict[bytes, None] = {}
        """The entities that steps and their cascades were applied to."""
        self.patches_detached_child = False
        """Whether a step patched a child after set null had removed its reference."""
        self._actions: dict[bytes, dict[ForeignKey, RowChange]] = {}
        """The deleted parents whose cascade or set null no later step has overwritten, by child."""
        self._keys = keys
        self._commands = commands
        self._budget = budget
        self._failure: tuple[int, ItemFailure] | None = None
        self._references: dict[tuple[ForeignKey, bytes], Reference] = {}
        """By child."""
        self._children: dict[tuple[ForeignKey, bytes], dict[bytes, None]] = {}
        """By parent, since it was last deleted."""
        self._restricting: dict[tuple[ForeignKey, bytes], RowChange] = {}
        """The deleted parent, by child."""

    async def add(self, committed: Mapping[bytes, CommittedEntity], updates: Container[bytes]) -> None:
        """Make entities known."""
        for entity_key, one in committed.items():
            self.states[entity_key] = EntityState(*one)
            self.states[entity_key].is_update = entity_key in updates
            await self._index(entity_key, is_replaced=True)

    async def run(
        self, steps: Mapping[int, Item], load: Callable[[list[bytes]], Awaitable[None]] | None = None
    ) -> None:
        """Apply steps. `load` is given the entities that are about to be deleted, in order to `add` their children."""
        for origin, item in steps.items():
            level, depth = {item.entity_key: item.write}, 0
            if item.write.op in (WriteOp.PUT, WriteOp.DELETE):
                self._actions.pop(item.entity_key, None)
            elif item.write.op == WriteOp.PATCH and item.entity_key in self._actions:
                self.patches_detached_child = True
            while level and self._failure is None:
                violations.check_depth(depth)
                if load is not None:
                    await load([key for key, write in level.items() if write.op == WriteOp.DELETE])
                level, depth = await self._apply_level(level, origin), depth + 1

    def lost_children(self) -> list[tuple[ForeignKey, EntityState, RowChange]]:
        """Return the children that were deleted or detached for a parent that exists again, each with that parent."""
        return [
            (key, self.states[child], parent)
            for child, actions in self._actions.items()
            for key, parent in actions.items()
            if (key, child) not in self._references
            and self.states[parent.collection.id.to_bytes(4) + parent.uuid].document is not None
        ]

    def failure(self) -> tuple[int, ItemFailure] | None:
        """Return the step that failed, or one that has left a violation behind, with the reason."""
        if self._failure is not None:
            return self._failure
        for state in self.states.values():
            if state.violation is not None:
                return state.origin or 0, state.violation
        for (key, child), parent in self._restricting.items():
            return parent.origin, violations.undeletable(key, self.states[child].id, _id(parent))
        for (key, child), reference in self._references.items():
            if reference.parent in self.deleted and self.states[reference.parent].document is None:
                state = self.states[child]
                return state.origin or 0, violations.orphan(key, state.id, reference.id, violations.DELETED)
        return None

    async def _apply_level(self, level: Mapping[bytes, Write], origin: int) -> dict[bytes, Write]:
        """Apply writes and the actions of their foreign keys, except for the cascaded deletes, which are returned."""
        affected: list[tuple[ForeignKey, bytes, RowChange]] = []
        for entity_key, write in level.items():
            parent = deletion_of(self.states[entity_key], origin)
            await self._apply(entity_key, write, origin)
            if parent.before is not None and self.states[entity_key].document is None:
                for key in self._keys.by_parent.get(parent.collection.id, ()):
                    self.deleted.setdefault(entity_key, parent)
                    affected += [(key, child, parent) for child in self._children.pop((key, entity_key), ())]
        cascaded = {}
        for key, child, parent in affected:
            if (state := self.states[child]).document is None:
                continue
            if key.on_delete != OnDelete.RESTRICT:
                self._actions.setdefault(child, {})[key] = parent
            if key.on_delete == OnDelete.CASCADE:
                cascaded[child] = Write(WriteOp.DELETE, state.handle.collection.id, state.uuid, b"")
            elif key.on_delete == OnDelete.SET_NULL:
                patch = Write(WriteOp.PATCH, state.handle.collection.id, state.uuid, key.removal_patch())
                await self._apply(child, patch, origin)
                if state.violation is not None:
                    state.violation = violations.undeletable(key, state.id, _id(parent), state.violation)
            elif (key, child) in self._references:
                self._restricting[key, child] = parent
        return cascaded

    async def _apply(self, entity_key: bytes, write: Write, origin: int) -> None:
        commands = self._commands
        self.changed[entity_key] = None
        failure = await self.states[entity_key].apply(
            write, origin, commands.now_ms(), commands.limits.document_bytes_max
        )
        if failure is not None:
            self._failure = origin, failure
        await self._index(entity_key, is_replaced=write.op == WriteOp.PUT)

    async def _index(self, child: bytes, *, is_replaced: bool) -> None:
        """Bring the references of an entity up to date."""
        state = self.states[child]
        for key in self._keys.by_child.get(state.handle.collection.id, ()):
            old, new = self._references.get((key, child)), key.valid_reference(state.document)
            if old and new and old.parent == new.parent and not is_replaced:
                continue
            if old is not None:
                del self._references[key, child]
                self._children.get((key, old.parent), {}).pop(child, None)
                self._restricting.pop((key, child), None)
            if new is not None:
                self._references[key, child] = new
                self._children.setdefault((key, new.parent), {})[child] = None
        await self._budget.spend(state.document)


def deletion_of(state: EntityState, origin: int) -> RowChange:
    """Return the change that deletes an entity."""
    return RowChange(state.handle.collection, state.uuid, state.name, state.document, None, origin)


def _ambiguous_rewrite(replay: StepReplay, steps: Mapping[int, Item]) -> tuple[int, ItemFailure] | None:
    """Return a delete that loses descendants although its entity is put again. That may or may not be intended."""
    for key, child, parent in replay.lost_children():
        if (root := replay.states[steps[parent.origin].entity_key]).document is not None:
            return parent.origin, violations.ambiguous_rewrite(key, child.id, root.id)
    return None


def _id(change: RowChange) -> str:
    return violations.id_of(change.collection.name, change.name, change.uuid)
