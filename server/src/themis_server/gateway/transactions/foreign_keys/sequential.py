"""Buffers the net effect of a sequential transaction: its steps in order, each delete with its referential actions.

In the mode auto, the caller has not chosen when cascades run. The result must then lose no data that cascading at the
commit would keep.

The committed children of the requested deletes are loaded in advance, so that the steps need no round trip each. If the
replay deletes a further parent that has children, those are loaded too, and the replay is repeated.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.documents.write_guard import guard_of
from themis_server.gateway.transactions.foreign_keys import violations
from themis_server.gateway.transactions.foreign_keys.committed_children import CommittedChildren
from themis_server.gateway.transactions.items import Item, ItemFailure
from themis_server.gateway.transactions.replay import Replay
from themis_server.gateway.transactions.steps import EntityState
from themis_server.statemachine.commands.command import WriteOp

_Failures = list[tuple[int, ItemFailure]]


class SequentialWriter:
    """The work for one attempt of a transaction."""

    def __init__(self, committed: CommittedChildren, items: Sequence[Item]) -> None:
        keys, entities = committed.keys, [item.entity_key for item in items]
        self._committed = committed
        self._transaction = committed.transaction
        self._items = items
        deleted = [item.entity_key for item in items if item.write.op == WriteOp.DELETE]
        self._parents = list(filter(keys.referring_to, deleted))
        counts = Counter(entities)
        self._steps = {
            at: entity_key
            for at, entity_key in enumerate(entities)
            if counts[entity_key] > 1 or (self._parents and keys.covers(items[at].handle.collection.id))
        }
        """The entities of the items whose order matters, by position."""

    async def write(self, *, may_defer: bool) -> None:
        """Buffer the effect of the items, or reject the first that fails. `may_defer` is the mode auto."""
        await self._leave_out_hidden()
        others = [at for at in range(len(self._items)) if at not in self._steps]
        await self._transaction.write([self._items[at] for at in others], others)
        if not self._steps:
            return
        try:
            await self._write_steps(may_defer)
        except ThemisServerError as error:
            if error.code != ErrorCode.TRANSACTION_TOO_LARGE:
                raise
            self._transaction.reject(min(self._steps), violations.with_cascades(error) if self._parents else error)

    async def cascaded(self) -> dict[str, int]:
        """Return the committed version, by URN, of what cascades remove until a step fails. Buffers no write."""
        await self._leave_out_hidden()
        (replay, _), viewer = await self._replay_with_actions(), self._transaction.viewer
        return {
            state.collection.prefix.text + uuid_from_bytes(state.uuid): state.version
            for entity_key, state in replay.changed.items()
            if state.collection
            and state.document is None
            and state.origin is not None
            and self._steps[state.origin] != entity_key
            if viewer is None
            or state.committed is None
            or viewer.visible(state.collection.namespace, state.collection.name, state.uuid, state.committed)
        }

    async def _leave_out_hidden(self) -> None:
        """A write of a hidden entity fails or has no effect, whatever its order."""
        if not any([item.handle.restriction for item in self._items]):
            return
        found = await self._transaction.read(list(self._steps.values()))
        for (at, entity_key), stored in zip(list(self._steps.items()), found, strict=True):
            if (restriction := self._items[at].handle.restriction) and guard_of(restriction).hides(
                entity_key[4:], stored
            ):
                del self._steps[at]
        self._parents = list(filter(set(self._steps.values()).__contains__, self._parents))

    async def _write_steps(self, may_defer: bool) -> None:
        replay, failures = await self._replay_with_actions()
        failures = failures or await replay.violations()
        if may_defer and replay.deleted and (failures or replay.patches_detached_child or replay.lost_children()):
            failures = [] if failures else self._ambiguous_rewrites(replay)
            if not failures:  # the constraint cascades the net writes, like those of any transaction
                replay = Replay(self._transaction.commands, None)
                failures = await self._run(replay) or await replay.violations()
        if failures:
            self._transaction.reject(*failures[0])
            return
        await replay.buffer(self._transaction, {item.handle.collection.id: item.handle for item in self._items})

    async def _replay_with_actions(self) -> tuple[Replay, _Failures]:
        written = {entity_key for at, entity_key in self._steps.items() if self._items[at].write.op != WriteOp.CHECK}
        await self._transaction.read(list(self._steps.values()))  # in one round with the parents
        await self._committed.load(self._parents, written)
        work_bytes = 0
        while True:
            replay = Replay(self._transaction.commands, self._committed)
            replay.loads_children, replay.work_bytes = False, work_bytes
            failures = await self._run(replay)
            if not await self._committed.load(replay.deleted, written):
                return replay, failures
            work_bytes = replay.work_bytes

    async def _run(self, replay: Replay) -> _Failures:
        """Apply the steps until one fails."""
        transaction, items = self._transaction, {key: self._items[at] for at, key in self._steps.items()}
        for (entity_key, item), stored in zip(items.items(), await transaction.read(list(items)), strict=True):
            state = EntityState(item.handle.collection, item.write.uuid, stored)
            state.is_update = entity_key in transaction.updates
            replay.add(entity_key, state)
        for at, entity_key in self._steps.items():
            item = self._items[at]
            if (failure := await replay.apply(entity_key, item.write, at, item.handle.restriction)) is not None:
                return [(at, failure)]
        return []

    def _ambiguous_rewrites(self, replay: Replay) -> _Failures:
        """Return the deletes that lose descendants although their entity is put again. That may not be intended."""
        return [
            (origin, violations.ambiguous_rewrite(child.foreign_key, replay.states[child.key].id, root.id))
            for child, origin in replay.lost_children()
            if (root := replay.states[self._steps[origin]]).document is not None
        ]
