"""Loads the committed children of the parents that a transaction deletes, and keeps them from changing unnoticed."""

from __future__ import annotations

from collections.abc import AsyncIterator, Awaitable, Callable, Container, Iterable, Mapping
from typing import Final

from themis_server.gateway.resolution.resolver import Action, CollectionHandle
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.foreign_keys import violations
from themis_server.gateway.transactions.foreign_keys.children import (
    ChildLink,
    by_foreign_key,
    candidate_spans,
    candidates,
    link_of,
)
from themis_server.gateway.transactions.transaction import WRITES_MAX, Transaction
from themis_server.gateway.transactions.write_buffer import Retry, too_large
from themis_server.indexes.secondary.range_reads import DIGEST_MASK, Measure, RangeRead, disjoint, version_digest
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.foreign_keys import ForeignKey
from themis_server.query.commit.reads import READS_MAX, CollectionReads
from themis_server.schema.cascades import Cascade, OnDelete
from themis_server.statemachine.commands.command import Write, WriteOp
from themis_server.storage import values

_WRITING: Final = OnDelete.CASCADE, OnDelete.SET_NULL

LastWrite = Callable[[int], Awaitable[int]]
"""Returns the digest of `Measure.LAST_WRITE` for a collection."""


class CommittedChildren:
    """For one attempt, under one state of the foreign keys. It locks each parent before it looks for the children."""

    def __init__(self, catalog: Catalog, shards: Shards, transaction: Transaction) -> None:
        self.keys = catalog.foreign_keys
        self.transaction = transaction
        self.by_parent: dict[bytes, list[ChildLink]] = {}
        """The children under cascade and set null of the parents that are loaded."""
        self.new_parents: dict[bytes, bytes] = {}
        """The stored forms of those that the transaction has created and deleted. Orphans may refer to them."""
        self.loaded_bytes = 0
        self._catalog = catalog
        self._revision = catalog.revision
        self._shards = shards
        self._unwritten: set[bytes] = set()

    def collection(self, number: int) -> Collection:
        """Return a collection of parents or children; raises `Retry` if the foreign keys have changed."""
        if self._catalog.foreign_keys is not self.keys or (found := self._catalog.by_id.get(number)) is None:
            raise Retry
        return found

    def handle(self, collection: Collection) -> CollectionHandle:
        """Return a `collection` for a cascade to write."""
        return CollectionHandle(
            self.transaction.context, collection.prefix.text, Action.WRITE, collection, self._revision
        )

    async def load(self, deleted: Iterable[bytes], written: Container[bytes]) -> bool:
        """Load descendants, but not those of a `written` child, which may move. Return whether there are new ones."""
        cascade, has_found = Cascade[ChildLink](), False
        for level in cascade.levels(dict.fromkeys(deleted, 0)):
            violations.check_depth(cascade.depth)
            wanted = [one for one in level if one not in self.by_parent and self.keys.referring_to(one)]
            parents = await self._parents(wanted)
            self.by_parent.update({parent: [] for parent in parents})
            await self._pin(parents)
            for key, subset in by_foreign_key(self.keys, parents, _WRITING).items():
                async for child in self._children(key, subset):
                    self.by_parent[child.parent].append(child)
                    self.loaded_bytes += len(child.stored)
                    has_found = True
                    if child.key not in written:
                        cascade.follow(child)
                        self._unwritten.add(child.key)
                    if len(self._unwritten) > WRITES_MAX:
                        raise too_large(f"has more than {WRITES_MAX} writes", WRITES_MAX)
        return has_found

    async def restricting(self, deleted: Iterable[bytes], skipped: Container[bytes]) -> AsyncIterator[ChildLink]:
        """Yield the children of loaded parents under restrict. The caller may add parents to `skipped` meanwhile."""
        for key, parents in by_foreign_key(self.keys, await self._parents(list(deleted)), [OnDelete.RESTRICT]).items():
            async for child in self._children(key, parents, skipped):
                yield child

    async def _parents(self, entity_keys: list[bytes]) -> dict[bytes, bytes]:
        new = {key: self.new_parents[key] for key in entity_keys if key in self.new_parents}
        return new | await self._read(entity_keys)

    async def _read(self, entity_keys: list[bytes]) -> dict[bytes, bytes]:
        found = zip(entity_keys, await self.transaction.read(entity_keys), strict=True)
        return {entity_key: stored for entity_key, stored in found if stored is not None}

    async def _pin(self, parents: Iterable[bytes]) -> None:
        await self.transaction.lock(parents)

    async def _children(
        self, key: ForeignKey, parents: Mapping[bytes, bytes], skipped: Container[bytes] = ()
    ) -> AsyncIterator[ChildLink]:
        async for found in candidates(self._shards, key, parents, skipped):
            for entity_key, stored in zip(found, await self.transaction.read(found), strict=True):
                if (child := link_of(key, entity_key, stored)) and child.parent in parents:
                    yield child
                else:  # it may have been read before the parent was locked, and have become a child since
                    version = 0 if stored is None else values.version_of(stored)
                    self.transaction.buffer(Write(WriteOp.CHECK, key.child, entity_key[4:], b"", (version,)))


class ValidatedChildren(CommittedChildren):
    """For an open transaction, which locks nothing.

    Each lookup joins its reads, so the commit cascades to exactly the documents that statements have seen disappear.
    """

    def __init__(self, catalog: Catalog, shards: Shards, transaction: Transaction, last_write: LastWrite) -> None:
        super().__init__(catalog, shards, transaction)
        self.reads: dict[int, CollectionReads] = {}
        """By collection id. The owner clears them once the client has them."""
        self._last_write = last_write
        self._spans = 0
        self._escalated: set[int] = set()

    def record_version(self, entity_key: bytes, version: int) -> None:
        """Make the commit validate a document on which the cascades depend."""
        self._reads_of(int.from_bytes(entity_key[:4])).versions.setdefault(entity_key[4:], version)

    async def _read(self, entity_keys: list[bytes]) -> dict[bytes, bytes]:
        found = await super()._read(entity_keys)
        for key in entity_keys:
            if key not in self._unwritten:  # the lookup of its parent's children covers it
                self.record_version(key, values.version_of(found[key]) if key in found else 0)
        return found

    async def _pin(self, parents: Iterable[bytes]) -> None:
        """Lock nothing."""

    async def _children(
        self, key: ForeignKey, parents: Mapping[bytes, bytes], skipped: Container[bytes] = ()
    ) -> AsyncIterator[ChildLink]:
        ranges, digests = self._reads_of(key.child).ranges, dict[bytes, int]()
        spans = disjoint([(key.index, span.start, span.end) for span in candidate_spans(key, parents)])
        self._spans += len(spans)
        if self._spans > READS_MAX and key.child not in self._escalated:
            self._escalated.add(key.child)
            ranges.append(RangeRead(Measure.LAST_WRITE, await self._last_write(key.child)))
            self.transaction.forget_reads()
        async for found in candidates(self._shards, key, parents, skipped):
            for entity_key, stored in (await super()._read(found)).items():
                digests[entity_key] = version_digest(values.version_of(stored), entity_key[4:])
                if (child := link_of(key, entity_key, stored)) and child.parent in parents:
                    yield child
        if spans and key.child not in self._escalated:
            ranges.append(RangeRead(Measure.DOCUMENTS, sum(digests.values()) & DIGEST_MASK, len(digests), spans))

    def _reads_of(self, collection: int) -> CollectionReads:
        if collection not in self.reads:
            found = self.collection(collection)
            self.reads[collection] = CollectionReads(found.namespace, found.name, collection)
        return self.reads[collection]
