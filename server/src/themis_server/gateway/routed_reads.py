"""Serves routed lookups (`indexes.secondary.routes`). A result of None sends the query to the local indexes.

Claims and copies are always read strongly: a session's version of a document's shard says nothing about theirs. Where a
lookup also reads documents, it does so a moment later, and starts again if they have changed in between.
"""

from __future__ import annotations

import asyncio
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.read_session import ReadSession
from themis_server.gateway.shards import Entity, Shards
from themis_server.gateway.transactions.unique.constraint import UniqueConstraint
from themis_server.indexes.secondary.routes import IndexRoute, RoutedLookup, RoutedMatches, holder_of, value_digests
from themis_server.metadata.catalog import Catalog
from themis_server.query.store import Collection
from themis_server.shard.replica import BARRIER_WAIT_S
from themis_server.storage.placement import placement_key

_CLAIM_ATTEMPTS_MAX: Final = 100


class RoutedReader:
    """Reads claims and copies for queries. Event loop only."""

    def __init__(self, catalog: Catalog, shards: Shards, unique: UniqueConstraint) -> None:
        self._catalog = catalog
        self._shards = shards
        self._unique = unique

    def hidden_id(self, reads: ReadSession, collection_id: int, route: IndexRoute) -> int:
        """Return the collection id of a route's claims or copies; 0 if the query is not to use them."""
        collection = self._catalog.by_id.get(collection_id)
        if collection is None or route not in collection.routes or self._unique.is_recovering:
            return 0
        if not reads.is_strong and (reads.has_local_replicas or not reads.may_ask_leaders):
            return 0  # local replicas serve a weaker read without any message
        for index in collection.unique if route.is_unique else collection.global_indexes:
            if index.number == route.index.number:
                return index.claims if route.is_unique else index.copies
        return 0

    async def lookup(self, reads: ReadSession, collection: Collection, lookup: RoutedLookup) -> RoutedMatches | None:
        """Return the matches of a lookup; raises `ThemisServerError`."""
        if not (hidden := self.hidden_id(reads, collection.id, lookup.route)) or not lookup.route.is_unique:
            return None
        read = self._by_claim
        if reads.is_strong:
            return await read(reads, collection, hidden, lookup)
        try:
            async with asyncio.timeout(BARRIER_WAIT_S):
                found = await read(reads.latest(), collection, hidden, lookup)
        except (TimeoutError, ThemisServerError):  # its own level needs no leader
            reads.may_ask_leaders = False
            return None
        reads.advance(reads.provenance)
        return found

    async def _by_claim(
        self, reads: ReadSession, collection: Collection, claims: int, lookup: RoutedLookup
    ) -> RoutedMatches | None:
        (key,), route = lookup.keys, lookup.route
        current, refuted = reads, None
        for _ in range(_CLAIM_ATTEMPTS_MAX):
            claim = await self._get(current, claims, key)
            if (holder := holder_of(claim.stored)) is None:
                return None if claim.dropped else RoutedMatches([], claims=claims)
            if claim.stored == refuted:  # it is no longer maintained
                return None
            stored = (await self._get(current, collection.id, holder.uuid)).stored
            if current is not reads:
                reads.advance(reads.provenance)
                refuted = claim.stored
            if stored is not None and key in value_digests(route, collection.namespace)(stored):
                return RoutedMatches([(holder.uuid, stored)], claims=claims)
            current = reads.latest()
        detail = (
            f"a value of the unique index {route.index.name} of {collection.name} moved to another document during "
            f"each of {_CLAIM_ATTEMPTS_MAX} attempts to read it; retry"
        )
        raise ThemisServerError(ErrorCode.LOCK_TIMEOUT, detail, retry_after_s=0)

    async def _get(self, reads: ReadSession, collection: int, uuid: bytes) -> Entity:
        shard_id = self._shards.routing.topology.shard_map.owner(placement_key(collection, uuid))
        entity = await self._shards.read_one(shard_id, collection.to_bytes(4) + uuid, reads.consistency(shard_id))
        reads.observe(entity.served)
        return entity
