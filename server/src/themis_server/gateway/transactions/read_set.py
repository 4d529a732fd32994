"""The reads of a transaction's queries: authorized, resolved in the catalog, and divided among the shards."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Iterable, Mapping
from typing import Final

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.pacer import Pacer
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.resolution.resolver import QualifiedName, Resolver
from themis_server.indexes.secondary.range_reads import DIGEST_MASK, Measure, RangeRead, disjoint
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.topology.shard_map import ShardMap
from themis_server.query.commit.reads import READS_MAX, CollectionReads, StatementReads
from themis_server.statemachine.commands.read_checks import ANY_VERSION, ReadChecks
from themis_server.storage.placement import PlacementKey, entity_placement, entity_placements, placement_key, slot_of

MISSING: Final = (ErrorCode.COLLECTION_NOT_FOUND, ErrorCode.NAMESPACE_NOT_FOUND)
"""A collection counts as empty."""
ABSENT: Final = (*MISSING, ErrorCode.UNKNOWN_COLLECTION)
"""Also in a managed namespace, for a collection that a reference has led to."""
EMPTY_COLLECTION: Final = RangeRead(Measure.COUNT, 0)
_SIZE_MAX: Final = 5 * READS_MAX
"""Statements keep to `READS_MAX`, but count neither the reads of failed ones nor the documents that were patched."""
_ABSENT_MAX: Final = 1000
_UNLOCKED_MAX: Final = 1000
"""Of `ReadSet.size`: without locks, shards validate on the event loop."""


class ReadSet:
    """What the attempts to commit one transaction must validate."""

    needs_locks = True
    """Whether its reads must hold until the commit, and not only at a moment when all writes are prepared."""

    def __init__(self, resolver: Resolver, context: RequestContext) -> None:
        self._resolver = resolver
        self._context = context
        self._first_revision = resolver.revision
        self.versions: dict[bytes, int] = {}
        """By entity key."""
        self.ranges: dict[tuple[int, RangeRead], None] = {}
        self.extents: list[tuple[int, RangeRead]] = []
        self.collections: dict[int, Collection] = {}
        """By their id, and by that of their claims."""
        self.absent: set[QualifiedName] = set()
        """The collections that do not exist, and so cannot be locked."""
        self.repeat_unlocked: Callable[[], Awaitable[str]] | None = None
        """Repeats further reads that cannot be locked, and returns the name of one that has changed, if any."""
        self.changed = ""
        """The name of something that is already known to have changed."""

    async def add(self, statements: Iterable[StatementReads]) -> None:
        """Add the reads of statements; raises `ThemisServerError` if the caller may not make them."""
        pacer = Pacer()
        for statement in statements:
            for reads in statement.collections:
                if pacer.is_due(None):
                    await asyncio.sleep(0)
                name = QualifiedName(reads.namespace, reads.name)
                if name not in self.absent and (collection := await self._find(name)) is not None:
                    if reads.id not in (0, collection.id) and collection.id not in self.collections:
                        await self._resolver.await_current()  # this node may be the one that lags
                        collection = await self._find(name) or collection
                    self._add(collection, reads)
                else:
                    self.absent.add(name)
                    if len(self.absent) > _ABSENT_MAX:
                        raise _too_many("collections that do not exist", _ABSENT_MAX)
                    self.changed = reads.name if reads.id else self.changed
            for namespace, graph, *collections in statement.graphs:
                if self._resolver.graph_collections(self._context, namespace, graph) != tuple(collections):
                    self.changed = f"the graph {graph}"
        if self.size > _SIZE_MAX:
            raise _too_many("documents and index ranges", _SIZE_MAX)

    async def _find(self, name: QualifiedName) -> Collection | None:
        try:
            return (await self._resolver.resolve_read(self._context, name)).collection
        except ThemisServerError as error:
            if error.code not in ABSENT:
                raise
            return None

    def _add(self, collection: Collection, reads: CollectionReads) -> None:
        self.collections[collection.id] = collection
        # Values can be validated in whatever has the name now, but index numbers mean nothing there.
        if reads.id != collection.id and (reads.claims or any([read.spans for read in reads.ranges])):
            self.changed = collection.name
            return
        prefix = collection.id.to_bytes(4)
        versions = [(prefix + uuid, version) for uuid, version in reads.versions.items()]
        for number, value, is_taken in reads.claims:
            if claims := _complete_claims(collection, number):
                self.collections[claims] = collection
                versions.append((claims.to_bytes(4) + value, ANY_VERSION if is_taken else 0))
            else:
                self.changed = collection.name
        for key, version in versions:
            if self.versions.setdefault(key, version) != version:
                self.changed = collection.name
        for read in reads.ranges if reads.id else [EMPTY_COLLECTION]:
            self.ranges[collection.id, replace(read, spans=disjoint(read.spans))] = None
        self.extents += [(collection.id, RangeRead(Measure.DOCUMENTS, 0, 0, spans)) for spans in reads.extents]

    def forgo_locks(self) -> None:
        """Need no locks for a few index ranges of hashed collections. That is not serializable for snapshots."""
        are_spans = all([read.spans and slot_of(collection) is None for collection, read in self.ranges])
        self.needs_locks = bool(self.versions) or not are_spans or self.size > _UNLOCKED_MAX

    def confirm_names(self) -> dict[int, int]:
        """Return `WriteSet.read_revisions`, and set `changed` if a collection has lost its name."""
        revision = self._resolver.revision
        for collection in self.collections.values():
            if revision != self._first_revision and not self._resolver.is_current(collection):
                self.changed = collection.name
        return {collection.id: revision for collection in self.collections.values()}

    @property
    def has_unlocked(self) -> bool:
        """Whether some reads cannot be locked, and so must be repeated once all others are."""
        return bool(self.absent or self.repeat_unlocked)

    async def changed_unlocked(self) -> str:
        """Return the name of such a read that has changed; empty if there is none."""
        for name in sorted(self.absent):
            if await self._find(name) is not None:
                return name.collection
        return "" if self.repeat_unlocked is None else await self.repeat_unlocked()

    @property
    def size(self) -> int:
        """The number of documents and spans that it validates or reserves."""
        ranges = [read.documents + max(len(read.spans), 1) for _, read in (*self.ranges, *self.extents)]
        return len(self.versions) + sum(ranges)

    @property
    def anchor(self) -> PlacementKey:
        """A key in a shard that was read, if there is one."""
        if self.versions:
            return entity_placement(min(self.versions))
        collection, read = next(iter(self.ranges), (0, EMPTY_COLLECTION))
        return placement_key(collection, read.digest.to_bytes(16))


class ReadValidation:
    """One attempt to validate reads. Shards report their parts of a digest, and the home shard must have the rest."""

    def __init__(
        self, versions: Mapping[bytes, int], ranges: Iterable[tuple[int, RangeRead]], shard_map: ShardMap
    ) -> None:
        self._remainders = {one: one[1].digest for one in ranges}
        self.checks: dict[int, ReadChecks] = {}
        """Those that have not been prepared, by Raft group."""
        if any([slot_of(collection) is None for collection, _ in self._remainders]):
            self.checks = {group: ReadChecks({}, [], since) for group, since in shard_map.ranges_since.items()}
        placed = entity_placements(versions)
        owners = {key: self._of(shard_map.groups[shard_map.owner(key)]).versions for key in dict.fromkeys(placed)}
        for key, placement in zip(versions, placed, strict=True):
            owners[placement][key] = versions[key]
        for one in self._remainders:
            for shard_id in shard_map.shards_of([one[0]]):
                self._of(shard_map.groups[shard_id]).ranges.append(one)

    def _of(self, group: int) -> ReadChecks:
        return self.checks.get(group) or self.checks.setdefault(group, ReadChecks({}, []))

    def record_prepared(self, group: int, digests: Iterable[int]) -> None:
        """Record the digests that a shard has reported for its checks."""
        for one, digest in zip(self.checks.pop(group).ranges, digests, strict=True):
            self._remainders[one] = (self._remainders[one] - digest) & DIGEST_MASK

    def changed_collection(self) -> int | None:
        """Return the collection of a range that all its shards have reported, and whose digest differs."""
        pending = {one for checks in self.checks.values() for one in checks.ranges}
        return next((one[0] for one, rest in self._remainders.items() if rest and one not in pending), None)

    def for_commit(self, home: int) -> ReadChecks | None:
        """Return the checks of the home shard, once all others are prepared."""
        assert self.checks.keys() <= {home}
        if (checks := self.checks.get(home)) is None:
            return None
        return replace(
            checks, ranges=[(one[0], replace(one[1], digest=self._remainders[one])) for one in checks.ranges]
        )


def _complete_claims(collection: Collection, number: int) -> int:
    """Return the collection id of a unique index's claims; 0 unless lookups may rely on them."""
    if not any([route.is_unique and route.index.number == number for route in collection.routes]):
        return 0
    return next(index.claims for index in collection.unique if index.number == number)


def _too_many(what: str, limit: int) -> ThemisServerError:
    detail = f"the transaction has read more than {limit} {what}; nothing was written, so split it into smaller ones"
    return ThemisServerError(ErrorCode.TRANSACTION_TOO_LARGE, detail, limit=limit)


def read_conflict(name: str) -> ThemisServerError:
    """Return the error for data that has changed after a query read it."""
    detail = f"{name} was changed where the transaction has read it; nothing was written, so run the transaction again"
    return ThemisServerError(ErrorCode.TRANSACTION_CONFLICT, detail)
