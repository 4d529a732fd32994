"""Foreign keys in a large transaction. As in a small one, all deletes cascade at the same time (`schema.cascades`).

The index has the committed children, and each is then read as the transaction has left it. A staged delete locks its
parent, so no other transaction adds a child meanwhile.
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Callable, Mapping
from functools import partial
from typing import Final

from themis_server.gateway.request.viewer import CallerRights
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.foreign_keys import violations
from themis_server.gateway.transactions.foreign_keys.children import by_foreign_key, candidates, links_among
from themis_server.gateway.transactions.foreign_keys.constraint import ForeignKeyConstraint
from themis_server.gateway.transactions.items import RowChange
from themis_server.gateway.transactions.large.key_list import BATCH_KEYS, KeyList, Origins, Pieces
from themis_server.gateway.transactions.steps import EntityState
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.query.buffers.compact import ABSENT, KeyTable
from themis_server.schema.cascades import OnDelete
from themis_server.storage import values

_KEY_BYTES: Final = 20


class DeferredReferences:
    """The work of one transaction, under the foreign keys at its start. A write fence reports any change of them."""

    has_deletes = False
    """Whether the transaction deletes anything, so that no parent is certain to stay."""
    restricts = False
    """Whether a child prevents the delete of its parent under every foreign key."""

    def __init__(
        self,
        pieces: Pieces,
        constraint: ForeignKeyConstraint,
        shards: Shards,
        handle: Callable[[Collection], CollectionHandle],
    ) -> None:
        self.keys = constraint.keys
        self._pieces = pieces
        self._constraint = constraint
        self._shards = shards
        self._handle = handle
        self._parents = KeyList()
        """The deleted ones, level by level."""
        self._children = KeyList()
        """Those whose new references have yet to be checked."""
        self._changed_children = KeyTable(None, _KEY_BYTES)
        """Several writes can reach one child, which counts once."""
        self._is_cascading = False
        self.cascaded = 0
        """How many visible documents only the referential actions have changed."""

    async def enforce(self, piece: Transaction) -> None:
        """Check the new references of a piece, unless a later one may add or delete their parents."""
        if not self.has_deletes:
            await self._constraint.check_references(piece)
            if not piece.failures:
                return
            piece.failures = {}
        for key, change in piece.changes.items():
            if change.after is not None and change.collection.id in self.keys.by_child:
                self._children.append(key, change.origin)

    def record(self, staged: Mapping[bytes, RowChange], viewer: CallerRights | None) -> None:
        """Note the deleted parents and the changed children among staged changes."""
        for key, change in staged.items():
            if self._may_be_reached(change.collection) and self._changed_children.put(key, 0) == ABSENT:
                self.cascaded += self._is_cascading and change.is_noticed(viewer)
            if change.after is None and change.before is not None and change.collection.id in self.keys.by_parent:
                self._parents.append(key, change.origin)

    def _may_be_reached(self, collection: Collection) -> bool:
        return self.has_deletes and collection.id in self.keys.by_child

    async def finish(self) -> None:
        """Stage the referential actions and check the deferred references, once all requested writes are staged."""
        self._is_cascading = True
        for action in (OnDelete.CASCADE, OnDelete.SET_NULL, OnDelete.RESTRICT):
            for deleted in self._parents.batches():
                await self._act(action, deleted)
        for batch in self._children.batches():
            await self._pieces.stage(batch, self._check)

    async def _act(self, action: OnDelete, deleted: Origins) -> None:
        concerned = {
            parent: origin
            for parent, origin in deleted.items()
            if any([key.on_delete == action for key in self.keys.referring_to(parent)])
        }
        found = zip(concerned, await self._pieces.committed(concerned), strict=True)
        stored = {parent: one for parent, one in found if one is not None}
        for key, parents in by_foreign_key(self.keys, stored, [action]).items():
            async for batch in self._candidates(key, parents):
                await self._pieces.stage(batch, partial(self._follow, key, parents, deleted))

    async def _candidates(self, key: ForeignKey, parents: Mapping[bytes, bytes]) -> AsyncIterator[Origins]:
        """Yield whole batches, except where one child is enough to refuse. Their origins are not known yet."""
        batch: dict[bytes, int] = {}
        async for found in candidates(self._shards, key, parents, ()):
            batch |= dict.fromkeys(found, 0)
            if len(batch) >= BATCH_KEYS or key.on_delete == OnDelete.RESTRICT:
                yield batch
                batch = {}
        if batch:
            yield batch

    async def _follow(
        self, key: ForeignKey, parents: Mapping[bytes, bytes], origins: Origins, piece: Transaction, found: Origins
    ) -> None:
        items, causes = [], []
        for child in await links_among(key, list(found), piece.read):
            if (stored := parents.get(child.parent)) is None:
                continue
            origin, collection = origins[child.parent], self._pieces.collection(child.key)
            state = EntityState(collection, child.key[4:], child.stored)
            action = OnDelete.RESTRICT if self.restricts else key.on_delete
            if action == OnDelete.CASCADE:
                state.delete(origin)
            elif action == OnDelete.SET_NULL:
                await state.detach(key, self._id_of(child.parent, stored), origin, piece.commands)
            else:
                state.violation = origin, violations.undeletable(key, child.id, self._id_of(child.parent, stored))
            if state.violation is not None:
                piece.reject(*state.violation)
                return
            items.append(state.net_write(self._handle(collection)))
            causes.append(origin)
        piece.is_cascade_step = True
        await piece.write(items, causes, is_evaluated=True)
        await self._pieces.enforce(piece)

    def _id_of(self, entity_key: bytes, stored: bytes) -> str:
        return violations.id_of(self._pieces.collection(entity_key).name, values.name_of(stored), entity_key[4:])

    async def _check(self, piece: Transaction, entities: Origins) -> None:
        images = zip(await self._pieces.committed(entities), await piece.read(list(entities)), strict=True)
        for (key, origin), (old, new) in zip(entities.items(), images, strict=True):
            if new is not None:
                before, after = old and values.document_of(old), values.document_of(new)
                collection = self._pieces.collection(key)
                piece.changes[key] = RowChange(collection, key[4:], values.name_of(new), before, after, origin)
        await self._constraint.check_references(piece)
