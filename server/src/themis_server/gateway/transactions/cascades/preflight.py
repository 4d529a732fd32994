"""Finds, without writing, what would make a large delete fail halfway."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Sequence

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.documents.commands import CommandBuilder
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.transactions.cascades.ancestry import keys_below
from themis_server.gateway.transactions.cascades.traversal import Traversal
from themis_server.gateway.transactions.constraint_inspector import ConstraintInspector
from themis_server.gateway.transactions.foreign_keys import violations
from themis_server.gateway.transactions.foreign_keys.children import ChildLink
from themis_server.gateway.transactions.steps import EntityState
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.schema.cascades import OnDelete
from themis_server.storage import values


class Preflight:
    """A `Visitor` that raises the first violation."""

    def __init__(
        self,
        traversal: Traversal,
        inspector: ConstraintInspector,
        handle: Callable[[int], CollectionHandle],
        on_progress: Callable[[int], Awaitable[None]],
        commands: CommandBuilder,
    ) -> None:
        self._traversal = traversal
        self._inspector = inspector
        self._handle = handle
        self._on_progress = on_progress
        self._commands = commands
        self._expanded: set[bytes] = set()
        self._claims: dict[bytes, bytes] = {}
        """The unique values that children take when they lose their reference, each with that child."""
        self.obstacle: tuple[ForeignKey, bytes] | None = None
        """The child that caused the violation."""

    def follows(self, key: ForeignKey) -> bool:
        """Whether anything can fail under a foreign key."""
        cascades = key.on_delete == OnDelete.CASCADE
        below = keys_below(self._traversal.keys, key.child, OnDelete.CASCADE) if cascades else ()
        return any(map(self._can_fail, (key, *below)))

    def _can_fail(self, key: ForeignKey) -> bool:
        if key.on_delete == OnDelete.SET_NULL:
            collection = self._traversal.collections[key.child]
            return bool(collection.unique or (collection.schema and not collection.schema.accepts_everything))
        return key.on_delete == OnDelete.RESTRICT or key.child in self._traversal.recursive

    def needs(self, entity_key: bytes) -> bool:
        """Whether a document is reached for the first time."""
        is_new = entity_key not in self._expanded
        self._expanded.add(entity_key)
        return is_new

    async def descendants(self, components: Sequence[Sequence[bytes]]) -> None:
        """Count documents."""
        await self._on_progress(sum(map(len, components)))

    async def referrers(self, key: ForeignKey, entity_keys: Sequence[bytes]) -> None:
        """Check the children that the delete leaves."""
        traversal = self._traversal
        deleted = await traversal.descendants_among(entity_keys, traversal.read)
        left = await traversal.referrers_among(key, [one for one in entity_keys if one not in deleted], traversal.read)
        if key.on_delete == OnDelete.SET_NULL:
            await self._check_patches(key, left)
            await self._on_progress(len(entity_keys))
        elif left:
            _, child = left.popitem()
            self.obstacle = key, child.key
            raise violations.undeletable(key, child.id, child.reference.id)

    async def _check_patches(self, key: ForeignKey, children: dict[bytes, ChildLink]) -> None:
        handle, changes = self._handle(key.child), {}
        for child, link in children.items():
            state = EntityState(handle.collection, child[4:], link.stored)
            await state.detach(key, link.reference.id, 0, self._commands)
            if state.violation is not None:
                self.obstacle = key, child
                raise state.violation[1]
            if handle.collection.unique:
                changes[child] = values.document_of(link.stored), state.document
        required = await self._inspector.requirements(handle, list(changes.values()))
        for child, needs in zip(changes, required, strict=True):
            for claim in needs.claims:
                if claim.holder or self._claims.setdefault(claim.value, child) != child:
                    detail = (
                        f"without its reference, {children[child].id} would be a duplicate in the "
                        f"unique index {claim.members['index']!r}"
                    )
                    raise ThemisServerError(ErrorCode.UNIQUE_VIOLATION, detail, **claim.members)
