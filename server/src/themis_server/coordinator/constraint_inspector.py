"""Answers a worker's questions about constraints (see `query.constraints`). It only reads, and takes no locks."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Sequence
from contextlib import suppress
from typing import Final

from themis_server.coordinator.query_writer import QueryWriter
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.context import RequestContext
from themis_server.gateway.facade import Gateway
from themis_server.gateway.foreign_keys import violations
from themis_server.gateway.foreign_keys.children import IndexNotReady, candidates
from themis_server.gateway.transactions.transaction import RowChange
from themis_server.gateway.unique.claims import IndexClaims, holder_of, parse
from themis_server.metadata.catalog_records import Uniqueness
from themis_server.metadata.foreign_keys import ForeignKey, InvalidReference, Reference
from themis_server.metadata.schemas import OnDelete
from themis_server.query.constraints import Child, Claim, Constraints, Document, ParentReference, Requirements
from themis_server.storage import values
from themis_server.worker.write_messages import FindChildren, FindConstraints, FindRequirements

_SLICE: Final = 100
"""Documents between yields to the event loop."""
_INVALID: Final = Reference(b"", (), "")


class ConstraintInspector:
    """Serves one query. Event loop only."""

    def __init__(self, gateway: Gateway, writer: QueryWriter, context: RequestContext) -> None:
        self._gateway = gateway
        self._writer = writer
        self._context = context
        self._children: AsyncIterator[list[Child]] | None = None

    async def constraints(self, request: FindConstraints) -> list[Constraints]:
        """Return the constraints of each collection."""
        with suppress(ThemisServerError):  # then this node's catalog is the best there is
            await self._gateway.resolver.await_current()
        found = []
        for wanted in request.collections:
            if wanted.id <= 0:
                found.append(Constraints())
                continue
            collection = (await self._writer.resolve(self._context, wanted)).collection
            keys = self._gateway.resolver.foreign_keys
            fields = [tuple(index.fields) for index in collection.unique]
            fields += [key.fields for key in keys.by_child.get(collection.id, ())]
            is_parent, is_recursive = collection.id in keys.by_parent, self._is_recursive(collection.id)
            found.append(Constraints(tuple(fields), is_parent, is_recursive, violations.CASCADE_DEPTH_MAX))
        return found

    def _is_recursive(self, collection: int) -> bool:
        by_parent, reached, level = self._gateway.resolver.foreign_keys.by_parent, set[int](), {collection}
        while level := {key.child for parent in level for key in by_parent.get(parent, ())} - reached:
            reached |= level
        return collection in reached

    async def requirements(self, request: FindRequirements) -> list[Requirements]:
        """Return the requirements of each change."""
        collection = (await self._writer.resolve(self._context, request.collection)).collection
        indexes = [IndexClaims(collection, one) for one in collection.unique if one.uniqueness != Uniqueness.RELEASING]
        keys = self._gateway.resolver.foreign_keys.by_child.get(collection.id, ())
        found: list[Requirements] = []
        claims: list[tuple[Requirements, IndexClaims, bytes]] = []
        references: list[tuple[Requirements, ForeignKey, Reference]] = []
        for count, change in enumerate(request.changes, 1):
            if count % _SLICE == 0:
                await asyncio.sleep(0)
            old, new = map(parse, change)
            found.append(needs := Requirements([], [], []))
            for index in indexes:
                before, after = index.values_of(old) or {}, index.values_of(new) or {}
                needs.released.extend(before.keys() - after.keys())
                claims += [(needs, index, value) for value in after if value not in before]
            for key in keys:
                reference = _reference(key, new)
                if reference is _INVALID:
                    needs.references.append(ParentReference(key.fields, b"", False))
                elif reference is not None and reference.values != (_reference(key, old) or _INVALID).values:
                    references.append((needs, key, reference))
        for (needs, index, value), stored in zip(claims, await self._read([one[2] for one in claims]), strict=True):
            holder = holder_of(stored)
            held_by = b"" if holder is None else collection.id.to_bytes(4) + holder.uuid
            needs.claims.append(Claim(tuple(index.index.fields), value, held_by))
        parents = await self._read([reference.parent for *_, reference in references])
        for (needs, key, reference), stored in zip(references, parents, strict=True):
            exists = stored is not None and key.matches(reference, values.name_of(stored), values.document_of(stored))
            needs.references.append(ParentReference(key.fields, reference.parent, exists))
        return found

    async def children(self, request: FindChildren) -> list[Child] | None:
        """Return the next children of the last request that named parents; None after the last."""
        if request.parents:
            self._children = self._all_children(request)
        assert self._children is not None
        try:
            return await anext(self._children, None)
        except IndexNotReady as error:
            raise not_ready(f"the index for {error.key} is still being built; nothing was deleted, so retry") from None

    async def _all_children(self, request: FindChildren) -> AsyncIterator[list[Child]]:
        catalog = self._gateway.catalog_sync.catalog
        keys = catalog.foreign_keys
        wanted = [parent for parent in request.parents if int.from_bytes(parent[:4]) in keys.by_parent]
        by_key: dict[ForeignKey, dict[bytes, RowChange]] = {}
        for parent, stored in zip(wanted, await self._read(wanted), strict=True):
            collection = catalog.by_id.get(int.from_bytes(parent[:4]))
            if stored is not None and collection is not None:
                removal = RowChange(collection, parent[4:], values.name_of(stored), values.document_of(stored), None, 0)
                for key in keys.by_parent[collection.id]:
                    by_key.setdefault(key, {})[parent] = removal
        for key, parents in by_key.items():
            may_go = key.child in request.written or any(
                [other.on_delete == OnDelete.CASCADE for other in keys.by_child[key.child]]
            )
            restricted: set[bytes] = set()
            async for entity_keys in candidates(self._gateway.shards, key, parents, restricted):
                children = await self._children_among(key, entity_keys)
                children = [child for child in children if child.parent in parents]
                if key.on_delete == OnDelete.RESTRICT and not may_go:  # one child is enough
                    restricted.update([child.parent for child in children])
                yield children

    async def _children_among(self, key: ForeignKey, entity_keys: Sequence[bytes]) -> list[Child]:
        return [
            Child(entity_key, reference.parent, key.fields, key.on_delete, len(stored))
            for entity_key, stored in zip(entity_keys, await self._read(entity_keys), strict=True)
            if stored is not None and (reference := key.valid_reference(values.document_of(stored)))
        ]

    async def _read(self, entity_keys: Sequence[bytes]) -> list[bytes | None]:
        """Read as a transaction does. It takes no locks, so there is nothing to release."""

        async def attempt(table_epoch: int) -> list[bytes | None]:
            return await self._gateway.transaction_service.begin(self._context, entity_keys[0][4:]).read(entity_keys)

        try:
            return await self._gateway.router.repeat_after_moves(attempt) if entity_keys else []
        except ThemisServerError as error:
            if error.code != ErrorCode.TRANSACTION_TOO_LARGE or not (half := len(entity_keys) // 2):
                raise
        return await self._read(entity_keys[:half]) + await self._read(entity_keys[half:])


def _reference(key: ForeignKey, document: Document | None) -> Reference | None:
    try:
        return None if document is None else key.reference(document)
    except InvalidReference:
        return _INVALID
