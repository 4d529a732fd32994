"""Finds documents by their unique values: reads each claim, then its holder.

The holder is read a moment later. If it no longer has the value, the lookup starts again.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.shards.operations import Entity, Shards
from themis_server.indexes.secondary.routes import RoutedLookup, RoutedMatches, holder_of
from themis_server.query.indexing.claims import value_digests
from themis_server.query.store import Collection
from themis_server.storage.placement import placement_key

_ATTEMPTS_MAX: Final = 100


class ClaimReader:
    """Strong reads of one unique index for one query."""

    def __init__(self, shards: Shards, reads: ReadSession, collection: Collection, claims: int) -> None:
        self._shards = shards
        self._reads = reads
        self._collection = collection
        self._claims = claims

    async def one(self, lookup: RoutedLookup) -> RoutedMatches | None:
        """Return the document with a value, if there is one; None if the claims are no longer maintained."""
        reads, refuted = self._reads, None
        for attempt in range(_ATTEMPTS_MAX):
            claim = await self._get(reads, self._claims, lookup.keys[0])
            if (holder := holder_of(claim.stored)) is None:
                return None if claim.dropped else RoutedMatches([], claims=self._claims)
            if claim.stored == refuted:
                return None
            stored = (await self._get(reads, self._collection.id, holder.uuid)).stored
            if attempt:
                self._reads.advance(reads.provenance)
                refuted = claim.stored
            if (found := self._confirmed(lookup, holder.uuid, stored)) is not None:
                return found
            reads = reads.latest()
        detail = (
            f"a value of the unique index {lookup.route.index.name} of {self._collection.name} moved to another "
            f"document during each of {_ATTEMPTS_MAX} attempts to read it; retry"
        )
        raise ThemisServerError(ErrorCode.LOCK_TIMEOUT, detail, retry_after_s=0)

    async def many(self, lookups: Sequence[RoutedLookup]) -> dict[RoutedLookup, RoutedMatches | None]:
        """Like `one`, in two rounds; without the lookups whose documents do not fit."""
        claims, is_dropped = await self._reads.read(self._claims, b"".join([one.keys[0] for one in lookups]))
        if is_dropped:
            return dict.fromkeys(lookups)
        results: dict[RoutedLookup, RoutedMatches | None] = {}
        holders: dict[RoutedLookup, bytes] = {}
        for lookup, holder in zip(lookups, map(holder_of, claims), strict=False):
            if holder is None:
                results[lookup] = RoutedMatches([], claims=self._claims)
            else:
                holders[lookup] = holder.uuid
        documents, _ = await self._reads.read(self._collection.id, b"".join(holders.values()))
        for (lookup, uuid), stored in zip(holders.items(), documents, strict=False):
            results[lookup] = self._confirmed(lookup, uuid, stored) or await self.one(lookup)
        return results

    def _confirmed(self, lookup: RoutedLookup, uuid: bytes, stored: bytes | None) -> RoutedMatches | None:
        if stored is None or lookup.keys[0] not in value_digests(lookup.route, self._collection.namespace)(stored):
            return None
        return RoutedMatches([(uuid, stored)], claims=self._claims)

    async def _get(self, reads: ReadSession, collection: int, uuid: bytes) -> Entity:
        shard_id = self._shards.routing.topology.shard_map.owner(placement_key(collection, uuid))
        place, consistency = collection.to_bytes(4) + uuid, reads.consistency(shard_id)
        entity = await self._shards.read_one(shard_id, place, consistency, reads.reads_several)
        reads.observe(entity.served)
        reads.provenance.add_dependencies(entity.dependencies)
        return entity
