"""Predicts what constraints require of a query's writes (see `query.commit.constraints`). It takes no locks.

A restricted query has no hidden fields, so nothing is predicted of the constraints on those. Its commit enforces them.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncGenerator, AsyncIterator, Container, Sequence
from typing import Final

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.documents.sequence_defaults import with_numbers
from themis_server.gateway.documents.validation import CollectionError, check_put, validate_put
from themis_server.gateway.documents.vectors import check_vectors
from themis_server.gateway.documents.write_guard import GuardedWrite, guard_of
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.request.viewer import CallerRights
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.foreign_keys.children import (
    ChildLink,
    IndexNotReady,
    by_foreign_key,
    candidates,
    links_among,
)
from themis_server.gateway.transactions.redaction import redacted_violations
from themis_server.gateway.transactions.service import TransactionService
from themis_server.gateway.transactions.unique.aliases import AliasFinder
from themis_server.gateway.transactions.unique.claims import IndexClaims, Value, parse
from themis_server.gateway.writes.retry import Retrier
from themis_server.indexes.secondary.routes import holder_of
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.foreign_keys import ForeignKey, InvalidReference, Reference
from themis_server.query.commit.constraints import Child, Claim, Constraints, Document, ParentReference, Requirements
from themis_server.query.indexing.constraint_values import constraint_fields
from themis_server.schema.cascades import OnDelete
from themis_server.statemachine.commands.command import Write
from themis_server.storage import values
from themis_server.storage.placement import entity_placement

_SLICE: Final = 100
"""Documents between yields to the event loop."""
_INVALID: Final = Reference(b"", (), "")
_Change = tuple[Requirements, Document | None, Document | None]
"""The result so far, and the document before and after."""


class ConstraintInspector:
    """Answers a query's questions about unique indexes and foreign keys, without effect. Event loop only."""

    def __init__(
        self, catalog_sync: CatalogSync, retrier: Retrier, shards: Shards, service: TransactionService
    ) -> None:
        self._catalog_sync = catalog_sync
        self._catalog = catalog_sync.catalog
        self._retrier = retrier
        self._shards = shards
        self._service = service
        self._aliases = AliasFinder(self._catalog, shards)

    async def constraints(self, collections: Sequence[int]) -> list[Constraints]:
        """Return the constraints of collections, by id; none for one that does not exist."""
        await self._catalog_sync.confirm_if_available()
        return self.cached_constraints(collections)

    def cached_constraints(self, collections: Sequence[int]) -> list[Constraints]:
        """Like `constraints`, for a caller that knows the node's catalog to be current."""
        keys, found = self._catalog.foreign_keys, []
        for number in collections:
            collection = self._catalog.by_id.get(number)
            fields = [] if collection is None else list(map(constraint_fields, collection.constraining_indexes))
            fields += [key.fields for key in keys.by_child.get(number, ())]
            is_parent, is_recursive = number in keys.by_parent, self._is_recursive(number)
            found.append(Constraints(tuple(fields), is_parent, is_recursive))
        return found

    def _is_recursive(self, collection: int) -> bool:
        by_parent, reached, level = self._catalog.foreign_keys.by_parent, set[int](), {collection}
        while level := {key.child for parent in level for key in by_parent.get(parent, ())} - reached:
            reached |= level
        return collection in reached

    async def with_defaults(
        self, handle: CollectionHandle, puts: Sequence[Write], updates: Container[bytes]
    ) -> list[bytes]:
        """Return what the caller would see of the documents that puts store; raises as `validate_put`.

        `updates` has the uuids of those that were derived from the stored document.
        """
        collection, restriction = handle.collection, handle.restriction
        if restriction is None or collection.schema is None or not (guard := guard_of(restriction)).guarded_fields:
            return await self._with_defaults(collection, puts, updates)
        found = await self.read([collection.id.to_bytes(4) + put.uuid for put in puts])
        whole = [GuardedWrite(restriction, collection, *one).with_hidden() for one in zip(puts, found, strict=True)]
        try:
            completed = await self._with_defaults(collection, whole, updates)
        except CollectionError as error:
            raise redacted_violations(error, guard.guarded_fields) from None
        return [guard.shown(put.document, document) for put, document in zip(puts, completed, strict=True)]

    async def _with_defaults(
        self, collection: Collection, puts: Sequence[Write], updates: Container[bytes]
    ) -> list[bytes]:
        commands, documents, pacer = self._service.commands, [], Pacer()
        for put in await with_numbers(commands.take_numbers, collection.namespace, collection.schema, puts):
            if pacer.is_due(put.document):
                await asyncio.sleep(0)
            now_ms, bytes_max = commands.now_ms(), commands.limits.document_bytes_max
            valid = await validate_put(collection, put, now_ms, bytes_max, is_update=put.uuid in updates)
            documents.append(valid.document)
        return documents

    async def check(self, collection: Collection, put: Write) -> None:
        """Raise what its schema or a vector index would for a put that is stored verbatim."""
        await check_put(collection, put)
        check_vectors(collection, put)

    async def requirements(
        self, handle: CollectionHandle, changes: Sequence[tuple[bytes | None, bytes | None]]
    ) -> list[Requirements]:
        """Return the requirements of changes, each given as the JSON before and after."""
        found = [Requirements([], [], []) for _ in changes]
        parsed = [(needs, parse(old), parse(new)) for needs, (old, new) in zip(found, changes, strict=True)]
        collection, viewer = handle.collection, self._service.viewer_of(handle.context.principal)
        name = collection.namespace, collection.name
        for index in collection.unique:
            if index.is_claiming and not (viewer and viewer.hides_any(*name, index.index.attributes)):
                await self._add_claims(IndexClaims(collection, index), parsed)
        for key in self._catalog.foreign_keys.by_child.get(collection.id, ()):
            if not (viewer and viewer.hides_any(*name, key.fields)):
                await self._add_references(key, parsed, viewer)
        if viewer is not None and (rows := viewer.restriction(*name)) is not None:
            taken = [claim for needs in found for claim in needs.claims if claim.holder]
            for claim, stored in zip(taken, await self.read([claim.holder for claim in taken]), strict=True):
                if rows.visible(claim.holder[4:], stored) is None:
                    del claim.members["existing_key"], claim.members["values"]
        return found

    async def _add_claims(self, index: IndexClaims, changes: Sequence[_Change]) -> None:
        """Values are reported in their canonical spelling, so that aliases are equal."""
        added: list[tuple[Requirements, bytes, Value]] = []
        for count, (needs, old, new) in enumerate(changes, 1):
            if count % _SLICE == 0:
                await asyncio.sleep(0)
            before, after = index.values_of(old) or {}, index.values_of(new) or {}
            needs.released.extend([self._aliases.canonical(*one) for one in before.items() if one[0] not in after])
            added += [(needs, claim, value) for claim, value in after.items() if claim not in before]
        aliases = await self._aliases.find({claim: value for _, claim, value in added}, self.read)
        claims = list({alias for _, claim, _ in added for alias in aliases.get(claim, (claim,))})
        holders = dict(zip(claims, map(holder_of, await self.read(claims)), strict=True))
        prefix, fields = index.collection.id.to_bytes(4), constraint_fields(index.index.index)
        for needs, claim, value in added:
            holder = next(filter(None, map(holders.get, aliases.get(claim, (claim,)))), None)
            held_by = b"" if holder is None else prefix + holder.uuid
            members = {"index": index.index.name, "values": value.shown, "existing_key": holder and holder.key}
            members["fields"] = index.index.index.labels
            needs.claims.append(Claim(fields, self._aliases.canonical(claim, value), held_by, members))

    async def _add_references(self, key: ForeignKey, changes: Sequence[_Change], viewer: CallerRights | None) -> None:
        references: list[tuple[Requirements, Reference]] = []
        is_known = viewer is None or all([viewer.reads(key.namespace, name) for name in key.parents])
        for count, (needs, old, new) in enumerate(changes, 1):
            if count % _SLICE == 0:
                await asyncio.sleep(0)
            reference = _reference(key, new)
            if reference is _INVALID:
                needs.references.append(
                    ParentReference(key.fields, b"", False, {"constraint": key.name} if is_known else {})
                )
            elif reference is not None and reference.values != (_reference(key, old) or _INVALID).values:
                references.append((needs, reference))
        parents = await self.read([reference.parent for *_, reference in references])
        for (needs, reference), stored in zip(references, parents, strict=True):
            if viewer is not None and not viewer.sees_parent(key, reference, stored):
                stored = None
            exists = stored is not None and key.matches(reference, values.name_of(stored), values.document_of(stored))
            members = {"constraint": key.name, "parent": reference.id} if is_known else {}
            needs.references.append(ParentReference(key.fields, reference.parent, exists, members))

    async def children(
        self, removed: Sequence[bytes], written: Container[int], viewer: CallerRights | None
    ) -> AsyncGenerator[list[Child], None]:
        """Yield the children of documents in pages, as `WriteInspector.children` describes them."""
        try:
            async for page in self._children(removed, written, viewer):
                yield page
        except IndexNotReady as error:
            raise error.reported(viewer) from None

    async def _children(
        self, removed: Sequence[bytes], written: Container[int], viewer: CallerRights | None
    ) -> AsyncIterator[list[Child]]:
        keys = self._catalog.foreign_keys
        wanted = list(filter(keys.referring_to, removed))
        found = {parent: stored for parent, stored in zip(wanted, await self.read(wanted), strict=True) if stored}
        for key, parents in by_foreign_key(keys, found, list(OnDelete)).items():
            may_go = key.child in written or any(
                [other.on_delete == OnDelete.CASCADE for other in keys.by_child[key.child]]
            )
            restricted: set[bytes] = set()
            async for entity_keys in candidates(self._shards, key, parents, restricted):
                links = await links_among(key, entity_keys, self.read)
                children = [_described(one, parents[one.parent], viewer) for one in links if one.parent in parents]
                if key.on_delete == OnDelete.RESTRICT and not may_go:  # one child is enough
                    restricted.update([child.parent for child in children if child.id])
                yield children

    async def read(self, entity_keys: Sequence[bytes]) -> list[bytes | None]:
        """Read as a transaction does. It takes no locks, so there is nothing to release."""

        async def attempt(table_epoch: int) -> list[bytes | None]:
            return await self._service.begin(BACKGROUND, entity_placement(entity_keys[0])).read(entity_keys)

        try:
            return await self._retrier.follow_moves(attempt) if entity_keys else []
        except ThemisServerError as error:
            if error.code != ErrorCode.TRANSACTION_TOO_LARGE or not (half := len(entity_keys) // 2):
                raise
        return await self.read(entity_keys[:half]) + await self.read(entity_keys[half:])


def _described(link: ChildLink, parent: bytes, viewer: CallerRights | None) -> Child:
    key = link.foreign_key
    child = Child(link.key, link.parent, key.fields, key.on_delete, link.id, link.reference.id, key.name)
    if viewer is None:
        return child
    if not viewer.sees_child(key, link.key[4:], link.stored):
        return replace(child, id="", parent_id="", constraint="")
    is_named = viewer.knows_key(key) and viewer.sees_parent(key, link.reference, parent)
    return child if is_named else replace(child, parent_id="", constraint="")


def _reference(key: ForeignKey, document: Document | None) -> Reference | None:
    try:
        return None if document is None else key.reference(document)
    except InvalidReference:
        return _INVALID
